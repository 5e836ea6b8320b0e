// Shares a number of bytes among the requests of each caller. A request that does not fit waits, in order of arrival.

export interface Reservation {
  /** Resolves when the bytes are available, or when the reservation is released. */
  readonly granted: Promise<void>;
  isWaiting(): boolean;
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
  readonly #totalBytesMax: number;
  #usedBytes = 0;
  readonly #shares = new Map<string | undefined, Share>();

  /** Beyond `totalBytesMax` for all callers, each still gets one reservation, so that none waits for another. */
  constructor(bytesMax: number, { totalBytesMax = Number.POSITIVE_INFINITY } = {}) {
    this.#totalBytesMax = totalBytesMax;
    this.#bytesMax = bytesMax;
  }

  /** The bytes that are granted, to all callers. */
  get usedBytes(): number {
    return this.#usedBytes;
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
      if (!share.waiting.has(claim)) this.#count(share, kept - claim.bytes);
      else if (kept === 0 && share.waiting.delete(claim)) claim.grant();
      claim.bytes = kept;
      this.#grant(share);
      if (share.usedBytes === 0) this.#shares.delete(caller);
    };
    this.#grant(share);
    return { granted, isWaiting: () => share.waiting.has(claim), shrink, release: () => shrink(0) };
  }

  #count(share: Share, bytes: number): void {
    share.usedBytes += bytes;
    this.#usedBytes += bytes;
  }

  #grant(share: Share): void {
    for (const claim of share.waiting) {
      const freeBytes = Math.min(this.#bytesMax - share.usedBytes, this.#totalBytesMax - this.#usedBytes);
      if (share.usedBytes > 0 && claim.bytes > freeBytes) return;
      share.waiting.delete(claim);
      this.#count(share, claim.bytes);
      claim.grant();
    }
  }
}
