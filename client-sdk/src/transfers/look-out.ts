// Finds payments that are under way for so long that whoever made them may have died, and has them carried out. It
// looks into one partition at a time, so each instance of a service costs the cluster one read a second.
import type { Payment, TransfersOptions } from '../api/api-transfers.ts';
import { LedgerlineError } from '../api/errors.ts';
import { sleep } from '../cluster/backoff.ts';
import type { Ledgerline } from '../ledgerline.ts';
import { decodeJson } from '../payload/json.ts';

/** Between two looks, milliseconds. */
const LOOK_MS = 1_000;
/** Payments that are carried out at once. More of them would be each other's rivals. */
const TOGETHER_MAX = 32;

export interface LookOutOptions {
  readonly ledger: Pick<Ledgerline, 'state' | 'partitions'>;
  /** The range of state keys that holds the records of pending payments. */
  readonly range: { readonly from: string; readonly to: string };
  /** Whether a key in that range is such a record. */
  readonly isRecord: (key: string) => boolean;
  /** This instance is at work on the payment with this key. */
  readonly isOwn: (key: string) => boolean;
  /** May be called for a payment that somebody else carries out at the same time. */
  readonly carryOut: (payment: Payment) => Promise<void>;
  readonly onStuck: TransfersOptions['onStuck'];
  readonly lookMs: number | undefined;
}

export class LookOut {
  readonly #options: LookOutOptions;
  readonly #closing = new AbortController();
  /** Of each partition, what was under way at the last look. */
  readonly #seen = new Map<number, ReadonlySet<string>>();
  /** Those that were told. */
  readonly #stuck = new Set<string>();
  readonly #ended: Promise<void>;

  constructor(options: LookOutOptions) {
    this.#options = options;
    this.#ended = this.#run();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#ended;
  }

  /** Until it is closed, or its client is. Never rejects. */
  async #run(): Promise<void> {
    const { ledger, lookMs = LOOK_MS } = this.#options;
    const { signal } = this.#closing;
    for (let looks = 0; !signal.aborted; looks++) {
      try {
        await this.#look((looks % ledger.partitions) + 1);
      } catch (error) {
        if (LedgerlineError.is(error) && error.code === 'CLOSED') return;
        // The partition does not answer: the next look comes.
      }
      await sleep(lookMs, signal);
    }
  }

  async #look(partition: number): Promise<void> {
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
      for (let at = 0; at < old.length && !this.#closing.signal.aborted; at += TOGETHER_MAX)
        await Promise.all(old.slice(at, at + TOGETHER_MAX).map(({ id, payment }) => this.#carryOut(id, payment)));
    }
    this.#seen.set(partition, now);
  }

  async #carryOut(id: string, payment: Payment): Promise<void> {
    try {
      await this.#options.carryOut(payment);
      this.#stuck.delete(id);
    } catch (error) {
      const isPassing = LedgerlineError.is(error) && (error.retryable || error.code === 'CLOSED');
      if (isPassing || this.#stuck.has(id)) return;
      this.#stuck.add(id);
      // Who could not be told is told at the next look.
      await this.#tell(payment, error).catch(() => this.#stuck.delete(id));
    }
  }

  async #tell(payment: Payment, error: unknown): Promise<void> {
    const { onStuck } = this.#options;
    const { key, from, to } = payment;
    if (onStuck === undefined) process.emitWarning(`the payment ${key} from ${from} to ${to} is stuck under way: ${error}`);
    else await onStuck(payment, error);
  }
}
