// The cursor (`place`) of a transaction: its offset, and a digest that distinguishes its history from any other.
// Programs store cursors, so the format must not change. client.proto ("Places") defines it.
import type { WireEntryRef } from '../../protocol/messages.ts';
import { asBuffer } from '../../protocol/wire.ts';
import type { TailOptions } from '../api/api-tail.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';

/** A parsed cursor. */
export interface ParsedCursor {
  /** The first `CLUSTER_DIGITS` of the cluster id. */
  readonly cluster: string;
  readonly partition: number;
  readonly offset: number;
  /** The index of the entry that contains the transaction. */
  readonly index: number;
  /** The first `DIGEST_DIGITS` of the entry's chain digest. */
  readonly digest: string;
}

/** An internal option of a statement by value date: it ignores the transactions after this offset. */
export const STATEMENT_OFFSET = Symbol.for('ledgerline.statementOffset');

/**
 * An internal option of a search: a function that receives the cursor of the last offset that the search covered, after
 * the last match. It is not called with `newestFirst`, or if the node reports no such position.
 */
export const ON_SEARCH_END = Symbol.for('ledgerline.onSearchEnd');

const CLUSTER_DIGITS = 16;
/** 128 bits, so that finding two histories with the same digest is infeasible. */
const DIGEST_DIGITS = 32;
const TEXT = /^p1-([0-9a-f]{16})-([1-9]\d{0,9})-([1-9]\d{0,15})-([1-9]\d{0,15})-([0-9a-f]{32})$/;

/** Truncates a chain digest to the form that cursors use. */
export function shortenedDigest(digest: Uint8Array): string {
  return asBuffer(digest).toString('hex', 0, DIGEST_DIGITS / 2);
}

export function isOfCluster(cursor: Pick<ParsedCursor, 'cluster'>, cluster: string): boolean {
  return cluster.startsWith(cursor.cluster);
}

/** Makes a position in a list valid only in this cluster (docs/internals/accounts.md). */
export function boundToCluster(position: string, cluster: string): string {
  return `${position}~${cluster.slice(0, CLUSTER_DIGITS)}`;
}

/** The inverse of `boundToCluster`. Returns any other cursor unchanged. Throws OTHER_HISTORY. */
export function positionInCluster(cursor: string | undefined, cluster: string): string | undefined {
  const [, position = cursor, bound = ''] = /^(.*)~([0-9a-f]{16})\s*$/s.exec(cursor ?? '') ?? [];
  if (isOfCluster({ cluster: bound }, cluster)) return position;
  const hint = 'the cluster was restored from a backup, or is a new one: read the list again from its first page';
  throw new LedgerlineError('OTHER_HISTORY', 'the cursor belongs to another cluster', { hint });
}

/** Parses a cursor. Throws INVALID. */
export function parseCursor(text: string): ParsedCursor {
  if (typeof text !== 'string') throw invalid(`a cursor must be a string, not ${text === null ? 'null' : typeof text}`);
  // Some databases pad columns with spaces.
  const found = TEXT.exec(text.trim());
  if (found === null) {
    if (/^p\d+-/.test(text) && !text.startsWith('p1-')) throw invalid(`the cursor ${text} was created by a later version of this client`);
    throw invalid(`${JSON.stringify(text)} is not a cursor: use the \`place\` of a transaction or a receipt`);
  }
  const [, cluster = '', partition, offset, index, digest = ''] = found;
  const cursor = { cluster, partition: Number(partition), offset: Number(offset), index: Number(index), digest };
  if (!Number.isSafeInteger(cursor.offset) || !Number.isSafeInteger(cursor.index))
    throw invalid(`${text} is not a cursor: a number is too large`);
  return cursor;
}

/** Throws INVALID if the options of a tail contradict its `after` cursor. */
export function checkAfter(options: Pick<TailOptions, 'from' | 'partition'>, cursor: ParsedCursor): void {
  if (options.from !== undefined) throw invalid('a tail takes either `from` or `after`, not both');
  if (options.partition !== undefined && options.partition !== cursor.partition)
    throw invalid(`the cursor in \`after\` belongs to partition ${cursor.partition}, not ${options.partition}`);
}

/** Formats the cursors of one partition. The suffix that the transactions of an entry share is cached. */
export class CursorFormatter {
  readonly #prefix: string;
  #digest: Uint8Array | undefined;
  #suffix = '';

  constructor(cluster: string, partition: number) {
    this.#prefix = `p1-${cluster.slice(0, CLUSTER_DIGITS)}-${partition}-`;
  }

  /** Returns `undefined` if the node did not report which entry contains the transaction. */
  cursorAt(offset: number, entry: WireEntryRef | undefined): string | undefined {
    if (entry === undefined) return undefined;
    if (entry.digest !== this.#digest) {
      this.#digest = entry.digest;
      this.#suffix = `-${entry.index}-${shortenedDigest(entry.digest)}`;
    }
    return `${this.#prefix}${offset}${this.#suffix}`;
  }
}

/** The error for a reader whose earlier transactions are not in this log. */
export function historyMismatch(offset: number, why: string, restoredOffset?: number): LedgerlineError {
  const message = `the log has diverged from what was read up to offset ${offset}: ${why}`;
  if (restoredOffset === undefined) return new LedgerlineError('OTHER_HISTORY', message, { offset });
  const hint = `undo what you derived from the offsets after ${restoredOffset} and read from offset ${restoredOffset + 1}, or rebuild it all`;
  return new LedgerlineError('OTHER_HISTORY', message, { offset, restoredOffset, hint });
}
