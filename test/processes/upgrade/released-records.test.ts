// This build enforces the caller, loss and bootstrap records that each release from 0.5.0 on wrote.
import assert from 'node:assert/strict';
import { cp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { listOf } from '../../support/account-history.ts';
import { drainConsumer, scopedAs, updateView } from '../../support/fixture-checkpoints.ts';
import { copying, restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { commitMarker } from '../../support/fixture-webhooks.ts';
import { checkFormat4History } from '../../support/format-4-history.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, temporaryDirectory, until } from '../../support/processes.ts';
import { releasesFrom } from '../../support/released.ts';

for (const commit of releasesFrom('e106efe')) {
  const fixture = `test/fixtures/release-${commit}`;

  test(`a view and a consumer of ${commit} resume only for their recorded caller`, { skip: needs('PostgreSQL') }, async (context) => {
    const { cluster, ledger } = await startFixtureNode(context, copying(fixture));
    const database = await MirrorDatabase.create(await TestPostgres.start(context));
    await database.psql(['--file', join(fixture, 'checkpoints.sql')]);
    const store = postgresStore({ pool: database.pool });
    await using other = await Ledgerline.connect(cluster.url, scopedAs('merchant'));
    for (const follow of [updateView, drainConsumer])
      await assert.rejects(follow(other, store), { code: 'FORBIDDEN', message: /belongs to the caller 'auditor'/ });

    await using owner = await Ledgerline.connect(cluster.url, scopedAs('auditor'));
    const to = await commitMarker(ledger, 'upgraded');
    const rows = (await listOf(ledger.tail({ from: 1, to, types: ['marker'] }))).map(({ offset }) => offset);
    assert.deepEqual(await updateView(owner, store), { applied: [to], rows });
    assert.deepEqual(await drainConsumer(owner, store), [to]);
  });

  test(`an archive with a loss that ${commit} accepted is restored, and verifies only with that record`, async (context) => {
    const archive = await temporaryDirectory(context);
    await cp(join(fixture, 'archive-with-loss'), archive, { recursive: true });
    const url = pathToFileURL(archive).href;
    const { cluster, ledger } = await startFixtureNode(context, restoring(url));
    await checkFormat4History(ledger, cluster.url);
    await rm(join(archive, 'partition-0001/losses'), { recursive: true });
    assert.equal((await commandInProcess(['backup', 'verify', url])).code, 6);
  });

  test(`the bootstrap record of ${commit} blocks an empty node, but not the node that wrote it`, async (context) => {
    const cleanups = new Cleanups();
    context.after(() => cleanups.run());
    const record = join(await temporaryDirectory(cleanups), 'record');
    await cp(join(fixture, 'bootstrap-record'), record);
    const [directory, env] = [await temporaryDirectory(cleanups), { LEDGERLINE_BOOTSTRAP_RECORD: record }];
    const cluster = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory, env });
    cleanups.after(() => cluster.stop('SIGKILL'));
    cluster.startNode('n1');
    await until('the node waits', async () => (await cluster.lastLines('n1', 10)).includes('records an earlier ledger'));

    await cluster.stop();
    await rm(cluster.dataDirectory('n1'), { recursive: true });
    await copying(fixture)(cluster);
    cluster.startNode('n1');
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
    await commitMarker(ledger, 'upgraded');
    assert.deepEqual(await readFile(record), await readFile(join(fixture, 'bootstrap-record')));
  });
}
