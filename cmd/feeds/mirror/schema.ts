// Creates the tables of a mirror (docs/mirror.md), and checks that an existing schema is a usable mirror.
// The schema is also a space of the SDK's store, whose records have the lease and the version of the tables.
import type { Records } from '@ledgerline/client';
import { adoptAsSpace, leaseRecordKey, RECORDS_TABLE, recordsTableOf, stateOf } from '@ledgerline/client/internal';
import type pg from 'pg';
import { CommandError, usageError } from '../../shared/exit.ts';
import type { DatabasePool } from '../database-pool.ts';
import { definitionOf, LOST_TABLES, REFUND_COLUMNS, TABLES } from './tables.ts';

export type Database = Pick<pg.Pool, 'query'>;
type Queries = Pick<DatabasePool, 'query'>;

/** A row of `progress`. The cursor is null before the first transaction. */
export interface Checkpoint {
  readonly partition: number;
  readonly offset: number;
  readonly cursor: string | null;
}

export interface StoredMirror {
  /** The id of the cluster that the mirror last followed. */
  readonly cluster: string;
  readonly checkpoints: readonly Checkpoint[];
}

export const LEASE_NAME = 'mirror';
/** The record that marks a schema as a mirror. Its value is JSON with `version` and `cluster`. */
export const MARKER = 'mirror';
/** Raising this stops earlier releases. A column that can be filled afterwards does not need that. */
const VERSION = 1;
/** SQLSTATEs of a table that another instance has created first. */
const ALREADY_CREATED = ['42P07', '42710', '23505'];

/** Queries queue behind a waiting ALTER TABLE. Autovacuum yields only after `deadlock_timeout`, by default 1 s. */
const ALTER_LOCK_MS = 1_500;
/** A batch may update every account of a page. With room for the new versions, the index stays unchanged. */
const HALF_FULL = 'WITH (fillfactor = 50)';
const TABLE_NAMES = Object.keys(TABLES);

const READ_PRIVILEGES = [...TABLE_NAMES, RECORDS_TABLE].map((table) => ({ table, privilege: 'SELECT' }));
const WRITE_PRIVILEGES = [
  ...READ_PRIVILEGES,
  ...[...TABLE_NAMES, RECORDS_TABLE].map((table) => ({ table, privilege: 'INSERT' })),
  ...['accounts', 'holds', 'progress', RECORDS_TABLE].map((table) => ({ table, privilege: 'UPDATE' })),
  { table: RECORDS_TABLE, privilege: 'DELETE' },
];
const REWIND_PRIVILEGES = [
  ...['transactions', 'postings', 'accounts', 'holds'].map((table) => ({ table, privilege: 'DELETE' })),
  ...Object.keys(LOST_TABLES).flatMap((table) => ['SELECT', 'INSERT'].map((privilege) => ({ table, privilege }))),
];
/** What each kind of access needs, and the tables that it creates if they are missing. */
const ACCESS = {
  read: { privileges: READ_PRIVILEGES, creates: [] },
  write: { privileges: WRITE_PRIVILEGES, creates: ['progress'] },
  rewind: { privileges: REWIND_PRIVILEGES, creates: Object.keys(LOST_TABLES) },
};

/** Returns `undefined` if the schema is absent or empty. Throws if it has anything but a mirror. Writes nothing. */
export async function readMirror(db: Queries, schema: string): Promise<StoredMirror | undefined> {
  const relations = await relationsOf(db, schema);
  const tables = relations.filter((name) => name !== RECORDS_TABLE);
  const listRecords = `SELECT key, value FROM ${recordsTableOf(schema)} WHERE key <> $1 AND value IS NOT NULL ORDER BY key <> $2 LIMIT 1`;
  const [record] = relations.includes(RECORDS_TABLE) ? (await db.query(listRecords, [leaseRecordKey(LEASE_NAME), MARKER])).rows : [];
  if (record === undefined && tables.length === 0) return undefined;
  if (record?.key !== MARKER)
    throw usageError(
      `the schema ${schema} is not a mirror, and has the table ${tables[0] ?? RECORDS_TABLE}`,
      'choose a new or empty schema with --schema',
    );
  const { version, cluster } = JSON.parse(record.value);
  if (version > VERSION)
    throw new CommandError(`the tables in the schema ${schema} have version ${version}, and this release supports ${VERSION}`, {
      code: 'VERSION',
      hint: 'upgrade this command to the release of the other instances',
    });
  if (tables.length === 0) return undefined;
  const missing = TABLE_NAMES.find((name) => !tables.includes(name));
  if (missing !== undefined)
    throw usageError(`the mirror lacks the table ${schema}.${missing}`, 'restore the table, or choose a new schema with --schema');
  return { cluster, checkpoints: await readCheckpoints(db, schema) };
}

export async function readCheckpoints(db: Queries, schema: string): Promise<Checkpoint[]> {
  const { rows } = await db.query(`SELECT partition, log_offset, cursor FROM "${schema}".progress ORDER BY partition`);
  return rows.map(({ partition, log_offset, cursor }) => ({ partition, offset: Number(log_offset), cursor }));
}

/** The checkpoint of each partition of the cluster. One that is not stored is at the start of the log. */
export function allCheckpoints(stored: readonly Checkpoint[], partitions: number): Checkpoint[] {
  const checkpointOf = (partition: number) => stored.find((one) => one.partition === partition) ?? { partition, offset: 0, cursor: null };
  return Array.from({ length: partitions }, (_, at) => checkpointOf(at + 1));
}

