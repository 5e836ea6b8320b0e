// The part of the ledger suite that covers the tails, views and consumers of a scoped caller, and the options that
// select transactions by caller, account prefix and decline.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { type CommittedTransaction, type ConsumeOptions, Ledgerline, type TailOptions, type ViewOptions } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { z } from 'zod';
import { listOf } from '../support/account-history.ts';
import { failureOf } from '../support/sdk-world.ts';
import { until } from '../support/until.ts';

type On = (behaviour: string, run: (ledger: Ledgerline, underTest: { readonly url: string }) => Promise<void>) => void;

const FORBIDDEN = { code: 'FORBIDDEN', denial: 'scope', retryable: false };
const CONTENT = ['key', 'header', 'seen', 'locks', 'data', 'deltas', 'payload'];

/** In partition 1, the caller `name` may read and refund from its shop. It sees the tag `order` of payments. */
async function setUp(ledger: Ledgerline, url: string, name: string) {
  const [bank, shop, rival] = [`${name}/bank`, `${name}/shops:own`, `${name}/shops:rival`];
  const admin = ledger.accounts();
  await admin.open([bank, shop, rival].map((id) => ({ id, asset: 'EUR/2', min: id === bank ? null : 0n })));
  const rights = { name, keyPrefix: `${name}:`, debit: [shop], credit: [bank], read: [shop], readTags: ['order'] };
  let keys = 0;
  const grant = (changes: object = {}) => admin.grant({ key: `grant/${name}/${keys++}`, ...rights, ...changes });
  const from = (await grant()).offset + 1;
  const scoped = await Ledgerline.connect(url, { onBehalfOf: { name, role: 'scoped' } });
  const pay = (to: string, more: object = {}) => admin.transfer({ key: `pay/${name}/${keys++}`, from: bank, to, amount: 5n, ...more });
  const refund = (amount = 1n) => scoped.accounts().transfer({ key: `${name}:${keys++}`, from: shop, to: bank, amount, tags: { a: 'b' } });
  const read = async (client: Ledgerline, options: TailOptions = {}) =>
    listOf(client.tail({ ...(options.after === undefined && { from }), to: await ledger.committedOffset(), ...options }));
  return { admin, scoped, bank, shop, rival, from, grant, pay, refund, read, [Symbol.asyncDispose]: () => scoped.close() };
}

function offsetsOf(items: readonly { readonly offset: number }[]): number[] {
  return items.map(({ offset }) => offset);
}

/** A consumer of partition 1 that records its calls. */
function recording(client: Ledgerline, options: Partial<ConsumeOptions> = {}) {
  const calls: (CommittedTransaction & { readonly idempotencyKey: string })[] = [];
  const consumer = client.consume({
    name: 'recording',
    store: memoryStore(),
    partitions: [1],
    handle: (transaction, { idempotencyKey }) => calls.push({ ...transaction, idempotencyKey }),
    ...options,
  });
  const upTo = async ({ offset }: { readonly offset: number }) => {
    await until(() => calls.some((call) => call.offset === offset));
    return calls;
  };
  return { consumer, calls, upTo, [Symbol.asyncDispose]: () => consumer.close() };
}

/** A view of partition 1 with the offset of each transaction that has a leg. */
function payments(client: Ledgerline, options: Partial<ViewOptions<MemoryTable<number>>> = {}) {
  const view = client.view({
    name: 'payments',
    store: memoryStore<number>(),
    partitions: [1],
    clear: () => undefined,
    apply: ({ offset, legs = [] }, db) => void (legs.length > 0 && db.set(String(offset), offset)),
    ...options,
  });
  const offsets = () => view.read((db) => [...db].map(([, offset]) => offset).sort((one, other) => one - other));
  return { view, offsets, [Symbol.asyncDispose]: () => view.close() };
}

const hashOf = (text: string): string => hash('sha256', text).slice(0, 32);
const byKey = ({ key }: { readonly key: unknown }): string => hashOf(`1/named/${key}`);
const byPosition = ({ offset, timestamp }: CommittedTransaction): string => hashOf(`1/position/${offset}/${timestamp}`);

