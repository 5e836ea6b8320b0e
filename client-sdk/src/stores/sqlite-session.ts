// One SQLite connection. The service receives the library's own object, whose methods are replaced with versions that
// keep statements inside their transaction and return integers exactly. The store uses the original methods.
import type { WriteScope } from '../api/api-store.ts';
import type { FailureOrigins } from './failure-origins.ts';
import { boundaryOf, controlOf, replaceBoundaries, type SqlStatement, statementsOf } from './sql-statements.ts';
import { isTransientError, type SqliteConnection, type SqliteDatabase, type SqliteStatement, type SqliteValue } from './sqlite-library.ts';
import type { WriteGuard } from './write-guard.ts';

type Methods = Record<string, ((...args: unknown[]) => unknown) | undefined>;

/** The methods that make a statement return `bigint`, in `better-sqlite3` and `node:sqlite` respectively. */
const BIGINT_SWITCHES = ['safeIntegers', 'setReadBigInts'];
/** In a read, this replaces BEGIN, COMMIT and ROLLBACK: there is nothing to commit, and the snapshot must last. */
const NO_OP = 'SELECT 1 WHERE 0';
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER);

/** Converts safe integers to `number`, in a value, a row or a list of rows. */
function narrowed(value: unknown): unknown {
  if (typeof value === 'bigint') return value >= -SAFE_MAX && value <= SAFE_MAX ? Number(value) : value;
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  const members = value as Record<string, unknown>;
  for (const key of Object.keys(members)) members[key] = narrowed(members[key]);
  return value;
}

function isSelect({ words }: SqlStatement): boolean {
  return words[0] === 'select';
}

export class Session implements WriteScope {
  /** The handle for the service's functions. */
  readonly db: SqliteConnection;
  /** The methods for the store's own statements. */
  readonly own: SqliteDatabase;
  /** The number of reads in progress. */
  readers = 0;
  readonly #origins: FailureOrigins;
  /** The guard of the current or the last write. It stays in place to reject late statements. */
  #guard: WriteGuard | undefined;
  /** Whether the service has run a statement in the current write. */
  #hasStatements = false;
  #hasAttached = false;
  /** Whether the service has called `defaultSafeIntegers`, and so expects only `bigint`. */
  #prefersBigInt = false;
  readonly #external = new Set<string>();
  readonly #iterators = new Set<Iterator<unknown>>();

  constructor(connection: SqliteConnection, origins: FailureOrigins) {
    this.db = connection;
    this.#origins = origins;
    const prepare = connection.prepare.bind(connection) as (text: string, options?: object) => SqliteStatement;
    this.own = { exec: connection.exec.bind(connection), prepare };
    connection.exec = (text) => {
      if (this.readers > 0) return this.own.exec(replaceBoundaries(String(text), 'sqlite', { begin: NO_OP, end: NO_OP }));
      return this.#maybeSkipLate() ? undefined : this.#execute(statementsOf(String(text), 'sqlite'), [], () => this.own.exec(text));
    };
    connection.prepare = (text, ...rest: [{ readonly readBigInts?: boolean }?]) =>
      this.#instrument(prepare(text, ...rest), text, rest[0]?.readBigInts ?? this.#prefersBigInt);
    const methods = connection as unknown as Methods;
    const { defaultSafeIntegers } = methods;
    if (defaultSafeIntegers === undefined) return;
    methods.defaultSafeIntegers = (...args) => {
      this.#prefersBigInt = args[0] !== false;
      return defaultSafeIntegers.apply(connection, args);
    };
  }

  /** Call after BEGIN. */
  beginWrite(guard: WriteGuard): void {
    this.#guard = guard;
    this.#hasStatements = false;
    this.#external.clear();
  }

  /** Whether the last write was rolled back. Its functions may still be running, and using `db`. */
  get hasAbandonedWrite(): boolean {
    return this.#guard?.isRolledBack === true;
  }

  /** Runs one of the store's statements. Its failure is transient unless the service may have caused it. */
  runOwn<T>(run: () => T): T {
    try {
      return run();
    } catch (error) {
      throw this.#hasStatements ? error : this.#origins.transient(error);
    }
  }

