// Shares a number of bytes among the requests of each caller. A request that does not fit waits, in order of arrival.

export interface Reservation {
  /** Resolves when the bytes are available, or when the reservation is released. */
  readonly granted: Promise<void>;
  /** Returns what exceeds `bytes` to the budget. */
  shrink(bytes: number): void;
  /** Also cancels a reservation that is still waiting. Idempotent. */
  release(): void;
}

interface Claim {
  bytes: number;
  readonly grant: () => void;
}

interface Share {
  usedBytes: number;
  readonly waiting: Set<Claim>;
}

export class MemoryBudget {
  readonly #bytesMax: number;
  readonly #shares = new Map<string | undefined, Share>();

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** The bytes that are granted, to all callers. */
  get usedBytes(): number {
    return [...this.#shares.values()].reduce((sum, { usedBytes }) => sum + usedBytes, 0);
  }

  /** A reservation that exceeds the whole budget is granted when the caller has no other. */
  reserve(caller: string | undefined, bytes: number): Reservation {
    const share = this.#shares.get(caller) ?? { usedBytes: 0, waiting: new Set() };
    this.#shares.set(caller, share);
    let claim: Claim;
    const granted = new Promise<void>((grant) => {
      claim = { bytes, grant };
      share.waiting.add(claim);
    });
    const shrink = (kept: number): void => {
      if (kept >= claim.bytes) return;
      if (!share.waiting.has(claim)) share.usedBytes -= claim.bytes - kept;
      else if (kept === 0 && share.waiting.delete(claim)) claim.grant();
      claim.bytes = kept;
      this.#grant(share);
      if (share.usedBytes === 0) this.#shares.delete(caller);
    };
    this.#grant(share);
    return { granted, shrink, release: () => shrink(0) };
  }

  #grant(share: Share): void {
    for (const claim of share.waiting) {
      if (share.usedBytes > 0 && share.usedBytes + claim.bytes > this.#bytesMax) return;
      share.waiting.delete(claim);
      share.usedBytes += claim.bytes;
      claim.grant();
    }
  }
}
