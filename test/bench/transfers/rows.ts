// The rows of the transfer benchmark: what Ledgerline runs, the run that it is compared with, and the goal.
import type { Load } from './driver.ts';
import { HTTP_BATCHES, HTTP_CONNECTIONS } from './http.ts';
import { LIST_LENGTH, LISTS_IN_FLIGHT } from './ledgerline.ts';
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
  /** The rate divided by that of the baseline. */
  readonly goal: number;
}

export type Row =
  | RateRow
  /** A load that a scoped caller and a writer both run. */
  | { readonly kind: 'scoped'; readonly name: string; readonly load: Load }
  | { readonly kind: 'log'; readonly name: string };

const PAIRS: Load = { workload: 'random pairs', inFlight: 1024 };
const FULL_LISTS: Load = { ...PAIRS, inFlight: LISTS_IN_FLIGHT, listLength: LIST_LENGTH };

const CALLS = {
  accounts: '`transfer`',
  annotated: '`transfer`, tags, data, TLS, scoped',
  transact: '`transact`',
  http: '`POST /v1/transfers`',
  partitions: '`transfer`, round robin',
};

/** PostgreSQL runs the same load, but always without tags, data and TLS. */
function row(system: keyof typeof CALLS, name: string, load: Load, goal: number): RateRow {
  const title = `${CALLS[system]}, ${load.workload}`;
  return { kind: 'rate', name: `${name}-${load.inFlight}`, title, system, load, baseline: { system: 'postgres', load }, goal };
}

/** PostgreSQL does not batch: it still commits each payment separately. */
function listRow(fields: Omit<RateRow, 'kind' | 'baseline'>): RateRow {
  return { kind: 'rate', ...fields, baseline: { system: 'postgres', load: PAIRS } };
}

const ROWS: readonly Row[] = [
  listRow({
    name: 'many',
    title: '`transferMany` without receipts, random pairs',
    system: 'accounts',
    load: { ...FULL_LISTS, receipts: false },
    goal: 50,
  }),
  listRow({ name: 'receipts', title: '`transferMany`, random pairs', system: 'accounts', load: FULL_LISTS, goal: 30 }),
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 1 }, 1),
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 64 }, 10),
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 1024 }, 24),
  row('accounts', 'merchant', { workload: 'one merchant', inFlight: 64 }, 5),
  row('accounts', 'merchant', { workload: 'one merchant', inFlight: 1024 }, 50),
  row('accounts', 'treasury', { workload: 'one treasury', inFlight: 64 }, 5),
  row('accounts', 'treasury', { workload: 'one treasury', inFlight: 1024 }, 5),
  row('accounts', 'checkout', { workload: 'checkout, three legs', inFlight: 64 }, 5),
  row('accounts', 'checkout', { workload: 'checkout, three legs', inFlight: 1024 }, 60),
  row('annotated', 'annotated', { workload: 'checkout, three legs', inFlight: 1024 }, 35),
  row('transact', 'transact-pairs', { workload: 'random pairs', inFlight: 1024 }, 3),
  row('transact', 'transact-merchant', { workload: 'one merchant', inFlight: 1024 }, 1),
  row('http', 'http', { workload: 'random pairs', inFlight: HTTP_CONNECTIONS }, 3),
  listRow({
    name: 'http-batches',
    title: '`POST /v1/transfer-batches`, random pairs',
    system: 'http',
    load: { ...PAIRS, ...HTTP_BATCHES },
    goal: 12,
  }),
  { ...row('partitions', 'partitions', PAIRS, 0.5), name: `partitions-${PARTITIONS}`, baseline: { system: 'accounts', load: PAIRS } },
  { kind: 'log', name: 'log-bytes' },
  { kind: 'scoped', name: 'scoped-64', load: { ...PAIRS, inFlight: 64 } },
  { kind: 'scoped', name: 'scoped-1024', load: PAIRS },
];

/** `only` is a comma-separated list of names, or of their parts before a hyphen. Without it, all rows are selected. */
export function selectRows(only: string | undefined): readonly Row[] {
  if (only === undefined) return ROWS;
  const selected = only.split(',').flatMap((prefix) => {
    const found = ROWS.filter(({ name }) => `${name}-`.startsWith(`${prefix}-`));
    if (found.length === 0) throw new Error(`no row matches '${prefix}'; the rows are ${ROWS.map(({ name }) => name).join(', ')}`);
    return found;
  });
  return ROWS.filter((one) => selected.includes(one));
}
