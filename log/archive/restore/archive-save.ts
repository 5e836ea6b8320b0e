// Extends an archive from outside the cluster, for `backup save`. It follows the same rules as the nodes, through
// `ChunkWriter`, so it needs no lock and can run beside them.

import { BACKUP_IDLE_ROUNDS_MAX } from '../../../consensus/vocabulary/limits.ts';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { type ClusterSource, CompactedError, knownFormatOf, type SaveGoal, type SaveOptions } from '../../backup/saving.ts';
import { withStartingSnapshot } from '../../backup/starting-snapshot.ts';
import { equalBytes } from '../../format/bytes.ts';
import { emptyBase } from '../../format/log-end.ts';
import { isCold } from '../archive-errors.ts';
import { type Archive, type ArchivedPartition, ArchiveError } from '../archive-types.ts';
import { ChunkWriter } from '../write/chunk-writer.ts';
import { ChunkWalk } from './chunk-walk.ts';
import { RemoteLog } from './remote-log.ts';

/** A node can delete a snapshot while it is uploaded. The save then starts over with the newest one. */
const SNAPSHOT_ATTEMPTS_MAX = 3;

export type ArchiveSaveOptions = Pick<SaveOptions, 'source' | 'pause' | 'onEvent'>;

export interface SavedPartition {
  readonly partition: number;
  /** The end of the archive, which was compared with the cluster's log. */
  readonly last: LogBase;
  /** The index of the cluster's newest complete snapshot, which is in the archive. `undefined` if it has none. */
  readonly snapshotIndex: number | undefined;
}

/**
 * Saves everything that was acknowledged before the call. Throws `ArchiveError` and errors of the source. `GAP`, and
 * `DAMAGED` for an end that cannot be restored, are thrown after the other partitions are saved, because the cluster
 * may compact their entries too.
 */
export async function saveArchive(archive: Archive, options: ArchiveSaveOptions): Promise<SavedPartition[]> {
  const { source } = options;
  const goals = await Promise.all(Array.from({ length: source.partitions }, (_, at) => source.goal(at + 1)));
  await recordGoals(archive, goals, options);
  await archive.raiseFormat(await knownFormatOf(source, archive.url));
  const saved: SavedPartition[] = [];
  const gaps: string[] = [];
  for (const [at, goal] of goals.entries()) {
    const save = new PartitionSave(archive.partition(at + 1), options);
    let result = await save.run(goal);
    if (result !== 'gap' && source.completion !== undefined && (await restoreProblem(archive, result, options)) !== undefined) {
      // The nodes may have only thin snapshots. The second run uploads the newest complete one.
      await withStartingSnapshot(options, at + 1, async () => undefined);
      result = await save.run(goal);
    }
    if (result === 'gap') gaps.push(`offset ${save.last.nextOffset - 1} of partition ${at + 1}`);
    else saved.push(result);
  }
  if (gaps.length === 0) {
    for (const partition of saved) await checkRestorable(archive, partition, options);
    return saved;
  }
  throw new ArchiveError('GAP', {
    what: `${archive.url} cannot be extended: the cluster has compacted the entries after ${gaps.join(' and ')}`,
    next: 'Keep this archive, and save to a new location. Then save more often, raise storage.retention, or configure archive.url.',
  });
}

/** A goal is never deleted, so all partitions are compared first: any of them may reveal a clone of the cluster. */
async function recordGoals(archive: Archive, goals: readonly SaveGoal[], options: ArchiveSaveOptions): Promise<void> {
  const isDue: boolean[] = [];
  for (const [at, goal] of goals.entries()) isDue.push(await new PartitionSave(archive.partition(at + 1), options).canExtendTo(goal));
  for (const [at, { offset }] of goals.entries()) if (isDue[at]) await archive.partition(at + 1).createGoal(offset);
}

async function checkRestorable(archive: Archive, saved: SavedPartition, options: ArchiveSaveOptions): Promise<void> {
  const problem = await restoreProblem(archive, saved, options);
  if (problem === undefined) return;
  throw new ArchiveError('DAMAGED', {
    what: `the end of partition ${saved.partition} cannot be restored from ${archive.url}: ${problem}`,
    next: 'Save again with --snapshot. If the nodes have different states, see ledgerline snapshot list.',
  });
}

