// Opens accounts, pays an invoice exactly once, handles a decline and reads a balance.
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

public class Pay {
    static final String BASE_URL =
            System.getenv().getOrDefault("LEDGERLINE_HTTP", "http://127.0.0.1:7400").replaceAll("/+$", "");
    static final String TOKEN = System.getenv().getOrDefault("LEDGERLINE_TOKEN", "");
    static final String CA_FILE = System.getenv().getOrDefault("LEDGERLINE_TLS_CA", "");
    static final int ATTEMPTS_MAX = 5;
    static final Duration TIMEOUT = Duration.ofSeconds(15); // Longer than the gateway's own deadline.
    static final long DELAY_MS_MAX = 30_000;
    /** These apply to every attempt under the key. */
    static final Set<String> FINAL_CODES = Set.of("DECLINED", "VOID", "KEY_REUSED");

    /** The gateway rejected the request. The document has its code, and the reason of a decline. */
    static class Problem extends Exception {
        final String document;

        Problem(String document) {
            super(document);
            this.document = document;
        }
    }

    /** A write may have committed, or may still commit. Repeat it later with the same key. */
    static class OutcomeUnknown extends Exception {
        OutcomeUnknown(String name, String failure) {
            super(name + ": outcome unknown (" + failure + "); repeat it with the same key");
        }
    }

    final HttpClient client;

    Pay() throws IOException, GeneralSecurityException {
        SSLContext tls = CA_FILE.isEmpty() ? SSLContext.getDefault() : trusting(Path.of(CA_FILE));
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
    }

    static SSLContext trusting(Path file) throws IOException, GeneralSecurityException {
        KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
        roots.load(null, null);
        try (InputStream pem = Files.newInputStream(file)) {
            for (Certificate root : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                roots.setCertificateEntry("ca" + roots.size(), root);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(roots);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Sends a POST, or a GET if the body is null. Retries connection errors, 429 and 5xx with the same key. */
    String call(String path, String key, String body) throws Problem, OutcomeUnknown, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(BASE_URL + path)).timeout(TIMEOUT);
        if (body != null) request.header("Content-Type", "application/json");
        if (body != null) request.POST(HttpRequest.BodyPublishers.ofString(body));
        if (key != null) request.header("Idempotency-Key", key);
        if (!TOKEN.isEmpty()) request.header("Authorization", "Bearer " + TOKEN);
        String name = key == null ? path : key;
        boolean inDoubt = false; // Whether an earlier attempt may have committed.
        for (int attempt = 1; ; attempt++) {
            long delayMs = ThreadLocalRandom.current().nextLong(50, 100) << attempt;
            String failure;
            try {
                HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
                int status = response.statusCode();
                if (status == 200) return response.body();
                if (status != 429 && status < 500) {
                    boolean isFinal = !inDoubt || FINAL_CODES.contains(field(response.body(), "code"));
                    if (isFinal) throw new Problem(response.body());
                    throw new OutcomeUnknown(name, response.body());
                }
                failure = "HTTP " + status;
                inDoubt |= status >= 500;
                String retryAfter = response.headers().firstValue("Retry-After").orElse("");
                if (retryAfter.matches("\\d{1,9}")) delayMs = Long.parseLong(retryAfter) * 1000;
            } catch (IOException error) {
                failure = error.toString();
                inDoubt = true;
            }
            if (attempt == ATTEMPTS_MAX) throw new OutcomeUnknown(name, failure);
            Thread.sleep(Math.min(delayMs, DELAY_MS_MAX));
        }
    }

    /** The first word or number with this name. The JDK has no JSON parser: use a JSON library in a real service. */
    static String field(String json, String name) {
        Matcher match = Pattern.compile("\"" + name + "\":\\s*\"?([-\\w]+)").matcher(json);
        return match.find() ? match.group(1) : "";
    }

    static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    void pay(String key, String from, String to, long amount) throws Problem, OutcomeUnknown, InterruptedException {
        String body = "{\"from\": %s, \"to\": %s, \"amount\": \"%s\"}".formatted(quote(from), quote(to), amount);
        try {
            String receipt = call("/v1/transfers", key, body);
            String outcome = field(receipt, "duplicate").equals("true") ? "already paid" : "paid";
            System.out.println(key + ": " + outcome + " at offset " + field(receipt, "offset"));
        } catch (Problem problem) {
            if (!field(problem.document, "code").equals("DECLINED")) throw problem;
            System.out.println(key + ": declined, " + field(problem.document, "reason"));
        }
    }

    public static void main(String[] args) throws Exception {
        Pay ledger = new Pay();
        try {
            ledger.call("/v1/accounts", null, """
                    [{"id": "bank", "asset": "EUR/2", "min": "none"},
                     {"id": "alice", "asset": "EUR/2"},
                     {"id": "shop", "asset": "EUR/2"}]""");
            ledger.pay("top-up-1", "bank", "alice", 5000);
            ledger.pay("invoice-4711", "alice", "shop", 1200);
            ledger.pay("invoice-4712", "alice", "shop", 9900);
            String key = URLEncoder.encode("invoice-4712", StandardCharsets.UTF_8);
            String invoice = ledger.call("/v1/account-transactions/-?key=" + key, null, null);
            System.out.println("status of invoice-4712: " + field(invoice, "status"));
            String id = URLEncoder.encode("alice", StandardCharsets.UTF_8);
            String account = ledger.call("/v1/accounts/-?id=" + id, null, null);
            System.out.println("alice: " + new BigInteger(field(account, "balance")));
        } catch (Problem | OutcomeUnknown error) {
            System.err.println(error.getMessage());
            System.exit(1);
        }
    }
}
