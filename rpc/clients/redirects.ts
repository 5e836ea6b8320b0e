// Decides when the readers of an unfit replica are sent to another node (docs/internals/sdk.md). A request
// does not reveal whether its client can use another node, so no decision here may lock a client out.
import type { PartitionService, PartitionStatus } from '../../consensus/ports/service.ts';
import { consequencesOf, UNFIT_REASONS } from '../../consensus/vocabulary/fitness.ts';
import { CallFailure } from './call-failure.ts';

/** The minimum time between two redirects of a connection's tails. A client that returns sooner has no better node. */
const TAIL_INTERVAL_MS = 30_000;
/** The same for reads of one unapplied offset. It is short, because `offsetAt` makes many such reads in sequence. */
const OFFSET_INTERVAL_MS = 1_000;

/** Whether another replica would serve readers better. */
export function shouldReadersLeave({ unfit }: PartitionStatus): boolean {
  return unfit?.hasFitterPeer === true && consequencesOf(unfit.reason).rank >= UNFIT_REASONS['slow-disk'].rank;
}

/** Whether the partition may commit transactions that this replica does not deliver, although it has a leader. */
export function isOutOfDate({ unfit }: PartitionStatus): boolean {
  return unfit !== undefined && !consequencesOf(unfit.reason).canServe && (unfit.hasFitterPeer || unfit.reason === 'lagging');
}

/** Clients of every release retry this failure, and prefer the other nodes from then on. */
export function redirectFailure({ partition, unfit }: PartitionStatus): CallFailure {
  const problem = unfit === undefined ? 'has no leader on this node' : `is unfit on this node (${unfit.reason})`;
  return new CallFailure('OVERLOADED', `partition ${partition} ${problem}: use another node`);
}

/** Throws `redirectFailure` in place of a refusal that would leave the client retrying on an unfit replica. */
export function checkNotRedirected(partition: PartitionService, answer: { readonly kind: string; readonly code?: string }): void {
  if (answer.code !== 'OVERLOADED') return;
  const status = partition.status();
  if (shouldReadersLeave(status)) throw redirectFailure(status);
}

/** A tail that is ready for more than its replica has sent. */
export interface WaitingTail {
  /** The address of the client's connection. */
  readonly remote: string;
  /** On the monotonic clock. */
  readonly openedAt: number;
  /** It requests only one offset, which the replica has not applied. */
  readonly awaitsOneOffset: boolean;
}

export class TailRedirects {
  /** The time of the last redirect, by connection, partition and kind of tail. Oldest first. */
  readonly #lastAt = new Map<string, number>();

  /** Returns whether the tail must end with `redirectFailure` now. If so, it records the redirect. */
  maybeRedirect({ remote, openedAt, awaitsOneOffset }: WaitingTail, status: PartitionStatus, now: number): boolean {
    if (!shouldReadersLeave(status) && !(awaitsOneOffset && status.leader === undefined)) return false;
    const key = `${remote} ${status.partition} ${awaitsOneOffset}`;
    const lastAt = this.#lastAt.get(key);
    const intervalMs = awaitsOneOffset ? OFFSET_INTERVAL_MS : TAIL_INTERVAL_MS;
    // One redirect covers all tails that were open at its time.
    if (lastAt !== undefined && now - lastAt < intervalMs) return openedAt <= lastAt;
    for (const [oldest, at] of this.#lastAt) {
      if (now - at < TAIL_INTERVAL_MS) break;
      this.#lastAt.delete(oldest);
    }
    this.#lastAt.delete(key);
    this.#lastAt.set(key, now);
    return true;
  }
}
