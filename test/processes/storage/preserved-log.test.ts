// A node that keeps the whole history falls behind peers that compact. It preserves its log, and rejoins.
import assert from 'node:assert/strict';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { parse, stringify } from 'yaml';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, MAIN, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { digestsIn } from '../../support/released-programs.ts';

test('a late node preserves the only history, warns until it is removed, and the last release starts beside it', {
  skip: needs('the release history'),
}, async (t) => {
  const cleanups = new Cleanups();
  t.after(() => cleanups.run());
  const directory = await temporaryDirectory(cleanups);
  // The last release creates the cluster, so that it can open its format.
  const released = await releasedVersion(LAST_RELEASE);
  let program = released.main;
  const cluster = await DevCluster.prepare({ directory, nodes: 3, partitions: 1, basePort: 0, program: () => program });
  cleanups.after(() => cluster.stop('SIGKILL'));
  for (const id of cluster.ids()) {
    const original = parse(await readFile(cluster.configFile(id), 'utf8')) as object;
    const storage = { retention: id === 'n3' ? 'everything' : { bytes: '2MiB' }, snapshotInterval: '256KiB' };
    await writeFile(cluster.configFile(id), stringify({ ...original, storage, log: { file: join(directory, `${id}.log`) } }));
    cluster.startNode(id);
  }
  await ready(cluster, { everyNode: true });
  await Promise.all(cluster.ids().map((id) => cluster.kill(id, 'SIGTERM')));
  program = MAIN;
  for (const id of cluster.ids()) cluster.startNode(id);
  await ready(cluster, { everyNode: true });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  const run = (...args: string[]) => commandInProcess(args, cluster);
  const nodes = async () => (await ledger.status()).partitions[0]?.nodes ?? [];
  const applied = async (id: string) => (await nodes()).find((node) => node.id === id)?.applied ?? 0;
  const caughtUp = async () => {
    const target = Math.max(await applied('n1'), await applied('n2'));
    await until('n3 catches up', async () => (await applied('n3')) >= target);
    return target;
  };
  assert.match((await run('doctor')).out, /WARN +history +n3 has a longer retention than n1, n2/);
  await ledger.submit({ type: 'note', data: 'old-invoice' });
  const last = await caughtUp();

  await cluster.kill('n3', 'SIGTERM');
  await until('n1 and n2 compact', async () => {
    for (let count = 0; count < 10; count++) await ledger.submit({ type: 'note', data: new Uint8Array(500_000) });
    return (await nodes()).filter(({ storage }) => (storage?.firstIndex ?? 0) > last + 10).length === 2;
  });
  cluster.startNode('n3');
  await caughtUp();
  await until('doctor warns', async () => /WARN +history +n3 has preserved/.test((await run('doctor')).out));
  assert.match(await readFile(join(directory, 'n3.log'), 'utf8'), /"log-preserved"/);
  const preserved = join(cluster.dataDirectory('n3'), '.preserved-log');
  const [name = ''] = await readdir(preserved);
  assert.match((await run('log', 'dump', join(preserved, name), '--payload')).out, /old-invoice/);
  assert.match((await run('log', 'verify', join(preserved, name))).out, /^partition 1: .*\nsound\n$/);
  assert.ok((await run('doctor', '--config', cluster.configFile('n3'))).out.includes(join(preserved, name)));

  const digests = await digestsIn(preserved);
  for (program of [released.main, MAIN]) {
    await cluster.kill('n3', 'SIGTERM');
    await ledger.submit({ type: 'note', data: 'later' });
    cluster.startNode('n3');
    await caughtUp();
    assert.deepEqual(await digestsIn(preserved), digests);
  }

  const removed = await run('members', 'remove', 'n3', '--force');
  assert.deepEqual([removed.code, await digestsIn(preserved)], [0, digests]);
  assert.match(removed.err, /warning: n3 has a preserved log/);
  await rm(preserved, { recursive: true });
  assert.doesNotMatch((await run('doctor', '--config', cluster.configFile('n3'))).out, /WARN +history/);
});
