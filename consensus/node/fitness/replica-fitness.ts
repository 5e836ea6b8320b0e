// The verdict on whether one replica can do its job, and its comparison with the replicas on other nodes
// (docs/internals/consensus.md#fitness). The other files of this folder measure, and leadership/resignation.ts acts.

import type { Status } from '../../core/interface.ts';
import { isQuorum } from '../../core/quorum.ts';
import type { PartitionArchive } from '../../ports/archive.ts';
import { type Configuration, electorsOf } from '../../vocabulary/configuration.ts';
import {
  type BrokenLinks,
  consequencesOf,
  type FitnessReport,
  isLinkUp,
  longestWriteMs,
  type Unfit,
  type UnfitReason,
} from '../../vocabulary/fitness.ts';
import type { PeerMessage } from '../../vocabulary/messages.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import type { AddressWatch } from './address-watch.ts';
import { ArchiveWatch } from './archive-watch.ts';
import { type FitnessEvent, FitnessEvents } from './fitness-events.ts';
import { KeyCopies, type KeyCopiesOptions } from './key-copies.ts';
import { LagWatch } from './lag-watch.ts';
import { isAcknowledgement, PeerReports } from './peer-reports.ts';
import { StorageWatch } from './storage-watch.ts';
import type { Interval } from './work-meter.ts';

/** Longer than a passing stall, and short enough that a membership change completes within a minute. */
const LONG_BEHIND_MS = 20_000;

/** What the node knows for all of its partitions. The functions take this node or a peer. */
export interface NodeConditions {
  readonly links: BrokenLinks;
  /** Absent if the node has no network. */
  readonly addresses?: AddressWatch | undefined;
  readonly hasStalled: (node: NodeId) => boolean;
  readonly isFull: (node: NodeId) => boolean;
  readonly isClockSkewed: (node: NodeId) => boolean;
}

export interface ReplicaFitnessOptions extends NodeConditions, KeyCopiesOptions {
  readonly partition: number;
  /** See `FitnessReport.order`. */
  readonly run: number;
  /** See `fitnessTimeoutMs`. */
  readonly timeoutMs: number;
  readonly monotonic: () => number;
  readonly archive?: PartitionArchive | undefined;
  readonly isLoading: () => boolean;
  readonly observe: (event: FitnessEvent) => void;
}

type CoreStatus = Pick<Status, 'role' | 'appliedIndex' | 'configuration'> & Partial<Pick<Status, 'leader'>>;

export class ReplicaFitness {
  readonly meters: StorageWatch['meters'];
  readonly archive: ArchiveWatch;
  readonly reports: PeerReports;
  readonly keys: KeyCopies;
  /** The sum of the intervals between checks: a clock that stops while the process is paused. */
  nowMs = 0;
  /** Whether `stalled-network` applies, even if another reason precedes it. */
  isCutOff = false;
  /** The node's partition 1 is long behind, so as a leader, this replica would miss changes of the intended set. */
  hasStaleMembership = false;
  readonly #options: ReplicaFitnessOptions;
  readonly #storage: StorageWatch;
  readonly #lag: LagWatch;
  readonly #events: FitnessEvents;
  /** Replaced only when its content changes, so that the transport can reuse the frames of an idle partition. */
  #report: FitnessReport;
  #sequence = 0;
  #lastAcknowledged: FitnessReport | undefined;
  #lastChecked: Unfit | undefined;

  constructor(options: ReplicaFitnessOptions) {
    const { partition, timeoutMs, monotonic, observe } = options;
    this.#options = options;
    this.#storage = new StorageWatch(monotonic, timeoutMs);
    this.#lag = new LagWatch(timeoutMs);
    this.#events = new FitnessEvents(partition, observe);
    this.meters = this.#storage.meters;
    this.archive = new ArchiveWatch(options.archive);
    this.reports = new PeerReports(timeoutMs);
    this.keys = new KeyCopies(options, this.reports);
    this.#report = this.#numbered(this.#newReport(undefined, 0));
  }

