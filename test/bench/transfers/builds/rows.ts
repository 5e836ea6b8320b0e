// The rows of the comparison between two builds. Each row gets new clusters, so it gives the same result when it runs
// alone.
import { HTTP_BATCHES } from '../http.ts';
import { HTTP_CONNECTIONS } from '../https-client.ts';
import { BATCHES, PAIRS, type Run } from '../rows.ts';
import type { Mix } from './mixed.ts';

export interface BuildRow extends Run {
  readonly name: string;
  /** Replaces the payments of `load` in the rounds. `memory` has no rounds. */
  readonly measures?: 'statement' | 'tail' | 'memory';
  /** Runs statements and payments together, and selects what is measured. */
  readonly mix?: Mix;
  /** Whether both builds' nodes are called through the SDK of the other build. */
  readonly hasOtherSdk?: boolean;
  /** Default: `ACCOUNTS`. */
  readonly accounts?: number;
  /** The number of transfers that `load` commits before the warm-up. */
  readonly transfers?: number;
  /** The duration of a round. */
  readonly seconds: number;
  /** Both builds warm up at the same time. */
  readonly warmUpSeconds: number;
}

const CHECKOUT = 'checkout, three legs';
const CALLS = { system: 'accounts', seconds: 1, warmUpSeconds: 9 } as const;
/** A round must hold enough lists to average over flushes and merges. */
const LISTS = { ...CALLS, load: BATCHES, seconds: 2, warmUpSeconds: 7 };
/** Gives the average account 120 statement lines, thousands of transfers apart. */
const READS = { ...CALLS, load: BATCHES, transfers: 600_000, seconds: 0.6, warmUpSeconds: 4 };

export const BUILD_ROWS: readonly BuildRow[] = [
  { ...LISTS, name: 'many' },
  { ...LISTS, name: 'large', accounts: 1_000_000, transfers: 10_000_000, seconds: 5 },
  { ...CALLS, name: 'pairs-1024', load: PAIRS },
  { ...CALLS, name: 'no-receipts-1024', load: { ...PAIRS, receipts: false } },
  { ...CALLS, name: 'pairs-64', load: { ...PAIRS, inFlight: 64 } },
  { ...LISTS, name: 'checkout-batches', load: { ...BATCHES, workload: CHECKOUT } },
  { ...CALLS, name: 'annotated-1024', system: 'annotated', load: { ...PAIRS, workload: CHECKOUT } },
  { ...READS, name: 'statement', measures: 'statement' },
  { ...READS, name: 'tail', measures: 'tail' },
  { ...CALLS, name: 'mixed-statements', load: PAIRS, mix: 'statements', seconds: 2, warmUpSeconds: 2 },
  // The p99 of a round needs hundreds of payments.
  { ...CALLS, name: 'mixed-payments', load: PAIRS, mix: 'payments', seconds: 4, warmUpSeconds: 2 },
  { ...CALLS, name: 'mixed-writers', load: PAIRS, mix: 'writers', seconds: 2, warmUpSeconds: 5 },
  // V8 needs thousands of entries to optimize the code that runs once for each, and about 7 s for a gateway.
  { ...CALLS, name: 'pairs-1', load: { ...PAIRS, inFlight: 1 }, warmUpSeconds: 20 },
  { ...CALLS, name: 'transact-merchant-1024', system: 'transact', load: { ...PAIRS, workload: 'one merchant' } },
  { ...CALLS, name: 'http-1', system: 'http', load: { ...PAIRS, inFlight: 1 }, warmUpSeconds: 20 },
  { ...CALLS, name: 'http-256', system: 'http', load: { ...PAIRS, inFlight: HTTP_CONNECTIONS }, warmUpSeconds: 14 },
  { ...CALLS, name: 'http-batches', system: 'http', load: { ...PAIRS, ...HTTP_BATCHES }, warmUpSeconds: 14 },
  { ...LISTS, name: 'old-sdk-many', hasOtherSdk: true },
  { ...CALLS, name: 'old-sdk-1024', load: PAIRS, hasOtherSdk: true },
  // In the other rows, the faster build ends with the larger ledger.
  { ...LISTS, name: 'memory', measures: 'memory', transfers: 1_000_000 },
];
