// A transaction whose account outcome is left as the protocol has it, for the mirror. That is several times as fast as
// the public form, and keeps the exact metadata and the assets of accounts from cluster format 2.
import type { Outcome } from '../../model/outcome.ts';
import { receivedOutcome } from '../../protocol/account-outcome.ts';
import type { ByteString } from '../../protocol/messages-accounts.ts';
import type { WireReader } from '../../protocol/wire.ts';
import type { CommittedTransaction } from '../api/api.ts';
import { type TransactionPosition, withoutOutcome } from './committed-transaction.ts';

/** An internal option of a tail without a filter. With `true`, an unscoped caller gets `RawTransaction`s. */
export const RAW_TRANSACTIONS = Symbol.for('ledgerline.rawTransactions');

export interface RawTransaction extends TransactionPosition, Pick<CommittedTransaction, 'type' | 'key' | 'data' | 'deltas' | 'isVoid'> {
  readonly outcome: Outcome | undefined;
  /** With `assets: true`, the assets of the accounts in all legs and holds of its entry. */
  readonly entryAssets: ReadonlyMap<ByteString, ByteString>;
}

/** Throws WireError. */
export function rawTransaction(reader: WireReader, where: TransactionPosition, outcome: Uint8Array | undefined): CommittedTransaction {
  const transaction: CommittedTransaction & { outcome?: Outcome | undefined } = withoutOutcome(reader, where);
  transaction.outcome = outcome === undefined || outcome.length === 0 ? undefined : receivedOutcome(outcome);
  return transaction;
}
