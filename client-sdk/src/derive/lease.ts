// The lease that selects one active instance of a view or consumer. It is a record in the shared store. The holder
// renews it by changing it, and another instance takes it over after seeing it unchanged for `takeoverMs`, so no clocks
// are compared. The lease only avoids duplicate work: a paused holder may resume after a takeover. Correctness depends
// on the checkpoint, which advances in the same transaction as the work.
//
// The record is `ID RENEWALS`, or `ID RENEWALS TIMEOUT_MS` while a slow store needs more than `takeoverMs`.
import { randomUUID } from 'node:crypto';
import type { Records, Store } from '../api/api-store.ts';
import { messageOf } from '../api/stopped-error.ts';
import { StoreTimeoutError } from '../api/store-timeout-error.ts';
import { sleep } from '../cluster/backoff.ts';
import { GrowingTimeout } from '../cluster/growing-timeout.ts';
import { within } from '../cluster/within.ts';
import type { StoreTimeouts } from './store-timeouts.ts';

/** The namespace that holds the SDK's own records. */
export const SDK_SPACE = 'ledgerline';
/** The number of renewals within one lease timeout. */
const RENEWALS_PER_LEASE = 5;
/** A slow store extends the lease timeout up to this multiple of `takeoverMs`. */
const EXTENSION_FACTOR_MAX = 16;
/** A lease is left free for this many polls, so that every running standby finds it. */
const STANDBY_POLLS = 2;
const TOO_SLOW = 'the store is too slow to renew the lease: extending its timeout';
/** A process warning is emitted once the store has been failing for this long. */
const OUTAGE_WARNING_MS = 5_000;
/** A holder yields after two lease timeouts without the cluster, and at least this long, which outlasts an election. */
const CUT_OFF_MS_MIN = 3_000;
/** It then competes again when it reaches the cluster, or after this long: it may have a backlog that it can read. */
const YIELD_MS_MAX = 60_000;
const PROBE_MS = 500;

/** The record key of a lease. Deleting the record revokes the lease. */
export function leaseRecordKey(name: string): string {
  return `turn/${name}`;
}

/** The part of a lease's record that its renewals keep. */
export function leaseIdOf(record: string): string {
  return record.split(' ')[0] ?? record;
}

/** The timeout that the holder has stated in the record, or 0. */
function statedTimeoutMs(record: string): number {
  return Number(record.split(' ')[2]) || 0;
}

export interface LeaseOptions {
  readonly store: Store<unknown>;
  /** Instances with the same name compete for one lease. */
  readonly name: string;
  /** The space that has the record of the lease. Default: `SDK_SPACE`. */
  readonly space?: string | undefined;
  /** Another instance takes over after this long without a renewal. */
  readonly takeoverMs: number;
  /** Called when another instance holds the lease. It is awaited, and `withLease` rejects if it does. */
  readonly onWait?: (() => unknown) | undefined;
  /** Returns why this instance cannot reach the cluster, if it cannot. Never rejects. */
  readonly findOutage?: (() => Promise<Error | undefined>) | undefined;
  /** The timeouts of the work, after which this instance yields the lease. */
  readonly timeouts?: StoreTimeouts | undefined;
  /** Called when the store fails or does not respond, and while this instance has yielded the lease. */
  readonly onRetry?: ((cause: unknown) => void) | undefined;
}

/**
 * Runs `work` while this instance holds the lease, and again after each time it reacquires a lost lease. The signal of
 * `work` is aborted well before the timeout elapses without a renewal, and `work` must then return promptly. Resolves
 * when `work` completes on its own, or `signal` is aborted. Rejects if `work` does, or if the store fails permanently.
 */
export async function withLease(options: LeaseOptions, work: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
  const leaseTimeout = new GrowingTimeout(options.takeoverMs, { factorMax: EXTENSION_FACTOR_MAX });
  let previous: Lease | undefined;
  while (!signal.aborted) {
    const lease = new Lease(options, leaseTimeout);
    await lease.acquire(signal, previous);
    previous = lease;
    if (signal.aborted) return lease.release();
    const held = new AbortController();
    const holding = lease.hold(held);
    const watching = watchCluster(options, held);
    let timeout: unknown;
    if (options.timeouts !== undefined)
      options.timeouts.onExceeded = (cause) => {
        timeout = cause;
        held.abort(cause);
      };
    try {
      await work(AbortSignal.any([signal, held.signal]));
      if (!held.signal.aborted) return;
    } catch (error) {
      if (!held.signal.aborted && !signal.aborted) throw error;
    } finally {
      held.abort();
      await holding;
      await lease.release();
    }
    lease.noteSpeed();
    if (timeout !== undefined && !signal.aborted) await waitForStandby(options, timeout, signal);
    await untilReachable(options, await watching, signal);
  }
}

