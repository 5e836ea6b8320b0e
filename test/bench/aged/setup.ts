// Builds an aged ledger. A node commits the payments at full speed. Its log is rewritten offline into small entries
// with past timestamps, which are also uploaded as chunks. The node replays that log and takes a snapshot, and the log
// is dropped. Retention would reach the same state, but would first read every chunk back.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Ledgerline } from '@ledgerline/client';
import { TransferRow } from '#model/transfer-row.js';
import type { PartitionStorage } from '../../../consensus/ports/partition-storage.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { batchRows, encodeBatch } from '../../../consensus/vocabulary/batch.ts';
import type { ClusterLimits, Entry, EntryBody, NodeId } from '../../../consensus/vocabulary/types.ts';
import { createArchive } from '../../../log/archive/archive.ts';
import { openStore } from '../../../log/archive/stores/open-store.ts';
import { EntryAppender, lastOf } from '../../../log/backup/appender.ts';
import { type DataDirectory, openDataDirectory, partitionName } from '../../../log/data-directory.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { chainDigest } from '../../../log/format/chain-digest.ts';
import { frameBytes } from '../../../log/format/frame.ts';
import { until } from '../../support/processes.ts';
import { figure } from '../markdown-table.ts';
import { MiB } from '../measure.ts';
import { cpuMicroseconds } from '../server-usage.ts';
import { ChunkUpload } from './chunk-upload.ts';
import {
  type BuiltHistory,
  CHUNK_PAYMENTS,
  type History,
  offsetOf,
  PAYMENT_INTERVAL_MS,
  paymentOf,
  periodOf,
  timeOf,
  USERS,
} from './history.ts';
import { ARCHIVE_URL, NODE, type Site, STEP_MS_MAX } from './site.ts';

/** A multiple of `CHUNK_PAYMENTS`. */
const LIST_PAYMENTS = 16_000;

/** Leaves the node stopped. */
export async function buildLedger(site: Site, size: Pick<History, 'payments' | 'entryPayments'>): Promise<BuiltHistory> {
  const usage = () => ({ seconds: performance.now() / 1000, cpuSeconds: cpuMicroseconds([process.pid]) / 1e6 });
  let before = usage();
  const report = (step: string): void => {
    const now = usage();
    console.error(`  ${step}: ${figure(now.seconds - before.seconds)} s, ${figure(now.cpuSeconds - before.cpuSeconds)} s of CPU time`);
    before = now;
  };
  // A periodic snapshot would only cost time.
  const cluster = await site.prepare('node', { storage: { snapshotInterval: '64GiB' } });
  const history = await commitPayments(await site.start(cluster), size);
  await site.stop();
  report('committed the payments');

  const [path, sourcePath] = [cluster.dataDirectory(NODE), join(site.directory, 'source')];
  await rename(path, sourcePath);
  await mkdir(path, { mode: 0o700 });
  for (const name of ['identity', 'genesis', 'manifest.json']) await cp(join(sourcePath, name), join(path, name));
  const { upload, logBytes, lastIndex } = await withLog(sourcePath, async (source, { genesisText = '' }) => {
    const { limits } = JSON.parse(genesisText) as { limits: ClusterLimits };
    const identity = { cluster: hash('sha256', genesisText), partitions: 1, limits, earlier: [] };
    const store = await openStore({ url: ARCHIVE_URL }, { env: site.s3.env, isReadOnly: false });
    await createArchive(store, identity).finally(() => store.close());
    const upload = new ChunkUpload(site.s3.filerEndpoint, identity.cluster);
    return { upload, ...(await withLog(path, (target) => rewriteLog(history, { source, target, upload }))) };
  });
  await rm(sourcePath, { recursive: true });
  report('rewrote the log and uploaded the chunks');

  const ledger = await site.start(cluster);
  report('replayed the log');
  const index = await ledger.snapshots().take();
  const name = `${String(index).padStart(16, '0')}.snapshot`;
  await until('the snapshot is complete', () => existsSync(join(path, partitionName(1), name)), STEP_MS_MAX);
  await site.stop();
  await withLog(path, async (storage) => {
    await upload.add(await storage.read({ from: lastIndex + 1, to: storage.lastIndex, bytesMax: MiB }));
    await upload.finish();
    await storage.reset(await lastOf(storage));
  });
  report('took a snapshot and dropped the log');
  return { ...history, logBytes, chunkBytes: upload.bytes };
}

