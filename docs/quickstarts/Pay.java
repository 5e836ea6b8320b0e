// Opens accounts, pays an invoice exactly once, handles a decline and reads a balance.
import java.nio.file.Path;
import java.time.Duration;
import ledgerline.DeclinedException;
import ledgerline.Ledgerline;
import ledgerline.UnsettledException;
import ledgerline.model.Limit;
import ledgerline.model.NewAccount;
import ledgerline.model.Transfer;

public class Pay {
  public static void main(String[] args) {
    String urls = System.getenv().getOrDefault("LEDGERLINE_HTTP", "http://127.0.0.1:7400");
    String token = System.getenv().getOrDefault("LEDGERLINE_TOKEN", "");
    String caFile = System.getenv().getOrDefault("LEDGERLINE_TLS_CA", "");
    var settings = Ledgerline.builder().urls(urls.split(",")).deadline(Duration.ofSeconds(60));
    if (!token.isEmpty()) settings.token(token);
    if (!caFile.isEmpty()) settings.caFile(Path.of(caFile));

    try (var ledger = settings.build()) {
      ledger.open(
          NewAccount.of("bank", "EUR/2").withMin(Limit.NONE),
          NewAccount.of("alice", "EUR/2"),
          NewAccount.of("shop", "EUR/2"));
      pay(ledger, "top-up-1", Transfer.of("bank", "alice", 5000));
      pay(ledger, "invoice-4711", Transfer.of("alice", "shop", 1200));
      pay(ledger, "invoice-4712", Transfer.of("alice", "shop", 9900));
      System.out.println("status of invoice-4712: " + ledger.transaction("invoice-4712").orElseThrow().status());
      System.out.println("alice: " + ledger.get("alice").orElseThrow().balance());
    } catch (UnsettledException e) {
      System.err.println("outcome unknown (" + e.getMessage() + "; " + e.hint() + "); repeat it with the same key");
      System.exit(1);
    }
  }

  static void pay(Ledgerline ledger, String key, Transfer transfer) {
    try {
      var receipt = ledger.transfer(key, transfer);
      System.out.println(key + (receipt.duplicate() ? ": already paid" : ": paid") + " at offset " + receipt.offset());
    } catch (DeclinedException e) {
      System.out.println(key + ": declined, " + e.reason());
    }
  }
}
