// One write transaction in PostgreSQL, from after BEGIN to COMMIT. It ensures that the service's rows and the SDK's
// records commit together, that settings do not outlive a call, and that changes outside the space are reported.
import type { WriteOptions, WriteScope } from '../api/api-store.ts';
import { IsolationError } from '../api/isolation-error.ts';
import { stateOf } from './postgres-errors.ts';
import { ABORTED, Handle } from './postgres-handle.ts';
import type { Session } from './postgres-session.ts';
import { controlOf, statementsOf } from './sql-statements.ts';
import { WriteGuard } from './write-guard.ts';

/**
 * A second line of defence for statements whose text the guard cannot see. COMMIT executes a holdable cursor to its
 * end, and this one fails, so the server rolls back any COMMIT before the store has closed the cursor. Closing it also
 * proves that the transaction is still the one that the store began.
 */
export const DECLARE_COMMIT_GUARD =
  "DECLARE ledgerline CURSOR WITH HOLD FOR SELECT current_setting('ledgerline.only_the_store_may_commit')";

/** The settings at the start of a transaction. */
export interface Settings {
  /** `original` is the session's `search_path`. `path` is the same with the space prepended. */
  readonly original: string;
  readonly path: string;
  readonly role: string;
}

const TABLES = `pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
  WHERE relkind IN ('r', 'p', 'f', 'm') AND relpersistence <> 't' AND nspname NOT IN ($1, 'pg_catalog')`;
const TABLE_NAME = "format('%I.%I', nspname, relname)";
/** Every change to a table takes one of these locks, including changes by triggers, functions and updatable views. */
const CHANGED_TABLES = `SELECT ${TABLE_NAME} AS name, to_regclass(format('%I.%I', $1::name, relname))::text AS namesake FROM ${TABLES}
  AND pg_class.oid = ANY (ARRAY (SELECT relation FROM pg_locks WHERE pid = pg_backend_pid() AND mode IN ('RowExclusiveLock', 'AccessExclusiveLock')))
  ORDER BY 1`;
/** Oldest first, because a table usually references older ones. */
const UNLOGGED_TABLES = `SELECT oid::regclass::text AS name FROM pg_class
  WHERE relkind = 'r' AND relpersistence = 'u' AND relnamespace = quote_ident($1)::regnamespace ORDER BY oid`;
/** Statements that can change a setting or create an object. */
const SETTERS = ['set', 'reset', 'do', 'call'];
const CREATORS = ['create', 'do', 'call'];
const INVALID_TABLE_DEFINITION = '42P16';
/** SQLSTATE classes: invalid transaction state, invalid cursor name, access rule violation. */
const CAUSED_BY_SERVICE = /^(25|34|42)/;

export interface PostgresWriteOptions extends WriteOptions {
  readonly space: string;
  readonly settings: Settings;
  /** Tables outside the space that builds may share. */
  readonly sharedTables: readonly string[];
}

export class PostgresWrite implements WriteScope {
  readonly handle: Handle;
  readonly #session: Session;
  readonly #options: PostgresWriteOptions;
  readonly #guard: WriteGuard;
  #hasStatements = false;
  #mayHaveCreated = false;
  /** Whether a statement may have changed a setting: in this transaction, and since the last reset. */
  #hasSet = false;
  #needsReset = false;
  #hasChangedPath = false;

  constructor(session: Session, options: PostgresWriteOptions) {
    this.#session = session;
    this.#options = options;
    this.#guard = new WriteGuard(options);
    this.handle = new Handle(session, {
      admit: (text) => this.#admit(text),
      beforeRefusal: () => this.#guard.untilReported(),
      refuse: (error) => this.#guard.fail(error),
      isReadOnly: () => this.#hasSet,
      watchesSubmittables: true,
    });
  }

  get mayHaveCreated(): boolean {
    return this.#mayHaveCreated;
  }

