// Verifies an audit log: every line must match its digest and chain to the previous line, even across rotated files.
// The `audit-end` events in the node's log are checked too, to detect truncation.
import { type AuditLine, type AuditPosition, CHAIN_START, readLine } from './audit-line.ts';
import { tornDigest } from './last-line.ts';

export interface AuditPart {
  readonly name: string;
  readonly bytes: Buffer;
}

/** An `audit-end` event from the node's log: the last audit line at that time. */
export interface LoggedEnd extends AuditPosition {
  readonly node: string;
  readonly time: string;
}

interface Location {
  readonly file: string;
  /** The line number in the file, starting at 1. */
  readonly line: number;
}

export interface AuditFinding extends Location {
  readonly what: string;
}

export interface AuditVerdict {
  readonly lines: number;
  readonly first: AuditPosition | undefined;
  readonly last: AuditPosition | undefined;
  /** Lines that were changed, removed, added or reordered. */
  readonly findings: readonly AuditFinding[];
  /** What could not be verified. */
  readonly notes: readonly string[];
}

/** `parts` are the files of one node, in any order. */
export function verifyAudit(parts: readonly AuditPart[], loggedEnds: readonly LoggedEnd[] = []): AuditVerdict {
  const check = new Verifier();
  for (const part of inOrder(parts)) check.addFile(part);
  return check.end(loggedEnds);
}

interface Fragment {
  readonly at: Location;
  readonly bytes: Buffer;
}

class Verifier {
  readonly #findings: AuditFinding[] = [];
  readonly #notes: string[] = [];
  readonly #digests = new Set<string>();
  /** Unparsable fragments since the last complete line. */
  #torn: Fragment[] = [];
  #lines = 0;
  #first: AuditLine | undefined;
  #last: AuditLine | undefined;
  #lastAt: Location = { file: '', line: 0 };

  addFile({ name, bytes }: AuditPart): void {
    if (this.#lines === 0) this.#lastAt = { file: name, line: 1 };
    const pieces = splitLines(bytes);
    const endsWithNewline = pieces.at(-1)?.length === 0;
    if (endsWithNewline) pieces.pop();
    for (const [position, piece] of pieces.entries()) {
      const at = { file: name, line: position + 1 };
      const line = readLine(piece);
      if (line === undefined) this.#torn.push({ at, bytes: piece });
      else this.#addLine(line, at);
    }
    if (!endsWithNewline && this.#torn.length === 0)
      this.#findings.push({ ...this.#lastAt, what: 'the newline after this line is missing' });
  }

  end(loggedEnds: readonly LoggedEnd[]): AuditVerdict {
    this.#checkTorn(undefined);
    if (this.#lines === 0) this.#findings.push({ ...this.#lastAt, what: 'no audit log lines found' });
    const [first, last] = [this.#first, this.#last];
    if (first !== undefined && first.number > 1)
      this.#notes.push(`the lines 1 to ${first.number - 1} are in none of these files: were they deleted on purpose?`);
    for (const { number, digest, node, time } of loggedEnds) {
      if (node !== first?.record.node || time < String(first.record.time) || this.#digests.has(digest)) continue;
      this.#findings.push({
        ...this.#lastAt,
        what: `the log of ${node} records a different line ${number}: the audit log was truncated or rewritten`,
      });
    }
    if (loggedEnds.length === 0 && last !== undefined)
      this.#notes.push(`only the log of the node can confirm that line ${last.number} was the last one: see --log`);
    return { lines: this.#lines, first, last, findings: this.#findings, notes: this.#notes };
  }

  #addLine(line: AuditLine, at: Location): void {
    const torn = this.#checkTorn(line, at);
    if (!line.isValid) this.#findings.push({ ...at, what: 'this line was changed' });
    if (this.#last !== undefined) this.#compare(this.#last, line, { at, torn });
    this.#first ??= line;
    this.#last = line;
    this.#lastAt = at;
    this.#lines++;
    this.#digests.add(line.digest);
  }

  #compare(last: AuditLine, { number, previous }: AuditLine, between: { readonly at: Location; readonly torn: number }): void {
    const { at, torn } = between;
    if (number === last.number + 1 && previous === last.digest) return;
    if (number === 1 && previous === CHAIN_START.digest) {
      this.#notes.push(`a new log begins in ${at.file}, line ${at.line}: nothing proves which was the last line before it`);
      return;
    }
    const missing = number - last.number - 1;
    if (torn > 0 && missing === torn) return;
    const what =
      missing > 0
        ? `${missing === 1 ? 'a line is' : `${missing} lines are`} missing before this one: number ${number} follows ${last.number}`
        : missing === 0
          ? 'the line before this one is not the one that was written'
          : `this line is out of order: number ${number} follows ${last.number}`;
    this.#findings.push({ ...at, what });
  }

  /**
   * Checks the pending fragments. A node that was killed during a write records their digest in an `interrupted` line.
   * Returns the number of fragments that no such line explains.
   */
  #checkTorn(next: AuditLine | undefined, at: Location = this.#lastAt): number {
    const torn = this.#torn;
    const explains = next?.record.event === 'interrupted';
    if (torn.length === 0) {
      if (explains) this.#findings.push({ ...at, what: 'the partial line that a crash left before this one is missing' });
      return 0;
    }
    this.#torn = [];
    if (explains && next.record.torn === tornDigest(torn.map(({ bytes }) => bytes))) return 0;
    const what =
      next === undefined ? 'this line is incomplete: if the node was killed, it records that at its next start' : 'this line was changed';
    this.#findings.push({ ...(torn[0]?.at ?? at), what });
    return torn.length;
  }
}

function splitLines(bytes: Buffer): Buffer[] {
  const pieces: Buffer[] = [];
  let from = 0;
  for (let to = bytes.indexOf(0x0a); to >= 0; to = bytes.indexOf(0x0a, from)) {
    pieces.push(bytes.subarray(from, to));
    from = to + 1;
  }
  return [...pieces, bytes.subarray(from)];
}

function firstLineIn(pieces: readonly Buffer[]): AuditLine | undefined {
  for (const piece of pieces) {
    const line = readLine(piece);
    if (line !== undefined) return line;
  }
  return undefined;
}

/** Orders the files by their hash chain, and by time where the chain is broken. */
function inOrder(parts: readonly AuditPart[]): AuditPart[] {
  const known = parts.map((part) => {
    const pieces = splitLines(part.bytes);
    const first = firstLineIn(pieces);
    return { part, previous: first?.previous, time: String(first?.record.time), last: firstLineIn(pieces.toReversed())?.digest };
  });
  const left = known.sort((one, other) => (one.time < other.time ? -1 : Number(one.time > other.time)));
  const ordered: typeof known = [];
  while (left.length > 0) {
    const end = ordered.at(-1)?.last;
    const successor = left.findIndex(({ previous }) => previous === end);
    const head = left.findIndex(({ previous }) => left.every(({ last }) => last !== previous));
    ordered.push(...left.splice(Math.max(0, successor >= 0 && end !== undefined ? successor : head), 1));
  }
  return ordered.map(({ part }) => part);
}
