package ledgerline;

/**
 * The write may have committed, or may still commit. Repeat it with the same key, or resolve the key. Unless it is
 * {@link #retryable}, correct the cause first.
 */
public final class UnsettledException extends LedgerlineException {
  private static final long serialVersionUID = 1;

  UnsettledException(Failure failure, String key, long partition) {
    super(failure, key, partition);
  }
}
