// Named keys that a release stored in LevelDB stay known through their migration to runs, a kill, and damage to a run.

import assert from 'node:assert/strict';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { metricsAddress } from '../../support/alerts.ts';
import { linesSinceStart } from '../../support/file-damage.ts';
import { copying, startFixtureNode } from '../../support/fixture-node.ts';
import { READY_MS, ready, until } from '../../support/processes.ts';

test('named keys survive the migration, a kill, and the rebuilding of a damaged index', async (context) => {
  // Version 0.1.0 has stored the first 200 keys in LevelDB.
  const { cluster, ledger } = await startFixtureNode(
    context,
    copying('test/fixtures/release-3da0ee5/keys', { metrics: { listen: (await freePorts(1))[0] } }),
  );
  const index = join(cluster.dataDirectory('n1'), 'key-index');
  const logged = (words: RegExp) =>
    until(`n1 logs ${words}`, async () => words.test(JSON.stringify(await linesSinceStart(cluster, 'n1'))), READY_MS);
  const start = async (): Promise<void> => {
    cluster.startNode('n1');
    await ready(cluster);
  };
  /** Submits the first `count` keys, and checks that only the new ones among them were appended. */
  const submit = async (count: number): Promise<void> => {
    await Promise.all(Array.from({ length: count }, (_, key) => ledger.submit({ type: 'note', data: 'x', key: `key-${key}` })));
    assert.equal(await ledger.committedOffset(), count);
  };

  assert.equal(await ledger.committedOffset(), 200);
  await submit(300);
  await logged(/keys-migrated/);
  const metrics = await (await fetch(`http://${await metricsAddress(cluster, 'n1')}/metrics`)).text();
  assert.match(metrics, /^ledgerline_key_index_keys\S* (2\d\d|300)$.*^ledgerline_key_index_level_keys\S* 0$/ms);
  await cluster.kill('n1');
  await start();
  await submit(350);

  const corruptRuns = async (change: (bytes: Buffer) => Buffer): Promise<void> => {
    await cluster.kill('n1', 'SIGTERM');
    for (const name of (await readdir(join(index, 'runs'))).filter((each) => each.endsWith('.run')))
      await writeFile(join(index, 'runs', name), change(await readFile(join(index, 'runs', name))));
  };
  await corruptRuns((bytes) => bytes.fill(0, bytes.length - 64));
  await start();
  await logged(/key-filter-repaired/);
  await submit(375);

  // A filter cannot be derived from a corrupt block.
  await corruptRuns((bytes) => bytes.fill(0, 0, 64).fill(0, bytes.length - 64));
  cluster.startNode('n1');
  await logged(/CORRUPT.*the key index is damaged.*Remove the directory/);
  await until('n1 has exited', () => !cluster.isRunning('n1'));
  await rm(index, { recursive: true });
  await start();
  await submit(400);
});
