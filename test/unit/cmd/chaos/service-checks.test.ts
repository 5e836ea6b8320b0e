// The checks of a user's service that need no history: unique tags, and whether it met an unknown outcome.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkEvidence } from '../../../../cmd/chaos/check/check-run.ts';
import { Findings } from '../../../../cmd/chaos/check/findings.ts';
import { UniqueTags } from '../../../../cmd/chaos/check/unique-tags.ts';
import type { FaultContext } from '../../../../cmd/chaos/faults/fault.ts';
import { SERVICE_FAULTS } from '../../../../cmd/chaos/faults/service-faults.ts';
import { Traffic } from '../../../../cmd/chaos/traffic/traffic.ts';
import { ValidRun } from './valid-run.ts';

/** Each element has the fields in which a transaction differs from a payment of order 17. */
function verdictOf(transactions: readonly object[]): string {
  const run = new ValidRun(1);
  run.open([{ id: 'cards', min: null }, { id: 'shop' }]);
  for (const [at, fields] of transactions.entries()) {
    const legs = 'legs' in fields ? [] : [{ from: 'cards', to: 'shop', amount: '1' }];
    Object.assign(run.at(run.commit(`payment-${at}`, run.post(legs))), { tags: { order: '17', customer: '1' }, ...fields });
  }
  const evidence = run.finish();
  const { verdict, checks } = checkEvidence({ ...evidence, run: { ...evidence.run, uniqueTags: ['order'] } });
  return [
    verdict,
    ...checks.flatMap(({ violations }) => violations.map(({ anomaly, transactions }) => `${anomaly} ${transactions.length}`)),
  ].join(' ');
}

test('a second payment with the value of a unique tag fails the run, which cites both', () => {
  assert.equal(verdictOf([{}, {}]), 'FAIL duplicate-payment 2');
});

test('other values, reversals and transactions without legs are no second payment', () => {
  assert.equal(verdictOf([{ legs: [] }, {}, { tags: { order: '18', customer: '1' } }, { reverses: [{ offset: 6 }] }]), 'PASS');
});

test('a unique tag that no payment has makes the run inconclusive', () => {
  assert.equal(verdictOf([{ tags: { orders: '17' } }]), 'INCONCLUSIVE');
});

test('a tag is unique across partitions', () => {
  const findings = new Findings();
  const tags = new UniqueTags(['order'], findings);
  const legs = [{ from: 'a', to: 'b', amount: '1' }];
  for (const partition of [1, 2]) tags.replay({ legs, tags: { order: 'é' } }, { node: 'n1', partition, offset: 5 });
  const [failed] = findings.results(() => []).filter(({ status }) => status === 'failed');
  assert.equal(failed?.detail, '1 violation. order "é" was paid at offset 5 of partition 1 and at offset 5 of partition 2.');
});

for (const [counts, expected] of [
  [{ webhooks: 5 }, 'PASS'],
  [{ acknowledged: 4_497 }, 'INCONCLUSIVE'],
  [{ acknowledged: 9, interrupted: 2, kills: 2, interruptingKills: 2 }, 'INCONCLUSIVE'],
  [{ acknowledged: 9, unknownOther: 1 }, 'PASS'],
  [{ acknowledged: 9, lateCommit: 1 }, 'PASS'],
] as const) {
  test(`the verdict is ${expected} for a service with ${JSON.stringify(counts)}`, () => {
    const run = new ValidRun(1);
    const all = { ...new Traffic().counts, ...counts };
    run.events.push({ kind: 'service', time: run.time, counts: all });
    const { verdict, summary, service } = checkEvidence(run.finish());
    assert.equal(verdict, expected);
    assert.deepEqual(service, all);
    if (expected === 'INCONCLUSIVE') assert.match(summary, /met no unknown outcome/);
    else assert.doesNotMatch(summary, /met no unknown outcome/);
    if (all.acknowledged === 0) assert.match(summary, /saw no write of the service/);
    else assert.doesNotMatch(summary, /saw no write of the service/);
  });
}

test('the summary and the report name each abandoned write and its fault', () => {
  const run = new ValidRun(1);
  const abandoned = [{ key: 'order-7', kind: 'pay', fault: 'late-commit' }];
  run.events.push({ kind: 'service', time: run.time, counts: { ...new Traffic().counts, lateCommit: 1 }, abandoned });
  const { summary, checks } = checkEvidence(run.finish());
  assert.match(summary, /abandoned 1 write with an unknown outcome: "order-7" \(late-commit\)/);
  assert.match(
    checks.find(({ name }) => name === 'service-outcomes')?.detail ?? '',
    /^Abandoned after late-commit: pay under the key "order-7"$/m,
  );
});

test('interrupt-service has no effect without a kill, and asks to be repeated after the first webhook', async (t) => {
  let clockMs = 0;
  t.mock.method(performance, 'now', () => (clockMs += 60_000));
  const traffic = new Traffic();
  traffic.decide({ type: 'event', instance: 'service-1' });
  const context = { traffic, services: { launchedAt: 0, names: () => ['service-1'] }, begin: () => {} };
  const outcome = await SERVICE_FAULTS.find(({ name }) => name === 'interrupt-service')?.inject(context as unknown as FaultContext);
  assert.deepEqual([outcome?.tookEffect, outcome?.evidence], [false, 'the service had no further event; no instance was killed']);
  assert.equal(outcome?.shouldRepeat?.(), false);
  traffic.decide({ type: 'webhook', instance: 'service-1' });
  assert.equal(outcome?.shouldRepeat?.(), true);
});