async function waitForStandby({ takeoverMs, onRetry }: LeaseOptions, cause: unknown, signal: AbortSignal): Promise<void> {
  onRetry?.(cause);
  await sleep((STANDBY_POLLS * takeoverMs) / RENEWALS_PER_LEASE, signal);
}

/** Runs until `held` is aborted. After a lasting outage it aborts `held` itself, and returns the cause. */
async function watchCluster({ findOutage, takeoverMs }: LeaseOptions, held: AbortController): Promise<Error | undefined> {
  const { signal } = held;
  const watch = async (): Promise<void> => {
    let since: number | undefined;
    for (await sleep(PROBE_MS, signal); !signal.aborted; await sleep(PROBE_MS, signal)) {
      const found = await findOutage?.();
      since = found === undefined ? undefined : (since ?? performance.now());
      if (since === undefined || performance.now() - since < Math.max(CUT_OFF_MS_MIN, 2 * takeoverMs)) continue;
      outage = found;
      held.abort(found);
    }
  };
  let outage: Error | undefined;
  // A probe in flight must not delay `close`.
  await within(watch, { signal });
  return outage;
}

async function untilReachable({ findOutage, onRetry }: LeaseOptions, first: Error | undefined, signal: AbortSignal): Promise<void> {
  const endsAt = performance.now() + YIELD_MS_MAX;
  for (let outage = first; outage !== undefined && !signal.aborted && performance.now() < endsAt; ) {
    onRetry?.(outage);
    await sleep(PROBE_MS, signal);
    if (!signal.aborted) outage = await findOutage?.();
  }
}

class Lease {
  readonly #options: LeaseOptions;
  readonly #space: string;
  readonly #key: string;
  readonly #id = randomUUID();
  readonly #renewMs: number;
  readonly #timeout: GrowingTimeout;
  /** At most the timeout that the record states. */
  #timeoutMs: number;
  /** The duration of the holder's last write. */
  #writeMs = 0;
  #renewals = 0;
  #isHeld = false;
  /** When the last successful acquisition or renewal started. */
  #renewedAt = 0;
  /** Set while calls to the store are failing. */
  #outage: { readonly since: number; readonly cause: unknown; readonly isWarned: boolean } | undefined;

  constructor(options: LeaseOptions, timeout: GrowingTimeout) {
    this.#options = options;
    this.#timeout = timeout;
    this.#timeoutMs = options.takeoverMs;
    this.#space = options.space ?? SDK_SPACE;
    this.#key = leaseRecordKey(options.name);
    this.#renewMs = options.takeoverMs / RENEWALS_PER_LEASE;
  }