export function followTests(on: On): void {
  fieldTests(on);
  positionTests(on);
  refusalTests(on);
  consumerTests(on);
  handlerTests(on);
  changedGrantTests(on);
  viewTests(on);
  optionTests(on);
}

function fieldTests(on: On): void {
  on('a scoped tail omits hidden transactions, and the hidden fields of the others', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'fields');
    const { scoped, bank, shop, rival, pay, refund, read } = world;
    const paid = await pay(shop, { data: 'secret', tags: { order: '17', card: 'secret' } });
    await pay(rival, { tags: { order: '18' } });
    const untagged = await pay(shop, { tags: { card: 'secret' } });
    const own = await refund();
    const all = await read(scoped);
    assert.deepEqual(offsetsOf(all), offsetsOf([paid, untagged, own]));
    const [first, second, third] = all;
    assert.ok(first && second && third);
    assert.deepEqual([first.tags, first.legs, first.balances], [{ order: '17' }, [{ from: bank, to: shop, amount: 5n }], { [shop]: 5n }]);
    for (const name of [...CONTENT, 'caller', 'tags', 'assets']) assert.ok(!(name in second), name);
    assert.deepEqual(third, { ...(await ledger.get(own.offset)), place: own.place, balances: { [shop]: 9n } });
    assert.deepEqual(await scoped.get(paid.offset), first);
    assert.deepEqual(offsetsOf(await read(scoped, { data: false })), offsetsOf(all));
  });

  on('`readKeys` reveals the key and payload of a transaction, but not its locks and deltas', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'schema');
    const { bank, shop, grant, pay, read } = world;
    const types = { 'order.v1': z.object({ id: z.number() }) };
    await using typed = await Ledgerline.connect(url, { types, onBehalfOf: { name: 'schema', role: 'scoped' } });
    await grant({ readKeys: ['open/schema'] });
    await pay(shop, { type: 'order.v1', data: '{"id":1}' });
    await pay(shop, { type: 'order.v1', data: '{"id":2}', key: 'open/schema/1' });
    await ledger.transact({ type: 'order.v1', key: 'open/schema/2' }, (decision) => {
      decision.put('schema/secret', 'x');
      decision.transfer({ from: bank, to: shop, amount: 1n });
    });
    const all = await read(typed as Ledgerline);
    assert.deepEqual(
      all.map((one) => [one.key?.toString(), Reflect.get(one, 'payload'), 'locks' in one, 'deltas' in one]),
      [
        [undefined, undefined, false, false],
        ['open/schema/1', { id: 2 }, false, false],
        ['open/schema/2', undefined, false, false],
      ],
    );
  });

  on('a filter cannot test what a grant hides', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'blind');
    const { scoped, bank, shop, rival, grant, pay, read } = world;
    await grant({ name: 'blind-payer', keyPrefix: 'blind-payer:', debit: [bank], credit: [shop, rival] });
    await using payer = await Ledgerline.connect(url, { onBehalfOf: { name: 'blind-payer', role: 'scoped' } });
    const legs = [shop, rival].map((to) => ({ from: bank, to, amount: 1n }));
    const paid = await payer.accounts().transfer({ key: 'blind-payer:1', legs, tags: { order: '1', card: '2' } });
    await pay(rival, { tags: { order: '1' } });
    for (const filter of [{ tags: { order: '1' } }, { types: ['ledgerline.account.transfer'] }])
      assert.deepEqual(offsetsOf(await read(scoped, filter)), [paid.offset]);
    assert.deepEqual(await read(scoped, { lockPrefixes: ['a'] }), []);
    await assert.rejects(read(scoped, { callers: ['blind-payer'] }), { code: 'INVALID', message: /`readKeys`/ });
    for (const filter of [{ tags: { card: '2' } }, { callers: ['blind', 'blind-payer'] }, { accountPrefixes: [rival] }, { headers: [0] }]) {
      assert.deepEqual(await read(scoped, filter), []);
      assert.ok(offsetsOf(await read(ledger, filter)).includes(paid.offset));
    }
  });
}

