// Rewinds a mirror within one database transaction (docs/internals/restores.md). It moves the rows that a restore has
// lost, resets accounts and holds, and copies the restored log up to its present end.
import { LedgerlineError, type Records } from '@ledgerline/client';
import { CursorFormatter } from '@ledgerline/client/internal';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { Batch } from './batch.ts';
import { type Fork, readLogEnd } from './history.ts';
import { differingRows } from './log-comparison.ts';
import { keepRows, moveLostRows, nextRewindNumber } from './lost-rows.ts';
import { deleteRows, type ResetOptions, resetToPresent } from './present-state.ts';
import { readBatch } from './read-batch.ts';
import { BACKFILLED_COLUMNS, rewindBackfill } from './refund-backfill.ts';
import type { Checkpoint } from './schema.ts';
import { CheckpointMoved, writeBatch } from './write-batch.ts';

export interface RewindOptions extends Omit<ResetOptions, 'rewind'> {
  readonly records: Records;
  /** The checkpoints from which the forks were found: one for each partition, in order. */
  readonly checkpoints: readonly Checkpoint[];
  /** The transactions that one statement handles. */
  readonly transactionsMax: number;
}

export interface Rewound {
  readonly rewind: number;
  readonly partition: number;
  /** The last offset that was kept. */
  readonly offset: number;
  /** The number of transactions that were moved. */
  readonly lost: number;
}

/** The caller rolls back if this rejects. */
export async function rewindMirror(forks: readonly Fork[], options: RewindOptions): Promise<Rewound[]> {
  const { db, records, schema, checkpoints, transactionsMax, signal } = options;
  const { rows } = await db.query(`SELECT cursor FROM "${schema}".progress ORDER BY partition FOR UPDATE`);
  if (checkpoints.some(({ cursor }, at) => rows[at]?.cursor !== cursor)) throw new CheckpointMoved();
  await db.query('SET LOCAL jit = off');
  const rewind = await nextRewindNumber(db, schema);
  const numbered = { ...options, rewind };
  const rewound: Rewound[] = [];
  for (const fork of forks) {
    const { partition, mirroredOffset } = fork;
    const offset = await lastSurvivor(fork, options);
    await deleteRows(numbered, { table: 'holds', where: `partition = ${partition} AND log_offset > ${offset}` });
    for (let to = mirroredOffset; to > offset; to -= transactionsMax) {
      signal.throwIfAborted();
      await moveLostRows(db, schema, { rewind, partition, from: Math.max(offset, to - transactionsMax) + 1, to });
    }
    rewound.push({ rewind, partition, offset, lost: mirroredOffset - offset });
  }
  // At the commit, a user's deferred foreign key to a lost row would be satisfied by the new row at its offset.
  await db.query('SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED');
  for (const { partition, offset } of rewound) {
    await resetToPresent(partition, numbered);
    const end = await catchUp({ partition, offset }, numbered);
    await rewindBackfill(records, { partition, from: offset + 1, to: end });
  }
  return rewound;
}

/** A fork is only a lower bound, if the restore could not prove that its last entries were committed. */
async function lastSurvivor({ partition, offset, mirroredOffset }: Fork, options: RewindOptions): Promise<number> {
  const { ledger, checkpoints, transactionsMax, signal } = options;
  const last = Math.min(mirroredOffset, await ledger.committedOffset({ partition, signal }));
  // An older row can have `committed` for a refused `transact`. The other columns identify the transaction.
  const ignored = [...BACKFILLED_COLUMNS, 'status'];
  for (let from = offset + 1; from <= last; ) {
    const batch = new Batch(checkpoints, transactionsMax);
    await readBatch(batch, { partition, from, to: last }, options);
    const compared = { ...options, batch, partition, from, to: from + batch.transactions.count - 1, ignored };
    const [[transaction], [posting]] = [await differingRows('transactions', compared), await differingRows('postings', compared)];
    const differing = [transaction, posting].flatMap((row) => (row === undefined ? [] : Number(row.log_offset)));
    if (differing.length > 0) return Math.min(...differing) - 1;
    from = compared.to + 1;
  }
  return last;
}

/** Returns the end of the log. It is read after the present state, so the log has every change that the state had. */
async function catchUp(kept: Omit<Checkpoint, 'cursor'>, options: RewindOptions & ResetOptions): Promise<number> {
  const { db, schema, ledger, transactionsMax, signal } = options;
  const { partition, offset } = kept;
  const end = await readLogEnd(ledger, partition, signal);
  const cursor = offset === 0 ? null : await cursorOf(kept, options);
  const update = `UPDATE "${schema}".progress SET log_offset = $2, cursor = $3, checked_at = $4 WHERE partition = $1`;
  await db.query(update, [partition, offset, cursor, new Date(end.time)]);
  let checkpoints = options.checkpoints.with(partition - 1, { partition, offset, cursor });
  for (let from = offset + 1; from <= end.offset; ) {
    const batch = new Batch(checkpoints, transactionsMax);
    await readBatch(batch, { partition, from, to: end.offset }, options);
    batch.noteLogEnd(end);
    await keepOverwrittenRows(batch, options);
    await writeBatch(db, schema, batch);
    checkpoints = batch.checkpoints;
    from += batch.transactions.count;
  }
  return end.offset;
}

async function keepOverwrittenRows(batch: Batch, options: ResetOptions): Promise<void> {
  const where = 'stored.partition = source.partition AND stored.id = source.id';
  for (const source of Object.values(batch.accountRows())) await keepRows(options, { table: 'accounts', where, source });
  await keepRows(options, { table: 'holds', where, source: batch.holdRows() });
}

async function cursorOf({ partition, offset }: Omit<Checkpoint, 'cursor'>, options: RewindOptions): Promise<string> {
  const batch = new Batch(options.checkpoints);
  try {
    await readBatch(batch, { partition, from: offset, to: offset }, options);
    return defined(batch.checkpoints[partition - 1]?.cursor ?? undefined, 'the cursor of a transaction');
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'COMPACTED' || error.snapshot === undefined) throw error;
    // The restored log starts with a snapshot. Like a scoped cursor, one with a zero digest is checked by its cluster.
    const entry = { index: error.snapshot.index, digest: new Uint8Array(32) };
    return defined(new CursorFormatter(options.ledger.cluster, partition).cursorAt(offset, entry), 'a cursor');
  }
}
