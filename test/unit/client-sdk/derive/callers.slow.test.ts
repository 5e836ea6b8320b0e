// Views and consumers whose instances have different callers, or whose grant changes, on a real in-memory node.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ConsumeOptions, Ledgerline, type ViewOptions } from '@ledgerline/client';
import { CONSUMER_KIND } from '@ledgerline/client/internal';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { needs } from '../../../support/prerequisites.ts';
import { LAST_RELEASE, releasedVersion } from '../../../support/released.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';
import { collectWarnings } from '../../../support/warnings.ts';

const REFUSED = { code: 'FORBIDDEN', denial: 'scope', message: /belongs to the caller 'ann'/ };

/** Ann and Bob each read their own account, which has 900 and 7. All views and consumers share one store. */
async function setUp() {
  const testing = await memoryLedger({ partitions: 2 });
  const admin = testing.ledger.accounts();
  const store = memoryStore<bigint>();
  const clients: Ledgerline[] = [];
  let keys = 0;
  const grant = (name: string, rights: object) => admin.grant({ key: `grant-${keys++}`, name, ...rights });
  const pay = (to: string, amount: bigint) => admin.transfer({ key: `pay-${keys++}`, from: 'bank', to, amount });
  await admin.open(['bank', 'ann', 'bob'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  for (const name of ['ann', 'bob']) await grant(name, { read: [name] });
  await pay('ann', 900n);
  await pay('bob', 7n);
  const as = async (name: string, role: 'scoped' | 'reader' | 'admin' = 'scoped') => {
    const client = await Ledgerline.connect(testing.url, { onBehalfOf: { name, role }, defaultDeadlineMs: 60_000 });
    clients.push(client);
    return client;
  };
  const shared = { name: 'paid', store, partitions: [1] };
  const view = (client: Ledgerline, options: Partial<ViewOptions<MemoryTable<bigint>>> = {}) => {
    const one = client.view({
      ...shared,
      clear() {},
      apply: ({ legs = [] }, db) => {
        for (const { to, amount } of legs) db.set(to, (db.get(to) ?? 0n) + amount);
      },
      ...options,
    });
    return Object.assign(one, { rows: (after = 'everything') => one.read((db) => Object.fromEntries(db), { after }) });
  };
  const consume = (client: Ledgerline, options: Partial<ConsumeOptions> = {}) => {
    const amounts: bigint[] = [];
    let state = '';
    const one = client.consume({
      ...shared,
      handle: ({ legs = [] }) => amounts.push(...legs.map(({ amount }) => amount)),
      onState: ({ kind }) => (state = kind),
      ...options,
    });
    const reaches = (kind: string) => until(() => state === kind || state === 'stopped');
    /** Catches up, closes, and returns the amounts that were handled. */
    const drain = () => reaches('live').then(() => Promise.all([one.close(), one.ended]).then(() => amounts));
    return Object.assign(one, { amounts, reaches, drain });
  };
  const dispose = async () => {
    await Promise.all(clients.map((client) => client.close()));
    await testing.close();
  };
  return { testing, store, grant, pay, as, view, consume, [Symbol.asyncDispose]: dispose };
}

test('another caller cannot read or take over a view, whatever its filter, until it rebuilds the view', async (t) => {
  collectWarnings(t);
  await using world = await setUp();
  const { as, view, store, testing } = world;
  const [ann, bob] = [view(await as('ann')), await as('bob')];
  assert.deepEqual(await ann.rows(), { ann: 900n });
  await testing.ledger.accounts({ partition: 2 }).grant({ key: 'second', name: 'bob', read: ['bob'] });
  for (const isHeld of [true, false]) {
    if (!isHeld) await ann.close();
    for (const options of [{}, { accounts: ['bob'] }, { partitions: [2] }]) {
      await using other = view(bob, options);
      for (const read of [() => other.rows(), () => other.rows('anything'), () => other.deadLetters()]) await assert.rejects(read, REFUSED);
    }
  }
  await using unscoped = view(testing.ledger);
  await assert.rejects(unscoped.rows(), REFUSED);
  assert.deepEqual(await store.spaces('paid'), ['paid_1']);
  const next = view(bob, { accounts: ['bob'] });
  assert.match((await failureOf(next.rows())).hint, /view\.rebuild\(\)/);
  await next.rebuild();
  assert.deepEqual(await next.rows(), { bob: 7n });
  await assert.rejects(view(await as('ann')).rows(), { message: /belongs to the caller 'bob'/ });
});

test('a rebuild does not transfer a view while its caller holds the lease', async () => {
  await using world = await setUp();
  const ann = world.view(await world.as('ann'));
  await ann.rows();
  await assert.rejects(world.view(await world.as('bob')).rebuild(), REFUSED);
  assert.deepEqual(await ann.rows(), { ann: 900n });
});

test('another caller cannot wait for or take over a consumer, even an idle one, until it moves the checkpoint', async () => {
  await using world = await setUp();
  const { as, consume } = world;
  const [ann, bob] = [consume(await as('ann'), { from: 'now' }), await as('bob')];
  await ann.reaches('live');
  const states: string[] = [];
  await assert.rejects(consume(bob, { onState: ({ kind }) => states.push(kind) }).ended, REFUSED);
  assert.deepEqual(states, ['stopped']);
  await ann.close();
  const refused = consume(bob, { accounts: ['bob'] });
  for (const call of [() => refused.ended, () => refused.deadLetters(), () => refused.retryDeadLetters()])
    await assert.rejects(call, REFUSED);
  await refused.moveTo({ partition: 1, offset: 1 });
  assert.deepEqual(await consume(bob).drain(), [7n]);
});

test('the caller of another partition cannot share the lease or the dead letters of a consumer', async () => {
  await using world = await setUp();
  const { as, consume, testing } = world;
  await testing.ledger.accounts({ partition: 2 }).grant({ key: 'second', name: 'cy', read: ['cy'] });
  const ann = consume(await as('ann'), { attempts: 1, onFailure: 'dead-letter', handle: () => assert.fail('private') });
  await ann.reaches('live');
  const cy = await as('cy');
  const standby = consume(cy, { partitions: [2] });
  await assert.rejects(standby.deadLetters(), REFUSED);
  await assert.rejects(standby.ended, REFUSED);
  await ann.close();
  await assert.rejects(consume(cy, { partitions: [2] }).drain(), REFUSED);
  await standby.moveTo({ partition: 1, offset: 1 });
  assert.deepEqual(await consume(cy, { partitions: [2] }).drain(), []);
});

test('a caller that is refused in one partition stores nothing in another', async () => {
  await using world = await setUp();
  await world.consume(await world.as('ann')).drain();
  const stored = () => world.store.read('ledgerline', (_, records) => records.list('consumer/'));
  const before = await stored();
  await assert.rejects(world.consume(world.testing.ledger, { partitions: [2, 1] }).ended, REFUSED);
  assert.deepEqual(await stored(), before);
});

test('a caller that skips a transaction keeps its checkpoint', async () => {
  await using world = await setUp();
  const { offset } = await world.pay('ann', 1n);
  await world.pay('ann', 2n);
  const ann = await world.as('ann');
  const failing = world.consume(ann, { attempts: 1, handle: (one) => assert.notEqual(one.offset, offset) });
  await assert.rejects(failing.ended, { offset });
  await failing.moveTo({ partition: 1, offset: offset + 1 });
  await assert.rejects(world.consume(await world.as('bob')).drain(), REFUSED);
  assert.deepEqual(await world.consume(ann).drain(), [2n]);
});

test('a caller is refused if it cannot read what the recorded filter selects', async () => {
  await using world = await setUp();
  await world.consume(await world.as('ann', 'reader'), { accounts: ['ann'] }).drain();
  await assert.rejects(world.consume(await world.as('bob'), { accounts: ['bob'] }).ended, REFUSED);
});

test('a new name with wider content is refused only if the consumer forwards bodies', async (t) => {
  collectWarnings(t);
  await using world = await setUp();
  const run = (client: Ledgerline, forwardsBodies: boolean) =>
    world.consume(client, { accounts: ['ann'], ...{ [CONSUMER_KIND]: { kind: 'hook', pendingMax: 1, forwardsBodies } } }).drain();
  await run(await world.as('ann'), true);
  await assert.rejects(run(world.testing.ledger, true), REFUSED);
  assert.deepEqual(await run(world.testing.ledger, false), []);
});

for (const [first, second] of [
  ['scoped', 'scoped'],
  ['reader', 'admin'],
] as const) {
  test(`a ${first} caller is rotated to a new name with the same read rights, without a warning or a replay`, async (t) => {
    const warnings = collectWarnings(t);
    await using world = await setUp();
    const { as, view, consume, grant, pay, store } = world;
    await grant('änne', { read: ['ann'] });
    const [before, after] = [await as('ann', first), await as('änne', second)];
    const old = view(before);
    const rows = await old.rows();
    const next = view(after);
    assert.deepEqual(await next.rows(), rows);
    await consume(before).drain();
    await old.close();
    await pay('ann', 1n);
    assert.deepEqual(
      [await consume(after).drain(), (await next.rows()).ann, await store.spaces('paid'), warnings],
      [[1n], 901n, ['paid_1'], []],
    );
  });
}

test('a consumer continues with a wider grant, which shows in its status until it is moved', async () => {
  await using world = await setUp();
  const consumer = world.consume(await world.as('ann'));
  const changedAt = async () => (await consumer.status()).partitions[0]?.rightsChangedAt;
  await consumer.reaches('live');
  const { offset } = await world.grant('ann', { read: ['ann', 'bob'] });
  await world.pay('bob', 1n);
  await until(() => consumer.amounts.includes(1n));
  assert.equal(await changedAt(), offset);
  await consumer.close();
  await consumer.moveTo({ partition: 1, offset });
  assert.equal(await changedAt(), undefined);
});

test('a change of the grant that the last release has passed stays in the status, and only the next one counts', {
  skip: needs('the release history'),
}, async (t) => {
  collectWarnings(t);
  await using world = await setUp();
  const released = await releasedVersion(LAST_RELEASE);
  const old = await released.Ledgerline.connect(world.testing.url, { onBehalfOf: { name: 'ann', role: 'scoped' } });
  const [oldView, oldConsumer] = [world.view(old), world.consume(old)];
  await Promise.all([oldView.rows(), oldConsumer.reaches('live')]);
  const { offset } = await world.grant('ann', { read: ['bob'] });
  await world.pay('bob', 1n);
  await Promise.all([oldView.rows(), until(() => oldConsumer.amounts.includes(1n))]);
  await Promise.all([oldView.close(), oldConsumer.close()]);
  await old.close();

  const ann = await world.as('ann');
  const [view, consumer] = [world.view(ann), world.consume(ann)];
  const changes = () => Promise.all([view, consumer].map(async (one) => (await one.status()).partitions[0]?.rightsChangedAt));
  await world.pay('bob', 2n);
  await until(() => consumer.amounts.length > 0);
  assert.deepEqual([await view.rows(), consumer.amounts, await changes()], [{ ann: 900n, bob: 3n }, [2n], [offset, offset]]);
  await world.grant('ann', { read: ['ann'] });
  await assert.rejects(consumer.ended, { message: /lost `read` on 'bob'/ });
  assert.deepEqual([await view.rows(), await changes()], [{ ann: 900n }, [undefined, offset]]);
});

test('a view is rebuilt after each change of its grant or role, and reads wait for that', async (t) => {
  collectWarnings(t);
  await using world = await setUp();
  const ann = await world.as('ann');
  const [holder, reader] = [world.view(ann), world.view(ann)];
  await holder.rows();
  await world.grant('ann', { read: ['ann', 'bob'] });
  assert.deepEqual(await reader.rows(), { ann: 900n, bob: 7n });
  await world.grant('ann', { read: ['bob'] });
  assert.deepEqual(await holder.rows(), { bob: 7n });
  await Promise.all([reader.close(), holder.close()]);
  assert.deepEqual(await world.view(await world.as('ann', 'reader')).rows(), { ann: 900n, bob: 7n });
});

test('a consumer stops before it reads with fewer rights, until they return or it is moved', async (t) => {
  collectWarnings(t);
  await using world = await setUp();
  const { consume, grant, pay } = world;
  const wide = { read: ['ann', 'bob'], keyPrefix: 'ann:' };
  await grant('ann', wide);
  const ann = await world.as('ann');
  const first = consume(ann);
  await first.reaches('live');
  await grant('ann', { ...wide, holdsMax: 1, debit: ['ann'] });
  await pay('bob', 1n);
  await until(() => first.amounts.includes(1n));
  const { offset } = await grant('ann', { ...wide, read: ['ann'] });
  await pay('bob', 2n);
  await assert.rejects(first.ended, { code: 'FORBIDDEN', offset });
  await grant('ann', wide);
  assert.deepEqual(await consume(ann).drain(), [2n]);

  await grant('ann', { ...wide, keyPrefix: 'other:' });
  await pay('ann', 3n);
  const { hint } = await failureOf(consume(ann).ended);
  await first.moveTo({ partition: 1, offset: Number(/offset: (\d+)/.exec(hint)?.[1]) });
  assert.deepEqual(await consume(ann).drain(), [3n]);
});

test('the record of a caller has a fixed format, and a later version is refused', async () => {
  await using world = await setUp();
  const [ann, key] = [await world.as('ann'), 'consumer/paid/caller/1'];
  await world.consume(ann).drain();
  const stored = '{"v":1,"name":"ann","grant":{"keyPrefix":"","read":["ann"],"readTags":[],"readKeys":[]},"filter":{"declined":false}}';
  assert.equal(await world.store.read('ledgerline', (_, records) => records.get(key)), stored);
  await world.store.write('ledgerline', (_, records) => records.set(key, '{"v":2}'));
  await assert.rejects(world.consume(ann).ended, { message: /later version/ });
});

test('checkpoints without a caller, as 0.4.0 wrote them, adopt their first one', async (t) => {
  collectWarnings(t);
  await using world = await setUp();
  const { as, view, consume, pay, store } = world;
  const follow = async (paid: bigint): Promise<void> => {
    const client = await as('ann');
    await pay('ann', 1n);
    await using one = view(client);
    assert.deepEqual([await one.rows(), (await consume(client).drain()).at(-1)], [{ ann: paid }, 1n]);
  };
  await follow(901n);
  let removed = 0;
  for (const space of await store.spaces(''))
    await store.write(space, async (_, records) => {
      const keys = [...(await records.list('')).keys()].filter((key) => key.includes('caller/'));
      for (const key of keys) await records.set(key, undefined);
      removed += keys.length;
    });
  assert.equal(removed, 2);
  await follow(902n);
  await assert.rejects(view(await as('bob')).rows(), REFUSED);
  await assert.rejects(consume(await as('bob')).ended, REFUSED);
});
