// `node build/test/support/write-format-fixture.js` rewrites test/fixtures/cluster-format-3 with this build. Run it
// only until that format is released: afterwards the fixture never changes.
import assert from 'node:assert/strict';
import { cp, rm } from 'node:fs/promises';
import { Ledgerline } from '@ledgerline/client';
import { writeFormat3History } from './format-3-history.ts';
import { Cleanups, commandsOf, READY_MS, startCluster } from './processes.ts';

const FIXTURE = 'test/fixtures/cluster-format-3';
/** LevelDB creates these files when it opens a store. The key index of a backup is only its lock. */
const isContent = (path: string): boolean => !/\/(LOCK|LOG|LOG\.old|data-0001\/key-index)$/.test(path);

const cleanups = new Cleanups();
try {
  const cluster = await startCluster(cleanups, { nodes: 1 });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  assert.equal(await ledger.clusterFormat(), 3);
  await writeFormat3History(ledger, cluster.url);
  const backup = `${cluster.dataDirectory('n1')}-backup`;
  await commandsOf(cluster).json('backup', 'save', backup);
  await cluster.stop();
  for (const [name, source] of Object.entries({ data: cluster.dataDirectory('n1'), backup })) {
    await rm(`${FIXTURE}/${name}`, { recursive: true, force: true });
    await cp(source, `${FIXTURE}/${name}`, { recursive: true, filter: isContent });
  }
} finally {
  await cleanups.run();
}
