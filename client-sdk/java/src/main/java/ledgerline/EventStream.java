package ledgerline;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Parses server-sent events. Only a line feed ends a line, and an unfinished event is never returned. */
final class EventStream {
  private final ResponseBody body;
  private final Duration silence;
  private ByteBuffer chunk = ByteBuffer.allocate(0);

  EventStream(ResponseBody body, Duration silence) {
    this.body = body;
    this.silence = silence;
  }

  /** Returns the fields of the next event. A comment has the empty name. The end of the stream is an error. */
  Map<String, String> next() throws IOException, InterruptedException {
    var fields = new HashMap<String, String>();
    int room = ResponseBody.BYTES_MAX;
    for (String line; !(line = readLine(room)).isEmpty(); room -= line.length()) {
      String[] parts = line.split(":", 2);
      fields.merge(parts[0], parts.length == 2 ? parts[1].trim() : "", (first, second) -> first + "\n" + second);
    }
    return fields;
  }

  private String readLine(int bytesMax) throws IOException, InterruptedException {
    var line = new ByteArrayOutputStream();
    while (line.size() <= bytesMax) {
      int start = chunk.position();
      boolean hasEnded = false;
      while (chunk.hasRemaining() && !hasEnded) hasEnded = chunk.get() == '\n';
      line.write(chunk.array(), start, chunk.position() - start);
      if (hasEnded) return line.toString(UTF_8).trim();
      byte[] bytes = body.read(silence.toNanos());
      if (bytes == null) throw new IOException("the event stream ended");
      chunk = ByteBuffer.wrap(bytes);
    }
    throw new IOException("an event is too large");
  }
}
