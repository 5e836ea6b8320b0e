// Resolves the start of a log read against the committed log, so that a page knows where it ends, and a stream fails
// with an ordinary problem before it has begun.
import { type CallOptions, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { shown } from './fields.ts';
import { Problem } from './problem.ts';

/** The format of a place is frozen: see "Places" in client.proto. */
const PLACE = /^p1-[0-9a-f]{16}-([1-9]\d{0,8})-([1-9]\d{0,14})-\d{1,15}-[0-9a-f]{32}$/;

export interface LogStart {
  readonly partition?: number | undefined;
  readonly from?: number | undefined;
  readonly after?: string | undefined;
  readonly since?: Date | number | undefined;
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
export async function logRange(ledger: Ledgerline, query: LogStart, resume: string | undefined, options: CallOptions): Promise<LogRange> {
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
  // A tail checks the place when it reads the next transaction. At the end of the log there is none to read.
  if (offset > committed || (offset === committed && !isSameEntry(after, await placeAt(ledger, offset, { ...options, partition }))))
    throw new LedgerlineError('OTHER_HISTORY', `the log of partition ${partition} does not contain the place ${after}`, { offset });
  return { start: { partition, after }, first: offset + 1, committed };
}

/** Returns `undefined` if there is no such transaction, or if it was compacted. */
export async function placeAt(ledger: Ledgerline, offset: number, options: CallOptions & LogStart): Promise<string | undefined> {
  try {
    return offset < 1 ? undefined : (await ledger.get(offset, options))?.place;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return undefined;
    throw error;
  }
}

/** Compares the digests only, because a restored cluster has another id but the same history. */
function isSameEntry(place: string, own: string | undefined): boolean {
  return own === undefined || own.endsWith(place.slice(place.lastIndexOf('-')));
}
