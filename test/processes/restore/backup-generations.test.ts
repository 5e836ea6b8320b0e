// A real node compacts its log past the end of a backup. The save keeps the earlier generation and reports the gap,
// also in a backup that an earlier release began.

import assert from 'node:assert/strict';
import { cp, readdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { copying, startFixtureNode } from '../../support/fixture-node.ts';
import { commandInProcess, commandsOf, temporaryDirectory, until } from '../../support/processes.ts';
import type { Release } from '../../support/released.ts';

/** Starts on the data of a release, and continues a copy of its backup. Both have one transaction. */
async function checkGap(context: TestContext, commit: Release): Promise<void> {
  const fixture = `test/fixtures/release-${commit}`;
  const { cluster, ledger } = await startFixtureNode(context, copying(fixture, { storage: { retention: 'snapshot' } }));
  const commands = commandsOf(cluster);
  const directory = await temporaryDirectory(context);
  const [own, continued] = [join(directory, 'own'), join(directory, 'continued')];
  const restoredOffset = async (backup: string): Promise<number> => {
    const config = join(await temporaryDirectory(context), 'node.yaml');
    await cp(cluster.configFile('n1'), config);
    const { code, out, err } = await commandInProcess(['restore', backup, '--drill', '--config', config, '-o', 'json']);
    assert.equal(code, 0, err);
    return JSON.parse(out).partitions[0].lastOffset;
  };

  assert.equal(await ledger.committedOffset(), 1);
  await commands.json('backup', 'save', own);
  await cp(join(fixture, 'backup'), continued, { recursive: true });
  // The first segment holds 1 MiB, and a node keeps two snapshots.
  for (let round = 0; round < 2; round++) {
    for (let count = 0; count < 3; count++) await ledger.submit({ type: 'pay.v1', data: 'x'.repeat(600_000) });
    await commands.json('snapshot', 'now');
  }
  await until('the log is compacted', async () => (await commands.run('get', '2')).err.includes('COMPACTED'));

  for (const backup of [own, continued]) {
    const saved = await commands.run('backup', 'save', backup, '-o', 'json');
    assert.equal(saved.code, 1, saved.err);
    assert.match(saved.err, /HISTORY_GAP/);
    assert.deepEqual(JSON.parse(saved.out).gaps, [{ partition: 1, fromOffset: 2, toOffset: 7 }]);
    assert.equal((await commands.run('backup', 'save', backup)).code, 0);
    assert.deepEqual([await restoredOffset(backup), await restoredOffset(join(backup, 'data-0001'))], [7, 1]);
  }

  const earlier = join(own, 'data-0001');
  assert.equal((await commandInProcess(['backup', 'save', join(directory, 'copy'), '--from-data', earlier])).code, 0);
  assert.equal((await commands.run('backup', 'save', earlier)).code, 2, 'a generation is not a backup to save into');
  const segment = (await readdir(join(earlier, 'partition-0001'))).find((name) => name.endsWith('.segment')) ?? assert.fail();
  await writeFile(join(earlier, 'partition-0001', segment), '');
  const verified = await commandInProcess(['backup', 'verify', own]);
  assert.equal(verified.code, 6, verified.out);
  assert.match(verified.out, /data-0001/);
}

for (const commit of ['5da6cc2', '3da0ee5'] as const)
  test(`a save after compaction keeps the generation of ${commit}, and exits 1 once`, { timeout: 240_000 }, (context) =>
    checkGap(context, commit),
  );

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
