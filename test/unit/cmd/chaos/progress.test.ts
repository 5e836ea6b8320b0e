// The histories that just satisfy the bounds on progress, and the omissions that a verdict names. anomalies.test.ts has
// the histories that just exceed the bounds.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkEvidence } from '../../../../cmd/chaos/check/check-run.ts';
import { type ChaosSettings, planRun } from '../../../../cmd/chaos/plan.ts';
import type { Call } from '../../../../cmd/chaos/record/calls.ts';
import type { Run } from '../../../../cmd/chaos/record/run-record.ts';
import { localControls } from '../../../../cmd/chaos/targets/local-target.ts';
import { START, ValidRun } from './valid-run.ts';

function resultOf(change: (run: ValidRun) => unknown, settings: Partial<Run> = {}) {
  const run = new ValidRun(1).generate(80);
  change(run);
  const records = run.finish();
  return checkEvidence({ ...records, run: { ...records.run, ...settings } });
}

function plan(settings: Partial<ChaosSettings>): Run {
  const controls = Object.fromEntries(localControls().map((name) => [name, {}]));
  return planRun({ ...new ValidRun(1).finish().run, schedule: undefined, ...settings }, controls);
}

const slowed = (write: Call): Call => Object.assign(write, { start: write.start - 300 });
const failedRead = (run: ValidRun): Call => run.call({ op: 'read-balances' }, 'refused');

const TOLERATED: Record<string, (run: ValidRun) => unknown> = {
  'a tail that lags for 10 s': (run) => run.stallReader(20),
  'an event stream that lags for 20 s': (run) => run.stallReader(40, { reader: 'event-stream' }),
  'a stalled tail that is pinned to its node': (run) => run.stallReader(50, { reader: 'reader@n1' }),
  'a lag while the process of the reader is stalled': (run) => run.stallReader(10, { batchMs: 3_000 }),
  'a lag without a quorum': (run) => [run.fault({ removesQuorum: true, end: run.time + 6_000 }), run.stallReader(30)],
  'many reads that fail within 5 s': (run) => run.sickLeader('hung-disk', 5, () => failedRead(run) && failedRead(run)),
  'six failed reads that are far apart': (run) => run.sickLeader('hung-disk', 18, (write, at) => (at % 3 === 0 ? failedRead(run) : write)),
  'reads that fail intermittently': (run) =>
    run.sickLeader('hung-disk', 20, (_, at) => (at % 5 === 0 ? run.readBalances('a') : failedRead(run))),
  'slow writes for a minute': (run) => run.sickLeader('slow-disk', 60, slowed),
  'a slow leader whose writes are fast': (run) => run.sickLeader('slow-disk', 61, (write) => write),
  'slow writes under another leader': (run) => {
    run.sickLeader('slow-disk', 61, slowed);
    run.events.push({ kind: 'node', time: START + 20_000, node: 'n2', role: 'leader', term: 2 });
  },
};

for (const [title, change] of Object.entries(TOLERATED)) {
  test(`a run passes with ${title}`, () => {
    const { verdict, checks, summary } = resultOf(change);
    assert.deepEqual([verdict, checks.find(({ name }) => name === 'progress')?.status], ['PASS', 'passed'], summary);
  });
}

test('a reader that keeps receiving, but falls further and further behind, fails the run', () => {
  const { summary } = resultOf((run) => {
    run.stallReader(50);
    const batches = run.calls.filter((call) => call.op === 'tail').slice(-50);
    for (const [at, { received, from }] of batches.entries()) if (at % 2 === 0) received.push({ offset: from + at / 2 });
  });
  assert.match(summary, /^The run failed: a reader fell behind for longer than allowed\./);
});

test('the bounds grow with --max-unavailable, but never fall below the guarantee', () => {
  const verdictOf = (batches: number, maxUnavailableMs: number) =>
    resultOf((run) => run.stallReader(batches), { maxUnavailableMs }).verdict;
  assert.deepEqual([verdictOf(40, 10_000), verdictOf(41, 10_000), verdictOf(20, 1_000)], ['PASS', 'FAIL', 'PASS']);
});

test('a run of an earlier release keeps its verdict, which names the omitted check', () => {
  const { verdict, omitted } = resultOf((run) => [run.fault({}), run.stallReader(50)], { hasReaders: undefined });
  assert.deepEqual([verdict, omitted], ['PASS', { faults: [], checks: ['progress'] }]);
});

test('a run whose readers recorded nothing is inconclusive', () => {
  const run = Object.assign(new ValidRun(1), { hasReaders: true });
  assert.match(checkEvidence(run.finish()).summary, /does not prove .* No reader followed the log/);
});

test('the verdict names the faults that were not scheduled or did not apply, and the checks that a service lacks', () => {
  const { summary } = resultOf((run) => [run.fault({}), run.events.push({ kind: 'inapplicable', time: START, name: 'roll-back-view' })], {
    hasReaders: true,
    omittedFaults: ['kill-leader'],
    schedule: [{ atMs: 0, faults: ['kill-all', 'roll-back-view'].map((name) => ({ name, seed: 1, holdMs: 0 })) }],
    application: { directory: '.', service: 'true', instances: 1 },
  });
  assert.match(
    summary,
    /^Every tested .* Omitted faults: kill-leader, roll-back-view\. Omitted checks: unique-tags, service-outcomes, invariant\.$/,
  );
});

test('a run of the default duration omits only full-disk, and a short run lists what does not fit', () => {
  for (const hasGateway of [false, true]) assert.deepEqual(plan({ durationMs: 60_000, hasGateway }).omittedFaults, ['full-disk']);
  const { omittedFaults = [] } = plan({ durationMs: 8_000 });
  assert.deepEqual(
    ['kill-all', 'kill-leader', 'slow-disk', 'kill-gateway'].filter((name) => omittedFaults.includes(name)),
    ['kill-leader', 'slow-disk'],
  );
});
