package ledgerline;

/** A different request used the key. The payment may have been made: inspect the transaction at {@link #offset}. */
public final class KeyReusedException extends LedgerlineException {
  private static final long serialVersionUID = 1;

  KeyReusedException(Failure failure, String key, long partition) {
    super(failure, key, partition);
  }
}
