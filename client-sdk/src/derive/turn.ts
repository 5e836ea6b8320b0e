// Of several instances of a service one has the turn: it works, the others wait. The turn is a record in their common
// store. Who has it changes the record again and again. Who sees it unchanged for a while takes it. So no clocks are
// compared, and an instance that was killed is replaced. The turn saves work. It cannot rule out that two instances
// work for a moment: one may be stopped and go on later. What must not happen twice is guarded by the place, which
// moves on in the same transaction as the work.
import { randomUUID } from 'node:crypto';
import type { Records, Store } from '../api/api-store.ts';
import { messageOf } from '../api/stopped-error.ts';
import { sleep } from '../cluster/backoff.ts';

/** The space in which the SDK has its records. */
export const HOME = 'ledgerline';
/** So often the record is changed before an instance is taken for dead. */
const BEATS = 5;
/** A store that has failed for this long causes a process warning. */
const OUTAGE_WARNING_MS = 5_000;

/** The record of a turn. Whoever removes it ends the turn of the instance that has it. */
export function turnRecord(name: string): string {
  return `turn/${name}`;
}

export interface TurnOptions {
  readonly store: Store<unknown>;
  /** Instances with the same name take turns. */
  readonly name: string;
  /** Another instance takes over after so long without a sign of life. */
  readonly takeoverMs: number;
  /** Is told when another instance has the turn. */
  readonly onWait?: (() => void) | undefined;
  /** Called when the lease cannot be acquired or renewed because the store fails or does not respond. */
  readonly onRetry?: ((cause: unknown) => void) | undefined;
}

/**
 * Does `work` when it is this instance's turn, again after each time that the turn was lost. Its signal is aborted
 * then, and it must end soon: well before `takeoverMs` it is asked to. Resolves when `work` has ended by itself, or
 * `signal` was aborted; rejects if `work` does, or the store fails for good.
 */
export async function inTurn(options: TurnOptions, work: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const turn = new Turn(options);
    await turn.take(signal);
    if (signal.aborted) return turn.giveBack();
    const held = new AbortController();
    const holding = turn.hold(held);
    try {
      await work(AbortSignal.any([signal, held.signal]));
      if (!held.signal.aborted) return;
    } catch (error) {
      if (!held.signal.aborted && !signal.aborted) throw error;
    } finally {
      held.abort();
      await holding;
      await turn.giveBack();
    }
  }
}

class Turn {
  readonly #options: TurnOptions;
  readonly #key: string;
  readonly #id = randomUUID();
  readonly #beatMs: number;
  #beats = 0;
  #isHeld = false;
  /** When the last change of the record began that succeeded. */
  #changedAt = 0;
  /** Set while the store's calls fail. */
  #outage: { readonly since: number; readonly cause: unknown; readonly isWarned: boolean } | undefined;

  constructor(options: TurnOptions) {
    this.#options = options;
    this.#key = turnRecord(options.name);
    this.#beatMs = options.takeoverMs / BEATS;
  }

  /** Resolves when this instance has the turn, or the signal was aborted. */
  async take(signal: AbortSignal): Promise<void> {
    let seen: { readonly text: string | undefined; readonly at: number } | undefined;
    while (!signal.aborted) {
      const lookedAt = performance.now();
      const isDead = (now: string): boolean => now === seen?.text && lookedAt - seen.at > this.#options.takeoverMs;
      const text = await this.#change((now) => now === undefined || this.#isOwn(now) || isDead(now));
      if (this.#isHeld) return;
      if (text !== seen?.text || seen === undefined) seen = { text, at: performance.now() };
      if (this.#outage === undefined) this.#options.onWait?.();
      else this.#options.onRetry?.(this.#outage.cause);
      await sleep(this.#beatMs, signal);
    }
  }

  /** Keeps the turn until `held` is aborted; aborts it when the turn is lost, or may be. */
  async hold(held: AbortController): Promise<void> {
    // The store may be silent just when the turn must be given up.
    const watch = setInterval(() => {
      if (performance.now() - this.#changedAt <= this.#options.takeoverMs - this.#beatMs) return;
      held.abort();
      this.#options.onRetry?.(this.#outage?.cause ?? new Error('the store did not renew the lease in time'));
    }, this.#beatMs / 2);
    // Also while a call of the store never ends.
    held.signal.addEventListener('abort', () => clearInterval(watch), { once: true });
    try {
      for (;;) {
        await sleep(this.#beatMs, held.signal);
        if (held.signal.aborted) return;
        await this.#change((now) => this.#isOwn(now));
        if (!this.#isHeld) held.abort();
      }
    } catch (error) {
      held.abort(error);
    } finally {
      clearInterval(watch);
    }
  }

  /** The next instance need not wait. If the store fails it waits, and nothing else is lost. */
  async giveBack(): Promise<void> {
    if (!this.#isHeld) return;
    await this.#options.store
      .write(HOME, async (_, records) => {
        if (this.#isOwn(await records.get(this.#key))) await records.set(this.#key, undefined);
      })
      .catch(() => undefined);
  }

  #isOwn(text: string | undefined): boolean {
    return text?.startsWith(this.#id) === true;
  }

  /** Changes the record, and has the turn, if it `isFree`. Answers what the record was before. */
  async #change(isFree: (text: string | undefined) => boolean): Promise<string | undefined> {
    const startedAt = performance.now();
    try {
      const { store, takeoverMs } = this.#options;
      const change = async (_: unknown, records: Records): Promise<string | undefined> => {
        const text = await records.get(this.#key);
        if (isFree(text)) await records.set(this.#key, `${this.#id} ${++this.#beats}`);
        return text;
      };
      // The lease holder may be paused while it has the record locked.
      const found = await store.write(HOME, change, { takeoverMs });
      this.#outage = undefined;
      this.#isHeld = isFree(found);
      if (this.#isHeld) this.#changedAt = startedAt;
      return found;
    } catch (error) {
      if (!this.#options.store.isTransient(error)) throw error;
      this.#noteOutage(error);
      return undefined;
    }
  }

  /** A wrong password is retried like any outage, so a lasting one must be visible without `onState`. */
  #noteOutage(cause: unknown): void {
    const { since, isWarned } = this.#outage ?? { since: performance.now(), isWarned: false };
    const isLasting = performance.now() - since >= OUTAGE_WARNING_MS;
    if (isLasting && !isWarned)
      process.emitWarning(`${this.#options.name} cannot use its store and keeps retrying: ${messageOf(cause)}`, {
        code: 'LEDGERLINE_STORE_OUTAGE',
      });
    this.#outage = { since, cause, isWarned: isLasting };
  }
}
