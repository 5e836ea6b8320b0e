// Completes the rows that a release without refunds has written, before an upgrade or during a rollback. Such a release
// omits the refund columns, and stores EXCEEDS_ORIGINAL as LIMIT_EXCEEDED.
//
// A record has the offset up to which each partition is complete. Earlier releases advance only the checkpoint, so the
// rows between the two are read from the log again, while the mirror follows it.
import { type Ledgerline, LedgerlineError, type Records, type TailPage } from '@ledgerline/client';
import { ConditionVariable, checkUnscoped, RAW_TRANSACTIONS, type RawTransaction, recordsTableOf } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import { offsetsOf, refundedLegsJson } from './batch.ts';
import type { OffsetRange } from './read-batch.ts';
import { addRefundColumns, type Checkpoint, type Database } from './schema.ts';
import { REFUND_COLUMNS } from './tables.ts';
import { CheckpointMoved } from './write-batch.ts';

/** Its value is a JSON list with an offset for each partition. */
const RECORD = 'refunds-mirrored';
/** The rows that one write updates. */
const ROWS_MAX = 1_000;
export const BACKFILLED_COLUMNS = ['decline_reason', ...Object.keys(REFUND_COLUMNS)];

export interface BackfillOptions {
  readonly ledger: Ledgerline;
  readonly schema: string;
  /** The result of `prepareBackfill`. */
  readonly record: string;
  /** Where this instance starts to follow the log. */
  readonly checkpoints: readonly Checkpoint[];
  readonly log: Pick<Logger, 'info' | 'warn'> | undefined;
  readonly signal: AbortSignal;
}

export interface BackfillStep {
  /** Whether all rows are complete after `write`. */
  readonly isComplete: boolean;
  /** Call it in the database transaction of the batch. `undefined` if there is nothing to write. */
  readonly write: ((db: Database) => Promise<void>) | undefined;
}

/** Adds the columns and the record if they are missing, and returns the record. Call it after `prepareTables`. */
export async function prepareBackfill(db: Database, records: Records, schema: string): Promise<string> {
  const record = (await addRefundColumns(db, schema)) ? undefined : await records.get(RECORD);
  if (record === undefined) await records.set(RECORD, '[]');
  return record ?? '[]';
}

export async function needsBackfill(records: Records, checkpoints: readonly Omit<Checkpoint, 'cursor'>[]): Promise<boolean> {
  const offsets: number[] = JSON.parse((await records.get(RECORD)) ?? '[]');
  return checkpoints.some(({ partition, offset }) => (offsets[partition - 1] ?? 0) < offset);
}

/** Records that a rewind has replaced all rows from `from` on with those of the range, which are complete. */
export async function rewindBackfill(records: Records, { partition, from, to }: OffsetRange): Promise<void> {
  const offsets: number[] = JSON.parse((await records.get(RECORD)) ?? '[]');
  await records.set(RECORD, JSON.stringify(offsets.map((offset, at) => (at === partition - 1 && offset >= from - 1 ? to : offset))));
}

