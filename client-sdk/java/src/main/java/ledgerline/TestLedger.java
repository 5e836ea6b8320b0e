package ledgerline;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** An empty ledger in memory, for unit tests. It runs {@code ledgerline dev --memory}, which exits with this JVM. */
public final class TestLedger implements AutoCloseable {
  private static final long REPLY_SECONDS = 60;
  private static final long EXIT_SECONDS = 10;
  private static final AtomicBoolean HAS_REPORTED_RETIRED = new AtomicBoolean();

  private final Process process;
  private final String url;
  private final Ledgerline client;

  private TestLedger(Process process) {
    this.process = process;
    url = readReply("http").asText();
    client = Ledgerline.builder().urls(url).build();
  }

  /** Starts one partition with the program in {@code LEDGERLINE_BIN}, or else {@code ledgerline} on the path. */
  public static TestLedger start() {
    return start(1);
  }

  public static TestLedger start(int partitions) {
    return start(partitions, defaultCommand());
  }

  /** Like {@link #start(int)}. The second argument is ignored. */
  public static TestLedger start(int partitions, int retired) {
    return start(partitions, retired, defaultCommand());
  }

  /** Like {@link #start(int, List)}. The second argument is ignored. */
  public static TestLedger start(int partitions, int retired, List<String> command) {
    if (retired < 3 && !HAS_REPORTED_RETIRED.getAndSet(true)) {
      System.getLogger("ledgerline")
          .log(System.Logger.Level.WARNING, "the strict level has no effect: the safe behaviour always applies");
    }
    return launch(partitions, command);
  }

  /** Starts the ledger with a command such as {@code List.of("node_modules/.bin/ledgerline")}. */
  public static TestLedger start(int partitions, List<String> command) {
    return launch(partitions, command);
  }

  private static List<String> defaultCommand() {
    String program = System.getenv().getOrDefault("LEDGERLINE_BIN", "");
    return List.of(program.isEmpty() ? "ledgerline" : program);
  }

  private static TestLedger launch(int partitions, List<String> command) {
    var words = new ArrayList<>(command);
    words.addAll(List.of("dev", "--memory", "-o", "json", "--partitions", Integer.toString(partitions)));
    Process process;
    try {
      process = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot run " + command + ": install the npm package `ledgerline`, or set LEDGERLINE_BIN", e);
    }
    try {
      return new TestLedger(process);
    } catch (RuntimeException e) {
      process.destroyForcibly();
      throw e;
    }
  }

  /** Returns the URL of the gateway, which needs no token. */
  public String url() {
    return url;
  }

  /** Returns a URL at which every request comes from the named scoped caller. Set its grant with {@link #client}. */
  public String scopedUrl(String name) {
    return control("scoped " + name, "http").asText();
  }

  /** Returns a client that is closed with this ledger. */
  public Ledgerline client() {
    return client;
  }

  /** Makes the gateway execute the next write, and then close its connection without a response. */
  public void dropNextResponse() {
    control("drop-next-response", "now");
  }

  /** Advances the ledger's clock, expires the holds that are due, and returns the new time. */
  public Instant advance(Duration duration) {
    if (duration.isNegative()) throw new IllegalArgumentException("the duration must not be negative");
    return Instant.ofEpochMilli(control("advance " + duration.toMillis(), "now").asLong());
  }

  private synchronized JsonNode control(String line, String field) {
    try {
      process.outputWriter(UTF_8).append(line).append('\n').flush();
    } catch (IOException e) {
      throw new UncheckedIOException("the test ledger has exited", e);
    }
    return readReply(field);
  }

  private JsonNode readReply(String field) {
    var reply = new FutureTask<>(process.inputReader(UTF_8)::readLine);
    var reader = new Thread(reply, "ledgerline-test-ledger");
    reader.setDaemon(true);
    reader.start();
    try {
      String line = reply.get(REPLY_SECONDS, TimeUnit.SECONDS);
      if (line == null) throw new IllegalStateException("the test ledger has exited: see its standard error");
      JsonNode value = Json.MAPPER.readTree(line).get(field);
      if (value == null) throw new IllegalStateException("the test ledger failed: " + line);
      return value;
    } catch (IOException | ExecutionException | TimeoutException | InterruptedException e) {
      if (e instanceof InterruptedException) Thread.currentThread().interrupt();
      process.destroyForcibly();
      throw new IllegalStateException("cannot read the reply of the test ledger", e);
    }
  }

  @Override
  public void close() {
    client.close();
    // This also closes standard input, which stops a ledger behind a wrapper script.
    process.destroy();
    try {
      if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      process.destroyForcibly();
    }
  }
}