  /**
   * Resolves when this instance has acquired the lease, or the signal is aborted. `previous` is its last lease.
   * It acquires an extended lease only if no other instance takes a plain one. That instance may have a better
   * connection, or be of an earlier release, which would ignore the extension and take over from a working holder.
   */
  async acquire(signal: AbortSignal, previous: Lease | undefined): Promise<void> {
    let seen: { readonly text: string | undefined; readonly at: number } | undefined;
    let freePolls = 0;
    while (!signal.aborted) {
      const polledAt = performance.now();
      const isExtended = this.#timeout.ms > this.#options.takeoverMs;
      const isExpired = (record: string): boolean =>
        record === seen?.text && polledAt - seen.at > Math.max(this.#options.takeoverMs, statedTimeoutMs(record));
      const isFree = (record: string | undefined): boolean => record === undefined || isExpired(record);
      const defers = isExtended && freePolls < STANDBY_POLLS;
      const text = await this.#tryAcquire((record) => this.isOwn(record) || (isFree(record) && !defers));
      if (this.#isHeld) return;
      freePolls = this.#outage === undefined && isFree(text) ? freePolls + 1 : 0;
      // The extension must not expire while many instances each lose a plain lease.
      if (isExtended && text !== undefined && leaseIdOf(text) !== leaseIdOf(seen?.text ?? '')) previous?.noteSpeed();
      // A full store still serves reads. An expired lease stays expired after a failure, so that each poll reports it.
      if (this.#outage === undefined && text !== seen?.text) seen = { text, at: performance.now() };
      if (this.#outage !== undefined) this.#options.onRetry?.(this.#outage.cause);
      else if (previous?.isOwn(text)) this.#options.onRetry?.(new Error('the store did not release the lease'));
      else if (freePolls > 0) this.#options.onRetry?.(new Error(TOO_SLOW));
      else await this.#options.onWait?.();
      await sleep(this.#renewMs, signal);
    }
  }

  /** Renews the lease until `held` is aborted. Aborts `held` when the lease is or may be lost. */
  async hold(held: AbortController): Promise<void> {
    // Use a separate timer, because a call to the store may be hanging when the lease must be given up.
    const watch = setInterval(() => {
      if (performance.now() - this.#renewedAt <= this.#timeoutMs - this.#renewMs) return;
      held.abort();
      this.#options.onRetry?.(this.#outage?.cause ?? new StoreTimeoutError('the store did not renew the lease in time'));
    }, this.#renewMs / 2);
    // Stop the timer even if a call to the store never returns.
    held.signal.addEventListener('abort', () => clearInterval(watch), { once: true });
    try {
      for (;;) {
        await sleep(this.#renewMs, held.signal);
        if (held.signal.aborted) return;
        await this.#tryAcquire((record) => this.isOwn(record));
        if (!this.#isHeld) held.abort();
        else if (!held.signal.aborted && this.#timeoutMs > this.#options.takeoverMs) this.noteSpeed();
      }
    } catch (error) {
      held.abort(error);
    } finally {
      clearInterval(watch);
    }
  }

  /**
   * Releases the lease for an immediate takeover. If the store fails, the next instance waits for the timeout instead.
   */
  async release(): Promise<void> {
    if (!this.#isHeld) return;
    const startedAt = performance.now();
    const remove = async (_: unknown, records: Records): Promise<boolean> => {
      const isOwn = this.isOwn(await records.get(this.#key));
      if (isOwn) await records.set(this.#key, undefined);
      return isOwn;
    };
    if (await this.#options.store.write(this.#space, remove).catch(() => false)) this.#writeMs = performance.now() - startedAt;
  }

  /** If the holder's last write was slow, later leases and renewals get a longer timeout. */
  noteSpeed(): void {
    // A lease counts from the start of one write to the end of the next, with a pause in between and a margin after.
    this.#timeout.note(2 * (this.#writeMs + this.#renewMs));
  }

  isOwn(text: string | undefined): boolean {
    return text?.startsWith(this.#id) === true;
  }

  /** Acquires or renews the lease if `canAcquire` accepts its current record. Returns the previous record. */
  async #tryAcquire(canAcquire: (text: string | undefined) => boolean): Promise<string | undefined> {
    const startedAt = performance.now();
    try {
      const { store, takeoverMs } = this.#options;
      const timeoutMs = this.#timeout.ms;
      // The write may commit without a response, so a shorter timeout applies at once, and a longer one afterwards.
      this.#timeoutMs = Math.min(this.#timeoutMs, timeoutMs);
      const extension = timeoutMs > takeoverMs ? ` ${timeoutMs}` : '';
      const change = async (_: unknown, records: Records): Promise<string | undefined> => {
        // `get` locks the record, so a standby with a slow connection would delay the holder's renewals.
        const polled = this.#isHeld ? undefined : (await records.list(this.#key)).get(this.#key);
        if (!this.#isHeld && !canAcquire(polled)) return polled;
        const text = await records.get(this.#key);
        if (canAcquire(text)) await records.set(this.#key, `${this.#id} ${++this.#renewals}${extension}`);
        return text;
      };
      // The lease holder may be paused while it has the record locked.
      const found = await store.write(this.#space, change, { takeoverMs });
      this.#outage = undefined;
      this.#isHeld = canAcquire(found);
      if (!this.#isHeld) return found;
      this.#renewedAt = startedAt;
      this.#timeoutMs = timeoutMs;
      this.#writeMs = performance.now() - startedAt;
      return found;
    } catch (error) {
      if (!this.#options.store.isTransient(error)) throw error;
      this.#noteOutage(error);
      return undefined;
    }
  }

  /** Warns of a long outage, with or without `onState`, because errors such as a wrong password are retried forever. */
  #noteOutage(cause: unknown): void {
    const { since, isWarned } = this.#outage ?? { since: performance.now(), isWarned: false };
    const isProlonged = performance.now() - since >= OUTAGE_WARNING_MS;
    if (isProlonged && !isWarned)
      process.emitWarning(`${this.#options.name} cannot use its store and keeps retrying: ${messageOf(cause)}`, {
        code: 'LEDGERLINE_STORE_OUTAGE',
      });
    this.#outage = { since, cause, isWarned: isProlonged };
  }
}
