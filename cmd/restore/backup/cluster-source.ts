// Adapts a running cluster as the source of a backup. It uses the SDK, so any available node can serve the requests.

import { setTimeout as delay } from 'node:timers/promises';
import {
  type ArchiveStatus,
  type ClusterStatus,
  type Ledgerline,
  LedgerlineError,
  type LogEntry,
  type NodeStatus,
} from '@ledgerline/client';
import { ancestryOf, reportedKindOf } from '@ledgerline/client/internal';
import type { PartitionRange } from '../../../log/backup/manifest.ts';
import { type ClusterSource, CompactedError, type SaveGoal } from '../../../log/backup/saving.ts';
import type { LocalLogs, NewestSnapshot } from '../../../log/backup/starting-snapshot.ts';
import { restoreKindOf } from '../../../log/format/restore-kind.ts';
import type { ArchiveSource } from '../../../log/identity/archive-source-file.ts';
import { CommandError } from '../../shared/exit.ts';
import type { WorkContext } from '../../shared/progress.ts';
import { isOfSource } from '../../shared/status/archive-status.ts';

/** The polling interval for a requested snapshot. */
const POLL_MS = 100;

/** Work that is connected to a cluster. */
export interface ClusterContext extends WorkContext {
  readonly ledger: Ledgerline;
  /** The deadline of each call, including its retries. */
  readonly timeoutMs: number;
}

/** With `takeSnapshots`, first takes a snapshot, which the backup then covers, so that `verify` can compare states. */
export function clusterSource(client: ClusterContext, options: { readonly takeSnapshots: boolean }): ClusterSource {
  const { ledger, signal, timeoutMs } = client;
  const goal = async (partition: number): Promise<SaveGoal> => {
    const index = options.takeSnapshots ? await takeSnapshot(client, partition) : 0;
    return { index, offset: await ledger.committedOffset({ partition, signal }) };
  };
  let status: Promise<ClusterStatus> | undefined;
  return {
    cluster: ledger.cluster,
    limits: ledger.limits,
    partitions: ledger.partitions,
    ...restoreKindOf(reportedKindOf(ledger)),
    goal,
    async localFirstIndex(partition) {
      // One status serves all partitions, because each request waits for unreachable nodes.
      status ??= ledger.status({ signal });
      return localLogsOf(nodesOf(await status, partition)).firstIndex;
    },
    completion: {
      localLogs: async (partition) => localLogsOf(nodesOf(await ledger.status({ signal }), partition)),
      request: (partition, wanted) => requestCompletion(client, partition, wanted),
    },
    async archiveBefore(partitions) {
      if (partitions.every(({ base }) => base.index === 0)) return undefined;
      return archiveLinkOf(await ledger.status({ signal }), partitions, client.note);
    },
    async ownArchive(partitions) {
      status ??= ledger.status({ signal });
      return archiveLinkOf(await status, partitions, () => undefined);
    },
    ancestry: () => ancestryOf(ledger),
    format: () => ledger.clusterFormat({ signal }),
    entries: (partition, from) => entriesOf(ledger.entries({ partition, from, signal, deadlineMs: timeoutMs })),
    async snapshots(partition) {
      const nodes = await ledger.snapshots({ partition }).list({ signal });
      return nodes
        .flatMap(({ node, snapshots }) =>
          (snapshots ?? []).map(({ offset, ...rest }) => ({ node, info: { ...rest, partition, nextOffset: offset + 1 } })),
        )
        .sort((left, right) => right.info.index - left.info.index);
    },
    fetch: (partition, { node, index, position }) => ledger.snapshots({ partition }).fetch(index, { node, position, signal }),
  };
}

/** The status has only the URL. `restore` supplies the settings, and reads the earlier links from the archive. */
export function archiveLinkOf(
  status: Statuses<Pick<NodeStatus, 'storage'>>,
  partitions: readonly PartitionRange[],
  onNote: (text: string) => void,
): ArchiveSource | undefined {
  const url = archiveUrlOf(status);
  if (url === undefined) return undefined;
  for (const { partition, base } of partitions) {
    const offset = archiveReports(status, partition).find((report) => report.url === url)?.offset ?? 0;
    if (offset < base.nextOffset - 1)
      onNote(`partition ${partition}: ${url} is not known to reach the start of the backup yet. ledgerline restore checks it again`);
  }
  return { settings: { url }, earlier: [] };
}

