// The checker excuses what `lose-site` loses on purpose, and nothing else.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkEvidence } from '../../../../cmd/chaos/check/check-run.ts';
import { ValidRun } from './valid-run.ts';

interface Scenario {
  /** When the receipt arrived. The log lacks its write. */
  readonly moment?: 'before the backup' | 'in the last seconds' | 'after the restore';
  readonly isBelowFork?: boolean;
  readonly isOfService?: boolean;
  readonly outcome?: 'ok' | 'declined';
  /** What happens to the key in the restored cluster. */
  readonly fate?: 'paid' | 'voided';
}

function verdictOf({ moment = 'in the last seconds', isBelowFork, isOfService, outcome = 'ok', fate }: Scenario): string {
  const run = new ValidRun(1);
  const [key, legs] = [isOfService ? 'order-1' : run.newKey(), [run.leg('a', 'b', 1)]];
  const { end = 0 } = run.call({ op: 'transfer', key, legs, offset: run.last + (isBelowFork ? 0 : 1) }, outcome);
  if (isOfService) run.serviceCalls.push(run.calls.splice(-1));
  const backupTime = end + { 'before the backup': 1, 'in the last seconds': -1, 'after the restore': -3 }[moment];
  run.events.push({ kind: 'site-loss', backupTime, time: backupTime + 2, restoredOffsets: [run.last] });
  run.transfer([run.leg('source', 'a', 1)]);
  if (fate === 'paid') run.transfer(legs, key);
  if (fate === 'voided') {
    run.commit(key, { type: 'ledgerline.void' });
    run.call({ op: 'resolve', key, result: 'void' });
  }
  const { verdict, checks } = checkEvidence(run.finish());
  return [verdict, ...checks.flatMap(({ violations }) => violations.map(({ anomaly }) => anomaly))].join(' ');
}

test('a lost commit of the bank workload must return, at any offset', () => {
  assert.equal(verdictOf({ fate: 'paid' }), 'PASS');
  assert.equal(verdictOf({}), 'FAIL lost-write');
  assert.match(verdictOf({ fate: 'voided' }), /^FAIL lost-write/);
});

test('a lost decline of the bank workload must not pay', () => {
  assert.equal(verdictOf({ outcome: 'declined', fate: 'voided' }), 'PASS');
  assert.match(verdictOf({ outcome: 'declined', fate: 'paid' }), /^FAIL .*voided-write/);
});

test('a lost write of a service may return or not', () => {
  for (const fate of ['paid', 'voided'] as const) assert.equal(verdictOf({ isOfService: true, fate }), 'PASS');
});

test('any other loss fails the run, even if a redelivery makes up for it', () => {
  for (const scenario of [{ moment: 'before the backup' }, { moment: 'after the restore' }, { isBelowFork: true }] as const) {
    for (const isOfService of [false, true]) {
      assert.equal(verdictOf({ ...scenario, isOfService }), 'FAIL lost-write');
      assert.match(verdictOf({ ...scenario, isOfService, fate: 'paid' }), /^FAIL moved-write/);
    }
  }
});
