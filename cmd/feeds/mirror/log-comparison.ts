// Compares every column of a mirror with the log. It builds the batches that the mirror would write, and sends them as
// parameters of queries, so it writes nothing. The assets and balances of accounts are left to differences.ts.
import { LedgerlineError } from '@ledgerline/client';
import { parseCursor } from '@ledgerline/client/internal';
import { Batch } from './batch.ts';
import type { Comparison, Difference } from './differences.ts';
import { type OffsetRange, readBatch } from './read-batch.ts';
import { type Checkpoint, missingColumns } from './schema.ts';

/** The compared columns of the rows that a later transaction can replace. */
const REPLACED = {
  accounts: ['min', 'max', 'status', 'metadata'],
  holds: ['from_account', 'to_account', 'state', 'units', 'expires_at'],
} as const;
const ARRAYS = ['reverses', 'partly_reverses', 'reinstates'];
const KEYS = { transactions: ['log_offset'], postings: ['log_offset', 'leg', 'side'] } as const;

/** An SQL expression that lists the columns in which `stored` differs from `logged`. */
function differingColumns(columns: readonly string[]): string {
  // An array arrives in its binary form, whose first eight bytes include a flag that the server recomputes.
  const isDifferent = (name: string): string =>
    ARRAYS.includes(name)
      ? `substr(array_send(stored.${name}), 9) IS DISTINCT FROM substr(logged.${name}, 9)`
      : `stored.${name} IS DISTINCT FROM logged.${name}`;
  return `concat_ws(', ', ${columns.map((name) => `CASE WHEN ${isDifferent(name)} THEN '${name}' END`).join(', ')})`;
}

interface ComparedBatch extends Pick<Comparison, 'db' | 'schema'>, OffsetRange {
  readonly batch: Batch;
  /** Columns that are not compared. */
  readonly ignored: readonly string[];
}

/** The rows in the range that differ between the table and the batch, in the order of their offsets. */
export async function differingRows(table: keyof typeof KEYS, { db, schema, batch, partition, from, to, ignored }: ComparedBatch) {
  const { select, parameters } = batch[table].asParameters();
  const columns = differingColumns(batch[table].columns.filter((name) => !ignored.includes(name)));
  const missing = table === 'transactions' ? await missingColumns(db, schema) : [];
  const selected = ['*', ...missing.map(([name, type]) => `NULL::${type} AS ${name}`)];
  const { rows } = await db.query(
    `SELECT ${KEYS[table]}, ${table === 'postings' ? 'ARRAY[coalesce(logged.account, stored.account)]' : "'{}'::text[]"} AS accounts,
       CASE WHEN stored.partition IS NULL THEN 'is missing' WHEN logged.partition IS NULL THEN 'is not in the log'
         ELSE 'differs in ' || ${columns} END AS problem
     FROM (${select}) AS logged FULL JOIN (
       SELECT ${selected} FROM "${schema}".${table} WHERE partition = ${partition} AND log_offset BETWEEN ${from} AND ${to}
     ) AS stored USING (${KEYS[table]})
     WHERE ${columns} <> '' ORDER BY ${KEYS[table]}`,
    parameters,
  );
  return rows;
}

/** The comparison of one partition. */
export class LogComparison {
  /** The ranges of offsets that the cluster no longer has. */
  readonly omitted: string[] = [];
  readonly #comparison: Comparison;
  readonly #checkpoint: Checkpoint;
  /** The accounts and holds that differ from their latest change so far. */
  readonly #outdated = new Map<string, Difference>();
  /** The holds that were placed at their `log_offset`. */
  #placedHolds = 0;

  constructor(comparison: Comparison, checkpoint: Checkpoint) {
    this.#comparison = comparison;
    this.#checkpoint = checkpoint;
  }

