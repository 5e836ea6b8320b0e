package ledgerline;

/** An earlier attempt in {@code replaces} has paid, so this one was not sent. Make no further attempt. */
public final class AlreadyPaidException extends LedgerlineException {
  private static final long serialVersionUID = 1;

  AlreadyPaidException(Failure failure, String key, long partition) {
    super(failure, key, partition);
  }

  /** Returns the key that has paid. Record it, and use it for refunds and captures. */
  public String paidKey() {
    return failure.problem.path("paidKey").asText();
  }
}
