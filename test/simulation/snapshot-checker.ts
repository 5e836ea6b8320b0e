// Checks the snapshots of all nodes of one partition. Each is taken at a committed snapshot-point, and holds exactly
// what was committed up to it. Snapshots of the same point are identical on all nodes. A node compacts only the entries
// that two of its snapshots cover.
import type { DamagedRange, LogBase, NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import type { CommittedLog } from './committed-log.ts';
import type { Report } from './violation.ts';

export class SnapshotChecker {
  readonly #committed: CommittedLog;
  readonly #report: Report;
  /** The first snapshot of each index and kind, and its node. */
  readonly #seen = new Map<string, { readonly node: NodeId; readonly info: SnapshotInfo }>();

  /** Snapshots of entries that are not yet known to be committed. A single voter knows that before the checkers do. */
  #unchecked: { readonly node: NodeId; readonly info: SnapshotInfo }[] = [];

  constructor(options: { readonly committed: CommittedLog; readonly report: Report }) {
    this.#committed = options.committed;
    this.#report = options.report;
  }

  /**
   * Called when `node` has finished taking or receiving a snapshot. `indexedThrough` is the offset up to which its key
   * index is durable, if that is known.
   */
  finished(node: NodeId, info: SnapshotInfo, indexedThrough: number | undefined): void {
    if (info.isThin && indexedThrough !== undefined && indexedThrough < info.nextOffset - 1) {
      this.#report('durability', `${node} has a thin snapshot of offset ${info.nextOffset - 1}, but its keys end at ${indexedThrough}`);
    }
    this.checkKnown();
    const name = `${info.index} ${info.isThin}`;
    const first = this.#seen.get(name);
    if (first === undefined) {
      this.#seen.set(name, { node, info });
      this.#unchecked.push({ node, info });
      this.checkKnown();
    } else if (Buffer.compare(first.info.fileDigest, info.fileDigest) !== 0 || first.info.bytes !== info.bytes) {
      this.#report('state', `the snapshots of entry ${info.index} on ${first.node} and ${node} differ`);
    }
  }

  /** Checks the snapshots whose entries are now known to be committed. */
  checkKnown(): void {
    const isKnown = ({ info }: { readonly info: SnapshotInfo }) => info.index <= this.#committed.lastIndex;
    for (const { node, info } of this.#unchecked.filter(isKnown)) this.#check(node, info);
    this.#unchecked = this.#unchecked.filter((one) => !isKnown(one));
  }

  /** Called at the end of the run, when every snapshot must be of a committed entry. */
  finish(): void {
    this.checkKnown();
    for (const { node, info } of this.#unchecked) this.#check(node, info);
  }

  /**
   * Checks a compaction of the log of `node` up to `base`. `snapshots` has its valid snapshots at that time, newest
   * first, and `damage` its damaged ranges. Thin snapshots count only with an archive.
   */
  compacted(
    node: NodeId,
    found: {
      readonly base: LogBase;
      readonly snapshots: readonly SnapshotInfo[];
      readonly damage: readonly DamagedRange[];
      readonly hasArchive: boolean;
    },
  ): void {
    const { base, snapshots, damage, hasArchive } = found;
    const complete = snapshots.filter(({ isThin }) => !isThin);
    if (base.index <= Math.max(limitOf(complete, damage), hasArchive ? limitOf(snapshots, damage) : 0)) return;
    const indexes = snapshots.map(({ index, isThin }) => (isThin ? `${index} (thin)` : index)).join(', ');
    this.#report('retention', `the log of ${node} is compacted up to entry ${base.index}, but its snapshots are at [${indexes}]`);
  }

  #check(node: NodeId, info: SnapshotInfo): void {
    const entry = this.#committed.entries[info.index];
    const isOfLog =
      entry?.type === 'snapshot-point' &&
      entry.term === info.term &&
      entry.firstOffset === info.nextOffset &&
      Buffer.compare(entry.digest, info.digest) === 0;
    if (!isOfLog) this.#report('state', `the snapshot of ${node} at entry ${info.index} matches no committed snapshot-point`);
    if (Buffer.compare(this.#committed.state.digestAt(info.nextOffset - 1), info.stateDigest) !== 0) {
      this.#report('state', `the snapshot of ${node} at entry ${info.index} is not the state of offset ${info.nextOffset - 1}`);
    }
    if (info.isThin) return;
    let namedKeys = this.#committed.accounts.derivedRecordsBefore(info.nextOffset);
    for (const { key, offset } of this.#committed.byKey.values()) if (offset < info.nextOffset && key.startsWith('named:')) namedKeys++;
    if (namedKeys !== info.namedKeys) {
      this.#report('state', `the snapshot of ${node} at entry ${info.index} has ${info.namedKeys} named keys, not ${namedKeys}`);
    }
  }
}

/** The second-newest snapshot, or the newest if corruption prevents replay from the older one. */
function limitOf(snapshots: readonly SnapshotInfo[], damage: readonly DamagedRange[]): number {
  const [newest = 0, older = 0] = new Set(snapshots.map(({ index }) => index));
  return damage.some(({ from, to }) => from > older && to <= newest) ? newest : older;
}
