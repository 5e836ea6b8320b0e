// Loads one of the two SQLite libraries, and declares the interface that they share.

export type SqliteValue = null | number | bigint | string | Uint8Array;

export interface SqliteStatement {
  run(...values: SqliteValue[]): { readonly changes: number | bigint; readonly lastInsertRowid: number | bigint };
  /** The first row, or `undefined`. */
  get(...values: SqliteValue[]): unknown;
  all(...values: SqliteValue[]): unknown[];
  iterate(...values: SqliteValue[]): Iterable<unknown>;
}

/** The `db` of `apply` and `read`. Integers are returned as `number` if they are safe, and as `bigint` otherwise. */
export interface SqliteDatabase {
  exec(text: string): unknown;
  prepare(text: string): SqliteStatement;
}

export interface SqliteConnection extends SqliteDatabase {
  close(): unknown;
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
    if (builtIn === undefined) throw new Error('there is no SQLite: install better-sqlite3, or run Node.js 22.13 or newer', { cause });
    return (source) => {
      const connection = new builtIn.DatabaseSync(typeof source === 'string' ? source : ':memory:');
      if (typeof source !== 'string') connection.deserialize?.(source);
      return connection;
    };
  }
}
