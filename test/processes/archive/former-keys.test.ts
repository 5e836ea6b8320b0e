// A cluster replaces its archive key without copying its history. Nodes and bundles read it with the former key.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { parse, stringify } from 'yaml';
import { runRestore, runSalvage } from '../../../cmd/cli/deploy/run-deploy.ts';
import { liftDrill } from '../../support/drill.ts';
import { commandInProcess, commandsOf, ready, SETTLE_MS, startCluster, until } from '../../support/processes.ts';
import { TestMachine, testSite } from '../../support/site.ts';

test('history under a former key stays readable and restorable', async (t) => {
  const { path, init } = await testSite(t);
  const urlOf = (name: string) => `file://${path(name)}`;
  const keyFile = path('site/secrets/archive.key');
  const describeSite = async (name: string, digits: string, restore?: object) => {
    await mkdir(path(name));
    await writeFile(path('new.key'), digits.repeat(32));
    await init({ hosts: ['n1', 'n2', 'n3'], archive: { url: urlOf(name), keyFile: 'new.key' }, restore });
  };
  await describeSite('first', 'ab');
  const cluster = await startCluster(t, { nodes: 1, archive: { url: urlOf('first'), keyFile } });
  const [config, data] = [cluster.configFile('n1'), cluster.dataDirectory('n1')];
  const useBundledArchive = async () => {
    const { url, formerKeyFiles } = parse(await readFile(path('site/n1/etc/ledgerline/node.yaml'), 'utf8')).archive;
    const archive = { url, keyFile, formerKeyFiles: formerKeyFiles.map((name: string) => path('site/secrets', name)) };
    await writeFile(config, stringify({ ...parse(await readFile(config, 'utf8')), archive }));
  };
  const run = async (...words: string[]) => {
    await ready(cluster);
    const { code, out, err } = await commandsOf(cluster).run(...words);
    assert.equal(code, 0, err);
    return out;
  };
  await run('submit', 'payment', '--key', 'oldest');
  await run('backup', 'save', urlOf('first'), '--key-file', keyFile, '--snapshot');
  await cluster.stop();

  // The restored log starts with the snapshot, so only the first archive has the payment.
  await describeSite('second', 'cd');
  await useBundledArchive();
  await rm(data, { recursive: true });
  const restored = await commandInProcess(['restore', urlOf('first'), '--drill', '--config', config]);
  assert.equal(restored.code, 0, restored.err);
  await liftDrill(data);
  cluster.startNode('n1');
  assert.match(await run('get', '1'), /oldest/);
  await run('submit', 'payment', '--key', 'later');
  await until('the payment is restorable', async () => (await run('status')).includes('restorable offset 2'), SETTLE_MS);
  await cluster.stop();
  await cp(data, path('survivor'), { recursive: true });

  await describeSite('third', 'ef');
  await useBundledArchive();
  cluster.startNode('n1');
  assert.match(await run('get', '1'), /oldest/);
  await until('the node records its move', () => existsSync(path('second/notice-1.json')), SETTLE_MS);
  await cluster.stop();

  await describeSite('fourth', '01', { from: urlOf('second'), fenced: true });
  const [machine, bundle, backup] = [new TestMachine(path('root')), path('site/n1'), path('left')];
  const context = { env: {}, signal: t.signal, isTerminal: false, async sleep() {}, streams: { out() {}, err() {} } };
  await runSalvage({ bundle, backup, directories: [path('survivor')] }, context, machine);
  await assert.rejects(runRestore({ bundle }, context, machine), /continued in .*third/);
  await runRestore({ bundle, backup, discard: [urlOf('third')] }, context, machine);
  assert.equal(JSON.parse(await readFile(path('second/notice-2.json'), 'utf8')).replacedBy, urlOf('fourth'));
});