function positionTests(on: On): void {
  on('pages, `since` and `offsetAt` pass hidden offsets, and `get` refuses them', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'pages');
    const { scoped, shop, rival, from, pay, read } = world;
    await pay(rival);
    const { offset: to } = await pay(rival);
    const pages = await listOf(scoped.tail({ from, to }).pages());
    assert.deepEqual([pages.flatMap(({ transactions }) => transactions), pages.at(-1)?.offset], [[], to]);
    const paid = await pay(shop);
    await pay(rival);
    assert.deepEqual(offsetsOf(await read(scoped, { after: pages.at(-1)?.place ?? assert.fail() })), [paid.offset]);
    const since = (await ledger.get(to))?.timestamp ?? assert.fail();
    assert.equal(await scoped.offsetAt(since), await ledger.offsetAt(since));
    assert.equal((await read(scoped, { from: undefined, since })).at(-1)?.offset, paid.offset);
    await assert.rejects(scoped.get(to), { ...FORBIDDEN, message: new RegExp(`offset ${to} of partition 1`) });
    assert.equal(await scoped.get(to + 1_000_000), undefined);
  });

  on('a tail resumes after the cursor of another role, but only in the same cluster', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'roles');
    const { scoped, shop, pay, refund, read } = world;
    const [ofReader, ofScoped, last] = [await pay(shop), await refund(), await pay(shop)];
    assert.deepEqual(offsetsOf(await read(scoped, { after: ofReader.place })), offsetsOf([ofScoped, last]));
    assert.deepEqual(offsetsOf(await read(ledger, { after: ofScoped.place })), [last.offset]);
    const restored = ({ place = '' }) => place.replace(/^p1-\w+/, `p1-${'f'.repeat(16)}`);
    assert.deepEqual(offsetsOf(await read(ledger, { after: restored(ofReader) })), offsetsOf([ofScoped, last]));
    const refused = { code: 'OTHER_HISTORY', message: /another cluster/ };
    await assert.rejects(read(scoped, { after: restored(ofScoped) }), refused);
    await assert.rejects(read(scoped, { after: restored(ofReader) }), refused);
    await assert.rejects(read(ledger, { after: restored(ofScoped) }), refused);
    const otherEntry = ofScoped.place?.replace(/-\d+(-0+)$/, '-1$1');
    for (const client of [scoped, ledger]) await assert.rejects(read(client, { after: otherEntry }), { code: 'OTHER_HISTORY' });
  });
}

function refusalTests(on: On): void {
  on('a partition without a grant is refused with its number, and never skipped', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'skip');
    const { scoped, shop, pay } = world;
    await ledger.submit({ type: 'note.v1', data: '', partition: 2 });
    const refused = { ...FORBIDDEN, message: /partition 2/ };
    await assert.rejects(listOf(scoped.tail({ partitions: 'all' })), refused);
    await assert.rejects(listOf(scoped.tail({ partition: 2, since: 0 })), refused);
    for (const from of ['beginning', 'now'] as const) {
      await using all = recording(scoped, { partitions: undefined, from });
      await assert.rejects(all.consumer.ended, refused);
    }
    await using view = payments(scoped, { partitions: undefined });
    await assert.rejects(view.offsets(), refused);

    const second = ledger.accounts({ partition: 2 });
    await second.grant({ key: 'grant/skip', name: 'skip', keyPrefix: 'skip:', read: [shop] });
    const wanted = new Set([`1 ${(await pay(shop)).offset}`, `2 ${(await second.open({ id: shop, asset: 'EUR/2' })).offset}`]);
    for await (const { partition, offset } of scoped.tail({ partitions: 'all' })) {
      if (wanted.delete(`${partition} ${offset}`) && wanted.size === 0) break;
    }
  });

  for (const change of ['revoked', 'narrowed']) {
    on(`if its grant is ${change}, a consumer or view stops before the change, and later misses nothing`, async (ledger, { url }) => {
      const name = `stop-${change}`;
      await using world = await setUp(ledger, url, name);
      const { admin, scoped, shop, rival, grant, pay } = world;
      const [ofConsumer, ofView] = [
        { store: memoryStore(), accounts: [shop] },
        { store: memoryStore<number>(), accounts: [shop] },
      ];
      await using first = recording(scoped, ofConsumer);
      await using view = payments(scoped, ofView);
      const before = await pay(shop);
      await first.upTo(before);
      assert.deepEqual(await view.offsets(), [before.offset]);
      const lost = await (change === 'revoked' ? admin.revoke({ key: `revoke/${name}`, name }) : grant({ read: [rival] }));
      const during = await pay(shop);
      await assert.rejects(first.consumer.ended, { ...FORBIDDEN, message: /partition 1/ });
      await assert.rejects(view.offsets(), FORBIDDEN);
      assert.equal(first.calls.at(-1)?.offset, before.offset);
      await view.view.close();

      await grant();
      assert.ok(((await first.consumer.status()).partitions[0]?.checkpoint ?? assert.fail()) < lost.offset);
      await using next = recording(scoped, ofConsumer);
      assert.deepEqual(offsetsOf(await next.upTo(during)), [during.offset]);
      await using restarted = payments(scoped, ofView);
      assert.deepEqual(await restarted.offsets(), offsetsOf([before, during]));
    });
  }
}

