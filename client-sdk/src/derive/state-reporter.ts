// Reports the state of a view or consumer to `onState`: each change once, and each failure that is retried.
import type { FollowState, Stall } from '../api/api-derive.ts';
import { LedgerlineError } from '../api/errors.ts';
import { messageOf } from '../api/stopped-error.ts';
import { TransportError } from '../cluster/connection.ts';

/** A process warning is emitted once the cluster has been failing for this long. */
const OUTAGE_WARNING_MS = 5_000;

export class StateReporter {
  readonly #label: string;
  readonly #listenerName: string;
  readonly #onState: ((state: FollowState) => void) | undefined;
  /** The reported state before a stall is taken into account. */
  #state: FollowState | undefined;
  #stall: Stall | undefined;
  #last: FollowState | undefined;
  /** When to warn of the present outage. Infinite once the warning was emitted. */
  #warnAt: number | undefined;

  /** `label` is the name for messages, such as `the view balances`. */
  constructor(label: string, onState: ((state: FollowState) => void) | undefined) {
    this.#label = label;
    this.#listenerName = `${label}: \`onState\``;
    this.#onState = onState;
  }

  get last(): FollowState | undefined {
    return this.#last;
  }

  /** Returns whether the state was reported. Never throws. */
  report(state: FollowState): boolean {
    const isNewFailure = state.kind === 'retrying' && state !== this.#state;
    this.#state = state;
    this.#maybeWarn(state);
    const isWorking = state.kind === 'live' || state.kind === 'catching-up';
    const next: FollowState = isWorking && this.#stall !== undefined ? { kind: 'catching-up', stall: this.#stall } : state;
    const isChanged = isNewFailure || next.kind !== this.#last?.kind || stallOf(next) !== stallOf(this.#last);
    this.#last = next;
    if (isChanged) notify(this.#listenerName, this.#onState, next);
    return isChanged;
  }

  /** Warns with or without `onState`, because a refusal such as the stream limit is retried indefinitely. */
  #maybeWarn(state: FollowState): void {
    if (state.kind !== 'retrying') this.#warnAt = undefined;
    if (state.kind !== 'retrying' || !isClusterFailure(state.cause)) return;
    this.#warnAt ??= performance.now() + OUTAGE_WARNING_MS;
    if (performance.now() < this.#warnAt) return;
    this.#warnAt = Number.POSITIVE_INFINITY;
    const message = `${this.#label} cannot use the cluster and keeps retrying: ${messageOf(state.cause)}`;
    process.emitWarning(message, { code: 'LEDGERLINE_CLUSTER_OUTAGE' });
  }

  /** A stalled instance is never `live`. `undefined` ends the stall. */
  setStall(stall: Stall | undefined): void {
    this.#stall = stall;
    if (this.#state !== undefined) this.report(this.#state);
  }
}

function isClusterFailure(cause: unknown): boolean {
  return LedgerlineError.is(cause) ? ['OVERLOADED', 'UNREACHABLE', 'NO_QUORUM'].includes(cause.code) : cause instanceof TransportError;
}

function stallOf(state: FollowState | undefined): Stall | undefined {
  return state?.kind === 'catching-up' ? state.stall : undefined;
}

/**
 * Calls an application listener. An exception or rejection becomes a process warning, so that it neither stops the view
 * or consumer nor crashes the process. `name` is, for example, "the view balances: `onState`".
 */
export function notify<T>(name: string, listener: ((value: T) => unknown) | undefined, value: T): void {
  const call = async (): Promise<unknown> => listener?.(value);
  call().catch((error: unknown) => process.emitWarning(`${name} threw: ${messageOf(error)}`));
}
