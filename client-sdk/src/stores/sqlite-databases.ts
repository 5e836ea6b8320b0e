// The databases of the SQLite store, in files or in memory, and their connection pools.
// sqlite.ts runs the transactions, and serializes the writes to each space.
import { closeSync, existsSync, openSync, readdirSync } from 'node:fs';
import { join, parse } from 'node:path';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { foreignSpaceError, isBuildName } from '../api/foreign-space.ts';
import { isSpace } from './space-name.ts';
import { isBusy } from './sqlite-library.ts';
import type { Session } from './sqlite-session.ts';

/** The table of the records. Its presence marks a database as a space. */
export const RECORDS = 'ledgerline_records';
/** The number of idle connections that stay open. A view uses two spaces, each with a writer. */
const IDLE_MAX = 16;
/** How long to wait for a lock before the call fails with a transient error. */
const LOCKED_MS = 10_000;
/** The delay between attempts to acquire a lock. Most locks are held for one fsync. */
const LOCK_PAUSE_MS = 2;

export interface Use {
  readonly space: string;
  readonly isWriter: boolean;
}

export type Connect = (source: string | Uint8Array) => Session;

export interface Databases {
  /** The spaces that may exist, sorted. A dropped space may still be listed. */
  names(): readonly string[];
  has(space: string): boolean;
  take(use: Use, connect: Connect): Promise<Session>;
  /** After a failure the connection may be inside a transaction. */
  release(use: Use, session: Session, outcome: { readonly hasFailed: boolean }): void;
  close(): void;
}

/** Retries `run` while another connection holds a lock. SQLite's own busy handler would block the event loop. */
export async function retryWhileBusy<T>(run: () => T): Promise<T> {
  const startedAt = performance.now();
  for (;;) {
    try {
      return run();
    } catch (error) {
      if (!isBusy(error) || performance.now() - startedAt > LOCKED_MS) throw error;
    }
    await setTimeout(LOCK_PAUSE_MS * (1 + Math.random()));
  }
}

/** Throws if the database has the name of a build, but the contents of something else. */
export function checkNotForeign({ own }: Session, space: string): void {
  if (!isBuildName(space)) return;
  const text = `SELECT max(name = '${RECORDS}') AS found FROM main.sqlite_schema WHERE name NOT GLOB 'sqlite_*'`;
  try {
    // The result is null for an empty database.
    if (Number((own.prepare(text).get() as { found: unknown }).found ?? 1) === 1) return;
  } catch (error) {
    if ((error as Error).message !== 'file is not a database') throw error;
  }
  throw foreignSpaceError(`the file of the space ${space} was not created by Ledgerline`);
}

/** One file for each space. WAL gives readers a snapshot, and `synchronous = FULL` makes commits durable. */
export class FileDatabases implements Databases {
  readonly #file: string;
  /** If set, this space is in `file` itself. */
  readonly #onlySpace: string | undefined;
  /** Least recently used first. */
  readonly #idle: (Use & { readonly session: Session })[] = [];
  #idleMax = IDLE_MAX;

  constructor(file: string, onlySpace?: string) {
    this.#file = file;
    this.#onlySpace = onlySpace;
  }

