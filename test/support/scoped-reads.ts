// Random reads of a scoped caller through the public SDK, as plain values. scoped-results.ts predicts their results.
import { type KeyInput, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import type { Random } from '../../cmd/shared/random.ts';
import type { Leg, Tags } from './account-books.ts';
import { collect } from './account-journal.ts';
import { anyOf, compareBytes } from './account-reports.ts';

export interface PastOptions {
  readonly asOf?: number | undefined;
  readonly effectiveBefore?: Date | undefined;
}

/** The calls that no grant allows. */
export const DENIED_CALLS = {
  submit: (ledger, key) => ledger.submit({ type: 'noté.v1', key, data: '' }),
  snapshots: (ledger) => ledger.snapshots().list(),
  state: (ledger) => ledger.state().get('order:1'),
  grants: (ledger) => ledger.accounts().grants(),
  activity: (ledger) => ledger.activity(),
} satisfies Record<string, (ledger: Ledgerline, key: string) => Promise<unknown>>;

export type ScopedRead =
  | { readonly kind: 'get'; readonly ids: readonly string[]; readonly past: PastOptions }
  | { readonly kind: 'list' | 'totals' | 'tree'; readonly prefix: string; readonly past: PastOptions }
  | { readonly kind: 'statement'; readonly id: string; readonly isByDate: boolean; readonly limit: number }
  | { readonly kind: 'holds' | 'getHold'; readonly id: string }
  | { readonly kind: 'transactions'; readonly tags: Tags; readonly declined: boolean; readonly hold?: string; readonly since: number }
  | { readonly kind: 'transaction' | 'lookup' | 'resolve'; readonly key: string }
  | { readonly kind: 'denied'; readonly call: keyof typeof DENIED_CALLS; readonly key: string }
  | { readonly kind: 'committedOffset' };

/** Each function returns a random value, which may belong to any caller. */
export interface ReadTargets {
  readonly lastOffset: number;
  readonly account: () => string;
  readonly prefix: () => string;
  readonly key: () => string;
  readonly hold: () => string;
  readonly tags: () => Tags;
  readonly time: () => number;
}

/** A search without tags covers this many of the newest transactions. */
const SEARCH_OFFSETS = 25;

export function someRead(random: Random, targets: ReadTargets): ScopedRead {
  const { lastOffset, account, prefix, key, hold, tags, time } = targets;
  const past = (): PastOptions => {
    const [asOf, effectiveBefore] = [random.integer(0, lastOffset), new Date(time())];
    return anyOf(random, [{}, {}, { asOf }, { effectiveBefore }, { asOf, effectiveBefore }]);
  };
  const search = { kind: 'transactions', tags: {}, declined: random.chance(0.5), since: 1 } as const;
  const recent = (): ScopedRead => ({ ...search, since: Math.max(1, lastOffset - SEARCH_OFFSETS) });
  const report = (kind: 'list' | 'totals' | 'tree') => (): ScopedRead => ({ kind, prefix: prefix(), past: past() });
  const keyed = (kind: 'transaction' | 'lookup' | 'resolve') => (): ScopedRead => ({ kind, key: key() });
  const denied = Object.keys(DENIED_CALLS) as (keyof typeof DENIED_CALLS)[];
  return random.pick<() => ScopedRead>([
    () => ({ kind: 'get', ids: Array.from({ length: random.integer(1, 2) }, account), past: past() }),
    () => ({ kind: 'get', ids: [account()], past: past() }),
    ...(['list', 'totals', 'tree'] as const).map(report),
    () => ({ kind: 'statement', id: account(), isByDate: false, limit: random.pick([1, 5, 30]) }),
    () => ({ kind: 'statement', id: account(), isByDate: true, limit: random.pick([1, 5, 30]) }),
    () => ({ kind: 'holds', id: account() }),
    () => ({ kind: 'getHold', id: hold() }),
    () => ({ kind: 'getHold', id: hold() }),
    recent,
    recent,
    () => ({ ...recent(), tags: tags() }),
    () => ({ ...search, hold: hold() }),
    ...(['transaction', 'transaction', 'lookup', 'resolve'] as const).map(keyed),
    () => (random.chance(0.7) ? { kind: 'denied', call: random.pick(denied), key: key() } : { kind: 'committedOffset' }),
  ])();
}

/** Returns the result or the error. `keyOf` converts the keys of the read that stand for generated ones. */
export function submitRead(ledger: Ledgerline, read: ScopedRead, keyOf = (key: string): string | KeyInput => key): Promise<unknown> {
  return send(ledger, read, keyOf).catch((error: unknown) => {
    if (LedgerlineError.is(error)) return error;
    throw error;
  });
}

/** The model does not record which holds one transaction placed, and so does not predict their order. */
export function sortedHolds<Held extends Leg & { readonly id: string | undefined; readonly expiresAt: number | undefined }>(
  holds: Held[],
): Held[] {
  const textOf = ({ id, from, to, amount, expiresAt }: Held) => [id, from, to, amount, expiresAt].join();
  return holds.sort((one, other) => compareBytes(textOf(one), textOf(other)));
}

async function send(ledger: Ledgerline, read: ScopedRead, keyOf: (key: string) => string | KeyInput): Promise<unknown> {
  const accounts = ledger.accounts();
  switch (read.kind) {
    case 'get':
      return accounts.get(read.ids, read.past);
    case 'list':
      return collect(accounts.list({ prefix: read.prefix, ...read.past }));
    case 'totals':
    case 'tree':
      return accounts[read.kind]({ prefix: read.prefix, ...read.past });
    case 'statement': {
      // The second page checks the cursors.
      const options = { ...(read.isByDate && ({ by: 'effectiveAt' } as const)), newestFirst: true, limit: read.limit };
      const first = await collect(accounts.statement(read.id, options));
      return [...first, ...(await collect(accounts.statement(read.id, { ...options, after: first.at(-1)?.cursor })))];
    }
    case 'holds':
      return sortedHolds(await collect(accounts.holds(read.id)));
    case 'getHold':
      return accounts.getHold(read.id);
    case 'transactions': {
      const { kind: _, ...query } = read;
      const first = await collect(accounts.transactions({ ...query, limit: 2 }));
      return [...first, ...(await collect(accounts.transactions({ ...query, after: first.at(-1)?.cursor })))];
    }
    case 'transaction':
      return accounts.transaction(keyOf(read.key));
    case 'lookup':
    case 'resolve':
      return ledger[read.kind](keyOf(read.key));
    case 'denied':
      return DENIED_CALLS[read.call](ledger, read.key);
    case 'committedOffset':
      return ledger.committedOffset();
  }
}
