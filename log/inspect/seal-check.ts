// Checks a seal against its segment: the end position, chain digest, terms, frame locations, membership entries, and
// the digest of the bytes between payloads.
import { isDeepStrictEqual } from 'node:util';
import type { Disk } from '../../consensus/ports/disk.ts';
import type { TermRun } from '../../consensus/vocabulary/types.ts';
import type { FileWindow } from '../disk/file-window.ts';
import { readSmallFile } from '../disk/small-file.ts';
import { equalBytes } from '../format/bytes.ts';
import { frameBytes } from '../format/frame.ts';
import { encodeSegmentHeader, SEGMENT_HEADER_BYTES } from '../format/segment-header.ts';
import { decodeSeal, isSealOf, SEAL_BYTES_MAX, type Seal, sealName } from '../segments/seal.ts';
import { SealDigest } from '../segments/seal-digest.ts';
import type { FrameLocation } from '../segments/segment-index.ts';
import type { ChainEnd } from './chain-check.ts';
import { type Finding, findingOf, NEXT } from './finding.ts';
import type { SegmentInventory } from './partition-inventory.ts';
import type { WalkedFrame } from './segment-walk.ts';

export interface SealLocation {
  readonly disk: Disk;
  readonly partition: number;
  readonly incarnation: string;
  readonly segment: SegmentInventory;
}

/** Compares one seal with the frames of its segment as they are walked. */
export class SealCheck {
  readonly #seal: Seal;
  readonly #about: Pick<Finding, 'code' | 'partition' | 'file' | 'next'>;
  readonly #segment: SegmentInventory;
  readonly #locations: readonly FrameLocation[];
  readonly #terms: TermRun[] = [];
  readonly #memberships: number[] = [];
  readonly #digest: SealDigest;
  #locationsSeen = 0;
  #lastTimestamp = 0;
  #endPosition = SEGMENT_HEADER_BYTES;

  private constructor(seal: Seal, location: SealLocation, about: Pick<Finding, 'code' | 'partition' | 'file' | 'next'>) {
    this.#seal = seal;
    this.#locations = seal.index.locations;
    this.#segment = location.segment;
    this.#about = about;
    this.#digest = new SealDigest(encodeSegmentHeader(seal.header));
  }

  /** Returns a check for the segment's seal, a finding if the seal is corrupt, or `undefined` if there is none. */
  static async open(location: SealLocation): Promise<SealCheck | Finding | undefined> {
    const { disk, partition, incarnation, segment } = location;
    if (!segment.isSealed) return undefined;
    const file = `${segment.file.slice(0, -segment.name.length)}${sealName(segment)}`;
    const about = { code: 'SEAL' as const, partition, file, next: NEXT.start };
    try {
      const bytes = await readSmallFile(disk, file, SEAL_BYTES_MAX);
      const seal = decodeSeal(bytes, { incarnation, partition, sequence: segment.sequence });
      if (seal?.header.firstIndex === segment.firstIndex) return new SealCheck(seal, location, about);
      return { ...about, severity: 'damage', what: 'the seal is damaged, or belongs to another segment' };
    } catch (error) {
      return findingOf(error, about);
    }
  }

  /** Adds a live frame. `window` reads the segment file, and must be used only by this check. */
  async frame({ header, position }: WalkedFrame, window: FileWindow): Promise<void> {
    const { payloadBytes } = header;
    const location = this.#locations[this.#locationsSeen];
    if (location?.index === header.index && location.position === position && location.firstOffset === header.firstOffset)
      this.#locationsSeen++;
    if (this.#terms.at(-1)?.term !== header.term) this.#terms.push({ firstIndex: header.index, term: header.term });
    if (header.type === 'membership') this.#memberships.push(header.index);
    this.#lastTimestamp = header.timestamp;
    this.#endPosition = position + frameBytes(payloadBytes);
    await this.#digest.addFrame(window, { position, payloadBytes });
  }

  /** Completes the check. All live entries must have been valid, and `end` is the state of the log after them. */
  async finish(end: ChainEnd, window: FileWindow): Promise<Finding | undefined> {
    const { index, digest, header } = this.#seal;
    const block = await window.bytes(0, SEGMENT_HEADER_BYTES);
    if (!isSealOf(this.#seal, block) || index.end.lastIndex !== end.lastIndex) {
      return { ...this.#about, severity: 'note', what: 'the seal is older than its segment' };
    }
    const isSame =
      index.end.lastTerm === end.lastTerm &&
      index.end.nextOffset === end.nextOffset &&
      end.lastDigest !== undefined &&
      equalBytes(index.end.lastDigest, end.lastDigest) &&
      index.endPosition === this.#endPosition &&
      index.lastTimestamp === this.#lastTimestamp &&
      this.#locationsSeen === this.#locations.length &&
      isDeepStrictEqual(index.termRuns, this.#terms) &&
      isDeepStrictEqual(index.memberships, this.#memberships);
    if (!isSame) return { ...this.#about, severity: 'damage', what: 'the seal does not match its segment' };
    await this.#digest.addUpTo(window, this.#endPosition);
    const isFramingIntact = digest === undefined || equalBytes(this.#digest.value(), digest);
    if (isFramingIntact && equalBytes(block, encodeSegmentHeader(header))) return undefined;
    const { file: segmentFile } = this.#segment;
    const what = 'the segment has changed since it was sealed, although every entry is valid';
    return { ...this.#about, severity: 'damage', file: segmentFile, what, next: NEXT.repair };
  }
}
