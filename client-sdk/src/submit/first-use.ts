// Acknowledges only the first call under a suspicious key, such as `fee:null` (input/suspicious-keys.ts). A later call
// may be a retry, or another request with the same content, and only the caller can tell. Acknowledging it as a
// duplicate could skip a payment, so it fails with KEY_REUSED. The call's own resends remain duplicates.
import type { KeyInput, SubmitReceipt } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { shown } from '../input/arguments.ts';

/** Bounds the memory. An offset matters only to the calls that started before the client learned of it. */
const OFFSETS_MAX = 40_000;
const HINT =
  'this key has paid, in the transaction at `offset`. If this call repeats that request, it is done: do not send it again under any key. If it is another request, build its key from values that are always present';

/** The offsets of one partition at which this client has acknowledged a suspicious key. */
export class AcknowledgedOffsets {
  readonly #offsets = new Set<number>();

  /** Returns false if another call has the offset. */
  maybeClaim(offset: number): boolean {
    if (this.#offsets.has(offset)) return false;
    this.#offsets.add(offset);
    if (this.#offsets.size > OFFSETS_MAX) this.#offsets.delete(this.#offsets.values().next().value as number);
    return true;
  }
}

/** One call under a suspicious key, with all its attempts and, for `transact`, all its runs. */
export class FirstUse {
  readonly #acknowledged: AcknowledgedOffsets;
  readonly #committedAtStart: number;
  #hasAttemptInDoubt = false;

  /** `committedAtStart` is the highest offset that the client knew to be committed when the call started. */
  constructor(acknowledged: AcknowledgedOffsets, committedAtStart: number) {
    this.#acknowledged = acknowledged;
    this.#committedAtStart = committedAtStart;
  }

  /** An attempt of this call may have committed, although no response reported that. */
  noteAttemptInDoubt(): void {
    this.#hasAttemptInDoubt = true;
  }

  /** Call this once the transaction at `offset` matches the request. Returns the error if another call made it. */
  maybeReuseError(key: KeyInput, { offset, duplicate }: Pick<SubmitReceipt, 'offset' | 'duplicate'>): LedgerlineError | undefined {
    const mayBeOwn = !duplicate || (this.#hasAttemptInDoubt && offset > this.#committedAtStart);
    // A new commit is always the call's own, even at an offset that `acknowledge: received` has assigned before.
    if (mayBeOwn && (this.#acknowledged.maybeClaim(offset) || !duplicate)) return undefined;
    const message = `the idempotency key ${shown(String(key))} was used at offset ${offset}, and may have been built from an absent value, so this may be another request`;
    return new LedgerlineError('KEY_REUSED', message, { key, offset, duplicate: true, hint: HINT });
  }
}