  /** Why this replica is unfit, or `undefined` if it is fit. */
  get reason(): UnfitReason | undefined {
    const { id, isFull, isLoading, isClockSkewed, addresses } = this.#options;
    if (isFull(id)) return 'full-disk';
    if (this.#storage.stalled !== undefined) return 'stalled-disk';
    if (this.isCutOff) return 'stalled-network';
    if (isLoading()) return 'loading';
    if (this.keys.isMissing) return 'missing-keys';
    if (this.#lag.isLagging || this.hasStaleMembership) return 'lagging';
    if (addresses?.isUnreachable) return 'unreachable-address';
    if (this.#storage.isSlow) return 'slow-disk';
    if (isClockSkewed(id)) return 'wrong-clock';
    return this.archive.isUnreachable ? 'unreachable-archive' : undefined;
  }

  /**
   * The verdict for readers and operators. Missing heartbeats count only here, because the fault may be the leader's,
   * which needs fit followers in order to resign.
   */
  get unfit(): Unfit | undefined {
    const { lacksHeartbeats } = this.reports;
    const reason = lacksHeartbeats && consequencesOf(this.reason).canAcknowledge ? 'stalled-network' : this.reason;
    if (reason === undefined) return undefined;
    // If all disks are full, the first to fill up may lack entries that the others can still deliver.
    const isPeerAhead = lacksHeartbeats || (this.#lag.isLagging && this.reports.appliedIndex >= this.#lag.goalIndex);
    return { reason, forMs: this.#events.unfitMs, hasFitterPeer: isPeerAhead || this.reports.senders.some((node) => this.isFitter(node)) };
  }

  /** Whether this replica has long been unable to keep up with a fitter peer. One that is loading will catch up. */
  get isLongBehind(): boolean {
    const unfit = this.#lastChecked;
    if (unfit === undefined || unfit.reason === 'loading' || unfit.reason === 'missing-keys') return false;
    return unfit.hasFitterPeer && unfit.forMs >= LONG_BEHIND_MS && !consequencesOf(unfit.reason).canServe;
  }

  /** Updates the verdict, and returns whether it changed. A partition that is not participating has no `status`. */
  check(interval: Interval, status: CoreStatus | undefined): boolean {
    const { elapsedMs } = interval;
    const appliedIndex = status?.appliedIndex ?? 0;
    this.nowMs += elapsedMs;
    this.reports.expire(elapsedMs);
    const peers = this.reports.typicalTimes(status?.leader);
    this.#storage.check(interval, peers);
    this.#lag.check({ elapsedMs, appliedIndex, peerIndex: this.reports.appliedIndex, peers });
    const lacksArchive = (node: NodeId) => this.reasonOf(node) === 'unreachable-archive';
    this.archive.check(elapsedMs, () => status?.role !== 'leader' && this.reports.senders.some(lacksArchive));
    this.isCutOff = status !== undefined && this.#isNetworkStalled(status);
    if (status !== undefined) this.keys.check(status);

    const before = this.#lastChecked;
    const { unfit } = this;
    this.#lastChecked = unfit;
    this.#events.record(unfit?.reason, this.#storage.stalled, elapsedMs);
    const report = this.#newReport(this.reason, appliedIndex);
    if (!isSameReport(report, this.#report)) this.#report = this.#numbered(report);
    return unfit?.reason !== before?.reason || unfit?.hasFitterPeer !== before?.hasFitterPeer;
  }

  /** Measures a read of the key index, unless it waits for filters that are still loading. */
  trackKeyRead<T>(read: Promise<T>): Promise<T> {
    return this.#options.isLoading() ? read : this.meters.keyRead.track(read);
  }

  /** Records the report of an incoming message. */
  record(from: NodeId, message: PeerMessage): void {
    this.reports.record(from, message);
    if (!('entries' in message) && message.fitness?.keys !== undefined) this.keys.record(message.fitness.keys);
  }

  /** Adds the report to an outgoing message. */
  annotate(message: PeerMessage): PeerMessage {
    if ('entries' in message) return message;
    // A snapshot is acknowledged before it is loaded, so the reason cannot wait for the next check.
    const { reason } = this;
    // An earlier reason, such as a full disk, stays the same when a gap appears.
    const haveKeysChanged = reason !== undefined && this.keys.of(this.#options.id)?.isMissing !== this.#report.keys?.isMissing;
    if (reason !== this.#report.reason || haveKeysChanged) this.#report = this.#numbered({ ...this.#report, reason, ...this.#keysField() });
    if (isAcknowledgement(message.message)) {
      if (reason === undefined && this.#lastAcknowledged === this.#report) return message;
      this.#lastAcknowledged = this.#report;
    }
    return { ...message, fitness: this.#report };
  }

  // ---- Comparisons with peers ----

  /** The reason of this node or a peer. A peer of which nothing is known counts as fit. */
  reasonOf(node: NodeId): UnfitReason | undefined {
    const { id, isFull, isClockSkewed, addresses } = this.#options;
    if (node === id) return this.reason;
    if (isFull(node)) return 'full-disk';
    const reported = this.reports.of(node)?.reason;
    if (addresses?.isSuspect(node) && consequencesOf(reported).canServe) return 'unreachable-address';
    return reported ?? (isClockSkewed(node) ? 'wrong-clock' : undefined);
  }

  /** What this leader can expect of a follower. A stalled link counts against the follower, whichever end is faulty. */
  ofFollower(node: NodeId): ReturnType<typeof consequencesOf> {
    return consequencesOf(this.isLinkStalled(node) ? 'stalled-network' : this.reasonOf(node));
  }

  /** The verdict of a follower whose client address is unreachable, and which therefore cannot report it to clients. */
  relayedVerdict(node: NodeId): { readonly unfit?: Pick<Unfit, 'reason' | 'forMs'> } {
    const reason = this.reports.of(node)?.reason;
    return reason === 'unreachable-address' ? { unfit: { reason, forMs: this.#options.addresses?.suspectMs(node) ?? 0 } } : {};
  }

  /** A stable sort of followers by rank, then by recent stalls. A cut-off node's stalled links only break ties. */
  bestFirst(nodes: readonly NodeId[]): NodeId[] {
    const ownRank = (node: NodeId) => (this.isCutOff ? consequencesOf(this.reasonOf(node)).rank : 0);
    const stalls = (node: NodeId) => Number(this.#options.hasStalled(node));
    return nodes.toSorted(
      (left, right) =>
        ownRank(left) - ownRank(right) || this.ofFollower(left).rank - this.ofFollower(right).rank || stalls(left) - stalls(right),
    );
  }

  /** A peer that does nearly as badly is not fitter, although it may not have reached its limit yet. */
  isFitter(node: NodeId): boolean {
    const { reason } = this;
    // An outage of the archive must not keep a leader whose clock is wrong.
    if (reason === 'wrong-clock' && this.reasonOf(node) === 'unreachable-archive') return true;
    if (consequencesOf(this.reasonOf(node)).rank >= consequencesOf(reason).rank) return false;
    const report = this.reports.of(node);
    if (reason === 'stalled-disk') return report === undefined || this.#storage.waitsLongerThan(report);
    if (reason === 'lagging') return report === undefined || report.appliedIndex >= this.#lag.goalIndex;
    if (reason === 'unreachable-address') return this.#options.addresses?.isReached(node) === true;
    if (reason === 'slow-disk') return report !== undefined && this.#storage.writesSlowerThan(report);
    // Only a report shows that the peer reaches the archive.
    if (reason === 'unreachable-archive') return report !== undefined;
    return true;
  }

  /** Whether this peer could commit as the leader. It may reach voters that this node does not. */
  couldCommit(node: NodeId, configuration: Configuration): boolean {
    const report = this.reports.of(node);
    const isReached = (voter: NodeId) =>
      report === undefined ? voter === this.#options.id || this.reports.isRecent(voter) : isLinkUp(report, voter);
    return isQuorum(configuration, (voter) => isReached(voter) && consequencesOf(this.reasonOf(voter)).canAcknowledge);
  }

  /** Whether this follower would keep a leadership that the balancer gave it. */
  isStableTarget(node: NodeId, configuration: Configuration): boolean {
    const { addresses, hasStalled } = this.#options;
    if (hasStalled(node) || addresses?.isPending(node)) return false;
    return this.ofFollower(node).rank === 0 && this.couldCommit(node, configuration);
  }

  /**
   * How long a leadership transfer may wait for the disk of its target. Submits wait as long, so that disk counts as no
   * slower than the fastest quorum without it.
   */
  transferWaitMs(target: NodeId, configuration: Configuration): number {
    const { id } = this.#options;
    const writeMsOf = (node: NodeId) => (node === id ? this.#storage.times : this.reports.of(node))?.logWriteMs ?? 0;
    const others = electorsOf(configuration).filter((node) => node !== target && (node === id || this.reports.isRecent(node)));
    const commitsWithin = (ms: number) => isQuorum(configuration, (voter) => others.includes(voter) && writeMsOf(voter) <= ms);
    // A target that has just started has measured nothing yet.
    const targetMs = this.reports.of(target)?.logWriteMs === 0 ? writeMsOf(id) : writeMsOf(target);
    return longestWriteMs(Math.min(targetMs, ...others.map(writeMsOf).filter(commitsWithin)));
  }

  /** Whether the link to this peer is stalled in either direction. */
  isLinkStalled(node: NodeId): boolean {
    const { id, links } = this.#options;
    return links.stalledPeers.includes(node) || this.reports.of(node)?.stalledPeers.includes(id) === true;
  }

  /** Dead peers alone do not make a replica unfit: it must campaign without delay when they return. */
  #isNetworkStalled({ role, configuration }: CoreStatus): boolean {
    const { id, links } = this.#options;
    const isLinked = (node: NodeId) => isLinkUp(links, node) && !this.isLinkStalled(node);
    if (!isQuorum(configuration, isLinked) && configuration.voters.some((node) => this.isLinkStalled(node))) return true;
    if (role !== 'leader') return false;
    // Followers that cannot write still answer heartbeats, and so hide from check-quorum that the others are cut off.
    const canWrite = (node: NodeId) => this.reasonOf(node) !== 'full-disk' && this.reasonOf(node) !== 'stalled-disk';
    const isUseful = (node: NodeId) => node === id || (this.reports.isRecent(node) && isLinked(node) && canWrite(node));
    // A follower that reaches a quorum counts even if its link to this leader is stalled.
    const isCandidate = (node: NodeId) => isUseful(node) || (this.isLinkStalled(node) && canWrite(node));
    return (
      !isQuorum(configuration, isUseful) && this.reports.senders.some((node) => isCandidate(node) && this.couldCommit(node, configuration))
    );
  }

  #newReport(reason: UnfitReason | undefined, appliedIndex: number): FitnessReport {
    const { stalledPeers, downPeers } = this.#options.links;
    const addresses = this.#options.addresses?.report;
    return { reason, appliedIndex, stalledPeers, downPeers, ...this.#storage.times, ...this.#keysField(), ...(addresses && { addresses }) };
  }

  #numbered(report: FitnessReport): FitnessReport {
    return { ...report, order: { run: this.#options.run, sequence: ++this.#sequence } };
  }

  #keysField(): Pick<FitnessReport, 'keys'> {
    const keys = this.keys.of(this.#options.id);
    return keys === undefined ? {} : { keys };
  }
}

function isSameReport(left: FitnessReport, right: FitnessReport): boolean {
  for (const name in left) if (Reflect.get(left, name) !== Reflect.get(right, name)) return false;
  return true;
}
