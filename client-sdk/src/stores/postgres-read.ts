// One read transaction in PostgreSQL, from after BEGIN to ROLLBACK. It keeps the service's statements in the snapshot
// and on the search path of the view: a transaction that the service begins becomes a savepoint.
import { IsolationError } from '../api/isolation-error.ts';
import { catchRejection } from '../input/thenables.ts';
import { stateOf } from './postgres-errors.ts';
import { ABORTED, Handle } from './postgres-handle.ts';
import type { Session } from './postgres-session.ts';
import { controlOf, replaceBoundaries, statementsOf } from './sql-statements.ts';
import { lateStatementError, lostSnapshotError } from './write-guard.ts';

/** The store also creates this savepoint, after it has taken the snapshot and set the search path. */
export const READ_SAVEPOINT = 'SAVEPOINT ledgerline_read';
/** A read has nothing to commit, and the rollback ends the effect of SET LOCAL, as COMMIT would. */
const NESTED = { begin: READ_SAVEPOINT, end: `ROLLBACK TO ${READ_SAVEPOINT}` };
/** SQLSTATEs: no active transaction, no such savepoint. */
const ENDED = ['25P01', '3B001'];
const MAY_CHANGE_PATH = /search_path|set_config|\bset\s+(\w+\s+)?schema\b|\breset\s+all\b/i;
const CHECK_COLUMN = 'ledgerline_shadowing_table';
/** The tables that the transaction has read, and that hide a table of the space on the current search path. */
const SHADOWING_TABLES = `SELECT format('%s.%I', relnamespace::regnamespace, relname) AS ${CHECK_COLUMN} FROM pg_class
  WHERE oid IN (SELECT relation FROM pg_locks WHERE pid = pg_backend_pid()) AND relkind <> 'i'
    AND pg_table_is_visible(oid) AND relname IN (SELECT own.relname FROM pg_class AS own
      WHERE own.relnamespace = quote_ident($1)::regnamespace AND own.oid <> pg_class.oid)`;

/** The result of one statement. A row is an object or, with `rowMode`, an array. */
interface StatementResult {
  readonly fields?: readonly { readonly name: string }[];
  readonly rows: readonly object[];
}

/** Whether the text may restore the search path or release locks, after which SHADOWING_TABLES finds nothing. */
function mayRestorePath(text: string): boolean {
  return MAY_CHANGE_PATH.test(text) || statementsOf(text, 'postgres').some((one) => controlOf(one, 'postgres') !== undefined);
}

export class PostgresRead {
  readonly handle: Handle;
  readonly #session: Session;
  readonly #space: string;
  readonly #pathChecks: Promise<void>[] = [];
  #isOpen = true;
  #mayHaveChangedPath = false;
  #shadowingRow: object | undefined;

  constructor(session: Session, space: string) {
    this.#session = session;
    this.#space = space;
    this.handle = new Handle(session, {
      admit: (text) => {
        if (!this.#isOpen) throw lateStatementError();
        if (this.#mayHaveChangedPath && mayRestorePath(text)) this.#startPathCheck();
        this.#mayHaveChangedPath ||= MAY_CHANGE_PATH.test(text);
      },
      rewrite: (text) => replaceBoundaries(this.#addPathChecks(text), 'postgres', NESTED),
      restoreResult: (result) => (Array.isArray(result) ? this.#takePathChecks(result) : result),
      refuse: (error) => error,
      isReadOnly: () => true,
    });
  }

  /** Rejects all further statements of the service. */
  closeHandle(): void {
    this.#isOpen = false;
  }

  /** Ends the transaction. Rejects with IsolationError if the function may have read other rows than the view's. */
  async end(): Promise<void> {
    if (this.#mayHaveChangedPath) this.#startPathCheck();
    await Promise.all(this.#pathChecks);
    if (this.#shadowingRow !== undefined) {
      const [table] = Object.values(this.#shadowingRow);
      const message = `the function changed search_path and read ${table} instead of the view's table of that name. Do not change search_path`;
      throw new IsolationError('external-table', message);
    }
    // The savepoint is gone if a statement that could not be rewritten, such as a submittable, ended the transaction.
    await this.#session.query(`${NESTED.end}; ROLLBACK`).catch((error: unknown) => {
      throw ENDED.includes(stateOf(error)) ? lostSnapshotError() : error;
    });
  }

  /** No query can run between the statements of one text, so their checks become part of it. */
  #addPathChecks(text: string): string {
    if (!this.#mayHaveChangedPath && !MAY_CHANGE_PATH.test(text)) return text;
    const statements = statementsOf(text, 'postgres').map((one) => one.text);
    if (statements.length < 2) return text;
    const check = SHADOWING_TABLES.replace('$1', `'${this.#space}'`);
    return statements.map((one, at) => (at > 0 && mayRestorePath(one) ? `${check};${one}` : one)).join('');
  }

  /** Records the results of the added checks, and returns those of the service's statements. */
  #takePathChecks(results: readonly StatementResult[]): StatementResult[] {
    const checks = results.filter(({ fields }) => fields?.[0]?.name === CHECK_COLUMN);
    for (const { rows } of checks) this.#shadowingRow ??= rows[0];
    return results.filter((result) => !checks.includes(result));
  }

  /** The connection runs the check before the next statement. `end` reports its failure. */
  #startPathCheck(): void {
    const check = this.#checkPath();
    catchRejection(check);
    this.#pathChecks.push(check);
  }

  async #checkPath(): Promise<void> {
    const [row] = await this.#session.query<Record<string, string>>(SHADOWING_TABLES, [this.#space]).catch((error: unknown) => {
      if (stateOf(error) === ABORTED) return [];
      throw error;
    });
    this.#shadowingRow ??= row;
  }
}
