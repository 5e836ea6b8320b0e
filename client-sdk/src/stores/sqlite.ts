// The SQLite store. Each space is a separate database. This file runs the transactions; sqlite-databases.ts manages the
// connections, and sqlite-session.ts supervises the service's statements.

import type { Records, Store, WriteOptions, WriteScope } from '../api/api-store.ts';
import { invalid } from '../api/errors.ts';
import { isForeignSpace } from '../api/foreign-space.ts';
import { namesOf } from '../input/option-names.ts';
import { checkNames } from '../input/unknown-options.ts';
import { SerialCalls } from '../read/serial-calls.ts';
import { FailureOrigins } from './failure-origins.ts';
import { checkSpace, ONLY_SPACE } from './space-name.ts';
import { checkNotForeign, type Databases, FileDatabases, MemoryDatabases, RECORDS, retryWhileBusy, type Use } from './sqlite-databases.ts';
import { isTransientError, type Opener, openerOf, type SqliteDatabase } from './sqlite-library.ts';
import { Session } from './sqlite-session.ts';
import { lostSnapshotError, WriteGuard } from './write-guard.ts';

export type { SqliteDatabase, SqliteStatement, SqliteValue } from './sqlite-library.ts';

/** The options of `sqliteStore()`. */
export interface SqliteStoreOptions {
  /**
   * The base path of the databases. `data/views.db` creates files such as `data/views.balances_1.db`, which several
   * processes may share. `:memory:` creates no files and keeps the data until the store is closed.
   */
  readonly file: string;
}

/** A store in SQLite, as returned by `sqliteStore()`. */
export interface SqliteStore<Db> extends Store<Db>, Disposable {
  /** Closes the databases. Close views and consumers first. Idempotent. */
  close(): void;
}

const FIND_RECORDS = `SELECT 1 FROM main.sqlite_schema WHERE name = '${RECORDS}'`;
const CREATE_RECORDS = `CREATE TABLE IF NOT EXISTS ${RECORDS} (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID`;
/** The names by which SQLite denotes an in-memory database. */
const IN_MEMORY = /^(file:)?:memory:(\?|$)|^file:.*[?&](mode=memory|vfs=memdb)(&|$)/;

/** Without a guard, the records are read-only. */
function recordsOf(session: Session, guard?: WriteGuard): Records {
  const all = <Row>(text: string, ...values: string[]): Row[] => session.runOwn(() => session.own.prepare(text).all(...values) as Row[]);
  return {
    get: async (key) => all<{ value: string }>(`SELECT value FROM ${RECORDS} WHERE key = ?`, key)[0]?.value,
    list: async (prefix) => {
      const text = `SELECT key, value FROM ${RECORDS} WHERE substr(key, 1, length(?)) = ? ORDER BY key`;
      return new Map(all<{ key: string; value: string }>(text, prefix, prefix).map(({ key, value }) => [key, value]));
    },
    set: async (key, value) => {
      if (guard === undefined) throw new Error('cannot write in a read-only transaction');
      guard.check();
      if (value === undefined) session.runOwn(() => session.own.prepare(`DELETE FROM ${RECORDS} WHERE key = ?`).run(key));
      else session.runOwn(() => session.own.prepare(`INSERT OR REPLACE INTO ${RECORDS} VALUES (?, ?)`).run(key, value));
    },
  };
}

class DatabaseStore<Db> implements SqliteStore<Db> {
  readonly #databases: Databases;
  readonly #origins = new FailureOrigins(isTransientError);
  /** Serializes this process's writes to each space. */
  readonly #writes = new Map<string, SerialCalls>();
  #open: Opener | undefined;
  #isClosed = false;

  constructor(databases: Databases) {
    this.#databases = databases;
  }

