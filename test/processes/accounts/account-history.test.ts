// The warning of a node that has accounts and deletes history without an archive, in its log and in `doctor`.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { parse, stringify } from 'yaml';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { Cleanups, commandInProcess, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';

test('a node warns, and doctor reports it, only while it has accounts and drops history without an archive', async (t) => {
  const cleanups = new Cleanups();
  t.after(() => cleanups.run());
  const directory = await temporaryDirectory(cleanups);
  const cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 2, basePort: 0 });
  cleanups.after(() => cluster.stop('SIGKILL'));
  const [file, logFile] = [cluster.configFile('n1'), join(directory, 'node.log')];
  const original = parse(await readFile(file, 'utf8')) as object;
  const start = async (sections: object): Promise<void> => {
    await writeFile(file, stringify({ ...original, log: { file: logFile }, ...sections }));
    cluster.startNode('n1');
    await ready(cluster);
  };
  const warnings = async () => (await readFile(logFile, 'utf8')).split('"account-history-dropped"').length - 1;
  const isReported = async (...args: string[]) => /WARN +retention/.test((await commandInProcess(['doctor', ...args], cluster)).out);
  const storage = { retention: 'snapshot' };

  await start({ storage });
  assert.deepEqual([await isReported(), await isReported('--config', file), await warnings()], [false, true, 0]);
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  for (const id of ['alice', 'bob']) await ledger.accounts({ partition: 2 }).open({ id, asset: 'EUR/2' });
  assert.deepEqual([await isReported(), await warnings()], [true, 1]);

  await cluster.kill('n1');
  await start({ storage });
  await until('the restarted node warns', async () => (await warnings()) === 2);

  for (const sections of [{}, { storage, archive: { url: `file://${await temporaryDirectory(cleanups)}` } }]) {
    await cluster.kill('n1');
    await start(sections);
    await ledger.accounts({ partition: 2 }).get('alice');
    assert.deepEqual([await isReported(), await warnings()], [false, 2]);
  }
});
