// Resolves `--to` and `--until` to the history to restore from an archive, and describes that history.
import type { Archive, EarlierArchive } from '../../../log/archive/archive-types.ts';
import type { KnownGoals } from '../../../log/archive/restore/archive-check.ts';
import { ChunkWalk } from '../../../log/archive/restore/chunk-walk.ts';
import {
  type PartitionPlan,
  type PartitionTarget,
  type PlannedPartition,
  type PlanOptions,
  planPartition,
} from '../../../log/archive/restore/partition-plan.ts';
import { type PlannedHistory, plannedHistory } from '../../../log/archive/restore/restore-archive.ts';
import { linksToReach } from '../../../log/backup/archive-link.ts';
import { historyDigest } from '../../../log/backup/manifest.ts';
import { unmetGoal } from '../../../log/backup/save-goal.ts';
import { toHex } from '../../../log/format/bytes.ts';
import type { CommandError } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { tableText } from '../../shared/table.ts';
import { rangeJson, startText } from './backup-open.ts';
import {
  type CutArguments,
  checkKeepsTransactions,
  cutEndOf,
  endText,
  notInBackup,
  parseEnd,
  recoveryTargetsOf,
  type SourcePlan,
  toFlags,
  withIsoTime,
} from './source-plan.ts';
import type { OmittedLog } from './undone-changes.ts';

type Options = PlanOptions & KnownGoals & { readonly previous?: readonly EarlierArchive[] };

/** The target of each partition, in order. A value of `--to` may end with `@INDEX`. Throws a usage error. */
export function archiveTargetsOf({ to = [], ...time }: CutArguments, partitions: number): PartitionTarget[] {
  const values = to.map((text) => {
    const [, end = text, index] = /^(.*)@(.*)$/s.exec(text) ?? [];
    const name = `--to ${text}: the snapshot`;
    return { end, baseIndex: index === undefined ? undefined : parseInteger(index, { name, min: 0, max: Number.MAX_SAFE_INTEGER }) };
  });
  const points = recoveryTargetsOf({ ...time, to: values.map(({ end }) => end) }, partitions);
  const bases = new Map(values.map(({ end, baseIndex }) => [parseEnd(end, partitions).partition, baseIndex]));
  return Array.from({ length: partitions }, (_, at) => ({ point: points?.(at + 1), baseIndex: bases.get(at + 1) }));
}

/** Throws `NOT_IN_BACKUP` if the archive does not reach a target, a goal or a `previous` one, and `ArchiveError`. */
export async function archivePlan(archive: Archive, targets: readonly PartitionTarget[], options: Options): Promise<SourcePlan> {
  const partitions: PlannedPartition[] = [];
  const goals: number[] = [];
  for (const [at, target] of targets.entries()) {
    goals.push(target.point === undefined ? (options.goals?.[at] ?? (await archive.partition(at + 1).goalOffset())) : 0);
    const plan = await planPartition(archive, at + 1, { ...target, ...options });
    if (plan.kind !== 'planned') throw notInArchive(plan, { archive, partition: at + 1 });
    partitions.push(plan);
  }
  const history = await plannedHistory(archive, partitions);
  const hasTarget = targets.some(({ point }) => point !== undefined);
  const ends = hasTarget ? partitions.map((partition) => cutEndOf(partition, partition.leftOut)) : [];
  if (targets.some(({ point }) => point?.kind === 'time')) checkKeepsTransactions(ends, archive.url);
  checkCoversTime(history);
  for (const earlier of [...linksToReach(archive.identity), ...(options.previous ?? [])]) checkCoversEarlier(history, { earlier, targets });
  const unmet = partitions.flatMap((partition, at) => unmetGoal(partition, goals[at]) ?? []);
  if (unmet.length > 0) throw incomplete(history, unmet.join('; '));
  // A save can be interrupted after it has created the archive, and before it has recorded its goal.
  if (!hasTarget && (await isEmpty(archive, partitions))) throw incomplete(history, 'no partition has an archived log');
  return {
    history,
    marks: partitions.map(({ info }) => info),
    to: toValues(history),
    omitted: partitions.filter((_, at) => targets[at]?.point !== undefined).map((partition) => omittedLog(archive, partition)),
    json: { ...historyJson(history), ...(hasTarget ? { ends } : {}) },
    text: [historyText(history), ...ends.filter(({ leftOut }) => leftOut !== null).map(endText)].join('\n'),
  };
}

async function isEmpty(archive: Archive, partitions: readonly PlannedPartition[]): Promise<boolean> {
  for (const { partition, last } of partitions)
    if (last.index > 0 || (await archive.partition(partition).lastChunkNumber()) > 0) return false;
  return true;
}

function incomplete(history: PlannedHistory, why: string): CommandError {
  return notInBackup(
    `${history.location} is incomplete: ${why}`,
    `if the cluster still runs, let ledgerline backup save finish or run it again; or accept what is archived with ${toFlags(toValues(history))}`,
  );
}

