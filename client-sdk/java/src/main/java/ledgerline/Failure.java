package ledgerline;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;

/** The failure of one attempt, and the rules that classify it. Callers get a {@link LedgerlineException} instead. */
final class Failure extends Exception {
  private static final long serialVersionUID = 1;
  private static final String RETRY_HINT = "repeat the call later; a write may have committed, so keep its key";

  final int status;
  final String code;
  final String hint;
  final ObjectNode problem;

  private Failure(int status, String code, String detail, String hint, ObjectNode problem, Throwable cause) {
    super(detail, cause, false, false);
    this.status = status;
    this.code = code;
    this.hint = hint;
    this.problem = problem == null ? Json.MAPPER.createObjectNode() : problem;
  }

  static Failure temporary(String code, String detail, Throwable cause) {
    return new Failure(503, code, detail, RETRY_HINT, null, cause);
  }

  static Failure permanent(String code, String detail, String hint) {
    return new Failure(400, code, detail + "; " + hint, hint, null, null);
  }

  static Failure untrusted(Throwable cause) {
    String detail = "no gateway has a trusted certificate: " + cause;
    return new Failure(400, "UNAUTHENTICATED", detail, "check the CA and the URLs; keep the key", null, cause);
  }

  static Failure ofResponse(int status, byte[] body) {
    try {
      return ofDocument(status, Json.MAPPER.readTree(body));
    } catch (IOException e) {
      return ofDocument(status, MissingNode.getInstance());
    }
  }

  /** Classifies the problem of an event or of an item of a batch. */
  static Failure ofDocument(JsonNode document) {
    return ofDocument(document.path("status").asInt(), document);
  }

  private static Failure ofDocument(int status, JsonNode document) {
    String code = document.path("code").asText();
    if (status >= 400 && document.path("type").asText().equals("urn:ledgerline:error:" + code)) {
      String hint = document.path("hint").asText();
      return new Failure(status, code, document.path("detail").asText(), hint, (ObjectNode) document, null);
    }
    String detail = "a response with status " + status + " did not come from a gateway";
    if (status == 401) return new Failure(401, "UNAUTHENTICATED", detail, "check the token; keep the key", null, null);
    if (status == 429) return new Failure(429, "RATE_LIMITED", detail, RETRY_HINT, null, null);
    return temporary("UNAVAILABLE", detail, null);
  }

  /** Includes the hint where the detail alone could suggest a new key. */
  String describe() {
    boolean isRefused = status < 500 && problem.path("outcome").asText().equals("unknown");
    return isRefused || code.equals("KEY_REUSED") ? getMessage() + "; " + hint : getMessage();
  }

  boolean isSettled() {
    return code.equals("DECLINED") || code.equals("VOID") || code.equals("KEY_REUSED") || code.equals("ALREADY_PAID");
  }

  /** A retry on another gateway could hide that the cluster was restored. */
  boolean isWrongCluster() {
    return code.equals("WRONG_CLUSTER");
  }

  boolean isRetryable() {
    return !isSettled() && !isWrongCluster() && (status == 408 || status == 429 || status >= 500);
  }

  boolean isAbsent() {
    return status == 404 && code.equals("NOT_FOUND") && !getMessage().startsWith("there is no route");
  }

  /** Even a first 4xx can follow a commit, because proxies and HTTP libraries repeat requests by themselves. */
  LedgerlineException toWriteException(String key, long partition) {
    return switch (code) {
      case "DECLINED" -> new DeclinedException(this, key, partition);
      case "VOID" -> new VoidedException(this, key, partition);
      case "KEY_REUSED" -> new KeyReusedException(this, key, partition);
      case "ALREADY_PAID" -> new AlreadyPaidException(this, key, partition);
      default -> new UnsettledException(this, key, partition);
    };
  }
}
