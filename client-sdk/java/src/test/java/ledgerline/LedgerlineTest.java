package ledgerline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import ledgerline.model.AccountUpdate;
import ledgerline.model.BatchTransfer;
import ledgerline.model.Capture;
import ledgerline.model.Key;
import ledgerline.model.Limit;
import ledgerline.model.NewAccount;
import ledgerline.model.NewBudget;
import ledgerline.model.NewDelta;
import ledgerline.model.NewHold;
import ledgerline.model.NewTransaction;
import ledgerline.model.Reversal;
import ledgerline.model.ReverseOperation;
import ledgerline.model.Source;
import ledgerline.model.StatementLine;
import ledgerline.model.StatementQuery;
import ledgerline.model.TailQuery;
import ledgerline.model.Transfer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client against a ledger in memory. The conformance suite covers network faults. */
@Timeout(300)
class LedgerlineTest {
  private static final Transfer PAYMENT = Transfer.of("bank", "shop", 5);
  private static TestLedger test;
  private static Ledgerline ledger;

  @BeforeAll
  static void start() {
    test = TestLedger.start();
    ledger = test.client();
    ledger.open(NewAccount.of("bank", "EUR/2").withMin(Limit.NONE), NewAccount.of("shop", "EUR/2"));
  }

  @AfterAll
  static void stop() {
    // Surefire also starts children: it runs `ps` every second.
    var ledgers = ProcessHandle.current().children()
        .filter(child -> child.info().commandLine().orElse("").contains(" dev --memory "))
        .toList();
    test.close();
    assertEquals(List.of(false), ledgers.stream().map(ProcessHandle::isAlive).toList());
  }

  @Test
  void aBudgetIsSetAndRemovedButNullDoesNotLiftIt() {
    var family = NewAccount.of("family", "EUR/2");
    var card = NewAccount.of("card", "EUR/2").withMin(Limit.NONE).withBudgetGroups(List.of("family"));
    assertThrows(UnsettledException.class, () -> ledger.open(family.withBudget(null)));
    ledger.open(family.withBudget(NewBudget.create().withDay(4).withTimeZone("Asia/Tokyo")), card);
    var payment = Transfer.of("card", "bank", 5);
    assertEquals("BUDGET_EXCEEDED", assertThrows(DeclinedException.class, () -> ledger.transfer("over", payment)).reason());
    var account = ledger.get("family").orElseThrow();
    assertEquals(List.of(BigInteger.valueOf(4), BigInteger.ZERO), List.of(account.budget().day(), account.budgetUsed().day()));
    ledger.update("leave", "card", AccountUpdate.create().withNoBudget().withNoBudgetGroups());
    assertEquals(List.of(), ledger.get("card").orElseThrow().budgetGroups());
  }

  @Test
  void nullAsTheAmountOfACaptureIsRefusedWithAnUnknownOutcome() {
    var ledger = test.client();
    var hold = NewHold.of("bank", "shop", 9).withAtLeast(null);
    assertThrows(UnsettledException.class, () -> ledger.hold("unlimited", hold.withUpTo(true)));
    ledger.hold("unlimited", hold);
    assertThrows(UnsettledException.class, () -> ledger.open(NewAccount.of("capped", "X").withMax(null)));
    var capture = Capture.of("unlimited");
    var error = assertThrows(UnsettledException.class, () -> ledger.capture("whole", capture.withAmount(null)));
    assertTrue(error.getMessage().matches(".*is null.*keep the key.*"), error.getMessage());
    assertFalse(ledger.capture("whole", capture).duplicate());
  }

  @Test
  void retriesAfterADroppedResponse() {
    test.dropNextResponse();
    assertTrue(ledger.transfer("dropped", PAYMENT).duplicate());
  }

  @Test
  void advancingTheClockExpiresAHold() {
    Instant expiry = test.advance(Duration.ZERO).plusSeconds(3_600);
    ledger.hold("hold", NewHold.of("bank", "shop", 1).withExpiresAt(expiry.plusNanos(1)).withCommitBefore(expiry));
    assertEquals(expiry, ledger.getHold("hold").orElseThrow().expiresAt());
    test.advance(Duration.ofHours(2));
    assertEquals("expired", ledger.getHold("hold").orElseThrow().state());
  }

  @Test
  void aRetryCanOrderItsTagsDifferently() {
    var tags = new TreeMap<>(Map.of("a", "1", "b", "2"));
    ledger.transfer("tagged", PAYMENT.withTags(tags));
    assertTrue(ledger.transfer("tagged", PAYMENT.withTags(tags.descendingMap())).duplicate());
  }

