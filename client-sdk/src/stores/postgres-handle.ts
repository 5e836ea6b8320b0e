// The `db` that the service's functions receive: a proxy for a `pg` client. It checks each statement before sending it,
// tracks the statements in flight, and classifies their failures.
import { EventEmitter, once } from 'node:events';
import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { IsolationError } from '../api/isolation-error.ts';
import { isServerError, isTransientError, stateOf } from './postgres-errors.ts';
import type { PostgresConnection } from './postgres-pool.ts';
import type { Session } from './postgres-session.ts';

export interface HandleRules {
  /** Throws if the statement must not be sent. */
  admit(text: string): void;
  /** Returns the text to send instead. Not called for a submittable. */
  rewrite?(text: string): string;
  /** Removes the results of the statements that `rewrite` added. */
  restoreResult?(result: unknown): unknown;
  /** Awaited before the promise of a disallowed statement rejects. */
  beforeRefusal?(): Promise<void>;
  /** Called when the function tries to release or close the connection. Returns the error to throw. */
  refuse(error: IsolationError): Error;
  /** Whether the store or the service made the transaction read-only, so that a retry would fail too. */
  isReadOnly(): boolean;
  /** Whether a silent cursor or stream counts as lost. A read may pause one indefinitely, but a write may not. */
  readonly watchesSubmittables?: boolean;
}

type Callback = (error: unknown, result?: unknown) => void;

/** A query configuration, or a submittable such as a cursor or a stream. */
interface QueryObject {
  readonly text?: unknown;
  readonly cursor?: { readonly text?: unknown };
  readonly callback?: unknown;
  readonly submit?: unknown;
}

const READ_ONLY = '25006';
export const ABORTED = '25P02';

export class Handle {
  readonly db: PostgresConnection;
  readonly #session: Session;
  readonly #rules: HandleRules;
  readonly #pending = new Set<Promise<unknown>>();
  #abortedBy: Error | undefined;
  /** A client-side driver error. The server has not aborted the transaction, but it must not commit. */
  #driverFailure: Error | undefined;
  #isDraining = false;
  #idle: Promise<void> | undefined;

  constructor(session: Session, rules: HandleRules) {
    this.#session = session;
    this.#rules = rules;
    const query = (...args: unknown[]): unknown => this.#query(args);
    const close = (): never => {
      throw rules.refuse(new IsolationError('transaction-control', 'the function tried to release or close `db`. The store does that'));
    };
    this.db = new Proxy(session.connection, {
      get: (connection, key) => {
        if (key === 'query') return query;
        if (key === 'release' || key === 'end') return close;
        const value: unknown = Reflect.get(connection, key);
        return typeof value === 'function' && key !== 'constructor' ? value.bind(connection) : value;
      },
    });
  }

  /** The failure that aborted the transaction, unless the service has recovered with ROLLBACK TO SAVEPOINT. */
  get abortedBy(): Error | undefined {
    return this.#driverFailure ?? this.#abortedBy;
  }

  /** Waits for statements that the function did not await, and for those that their continuations start. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    while (this.#pending.size > 0) {
      await Promise.all(this.#pending);
      await setImmediate();
    }
    this.#isDraining = false;
  }

  /** Records a statement's error as transient or permanent. For statements that depend on the service's code. */
  classify(error: unknown): unknown {
    const { origins } = this.#session;
    const isTransient = isTransientError(error) && !(stateOf(error) === READ_ONLY && this.#rules.isReadOnly());
    return isTransient ? origins.transient(error) : origins.permanent(error);
  }

  /** Returns the real cause of `thrown`: the service may have caught a transient failure and replaced it. */
  causeOf(thrown: unknown): unknown {
    if (this.#session.origins.isTransient(this.abortedBy)) return this.abortedBy;
    // Cursors and streams report their failures to the service directly.
    const failure = [thrown, (thrown as Error | undefined)?.cause].find(isServerError);
    if (failure !== undefined) this.classify(failure);
    return thrown;
  }

  /** Accepts every calling convention of `pg`: promise, callback and submittable. */
  #query(args: unknown[]): unknown {
    const config = (typeof args[0] === 'string' ? { text: args[0] } : (args[0] ?? {})) as QueryObject;
    const text = String(config.text ?? config.cursor?.text ?? '');
    if (typeof config.submit === 'function') {
      this.#rules.admit(text);
      // The server executes a COPY FROM until its stream ends, so a lost backend is detected as for any statement.
      if (config instanceof Writable) this.#session.watch(() => finished(config)).catch(() => {});
      else if (this.#rules.watchesSubmittables) this.#watchUntilIdle();
      return this.#send(args);
    }
    const callback = [...args, config.callback].find((arg) => typeof arg === 'function') as Callback | undefined;
    const plain = args.filter((arg) => typeof arg !== 'function');
    if (config.callback !== undefined) plain[0] = Object.create(config, { callback: { value: undefined, writable: true } });
    const rewritten = this.#rules.rewrite?.(text) ?? text;
    // A name would keep the rewritten text prepared on the connection, which the service also uses.
    if (rewritten !== text) plain[0] = { ...config, text: rewritten, name: undefined, callback: undefined };
    const result = this.#run(text, plain);
    // This also marks the promise as handled: the failure of a statement that nothing awaits fails the transaction.
    const done = (): void => void this.#pending.delete(settled);
    const settled: Promise<void> = result.then(done, done);
    this.#pending.add(settled);
    if (callback === undefined) return result;
    result.then((value) => callback(null, value), callback);
    return undefined;
  }

  /** Submittables have no common event for their end, but a `pg` client emits `drain` when it has no query left. */
  #watchUntilIdle(): void {
    const { connection } = this.#session;
    if (this.#idle !== undefined || !(connection instanceof EventEmitter && 'readyForQuery' in connection)) return;
    const done = (): void => {
      this.#idle = undefined;
    };
    this.#idle = this.#session.watch(() => once(connection, 'drain')).then(done, done);
  }

  async #run(text: string, args: unknown[]): Promise<unknown> {
    try {
      this.#rules.admit(text);
    } catch (error) {
      await this.#rules.beforeRefusal?.();
      throw error;
    }
    try {
      const result = await this.#session.watch(() => this.#send(args));
      this.#abortedBy = undefined;
      return this.#rules.restoreResult?.(result) ?? result;
    } catch (error) {
      if (isServerError(error) && stateOf(error) !== ABORTED) this.#abortedBy = error;
      // After the driver's timeout the outcome is unknown. While draining, the function cannot have seen the failure.
      if (!isServerError(error) && (this.#isDraining || isTransientError(error))) this.#driverFailure ??= error as Error;
      throw this.classify(error);
    }
  }

  #send(args: unknown[]): Promise<unknown> {
    const { connection } = this.#session;
    return Reflect.apply(connection.query, connection, args);
  }
}
