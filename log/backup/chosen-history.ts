// Selects from the logs of several nodes the history that an election would choose: the most up-to-date log (Raft
// §5.4.1), which contains every committed entry that any of them has. Corrupt entries are read from another log with
// matching chain digests. If no copy of an entry remains, the logs are truncated there and the selection is repeated.

import { DamagedEntriesError } from '../../consensus/ports/errors.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { BACKUP_WRITE_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { Entry, LogBase } from '../../consensus/vocabulary/types.ts';
import { equalBytes } from '../format/bytes.ts';
import { baseOf, logEndAfter } from '../format/log-end.ts';
import { compareLogs, SalvagedLog } from './salvaged-log.ts';

/** A snapshot that the caller has verified, or will verify before a backup starts from it. */
export interface OwnedSnapshot extends LogBase {
  readonly owner: string;
}

/** A range of entries of which no copy remains. The history ends before this range. */
export interface LostEntries {
  readonly from: number;
  readonly to: number;
  /** The last entry discarded because of the gap. Entries after `to` exist in some log, but cannot be used. */
  readonly through: number;
}

/** Two valid logs have different entries with the same index and term, so one was modified or rolled back. */
export class DifferentHistoriesError extends Error {
  override readonly name = 'DifferentHistoriesError';
}

/** The prefix of a log, up to `to`, that belongs to the history. */
interface LogPrefix {
  readonly log: SalvagedLog;
  readonly to: number;
}

/** Returns `undefined` if every log lacks early entries that no snapshot covers. Throws `DifferentHistoriesError`. */
export async function chooseHistory(logs: readonly SalvagedLog[], snapshots: readonly OwnedSnapshot[]): Promise<ChosenHistory | undefined> {
  let left = [...logs, ...snapshots.map((snapshot) => SalvagedLog.ofSnapshot(snapshot.owner, snapshot))];
  const lost: LostEntries[] = [];
  while (left.length > 0) {
    left.sort((one, other) => compareLogs(other.last, one.last));
    const parts = await matchingPrefixes(left);
    const { lastIndex } = defined(left[0], 'a log');
    const gap = lastGap(parts, lastIndex);
    const usable: OwnedSnapshot[] = [];
    for (const snapshot of snapshots)
      if (await belongsToHistory(parts, snapshot, { from: gap?.to ?? 0, to: lastIndex })) usable.push(snapshot);
    if (gap === undefined || usable.length > 0) {
      const end = await endOfParts(parts, lastIndex);
      // Entries that a snapshot covers are not lost.
      const missing = lost.filter(({ through }) => through > end.index);
      return new ChosenHistory({ parts, end, firstIndex: (gap?.to ?? 0) + 1, snapshots: usable, lost: missing });
    }
    // A snapshot inside the gap is still usable, so truncate after it rather than at the start of the gap.
    const from = Math.max(gap.from, ...snapshots.filter(({ index }) => index < gap.to).map(({ index }) => index + 1));
    lost.push({ from, to: gap.to, through: lastIndex });
    const cut = parts.filter(({ to }) => to >= from).map(({ log }) => log);
    left = left.flatMap((log) => (cut.includes(log) ? (log.cutTo(from - 1) ?? []) : [log]));
  }
  return undefined;
}

export class ChosenHistory {
  /** The state of the history after its last entry. */
  readonly end: LogBase;
  /** All entries from this index on are readable. If it is above 1, a snapshot covers the earlier ones. */
  readonly firstIndex: number;
  /** The snapshots of this history from which the readable entries continue, newest first. */
  readonly snapshots: readonly OwnedSnapshot[];
  readonly lost: readonly LostEntries[];
  readonly #parts: readonly LogPrefix[];

  constructor(chosen: Pick<ChosenHistory, 'end' | 'firstIndex' | 'snapshots' | 'lost'> & { readonly parts: readonly LogPrefix[] }) {
    this.end = chosen.end;
    this.firstIndex = chosen.firstIndex;
    this.snapshots = [...chosen.snapshots].sort((left, right) => right.index - left.index);
    this.lost = chosen.lost;
    this.#parts = chosen.parts;
  }

