// The released clients and commands keep working in a partition with account transactions, and none of them sees a
// decline as a payment. Those that parse raw entries fail on transfer rows.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { type CommittedTransaction, Ledgerline, type SubmitReceipt, verifyReceipt } from '@ledgerline/client';
import type { MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { checkHistory, listOf, writeHistory } from '../../support/account-history.ts';
import { ALICE, BANK, checkFormat3History, SHOP, writeFormat3History } from '../../support/format-3-history.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { RELEASES_BEFORE_FORMAT_3, type Released, releasedVersion } from '../../support/released.ts';
import { runProgram } from '../../support/released-programs.ts';

const DECLINED = { named: 'late:declined' };
const ORDER = { type: 'order.v1', from: 'shared:bank', to: 'shared:shop', data: 'goods' };

const cleanups = new Cleanups();
let cluster: DevCluster;
let ledger: Ledgerline;
/** An ordinary transaction in one entry with a transfer before it, and a decline and a transfer after it. */
let shared: SubmitReceipt;

before(async () => {
  cluster = await startCluster(cleanups, { nodes: 1 });
  ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  await writeHistory(ledger, 'early');
  await ledger.snapshots().take();
  await writeHistory(ledger, 'late');
  const accounts = ledger.accounts();
  await accounts.open([
    { id: ORDER.from, asset: 'EUR/2', min: null },
    { id: ORDER.to, asset: 'EUR/2', max: 100n },
  ]);
  [, shared] = await Promise.all([
    accounts.transfer({ key: 'order-1', ...ORDER, amount: 1n }),
    ledger.submit({ type: 'note.v1', key: 'note', data: 'ordinary' }),
    assert.rejects(accounts.transfer({ key: 'order-2', ...ORDER, amount: 500n }), { code: 'DECLINED' }),
    accounts.transfer({ key: 'order-3', ...ORDER, amount: 2n }),
  ]);
  assert.equal((await ledger.get(shared.offset - 1))?.index, (await ledger.get(shared.offset + 2))?.index, 'they share an entry');
  const declined = ledger.transact({ type: 'order.v1', key: 'order-4', request: 'goods' }, (decision) => {
    decision.transfer({ from: ORDER.from, to: ORDER.to, amount: 500n }).put('orders/4', 'paid');
    return 'paid';
  });
  await assert.rejects(declined, { code: 'DECLINED' });
  await writeCardHistory();
  await writeFormat3History(ledger, cluster.url);
});
after(() => cleanups.run());

/** Commits each operation and option of conditions and of holds that change. */
async function writeCardHistory(): Promise<void> {
  const accounts = ledger.accounts();
  const [from, to, hold] = ['card:holder', 'card:shop', 'card:hold'];
  await accounts.open([
    { id: from, asset: 'EUR/2', min: -50n },
    { id: to, asset: 'EUR/2' },
  ]);
  await accounts.hold({ key: hold, from, to, amount: 80n, upTo: true, atLeast: 10n, expiresAt: new Date('2999-01-01T00:00Z') });
  await accounts.adjust({ key: 'card:less', hold, by: -20n });
  await accounts.capture({ key: 'card:tip', hold, amount: 35n, excess: 'checked' });
  await accounts.hold({ key: 'card:due', from, to, amount: 5n, expiresAt: new Date(0) });
  await accounts.capture({ key: 'card:late', hold: 'card:due', amount: 25n, excess: 'forced' });
  const check = (key: string, eq: bigint) => ledger.begin({ type: 'check.v1', key }).require({ account: to, balance: { eq } }).commit();
  await check('card:met', 60n);
  await assert.rejects(check('card:failed', 0n), { reason: 'CONDITION_FAILED' });
}

const text = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? '').toString();
const common = ({ offset, index, type, data, deltas, isVoid }: CommittedTransaction) => ({
  offset,
  index,
  type,
  data: text(data),
  deltas,
  isVoid,
});

async function succeeds(...words: string[]): Promise<string> {
  const { code, out, err } = await commandInProcess(words);
  assert.equal(code, 0, out + err);
  return out;
}

/** Runs `restore` for a new cluster of one node, and starts it with this version. */
async function restored(context: TestContext, restore: (config: string) => Promise<unknown>): Promise<Ledgerline> {
  const next = await DevCluster.prepare({ directory: await temporaryDirectory(cleanups), nodes: 1, partitions: 1, basePort: 0 });
  context.after(() => next.stop('SIGKILL'));
  await restore(next.configFile('n1'));
  next.startNode('n1');
  return Ledgerline.connect(next.url, { deadlineMs: READY_MS });
}