  @Test
  void storesBytesThatAreNotText() {
    byte[] bytes = {-1, -5, 0};
    var delta = NewDelta.create().withPutBytes(bytes).withValueBytes(bytes);
    assertEquals(List.of(), ledger.submit("bytes", NewTransaction.of("note").withDeltas(List.of(delta))).legs());
    assertArrayEquals(bytes, ledger.getState(bytes).orElseThrow().valueBytes());
  }

  @Test
  void continuesAStatementAfterALine() {
    ledger.open(NewAccount.of("lines", "EUR/2"));
    for (int i = 1; i <= 2; i++) ledger.transfer("line-" + i, Transfer.of("bank", "lines", i));
    var query = StatementQuery.create().withBy(StatementQuery.By.EFFECTIVE_AT);
    var rest = ledger.statement("lines", query.withCursor(ledger.statement("lines", query).iterator().next().cursor()));
    assertEquals(List.of(Key.of("line-2")), rest.stream().map(StatementLine::key).toList());
  }

  @Test
  void splitsLargeTransfersIntoSeveralBatches() {
    var transfers = IntStream.range(0, 25)
        .mapToObj(i -> BatchTransfer.of("large-" + i, "bank", "shop", 1).withData("x".repeat(200_000)));
    assertEquals(25, ledger.transferMany(transfers.toList()).stream().filter(TransferResult::ok).count());
  }

  @Test
  void closingTheClientEndsATailAndRefusesCalls() throws Exception {
    var client = Ledgerline.builder().urls(test.url()).build();
    var tail = client.tail(TailQuery.create().withTypes(List.of("unused")));
    var hasNext = CompletableFuture.supplyAsync(tail.iterator()::hasNext);
    while (tail.place() == null && !hasNext.isDone()) Thread.sleep(10);
    client.close();
    client.close();
    assertFalse(hasNext.get(10, TimeUnit.SECONDS));
    assertEquals("CLOSED", assertThrows(UnsettledException.class, () -> client.transfer("closed", PAYMENT)).code());
  }

  @Test
  void anInterruptedWriteIsUnsettledAndKeepsTheInterruptStatus() {
    Thread.currentThread().interrupt();
    assertEquals("stop", assertThrows(UnsettledException.class, () -> ledger.transfer("stop", PAYMENT)).key());
    assertTrue(Thread.interrupted());
  }

  @Test
  void resolvesTheExceptionOfAKeyThatIsNotText() {
    var receipt = ledger.open(NewAccount.of("generated", "EUR/2"));
    Thread.currentThread().interrupt();
    var error = assertThrows(UnsettledException.class, () -> ledger.resolve(receipt.key()));
    assertTrue(Thread.interrupted());
    assertEquals("committed", ledger.resolve(error).kind());
  }

  @Test
  @SuppressWarnings("unchecked")
  void refusesATagWithAnIntegerValue() {
    Map<String, ?> parsed = Map.of("order", 17);
    assertThrows(IllegalArgumentException.class, () -> PAYMENT.withTags((Map<String, String>) parsed));
  }

  @Test
  void aTestLedgerCanBeScopedAndIgnoresARetiredArgument() {
    try (var own = TestLedger.start(1, 0); var cards = Ledgerline.builder().urls(own.scopedUrl("cards")).build()) {
      var error = assertThrows(UnsettledException.class, () -> own.client().transfer("fee-undefined", PAYMENT));
      assertEquals("INVALID", error.code());
      assertEquals("FORBIDDEN", assertThrows(LedgerlineException.class, () -> cards.get("bank")).code());
    }
  }

  @Test
  void closeWaitsForATestLedgerThatItHasToKill(@TempDir Path directory) throws IOException {
    Path pid = directory.resolve("pid");
    String ignoresSignal = "trap '' TERM; echo $$ > \"$1\"; echo \"$2\"; exec sleep 60";
    String reply = "{\"http\":\"" + test.url() + "\"}";
    var stuck = TestLedger.start(1, List.of("sh", "-c", ignoresSignal, "sh", pid.toString(), reply));
    var process = ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    stuck.close();
    assertFalse(process.isAlive());
  }

  @Test
  void aScopedCallerRefundsWithReverseKeys() {
    ledger.transfer("sale:1", Transfer.ofSources(List.of(Source.of("bank").withAtMost(9)), "shop", 9));
    Map<String, Object> rights = Map.of("keyPrefix", "support:", "reverseKeys", List.of("sale:"));
    ledger.request("PUT", "/v1/grants/support", Map.of(), "grant", rights);
    try (var support = Ledgerline.builder().urls(test.scopedUrl("support")).build()) {
      test.dropNextResponse();
      assertTrue(support.reverse("support:1", Reversal.of("sale:1").withAmount(4)).duplicate());
      var byLeg = Reversal.of("sale:1").withAmounts(List.of(BigInteger.ONE));
      var error = assertThrows(UnsettledException.class, () -> support.reverse("support:2", byLeg));
      assertEquals("FORBIDDEN", error.code());
      assertEquals(List.of(BigInteger.valueOf(5)), support.transaction("sale:1").orElseThrow().reversible());
    }
  }

