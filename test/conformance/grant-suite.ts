// The part of the ledger suite that covers grants, and what the client does for a scoped caller.
import assert from 'node:assert/strict';
import { type AccountHold, type Decision, Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { listOf } from '../support/account-history.ts';
import { failureOf } from '../support/sdk-world.ts';
import { grantReadTests } from './grant-read-suite.ts';

type On = (behaviour: string, run: (ledger: Ledgerline, underTest: { readonly url: string }) => Promise<void>) => void;

const FORBIDDEN = { code: 'FORBIDDEN', outcome: 'none', retryable: false };

/** The caller `name` may move money from a wallet with 100 to a shop, and may read only the wallet. */
async function setUp(ledger: Ledgerline, url: string, name: string) {
  const [bank, from, to] = [`${name}/bank`, `${name}/wallet`, `${name}/shop`];
  const admin = ledger.accounts();
  await admin.open([bank, from, to].map((id) => ({ id, asset: 'EUR/2', min: id === bank ? null : 0n })));
  await admin.transfer({ key: `deposit/${name}`, from: bank, to: from, amount: 100n, data: 'secret', tags: { name } });
  const rights = { debit: [from], credit: [to], read: [`${from}*`], manage: [`${from}-*`] };
  await admin.grant({ key: `grant/${name}`, name, keyPrefix: `${name}:`, ...rights });
  const scoped = await Ledgerline.connect(url, { onBehalfOf: { name, role: 'scoped' } });
  return { admin, scoped, accounts: scoped.accounts(), bank, from, to, rights, [Symbol.asyncDispose]: () => scoped.close() };
}

export function grantTests(on: On): void {
  writeTests(on);
  retryTests(on);
  readTests(on);
  grantReadTests(on);
  refusalTests(on);
}

function retryTests(on: On): void {
  on('the retry of a scoped `transact` returns the first result, whatever its function does now', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'transact');
    const { admin, scoped, accounts, bank, from, to } = world;
    const call = { key: 'transact:1', type: 'checkout.v1', request: { order: 1 } };
    const pay =
      (amount: bigint, payer = from) =>
      (decision: Decision) => {
        decision.transfer({ from: payer, to, amount });
        return `paid ${amount}`;
      };
    const { value, receipt } = await scoped.transact(call, pay(80n));
    const retries: ((decision: Decision) => unknown)[] = [
      ...[pay(80n), pay(20n), pay(1n, bank)],
      () => 'no funds',
      () => assert.fail('no funds'),
      () => accounts.get(bank),
      (decision) => decision.refuse('no funds'),
      (decision) => decision.text('state'),
      (decision) => void decision.put('state', 'failed'),
    ];
    for (const decide of retries) {
      const retry = await scoped.transact(call, decide);
      assert.deepEqual([retry.value, { ...retry.receipt }], [value, { ...receipt, duplicate: true }], String(decide));
      await assert.rejects(scoped.transact({ ...call, request: { order: 2 } }, decide), { code: 'KEY_REUSED', outcome: 'none' });
    }
    await assert.rejects(
      scoped.transact({ ...call, key: 'transact:2' }, () => 'no funds'),
      FORBIDDEN,
    );
    const declined = { ...call, key: 'transact:3' };
    for (const decide of [pay(80n), () => 'no funds']) await assert.rejects(scoped.transact(declined, decide), { code: 'DECLINED' });
    const ofWriter = { ...call, key: 'transact:4' };
    await ledger.transact(ofWriter, () => 'no funds');
    assert.equal((await scoped.transact(ofWriter, pay(1n))).value, 'no funds');
    await admin.revoke({ key: 'revoke/transact', name: 'transact' });
    for (const decide of retries)
      await assert.rejects(scoped.transact(call, decide), { ...FORBIDDEN, hint: /an earlier attempt may have committed/ });
    assert.equal((await admin.get(to))?.balance, 80n);
  });
}

