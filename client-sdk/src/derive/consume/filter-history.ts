// The filters that instances of a consumer have had besides that of the lease holder (docs/internals/decisions.md).
// They are stored for each partition under `consumer/NAME/filters/P`, as JSON: `{"v":1,"filters":[FilterEntry]}`.
// The functions are pure. filter-catch-up.ts stores the entries, and searches the log.
import type { CommittedTransaction } from '../../api/api.ts';
import { invalid } from '../../api/errors.ts';
import type { CallerRecord } from '../caller-records.ts';
import { includesFilter, selects } from '../view/stored-filter.ts';

const VERSION = 1;
/** A filter that no instance has had for this long was removed on purpose. */
const EXPIRY_MS = 7 * 86_400_000;
/** Bounds the record of a consumer whose filter keeps changing. The newest entries are kept. */
const ENTRIES_MAX = 32;

export type ConsumerFilter = CallerRecord['filter'];

/** The transactions that `filter` selects after `offset` must be handled, once a lease holder selects them again. */
export interface FilterEntry {
  readonly filter: ConsumerFilter;
  readonly offset: number;
  /** The filter has held the lease, so what it selects up to `offset` is handled. */
  readonly hasHeld: boolean;
  /** In milliseconds since 1970. */
  readonly recordedAt: number;
}

export function decodeEntries(text: string | undefined, now: number): readonly FilterEntry[] {
  if (text === undefined) return [];
  const { v, filters } = JSON.parse(text) as { readonly v: number; readonly filters: readonly FilterEntry[] };
  if (v !== VERSION) throw invalid('a later version of this client recorded the filters of this consumer: update this service');
  return filters.filter(({ recordedAt }) => now - recordedAt < EXPIRY_MS);
}

export function encodeEntries(entries: readonly FilterEntry[]): string | undefined {
  return entries.length === 0 ? undefined : JSON.stringify({ v: VERSION, filters: entries.slice(-ENTRIES_MAX) });
}

/** Whether `filter` selects every transaction that `other` does. */
export function includes(filter: ConsumerFilter, other: ConsumerFilter): boolean {
  return includesFilter(filter, other) && (filter.declined === true || other.declined !== true);
}

/** Adds the filter of a waiting instance. An entry of the same filter is merged with it, and so does not expire. */
export function withWaiting(entries: readonly FilterEntry[], added: Omit<FilterEntry, 'hasHeld'>): readonly FilterEntry[] {
  const same = entries.find(({ filter }) => includes(filter, added.filter) && includes(added.filter, filter));
  const offset = same?.hasHeld ? same.offset : Math.min(added.offset, same?.offset ?? added.offset);
  return [...entries.filter((entry) => entry !== same), { ...added, offset, hasHeld: same?.hasHeld ?? false }];
}

/** Adds a filter that has handled everything up to its offset, and removes the entries that it has thereby settled. */
export function withHeld(entries: readonly FilterEntry[], added: Omit<FilterEntry, 'hasHeld'>): readonly FilterEntry[] {
  return [...without(entries, added.filter), { ...added, hasHeld: true }];
}

/** The entries that select more than `filter`. */
export function without(entries: readonly FilterEntry[], filter: ConsumerFilter): readonly FilterEntry[] {
  return entries.filter((entry) => !includes(filter, entry.filter));
}

/** The entries after the checkpoint has moved back to `offset`. */
export function rewoundTo(entries: readonly FilterEntry[], offset: number): readonly FilterEntry[] {
  return entries.map((entry) => ({ ...entry, offset: Math.min(entry.offset, offset) }));
}

/** Whether an instance was waiting for the transaction, and no lease holder has handled it. */
export function isOwed(entries: readonly FilterEntry[], transaction: CommittedTransaction): boolean {
  const selecting = entries.filter(({ filter }) => isSelected(filter, transaction));
  const isHandled = selecting.some(({ hasHeld, offset }) => hasHeld && transaction.offset <= offset);
  return !isHandled && selecting.some(({ offset }) => offset < transaction.offset);
}

function isSelected(filter: ConsumerFilter, transaction: CommittedTransaction): boolean {
  const { declined } = transaction;
  if (declined === undefined) return selects(filter, transaction);
  // A decline matches by its attempted leg.
  const created = [declined.from, declined.to].filter((id) => id !== undefined);
  return filter.declined === true && selects(filter, { ...transaction, isVoid: false, created });
}
