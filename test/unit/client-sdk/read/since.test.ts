// Reading from a point in time. The offset is found by probing the timestamps of a few transactions.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type Ledgerline, LedgerlineError, type TailOptions } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { offsetAt } from '#client-sdk/dist/src/read/offset-at.js';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';

/** Searches for `time` in a log with these timestamps, which is compacted before `begin`. */
function find(time: number, times: readonly number[], begin = 1): Promise<number> {
  let reads = 0;
  const timeOf = async (offset: number): Promise<number> => {
    assert.ok(offset >= 1 && offset <= times.length, `offset ${offset} is committed`);
    assert.ok(++reads <= 2 + Math.log2(times.length + 1) * 2, 'only a few are read');
    if (offset < begin) throw new LedgerlineError('COMPACTED', 'gone', { offset: begin });
    return times[offset - 1] ?? 0;
  };
  return offsetAt(time, { partition: 1, end: times.length, timeOf });
}

test('the offset for a time is the first with that timestamp or a later one, wherever the log begins', async () => {
  const times = [10, 10, 20, 30, 30, 30, 40, 50, 50];
  for (let length = 0; length <= times.length; length++) {
    const log = times.slice(0, length);
    for (let time = 5; time <= 55; time += 5) {
      const offset = 1 + log.filter((one) => one < time).length;
      assert.equal(await find(time, log), offset);
      for (let begin = 2; begin <= length + 1; begin++) {
        if (offset > begin) assert.equal(await find(time, log, begin), offset);
        else await assert.rejects(find(time, log, begin), { code: 'COMPACTED', offset: begin });
      }
    }
  }
});

test('a time is COMPACTED only if its first transaction may be in a hole, for every set of lost offsets', async () => {
  const end = 6;
  for (let lost = 0; lost < 2 ** end; lost++) {
    const keptFrom = (offset: number): number => (lost & (1 << (offset - 1)) ? keptFrom(offset + 1) : offset);
    const timeOf = async (offset: number): Promise<number> => {
      if (keptFrom(offset) > offset) throw new LedgerlineError('COMPACTED', 'gone', { offset: keptFrom(offset) });
      return offset;
    };
    for (let time = 1; time <= end + 1; time++) {
      const found = offsetAt(time, { partition: 1, end, timeOf });
      if ([time - 1, time].every((offset) => keptFrom(offset) === offset)) assert.equal(await found, time);
      else await assert.rejects(found, { code: 'COMPACTED', offset: keptFrom(time) });
    }
  }
});

describe('a tail since a time', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster(
    (world) => {
      ({ cluster, ledger } = world);
    },
    { partitions: 2 },
  );

  /** The fake cluster batches three transactions per entry, with the timestamps 1, 4, 7 and so on. */
  async function write(count: number, partition = 1): Promise<void> {
    for (let number = 1; number <= count; number++) await ledger.submit({ type: number % 2 === 0 ? 'even' : 'odd', data: '', partition });
  }

  async function read(options: TailOptions, count = 100): Promise<string[]> {
    const found: string[] = [];
    for await (const { partition, offset } of ledger.tail(options)) {
      found.push(`${partition}:${offset}`);
      if (found.length === count) break;
    }
    return found.sort();
  }

  test('starts at the first transaction of that time, also with a filter and in pages', async () => {
    await write(9);
    assert.equal(await ledger.offsetAt(new Date(2)), 4);
    assert.deepEqual(await read({ since: new Date(5), to: 9 }), ['1:7', '1:8', '1:9']);
    assert.deepEqual(await read({ since: 4, to: 9, types: ['even'] }), ['1:4', '1:6', '1:8']);
    let last = 0;
    for await (const { offset, transactions } of ledger.tail({ since: 4, to: 9 }).pages()) {
      assert.ok(transactions.every((transaction) => transaction.offset >= 4));
      last = offset;
    }
    assert.equal(last, 9);
  });

  test('starts at the next commit if no transaction is that recent', async () => {
    await write(3);
    assert.equal(await ledger.offsetAt(Date.now()), 4);
    const states: string[] = [];
    const next = read({ since: Date.now(), onState: ({ kind }) => states.push(kind) }, 1);
    await until(() => states.includes('live'));
    await write(1);
    assert.deepEqual(await next, ['1:4']);
  });

  test('starts each of several partitions at that time', async () => {
    await write(4, 1);
    await write(6, 2);
    assert.deepEqual(await read({ partitions: 'all', since: 4 }, 4), ['1:4', '2:4', '2:5', '2:6']);
  });

  test('is rejected if transactions of that time may have been compacted', async () => {
    await write(9);
    for (const node of cluster.nodes.values()) node.firstOffset = 4;
    assert.deepEqual(await read({ since: 7, to: 7 }), ['1:7']);
    const failure = await failureOf(read({ since: 4, to: 9 }));
    assert.deepEqual([failure.code, failure.offset], ['COMPACTED', 4]);
  });

  test('names the partition in the hint of that refusal', async () => {
    await write(9, 2);
    for (const node of cluster.nodes.values()) node.firstOffset = 4;
    assert.match((await failureOf(ledger.offsetAt(4, { partition: 2 }))).hint, /state\(\{ partition: 2 \}\)/);
  });

  test('ends on close, abort or client close, even during the offset search', async () => {
    await write(3);
    const closed = ledger.tail({ since: 1 });
    const next = closed[Symbol.asyncIterator]().next();
    closed.close();
    assert.deepEqual(await next, { value: undefined, done: true });
    const aborted = ledger.tail({ since: 1, signal: AbortSignal.abort() });
    assert.equal((await failureOf(aborted[Symbol.asyncIterator]().next())).code, 'ABORTED');
    const last = failureOf(ledger.tail({ since: 1 })[Symbol.asyncIterator]().next());
    await ledger.close();
    assert.equal((await last).code, 'CLOSED');
  });

  test('requires a single start option and a valid time', async () => {
    for (const options of [
      { since: new Date(Number.NaN) },
      { since: '14:03' as unknown as Date },
      { since: 1, from: 1 },
      { since: 1, after: `p1-${'0'.repeat(16)}-1-1-1-${'0'.repeat(32)}` },
    ])
      assert.throws(() => ledger.tail(options), { code: 'INVALID' });
    assert.equal((await failureOf(ledger.offsetAt(Number.NaN))).code, 'INVALID');
  });
});

test('the test ledger also finds the offset for a time', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  await ledger.submit({ type: 'a', data: '' });
  await new Promise((resolve) => setTimeout(resolve, 5));
  const { offset } = await ledger.submit({ type: 'b', data: '' });
  const since = (await ledger.get(offset))?.timestamp ?? 0;
  const first = (await ledger.get(1))?.timestamp ?? 0;
  assert.equal(await ledger.offsetAt(since), first === since ? 1 : 2);
  for await (const transaction of ledger.tail({ since, to: 2 })) assert.ok(transaction.timestamp >= since);
});
