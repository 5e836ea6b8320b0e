package ledgerline;

import com.fasterxml.jackson.databind.JsonNode;
import ledgerline.model.Key;

/**
 * A failed call. A write throws one of the subclasses, and a new key for the same payment is safe only after
 * {@link DeclinedException} or {@link VoidedException}.
 */
public sealed class LedgerlineException extends RuntimeException
    permits DeclinedException, VoidedException, KeyReusedException, AlreadyPaidException, UnsettledException {
  private static final long serialVersionUID = 1;

  final Failure failure;
  private final String key;
  private final long partition;
  // For a key that is not text, the field above is only a description.
  private String base64Key;
  private String generatedKey;

  LedgerlineException(Failure failure, String key, long partition) {
    super(failure.code + (key == null ? "" : " (key " + key + ")") + ": " + failure.describe(), failure.getCause());
    this.failure = failure;
    this.key = key;
    this.partition = partition;
  }

  LedgerlineException withExactKey(Key exact) {
    base64Key = exact.base64();
    generatedKey = exact.generated();
    return this;
  }

  Key exactKey() {
    return base64Key == null && generatedKey == null ? Key.of(key) : new Key(null, base64Key, generatedKey);
  }

  /** Returns the idempotency key, or null if the call has none. */
  public String key() {
    return key;
  }

  /** Returns the partition of the call, or 0 if {@code resolve} covered all. */
  public long partition() {
    return partition;
  }

  /** Returns the error code of the last attempt, such as {@code FORBIDDEN}. */
  public String code() {
    return failure.code;
  }

  /** Returns the next step, for a person to read. */
  public String hint() {
    return failure.hint;
  }

  /** Returns the offset in the log that the error refers to, or null. */
  public Long offset() {
    return failure.problem.path("offset").isNumber() ? failure.problem.get("offset").asLong() : null;
  }

  /**
   * With {@code OTHER_HISTORY}, returns the last offset that the restored log shares with the cluster of the cursor.
   * Returns null if that cluster is unknown.
   */
  public Long restoredOffset() {
    return failure.problem.path("restoredOffset").isNumber() ? failure.problem.get("restoredOffset").asLong() : null;
  }

  /** Returns whether the same call can succeed later without a correction. */
  public boolean retryable() {
    return failure.isRetryable();
  }

  /** Returns the gateway's problem document, which is empty if there was none. */
  public JsonNode problem() {
    return failure.problem.deepCopy();
  }
}
