// The reasons why a replica cannot do its job, and what follows from each (docs/internals/consensus.md#fitness).

import type { NodeId } from './types.ts';

interface Consequences {
  /** A replica with a lower rank is fitter. A fit replica has rank 0. */
  readonly rank: number;
  /** It serves current data, and could lead, although perhaps slowly. */
  readonly canServe: boolean;
  /** It can make new entries durable, and so complete a quorum. */
  readonly canAcknowledge: boolean;
}

export const UNFIT_REASONS = {
  'unreachable-archive': { rank: 1, canServe: true, canAcknowledge: true },
  'wrong-clock': { rank: 1, canServe: true, canAcknowledge: true },
  'slow-disk': { rank: 2, canServe: true, canAcknowledge: true },
  // Clients on another network may still reach it, so it must block neither maintenance nor its own promotion.
  'unreachable-address': { rank: 3, canServe: true, canAcknowledge: true },
  lagging: { rank: 3, canServe: false, canAcknowledge: true },
  loading: { rank: 4, canServe: false, canAcknowledge: true },
  'missing-keys': { rank: 4, canServe: false, canAcknowledge: true },
  'stalled-network': { rank: 5, canServe: false, canAcknowledge: false },
  'stalled-disk': { rank: 5, canServe: false, canAcknowledge: false },
  'full-disk': { rank: 5, canServe: false, canAcknowledge: false },
} as const satisfies Record<string, Consequences>;

export type UnfitReason = keyof typeof UNFIT_REASONS;

const FIT: Consequences = { rank: 0, canServe: true, canAcknowledge: true };

/** `undefined` stands for a fit replica. */
export function consequencesOf(reason: UnfitReason | undefined): Consequences {
  return reason === undefined ? FIT : UNFIT_REASONS[reason];
}

/** The condition of a local replica that is not fit. */
export interface Unfit {
  readonly reason: UnfitReason;
  /** How long the replica has been unfit without interruption, for any reason. */
  readonly forMs: number;
  /** A responding replica is fitter, or has long had entries that this one lacks. */
  readonly hasFitterPeer: boolean;
  /** Set in a partition's status while `KeyReport.isMissing` holds, which an earlier reason can hide. */
  readonly missingKeys?: KeyFetchProgress;
}

/** Both are 0 until the fetch starts. */
export interface KeyFetchProgress {
  readonly fetchedBytes: number;
  /** Whole milliseconds since the last progress. */
  readonly stalledMs: number;
}

/** For each lane to a peer, a number that changes whenever the peer confirms bytes after the handshake. */
export interface LaneProgress {
  readonly control: number;
  readonly bulk: number;
}

/** How long the storage of a replica takes, in whole milliseconds. */
export interface StorageTimes {
  /** The longest time for which any storage work has recently made no progress. */
  readonly waitMs: number;
  /** The usual time of a write, or 0 if it is unknown. */
  readonly logWriteMs: number;
  readonly stateWriteMs: number;
}

/** A disk whose log writes take this long is slow in itself, whatever the disks of its peers take. */
export const SLOW_WRITE_MS = 100;

/**
 * A log write usually takes one fsync, but can take this many, with a margin for their variation. It may wait for a
 * compaction (2), save a term (2), start a segment (4), extend its file (1), and then write its entries (1).
 */
const LONGEST_WRITE_FSYNCS = 12;
/** A write that took longer has hung, and is no measure of the speed of the disk. */
const USUAL_WRITE_MS_MAX = 4_000;

/** How long a write can take on a working disk whose writes usually take `usualMs`. */
export function longestWriteMs(usualMs: number): number {
  return LONGEST_WRITE_FSYNCS * Math.min(usualMs, USUAL_WRITE_MS_MAX);
}

/** The peers that a node reaches on only one lane, and those that it does not reach at all. */
export interface BrokenLinks {
  readonly stalledPeers: readonly NodeId[];
  readonly downPeers: readonly NodeId[];
}

export function isLinkUp({ stalledPeers, downPeers }: BrokenLinks, node: NodeId): boolean {
  return !stalledPeers.includes(node) && !downPeers.includes(node);
}

/** What a node knows about client addresses (docs/internals/consensus.md#client-addresses). */
export interface AddressReport {
  /** The running peers that answered its latest probe, and those that did not. */
  readonly reached: readonly NodeId[];
  readonly missed: readonly NodeId[];
  /** The nodes that no peer reaches, although others can be reached. Only a leader's list counts. */
  readonly suspects: readonly NodeId[];
}

/** The condition of a key index that supports transfers (docs/internals/key-index.md). */
export interface KeyReport {
  /** It has a gap or a corrupt block, a snapshot is being installed, or a new member has yet to apply the log. */
  readonly isMissing: boolean;
  /** It has flushed all keys up to this offset. */
  readonly flushedOffset: number;
  /** A majority of the voters has flushed all keys up to this offset. */
  readonly replicatedOffset: number;
}

/** The condition of a replica, which it piggybacks on its Raft messages. */
export interface FitnessReport extends StorageTimes, BrokenLinks {
  readonly reason: UnfitReason | undefined;
  readonly appliedIndex: number;
  readonly keys?: KeyReport;
  readonly addresses?: AddressReport;
  /** `run` changes with each start of the sender, and `sequence` increases during it. Every sent report has it. */
  readonly order?: { readonly run: number; readonly sequence: number };
}
