// What nodes ask of each other beside Raft: ends of logs, entries for repairs, snapshots; and how messages leave.
import type { PeerMessage } from '../vocabulary/messages.ts';
import type { DamagedCopy, EntryBody, LogPosition, NodeId, SnapshotInfo } from '../vocabulary/types.ts';

/** What a node knows of the end of its own log, whether it takes part already or not. */
export interface PeerLogEnd {
  readonly last: LogPosition;
  readonly firstIndex: number;
  readonly claim: LogPosition | undefined;
  /**
   * Everyone whose vote counts in the configuration that is in force at the end of this log: a lost entry may be with
   * one of these (claim-settler.ts).
   */
  readonly electors: readonly NodeId[];
  /**
   * It leads, and so settles no claim: its appends do, and until it ceases to lead it may commit by what the asking
   * node acknowledged and lost.
   */
  readonly leads: boolean;
}

/**
 * What nodes ask each other outside Raft: to repair, to settle a claim, to install a snapshot, to read at the leader's
 * commit. Each call is answered by the other node's driver, also before its partition takes part; it rejects when the
 * peer is away or refuses. A transfer (`entries`, `damagedCopy`, `snapshotBytes`) times out only when it makes no
 * progress, the other calls after a fixed time.
 */
export interface PeerRequests {
  logEnd(node: NodeId, partition: number): Promise<PeerLogEnd>;
  /**
   * Entries `from`..`to` as far as the peer can read them (none if it cannot read `from`), about `bytesMax` bytes, at
   * least one.
   */
  entries(
    node: NodeId,
    request: { readonly partition: number; readonly from: number; readonly to: number; readonly bytesMax: number },
  ): Promise<readonly EntryBody[]>;
  /** As `PartitionStorage.readDamaged`, of the peer; `undefined` also if its release does not know the question. */
  damagedCopy(node: NodeId, request: { readonly partition: number; readonly index: number }): Promise<DamagedCopy | undefined>;
  /** The committed offset by ReadIndex; `undefined` if the peer does not lead. */
  committedOffset(node: NodeId, partition: number): Promise<number | undefined>;
  snapshots(node: NodeId, partition: number): Promise<readonly SnapshotInfo[]>;
  snapshotBytes(
    node: NodeId,
    request: { readonly partition: number; readonly index: number; readonly position: number; readonly length: number },
  ): Promise<Uint8Array>;
}

/** The answering side of `PeerRequests`: what this node says about itself. */
export interface PeerRequestHandler {
  logEnd(partition: number): Promise<PeerLogEnd>;
  entries(request: {
    readonly partition: number;
    readonly from: number;
    readonly to: number;
    readonly bytesMax: number;
  }): Promise<readonly EntryBody[]>;
  damagedCopy(request: { readonly partition: number; readonly index: number }): Promise<DamagedCopy | undefined>;
  committedOffset(partition: number): Promise<number | undefined>;
  snapshots(partition: number): Promise<readonly SnapshotInfo[]>;
  snapshotBytes(request: {
    readonly partition: number;
    readonly index: number;
    readonly position: number;
    readonly length: number;
  }): Promise<Uint8Array>;
}

/**
 * Sends to other nodes: at most once, in no promised order. Drops when the peer is away or its bounded queue is full.
 */
export interface PeerTransport {
  send(to: NodeId, message: PeerMessage): void;
}