/** It must not be used after a write has failed. */
export class RefundBackfill implements Disposable {
  readonly #options: BackfillOptions;
  readonly #closing = new AbortController();
  readonly #taken = new ConditionVariable();
  /** By partition, from 0: the last offset that was read. */
  readonly #offsets: number[];
  readonly #rows: object[] = [];
  #record: string;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: BackfillOptions) {
    this.#options = { ...options, signal: AbortSignal.any([options.signal, this.#closing.signal]) };
    this.#record = options.record;
    const stored: number[] = JSON.parse(options.record);
    this.#offsets = options.checkpoints.map((_, at) => stored[at] ?? 0);
    this.#read().catch((error: unknown) => {
      this.#failure = { error };
    });
  }

  /** Returns what was read since the last call. `ends` are the checkpoints after the batch that is written with it. */
  take(ends: readonly Checkpoint[]): BackfillStep {
    if (this.#failure !== undefined) throw this.#failure.error;
    const unread = this.#unread();
    const [rows, expected] = [this.#rows.splice(0), this.#record];
    const record = JSON.stringify(ends.map(({ partition, offset }, at) => (unread.has(partition) ? this.#offsets[at] : offset)));
    this.#record = record;
    this.#taken.notifyAll();
    return { isComplete: unread.size === 0, write: record === expected ? undefined : (db) => this.#write(db, { rows, record, expected }) };
  }

  [Symbol.dispose](): void {
    this.#closing.abort();
    this.#taken.notifyAll();
  }

  /** The remaining ranges, by partition. */
  #unread(): Map<number, { readonly from: number; readonly to: number }> {
    const ranges = this.#options.checkpoints.map(
      ({ partition, offset }, at) => [partition, { from: (this.#offsets[at] ?? 0) + 1, to: offset }] as const,
    );
    return new Map(ranges.filter(([, { from, to }]) => from <= to));
  }

  async #read(): Promise<void> {
    for (const [partition, { from, to }] of this.#unread()) {
      this.#options.log?.info({ event: 'mirror-backfill', partition, from, to }, 'reading these offsets again, to fill the refund columns');
      for (let next = from; next <= to; ) next = await this.#readRange({ partition, from: next, to });
      this.#offsets[partition - 1] = to;
    }
  }

  /** Returns the next offset to read. */
  async #readRange(range: OffsetRange): Promise<number> {
    const { ledger, log, signal } = this.#options;
    const { partition, to } = range;
    const options = { ...range, data: false, [RAW_TRANSACTIONS]: true, signal } as const;
    let { from } = range;
    try {
      for await (const page of ledger.tail(options).pages()) {
        for (const transaction of checkUnscoped(page as TailPage, 'mirror the log').transactions) {
          while (this.#rows.length >= ROWS_MAX && !signal.aborted) await this.#taken.wait();
          const row = maybeRow(transaction as typeof transaction & RawTransaction);
          if (row !== undefined) this.#rows.push(row);
          this.#offsets[partition - 1] = transaction.offset;
          from = transaction.offset + 1;
        }
      }
      signal.throwIfAborted();
      return to + 1;
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
      const last = error.offset !== undefined && error.offset > from ? Math.min(error.offset - 1, to) : to;
      const message = 'the cluster no longer has these offsets, so any refunds among them keep null in the refund columns';
      log?.warn({ event: 'mirror-backfill-incomplete', partition, from, to: last }, message);
      return last + 1;
    }
  }

  async #write(db: Database, { rows, record, expected }: { rows: readonly object[]; record: string; expected: string }): Promise<void> {
    const { schema } = this.#options;
    // Like the checkpoint, the record reveals commits that the database has lost.
    const advance = `UPDATE ${recordsTableOf(schema)} SET value = $2 WHERE key = $1 AND value = $3`;
    if ((await db.query(advance, [RECORD, record, expected])).rowCount !== 1) throw new CheckpointMoved();
    if (rows.length === 0) return;
    const [stored, logged] = ['stored', 'logged'].map((table) => BACKFILLED_COLUMNS.map((name) => `${table}.${name}`).join());
    await db.query(
      `UPDATE "${schema}".transactions AS stored SET (${BACKFILLED_COLUMNS}) = (${logged})
       FROM jsonb_populate_recordset(NULL::"${schema}".transactions, $1) AS logged
       WHERE stored.partition = logged.partition AND stored.log_offset = logged.log_offset AND (${stored}) IS DISTINCT FROM (${logged})`,
      [JSON.stringify(rows)],
    );
  }
}

/** `undefined` if every release writes the same row. */
function maybeRow({ partition, offset, outcome }: RawTransaction): object | undefined {
  if (outcome === undefined) return undefined;
  const { decline, partlyReverses, reinstates } = outcome;
  const refundedLegs = refundedLegsJson(outcome);
  if (refundedLegs === null && reinstates.length === 0 && decline?.reason !== 'EXCEEDS_ORIGINAL') return undefined;
  return {
    partition,
    log_offset: offset,
    decline_reason: decline?.reason,
    partly_reverses: offsetsOf(partlyReverses),
    reinstates: offsetsOf(reinstates),
    refunded_legs: refundedLegs && JSON.parse(refundedLegs),
  };
}
