// A node, its tools and a journal on a desktop: system files appear in every directory, and there is no /proc.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { isSystemFile } from '../../../log/format/system-files.ts';
import { openJournal } from '../../../log/journal/index.ts';
import { Cleanups, command, commandInProcess, ready, temporaryDirectory, until } from '../../support/processes.ts';

const FILES = ['.DS_Store', '.nfs000000000012', 'Thumbs.db', 'Desktop.ini', 'Icon\r'];
const DIRECTORIES = ['lost+found', '.snapshot', '@eaDir', 'System Volume Information'];
const WITHOUT_PROC = { env: { NODE_OPTIONS: `--import=${new URL('../../support/without-proc.js', import.meta.url)}` } };

const cleanups = new Cleanups();
let directory: string;
let cluster: DevCluster;
let data: string;

/** Adds system files to this directory and to all below it, and the companions of each existing file. */
async function addSystemFiles(path: string): Promise<string> {
  await mkdir(path, { recursive: true });
  for (const entry of await readdir(path, { withFileTypes: true })) {
    if (isSystemFile(entry.name)) continue;
    if (entry.isDirectory()) await addSystemFiles(join(path, entry.name));
    for (const name of [`._${entry.name}`, `${entry.name}:Zone.Identifier`]) await writeFile(join(path, name), 'x');
  }
  for (const name of DIRECTORIES) await mkdir(join(path, name, 'inner'), { recursive: true });
  for (const name of FILES) await writeFile(join(path, name), 'x');
  return path;
}

async function succeeds(...args: string[]): Promise<void> {
  const { code, out, err } = await commandInProcess(args);
  assert.equal(code, 0, out + err);
  assert.doesNotMatch(out + err, /FOREIGN_FILE|does not belong/);
}

after(() => cleanups.run());
before(async () => {
  directory = await temporaryDirectory(cleanups);
  cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 1, basePort: 0 });
  cleanups.after(() => cluster.stop('SIGKILL'));
  await appendFile(cluster.configFile('n1'), `archive: { url: "file://${await addSystemFiles(join(directory, 'archive'))}" }\n`);
  data = await addSystemFiles(join(cluster.configFile('n1'), '..', 'data'));
  cluster.startNode('n1');
  await ready(cluster);
});

test('without /proc, the tools detect a running node', async () => {
  const refused = await command(['log', 'verify', data], WITHOUT_PROC);
  assert.match(refused.err, /IN_USE: a process has .* open/);
  assert.match((await command(['doctor', '--config', cluster.configFile('n1')], WITHOUT_PROC)).out, /OK +ports +the node runs, and has/);
});

test('system files do not stop a node, its archive, a backup or a restore, and are not deleted', async () => {
  await using ledger = await Ledgerline.connect(cluster.url);
  await ledger.submit({ type: 'pay.v1', key: 'first', data: 'x' });
  const backup = await addSystemFiles(join(directory, 'backup'));
  await succeeds('backup', 'save', backup, '--url', cluster.url);
  await cluster.kill('n1');
  for (const path of [data, backup, join(directory, 'archive')]) await addSystemFiles(path);
  await succeeds('log', 'verify', data);
  cluster.startNode('n1');
  await ready(cluster);
  const { offset } = await ledger.submit({ type: 'pay.v1', key: 'second', data: 'x' });
  await until('it is archived', async () => (await ledger.status()).partitions[0]?.nodes[0]?.storage?.archive?.offset === offset);
  await succeeds('backup', 'save', backup, '--url', cluster.url);
  for (const source of [backup, `file://${directory}/archive`]) await succeeds('backup', 'verify', source);
  const config = join(directory, 'restored.yaml');
  await writeFile(
    config,
    (await readFile(cluster.configFile('n1'), 'utf8')).replace(/^archive:.*$/m, '').replace('data: data', 'data: new'),
  );
  await addSystemFiles(join(directory, 'new', 'key-index', 'runs'));
  await addSystemFiles(join(directory, 'new'));
  await succeeds('restore', backup, '--drill', '--config', config);
  for (const name of [...FILES, ...DIRECTORIES]) assert.ok(existsSync(join(data, 'partition-0001', name)), name);
});

test('without /proc, the tools read the directory of a stopped node', async () => {
  await cluster.stop('SIGKILL');
  const { code, err } = await command(['backup', 'save', join(directory, 'salvaged'), '--from-data', data], WITHOUT_PROC);
  assert.equal(code, 0, err);
});

test('system files do not stop a journal', async () => {
  const path = join(directory, 'journal');
  for (const expected of [1, 2]) {
    await using journal = await openJournal({
      directories: [await addSystemFiles(path)],
      applyPolicy: 'every-transaction',
      applier: { apply: async () => undefined },
    });
    const id = journal.begin();
    journal.log(id, Buffer.from('500'));
    assert.equal(await journal.commit(id), expected);
  }
});
