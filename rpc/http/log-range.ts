// Resolves the start of a log read against the committed log, so that a page knows where it ends, and a stream fails
// with an ordinary problem before it has begun.
import { type CallOptions, type Ledgerline, LedgerlineError, type TailOptions } from '@ledgerline/client';
import { checkCanMatch, checkFork, divergedAt, isSameEntry, lineageFor, parseCursor, TailOverload } from '@ledgerline/client/internal';
import { shown } from './fields.ts';
import { Problem } from './problem.ts';

/** The format of a place is frozen: see "Places" in client.proto. */
const PLACE = /^p1-[0-9a-f]{16}-([1-9]\d{0,8})-([1-9]\d{0,14})-[1-9]\d{0,14}-[0-9a-f]{32}$/;

export interface LogStart {
  readonly partition?: number | undefined;
  readonly from?: number | undefined;
  readonly after?: string | undefined;
  readonly since?: Date | number | undefined;
}

/** A scoped caller cannot `get` a hidden transaction, so a tail finds and checks its places. */
export interface LogReader {
  readonly isScoped: boolean;
  readonly options: CallOptions & { readonly deadlineMs: number };
}

export interface LogRange {
  /** The start, as options of a tail. */
  readonly start: { readonly partition: number; readonly from?: number; readonly after?: string };
  /** The first offset to read. */
  readonly first: number;
  /** The last committed offset. */
  readonly committed: number;
}

/** Returns `undefined` if the value is not a place. */
export function partitionOfPlace(value: unknown): number | undefined {
  const found = typeof value === 'string' ? PLACE.exec(value) : null;
  return found === null ? undefined : Number(found[1]);
}

/** Throws INVALID, also if the place is not in `expected`, the partition that the request names. */
export function parsePlace(place: string, expected: number | undefined): { readonly partition: number; readonly offset: number } {
  const found = PLACE.exec(place);
  if (found === null)
    throw new Problem('INVALID', `${shown(place)} is not a place`, { hint: 'use the `place` of a transaction, receipt or page' });
  const partition = Number(found[1]);
  if (expected !== undefined && expected !== partition)
    throw new Problem('INVALID', `the place belongs to partition ${partition}, not ${expected}`);
  return { partition, offset: Number(found[2]) };
}

/** `resume` is a place that overrides the start of the query: the cursor of a page, or `Last-Event-ID`. */
export async function logRange(
  ledger: Ledgerline,
  query: LogStart,
  resume: string | undefined,
  { isScoped, options }: LogReader,
): Promise<LogRange> {
  if ([query.from, query.after, query.since].filter((start) => start !== undefined).length > 1)
    throw new Problem('INVALID', '`from`, `after` and `since` are mutually exclusive');
  const after = resume ?? query.after;
  if (after === undefined) {
    const call = { ...options, partition: query.partition ?? 1 };
    const first = query.since === undefined ? (query.from ?? 1) : await ledger.offsetAt(query.since, call);
    return { start: { partition: call.partition, from: first }, first, committed: await ledger.committedOffset(call) };
  }
  const { partition, offset } = parsePlace(after, query.partition);
  const committed = await ledger.committedOffset({ ...options, partition });
  const mark = parseCursor(after);
  const lineage = await lineageFor(ledger, mark);
  checkFork(mark, lineage);
  // A tail checks the place when it reads the next transaction. At the end of the log there is none to read.
  // `placeBefore` then checks the place of a scoped caller.
  const own = offset === committed && !isScoped ? await placeAt(ledger, offset, { ...options, partition }) : undefined;
  if (offset > committed || (own !== undefined && !isSameEntry(mark, parseCursor(own), lineage)))
    throw divergedAt(mark, lineage, `partition ${partition} does not contain the place ${after}`);
  return { start: { partition, after }, first: offset + 1, committed };
}

/** The place just before a range that has no committed transaction. A range beyond the end of the log has none. */
export async function placeBefore(
  ledger: Ledgerline,
  range: LogRange,
  filter: TailOptions,
  { isScoped, options }: LogReader,
): Promise<string | undefined> {
  const { start, first } = range;
  if (isScoped) return scopedPlaceBefore(ledger, range, filter, options);
  await checkCanMatch(ledger, { ...filter, partition: start.partition, signal: options.signal });
  return start.after ?? placeAt(ledger, first - 1, { ...options, partition: start.partition });
}

/**
 * Only a tail checks the grant, and a missing grant must not pass for an empty page. This one covers the offset before
 * the range. In an empty log it has nothing to wait for, because such a log has no grant.
 */
async function scopedPlaceBefore(
  ledger: Ledgerline,
  { start, first, committed }: LogRange,
  filter: TailOptions,
  { deadlineMs, signal }: LogReader['options'],
): Promise<string | undefined> {
  const to = Math.max(1, Math.min(first - 1, committed));
  const range = start.after === undefined ? { ...start, from: to, to } : { ...start, to };
  const overload = new TailOverload();
  const tail = ledger.tail({ ...filter, ...range, data: false, signal, onState: (state) => overload.onState(state) });
  let hasTimedOut = false;
  const timer = setTimeout(() => {
    hasTimedOut = true;
    tail.close();
  }, deadlineMs);
  try {
    const { value: page } = await tail.pages().next();
    if (hasTimedOut) throw timeoutError(overload, deadlineMs);
    return start.after ?? (to === first - 1 ? page?.place : undefined);
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return start.after;
    throw error;
  } finally {
    clearTimeout(timer);
    tail.close();
  }
}

/** The error for a tail that has delivered nothing within the deadline. */
export function timeoutError(overload: TailOverload, deadlineMs: number): LedgerlineError {
  return overload.error ?? new LedgerlineError('DEADLINE', `no node sent the log within ${deadlineMs} ms`);
}

/** Returns `undefined` if there is no such transaction, or if it was compacted. */
async function placeAt(ledger: Ledgerline, offset: number, options: CallOptions & LogStart): Promise<string | undefined> {
  try {
    return offset < 1 ? undefined : (await ledger.get(offset, options))?.place;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return undefined;
    throw error;
  }
}
