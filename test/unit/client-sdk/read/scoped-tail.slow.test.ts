// A scoped tail shows what `accounts.transactions()` shows. test/conformance/follow-suite.ts has a case for each rule.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AccountTransaction, type CommittedTransaction, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { compareRights, type ReadRights, rightsOf } from '@ledgerline/client/internal';
import { memoryStore } from '@ledgerline/client/memory';
import type { MemoryLedger } from '@ledgerline/client/testing';
import { UNCHECKED_FILTER } from '#client-sdk/dist/src/read/literal-names.js';
import { Random } from '../../../../cmd/shared/random.ts';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';
import { listOf } from '../../../support/account-history.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { until } from '../../../support/until.ts';

const ACCOUNTS = ['bank', 'shops:1', 'shops:10', 'shops:2', 'users:a', 'users:zoë'];
const PREFIXES = ['shop:', 'shop:x', 'pay:', 'zoë:'];
const TAGS = ['order', 'card', 'größe'];
const COMMON = [
  ...['offset', 'timestamp', 'type', 'tags', 'caller', 'via', 'effectiveAt', 'changed', 'reverses', 'forcedLegs', 'closedBefore'],
  ...['legs', 'assets', 'declined'],
];

const connectAs = ({ url }: MemoryLedger, name: string) => Ledgerline.connect(url, { onBehalfOf: { name, role: 'scoped' } });

/** Writes through an admin and through the caller `café`. Declines and refusals are part of the history. */
async function writeHistory(testing: MemoryLedger, scoped: Ledgerline, random: Random): Promise<void> {
  const { ledger, clock } = testing;
  await ledger.accounts().open(ACCOUNTS.map((id) => ({ id, asset: 'EUR/2', min: id === 'bank' ? null : 0n })));
  const all = ['*'];
  await ledger.accounts().grant({ key: 'all', name: 'café', keyPrefix: 'shop:', debit: all, credit: all, read: all, manage: all });
  const [payments, holds] = [['pay:none'], ['pay:none']];
  const write = (step: number): Promise<unknown> => {
    const key = `${random.pick(PREFIXES)}${step}`;
    const client = key.startsWith('shop:') && random.chance(0.7) ? scoped : ledger;
    const accounts = client.accounts();
    const leg = () => {
      const [from = '', to = ''] = random.shuffle([...ACCOUNTS]);
      return { from: to !== 'bank' && random.chance(0.5) ? 'bank' : from, to, amount: BigInt(random.integer(1, 20)) };
    };
    const tags = Object.fromEntries(TAGS.filter(() => random.chance(0.4)).map((name) => [name, `€${random.integer(1, 3)}`]));
    return random.pick<() => Promise<unknown>>([
      () => accounts.transfer({ key, tags, ...leg() }).then(() => payments.push(key)),
      () => accounts.transfer({ key, tags, type: 'überweisung.v1', data: key, legs: [leg(), leg()] }).then(() => payments.push(key)),
      () => accounts.hold({ key, tags, ...leg(), expiresInMs: random.integer(1, 30) * 1_000 }).then(() => holds.push(key)),
      () => accounts.capture({ key, hold: random.pick(holds) }),
      () => accounts.release({ key, hold: random.pick(holds) }),
      () => accounts.reverse({ key, of: random.pick(payments) }),
      () => accounts.update({ key, id: random.pick(ACCOUNTS), metadata: { étape: `№${step}` } }),
      () => accounts.open({ id: `shops:new-${step}`, asset: '₹/2' }),
      () => client.resolve(key),
      () => ledger.submit({ key, type: 'nöte.v1', deltas: [{ put: key, value: key }] }),
      () => ledger.transact({ key, type: '振込💶.v1', tags }, (decision) => void decision.put(key, key).transfer(leg())),
      () => clock.advance(5_000),
    ])();
  };
  const ignoreRefusal = (error: unknown) =>
    assert.ok(LedgerlineError.is(error) && ['DECLINED', 'FORBIDDEN'].includes(error.code), `${error}`);
  // Concurrent writes share an entry.
  for (let step = 0; step < 90; step += 3) await Promise.all([0, 1, 2].map((at) => write(step + at).catch(ignoreRefusal)));
}

