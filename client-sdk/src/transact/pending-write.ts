// A transaction that a transaction function has submitted. Later functions of the same client may read its values
// before it commits, and then declare it as their predecessor (docs/internals/accounts.md).

/**
 * `accepted`: acknowledged under `acknowledge: received`, and not committed yet. `failed`: it did not write its values,
 * or is not expected to. The status only guides the client; the leader decides what commits.
 */
type Status = 'pending' | 'accepted' | 'committed' | 'failed';

/**
 * The timeout after which dependent runs treat a write without a result as failed. It prevents a deadlock in tests,
 * where the write may be waiting for one of those runs.
 */
const STALLED_MS = 2_000;

export class PendingWrite {
  /** The pipelining id, or `undefined` if the cluster does not support pipelining. */
  readonly id: string | undefined;
  /** By key. A deleted key maps to `undefined`. */
  readonly values: ReadonlyMap<string, Uint8Array | undefined>;
  readonly submittedAt = performance.now();
  status: Status = 'pending';
  #successors: PendingWrite[] = [];
  #listeners: (() => void)[] = [];
  #stallTimer: NodeJS.Timeout | undefined;

  constructor(id: string | undefined, values: PendingWrite['values']) {
    this.id = id;
    this.values = values;
  }

  /** Whether later runs may read its values, which are newer than those that a node returns. */
  get isReadable(): boolean {
    return this.id !== undefined && (this.status === 'pending' || this.status === 'accepted');
  }

  /** `successor` has read one of the values, so it fails if this write does. */
  addSuccessor(successor: PendingWrite): void {
    if (this.status !== 'pending') return;
    this.#successors.push(successor);
    this.#watch();
  }

  /** Calls `listener` as soon as the status is not `pending`. */
  onSettled(listener: () => void): void {
    if (this.status === 'pending') this.#listeners.push(listener);
    else listener();
    this.#watch();
  }

  /** Lets other runs proceed as if a write without a result had failed. If it commits after all, they conflict. */
  abandon(): void {
    if (this.status === 'pending') this.settle('failed');
  }

  #watch(): void {
    if (this.status === 'pending') this.#stallTimer ??= setTimeout(() => this.abandon(), STALLED_MS).unref();
  }

  settle(status: Exclude<Status, 'pending'>): void {
    const writes: PendingWrite[] = [this];
    for (const write of writes) {
      write.status = status;
      clearTimeout(write.#stallTimer);
      if (status === 'failed') for (const successor of write.#successors) writes.push(successor);
      write.#successors = [];
      for (const listener of write.#listeners.splice(0)) listener();
    }
  }
}
