// Detects application callbacks that run for longer than `slowMs`. One timer watches the oldest running call, so a
// fast call needs no timer of its own.
import type { CommittedTransaction } from '../api/api.ts';
import type { Stall } from '../api/api-derive.ts';
import { Callbacks } from '../cluster/callbacks.ts';

interface Call {
  readonly callback: Stall['callback'];
  readonly transaction: CommittedTransaction | undefined;
  readonly startedAt: number;
}

export interface StallWatchOptions {
  /** The name for messages, such as `the view balances`. */
  readonly label: string;
  readonly slowMs: number;
  /** Called with the oldest slow call, and with `undefined` when none is left. */
  readonly onStall: (stall: Stall | undefined) => void;
}

export class StallWatch {
  readonly callbacks = new Callbacks();
  readonly #options: StallWatchOptions;
  /** Oldest first. */
  readonly #running = new Set<Call>();
  #stalled: Call | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: StallWatchOptions) {
    this.#options = options;
  }

  /** The oldest running call, slow or not. */
  get oldest(): Stall | undefined {
    const [call] = this.#running;
    return call === undefined ? undefined : stallOf(call);
  }

  /** Calls `run`, monitors its duration, and returns its result. */
  readonly watch = this.callbacks.mark(
    async <T>(callback: Stall['callback'], transaction: CommittedTransaction | undefined, run: () => T | Promise<T>): Promise<T> => {
      const call = { callback, transaction, startedAt: performance.now() };
      this.#running.add(call);
      if (this.#stalled === undefined && this.#timer === undefined) this.#checkAfter(this.#options.slowMs);
      try {
        return await run();
      } finally {
        // A call that blocks the event loop returns before the timer can fire.
        if (this.#stalled === undefined && this.#remainingMs(call) <= 0) this.#check();
        this.#running.delete(call);
        if (call === this.#stalled) this.#check();
      }
    },
  );

  #remainingMs({ startedAt }: Call): number {
    return startedAt + this.#options.slowMs - performance.now();
  }

  #checkAfter(ms: number): void {
    this.#timer = setTimeout(() => this.#check(), ms).unref();
  }

  #check(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const { label, slowMs, onStall } = this.#options;
    const [oldest] = this.#running;
    const before = this.#stalled;
    this.#stalled = oldest !== undefined && this.#remainingMs(oldest) <= 0 ? oldest : undefined;
    if (oldest !== undefined && this.#stalled === undefined) this.#checkAfter(this.#remainingMs(oldest));
    if (this.#stalled === before) return;
    const stall = this.#stalled === undefined ? undefined : stallOf(this.#stalled);
    // One warning covers a series of overlapping slow calls.
    if (stall !== undefined && before === undefined) {
      const next = stall.callback === 'handle' ? 'Set `timeoutMs` to abort such calls' : 'Check it for slow queries and locks';
      const message = `${label}: ${describeCall(stall)} has not returned within ${slowMs} ms. ${next}, or raise \`slowMs\``;
      process.emitWarning(message, { code: 'LEDGERLINE_STALL' });
    }
    onStall(stall);
  }
}

/** For example, "`apply` at offset 7 of partition 1 (paid)". */
export function describeCall({ callback, partition, offset, type }: Stall): string {
  return offset === undefined ? `\`${callback}\`` : `\`${callback}\` at offset ${offset} of partition ${partition} (${type})`;
}

function stallOf({ callback, transaction, startedAt }: Call): Stall {
  const since = Math.round(Date.now() - (performance.now() - startedAt));
  return { callback, partition: transaction?.partition, offset: transaction?.offset, type: transaction?.type, since };
}
