// Decides when a lease holder yields because its database does not respond to its work. Renewals alone do not show
// that: they are small, so they still succeed on a path that loses large packets.
import { isResponseTimeout } from '../stores/postgres-errors.ts';

/** The count restarts after this long without a timeout. */
const QUIET_MS = 300_000;

export class StoreTimeouts {
  /** Set by `withLease` for each lease. */
  onExceeded: ((cause: unknown) => void) | undefined;
  #count = 0;
  #lastAt = 0;

  /**
   * Takes each failure of the work. The first timeout is only retried, on a new connection. The holder yields after
   * 2, 4, 8 and more, so that the lease moves less and less often if all instances are affected.
   */
  note(cause: unknown, now = performance.now()): void {
    if (!isResponseTimeout(cause)) return;
    this.#count = now - this.#lastAt > QUIET_MS ? 1 : this.#count + 1;
    this.#lastAt = now;
    if (this.#count > 1 && Number.isInteger(Math.log2(this.#count))) this.onExceeded?.(cause);
  }
}
