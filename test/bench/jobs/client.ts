// The client process of one system in one group of rows. It starts the servers, and then replies to each command of
// main.ts. Ledgerline's nodes, command and SDK are those of the checkout in the working directory.
import assert from 'node:assert/strict';
import type { CleanupScope } from '../../support/processes.ts';
import { serveCommands } from '../client-process.ts';
import { sdkOf } from '../transfers/builds/checkout.ts';
import type { Jobs, Sizes } from './job.ts';
import { largeJobs, listingJobs } from './large.ts';
import { ledgerlineCalls } from './ledgerline-calls.ts';
import { postgresCalls } from './postgres-calls.ts';
import type { Group, Peer } from './rows.ts';
import { serviceJobs } from './services.ts';

const GROUPS = { calls: ledgerlineCalls, services: serviceJobs, large: largeJobs, listing: listingJobs };

export interface Setup {
  readonly group: Group;
  /** Default: Ledgerline. */
  readonly peer?: Peer;
  readonly sizes: Sizes;
}

/** Round 0 is the warm-up. The reply to any other is its `Figures`. */
export interface Command {
  readonly row: string;
  readonly round: number;
}

async function jobsOf(scope: CleanupScope, { group, peer, sizes }: Setup): Promise<Jobs> {
  if (peer === 'PostgreSQL') return postgresCalls(scope, sizes);
  // Its client is native code, which the other systems must not need.
  if (peer === 'TigerBeetle') return (await import('./tigerbeetle-calls.ts')).tigerBeetleCalls(scope, sizes);
  return GROUPS[group](scope, sizes, await sdkOf(process.cwd()));
}

await serveCommands(async (scope, setup: Setup) => {
  const jobs = await jobsOf(scope, setup);
  return async ({ row, round }: Command) => {
    const job = jobs[row] ?? assert.fail(`no job for ${row}`);
    if (round > 0) return job.round(round);
    await job.warmUp?.();
    return {};
  };
});
