// Compares the logs of the replicas of one partition line by line, and selects the log against which the history is
// checked. A log that ends early is inconclusive. A log that differs, or skips an offset, is a violation.
import { withoutWhiteSpace } from '../../../rpc/formats/transaction-json.ts';
import { readFailure } from '../record/read-run.ts';
import { RESTORED_NODE, type Replica } from '../record/run-record.ts';
import type { Evidence } from './evidence.ts';
import { counted, type Findings } from './findings.ts';
import { logName, offsetOf, parseLogLine } from './log-lines.ts';

/** The id of the cluster in a transaction's cursor. */
const CURSOR_CLUSTER = /^(\{[^{]*?"place":\s*"p\d+)-([0-9a-f]+)/;

/** The most reliable log of a partition. */
export interface ReferenceLog {
  readonly replica: Replica;
  /** How many of its lines are readable. */
  readonly lineCount: number;
}

class LogCursor {
  readonly replica: Replica;
  /** The current line and its offset, which is infinite at the end. */
  line = '';
  offset = 0;
  /** The next three fields describe the lines before the current one. */
  lineCount = 0;
  last: number;
  isGapless = true;
  /** The number of offsets at which most other replicas have a different line. */
  outvoted = 0;
  readonly #lines: Iterator<string>;
  readonly #findings: Findings;

  constructor(replica: Replica, evidence: Evidence, findings: Findings) {
    this.replica = replica;
    this.last = replica.from - 1;
    this.#findings = findings;
    this.#lines = (function* () {
      yield* evidence.log(replica.node, replica.partition);
    })();
    this.#read();
  }

  advance(): void {
    const { node, partition } = this.replica;
    if (this.offset !== this.last + 1) {
      const message = `The log of ${node} has offset ${this.offset} where offset ${this.last + 1} belongs.`;
      const positions = [this.last, this.offset].map((offset) => ({ node, partition, offset }));
      this.#findings.report({ anomaly: 'log-gap', message, positions });
      this.isGapless = false;
    }
    this.last = this.offset;
    this.lineCount++;
    this.#read();
  }

  /** Stops reading the log if the current line is malformed. Returns whether it stopped. */
  maybeAbandon(): boolean {
    const parsed = parseLogLine(this.line);
    if ('value' in parsed && offsetOf(this.line) !== undefined) return false;
    const problem = 'problem' in parsed ? parsed.problem : 'the offset is invalid';
    this.#findings.doubt('replicas', `${logName(this.replica.node, this.replica.partition)}, line ${this.lineCount + 1}: ${problem}`);
    this.#lines.return?.();
    this.offset = Infinity;
    return true;
  }

  #read(): void {
    this.offset = Infinity;
    try {
      const next = this.#lines.next();
      if (next.done === true) return;
      this.line = next.value;
      this.offset = offsetOf(this.line) ?? Infinity;
      if (this.offset !== this.last + 1) this.maybeAbandon();
    } catch (error) {
      this.#findings.doubt('replicas', readFailure(logName(this.replica.node, this.replica.partition), error));
    }
  }
}

/** Returns `undefined` if there is no replica. */
export function compareReplicas(replicas: readonly Replica[], evidence: Evidence, findings: Findings): ReferenceLog | undefined {
  for (const { node, partition, error } of replicas) {
    if (error !== undefined) findings.doubt('replicas', `Partition ${partition} of ${node} could not be read: ${error}`);
  }
  const cursors = replicas.map((replica) => new LogCursor(replica, evidence, findings));
  for (;;) {
    const offset = cursors.reduce((lowest, cursor) => Math.min(lowest, cursor.offset), Infinity);
    if (offset === Infinity) break;
    let current = cursors.filter((cursor) => cursor.offset === offset);
    normalizeRestoredLine(current);
    if (current.some(({ line }) => line !== current[0]?.line) || current.length === 1) {
      current = current.filter((cursor) => !cursor.maybeAbandon());
      // The first cluster id may have come from an abandoned line.
      normalizeRestoredLine(current);
      compareLines(current, findings);
    }
    findings.examined('replicas', current.length);
    for (const cursor of current) cursor.advance();
  }
  for (const { replica, last } of cursors) {
    if (last >= replica.to || replica.error !== undefined) continue;
    findings.doubt('replicas', `${logName(replica.node, replica.partition)} ends at offset ${last} instead of ${replica.to}`);
  }
  compareDigests(replicas, findings);
  const nodes = new Set(evidence.replicas.map(({ node }) => node));
  findings.describe('replicas', `The logs and chain digests of ${counted(nodes.size, 'node')} are identical and have no gaps.`);
  const [best] = cursors.sort(
    (left, right) =>
      Number(right.isGapless) - Number(left.isGapless) ||
      right.last - left.last ||
      left.replica.from - right.replica.from ||
      left.outvoted - right.outvoted ||
      Number(left.replica.error !== undefined) - Number(right.replica.error !== undefined),
  );
  return best === undefined ? undefined : { replica: best.replica, lineCount: best.lineCount };
}

/** A restore creates a new cluster, so the restored node is compared as if it had the id of the original. */
function normalizeRestoredLine(cursors: readonly LogCursor[]): void {
  const restored = cursors.find(({ replica }) => replica.node === RESTORED_NODE);
  if (restored === undefined) return;
  const clusterId = cursors.find((cursor) => cursor !== restored)?.line.match(CURSOR_CLUSTER)?.[2];
  if (clusterId !== undefined) restored.line = restored.line.replace(CURSOR_CLUSTER, `$1-${clusterId}`);
}

function compareLines(cursors: readonly LogCursor[], findings: Findings): void {
  if (cursors.length < 2) return;
  const lines = cursors.map(({ line }) => withoutWhiteSpace(line));
  const [first, other] = [cursors[0], cursors[lines.findIndex((line) => line !== lines[0])]];
  if (first === undefined || other === undefined) return;
  for (const [at, cursor] of cursors.entries())
    if (lines.filter((line) => line === lines[at]).length * 2 <= lines.length) cursor.outvoted++;
  findings.report({
    anomaly: 'divergent-log',
    message: `${first.replica.node} and ${other.replica.node} have different transactions at offset ${first.offset}.`,
    positions: [first, other].map(({ replica: { node, partition }, offset }) => ({ node, partition, offset })),
  });
}

function compareDigests(replicas: readonly Replica[], findings: Findings): void {
  const readable = replicas.filter(({ error }) => error === undefined);
  for (const { node, digest } of readable) if (digest === '') findings.doubt('replicas', `${node} reported no chain digest`);
  const [first, ...others] = readable.filter(({ digest }) => digest !== '');
  const other = others.find(({ digest }) => digest !== first?.digest);
  if (first === undefined || other === undefined) return;
  const message = `In partition ${first.partition}, the chain digest is ${first.digest} on ${first.node} and ${other.digest} on ${other.node}.`;
  findings.report({ anomaly: 'divergent-digest', message });
}