/** Throws a usage error with the GRANT statement that the login needs. */
export async function checkPrivileges(db: Queries, schema: string, access: keyof typeof ACCESS): Promise<void> {
  const { rows } = await db.query(
    `SELECT quote_ident(current_user) AS login, quote_ident(current_database()) AS database, pg_namespace.oid IS NOT NULL AS "isPresent",
       has_database_privilege(current_database(), 'CREATE') AS "canCreateSchema",
       has_schema_privilege(pg_namespace.oid, 'USAGE') AS "canUse", has_schema_privilege(pg_namespace.oid, 'CREATE') AS "canCreateTables"
     FROM (SELECT) AS one LEFT JOIN pg_namespace ON nspname = $1`,
    [schema],
  );
  const { login, database, isPresent, canCreateSchema, canUse, canCreateTables } = rows[0];
  const lacks = (privilege: string, alternative = '') =>
    usageError(`the login ${login} lacks the privilege ${privilege}`, `run \`GRANT ${privilege} TO ${login}\`${alternative}`);
  if (!isPresent && access === 'write' && !canCreateSchema)
    throw lacks(`CREATE ON DATABASE ${database}`, `, or \`CREATE SCHEMA ${schema} AUTHORIZATION ${login}\``);
  if (!isPresent) return;
  if (!canUse) throw lacks(`USAGE ON SCHEMA ${schema}`);
  const relations = await relationsOf(db, schema);
  if (ACCESS[access].creates.some((name) => !relations.includes(name)) && !canCreateTables) throw lacks(`CREATE ON SCHEMA ${schema}`);
  // `readMirror` rejects the tables of any other schema.
  if (!relations.includes(RECORDS_TABLE)) return;
  const needed = ACCESS[access].privileges.filter(({ table }) => relations.includes(table));
  const { rows: lacking } = await db.query(
    'SELECT privilege, name FROM unnest($1::text[], $2::text[]) AS needed (privilege, name) WHERE NOT has_table_privilege(name, privilege)',
    [needed.map(({ privilege }) => privilege), needed.map(({ table }) => `"${schema}".${table}`)],
  );
  if (lacking.length > 0) throw lacks(`${lacking[0].privilege} ON ${lacking[0].name}`);
  if (access === 'write' && TABLE_NAMES.every((name) => relations.includes(name))) await checkMayAddColumns(db, { schema, login });
}

async function checkMayAddColumns(db: Queries, { schema, login }: { readonly schema: string; readonly login: string }): Promise<void> {
  const statement = await maybeAlterStatement(db, schema);
  if (statement === undefined) return;
  const table = `"${schema}".transactions`;
  const { rowCount } = await db.query("SELECT FROM pg_class WHERE oid = $1::regclass AND pg_has_role(relowner, 'USAGE')", [table]);
  if (rowCount === 0)
    throw usageError(
      `the login ${login} does not own ${table}, so it cannot add the columns of this release`,
      `as the owner, run \`${statement}; GRANT UPDATE ON ${table} TO ${login}\``,
    );
}

/** The names and types of the `REFUND_COLUMNS` that the table lacks. */
export async function missingColumns(db: Queries, schema: string): Promise<[name: string, type: string][]> {
  const { rows } = await db.query('SELECT attname FROM pg_attribute WHERE attrelid = $1::regclass', [`"${schema}".transactions`]);
  return Object.entries(REFUND_COLUMNS)
    .filter(([name]) => !rows.some(({ attname }) => attname === name))
    .map(([name, [type]]) => [name, type]);
}

async function maybeAlterStatement(db: Queries, schema: string): Promise<string | undefined> {
  const additions = (await missingColumns(db, schema)).map(([name, type]) => `ADD ${name} ${type}`);
  return additions.length === 0 ? undefined : `ALTER TABLE "${schema}".transactions ${additions.join(', ')}`;
}

/** Returns whether a column was missing. Only then does it lock the table. */
export async function addRefundColumns(db: Queries, schema: string): Promise<boolean> {
  const statement = await maybeAlterStatement(db, schema);
  if (statement === undefined) return false;
  await db.query(`SET LOCAL lock_timeout = ${ALTER_LOCK_MS}`);
  await db.query(statement);
  return true;
}

/** Makes an existing empty schema a space. The store would refuse one whose name ends with a number. */
export async function adoptSchema(db: Queries, schema: string): Promise<void> {
  const { rowCount } = await db.query('SELECT FROM pg_namespace WHERE nspname = $1', [schema]);
  if (rowCount === 0 || (await relationsOf(db, schema)).includes(RECORDS_TABLE)) return;
  await db.query(adoptAsSpace(schema)).catch((error: unknown) => {
    if (!ALREADY_CREATED.includes(stateOf(error))) throw error;
  });
}

/** Creates the tables and the rows of `progress` that are missing. Call it in a write of the store. */
export async function prepareTables(
  db: Queries,
  records: Records,
  { schema, cluster, partitions }: { readonly schema: string; readonly cluster: string; readonly partitions: number },
): Promise<void> {
  // The lock on the record serializes instances.
  await records.get(MARKER);
  if ((await readMirror(db, schema)) === undefined)
    for (const [name, table] of Object.entries(TABLES))
      await db.query(`CREATE TABLE "${schema}".${name} (${definitionOf(table)}) ${name === 'accounts' ? HALF_FULL : ''}`);
  const addPartitions = `INSERT INTO "${schema}".progress (partition, log_offset) SELECT generate_series(1, $1), 0 ON CONFLICT DO NOTHING`;
  await db.query(addPartitions, [partitions]);
  await records.set(MARKER, JSON.stringify({ version: VERSION, cluster }));
}

/** The names of the tables, views and sequences. */
export async function relationsOf(db: Queries, schema: string): Promise<string[]> {
  const text = `SELECT relname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
    WHERE nspname = $1 AND relkind IN ('r', 'p', 'f', 'v', 'm', 'S') ORDER BY relname`;
  return (await db.query(text, [schema])).rows.map(({ relname }) => relname);
}
