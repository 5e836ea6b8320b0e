// Downloads over a slow link: the deadline measures the lack of progress, not the time for a message.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { FakeCluster } from '../../../support/fake-server.ts';
import { snapshotAt } from '../../../support/fake-storage.ts';
import { FaultyLink } from '../../../support/faulty-link.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';

const FILE = randomBytes(256 * 1024);

/** One node behind the link, with a snapshot that it sends as one message. */
async function behindLink(t: TestContext) {
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  const { address, stored } = cluster.node('n1');
  Object.assign(stored, { file: FILE, pieceBytes: FILE.length, snapshots: [snapshotAt(7, FILE.length)] });
  const link = await FaultyLink.to(t, Number(address.split(':')[1]));
  cluster.advertise = () => `127.0.0.1:${link.port}`;
  const ledger = await Ledgerline.connect(`ledgerline://127.0.0.1:${link.port}`);
  t.after(() => ledger.close());
  const download = async (deadlineMs: number) => Buffer.concat(await Readable.from(ledger.snapshots().fetch(7, { deadlineMs })).toArray());
  return { link, stored, download };
}

test('a message that takes longer than the deadline arrives in one attempt', async (t) => {
  useSteadyTime(t);
  const { link, stored, download } = await behindLink(t);
  link.bytesPerSecond = FILE.length / 3;
  assert.deepEqual(await download(1_500), FILE);
  assert.equal(stored.streams, 1);
});

test('a download that stops within a message fails at its deadline', async (t) => {
  useSteadyTime(t);
  const { link, download } = await behindLink(t);
  link.bytesPerSecond = FILE.length / 3;
  setTimeout(() => link.stall('backward'), 500);
  assert.equal((await failureOf(download(1_000))).retryable, true);
});

test('consecutive downloads share a connection', async (t) => {
  const { link, download } = await behindLink(t);
  await download(10_000);
  const { connections } = link;
  await download(10_000);
  assert.equal(link.connections, connections);
});
