// Initializes a view's tables from the key-value state of a partition whose log is compacted. Each page of the state is
// read at its own offset, so the changes made during the scan are replayed afterwards. The last write of each key wins,
// and the tables are consistent as of the offset of the last page.

import { latin1 } from '../../../protocol/wire.ts';
import type { Delta } from '../../api/api.ts';
import type { StateChange } from '../../api/api-derive.ts';
import { LedgerlineError } from '../../api/errors.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { readPosition } from '../../read/read-position.ts';
import { checkUnscoped } from '../../read/scoped-transaction.ts';
import type { PartitionProgress } from './records.ts';

export type StateLedger = Pick<LedgerReader, 'state' | 'tail' | 'get'>;

export interface StateStep {
  /** At most one change per key. */
  readonly changes: readonly StateChange[];
  /** The checkpoint after these changes. */
  readonly next: PartitionProgress;
  readonly offset: number;
  /** The number of keys or transactions that it covers. */
  readonly size: number;
}

interface StepOptions {
  readonly signal: AbortSignal;
  /** The present limit of `size`. */
  readonly sizeMax: () => number;
}

/** Whether the first offset of the log was compacted. */
export async function isStartCompacted(ledger: StateLedger, partition: number, signal: AbortSignal): Promise<boolean> {
  return (await readPosition(ledger, 1, { partition, signal })).isCompacted === true;
}

/** Accounts are never deleted, so without one the compacted log had no legs. */
export async function hasAccounts(ledger: Pick<LedgerReader, 'accounts'>, partition: number, signal: AbortSignal): Promise<boolean> {
  try {
    for await (const _ of ledger.accounts({ partition }).list({ limit: 1, signal })) return true;
  } catch (error) {
    // Cluster format 1 has no accounts.
    if (!LedgerlineError.is(error) || error.code !== 'NOT_FINALIZED') throw error;
  }
  return false;
}

/** Yields the steps from `progress` until the tables are consistent. */
export async function* stateSteps(
  ledger: StateLedger,
  partition: number,
  progress: Exclude<PartitionProgress, { readonly kind: 'log' }>,
  { signal, sizeMax }: StepOptions,
): AsyncGenerator<StateStep, void> {
  let changes = progress;
  if (changes.kind === 'state') {
    let { first, last } = changes;
    const range = { from: Buffer.from(changes.from, 'hex'), at: last, signal };
    for await (const { offset, entries } of ledger.state({ partition }).range(range).pages()) {
      first ??= offset;
      last = offset;
      for (const { items, lastItem } of slicesOf(entries, sizeMax)) {
        const from = Buffer.concat([lastItem.key, Buffer.of(0)]).toString('hex');
        const pairs = items.map(({ key, value }) => ({ key, value }));
        yield { changes: pairs, next: { kind: 'state', from, first, last }, offset, size: items.length };
      }
    }
    changes = { kind: 'changes', next: (first ?? 0) + 1, last: last ?? 0 };
    yield { changes: [], next: changes, offset: changes.last, size: 0 };
  }
  const { next, last } = changes;
  if (next <= last) {
    for await (const page of ledger.tail({ partition, from: next, to: last, signal }).pages()) {
      for (const { items, lastItem } of slicesOf(checkUnscoped(page, 'load the state').transactions, sizeMax)) {
        const { offset } = lastItem;
        const changed = changesIn(items.flatMap(({ deltas }) => deltas));
        yield { changes: changed, next: { kind: 'changes', next: offset + 1, last }, offset, size: items.length };
      }
    }
  }
  const found = last === 0 ? undefined : await readPosition(ledger, last, { partition, signal });
  yield { changes: [], next: { kind: 'log', offset: last, place: found?.place }, offset: last, size: 0 };
}

function* slicesOf<T>(all: readonly T[], sizeMax: () => number): Generator<{ readonly items: readonly T[]; readonly lastItem: T }> {
  for (let from = 0; ; ) {
    const items = all.slice(from, from + sizeMax());
    const lastItem = items.at(-1);
    if (lastItem === undefined) return;
    from += items.length;
    yield { items, lastItem };
  }
}

function changesIn(deltas: readonly Delta[]): StateChange[] {
  const changes = new Map<string, StateChange>();
  for (const delta of deltas) {
    if (delta.kind === 'put') changes.set(latin1(delta.key), { key: delta.key, value: delta.value });
    if (delta.kind === 'delete') changes.set(latin1(delta.key), { key: delta.key, value: undefined });
  }
  return [...changes.values()];
}
