// Cursors (`place`): a tail resumes after the cursor on any node with the same history, and rejects a divergent
// history.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline, TailOptions, TailState } from '@ledgerline/client';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';

describe('place', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster((world) => {
    ({ cluster, ledger } = world);
  });

  async function submit(count: number): Promise<string> {
    let last: string | undefined;
    for (let number = 0; number < count; number++) last = (await ledger.submit({ type: 't', data: '' })).place;
    return last ?? '';
  }

  async function offsets(options: TailOptions): Promise<number[]> {
    const seen: number[] = [];
    for await (const { offset } of ledger.tail(options)) seen.push(offset);
    return seen;
  }

  function ofAll(change: Partial<ReturnType<FakeCluster['node']>>): void {
    for (const node of cluster.nodes.values()) Object.assign(node, change);
  }

  test('receipts, tails and `get` return the same cursor, and a tail resumes after it', async () => {
    const receipt = await submit(4);
    await submit(3);
    assert.equal(receipt, `p1-${'c'.repeat(16)}-1-4-2-${'02'.repeat(16)}`);
    assert.equal((await ledger.get(4))?.place, receipt);
    assert.deepEqual(await offsets({ after: receipt, to: 7 }), [5, 6, 7]);
    assert.deepEqual(await offsets({ after: ` ${receipt}  `, to: 4 }), []);
    assert.deepEqual(await offsets({ after: (await ledger.get(3))?.place, to: 5 }), [4, 5]);
    const states: TailState[] = [];
    const tail = ledger.tail({ after: (await ledger.get(7))?.place, onState: (state) => states.push(state) });
    const next = tail[Symbol.asyncIterator]().next();
    while (states.at(-1)?.kind !== 'live') await new Promise((resolve) => setTimeout(resolve, 5));
    assert.deepEqual(states.at(-1), { kind: 'live', offset: 7 });
    await submit(1);
    assert.equal((await next).value?.offset, 8);
    tail.close();
  });

  test("a tail is rejected if the log has a different entry at the cursor's offset, even at the end of the log", async () => {
    const place = await submit(5);
    await submit(5);
    ofAll({ history: 9 });
    for (const to of [undefined, 10, 5, 1]) {
      const error = await failureOf(offsets({ after: place, to }));
      assert.deepEqual([error.code, error.offset, error.outcome, error.retryable], ['OTHER_HISTORY', 5, 'none', false]);
    }
  });

  test("a cursor beyond the leader's committed offset belongs to another history", async () => {
    const place = await submit(5);
    cluster.log.transactions.length = 3;
    const error = await failureOf(offsets({ after: place, to: 3 }));
    assert.equal(error.code, 'OTHER_HISTORY');
    assert.match(error.message, /up to offset 5: its last committed offset is 3$/);
  });

  test('a lagging or leaderless node is waited for, and is not treated as another history', async () => {
    const place = await submit(5);
    await submit(1);
    ofAll({ appliedMax: 2 });
    const states: string[] = [];
    const reading = offsets({ after: place, to: 6, onState: ({ kind }) => states.push(kind) });
    await until(() => states.includes('catching-up'));
    await new Promise((resolve) => setTimeout(resolve, 300));
    assert.deepEqual(states, ['connecting', 'catching-up']);
    ofAll({ appliedMax: undefined });
    assert.deepEqual(await reading, [6]);
  });

  test('a tail that fails over to a node with another history is rejected, whether or not it started from a cursor', async () => {
    await submit(6);
    const seen: number[] = [];
    const error = await failureOf(
      (async () => {
        for await (const { offset } of ledger.tail()) {
          seen.push(offset);
          if (offset !== 6) continue;
          ofAll({ history: 9 });
          for (const node of cluster.nodes.values()) node.breakStreams();
          await submit(1);
        }
      })(),
    );
    assert.deepEqual([error.code, error.offset, seen], ['OTHER_HISTORY', 6, [1, 2, 3, 4, 5, 6]]);
  });

  test('a cursor is validated by digest, so one from before a backup is valid in the restored cluster', async () => {
    const place = await submit(5);
    await submit(1);
    const restored = place.replace('c'.repeat(16), 'd'.repeat(16));
    assert.deepEqual(await offsets({ after: restored, to: 6 }), [6]);
  });

  test('if the log is compacted exactly up to the cursor, its digest is requested, and without one the cluster id decides', async () => {
    const place = await submit(3);
    const elsewhere = place.replace('c'.repeat(16), 'd'.repeat(16));
    await submit(2);
    ofAll({ firstOffset: 4 });
    assert.deepEqual(await offsets({ after: place, to: 5 }), [4, 5]);
    assert.deepEqual(await offsets({ after: elsewhere, to: 5 }), [4, 5]);
    ofAll({ history: 9 });
    assert.equal((await failureOf(offsets({ after: place, to: 5 }))).code, 'OTHER_HISTORY');
    ofAll({ digestsCompactedTo: 1 });
    assert.deepEqual(await offsets({ after: place, to: 5 }), [4, 5]);
    assert.equal((await failureOf(offsets({ after: elsewhere, to: 5 }))).code, 'OTHER_HISTORY');
    ofAll({ firstOffset: 5 });
    assert.equal((await failureOf(offsets({ after: place, to: 5 }))).code, 'COMPACTED');
  });

  test('a transaction that is not durable yet has no cursor', async () => {
    ofAll({ submitScript: () => ({ kind: 'accepted', offset: 1, duplicate: false }) });
    assert.deepEqual(await ledger.submit({ type: 't', data: '' }).then(({ durable, place }) => [durable, place]), [false, undefined]);
  });

  test('a malformed cursor, or one that contradicts other options, is rejected before anything is sent', async () => {
    const place = await submit(1);
    const wrong: [TailOptions, RegExp][] = [
      [{ after: '' }, /is not a cursor/],
      [{ after: place.slice(0, -1) }, /is not a cursor/],
      [{ after: `${place}0` }, /is not a cursor/],
      [{ after: place.replace('-1-1-', '-1-0-') }, /is not a cursor/],
      [{ after: place.replace('-1-1-', '-1-9999999999999999-') }, /is not a cursor/],
      [{ after: place.replace('p1-', 'p2-') }, /later version/],
      [{ after: place, from: 2 }, /not both/],
      [{ after: place, partition: 2 }, /belongs to partition 1, not 2/],
    ];
    for (const [options, message] of wrong) assert.throws(() => ledger.tail(options), { code: 'INVALID', message });
    assert.throws(() => ledger.tail({ after: place.replace('-1-1-1-', '-7-1-1-') }), { code: 'UNKNOWN_PARTITION' });
    for (const after of [null, 17, {}]) assert.throws(() => ledger.tail(JSON.parse(JSON.stringify({ after }))), { code: 'INVALID' });
  });
});
