// Loads one of the two SQLite libraries, declares the interface that they share, and classifies their errors by result
// code (https://www.sqlite.org/rescode.html).

/** `node:sqlite` reports result codes by number, and `better-sqlite3` by name. */
const BUSY = { number: 5, name: 'SQLITE_BUSY' };

/** A value that SQLite can store or bind to a parameter. */
export type SqliteValue = null | number | bigint | string | Uint8Array;

/** A prepared statement, with the methods that `better-sqlite3` and `node:sqlite` share. */
export interface SqliteStatement {
  /** Executes the statement and returns the number of changed rows. */
  run(...values: SqliteValue[]): { readonly changes: number | bigint; readonly lastInsertRowid: number | bigint };
  /** Executes the statement and returns its first row, or `undefined`. */
  get(...values: SqliteValue[]): unknown;
  /** Executes the statement and returns all rows. */
  all(...values: SqliteValue[]): unknown[];
  /** Executes the statement and yields its rows one at a time. */
  iterate(...values: SqliteValue[]): Iterable<unknown>;
}

/** The `db` of `apply` and `read`. Integers are returned as `number` if they are safe, and as `bigint` otherwise. */
export interface SqliteDatabase {
  /** Executes one or several statements without parameters. */
  exec(text: string): unknown;
  /** Compiles one statement. */
  prepare(text: string): SqliteStatement;
}

export interface SqliteConnection extends SqliteDatabase {
  close(): unknown;
  /** In `better-sqlite3`. */
  readonly inTransaction?: boolean;
  /** In newer versions of `node:sqlite`. */
  readonly isTransaction?: boolean;
  /** Missing in older versions of `node:sqlite`. */
  serialize?(): Uint8Array;
  /** Only in `node:sqlite`. `better-sqlite3` takes the image in its constructor. */
  deserialize?(image: Uint8Array): unknown;
}

/** Opens a file, `:memory:`, or an in-memory copy of the result of `serialize`. */
export type Opener = (source: string | Uint8Array) => SqliteConnection;

type Connect = new (source: string | Uint8Array) => SqliteConnection;

/** A variable, so that neither the compiler nor a bundler resolves this optional dependency. */
const INSTALLED: string = 'better-sqlite3';

async function loadInstalled(): Promise<Connect> {
  try {
    return ((await import(/* webpackIgnore: true */ /* @vite-ignore */ INSTALLED)) as { default: Connect }).default;
  } catch {
    // A bundler may have replaced the import with a stub. Resolve the package from the program instead.
    const program = process.getBuiltinModule('node:path').resolve(process.argv[1] ?? 'index.js');
    return process.getBuiltinModule('node:module').createRequire(program)(INSTALLED) as Connect;
  }
}

export async function openerOf(): Promise<Opener> {
  try {
    const Database = await loadInstalled();
    // The native addon is loaded on first use.
    new Database(':memory:').close();
    return (source) => new Database(source);
  } catch (cause) {
    // Unlike an import, this is invisible to bundlers.
    const builtIn = process.getBuiltinModule('node:sqlite' as string) as { DatabaseSync: Connect } | undefined;
    if (builtIn === undefined)
      throw new Error('no SQLite library is available: install better-sqlite3, or run Node.js 22.13 or newer', { cause });
    return (source) => {
      const connection = new builtIn.DatabaseSync(typeof source === 'string' ? source : ':memory:');
      if (typeof source !== 'string') connection.deserialize?.(source);
      return connection;
    };
  }
}

const TRANSIENT = [
  BUSY,
  { number: 6, name: 'SQLITE_LOCKED' },
  { number: 7, name: 'SQLITE_NOMEM' },
  { number: 10, name: 'SQLITE_IOERR' },
  { number: 13, name: 'SQLITE_FULL' },
  { number: 15, name: 'SQLITE_PROTOCOL' },
];

/** An extended result code has its primary code in the lowest byte, and as the prefix of its name. */
function hasResultCode(error: unknown, result: { readonly number: number; readonly name: string }): boolean {
  if (!(error instanceof Error)) return false;
  const { code, errcode } = error as { code?: unknown; errcode?: unknown };
  if (typeof errcode === 'number') return code === 'ERR_SQLITE_ERROR' && (errcode & 0xff) === result.number;
  return typeof code === 'string' && (code === result.name || code.startsWith(`${result.name}_`));
}

/** Another connection holds a lock. */
export function isBusy(error: unknown): boolean {
  return hasResultCode(error, BUSY);
}

export function isTransientError(error: unknown): boolean {
  return TRANSIENT.some((result) => hasResultCode(error, result));
}
