// A cluster of the last release that was never finalized: every node has cluster format 1. This build would raise it.
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { type CleanupScope, type ClusterOptions, READY_MS, ready, startCluster } from './processes.ts';

/** Removes both format markers from a stopped node, which must have no transaction. */
async function removeFormatMarkers(cluster: DevCluster, id: string): Promise<void> {
  for (const name of ['manifest.json', 'key-index']) await rm(join(cluster.dataDirectory(id), name), { recursive: true });
}

export async function startFormat1Cluster(
  scope: CleanupScope,
  options: ClusterOptions & Required<Pick<ClusterOptions, 'program'>>,
): Promise<DevCluster> {
  const cluster = await startCluster(scope, options);
  await cluster.stop();
  for (const id of cluster.ids()) await removeFormatMarkers(cluster, id);
  for (const id of cluster.ids()) cluster.startNode(id);
  await ready(cluster, { everyNode: true });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  assert.equal(await ledger.clusterFormat(), 1);
  return cluster;
}
