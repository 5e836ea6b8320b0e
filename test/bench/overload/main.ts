// `make bench-overload`: runs each scenario on this build and on the last release, and prints results and goals.
// Every scenario has a new cluster, so that it inherits neither the backlog nor the keys of another.
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { Cleanups, MAIN } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { markdownTable } from '../markdown-table.ts';
import { whole } from '../measure.ts';
import { positive, selection } from '../options.ts';
import { machineText } from '../server-usage.ts';
import { besideReaders, bulk, closedRates, overload, type Plan, readers, resend, steady } from './scenarios.ts';
import { type Build, DELAY_MS, startSite } from './site.ts';

const { values } = parseArgs({
  options: {
    short: { type: 'boolean', default: false },
    readers: { type: 'boolean', default: false },
    only: { type: 'string' },
    builds: { type: 'string', default: 'released,current' },
    nodes: { type: 'string', default: '3' },
  },
});
const PLAN: Plan = values.short
  ? { roundSeconds: 0.3, loadSeconds: 1, batchSeconds: 0.5, bulkSeconds: 1, bulkPayments: 100 }
  : { roundSeconds: 3, loadSeconds: 30, batchSeconds: 4, bulkSeconds: 15, bulkPayments: 6000 };
/** The capacity is the best rate with these numbers of payments in flight. */
const IN_FLIGHT = values.short ? [100] : [100, 400, 1000];
const BUILDS = ['released', 'current', 'old-client'] as const;
const SCENARIOS = {
  steady: { run: steady, goals: { 'failed payments at 1,000 a second': '0' } },
  resend: { run: resend, goals: { 'key reads of a resent batch / those it needs': '<= 1.1' } },
  overload: {
    run: overload,
    goals: {
      'completed in time at three times the capacity / the capacity': '>= 0.8',
      'seconds until latency is normal after that overload': '<= 10',
    },
  },
  bulk: { run: bulk, goals: { 'failed payments of a small client beside a bulk job': '0' } },
  readers: {
    run: readers,
    goals: { 'failed payments at 1,000 a second beside heavy readers': '0', 'rate beside heavy readers / the rate alone': '>= 0.7' },
  },
};
const scenarios = selection(values.only, ['steady', 'resend', 'overload', 'bulk', 'readers'], 'ONLY');
const builds = selection(values.builds, BUILDS, 'BUILDS');
const nodes = positive(values.nodes, 'NODES');

async function buildOf(name: (typeof BUILDS)[number]): Promise<Build> {
  if (name === 'current') return { main: MAIN, Ledgerline };
  const released = await releasedVersion(LAST_RELEASE);
  return name === 'old-client' ? { ...released, main: MAIN } : released;
}

/** Returns the build's column of the table. */
async function measure(name: string, build: Build): Promise<string[]> {
  const column: string[] = [];
  let capacity: number | undefined;
  for (const scenario of scenarios) {
    const cleanups = new Cleanups();
    try {
      const site = await startSite(cleanups, build, { nodes, hasHistory: values.readers || scenario === 'readers' });
      // The first seconds are slower, until the code is compiled, and would understate the capacity.
      await closedRates(site, PLAN, IN_FLIGHT);
      assert.ok(site.keyReads() > 0, 'the reads of the nodes bypass the delay');
      if (capacity === undefined) {
        const rates = await closedRates(site, PLAN, IN_FLIGHT);
        console.log(`${name}, capacity: ${rates.map((rate, at) => `${whole(rate)}/s with ${IN_FLIGHT[at]} in flight`).join(', ')}`);
        capacity = Math.max(...rates);
        column.push(whole(capacity));
      }
      const known = capacity;
      const run = () => SCENARIOS[scenario].run(site, PLAN, known);
      const { cells, details } = await (values.readers && scenario !== 'readers' ? besideReaders(site, run) : run());
      const errors = [...site.failures].map(([code, count]) => `${whole(count)} ${code}`).join(', ');
      console.log(`${name}, ${scenario}: ${details}; errors: ${errors || 'none'}`);
      column.push(...cells);
    } finally {
      await cleanups.run();
    }
  }
  return column;
}

// Most payments fail during an overload, and their stack traces would take the CPU from the nodes.
Error.stackTraceLimit = 0;
console.log(`${machineText()}; nodes: ${nodes}; ${DELAY_MS} ms for each read and fsync; three levels beyond keyMemory\n`);
const columns: string[][] = [];
for (const name of builds) columns.push(await measure(name, await buildOf(name)));
const goals = [['capacity, payments a second', ''] as const, ...scenarios.flatMap((name) => Object.entries<string>(SCENARIOS[name].goals))];
const rows = goals.map(([what, goal], row) => [what, ...columns.map((column) => column[row] ?? ''), goal]);
console.log(`\n${markdownTable([['', ...builds, 'goal'], ...rows])}`);
