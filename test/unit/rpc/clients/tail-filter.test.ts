// What a node sends to a filtered tail: the matching transactions, and how far it has scanned.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as sdk from '@ledgerline/client/internal';
import { Random } from '../../../../cmd/shared/random.ts';
import { type Failure, openTail, transactionOf, type World, worldOf } from '../../../support/client-world.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { until } from '../../../support/until.ts';

const FILTER: sdk.WireFilter = { types: ['désiré'], headers: [], lockPrefixes: [] };

/** Commits one entry with transactions of these types. */
function commit({ partition }: World, ...types: readonly string[]): void {
  const transactions = types.map((type, at) => transactionOf(partition.appliedOffset + at + 1, { type }));
  partition.commit(transactions.map((bytes) => parseEnvelope(bytes, { transactionBytesMax: 4096, locksMax: 2 })));
}

/** For each batch: the first and last offset that it covers, and the positions of its transactions. */
function selectionsOf(messages: readonly sdk.TailMessage[]): unknown[] {
  return messages.flatMap(({ batches }) =>
    batches.map(({ firstOffset, count, selection, transactions }) => {
      assert.equal(sdk.splitTransactions(transactions).length, selection?.positions.length);
      return [selection?.fromOffset, firstOffset + count - 1, selection?.positions];
    }),
  );
}

test('a filtered tail gets its first entry, the entries with matches, and its last entry', async (t) => {
  const world = await worldOf(t);
  commit(world, 'other', 'other');
  for (let entry = 0; entry < 3; entry++) commit(world, 'other');
  commit(world, 'other', 'désiré', 'other', 'désiré');
  for (let entry = 0; entry < 3; entry++) commit(world, 'other');
  const tail = openTail(world, { fromOffset: 2, toOffset: 11, filter: FILTER });
  assert.equal(await tail.ended, undefined);
  assert.deepEqual(selectionsOf(tail.messages), [
    [1, 2, []],
    [3, 9, [1, 3]],
    [10, 11, []],
  ]);
  assert.deepEqual(tail.messages.flatMap(({ batches }) => batches).at(-1)?.digest, Buffer.alloc(32, 7));
});

test('omit_data removes data and deltas and nothing else, with and without a filter, and for that reader only', async (t) => {
  const world = await worldOf(t);
  const none = Buffer.alloc(0);
  const name = Buffer.alloc(200, sdk.DATA_TAG);
  const all: Partial<sdk.TransactionFields>[] = [
    { type: 'désiré', header: sdk.DATA_TAG, data: Buffer.alloc(1000, 1) },
    { data: none },
    { type: 'désiré', seen: 0, locks: [{ mode: 'write', name }], data: none, deltas: [{ kind: 'put', key: name, value: name }] },
  ];
  const whole = all.map((fields, at) => transactionOf(at, fields));
  const headers = all.map((fields, at) => transactionOf(at, { ...fields, data: none, deltas: [] }));
  world.partition.commit(whole.map((bytes) => parseEnvelope(bytes, { transactionBytesMax: 4096, locksMax: 2 })));
  const read = async (request: Partial<sdk.TailRequest>) => {
    const tail = openTail(world, { toOffset: 3, ...request });
    assert.equal(await tail.ended, undefined);
    return tail.messages.flatMap(({ batches }) => batches);
  };
  for (const filter of [undefined, FILTER]) {
    const selected = (transactions: Buffer[]) => Buffer.concat(filter ? transactions.toSpliced(1, 1) : transactions);
    const omitted = await read({ filter, omitData: true });
    const [full] = await read({ filter });
    assert.deepEqual(full?.transactions, selected(whole));
    assert.deepEqual(omitted, [{ ...full, transactions: selected(headers) }]);
  }
});

test('without matches a filtered tail gets progress updates, but not one per entry', async (t) => {
  const world = await worldOf(t);
  commit(world, 'other');
  const tail = openTail(world, { filter: FILTER });
  await until(() => selectionsOf(tail.messages).length === 1);
  const end = 2_000;
  for (let offset = 2; offset <= end; offset++) {
    commit(world, 'other');
    if (offset % 100 === 0) await new Promise((resolve) => setImmediate(resolve));
  }
  const endOf = () => tail.messages.flatMap(({ batches }) => batches).at(-1)?.firstOffset;
  await until(() => endOf() === end);
  const selections = selectionsOf(tail.messages);
  assert.ok(selections.length < end / 10, `${selections.length} batches`);
  tail.call.cancel();
});

test('an entry that the node did not read appears as a gap, not as filtered out', async (t) => {
  const world = await worldOf(t);
  for (const type of ['désiré', 'other', 'désiré', 'other', 'désiré']) commit(world, type);
  const { partition } = world;
  const read = partition.readApplied.bind(partition);
  partition.readApplied = async (options) => (await read(options)).filter(({ index }) => index !== 3);
  const tail = openTail(world, { toOffset: 5, filter: FILTER });
  assert.equal(await tail.ended, undefined);
  assert.deepEqual(selectionsOf(tail.messages), [
    [1, 1, [0]],
    [4, 5, [0]],
  ]);
});

test('every match is delivered once and the batches leave no gap, whenever entries are committed', async (t) => {
  const world = await worldOf(t);
  for (let seed = 0; seed < 40; seed++) {
    const random = new Random(seed);
    const start = world.partition.appliedOffset;
    const wanted: number[] = [];
    const grow = (): void => {
      const types = Array.from({ length: random.integer(1, 5) }, () => (random.chance(0.1) ? 'désiré' : 'other'));
      for (const [at, type] of types.entries()) if (type === 'désiré') wanted.push(world.partition.appliedOffset + at + 1);
      commit(world, ...types);
    };
    for (let entries = random.integer(0, 20); entries > 0; entries--) grow();
    const toOffset = start + random.integer(1, 60);
    const tail = openTail(world, { fromOffset: start + 1, toOffset, filter: FILTER });
    while (world.partition.appliedOffset < toOffset) {
      if (random.chance(0.3)) await new Promise((resolve) => setTimeout(resolve, random.integer(0, 3)));
      grow();
    }
    assert.equal(await tail.ended, undefined);
    const found: number[] = [];
    let next = start + 1;
    for (const { firstOffset, count, selection } of tail.messages.flatMap(({ batches }) => batches)) {
      assert.equal(selection?.fromOffset, next, `seed ${seed}`);
      next = firstOffset + count;
      for (const position of selection?.positions ?? []) found.push(firstOffset + position);
    }
    assert.ok(next > toOffset, `seed ${seed}`);
    assert.deepEqual(
      found,
      wanted.filter((offset) => offset < next),
      `seed ${seed}`,
    );
  }
});

test('a filter with too many values is refused', async (t) => {
  const world = await worldOf(t);
  const headers = Array.from({ length: 257 }, (_, header) => header);
  const failure: Failure | undefined = await openTail(world, { filter: { ...FILTER, headers } }).ended;
  assert.deepEqual([failure?.status, failure?.code], [3, 'INVALID']);
});
