// Reads the on-disk data of applied account transactions: their effects in the log, and their derived records in the
// key index. It serves duplicate submissions, reversals and statements, on any node.

import { declineOfParts, declinePartCount, declinePartId } from '../../accounts/derived-records.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import { DamagedEntriesError, KeysUnavailableError } from '../../ports/errors.ts';
import type { RangeRead, RangeRows } from '../../ports/key-index.ts';
import type { Decline } from '../../vocabulary/accounts.ts';
import { defined } from '../../vocabulary/assert.ts';
import { batchReader } from '../../vocabulary/batch.ts';
import { orderedRowsIn } from '../../vocabulary/key-rows.ts';
import { type Posted, postedOf } from '../../vocabulary/posted.ts';
import type { Entry, NamedKeyRecord } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { readKeys } from '../background/key-reads.ts';
import type { ReplicaCore } from '../core/replica-core.ts';
import type { ArchiveWait } from '../log/archive-fetches.ts';
import type { HistoryReader } from '../log/history-reader.ts';
import { RecentOriginals } from './recent-originals.ts';

/**
 * The node is closing, overloaded, restoring a snapshot or missing keys, the entry is damaged, or the call has ended.
 * Another node, or a later attempt, may succeed.
 */
export const UNAVAILABLE = 'unavailable';
export type Available<T> = T | typeof UNAVAILABLE;

export interface LoggedTransaction {
  readonly offset: number;
  readonly entry: Entry;
  readonly posted: Posted;
}

export interface AccountHistoryParts {
  readonly core: ReplicaCore;
  readonly ledger: Ledger;
  readonly reader: HistoryReader;
  readonly isRestoring: () => boolean;
}

interface ParsedEntry {
  readonly entry: Entry;
  readonly read: ReturnType<typeof batchReader>;
}

/** Consecutive lines of a statement, and consecutive duplicates, are often in the same entry. */
const PARSED_ENTRIES_MAX = 4;
/** The size of a generation: enough for 500 concurrent statements, each between two checkpoints. About 1 MiB. */
const ARCHIVED_LINKS_MAX = 16 * 1024;

export class AccountHistory {
  readonly originals: RecentOriginals;
  readonly #context: PartitionContext;
  readonly #parts: AccountHistoryParts;
  /** The newest first. Committed entries never change. */
  #parsed: readonly ParsedEntry[] = [];
  /** A reader remembers the positions of rows, so an entry is scanned once for as long as a cache holds it. */
  readonly #readers = new WeakMap<Entry, ParsedEntry['read']>();
  /**
   * The previous offset of archived links, by account number and offset. They are dropped a generation at a time,
   * because finding the oldest key of a `Map` takes longer with each deletion.
   */
  #archivedLinks = { newer: new Map<string, number>(), older: new Map<string, number>() };

  constructor(context: PartitionContext, parts: AccountHistoryParts) {
    this.#context = context;
    this.#parts = parts;
    this.originals = new RecentOriginals(context.closableTimers);
  }

  /** The first offset that is still in the log or the archive. */
  get firstOffset(): number {
    return this.#parts.reader.start.nextOffset;
  }