function consumerTests(on: On): void {
  on('outside its key prefix, the idempotency key of a scoped consumer hashes the position', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'ids');
    const { admin, scoped, bank, shop, grant, pay, refund } = world;
    await grant({ readKeys: ['open/ids'] });
    // These usually share an entry, and so a timestamp.
    await admin.transferMany([1, 2].map((at) => ({ key: `many/ids/${at}`, from: bank, to: shop, amount: 1n })));
    await pay(shop, { key: 'open/ids/1' });
    const own = await refund();
    await using ofScoped = recording(scoped, { concurrency: 4 });
    await using ofReader = recording(ledger, { accounts: [shop] });
    const whole = await ofReader.upTo(own);
    await until(() => ofScoped.calls.length === whole.length);
    const keys = ofScoped.calls.sort((one, other) => one.offset - other.offset).map(({ idempotencyKey }) => idempotencyKey);
    assert.deepEqual(keys, [...whole.slice(0, -1).map(byPosition), byKey(own)]);
    assert.equal(new Set(keys).size, 5);
    for (const call of whole.slice(1)) assert.equal(call.idempotencyKey, byKey(call));

    await grant({ keyPrefix: '', debit: [], credit: [], readKeys: ['ids:'] });
    await using withoutPrefix = recording(scoped);
    for (const call of await withoutPrefix.upTo(own)) assert.equal(call.idempotencyKey, byPosition(call));
  });

  on('a consumer starts and measures its lag at hidden offsets, and keeps its checkpoint under any role', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'now');
    const { scoped, shop, rival, pay } = world;
    await pay(shop);
    await pay(rival);
    const store = memoryStore();
    for (const [at, client] of [scoped, ledger, scoped].entries()) {
      if (at === 2) {
        // The grant hides fields that the previous role has delivered.
        const { consumer } = recording(client, { store, accounts: [shop] });
        const { offset = assert.fail() } = await failureOf(consumer.ended);
        await consumer.moveTo({ partition: 1, offset });
      }
      let isLive = false;
      await using one = recording(client, { store, from: 'now', accounts: [shop], onState: ({ kind }) => (isLive ||= kind === 'live') });
      await until(() => isLive);
      const paid = await pay(shop);
      assert.deepEqual(offsetsOf(await one.upTo(paid)), [paid.offset]);
      await one.consumer.close();
      await pay(rival);
      const [{ lag, lagMs } = assert.fail()] = (await one.consumer.status()).partitions;
      assert.deepEqual([lag, typeof lagMs], [1, 'number']);
    }
  });

  on('a dead letter is retried with its first idempotency key, and with the options of its consumer', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'dead');
    const { scoped, bank, shop, pay } = world;
    const paid = await pay(shop);
    const retried = async (failing: Ledgerline, retrying: Ledgerline) => {
      const options = { store: memoryStore(), accounts: [shop], types: ['ledgerline.account.transfer'], assets: true };
      let isLive = false;
      const onState = ({ kind }: { readonly kind: string }) => (isLive ||= kind === 'live');
      await using first = recording(failing, { ...options, attempts: 1, onFailure: 'dead-letter', handle: () => assert.fail(), onState });
      await until(() => isLive);
      await first.consumer.close();
      const [letter] = await first.consumer.deadLetters();
      await using second = recording(retrying, options);
      return { letter, rest: await second.consumer.retryDeadLetters(), calls: second.calls };
    };
    for (const retrying of [scoped, ledger]) {
      const { letter, rest, calls } = await retried(scoped, retrying);
      assert.deepEqual(rest, []);
      assert.deepEqual(
        calls.map(({ offset, idempotencyKey, assets }) => [offset, idempotencyKey, assets]),
        [[paid.offset, letter?.idempotencyKey, { [bank]: 'EUR/2', [shop]: 'EUR/2' }]],
      );
    }
    const { rest, calls } = await retried(ledger, scoped);
    assert.deepEqual(calls, []);
    assert.match(rest[0]?.error ?? '', /role or key prefix/);
  });
}

