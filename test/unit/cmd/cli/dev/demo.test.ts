// The demo's summary of a chaos run: its JSON fields, and its verdict when the checker does not report PASS.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Finding, Findings } from '../../../../../cmd/chaos/check/findings.ts';
import type { Verdict } from '../../../../../cmd/chaos/record/result.ts';
import { DemoObserver, summarize, summaryText } from '../../../../../cmd/cli/dev/demo.ts';

function summaryOf(verdict: Verdict, { anomalies = [] as Finding['anomaly'][], unresolved = 0 }) {
  const findings = new Findings();
  for (const name of ['conservation', 'limits', 'replicas'] as const) findings.examined(name);
  for (const anomaly of anomalies) findings.report({ anomaly, message: anomaly });
  if (unresolved > 0) findings.doubt('outcomes', 'A key is still in doubt');
  const observer = new DemoObserver({ note: () => {} }, 2);
  const call = { id: '', client: '', start: 10, op: 'hold', hold: '', from: '', to: '', amount: '1' } as const;
  observer.onCall({ ...call, key: 'a', end: 11, outcome: 'ok' });
  observer.onCall({ ...call, key: 'a', end: 14, outcome: 'ok', duplicate: true });
  observer.onCall({ ...call, key: 'b', end: 11, outcome: 'declined' });
  observer.onCall({ ...call, key: 'c', end: 99, outcome: 'unknown' });
  observer.onCall({ ...call, op: 'resolve', key: 'c', outcome: 'ok', result: 'committed' });
  const counts = { calls: 5, acknowledged: 1, declined: 1, refused: 0, unknown: 1, unresolved, faults: 2 };
  const result = { verdict, summary: '', checks: findings.results(() => []), counts, longestUnavailableMs: 700 };
  return summarize(result, observer, { committed: 2, digest: 'ab' });
}

const PASSED = {
  ...{ pass: true, acknowledged: 2, committed: 2, lost: 0, duplicated: 0, outOfOrder: 0, unsettled: 0 },
  ...{ moneyConserved: true, totalCents: '200000', logsEqual: true, digest: 'ab', problems: [] },
  ...{ conflicts: 0, resolved: 1, declined: 1, holds: 1, longestGapMs: 700 },
};

test('the summary counts each idempotency key once', () => {
  const summary = summaryOf('PASS', {});
  assert.deepEqual(summary, PASSED);
  assert.match(summaryText(summary), /\nVERDICT PASS: 2 acknowledged transfers[^\n]*$/);
});

test('a long value of the summary is folded on a terminal, and not for a pipe', (context) => {
  const { isTTY, columns } = process.stdout;
  context.after(() => void Object.assign(process.stdout, { isTTY, columns }));
  const summary = summaryOf('PASS', {});
  Object.assign(process.stdout, { isTTY: true, columns: 80 });
  assert.match(summaryText(summary), /\n {2}money {33}2000\.00 conserved on every node, no\n {40}limit exceeded\n/);
  Object.assign(process.stdout, { isTTY: false });
  assert.match(summaryText(summary), /\n {2}money {33}2000\.00 conserved on every node, no limit exceeded\n/);
});

test('each class of violation appears in its field', () => {
  const anomalies: Finding['anomaly'][] = ['lost-write', 'duplicate-key', 'real-time-order', 'limit-exceeded', 'divergent-log'];
  const summary = summaryOf('FAIL', { anomalies });
  const failures = { lost: 1, duplicated: 1, outOfOrder: 1, moneyConserved: false, logsEqual: false };
  assert.deepEqual(summary, { ...PASSED, ...failures, pass: false, problems: anomalies });
  assert.match(summaryText(summary), /\nVERDICT FAIL: lost-write$/);
});

test('an inconclusive run does not pass', () => {
  const problems = ['A key is still in doubt.'];
  assert.deepEqual(summaryOf('INCONCLUSIVE', { unresolved: 1 }), { ...PASSED, pass: false, unsettled: 1, problems });
});