for (const commit of RELEASES_BEFORE_FORMAT_3) {
  const isFirst = commit === '5da6cc2';
  const hasAccounts = commit === '568f56a';

  describe(`the release ${commit}`, { skip: needs('the release history') }, () => {
    let released: Released;
    let old: Ledgerline;
    before(async () => {
      released = await releasedVersion(commit);
      old = await released.Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
    });
    after(() => old.close());
    const run = async (...words: string[]): Promise<string> => {
      const env = { PATH: process.env.PATH, LEDGERLINE_URL: cluster.url };
      return (await promisify(execFile)(process.execPath, [released.main, ...words], { env, timeout: READY_MS })).stdout;
    };

    test('submits, and reads the same log and status', async () => {
      const { offset: to } = await old.submit({ type: 'note.v1', key: commit, deltas: [{ put: commit, value: '1' }] });
      assert.deepEqual((await listOf(old.tail({ to }))).map(common), (await listOf(ledger.tail({ to }))).map(common));
      assert.equal(text((await old.get(shared.offset))?.data), 'ordinary');
      assert.equal(text((await old.state().get(commit)).value), '1');
      assert.equal((await old.status()).partitions[0]?.leader, 'n1');
      assert.equal((await run('tail', '--to', String(to), '-o', 'ndjson')).trim().split('\n').length, to);
    });

    test('sees a transfer as committed, and a decline as a void', async () => {
      assert.deepEqual(await old.resolve({ named: 'order-1' }), { kind: 'committed', offset: shared.offset - 1 });
      if (hasAccounts) return assert.equal((await old.resolve(DECLINED)).kind, 'void');
      assert.deepEqual(await old.lookup({ named: 'order-2' }), { kind: 'committed', offset: shared.offset + 1, isVoid: true });
      for (const key of [DECLINED, { named: 'order-2' }]) assert.deepEqual(await old.resolve(key), { kind: 'void' });
      const decline = await old.get(shared.offset + 1);
      assert.deepEqual([decline?.type, decline?.isVoid, text(decline?.data), decline?.deltas], ['ledgerline.void', true, '', []]);
    });

    test('cannot submit under the key of a decline or of a transfer', async () => {
      for (const key of ['order-1', 'order-2']) {
        const submit = old.submit({ type: ORDER.type, data: ORDER.data, key });
        await assert.rejects(submit, { code: /^(KEY_REUSED|VOID)$/, outcome: 'none' });
      }
    });

    test('saves a backup that this version verifies and restores with all accounts', async (context) => {
      const backup = join(await temporaryDirectory(context), 'backup');
      await run('backup', 'save', backup);
      assert.match(await succeeds('backup', 'verify', backup), /^sound: /m);
      await using copy = await restored(context, (config) => succeeds('restore', backup, '--config', config));
      for (const name of ['early', 'late']) await checkHistory(copy, name);
      await until('the node has format 3', async () => (await copy.clusterFormat()) === 3);
      await checkFormat3History(copy);
      if (isFirst) return;
      await using cut = await restored(context, async (config) => {
        const restoreTo = (offset: number) => run('restore', backup, '--config', config, '--to', String(offset));
        // It cannot truncate a batch with transfer rows. The next restore shows that it has left no data behind.
        for (const offset of [shared.offset - 1, shared.offset]) await assert.rejects(restoreTo(offset), { code: 1, stderr: /FAILED/ });
        await restoreTo(shared.offset + 2);
      });
      // The released command writes a data directory of an earlier format. The node raises it when it applies the log.
      await until('the node has format 3', async () => (await cut.clusterFormat()) === 3);
      assert.equal((await cut.accounts().get(ORDER.to))?.balance, 3n);
      await checkHistory(cut, 'late');
    });

    if (isFirst) return;

    test('filters a tail, and follows the log with a view and a consumer, without the declines', async () => {
      const paid = [shared.offset - 1, shared.offset + 2];
      const types = [ORDER.type];
      const tail = await listOf(old.tail({ types, to: await old.committedOffset() }));
      assert.deepEqual(
        tail.map(({ offset }) => offset),
        paid,
      );
      const stores = (await import(pathToFileURL(join(released.directory, 'memory.js')).href)) as { memoryStore: typeof memoryStore };
      const apply = ({ offset, type }: CommittedTransaction, db: MemoryTable<number>): void => {
        if (type === ORDER.type || type === 'ledgerline.void') db.set(String(offset), offset);
      };
      await using view = old.view({ name: 'orders', store: stores.memoryStore<number>(), clear: () => undefined, apply });
      assert.deepEqual(await view.read((db) => [...db].map(([, offset]) => offset)), paid);
      const handled: number[] = [];
      await using _ = old.consume({ name: 'orders', store: stores.memoryStore(), types, handle: ({ offset }) => handled.push(offset) });
      await until('the consumer has both orders', () => handled.length >= 2);
      assert.deepEqual(handled, paid);
    });

    test('handles a receipt unless its first entry has transfer rows, and then fails', async () => {
      const client = (await import(pathToFileURL(join(released.directory, 'client.js')).href)) as { verifyReceipt: typeof verifyReceipt };
      const placeOf = async (offset: number): Promise<string> => (await old.get(offset))?.place ?? assert.fail();
      const [opening, upTo] = [await placeOf(shared.offset - 2), await placeOf(shared.offset)];
      const spanning = await old.receipt(opening, { upTo });
      assert.equal(spanning, await ledger.receipt(opening, { upTo }));
      assert.equal(client.verifyReceipt(spanning, upTo).offset, shared.offset - 2);
      for (let offset = shared.offset - 1; offset <= shared.offset + 2; offset++) {
        const place = await placeOf(offset);
        await assert.rejects(old.receipt(place), { code: 'PROTOCOL' });
        const receipt = await ledger.receipt(place);
        assert.throws(() => client.verifyReceipt(receipt, place), { code: 'INVALID', message: /its first entry does not hold offset/ });
        const [proven, logged] = [verifyReceipt(receipt, place), (await ledger.get(offset)) ?? assert.fail()];
        assert.deepEqual([common(proven), proven.legs], [common(logged), logged.legs]);
      }
    });

    if (hasAccounts) return;

    test('runs a decision, but not under the key of a decline', async () => {
      const order = (key: string) =>
        old.transact({ type: 'order.v2', key, request: 'goods' }, (decision) => {
          decision.put(`orders/${key}`, 'paid');
          return 'paid';
        });
      assert.equal((await order('order-5')).value, 'paid');
      for (const key of ['order-2', 'order-4']) {
        await assert.rejects(order(key), { code: /^(KEY_REUSED|VOID)$/ });
        assert.equal((await old.state().get(`orders/${key}`)).value, undefined);
      }
    });
  });
}

