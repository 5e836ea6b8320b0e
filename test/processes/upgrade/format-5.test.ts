// The step from cluster format 4 to 5, with the nodes, the client and the commands of version 0.5.0. That version
// does not know partial refunds, so it must never serve data that has one: it would reverse the payment in full.
import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline, verifyReceipt } from '@ledgerline/client';
import { listOf } from '../../support/account-history.ts';
import { restoredBy, restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { checkFormat5History, checkRefundsInParts, writeFormat5History } from '../../support/format-5-history.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandsOf, MAIN, makeLeader, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';
import { releasedVersion } from '../../support/released.ts';
import { digestsIn, runProgram } from '../../support/released-programs.ts';
import { startUpgradedCluster } from '../../support/upgraded-cluster.ts';
import { runImporter } from '../../unit/cmd/import/books/run-importer.ts';
import { untilArchived } from '../archive/progress.ts';

const skip = needs('the release history');
const PATIENT = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };
const OPEN = ['ann', 'shop', 'unused'].map((id) => ({ id, asset: 'EUR/2', min: null }));
const PAY = { from: 'ann', to: 'shop', amount: 100n };
const SOURCED = { to: 'shop', amount: 1n, sources: [{ account: 'ann' }] };
const GRANT = { name: 'support', keyPrefix: 'support:', readKeys: ['pay'] };

/** One call for each field of format 5, by its idempotency key. */
function newCallsOf(ledger: Ledgerline): [key: string, call: (key: string) => Promise<unknown>][] {
  const accounts = ledger.accounts();
  return [
    ['amount', (key) => accounts.reverse({ key, of: 'pay', amount: 10n })],
    ['amounts', (key) => accounts.reverse({ key, of: 'pay', amounts: [20n] })],
    ['reinstate', (key) => accounts.reverse({ key, of: 'reversal', reinstate: true })],
    ['sources', (key) => accounts.transfer({ key, ...SOURCED })],
    ['atLeast', (key) => accounts.transfer({ key, ...PAY, upTo: true, atLeast: 0n })],
    ['reverseKeys', (key) => accounts.grant({ key, ...GRANT, reverseKeys: ['pay'] })],
    ['transact', (key) => ledger.transact({ type: 'order.v1', key }, ({ transfer }) => void transfer(SOURCED))],
  ];
}

async function checkNotFinalized(ledger: Ledgerline, why: string): Promise<void> {
  const before = await ledger.committedOffset();
  const refusal = { code: 'NOT_FINALIZED', message: new RegExp(`${why}: partial refunds, `), hint: /ledgerline upgrade finalize/ };
  for (const [key, call] of newCallsOf(ledger)) await assert.rejects(call(key), refusal, key);
  assert.deepEqual([await ledger.committedOffset(), await ledger.clusterFormat()], [before, 4]);
}

