// The rules for cursors and checkpoints at a fork. test/processes/restore/readers.test.ts runs them on real restores.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConsumerRecords, checkFork, divergedAt, isSameEntry } from '@ledgerline/client/internal';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';

const SOURCE = { cluster: 'b'.repeat(64), forks: [15, 0], lastIndexes: [7, 1], hasTarget: true };
const LINEAGE = { id: 'c'.repeat(64), ancestry: [SOURCE, { ...SOURCE, cluster: 'a'.repeat(64), forks: [9, 0] }] };
const MARK = { cluster: 'b'.repeat(16), partition: 1, offset: 15, index: 7, digest: '1'.repeat(32) };

const cursorOf = (cluster: string, offset: number) => `p1-${cluster.repeat(16)}-1-${offset}-${offset}-${'0'.repeat(32)}`;

test('a scoped cursor continues up to the fork of its cluster and partition', () => {
  const verdict = (cluster: string, offset: number, partition = 1) => {
    const mark = { ...MARK, cluster: cluster.repeat(16), partition, offset, digest: '0'.repeat(32) };
    return isSameEntry(mark, MARK, LINEAGE) || divergedAt(mark, LINEAGE).restoredOffset;
  };
  assert.deepEqual([verdict('b', 15), verdict('b', 16), verdict('a', 9), verdict('a', 10)], [true, 15, true, 9]);
  assert.deepEqual([verdict('b', 1, 2), verdict('c', 99), verdict('d', 1)], [0, true, undefined]);
});

test('only the kept part of a shortened entry may have another digest', () => {
  const continues = (mark: typeof MARK, lineage = LINEAGE) => isSameEntry(mark, { ...mark, digest: '2'.repeat(32) }, lineage);
  assert.equal(continues(MARK), true);
  assert.equal(continues({ ...MARK, offset: 16 }), false);
  assert.equal(continues({ ...MARK, index: 6 }), false);
  assert.equal(continues(MARK, { ...LINEAGE, ancestry: [{ ...SOURCE, hasTarget: false }] }), false);
  assert.equal(divergedAt(MARK, LINEAGE).restoredOffset, undefined);
});

test('beyond the fork, only a digest of a restored entry is worth reading', () => {
  const beyond = { ...MARK, offset: 16 };
  checkFork(beyond, LINEAGE);
  assert.equal(isSameEntry(beyond, beyond, LINEAGE), true);
  for (const change of [{ index: 8 }, { digest: '0'.repeat(32) }])
    assert.throws(() => checkFork({ ...beyond, ...change }, LINEAGE), { code: 'OTHER_HISTORY', offset: 16, restoredOffset: 15 });
});

test('a rewind forgets exactly what was handled beyond the fork', async () => {
  const position = cursorOf('b', 10);
  const to = { position, ahead: { through: cursorOf('b', 20), except: [11, 14, 17] } };
  const rewound = async (fork: string, from = position) => {
    const records = new ConsumerRecords(memoryStore(), 'ship');
    const deadLetters = [15, 16].map((offset) => ({ partition: 1, offset, type: 'pay', error: 'failed' }));
    await records.move(1, { from: { position: await records.begin(1, '0'), ahead: undefined }, to, deadLetters });
    for (const _attempt of [1, 2]) await records.rewind(1, { from, fork, cluster: LINEAGE.id });
    return { ...(await records.resume(1)), letters: (await records.deadLetters()).map(({ offset }) => offset) };
  };
  const through = cursorOf('c', 15);
  assert.deepEqual(await rewound(through), { position, ahead: { through, except: [11, 14] }, letters: [15] });
  assert.deepEqual(await rewound('15'), { position, ahead: undefined, letters: [15] });
  assert.deepEqual(await rewound('0'), { position: '0', ahead: undefined, letters: [] });
  assert.deepEqual(await rewound('0', '12'), { ...to, letters: [15, 16] });
});

test('a checkpoint without a cursor keeps the cluster in which it was set', async () => {
  const records = new ConsumerRecords(memoryStore(), 'ship');
  const clusterOf = (position: string, cluster = 'later') => records.bind(1, { position, cluster });
  await records.begin(1, '9', 'initial');
  assert.equal(await clusterOf('9'), 'initial');
  await records.rewind(1, { from: '9', fork: '5', cluster: 'rewound' });
  assert.equal(await clusterOf('5'), 'rewound');
  await records.reset(1, '5');
  assert.deepEqual([await clusterOf('5', 'adopted'), await clusterOf('5')], ['adopted', 'adopted']);
});

test('a moved checkpoint of an unknown cluster neither continues nor rewinds', async () => {
  await using first = await memoryLedger();
  await using second = await memoryLedger();
  for (const data of ['a', 'b']) await second.ledger.submit({ type: 'pay', data });
  const options = { name: 'ship', store: memoryStore(), rewind: true, attempts: 1, handle: () => assert.fail('nothing is handled') };
  const moved = first.ledger.consume(options);
  await moved.close();
  await moved.moveTo({ partition: 1, offset: 2 });
  await assert.rejects(second.ledger.consume(options).ended, { code: 'OTHER_HISTORY', message: /another cluster/ });
});
