// `decision.now` and `commitBefore`, against the real node of the test ledger.
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import type { Decision, TransactionInput } from '@ledgerline/client';
import type { WireRefusal } from '@ledgerline/client/internal';
import { memoryLedger } from '@ledgerline/client/testing';
import { z } from 'zod';
import { eachWithCluster, failureOf, type SdkWorld } from '../../../support/sdk-world.ts';

const HOUR_MS = 3_600_000;

/** A ledger whose time moves only by `advance`, with a limit one hour ahead. */
async function world(t: TestContext) {
  const testing = await memoryLedger({ types: { 'bid.v1': z.object({ cents: z.int() }) } });
  t.after(() => testing.close());
  const start = Date.now() + HOUR_MS;
  t.mock.timers.enable({ apis: ['Date'], now: start });
  const advance = async (): Promise<void> => t.mock.timers.tick(2 * HOUR_MS);
  return { testing, ledger: testing.ledger, start, limit: start + HOUR_MS, advance };
}

function capture(expiresAt: number) {
  return (decision: Decision): string => {
    if (decision.now >= expiresAt) return 'expired';
    decision.commitBefore(expiresAt).put('captured', 'yes');
    return 'captured';
  };
}

test('a decision that is delayed past its limit runs again and gives its own answer', async (t) => {
  const { testing, ledger, limit, advance } = await world(t);
  const delay = testing.beforeNextCommit(advance);
  const { value } = await ledger.transact({ type: 'capture', key: 'c' }, capture(limit));
  await delay;
  assert.deepEqual([value, (await ledger.state().get('captured')).value], ['expired', undefined]);
});

test('a decision in time commits before its limit, and a retry after the limit gets that answer', async (t) => {
  const { ledger, limit, advance } = await world(t);
  const options = { type: 'capture', key: 'c' };
  const first = await ledger.transact(options, capture(limit));
  assert.ok(((await ledger.get(first.receipt?.offset ?? 0))?.timestamp ?? limit) < limit);
  await advance();
  for (const decide of [capture(limit), (decision: Decision) => void decision.commitBefore(limit).put('captured', 'again')]) {
    const { value, receipt } = await ledger.transact<unknown>(options, decide);
    assert.deepEqual([value, receipt?.duplicate], ['captured', true]);
  }
});

test('a decision that is late twice fails, by the earliest of its limits', async (t) => {
  const { ledger, start, limit } = await world(t);
  const attempts: number[] = [];
  const error = await failureOf(
    ledger.transact({ type: 'capture' }, (decision) => {
      attempts.push(decision.attempt);
      decision
        .commitBefore(new Date(start - HOUR_MS / 2))
        .commitBefore(limit)
        .put('k', 'v');
    }),
  );
  assert.deepEqual([error.code, error.outcome, attempts, await ledger.committedOffset()], ['TOO_LATE', 'none', [0, 1], 0]);
});

test('`refuse` discards the limit', async (t) => {
  const { ledger } = await world(t);
  const { value } = await ledger.transact({ type: 'capture', key: 'c' }, (decision): string => decision.commitBefore(1).refuse('expired'));
  assert.equal(value, 'expired');
});

test("`now` is the leader's time, restarts only the first run of a type, and cannot be suppressed by a catch", async (t) => {
  const { ledger, start, advance } = await world(t);
  let runs = 0;
  const now = async (): Promise<number> => {
    const { value } = await ledger.transact({ type: 'clock' }, (decision): number => {
      runs++;
      try {
        return decision.now;
      } catch {
        return decision.refuse(0);
      }
    });
    return value;
  };
  assert.ok(Math.abs((await now()) - start) < HOUR_MS / 60);
  await advance();
  assert.ok(Math.abs((await now()) - start - 2 * HOUR_MS) < HOUR_MS / 60);
  assert.equal(runs, 3);
});

test('a late submit writes nothing and leaves its key unused, also with a payload or from `begin`', async (t) => {
  const { ledger, limit, advance } = await world(t);
  await advance();
  const calls = [
    ledger.submit({ type: 'bid', key: 'k', data: 'x', commitBefore: limit }),
    ledger.submit({ type: 'bid.v1', payload: { cents: 1 }, commitBefore: new Date(limit) }),
    ledger.begin({ type: 'bid', commitBefore: limit }).put('k', 'v').commit(),
  ];
  for (const error of await Promise.all(calls.map(failureOf))) assert.deepEqual([error.code, error.outcome], ['TOO_LATE', 'none']);
  assert.equal((await ledger.submit({ type: 'bid', key: 'k', data: 'y' })).offset, 1);
});

test('a retry of a submit gets its receipt with any limit, also under another version of the type', async (t) => {
  const { ledger, limit, advance } = await world(t);
  const bid = { type: 'offer.v1', key: 'k', data: 'x', commitBefore: limit };
  await ledger.submit(bid);
  await advance();
  for (const change of [{}, { commitBefore: undefined }, { commitBefore: 0 }, { type: 'offer.v2' }]) {
    const { offset, duplicate } = await ledger.submit({ ...bid, ...change });
    assert.deepEqual([offset, duplicate], [1, true]);
  }
});

