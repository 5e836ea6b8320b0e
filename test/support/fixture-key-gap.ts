// The part of a release fixture that needs a cluster: the data directories of two of its three nodes. Both have levels
// in their key index. The late follower has installed a thin snapshot, and has fetched only a part of its gap.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { RunDirectory } from '../../log/keys/run-directory.ts';
import { type Manifest, readManifest } from '../../log/keys/run-manifest.ts';
import { packDirectory, prepareOnFixedPorts, unpackDirectory } from './fixture-cluster.ts';
import { writeFormat5History } from './format-5-history.ts';
import { runOptions } from './key-runs.ts';
import { type CleanupScope, MAIN, READY_MS, ready, until } from './processes.ts';
import { releasedVersion, releasedWithEdits, type SupportedRelease } from './released.ts';

export const [COMPLETE, LATE] = ['n1', 'n3'];
/** The stored membership fixes the addresses. These ports are below the range of `freePorts`. */
const LAYOUT = { nodes: 3, partitions: 1, basePort: 9860 };
const STORAGE = { retention: 'snapshot', snapshotInterval: '64KiB' };
const PAYMENTS = Array.from({ length: 600 }, (_, at) => ({ key: `pay-${at}`, from: 'bank', to: 'shop', amount: 1n }));
const FILLER = { type: 'filler', data: 'x'.repeat(100_000) };
/** Small segments and runs reach compaction and the levels early. The fetch of a gap stops after its first part. */
const EDITS = [
  { file: 'cmd/server/archive/archive-config.ts', find: 'segmentBytes: undefined', replace: 'segmentBytes: MiB' },
  { file: 'log/keys/run-directory.ts', find: 'FINAL_RUN_KEYS = 2 ** 24', replace: 'FINAL_RUN_KEYS = 256' },
  { file: 'log/keys/run-transfer.ts', find: 'if (firstPage === undefined', replace: '$& || gap.first.some(Boolean)' },
];

function prepareCluster(scope: CleanupScope, program: string): Promise<DevCluster> {
  return prepareOnFixedPorts(scope, { ...LAYOUT, storage: STORAGE, program: () => program });
}

export function keyManifestOf(cluster: DevCluster, id: string): Promise<Manifest> {
  return readManifest(new RunDirectory(runOptions(nodeDisk(), { path: join(cluster.dataDirectory(id), 'key-index', 'runs') })), 1);
}

export function hasPartlyFilledGap({ transfer }: Manifest): boolean {
  return transfer?.gaps.some(({ after, first }) => after > 0 && first.some(Boolean)) === true;
}

/** Appends until the running nodes have compacted all entries that exist now. */
async function compact(ledger: Ledgerline): Promise<void> {
  // A leader keeps the log for a follower that it still regards as responsive.
  const isDown = async () => (await ledger.members()).partitions[0]?.progress.find(({ id }) => id === LATE)?.isActive === false;
  await until('the leader has noticed that a node is down', isDown);
  const nodes = async () => (await ledger.status()).partitions[0]?.nodes ?? [];
  const last = Math.max(...(await nodes()).map((node) => node.last));
  await until('the log is compacted', async () => {
    await ledger.submit(FILLER);
    return (await nodes()).every(({ storage }) => storage === undefined || storage.firstIndex > last + 1);
  });
}

export async function writeKeyGapFixture(scope: CleanupScope, commit: SupportedRelease, fixture: string): Promise<void> {
  const cluster = await prepareCluster(scope, await releasedWithEdits(commit, 'key-gap', EDITS));
  for (const id of cluster.ids()) cluster.startNode(id);
  await ready(cluster, { everyNode: true });
  const client = (await releasedVersion(commit)).Ledgerline;
  await using ledger = await client.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  await ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await ledger.accounts().transferMany(PAYMENTS.slice(0, PAYMENTS.length / 2));
  await writeFormat5History(ledger);
  await cluster.kill(LATE, 'SIGTERM');
  await ledger.accounts().transferMany(PAYMENTS.slice(PAYMENTS.length / 2));
  await compact(ledger);
  cluster.startNode(LATE);
  await until('a part of the gap is filled', async () => hasPartlyFilledGap(await keyManifestOf(cluster, LATE)));
  await cluster.stop();
  for (const id of [COMPLETE, LATE]) await packDirectory({ from: cluster.dataDirectory(id), to: join(fixture, id) });
}

/** Prepares a cluster of this build with the two data directories. Starts no node. */
export async function loadKeyGapFixture(scope: CleanupScope, fixture: string): Promise<DevCluster> {
  const cluster = await prepareCluster(scope, MAIN);
  for (const id of [COMPLETE, LATE]) await unpackDirectory({ from: join(fixture, id), to: cluster.dataDirectory(id) });
  return cluster;
}

/** The leader recognizes every payment. */
export async function checkKeyGapPayments(ledger: Ledgerline): Promise<void> {
  const results = await ledger.accounts().transferMany(PAYMENTS, { receipts: false });
  assert.equal(results.filter((result) => result.ok && result.duplicate).length, PAYMENTS.length);
  assert.equal((await ledger.accounts().get('shop'))?.balance, BigInt(PAYMENTS.length));
}
