// The commands on three nodes that have compacted their logs up to thin snapshots, while the archive's store is down.
import assert from 'node:assert/strict';
import { readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { parseSnapshotName } from '../../../log/snapshots/snapshot-format.ts';
import { commandInProcess, READY_MS, ready, SETTLE_MS, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

/** Enough keys for thin snapshots at the minimum snapshot interval. */
const KEYS = 3_000;
const FILLER = 'x'.repeat(70_000);

async function snapshotFiles(data: string) {
  const directory = join(data, 'partition-0001');
  return (await readdir(directory)).flatMap((name) => {
    const parsed = parseSnapshotName(name);
    return parsed?.kind === 'whole' ? [{ file: join(directory, name), isThin: parsed.isThin }] : [];
  });
}

test('a new backup and the offline tools need no complete snapshot and no store', { timeout: 300_000 }, async (context) => {
  const directory = await temporaryDirectory(context);
  const [store, backup] = [join(directory, 'store'), join(directory, 'backup')];
  const cluster = await startCluster(context, {
    nodes: 3,
    storage: { retention: { bytes: '2MiB' }, snapshotInterval: '64KiB' },
    env: { LEDGERLINE_ARCHIVE_URL: pathToFileURL(store).href },
  });
  const run = async (code: number, ...words: string[]): Promise<string> => {
    const result = await commandInProcess(words, { url: cluster.url });
    assert.equal(result.code, code, result.out + result.err);
    return result.out + result.err;
  };
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  await Promise.all(Array.from({ length: KEYS }, (_, at) => ledger.submit({ type: 't', key: `invoice-${at}`, data: 'x' })));
  const nodes = async () => (await ledger.status()).partitions[0]?.nodes ?? [];
  const isCompactedWithThinSnapshots = async (): Promise<boolean> => {
    const files = await Promise.all(cluster.ids().map((id) => snapshotFiles(cluster.dataDirectory(id))));
    const isCompacted = (await nodes()).every(({ storage }) => (storage?.firstIndex ?? 1) > 1);
    if (isCompacted && files.every((ofNode) => ofNode.filter(({ isThin }) => isThin).length >= 2)) return true;
    await ledger.submit({ type: 't', data: FILLER });
    return false;
  };
  await until('every node has compacted its log and has thin snapshots', isCompactedWithThinSnapshots, SETTLE_MS);
  await until('every node has caught up', async () => new Set((await nodes()).map(({ applied }) => applied)).size === 1);
  await cluster.stop();
  // Whether a node has a complete snapshot at this moment depends on timing. It completes none while the store is down.
  for (const id of cluster.ids())
    for (const { file, isThin } of await snapshotFiles(cluster.dataDirectory(id))) if (!isThin) await rm(file);
  await rename(store, `${store}-away`);
  await writeFile(store, 'not a directory');

  const data = cluster.dataDirectory('n1');
  assert.match(await run(0, 'log', 'verify', data), /^sound$/m);
  assert.match(await run(0, 'log', 'ls', data), /whole, thin/);
  await run(0, 'log', 'stats', data);
  await run(0, 'log', 'dump', data);
  await rename(join(data, 'key-index'), join(directory, 'key-index'));
  assert.match(await run(6, 'log', 'verify', data), /the key index is missing/);
  await rename(join(directory, 'key-index'), join(data, 'key-index'));

  for (const id of cluster.ids()) cluster.startNode(id);
  await ready(cluster, { everyNode: true });
  await ledger.submit({ type: 't', key: 'unarchived', data: 'x' });
  const saved = await run(0, 'backup', 'save', backup, '--timeout', '60s');
  assert.match(saved, /the backup begins with a snapshot/);
  assert.equal(saved.match(/waiting for n\d to write a complete snapshot/g)?.length, 1, saved);
  await cluster.stop();
  assert.match(await run(0, 'backup', 'verify', backup), /history equal, .* state of a restored node equal/);
});
