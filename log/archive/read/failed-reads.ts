// Remembers the reads of the archive that failed, and repeats them until they succeed, so that a node reports a failure
// for as long as it lasts. The archiver schedules the checks, and reports their results.
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { hasCode } from '../../format/errors.ts';
import { ArchiveError } from '../archive-types.ts';

/** Further failures are not remembered, because only one is reported at a time. */
const READS_MAX = 16;
/** The delay of the first repetition. It outlasts the cached failure. */
const REPEAT_DELAY_MS = 1_500;

export interface FailedRead {
  /** `undefined` once the failure has been reported. */
  readonly error: unknown;
  /** Resolves if the read succeeds, or if its data is no longer part of the history. */
  repeat(): Promise<unknown>;
}

export interface ReadCheck {
  /** Returns true if the caller takes over this lasting failure. */
  maybeHandle?(error: unknown): boolean;
  /** Receives a failure of the store that has already ended. */
  onTransient(error: ArchiveError): void;
}

export class FailedReads {
  readonly #now: () => number;
  /** By error message, oldest first. */
  readonly #reads = new Map<string, FailedRead & { readonly dueAt: number }>();

  constructor(now: () => number) {
    this.#now = now;
  }

  get isDue(): boolean {
    const [oldest] = this.#reads.values();
    return oldest !== undefined && oldest.dueAt <= this.#now();
  }

  add(read: FailedRead): void {
    const key = messageOf(read.error);
    if (this.#reads.size < READS_MAX && !this.#reads.has(key)) this.#reads.set(key, { ...read, dueAt: this.#now() + REPEAT_DELAY_MS });
  }

  /** Repeats the reads that are due. Rejects with `UNRESTORABLE` at the first that still fails. */
  async check({ maybeHandle, onTransient }: ReadCheck): Promise<void> {
    for (const [key, read] of this.#reads) {
      if (read.dueAt > this.#now()) return;
      try {
        await read.repeat();
        if (hasCode(read.error, 'STORE')) onTransient(readFailure('STORE', read.error));
      } catch (error) {
        // `GAP` means that the read precedes the start of the archive.
        if (!hasCode(error, 'GAP') && maybeHandle?.(error) !== true) {
          this.#reads.set(key, { ...read, error: undefined });
          throw readFailure('UNRESTORABLE', error);
        }
      }
      this.#reads.delete(key);
    }
  }
}

function readFailure(code: 'STORE' | 'UNRESTORABLE', cause: unknown): ArchiveError {
  const next = cause instanceof ArchiveError ? cause.next : 'Check the store.';
  return new ArchiveError(code, { what: `a read of archived history failed: ${messageOf(cause)}`, next, cause });
}
