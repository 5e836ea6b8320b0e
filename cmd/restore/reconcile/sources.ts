// Opens the sources of `reconcile` without changing them, and checks that the restored cluster descends from theirs.
import { LedgerlineError } from '@ledgerline/client';
import { ancestryOf } from '@ledgerline/client/internal';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Archive } from '../../../log/archive/archive-types.ts';
import { ChunkWalk, UnusableChunkError } from '../../../log/archive/restore/chunk-walk.ts';
import { SalvagedDirectory } from '../../../log/backup/salvaged-directory.ts';
import type { SalvagedHistory } from '../../../log/backup/salvaged-source.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { CommandError, EXIT } from '../../shared/exit.ts';
import { checkFree } from '../../shared/log-errors.ts';
import { surveyWithProgress } from '../backup/salvage.ts';
import { sourcesOf } from '../backup/salvaged-archive.ts';
import type { RecordedSource } from '../recorded-runs.ts';
import { accessOf, withArchive } from '../source/archive-access.ts';
import type { ReconcileContext, ReconcileRequest } from './context.ts';
import { OldLog } from './old-log.ts';

const HINT_IN_USE = 'name a directory of the old cluster. If this is one, stop its node: it must never run beside the restored cluster';

export interface SourcePartition {
  /** The id of the source's cluster. */
  readonly cluster: string;
  readonly old: OldLog;
  /** The last offset that the two logs are known to share. */
  readonly fork: number;
  /** The same for the cluster that was restored last, which is later if the source is an earlier ancestor. */
  readonly lastFork: number;
  /** The cluster that the source's has replaced, if any, with its fork and the end of that restore's source. */
  readonly predecessor: Predecessor | undefined;
}

interface Predecessor extends RecordedSource {
  readonly fork: number;
  /** The source shows that its cluster began with a pause. */
  readonly wasPaused: boolean;
}

export interface Source {
  readonly cluster: string;
  /** A recovery target has cut the history since that cluster. */
  readonly hasTarget: boolean;
  /** The clusters between the source's and the restored one, newest first. */
  readonly laterClusters: readonly string[];
  /** Those from which the source's descends, newest first. */
  readonly earlierClusters: readonly string[];
  readonly partitions: readonly SourcePartition[];
}

/** Throws `IN_USE`, `WRONG_CLUSTER`, `OTHER_HISTORY`, `HISTORY_GAP` and the errors of the log and the archive. */
export async function withSource<T>(request: ReconcileRequest, client: ReconcileContext, body: (source: Source) => Promise<T>): Promise<T> {
  const { paths, url } = sourcesOf(request.sources, 'the command');
  const directories: SalvagedDirectory[] = [];
  try {
    for (const path of paths) {
      await checkFree(path, HINT_IN_USE);
      directories.push(await SalvagedDirectory.open(readOnlyDisk(), path));
    }
    const run = async (archive?: Archive): Promise<T> => body(await sourceOf(directories, archive, client));
    return await (url === undefined ? run() : withArchive(accessOf(url, request.options), client, run));
  } catch (error) {
    if (!(error instanceof UnusableChunkError)) throw error;
    const hint = 'recover the object from a copy or an earlier version, or give directories or a backup instead of the archive';
    throw new CommandError(error.message, { exit: EXIT.damage, code: 'CORRUPT', hint, cause: error });
  } finally {
    for (const directory of directories) await directory.close();
  }
}