test('a cluster of 0.5.0 refuses the new fields and can be rolled back, until it is finalized', { skip }, async (context) => {
  const released = await releasedVersion('e106efe');
  const { cluster, restart } = await startUpgradedCluster(context, released.main);
  const commands = commandsOf(cluster);
  await using ledger = await Ledgerline.connect(cluster.url, PATIENT);
  await using old = await released.Ledgerline.connect(cluster.url, PATIENT);
  const accounts = ledger.accounts();
  await accounts.open(OPEN);
  for (const key of ['pay', 'returned']) await accounts.transfer({ key, ...PAY });
  await accounts.transfer({ key: 'zero-leg', legs: [PAY, { ...PAY, from: 'unused', amount: 0n }] });
  await accounts.update({ key: 'close', id: 'unused', status: 'closed' });
  await accounts.reverse({ key: 'whole', of: 'zero-leg', reinstate: false });
  await accounts.grant({ key: 'grant', ...GRANT, reverseKeys: [] });

  await context.test('in format 4, the cluster is healthy, and 0.5.0 does not finalize', async () => {
    assert.deepEqual(await old.finalizeUpgrade(), { format: 4, changed: false, pending: [] });
    await checkNotFinalized(ledger, 'the upgrade of the cluster is not finalized');
    assert.match((await commands.run('status')).out, /^upgrade not finalized: rollback is possible, and partial refunds, /m);
    await until('the check passes', async () => (await commands.run('status', '--check')).code === 0);
  });

  await context.test('in format 4, an imported partial refund is a plain transfer, as its dry run reports', async () => {
    await accounts.open(['buyer', 'seller'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    const content = 'id,from,to,units,reverses\nsale,buyer,seller,100,\npart,seller,buyer,60,sale\n';
    for (const flags of ['--transfers --dry-run', '--transfers'])
      assert.match((await runImporter(ledger, flags, content)).notes, /line 3: .*plain transfer.*cluster format 5/);
    assert.equal((await accounts.get('seller'))?.balance, 40n);
  });

  await context.test('after a rollback, a leader of 0.5.0 knows every reversal, and its refusal is NOT_FINALIZED', async () => {
    await commands.json('snapshot', 'now');
    await restart('n1', released.main);
    await ready(cluster, { everyNode: true });
    await makeLeader(cluster, 'n1');
    await checkNotFinalized(ledger, 'the leader runs an earlier release');
    assert.equal((await old.accounts().reverse({ key: 'whole', of: 'zero-leg' })).duplicate, true);
    assert.equal((await old.accounts().grant({ key: 'grant', ...GRANT })).duplicate, true);
    await assert.rejects(accounts.reverse({ key: 'twice', of: 'zero-leg' }), { reason: 'ALREADY_REVERSED' });
    await old.accounts().reverse({ key: 'reversal', of: 'returned' });
    for (const [key, left] of [
      ['pay', 100n],
      ['returned', 0n],
    ] as const)
      assert.deepEqual((await accounts.transaction(key))?.reversible, [left]);
    await assert.rejects(ledger.finalizeUpgrade(), { code: 'UPGRADE_BLOCKED' });
  });

  await context.test('in format 5, the refused keys commit, and a reversal of 0.5.0 is reinstated', async () => {
    await restart('n1', MAIN);
    await ready(cluster, { everyNode: true });
    await until('the upgrade is finalized', async () => (await commands.run('upgrade', 'finalize')).code === 0);
    for (const [key, call] of newCallsOf(ledger)) await call(key);
    await checkRefundsInParts(accounts, 'returned', [100n]);
  });

  await context.test('a reversal by the client of 0.5.0 returns only what is left, and cannot undo a refund', async () => {
    assert.equal((await old.accounts().reverse({ key: 'rest', of: 'pay' })).legs?.[0]?.amount, 70n);
    await assert.rejects(old.accounts().reverse({ key: 'undo', of: 'amount' }), { reason: 'UNKNOWN_TRANSFER' });
    await assert.rejects(old.accounts().reverse({ key: 'amount', of: 'pay' }), { code: 'KEY_REUSED' });
  });

  await context.test('the client of 0.5.0 reads transactions, statements, grants and receipts', async () => {
    await writeFormat5History(ledger);
    const to = await ledger.committedOffset();
    const readWith = async (client: Ledgerline) => [
      (await listOf(client.tail({ to }))).map(({ offset, legs, balances, reverses }) => [offset, legs, balances, reverses?.length]),
      (await listOf(client.accounts().statement('sale:seller'))).map(({ offset, amount, balance }) => [offset, amount, balance]),
      (await client.accounts().transaction('sale:returned'))?.reversedBy?.offset,
      (await client.accounts().transaction('sale:both'))?.legs,
    ];
    assert.deepEqual(await readWith(old), await readWith(ledger));
    assert.equal((await old.accounts().transaction('refund:too-much'))?.declined?.reason, 'LIMIT_EXCEEDED');
    const known = (await accounts.grants()).map(({ reverseKeys: _keys, ...fields }) => fields);
    assert.deepEqual([await old.accounts().grants(), await old.clusterFormat()], [known, 4]);
    const { place = '', legs } = (await old.get(to)) ?? assert.fail();
    const oldClient = await import(pathToFileURL(join(released.directory, 'client.js')).href);
    for (const verify of [verifyReceipt, oldClient.verifyReceipt]) assert.deepEqual(verify(await old.receipt(place), place).legs, legs);
    await checkFormat5History(ledger, cluster.url);
  });
});

test('every copy of a partly refunded payment keeps its remainder, and 0.5.0 serves none', { skip }, async (context) => {
  const { main } = await releasedVersion('e106efe');
  const scratch = await temporaryDirectory(context);
  const urlOf = (name: string) => pathToFileURL(join(scratch, name)).href;
  const [backup, archive] = [join(scratch, 'backup'), urlOf('archive')];
  const { cluster, ledger } = await startFixtureNode(context, (node) => appendFile(node.configFile('n1'), `archive:\n  url: ${archive}\n`));
  const accounts = ledger.accounts();
  await accounts.open(OPEN);
  await accounts.transfer({ key: 'pay', ...PAY });
  const first = await accounts.reverse({ key: 'first', of: 'pay', amount: 10n });
  await accounts.reverse({ key: 'second', of: 'pay', amount: 20n });
  await commandsOf(cluster).json('backup', 'save', backup);
  await untilArchived(ledger);
  const copies = [
    { name: 'a log', target: join(scratch, 'log'), flags: [], refusal: /posting kind 18 is known/ },
    // A restore from an archive starts at its snapshot, whereas one from a backup replays the whole log.
    { name: 'a snapshot', target: urlOf('snapshot'), flags: ['--snapshot'], refusal: /a table record holds locks or keys/ },
  ];
  for (const { target, flags } of copies) {
    const { code, text } = await runProgram(main, 'backup', 'save', target, '--url', cluster.url, ...flags);
    assert.equal(code, 0, text);
  }
  await cluster.stop();
  const restOf = async (client: Ledgerline) => (await client.accounts().reverse({ key: 'rest', of: 'pay' })).legs?.[0]?.amount;

  await context.test('0.5.0 refuses the data directory, the backup and the archive by their version', async () => {
    const data = cluster.dataDirectory('n1');
    const digests = await digestsIn(data);
    for (const args of [
      ['serve', '--config', cluster.configFile('n1')],
      ['log', 'verify', data],
      ['backup', 'verify', backup],
      ['backup', 'verify', archive],
    ]) {
      const { code, text } = await runProgram(main, ...args);
      assert.equal(code, 1, `${args}: ${text}`);
      assert.match(text, /VERSION: .* has (cluster )?format 5/, `${args}: ${text}`);
      assert.doesNotMatch(text, /corrupt|damage/i, `${args}: ${text}`);
    }
    assert.deepEqual(await digestsIn(data), digests);
  });

  for (const [name, source] of Object.entries({ backup, archive })) {
    await context.test(`a restore of the ${name} to a point between two refunds has only the first`, async (inner) => {
      const { ledger: restored } = await startFixtureNode(inner, restoring(source, '--to', `${first.offset}`));
      assert.deepEqual((await restored.accounts().transaction('pay'))?.reversible, [90n]);
      await restored.accounts().reverse({ key: 'second', of: 'pay', amount: 25n });
      assert.equal(await restOf(restored), 65n);
    });
  }

  for (const { name, target, refusal } of copies) {
    await context.test(`${name} that 0.5.0 copied stops its node, and makes this version adopt format 5`, async (inner) => {
      const copy = await restoredBy(inner, main, target);
      const { code, text } = await runProgram(main, 'serve', '--config', copy.configFile('n1'));
      assert.equal(code, 1, text);
      assert.match(text, refusal);
      copy.startNode('n1');
      await using adopted = await Ledgerline.connect(copy.url, PATIENT);
      await until('the node has format 5', async () => (await adopted.clusterFormat()) === 5);
      assert.equal(await restOf(adopted), 70n);
    });
  }
});
