package ledgerline;

/** The transaction at {@link #offset} has the key. It may be this payment, even from this call. */
public final class KeyReusedException extends LedgerlineException {
  private static final long serialVersionUID = 1;

  KeyReusedException(Failure failure, String key, long partition) {
    super(failure, key, partition);
  }
}
