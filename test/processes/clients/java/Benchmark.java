import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import ledgerline.Ledgerline;
import ledgerline.TransferResult;
import ledgerline.model.BatchTransfer;
import ledgerline.model.Transfer;

/** The benchmark program: the client, and a bare loop with the same HTTP and JSON libraries. */
public final class Benchmark {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public static void main(String[] args) throws IOException, InterruptedException {
    var ledger = Ledgerline.builder().urls(args[0]).deadline(Duration.ofMinutes(2)).build();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      if (words[0].equals("statement")) {
        System.out.println(ledger.statement(words[1]).stream().count());
        continue;
      }
      int calls = Integer.parseInt(words[2]);
      int size = Integer.parseInt(words[3]);
      var uri = URI.create(args[0] + (size == 1 ? "/v1/transfers" : "/v1/transfer-batches"));
      long start = System.nanoTime();
      for (int call = 0; call < calls; call++) {
        String prefix = words[1] + "-" + call + "-";
        if (words[0].equals("client")) client(ledger, prefix, size);
        else bare(uri, prefix, size);
      }
      System.out.println((System.nanoTime() - start) / 1e9);
    }
  }

  private static void client(Ledgerline ledger, String prefix, int size) {
    if (size == 1) {
      ledger.transfer(prefix + 0, Transfer.of("cards", "shop", 1));
      return;
    }
    var transfers = IntStream.range(0, size).mapToObj(i -> BatchTransfer.of(prefix + i, "cards", "shop", 1));
    ledger.transferMany(transfers.toList()).forEach(TransferResult::orElseThrow);
  }

  private static void bare(URI uri, String prefix, int size) throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(uri).header("Content-Type", "application/json");
    Object body = Map.of("from", "cards", "to", "shop", "amount", "1");
    if (size == 1) {
      request.header("Idempotency-Key", prefix + 0);
    } else {
      body = Map.of("transfers", IntStream.range(0, size)
          .mapToObj(i -> Map.of("key", prefix + i, "from", "cards", "to", "shop", "amount", "1")).toList());
    }
    request.POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)));
    var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    if (response.statusCode() != 200) throw new IOException("HTTP " + response.statusCode());
    JSON.readTree(response.body());
  }
}
