// A node that shares nothing with a restore but its encrypted archive: restore.sh runs on another, simulated machine.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { runAbandonRestore, runRestore } from '../../../cmd/cli/deploy/run-deploy.ts';
import { liftDrill } from '../../support/drill.ts';
import { commandInProcess, commandsOf, ready, SETTLE_MS, startCluster, until } from '../../support/processes.ts';
import { TestMachine, testSite } from '../../support/site.ts';

test('a replaced cluster stops, and serves again only after the restore is abandoned', async (t) => {
  const { path, init } = await testSite(t);
  const urlOf = (name: string) => `file://${path(name)}`;
  const keyFile = path('archive.key');
  await writeFile(keyFile, randomBytes(32).toString('hex'));
  await mkdir(path('restored'));
  const old = await startCluster(t, { nodes: 1, archive: { url: urlOf('former'), keyFile }, onUnexpectedExit: () => undefined });
  const config = old.configFile('n1');
  const pay = async (cluster: typeof old, offset: number): Promise<void> => {
    await ready(cluster);
    const { run } = commandsOf(cluster);
    await run('submit', 'payment', '--key', `payout-${offset}`);
    await until('the payment is archived', async () => (await run('status')).out.includes(`offset ${offset}   lag 0 ms`), SETTLE_MS);
  };
  await pay(old, 1);
  await old.stop();
  await writeFile(config, (await readFile(config, 'utf8')).replace(urlOf('former'), urlOf('latest')));
  old.startNode('n1');
  await pay(old, 2);

  const machine = new TestMachine(path('root'));
  const context = { env: {}, signal: t.signal, isTerminal: false, async sleep() {}, streams: { out() {}, err() {} } };
  const describeSite = (name: string, more = {}) => init({ hosts: ['n1', 'n2', 'n3'], archive: { url: urlOf(name), keyFile }, ...more });
  const restoreFrom = async (name: string, to: string[] = []) => {
    await describeSite('restored', { restore: { from: urlOf(name), fenced: true } });
    await runRestore({ bundle: path('site/n1'), to }, context, machine);
  };
  await describeSite('latest');
  await assert.rejects(restoreFrom('former'), /continued in .*\/latest$/);
  // Nodes of an earlier release leave no notice, but the site knows its latest archive.
  await rm(path('former/notice-1.json'));
  await assert.rejects(restoreFrom('former'), /continued in .*\/latest$/);
  await assert.rejects(restoreFrom('latest', ['9']), { code: 'NOT_IN_BACKUP' });

  // A drill, with the archive that restore.sh is about to name.
  const next = await startCluster(t, { nodes: 1, onUnexpectedExit: () => undefined });
  await next.stop();
  await rm(next.dataDirectory('n1'), { recursive: true });
  await writeFile(next.configFile('n1'), `archive: ${JSON.stringify({ url: urlOf('restored'), keyFile })}\n`, { flag: 'a' });
  assert.equal((await commandInProcess(['restore', urlOf('latest'), '--drill', '--config', next.configFile('n1')])).code, 0);
  assert.equal(existsSync(path('latest/notice-1.json')), false);
  await liftDrill(next.dataDirectory('n1'));

  await restoreFrom('latest');
  next.startNode('n1');
  await until('the old node stops', () => !old.isRunning('n1'), SETTLE_MS);
  assert.match(await old.lastLines('n1', 5), /REPLACED/);
  await rename(path('latest'), path('unmounted'));
  old.startNode('n1');
  const refusal = async () => (await commandsOf(old).run('submit', 'payment', '--key', 'payout-3', '--timeout', '1s')).err;
  await until('the old node refuses', async () => (await refusal()).includes('a restore has replaced this cluster'), SETTLE_MS);
  await rename(path('unmounted'), path('latest'));

  await pay(next, 3);
  const refused = await commandInProcess(['backup', 'abandon-restore', '--config', config]);
  assert.match(`${refused.code} ${refused.err}`, /^2 .*may have transactions that this cluster lacks.*--force/s);

  machine.active.clear();
  await describeSite('latest');
  await rm(path('root/var/lib/ledgerline'), { recursive: true });
  await mkdir(path('root/var/lib/ledgerline/key-index'), { recursive: true });
  await cp(`${old.dataDirectory('n1')}/genesis`, path('root/var/lib/ledgerline/genesis'));
  await runAbandonRestore({ bundle: path('site/n1'), force: true }, context, machine);
  assert.ok(machine.active.has('ledgerline.service'));
  assert.equal(JSON.parse(await readFile(path('root/var/lib/ledgerline-bootstrap/record.json'), 'utf8')).ancestors, '');
  await until('the restored node stops', () => !next.isRunning('n1'), SETTLE_MS);
  await pay(old, 3);
});
