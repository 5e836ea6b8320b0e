// A service instance with a view in PostgreSQL or SQLite. It applies the log and rebuilds the view repeatedly until it
// is killed.
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, type View, type ViewReadOptions } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import { type SqliteDatabase, sqliteStore } from '@ledgerline/client/sqlite';
import { Pool, type PoolClient } from 'pg';
import type { Store } from '#client-sdk/dist/src/api/api-store.js';

export interface ServiceTarget {
  readonly url: string;
  /** The PostgreSQL socket directory, or the SQLite file. */
  readonly database: { readonly host: string } | { readonly file: string };
}

/**
 * The amounts that a transaction adds to its accounts. `apply` adds them too, so a duplicate application is visible.
 */
export type Added = Readonly<Record<string, number>>;

/** The sums by account, and under `offset` the offset that they reflect. */
export type Sums = Readonly<Record<string, number>>;

/** Delay between rebuilds. It is about as long as a rebuild, so half of the kills interrupt one. */
const REST_MS = 10;

/** Long enough for the slowest machine. */
export const PATIENT = { deadlineMs: 60_000 };

export interface SumsView extends AsyncDisposable {
  read(options?: ViewReadOptions): Promise<Sums>;
  rebuild(): Promise<void>;
}

type Row = { readonly account: string; readonly sum: string | number };

/** The queries that the view needs from either database. */
interface Queries<Db> {
  /** Returns the placeholder of a query parameter, counted from 1. */
  readonly value: (number: number) => string;
  readonly run: (db: Db, query: string, values?: readonly [string, number]) => unknown;
  readonly all: (db: Db, query: string) => Promise<readonly Row[]>;
}

const POSTGRES: Queries<PoolClient> = {
  value: (number) => `$${number}`,
  run: (db, query, values = undefined) => db.query(query, values === undefined ? undefined : [...values]),
  all: async (db, query) => (await db.query<Row>(query)).rows,
};

const SQLITE: Queries<SqliteDatabase> = {
  value: () => '?',
  run: (db, query, values) => (values === undefined ? db.exec(query) : db.prepare(query).run(...values)),
  all: async (db, query) => db.prepare(query).all() as Row[],
};

export function openSums(ledger: Ledgerline, { database }: ServiceTarget, takeoverMs: number): SumsView {
  if ('file' in database) {
    const store = sqliteStore({ file: database.file });
    return sumsIn(ledger, { store, queries: SQLITE, takeoverMs, end: async () => store.close() });
  }
  const pool = new Pool({ host: database.host, user: 'postgres', database: 'postgres' });
  // The pool replaces an idle connection that breaks.
  pool.on('error', () => undefined);
  return sumsIn(ledger, { store: postgresStore({ pool }), queries: POSTGRES, takeoverMs, end: () => pool.end() });
}

interface SumsOptions<Db> {
  readonly store: Store<Db>;
  readonly queries: Queries<Db>;
  readonly takeoverMs: number;
  readonly end: () => Promise<void>;
}

function sumsIn<Db>(ledger: Ledgerline, { store, queries, takeoverMs, end }: SumsOptions<Db>): SumsView {
  const { value, run, all } = queries;
  const insert = (then: string): string =>
    `INSERT INTO sums VALUES (${value(1)}, ${value(2)}) ON CONFLICT (account) DO UPDATE SET sum = ${then}`;
  const view: View<Db> = ledger.view<Db>({
    name: 'sums',
    store,
    takeoverMs,
    clear: async (db) => {
      await run(db, 'CREATE TABLE sums (account text PRIMARY KEY, sum bigint NOT NULL)');
    },
    apply: async ({ data, offset }, db) => {
      for (const [account, amount] of Object.entries(JSON.parse(Buffer.from(data).toString()) as Added))
        await run(db, insert('sums.sum + excluded.sum'), [account, amount]);
      await run(db, insert('excluded.sum'), ['offset', offset]);
    },
  });
  return {
    read: async (options) => {
      const rows = await view.read((db) => all(db, 'SELECT account, sum FROM sums'), options);
      return Object.fromEntries(rows.map(({ account, sum }) => [account, Number(sum)]));
    },
    rebuild: () => view.rebuild(),
    [Symbol.asyncDispose]: async () => {
      await view.close();
      await end();
    },
  };
}

if (process.argv[1] === import.meta.filename) {
  const target = JSON.parse(process.argv[2] ?? '') as ServiceTarget;
  const view = openSums(await Ledgerline.connect(target.url), target, 300);
  await view.read(PATIENT);
  process.stdout.write('works\n');
  for (;;) {
    await view.rebuild();
    await sleep(REST_MS);
  }
}
