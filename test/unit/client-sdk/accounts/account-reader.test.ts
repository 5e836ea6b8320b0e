// `get`, `list`, `holds` and `totals` through the SDK, against a real node in memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Accounts } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../../../cmd/shared/random.ts';
import { collect, openUnlimited } from '../../../support/account-journal.ts';
import { sized } from '../../../support/property-runs.ts';

const byBytes = (left: string, right: string): number => Buffer.compare(Buffer.from(left), Buffer.from(right));

async function openShop(accounts: Accounts): Promise<void> {
  await accounts.open([
    { id: 'bank', asset: 'EUR/2', min: null },
    { id: 'users:zoë', asset: 'EUR/2', min: -100n, max: 2n ** 100n, metadata: { name: 'Zoë', tags: [1] } },
    { id: 'shop', asset: 'EUR/2' },
  ]);
  await accounts.transfer({ key: 'deposit', from: 'bank', to: 'users:zoë', amount: 5_000n });
  await accounts.transfer({ key: 'invoice', from: 'users:zoë', to: 'shop', amount: 1_200n });
}

test('get returns the counters, limits, status and metadata at one offset', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  await openShop(accounts);
  await accounts.hold({ key: 'out', from: 'users:zoë', to: 'shop', amount: 300n });
  await accounts.hold({ key: 'in', from: 'bank', to: 'users:zoë', amount: 7n });
  const { offset } = await accounts.update({ key: 'freeze', id: 'users:zoë', status: 'frozen' });

  const zoe = await accounts.get('users:zoë');
  const counters = { balance: 3_800n, available: 3_500n, debits: 1_200n, credits: 5_000n, heldDebits: 300n, heldCredits: 7n };
  const settings = { min: -100n, max: 2n ** 100n, status: 'frozen', metadata: { name: 'Zoë', tags: [1] } };
  assert.deepEqual(zoe, { id: 'users:zoë', asset: 'EUR/2', ...counters, ...settings, offset });
  const [bank, unknown, again] = await accounts.get(['bank', 'nobody', 'users:zoë']);
  assert.deepEqual([bank?.balance, bank?.min, bank?.max, bank?.metadata, unknown, again], [-5_000n, null, null, {}, undefined, zoe]);
  assert.equal(await accounts.get('Bank'), undefined);
  assert.deepEqual(await accounts.get([]), []);
});

test('results are JSON with amounts as strings of digits', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  await openShop(accounts);
  await accounts.hold({ key: 'out', from: 'users:zoë', to: 'shop', amount: 300n });
  const results = {
    account: await accounts.get('bank'),
    past: await accounts.get('bank', { asOf: 2 }),
    list: await collect(accounts.list()),
    holds: await collect(accounts.holds('shop')),
    lines: await collect(accounts.statement('bank')),
    totals: await accounts.totals(),
  };
  const { account, past, list, holds, lines, totals } = JSON.parse(JSON.stringify(results));
  assert.deepEqual([account.balance, account.min, account.offset, past.balance], ['-5000', null, 4, '-5000']);
  assert.deepEqual([list[1].credits, holds[0].amount, lines[0].amount], ['1200', '300', '-5000']);
  assert.deepEqual(totals, { offset: 4, assets: { 'EUR/2': { debits: '6200', credits: '6200', balance: '0' } } });
});

test('an empty partition has no accounts, and a handle reads only its own partition', async () => {
  await using memory = await memoryLedger({ partitions: 2 });
  await openShop(memory.ledger.accounts({ partition: 2 }));
  const accounts = memory.ledger.accounts({ partition: 1 });
  assert.equal(await accounts.get('bank'), undefined);
  assert.equal(await accounts.get('bank', { asOf: new Date() }), undefined);
  assert.deepEqual(await accounts.totals(), { offset: 0, assets: {} });
  for (const items of [accounts.list(), accounts.holds('bank'), accounts.statement('bank')])
    assert.deepEqual(await collect<unknown>(items), []);
  const [line] = await collect(memory.ledger.accounts({ partition: 2 }).statement('bank'));
  assert.match(line?.place ?? '', /^p1-\w+-2-2-/);
  assert.throws(() => accounts.statement('bank', { after: line?.cursor }), { code: 'INVALID', message: /belongs to partition 2/ });
});