  async write<T>(space: string, run: (db: Db, records: Records, scope: WriteScope) => Promise<T>, options?: WriteOptions): Promise<T> {
    return this.#writing(space, async (session) => {
      await this.#runOwn(async () => {
        await retryWhileBusy(() => session.own.exec('BEGIN IMMEDIATE'));
        checkNotForeign(session, space);
        session.own.exec(`${CREATE_RECORDS}; SAVEPOINT ledgerline`);
      });
      const guard = new WriteGuard(options);
      session.beginWrite(guard);
      try {
        const result = await run(session.db as Db, recordsOf(session, guard), session);
        guard.commit();
        session.endIterators();
        // RELEASE fails if this is no longer the transaction that the store began.
        session.runOwn(() => session.own.exec('RELEASE ledgerline; COMMIT'));
        return result;
      } catch (error) {
        guard.rollBack();
        throw guard.failure ?? error;
      }
    });
  }

  read<T>(space: string, run: (db: Db, records: Records) => Promise<T>): Promise<T> {
    return this.#reading(space, (session) => {
      if (session === undefined) throw new Error(`there is no space ${space}`);
      return run(session.db as Db, recordsOf(session));
    });
  }

  async spaces(prefix: string): Promise<readonly string[]> {
    const spaces: string[] = [];
    for (const space of await this.#runOwn(async () => this.#databases.names()))
      if (space.startsWith(prefix) && (await this.#reading(space, async (session) => session !== undefined).catch(unlessForeign)))
        spaces.push(space);
    return spaces;
  }

  async drop(space: string): Promise<void> {
    checkSpace(space);
    if (!this.#databases.has(space)) return;
    await this.#writing(space, (session) => this.#runOwn(() => dropAll(session, space))).catch(unlessForeign);
  }

  isTransient(error: unknown): boolean {
    return this.#origins.isTransient(error);
  }

  close(): void {
    this.#isClosed = true;
    this.#databases.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Runs the store's own work, whose failures are transient whatever their code. */
  #runOwn<T>(run: () => Promise<T>): Promise<T> {
    return run().catch((error: unknown) => {
      throw isForeignSpace(error) ? error : this.#origins.transient(error);
    });
  }

  /** `run` receives a snapshot of the space, or `undefined` if it does not exist. */
  async #reading<T>(space: string, run: (session: Session | undefined) => Promise<T>): Promise<T> {
    checkSpace(space);
    // Connecting would create the database.
    if (!this.#databases.has(space)) return run(undefined);
    return this.#connected({ space, isWriter: false }, async (session) => {
      // Readers of an in-memory database share the connection, and so the transaction.
      const isFirst = session.readers++ === 0;
      try {
        const found = await this.#runOwn(async () => {
          if (isFirst) session.own.exec('BEGIN');
          // The first query takes the snapshot.
          return retryWhileBusy(() => session.own.prepare(FIND_RECORDS).get());
        });
        const result = await run(found === undefined ? undefined : session);
        // An I/O error, or a statement that bypasses `exec` and `prepare`, can end the transaction.
        if ((session.db.inTransaction ?? session.db.isTransaction) === false) throw lostSnapshotError();
        return result;
      } finally {
        if (--session.readers === 0) session.rollBack();
      }
    });
  }

  async #writing<T>(space: string, run: (session: Session) => Promise<T>): Promise<T> {
    checkSpace(space);
    const calls = this.#writes.get(space) ?? new SerialCalls();
    this.#writes.set(space, calls);
    try {
      return await calls.take(() => this.#connected({ space, isWriter: true }, run));
    } finally {
      if (calls.isFree) this.#writes.delete(space);
    }
  }

  /** Calls `run` with a pooled connection. If `run` resolves, it must not leave a transaction open. */
  async #connected<T>(use: Use, run: (session: Session) => Promise<T>): Promise<T> {
    if (this.#isClosed) throw new Error('the store was closed');
    this.#open ??= await openerOf();
    const open = this.#open;
    const session = await this.#runOwn(() => this.#databases.take(use, (source) => new Session(open(source), this.#origins)));
    let hasFailed = true;
    try {
      const result = await run(session);
      hasFailed = false;
      return result;
    } finally {
      this.#databases.release(use, session, { hasFailed });
    }
  }
}

function unlessForeign(error: unknown): void {
  if (!isForeignSpace(error)) throw error;
}

/** Empties a database. Its file stays: other processes may have it open, and would keep using a deleted file. */
async function dropAll(session: Session, space: string): Promise<void> {
  const db = session.own;
  // Without foreign keys, tables can be dropped in any order.
  db.exec('PRAGMA foreign_keys = OFF');
  await retryWhileBusy(() => db.exec('BEGIN IMMEDIATE'));
  checkNotForeign(session, space);
  // Virtual tables come first, because they drop their shadow tables.
  const text = `SELECT type, name FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite_%'
    ORDER BY sql LIKE 'CREATE VIRTUAL%' DESC`;
  for (const { type, name } of db.prepare(text).all() as { type: string; name: string }[])
    db.exec(`DROP ${type} IF EXISTS main."${name.replaceAll('"', '""')}"`);
  db.exec('COMMIT; PRAGMA foreign_keys = ON');
  await retryWhileBusy(() => db.exec('VACUUM'));
}

/**
 * Stores views and consumers in SQLite, through `better-sqlite3` if it is installed, and otherwise through
 * `node:sqlite`. Pass that library's database class as `Db` to get its full types. Throws INVALID without `file`.
 *
 * A space is a file next to the one you name, such as `data/views.balances_1.db`, in a directory that must exist.
 * It is created with the mode 0600. Always delete it together with its `-wal` and `-shm` files. While a process has it
 * open, copy it only with `.backup` of `sqlite3`.
 *
 * - Pass amounts as `bigint`. A `number` is bound as a floating-point value, so `cents + ?` would round a large sum.
 * - `db` changes after a rollback and with each build, and a prepared statement of an earlier `db` stops the view.
 *   Cache statements in a `WeakMap` keyed by `db`.
 * - Await all statements, even before you throw. A late one can join a later transaction undetected.
 * - Each commit waits for fsync, and blocks the event loop meanwhile.
 * - Processes on one machine may share the files, but not over a network file system. A process that is paused inside a
 *   write blocks the other writers.
 * - With `file: ':memory:'`, reads wait for a write in progress, and a write copies the database if it overlaps a read
 *   or follows a rollback.
 */
export function sqliteStore<Db = SqliteDatabase>(options: SqliteStoreOptions): SqliteStore<Db> {
  const { file } = checkNames('sqliteStore', options, namesOf<SqliteStoreOptions>()('file'));
  const expected = "a path such as 'data/views.db', or ':memory:'";
  if (typeof file !== 'string') throw invalid(`file: expected ${expected}`);
  // An empty name is probably an unset variable, and would hide the checkpoints in the working directory. Those that
  // are there already must still open.
  if (file === '' && !new FileDatabases(file).has('ledgerline')) throw invalid(`file: the name is empty: expected ${expected}`);
  return new DatabaseStore<Db>(IN_MEMORY.test(file) ? new MemoryDatabases() : new FileDatabases(file, Reflect.get(options, ONLY_SPACE)));
}
