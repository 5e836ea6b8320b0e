// The step from cluster format 3 to 4, with the nodes, the client and the commands of version 0.3.0.
import assert from 'node:assert/strict';
import { appendFile, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline, verifyReceipt } from '@ledgerline/client';
import { listOf } from '../../support/account-history.ts';
import { linesSinceStart } from '../../support/file-damage.ts';
import { restoredBy } from '../../support/fixture-node.ts';
import { checkFormat3History, writeFormat3History } from '../../support/format-3-history.ts';
import { checkFormat4History, FORMAT_4_GRANTS, writeFormat4History } from '../../support/format-4-history.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandInProcess, commandsOf, MAIN, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';
import { releasedVersion } from '../../support/released.ts';
import { digestsIn, runProgram } from '../../support/released-programs.ts';
import { startUpgradedCluster } from '../../support/upgraded-cluster.ts';
import { untilArchived } from '../archive/progress.ts';

const skip = needs('the release history');
const PATIENT = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };
const PLAIN_GRANT = { name: 'plain', keyPrefix: 'plain:', debit: ['a'], credit: ['b*'], read: ['c'], manage: ['d'], force: ['e'] };

async function checkNotFinalized(ledger: Ledgerline, why: string): Promise<void> {
  const message = new RegExp(`${why}: grants with \`readTags\`, \`readKeys\`, \`holdsMax\` or no \`keyPrefix\` require`);
  for (const grant of FORMAT_4_GRANTS) {
    const call = ledger.accounts().grant({ key: `grant:${grant.name}`, ...grant });
    await assert.rejects(call, { code: 'NOT_FINALIZED', outcome: 'none', message, hint: /ledgerline upgrade finalize/ });
  }
  assert.equal(await ledger.clusterFormat(), 3);
}

