// Random histories on real nodes: a scoped tail depends on no hidden value, and the index of grants skips nothing that
// a grant shows.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as sdk from '@ledgerline/client/internal';
import { Random } from '../../../../cmd/shared/random.ts';
import { Grant } from '../../../../consensus/accounts/grant.ts';
import { GrantIndex } from '../../../../consensus/node/accounts/grant-index.ts';
import { visibleTransaction } from '../../../../consensus/node/accounts/scoped-reads.ts';
import { batchRows } from '../../../../consensus/vocabulary/batch.ts';
import { postedOf } from '../../../../consensus/vocabulary/posted.ts';
import { ScopedSelection } from '../../../../rpc/clients/scoped-selection.ts';
import { withAssets } from '../../../../rpc/clients/tail-selection.ts';
import { encodeTailMessage } from '../../../../rpc/protocol/tail-codec.ts';
import { worldOf } from '../../../support/account-cluster.ts';
import { openUnlimited } from '../../../support/account-journal.ts';
import { runsOf, sized } from '../../../support/property-runs.ts';
import { offsetsOf } from '../../../support/scoped-streams.ts';

const HIDDEN_ACCOUNTS = ['c', 'dormant', 'late'];
const CALLERS = ['ann', 'zoë'];
const WORDS = ['one', 'twö'];

async function writersOf(t: TestContext) {
  const world = await worldOf(t);
  const writers = [];
  for (const name of CALLERS) writers.push(await world.connectLedger([world.leader], undefined, { name, role: 'admin' }));
  const partition = world.cluster.partition(world.leader);
  const entries = () => world.run(partition.readApplied({ fromOffset: 1, bytesMax: 2 ** 30 }));
  return { ...world, writers, partition, entries };
}

function ignoreDecline(error: { readonly code?: string }): void {
  if (error.code !== 'DECLINED') throw error;
}

/** `shown` draws what the shop may see, and `hidden` everything else. Each transaction has its own entry. */
async function historyOf(t: TestContext, { shown, hidden }: Record<'shown' | 'hidden', Random>) {
  const world = await writersOf(t);
  const { run, accounts, writers } = world;
  await run(accounts.grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['b'], readTags: ['order'], readKeys: ['pay:'] }));
  const hiddenLeg = () => ({ from: 'a', to: hidden.pick(HIDDEN_ACCOUNTS), amount: BigInt(hidden.integer(1, 999)) });
  for (let step = 0; step < 60; step++) {
    const ledger = hidden.pick(writers);
    const key = `${hidden.pick(WORDS)}:${step}`;
    const leg = { from: 'a', to: 'b', amount: BigInt(shown.integer(1, 999)) };
    const tags = { order: shown.pick(WORDS), secret: hidden.pick(WORDS) };
    const legs = hidden.shuffle([leg, ...Array.from({ length: hidden.integer(0, 2) }, hiddenLeg)]);
    const decide = (options: { key: string; tags: Record<string, string>; header?: number }, writer = ledger) =>
      writer.transact({ type: 'ordré.v1', ...options }, (decision) => {
        decision.put(hidden.pick(WORDS), hidden.pick(WORDS));
        decision.transfer(leg);
      });
    const invisible = [
      () => ledger.accounts().transfer({ key, ...hiddenLeg(), tags: { order: hidden.pick(WORDS) } }),
      () => ledger.accounts().transfer({ key, from: 'b', to: 'none', amount: 1n, tags }).catch(ignoreDecline),
      () => ledger.submit({ type: hidden.pick(WORDS), key, data: '' }),
    ];
    const writes: (() => Promise<unknown>)[] = [
      () => ledger.accounts().transfer({ key, legs, tags, data: hidden.pick(WORDS) }),
      () => ledger.accounts().hold({ key, ...leg, tags }),
      () => decide({ key, tags, header: hidden.integer(1, 2) }),
      () => decide({ key: `pay:${step}`, tags: { order: tags.order } }, writers[0]),
      () => accounts.transfer({ key: `shop:${step}`, ...leg, to: shown.pick(['c', 'none']) }).catch(ignoreDecline),
      hidden.pick<() => Promise<unknown>>(invisible),
    ];
    await run(shown.pick(writes)());
  }
  return { partition: world.partition, run, entries: await world.entries() };
}

function someFilter(random: Random): sdk.WireFilter {
  const some = <T>(values: readonly T[]): T[] => (random.chance(0.2) ? [random.pick(values)] : []);
  return {
    types: some(['ordré.v1', 'ledgerline.account.transfer', 'ledgerline.void', ...WORDS]),
    headers: some([0, 1, 2]),
    lockPrefixes: some(WORDS).map((word) => Buffer.from(word)),
    accounts: some(['b']),
    accountPrefixes: some(['a', 'c', 'd', 'la', 'no']),
    callers: some(CALLERS),
    tags: sdk.encodeTags(some(['order', 'secret']).map((name) => ({ name, value: sdk.byteStringOf(random.pick(WORDS)) }))),
    declined: random.chance(0.5),
  };
}

