package ledgerline;

/** The key is void. Nothing can commit under it, and another attempt needs a new key and {@code replaces}. */
public final class VoidedException extends LedgerlineException {
  private static final long serialVersionUID = 1;

  VoidedException(Failure failure, String key, long partition) {
    super(failure, key, partition);
  }
}
