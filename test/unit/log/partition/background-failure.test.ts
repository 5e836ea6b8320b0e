// A write that no caller awaits makes the log unusable, so its failure must reach the node.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { entriesAfter, openLog } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { TestCluster } from '../../../support/node-cluster.ts';

for (const when of ['before', 'after']) {
  test(`a failed seal is reported to a listener that is set ${when} the failure`, async () => {
    const disk = new MemoryDisk();
    const rename = disk.rename.bind(disk);
    disk.rename = async (from, to) => {
      if (!to.endsWith('.seal')) return rename(from, to);
      await setImmediate();
      throw Object.assign(new Error('EIO: a seal'), { code: 'EIO' });
    };
    const log = await openLog(disk);
    const failures: Error[] = [];
    if (when === 'before') log.onFailure((error) => failures.push(error));
    for (const entry of entriesAfter(undefined, { term: 1, sizes: [5000, 5000, 5000] })) {
      if (log.sealedSegments().length === 0) await log.append([entry]);
    }
    await log.close();
    if (when === 'after') log.onFailure((error) => failures.push(error));
    assert.match(String(failures[0]), /cannot seal or remove a segment: EIO/);
  });
}

test('an idle node exits when a background write of its log fails, unless it has closed', async (t) => {
  const cluster = await TestCluster.started(1);
  t.after(() => cluster.close());
  const host = cluster.host(1);
  const error = new Error('EIO: a seal');
  host.log.failInBackground(error);
  assert.equal(host.failure, error);
  host.failure = undefined;
  await cluster.stop(host);
  host.log.failInBackground(error);
  assert.equal(host.failure, undefined);
});
