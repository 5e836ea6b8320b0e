// `node build/test/support/write-format-fixture.js` rewrites test/fixtures/cluster-format-6 with this build: a data
// directory, a backup and a handshake. Run it only until a release has that format.
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Ledgerline } from '@ledgerline/client';
import { decodeStreamStart, encodeStreamStart } from '../../rpc/peers/peer-service.ts';
import { copyToFixture } from './fixture-node.ts';
import { writeFormat6History } from './format-6-history.ts';
import { Cleanups, commandsOf, READY_MS, startCluster, temporaryDirectory } from './processes.ts';

const FIXTURE = 'test/fixtures/cluster-format-6';

const cleanups = new Cleanups();
try {
  const backup = join(await temporaryDirectory(cleanups), 'backup');
  const cluster = await startCluster(cleanups, { nodes: 1 });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  await writeFormat6History(ledger);
  await commandsOf(cluster).json('backup', 'save', backup);
  await cluster.stop();
  await rm(FIXTURE, { recursive: true, force: true });
  await copyToFixture(cluster.dataDirectory('n1'), join(FIXTURE, 'data'));
  await copyToFixture(backup, join(FIXTURE, 'backup'));
  const start = decodeStreamStart(await readFile('test/fixtures/cluster-format-4/handshake'));
  await writeFile(join(FIXTURE, 'handshake'), encodeStreamStart({ ...start, hello: { ...start.hello, protocolMin: 6, protocolMax: 6 } }));
} finally {
  await cleanups.run();
}