  async call(run: () => unknown, { isSetup = false } = {}): Promise<void> {
    const before = isSetup ? await this.#tablesOutside() : [];
    await run();
    await this.endCall();
    if (!isSetup) return;
    this.#mayHaveCreated = true;
    await this.#makeTablesLogged();
    // In an empty space, DROP TABLE IF EXISTS finds the service's own table of that name.
    const remaining = new Set(await this.#tablesOutside());
    const dropped = before.filter((name) => !remaining.has(name));
    if (dropped.length === 0) return;
    const message = `\`clear\` tried to drop ${dropped.join(', ')}, outside the view's schema. Remove DROP TABLE: the schema starts empty`;
    throw this.#guard.fail(new IsolationError('external-table', message));
  }

  async externalTables(): Promise<readonly string[]> {
    if (!this.#hasStatements) return [];
    const { space, sharedTables } = this.#options;
    await this.#checkDeferred();
    await this.#resetSettings();
    const changed = await this.query<{ name: string; namesake: string | null }>(CHANGED_TABLES, [space]);
    const shadowing = this.#hasChangedPath ? changed.find(({ namesake }) => namesake !== null) : undefined;
    if (shadowing !== undefined) {
      const message = `the function changed search_path and wrote to ${shadowing.name} instead of the view's table of that name. Do not change search_path`;
      throw this.#guard.fail(new IsolationError('external-table', message));
    }
    return changed.map(({ name }) => name).filter((name) => !sharedTables.includes(name));
  }

  /** Runs one of the store's own statements. A failure is permanent if the service broke the transaction. */
  async query<Row>(text: string, values?: unknown[]): Promise<readonly Row[]> {
    this.#guard.check();
    try {
      return await this.#session.query<Row>(text, values);
    } catch (error) {
      throw this.#attributeError(error);
    }
  }

  async endCall(): Promise<void> {
    await this.handle.drain();
    this.#guard.endCall();
    const { abortedBy } = this.handle;
    if (abortedBy !== undefined) throw this.#swallowed(abortedBy);
    if (this.#needsReset) await this.#resetSettings();
  }

  async commit(): Promise<void> {
    const { original, role } = this.#options.settings;
    // A plain SET would stay on the pooled connection.
    if (this.#hasSet) await this.query("SELECT set_config('search_path', $1, false), set_config('role', $2, false)", [original, role]);
    this.#guard.commit();
    // Deferred constraints can fail here, unless `externalTables` has already checked them.
    await this.#session.commit('CLOSE ledgerline; COMMIT').catch((error: unknown) => {
      throw stateOf(error).startsWith('23') ? this.#asPermanent(error as Error) : this.#attributeError(error);
    });
  }

  /** Invalidates `db` after an error. Returns the root cause, which the service may have caught or replaced. */
  async abandon(thrown: unknown): Promise<unknown> {
    this.#guard.rollBack();
    await this.handle.drain();
    return this.#guard.failure ?? this.handle.causeOf(thrown);
  }

  #admit(text: string): void {
    this.#guard.check();
    this.#hasStatements = true;
    let maySet = /set_config/i.test(text);
    for (const statement of statementsOf(text, 'postgres')) {
      this.#guard.admit(controlOf(statement, 'postgres'));
      const [verb = ''] = statement.words;
      maySet ||= SETTERS.includes(verb);
      this.#mayHaveCreated ||= CREATORS.includes(verb);
    }
    this.#hasSet ||= maySet;
    this.#needsReset ||= maySet;
  }

  /** Deferred constraints and triggers are the service's code, so they run and fail as its statements do. */
  async #checkDeferred(): Promise<void> {
    const session = this.#session;
    await session
      .watch(() => session.connection.query('SET CONSTRAINTS ALL IMMEDIATE'))
      .catch((error: unknown) => {
        throw this.handle.classify(error);
      });
  }

  /** Resets the settings, so that the tables that a call sees do not depend on the other calls in its batch. */
  async #resetSettings(): Promise<void> {
    const { path, role } = this.#options.settings;
    const text = "SELECT current_setting('search_path') AS found, set_config('search_path', $1, true), set_config('role', $2, true)";
    const [row] = await this.query<{ found: string }>(text, [path, role]);
    this.#needsReset = false;
    this.#hasChangedPath ||= row?.found !== path;
    this.#hasSet ||= this.#hasChangedPath;
  }

  /** A crash or a failover would empty an unlogged table, and keep its checkpoint. */
  async #makeTablesLogged(): Promise<void> {
    let names = (await this.query<{ name: string }>(UNLOGGED_TABLES, [this.#options.space])).map(({ name }) => name);
    // A logged table cannot reference an unlogged one, so a table may have to wait for a later round.
    while (names.length > 0) {
      const failed = new Map<string, Error>();
      for (const name of names) {
        // This rewrites the table, which can take as long as filling it.
        const alter = () => this.#session.connection.query(`SAVEPOINT ledgerline; ALTER TABLE ${name} SET LOGGED; RELEASE ledgerline`);
        await this.#session.watch(alter).catch(async (error: Error) => {
          if (stateOf(error) !== INVALID_TABLE_DEFINITION) throw error;
          await this.query('ROLLBACK TO ledgerline');
          failed.set(name, error);
        });
      }
      if (failed.size === names.length) {
        const message = `a crash of PostgreSQL would empty the view's tables ${names.join(', ')}, which cannot be made logged. Remove UNLOGGED`;
        throw this.#guard.fail(new Error(message, { cause: failed.values().next().value }));
      }
      names = [...failed.keys()];
    }
  }

  async #tablesOutside(): Promise<readonly string[]> {
    const rows = await this.query<{ name: string }>(`SELECT ${TABLE_NAME} AS name FROM ${TABLES}`, [this.#options.space]);
    return rows.map(({ name }) => name);
  }

  #attributeError(error: unknown): unknown {
    const { abortedBy } = this.handle;
    if (stateOf(error) === ABORTED && abortedBy !== undefined) return this.#swallowed(abortedBy);
    return this.#hasStatements && CAUSED_BY_SERVICE.test(stateOf(error)) ? this.#asPermanent(error as Error) : error;
  }

  #asPermanent(error: Error): Error {
    return this.#session.origins.permanent(Object.assign(new Error(error.message), error));
  }

  #swallowed(cause: Error): Error {
    const message = `a failed statement aborted the transaction, and the function continued: ${cause.message}. Await it, and use a SAVEPOINT to recover`;
    return Object.assign(new Error(message, { cause }), { code: ABORTED });
  }
}