/** The archive to which the cluster writes. */
export function archiveUrlOf(status: Statuses<Pick<NodeStatus, 'storage'>>): string | undefined {
  return status.partitions.flatMap(({ partition }) => archiveReports(status, partition))[0]?.url;
}

function archiveReports(status: Statuses<Pick<NodeStatus, 'storage'>>, partition: number): ArchiveStatus[] {
  return nodesOf(status, partition)
    .flatMap(({ storage }) => storage?.archive ?? [])
    .filter(({ failure }) => failure?.code !== 'OTHER_HISTORY')
    .filter((report) => !isOfSource(report))
    .sort((left, right) => (right.offset ?? -1) - (left.offset ?? -1));
}

/** Whether nodes are configured to archive to this URL, none has found it yet, and none has the whole of some log. */
export function awaitsArchive({ partitions }: Statuses<Pick<NodeStatus, 'id' | 'role' | 'last' | 'storage'>>, url: string): boolean {
  const reports = partitions.flatMap(({ nodes }) => nodes.flatMap(({ storage }) => (storage?.archive?.url === url ? storage.archive : [])));
  const isCompacted = partitions.some(({ nodes }) => localLogsOf(nodes).firstIndex > 1);
  return isCompacted && reports.length > 0 && reports.every(({ offset }) => offset === undefined);
}

interface Statuses<Node> {
  readonly partitions: readonly { readonly partition: number; readonly nodes: readonly Node[] }[];
}

function nodesOf<Node>(status: Statuses<Node>, partition: number): readonly Node[] {
  return status.partitions.find((found) => found.partition === partition)?.nodes ?? [];
}

/** Prefers followers for a completion, because it competes with the leader's commits for CPU time and disk writes. */
export function localLogsOf(nodes: readonly Pick<NodeStatus, 'id' | 'role' | 'last' | 'storage' | 'unfit'>[]): LocalLogs {
  // An empty log, such as that of a joining node, starts at index 1 without holding that entry.
  const logs = nodes.flatMap(({ storage, ...node }) => (storage === undefined || node.last === 0 ? [] : [{ ...node, storage }]));
  logs.sort((left, right) => right.last - left.last);
  let firstIndex = logs[0]?.storage.firstIndex ?? 1;
  // The log of a node that was down may end before the other logs start.
  for (const { last, storage } of logs) if (last + 1 >= firstIndex) firstIndex = Math.min(firstIndex, storage.firstIndex);
  const withSpace = logs.filter(({ storage }) => !storage.isFull);
  // A node with a hung disk would accept the request, and never complete the snapshot.
  const serving = withSpace.filter(({ unfit }) => unfit?.canServe !== false);
  const newest = (serving.length > 0 ? serving : withSpace)
    .sort((left, right) => Number(left.role === 'leader') - Number(right.role === 'leader'))
    .map(({ id, storage }) => ({ node: id, index: storage.snapshotIndex }));
  return { firstIndex, newest };
}

/** Fetching a thin snapshot starts its completion: see `FetchSnapshot` in client.proto. */
async function requestCompletion({ ledger, signal }: ClusterContext, partition: number, { node, index }: NewestSnapshot): Promise<void> {
  try {
    for await (const _bytes of ledger.snapshots({ partition }).fetch(index, { node, signal })) return;
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'OVERLOADED') throw error;
  }
}

async function* entriesOf(pieces: AsyncIterable<readonly LogEntry[]>): AsyncGenerator<readonly LogEntry[], void, undefined> {
  try {
    yield* pieces;
  } catch (error) {
    // On a stream of entries, the `offset` of this error is an index.
    if (LedgerlineError.is(error) && error.code === 'COMPACTED')
      throw new CompactedError(error.message, { firstIndex: error.offset, cause: error });
    throw error;
  }
}

/** Takes a snapshot and waits until a node has it. */
async function takeSnapshot({ ledger, signal, timeoutMs }: ClusterContext, partition: number): Promise<number> {
  const snapshots = ledger.snapshots({ partition });
  const index = await snapshots.take({ signal });
  const end = performance.now() + timeoutMs;
  for (;;) {
    const nodes = await snapshots.list({ signal });
    if (nodes.some((node) => node.snapshots?.some((snapshot) => snapshot.index === index))) return index;
    if (performance.now() > end) {
      throw new CommandError(`partition ${partition}: no node has finished the snapshot at index ${index}`, {
        code: 'NOT_THERE_YET',
        hint: 'nothing was saved; give it more time with --timeout, or save without --snapshot',
      });
    }
    await delay(POLL_MS, undefined, { signal });
  }
}
