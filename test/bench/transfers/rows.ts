// The rows of the transfer benchmark: what Ledgerline runs, and the run that it is compared with.
import type { Load } from './driver.ts';
import { HTTP_BATCHES } from './http.ts';
import { HTTP_CONNECTIONS } from './https-client.ts';
import { INSTRUMENT_NAMES, INSTRUMENTS } from './instrumented.ts';
import { LIST_LENGTH, LISTS_IN_FLIGHT } from './ledgerline.ts';
import type { LiveTails } from './scoped-tails.ts';
import { PARTITIONS, type SystemName } from './systems.ts';

export interface Run {
  readonly system: SystemName;
  readonly load: Load;
}

export interface RateRow extends Run {
  readonly kind: 'rate';
  /** For `--only`. */
  readonly name: string;
  readonly title: string;
  readonly baseline: Run;
}

export interface SteadyRow {
  readonly kind: 'steady';
  readonly name: string;
  readonly title: string;
  readonly system: SystemName;
}

export type Row =
  | RateRow
  | SteadyRow
  /** Scoped tails: one that passes hidden transactions, or many beside a writer with this load. */
  | { readonly kind: 'tails'; readonly name: string; readonly live?: LiveTails }
  | { readonly kind: 'log'; readonly name: string };

export const PAIRS: Load = { workload: 'random pairs', inFlight: 1024 };
export const FULL_LISTS: Load = { ...PAIRS, inFlight: LISTS_IN_FLIGHT, listLength: LIST_LENGTH };
export const BATCHES: Load = { ...FULL_LISTS, receipts: false };
const HTTP_PAIRS: Load = { ...PAIRS, inFlight: HTTP_CONNECTIONS };

const CALLS = {
  accounts: '`transfer`',
  annotated: '`transfer`, tags, data, scoped',
  transact: '`transact`',
  http: '`POST /v1/transfers`',
};

/** PostgreSQL runs the same load, but always without tags, data and TLS. */
function row(system: keyof typeof CALLS, name: string, load: Load): RateRow {
  const title = `${CALLS[system]}, ${load.workload}`;
  return { kind: 'rate', name: `${name}-${load.inFlight}`, title, system, load, baseline: { system: 'postgres', load } };
}

/** PostgreSQL does not batch: it still commits each payment separately. */
function listRow(fields: Omit<RateRow, 'kind' | 'baseline'>): RateRow {
  return { kind: 'rate', ...fields, baseline: { system: 'postgres', load: PAIRS } };
}

/** `baseline` runs the same load, without a feature or on another system. */
function featureRow(fields: Omit<RateRow, 'kind' | 'baseline'>, baseline: SystemName): RateRow {
  return { kind: 'rate', ...fields, baseline: { system: baseline, load: fields.load } };
}

/** The gain of `receipts: false` in HTTP batches of this length. */
function noReceiptsRow(listLength: number): RateRow {
  const baseline: Run = { system: 'http', load: { ...PAIRS, ...HTTP_BATCHES, listLength } };
  const load = { ...baseline.load, receipts: false };
  return { kind: 'rate', name: `omit-receipts-${listLength}`, title: 'HTTP, `receipts: false`', system: 'http', load, baseline };
}

/** The rows of docs/performance.md and the costs of features, which `--only sizing` selects. */
export const SIZING_ROWS = 'steady,many,pairs-1,pairs-1024,checkout-1024,http,instrumented,jwt-256,scoped-1024';

export const ROWS: readonly Row[] = [
  { kind: 'steady', name: 'steady-sdk', title: 'SDK', system: 'accounts' },
  { kind: 'steady', name: 'steady-http', title: 'HTTPS', system: 'http' },
  listRow({
    name: 'many',
    title: '`transferMany` without receipts',
    system: 'accounts',
    load: BATCHES,
  }),
  listRow({ name: 'receipts', title: '`transferMany`, random pairs', system: 'accounts', load: FULL_LISTS }),
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 1 }),
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 64 }),
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 1024 }),
  row('accounts', 'merchant', { workload: 'one merchant', inFlight: 64 }),
  row('accounts', 'merchant', { workload: 'one merchant', inFlight: 1024 }),
  row('accounts', 'treasury', { workload: 'one treasury', inFlight: 64 }),
  row('accounts', 'treasury', { workload: 'one treasury', inFlight: 1024 }),
  row('accounts', 'checkout', { workload: 'checkout, three legs', inFlight: 64 }),
  row('accounts', 'checkout', { workload: 'checkout, three legs', inFlight: 1024 }),
  row('annotated', 'annotated', { workload: 'checkout, three legs', inFlight: 1024 }),
  row('transact', 'transact-merchant', { workload: 'one merchant', inFlight: 1024 }),
  row('http', 'http', HTTP_PAIRS),
  listRow({
    name: 'http-batches',
    title: '`POST /v1/transfer-batches`, random pairs',
    system: 'http',
    load: { ...PAIRS, ...HTTP_BATCHES },
  }),
  ...(['ascending', 'random'] as const).map((order) =>
    featureRow({ name: `tigerbeetle-${order}`, title: order, system: 'accounts', load: BATCHES }, `tigerbeetle-${order}`),
  ),
  ...[100, 1_000].map(noReceiptsRow),
  ...INSTRUMENT_NAMES.map((system) =>
    featureRow({ name: `instrumented-${system}`, title: INSTRUMENTS[system].title, system, load: BATCHES }, 'accounts'),
  ),
  featureRow({ name: 'jwt-256', title: 'JWT', system: 'jwt', load: HTTP_PAIRS }, 'http'),
  featureRow({ name: 'jwt-audited-256', title: 'JWT, each write audited', system: 'audited', load: HTTP_PAIRS }, 'http'),
  featureRow({ name: 'scoped-64', title: 'grant', system: 'scoped', load: { ...PAIRS, inFlight: 64 } }, 'writer'),
  featureRow({ name: 'scoped-1024', title: 'grant', system: 'scoped', load: PAIRS }, 'writer'),
  featureRow({ name: `partitions-${PARTITIONS}`, title: `${PARTITIONS} partitions`, system: 'partitions', load: PAIRS }, 'accounts'),
  { kind: 'log', name: 'log-bytes' },
  { kind: 'tails', name: 'tails-hidden' },
  { kind: 'tails', name: 'tails-64', live: { load: { ...PAIRS, inFlight: 64 }, accountsEach: 1 } },
  { kind: 'tails', name: 'tails-1024', live: { load: PAIRS, accountsEach: 1 } },
  { kind: 'tails', name: 'tails-half-1024', live: { load: PAIRS, accountsEach: 30 } },
];

/** The load of a smoke test. */
export function withShortLists(load: Load): Load {
  return load.listLength === undefined ? load : { ...load, listLength: 100 };
}

/** `only` is a comma-separated list of names, or of their parts before a hyphen. Without it, all rows are selected. */
export function selectRows<T extends { readonly name: string }>(rows: readonly T[], only: string | undefined): readonly T[] {
  if (only === undefined) return rows;
  const selected = only.split(',').flatMap((prefix) => {
    const found = rows.filter(({ name }) => `${name}-`.startsWith(`${prefix}-`));
    if (found.length === 0) throw new Error(`no row matches '${prefix}'; the rows are ${rows.map(({ name }) => name).join(', ')}`);
    return found;
  });
  return rows.filter((one) => selected.includes(one));
}