function handlerTests(on: On): void {
  on('a handler may read a tag of a foreign transaction that has none', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'untagged');
    const { scoped, shop, pay } = world;
    await pay(shop, { tags: { order: '17' } });
    const orders: unknown[] = [];
    const markPaid = ({ tags }: CommittedTransaction) => void orders.push((tags as Record<string, string>).order);
    await using consumer = recording(scoped, { accounts: [shop], attempts: 1, handle: markPaid });
    await Promise.race([consumer.consumer.ended, until(() => orders.length === 2)]);
    await using view = payments(scoped, { apply: markPaid });
    await view.offsets();
    assert.deepEqual(orders, [undefined, '17', undefined, '17']);
  });

  on('a dead letter is kept if the grant has lost an account of the filter', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'kept');
    const { scoped, bank, shop, grant } = world;
    let calls = 0;
    const handle = () => assert.ok(calls++ > 0);
    await using one = recording(scoped, { accounts: [shop], attempts: 1, onFailure: 'dead-letter', handle });
    await until(() => calls === 1);
    await one.consumer.close();
    await grant({ read: [bank] });
    assert.match((await one.consumer.retryDeadLetters())[0]?.error ?? '', /`read`/);
    await grant();
    assert.deepEqual([await one.consumer.retryDeadLetters(), calls], [[], 2]);
  });

  on('a dead letter is kept if the grant has lost a tag of the filter', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'tagless');
    const { scoped, shop, grant, pay } = world;
    await pay(shop, { tags: { order: '17' } });
    let calls = 0;
    const handle = () => assert.ok(calls++ > 0);
    await using one = recording(scoped, { tags: { order: '17' }, attempts: 1, onFailure: 'dead-letter', handle });
    await until(() => calls === 1);
    await one.consumer.close();
    await grant({ readTags: [] });
    assert.match((await one.consumer.retryDeadLetters())[0]?.error ?? '', /restore the grant/);
    await grant();
    assert.deepEqual([await one.consumer.retryDeadLetters(), calls], [[], 2]);
  });
}

