// A ledger with three accounts, for tests that admit and commit account operations.

import { AccountLookup, type RequiredLookups } from '../../../../consensus/ledger/account-lookup.ts';
import { Ledger, type LedgerOptions } from '../../../../consensus/ledger/ledger.ts';
import type { AccountOperation } from '../../../../consensus/vocabulary/accounts.ts';
import type { Submission } from '../../../../consensus/vocabulary/types.ts';
import { batchOf, GENEROUS_LIMITS, generated, submission } from '../../../support/submissions.ts';

export function open(id: string, min: bigint | null = 0n): AccountOperation {
  return { kind: 'open', id, asset: 'EUR/2', min, max: null, metadata: '' };
}

export function leg(from: string, to: string, amount: bigint): AccountOperation {
  return { kind: 'leg', from, to, amount, upTo: false };
}

export function request(key: number, operations: readonly AccountOperation[], parts: Partial<Submission> = {}): Submission {
  return submission({ key: generated(key), accounts: { operations, keyBytes: generated(key).id }, ...parts });
}

export class Leader {
  readonly ledger: Ledger;
  readonly lookup = new AccountLookup();
  pending: Submission[] = [];

  /** Alice has 100. */
  constructor(options: Partial<LedgerOptions> = {}) {
    this.ledger = new Ledger({ limits: GENEROUS_LIMITS, namedKeysIndexedThrough: 0, ...options });
    this.admit(request(1, [open('bank', null), open('alice'), open('shop'), leg('bank', 'alice', 100n)]));
    this.commit();
  }

  /** The reason for a decline, the code of a refusal, or the kind of the decision. */
  admit(one: Submission, timestamp = 1000): string {
    const decision = this.ledger.admit(one, undefined, timestamp, this.lookup);
    if (decision.kind === 'answered' && decision.result.kind === 'refused') return decision.result.code;
    if (decision.kind !== 'decided') return decision.kind;
    this.pending.push(decision.logged as Submission);
    return decision.decline?.reason ?? 'accepted';
  }

  /** Answers the wanted lookups as an empty key index does. */
  lookUp({ accounts }: Submission): RequiredLookups {
    const wanted: RequiredLookups = { ids: new Map(), offsets: new Set() };
    if (accounts !== undefined) this.ledger.listRequiredLookups(accounts, this.lookup, wanted);
    for (const text of wanted.ids.keys()) this.lookup.records.set(text, { record: undefined, appliedOffset: this.ledger.appliedOffset });
    return wanted;
  }

  commit(count = this.pending.length): void {
    this.ledger.apply({ firstOffset: this.ledger.appliedOffset + 1, ...batchOf(...this.pending.splice(0, count)) });
  }

  balanceOf(id: string): bigint {
    const { table } = this.ledger.accounts;
    const { credits, debits } = table.read(table.find(id) as number);
    return credits - debits;
  }
}
