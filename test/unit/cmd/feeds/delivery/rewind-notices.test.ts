// When `log.rewound` is due, what it contains, and the stored form of its record.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '@ledgerline/client/memory';
import { Activity } from '../../../../../cmd/feeds/delivery/delivery-activity.ts';
import { WEBHOOK } from '../../../../../cmd/feeds/delivery/delivery-kind.ts';
import { DeliveryRecords } from '../../../../../cmd/feeds/delivery/fenced-records.ts';
import { type RewindNotice, rewindPrelude } from '../../../../../cmd/feeds/delivery/rewind-notices.ts';

const SELECTION = { filters: ['--partition', '1'], partitions: [1] };
const [A, B, C] = ['a'.repeat(32), 'b'.repeat(32), 'c'.repeat(32)];
/** B was restored from A up to offset 10, and C from B up to offset 20. */
const ANCESTRY = {
  [B]: [{ cluster: A, forks: [10] }],
  [C]: [
    { cluster: B, forks: [20] },
    { cluster: A, forks: [10] },
  ],
};
const RECORD = 'webhook/orders/announced/1';
/** Receivers store it, so every later version must derive the same. */
const ID_IN_B = '734ca965665693099525b41178334640';

/** A database, and the instances that share it. */
function newDatabase() {
  const store = memoryStore();
  const database = { kind: WEBHOOK, store, label: 'memory', [Symbol.asyncDispose]: async () => {} };
  let leases = 0;
  const instanceIn = (cluster: string) => {
    const identity = { kind: WEBHOOK, name: 'orders', cluster, moveCommand: () => 'move' };
    const [records, activity] = [new DeliveryRecords(database, identity), new Activity()];
    const ledger = { cluster, [Symbol.for('ledgerline.ancestry')]: async () => ANCESTRY[cluster] ?? [] };
    const notices = async (handled = '0', send = async () => {}): Promise<RewindNotice[]> => {
      const sent: RewindNotice[] = [];
      const sendNotice = (notice: RewindNotice) => send().then(() => sent.push(notice));
      const prelude = rewindPrelude({ delivery: { ...identity, records, client: { ledger } }, activity, sendNotice });
      await prelude({ partition: 1, next: 1, handled }, { attempt: 0, signal: new AbortController().signal });
      return sent;
    };
    const offsets = async (handled?: string): Promise<number[]> =>
      (await notices(handled)).map(({ body }) => JSON.parse(body).data.restoredOffset);
    return { records, activity, notices, offsets };
  };
  return {
    instanceIn,
    record: () => store.read(WEBHOOK.space, (_, records) => records.get(RECORD)),
    write: (text: string | undefined) => store.write(WEBHOOK.space, (_, records) => records.set(RECORD, text)),
    /** An instance that has continued the checkpoint in this cluster, and holds the lease. */
    async start(cluster: string) {
      const instance = instanceIn(cluster);
      const stored = (await instance.records.checkpoints()).get(1);
      const inherited = stored === undefined || stored.cluster === cluster ? [] : [{ ...stored, partition: 1, fork: undefined }];
      await instance.records.start(SELECTION, new Map([[1, 0]]), inherited);
      const fenced = instance.records.fencedStore(SELECTION, instance.activity);
      await fenced.write('', (_, records) => records.set('turn/webhook/orders', `${++leases} 1`));
      return instance;
    },
  };
}

const refuse = () => Promise.reject(new Error('refused'));
const cursorOf = (cluster: string, offset: number) => `p1-${cluster.slice(0, 16)}-1-${offset}-7-${'1'.repeat(32)}`;

test('a notice is sent until it is acknowledged, and its record has a fixed form', async () => {
  const { start, record } = newDatabase();
  assert.deepEqual(await (await start(A)).notices(), []);
  assert.equal(await record(), `{"v":1,"cluster":"${A}"}`);
  await assert.rejects((await start(B)).notices('10', refuse), /refused/);
  assert.equal(await record(), `{"v":1,"cluster":"${A}","hasLeft":true}`);
  const [{ id, body } = assert.fail('no notice'), ...others] = await (await start(B)).notices('10');
  const data = { partition: 1, restoredOffset: 10, cluster: B };
  assert.deepEqual([id, { ...JSON.parse(body), timestamp: '' }, others], [ID_IN_B, { type: 'log.rewound', timestamp: '', data }, []]);
  assert.equal(await record(), `{"v":1,"cluster":"${B}","restoredOffset":10}`);
  assert.deepEqual(await (await start(B)).notices('15'), []);
});

