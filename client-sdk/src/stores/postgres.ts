// The PostgreSQL store. A space is a schema that holds the service's tables and a table of the SDK's records. No state
// outlives a transaction on a connection, so the store works through a pooler in transaction mode.
//
// Every transaction locks the records table before it takes its snapshot, and dropping a space takes the conflicting
// lock first. A reader therefore never sees tables disappear, or recreated tables that are empty in its snapshot.

import type { Records, Store, WriteOptions, WriteScope } from '../api/api-store.ts';
import { invalid } from '../api/errors.ts';
import { foreignSpaceError, isBuildName } from '../api/foreign-space.ts';
import { namesOf } from '../input/option-names.ts';
import { checkNames } from '../input/unknown-options.ts';
import { FailureOrigins } from './failure-origins.ts';
import { isTransientError, stateOf } from './postgres-errors.ts';
import { READ_ONLY_COLUMNS, type ReadOnlyDefaults } from './postgres-fence.ts';
import { INSUFFICIENT_PRIVILEGE, Ownership, withPrivilegeHint } from './postgres-ownership.ts';
import { Connections, type PostgresConnection, type PostgresPool } from './postgres-pool.ts';
import { BACKEND_COLUMNS, type Backend } from './postgres-probe.ts';
import { PostgresRead, READ_SAVEPOINT } from './postgres-read.ts';
import { adoptAsSpace, createSpace, RECORDS_TABLE, recordsTableOf } from './postgres-records-table.ts';
import { firstQuery, Session } from './postgres-session.ts';
import { DECLARE_COMMIT_GUARD, PostgresWrite, type Settings } from './postgres-write.ts';
import { checkSpace } from './space-name.ts';

export type { PostgresConnection, PostgresPool } from './postgres-pool.ts';

/** The client type of a pool. */
export type ConnectionOf<Pool extends PostgresPool> = Pool extends {
  connect(): Promise<infer Connection extends PostgresConnection>;
  connect(callback: never): unknown;
}
  ? Connection
  : PostgresConnection;

/** The options of `postgresStore()`. */
export interface PostgresStoreOptions<Pool extends PostgresPool> {
  /** A `pg` pool. The service owns it and must end it. */
  readonly pool: Pool;
  /**
   * How long to wait for a connection or for one of the store's own statements before retrying, in milliseconds (at
   * least 100). The service's statements may take longer, as long as the server is executing them. Default: 5,000.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Tables outside a view's schema that several builds may write, as `schema.table`. Writes to them must be idempotent,
   * because every build applies every transaction. Default: none.
   */
  readonly sharedTables?: readonly string[] | undefined;
}

const TIMEOUT_MS = 5_000;
const TIMEOUT_MS_MIN = 100;
const TIMEOUT_MS_MAX = 2 ** 31 - 1;
/**
 * The server aborts a write that is idle for this long. Otherwise a dead client would hold its locks until TCP
 * keepalive notices, by default after two hours.
 */
const IDLE_MS = 10_000;
/** A write with `takeoverMs` waits this long for a lock before it looks for an idle writer to abort. */
const TAKEOVER_LOCK_MS = 500;
/** SQLSTATEs for a missing schema or table. */
const MISSING = ['3F000', '42P01'];
/** SQLSTATEs for a schema or table that exists. The last arises when two transactions create it concurrently. */
const EXISTS = ['42P06', '42P07', '42710', '23505'];
/** The maximum number of attempts to begin a write while other instances create or drop its space concurrently. */
const BEGIN_ATTEMPTS_MAX = 5;
const READ_ONLY = '25006';
const LOCK_TIMEOUT = '55P03';
/**
 * The isolation level can change only before a transaction's first query. This therefore fails in a transaction that
 * the service abandoned, which would otherwise be committed with the write.
 */