describe('the release 568f56a, in a partition with data of cluster format 3', { skip: needs('the release history') }, () => {
  test('tails the same legs and balances, and reads accounts and statements', async () => {
    await using old = await (await releasedVersion('568f56a')).Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
    const to = await ledger.committedOffset();
    const tail = async (client: Ledgerline) =>
      (await listOf(client.tail({ to }))).map((one) => ({ ...common(one), legs: one.legs, holds: one.holds, balances: one.balances }));
    assert.deepEqual(await tail(old), await tail(ledger));
    const accounts = old.accounts();
    const balances = (await accounts.get([BANK, ALICE, SHOP])).map((account) => account?.balance);
    assert.deepEqual(balances, [-850n, 893n, -43n]);
    assert.deepEqual(
      (await listOf(accounts.statement(SHOP))).map(({ balance }) => balance),
      [100n, -50n, -43n],
    );
    const declined = { reason: 'LIMIT_EXCEEDED', leg: 0, account: undefined };
    assert.deepEqual(await old.resolve({ named: 'dated:too-late' }), { kind: 'void', declined });
    assert.deepEqual(await old.resolve({ named: 'card:failed' }), { kind: 'void', declined: { ...declined, account: 'card:shop' } });
  });

  test('retries the transfers of this client, and this client retries its transfers', async () => {
    await using old = await (await releasedVersion('568f56a')).Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
    const leg = { from: 'retry:bank', to: 'retry:shop', amount: 5n };
    await old.accounts().open([leg.from, leg.to].map((id) => ({ id, asset: 'EUR/2', min: null })));
    for (const [name, first, second] of [
      ['old', old, ledger],
      ['new', ledger, old],
    ] as const) {
      for (const [at, transfer] of [leg, { ...leg, data: 'goods' }, { legs: [leg, leg] }].entries()) {
        const key = `retry:${name}:${at}`;
        const { offset, legs, balances } = await first.accounts().transfer({ key, ...transfer });
        const retry = await second.accounts().transfer({ key, ...transfer });
        assert.deepEqual([retry.duplicate, retry.offset, retry.legs, retry.balances], [true, offset, legs, balances]);
        await assert.rejects(second.accounts().transfer({ key, ...leg, amount: 6n }), { code: 'KEY_REUSED' });
      }
    }
    assert.equal((await old.accounts().get(leg.to))?.balance, 40n);
  });

  test('refuses to count the entries of a backup that this version has saved', async (context) => {
    const backup = join(await temporaryDirectory(context), 'backup');
    await succeeds('backup', 'save', backup, '--url', cluster.url);
    const data = join(backup, 'data-0001');
    const { code, text } = await runProgram((await releasedVersion('568f56a')).main, 'log', 'stats', data);
    assert.notEqual(code, 0, text);
    assert.match(text, /VERSION/);
    assert.match(await succeeds('log', 'stats', data), /accounts/);
    assert.match(await succeeds('backup', 'verify', data), /^sound: /m);
  });

  test('saves a complete backup, which its own node never serves, and from which this version adopts format 3', async (context) => {
    const { main } = await releasedVersion('568f56a');
    const backup = join(await temporaryDirectory(context), 'backup');
    assert.equal((await runProgram(main, 'backup', 'save', backup, '--url', cluster.url)).code, 0);
    assert.match(await succeeds('backup', 'verify', backup), /^sound: /m);
    await using copy = await restored(context, async (config) => {
      assert.equal((await runProgram(main, 'restore', backup, '--config', config)).code, 0);
      const { code, text } = await runProgram(main, 'serve', '--config', config);
      assert.equal(code, 1, text);
    });
    await until('the node has format 3', async () => (await copy.clusterFormat()) === 3);
    await checkFormat3History(copy);
  });
});
