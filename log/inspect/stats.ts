// Collects statistics for one partition in a single pass over its live entries: counts, sizes, terms and timestamps.
import { batchTransactions, isBatch } from '../../consensus/vocabulary/batch.ts';
import type { EntryType } from '../../consensus/vocabulary/types.ts';
import { FRAME_HEADER_BYTES } from '../format/frame.ts';
import { END_MARK_BYTES, WRITE_HEADER_BYTES } from '../format/write-unit.ts';
import type { SegmentInventory } from './partition-inventory.ts';
import type { SegmentRecord, WalkedFrame } from './segment-walk.ts';
import { isSupersededEntry } from './walk-directory.ts';

/** A histogram whose bucket bounds are powers of two. Its public fields are printed as JSON. */
export class Distribution {
  count = 0;
  sum = 0;
  min = 0;
  max = 0;
  /** The buckets that are not empty, in ascending order. */
  readonly buckets: { readonly upTo: number; count: number }[] = [];

  add(value: number): void {
    this.min = this.count === 0 ? value : Math.min(this.min, value);
    this.max = Math.max(this.max, value);
    this.count++;
    this.sum += value;
    const upTo = value <= 1 ? 1 : 2 ** Math.ceil(Math.log2(value));
    const bucket = this.buckets.find((other) => other.upTo === upTo);
    if (bucket !== undefined) {
      bucket.count++;
      return;
    }
    this.buckets.push({ upTo, count: 1 });
    this.buckets.sort((left, right) => left.upTo - right.upTo);
  }
}

export interface SegmentStats {
  readonly segment: SegmentInventory;
  entries: number;
  transactions: number;
  firstIndex: number;
  lastIndex: number;
  firstTimestamp: number;
  lastTimestamp: number;
  /** Payload bytes of the live entries. */
  payloadBytes: number;
  corruptions: number;
}

export interface TermStats {
  readonly term: number;
  readonly firstIndex: number;
  lastIndex: number;
}

/** The statistics of one partition. Add the records of its live segments in order. */
export class PartitionStats {
  readonly entries: Record<EntryType, number> = { 'no-op': 0, batch: 0, 'snapshot-point': 0, membership: 0 };
  readonly segments: SegmentStats[] = [];
  readonly terms: TermStats[] = [];
  transactions = 0;
  writes = 0;
  payloadBytes = 0;
  /** The payload bytes that are encoded transactions. The rest are the rows that followers apply. */
  transactionBytes = 0;
  /** Headers, marks and padding around the payloads. */
  framingBytes = 0;
  readonly transactionsPerBatch = new Distribution();
  readonly bytesPerBatch = new Distribution();
  readonly entriesPerWrite = new Distribution();

  beginSegment(segment: SegmentInventory): void {
    const none = { firstIndex: 0, lastIndex: 0, firstTimestamp: 0, lastTimestamp: 0 };
    this.segments.push({ segment, entries: 0, transactions: 0, ...none, payloadBytes: 0, corruptions: 0 });
  }

  add(segment: SegmentInventory, record: SegmentRecord): void {
    const current = this.segments.at(-1);
    if (current === undefined) throw new RangeError('a record before the first segment');
    if (record.kind === 'damage') current.corruptions++;
    if (record.kind === 'write' && !isSupersededEntry(segment, record.header.firstIndex)) {
      this.writes++;
      this.framingBytes += WRITE_HEADER_BYTES + END_MARK_BYTES;
      this.entriesPerWrite.add(record.header.frames);
    }
    if (record.kind === 'frame' && !isSupersededEntry(segment, record.header.index)) this.#addFrame(current, record);
  }

  /** Records that the current segment could not be read to its end. */
  addUnreadable(): void {
    const current = this.segments.at(-1);
    if (current !== undefined) current.corruptions++;
  }

  #addFrame(segment: SegmentStats, frame: WalkedFrame): void {
    const { header, payload } = frame;
    const { index, term, type, count, timestamp } = header;
    this.entries[type]++;
    this.transactions += count;
    this.payloadBytes += payload.length;
    this.framingBytes += FRAME_HEADER_BYTES + (Math.ceil(payload.length / 8) * 8 - payload.length);
    if (type === 'batch') {
      this.transactionsPerBatch.add(count);
      this.bytesPerBatch.add(payload.length);
      if (frame.payloadChecksumHolds && isBatch(payload, count)) this.transactionBytes += batchTransactions(payload).length;
    }
    const run = this.terms.at(-1);
    if (run?.term === term) run.lastIndex = index;
    else this.terms.push({ term, firstIndex: index, lastIndex: index });
    if (segment.entries === 0) {
      segment.firstIndex = index;
      segment.firstTimestamp = timestamp;
    }
    segment.entries++;
    segment.transactions += count;
    segment.lastIndex = index;
    segment.lastTimestamp = timestamp;
    segment.payloadBytes += payload.length;
    if (!frame.payloadChecksumHolds) segment.corruptions++;
  }
}
