package ledgerline;

import ledgerline.model.Receipt;

/** The outcome of one transfer of {@link Ledgerline#transferMany}. Either the receipt or the error is null. */
public record TransferResult(String key, Receipt receipt, LedgerlineException error) {
  public boolean ok() {
    return error == null;
  }

  /** Returns the receipt, or throws what {@link Ledgerline#transfer} would throw. */
  public Receipt orElseThrow() {
    if (error != null) throw error;
    return receipt;
  }
}
