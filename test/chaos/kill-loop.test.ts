// Repeatedly kills single nodes, the leader and all nodes at once with kill -9 under load. Afterwards, every node's log
// has each acknowledged transaction exactly once, no voided transaction, and no gap in its offsets. `make kill-test`
// runs it longer.
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { test } from 'node:test';
import { readRun } from '../../cmd/chaos/record/read-run.ts';
import { runChaos } from '../../cmd/chaos/run.ts';
import { WORKLOAD_NAMES } from '../../cmd/chaos/workloads/workloads.ts';
import { SETTLE_MS, temporaryDirectory } from '../support/processes.ts';

const LONG_SECONDS = process.env.LEDGERLINE_CRASH_SECONDS;
const SECONDS = Number(LONG_SECONDS ?? 5);
/** With this seed, `kill-minority` kills its victim a second time during recovery. */
const SHORT_RUN_SEED = 1;
const FAULTS = ['kill-all', 'kill-leader', 'kill-minority'];

test(`no acknowledged transaction is lost or duplicated in ${SECONDS} s of kill -9 on all nodes`, async (context) => {
  const directory = await temporaryDirectory(context);
  const seed = LONG_SECONDS === undefined ? SHORT_RUN_SEED : randomInt(2 ** 31);
  const { verdict, summary, checks, counts } = await runChaos({
    directory,
    seed,
    durationMs: SECONDS * 1_000,
    // The load is light, because the test is about recovery and not about throughput.
    rate: 100,
    workloads: [...WORKLOAD_NAMES],
    faults: FAULTS,
    nodes: 3,
    partitions: 1,
    isTls: false,
    // The test must also pass on an overloaded machine.
    maxUnavailableMs: SETTLE_MS,
    prefix: '',
  });
  const { events, replicas } = await readRun(directory);
  const kills = events.filter((event) => event.kind === 'fault');
  context.diagnostic(`seed ${seed}: ${summary} Faults: ${[...new Set(kills.map(({ description }) => description))].join('; ')}`);

  assert.deepEqual([verdict, checks.filter(({ status }) => status === 'failed' || status === 'inconclusive')], ['PASS', []]);
  assert.deepEqual([...new Set(kills.map(({ name }) => name))].sort(), FAULTS);
  assert.equal(replicas.length, 3);
  assert.ok(counts.acknowledged > 100, `work was done: ${counts.acknowledged}`);
});