describe('a refusal as too late', () => {
  let scripted: SdkWorld;
  eachWithCluster((started) => {
    scripted = started;
  });
  const late = { type: 'bid', data: 'x', key: 'k', commitBefore: 1 };
  const TOO_LATE = { kind: 'refused', code: 'TOO_LATE', outcome: 'none' } as const;
  const LOST = { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown' } as const;
  const answerWith = (...results: WireRefusal[]): void => {
    scripted.cluster.node('n1').submitScript = () => results.shift();
  };

  test('settles the in-doubt attempts of its own call', async () => {
    answerWith(LOST, TOO_LATE);
    const { code, outcome, attempts } = await failureOf(scripted.ledger.submit(late));
    assert.deepEqual([code, outcome, attempts], ['TOO_LATE', 'none', 2]);
  });

  test('does not settle an earlier call, which may have had no limit', async () => {
    const controller = new AbortController();
    scripted.cluster.node('n1').submitScript = () => {
      controller.abort();
      return 'lost';
    };
    const earlier = await failureOf(scripted.ledger.submit({ ...late, commitBefore: undefined }, { signal: controller.signal }));
    answerWith(TOO_LATE);
    const { code, outcome } = await failureOf(scripted.ledger.submit(late));
    assert.deepEqual([earlier.outcome, code, outcome], ['unknown', 'TOO_LATE', 'unknown']);
  });

  test('settles earlier calls if none had a later limit, so that a loop of retries ends', async () => {
    const lose = async (key: string | object, commitBefore: number | undefined): Promise<void> => {
      const controller = new AbortController();
      scripted.cluster.node('n1').submitScript = () => {
        controller.abort();
        return 'lost';
      };
      const { outcome } = await failureOf(scripted.ledger.submit({ ...late, key, commitBefore } as never, { signal: controller.signal }));
      assert.equal(outcome, 'unknown');
    };
    const outcomes: Record<string, string> = {};
    const earlierLimits = { same: [5, 5], earlier: [4], later: [6], laterFirst: [6, 5], noneFirst: [undefined, 5], handle: [5] };
    for (const [key, limits] of Object.entries(earlierLimits)) {
      // A key handle can come from a call of another client, whose limit is unknown.
      for (const limit of limits) await lose(key === 'handle' ? { named: Buffer.from(key), partition: 1 } : key, limit);
      answerWith(TOO_LATE, TOO_LATE);
      const retry = async () => (await failureOf(scripted.ledger.submit({ ...late, key, commitBefore: 5 }))).outcome;
      outcomes[key] = `${await retry()} ${await retry()}`;
    }
    const [settled, inDoubt] = ['none none', 'unknown unknown'];
    assert.deepEqual(outcomes, {
      same: settled,
      earlier: settled,
      later: inDoubt,
      laterFirst: inDoubt,
      noneFirst: inDoubt,
      handle: inDoubt,
    });
  });

  test('does not settle a concurrent call that ended in doubt meanwhile', async () => {
    const controller = new AbortController();
    const results = ['lost', TOO_LATE] as const;
    let submits = 0;
    scripted.cluster.node('n1').submitScript = () => {
      if (submits === 1) controller.abort();
      return results[submits++];
    };
    const unlimited = scripted.ledger.submit({ ...late, commitBefore: undefined }, { signal: controller.signal });
    const errors = await Promise.all([unlimited, scripted.ledger.submit(late)].map(failureOf));
    errors.push(await failureOf(scripted.ledger.submit(late, { signal: controller.signal })));
    assert.deepEqual(
      errors.map(({ code, outcome }) => `${code} ${outcome}`),
      ['ABORTED unknown', 'TOO_LATE unknown', 'ABORTED unknown'],
    );
  });
});

test('a limit that is invalid, misspelt or in the wrong place is refused, never ignored', async (t) => {
  const { ledger, limit } = await world(t);
  const bid = { type: 'bid', data: 'x' };
  const wrong = [-1, Number.NaN, Number.POSITIVE_INFINITY, '2030-01-01', null, new Date(Number.NaN)];
  const calls = [
    ...wrong.map((commitBefore) => ledger.submit({ ...bid, commitBefore } as TransactionInput)),
    ledger.submit({ ...bid, commit_before: limit } as TransactionInput),
    ledger.submit(bid, { commitBefore: limit } as object),
    ledger.transact({ type: 'bid', ...{ commitBefore: limit } }, () => 'done'),
    ledger.transact({ type: 'bid' }, (decision) => void decision.commitBefore(Number.NaN)),
  ];
  for (const error of await Promise.all(calls.map(failureOf))) assert.match(`${error.code} ${error.message}`, /^INVALID .*commitBefore/);
});
