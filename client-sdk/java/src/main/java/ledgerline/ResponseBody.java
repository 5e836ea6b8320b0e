package ledgerline;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A body that can be read with a timeout. Before Java 26, that of {@code HttpClient} ends with the headers. */
final class ResponseBody implements HttpResponse.BodySubscriber<ResponseBody>, AutoCloseable {
  /** Bounds the memory of a response or an event that never ends. */
  static final int BYTES_MAX = 128 << 20;
  private static final int READ_AHEAD_CHUNKS = 16;

  private record Chunk(byte[] bytes, Throwable error) {}

  private final BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
  private volatile boolean isComplete;

  /** Returns the next bytes, or null at the end. */
  byte[] read(long timeoutNanos) throws IOException, InterruptedException {
    Chunk chunk = timeoutNanos > 0 ? chunks.poll(timeoutNanos, TimeUnit.NANOSECONDS) : null;
    if (chunk == null) throw new HttpTimeoutException("the response timed out");
    if (chunk.error != null) throw new IOException("the response is incomplete", chunk.error);
    if (!isComplete) subscription.join().request(1);
    return chunk.bytes;
  }

  byte[] readAll(long endNanos) throws IOException, InterruptedException {
    var all = new ByteArrayOutputStream();
    for (byte[] bytes; (bytes = read(endNanos - System.nanoTime())) != null; ) {
      all.writeBytes(bytes);
      if (all.size() > BYTES_MAX) throw new IOException("the response is too large");
    }
    return all.toByteArray();
  }

  @Override
  public CompletionStage<ResponseBody> getBody() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public void onSubscribe(Flow.Subscription source) {
    subscription.complete(source);
    source.request(READ_AHEAD_CHUNKS);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    var bytes = ByteBuffer.allocate(buffers.stream().mapToInt(ByteBuffer::remaining).sum());
    buffers.forEach(bytes::put);
    chunks.add(new Chunk(bytes.array(), null));
  }

  @Override
  public void onError(Throwable error) {
    chunks.add(new Chunk(null, error));
  }

  @Override
  public void onComplete() {
    isComplete = true;
    chunks.add(new Chunk(null, null));
  }

  /** Closes the connection of an unfinished body, and wakes its reader. */
  @Override
  public void close() {
    if (isComplete) return;
    subscription.thenAccept(Flow.Subscription::cancel);
    onError(new IOException("closed"));
  }
}
