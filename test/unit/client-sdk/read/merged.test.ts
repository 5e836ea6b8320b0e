// One tail over several partitions. Each is read in order from its own cursor, and all end together.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline, TailOptions } from '@ledgerline/client';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';

describe('a tail of several partitions', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster(
    (world) => {
      ({ cluster, ledger } = world);
    },
    { partitions: 3 },
  );

  /** Writes `count` transactions to each partition, round-robin. */
  async function write(count: number, type = 'tick'): Promise<void> {
    for (let number = 0; number < count; number++)
      await Promise.all([1, 2, 3].map((partition) => ledger.submit({ type, data: 'd', partition })));
  }

  /** Reads `count` transactions, and returns each partition's offsets in delivery order. */
  async function read(options: TailOptions, count: number): Promise<Record<number, number[]>> {
    const offsets: Record<number, number[]> = {};
    let left = count;
    for await (const { partition, offset } of ledger.tail(options)) {
      offsets[partition] = [...(offsets[partition] ?? []), offset];
      if (--left === 0) break;
    }
    return offsets;
  }

  test('reads all or selected partitions, each in order', async () => {
    await write(5);
    assert.deepEqual(await read({ partitions: 'all' }, 15), { 1: [1, 2, 3, 4, 5], 2: [1, 2, 3, 4, 5], 3: [1, 2, 3, 4, 5] });
    assert.deepEqual(await read({ partitions: [3, 1] }, 10), { 1: [1, 2, 3, 4, 5], 3: [1, 2, 3, 4, 5] });
  });

  test('resumes from the cursors of its pages, also with a filter, and reports which partition is live', async () => {
    await write(4);
    await write(1, 'wanted');
    const places = new Map<number, string>();
    const live = new Set<number>();
    const options: TailOptions = {
      partitions: 'all',
      types: ['wanted'],
      onState: ({ kind, partition = 0 }) => kind === 'live' && live.add(partition),
    };
    for await (const { partition, offset, place } of ledger.tail(options).pages()) {
      if (offset === 5) places.set(partition, place ?? '');
      if (places.size === 3) break;
    }
    await write(1);
    await write(1, 'wanted');
    const after = [...places.values()].slice(0, 2);
    const found = await read({ ...options, after }, 4);
    const [fresh] = [1, 2, 3].filter((partition) => !after.some((place) => place.split('-')[2] === String(partition)));
    assert.deepEqual(found, Object.fromEntries([1, 2, 3].map((partition) => [partition, partition === fresh ? [5, 7] : [7]])));
    const tail = ledger.tail(options);
    const done = (async () => {
      for await (const _ of tail);
    })();
    live.clear();
    await until(() => live.size === 3);
    tail.close();
    await done;
  });

  test('ends for all partitions on its signal, on client close, and on the first error', async () => {
    await write(3);
    const controller = new AbortController();
    const seen: unknown[] = [];
    const aborted = await failureOf(
      (async () => {
        for await (const transaction of ledger.tail({ partitions: 'all', signal: controller.signal })) {
          if (seen.push(transaction) === 2) controller.abort();
        }
      })(),
    );
    assert.deepEqual([aborted.code, seen.length], ['ABORTED', 2]);
    const place = (await ledger.get(3, { partition: 2 }))?.place ?? '';
    const next = ledger.tail({ partitions: 'all' })[Symbol.asyncIterator]();
    await next.next();
    for (const node of cluster.nodes.values()) node.history = 9;
    const iterator = ledger.tail({ partitions: [1, 2], after: [place] }).batches();
    const other = await failureOf(
      (async () => {
        for await (const _ of iterator);
      })(),
    );
    assert.equal(other.code, 'OTHER_HISTORY');
    assert.equal(await failureOf(iterator.next()), other);
    await ledger.close();
    const closed = await failureOf(
      (async () => {
        while (!(await next.next()).done);
      })(),
    );
    assert.equal(closed.code, 'CLOSED');
  });

  test('is rejected if its partitions and cursors do not match', async () => {
    await write(1);
    const place = (await ledger.get(1, { partition: 2 }))?.place ?? '';
    const wrong: [TailOptions, string][] = [
      [{ partitions: [] }, 'INVALID'],
      [{ partitions: [1, 1] }, 'INVALID'],
      [{ partitions: [4] }, 'UNKNOWN_PARTITION'],
      [{ partitions: [1, 3], after: [place] }, 'INVALID'],
      [{ partitions: 'all', after: [place, place] }, 'INVALID'],
      [{ partitions: 'all', ...({ to: 3 } as TailOptions as object) }, 'INVALID'],
    ];
    for (const [options, code] of wrong) assert.throws(() => ledger.tail(options), { code }, JSON.stringify(options));
  });
});
