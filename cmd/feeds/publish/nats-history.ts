// Detects a NATS stream that has lost acknowledged messages, or was created again. It outlives the connections.

export interface HistoryOptions {
  /** Whether the stream has acknowledged events to any instance, and the checkpoints rely on them. */
  readonly isContinued: () => Promise<boolean>;
  /** Called once for each loss, with the first lost sequence. */
  readonly onTruncated: (sequence: number) => void;
}

export class StreamHistory {
  readonly #options: HistoryOptions;
  #lastSequence = 0;
  #isReportedEmpty = false;

  constructor(options: HistoryOptions) {
    this.#options = options;
  }

  stored(sequence: number): void {
    if (sequence <= this.#lastSequence) this.#options.onTruncated(sequence);
    this.#lastSequence = sequence;
    this.#isReportedEmpty = false;
  }

  /** Precedes a write to a stream that has never had a message, because its acknowledgement may be lost. */
  async foundEmpty(): Promise<void> {
    if (this.#isReportedEmpty || (this.#lastSequence === 0 && !(await this.#options.isContinued()))) return;
    this.#options.onTruncated(1);
    this.#lastSequence = 0;
    this.#isReportedEmpty = true;
  }
}
