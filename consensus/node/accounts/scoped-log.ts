// Applies the present grant of a scoped caller to the entries that its tail reads. `visibleTransaction` decides what it
// sees, and grant-index.ts skips the transactions that need no decision.

import type { AccountBook } from '../../accounts/account-book.ts';
import type { Grant } from '../../accounts/grant.ts';
import { forbidden, noGrant } from '../../accounts/grant-checks.ts';
import type { GrantView, ScopedLog, ScopedLogOptions, VisibleRow } from '../../ports/scoped-log.ts';
import { assert } from '../../vocabulary/assert.ts';
import { fieldReaderOf, postedOf } from '../../vocabulary/posted.ts';
import type { Entry, Refusal } from '../../vocabulary/types.ts';
import type { GrantIndex } from './grant-index.ts';
import { checkQuery, visibleTransaction } from './scoped-reads.ts';

const NO_ROWS: readonly VisibleRow[] = [];

export interface ScopedLogParts {
  readonly partition: number;
  readonly ledger: { readonly accounts: AccountBook; readonly appliedOffset: number };
  readonly index: GrantIndex;
  /** Why the accounts of the ledger cannot be read now. */
  readonly unavailability: () => Refusal | undefined;
}

export class GrantedLog implements ScopedLog {
  readonly kind = 'scoped-log';
  readonly #parts: ScopedLogParts;
  readonly #options: ScopedLogOptions;
  /** The last grant that was found to allow the accounts. */
  #allowing: Grant | undefined;

  constructor(parts: ScopedLogParts, options: ScopedLogOptions) {
    this.#parts = parts;
    this.#options = options;
  }

  presentGrant(): GrantView | Refusal {
    const { ledger, partition, unavailability } = this.#parts;
    const { scope, accounts } = this.#options;
    // While a snapshot is restored, the ledger has no grants or outdated ones.
    const unavailable = unavailability();
    if (unavailable !== undefined) return unavailable;
    const grant = ledger.accounts.grants.get(scope);
    if (grant === undefined) return noGrant(scope, partition);
    const violation = grant === this.#allowing ? undefined : checkQuery(grant, { kind: 'get', ids: accounts });
    if (violation !== undefined) return forbidden(scope, `${violation} in partition ${partition}`);
    this.#allowing = grant;
    return { kind: 'grant', fields: grant.fields, visibleRows: (entry) => this.#visibleRows(grant, entry) };
  }

  #visibleRows(grant: Grant, entry: Entry): readonly VisibleRow[] {
    const { ledger, index } = this.#parts;
    assert(entry.firstOffset + entry.count - 1 <= ledger.appliedOffset, 'a grant is at least as recent as the entry that it applies to');
    let rows: VisibleRow[] | undefined;
    for (const { position, row } of index.candidates(grant, entry)) {
      const visible = visibleTransaction(grant, postedOf(row));
      if (visible === undefined) continue;
      rows ??= [];
      rows.push({
        position,
        transaction: visible.transaction,
        outcome: visible.outcome,
        fieldReader: () => fieldReaderOf(visible.transaction),
        decodeOutcome: () => visible.fields,
      });
    }
    return rows ?? NO_ROWS;
  }
}