  names(): readonly string[] {
    if (this.#onlySpace !== undefined) return [this.#onlySpace];
    const { dir, name, ext } = parse(this.#file);
    return readdirSync(dir === '' ? '.' : dir)
      .sort()
      .filter((file) => file.startsWith(`${name}.`) && file.endsWith(ext))
      .map((file) => file.slice(name.length + 1, file.length - ext.length))
      .filter(isSpace);
  }

  has(space: string): boolean {
    return existsSync(this.#fileOf(space));
  }

  async take({ space, isWriter }: Use, connect: Connect): Promise<Session> {
    const at = this.#idle.findLastIndex((idle) => idle.space === space && idle.isWriter === isWriter);
    const [idle] = at === -1 ? [] : this.#idle.splice(at, 1);
    if (idle !== undefined) return idle.session;
    maybeCreatePrivate(this.#fileOf(space));
    const session = connect(this.#fileOf(space));
    try {
      session.own.exec('PRAGMA busy_timeout = 0');
      // Setting the journal mode would change a foreign file.
      await retryWhileBusy(() => checkNotForeign(session, space));
      await retryWhileBusy(() => session.own.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL'));
      if (!isWriter) session.own.exec('PRAGMA query_only = ON');
      return session;
    } catch (error) {
      session.db.close();
      throw error;
    }
  }

  release(use: Use, session: Session, { hasFailed }: { readonly hasFailed: boolean }): void {
    // Closing rolls back the transaction.
    if (hasFailed) closeQuietly(session);
    else this.#idle.push({ ...use, session });
    for (const idle of this.#idle.splice(0, this.#idle.length - this.#idleMax)) closeQuietly(idle.session);
  }

  close(): void {
    this.#idleMax = 0;
    for (const { session } of this.#idle.splice(0)) closeQuietly(session);
  }

  #fileOf(space: string): string {
    if (space === this.#onlySpace) return this.#file;
    const { dir, name, ext } = parse(this.#file);
    return join(dir, `${name}.${space}${ext}`);
  }
}

/**
 * Creates an empty database that only its owner can read. SQLite gives the same mode to its `-wal` and `-shm` files. An
 * existing file is not opened, because closing it would release the locks of this process.
 */
function maybeCreatePrivate(file: string): void {
  try {
    closeSync(openSync(file, 'wx', 0o600));
  } catch {
    // The file exists, or SQLite reports why it cannot be created.
  }
}

/** The service may have closed the connection, or left an iterator open. */
function closeQuietly(session: Session): void {
  session.endIterators();
  try {
    session.db.close();
  } catch {
    // `node:sqlite` throws if the connection is already closed.
  }
}

/**
 * One in-memory database for each space. It has a single connection, which readers share between writes. If a write
 * starts during reads, it runs on a copy, or waits for them if the library cannot copy a database. After a
 * rollback, the next write also uses a copy, so that late statements of the failed call cannot join its transaction.
 */
export class MemoryDatabases implements Databases {
  readonly #current = new Map<string, Session>();
  /** The reference count of each connection that is in use. */
  readonly #users = new Map<Session, number>();
  readonly #writing = new Set<string>();

  names(): readonly string[] {
    return [...this.#current.keys()].sort();
  }

  has(space: string): boolean {
    return this.#current.has(space);
  }

  async take({ space, isWriter }: Use, connect: Connect): Promise<Session> {
    while (this.#writing.has(space)) await setTimeout(LOCK_PAUSE_MS);
    let session = this.#current.get(space) ?? connect(':memory:');
    while (isWriter && this.#users.has(session)) {
      // Most reads are synchronous, so delaying new ones for one event-loop iteration usually avoids the copy.
      this.#writing.add(space);
      await setImmediate();
      this.#writing.delete(space);
      if (!this.#users.has(session)) break;
      // New readers may enter during the pause, because a current reader may be waiting for one of them.
      if (session.db.serialize === undefined) await setTimeout(LOCK_PAUSE_MS);
      else session = connect(session.db.serialize());
    }
    if (isWriter && session.hasAbandonedWrite && session.db.serialize !== undefined) {
      const abandoned = session;
      session = connect(session.db.serialize());
      closeQuietly(abandoned);
    }
    if (!this.#users.has(session)) session.own.exec(`PRAGMA query_only = ${isWriter ? 'OFF' : 'ON'}`);
    this.#current.set(space, session);
    this.#users.set(session, (this.#users.get(session) ?? 0) + 1);
    if (isWriter) this.#writing.add(space);
    return session;
  }

  release({ space, isWriter }: Use, session: Session, { hasFailed }: { readonly hasFailed: boolean }): void {
    if (isWriter) this.#writing.delete(space);
    const users = (this.#users.get(session) ?? 1) - 1;
    if (users > 0) return void this.#users.set(session, users);
    this.#users.delete(session);
    if (this.#current.get(space) !== session) closeQuietly(session);
    else if (hasFailed) session.rollBack();
  }

  close(): void {
    for (const session of this.#current.values()) if (!this.#users.has(session)) closeQuietly(session);
    this.#current.clear();
  }
}
