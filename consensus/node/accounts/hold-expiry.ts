// Expires holds on the leader: watches the earliest expiry time, and creates one transaction for each hold that is due.
// They are admitted like any other transaction, in rounds of bounded size. At most one round is pending at a time.
import { expiryRequest } from '../../accounts/logged.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type { Cancel } from '../../ports/timers.ts';
import { ID_BYTES } from '../../vocabulary/batch.ts';
import { EXPIRY_CHECK_MS, EXPIRY_ROUND_HOLDS } from '../../vocabulary/limits.ts';
import type { Submission } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { ReplicaCore } from '../core/replica-core.ts';
import type { Pause } from '../state/pause.ts';

const CREATION_OFFSET_BYTES = 7;

export class HoldExpiry {
  readonly #context: PartitionContext;
  readonly #core: ReplicaCore;
  readonly #ledger: Ledger;
  readonly #pause: Pause;
  readonly #onDue: () => void;
  #timer: Cancel | undefined;
  /** The last offset of the pending round. */
  #roundEnd = 0;
  #keyCounter = 0;

  constructor(
    context: PartitionContext,
    parts: { readonly core: ReplicaCore; readonly ledger: Ledger; readonly pause: Pause; readonly onDue: () => void },
  ) {
    this.#context = context;
    this.#core = parts.core;
    this.#ledger = parts.ledger;
    this.#pause = parts.pause;
    this.#onDue = parts.onDue;
  }

  /** Whether this node leads an unpaused partition, a hold has an expiry time, and no round is pending. */
  get isWatching(): boolean {
    if (this.#pause.state !== 'resumed') return false;
    const { accounts, appliedOffset } = this.#ledger;
    return this.#core.leadership !== 'none' && accounts.holds.nextExpiry !== undefined && appliedOffset >= this.#roundEnd;
  }

  /** Call after applying. Cluster time can jump, so the expiry time is polled rather than awaited with one timer. */
  watch(): void {
    if (!this.isWatching) return;
    const remainingMs = (this.#ledger.accounts.holds.nextExpiry as number) - this.#core.nextTimestamp();
    if (remainingMs <= 0) this.#onDue();
    this.#timer ??= this.#context.timers.after(remainingMs > 0 ? Math.min(remainingMs, EXPIRY_CHECK_MS) : EXPIRY_CHECK_MS, () => {
      this.#timer = undefined;
      this.#core.guard(() => this.watch());
    });
  }

  /** Yields the expiry transactions of the next round. Each must be admitted immediately with this timestamp. */
  *takeDue(timestamp: number): Generator<Submission, void> {
    for (const hold of this.#ledger.dueHolds(timestamp, EXPIRY_ROUND_HOLDS)) {
      this.#roundEnd = this.#ledger.lastOffset + 1;
      yield expiryRequest(hold, this.#nextKey());
    }
  }

  /** Called when leadership is lost or the partition closes. */
  stop(): void {
    this.#timer?.();
    this.#timer = undefined;
    this.#roundEnd = 0;
  }

  /** Returns an unused generated key. It uses the node's seed and a counter instead of random bytes. */
  #nextKey(): { readonly kind: 'generated'; readonly id: Uint8Array; readonly creationOffset: number } {
    const creationOffset = this.#ledger.appliedOffset;
    for (;;) {
      const id = new Uint8Array(ID_BYTES);
      const view = new DataView(id.buffer);
      view.setBigUint64(0, BigInt(creationOffset) << 8n);
      view.setUint32(CREATION_OFFSET_BYTES + 1, this.#context.seed);
      view.setUint32(CREATION_OFFSET_BYTES + 5, Math.imul(++this.#keyCounter, 0x9e3779b1));
      const key = { kind: 'generated', id, creationOffset } as const;
      if (this.#ledger.isUnused(key)) return key;
    }
  }
}
