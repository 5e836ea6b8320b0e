// Selects and opens the database of a delivery: PostgreSQL or an SQLite file. Opening it writes nothing.
import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Store } from '@ledgerline/client';
import { ONLY_SPACE } from '@ledgerline/client/internal';
import { postgresStore } from '@ledgerline/client/postgres';
import { sqliteStore } from '@ledgerline/client/sqlite';
import { usageError } from '../../shared/exit.ts';
import { outputPathOf } from '../../shared/output-paths.ts';
import { pathOf } from '../../shared/paths.ts';
import { openDatabase } from '../database.ts';
import type { DeliveryKind } from './delivery-kind.ts';

/** As for a consumer. It is checked here, because it becomes part of a file name. */
const NAME = /^[a-z0-9_]{1,40}$/;
const POSTGRES_URL = /^(?:postgres(?:ql)?:\/\/|socket:)/i;
const EXPLICIT_PATH = /^(?:[./~]|[a-z]:\\)/i;
/** Parts of a URL or of a libpq connection string, and a variable that no shell has expanded. */
const NOT_A_FILE = /[:@=]|^postgres(?:ql)?\W*\/|^\$\{?\w+\}?$/i;
const HINT = 'write --database postgres://USER@HOST:PORT/DATABASE, or ./FILE for SQLite';

export type DatabaseLocation = { readonly url: string } | { readonly file: string };

export interface DeliveryDatabase extends AsyncDisposable {
  readonly kind: DeliveryKind;
  readonly store: Store<unknown>;
  /** For messages. It has no part of a URL. */
  readonly label: string;
}

export function defaultFile({ noun }: DeliveryKind, name: string): string {
  return pathOf(`${name}.${noun}.db`);
}

/** Throws a usage error. A new file has no checkpoint, so a mistyped URL must never become one. */
export function locateDatabase(
  kind: DeliveryKind,
  { name, database }: { readonly name?: string | undefined; readonly database?: string | undefined },
  env: NodeJS.ProcessEnv,
): DatabaseLocation {
  if (name !== undefined && !NAME.test(name))
    throw usageError('NAME is not 1 to 40 characters of a-z, 0-9 and _', 'choose a name such as paid_orders');
  const text = database ?? (env.LEDGERLINE_DATABASE || (name && defaultFile(kind, name)));
  if (text === undefined) throw usageError(`no database is given, and this directory has no NAME.${kind.noun}.db`, HINT);
  if (POSTGRES_URL.test(text)) return { url: text };
  if (!EXPLICIT_PATH.test(text) && NOT_A_FILE.test(text))
    throw usageError(`${database === undefined ? 'LEDGERLINE_DATABASE' : '--database'} is neither a PostgreSQL URL nor a file name`, HINT);
  const file = outputPathOf(text);
  if (isDirectory(file)) throw usageError(`the database ${file} is a directory`, HINT);
  if (!isDirectory(dirname(file))) throw usageError(`the directory of the database ${file} does not exist`, `create it, or ${HINT}`);
  return { file };
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

export async function openDeliveryDatabase(
  kind: DeliveryKind,
  location: DatabaseLocation,
  options: Parameters<typeof openDatabase>[1],
): Promise<DeliveryDatabase> {
  if ('url' in location) {
    const pool = await openDatabase(location.url, options);
    return { kind, store: postgresStore({ pool }), label: 'the PostgreSQL database', [Symbol.asyncDispose]: () => pool.end() };
  }
  await checkSqlite(kind);
  const settings = { file: location.file, [ONLY_SPACE]: kind.space };
  const store = sqliteStore(settings);
  return { kind, store, label: location.file, [Symbol.asyncDispose]: async () => store.close() };
}

/** A store loads its library at the first transaction. */
async function checkSqlite({ space }: DeliveryKind): Promise<void> {
  using trial = sqliteStore({ file: ':memory:' });
  await trial
    .write(space, async () => {})
    .catch(() => {
      throw usageError(
        `Node.js ${process.versions.node} has no node:sqlite, which an SQLite file needs`,
        'run Node.js 22.13 or newer, or give --database a PostgreSQL URL',
      );
    });
}
