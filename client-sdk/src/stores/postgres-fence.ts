// Detects a server or database that an administrator has fenced with `default_transaction_read_only`, as before a
// switchover. The store's writes override that setting, because as a default of a role or session it is not a fence.

const SETTING = 'default_transaction_read_only';
/** Values of `pg_settings.source`. */
const SERVER_SOURCES = ['configuration file', 'command line'];
const ROLE_OR_SESSION_SOURCES = ['user', 'database user', 'client', 'session'];
/** `pg_settings` computes every setting, so it is queried only if one of the defaults is read-only. */
const SOURCE = `SELECT source FROM pg_settings WHERE name = '${SETTING}'`;

export interface ReadOnlyDefaults {
  readonly sessionDefault: 'on' | 'off';
  /** From ALTER DATABASE or ALTER ROLE ALL. */
  readonly databaseDefault: 'true' | 'false' | null;
}

/** Selects `ReadOnlyDefaults`. It reads the catalog, because ALTER DATABASE does not affect open or pooled sessions. */
export const READ_ONLY_COLUMNS = `current_setting('${SETTING}') AS "sessionDefault",
  (SELECT split_part(entry, '=', 2)::boolean::text FROM pg_db_role_setting, unnest(setconfig) AS entry
    WHERE setrole = 0 AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
      AND starts_with(entry, '${SETTING}=') ORDER BY setdatabase DESC LIMIT 1) AS "databaseDefault"`;

/** Returns the rows of the last statement. */
type SourceQuery = (text: string) => Promise<readonly { readonly source: string }[]>;

/** Returns the error for a write if there is a fence. It has the SQLSTATE of a read-only transaction. */
export async function findFence(defaults: ReadOnlyDefaults, query: SourceQuery): Promise<Error | undefined> {
  const { sessionDefault, databaseDefault } = defaults;
  const sourceOf = async (text: string): Promise<string> => (await query(text))[0]?.source ?? '';
  if (databaseDefault === 'true') {
    const isExempt = sessionDefault === 'off' && ROLE_OR_SESSION_SOURCES.includes(await sourceOf(SOURCE));
    return isExempt ? undefined : fenceError('database');
  }
  if (databaseDefault === 'false' || sessionDefault === 'off') return undefined;
  // A SET of the session would hide the server's value, so it is undone until the transaction ends.
  const source = await sourceOf(`SELECT set_config('${SETTING}', NULL, true); ${SOURCE} AND setting = 'on'`);
  return SERVER_SOURCES.includes(source) ? fenceError('server') : undefined;
}

function fenceError(scope: 'server' | 'database'): Error {
  const message = `the ${scope} is read-only: ${SETTING} is on. Complete the switchover, or turn the setting off for this role`;
  return Object.assign(new Error(message), { code: '25006' });
}
