package ledgerline;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** The settings of a client. Only the URLs are required. Invalid settings throw {@link IllegalArgumentException}. */
public final class LedgerlineBuilder {
  List<String> urls = List.of();
  Token token;
  HttpClient httpClient;
  Duration deadline = Duration.ofSeconds(30);
  Duration attemptTimeout = Duration.ofSeconds(15);
  /** Three missed heartbeats of an event stream. */
  Duration silence = Duration.ofSeconds(45);
  Path caFile;
  Path certificateFile;
  Path keyFile;

  LedgerlineBuilder() {}

  /** Sets the gateways of one cluster, such as {@code https://ledger-a:7400}. */
  public LedgerlineBuilder urls(List<String> urls) {
    this.urls = urls.stream().map(LedgerlineBuilder::baseUrl).toList();
    return this;
  }

  public LedgerlineBuilder urls(String... urls) {
    return urls(List.of(urls));
  }

  public LedgerlineBuilder token(String token) {
    Objects.requireNonNull(token, "token");
    return loadToken(Token.cachedUntilRefused(() -> token));
  }

  /** Reads the token from a file now, and before each attempt. */
  public LedgerlineBuilder tokenFile(Path file) {
    return loadToken(Token.uncached(() -> Files.readString(file, UTF_8)));
  }

  /**
   * Calls the supplier for the first request, and after each 401 or 429. It must be thread-safe, and needs its own
   * timeout, because the deadline does not interrupt it.
   */
  public LedgerlineBuilder tokenSupplier(Supplier<String> supplier) {
    token = Token.cachedUntilRefused(supplier::get);
    return this;
  }

  /** Trusts the certificates of a PEM file instead of those of the JVM. It is reloaded when it changes. */
  public LedgerlineBuilder caFile(Path file) {
    caFile = Objects.requireNonNull(file, "file");
    return this;
  }

  /** Authenticates with a certificate chain and its unencrypted PKCS #8 key, both in PEM. Changes are reloaded. */
  public LedgerlineBuilder clientCertificate(Path certificateFile, Path keyFile) {
    this.certificateFile = Objects.requireNonNull(certificateFile, "certificateFile");
    this.keyFile = Objects.requireNonNull(keyFile, "keyFile");
    return this;
  }

  /** Limits a call, a page or a batch, including its retries. Default: 30 seconds. */
  public LedgerlineBuilder deadline(Duration deadline) {
    this.deadline = positive(deadline);
    return this;
  }

  /** Limits one attempt. It should exceed the gateway's timeout and your longest report. Default: 15 seconds. */
  public LedgerlineBuilder attemptTimeout(Duration timeout) {
    attemptTimeout = positive(timeout);
    return this;
  }

  /** Uses your own HTTP client, which must not follow redirects. Closing the ledger leaves it open. */
  public LedgerlineBuilder httpClient(HttpClient client) {
    check(client.followRedirects() == HttpClient.Redirect.NEVER, "build the HTTP client with Redirect.NEVER");
    httpClient = client;
    return this;
  }

  /** Returns a client for partition 1. It connects on first use. */
  public Ledgerline build() {
    check(!urls.isEmpty(), "set the URL of at least one gateway");
    boolean hasTlsFiles = caFile != null || certificateFile != null;
    check(httpClient == null || !hasTlsFiles, "with your own HTTP client, configure TLS in its SSLContext");
    check(
        httpClient == null || token == null || httpClient.authenticator().isEmpty(),
        "build the HTTP client without an Authenticator, which makes it drop the token");
    return new Ledgerline(new Transport(this), null);
  }

  private LedgerlineBuilder loadToken(Token source) {
    token = source;
    try {
      token.get();
    } catch (Failure e) {
      throw new IllegalArgumentException(e.getMessage(), e.getCause());
    }
    return this;
  }

  private static String baseUrl(String text) {
    String url = text.strip().replaceAll("/+$", "");
    check(
        url.matches("https?://[^@?#]+") && URI.create(url).getHost() != null,
        "a gateway's URL has the form http[s]://HOST:PORT, without credentials, a query or an underscore in HOST");
    return url;
  }

  private static Duration positive(Duration duration) {
    check(duration.compareTo(Duration.ZERO) > 0, "the duration must be positive");
    return duration.compareTo(Transport.FOREVER) < 0 ? duration : Transport.FOREVER;
  }

  private static void check(boolean isValid, String message) {
    if (!isValid) throw new IllegalArgumentException(message);
  }
}