test('a cluster of 0.3.0 keeps its features and can be rolled back, until it is finalized to format 4', { skip }, async (context) => {
  const released = await releasedVersion('f47f8a6');
  const { cluster, install, restart } = await startUpgradedCluster(context, released.main, { nodes: 1 });
  const commands = commandsOf(cluster);
  const scratch = await temporaryDirectory(context);
  const [archive, backup, byRelease] = [join(scratch, 'archive'), join(scratch, 'backup'), join(scratch, 'by-release')];
  const [archiveUrl, config] = [pathToFileURL(archive).href, cluster.configFile('n1')];
  await appendFile(config, `archive:\n  url: ${archiveUrl}\n`);
  await restart('n1', MAIN);
  await using ledger = await Ledgerline.connect(cluster.url, PATIENT);
  await using old = await released.Ledgerline.connect(cluster.url, PATIENT);
  const markers = async () => (await readdir(archive)).filter((name) => name.startsWith('cluster-format'));

  await context.test('in format 3, only the new fields of a grant are refused, and 0.3.0 does not finalize', async () => {
    await writeFormat3History(ledger, cluster.url);
    assert.deepEqual(await old.finalizeUpgrade(), { format: 3, changed: false, pending: [] });
    await checkNotFinalized(ledger, 'the upgrade of the cluster is not finalized');
    assert.match((await commands.run('status')).out, /^upgrade not finalized: rollback is possible, and grants with readTags, /m);
  });

  await context.test('0.3.0 verifies its backup and its archive', async () => {
    await commands.json('backup', 'save', backup);
    await untilArchived(ledger);
    assert.deepEqual(await markers(), ['cluster-format-3']);
    for (const source of [backup, archiveUrl]) assert.match((await runProgram(released.main, 'backup', 'verify', source)).text, /^sound/m);
  });

  await context.test('after a rollback, a node of 0.3.0 has all data, and its refusal is NOT_FINALIZED', async () => {
    await restart('n1', released.main);
    await checkFormat3History(ledger);
    await checkNotFinalized(ledger, 'the leader runs an earlier release');
    await old.accounts().grant({ key: 'by-release', ...PLAIN_GRANT });
    await restart('n1', MAIN);
    await ready(cluster);
  });

  await context.test('in format 4, both clients recognize the retry of a grant without new fields', async () => {
    await using finalizer = await (await releasedVersion('2f08052')).Ledgerline.connect(cluster.url, PATIENT);
    assert.deepEqual(await finalizer.finalizeUpgrade(), { format: 4, changed: true, pending: [] });
    const empty = { ...PLAIN_GRANT, readTags: [], readKeys: [], holdsMax: undefined };
    assert.equal((await ledger.accounts().grant({ key: 'by-release', ...empty })).duplicate, true);
    await assert.rejects(ledger.accounts().grant({ key: 'by-release', ...empty, holdsMax: 0 }), { code: 'KEY_REUSED' });
    await ledger.accounts().grant({ key: 'by-this-version', ...empty });
    assert.equal((await old.accounts().grant({ key: 'by-this-version', ...PLAIN_GRANT })).duplicate, true);
  });

  await context.test('the client of 0.3.0 lists grants, tails the log and saves receipts', async () => {
    await writeFormat4History(ledger);
    const known = (await ledger.accounts().grants()).map(({ readTags: _tags, readKeys: _keys, holdsMax: _max, ...fields }) => fields);
    assert.deepEqual([await old.accounts().grants(), await old.clusterFormat()], [known, 3]);
    const to = await ledger.committedOffset();
    const { place = '', type } = (await listOf(old.tail({ to }))).at(-2) ?? assert.fail();
    assert.deepEqual([type, verifyReceipt(await old.receipt(place), place).offset], ['ledgerline.account.grant', to - 1]);
  });

  await context.test('an empty node of 0.3.0 cannot join', async () => {
    install('n2', released.main);
    const { peer, client } = await cluster.startJoining('n2');
    const refusal = 'the cluster has format 4, which needs version 0.4.0 or later';
    await until('n2 logs the refusal', async () => JSON.stringify(await linesSinceStart(cluster, 'n2')).includes(refusal));
    const { err } = await commands.run('members', 'add', 'n2', '--peer', peer, '--client', client);
    assert.match(err, /runs a version that cannot use cluster format 4: upgrade it to 0\.4\.0 or later/);
    await cluster.kill('n2');
    cluster.forget('n2');
  });

  await context.test('0.3.0 refuses the data directory, the backup and the archive by their version', async () => {
    await commands.json('backup', 'save', backup);
    assert.equal((await runProgram(released.main, 'backup', 'save', byRelease, '--url', cluster.url)).code, 0);
    await untilArchived(ledger);
    assert.deepEqual(await markers(), ['cluster-format-3', 'cluster-format-4']);
    await cluster.stop();
    const data = cluster.dataDirectory('n1');
    const digests = await digestsIn(data);
    for (const args of [
      ['serve', '--config', config],
      ['log', 'verify', data],
      ['backup', 'verify', backup],
      ['backup', 'verify', archiveUrl],
    ]) {
      const { code, text } = await runProgram(released.main, ...args);
      assert.equal(code, 1, `${args}: ${text}`);
      assert.match(text, /VERSION: .* has (cluster )?format 4/, `${args}: ${text}`);
      assert.doesNotMatch(text, /corrupt|damage/i, `${args}: ${text}`);
    }
    assert.deepEqual(await digestsIn(data), digests);
  });

  await context.test('a backup that 0.3.0 saved is complete, stops its node, and makes this version adopt format 4', async (inner) => {
    assert.equal(JSON.parse(await readFile(join(byRelease, 'manifest.json'), 'utf8')).version, 3);
    assert.match((await commandInProcess(['backup', 'verify', byRelease])).out, /^sound/m);
    const copy = await restoredBy(inner, released.main, byRelease);
    const { code, text } = await runProgram(released.main, 'serve', '--config', copy.configFile('n1'));
    assert.equal(code, 1, text);
    assert.match(text, /posting kind 17 is known/);
    copy.startNode('n1');
    await using adopted = await Ledgerline.connect(copy.url, PATIENT);
    await until('the node has format 4', async () => (await adopted.clusterFormat()) === 4);
    await checkFormat4History(adopted, copy.url);
  });
});
