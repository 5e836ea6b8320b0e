package ledgerline;

/** The ledger declined the write. No money moved, and another attempt needs a new key and {@code replaces}. */
public final class DeclinedException extends LedgerlineException {
  private static final long serialVersionUID = 1;

  DeclinedException(Failure failure, String key, long partition) {
    super(failure, key, partition);
  }

  /** Returns a reason such as {@code INSUFFICIENT_FUNDS}. Later releases can add reasons. */
  public String reason() {
    return failure.problem.path("reason").asText("");
  }
}