function writeTests(on: On): void {
  on('a grant is listed until it is revoked, and then its caller can neither write nor read', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'révoked');
    const { admin, accounts, from, to, rights } = world;
    const listed = async () => (await admin.grants()).filter(({ name }) => name === 'révoked');
    assert.deepEqual(await listed(), [{ name: 'révoked', keyPrefix: 'révoked:', ...rights, force: [] }]);
    await assert.rejects(accounts.grants(), FORBIDDEN);
    await assert.rejects(accounts.revoke({ key: 'révoked:self', name: 'révoked' }), FORBIDDEN);
    await admin.revoke({ key: 'revoke', name: 'révoked' });
    assert.deepEqual(await listed(), []);
    await assert.rejects(accounts.transfer({ key: 'révoked:1', from, to, amount: 1n }), FORBIDDEN);
    await assert.rejects(accounts.get(from), FORBIDDEN);
    await assert.rejects(accounts.totals(), FORBIDDEN);
  });

  on('a receipt has only the readable balances, also if one is zero or the call is a retry', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'receipt');
    const { accounts, from, to } = world;
    for (const duplicate of [false, true]) {
      const receipt = await accounts.transfer({ key: 'receipt:1', from, to, amount: 100n });
      assert.deepEqual([receipt.duplicate, receipt.legs, receipt.balances], [duplicate, [{ from, to, amount: 100n }], { [from]: 0n }]);
    }
    assert.deepEqual((await accounts.transaction('receipt:1'))?.balances, { [from]: 0n });
    const { created, key, offset } = await accounts.open({ id: `${from}-2`, asset: 'EUR/2' });
    assert.deepEqual(created, [`${from}-2`]);
    assert.deepEqual(await world.scoped.resolve(key), { kind: 'committed', offset });
  });

  on('a scoped caller gets KEY_REUSED for another request, and a duplicate for a new version of its type', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'reused');
    const { accounts, from, to } = world;
    const payment = { key: 'reused:1', type: 'pay.v1', data: 'x', from, to, amount: 1n };
    const { offset } = await accounts.transfer(payment);
    const reused = { code: 'KEY_REUSED', outcome: 'none', offset, hint: /`accounts.transaction\(key\)`/ };
    for (const change of [{ amount: 2n }, { data: 'y' }, { type: 'pay.v2', amount: 2n }])
      await assert.rejects(accounts.transfer({ ...payment, ...change }), reused);
    const again = await accounts.transfer({ ...payment, type: 'pay.v2' });
    assert.deepEqual([again.offset, again.duplicate, again.balances], [offset, true, { [from]: 99n }]);
  });

  on('an item beyond the grant does not fail the other items of a list', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'list');
    const { accounts, bank, from, to } = world;
    const changes = [{ from: bank }, {}, { force: true }, { key: 'foreign' }, { tags: { a: 'b' } }, {}];
    const results = await accounts.transferMany(changes.map((change, at) => ({ key: `list:${at}`, from, to, amount: 1n, ...change })));
    assert.deepEqual(
      results.map((result) => result.ok || /`\w+`/.exec(result.error.message)?.[0]),
      ['`debit`', true, '`force`', '`keyPrefix`', true, true],
    );
  });
}

