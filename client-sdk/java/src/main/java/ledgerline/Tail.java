package ledgerline;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import ledgerline.model.Transaction;

/**
 * Follows the log, and returns each transaction once. It reconnects without a deadline, and throws
 * {@link LedgerlineException} if a retry cannot help or the thread is interrupted. One thread iterates, and any thread
 * can close it.
 */
public final class Tail implements Iterable<Transaction>, AutoCloseable {
  private static final Set<String> FINAL_CODES = Set.of("FORBIDDEN", "COMPACTED", "OTHER_HISTORY");
  private static final String EVENTS_TYPE = "text/event-stream";

  private final Transport transport;
  private final Transport.Attempts attempts;
  private final String target;
  private final long partition;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile ResponseBody body;
  private volatile String place;
  private EventStream events;
  private Transaction pending;

  Tail(Transport transport, long partition, Map<String, Object> query) {
    this.transport = transport;
    this.partition = partition;
    attempts = transport.new Attempts(Transport.FOREVER, closed);
    target = Request.target(Request.EVENTS_PATH, query);
    place = (String) query.get("after");
    transport.tails.add(this);
  }

  /** Returns the position after the last returned transaction, for {@code TailQuery.withAfter}. It starts as null. */
  public String place() {
    return place;
  }

  /** Returns an iterator that continues at the current position, and blocks until there is a transaction. */
  @Override
  public Iterator<Transaction> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        try {
          while (pending == null && !isClosed()) advance();
        } catch (Failure failure) {
          if (!isClosed()) throw new LedgerlineException(failure, null, partition);
        }
        return pending != null;
      }

      @Override
      public Transaction next() {
        if (!hasNext()) throw new NoSuchElementException();
        Transaction transaction = pending;
        pending = null;
        place = transaction.place();
        return transaction;
      }
    };
  }

  private void advance() throws Failure {
    try {
      if (events == null) connect();
      else handle(events.next());
    } catch (Failure | IOException | InterruptedException e) {
      events = null;
      if (body != null) body.close();
      if (e instanceof Failure failure && FINAL_CODES.contains(failure.code)) throw failure;
      if (!isClosed() || e instanceof InterruptedException) attempts.awaitRetry(e);
      else attempts.abandon();
    }
  }

  private void connect() throws IOException, InterruptedException, Failure {
    // Without an Accept header for events, a 429 or 5xx keeps its status and its Retry-After.
    Map<String, String> headers = place == null ? Map.of() : Map.of("Last-Event-ID", place);
    var response = attempts.send(new Request("GET", target, headers, null));
    body = response.body();
    if (isClosed()) body.close();
    Json.expect(response.headers().firstValue("Content-Type").orElse("").startsWith(EVENTS_TYPE), "an event stream");
    attempts.recordResponse();
    events = new EventStream(body, transport.silence);
  }

  private void handle(Map<String, String> event) throws IOException, Failure {
    String type = event.getOrDefault("event", "message");
    String data = event.get("data");
    if (data != null && type.equals("problem")) throw Failure.ofDocument(Json.MAPPER.readTree(data));
    if (data != null && type.equals("message")) {
      Transaction transaction = Json.read(data.getBytes(UTF_8), Transaction.class);
      Json.expect(transaction.partition() == partition, "a transaction of this partition");
      if (transaction.place() == null) {
        throw Failure.permanent("VERSION_SKEW", "the cluster reports no position to resume at", "upgrade its nodes");
      }
      pending = transaction;
    } else {
      place = event.getOrDefault("id", place);
    }
    if (event.containsKey("id") || event.containsKey("")) attempts.reset();
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  /** Ends the iteration, and closes the connection. */
  @Override
  public void close() {
    closed.countDown();
    transport.tails.remove(this);
    if (body != null) body.close();
  }
}
