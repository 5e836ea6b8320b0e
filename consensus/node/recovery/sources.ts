// Chooses the peers that a recovery asks for entries, snapshots and keys, and remembers their failures
// (docs/internals/recovery.md). The callers decide what they need.

import { NoSpaceError } from '../../ports/errors.ts';
import { type BrokenLinks, isLinkUp } from '../../vocabulary/fitness.ts';
import { PEER_REQUEST_TIMEOUT_MS } from '../../vocabulary/limits.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { type FetchContext, fetchSnapshot, isCorruptCopy } from './snapshot-fetching.ts';

/** For this long, a peer that has failed or was slow is asked last. */
const AVOID_MS = 60_000;
/** A healthy peer serves a request in a small part of this time. */
const SLOW_MS = 2_000;
/** The first corrupt download may have resumed the bytes of another peer, so it proves nothing about this one. */
const CORRUPT_DOWNLOADS_MAX = 3;
/** How long a corrupt copy is ruled out. Its peer may replace it, but every attempt downloads the whole file. */
const CORRUPT_MS = 3_600_000;
/** After this many failed downloads of a copy, each further failure gives the other sources `POSTPONE_MS`. */
const FAILURES_BEFORE_POSTPONING = 3;
const POSTPONE_MS = 10_000;

/** Failures are kept apart, because a peer that lists its snapshots may still fail to read its log. */
type Data = 'entries' | 'snapshots' | 'keys';

type SnapshotName = Pick<SnapshotInfo, 'index' | 'isThin'>;

export interface SourcesContext extends FetchContext, Pick<PartitionContext, 'peers' | 'timers' | 'observe'> {
  readonly links: BrokenLinks;
  readonly leader: () => NodeId | undefined;
}

export interface Listing {
  readonly peer: NodeId;
  /** Newest first, or `undefined` if the peer does not respond. */
  readonly snapshots: Promise<readonly SnapshotInfo[] | undefined>;
}

/** The failed downloads of one peer's copy of a snapshot. The times are monotonic. */
interface FailedCopy {
  failures: number;
  failedAt: number;
  corruptDownloads: number;
  corruptAt: number;
}

export class Sources {
  readonly #context: SourcesContext;
  /** The peers whose last request failed or was slow. `until` is a monotonic time. */
  readonly #avoided = new Map<`${Data} ${NodeId}`, { readonly until: number; readonly hasFailed: boolean }>();
  readonly #failedCopies = new Map<string, FailedCopy>();

  constructor(context: SourcesContext) {
    this.#context = context;
  }

  /** Reachable peers come first, then those without a recent failure, and then followers, which spares the leader. */
  inOrder(data: Data): NodeId[] {
    return this.#sorted(data, this.#context.timers.monotonic());
  }

  #sorted(data: Data, now: number): NodeId[] {
    const { peers, links, leader } = this.#context;
    const avoidedUntil = (peer: NodeId) => Math.max(now, this.#avoided.get(`${data} ${peer}`)?.until ?? now);
    return peers
      .all()
      .toSorted(
        (left, right) =>
          Number(isLinkUp(links, right)) - Number(isLinkUp(links, left)) ||
          avoidedUntil(left) - avoidedUntil(right) ||
          Number(left === leader()) - Number(right === leader()),
      );
  }

  /** Only the leader is known to be up and to have the snapshot that it offers, so it gets every second attempt. */
  forOffer(leader: NodeId, failures: number): NodeId {
    if (failures % 2 === 0) return leader;
    // A download can outlast `AVOID_MS`, so these failures do not expire.
    return this.#sorted('snapshots', Number.MIN_SAFE_INTEGER).find((peer) => peer !== leader) ?? leader;
  }

  /** Whether the last request to this peer failed. */
  hasFailed(data: Data, peer: NodeId): boolean {
    return this.#avoided.get(`${data} ${peer}`)?.hasFailed === true;
  }

