// Decides whether a follower installs a thin snapshot, and fetches its keys afterwards. That is allowed only for keys
// that a majority of the voters has flushed (docs/internals/key-index.md).
import { isQuorum } from '../../core/quorum.ts';
import type { NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { progressOf } from './snapshot-loading.ts';

/** How long a leader waits for the other voters to report or flush their keys, and for one that is filling a gap. */
const REPORT_WAIT_MS = 5_000;
const GAP_WAIT_MS = 3_600_000;
/** The wait if the follower seems to be needed for the quorum. A new leader may only lack the reports. */
const QUORUM_WAIT_MS = 1_000;

type InstallContext = Pick<PartitionContext, 'partition' | 'keyIndex' | 'fitness'>;
export type OffersContext = Pick<PartitionContext, 'id' | 'fitness' | 'timers' | 'replica'>;

/** A follower's index can be ahead of the snapshot if its log is corrupt. */
export function canInstallThin({ keyIndex, partition, fitness }: InstallContext, info: SnapshotInfo): boolean {
  const { offset } = progressOf(info);
  const transfer = keyIndex.transfer?.(partition);
  return transfer !== undefined && transfer.appliedOffset <= offset && offset <= fitness.keys.replicatedOffset;
}

/** The same after the download, during which a complete snapshot may have replaced the keys. */
export function isThinPrepared(context: InstallContext & Pick<PartitionContext, 'snapshots' | 'replica'>, info: SnapshotInfo): boolean {
  const { keyIndex, partition, snapshots, replica } = context;
  const isStored = snapshots.thin.list().some(({ index }) => index === info.index);
  const isExpected = keyIndex.transfer?.(partition)?.isExpected(info.digest) === true;
  return isStored && isExpected && replica()?.restorer.isActive === false && canInstallThin(context, info);
}

export class ThinOffers {
  readonly #context: OffersContext;
  /** The monotonic times of the first and the latest offer that have waited without a pause. */
  #wait: { readonly since: number; readonly lastAt: number } | undefined;

  constructor(context: OffersContext) {
    this.#context = context;
  }

  /** Chooses among the leader's thin snapshots, which are newest first. */
  choose(follower: NodeId, thin: readonly SnapshotInfo[]): SnapshotInfo | 'wait' | 'complete' {
    const { id, fitness, timers, replica } = this.#context;
    const { keys, reports } = fitness;
    const configuration = replica()?.status().configuration;
    if (thin.length === 0 || configuration === undefined || keys.of(id) === undefined) return 'complete';
    // The follower is still migrating its keys from LevelDB.
    if (reports.of(follower) !== undefined && keys.of(follower) === undefined) return 'complete';
    const replicated = thin.find((info) => progressOf(info).offset <= keys.replicatedOffset);
    if (replicated !== undefined) return replicated;
    const isWorking = (node: NodeId) =>
      node === id || (node !== follower && reports.isRecent(node) && fitness.ofFollower(node).canAcknowledge);
    const now = timers.monotonic();
    const since = this.#wait !== undefined && now - this.#wait.lastAt < REPORT_WAIT_MS ? this.#wait.since : now;
    this.#wait = { since, lastAt: now };
    const isFilling = configuration.voters.some((node) => isWorking(node) && keys.of(node)?.isMissing);
    const waitMs = isQuorum(configuration, isWorking) ? (isFilling ? GAP_WAIT_MS : REPORT_WAIT_MS) : QUORUM_WAIT_MS;
    return now - since < waitMs ? 'wait' : 'complete';
  }
}
