// Detects a NATS stream that has lost acknowledged messages, or was created again. It outlives the connections.

export interface HistoryOptions {
  /** Whether the stream has acknowledged events to any instance, and the checkpoints rely on them. */
  readonly isContinued: () => Promise<boolean>;
  /** Called for each loss, with the first lost sequence. An empty stream is reported once under each lease. */
  readonly onTruncated: (sequence: number) => void;
}

export class StreamHistory {
  readonly #options: HistoryOptions;
  #lastSequence = 0;
  /** Set while the stream is reported as empty. After that lease, another instance may have filled the stream. */
  #leaseOfReport: AbortSignal | undefined;

  constructor(options: HistoryOptions) {
    this.#options = options;
  }

  stored(sequence: number): void {
    // A frozen instance can deliver its first message to a stream that has since been filled and lost again.
    const isLateFirst = sequence === 1 && this.#leaseOfReport?.aborted === true;
    if (sequence <= this.#lastSequence || isLateFirst) this.#options.onTruncated(sequence);
    this.#lastSequence = sequence;
    this.#leaseOfReport = undefined;
  }

  /** Takes the stream's last sequence before a write, because the acknowledgement that shows a loss may not arrive. */
  async found(sequence: number, lease: AbortSignal, readAgain: () => Promise<number>): Promise<void> {
    if (sequence > 0) this.#leaseOfReport = undefined;
    if (sequence > 0 || this.#leaseOfReport?.aborted === false) return;
    const hadMessages = this.#lastSequence > 0 || (await this.#options.isContinued());
    // The response may be stale, or a successor may have stored the first events since.
    if (!hadMessages || (await readAgain()) > 0) return;
    // The batch must fail, because its write would hide the loss from the successor.
    lease.throwIfAborted();
    this.#options.onTruncated(1);
    this.#lastSequence = 0;
    this.#leaseOfReport = lease;
  }
}
