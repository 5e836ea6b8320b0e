// Reports the state of a view or consumer to `onState`: each change once, and each failure that is retried.
import type { FollowState, Stall } from '../api/api-derive.ts';
import { notify } from './notify.ts';

export class StateTeller {
  readonly #listenerName: string;
  readonly #onState: ((state: FollowState) => void) | undefined;
  /** The state without regard to a stall. */
  #state: FollowState | undefined;
  #stall: Stall | undefined;
  #last: FollowState | undefined;

  /** `who`: such as `the view balances`. */
  constructor(who: string, onState: ((state: FollowState) => void) | undefined) {
    this.#listenerName = `${who}: \`onState\``;
    this.#onState = onState;
  }

  get last(): FollowState | undefined {
    return this.#last;
  }

  /** Returns whether the state was reported. Never throws. */
  tell(state: FollowState): boolean {
    const isNewFailure = state.kind === 'retrying' && state !== this.#state;
    this.#state = state;
    const isWorking = state.kind === 'live' || state.kind === 'catching-up';
    const next: FollowState = isWorking && this.#stall !== undefined ? { kind: 'catching-up', stall: this.#stall } : state;
    const isNews = isNewFailure || next.kind !== this.#last?.kind || stallOf(next) !== stallOf(this.#last);
    this.#last = next;
    if (isNews) notify(this.#listenerName, this.#onState, next);
    return isNews;
  }

  /** A stalled instance is never `live`. `undefined` ends the stall. */
  setStall(stall: Stall | undefined): void {
    this.#stall = stall;
    if (this.#state !== undefined) this.tell(this.#state);
  }
}

function stallOf(state: FollowState | undefined): Stall | undefined {
  return state?.kind === 'catching-up' ? state.stall : undefined;
}
