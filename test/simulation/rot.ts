// Corrupts disks within the fault model: every entry that may be committed keeps at least one valid copy on a voter
// (like the "fault atlas" of TigerBeetle's VOPR). The durable content is read from the disk, not from the node.

import { Random } from '../../cmd/shared/random.ts';
import { SEGMENT_HEADER_BYTES } from '../../log/format/segment-header.ts';
import { type DirectoryImage, FileImage, SECTOR_BYTES } from '../support/disk-image.ts';
import type { PartitionChecker } from './checkers.ts';
import type { Coverage } from './coverage.ts';
import { everyCopy } from './every-copy.ts';
import {
  endsSound,
  holdsSound,
  isContiguous,
  isHeaderKept,
  isIn,
  isValid,
  readLogImage,
  type SegmentImage,
  segmentCount,
  type WriteImage,
} from './log-image.ts';
import type { Scheduler } from './scheduler.ts';
import type { SimNode } from './sim-node.ts';
import type { Trace } from './trace.ts';

const HARD_STATE = 'hard-state';
const HARD_STATE_BLOCK_BYTES = 4096;
const HARD_STATE_CONTENT_BYTES = 512;
/** The probability that corruption at the end of a sealed segment truncates the file. */
const CUT_SHARE = 0.4;
/** The number of attempts to find a range that may be corrupted. */
const ATTEMPTS = 4;

export interface RotOptions {
  /** The members of the cluster. */
  readonly nodes: () => readonly SimNode[];
  /**
   * Whether a node is a voter and will remain one. A copy on any other node does not count, because that node may be
   * removed, or never be asked for it.
   */
  readonly keeps: (node: SimNode) => boolean;
  /** Whether all nodes that may have unique entries will remain. Otherwise, an operator might have to intervene. */
  readonly isEverybodyThere: () => boolean;
  /**
   * Whether the other nodes are a quorum of every current or possible configuration, so that these nodes may depend on
   * them.
   */
  readonly isMinority: (nodes: ReadonlySet<SimNode>, partition: number) => boolean;
  readonly checkers: ReadonlyMap<number, PartitionChecker>;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly coverage: Coverage;
  /** Whether uncommitted entries without another valid copy may also be corrupted. */
  readonly mayCorrupt: boolean;
  /** With an archive, a thin snapshot suffices as the fallback for a corrupt one. */
  readonly hasArchive: () => boolean;
}

/** The location of a corrupt entry. */
interface EntryLocation {
  readonly node: SimNode;
  readonly partition: number;
  readonly index: number;
  readonly term: number;
}

/** A range of bytes of one segment, and the writes in it. */
interface Range {
  readonly segment: SegmentImage;
  readonly from: number;
  readonly to: number;
  readonly writes: readonly WriteImage[];
}

export class Rot {
  readonly #options: RotOptions;
  /** Snapshots that were corrupted, even if their files were renamed since. */
  readonly #damagedSnapshots = new WeakSet<FileImage>();
  /** Corrupt entries that no node can repair. */
  #unrepairable: EntryLocation[] = [];
  /** Corrupt last writes. Their nodes may have claims. */
  #tails: EntryLocation[] = [];
  #random = new Random(0);

  constructor(options: RotOptions) {
    this.#options = options;
  }

  /** Every corrupt entry that is not known to be repaired. */
  #damaged: EntryLocation[] = [];

  /** Sets the generator that chooses what to corrupt. */
  decideBy(random: Random): void {
    this.#random = random;
  }

  // Each of these methods returns whether it corrupted anything.

