// Counts the scoped tails of a node, to limit their number and to pace them. They cannot share messages as the tails of
// readers do, so each wake-up costs a selection and a message of its own.
import { type ByteString, textOfBytes } from '#protocol';
import {
  CALLER_SCOPED_TAILS_MAX,
  SCOPED_TAIL_PAUSE_MS,
  SCOPED_TAIL_PAUSE_MS_MAX,
  SCOPED_TAILS_MAX,
  UNPACED_SCOPED_TAILS_MAX,
} from '../../consensus/vocabulary/limits.ts';
import { CallFailure } from './call-failure.ts';

export class ScopedTails {
  /** By the name of the caller. A caller without tails has no entry. */
  readonly #counts = new Map<ByteString, number>();
  #total = 0;

  /** The minimum time between two wake-ups of a scoped tail that has caught up. */
  get pauseMs(): number {
    return this.#total <= UNPACED_SCOPED_TAILS_MAX ? 0 : Math.min(this.#total * SCOPED_TAIL_PAUSE_MS, SCOPED_TAIL_PAUSE_MS_MAX);
  }

  /** Counts a tail until the returned function is called. Throws `CallFailure` with `OVERLOADED` beyond a limit. */
  admit(scope: ByteString): () => void {
    if ((this.#counts.get(scope) ?? 0) >= CALLER_SCOPED_TAILS_MAX) {
      const text = `the scoped caller '${textOfBytes(scope)}' has ${CALLER_SCOPED_TAILS_MAX} open tails on this node, which is the maximum`;
      throw new CallFailure('OVERLOADED', `${text}: close some, or use another node`);
    }
    if (this.#total >= SCOPED_TAILS_MAX)
      throw new CallFailure('OVERLOADED', `this node has ${SCOPED_TAILS_MAX} open scoped tails, which is the maximum: use another node`);
    this.#add(scope, 1);
    return () => this.#add(scope, -1);
  }

  #add(scope: ByteString, change: number): void {
    const count = (this.#counts.get(scope) ?? 0) + change;
    if (count === 0) this.#counts.delete(scope);
    else this.#counts.set(scope, count);
    this.#total += change;
  }
}
