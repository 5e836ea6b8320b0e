// A process that writes to a store until it is killed, one row and one record per write. It prints each commit.
import { postgresStore } from '@ledgerline/client/postgres';
import { sqliteStore } from '@ledgerline/client/sqlite';
import { Pool } from 'pg';
import type { Records, Store } from '#client-sdk/dist/src/api/api-store.js';

/** The database to write to: a SQLite file, or a PostgreSQL socket directory. */
export interface Target {
  readonly file?: string;
  readonly host?: string;
}

/** The table operations that the writer and its tests need from either database. */
export interface Rows {
  make(): Promise<unknown>;
  add(row: number): Promise<unknown>;
  all(): Promise<readonly number[]>;
}

export interface OpenStore {
  write<T>(run: (rows: Rows, records: Records) => Promise<T>): Promise<T>;
  read<T>(run: (rows: Rows, records: Records) => Promise<T>): Promise<T>;
  isTransient(error: unknown): boolean;
  close(): Promise<void>;
}

const MAKE = 'CREATE TABLE IF NOT EXISTS numbers (number integer PRIMARY KEY)';
const ALL = 'SELECT number FROM numbers ORDER BY number';

function opened<Db>(store: Store<Db>, rowsOf: (db: Db) => Rows, close: () => Promise<void>): OpenStore {
  return {
    write: (run) => store.write('numbers', (db, records) => run(rowsOf(db), records)),
    read: (run) => store.read('numbers', (db, records) => run(rowsOf(db), records)),
    isTransient: (error) => store.isTransient(error),
    close,
  };
}

export function openTarget({ file, host }: Target): OpenStore {
  if (file !== undefined) {
    const store = sqliteStore({ file });
    const rowsOf = (db: Parameters<Parameters<typeof store.write>[1]>[0]): Rows => ({
      make: async () => db.exec(MAKE),
      add: async (row) => db.prepare('INSERT INTO numbers VALUES (?)').run(row),
      all: async () => (db.prepare(ALL).all() as { number: number }[]).map(({ number }) => number),
    });
    return opened(store, rowsOf, async () => store.close());
  }
  const pool = new Pool({ host, user: 'postgres', database: 'postgres' });
  pool.on('error', () => undefined);
  const store = postgresStore({ pool });
  const rowsOf = (db: Parameters<Parameters<typeof store.write>[1]>[0]): Rows => ({
    make: () => db.query(MAKE),
    add: (row) => db.query('INSERT INTO numbers VALUES ($1)', [row]),
    all: async () => (await db.query<{ number: number }>(ALL)).rows.map(({ number }) => number),
  });
  return opened(store, rowsOf, () => pool.end());
}

/** Adds the next number as a row and as a record, and returns it. */
export function addNext(store: OpenStore): Promise<number> {
  return store.write(async (rows, records) => {
    const next = Number((await records.get('last')) ?? 0) + 1;
    await rows.make();
    await rows.add(next);
    await records.set('last', String(next));
    return next;
  });
}

if (process.argv[1] === import.meta.filename) {
  const store = openTarget(JSON.parse(process.argv[2] ?? '') as Target);
  for (;;) process.stdout.write(`${await addNext(store)}\n`);
}