  /**
   * Corrupts a synced range of a segment with bit flips, zeros, garbage or misdirected bytes, or truncates a sealed
   * segment.
   */
  damageLog(node: SimNode): boolean {
    const random = this.#random;
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      const partition = this.#partition();
      const segments = this.#image(node, partition);
      if (segments === undefined || segments.length === 0) return false;
      const segment = random.pick(segments);
      const range = this.#pickRange(segment);
      if (range === undefined || !isStartKept(range, segments) || !this.#maySpare(node, partition, range)) continue;
      if (!this.#mayDamageOnlyCopy(node, partition, range, { isTail: false })) continue;
      this.#options.checkers.get(partition)?.damaged(node.id, range.writes[0]?.firstIndex ?? 0);
      this.#damage(node, range);
      return true;
    }
    return false;
  }

  /** Corrupts different ranges on all nodes at once. */
  damageAll(): boolean {
    let damaged = 0;
    for (const node of this.#options.nodes()) if (this.damageLog(node)) damaged++;
    if (damaged > 1) this.#record('helix', `${damaged} nodes`);
    return damaged > 1;
  }

  /**
   * Corrupts the same entry on every node, at different positions, so that it can be reassembled from the copies. Most
   * nodes also get other corruption in the same segment.
   */
  damageEveryCopyApart(): boolean {
    const random = this.#random;
    const { checkers, mayCorrupt, isEverybodyThere } = this.#options;
    const nodes = this.#options.nodes();
    const partition = this.#partition();
    const isHealthy = (node: SimNode) => node.partitions().length > 0 && node.partitions().every(({ claim }) => claim === undefined);
    if (!mayCorrupt || !isEverybodyThere() || nodes.length < 2 || !nodes.every(isHealthy) || this.hasOpenDamage()) return false;
    if (nodes.some((node) => node.lacksSnapshots)) return false;
    const checker = checkers.get(partition);
    const logs = nodes.map((node) => this.#image(node, partition) ?? []);
    const found = everyCopy(logs, ({ index, term }) => checker?.committed.entries[index]?.term === term, random);
    if (found === undefined || logs.some((segments) => !segments.every((segment) => !segment.isNewest || endsSound(segment)))) return false;
    // A superseded segment is deleted unread, and the checker would take its copies for the last ones.
    if (nodes.some((node, at) => segmentCount(node.partitionDirectory(partition)) > (logs[at]?.length ?? 0))) return false;
    const { index, term, places } = found;
    for (const [at, node] of nodes.entries()) {
      const place = places[at];
      const beside = place === undefined || random.chance(0.2) ? undefined : this.#pickRange(place.segment);
      if (beside === undefined || beside.writes.some((write) => isIn(index, write))) continue;
      if (!this.#maySpare(node, partition, beside) || !this.#mayDamageOnlyCopy(node, partition, beside, { isTail: false })) continue;
      checker?.damaged(node.id, beside.writes[0]?.firstIndex ?? 0);
      this.#flip(beside.segment.file, beside.from, beside.to - beside.from);
    }
    for (const [at, node] of nodes.entries()) {
      const place = places[at];
      if (place === undefined) continue;
      checker?.damaged(node.id, index);
      const { file } = place.segment;
      file.damage(place.byte, Uint8Array.of((file.durable()[place.byte] ?? 0) ^ (1 << place.bit)));
      node.disk.damages++;
      this.#unrepairable.push({ node, partition, index, term });
      this.#damaged.push({ node, partition, index, term });
    }
    this.#record('every copy, apart', `entry ${index}`);
    return true;
  }

  /** Flips a bit in the node's last synced write. The bytes alone do not show whether it was synced. */
  damageTail(node: SimNode): boolean {
    const random = this.#random;
    const { checkers } = this.#options;
    const partition = this.#partition();
    const newest = this.#image(node, partition)?.at(-1);
    const write = newest?.writes.at(-1);
    if (newest === undefined || write === undefined || !isContiguous(newest) || !endsSound(newest)) return false;
    const range = { segment: newest, from: write.position, to: write.end, writes: [write] };
    if (!this.#maySpare(node, partition, range) || !this.#mayDamageOnlyCopy(node, partition, range, { isTail: true })) return false;
    const at = random.integer(write.position, write.end - 1);
    const byte = newest.file.durable()[at] ?? 0;
    const flipped = byte ^ (1 << random.integer(0, 7));
    // A part that becomes all zeros looks as if it had never been written (RECOVERY.md, "Classifying invalid data").
    if (flipped === 0) return false;
    newest.file.damage(at, Uint8Array.of(flipped));
    node.disk.damages++;
    checkers.get(partition)?.damaged(node.id, write.firstIndex);
    this.#record('last write', node.id);
    return true;
  }

  /** Deletes a sealed segment of a stopped node. */
  loseSegment(node: SimNode): boolean {
    if (node.isUp) return false;
    const partition = this.#partition();
    const segments = this.#image(node, partition) ?? [];
    const lost = segments.length < 2 ? undefined : this.#random.pick(segments.slice(0, -1));
    const next = lost === undefined ? undefined : segments[segments.indexOf(lost) + 1];
    if (lost?.isHeaderSound !== true || next?.isHeaderSound !== true) return false;
    // The neighbouring segments must show which entries it held.
    const before = segments[segments.indexOf(lost) - 1]?.writes.at(-1);
    const base = this.#options.checkers.get(partition)?.baseIndex(node.id) ?? 0;
    if ((lost.writes.at(-1)?.lastIndex ?? 0) + 1 < next.firstIndex) return false;
    const isKnown = before === undefined ? lost.firstIndex <= base + 1 : isValid(before) && before.lastIndex + 1 >= lost.firstIndex;
    if (!isKnown) return false;
    const whole = { segment: lost, from: 0, to: lost.file.size, writes: lost.writes };
    if (!this.#maySpare(node, partition, whole) || !this.#mayDamageOnlyCopy(node, partition, whole, { isTail: false })) return false;
    this.#options.checkers.get(partition)?.damaged(node.id, lost.firstIndex);
    node.partitionDirectory(partition)?.lose(lost.name);
    node.disk.damages++;
    this.#record('lost segment', node.id);
    return true;
  }

  /** Corrupts or deletes seals. This is always safe, because a seal can be rebuilt from its segment. */
  damageSeals(node: SimNode): boolean {
    const random = this.#random;
    const directory = node.partitionDirectory(this.#partition());
    if (directory === undefined) return false;
    let isDamaged = false;
    for (const [name, file] of filesOf(directory)) {
      if (!name.endsWith('.seal') || random.chance(0.5)) continue;
      if (random.chance(0.3) && !node.isUp) directory.lose(name);
      else this.#flip(file, 0, file.durable().length);
      this.#record('seal', node.id);
      isDamaged = true;
    }
    return isDamaged;
  }

  /** Corrupts one copy of the hard state, if the other one is identical. */
  damageHardState(node: SimNode): boolean {
    const file = node.partitionDirectory(this.#partition())?.durable().get(HARD_STATE);
    if (file?.kind !== 'file' || file.pending.length > 0) return false;
    const bytes = file.durable();
    const copy = (at: number) => bytes.subarray(at * HARD_STATE_BLOCK_BYTES, at * HARD_STATE_BLOCK_BYTES + HARD_STATE_CONTENT_BYTES);
    if (Buffer.compare(copy(0), copy(1)) !== 0) return false;
    this.#flip(file, this.#random.pick([0, HARD_STATE_BLOCK_BYTES]), HARD_STATE_CONTENT_BYTES);
    node.disk.damages++;
    this.#record('hard state', node.id);
    return true;
  }

  /** Corrupts the newest snapshot of a stopped node, if the previous one is valid and the log continues from it. */
  damageSnapshot(node: SimNode): boolean {
    if (node.isUp || this.#options.nodes().some((other) => other.lacksSnapshots)) return false;
    const partition = this.#partition();
    const base = this.#options.checkers.get(partition)?.highestBaseIndex(node.id) ?? 0;
    const [newest, ...older] = this.#validSnapshots(node, partition, base);
    if (newest === undefined || (base > 0 && !this.#hasFallback(older))) return false;
    this.#corruptSnapshot(newest[1]);
    this.#record('snapshot', node.id);
    return true;
  }

  /**
   * Whether the node would need a peer's snapshot, and is sure to get one. Its log must end with a committed entry,
   * because a snapshot within a conflicting suffix is neither in the log nor beyond it.
   */
  mayLoseSnapshots(node: SimNode, partition: number): boolean {
    const { checkers, nodes, keeps, isMinority, isEverybodyThere } = this.#options;
    const checker = checkers.get(partition);
    if (checker === undefined || node.keys?.index?.directory.hasLevels !== true || !keeps(node)) return false;
    const [base, last] = [checker.highestBaseIndex(node.id), checker.durableIndex(node.id)];
    if (base === 0 || checker.heldAt(node.id, last)?.term !== checker.committed.entries[last]?.term) return false;
    if (!isEverybodyThere() || !isMinority(new Set([node]), partition) || nodes().some((one) => one.lacksKeys)) return false;
    const isSource = (other: SimNode) => other !== node && keeps(other) && this.#hasFallback(this.#validSnapshots(other, partition, base));
    return nodes().some(isSource) && !this.hasOpenDamage();
  }

  /** Deletes or corrupts every snapshot of a stopped node. Requires `mayLoseSnapshots`. */
  loseSnapshots(node: SimNode, partition: number): void {
    for (const [name, file] of this.#validSnapshots(node, partition, 0)) {
      if (this.#random.chance(0.5)) node.partitionDirectory(partition)?.lose(name);
      else this.#corruptSnapshot(file);
    }
    node.handleLostSnapshots();
    this.#record('all snapshots', node.id);
  }

  /** Newest first. Skips a snapshot that is being removed, because it may be gone after a kill. */
  #validSnapshots(node: SimNode, partition: number, indexMin: number): [string, FileImage][] {
    const directory = node.partitionDirectory(partition);
    if (directory === undefined) return [];
    return filesOf(directory)
      .filter(([name, file]) => name.endsWith('snapshot') && Number.parseInt(name, 10) >= indexMin && !this.#damagedSnapshots.has(file))
      .filter(([name]) => directory.entries.has(name))
      .sort(([left], [right]) => (left < right ? 1 : -1));
  }

  #hasFallback(snapshots: readonly [string, FileImage][]): boolean {
    return snapshots.some(([name]) => name.endsWith('.snapshot') || this.#options.hasArchive());
  }

  #corruptSnapshot(file: FileImage): void {
    this.#damagedSnapshots.add(file);
    if (this.#random.chance(0.3)) file.cutTo(this.#random.integer(0, file.size - 1));
    else this.#flip(file, 0, file.size);
  }

  /** Causes corruption beyond the fault model. Returns false if there is nothing to corrupt yet. */
  damageBeyond(): boolean {
    const random = this.#random;
    const nodes = this.#options.nodes();
    return random.chance(0.3) ? this.#damageStart(random.pick(nodes)) : this.#damageEveryCopy();
  }

  /** Corrupts a segment header and everything from which it could be rebuilt. The node must then refuse to start. */
  #damageStart(node: SimNode): boolean {
    const partition = this.#partition();
    const segments = this.#image(node, partition) ?? [];
    const segment = segments.at(-2);
    if (segment === undefined || !isHeaderKept(segment)) return false;
    const end = segment.writes[0]?.end ?? SEGMENT_HEADER_BYTES;
    this.#options.checkers.get(partition)?.damaged(node.id, segments.at(-3)?.firstIndex ?? segment.firstIndex);
    segment.file.damage(0, new Uint8Array(end));
    const before = segments.at(-3);
    const last = before?.writes.at(-1);
    if (before !== undefined && last !== undefined) before.file.damage(last.position, new Uint8Array(last.end - last.position));
    const directory = node.partitionDirectory(partition);
    for (const [name, file] of directory === undefined ? [] : filesOf(directory)) {
      if (name.endsWith('.seal')) this.#flip(file, 0, file.durable().length);
    }
    node.disk.damages++;
    this.#record('start of a segment', node.id);
    return true;
  }

  /** Corrupts every copy of one entry. */
  #damageEveryCopy(): boolean {
    const random = this.#random;
    const { checkers } = this.#options;
    const nodes = this.#options.nodes();
    const partition = this.#partition();
    const images = nodes.map((node) => ({ node, segments: this.#image(node, partition) ?? [] }));
    const known = images[0]?.segments.flatMap(({ writes }) => writes.slice(0, -1)) ?? [];
    const index = known.length === 0 ? 0 : random.pick(known).firstIndex;
    const committed = checkers.get(partition)?.committed.entries[index];
    if (committed === undefined) return false;
    const places = images.map(({ node, segments }) => {
      const segment = segments.find(({ writes, limit }) => index < limit && writes.some((write) => isIn(index, write)));
      const write = segment?.writes.find((one) => isIn(index, one));
      return { node, segment, write, isLast: segment?.isNewest === true && write === segment.writes.at(-1) };
    });
    if (places.some(({ write, isLast }) => write === undefined || isLast)) return false;
    for (const { node, segment, write } of places) {
      if (segment === undefined || write === undefined) continue;
      checkers.get(partition)?.damaged(node.id, write.firstIndex);
      segment.file.damage(write.position, new Uint8Array(write.end - write.position));
      node.disk.damages++;
    }
    this.#record('every copy', `entry ${index}`);
    return true;
  }

  #partition(): number {
    return this.#random.pick([...this.#options.checkers.keys()]);
  }

  #image(node: SimNode, partition: number): SegmentImage[] | undefined {
    const directory = node.partitionDirectory(partition);
    return directory === undefined ? undefined : readLogImage(directory, { incarnation: node.incarnation, partition });
  }

  /** Picks a fully synced range, excluding the last write of the newest segment. */
  #pickRange(segment: SegmentImage): Range | undefined {
    const random = this.#random;
    const { writes, file, isNewest } = segment;
    const usable = isNewest ? writes.slice(0, -1) : writes;
    if (usable.length === 0 || (isNewest && !endsSound(segment))) return undefined;
    const first = random.integer(0, usable.length - 1);
    const count = random.pick([1, 1, 2, 5]);
    const damaged = usable.slice(first, first + count);
    const from = damaged[0]?.position ?? 0;
    const to = damaged.at(-1)?.end ?? 0;
    if (to > file.durable().length) return undefined;
    return { segment, from, to, writes: damaged };
  }

  /**
   * Whether another voter has a valid copy of each entry in these writes that is committed, or that another voter has
   * acknowledged.
   */
  #maySpare(node: SimNode, partition: number, { segment, writes }: Range): boolean {
    const checker = this.#options.checkers.get(partition);
    const others = this.#options.nodes().filter((other) => other !== node && this.#options.keeps(other));
    if (checker === undefined || others.length === 0) return false;
    // A node without snapshots needs its log to confirm a peer's, and may discard its own copies of entries.
    if (this.#options.nodes().some((one) => one.lacksSnapshots)) return false;
    const images = others.map((other) => this.#image(other, partition) ?? []);
    for (const { firstIndex, lastIndex } of writes) {
      for (let index = firstIndex; index <= lastIndex && index < segment.limit; index++) {
        const own = checker.heldAt(node.id, index);
        if (own === undefined) return false;
        const isCommitted = checker.committed.entries[index]?.term === own.term;
        const isKnown = isCommitted || others.some((other) => checker.heldAt(other.id, index)?.term === own.term);
        if (isKnown && !images.some((segments) => holdsSound(segments, own))) return false;
      }
    }
    return true;
  }

  /**
   * Whether these writes may be corrupted although no other node has some of their entries. Such entries cannot be
   * repaired, so the node must wait until the others elect a leader. A majority must therefore never be in that state
   * at once, or have unclear last writes.
   */
  #mayDamageOnlyCopy(node: SimNode, partition: number, { segment, writes }: Range, { isTail }: { readonly isTail: boolean }): boolean {
    const { checkers, mayCorrupt, isMinority } = this.#options;
    const nodes = this.#options.nodes();
    const checker = checkers.get(partition);
    if (checker === undefined) return false;
    const images = new Map(nodes.map((one) => [one, this.#image(one, partition) ?? []]));
    const isValidElsewhere = (place: EntryLocation) =>
      nodes.some((other) => other !== place.node && this.#options.keeps(other) && holdsSound(images.get(other) ?? [], place));
    // Excludes entries that were repaired or overwritten.
    const isOpen = (place: EntryLocation) =>
      place.partition !== partition ||
      (checker.heldAt(place.node.id, place.index)?.term === place.term && !holdsSound(images.get(place.node) ?? [], place));
    this.#unrepairable = this.#unrepairable.filter((place) => isOpen(place) && !isValidElsewhere(place));
    this.#tails = this.#tails.filter(isOpen);
    const places: EntryLocation[] = [];
    for (const { firstIndex, lastIndex } of writes) {
      for (let index = firstIndex; index <= lastIndex && index < segment.limit; index++) {
        const own = checker.heldAt(node.id, index);
        if (own !== undefined) places.push({ node, partition, index, term: own.term });
      }
    }
    const unrepairable = places.filter((place) => !isValidElsewhere(place));
    const tails = isTail ? places : [];
    if (unrepairable.length + tails.length > 0 && !this.#options.isEverybodyThere()) return false;
    if ([...this.#unrepairable, ...unrepairable].some((place) => place.partition === partition)) {
      const bound = [...this.#unrepairable, ...this.#tails, ...unrepairable, ...tails].filter((place) => place.partition === partition);
      // A stopped node may restart with a claim.
      const mayClaim = nodes.filter((one) => one.partitions().length === 0 || one.partitions().some(({ claim }) => claim !== undefined));
      if (!mayCorrupt || !isMinority(new Set([...bound.map((place) => place.node), ...mayClaim]), partition)) return false;
    }
    if (unrepairable.length > 0) this.#options.coverage.hit('rot: the only copy');
    this.#unrepairable.push(...unrepairable);
    this.#tails.push(...tails);
    this.#damaged.push(...places);
    return true;
  }

  /** Whether there may be corrupt entries that no other node has. */
  hasCorrupted(): boolean {
    return this.#unrepairable.length > 0;
  }

  /**
   * Whether a corrupt entry has not yet been repaired, truncated or compacted. If so, no node may be removed, because
   * it may have the last valid copy.
   */
  hasOpenDamage(): boolean {
    const { checkers } = this.#options;
    const images = new Map<string, readonly SegmentImage[]>();
    const imageOf = (node: SimNode, partition: number) => {
      const name = `${node.id} ${partition}`;
      const image = images.get(name) ?? this.#image(node, partition) ?? [];
      images.set(name, image);
      return image;
    };
    this.#damaged = this.#damaged.filter((place) => {
      const { node, partition, index, term } = place;
      const checker = checkers.get(partition);
      if (node.standing !== 'member' || checker === undefined || index <= checker.baseIndex(node.id)) return false;
      return checker.heldAt(node.id, index)?.term === term && !holdsSound([...imageOf(node, partition)], place);
    });
    return this.#damaged.length > 0;
  }

  #damage(node: SimNode, range: Range): void {
    const random = this.#random;
    const { segment, from, to } = range;
    const { file, isNewest } = segment;
    node.disk.damages++;
    if (!isNewest && file.pending.length === 0 && range.writes.at(-1) === segment.writes.at(-1) && random.chance(CUT_SHARE)) {
      file.cutTo(random.integer(from, to - 1));
      this.#record('cut short', node.id);
      return;
    }
    const choice = random.integer(1, 100);
    if (choice <= 45) {
      for (let flips = random.integer(1, 3); flips > 0; flips--) this.#flip(file, from, to - from);
      this.#record('bits', node.id);
    } else if (choice <= 65) {
      file.damage(from, new Uint8Array(to - from));
      this.#record('zeros', node.id);
    } else if (choice <= 75) {
      file.damage(from, random.bytes(to - from));
      this.#record('garbage', node.id);
    } else if (choice <= 88) {
      // A misdirected write: the intended location is zeroed, and the bytes land at the wrong one.
      const bytes = file.durable().slice(from, to);
      file.damage(from, new Uint8Array(to - from));
      const shift = SECTOR_BYTES * random.integer(1, 3);
      file.damage(from, bytes.subarray(Math.min(bytes.length, shift)));
      this.#record('misdirected', node.id);
    } else if (choice <= 93 && !isNewest && isHeaderKept(segment)) {
      this.#flip(file, 0, Math.min(SEGMENT_HEADER_BYTES, SECTOR_BYTES));
      this.#record('segment header', node.id);
    } else {
      this.#flip(file, from, to - from);
      this.#record('bits', node.id);
    }
  }

  #flip(file: FileImage, from: number, length: number): void {
    const random = this.#random;
    const at = from + random.integer(0, Math.max(0, length - 1));
    const byte = file.durable()[at];
    if (byte !== undefined) file.damage(at, Uint8Array.of(byte ^ (1 << random.integer(0, 7))));
  }

  #record(what: string, where: string): void {
    const { trace, scheduler, coverage } = this.#options;
    coverage.hit(`rot: ${what}`);
    trace.add(scheduler.now, 'rot', what, where);
  }
}

/** Whether the start of each segment stays known if its header or file is lost: the previous one's end shows it. */
function isStartKept({ segment, writes }: Range, segments: readonly SegmentImage[]): boolean {
  const next = segments[segments.indexOf(segment) + 1];
  if (!segment.isHeaderSound) return false;
  const end = segment.writes.at(-1);
  if (next === undefined || end === undefined || writes.at(-1) !== end) return true;
  return next.isHeaderSound && end.lastIndex + 1 >= next.firstIndex;
}

function filesOf(directory: DirectoryImage): [string, FileImage][] {
  const files: [string, FileImage][] = [];
  for (const [name, node] of directory.durable()) if (node instanceof FileImage) files.push([name, node]);
  return files;
}