const BEGIN_WRITE = 'BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE';
const WRITE_COLUMNS = `${BACKEND_COLUMNS}, ${READ_ONLY_COLUMNS}`;
/** A client that is paused while it sends or receives much data counts as active, and no timeout applies to it. */
const ABORT_IDLE_WRITERS = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
  WHERE datname = current_database() AND (state LIKE 'idle in transaction%' OR (state = 'active' AND wait_event IN ('ClientRead', 'ClientWrite')))
    AND state_change < now() - $2 * interval '1 millisecond'
    AND pid IN (SELECT pid FROM pg_locks WHERE relation = to_regclass($1) AND mode = 'RowExclusiveLock')`;
/** No row if the schema is absent. */
const SCHEMA_CONTENTS = `SELECT CASE WHEN count(relname) = 0 THEN 'nothing' WHEN bool_or(relname = '${RECORDS_TABLE}') THEN 'space' ELSE 'other' END AS contents
  FROM pg_namespace LEFT JOIN pg_class ON relnamespace = pg_namespace.oid WHERE nspname = $1 GROUP BY nspname`;
/** The tables of other schemas that inherit from a table of the schema, or have a column of one of its types. */
const DEPENDENT_TABLES = `SELECT oid::regclass::text AS name FROM pg_class WHERE relkind = 'r' AND relnamespace <> $1::regnamespace AND oid IN (
  SELECT inhrelid FROM pg_inherits JOIN pg_class ON pg_class.oid = inhparent WHERE relnamespace = $1::regnamespace
  UNION SELECT attrelid FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid WHERE typnamespace = $1::regnamespace)`;

type Query = <Row>(text: string, values?: unknown[]) => Promise<readonly Row[]>;

/** Puts the space first on `search_path` until the transaction ends. Returns a row of `Settings` and `columns`. */
function usingSpace(space: string, columns: string): string {
  return `SELECT original, set_config('search_path', '"${space}", ' || original, true) AS path, current_setting('role') AS role,
    ${columns} FROM current_setting('search_path') AS original`;
}

function readOnlyError(cause?: unknown): Error {
  return new Error('cannot write in a read-only transaction', { cause });
}

class PostgresRecords implements Records {
  readonly #query: Query;
  readonly #table: string;
  readonly #isWrite: boolean;

  constructor(query: Query, space: string, options: { readonly isWrite: boolean }) {
    this.#query = query;
    this.#table = recordsTableOf(space);
    this.#isWrite = options.isWrite;
  }

  async get(key: string): Promise<string | undefined> {
    const found = await this.#value(`SELECT value FROM ${this.#table} WHERE key = $1 ${this.#isWrite ? 'FOR UPDATE' : ''}`, key);
    if (found !== undefined || !this.#isWrite) return found ?? undefined;
    // Insert a row without a value to have something to lock. This waits for a concurrent insert of the same key.
    const insert = `INSERT INTO ${this.#table} AS record VALUES ($1, NULL) ON CONFLICT (key) DO UPDATE SET value = record.value RETURNING value`;
    return (await this.#value(insert, key)) ?? undefined;
  }

  async list(prefix: string): Promise<ReadonlyMap<string, string>> {
    const text = `SELECT key, value FROM ${this.#table} WHERE starts_with(key, $1) AND value IS NOT NULL ORDER BY key`;
    const rows = await this.#query<{ key: string; value: string }>(text, [prefix]);
    return new Map(rows.map(({ key, value }) => [key, value]));
  }

  async set(key: string, value: string | undefined): Promise<void> {
    if (!this.#isWrite) throw readOnlyError();
    if (value === undefined) await this.#query(`DELETE FROM ${this.#table} WHERE key = $1`, [key]);
    else
      await this.#query(`INSERT INTO ${this.#table} VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value`, [key, value]);
  }

  /** Returns `undefined` if there is no row. */
  async #value(text: string, key: string): Promise<string | null | undefined> {
    return (await this.#query<{ value: string | null }>(text, [key]))[0]?.value;
  }
}

class PostgresStore<Connection extends PostgresConnection> implements Store<Connection> {
  readonly #connections: Connections;
  readonly #sharedTables: readonly string[];
  /** Shorter than the client's timeout, so that an abandoned statement does not stay in the server's lock queue. */
  readonly #lockMs: number;
  readonly #origins = new FailureOrigins(isTransientError);
  readonly #ownership = new Ownership();

  constructor(connections: Connections, sharedTables: readonly string[]) {
    this.#connections = connections;
    this.#sharedTables = sharedTables;
    this.#lockMs = Math.floor(connections.timeoutMs * 0.8);
  }

  async write<T>(
    space: string,
    run: (db: Connection, records: Records, scope: WriteScope) => Promise<T>,
    options: WriteOptions = {},
  ): Promise<T> {
    checkSpace(space);
    const { takeoverMs } = options;
    return this.#connected(async (session) => {
      let write: PostgresWrite | undefined;
      try {
        const lockMs = takeoverMs === undefined ? this.#lockMs : Math.min(this.#lockMs, TAKEOVER_LOCK_MS);
        const { settings, isNew } = await beginWrite(session, space, lockMs);
        const begun = new PostgresWrite(session, { ...options, space, settings, sharedTables: this.#sharedTables });
        write = begun;
        const records = new PostgresRecords((text, values) => begun.query(text, values), space, { isWrite: true });
        const result = await session.unlessBroken(() => run(begun.handle.db as Connection, records, begun));
        await begun.endCall();
        await this.#ownership.transfer(session, space, { mayHaveCreated: isNew || begun.mayHaveCreated });
        await begun.commit();
        return result;
      } catch (thrown) {
        const error = write === undefined ? withPrivilegeHint(thrown) : await write.abandon(thrown);
        if (takeoverMs !== undefined && stateOf(error) === LOCK_TIMEOUT) {
          await session.rollBack();
          // Without the privilege to abort the other writer, its idle timeout frees the lock.
          await session.query(ABORT_IDLE_WRITERS, [recordsTableOf(space), takeoverMs]).catch(() => undefined);
        }
        throw error;
      }
    });
  }

  async read<T>(space: string, run: (db: Connection, records: Records) => Promise<T>): Promise<T> {
    checkSpace(space);
    return this.#connected(async (session) => {
      const lock = `SET LOCAL lock_timeout = ${this.#lockMs}; LOCK TABLE ${recordsTableOf(space)} IN ACCESS SHARE MODE`;
      const begin = `BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; ${lock}; ${usingSpace(space, BACKEND_COLUMNS)};
        ${READ_SAVEPOINT}; SELECT ${BACKEND_COLUMNS}`;
      [session.backend] = await firstQuery<Backend>(session, begin).catch((error: unknown) => {
        throw MISSING.includes(stateOf(error)) ? new Error(`there is no space ${space}`, { cause: error }) : withPrivilegeHint(error);
      });
      const read = new PostgresRead(session, space);
      const { handle } = read;
      const records = new PostgresRecords((text, values) => session.query(text, values), space, { isWrite: false });
      let result: T;
      try {
        result = await run(handle.db as Connection, records);
        await handle.drain();
      } catch (thrown) {
        const error = handle.causeOf(thrown);
        throw stateOf(error) === READ_ONLY ? readOnlyError(error) : error;
      } finally {
        read.closeHandle();
      }
      await read.end();
      return result;
    });
  }

  spaces(prefix: string): Promise<readonly string[]> {
    return this.#connected(async (session) => {
      const text = `SELECT nspname::text AS name FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
        WHERE relname = '${RECORDS_TABLE}' AND starts_with(nspname::text, $1)`;
      return (await firstQuery<{ name: string }>(session, text, [prefix])).map(({ name }) => name).sort();
    });
  }

  async drop(space: string): Promise<void> {
    checkSpace(space);
    // Take this lock before any other, to avoid a deadlock: its current holders may need more locks in the space.
    const lock = `SET LOCAL lock_timeout = ${this.#lockMs}; LOCK TABLE ${recordsTableOf(space)} IN ACCESS EXCLUSIVE MODE`;
    for (let isDone = false; !isDone; ) {
      isDone = await this.#connected(async (session) => {
        try {
          await beginUnlessFenced(session, `${lock}; SELECT ${WRITE_COLUMNS}`);
        } catch (error) {
          if (![...MISSING, LOCK_TIMEOUT].includes(stateOf(error))) throw error;
          await session.query('ROLLBACK');
          return stateOf(error) !== LOCK_TIMEOUT;
        }
        const [dependent] = await session.query<{ name: string }>(DEPENDENT_TABLES, [`"${space}"`]);
        if (dependent !== undefined) {
          process.emitWarning(`the unused schema ${space} is kept, because dropping it would delete data of the table ${dependent.name}`);
          await session.query('ROLLBACK');
          return true;
        }
        await session
          .watch(() => session.connection.query(`DROP SCHEMA "${space}" CASCADE; COMMIT`))
          .catch((error: unknown) => {
            throw this.#origins.transient(error);
          });
        return true;
      });
    }
  }

  isTransient(error: unknown): boolean {
    return this.#origins.isTransient(error);
  }

  /** Calls `run` with a pooled connection, which is then either released with no open transaction or closed. */
  async #connected<T>(run: (session: Session) => Promise<T>): Promise<T> {
    const connection = await this.#connections.checkOut().catch((error: unknown) => {
      throw this.#connections.isEnded ? this.#origins.permanent(error) : this.#origins.transient(error);
    });
    const session = new Session(connection, this.#connections, this.#origins);
    try {
      return await run(session);
    } catch (error) {
      await session.rollBack();
      // The service's error may be masking a connection failure. If the service is at fault, the retry will show it.
      throw this.#origins.isTransient(this.#origins.permanent(error)) ? error : (session.broken ?? error);
    } finally {
      session.release();
    }
  }
}

