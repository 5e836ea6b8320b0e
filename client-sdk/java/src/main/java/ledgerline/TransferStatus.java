package ledgerline;

/**
 * The outcome of one transfer of {@link Ledgerline#transferManyWithoutReceipts}.
 *
 * @param offset the position of the transaction in its partition, or 0 with an error
 * @param duplicate whether an earlier attempt under the same key committed first
 * @param error what {@link Ledgerline#transfer} would throw, or null
 */
public record TransferStatus(String key, long offset, boolean duplicate, LedgerlineException error) {
  public boolean ok() {
    return error == null;
  }

  static TransferStatus of(TransferResult result) {
    if (!result.ok()) return new TransferStatus(result.key(), 0, false, result.error());
    return new TransferStatus(result.key(), result.receipt().offset(), result.receipt().duplicate(), null);
  }
}