async function commitPayments(ledger: Ledgerline, size: Pick<History, 'payments' | 'entryPayments'>): Promise<History> {
  const accounts = ledger.accounts();
  const ids = ['shop', ...Array.from({ length: USERS }, (_, user) => `users:${user}`)];
  await accounts.open([{ id: 'bank', asset: 'EUR/2', min: null }, ...ids.map((id) => ({ id, asset: 'EUR/2' }))]);
  const history = { ...size, startMs: Date.now() - size.payments * PAYMENT_INTERVAL_MS, firstOffset: (await ledger.committedOffset()) + 1 };
  const pay = async (from: number, to: number): Promise<void> => {
    for (let first = from; first < to; first += LIST_PAYMENTS) {
      const list = Array.from({ length: Math.min(LIST_PAYMENTS, to - first) }, (_, at) => paymentOf(first + at));
      for (const result of await accounts.transferMany(list, { receipts: false })) if (!result.ok) throw result.error;
    }
  };
  const { end, close } = periodOf(history);
  await pay(0, close);
  await accounts.closePeriod({ key: 'close', before: new Date(timeOf(history, end)) });
  await pay(close, size.payments);
  assert.equal(await ledger.committedOffset(), offsetOf(history, size.payments - 1));
  return history;
}

/** Opens the log of a stopped node. */
async function withLog<T>(path: string, use: (storage: PartitionStorage, directory: DataDirectory) => Promise<T>): Promise<T> {
  const directory = await openDataDirectory({
    disk: nodeDisk(),
    path,
    nodeId: NODE as NodeId,
    newIncarnation: () => assert.fail('no identity'),
  });
  try {
    return await use(await directory.openPartition(1), directory);
  } finally {
    await directory.close();
  }
}

interface Rewrite {
  readonly source: PartitionStorage;
  readonly target: PartitionStorage;
  readonly upload: ChunkUpload;
}

/** A transfer row has offsets and balances, but no index or time, so it stays valid in another entry. */
async function rewriteLog(history: History, { source, target, upload }: Rewrite): Promise<{ logBytes: number; lastIndex: number }> {
  const appender = await EntryAppender.open(target);
  const rows: TransferRow[] = [];
  let chunk: Entry[] = [];
  let payments = 0;
  let logBytes = 0;
  const append = ({ term, type, count, payload }: Omit<EntryBody, 'timestamp' | 'firstOffset'>): Promise<void> => {
    const { lastIndex, lastDigest: previousDigest, nextOffset: firstOffset } = appender.end;
    const [index, timestamp] = [lastIndex + 1, timeOf(history, payments)];
    const entry = { index, term, type, timestamp, firstOffset, count, payload, previousDigest, digest: previousDigest };
    entry.digest = chainDigest(previousDigest, index, entry);
    chunk.push(entry);
    logBytes += frameBytes(payload.length);
    return appender.add(entry);
  };
  for (let from = 1; from <= source.lastIndex && payments < history.payments; from++) {
    const entry = defined((await source.read({ from, to: from, bytesMax: 1 }))[0], 'an entry of the log');
    const batch = entry.type === 'batch' ? batchRows(entry.payload, entry.count) : [];
    if (!(batch[0] instanceof TransferRow)) {
      await append(entry);
      continue;
    }
    for (const row of batch) {
      assert.ok(row instanceof TransferRow, 'every payment has a transfer row');
      if (rows.push(row) < history.entryPayments) continue;
      await append({ term: entry.term, type: 'batch', count: rows.length, payload: encodeBatch(rows) });
      payments += rows.splice(0).length;
      if (payments % CHUNK_PAYMENTS !== 0) continue;
      await upload.add(chunk);
      chunk = [];
    }
  }
  await appender.flush();
  assert.equal(payments, history.payments);
  return { logBytes, lastIndex: appender.end.lastIndex };
}