for (let seed = 1; seed <= runsOf(2); seed++) {
  test(`histories that differ only in hidden values give the same bytes under every filter, seed ${seed}`, async (t) => {
    const histories = [];
    for (const variant of ['one', 'other'])
      histories.push(await historyOf(t, { shown: new Random(seed), hidden: new Random(seed).fork(variant) }));
    const random = new Random(seed).fork('filters');
    const sizes = new Set<number>();
    for (let round = 0; round < sized({ quick: 60, full: 200 }); round++) {
      const filter = round === 0 ? undefined : someFilter(random);
      const messages: Buffer[] = [];
      for (const { partition, run, entries } of histories) {
        const selection = await run(ScopedSelection.open(partition, 'shop', { filter, toOffset: undefined }));
        assert.ok(selection instanceof ScopedSelection);
        const selected = selection.select(entries);
        assert.ok(!('code' in selected));
        const completed = withAssets([...selected, ...selection.takeUnreported()], partition);
        assert.ok(!('code' in completed));
        // When an entry commits depends on the real time that its request took.
        const batches = completed.map((batch) => ({ ...batch, timestamp: 0 }));
        messages.push(encodeTailMessage({ hello: undefined, partition: 1, appliedOffset: 0, leader: undefined, batches }));
        sizes.add(offsetsOf(batches).length);
      }
      assert.deepEqual(messages[0], messages[1], JSON.stringify(filter));
    }
    assert.ok(sizes.size > 5 && Math.max(...sizes) > 30, 'the filters select many different parts');
  });

  test(`the candidates of random grants include every transaction that they show, seed ${seed}`, async (t) => {
    const { cluster, run, accounts, writers, entries: entriesOf } = await writersOf(t);
    const random = new Random(seed);
    const word = (min: number) => Array.from({ length: random.integer(min, 3) }, () => random.pick(['x', 'y', 'é'])).join('');
    const ids = [...new Set(Array.from({ length: 20 }, () => word(1)))];
    await run(openUnlimited(accounts, ids));
    const write = (number: number): Promise<unknown> => {
      const ledger = random.pick(writers);
      const key = `${word(0)}${number}`;
      const [from = '', to = '', third = ''] = random.shuffle(ids);
      const leg = { from, to, amount: 1n };
      const writes: (() => Promise<unknown>)[] = [
        () => ledger.accounts().transfer({ key, ...leg }),
        () => ledger.accounts().transfer({ key, type: '支払.v1', legs: [leg, { ...leg, to: third }], tags: { order: key }, data: key }),
        () =>
          ledger
            .accounts()
            .transfer({ key, ...leg, to: 'none' })
            .catch(ignoreDecline),
        () => ledger.accounts().hold({ key, ...leg, expiresInMs: 1_000 }),
        () => ledger.accounts().open({ id: key, asset: 'EUR/2' }),
        () => ledger.submit({ type: 'note.v1', key, data: '' }),
      ];
      return random.pick(writes)();
    };
    for (let wave = 0; wave < 8; wave++) await run(Promise.all(Array.from({ length: 30 }, (_, at) => write(30 * wave + at))));
    await cluster.time.pass(3_000);
    const entries = await entriesOf();
    const some = (make: () => string) => Array.from({ length: random.integer(0, 2) }, () => sdk.byteStringOf(make()));
    const grants = new Map<string, Grant>();
    const index = new GrantIndex({ after: () => () => undefined }, (grant) => grants.get(grant.fields.name) === grant);
    const seen = { types: new Set<string>(), visible: 0, candidates: 0 };
    for (let round = 0; round < sized({ quick: 30, full: 150 }); round++) {
      const name = sdk.byteStringOf(random.pick([...CALLERS, 'x', 'y', 'xy']));
      if (!grants.has(name) || random.chance(0.6)) {
        const read = some(() => (random.chance(0.5) ? word(1) : `${word(random.chance(0.1) ? 0 : 2)}*`));
        const rights = { read, debit: [], credit: [], manage: [], force: [], readTags: [], reverseKeys: [], holdsMax: undefined };
        grants.set(name, new Grant({ name, keyPrefix: sdk.byteStringOf(word(0)), readKeys: some(() => word(2)), ...rights }));
      }
      const grant = grants.get(name) ?? assert.fail();
      for (const entry of entries) {
        const candidates = index.candidates(grant, entry);
        const visible = batchRows(entry.payload, entry.count)
          .map((row, position) => ({ position, row }))
          .filter(({ row }) => row.hasEffects && visibleTransaction(grant, postedOf(row)) !== undefined);
        const comparable = ({ position, row }: (typeof visible)[number]) => [position, row.transaction];
        const shown = candidates.filter(({ row }) => visibleTransaction(grant, postedOf(row)) !== undefined);
        assert.deepEqual(shown.map(comparable), visible.map(comparable), JSON.stringify(grant.fields));
        for (const { row } of visible) seen.types.add(postedOf(row).label().type);
        seen.visible += visible.length;
        seen.candidates += candidates.length;
      }
    }
    assert.equal(seen.types.size, 6, [...seen.types].join());
    assert.ok(seen.candidates < 1.2 * seen.visible, 'the index skips most hidden transactions');
  });
}

test('a range that a narrower grant has skipped is reported under that grant', async (t) => {
  const { run, accounts, partition, entries } = await writersOf(t);
  const grant = (key: string, id: string) => run(accounts.grant({ key, name: 'shop', read: [id] }));
  let { offset: scanned } = await grant('first', 'b');
  const selection = await run(ScopedSelection.open(partition, 'shop', { filter: undefined, toOffset: undefined }));
  assert.ok(selection instanceof ScopedSelection);
  const payAndScan = async (key: string) => {
    const { offset } = await run(accounts.transfer({ key, from: 'a', to: 'b', amount: 1n }));
    const batches = selection.select((await entries()).filter(({ firstOffset }) => firstOffset > scanned));
    assert.ok(!('kind' in batches));
    scanned = offset;
    return batches.map(({ firstOffset, scope }) => [firstOffset, scope?.rights?.grant?.read.join()]);
  };
  await payAndScan('visible');
  await grant('narrowed', 'c');
  assert.deepEqual(await payAndScan('hidden'), []);
  const hidden = scanned;
  await grant('restored', 'b');
  assert.deepEqual(await payAndScan('visible again'), [
    [hidden, 'c'],
    [scanned, 'b'],
  ]);
});
