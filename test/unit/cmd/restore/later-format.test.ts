// `backup save` beside a cluster that a later release has finalized.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { NEWEST_CLUSTER_FORMAT } from '../../../../consensus/ports/cluster-format.ts';
import { FakeCluster } from '../../../support/fake-server.ts';
import { commandInProcess, temporaryDirectory } from '../../../support/processes.ts';

test('a backup of an unknown cluster format is refused, and gets no manifest', async (t) => {
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  cluster.format = NEWEST_CLUSTER_FORMAT + 1;
  const backup = join(await temporaryDirectory(t), 'backup');
  const { code, err } = await commandInProcess(['backup', 'save', backup], { url: cluster.url });
  assert.match(
    err,
    new RegExp(`VERSION: .*the cluster has format ${cluster.format}.*with the version of ledgerline that the nodes run`, 's'),
  );
  assert.deepEqual([code === 0, existsSync(join(backup, 'manifest.json'))], [false, false]);
});
