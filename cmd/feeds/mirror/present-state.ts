// Gives the mirrored accounts and holds of a partition their present state in the ledger. A rewind needs this because
// the tables do not record which of them a lost transaction has changed. Rows that are already right are not written.
import type { AccountHold } from '@ledgerline/client';
import { ACCOUNT_READ_IDS_MAX, byteStringOf, latin1, RAW_ACCOUNTS, type WireAccountState } from '@ledgerline/client/internal';
import type { HistoryOptions } from './history.ts';
import { keepRows, type RowSelection } from './lost-rows.ts';
import { ParameterRows } from './rows.ts';
import type { Database } from './schema.ts';
import { originalBytes, sqlMetadata, sqlText } from './sql-values.ts';

/** The accounts whose holds are listed concurrently: half of the long scans that a node allows in a partition. */
const LISTINGS_MAX = 8;
/** The holds that one listing adds to a statement. */
const HOLDS_MAX = 1_000;

export interface ResetOptions extends HistoryOptions {
  readonly db: Database;
  readonly schema: string;
  /** The number under which the earlier rows are kept. */
  readonly rewind: number;
}

/** The ledger may change meanwhile, so the caller must then copy the log up to its end. */
export async function resetToPresent(partition: number, options: ResetOptions): Promise<void> {
  const { db, schema } = options;
  const rowsOf = (table: string): string => `"${schema}".${table} WHERE partition = ${partition}`;
  for await (const ids of pagesOfIds(db, `SELECT id FROM ${rowsOf('accounts')}`, ACCOUNT_READ_IDS_MAX))
    await resetAccounts(partition, ids, options);
  // Both accounts of a hold list it, and one side usually has far fewer accounts.
  const { rows } = await db.query(
    `SELECT CASE WHEN count(DISTINCT from_account) < count(DISTINCT to_account) THEN 'from' ELSE 'to' END AS side FROM ${rowsOf('holds')}`,
  );
  for await (const ids of pagesOfIds(db, `SELECT DISTINCT ${rows[0].side}_account AS id FROM ${rowsOf('holds')}`, LISTINGS_MAX))
    await resetOpenHolds(partition, ids, options);
}

/** Keeps the rows, and then deletes them. */
export async function deleteRows(options: ResetOptions, rows: RowSelection): Promise<void> {
  const { table, where, source } = rows;
  await keepRows(options, rows);
  const using = source === undefined ? '' : `USING (${source.select}) AS source`;
  await options.db.query(`DELETE FROM "${options.schema}".${table} AS stored ${using} WHERE ${where}`, source?.parameters);
}

/** Keeps the rows, and then applies the assignments in `set`. */
async function updateRows(options: ResetOptions, rows: Required<RowSelection>, set: string): Promise<void> {
  const { table, where, source } = rows;
  await keepRows(options, rows);
  const update = `UPDATE "${options.schema}".${table} AS stored SET ${set} FROM (${source.select}) AS source WHERE ${where}`;
  await options.db.query(update, source.parameters);
}

/** Yields the column `id` of a query, as the bytes that the ledger has. */
async function* pagesOfIds(db: Database, query: string, count: number): AsyncGenerator<Buffer[]> {
  await db.query(`DECLARE ids NO SCROLL CURSOR FOR SELECT ${originalBytes('id')} AS bytes FROM (${query}) AS stored`);
  const next = async (): Promise<Buffer[]> => (await db.query(`FETCH ${count} FROM ids`)).rows.map(({ bytes }) => bytes);
  for (let ids = await next(); ids.length > 0; ids = await next()) yield ids;
  await db.query('CLOSE ids');
}

async function resetAccounts(partition: number, ids: readonly Buffer[], options: ResetOptions): Promise<void> {
  const { ledger, signal } = options;
  const call = { signal, [RAW_ACCOUNTS]: true };
  const accounts = (await ledger.accounts({ partition }).get(ids.map(String), call)) as unknown as (WireAccountState | undefined)[];
  const absent = new ParameterRows({ id: 'text' });
  const present = new ParameterRows({ id: 'text', asset: 'text', min: 'numeric', max: 'numeric', status: 'text', metadata: 'jsonb' });
  for (const [at, bytes] of ids.entries()) {
    const [id, account] = [sqlText(latin1(bytes)), accounts[at]];
    if (account === undefined) absent.add({ id });
    else {
      const limits = { min: account.min?.toString() ?? null, max: account.max?.toString() ?? null };
      present.add({ id, asset: sqlText(account.asset), ...limits, status: account.status, metadata: sqlMetadata(account.metadata) });
    }
  }
  const matches = `stored.partition = ${partition} AND stored.id = source.id`;
  if (absent.count > 0) await deleteRows(options, { table: 'accounts', where: matches, source: absent });
  const columns = ['asset', 'min', 'max', 'status', 'metadata'];
  const [stored, source] = ['stored', 'source'].map((table) => columns.map((name) => `${table}.${name}`).join());
  // Settings that the log has never recorded stay null. An account with another asset was lost and opened again.
  const where = `${matches} AND (${stored}) IS DISTINCT FROM (${source}) AND (stored.status IS NOT NULL OR stored.asset <> source.asset)`;
  await updateRows(options, { table: 'accounts', where, source: present }, `(${columns}) = (${source})`);
}

/** A hold that is not open now has ended either before the fork, or in the part of the log that is copied next. */
async function resetOpenHolds(partition: number, ids: readonly Buffer[], options: ResetOptions): Promise<void> {
  const { ledger, signal } = options;
  const accounts = ledger.accounts({ partition });
  let listings = ids.map((id) => accounts.holds(String(id), { signal })[Symbol.asyncIterator]());
  while (listings.length > 0) {
    const pages = await Promise.all(listings.map(nextHolds));
    listings = listings.filter((_, at) => pages[at]?.length === HOLDS_MAX);
    const open = new ParameterRows({ id: 'text', units: 'numeric', expires_at: 'timestamptz' });
    for (const { id, amount, expiresAt = null } of pages.flat())
      open.add({ id: sqlText(byteStringOf(id)), units: String(amount), expires_at: expiresAt });
    const where = `stored.partition = ${partition} AND stored.id = source.id
      AND (state, stored.units, stored.expires_at) IS DISTINCT FROM ('open', source.units, source.expires_at)`;
    await updateRows(
      options,
      { table: 'holds', where, source: open },
      "state = 'open', units = source.units, expires_at = source.expires_at",
    );
  }
}

async function nextHolds(listing: AsyncIterator<AccountHold>): Promise<AccountHold[]> {
  const holds: AccountHold[] = [];
  while (holds.length < HOLDS_MAX) {
    const { done, value } = await listing.next();
    if (done) break;
    holds.push(value);
  }
  return holds;
}