  async *differences(): AsyncGenerator<Difference> {
    const { db, schema, checkpoints } = this.#comparison;
    const { partition, offset: last, cursor } = this.#checkpoint;
    // history.ts has checked the digest. The text of a cursor also has the cluster id, which a restore changes.
    if ((cursor === null ? 0 : parseCursor(cursor).offset) !== last)
      yield { partition, accounts: [], message: `the cursor in progress is not that of offset ${last}` };
    // Each query runs once, so compiling it does not pay.
    await db.query('SET LOCAL jit = off');
    for (let from = 1; from <= last; ) {
      const batch = new Batch(checkpoints);
      const { to, next } = await this.#fill(batch, from);
      for (const table of ['transactions', 'postings'] as const) yield* this.#compareAppended(table, batch, { from, to });
      for (const table of ['accounts', 'holds'] as const) yield* this.#compareReplaced(table, batch);
      if (next > to + 1) {
        this.omitted.push(
          `the columns of offsets ${to + 1} to ${Math.min(last, next - 1)} of partition ${partition}, which the cluster no longer has`,
        );
        this.#outdated.clear();
      }
      from = next;
    }
    yield* this.#outdated.values();
    // A row of a partition that does not exist counts for the nearest one.
    const { rows } = await db.query(`SELECT count(*) FROM "${schema}".holds WHERE least(greatest(partition, 1), $2) = $1`, [
      partition,
      checkpoints.length,
    ]);
    const extra = Number(rows[0].count) - this.#placedHolds;
    if (extra > 0 && this.omitted.length === 0)
      yield { partition, accounts: [], message: `the log did not place ${extra} of the holds at their log_offset` };
  }

  /** Returns the last offset in the batch, and the next one that the cluster has. */
  async #fill(batch: Batch, from: number): Promise<{ readonly to: number; readonly next: number }> {
    const { partition, offset: last } = this.#checkpoint;
    const unread = (): number => from + batch.transactions.count;
    const next = await readBatch(batch, { partition, from, to: last }, this.#comparison).then(unread, (error: unknown) => {
      if (LedgerlineError.is(error) && error.code === 'COMPACTED' && error.offset !== undefined && error.offset > unread())
        return error.offset;
      throw error;
    });
    return { to: unread() - 1, next };
  }

  async *#compareAppended(table: keyof typeof KEYS, batch: Batch, { from, to }: { from: number; to: number }): AsyncGenerator<Difference> {
    const { db, schema } = this.#comparison;
    const { partition } = this.#checkpoint;
    const rows = await differingRows(table, { db, schema, batch, partition, from, to, ignored: [] });
    for (const { log_offset, leg, side, accounts, problem } of rows) {
      const row = table === 'postings' ? `the ${side} of leg ${leg}` : 'the transaction';
      yield { partition, accounts, message: `${row} of offset ${log_offset} ${problem}` };
    }
  }

  async *#compareReplaced(table: keyof typeof REPLACED, batch: Batch): AsyncGenerator<Difference> {
    const { db, schema } = this.#comparison;
    const { partition } = this.#checkpoint;
    const isHold = table === 'holds';
    const { select, parameters } = isHold ? batch.holdRows() : batch.accountRows().accountRows;
    // A rewind takes the settings of an account from the ledger, even if the log has not recorded them.
    const isCompared = isHold ? 'true' : `logged.status IS NOT NULL OR to_regclass('"${schema}".lost_transactions') IS NULL`;
    // A batch has the offset of its own first change of a hold, which an earlier batch may have placed.
    const { rows } = await db.query(
      `SELECT id, stored.id IS NULL AS "isMissing", ${differingColumns(REPLACED[table])} AS columns,
         ${isHold ? 'sign(stored.log_offset - logged.log_offset)' : '-1'} AS placement
       FROM (${select}) AS logged LEFT JOIN "${schema}".${table} AS stored USING (partition, id) WHERE ${isCompared}`,
      parameters,
    );
    for (const { id, isMissing, columns, placement } of rows) {
      const row = isHold ? `the hold ${JSON.stringify(id)}` : 'it';
      const difference = (problem: string): Difference => ({ partition, accounts: isHold ? [] : [id], message: `${row} ${problem}` });
      if (placement === 0) this.#placedHolds++;
      if (placement > 0) yield difference('differs in log_offset');
      if (isMissing && isHold) yield difference('is missing');
      if (isMissing || columns === '') this.#outdated.delete(`${table} ${id}`);
      else this.#outdated.set(`${table} ${id}`, difference(`differs in ${columns}`));
    }
  }
}
