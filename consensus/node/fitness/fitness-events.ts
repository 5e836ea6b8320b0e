// Turns the verdicts on one replica into rare events: one for each new reason, and one when the replica stays fit.

import type { UnfitReason } from '../../vocabulary/fitness.ts';
import type { StorageWork } from './storage-watch.ts';

/** Loading is part of every start, and a failing disk comes and goes, so both must last this long to be reported. */
const SETTLED_MS = 5_000;

export type FitnessEvent =
  /** With `stalled-disk`, `operation` is the work that makes no progress. */
  | { readonly kind: 'unfit'; readonly partition: number; readonly reason: UnfitReason; readonly operation?: StorageWork }
  | { readonly kind: 'fit'; readonly partition: number };

export class FitnessEvents {
  /** How long the replica has been unfit without interruption. */
  unfitMs = 0;
  readonly #partition: number;
  readonly #observe: (event: FitnessEvent) => void;
  readonly #reported = new Set<UnfitReason>();
  #fitMs = 0;

  constructor(partition: number, observe: (event: FitnessEvent) => void) {
    this.#partition = partition;
    this.#observe = observe;
  }

  record(reason: UnfitReason | undefined, operation: StorageWork | undefined, elapsedMs: number): void {
    const partition = this.#partition;
    this.unfitMs = reason === undefined ? 0 : this.unfitMs + elapsedMs;
    this.#fitMs = reason === undefined ? this.#fitMs + elapsedMs : 0;
    if (this.#fitMs >= SETTLED_MS && this.#reported.size > 0) {
      this.#reported.clear();
      this.#observe({ kind: 'fit', partition });
    }
    const isRoutine = reason === 'loading' || reason === 'missing-keys';
    if (reason === undefined || this.#reported.has(reason) || (isRoutine && this.unfitMs < SETTLED_MS)) return;
    this.#reported.add(reason);
    this.#observe({ kind: 'unfit', partition, reason, ...(reason === 'stalled-disk' && operation !== undefined && { operation }) });
  }
}
