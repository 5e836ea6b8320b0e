// A real node compacts its log past the end of a backup. The save keeps the earlier generation and reports the gap, and
// the released versions can neither misread nor delete what it wrote.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { needs } from '../../support/prerequisites.ts';
import { commandInProcess, commandsOf, MAIN, temporaryDirectory, until } from '../../support/processes.ts';
import { RELEASES, releasedVersion } from '../../support/released.ts';
import { startUpgradedCluster } from '../../support/upgraded-cluster.ts';

test('a save after compaction keeps the earlier generation and exits 1 once', {
  skip: needs('the release history'),
  timeout: 240_000,
}, async (context) => {
  const releases = (await Promise.all(RELEASES.map((commit) => releasedVersion(commit)))).map(({ main }) => main);
  // The releases restore only backups of format 1.
  const { cluster } = await startUpgradedCluster(context, releases[0] ?? assert.fail(), { nodes: 1, storage: { retention: 'snapshot' } });
  const commands = commandsOf(cluster);
  const directory = await temporaryDirectory(context);
  const run = (main: string, ...args: string[]) => spawnSync(process.execPath, [main, ...args], { encoding: 'utf8' });
  let restores = 0;
  const restoredOffset = async (main: string, backup: string): Promise<number> => {
    const config = join(directory, `${++restores}.yaml`);
    await writeFile(config, (await readFile(cluster.configFile('n1'), 'utf8')).replace('data: data', `data: data-${restores}`));
    const { status, stdout, stderr } = run(
      main,
      'restore',
      backup,
      ...(main === MAIN ? ['--drill'] : []),
      '--config',
      config,
      '-o',
      'json',
    );
    assert.equal(status, 0, stderr);
    return JSON.parse(stdout).partitions[0].lastOffset;
  };

  await using ledger = await Ledgerline.connect(cluster.url);
  await ledger.submit({ type: 'pay.v1', key: 'first', data: 'the first payment' });
  const backups = [MAIN, ...releases].map((main, at) => ({ main, backup: join(directory, `backup-${at}`) }));
  for (const { main, backup } of backups) assert.equal(run(main, 'backup', 'save', backup, '--url', cluster.url).status, 0);
  // The first segment holds 1 MiB, and a node keeps two snapshots.
  for (let round = 0; round < 2; round++) {
    for (let count = 0; count < 3; count++) await ledger.submit({ type: 'pay.v1', data: 'x'.repeat(600_000) });
    await commands.json('snapshot', 'now');
  }
  await until('the log is compacted', async () => (await commands.run('get', '2')).err.includes('COMPACTED'));

  for (const { main, backup } of backups) {
    const saved = await commands.run('backup', 'save', backup, '-o', 'json');
    assert.equal(saved.code, 1, saved.err);
    assert.match(saved.err, /HISTORY_GAP/);
    assert.deepEqual(JSON.parse(saved.out).gaps, [{ partition: 1, fromOffset: 2, toOffset: 7 }]);
    assert.equal((await commands.run('backup', 'save', backup)).code, 0);
    assert.equal(await restoredOffset(main, backup), 7);
    if (main !== MAIN) assert.match(run(main, 'backup', 'save', backup, '--url', cluster.url).stderr, /FOREIGN_FILE/);
    assert.equal(await restoredOffset(MAIN, join(backup, 'data-0001')), 1);
  }

  const earlier = join(directory, 'backup-0', 'data-0001');
  assert.equal((await commandInProcess(['backup', 'save', join(directory, 'copy'), '--from-data', earlier])).code, 0);
  assert.equal((await commands.run('backup', 'save', earlier)).code, 2, 'a generation is not a backup to save into');
  const segment = (await readdir(join(earlier, 'partition-0001'))).find((name) => name.endsWith('.segment')) ?? assert.fail();
  await writeFile(join(earlier, 'partition-0001', segment), '');
  const verified = await commandInProcess(['backup', 'verify', join(directory, 'backup-0')]);
  assert.equal(verified.code, 6, verified.out);
  assert.match(verified.out, /data-0001/);
});

test('restoring an earlier generation warns that its partitions can end at different times', async (context) => {
  const directory = await temporaryDirectory(context);
  const isWarned = async (generation: string): Promise<boolean> => {
    const config = join(directory, `${generation}.json`);
    const initialMembers = [{ id: 'n1', client: '127.0.0.1:7401', peer: '127.0.0.1:7402' }];
    await writeFile(config, JSON.stringify({ node: { id: 'n1', data: generation }, cluster: { partitions: 2, initialMembers } }));
    const { code, err } = await commandInProcess([
      'restore',
      '--drill',
      resolve('test/fixtures/backup-generations-1', generation),
      '--config',
      config,
    ]);
    assert.equal(code, 0, err);
    return /credit without its debit.*--until/.test(err);
  };
  assert.deepEqual([await isWarned('data-0001'), await isWarned('data-0002')], [true, false]);
});
