// A token bucket that limits background work to a share of the time. Work is charged after it has run, and later work
// waits until that time is earned. The owner reads the clock, and chooses the share.

export interface TimeBudgetLimits {
  /** Unused time is saved for this long. */
  readonly creditMs: number;
  /** Charges are forgiven beyond the time that this long earns. */
  readonly debtMsMax: number;
}

export class TimeBudget {
  readonly #limits: TimeBudgetLimits;
  /** The time at which work may resume. */
  #earnedAt = Number.NEGATIVE_INFINITY;

  constructor(limits: TimeBudgetLimits) {
    this.#limits = limits;
  }

  charge(costMs: number, { now, share }: { readonly now: number; readonly share: number }): void {
    const { creditMs, debtMsMax } = this.#limits;
    this.#earnedAt = Math.min(Math.max(this.#earnedAt, now - creditMs) + costMs / share, now + debtMsMax);
  }

  delayMs(now: number): number {
    return Math.max(0, this.#earnedAt - now);
  }
}
