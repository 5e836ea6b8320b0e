// Connects a feed to PostgreSQL, and checks the database before anything is written. No message quotes the URL, which
// may contain a password.
import pg from 'pg';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { CommandError, EXIT, usageError } from '../shared/exit.ts';

const URL_HINT = 'write --database postgres://USER@HOST:PORT/DATABASE, and percent-encode special characters in a password';
/** SQLSTATEs of a refused login: a wrong user or password, an unknown database, and a missing CONNECT privilege. */
const REFUSALS = ['28000', '28P01', '3D000', '42501'];
/** The lease, the status and the checks need connections besides those of the partitions. */
const CONNECTIONS_MAX = 10;

/** Whether the text has the scheme of a URL. `pg` accepts any. */
export function isDatabaseUrl(text: string): boolean {
  return /^(?:[a-z][a-z0-9+.-]*:\/\/|socket:)/i.test(text);
}

/** Returns a pool whose database is writable and uses UTF-8. The caller ends it. */
export async function openDatabase(
  url: string,
  { timeoutMs, isReadOnly = false }: { readonly timeoutMs: number; readonly isReadOnly?: boolean },
): Promise<pg.Pool> {
  // `pg` also accepts the directory of a socket, and would take any other text as a database on a host named `base`.
  if (!isDatabaseUrl(url) && !url.startsWith('/')) throw usageError('--database is not a PostgreSQL URL', URL_HINT);
  // `pg` warns that its next major version drops the password file. It is bundled, so users cannot act on that.
  process.noDeprecation = true;
  const pool = new pg.Pool({
    connectionString: url,
    fallback_application_name: 'ledgerline',
    connectionTimeoutMillis: timeoutMs,
    keepAlive: true,
    max: CONNECTIONS_MAX,
  });
  // The pool discards an idle connection that fails, and the next statement reports the outage.
  pool.on('error', () => {});
  try {
    const { encoding, isWritable } = await readSettings(pool, timeoutMs);
    if (encoding !== 'UTF8')
      throw usageError(
        `the database has the encoding ${encoding}`,
        "create one with `CREATE DATABASE NAME ENCODING 'UTF8' TEMPLATE template0`",
      );
    if (!isWritable && !isReadOnly) throw usageError('the database is a standby', 'connect to the primary');
    return pool;
  } catch (error) {
    await pool.end();
    throw error;
  }
}

async function readSettings(pool: pg.Pool, timeoutMs: number): Promise<{ readonly encoding: string; readonly isWritable: boolean }> {
  const text = `SELECT current_setting('server_encoding') AS encoding, NOT pg_is_in_recovery() AS "isWritable"`;
  try {
    return (await pool.query({ text, query_timeout: timeoutMs } as pg.QueryConfig)).rows[0];
  } catch (cause) {
    throw connectError(cause);
  }
}

function connectError(cause: unknown): CommandError {
  const code = String((cause as { readonly code?: unknown }).code);
  if (code === 'ERR_INVALID_URL' || cause instanceof URIError) return usageError('--database is not a valid URL', URL_HINT);
  // A host with several addresses fails with one error for each.
  const reason = messageOf(cause instanceof AggregateError ? cause.errors[0] : cause);
  if (REFUSALS.includes(code) || reason.startsWith('SASL'))
    return usageError(
      `PostgreSQL refused the connection: ${reason}`,
      'check the user and the database of the URL; the password can also come from PGPASSWORD or ~/.pgpass',
    );
  return new CommandError(`cannot connect to PostgreSQL: ${reason}`, {
    exit: EXIT.unreachable,
    code: 'UNREACHABLE',
    hint: 'check the host, port and TLS parameters of the URL, and that the server is running',
  });
}
