// A cluster with an archive loses the archive and two of its three nodes. The survivor has a compacted log and only
// thin snapshots. Its key index supplies the keys, so the restored cluster still recognizes every duplicate.
import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { liftDrill } from '../../support/drill.ts';
import { filesOf } from '../../support/file-damage.ts';
import { commandInProcess, leaderOf, READY_MS, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

/** Enough keys that periodic snapshots are thin. */
const KEYS = 2_000;
const FILLER = 'x'.repeat(70_000);
const TIMEOUTS = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };

function submitKeys(ledger: Ledgerline) {
  return Promise.all(Array.from({ length: KEYS }, (_, at) => ledger.submit({ type: 't', key: `invoice-${at}`, data: 'x' })));
}

async function succeeds(...words: string[]) {
  const result = await commandInProcess(words);
  assert.equal(result.code, 0, result.out + result.err);
  return result;
}

function indexOf(file: string | undefined): number {
  return Number.parseInt(basename(file ?? '0'), 10);
}

/** Appends until the node has compacted its log, and has a thin snapshot of all entries that exist now. */
async function fillUntilThin(cluster: DevCluster, ledger: Ledgerline, node: string): Promise<void> {
  const lastIndex = await ledger.snapshots().take();
  const fill = () => ledger.submit({ type: 't', data: FILLER });
  // Enough to overflow the first segment.
  await Promise.all(Array.from({ length: 16 }, fill));
  await until('the log is compacted, and a thin snapshot covers the keys', async () => {
    await fill();
    const firstIndex = (await ledger.status()).partitions[0]?.nodes.find(({ id }) => id === node)?.storage?.firstIndex ?? 0;
    return firstIndex > 1 && indexOf((await filesOf(cluster, node, '.thin-snapshot')).at(-1)) >= Math.max(firstIndex, lastIndex);
  });
  await ready(cluster, { everyNode: true });
}

/** Makes the node complete its newest thin snapshot, and returns the result. */
async function completedByNode(cluster: DevCluster, ledger: Ledgerline, node: string) {
  let index = 0;
  const parts: Uint8Array[] = [];
  await until('the node has completed its newest snapshot', async () => {
    index = indexOf((await filesOf(cluster, node, '.thin-snapshot')).at(-1));
    parts.length = 0;
    try {
      for await (const part of ledger.snapshots().fetch(index, { node })) parts.push(part);
      return parts.length > 0;
    } catch {
      // The first request only starts the completion.
      return false;
    }
  });
  return { index, bytes: Buffer.concat(parts) };
}

test('a cluster restored from one node with only thin snapshots commits no key twice', { timeout: 240_000 }, async (context) => {
  const directory = await temporaryDirectory(context);
  const archive = { url: pathToFileURL(join(directory, 'archive')).href };
  const cluster = await startCluster(context, { storage: { retention: 'snapshot', snapshotInterval: '64KiB' }, archive });
  const leader = await leaderOf(cluster);
  const survivor = cluster.ids().find((id) => id !== leader) ?? assert.fail('a follower');
  await using ledger = await Ledgerline.connect(cluster.url, TIMEOUTS);
  const receipts = await submitKeys(ledger);
  await fillUntilThin(cluster, ledger, survivor);
  const completed = await completedByNode(cluster, ledger, survivor);
  const lastOffset = await ledger.committedOffset();
  await cluster.stop('SIGKILL');
  // The node would delete its complete snapshots only after a delay. It may also have just finished another thin one.
  const newer = (await filesOf(cluster, survivor, '.thin-snapshot')).filter((file) => indexOf(file) > completed.index);
  for (const file of [...(await filesOf(cluster, survivor, '.snapshot')), ...newer]) await rm(file);

  const backup = join(directory, 'backup');
  const { err } = await succeeds('backup', 'save', backup, '--from-data', cluster.dataDirectory(survivor));
  assert.match(err, new RegExp(`completing the thin snapshot of entry ${completed.index} `));
  const saved = await readFile(join(backup, 'data-0001/partition-0001', `${String(completed.index).padStart(16, '0')}.snapshot`));
  assert.ok(saved.equals(completed.bytes), 'the backup has the snapshot that the node wrote');

  const next = await DevCluster.prepare({ directory: join(directory, 'next'), nodes: 1, partitions: 1, basePort: 0 });
  try {
    await succeeds('restore', backup, '--drill', '--config', next.configFile('n1'));
    await liftDrill(next.dataDirectory('n1'));
    next.startNode('n1');
    await ready(next, { everyNode: true });
    await using restored = await Ledgerline.connect(next.url, TIMEOUTS);
    assert.deepEqual(
      (await submitKeys(restored)).map(({ offset, duplicate }) => [offset, duplicate]),
      receipts.map(({ offset }) => [offset, true]),
    );
    assert.equal(await restored.committedOffset(), lastOffset);
  } finally {
    await next.stop('SIGKILL');
  }
});
