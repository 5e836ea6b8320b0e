// Checks connections out of the service's pool with a timeout, and keeps their `error` events from crashing the
// process.
import { StoreTimeoutError } from '../api/store-timeout-error.ts';
import { GrowingTimeout } from '../cluster/growing-timeout.ts';
import { within } from '../cluster/within.ts';
import { isServerError, isTransientError } from './postgres-errors.ts';
import { startCheckout } from './postgres-handshakes.ts';

/** What the store needs from a `pg` client. */
export interface PostgresConnection {
  /** Executes a statement with the given parameters. */
  query(text: string, values?: unknown[]): Promise<{ readonly rows: readonly unknown[] }>;
  /** Adds a listener for connection errors. */
  on(event: 'error', listener: (error: Error) => void): unknown;
  /** Removes that listener. */
  off(event: 'error', listener: (error: Error) => void): unknown;
  /** Returns the client to its pool, or closes it if `destroy` is true. */
  release(destroy?: boolean): void;
}

/** What the store needs from a `pg` pool. */
export interface PostgresPool {
  /** Checks out a client. */
  connect(): Promise<PostgresConnection>;
}

/** Members of `pg.Pool` that the store uses if they exist. A wrapper around a pool may lack them. */
interface PgPool extends PostgresPool {
  readonly ending?: boolean;
  readonly options?: { readonly connectionTimeoutMillis?: number | undefined };
  listeners?(event: string): readonly unknown[];
  on?(event: string, listener: (connection: PostgresConnection) => void): unknown;
  Client?: new (options: object) => Omit<PostgresConnection, 'release'> & { connect(): Promise<unknown>; end(): Promise<unknown> };
}

interface Waiter {
  resolve(connection: PostgresConnection): void;
  reject(error: unknown): void;
}

/** Slow commits extend their timeout up to this multiple of `timeoutMs`. */
const COMMIT_FACTOR_MAX = 8;

function ignore(): void {}

/** `pg` can emit a new connection's error before `await pool.connect()` returns, so this is called on `acquire`. */
function ignoreErrorsOf(connection: PostgresConnection): void {
  connection.off('error', ignore);
  connection.on('error', ignore);
}

function withHandshakeTimeout(options: object, timeoutMs: number): object {
  // The descriptors include the password, which is not enumerable.
  const timeout = { connectionTimeoutMillis: { value: timeoutMs, enumerable: true } };
  return Object.defineProperties({}, { ...Object.getOwnPropertyDescriptors(options), ...timeout });
}

/**
 * Calls `expire` after `ms` and returns a function that cancels the call. Pending I/O is processed first, so that a
 * blocked event loop is not mistaken for an unresponsive server.
 */
export function startTimeout(ms: number, expire: () => void): () => void {
  let immediate: NodeJS.Immediate | undefined;
  const timer = setTimeout(() => {
    immediate = setImmediate(expire);
  }, ms);
  return () => {
    clearTimeout(timer);
    clearImmediate(immediate);
  };
}

export class Connections {
  readonly timeoutMs: number;
  /** A commit waits for the server's disk and standbys, which a smaller batch or a new connection does not speed up. */
  readonly commitTimeout: GrowingTimeout;
  readonly #pool: PgPool;
  /** Oldest first. The oldest waiter gets the next connection, so a retry can use one requested by a timed-out call. */
  readonly #waiters = new Set<Waiter>();

  constructor(pool: PgPool, timeoutMs: number) {
    this.#pool = pool;
    this.timeoutMs = timeoutMs;
    this.commitTimeout = new GrowingTimeout(timeoutMs, { factorMax: COMMIT_FACTOR_MAX });
    if (pool.listeners?.('acquire').includes(ignoreErrorsOf) === true) return;
    pool.on?.('acquire', ignoreErrorsOf);
    pool.on?.('error', ignore);
  }

  /** The service has ended the pool, so no retry can succeed. */
  get isEnded(): boolean {
    return this.#pool.ending === true;
  }

  checkOut(): Promise<PostgresConnection> {
    const { promise, waiter, cancel } = this.#wait();
    this.#connect().then(
      (connection) => {
        const [oldest] = this.#waiters;
        if (oldest === undefined) return connection.release();
        this.#waiters.delete(oldest);
        oldest.resolve(connection);
      },
      (error: unknown) => {
        const [oldest = waiter] = this.#waiters;
        this.#waiters.delete(oldest);
        oldest.reject(error);
      },
    );
    return promise.finally(cancel);
  }

  /**
   * Runs one query on a separate connection: a new one if possible, because the pool's may all be busy or dead. Returns
   * `undefined` if the server is unreachable.
   */
  async probe(text: string): Promise<readonly unknown[] | undefined> {
    const connection = await this.#connectSeparately();
    if (connection === undefined) return undefined;
    const orElse = (): never => {
      throw new Error('the probe timed out');
    };
    try {
      return (await within(() => connection.query(text), { timeoutMs: this.timeoutMs, startTimer: startTimeout, orElse })).rows;
    } finally {
      connection.release(true);
    }
  }

  #wait(): { readonly promise: Promise<PostgresConnection>; readonly waiter: Waiter; readonly cancel: () => void } {
    const waiter: Waiter = { resolve: ignore, reject: ignore };
    const promise = new Promise<PostgresConnection>((resolve, reject) => Object.assign(waiter, { resolve, reject }));
    this.#waiters.add(waiter);
    const cancel = startTimeout(this.timeoutMs, () => {
      this.#waiters.delete(waiter);
      waiter.reject(
        new StoreTimeoutError(`no PostgreSQL connection within ${this.timeoutMs} ms: check the server and the size of the pool`),
      );
    });
    return { promise, waiter, cancel };
  }

  /** The timeout repeats, because the handshake of a queued call starts only when the pool has a free slot. */
  async #connect(): Promise<PostgresConnection> {
    const { connecting, abortHandshake } = startCheckout(this.#pool);
    const abort = (): void =>
      abortHandshake(new StoreTimeoutError(`no PostgreSQL connection within ${this.timeoutMs} ms: the handshake timed out`));
    const timer = setInterval(() => setImmediate(abort), this.timeoutMs).unref();
    return connecting.finally(() => clearInterval(timer));
  }

  async #connectSeparately(): Promise<Pick<PostgresConnection, 'query' | 'release'> | undefined> {
    const { Client, options } = this.#pool;
    if (Client === undefined || options === undefined) {
      const connection = await this.checkOut();
      ignoreErrorsOf(connection);
      return connection;
    }
    const client = new Client(withHandshakeTimeout(options, this.timeoutMs));
    client.on('error', ignore);
    try {
      await client.connect();
    } catch (error) {
      if (isTransientError(error) && !isServerError(error)) return undefined;
      throw error;
    }
    return { query: (text) => client.query(text), release: () => void client.end().catch(ignore) };
  }
}
