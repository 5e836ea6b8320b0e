// Up to where `ledgerline restore` restores a backup: reads `--to` and `--until`, and says what is left out.

import { type Cut, type CutPoint, cutPartition, type OffsetTime } from '../../log/backup/cutting.ts';
import type { BackedUpPartition } from '../../log/backup/manifest.ts';
import type { BackupSource } from '../../log/backup/reading.ts';
import { parseWhole } from '../shared/client-settings.ts';
import { CommandError, EXIT, usageError } from '../shared/exit.ts';
import { asCommandError } from '../shared/log-errors.ts';
import { parseMoment } from '../shared/moment.ts';

/** What is committed at a time by the clock of the cluster may be so much later by that of whoever saves. */
const CLOCKS_DIFFER_MS = 60_000;

export interface CutArguments {
  readonly to?: readonly string[] | undefined;
  readonly until?: string | undefined;
}

/** Where a partition ends in what is restored. */
export interface CutEnd {
  readonly partition: number;
  readonly lastOffset: number;
  /** The first transaction that is left out, if the backup has one. */
  readonly leftOut: { readonly offset: number; readonly time: string } | null;
}

/** The backup as it is to be restored. `ends` is empty if all of it is. */
export async function cutBackup(
  source: BackupSource,
  args: CutArguments,
): Promise<{ readonly source: BackupSource; readonly ends: readonly CutEnd[] }> {
  const { manifest } = source;
  const points = pointsOf(args, manifest);
  if (points === undefined) return { source, ends: [] };
  const partitions: BackedUpPartition[] = [];
  const ends: CutEnd[] = [];
  for (const whole of manifest.partitions) {
    const point = points(whole.partition);
    const cut: Cut =
      point === undefined
        ? { kind: 'cut', partition: whole, leftOut: undefined }
        : await asCommandError(() => cutPartition(source, whole, point));
    if (cut.kind !== 'cut') throw notInBackup(cut, { source, partition: whole.partition });
    const { partition, leftOut } = cut;
    if (point?.kind === 'time' && leftOut === undefined) checkReaches(whole, manifest, point.before);
    partitions.push(partition);
    ends.push({
      partition: partition.partition,
      lastOffset: partition.last.nextOffset - 1,
      leftOut: leftOut === undefined ? null : shown(leftOut),
    });
  }
  return { source: { ...source, manifest: { ...manifest, partitions } }, ends };
}

export function endText({ partition, lastOffset, leftOut }: CutEnd): string {
  const end = `partition ${partition} ends with offset ${lastOffset}`;
  if (leftOut === null) return `${end}, as the backup does`;
  return `${end}: what follows is left out, from offset ${leftOut.offset} of ${leftOut.time} on`;
}

/** The point of each partition; `undefined` if none was asked for. Throws a usage error. */
function pointsOf(
  { to = [], until }: CutArguments,
  { partitions }: BackupSource['manifest'],
): ((partition: number) => CutPoint | undefined) | undefined {
  if (until !== undefined && to.length > 0) throw usageError('--to and --until contradict each other', 'give one of them');
  if (until !== undefined) {
    const before = parseMoment(until, { name: '--until', now: Date.now() });
    return () => ({ kind: 'time', before });
  }
  if (to.length === 0) return undefined;
  const points = new Map<number, CutPoint>();
  for (const text of to) {
    const { partition, last } = parseEnd(text, partitions.length);
    if (points.has(partition)) throw usageError(`--to names partition ${partition} twice`, 'give one offset for each partition');
    points.set(partition, { kind: 'offset', last });
  }
  return (partition) => points.get(partition);
}

/** `1234`, or `2:1234` for partition 2. */
function parseEnd(text: string, partitions: number): { readonly partition: number; readonly last: number } {
  const [, named, offset] = /^(?:([^:]*):)?([^:]*)$/.exec(text) ?? [undefined, undefined, text];
  if (named === undefined && partitions > 1) {
    const hint = 'offsets count in each partition: say --to PARTITION:OFFSET for each that is to end earlier, or --until TIME for all';
    throw usageError(`--to ${text}: the backup has ${partitions} partitions`, hint);
  }
  return {
    partition: parseWhole(named ?? '1', { name: `--to ${text}: the partition`, min: 1, max: partitions }),
    last: parseWhole(offset ?? '', { name: '--to', min: 0, max: Number.MAX_SAFE_INTEGER }),
  };
}

function shown({ offset, time }: OffsetTime): { readonly offset: number; readonly time: string } {
  return { offset, time: new Date(time).toISOString() };
}

function notInBackup(
  cut: Exclude<Cut, { readonly kind: 'cut' }>,
  place: { readonly source: BackupSource; readonly partition: number },
): CommandError {
  const { source, partition } = place;
  const where = `partition ${partition} of ${source.path}`;
  const options = { exit: EXIT.failed, code: 'NOT_IN_BACKUP' } as const;
  if (cut.kind === 'ends-before') {
    const hint = `give an offset up to ${cut.lastOffset}, or run ledgerline backup save again if the cluster still runs`;
    return new CommandError(`${where} ends with offset ${cut.lastOffset}`, { ...options, hint });
  }
  const { offset, time } = shown(cut.begin);
  const hint = `restore an earlier generation (BACKUP/data-NNNN) or an older backup, or up to offset ${offset} or a later one`;
  return new CommandError(`${where} begins with the state after offset ${offset}, of ${time}: what was before is not in it`, {
    ...options,
    hint,
  });
}

/**
 * Somebody who asks for the ledger as of 14:03 must not get that of last night, nor one without the last payments
 * before 14:03. What has something of that time or later has all that was before. Else the save must have begun later.
 */
function checkReaches(
  { partition, fromData }: BackedUpPartition,
  { savedAt, isEndTime }: Pick<BackupSource['manifest'], 'savedAt' | 'isEndTime'>,
  before: number,
): void {
  // After nodes that have stopped nothing more can come.
  const isSure = fromData === undefined ? isEndTime === undefined && before <= savedAt - CLOCKS_DIFFER_MS : before <= savedAt;
  if (isSure) return;
  const [time, saved] = [before, savedAt].map((ms) => new Date(ms).toISOString());
  const save = isEndTime === undefined ? `the backup was saved at ${saved}` : `the save ended at ${saved}, and nobody noted when it began`;
  const message = `partition ${partition} may lack transactions from before --until ${time}: ${save}`;
  const hint = 'run ledgerline backup save again, a minute after that time, if the cluster still runs; or say with --to where to end';
  throw new CommandError(message, { exit: EXIT.failed, code: 'NOT_IN_BACKUP', hint });
}