/** `undefined` if the chunks are unbroken from the newest readable snapshot or entry 1. Reads listings and heads. */
async function restoreProblem(
  archive: Archive,
  { partition, last }: SavedPartition,
  options: ArchiveSaveOptions,
): Promise<string | undefined> {
  const archived = archive.partition(partition);
  let baseIndex = 0;
  for await (const index of archived.snapshotIndexes()) {
    if ((await snapshotState(archived, index, options)) !== 'readable') continue;
    baseIndex = index;
    break;
  }
  if (baseIndex >= last.index) return undefined;
  const walk = await ChunkWalk.open(archive, partition);
  const { before } = await walk.search((head) => head.base.index <= baseIndex);
  const missing = await archived.missingChunks(before?.number ?? 1, walk.lastNumber);
  if (before !== undefined && missing.length === 0) return undefined;
  if (missing[0] === undefined) return 'no snapshot covers the entries before its first readable chunk';
  return walk.unusable(missing[0], 'is missing').message;
}

/** Reports a snapshot in cold storage. It can be neither read nor replaced. */
async function snapshotState(
  archived: ArchivedPartition,
  index: number,
  { onEvent }: ArchiveSaveOptions,
): Promise<'readable' | 'missing' | 'cold'> {
  try {
    return (await archived.snapshotInfo(index)) === undefined ? 'missing' : 'readable';
  } catch (error) {
    if (!isCold(error)) throw error;
    onEvent({ kind: 'cold-snapshot', partition: archived.partition, problem: error.message });
    return 'cold';
  }
}

class PartitionSave {
  last: LogBase = emptyBase();
  readonly #archived: ArchivedPartition;
  readonly #options: ArchiveSaveOptions;
  readonly #log: RemoteLog;
  readonly #writer: ChunkWriter;

  constructor(archived: ArchivedPartition, options: ArchiveSaveOptions) {
    this.#archived = archived;
    this.#options = options;
    this.#log = new RemoteLog(options.source, archived.partition);
    this.#writer = new ChunkWriter(archived, this.#log);
  }

