// Writes a batch within a database transaction. Exactly-once delivery depends on the first statement: it locks the rows
// of `progress`, and advances them only if they have the checkpoints from which the batch was read. The lease cannot
// guarantee that, because its holder may be paused, and the database may lose commits in a failover.
import { finished } from 'node:stream/promises';
import copyStreams from 'pg-copy-streams';
import type { Batch } from './batch.ts';
import type { Database } from './schema.ts';

/** Another instance has written, or the database has lost commits. The mirror must read its checkpoints again. */
export class CheckpointMoved extends Error {
  override readonly name = 'CheckpointMoved';

  constructor() {
    super('the checkpoint in the database has changed, so the mirror resumes from it');
  }
}

/** The caller rolls back if this rejects. Accounts and transactions come first, for the foreign keys of users. */
export async function writeBatch(db: Database, schema: string, batch: Batch): Promise<void> {
  const progress = batch.progressRows();
  const { rowCount } = await db.query(
    `UPDATE "${schema}".progress SET cursor = source.cursor, log_offset = source.log_offset, checked_at = source.checked_at
     FROM (${progress.select}) AS source
     WHERE progress.partition = source.partition AND progress.cursor IS NOT DISTINCT FROM source.expected`,
    progress.parameters,
  );
  if (rowCount !== progress.count) throw new CheckpointMoved();

  type Source = Pick<typeof progress, 'count' | 'names' | 'select' | 'parameters'>;
  const write = async (table: string, rows: Source, statement: string): Promise<void> => {
    if (rows.count > 0) checkWritten(table, rows, (await db.query(statement, rows.parameters)).rowCount);
  };
  const insert = (table: string, rows: Source, onConflict: string): Promise<void> =>
    write(table, rows, `INSERT INTO "${schema}".${table} (${rows.names}) ${rows.select} ${onConflict}`);
  const copy = async (table: string, rows: Batch['transactions' | 'postings']): Promise<void> => {
    if (rows.count === 0) return;
    const stream = db.query(copyStreams.from(`COPY "${schema}".${table} (${rows.columns.join(', ')}) FROM STDIN (FORMAT binary)`));
    // After an error, the stream drops its connection, and would throw an uncaught TypeError when the socket drains.
    stream.once('error', () => stream.destroy());
    for (const chunk of rows.chunks) stream.write(chunk);
    await finished(stream.end());
    checkWritten(table, rows, stream.rowCount);
  };
  const replacing = (...columns: string[]): string =>
    `ON CONFLICT (partition, id) DO UPDATE SET ${columns.map((column) => `${column} = excluded.${column}`).join(', ')}`;

  const { accountRows, balanceRows } = batch.accountRows();
  await insert('accounts', accountRows, replacing('balance', 'min', 'max', 'status', 'metadata'));
  await write(
    'accounts',
    balanceRows,
    `UPDATE "${schema}".accounts SET balance = source.balance FROM (${balanceRows.select}) AS source
     WHERE accounts.partition = source.partition AND accounts.id = source.id`,
  );
  await copy('transactions', batch.transactions);
  await copy('postings', batch.postings);
  await insert('holds', batch.holdRows(), replacing('state', 'units', 'expires_at'));
}

/** A trigger or a policy can discard a row without an error. */
function checkWritten(table: string, { count }: { readonly count: number }, written: number | null): void {
  if (written !== count)
    throw new Error(`only ${written} of ${count} rows of ${table} were written: a trigger skipped one, or one was deleted`);
}
