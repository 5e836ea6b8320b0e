// Checks the flags that both mirror commands take, and connects to the cluster and the database.
import { SDK_SPACE } from '@ledgerline/client/internal';
import { openDatabase } from '../../feeds/database.ts';
import { checkReader, type MirrorConnections } from '../../feeds/mirror/prepare-mirror.ts';
import { usageError } from '../../shared/exit.ts';
import type { ClientFlags } from '../common/client-settings.ts';
import { type ClientContext, type Context, withClient } from '../common/context.ts';
import type { ValuesOf } from '../common/declaration.ts';
import type { DATABASE_FLAGS } from './mirror-commands.ts';

/** The name becomes part of statements. PostgreSQL truncates a longer one, and reserves the prefix `pg_`. */
const SCHEMA_NAME = /^(?!pg_)[a-z_][a-z0-9_]{0,62}$/;

/** Runs `body`, and closes both connections. */
export async function withConnections<T>(
  context: Context,
  flags: ValuesOf<typeof DATABASE_FLAGS> & ClientFlags & { readonly isReadOnly?: boolean },
  body: (client: ClientContext, connections: MirrorConnections) => Promise<T>,
): Promise<T> {
  const { database = context.env.LEDGERLINE_DATABASE, schema, isReadOnly = false } = flags;
  if (!database) throw usageError('no database is given', 'pass --database postgres://USER@HOST/DATABASE, or set LEDGERLINE_DATABASE');
  if (!SCHEMA_NAME.test(schema))
    throw usageError('--schema is not a valid name', 'use up to 63 characters of a-z, 0-9 and _, and do not start with a digit or pg_');
  if (schema === SDK_SPACE) throw usageError(`the schema ${schema} is reserved for views and consumers`, 'choose another with --schema');
  return withClient(context, flags, async (client) => {
    const { ledger, signal } = client;
    const { timeoutMs } = client.settings;
    await checkReader(ledger, signal);
    const pool = await openDatabase(database, { timeoutMs, isReadOnly });
    try {
      return await body(client, { ledger, pool, schema, timeoutMs, signal });
    } finally {
      await pool.end();
    }
  });
}