test('list orders by the bytes of the ids, and selects by prefix', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  // UTF-16 would put the emoji before U+FFFD.
  const odd = ['a', 'a\0', 'a:', 'B', '\ufffd', '😀', 'é', '__proto__', '\ufeffa', 'x'.repeat(256)];
  const ids = new Random(1).shuffle([...odd, ...Array.from({ length: sized({ quick: 600, full: 9_000 }) }, (_, at) => `users:${at}`)]);
  await openUnlimited(accounts, ids);
  const listed = async (prefix?: string) => (await collect(accounts.list({ prefix }))).map(({ id }) => id);
  ids.sort(byBytes);
  assert.deepEqual(await listed(), ids);
  for (const prefix of ['a', 'users:89', 'é', '😀', 'nobody'])
    assert.deepEqual(
      await listed(prefix),
      ids.filter((id) => id.startsWith(prefix)),
      prefix,
    );
});

test('totals sum by asset, beyond 128 bits, and a prefix selects the accounts', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const most = 2n ** 128n - 1n;
  await openShop(accounts);
  await openUnlimited(accounts, ['mint:1', 'mint:2', 'users:1', 'users:2'], '__proto__');
  await accounts.transfer({ key: 'one', from: 'mint:1', to: 'users:1', amount: most });
  const { offset } = await accounts.transfer({ key: 'two', from: 'mint:2', to: 'users:2', amount: most });
  const totalsOf = async (prefix?: string) => Object.entries((await accounts.totals({ prefix })).assets);
  assert.equal((await accounts.totals()).offset, offset);
  assert.deepEqual(await totalsOf(), [
    ['EUR/2', { debits: 6_200n, credits: 6_200n, balance: 0n }],
    ['__proto__', { debits: 2n * most, credits: 2n * most, balance: 0n }],
  ]);
  assert.deepEqual(await totalsOf('users:'), [
    ['EUR/2', { debits: 1_200n, credits: 5_000n, balance: 3_800n }],
    ['__proto__', { debits: 0n, credits: 2n * most, balance: 2n * most }],
  ]);
  assert.deepEqual(await totalsOf('nobody'), []);
});

test('holds lists the open holds from and to an account, in the order of placing', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  await openShop(accounts);
  const placed = await accounts.hold({ key: 'z', from: 'users:zoë', to: 'shop', amount: 300n, expiresInMs: 3_600_000 });
  await accounts.hold({ key: 'released', from: 'users:zoë', to: 'shop', amount: 1n });
  await accounts.hold({ key: 'a', id: 'hóld', from: 'bank', to: 'users:zoë', amount: 7n });
  await accounts.release({ key: 'release', hold: 'released' });
  const { offset } = await accounts.capture({ key: 'part', hold: 'z', amount: 100n, keepRest: true });
  assert.deepEqual(await collect(accounts.holds('users:zoë')), [
    {
      id: 'z',
      from: 'users:zoë',
      to: 'shop',
      amount: 200n,
      expiresAt: placed.holds?.[0]?.expiresAt,
      cursor: `h1-1-4-eg~${memory.ledger.cluster.slice(0, 16)}`,
      offset,
    },
    {
      id: 'hóld',
      from: 'bank',
      to: 'users:zoë',
      amount: 7n,
      expiresAt: undefined,
      cursor: `h1-1-6-aMOzbGQ~${memory.ledger.cluster.slice(0, 16)}`,
      offset,
    },
  ]);

  const many = Array.from({ length: 1_300 }, (_, at) => accounts.hold({ key: `h${at}`, from: 'bank', to: 'shop', amount: 1n }));
  const order = (await Promise.all(many)).sort((left, right) => left.offset - right.offset).map(({ holds }) => holds?.[0]?.id);
  const ofShop = await collect(accounts.holds('shop'));
  assert.deepEqual(
    ofShop.map(({ id }) => id),
    ['z', ...order],
  );
});