  /** Yields the entries from the readable index `from` to the end, in order. */
  async *entries(from: number): AsyncGenerator<readonly Entry[], void, undefined> {
    for (let next = from; next <= this.end.index; ) {
      const entries = await readFrom(this.#parts, next, this.end.index);
      yield entries;
      next += entries.length;
    }
  }

  /** Yields the readable membership entries, newest first. */
  async *memberships(): AsyncGenerator<Entry, void, undefined> {
    const listed = this.#parts.flatMap(({ log, to }) => log.memberships.filter((index) => index <= to));
    const indexes = [...new Set(listed)].filter((index) => index >= this.firstIndex && index <= this.end.index);
    for (const index of indexes.sort((left, right) => right - left)) {
      const [entry] = await readFrom(this.#parts, index, index);
      yield defined(entry, 'an entry that can be read');
    }
  }

  /** The last index up to which the history is known to match the log of directory `owner`, or 0. */
  sharedWith(owner: string): number {
    return Math.max(0, ...this.#parts.filter(({ log }) => log.owner === owner).map(({ to }) => to));
  }

  /** The offset of the last transaction up to entry `index`, which must be at least `firstIndex` - 1. */
  async offsetAt(index: number): Promise<number> {
    return (await endOfParts(this.#parts, index)).nextOffset - 1;
  }

  /** Whether the history is known to have a different entry at this position. */
  async conflictsWith({ index, digest }: LogBase): Promise<boolean> {
    return lastKnownIn(this.#parts, index) === index && !equalBytes(await digestOf(this.#parts, index), digest);
  }

  /** Whether the history contains every committed entry that this log has or once had. */
  holdsAllOf(log: SalvagedLog): boolean {
    // A log that was truncated during the selection is a different object, so the original does not match here.
    if (this.#parts.some((part) => part.log === log && part.to === log.lastIndex)) return true;
    // The term of a damaged entry may be wrong, so it cannot be compared.
    return log.damageAt(log.lastIndex) === undefined && compareLogs(log.last, this.end) <= 0;
  }
}

/** Finds the prefix of each log that matches the first log, which is the most up to date. */
async function matchingPrefixes(logs: readonly SalvagedLog[]): Promise<readonly LogPrefix[]> {
  const newest = defined(logs[0], 'a log');
  const parts = new Map<SalvagedLog, LogPrefix>([[newest, { log: newest, to: newest.lastIndex }]]);
  // Where the first log is corrupt, a log may match through another one, so repeat until no prefix grows.
  for (let hasGrown = true; hasGrown; ) {
    hasGrown = false;
    for (const log of logs) {
      const known = parts.get(log);
      if (known?.to === log.lastIndex) continue;
      const to = await lastMatchingIndex(log, [...parts.values()]);
      if (to === undefined || to <= (known?.to ?? -1)) continue;
      parts.set(log, { log, to });
      hasGrown = true;
    }
  }
  const found = [...parts.values()];
  for (const part of found) await checkSameTerm(part, found);
  for (const log of logs) if (!parts.has(log)) checkBase(log, found);
  return found;
}

/**
 * The last index at which the digests of `log` and `parts` are both known and equal. Equal digests imply equal
 * prefixes, so a binary search finds it.
 */
async function lastMatchingIndex(log: SalvagedLog, parts: readonly LogPrefix[]): Promise<number | undefined> {
  let low = log.base.index - 1;
  let high = log.lastIndex;
  let agreed: number | undefined;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const at = lastKnownInBoth(log, parts, middle);
    // No index in the lower half has a known digest in both `log` and `parts`.
    if (at === undefined || at <= low) low = middle;
    else if (equalBytes(await log.digestAt(at), await digestOf(parts, at))) {
      agreed = at;
      low = middle;
    } else high = at - 1;
  }
  return agreed;
}

function lastKnownInBoth(log: SalvagedLog, parts: readonly LogPrefix[], upTo: number): number | undefined {
  for (let at = log.knownUpTo(upTo); at !== undefined; ) {
    const inParts = lastKnownIn(parts, at);
    if (inParts === undefined || inParts === at) return inParts;
    at = log.knownUpTo(inParts);
  }
  return undefined;
}

function lastKnownIn(parts: readonly LogPrefix[], upTo: number): number | undefined {
  const known = parts.map(({ log, to }) => log.knownUpTo(Math.min(upTo, to))).filter((at) => at !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}

async function digestOf(parts: readonly LogPrefix[], index: number): Promise<Uint8Array> {
  const part = parts.find(({ log, to }) => index <= to && log.knownUpTo(index) === index);
  return defined(part, 'a log with a known digest').log.digestAt(index);
}

/** A leader creates at most one entry per index in its term, so terms must differ where a log diverges. */
async function checkSameTerm({ log, to }: LogPrefix, parts: readonly LogPrefix[]): Promise<void> {
  const index = to + 1;
  const other = parts.find((part) => index <= part.to && part.log.readableUpTo(index) === index);
  if (other === undefined || log.readableUpTo(index) !== index) return;
  const [ours, theirs] = [await log.entryAt(index), await other.log.entryAt(index)];
  if (ours.term !== theirs.term) return;
  throw new DifferentHistoriesError(`${log.owner} and ${other.log.owner} have different entries at index ${index} in term ${ours.term}`);
}

/** Entries covered by a snapshot are committed, so the most up-to-date log must contain them. */
function checkBase({ owner, base }: SalvagedLog, parts: readonly LogPrefix[]): void {
  if (lastKnownIn(parts, base.index) !== base.index) return;
  throw new DifferentHistoriesError(
    `${owner} has a snapshot of entry ${base.index}, but ${parts[0]?.log.owner} has a different entry at that index`,
  );
}

/** The last range of entries up to `end` that is not readable in any of the prefixes. */
function lastGap(parts: readonly LogPrefix[], end: number): { readonly from: number; readonly to: number } | undefined {
  for (let index = end; index > 0; ) {
    const readable = parts.map(({ log, to }) => ({ log, at: log.readableUpTo(Math.min(index, to)) ?? 0 }));
    const last = Math.max(...readable.map(({ at }) => at));
    if (last < index) return { from: last + 1, to: index };
    index = Math.min(...readable.filter(({ at }) => at === index).map(({ log }) => log.readableFrom(index))) - 1;
  }
  return undefined;
}

/** Whether a snapshot belongs to this history and has an index within `range`. */
async function belongsToHistory(
  parts: readonly LogPrefix[],
  { index, digest }: LogBase,
  range: { readonly from: number; readonly to: number },
): Promise<boolean> {
  if (index < range.from || index > range.to || lastKnownIn(parts, index) !== index) return false;
  return equalBytes(await digestOf(parts, index), digest);
}

async function endOfParts(parts: readonly LogPrefix[], index: number): Promise<LogBase> {
  const atBase = parts.find(({ log }) => log.base.index === index);
  if (atBase !== undefined) return atBase.log.base;
  const [entry] = await readFrom(parts, index, index);
  return baseOf(logEndAfter(defined(entry, 'the last entry')));
}

/**
 * Reads at least one entry, starting at index `from`, from any prefix that has it. Rejects with `DamagedEntriesError`
 * if the last copy has become unreadable since the selection.
 */
async function readFrom(parts: readonly LogPrefix[], from: number, to: number): Promise<Entry[]> {
  let failure: unknown;
  for (const part of parts) {
    if (from > part.to || part.log.readableUpTo(from) !== from) continue;
    try {
      return await part.log.read({ from, to: Math.min(to, part.to), bytesMax: BACKUP_WRITE_BYTES });
    } catch (error) {
      if (!(error instanceof DamagedEntriesError)) throw error;
      failure = error;
    }
  }
  throw defined(failure, 'a log that has the entry');
}