  /** Like `firstOffset`, but also past the archived offsets whose loss has been accepted. */
  get firstIntactOffset(): number {
    const afterLoss = (this.#context.archive?.history.lostThrough ?? 0) + 1;
    return Math.max(this.firstOffset, Math.min(afterLoss, this.#parts.reader.base.nextOffset));
  }

  /** See `HistoryReader.isArchived`. */
  isArchived(offset: number): boolean {
    return this.#parts.reader.isArchived(offset);
  }

  /** The offset that precedes this one in an account's chain, if `rememberLink` has recorded it. */
  knownPrevious(link: { readonly account: number; readonly offset: number }): number | undefined {
    const key = `${link.account} ${link.offset}`;
    return this.#archivedLinks.newer.get(key) ?? this.#archivedLinks.older.get(key);
  }

  /** Records a link if it is archived, so that a retry or the next page does not fetch it only to follow the chain. */
  rememberLink({ account, offset, previous }: { readonly account: number; readonly offset: number; readonly previous: number }): void {
    if (!this.isArchived(offset)) return;
    const { newer } = this.#archivedLinks;
    newer.set(`${account} ${offset}`, previous);
    if (newer.size >= ARCHIVED_LINKS_MAX) this.#archivedLinks = { newer: new Map(), older: newer };
  }

  /** The transaction at an applied offset. Rejects with `ArchiveUnavailableError`. */
  async transactionAt(offset: number, wait: ArchiveWait): Promise<Available<LoggedTransaction | 'compacted'>> {
    if (offset < this.firstOffset) return 'compacted';
    const parsed =
      this.#parsed.find(({ entry }) => holds(entry, offset)) ?? (await this.#readIfAvailable(() => this.#readEntry(offset, wait)));
    if (typeof parsed !== 'object') return offset < this.firstOffset ? 'compacted' : UNAVAILABLE;
    const { entry, read } = parsed;
    return { offset, entry, posted: postedOf(read(offset - entry.firstOffset)) };
  }

  /** Reads derived records by id. It finds the records of all transactions that were applied before the call. */
  records(ids: readonly Uint8Array[]): Promise<Available<(NamedKeyRecord | undefined)[]>> {
    const { keyIndex, partition } = this.#context;
    return this.#readIfAvailable(async () => {
      // Check the memtable first, because it drops a record only after the index has it.
      const recent = ids.map((id) => this.#parts.ledger.recentRecord(id));
      if (ids.every((id, at) => recent[at] !== undefined || !keyIndex.mayContain(partition, id))) return recent;
      const indexed = await readKeys(this.#context, ids);
      return recent.map((record, at) => record ?? indexed[at]);
    });
  }

  /** Like `KeyIndex.range`, including the records of all transactions that were applied before the call. */
  orderedRows(read: RangeRead): Promise<Available<RangeRows>> {
    const { keyIndex, partition, closableTimers } = this.#context;
    return this.#readIfAvailable(async () => {
      const recent = this.#parts.ledger.recentOrderedRows(read);
      // An index without runs does no I/O, so the slices of a long read would otherwise follow each other at once.
      if (recent.bounds !== read) await closableTimers.yieldToEventLoop();
      const { parts, ...bounds } = await this.#context.fitness.trackKeyRead(keyIndex.range(partition, { ...read, ...recent.bounds }));
      // A flush may have added the recent rows to the index meanwhile.
      const indexed = parts.map((rows) => orderedRowsIn(rows, bounds, recent.indexedThrough));
      return { ...bounds, parts: [...indexed, orderedRowsIn(recent.rows, bounds)] };
    });
  }

  /** The decline that the applied void at this offset records, if any. It survives log compaction. */
  async declineAt(offset: number): Promise<Available<Decline | undefined>> {
    const first = await this.records([declinePartId(offset, 0)]);
    if (first === UNAVAILABLE) return first;
    if (first[0] === undefined) return undefined;
    const ids = Array.from({ length: declinePartCount(first[0].content) }, (_, part) => declinePartId(offset, part));
    const parts = await this.records(ids);
    return parts === UNAVAILABLE ? parts : declineOfParts(parts.map((record) => defined(record, 'a part of a decline').content));
  }

  async #readEntry(offset: number, wait: ArchiveWait): Promise<ParsedEntry | undefined> {
    const entry = await this.#parts.reader.batchAtOffset(offset, wait);
    if (entry === undefined || !holds(entry, offset)) return undefined;
    const parsed = { entry, read: this.#readers.get(entry) ?? batchReader(entry.payload, entry.count) };
    this.#readers.set(entry, parsed.read);
    this.#parsed = [parsed, ...this.#parsed].slice(0, PARSED_ENTRIES_MAX);
    return parsed;
  }

  /** The key index is incomplete during a snapshot restore, so a read that overlaps with a restore is discarded. */
  async #readIfAvailable<T>(read: () => Promise<T>): Promise<Available<T>> {
    const { core, ledger, isRestoring } = this.#parts;
    const { accounts } = ledger;
    const isUsable = (): boolean => !core.isHalted && !isRestoring() && ledger.accounts === accounts;
    if (!isUsable()) return UNAVAILABLE;
    try {
      const value = await read();
      return isUsable() ? value : UNAVAILABLE;
    } catch (error) {
      if (error instanceof DamagedEntriesError || error instanceof KeysUnavailableError || !isUsable()) return UNAVAILABLE;
      throw error;
    }
  }
}

/** Whether the entry has the transaction at this offset. */
export function holds({ firstOffset, count }: Entry, offset: number): boolean {
  return offset >= firstOffset && offset < firstOffset + count;
}
