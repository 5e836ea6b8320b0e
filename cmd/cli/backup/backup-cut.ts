// Point-in-time recovery for `ledgerline restore`: resolves `--to` and `--until` to a recovery target in each
// partition, and reports what is omitted.

import { type Cut, type CutPoint, cutPartition, type OffsetTime } from '../../../log/backup/cutting.ts';
import type { BackedUpPartition, PartitionRange } from '../../../log/backup/manifest.ts';
import type { BackupSource } from '../../../log/backup/reading.ts';
import { CommandError, EXIT, usageError } from '../../shared/exit.ts';
import { parseInteger } from '../common/client-settings.ts';
import { asCommandError } from '../common/log-errors.ts';
import { parseTime } from '../common/parse-time.ts';

/** The assumed maximum skew between the cluster's clock and the clock of the machine that saved the backup. */
const CLOCK_SKEW_MS = 60_000;

export interface CutArguments {
  readonly to?: readonly string[] | undefined;
  readonly until?: string | undefined;
}

/** The end of a partition after the restore. */
export interface CutEnd {
  readonly partition: number;
  readonly lastOffset: number;
  /** The first omitted transaction, if the backup contains one. */
  readonly leftOut: { readonly offset: number; readonly time: string } | null;
}

/** Returns the part of the backup to restore. `ends` is empty for a full restore. */
export async function cutBackup(
  source: BackupSource,
  args: CutArguments,
): Promise<{ readonly source: BackupSource; readonly ends: readonly CutEnd[] }> {
  const { manifest } = source;
  const points = recoveryTargetsOf(args, manifest.partitions.length);
  if (points === undefined) return { source, ends: [] };
  const partitions: BackedUpPartition[] = [];
  const ends: CutEnd[] = [];
  for (const original of manifest.partitions) {
    const point = points(original.partition);
    const cut: Cut =
      point === undefined
        ? { kind: 'cut', partition: original, leftOut: undefined }
        : await asCommandError(() => cutPartition(source, original, point));
    if (cut.kind !== 'cut') throw notInBackup(cut, { source, partition: original.partition });
    const { partition, leftOut } = cut;
    if (point?.kind === 'time' && leftOut === undefined) checkCoversTime(original, manifest, point.before);
    partitions.push(partition);
    ends.push(cutEndOf(partition, leftOut));
  }
  return { source: { ...source, manifest: { ...manifest, partitions } }, ends };
}

export function cutEndOf({ partition, last }: PartitionRange, leftOut: OffsetTime | undefined): CutEnd {
  return { partition, lastOffset: last.nextOffset - 1, leftOut: leftOut === undefined ? null : withIsoTime(leftOut) };
}

export function endText({ partition, lastOffset, leftOut }: CutEnd): string {
  const end = `partition ${partition} ends with offset ${lastOffset}`;
  if (leftOut === null) return `${end}, as the backup does`;
  return `${end}: offset ${leftOut.offset} (${leftOut.time}) and later ones are omitted`;
}

/** Returns the recovery target of each partition, or `undefined` if none was requested. Throws a usage error. */
export function recoveryTargetsOf(
  { to = [], until }: CutArguments,
  partitions: number,
): ((partition: number) => CutPoint | undefined) | undefined {
  if (until !== undefined && to.length > 0) throw usageError('--to and --until are mutually exclusive', 'give one of them');
  if (until !== undefined) {
    const before = parseTime(until, { name: '--until', now: Date.now() });
    return () => ({ kind: 'time', before });
  }
  if (to.length === 0) return undefined;
  const points = new Map<number, CutPoint>();
  for (const text of to) {
    const { partition, last } = parseEnd(text, partitions);
    if (points.has(partition)) throw usageError(`--to names partition ${partition} twice`, 'give one offset for each partition');
    points.set(partition, { kind: 'offset', last });
  }
  return (partition) => points.get(partition);
}

/** `1234`, or `2:1234` for partition 2. */
export function parseEnd(text: string, partitions: number): { readonly partition: number; readonly last: number } {
  const [, named, offset] = /^(?:([^:]*):)?([^:]*)$/.exec(text) ?? [undefined, undefined, text];
  if (named === undefined && partitions > 1) {
    const hint = 'offsets are per partition: give --to PARTITION:OFFSET for each partition to truncate, or --until TIME for all';
    throw usageError(`--to ${text}: the backup has ${partitions} partitions`, hint);
  }
  return {
    partition: parseInteger(named ?? '1', { name: `--to ${text}: the partition`, min: 1, max: partitions }),
    last: parseInteger(offset ?? '', { name: '--to', min: 0, max: Number.MAX_SAFE_INTEGER }),
  };
}

export function withIsoTime({ offset, time }: OffsetTime): { readonly offset: number; readonly time: string } {
  return { offset, time: new Date(time).toISOString() };
}

function notInBackup(
  cut: Exclude<Cut, { readonly kind: 'cut' }>,
  target: { readonly source: BackupSource; readonly partition: number },
): CommandError {
  const { source, partition } = target;
  const where = `partition ${partition} of ${source.path}`;
  const options = { exit: EXIT.failed, code: 'NOT_IN_BACKUP' } as const;
  if (cut.kind === 'ends-before') {
    const hint = `give an offset up to ${cut.lastOffset}, or run ledgerline backup save again if the cluster still runs`;
    return new CommandError(`${where} ends with offset ${cut.lastOffset}`, { ...options, hint });
  }
  const { offset, time } = withIsoTime(cut.begin);
  const hint = `restore an earlier generation (BACKUP/data-NNNN) or an older backup, or up to offset ${offset} or a later one`;
  return new CommandError(`${where} begins with the state after offset ${offset}, of ${time}: it contains nothing earlier`, {
    ...options,
    hint,
  });
}

/**
 * Throws unless the partition is known to contain every transaction before the target time: a restore to 14:03 must not
 * silently yield last night's ledger, or omit the last payments. Called only if the partition has no transaction at or
 * after that time, so the save must have started after it.
 */
function checkCoversTime(
  { partition, fromData }: BackedUpPartition,
  { savedAt, isEndTime }: Pick<BackupSource['manifest'], 'savedAt' | 'isEndTime'>,
  before: number,
): void {
  // Stopped nodes commit nothing further, so a backup from their data directories needs no margin for skew.
  const isCovered = fromData === undefined ? isEndTime === undefined && before <= savedAt - CLOCK_SKEW_MS : before <= savedAt;
  if (isCovered) return;
  const [time, saved] = [before, savedAt].map((ms) => new Date(ms).toISOString());
  const save =
    isEndTime === undefined ? `the backup was saved at ${saved}` : `the save ended at ${saved}, and its start time was not recorded`;
  const message = `partition ${partition} may lack transactions from before --until ${time}: ${save}`;
  const hint = 'run ledgerline backup save again, a minute after that time, if the cluster still runs; or give the last offset with --to';
  throw new CommandError(message, { exit: EXIT.failed, code: 'NOT_IN_BACKUP', hint });
}