test('many short scans run at once, and abandoned listings do not block later ones', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  await openUnlimited(
    accounts,
    Array.from({ length: 600 }, (_, at) => `a${at}`),
  );
  const totals = await Promise.all(Array.from({ length: 50 }, () => accounts.totals()));
  assert.deepEqual(new Set(totals.map(({ offset }) => offset)), new Set([1]));
  for (let count = 0; count < 20; count++) for await (const _ of accounts.list()) break;
  const lists = await Promise.all(Array.from({ length: 20 }, () => collect(accounts.list())));
  assert.deepEqual(new Set(lists.map(({ length }) => length)), new Set([600]));
});

test('an aborted signal ends a read, also between the items of a page', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  await openShop(accounts);
  await assert.rejects(accounts.get('bank', { signal: AbortSignal.abort() }), { code: 'ABORTED' });
  await assert.rejects(accounts.totals({ signal: AbortSignal.abort() }), { code: 'ABORTED' });
  for (const read of [
    (signal: AbortSignal) => accounts.list({ signal }),
    (signal: AbortSignal) => accounts.statement('users:zoë', { signal }),
  ]) {
    const controller = new AbortController();
    const iterator = read(controller.signal)[Symbol.asyncIterator]();
    await iterator.next();
    controller.abort();
    await assert.rejects(iterator.next(), { code: 'ABORTED' });
  }
});

test('malformed arguments are INVALID', async () => {
  await using memory = await memoryLedger();
  await openShop(memory.ledger.accounts());
  const accounts = memory.ledger.accounts();
  const cases: [keyof Accounts, unknown[], RegExp][] = [
    ['get', [], /expected a string/],
    ['get', [''], /1 to 256 bytes/],
    ['get', ['é'.repeat(129)], /has 258/],
    ['get', ['\ud800'], /well-formed/],
    ['get', [['bank', 7]], /expected a string/],
    ['get', [Array(100_001).fill('a')], /use `list`/],
    ['get', ['bank', { asOf: '2026-01-01' }], /an offset or a valid Date/],
    ['get', ['bank', { asOf: new Date(Number.NaN) }], /valid Date/],
    ['get', ['bank', { asOf: -1 }], /asOf/],
    ['get', ['bank', { asOf: 4 }], /the log ends at offset 3/],
    ['get', ['bank', { partition: 2 }], /accounts\({ partition: 2 }\)/],
    ['list', ['users:'], /expected an object/],
    ['totals', [{ prefix: 1 }], /prefix/],
    ['list', [{ after: 7 }], /after: expected a string/],
    ['list', [{ limit: 1.5 }], /limit/],
    ['holds', [null], /expected a string/],
    ['holds', ['bank', { limit: -1 }], /limit/],
    ['holds', ['bank', { after: 's1-1-2-0' }], /`cursor` of a hold/],
    ['holds', ['bank', { after: 'h1-2-2-eg' }], /belongs to partition 2/],
    ['holds', ['bank', { after: 'h1-1-4-eg' }], /another cluster or history/],
    ['tree', [{ delimiters: '' }], /1 to 8 ASCII/],
    ['tree', [{ delimiters: '123456789' }], /1 to 8 ASCII/],
    ['tree', [{ delimiters: '→' }], /1 to 8 ASCII/],
    ['tree', [{ delimiters: [':'] }], /1 to 8 ASCII/],
    ['tree', [{ limit: 0 }], /limit/],
    ['tree', [{ limit: 1_001 }], /at most 1000/],
    ['tree', [{ after: 'a'.repeat(257) }], /after has 257 bytes/],
    ['statement', ['bank', { limit: -1 }], /limit/],
    ['statement', ['bank', { newestFirst: 'yes' }], /true or false/],
    ['statement', ['bank', { after: 2 }], /`cursor` of a statement line/],
    ['statement', ['bank', { after: 's1-1-9-0' }], /another cluster or history/],
    ['statement', ['bank', { from: 2 }], /Did you mean `since`/],
    ['statement', ['bank', { since: Date.now() }], /a time is a Date/],
    ['statement', ['bank', { until: 5 }], /the log ends at offset 3/],
  ];
  for (const [method, input, message] of cases) {
    const call = async (): Promise<unknown> => {
      const result = Reflect.apply(accounts[method] as () => unknown, accounts, input);
      return result instanceof Promise ? result : collect(result as AsyncIterable<unknown>);
    };
    await assert.rejects(call, { code: 'INVALID', message });
  }
});
