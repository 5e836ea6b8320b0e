import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import ledgerline.DeclinedException;
import ledgerline.Ledgerline;
import ledgerline.LedgerlineException;
import ledgerline.UnsettledException;
import ledgerline.model.Limit;
import ledgerline.model.NewAccount;
import ledgerline.model.Transfer;

/** A checkout service. {@code POST /ORDER} charges an order once, however often it is repeated. */
public final class Checkout {
  public static void main(String[] args) throws IOException {
    String token = System.getenv().getOrDefault("LEDGERLINE_TOKEN", "");
    String caFile = System.getenv().getOrDefault("LEDGERLINE_TLS_CA", "");
    var settings = Ledgerline.builder().urls(System.getenv("LEDGERLINE_HTTP").split(","));
    if (!token.isEmpty()) settings.token(token);
    if (!caFile.isEmpty()) settings.caFile(Path.of(caFile));
    try (var setup = settings.deadline(Duration.ofMinutes(2)).build()) {
      openAccounts(setup);
    }

    var ledger = settings.deadline(Duration.ofSeconds(5)).build();
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 0);
    server.setExecutor(Executors.newFixedThreadPool(32));
    server.createContext("/", exchange -> {
      try (exchange) {
        String order = exchange.getRequestURI().getPath().substring(1);
        boolean isValid = exchange.getRequestMethod().equals("POST") && order.matches("[\\w-]{1,58}");
        exchange.sendResponseHeaders(isValid ? charge(ledger, order) : 400, -1);
      }
    });
    server.start();
  }

  static void openAccounts(Ledgerline ledger) {
    ledger.open(NewAccount.of("cards", "EUR/2").withMin(Limit.NONE), NewAccount.of("shop", "EUR/2"));
  }

  /** Returns an HTTP status. The key derives from the order, so it survives a crash of this service. */
  static int charge(Ledgerline ledger, String order) {
    try {
      ledger.transfer("order-" + order, Transfer.of("cards", "shop", 100).withTags(Map.of("order", order)));
      return 200;
    } catch (DeclinedException e) {
      return 402;
    } catch (LedgerlineException e) {
      System.err.println(e.getMessage());
      return e instanceof UnsettledException ? 503 : 409;
    }
  }
}