/** Begins a write with `statements`, and returns the row of the last one, which must select `WRITE_COLUMNS`. */
async function beginUnlessFenced<Row>(session: Session, statements: string): Promise<Row> {
  const row = (await firstQuery(session, `${BEGIN_WRITE}; ${statements}`))[0] as Row & Backend & ReadOnlyDefaults;
  session.backend = row;
  await session.checkNotFenced(row);
  return row;
}

/** Begins a transaction that locks the space, and creates the space if it does not exist. */
async function beginWrite(
  session: Session,
  space: string,
  lockMs: number,
): Promise<{ readonly settings: Settings; readonly isNew: boolean }> {
  const timeouts = `SET LOCAL idle_in_transaction_session_timeout = ${IDLE_MS}; SET LOCAL lock_timeout = ${lockMs}`;
  const begin = (statements: string): Promise<Settings> =>
    beginUnlessFenced(session, `${timeouts}; ${statements}; ${DECLARE_COMMIT_GUARD}; ${usingSpace(space, WRITE_COLUMNS)}`);
  for (let attempts = 1; ; attempts++) {
    let contents: string | undefined;
    try {
      return { settings: await begin(`LOCK TABLE ${recordsTableOf(space)} IN ROW EXCLUSIVE MODE`), isNew: false };
    } catch (error) {
      if (![...MISSING, INSUFFICIENT_PRIVILEGE].includes(stateOf(error))) throw error;
      await session.query('ROLLBACK');
      contents = (await session.query<{ contents: string }>(SCHEMA_CONTENTS, [space]))[0]?.contents;
      if (contents === 'other' || (contents === 'nothing' && isBuildName(space)))
        throw foreignSpaceError(`the schema ${space} was not created by Ledgerline: rename it, or use another database`);
      if (stateOf(error) === INSUFFICIENT_PRIVILEGE || attempts === BEGIN_ATTEMPTS_MAX) throw error;
    }
    if (contents === 'space') continue;
    try {
      return { settings: await begin(contents === undefined ? createSpace(space) : adoptAsSpace(space)), isNew: true };
    } catch (error) {
      if (!EXISTS.includes(stateOf(error))) throw error;
      await session.query('ROLLBACK');
    }
  }
}