async function sourceOf(
  directories: readonly SalvagedDirectory[],
  archive: Archive | undefined,
  client: ReconcileContext,
): Promise<Source> {
  const { ledger, note } = client;
  const { cluster, path } = onlyCluster([...directories, ...(archive ? [{ cluster: archive.identity.cluster, path: archive.url }] : [])]);
  const ancestry = await ancestryOf(ledger);
  const ancestor = ancestry.find((one) => one.cluster === cluster);
  if (ancestor === undefined) {
    const relation =
      cluster === ledger.cluster ? 'which is the one at the URL' : `and cluster ${ledger.cluster} records no restore from it`;
    const expected = ancestry[0] === undefined ? 'the cluster that it replaces' : `cluster ${ancestry[0].cluster}`;
    throw new CommandError(`${path} belongs to cluster ${cluster}, ${relation}`, {
      code: 'WRONG_CLUSTER',
      hint: `connect to the restored cluster, and give the directories, a backup or the archive of ${expected}`,
    });
  }
  const histories = directories.length === 0 ? [] : (await surveyWithProgress(directories, client)).histories;
  const earlier = ancestry[ancestry.indexOf(ancestor) + 1];
  const wasPaused = [archive?.identity, ...directories.map(({ restoreKind }) => restoreKind)].some((kind) => kind?.wasPaused);
  const partitions: SourcePartition[] = [];
  for (const [at, fork] of ancestor.forks.entries()) {
    const salvaged = histories[at] && withRecordedProof(histories[at], directories);
    for (const { path, why } of salvaged?.unusable ?? []) note(`partition ${at + 1}: the log in ${path} cannot be used: ${why}`);
    const sourceEnd = ancestor.sourceEnds?.[at] ?? fork;
    const old = await OldLog.join({ partition: at + 1, sourceEnd }, salvaged, archive && (await ChunkWalk.open(archive, at + 1, note)));
    await old.checkContinuous(fork + 1);
    await checkSameHistory(old, fork, client);
    const earlierFork = earlier?.forks[at] ?? 0;
    const predecessor = earlier && { cluster: earlier.cluster, fork: earlierFork, end: earlier.sourceEnds?.[at] ?? earlierFork, wasPaused };
    partitions.push({ cluster, old, fork, lastFork: ancestry[0]?.forks[at] ?? fork, predecessor });
  }
  const laterClusters = ancestry.slice(0, ancestry.indexOf(ancestor)).map((one) => one.cluster);
  const earlierClusters = ancestry.slice(ancestry.indexOf(ancestor) + 1).map((one) => one.cluster);
  return { cluster, hasTarget: ancestor.hasTarget, laterClusters, earlierClusters, partitions };
}

function onlyCluster<T extends { readonly cluster: string; readonly path: string }>(sources: readonly T[]): T {
  const first = defined(sources[0], 'a source');
  const other = sources.find(({ cluster }) => cluster !== first.cluster);
  if (other === undefined) return first;
  throw new CommandError(`${other.path} belongs to cluster ${other.cluster}, but ${first.path} belongs to ${first.cluster}`, {
    code: 'WRONG_CLUSTER',
    hint: 'reconcile the sources of one cluster at a time, newest first',
  });
}

/** A backup of stopped nodes records what their directories proved. That holds for a history with the same end. */
function withRecordedProof(salvaged: SalvagedHistory, directories: readonly SalvagedDirectory[]): SalvagedHistory {
  const { history, partition } = salvaged;
  let { provenOffset, missing } = salvaged;
  for (const { origin, path } of directories) {
    const saved = origin.kind === 'backup' ? origin.manifest.partitions[partition - 1] : undefined;
    if (saved?.fromData === undefined || history.sharedWith(path) < saved.last.index) continue;
    provenOffset = Math.max(provenOffset, saved.fromData.provenOffset);
    if (missing === 'perhaps' && saved.fromData.missing === 'nothing' && saved.last.index === history.end.index) missing = 'nothing';
  }
  return { ...salvaged, provenOffset, missing };
}

/**
 * Equal indexes and terms imply equal logs up to the fork (Raft §5.3), and the timestamp separates clones. The chain
 * digests would not do, because a recovery target can split the entry.
 */
async function checkSameHistory(old: OldLog, fork: number, { ledger, signal }: ReconcileContext): Promise<void> {
  const { partition } = old;
  const theirs = fork === 0 ? undefined : await old.entryAt(fork);
  if (theirs === undefined) return;
  const ours = await ledger.get(fork, { partition, signal }).catch((error: unknown) => {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return undefined;
    throw error;
  });
  if (ours === undefined || (ours.index === theirs.index && ours.term === theirs.term && ours.timestamp === theirs.timestamp)) return;
  throw new CommandError(`partition ${partition}: the source has another transaction at offset ${fork} than the restored ledger`, {
    code: 'OTHER_HISTORY',
    hint: 'add the source of the restore: this one is that of a deposed leader, or of a clone of the cluster',
  });
}
