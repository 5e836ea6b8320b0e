package ledgerline;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Sends requests to the gateways, with retries, failover and a deadline. */
final class Transport {
  private static final System.Logger LOG = System.getLogger("ledgerline");
  private static final long BACKOFF_MS_MIN = 50;
  private static final long BACKOFF_MS_MAX = 2_000;
  /** A timeout can fire slightly early. */
  private static final long TIMER_SLACK_NANOS = 10_000_000;
  /** Keeps sums of nanoseconds from overflowing. */
  static final Duration FOREVER = Duration.ofDays(36_500);

  /** Decodes the body of a 200. It throws {@code IOException} if that is not the expected response. */
  interface Decoder<T> {
    T decode(byte[] body) throws IOException, Failure;

    default T decodeFile(byte[] body) throws IOException, Failure {
      return decode(body);
    }
  }

  record Response(int statusCode, HttpHeaders headers, ResponseBody body) {}

  final Set<Tail> tails = ConcurrentHashMap.newKeySet();
  final Duration silence;
  final Duration deadline;
  private final List<String> urls;
  private final Token token;
  private final HttpClients clients;
  private final Duration attemptTimeout;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final GatewayChoice gateways;

  Transport(LedgerlineBuilder settings) {
    clients = new HttpClients(settings);
    urls = settings.urls;
    gateways = new GatewayChoice(urls.size());
    token = settings.token;
    deadline = settings.deadline;
    attemptTimeout = settings.attemptTimeout;
    silence = settings.silence;
  }

  <T> T call(Request request, Duration limit, Decoder<T> decoder) throws Failure {
    return call(() -> request, limit, decoder);
  }

  /** {@code request} returns the request of each attempt. */
  <T> T call(Supplier<Request> request, Duration limit, Decoder<T> decoder) throws Failure {
    var attempts = new Attempts(limit, closed);
    while (true) {
      try {
        Response response = attempts.send(request.get());
        byte[] bytes = attempts.readAll(response);
        boolean isFile = response.headers().firstValue("Content-Disposition").orElse("").startsWith("attachment");
        T result = isFile ? decoder.decodeFile(bytes) : decoder.decode(bytes);
        attempts.recordResponse();
        return result;
      } catch (Failure | IOException | InterruptedException e) {
        attempts.awaitRetry(e);
      }
    }
  }

  void close() {
    closed.countDown();
    tails.forEach(Tail::close);
    clients.close();
  }