function readTests(on: On): void {
  on('a foreign transaction has no key, data, tags or foreign balance, and its cursor continues a search', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'search');
    const { admin, accounts, bank, from, to } = world;
    const { offset: paid } = await accounts.transfer({ key: 'search:1', from, to, amount: 1n });
    const { offset: refunded } = await admin.reverse({ key: 'refund/search', of: 'search:1' });
    await admin.reverse({ key: 'undo/search', of: 'deposit/search' });
    const all = await listOf(accounts.transactions());
    const [, deposit, own, refund, undo] = all;
    assert.ok(deposit && own && refund && undo);
    assert.deepEqual([deposit.legs, deposit.balances], [[{ from: bank, to: from, amount: 100n }], { [from]: 100n }]);
    assert.deepEqual([own.key, own.tags, own.reversedBy], ['search:1', {}, { offset: refunded }]);
    assert.deepEqual([refund.reverses, undo.reverses], [[{ key: 'search:1', offset: paid }], [{ offset: deposit.offset }]]);
    assert.deepEqual(await listOf(accounts.transactions({ after: deposit.cursor })), all.slice(2));
    await assert.rejects(listOf(admin.transactions({ after: deposit.cursor })), { code: 'OTHER_HISTORY' });
    const [first, ...rest] = await listOf(accounts.statement(from));
    assert.deepEqual(await listOf(accounts.statement(from, { after: first?.cursor })), rest);
    for (const foreign of [deposit, first ?? {}]) for (const name of ['key', 'data', 'tags', 'caller']) assert.ok(!(name in foreign), name);
    assert.equal(rest[0]?.key, 'search:1');
  });

  on('reports cover only the readable accounts', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'report');
    const { accounts, from, to } = world;
    assert.deepEqual(
      (await listOf(accounts.list())).map(({ id }) => id),
      [from],
    );
    assert.equal((await accounts.totals()).assets['EUR/2']?.balance, 100n);
    await assert.rejects(accounts.get(to), { ...FORBIDDEN, message: /the right `read`/, hint: /ledgerline grants check/ });
  });

  on('foreign holds have no id, and none is skipped if one ends between two pages', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'holds');
    const { admin, accounts, from, to } = world;
    const placing = ledger.begin({ type: 'holds.v1', key: 'place/holds' });
    for (const [at, id] of ['holds:own', 'holds/a', 'holds/b', 'holds/c'].entries()) placing.hold({ id, from, to, amount: at + 1 });
    await placing.commit();
    const holds: AccountHold[] = await listOf(accounts.holds(from, { limit: 2 }));
    await admin.release({ key: 'release/holds', hold: 'holds/a' });
    holds.push(...(await listOf(accounts.holds(from, { after: holds.at(-1)?.cursor }))));
    assert.deepEqual(
      holds.map((hold) => `${'id' in hold ? hold.id : 'hidden'} ${hold.amount}`),
      ['holds:own 1', 'hidden 2', 'hidden 3', 'hidden 4'],
    );
    const [released] = await listOf(accounts.transactions({ newestFirst: true, limit: 1 }));
    assert.deepEqual(released?.holds, [{ from, to, state: 'released', amount: 2n, expiresAt: undefined }]);
  });
}

function refusalTests(on: On): void {
  on('the calls that are closed to a scoped caller fail without a retry, and the client stays usable', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'closed');
    const { scoped, accounts, from } = world;
    const options = { deadlineMs: 600_000 };
    // The caller has no grant in partition 2, and offset 1 of partition 1 is hidden from it.
    await ledger.submit({ type: 'plain.v1', data: '', partition: 2 });
    await using view = scoped.view({ name: 'closed', store: memoryStore(), clear() {}, apply() {} });
    await using consumer = scoped.consume({ name: 'closed', store: memoryStore(), handle() {} });
    const calls = [
      () => scoped.submit({ type: 'plain.v1', key: 'closed:1', data: '' }, options),
      () => scoped.transact({ type: 'read.v1', key: 'closed:2', ...options }, (decision) => decision.text('a')),
      () => scoped.transact({ type: 'write.v1', key: 'closed:3', ...options }, (decision) => void decision.put('a', 'b')),
      () => scoped.state().get('a', options),
      () => scoped.get(1, options),
      () => listOf(scoped.tail({ partition: 2 })),
      () => listOf(scoped.tail({ partition: 2, data: false })),
      () => listOf(scoped.tail({ partition: 2, since: 0 })),
      () => listOf(scoped.entries(options)),
      () => scoped.snapshots().list(options),
      () => scoped.activity(options),
      () => view.read(() => undefined, options),
      () => consumer.ended,
      () => scoped.lookup('deposit/closed', options),
      () => scoped.resolve('foreign', { partition: 1, ...options }),
    ];
    for (const call of calls) await assert.rejects(call(), FORBIDDEN, String(call));
    assert.equal((await accounts.get(from))?.balance, 100n);
    assert.equal((await scoped.status()).partitions[0]?.committed, await scoped.committedOffset());
  });

  on('a key without a partition needs a grant in every partition to be resolved', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'bare');
    const { code, outcome, hint } = await failureOf(world.scoped.resolve('bare:1'));
    assert.deepEqual([code, outcome], ['FORBIDDEN', 'unknown']);
    assert.match(hint, /pass `partition`/);
    assert.deepEqual(await world.scoped.resolve('bare:1', { partition: 1 }), { kind: 'void' });
  });
}