function omittedLog(archive: Archive, { partition, base, last }: PlannedPartition): OmittedLog {
  async function* entries() {
    // The target may split the last entry.
    yield* (await ChunkWalk.open(archive, partition)).entriesAfter({ index: Math.max(last.index - 1, base.index) });
  }
  return { partition, from: last.nextOffset, entries };
}

/** A new archive receives the local log again. Until that upload finishes, the earlier archive may have more of it. */
function checkCoversEarlier(
  history: PlannedHistory,
  { earlier, targets }: { readonly earlier: EarlierArchive; readonly targets: readonly PartitionTarget[] },
): void {
  const short = history.partitions.flatMap(({ partition, last }, at) => {
    const [end, restored = 0] = [last.nextOffset - 1, earlier.restoredOffsets[at]];
    return targets[at]?.point === undefined && end < restored ? [`partition ${partition} ends with offset ${end} of ${restored}`] : [];
  });
  if (short.length === 0) return;
  const which =
    earlier.cluster === history.cluster ? 'were committed before it was created or fully in use' : 'its cluster was restored with';
  throw notInBackup(
    `${history.location} lacks transactions that ${which}: ${short.join(', ')}`,
    `if the cluster still runs, retry when more is archived; or ${restoreEarlierHint(earlier, history)}; or accept what is archived with ${toFlags(toValues(history))}`,
  );
}

/** For the source of a restore, the offsets matter: it may continue with transactions that the restore excluded. */
function restoreEarlierHint({ url, cluster, restoredOffsets }: EarlierArchive, current: { readonly cluster: string }): string {
  if (cluster === current.cluster)
    return `restore from the previous archive ${url}, which omits everything committed since its last upload`;
  const flags = toFlags(restoredOffsets.map((offset, at) => `${at + 1}:${offset}`));
  return `restore from the earlier archive ${url} with ${flags}, which omits everything committed since that restore`;
}

/**
 * A restore to 14:03 must not silently omit the last payments. An idle partition looks the same as one whose uploads
 * have stopped, so only an entry at or after the time proves that nothing before it is missing.
 */
function checkCoversTime(history: PlannedHistory): void {
  const unproven = history.partitions.filter(({ isUnproven }) => isUnproven);
  if (unproven.length === 0) return;
  const ends = unproven.map((partition) => `partition ${partition.partition} (last transaction: ${lastTimeText(partition)})`);
  throw notInBackup(
    `${history.location} may lack transactions from before --until: it has no entry from that time or later in ${ends.join(', ')}`,
    `if the cluster still runs, run ledgerline snapshot now on each of them and retry; or accept what is archived with ${toFlags(toValues(history))}`,
  );
}

function notInArchive(
  plan: Exclude<PartitionPlan, PlannedPartition>,
  { archive, partition }: { readonly archive: Archive; readonly partition: number },
): CommandError {
  const where = `partition ${partition} of ${archive.url}`;
  if (plan.kind === 'ends-before')
    return notInBackup(
      `${where} ends with offset ${plan.lastOffset}`,
      `give an offset up to ${plan.lastOffset}, or retry when more is archived`,
    );
  if (plan.kind === 'no-such-base') {
    return notInBackup(
      `${where} has no usable snapshot of entry ${plan.index} at or before the target`,
      `omit @${plan.index}, and restore all other nodes again with the flags that are then printed`,
    );
  }
  const [earlier] = archive.identity.earlier;
  const older = earlier === undefined ? 'restore an older backup or archive' : `restore from the earlier archive ${earlier.url}`;
  if (plan.first === undefined)
    return notInBackup(
      `${where} has neither the start of the log nor a usable snapshot`,
      earlier === undefined ? older : restoreEarlierHint(earlier, archive.identity),
    );
  const { offset, time } = withIsoTime(plan.first);
  return notInBackup(
    `${where} begins with the state after offset ${offset}, of ${time}: nothing earlier can be restored from it`,
    `${older}, or give offset ${offset} or a later one`,
  );
}

/** The values of `--to` that select this history, even after the archive has gained entries or snapshots. */
function toValues({ partitions }: PlannedHistory): string[] {
  return partitions.map(({ partition, base, last }) => `${partition}:${last.nextOffset - 1}@${base.index}`);
}

function historyJson(history: PlannedHistory): Record<string, unknown> {
  return {
    digest: historyDigest(history),
    cluster: history.cluster,
    archive: history.location,
    to: toValues(history),
    partitions: history.partitions.map((partition) => ({
      ...rangeJson(partition),
      lastTime: partition.lastTime === undefined ? null : new Date(partition.lastTime).toISOString(),
    })),
  };
}

function historyText({ partitions }: PlannedHistory): string {
  return tableText({
    columns: ['partition', 'starts', 'last offset', 'last transaction', 'last index', 'chain digest'],
    rows: partitions.map((plan) => {
      const { partition, base, last } = plan;
      return [String(partition), startText(base), String(last.nextOffset - 1), lastTimeText(plan), String(last.index), toHex(last.digest)];
    }),
  });
}

function lastTimeText({ lastTime, base, last }: PlannedPartition): string {
  if (lastTime === undefined) return 'none';
  return `${new Date(lastTime).toISOString()}${last.index === base.index ? ' or earlier' : ''}`;
}