  /** Closes the iterators that the service left unfinished. They would block COMMIT, ROLLBACK and `close`. */
  endIterators(): void {
    for (const iterator of this.#iterators) iterator.return?.();
    this.#iterators.clear();
  }

  /** Rolls back the transaction, if there is one. */
  rollBack(): void {
    this.endIterators();
    try {
      this.own.exec('ROLLBACK');
    } catch {
      // SQLite has already rolled it back.
    }
  }

  async call(run: () => unknown): Promise<void> {
    // A call that outlives its write must not touch the guard of a later one.
    const guard = this.#guard;
    await run();
    guard?.endCall();
    this.endIterators();
  }

  async externalTables(): Promise<readonly string[]> {
    return [...this.#external];
  }

  /** The statement belongs to the connection, so the service may keep it for as long as it receives the same `db`. */
  #instrument(statement: SqliteStatement, text: string, prefersBigInt: boolean): SqliteStatement {
    const statements = statementsOf(text, 'sqlite').slice(0, 1);
    const isBoundary = statements.some((one) => boundaryOf(one, 'sqlite') !== undefined);
    const methods = statement as unknown as Methods;
    let isBigInt = prefersBigInt;
    for (const name of BIGINT_SWITCHES.filter((one) => methods[one] !== undefined)) {
      const switched = methods[name]?.(true);
      methods[name] = (isOn = true) => {
        isBigInt = isOn === true;
        return switched;
      };
    }
    const convert = (value: unknown): unknown => (isBigInt ? value : narrowed(value));
    for (const name of ['run', 'get', 'all', 'iterate']) {
      const original = methods[name];
      if (original === undefined) continue;
      methods[name] = (...values) => {
        if (isBoundary && this.readers > 0) return original.call(this.own.prepare(NO_OP));
        if (name === 'run' && this.#maybeSkipLate()) return { changes: 0, lastInsertRowid: 0 };
        const result = this.#execute(statements, values, () => original.apply(statement, values));
        return name === 'iterate' ? this.#rows(result as Iterable<unknown>, statements, convert) : convert(result);
      };
    }
    return statement;
  }

  /** An iterator executes its statement step by step, so each step is checked. */
  #rows(rows: Iterable<unknown>, statements: readonly SqlStatement[], convert: (row: unknown) => unknown): Iterable<unknown> {
    const iterator = rows[Symbol.iterator]();
    const next = iterator.next.bind(iterator);
    this.#iterators.add(iterator);
    const step = (): IteratorResult<unknown> => {
      const { done, value } = this.#execute(statements.filter(isSelect), [], next);
      if (done === true) this.#iterators.delete(iterator);
      return done === true ? { done, value } : { done: false, value: convert(value) };
    };
    return Object.create(Object.getPrototypeOf(Object.getPrototypeOf([].values())), {
      next: { value: step },
      return: { value: () => (this.#iterators.delete(iterator) ? iterator.return?.() : undefined) ?? { done: true } },
    });
  }

  /**
   * After a rollback, a late statement throws instead of being skipped. A skip would go unreported, and the caller may
   * be a later call that has kept a prepared statement of this connection. That call must fail.
   */
  #maybeSkipLate(): boolean {
    return this.readers === 0 && this.#guard?.isRolledBack === false && this.#guard.maybeSkipLate();
  }

  #execute<T>(statements: readonly SqlStatement[], values: unknown[], run: () => T): T {
    const guard = this.readers === 0 ? this.#guard : undefined;
    // A late SELECT is harmless.
    if (guard === undefined || (!guard.isOpen && statements.length > 0 && statements.every(isSelect))) return run();
    guard.check();
    this.#hasStatements = true;
    for (const statement of statements) {
      guard.admit(controlOf(statement, 'sqlite'));
      this.#hasAttached ||= statement.words[0] === 'attach';
    }
    try {
      return run();
    } catch (error) {
      // The service may catch the error. After these failures, continuing would lose rows or autocommit them.
      if (isTransientError(error)) guard.fail(this.#origins.transient(error));
      else if (this.#wasRolledBack()) guard.fail(error as Error);
      throw error;
    } finally {
      if (this.#hasAttached) for (const { text } of statements) this.#noteExternal(text, values);
    }
  }

  /** OR ROLLBACK and RAISE(ROLLBACK) end the transaction. BEGIN succeeds only outside one, in both libraries. */
  #wasRolledBack(): boolean {
    try {
      this.own.exec('BEGIN');
      return true;
    } catch {
      return false;
    }
  }

  /** Records the attached databases on which the statement opens a write transaction, according to its bytecode. */
  #noteExternal(text: string, values: unknown[]): void {
    try {
      const program = this.own.prepare(`EXPLAIN ${text}`).all(...(values as SqliteValue[])) as { opcode: string; p1: number; p2: number }[];
      // Databases 0 and 1 are `main` and `temp`.
      const written = program.filter(({ opcode, p1, p2 }) => opcode === 'Transaction' && p1 > 1 && p2 > 0).map(({ p1 }) => Number(p1));
      for (const { seq, name } of this.own.prepare('PRAGMA database_list').all() as { seq: number; name: string }[])
        if (written.includes(Number(seq))) this.#external.add(`${name}.*`);
    } catch {
      // A statement such as CREATE TABLE cannot be compiled again after it has run.
    }
  }
}
