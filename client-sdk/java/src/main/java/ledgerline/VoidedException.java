package ledgerline;

/** The key is void. Nothing has committed under it or ever will, so a new key is safe. */
public final class VoidedException extends LedgerlineException {
  private static final long serialVersionUID = 1;

  VoidedException(Failure failure, String key, long partition) {
    super(failure, key, partition);
  }
}
