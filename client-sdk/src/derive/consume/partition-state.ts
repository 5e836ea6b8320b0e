// Derives the state of one partition of a consumer from its tail, its unhandled transactions and its failures.
import type { FollowState } from '../../api/api-derive.ts';
import type { TailState } from '../../api/api-tail.ts';
import type { Pending } from './pending.ts';

/** With a larger backlog the partition counts as catching up, even if its tail is at the end of the log. */
const LIVE_PENDING_MAX = 1_000;
const CATCHING_UP: FollowState = { kind: 'catching-up' };
const LIVE: FollowState = { kind: 'live' };

/** What is being retried: the tail, the prelude, a write of the checkpoint or the rights, or an offset. */
export type Retried = 'tail' | 'prelude' | 'store' | 'rights' | number;

export class PartitionState {
  readonly #pending: Pending;
  readonly #onState: (state: FollowState) => void;
  readonly #retried = new Set<Retried>();
  #failure: FollowState = CATCHING_UP;
  /** Set while the tail is live. The partition becomes live once everything up to this offset is handled. */
  #target: number | undefined;
  #state: FollowState = CATCHING_UP;
  #unstoredDeadLetters = 0;
  #hasCaughtUp = false;

  constructor(pending: Pending, onState: (state: FollowState) => void) {
    this.#pending = pending;
    this.#onState = onState;
  }

  /** Whether the partition has been live. */
  get hasCaughtUp(): boolean {
    return this.#hasCaughtUp;
  }

  onTail(state: TailState): void {
    if (state.kind === 'connecting') return;
    this.#target = state.kind === 'live' ? state.offset : undefined;
    if (state.kind === 'reconnecting') this.failed('tail', state.cause);
    else this.recovered('tail');
  }

  /** A transaction was read. */
  added(offset: number): void {
    if (this.#target === undefined || this.#pending.size <= LIVE_PENDING_MAX) return;
    this.#target = offset;
    this.#update();
  }

  failed(what: Retried, cause: unknown): void {
    this.#retried.add(what);
    this.#failure = { kind: 'retrying', cause };
    this.#update();
  }

  recovered(what: Retried): void {
    this.#retried.delete(what);
    this.#update();
  }

  /** Whether `what` is the only thing being retried. */
  isLastRetried(what: Retried): boolean {
    return this.#retried.size === 1 && this.#retried.has(what);
  }

  /** The partition does not become live while a dead letter is being stored. */
  async notLiveUntil(stored: Promise<void>): Promise<void> {
    this.#unstoredDeadLetters++;
    await stored;
    this.#unstoredDeadLetters--;
  }

  #update(): void {
    const isCaughtUp = this.#target !== undefined && this.#target < (this.#pending.oldestOffset ?? Number.POSITIVE_INFINITY);
    const isLive = isCaughtUp && (this.#state === LIVE || this.#unstoredDeadLetters === 0);
    this.#hasCaughtUp ||= isLive;
    const working = isLive ? LIVE : CATCHING_UP;
    const state = this.#retried.size > 0 ? this.#failure : working;
    if (state === this.#state) return;
    this.#state = state;
    this.#onState(state);
  }
}