/** A field that is absent stays absent. */
function commonFields(transaction: CommittedTransaction | AccountTransaction): object {
  const { key, data, holds = [], balances = {} } = transaction;
  const named = Object.entries(transaction).filter(([name]) => COMMON.includes(name));
  const cursor = 'cursor' in transaction ? transaction.cursor : transaction.place;
  return { ...Object.fromEntries(named), cursor, key: key?.toString(), data: data && Buffer.from(data), holds, balances: { ...balances } };
}

for (let seed = 1; seed <= runsOf(4); seed++) {
  test(`for random grants, a tail equals \`transactions()\` in their common fields: seed ${seed}`, async () => {
    const random = new Random(seed);
    const some = (list: readonly string[], probability: number) => list.filter(() => random.chance(probability));
    await using testing = await memoryLedger({ seed, startTime: 1e12 });
    await using scoped = await connectAs(testing, 'café');
    await writeHistory(testing, scoped, random);
    const kinds = new Set<string>();
    for (let round = 0; round < 12; round++) {
      const grant = {
        name: 'café',
        keyPrefix: random.pick(['', 'shop:', ...PREFIXES]),
        read: some([...ACCOUNTS, 'shops:*', 'shops:1*', 'users:*'], 0.2),
        readTags: some(TAGS, 0.4),
        readKeys: some(PREFIXES, 0.2),
      };
      const { offset: to } = await testing.ledger.accounts().grant({ key: `grant-${round}`, ...grant });
      const searched = await listOf(scoped.accounts().transactions({ declined: true }));
      const tailed = await listOf(scoped.tail({ to, declined: true, assets: true }));
      assert.deepEqual(tailed.map(commonFields), searched.map(commonFields), JSON.stringify(grant));
      for (const { key, declined, tags } of tailed) kinds.add(declined ? 'declined' : key ? 'keyed' : tags ? 'tagged' : 'bare');
    }
    assert.deepEqual([...kinds].sort(), ['bare', 'declined', 'keyed', 'tagged']);
  });
}

test('what a filter loses between two random grants is reported by their comparison', async () => {
  const random = new Random(1);
  const some = (list: readonly string[]) => list.filter(() => random.chance(0.4));
  await using testing = await memoryLedger({ seed: 1, startTime: 1e12 });
  await using scoped = await connectAs(testing, 'café');
  await writeHistory(testing, scoped, random);
  const to = await testing.ledger.committedOffset();
  const accounts = ['shops:1'];
  const filters = [
    {},
    { accounts },
    { accounts, declined: true },
    { accountPrefixes: ['shops:'] },
    { tags: { order: '€1' } },
    { callers: ['café'] },
  ];
  for (const [at, filter] of filters.entries()) {
    const reads: { readonly rights: ReadRights; readonly delivered: Map<number, object> }[] = [];
    for (let round = 0; round < 8; round++) {
      const fields = { read: [...accounts, ...some(['shops:*', 'bank'])], readTags: some(['order']), readKeys: some(['pay:']) };
      await testing.ledger.accounts().grant({ key: `${at}-${round}`, name: 'café', keyPrefix: random.pick(['', 'shop:']), ...fields });
      const options = { to, ...filter, [UNCHECKED_FILTER]: true };
      const pages = await listOf((round === 0 ? testing.ledger : scoped).tail(options).pages());
      const delivered = new Map(pages.flatMap((page) => page.transactions).map((one) => [one.offset, commonFields(one)]));
      reads.push({ rights: pages.map(rightsOf)[0] ?? assert.fail(), delivered });
    }
    for (const [before, after] of reads.flatMap((one) => reads.map((other) => [one, other] as const))) {
      const { selection, summary } = compareRights(before.rights, after.rights, filter);
      const isLost = [...before.delivered.keys()].some((offset) => !after.delivered.has(offset));
      assert.ok(selection.narrowed || !isLost, JSON.stringify([filter, summary]));
      if (summary === '') assert.deepEqual(before.delivered, after.delivered);
    }
  }
});