  @Test
  void nullDoesNotLiftTheLimitOfARefundOrASource() {
    List<Executable> mistakes = List.of(
        () -> Reversal.of("sale").withAmount(null),
        () -> Reversal.of("sale").withAmounts(null),
        () -> Reversal.of("sale").withAmounts(Collections.singletonList(null)),
        () -> ReverseOperation.of("sale").withAmount(null),
        () -> ReverseOperation.of("sale").withAmounts(null),
        () -> Source.of("bank").withAtMost(null),
        () -> Source.of("bank").withKeep(null),
        () -> Transfer.ofSources(null, "shop", 1),
        () -> PAYMENT.withAtLeast(null));
    for (var mistake : mistakes) assertThrows(NullPointerException.class, mistake);
  }

  @Test
  void doesNotResolveAKeyThatCannotBeEncoded() {
    assertThrows(IllegalArgumentException.class, () -> ledger.resolve("rent-\ud800"));
  }

  @Test
  void refusesATagWithoutANameBeforeAnyBatchIsSent() {
    var transfer = BatchTransfer.of("unnamed", "bank", "shop", 1);
    assertThrows(NullPointerException.class, () -> transfer.withTags(Collections.singletonMap(null, "1")));
  }

  @Test
  void doesNotQuoteAResponseThatEchoesTheToken() throws IOException {
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    var settings = Ledgerline.builder().urls("http://127.0.0.1:" + server.getAddress().getPort()).token("secret");
    server.createContext("/", exchange -> {
      try (exchange) {
        exchange.getResponseHeaders().set("Retry-After", "60");
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(exchange.getRequestHeaders().getFirst("Authorization").getBytes(UTF_8));
      }
    });
    server.start();
    try (var client = settings.deadline(Duration.ofSeconds(3)).build()) {
      Throwable error = assertThrows(UnsettledException.class, () -> client.transfer("echoed", PAYMENT));
      for (; error != null; error = error.getCause()) assertFalse(error.toString().contains("secret"), error::toString);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void keepsTheDeadlineWhileTheExecutorOfTheHttpClientIsBusy() throws Exception {
    var pool = Executors.newSingleThreadExecutor();
    var settings = Ledgerline.builder().urls(test.url()).httpClient(HttpClient.newBuilder().executor(pool).build());
    try (var patient = settings.build(); var client = settings.deadline(Duration.ofMillis(100)).build()) {
      var call = pool.submit(() -> assertThrows(UnsettledException.class, () -> client.transfer("busy", PAYMENT)));
      assertTrue(call.get(30, TimeUnit.SECONDS).retryable());
      assertEquals(Key.of("busy"), patient.transfer("busy", PAYMENT).key());
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void anEmptyFilterDoesNotSelectEveryAccount() {
    assertThrows(IllegalArgumentException.class, () -> ledger.tail(TailQuery.create().withAccounts(List.of())));
  }

  @Test
  void nullDoesNotRemoveALimit() {
    var update = AccountUpdate.create().withMin(null).withMax(Limit.NONE);
    assertEquals("{\"max\":\"none\"}", new String(Json.write(update), UTF_8));
  }

  @Test
  void retryAfterCanBeADate() {
    String inAnHour = DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now().plusHours(1));
    assertEquals(3_600_000, Transport.retryAfterMs(inAnHour), 60_000);
  }

  @Test
  void refusesInvalidSettingsWithoutDisclosingSecrets(@TempDir Path directory) throws IOException {
    Path empty = Files.createFile(directory.resolve("empty"));
    var redirecting = HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();
    var authenticating = HttpClient.newBuilder().authenticator(new Authenticator() {}).build();
    List<Function<LedgerlineBuilder, LedgerlineBuilder>> mistakes = List.of(
        settings -> settings.urls(),
        settings -> settings.urls("ledgerline://127.0.0.1:1"),
        settings -> settings.urls("http://user:secret@127.0.0.1:1"),
        settings -> settings.token("secret\nsecret"),
        settings -> settings.tokenFile(empty),
        settings -> settings.tokenFile(directory),
        settings -> settings.caFile(empty),
        settings -> settings.deadline(Duration.ZERO),
        settings -> settings.token("secret").httpClient(authenticating),
        settings -> settings.httpClient(redirecting));
    for (var mistake : mistakes) {
      var settings = Ledgerline.builder().urls(test.url());
      var error = assertThrows(IllegalArgumentException.class, () -> mistake.apply(settings).build());
      assertFalse(error.getMessage().contains("secret"));
    }
  }
}