function changedGrantTests(on: On): void {
  on('a dead letter is kept while the grant hides a part that its handler had received', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'parts');
    const { admin, scoped, bank, shop, rival, grant } = world;
    const wide = { read: [shop, rival], readKeys: ['open/parts'] };
    await grant(wide);
    const legs = [shop, rival].map((to) => ({ from: bank, to, amount: 1n }));
    await admin.transfer({ key: 'split/parts', legs, tags: { order: '17' } });
    await admin.transfer({ key: 'open/parts', from: bank, to: shop, amount: 1n, data: 'order 18' });
    const types = ['ledgerline.account.transfer'];
    for (const [narrower, hidden] of [
      [{ read: [shop] }, `the account '${rival}'`],
      [{ readTags: ['card'] }, "the tag 'order'"],
      [{ readKeys: [] }, "the key 'open/parts'"],
    ] as const) {
      let calls = 0;
      await using one = recording(scoped, { types, attempts: 1, onFailure: 'dead-letter', handle: () => assert.ok(++calls > 2) });
      await until(() => calls === 2);
      await one.consumer.close();
      await grant({ ...wide, ...narrower });
      const kept = await one.consumer.retryDeadLetters();
      assert.deepEqual([kept.map(({ error }) => error.includes(hidden)), calls], [[true], 3], hidden);
      for (const letter of [...kept, ...(await one.consumer.deadLetters())])
        assert.deepEqual(Object.keys(letter).sort(), ['error', 'idempotencyKey', 'offset', 'partition', 'type']);
      await grant(wide);
      assert.deepEqual([await one.consumer.retryDeadLetters(), calls], [[], 4]);
    }
  });

  on('a dead letter is retried after the filter of its consumer has changed', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'refiltered');
    const { scoped, shop, pay } = world;
    const paid = await pay(shop, { tags: { order: '17' } });
    const store = memoryStore();
    let calls = 0;
    const handle = () => assert.fail(`call ${++calls}`);
    await using first = recording(scoped, { store, tags: { order: '17' }, attempts: 1, onFailure: 'dead-letter', handle });
    await until(() => calls === 1);
    await first.consumer.close();
    await using second = recording(scoped, { store, tags: { order: '18' } });
    assert.deepEqual([await second.consumer.retryDeadLetters(), offsetsOf(second.calls)], [[], [paid.offset]]);
  });

  on('a wider grant does not replay what a consumer has passed, and `moveTo` does', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'replay');
    const { scoped, shop, rival, from, grant, pay } = world;
    const [own, passed] = [await pay(shop), await pay(rival)];
    const store = memoryStore();
    let isLive = false;
    await using first = recording(scoped, { store, onState: ({ kind }) => (isLive ||= kind === 'live') });
    await until(() => isLive);
    await first.consumer.close();
    await grant({ read: [shop, rival] });
    const later = await pay(rival);
    await using second = recording(scoped, { store });
    assert.deepEqual(offsetsOf(await second.upTo(later)), [later.offset]);
    await second.consumer.close();
    await second.consumer.moveTo({ partition: 1, offset: from });
    await using third = recording(scoped, { store });
    assert.deepEqual(offsetsOf(await third.upTo(later)), offsetsOf([own, passed, later]));
  });
}

function viewTests(on: On): void {
  on('a wider grant rebuilds a view with what it has passed', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'wider');
    const { scoped, shop, rival, grant, pay } = world;
    const [own, passed] = [await pay(shop), await pay(rival)];
    await using one = payments(scoped, { applyState: () => assert.fail('the log is complete') });
    assert.deepEqual(await one.offsets(), [own.offset]);
    await grant({ read: [shop, rival] });
    const later = await pay(rival);
    assert.deepEqual(await one.offsets(), offsetsOf([own, passed, later]));
    assert.equal((await one.view.status()).lag, 0);
  });

  on('a view is rebuilt if its `callers` or `accountPrefixes` change, or if its role shows other fields', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'rebuilt');
    const { scoped, shop, rival, grant, pay, refund } = world;
    // The two callers have different names, so the prefix must select the same for both.
    await grant({ read: [`${shop}*`] });
    const [paid, other, own] = [await pay(shop), await pay(rival), await refund()];
    const store = memoryStore<number>();
    let builds = 0;
    const steps = [
      [ledger, { callers: ['rebuilt'] }, [own], 1],
      [ledger, { accountPrefixes: [shop] }, [paid, own], 2],
      [scoped, { accountPrefixes: [shop] }, [paid, own], 3],
      [scoped, { accountPrefixes: [shop, shop] }, [paid, own], 3],
      [ledger, { accountPrefixes: [shop] }, [paid, own], 4],
      [ledger, { accountPrefixes: ['rebuilt/shops:'] }, [paid, other, own], 5],
    ] as const;
    for (const [client, filter, expected, expectedBuilds] of steps) {
      await using one = payments(client, { store, ...filter, clear: () => void builds++ });
      assert.deepEqual([await one.offsets(), builds], [offsetsOf(expected), expectedBuilds]);
    }
  });
}