  /** Runs a request to a peer, and records how it ended. */
  async ask<T>(data: Data, peer: NodeId, request: () => Promise<T>): Promise<T> {
    const { timers } = this.#context;
    const name = `${data} ${peer}` as const;
    const startedAt = timers.monotonic();
    try {
      const result = await request();
      if (timers.monotonic() - startedAt <= SLOW_MS) this.#avoided.delete(name);
      else this.#avoided.set(name, { until: timers.monotonic() + AVOID_MS, hasFailed: false });
      return result;
    } catch (error) {
      this.#avoided.set(name, { until: timers.monotonic() + AVOID_MS, hasFailed: true });
      throw error;
    }
  }

  /** Asks all peers at once, so that the timeouts of unresponsive ones do not add up. */
  listSnapshots(kind?: 'thin'): Listing[] {
    const { peerRequests, partition } = this.#context;
    return this.inOrder('snapshots').map((peer) => ({
      peer,
      snapshots: peerRequests.snapshots(peer, partition, kind).then(
        (listed) => listed.filter((info) => info.partition === partition).map((info) => (kind ? { ...info, isThin: true } : info)),
        () => undefined,
      ),
    }));
  }

  /** Whether the downloads of this peer's copy have proved it corrupt. Nothing else rules out a copy. */
  isCorrupt(peer: NodeId, info: SnapshotName): boolean {
    const failed = this.#failedCopies.get(copyName(peer, info));
    if (failed === undefined || failed.corruptDownloads < CORRUPT_DOWNLOADS_MAX) return false;
    return this.#context.timers.monotonic() - failed.corruptAt < CORRUPT_MS;
  }

  /** Whether this peer's copy keeps failing, so that a costlier source should be tried before the next attempt. */
  isPostponed(peer: NodeId, info: SnapshotName): boolean {
    const failed = this.#failedCopies.get(copyName(peer, info));
    if (failed === undefined || failed.failures < FAILURES_BEFORE_POSTPONING) return false;
    return this.#context.timers.monotonic() - failed.failedAt < POSTPONE_MS;
  }

  /** Downloads a snapshot of either kind. Only the first attempt and the first failure of each copy are reported. */
  async maybeFetch(peer: NodeId, info: SnapshotInfo): Promise<boolean> {
    const { partition, closableTimers, observe } = this.#context;
    const name = copyName(peer, info);
    const isFirst = !this.#failedCopies.has(name);
    try {
      if (isFirst) observe({ kind: 'installing', partition, from: peer, index: info.index, bytes: info.bytes });
      await this.ask('snapshots', peer, () => fetchSnapshot(this.#context, peer, info));
      this.#failedCopies.delete(name);
      return true;
    } catch (error) {
      if (closableTimers.isClosed) return false;
      this.#recordFailure(name, error);
      if (isFirst) observe({ kind: 'install-failed', partition, from: peer, why: messageOf(error) });
      return false;
    }
  }

  #recordFailure(name: string, error: unknown): void {
    const failed = this.#failedCopies.get(name) ?? { failures: 0, failedAt: 0, corruptDownloads: 0, corruptAt: 0 };
    this.#failedCopies.set(name, failed);
    // Another source would not fit either.
    if (error instanceof NoSpaceError) return;
    failed.failures++;
    failed.failedAt = this.#context.timers.monotonic();
    if (!isCorruptCopy(error)) return;
    failed.corruptDownloads++;
    failed.corruptAt = failed.failedAt;
  }

  /** Called before a request. After a failure, the result distinguishes a timeout from an immediate refusal. */
  watchTimeout(): () => boolean {
    const { timers } = this.#context;
    const startedAt = timers.monotonic();
    return () => timers.monotonic() - startedAt >= PEER_REQUEST_TIMEOUT_MS / 2;
  }
}

function copyName(peer: NodeId, { index, isThin }: SnapshotName): string {
  return `${peer} ${index} ${isThin ? 'thin' : 'complete'}`;
}
