// Tracks which replicas have all keys, and the offset up to which a majority has flushed them
// (docs/internals/key-index.md).
import type { Status } from '../../core/interface.ts';
import { isQuorum } from '../../core/quorum.ts';
import type { KeyTransfer } from '../../ports/key-transfer.ts';
import type { Configuration } from '../../vocabulary/configuration.ts';
import type { KeyReport } from '../../vocabulary/fitness.ts';
import type { NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { PeerReports } from './peer-reports.ts';

export interface KeyCopiesOptions {
  readonly id: NodeId;
  /** See `KeyIndex.transfer`. */
  readonly keyTransfer?: () => KeyTransfer | undefined;
  /** The replica is restoring a snapshot, or has yet to apply the log that precedes its own joining. */
  readonly isRebuilding?: () => boolean;
}

export class KeyCopies {
  readonly #options: KeyCopiesOptions;
  readonly #reports: PeerReports;
  /** The newest snapshot that this node has offered to each follower. */
  readonly #offers = new Map<NodeId, SnapshotInfo>();
  /** The key index stores it for the next start, but resets its copy when it loads a snapshot. */
  #replicatedOffset = 0;
  #report: KeyReport | undefined;

  constructor(options: KeyCopiesOptions, reports: PeerReports) {
    this.#options = options;
    this.#reports = reports;
  }

  /** See `KeyTransfer.isMissing`. */
  get isMissing(): boolean {
    return this.#options.keyTransfer?.()?.isMissing === true;
  }

  /** See `KeyReport`. */
  get replicatedOffset(): number {
    return Math.max(this.#replicatedOffset, this.#options.keyTransfer?.()?.replicatedOffset ?? 0);
  }

  /** The report of this node or a peer. This node's is the same object until its content changes. */
  of(node: NodeId): KeyReport | undefined {
    const { id, keyTransfer, isRebuilding } = this.#options;
    if (node !== id) return this.#reports.of(node)?.keys;
    const transfer = keyTransfer?.();
    if (transfer === undefined) return undefined;
    const isMissing = transfer.isMissing || isRebuilding?.() === true;
    const [{ flushedOffset }, { replicatedOffset }, last] = [transfer, this, this.#report];
    if (last?.isMissing !== isMissing || last.flushedOffset !== flushedOffset || last.replicatedOffset !== replicatedOffset)
      this.#report = { isMissing, flushedOffset, replicatedOffset };
    return this.#report;
  }

  /** The replicated offset never decreases, so even that of a delayed report is valid. */
  record({ replicatedOffset }: KeyReport): void {
    this.#replicatedOffset = Math.max(this.#replicatedOffset, replicatedOffset);
  }

  recordOffer(follower: NodeId, snapshot: SnapshotInfo): void {
    if (snapshot.index > (this.#offers.get(follower)?.index ?? 0)) this.#offers.set(follower, snapshot);
  }

  /** Even the newest report cannot show the gap of a pending installation. */
  isReportBeforeOffer(follower: NodeId): boolean {
    const [offer, report] = [this.#offers.get(follower), this.#reports.of(follower)];
    if (offer === undefined || report?.keys === undefined) return false;
    return report.appliedIndex < offer.index && report.keys.flushedOffset < offer.nextOffset - 1;
  }

  /** Called periodically while the partition participates. */
  check({ role, configuration }: Pick<Status, 'role' | 'configuration'>): void {
    const transfer = this.#options.keyTransfer?.();
    if (transfer === undefined) return;
    if (role === 'leader') this.#advance(configuration);
    transfer.replicatedOffset = this.replicatedOffset;
  }

  #advance(configuration: Configuration): void {
    const flushedAt = (node: NodeId): number => this.of(node)?.flushedOffset ?? 0;
    for (const offset of configuration.voters.map(flushedAt))
      if (offset > this.#replicatedOffset && isQuorum(configuration, (node) => flushedAt(node) >= offset)) this.#replicatedOffset = offset;
  }
}