function optionTests(on: On): void {
  on('`callers` and `accountPrefixes` are further conditions, and apply before a payload is read', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'select');
    const { scoped, bank, shop, rival, pay, read } = world;
    const types = { 'select.v1': z.object({ id: z.number() }) };
    await using typed = await Ledgerline.connect(url, { types });
    const invalid = await pay(shop, { type: 'select.v1', data: 'not JSON' });
    const other = await pay(rival);
    const own = await scoped
      .accounts()
      .transfer({ key: 'select:1', type: 'select.v1', data: '{"id":7}', from: shop, to: bank, amount: 1n });
    assert.deepEqual(offsetsOf(await read(ledger, { accountPrefixes: ['select/shops:'] })), offsetsOf([invalid, other, own]));
    assert.deepEqual(offsetsOf(await read(ledger, { accountPrefixes: ['select/shops:'], callers: ['select', 'x'] })), [own.offset]);
    assert.deepEqual(await read(ledger, { accountPrefixes: [rival], callers: ['select'] }), []);
    const ids: number[] = [];
    const options = { name: 'select', store: memoryStore(), attempts: 1, callers: ['select'], accountPrefixes: ['select/'] };
    await using _ = typed.consume({ ...options, types: ['select.v1'], handle: ({ payload }) => ids.push(payload.id) });
    await until(() => ids.length > 0);
    assert.deepEqual(ids, [7]);
  });

  on('with `declined`, a decline matches by its attempted leg and tags, and reaches a handler', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'declined');
    const { admin, scoped, bank, shop, pay, refund, read } = world;
    const { offset = 0 } = await failureOf(refund(9n));
    await assert.rejects(admin.transfer({ key: 'foreign/declined', from: shop, to: bank, amount: 9n }), { code: 'DECLINED' });
    await scoped.resolve('declined:void', { partition: 1 });
    const paid = await pay(shop);
    const reason = { reason: 'INSUFFICIENT_FUNDS', leg: 0, account: shop };
    assert.deepEqual((await read(scoped))[0]?.declined, reason);
    for (const filter of [{ accounts: [shop] }, { accountPrefixes: [shop] }, { tags: { a: 'b' } }]) {
      assert.ok(!offsetsOf(await read(scoped, filter)).includes(offset));
      const [first] = await read(scoped, { ...filter, declined: true });
      assert.deepEqual([first?.offset, first?.declined], [offset, { ...reason, from: shop, to: bank, amount: 9n }]);
      assert.match(JSON.stringify(first), /"amount":"9"/);
    }
    for (const [client, options, declines] of [
      [scoped, {}, []],
      [scoped, { declined: true }, [offset]],
      [ledger, { declined: true, accounts: [shop] }, [offset, offset + 1]],
    ] as const) {
      await using one = recording(client, options);
      assert.deepEqual(offsetsOf((await one.upTo(paid)).filter(({ isVoid }) => isVoid)), declines);
      for (const call of one.calls) if (call.isVoid) assert.equal(call.idempotencyKey, byPosition(call));
    }
  });

  on('with `assets`, a transaction has the assets of its own visible legs and holds', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'assets');
    const { admin, scoped, bank, shop, rival, read } = world;
    await admin.transfer({ key: 'split/assets', legs: [shop, rival].map((to) => ({ from: bank, to, amount: 1n })) });
    await admin.hold({ key: 'hold/assets', from: bank, to: shop, amount: 1n });
    await admin.update({ key: 'update/assets', id: shop, max: 100n });
    const visible = { [bank]: 'EUR/2', [shop]: 'EUR/2' };
    const assetsFor = async (client: Ledgerline) => (await read(client, { assets: true })).map(({ assets }) => assets);
    assert.deepEqual(await assetsFor(scoped), [visible, visible, {}]);
    assert.deepEqual(await assetsFor(ledger), [{ ...visible, [rival]: 'EUR/2' }, visible, {}]);
  });
}
