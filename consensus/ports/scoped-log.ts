// The applied log as a scoped caller sees it ("Scoped tails" in client.proto). The driver implements it.

import type { ByteString, GrantFields } from '../vocabulary/accounts.ts';
import type { Posted } from '../vocabulary/posted.ts';
import type { Entry, Refusal } from '../vocabulary/types.ts';

export interface ScopedLogOptions {
  /** The name of the caller. */
  readonly scope: ByteString;
  /** The accounts that its grant must be able to read. */
  readonly accounts: readonly ByteString[];
  /** How long the node may wait to catch up with the leader. */
  readonly timeoutMs: number;
}

/** What a grant shows of one transaction. */
export interface VisibleRow extends Pick<Posted, 'transaction' | 'outcome' | 'fieldReader' | 'decodeOutcome'> {
  /** The position of the transaction in its entry. */
  readonly position: number;
}

/** The caller's grant at one moment. It must not be used after an `await`. */
export interface GrantView {
  readonly kind: 'grant';
  /** The same object until the grant is replaced. */
  readonly fields: GrantFields;
  /** The visible transactions of an applied batch, in order. */
  visibleRows(entry: Entry): readonly VisibleRow[];
}

export interface ScopedLog {
  readonly kind: 'scoped-log';
  /**
   * The grant that the node has applied by now. Refuses with `FORBIDDEN` if there is none or it cannot read one of the
   * accounts, and with `OVERLOADED` or `SHUTTING_DOWN` if the applied accounts are unavailable.
   */
  presentGrant(): GrantView | Refusal;
}
