// A real node with thin snapshots: restarts, a deleted key index, and backups by this version and the released ones.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

/** Enough keys that a complete snapshot is larger than the log between two snapshots, so the newest stays thin. */
const KEYS = 3_000;
const FILLER = 'x'.repeat(70_000);

const cleanups = new Cleanups();
let cluster: DevCluster;
let ledger: Ledgerline;

const submitKeys = () =>
  Promise.all(Array.from({ length: KEYS }, (_, at) => ledger.submit({ type: 't', key: `invoice-${at}`, data: 'x' })));
const fill = () => ledger.submit({ type: 't', data: FILLER });

/** Appends to the log until it is compacted and its newest snapshot is thin. */
function fillUntilThin(): Promise<unknown> {
  return until('the log is compacted, and the newest snapshot is thin', async () => {
    const storage = (await ledger.status()).partitions[0]?.nodes[0]?.storage;
    const complete = (await ledger.snapshots().list())[0]?.snapshots?.[0]?.index ?? 0;
    if (storage !== undefined && storage.firstIndex > 1 && storage.snapshotIndex > complete) return true;
    await fill();
    return false;
  });
}

before(async () => {
  cluster = await startCluster(cleanups, { nodes: 1, storage: { retention: 'snapshot', snapshotInterval: '64KiB' } });
  ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  await submitKeys();
  // Enough to overflow the first segment.
  await Promise.all(Array.from({ length: 16 }, fill));
  await fillUntilThin();
});
after(() => cleanups.run());

async function succeeds(...words: string[]): Promise<string> {
  const { code, out, err } = await commandInProcess(words);
  assert.equal(code, 0, out + err);
  return out;
}

test('the last release saves a backup from a node with thin snapshots', { skip: needs('the release history') }, async (context) => {
  const released = await releasedVersion(LAST_RELEASE);
  const backup = join(await temporaryDirectory(context), 'backup');
  const env = { PATH: process.env.PATH, LEDGERLINE_URL: cluster.url };
  await promisify(execFile)(process.execPath, [released.main, 'backup', 'save', backup, '--snapshot'], { env, timeout: READY_MS });
  assert.match(await succeeds('backup', 'verify', backup), /^sound: /m);
});

test('no key commits twice after a restart, or after the key index was deleted', async () => {
  const data = cluster.dataDirectory('n1');
  await fillUntilThin();
  const offset = await ledger.committedOffset();
  for (const isIndexDeleted of [false, true]) {
    await cluster.kill('n1');
    if (isIndexDeleted) await rm(join(data, 'key-index'), { recursive: true });
    cluster.startNode('n1');
    await ready(cluster, { everyNode: true });
    await submitKeys();
    assert.equal(await ledger.committedOffset(), offset);
  }
});
