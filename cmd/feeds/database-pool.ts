// The connections of a feed to PostgreSQL. A `pg.Pool` has one host and one TLS setting, so there is one for each
// configuration of database-url.ts, and every new connection selects among them.
import { findFence, isTransientError, READ_ONLY_COLUMNS, stateOf } from '@ledgerline/client/internal';
import pg from 'pg';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { readDatabaseUrl } from './database-url.ts';

/** The lease, the status and the checks need connections besides those of the partitions. */
const CONNECTIONS_MAX = 10;
/** The longest wait for one of several hosts. */
const HOST_MS = 5_000;
const WRITABLE_TARGETS = ['primary', 'read-write'];

export interface DatabaseOptions {
  /** The deadline of a connection, and of `query`. */
  readonly timeoutMs: number;
  /** Accepts a standby, and a fenced server or database. */
  readonly isReadOnly?: boolean;
  /** The variables for hosts and TLS. Default: those of the process. */
  readonly env?: NodeJS.ProcessEnv;
}

export class DatabasePool {
  /** With `options`, this lets the store open a separate connection to probe a slow statement. */
  readonly Client = pg.Client;
  options: pg.PoolConfig = {};
  ending = false;
  readonly #url: string;
  readonly #settings: DatabaseOptions;
  readonly #pools = new Map<string, pg.Pool>();
  /** The host that last accepted a connection is tried first. */
  #lastHost = 0;

  constructor(url: string, settings: DatabaseOptions) {
    this.#url = url;
    this.#settings = settings;
  }

  async connect(): Promise<pg.PoolClient> {
    const withIdle = [...this.#pools.values()].find((pool) => pool.idleCount > pool.waitingCount);
    if (withIdle !== undefined) return withIdle.connect();
    const { timeoutMs, isReadOnly = false, env = process.env } = this.#settings;
    const { hosts, target } = readDatabaseUrl(this.#url, env);
    const connectionTimeoutMillis = hosts.length > 1 ? Math.min(timeoutMs, HOST_MS) : timeoutMs;
    const onConnect = async (client: pg.ClientBase): Promise<void> => {
      const { stream } = (client.on('error', () => {}) as pg.Client).connection;
      // `pg` would wait for a silent server to close its side, which keeps the process alive.
      stream.once('finish', () => stream.destroy());
      // The store overrides the read-only default of a role or session, so that only decides among several hosts.
      const preferred = hosts.length > 1 ? target : 'any';
      if (!isReadOnly || WRITABLE_TARGETS.includes(preferred)) await checkWritable(client, preferred, connectionTimeoutMillis);
      if (!isReadOnly) await checkNotFenced(client, connectionTimeoutMillis);
    };
    const failures: unknown[] = [];
    for (const host of new Set([this.#lastHost, ...hosts.keys()])) {
      const attempts = (hosts[host] ?? []).map((config) => ({ ...config, connectionTimeoutMillis, onConnect }));
      try {
        return await this.#connectTo(host, attempts);
      } catch (error) {
        failures.push(error);
      }
    }
    throw failures.find((error) => !isTransientError(error)) ?? failures[0];
  }

  /** Runs one statement, with a deadline. */
  async query(text: string, values?: unknown[]): Promise<pg.QueryResult> {
    const client = await this.connect();
    try {
      const result = await client.query({ text, values, query_timeout: this.#settings.timeoutMs } as pg.QueryConfig);
      client.release();
      return result;
    } catch (error) {
      client.release(true);
      throw error;
    }
  }

  async end(): Promise<void> {
    this.ending = true;
    await Promise.all([...this.#pools.values()].map((pool) => pool.ending || pool.end()));
  }

  async #connectTo(host: number, attempts: readonly pg.PoolConfig[]): Promise<pg.PoolClient> {
    const failures: unknown[] = [];
    for (const [attempt, config] of attempts.entries()) {
      if (this.ending) throw new Error('the connections to PostgreSQL are closed');
      const key = `${host}/${attempt}`;
      // The pool discards an idle connection that fails, and the next statement reports the outage.
      const pool = this.#pools.get(key) ?? new pg.Pool({ fallback_application_name: 'ledgerline', keepAlive: true }).on('error', () => {});
      this.#pools.set(key, pool);
      // The TLS files may have been renewed.
      Object.assign(pool.options, config, { max: CONNECTIONS_MAX });
      try {
        const client = await pool.connect();
        this.#lastHost = host;
        this.options = pool.options;
        return client;
      } catch (error) {
        // An outage must not lead to an unencrypted connection. A proxy without TLS may just close the socket.
        const isClosed = stateOf(error) === 'ECONNRESET' || messageOf(error) === 'Connection terminated unexpectedly';
        if (isTransientError(error) && !isClosed) throw error;
        failures.push(error);
      }
    }
    throw failures.find((error) => !messageOf(error).includes('does not support SSL')) ?? failures[0];
  }
}

async function checkWritable(client: pg.ClientBase, target: string, timeoutMs: number): Promise<void> {
  const text = `SELECT pg_is_in_recovery() AS "isStandby", current_setting('transaction_read_only')::boolean AS "isReadOnly"`;
  const [{ isStandby, isReadOnly }] = await lastRows(client, text, timeoutMs);
  if (isStandby || (isReadOnly && target === 'read-write'))
    throw Object.assign(new Error(`the database is ${isStandby ? 'a standby' : 'read-only'}`), { code: '25006' });
}

async function checkNotFenced(client: pg.ClientBase, timeoutMs: number): Promise<void> {
  const [defaults] = await lastRows(client, `SELECT ${READ_ONLY_COLUMNS}`, timeoutMs);
  const fence = await findFence(defaults, (text) => lastRows(client, text, timeoutMs));
  if (fence !== undefined) throw fence;
}

/** `pg` returns a list of results for a query with several statements. */
async function lastRows(client: pg.ClientBase, text: string, timeoutMs: number): Promise<pg.QueryResult['rows']> {
  return [await client.query({ text, query_timeout: timeoutMs } as pg.QueryConfig)].flat().at(-1)?.rows ?? [];
}
