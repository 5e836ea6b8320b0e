// Recovers payments that have been pending for so long that the instance that started them may have crashed. It scans
// one partition at a time, so each service instance costs the cluster one read per second.
import type { Payment, TransfersOptions } from '../api/api-transfers.ts';
import { LedgerlineError } from '../api/errors.ts';
import { sleep } from '../cluster/backoff.ts';
import { Callbacks } from '../cluster/callbacks.ts';
import { decodeJson } from '../payload/json.ts';
import type { LedgerReader } from '../read/ledger-reader.ts';

/** The interval between scans. */
const SCAN_MS = 1_000;
/** The maximum number of payments that are recovered concurrently. More would conflict with each other. */
const CONCURRENCY_MAX = 32;

export interface PaymentRecoveryOptions {
  readonly ledger: Pick<LedgerReader, 'state' | 'partitions'>;
  /** The range of state keys that holds the records of pending payments. */
  readonly range: { readonly from: string; readonly to: string };
  /** Whether a key in that range is such a record. */
  readonly isRecord: (key: string) => boolean;
  /** Whether this instance is currently processing the payment with this key. */
  readonly isOwn: (key: string) => boolean;
  /** Completes a payment. Another instance may be completing it concurrently. */
  readonly complete: (payment: Payment) => Promise<void>;
  readonly onStuck: TransfersOptions['onStuck'];
  readonly scanMs: number | undefined;
}

export class PaymentRecovery {
  readonly #options: PaymentRecoveryOptions;
  readonly #callbacks = new Callbacks();
  readonly #closing = new AbortController();
  /** The payments that were pending at the last scan, by partition. */
  readonly #seen = new Map<number, ReadonlySet<string>>();
  /** The payments that were already reported as stuck. */
  readonly #stuck = new Set<string>();
  readonly #ended: Promise<void>;

  constructor(options: PaymentRecoveryOptions) {
    this.#options = options;
    this.#ended = this.#run();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#callbacks.waitUnlessInside(this.#ended);
  }

  /** Runs until this object or its client is closed. Never rejects. */
  async #run(): Promise<void> {
    const { ledger, scanMs = SCAN_MS } = this.#options;
    const { signal } = this.#closing;
    for (let scans = 0; !signal.aborted; scans++) {
      try {
        await this.#scan((scans % ledger.partitions) + 1);
      } catch (error) {
        if (LedgerlineError.is(error) && error.code === 'CLOSED') return;
        // The partition is unavailable. A later scan retries.
      }
      await sleep(scanMs, signal);
    }
  }

  async #scan(partition: number): Promise<void> {
    const { ledger, isRecord, isOwn } = this.#options;
    const before = this.#seen.get(partition);
    const now = new Set<string>();
    const range = ledger.state({ partition }).range({ ...this.#options.range, signal: this.#closing.signal });
    for await (const { entries } of range.pages()) {
      const old: { readonly id: string; readonly payment: Payment }[] = [];
      for (const { key, value } of entries) {
        const id = Buffer.from(key).toString();
        if (!isRecord(id)) continue;
        now.add(id);
        if (before?.has(id) && !isOwn(id)) old.push({ id, payment: decodeJson(Buffer.from(value).toString()) as Payment });
      }
      for (let at = 0; at < old.length && !this.#closing.signal.aborted; at += CONCURRENCY_MAX)
        await Promise.all(old.slice(at, at + CONCURRENCY_MAX).map(({ id, payment }) => this.#complete(id, payment)));
    }
    this.#seen.set(partition, now);
  }

  async #complete(id: string, payment: Payment): Promise<void> {
    try {
      await this.#options.complete(payment);
      this.#stuck.delete(id);
    } catch (error) {
      const isTransient = LedgerlineError.is(error) && (error.retryable || error.code === 'CLOSED');
      if (isTransient || this.#stuck.has(id)) return;
      this.#stuck.add(id);
      // If the callback fails, the next scan reports the payment again.
      await this.#reportStuck(payment, error).catch(() => this.#stuck.delete(id));
    }
  }

  async #reportStuck(payment: Payment, error: unknown): Promise<void> {
    const { onStuck } = this.#options;
    const { key, from, to } = payment;
    if (onStuck === undefined) process.emitWarning(`the payment ${key} from ${from} to ${to} is stuck in the pending state: ${error}`);
    else await this.#callbacks.run(() => onStuck(payment, error));
  }
}
