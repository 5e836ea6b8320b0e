// A lease in a store whose commits are slow. With a fixed timeout, every holder would lose it before its work starts.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import type { Store } from '#client-sdk/dist/src/api/api-store.js';
import { leaseRecordKey, SDK_SPACE, withLease } from '#client-sdk/dist/src/derive/lease.js';
import { memoryStore } from '#client-sdk/dist/src/stores/memory.js';
import { delay, useMockTime } from '../../../support/mock-time.ts';

function setUp(t: TestContext) {
  const pass = useMockTime(t);
  const memory = memoryStore();
  const closing = new AbortController();
  t.after(() => closing.abort());
  /** Only a write that changes a record takes `commitMs`. */
  const start = (commitMs: number, { isResponseLost = (_record: string | undefined): boolean => false, isEarlierRelease = false } = {}) => {
    /** An earlier release ignores the timeout that a record states. */
    const parsed = (record: string) => (isEarlierRelease ? record.split(' ', 2).join(' ') : record);
    const instance = { commitMs, leases: 0, isHolder: false };
    const store: Store<unknown> = {
      ...{ read: memory.read.bind(memory), spaces: memory.spaces.bind(memory), drop: memory.drop.bind(memory), isTransient: () => false },
      async write(space, run) {
        let hasChanged = false;
        let written: string | undefined;
        const result = await memory.write(space, (db, records) => {
          const set: typeof records.set = (key, value) => {
            hasChanged = true;
            written = value;
            return records.set(key, value);
          };
          const get = async (key: string) => {
            const record = await records.get(key);
            return record && parsed(record);
          };
          const list = async (prefix: string) => new Map([...(await records.list(prefix))].map(([key, record]) => [key, parsed(record)]));
          return run(db, { get, list, set });
        });
        if (isResponseLost(written)) await delay(600_000);
        if (hasChanged && instance.commitMs > 0) await delay(instance.commitMs);
        return result;
      },
    };
    const work = async (signal: AbortSignal): Promise<void> => {
      instance.leases++;
      instance.isHolder = true;
      await once(signal, 'abort');
      instance.isHolder = false;
    };
    const options = { store, name: 'a', takeoverMs: 5_000 };
    /** Each lease of an earlier release is like a first one: it is never extended. */
    const runEarlierRelease = async (): Promise<void> => {
      while (!closing.signal.aborted) {
        const lost = new AbortController();
        await withLease(options, (signal) => work(signal).then(() => lost.abort()), AbortSignal.any([closing.signal, lost.signal]));
      }
    };
    void (isEarlierRelease ? runEarlierRelease() : withLease(options, work, closing.signal));
    return instance;
  };
  return { pass, start, record: () => memory.read(SDK_SPACE, (_, records) => records.get(leaseRecordKey('a'))) };
}

for (const commitMs of [2_000, 6_000]) {
  test(`one of two instances keeps the lease if every commit takes ${commitMs} ms`, async (t) => {
    const { pass, start } = setUp(t);
    const instances = [start(commitMs), start(commitMs)];
    await pass(60_000);
    const settled = structuredClone(instances);
    await pass(150_000);
    assert.deepEqual(instances, settled);
    assert.equal(instances.filter(({ isHolder }) => isHolder).length, 1);
  });
}

test('an instance that alone is slow leaves the lease to a standby', async (t) => {
  const { pass, start } = setUp(t);
  const [slow, fast] = [start(2_000), start(0)];
  await pass(30_000);
  assert.deepEqual([slow.leases, slow.isHolder, fast.isHolder], [1, false, true]);
});

test('a lease returns to its usual timeout once the store is fast again', async (t) => {
  const { pass, start, record } = setUp(t);
  const instance = start(2_000);
  await pass(30_000);
  assert.match((await record()) ?? '', /^\S+ \d+ 10000$/);
  instance.commitMs = 0;
  await pass(125_000);
  assert.match((await record()) ?? '', /^\S+ \d+$/);
  assert.deepEqual([instance.leases, instance.isHolder], [2, true]);
});

test('a holder stops before a takeover if the renewal that shortens its lease gets no response', async (t) => {
  const { pass, start } = setUp(t);
  let isFast = false;
  const holder = start(2_000, { isResponseLost: (record) => isFast && record?.split(' ').length === 2 });
  await pass(30_000);
  holder.commitMs = 0;
  isFast = true;
  const standby = start(0);
  for (let step = 0; step < 1_400 && !standby.isHolder; step++) await pass(100);
  assert.deepEqual([holder.isHolder, standby.isHolder], [false, true]);
});

// Such a standby ignores an extended lease, so a holder that relied on the extension would work beside it.
test('a holder stops before a standby of an earlier release takes over', async (t) => {
  const { pass, start } = setUp(t);
  const [holder, earlier] = [start(2_000), start(2_000, { isEarlierRelease: true })];
  for (let step = 0; step < 1_200 && !(holder.isHolder && holder.leases > 1); step++) await pass(100);
  [holder.commitMs, earlier.commitMs] = [600_000, 0];
  for (let step = 0; step < 200 && !earlier.isHolder; step++) await pass(100);
  assert.deepEqual([holder.isHolder, earlier.isHolder], [false, true]);
});

test('one of many slow instances keeps the lease, after each has lost it once', async (t) => {
  const { pass, start } = setUp(t);
  const instances = Array.from({ length: 30 }, () => start(6_000));
  await pass(300_000);
  const settled = structuredClone(instances);
  await pass(30_000);
  assert.deepEqual(instances, settled);
  assert.equal(instances.filter(({ isHolder }) => isHolder).length, 1);
});
