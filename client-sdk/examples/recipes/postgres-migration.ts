// The code of docs/recipes/postgres-migration.md: copies a ledger from PostgreSQL while it is in use, and cuts over.
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import type { Pool } from 'pg';

const BATCH_ROWS = 1_000;

/** Step 1. Queues every existing and future transfer. */
export async function prepare(pool: Pool): Promise<void> {
  // CREATE TRIGGER waits for the writers in flight, so every row fires the trigger or is visible to the next query.
  await pool.query(`
    SET LOCAL lock_timeout = '500ms';
    CREATE TABLE IF NOT EXISTS migration_queue (id bigint PRIMARY KEY);
    CREATE OR REPLACE FUNCTION migration_enqueue() RETURNS trigger LANGUAGE plpgsql
      SECURITY DEFINER SET search_path FROM CURRENT
      AS 'BEGIN INSERT INTO migration_queue VALUES (NEW.id); RETURN NULL; END';
    CREATE OR REPLACE FUNCTION migration_reject() RETURNS trigger LANGUAGE plpgsql
      AS 'BEGIN RAISE ''the ledger is moving to Ledgerline''; END';
    CREATE OR REPLACE TRIGGER enqueue AFTER INSERT ON transfers FOR EACH ROW EXECUTE FUNCTION migration_enqueue();
    CREATE OR REPLACE TRIGGER append_only BEFORE UPDATE OR DELETE OR TRUNCATE ON transfers
      EXECUTE FUNCTION migration_reject()`);
  await pool.query('INSERT INTO migration_queue SELECT id FROM transfers ON CONFLICT DO NOTHING');
}

/** Step 2. Resolves when the queue is empty. A row leaves the queue only after Ledgerline has committed it. */
export async function copy(pool: Pool, accounts: Accounts): Promise<void> {
  for (;;) {
    const { rows } = await pool.query(`
      SELECT id, key, debit, credit, amount, floor(extract(epoch FROM booked_at) * 1000)::float8 AS ms
      FROM migration_queue JOIN transfers USING (id) ORDER BY id LIMIT ${BATCH_ROWS}`);
    if (rows.length === 0) return;
    const ids = rows.flatMap(({ debit, credit }) => [debit, credit]);
    await accounts.open((await pool.query('SELECT id, asset FROM accounts WHERE id = ANY($1)', [ids])).rows);
    const results = await accounts.transferMany(
      rows.map(({ id, key, debit: from, credit: to, amount, ms }) => {
        return { key, from, to, amount, effectiveAt: new Date(ms), tags: { row: id }, force: true };
      }),
    );
    // Under a key such as `customer-null`, a row that an earlier run has copied gets KEY_REUSED with `duplicate`.
    const isCopied = results.map((one) => one.ok || (one.error.code === 'KEY_REUSED' && one.error.duplicate));
    const copied = rows.filter((_, at) => isCopied[at]).map(({ id }) => id);
    await pool.query('DELETE FROM migration_queue WHERE id = ANY($1)', [copied]);
    for (const [at, result] of results.entries())
      if (!result.ok && !isCopied[at])
        throw new Error(`row ${rows[at].id} is still in the queue`, { cause: result.error });
  }
}

/** Step 3. Returns the accounts whose balances before this time differ. */
export async function differences(pool: Pool, accounts: Accounts, before: Date) {
  const { rows } = await pool.query(
    `SELECT account, sum(change) FILTER (WHERE booked_at < $1) AS balance
     FROM transfers, LATERAL (VALUES (debit, -amount), (credit, amount)) AS leg (account, change) GROUP BY account`,
    [before.toISOString()],
  );
  const balances = new Map<string, bigint>();
  for await (const { id, balance } of accounts.list({ effectiveBefore: before })) balances.set(id, balance);
  return rows
    .map(({ account, balance }) => ({ account, postgres: BigInt(balance ?? 0), ledger: balances.get(account) ?? 0n }))
    .filter(({ postgres, ledger }) => postgres !== ledger);
}

/** Step 4. Once this resolves, every earlier writer has finished, and every later one fails. */
export async function stopWrites(pool: Pool): Promise<void> {
  await pool.query(`
    SET LOCAL lock_timeout = '500ms';
    CREATE OR REPLACE TRIGGER read_only BEFORE INSERT ON transfers EXECUTE FUNCTION migration_reject();
    CREATE OR REPLACE TRIGGER read_only BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON accounts
      EXECUTE FUNCTION migration_reject()`);
}

/** Step 5. Copies the last transfers, and then the limits and statuses, including those of unused accounts. */
export async function finish(pool: Pool, ledger: Ledgerline): Promise<void> {
  await copy(pool, ledger.accounts());
  const { rows } = await pool.query('SELECT id, asset, min_balance AS min, status FROM accounts ORDER BY id');
  for (let at = 0; at < rows.length; at += BATCH_ROWS) {
    const batch = ledger.begin({ type: 'migration.v1', key: `migration:accounts:${at}` });
    for (const { id, asset, min, status } of rows.slice(at, at + BATCH_ROWS)) {
      batch.open({ id, asset }).update({ id, min, status });
    }
    await batch.commit();
  }
}

/** Step 6. The service's new write path. It also recognizes the retry of a payment that PostgreSQL committed. */
export async function pay(accounts: Accounts, payment: { key: string; from: string; to: string; amount: bigint }) {
  try {
    await accounts.transfer(payment);
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'KEY_REUSED') throw error;
    const first = await accounts.transaction(payment.key);
    const leg = first?.status === 'committed' ? first.legs[0] : undefined;
    if (leg?.from !== payment.from || leg.to !== payment.to || leg.amount !== payment.amount) throw error;
  }
}
