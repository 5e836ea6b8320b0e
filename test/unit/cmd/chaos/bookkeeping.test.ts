// The checker's rules for tags, value dates, forced postings, adjustments and batches. Each case builds a valid run,
// and the same run with one planted anomaly.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkEvidence } from '../../../../cmd/chaos/check/check-run.ts';
import type { Anomaly } from '../../../../cmd/chaos/check/findings.ts';
import type { Transaction } from '../../../../cmd/chaos/check/log-lines.ts';
import type { WriteCall } from '../../../../cmd/chaos/record/calls.ts';
import { ADJUST, changeHold } from './hold-changes.ts';
import { ValidRun } from './valid-run.ts';

type Case = (run: ValidRun, isPlanted: boolean) => unknown;

const tags = { 'bank-branch': '1', 'bank-transfer': 'x' };
const own = { 'bank-branch': '2' };

/** Adds fields to the request of a call, and to its transaction. */
function annotate(run: ValidRun, call: WriteCall, requested: Partial<WriteCall>, logged: Partial<Transaction>): string {
  Object.assign(run.at(call.offset), logged);
  return Object.assign(call, requested).key;
}

function pay(run: ValidRun, requested: Partial<WriteCall>, logged: Partial<Transaction> = {}, key?: string): string {
  return annotate(run, run.transfer([run.leg('a', 'b', 1), run.leg('a', 'c', 1)], key), requested, logged);
}

/** Holds 10 of the 500 in `a`, and adjusts that hold. */
function adjust(run: ValidRun, by: number, result: { state: 'open' | 'released'; amount: number } | { reason: string }) {
  const hold = run.hold(run.leg('a', 'b', 10));
  const request = { op: 'adjust', hold: hold.hold, by: String(by) } as const;
  if ('reason' in result) return run.write({ ...request, key: run.newKey() }, { declined: { ...result, leg: 0 } });
  return Object.assign<object, typeof request>(changeHold(run, hold, { type: ADJUST, ...result }), request);
}

const CASES: Partial<Record<Anomaly, Record<string, Case>>> = {
  'altered-write': {
    'a lost tag': (run, isPlanted) => pay(run, { tags }, isPlanted ? {} : { tags }),
    'a changed tag of a service': (run, isPlanted) => pay(run, { tags: own }, { tags: isPlanted ? tags : { ...tags, ...own } }, 'order-1'),
    'an unrequested tag': (run, isPlanted) => pay(run, {}, { tags }, isPlanted ? undefined : 'order-1'),
    'a reversal without the tags of its original': (run, isPlanted) =>
      annotate(run, run.reverse(pay(run, { tags }, { tags })), { tags: own }, { tags: isPlanted ? own : { ...tags, ...own } }),
    'a capture without the tags of its hold': (run, isPlanted) => {
      const hold = annotate(run, run.hold(run.leg('a', 'b', 10)), { tags }, { tags });
      annotate(run, run.endHold(hold, 5), {}, isPlanted ? {} : { tags });
    },
    'another value date': (run, isPlanted) => pay(run, { effectiveAt: 1000 }, { effectiveAt: isPlanted ? 1001 : 1000 }),
    'an unrequested value date': (run, isPlanted) => pay(run, {}, { effectiveAt: isPlanted ? 1000 : run.time }),
    'a leg that lost its force': (run, isPlanted) => pay(run, { force: true }, { forcedLegs: isPlanted ? [0] : [0, 1] }),
    'an unrequested forced leg': (run, isPlanted) => pay(run, {}, { forcedLegs: [0] }, isPlanted ? undefined : 'order-1'),
    'an adjustment of another hold': (run, isPlanted) =>
      Object.assign(adjust(run, 5, { state: 'open', amount: 15 }), isPlanted && { hold: 'other' }),
  },
  'hold-mismatch': {
    'an adjustment that is applied twice': (run, isPlanted) => adjust(run, 5, { state: 'open', amount: isPlanted ? 20 : 15 }),
    'a partial decrease that releases the hold': (run, isPlanted) => adjust(run, isPlanted ? -9 : -10, { state: 'released', amount: 10 }),
  },
  'unjustified-decline': {
    'a forced transfer below the minimum': (run, force) => annotate(run, run.transfer([run.leg('a', 'b', 501)]), { force }, {}),
    'a forced transfer above the maximum': (run, force) => annotate(run, run.transfer([run.leg('a', 'c', 401)]), { force }, {}),
    'an increase within the funds': (run, isPlanted) => adjust(run, isPlanted ? 490 : 491, { reason: 'INSUFFICIENT_FUNDS' }),
    'a decrease within the hold': (run, isPlanted) => adjust(run, isPlanted ? -10 : -11, { reason: 'EXCEEDS_HOLD' }),
  },
  'real-time-order': {
    'a batch in reverse order': (run, isPlanted) =>
      (isPlanted ? [1, 0] : [0, 1]).map((position) => pay(run, { batch: { id: 'b', position } })),
    'an early item of a batch that is not a duplicate': (run, isPlanted) => {
      pay(run, { batch: { id: 'b', position: 1 }, duplicate: !isPlanted });
      pay(run, { batch: { id: 'b', position: 0 } });
    },
  },
};

for (const [anomaly, cases] of Object.entries(CASES)) {
  for (const [title, build] of Object.entries(cases)) {
    test(`${anomaly}: ${title}`, () => {
      for (const isPlanted of [false, true]) {
        const run = new ValidRun(1);
        build(run, isPlanted);
        const { verdict, checks } = checkEvidence(run.finish());
        const found = checks.flatMap(({ violations }) => violations.map((violation) => violation.anomaly));
        assert.deepEqual([verdict, found], isPlanted ? ['FAIL', [anomaly]] : ['PASS', []]);
      }
    });
  }
}