  /** False if the archive is known to reach the goal, or if the cluster's log cannot continue it. */
  async canExtendTo({ offset }: SaveGoal): Promise<boolean> {
    const end = await this.#writer.findEnd().catch((error: unknown) => {
      // `run` reports this error, after the earlier partitions have been saved.
      if (error instanceof ArchiveError && (error.code === 'DAMAGED' || isCold(error))) return 'unreadable' as const;
      throw error;
    });
    // Without a goal, the partition would pass for complete once its chunk is readable again.
    if (end === 'unreadable') return offset > 0;
    if (offset < (end?.last.nextOffset ?? 1)) return false;
    if (end === undefined) return true;
    for (let round = 0; round <= BACKUP_IDLE_ROUNDS_MAX; round++) {
      const comparison = await this.#retryIfCompacted(() => this.#writer.compare(end.last));
      if (comparison !== 'behind') return comparison === 'matches';
      await this.#options.pause();
    }
    throw new Error(`partition ${this.#archived.partition}: no reachable node has applied the end of the archive`);
  }

  async run(goal: SaveGoal): Promise<SavedPartition | 'gap'> {
    const { partition } = this.#archived;
    const { source, onEvent } = this.#options;
    const reported = this.last.nextOffset;
    this.last = (await this.#writer.findEnd())?.last ?? this.last;
    onEvent({ kind: 'found', partition, transactions: this.last.nextOffset - reported });
    for (let attempt = 1; ; attempt++) {
      const snapshots = await source.snapshots(partition);
      const copies = snapshots.filter(({ info }) => info.index === snapshots[0]?.info.index);
      const index = Math.max(goal.index, copies[0]?.info.index ?? 0);
      if (!(await this.#appendUpTo({ offset: goal.offset, index }))) return 'gap';
      try {
        return { partition, last: this.last, snapshotIndex: await this.#upload(copies, attempt) };
      } catch (error) {
        if (attempt === SNAPSHOT_ATTEMPTS_MAX || (error instanceof ArchiveError && error.code !== 'DAMAGED')) throw error;
        await this.#options.pause();
      }
    }
  }

  /** Returns `false` if the cluster has compacted the entries that would continue the archive. */
  async #appendUpTo(goal: SaveGoal): Promise<boolean> {
    const { partition } = this.#archived;
    for (let idleRounds = 0; idleRounds <= BACKUP_IDLE_ROUNDS_MAX; ) {
      const result = await this.#retryIfCompacted(() => this.#writer.append());
      if (result.kind === 'gap') return false;
      if ('end' in result) this.#advance(result.end.last, { isOwn: result.kind === 'created' });
      const isCompared = result.kind === 'created' || result.kind === 'matches';
      if (isCompared && this.last.nextOffset > goal.offset && this.last.index >= goal.index) return true;
      const hasSkipped = result.kind === 'matches' && (await this.#maybeSkipHole());
      idleRounds = hasSkipped || 'end' in result ? 0 : idleRounds + 1;
      if (idleRounds > 0) await this.#options.pause();
    }
    throw new Error(`partition ${partition}: no reachable node has applied offset ${Math.max(goal.offset, this.last.nextOffset - 1)}`);
  }

  /** Continues after entries that the cluster has lost. An unused chunk number marks them as missing. */
  async #maybeSkipHole(): Promise<boolean> {
    const { partition } = this.#archived;
    const entry = await this.#log.entryAfterHole(this.last.index + 1);
    const end = entry && (await this.#writer.findEnd());
    if (entry === undefined || end === undefined) return false;
    if (end.last.index !== this.last.index) {
      // Another save was faster.
      this.#advance(end.last, { isOwn: false });
      return true;
    }
    const [fromOffset, nextOffset] = [end.last.nextOffset, entry.firstOffset];
    await this.#archived.recordLoss({ nextOffset });
    if (fromOffset < nextOffset) this.#options.onEvent({ kind: 'omitted', partition, fromOffset, toOffset: nextOffset - 1 });
    const { isCreated } = await this.#archived.createChunk(end.number + 2, [entry]);
    this.last = { ...end.last, nextOffset };
    this.#advance(((await this.#writer.findEnd()) ?? end).last, { isOwn: isCreated });
    return true;
  }

  /** Repeats a step for as long as its refusal reveals a later first index of the cluster's log. */
  async #retryIfCompacted<T>(step: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (!(error instanceof CompactedError) || !this.#log.maybeAdvanceFirstIndex(error)) throw error;
      }
    }
  }

  #advance(last: LogBase, { isOwn }: { readonly isOwn: boolean }): void {
    const { partition } = this.#archived;
    const { onEvent } = this.#options;
    const { firstRead } = this.#log;
    let { nextOffset } = this.last;
    if (isOwn && this.last.index === 0 && firstRead !== undefined && firstRead.index > 1) {
      nextOffset = firstRead.firstOffset;
      onEvent({ kind: 'begins-later', partition, offset: nextOffset - 1 });
    }
    this.last = last;
    onEvent({ kind: isOwn ? 'added' : 'found', partition, transactions: last.nextOffset - nextOffset });
  }

  /** Each attempt uses the copy of another node. Returns the index of the snapshot, if the archive has it. */
  async #upload(copies: Awaited<ReturnType<ClusterSource['snapshots']>>, attempt: number): Promise<number | undefined> {
    const { source, onEvent } = this.#options;
    const copy = copies[(attempt - 1) % copies.length];
    if (copy === undefined) return undefined;
    const { node, info } = copy;
    const { partition, index } = info;
    if (copies.some((other) => !equalBytes(other.info.stateDigest, info.stateDigest))) {
      onEvent({ kind: 'states-differ', partition, index });
      return undefined;
    }
    const state = await snapshotState(this.#archived, index, this.#options);
    if (state !== 'missing') return state === 'readable' ? index : undefined;
    const content = { bytes: info.bytes, open: () => source.fetch(partition, { node, index, position: 0 }) };
    if ((await this.#writer.appendSnapshot(info, content)) !== 'early') return index;
    throw new Error(`partition ${partition}: no reachable node has applied the end of the archive`);
  }
}
