// Tracks the state of a tail. It is `live` once the leader has confirmed a committed offset, and everything up to that
// offset was delivered. tail-reader.ts manages the streams.
import type { TailState, TailWait } from '../api/api-tail.ts';
import { sleep } from '../cluster/backoff.ts';
import { DRAIN_MS } from '../cluster/drain-stream.ts';

/** The delay between attempts to confirm the committed offset. */
const CONFIRM_RETRY_MS = 1_000;

export interface TailProgressOptions {
  /** The committed offset by ReadIndex. */
  readonly committedOffset: (signal: AbortSignal) => Promise<number>;
  /** The next offset to be received. */
  readonly next: () => number;
  /**
   * Whether the log is known to have reached the offset before `next`, because the tail received that transaction or
   * started from its cursor.
   */
  readonly hasReachedStart: () => boolean;
  /** Whether all received batches were delivered to the consumer, and the log's history has been verified. */
  readonly isUpToDate: () => boolean;
  readonly onConfirmed: () => void;
  readonly onState: (state: TailState) => void;
  /** Called if the log has diverged from the history that the tail has read. */
  readonly onOtherHistory: (offset: number, why: string) => void;
}

export class TailProgress {
  readonly #options: TailProgressOptions;
  readonly #closing = new AbortController();
  #state: TailState | undefined;
  /** `live` is reported only after everything up to this offset was delivered. */
  #target: number | undefined;
  /** The generation of the confirmation in flight. The result of an older generation is ignored. */
  #generation = 0;
  /** The latest request for the committed offset. Never rejects. */
  #request: Promise<number | undefined> | undefined;

  constructor(options: TailProgressOptions) {
    this.#options = options;
  }

  /** What a blocked tail is waiting for. */
  get #waitsFor(): TailWait['what'] | undefined {
    return this.#state?.kind === 'catching-up' ? this.#state.waitsFor?.what : undefined;
  }

  /** `undefined` before the first state is reported. */
  get kind(): TailState['kind'] | undefined {
    return this.#state?.kind;
  }

  report(state: TailState): void {
    this.#state = state;
    this.#options.onState(state);
  }

  /**
   * Called when a node that has applied up to `applied` is streaming. Requests the committed offset from the leader.
   */
  catchUp(applied: number): void {
    this.cancelConfirmation();
    this.#reportBehind(applied);
    void this.#confirm(this.#generation);
  }

  cancelConfirmation(): void {
    this.#generation++;
    this.#target = undefined;
  }

  /** The node has no leader, so the cluster may commit transactions that it never receives. */
  onLeaderless(): void {
    if (this.#waitsFor === 'leader') return;
    this.cancelConfirmation();
    this.report({ kind: 'catching-up', behind: 0, waitsFor: { what: 'leader' } });
  }

  /** The log is committed up to `applied`. */
  onApplied(applied: number): void {
    if (this.#waitsFor === 'log' && applied >= this.#options.next() - 1) this.catchUp(applied);
    // The node may have had no leader when the committed offset was confirmed.
    else if (this.kind !== 'live') this.maybeLive();
  }

  /**
   * The consumer is falling behind. The tail is not live again until it reaches the currently known committed offset.
   */
  onSlowConsumer(applied: number): void {
    if (this.kind !== 'live') return;
    this.#target = Math.max(this.#target ?? 0, applied);
    this.#reportBehind(applied);
  }

  /** Must be called whenever the consumer starts waiting. */
  maybeLive(): void {
    const { next, hasReachedStart, isUpToDate } = this.#options;
    if (this.#target === undefined || next() <= this.#target || !isUpToDate()) return;
    const isBeyond = !hasReachedStart() && next() > this.#target + 1;
    if (isBeyond ? this.#waitsFor === 'log' : this.kind === 'live') return;
    if (isBeyond) this.report({ kind: 'catching-up', behind: 0, waitsFor: { what: 'log', committed: this.#target, from: next() } });
    else this.report({ kind: 'live', offset: next() - 1 });
  }

  close(): void {
    this.cancelConfirmation();
    void this.#abortAfterRequest();
    this.report({ kind: 'closed' });
  }

  /** A short read often ends before its request does, and an immediate abort would reset a stream each time. */
  async #abortAfterRequest(): Promise<void> {
    const timer = setTimeout(() => this.#closing.abort(), DRAIN_MS).unref();
    await this.#request;
    clearTimeout(timer);
    this.#closing.abort();
  }

  #reportBehind(applied: number): void {
    this.report({ kind: 'catching-up', behind: Math.max(0, applied - this.#options.next() + 1) });
  }

  async #confirm(generation: number): Promise<void> {
    while (generation === this.#generation) {
      // These transactions were read before the request, so they are committed. A lower result means a different log.
      const read = this.#options.hasReachedStart() ? this.#options.next() - 1 : 0;
      this.#request = this.#options.committedOffset(this.#closing.signal).catch(() => undefined);
      const committed = await this.#request;
      if (generation !== this.#generation) return;
      if (committed === undefined) {
        await sleep(CONFIRM_RETRY_MS, this.#closing.signal);
        continue;
      }
      if (committed < read) {
        this.#options.onOtherHistory(read, `its last committed offset is ${committed}`);
        return;
      }
      this.#target = committed;
      this.#options.onConfirmed();
      this.maybeLive();
      return;
    }
  }
}
