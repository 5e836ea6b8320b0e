// Follows the digest chain of one partition entry by entry, across corruption. It tracks the expected next entry,
// determines which entries were lost in a corrupt region (a hole), and resumes the chain after it.
import type { EntryBody } from '../../consensus/vocabulary/types.ts';
import { equalBytes } from '../format/bytes.ts';
import { chainDigest } from '../format/chain-digest.ts';
import { isSameEnd, type LogEnd } from '../format/log-end.ts';
import { type Finding, NEXT } from './finding.ts';
import type { WalkedFrame } from './segment-walk.ts';

/** The end of the log so far. `lastDigest` is unknown immediately after a corrupt entry. */
export type ChainEnd = Omit<LogEnd, 'lastDigest'> & { readonly lastDigest: Uint8Array | undefined };

/** The location of a finding. */
export interface ChainLocation {
  readonly partition: number;
  readonly file: string;
  readonly position: number;
}

/** An open hole: a corrupt region that may have contained the next entries. */
interface Hole extends ChainLocation, HoleDetails {}

interface HoleDetails {
  readonly bytes: number;
  /** The hole extends at least to this entry. */
  readonly to?: number;
  readonly what: string;
}

/** A saved state of `ChainCheck`, for `backTo`. */
export interface ChainMark {
  readonly end: ChainEnd;
  readonly hole: Hole | undefined;
  readonly entries: number;
  readonly transactions: number;
}

export class ChainCheck {
  /** The digests of the requested indexes. A value is `undefined` until its entry is reached, or if it is corrupt. */
  readonly digests: Map<number, Uint8Array | undefined>;
  #end: ChainEnd;
  #hole: Hole | undefined;
  #entries = 0;
  #transactions = 0;
  /** Called with each entry whose checksums hold. */
  onEntry: ((entry: EntryBody) => void) | undefined;

  /** `start` is the state of the log before its first entry. `wanted` lists the indexes to record in `digests`. */
  constructor(start: LogEnd, wanted: readonly number[]) {
    this.#end = start;
    this.digests = new Map(wanted.map((index) => [index, index === start.lastIndex ? start.lastDigest : undefined]));
  }

  get hasHole(): boolean {
    return this.#hole !== undefined;
  }

  get end(): ChainEnd {
    return this.#end;
  }

  get mark(): ChainMark {
    return { end: this.#end, hole: this.#hole, entries: this.#entries, transactions: this.#transactions };
  }

  /** Restores the state at `mark`, discarding any hole opened since. */
  backTo(mark: ChainMark): void {
    this.#end = mark.end;
    this.#entries = mark.entries;
    this.#transactions = mark.transactions;
    this.#hole = mark.hole;
  }

  /** Opens a hole. Further corruption before the next valid frame belongs to the same hole. */
  hole(location: ChainLocation, damage: HoleDetails): void {
    this.#hole ??= { ...location, ...damage };
  }

  /** Records that the open hole, if there is one, extends at least to entry `to`. */
  extendHole(to: number): void {
    if (this.#hole !== undefined && to > this.#end.lastIndex) this.#hole = { ...this.#hole, to };
  }

  /** Closes any open hole before entry `index`, whose frame header is valid. */
  closeBefore(index: number): Finding[] {
    return this.#closeHole(index - 1);
  }

  /** Checks a frame with a valid header and returns its findings. After a hole, it need not continue the chain. */
  frame(frame: WalkedFrame, options: { readonly location: ChainLocation; readonly isAfterHole: boolean }): Finding[] {
    const { location, isAfterHole } = options;
    const { header } = frame;
    const findings: Finding[] = [];
    const problem = isAfterHole && header.index > this.#end.lastIndex ? undefined : this.#mismatch(frame);
    if (problem !== undefined) {
      const isGap = header.index > this.#end.lastIndex + 1;
      const range = isGap ? { from: this.#end.lastIndex + 1, to: header.index - 1 } : { from: header.index, to: header.index };
      findings.push({ ...entriesFinding(location), ...range, what: problem });
    }
    const body: EntryBody = { ...header, payload: frame.payload };
    if (!frame.payloadChecksumHolds) {
      const what = 'the payload of an entry does not match its checksum';
      const { index } = header;
      findings.push({ ...entriesFinding(location), bytes: frame.payload.length, from: index, to: index, what });
    }
    if (frame.payloadChecksumHolds) this.onEntry?.(body);
    this.#entries++;
    this.#transactions += header.count;
    this.#end = {
      lastIndex: header.index,
      lastTerm: header.term,
      nextOffset: header.firstOffset + header.count,
      lastDigest: frame.payloadChecksumHolds ? chainDigest(header.previousDigest, header.index, body) : undefined,
    };
    if (this.digests.has(header.index)) this.digests.set(header.index, this.#end.lastDigest);
    return findings;
  }

  /** Starts a segment. `start` is the preceding log state from its header, or `undefined` if that is corrupt. */
  segment(start: LogEnd | undefined, location: ChainLocation & { readonly firstIndex: number }): Finding[] {
    const { firstIndex, ...where } = location;
    const findings = this.#closeHole(firstIndex - 1);
    const digest = this.#end.lastDigest ?? start?.lastDigest;
    const continues =
      this.#end.lastIndex === firstIndex - 1 &&
      (start === undefined || digest === undefined || isSameEnd({ ...this.#end, lastDigest: digest }, start));
    if (!continues && findings.length === 0) {
      const what = 'the previous segment is missing or has a different history';
      const isGap = this.#end.lastIndex < firstIndex - 1;
      const range = isGap ? { from: this.#end.lastIndex + 1, to: firstIndex - 1 } : { from: firstIndex, to: firstIndex };
      findings.push({ ...entriesFinding(where), ...range, what });
    }
    if (start !== undefined) this.#end = start;
    else if (!continues) this.#end = { ...this.#end, lastIndex: firstIndex - 1, lastDigest: undefined };
    return findings;
  }

  /** Ends the check. If a hole is still open, the number of lost entries is unknown. */
  finish(): Finding[] {
    return this.#closeHole(undefined);
  }

  #closeHole(to: number | undefined): Finding[] {
    const hole = this.#hole;
    this.#hole = undefined;
    if (hole === undefined) return [];
    const { bytes, what, partition, file, position } = hole;
    const from = this.#end.lastIndex + 1;
    const known = to ?? hole.to;
    const range = known === undefined ? { from } : known >= from ? { from, to: known } : {};
    return [{ ...entriesFinding({ partition, file, position }), bytes, ...range, what }];
  }

  #mismatch({ header }: WalkedFrame): string | undefined {
    const { lastIndex, lastTerm, nextOffset, lastDigest } = this.#end;
    const { index, term, firstOffset } = header;
    if (index !== lastIndex + 1) return `found entry ${index}, expected entry ${lastIndex + 1}`;
    if (term < lastTerm) return `entry ${index} has term ${term}, but the previous entry has term ${lastTerm}`;
    if (firstOffset !== nextOffset) return `entry ${index} begins at offset ${firstOffset}, not ${nextOffset}`;
    if (lastDigest !== undefined && !equalBytes(header.previousDigest, lastDigest))
      return `entry ${index} does not continue the digest chain`;
    return undefined;
  }
}

function entriesFinding(location: ChainLocation): Omit<Finding, 'what'> {
  return { ...location, severity: 'damage', code: 'ENTRIES', next: NEXT.repair };
}