  /** {@code send} is cheaper, but never times out while all threads of the caller's executor are busy. */
  private Response exchange(HttpRequest request, long timeoutNanos) throws IOException, InterruptedException {
    HttpClient http = clients.current();
    if (http.executor().isEmpty() && request.timeout().isPresent()) {
      var response = http.send(request, info -> new ResponseBody());
      return new Response(response.statusCode(), response.headers(), response.body());
    }
    var body = new ResponseBody();
    // The future of sendAsync completes in the common pool, which the application may have exhausted.
    var started = new CompletableFuture<Response>();
    var response = http.sendAsync(request, info -> {
      started.complete(new Response(info.statusCode(), info.headers(), body));
      return body;
    });
    response.whenComplete((unused, error) -> {
      if (error != null && !started.completeExceptionally(error)) body.onError(error);
    });
    try {
      return started.get(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (TimeoutException | InterruptedException e) {
      response.cancel(true);
      body.close();
      if (e instanceof InterruptedException interruption) throw interruption;
      throw new HttpTimeoutException("the request timed out, or the HTTP client's executor has no free thread");
    }
  }

  /** Parses both forms of Retry-After, and ignores an invalid value. */
  static long retryAfterMs(String value) {
    if (value.matches("\\d{1,12}")) return Long.parseLong(value) * 1_000;
    try {
      var time = ZonedDateTime.parse(value, DateTimeFormatter.RFC_1123_DATE_TIME);
      return Duration.between(Instant.now(), time.toInstant()).toMillis();
    } catch (DateTimeParseException e) {
      return 0;
    }
  }

  /** The retry state of one call or tail. */
  final class Attempts {
    private final long endNanos;
    private final CountDownLatch cancelled;
    private final Set<Integer> refusedReloadedToken = new HashSet<>();
    private final Set<Integer> untrusted = new HashSet<>();
    /** A tail that has connected must outlast a rotation of certificates. */
    private boolean hasConnected;
    private boolean hasReloadedToken;
    private int gateway = gateways.preferred();
    private boolean hasMoved;
    /** Set while an attempt waits for its gateway. */
    private Long sentAtNanos;
    private long backoffMs = BACKOFF_MS_MIN;
    private long retryAfterMs;
    private long attemptEndNanos;
    private Failure last;

    Attempts(Duration limit, CountDownLatch cancelled) {
      this.endNanos = System.nanoTime() + limit.toNanos();
      this.cancelled = cancelled;
    }

    /** Makes one attempt, and returns a 200 whose body the caller must close. */
    Response send(Request request) throws IOException, InterruptedException, Failure {
      if (closed.getCount() == 0) {
        throw Failure.permanent("CLOSED", "the client is closed", "repeat the call on a new client, with the same key");
      }
      if (Thread.interrupted()) throw new InterruptedException();
      retryAfterMs = 0;
      var builder = HttpRequest.newBuilder(URI.create(urls.get(gateway) + request.target()));
      request.headers().forEach(builder::header);
      if (token != null) builder.header("Authorization", "Bearer " + token.get());
      if (request.body() != null) {
        builder.header("Content-Type", "application/json");
        builder.method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
      } else {
        builder.method(request.method(), HttpRequest.BodyPublishers.noBody());
      }
      long timeoutNanos = Math.max(1, Math.min(attemptTimeout.toNanos(), endNanos - System.nanoTime()));
      attemptEndNanos = System.nanoTime() + timeoutNanos;
      builder.version(HttpClient.Version.HTTP_1_1);
      // From Java 26, this timeout also covers the body, so it would cut an event stream.
      if (!request.isEventStream()) builder.timeout(Duration.ofNanos(timeoutNanos));
      sentAtNanos = System.nanoTime();
      Response response;
      try {
        response = exchange(builder.build(), timeoutNanos);
      } catch (RuntimeException e) {
        // HttpClient reports some malformed responses as IllegalArgumentException.
        throw new IOException(e);
      }
      retryAfterMs = response.headers().firstValue("Retry-After").map(Transport::retryAfterMs).orElse(0L);
      if (response.statusCode() == 200) return response;
      throw Failure.ofResponse(response.statusCode(), readAll(response));
    }

    private byte[] readAll(Response response) throws IOException, InterruptedException {
      try (ResponseBody body = response.body()) {
        return body.readAll(attemptEndNanos);
      }
    }

    /** Returns when the next attempt is due, or throws if there must be none. */
    void awaitRetry(Exception cause) throws Failure {
      if (cause instanceof InterruptedException) {
        abandon();
        throw interrupted();
      }
      // Jackson quotes the body, in which a proxy may have echoed the token.
      if (cause instanceof JsonProcessingException) cause = new IOException("the response is not the expected JSON");
      String url = urls.get(gateway);
      last = cause instanceof Failure failure ? failure : Failure.temporary("UNAVAILABLE", url + ": " + cause, cause);
      if (hasConnected || cause instanceof Failure || !Tls.isUntrusted(cause)) untrusted.remove(gateway);
      else if (untrusted.size() < urls.size()) untrusted.add(gateway);
      else last = Failure.untrusted(cause);
      // After many failed authentications from an address, a gateway returns 429 in place of 401.
      if (token != null && (last.status == 401 || last.status == 429)) token.invalidate();
      if (last.status == 401) {
        if (hasReloadedToken) refusedReloadedToken.add(gateway);
        if (refusedReloadedToken.size() == urls.size()) throw last;
        hasReloadedToken = true;
      } else if (!last.isRetryable()) {
        recordResponse();
        throw last;
      }
      LOG.log(System.Logger.Level.DEBUG, "an attempt on {0} failed with {1}: {2}", url, last.code, last.getMessage());
      if (last.status == 429) {
        recordResponse();
      } else if (cause instanceof IOException && endNanos - System.nanoTime() < TIMER_SLACK_NANOS) {
        abandon();
      } else {
        gateway = gateways.recordFailure(gateway, endWait(), !hasMoved);
        hasMoved = true;
      }
      long waitMs = Math.max(retryAfterMs, ThreadLocalRandom.current().nextLong(backoffMs / 2, backoffMs));
      backoffMs = Math.min(2 * backoffMs, BACKOFF_MS_MAX);
      long waitNanos = Math.min(TimeUnit.MILLISECONDS.toNanos(waitMs), endNanos - System.nanoTime());
      try {
        if (cancelled.await(waitNanos, TimeUnit.NANOSECONDS) || endNanos - System.nanoTime() <= 0) throw last;
      } catch (InterruptedException e) {
        throw interrupted();
      }
    }

    /** Forgets earlier failures, once a stream works again. */
    void reset() {
      backoffMs = BACKOFF_MS_MIN;
      hasMoved = false;
      hasReloadedToken = false;
      refusedReloadedToken.clear();
      hasConnected = true;
    }

    void recordResponse() {
      gateways.recordResponse(gateway, endWait());
    }

    /** Records that the caller stopped waiting. An open stream does not count, because the log may be idle. */
    void abandon() {
      if (sentAtNanos == null) return;
      gateways.recordAbandoned(gateway, endWait());
      gateway = gateways.preferred();
    }

    /** Returns how long the attempt has waited. The failure of an open stream counts as the longest wait. */
    private long endWait() {
      long waitNanos = sentAtNanos == null ? Long.MAX_VALUE : System.nanoTime() - sentAtNanos;
      sentAtNanos = null;
      return waitNanos;
    }

    private Failure interrupted() {
      Thread.currentThread().interrupt();
      return Failure.temporary("ABORTED", "the thread was interrupted", last);
    }
  }
}