/**
 * Stores views and consumers in the service's own PostgreSQL, 11 or newer. Their functions receive a client of `pool`
 * inside a transaction. Unqualified table names resolve to the view's schema first, then to the service's.
 * Throws INVALID for invalid options.
 *
 * - A build skips a schema name that is already in use. Unlogged tables that `clear` creates become logged.
 * - Dropping a build drops dependent SQL views and foreign keys. If another table would lose data, the build is kept.
 * - The store discards a connection to a standby, and rolls back a transaction that was left open in the pool.
 * - A server or database with `default_transaction_read_only = on` counts as a standby, even in open sessions. A role
 *   or session that turns it off is exempt. The store overrides a read-only default of a role or connection. Such a
 *   default hides the server's setting, so in that case set the option on the database.
 * - The server aborts a write that is idle for ten seconds, so do not wait for other systems in `apply`.
 * - A statement has no time limit. After each `timeoutMs`, the store checks on a separate connection that the server is
 *   still executing it, and retries if it is not. A wait for a lock is retried after 80% of `timeoutMs`.
 * - The timeout of a commit doubles while commits are slow, up to eight times `timeoutMs`.
 * - A lease holder whose writes repeatedly get no response yields to another instance, even if it can still renew its
 *   lease.
 * - A new lease holder terminates a blocking idle writer, if it has the same login or `pg_signal_backend`.
 *
 * The login needs `GRANT CREATE ON DATABASE app TO service`. If it runs only consumers, it needs only an empty schema
 * `ledgerline`. That schema has one owner, so unrelated logins need separate databases. If logins rotate, grant the
 * privilege only to their group role, which then owns new schemas. `REASSIGN OWNED BY old_login TO the_group` transfers
 * earlier ones.
 */
export function postgresStore<Pool extends PostgresPool>(options: PostgresStoreOptions<Pool>): Store<ConnectionOf<Pool>> {
  const { pool, timeoutMs = TIMEOUT_MS, sharedTables = [] } = options;
  if (typeof pool?.connect !== 'function') throw invalid('pool: expected a Pool of `pg`, as in `postgresStore({ pool })`');
  checkNames('postgresStore', options, namesOf<PostgresStoreOptions<PostgresPool>>()('pool', 'timeoutMs', 'sharedTables'));
  if (typeof timeoutMs !== 'number' || !(timeoutMs >= TIMEOUT_MS_MIN && timeoutMs <= TIMEOUT_MS_MAX))
    throw invalid(`timeoutMs: expected a number from ${TIMEOUT_MS_MIN} to ${TIMEOUT_MS_MAX}`);
  if (!Array.isArray(sharedTables) || !sharedTables.every((name) => typeof name === 'string' && name.includes('.')))
    throw invalid("sharedTables: expected a list of qualified names, such as ['public.audit']");
  return new PostgresStore<ConnectionOf<Pool>>(new Connections(pool, timeoutMs), [...sharedTables]);
}
