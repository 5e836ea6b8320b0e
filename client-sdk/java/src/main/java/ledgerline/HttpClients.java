package ledgerline;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * Provides the HTTP client, and replaces it when the TLS files change, because its connections and sessions keep their
 * certificate. Garbage collection closes a replaced client after its last call.
 */
final class HttpClients {
  private static final System.Logger LOG = System.getLogger("ledgerline");

  private final Path caFile;
  private final Path certificateFile;
  private final Path keyFile;
  private final List<Path> files;
  private final Duration connectTimeout;
  private final boolean isOwned;
  private final ReentrantLock reloading = new ReentrantLock();
  private List<ByteBuffer> loaded;
  private List<ByteBuffer> reported;
  private volatile HttpClient http;

  HttpClients(LedgerlineBuilder settings) {
    caFile = settings.caFile;
    certificateFile = settings.certificateFile;
    keyFile = settings.keyFile;
    files = Stream.of(caFile, certificateFile, keyFile).filter(Objects::nonNull).toList();
    connectTimeout = settings.attemptTimeout;
    isOwned = settings.httpClient == null;
    loaded = files.stream().map(HttpClients::contentOf).toList();
    http = isOwned ? build() : settings.httpClient;
  }

  HttpClient current() {
    // A slow volume must not block every call.
    if (files.isEmpty() || !reloading.tryLock()) return http;
    try {
      reload(files.stream().map(HttpClients::contentOf).toList());
      return http;
    } finally {
      reloading.unlock();
    }
  }

  void close() {
    try {
      // Before Java 21, only garbage collection closes an HttpClient.
      if (isOwned && http instanceof AutoCloseable closeable) closeable.close();
    } catch (Exception e) {
      LOG.log(System.Logger.Level.WARNING, "cannot close the HTTP client", e);
    }
  }

  /** Keeps the client while the files are unusable, as they are halfway through a renewal. */
  private void reload(List<ByteBuffer> contents) {
    if (contents.equals(loaded)) return;
    try {
      http = build();
      loaded = contents;
    } catch (RuntimeException e) {
      if (!contents.equals(reported)) LOG.log(System.Logger.Level.WARNING, "keeping the previous certificates: " + e);
      reported = contents;
    }
  }

  private HttpClient build() {
    var builder = HttpClient.newBuilder().connectTimeout(connectTimeout);
    if (!files.isEmpty()) builder.sslContext(Tls.context(caFile, certificateFile, keyFile));
    return builder.build();
  }

  private static ByteBuffer contentOf(Path file) {
    try {
      return ByteBuffer.wrap(Files.readAllBytes(file));
    } catch (IOException e) {
      return ByteBuffer.allocate(0); // Building the client reports the cause.
    }
  }
}
