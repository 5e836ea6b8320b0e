// The rows of the transfer benchmark: what Ledgerline runs, the PostgreSQL run that it is compared with, and the goal.
import type { Load } from './driver.ts';
import { HTTP_CONNECTIONS } from './http.ts';
import { LIST_LENGTH, LISTS_IN_FLIGHT } from './ledgerline.ts';
import type { Workload } from './workloads.ts';

export interface Row {
  /** For `--only`. */
  readonly name: string;
  readonly title: string;
  readonly api: 'accounts' | 'transact' | 'http';
  readonly load: Load;
  readonly postgres: Load;
  /** Ledgerline's rate divided by PostgreSQL's. */
  readonly goal: number;
}

/** A load that a scoped caller and a writer both run. It is not compared with PostgreSQL. */
export interface ScopedRow {
  readonly name: string;
  readonly api: 'scoped';
  readonly load: Load;
}

const CALLS: Record<Row['api'], string> = { accounts: 'transfer', transact: 'transact', http: 'POST /v1/transfers' };

function row(api: Row['api'], name: string, load: { readonly workload: Workload; readonly inFlight: number }, goal: number): Row {
  const title = `\`${CALLS[api]}\`, ${load.workload}`;
  return { name: `${name}-${load.inFlight}`, title, api, load, postgres: load, goal };
}

const ROWS: readonly (Row | ScopedRow)[] = [
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 1 }, 1),
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 64 }, 7),
  row('accounts', 'pairs', { workload: 'random pairs', inFlight: 1024 }, 15),
  row('accounts', 'merchant', { workload: 'one merchant', inFlight: 64 }, 5),
  row('accounts', 'merchant', { workload: 'one merchant', inFlight: 1024 }, 50),
  row('accounts', 'treasury', { workload: 'one treasury', inFlight: 64 }, 5),
  row('accounts', 'treasury', { workload: 'one treasury', inFlight: 1024 }, 5),
  row('accounts', 'checkout', { workload: 'checkout, three legs', inFlight: 64 }, 5),
  row('accounts', 'checkout', { workload: 'checkout, three legs', inFlight: 1024 }, 5),
  {
    name: 'many',
    title: '`transferMany`, random pairs',
    api: 'accounts',
    load: { workload: 'random pairs', inFlight: LISTS_IN_FLIGHT, listLength: LIST_LENGTH },
    // PostgreSQL does not batch: it still commits each payment separately.
    postgres: { workload: 'random pairs', inFlight: 1024 },
    goal: 30,
  },
  row('transact', 'transact-pairs', { workload: 'random pairs', inFlight: 1024 }, 3),
  row('transact', 'transact-merchant', { workload: 'one merchant', inFlight: 1024 }, 1),
  row('http', 'http', { workload: 'random pairs', inFlight: HTTP_CONNECTIONS }, 2),
  { name: 'scoped-64', api: 'scoped', load: { workload: 'random pairs', inFlight: 64 } },
  { name: 'scoped-1024', api: 'scoped', load: { workload: 'random pairs', inFlight: 1024 } },
];

/** `only` is a comma-separated list of names, or of their parts before a hyphen. Without it, all rows are selected. */
export function selectRows(only: string | undefined): readonly (Row | ScopedRow)[] {
  if (only === undefined) return ROWS;
  const selected = only.split(',').flatMap((prefix) => {
    const found = ROWS.filter(({ name }) => `${name}-`.startsWith(`${prefix}-`));
    if (found.length === 0) throw new Error(`no row matches '${prefix}'; the rows are ${ROWS.map(({ name }) => name).join(', ')}`);
    return found;
  });
  return ROWS.filter((one) => selected.includes(one));
}
