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

  /** Takes the stream's last sequence before a write, because the acknowledgement that shows a loss may not arrive. */
  async found(sequence: number, readAgain: () => Promise<number>): Promise<void> {
    if (sequence > 0) this.#isReportedEmpty = false;
    if (sequence > 0 || this.#isReportedEmpty) return;
    // A successor may have stored the first events since the sequence was read.
    const isLost = this.#lastSequence > 0 || ((await this.#options.isContinued()) && (await readAgain()) === 0);
    if (!isLost) return;
    this.#options.onTruncated(1);
    this.#lastSequence = 0;
    this.#isReportedEmpty = true;
  }
}