test('a checkpoint before the fork gets the notice too', async () => {
  const { start } = newDatabase();
  await start(A);
  assert.deepEqual(await (await start(B)).offsets(cursorOf(A, 9)), [10]);
});

test('after two restores, the notice has the lowest fork that is not announced', async () => {
  for (const [between, expected] of [
    ['stopped', 10],
    ['unsent', 10],
    ['sent', 20],
  ] as const) {
    const { start } = newDatabase();
    await start(A);
    const instance = between === 'stopped' ? undefined : await start(B);
    if (between === 'sent') await instance?.notices('10');
    assert.deepEqual(await (await start(C)).offsets('10'), [expected], between);
  }
});

test('a notice does not doubt what an earlier release has delivered in between', async () => {
  const { start } = newDatabase();
  await start(A);
  await start(B);
  assert.deepEqual(await (await start(C)).offsets(cursorOf(B, 11)), [20]);
});

test('a cursor of an earlier cluster raises the offset beyond the fork, and any other position does not', async () => {
  for (const [handled, expected] of [
    [cursorOf(A, 12), 12],
    [cursorOf(B, 10), 10],
    ['12', 10],
  ] as const) {
    const { start } = newDatabase();
    await start(A);
    assert.deepEqual(await (await start(B)).offsets(handled), [expected], handled);
  }
});

test('no notice is sent late, for a restore that the checkpoint has passed', async () => {
  const { start, record } = newDatabase();
  await start(A);
  assert.deepEqual(await (await start(B)).offsets(cursorOf(B, 11)), []);
  assert.equal(await record(), `{"v":1,"cluster":"${B}"}`);
  assert.deepEqual(await (await start(C)).offsets(cursorOf(B, 15)), [20]);
  for (const [handled, expected] of [
    ['10', [10]],
    ['11', []],
    [cursorOf(B, 11), []],
  ] as const)
    assert.deepEqual(await (await newDatabase().start(B)).offsets(handled), expected, `without a record, at ${handled}`);
});

test('a move into another cluster makes a notice due, and a second move keeps it', async () => {
  const { start, instanceIn } = newDatabase();
  await start(A);
  for (const offset of [11, 5]) await instanceIn(C).records.move(1, offset, '');
  const instance = await start(C);
  assert.deepEqual(await instance.offsets('4'), [10]);
  await instance.records.move(1, 2, '');
  assert.deepEqual(await (await start(C)).offsets('1'), []);
});

test('a return to the announced cluster is announced, at the checkpoint', async () => {
  const { start, instanceIn } = newDatabase();
  await (await start(A)).notices();
  await start(B);
  await instanceIn(A).records.move(1, 9, '');
  assert.deepEqual(await (await start(A)).offsets('8'), [8]);
});

test('a rewind by an earlier release, which leaves the record as it is, is announced', async () => {
  const { start, write } = newDatabase();
  const instance = await start(C);
  await write(`{"v":1,"cluster":"${A}"}`);
  assert.deepEqual(await instance.offsets('10'), [10]);
});

test('without a readable record, the last restore is announced under the same id', async () => {
  assert.equal((await (await newDatabase().start(B)).notices())[0]?.id, ID_IN_B);
  for (const text of [undefined, `{"v":2,"cluster":"${C}"}`]) {
    const { start, write } = newDatabase();
    const instance = await start(C);
    await write(text);
    assert.deepEqual(await instance.offsets(), [20]);
  }
});

test('an instance that has lost its cluster or its lease neither sends nor records a notice', async () => {
  const { start, instanceIn, record } = newDatabase();
  await start(A);
  const [overtaken, frozen] = [await start(B), await start(B)];
  await assert.rejects(overtaken.notices('0', refuse), /lost its lease/);
  // The instance of the next cluster has not taken the lease yet.
  const restore = async () =>
    void (await instanceIn(C).records.start(SELECTION, new Map(), [{ partition: 1, position: '0', cluster: B, fork: undefined }]));
  await assert.rejects(frozen.notices('0', restore), /lost its lease/);
  assert.equal(await record(), `{"v":1,"cluster":"${A}","hasLeft":true}`);
});