test('in another cluster with the same history, a scoped view and consumer stop with OTHER_HISTORY', async () => {
  const [ofView, ofConsumer] = [memoryStore<number>(), memoryStore()];
  for (const isFirst of [true, false]) {
    await using testing = await memoryLedger({ startTime: 1e12 });
    await testing.ledger.accounts().grant({ key: 'grant', name: 'café', keyPrefix: 'shop:', read: ['shop'] });
    await testing.ledger.accounts().open({ id: 'shop', asset: 'EUR/2' });
    await using scoped = await connectAs(testing, 'café');
    let calls = 0;
    await using view = scoped.view({ name: 'shop', store: ofView, clear() {}, apply: ({ offset }, db) => void db.set('last', offset) });
    await using consumer = scoped.consume({ name: 'shop', store: ofConsumer, handle: () => calls++ });
    const read = () => view.read((db) => db.get('last'));
    if (isFirst) await until(() => calls === 1);
    else {
      for (const call of [read, () => consumer.ended]) await assert.rejects(call, { code: 'OTHER_HISTORY' });
      await view.rebuild();
    }
    assert.equal(await read(), 2);
  }
});

test('an idempotency key that is built from a hidden one is refused', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.grant({ key: 'grant', name: 'café', keyPrefix: 'shop:', read: ['shop'] });
  const { offset } = await accounts.open({ id: 'shop', asset: 'EUR/2' });
  await using scoped = await connectAs(testing, 'café');
  const { key } = (await scoped.get(offset)) ?? assert.fail();
  await assert.rejects(testing.ledger.submit({ key: `reward:${key}`, type: 'reward.v1', data: '' }), {
    message: /'reward:undefined' was built from an absent value/,
  });
});

test('invalid conditions and switches are rejected by name', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const consumer = { name: 'a', store: memoryStore(), handle() {} };
  const view = { name: 'a', store: memoryStore(), clear() {}, apply() {} };
  const wrong = {
    callers: [[], 'cards', [''], [7], ['x'.repeat(65)], Array(257).fill('a')],
    accountPrefixes: [[], 'shops:', [''], ['shops:*'], ['\ud800'], ['x'.repeat(257)]],
    declined: ['true', 1, null],
    assets: ['true', 1, null],
  };
  for (const [name, values] of Object.entries(wrong)) {
    for (const value of values) {
      const rejected = { code: 'INVALID', message: new RegExp(name) };
      assert.throws(() => ledger.tail({ [name]: value }), rejected);
      assert.throws(() => ledger.consume({ ...consumer, [name]: value }), rejected);
      assert.throws(() => ledger.view({ ...view, [name]: value }), rejected);
    }
  }
  const longest = { callers: ['x'.repeat(64)], accountPrefixes: ['x'.repeat(256)], declined: false, assets: false };
  assert.deepEqual(await listOf(ledger.tail({ ...longest, to: (await ledger.submit({ type: 'a', data: '' })).offset })), []);
  assert.throws(() => ledger.consume({ ...consumer, declined: true, types: ['order.v1'] }), { message: /ledgerline\.void/ });
});

test('the type of a foreign transaction arrives unchanged in a tail, a filter, a search and a statement', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.grant({ key: 'grant', name: 'café', read: ['shop'] });
  await using scoped = await connectAs(testing, 'café');
  for (const type of ['überweisung.v1', 'Ã©', '振込', '💶'.repeat(16), '\ufeff%41']) {
    const { offset } = await accounts.transfer({ key: type, type, from: 'bank', to: 'shop', amount: 1n });
    const found = [
      ...(await listOf(scoped.tail({ from: offset, to: offset }))),
      ...(await listOf(scoped.tail({ to: offset, types: [type] }))),
      ...(await listOf(scoped.accounts().transactions({ since: offset }))),
      ...(await listOf(scoped.accounts().statement('shop', { since: offset }))),
    ];
    assert.deepEqual(
      found.map((one) => one.type),
      Array(4).fill(type),
    );
  }
});
