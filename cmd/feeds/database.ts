// Connects a feed to PostgreSQL, and checks the database before anything is written. No message quotes the URL, which
// may contain a password.
import { isTransientError, stateOf } from '@ledgerline/client/internal';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { CommandError, EXIT, usageError } from '../shared/exit.ts';
import { type DatabaseOptions, DatabasePool } from './database-pool.ts';
import { readDatabaseUrl } from './database-url.ts';

/** SQLSTATEs of a refused login: a wrong user or password, an unknown database, and a missing CONNECT privilege. */
const REFUSALS = ['28000', '28P01', '3D000', '42501'];
const LOGIN_HINT =
  'check the user and the database of the URL; the password can also come from PGPASSWORD or ~/.pgpass, or from the file in PGPASSFILE';
const ADDRESS_HINT =
  'check the host and port of the URL, and that the primary is running. For a Unix socket, add host=DIRECTORY, such as /var/run/postgresql';
/** The first pattern that matches the code or the message applies. */
const TLS_HINTS = [
  [/does not support SSL/, 'enable TLS on the server, or accept plaintext with sslmode=disable'],
  [/ERR_TLS_CERT_ALTNAME/, 'use a host that the certificate names, or sslmode=verify-ca&uselibpqcompat=true&sslrootcert=FILE'],
  [/ERR_O?SSL|^28000 .*certificate/, 'check sslcert, sslkey and sslpassword, or PGSSLCERT and PGSSLKEY'],
  [/^28000 .*(?:encryption|SSL)/, 'check the user, the database and sslmode against pg_hba.conf'],
  [
    /^[A-Z_]+ .*certificate/,
    'give the PEM file of its CA as sslrootcert=FILE or PGSSLROOTCERT. sslmode=no-verify encrypts without verification, as sslmode=require does in psql',
  ],
] as const;

/** Returns a pool whose database is writable and uses UTF-8. The caller ends it. */
export async function openDatabase(url: string, options: DatabaseOptions): Promise<DatabasePool> {
  // A refused URL must not be reported as a failed connection.
  readDatabaseUrl(url, options.env ?? process.env);
  // `pg` warns that its next major version drops the password file. It is bundled, so users cannot act on that.
  process.noDeprecation = true;
  const pool = new DatabasePool(url, options);
  try {
    const { rows } = await pool.query("SELECT current_setting('server_encoding') AS encoding").catch((cause: unknown) => {
      throw connectError(cause);
    });
    if (rows[0].encoding !== 'UTF8')
      throw usageError(
        `the database has the encoding ${rows[0].encoding}`,
        "create one with `CREATE DATABASE NAME ENCODING 'UTF8' TEMPLATE template0`",
      );
    return pool;
  } catch (error) {
    await pool.end();
    throw error;
  }
}

function connectError(cause: unknown): CommandError {
  const code = stateOf(cause);
  // A host with several addresses fails with one error for each.
  const message = messageOf(cause instanceof AggregateError ? cause.errors[0] : cause);
  const reason = message.trim();
  const tlsHint = isTransientError(cause) ? undefined : TLS_HINTS.find(([pattern]) => pattern.test(`${code} ${message}`))?.[1];
  if (REFUSALS.includes(code) || message.startsWith('SASL'))
    return usageError(`PostgreSQL refused the connection: ${reason}`, tlsHint ?? LOGIN_HINT);
  if (tlsHint !== undefined) return usageError(`cannot use TLS with PostgreSQL: ${reason}`, tlsHint);
  return new CommandError(`cannot connect to PostgreSQL: ${reason}`, { exit: EXIT.unreachable, code: 'UNREACHABLE', hint: ADDRESS_HINT });
}
