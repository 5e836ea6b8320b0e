// What the checker retains of the log of one partition while it replays it, and what that log can and cannot prove.
import type { Call } from '../record/calls.ts';
import type { Replica } from '../record/run-record.ts';
import type { Evidence, History } from './evidence.ts';
import { ANOMALIES, type Finding, type Findings, type LogPosition } from './findings.ts';

/** The state that all checks of one partition share. */
export interface Scope {
  /** The calls of this partition. */
  readonly calls: readonly Call[];
  readonly log: ReplayedLog;
  readonly history: History;
  readonly findings: Findings;
  /** The names of the run's scoped callers. */
  readonly scopedCallers: ReadonlySet<string | undefined>;
}

export class ReplayedLog {
  readonly from: number;
  /** The highest offset that has been replayed. */
  last: number;
  /** Whether any transaction so far was foreign: outside the run's prefix, and so collected only as a digest. */
  hasForeign = false;
  /** Whether the log starts before the first transaction under the run's prefix. */
  readonly hasStart: boolean;
  readonly #replica: Replica;
  readonly #history: History;
  readonly #prefix: string;
  readonly #builtInPrefixes: readonly string[];
  /** By offset, starting at `from`. A foreign transaction has `null`. */
  readonly #keys: (string | null)[] = [];

  constructor(replica: Replica, calls: readonly Call[], { prefix, workloads }: Evidence['run'], history: History) {
    this.from = replica.from;
    this.last = replica.from - 1;
    this.#replica = replica;
    this.#history = history;
    this.#prefix = prefix;
    // The built-in workloads use only partition 1.
    this.#builtInPrefixes = replica.partition === 1 ? workloads.map((name) => `${prefix}${name}/`) : [];
    const isEarlier = (call: Call): boolean => 'key' in call && this.isOwn(call.key) && (call.offset ?? Infinity) < this.from;
    this.hasStart = this.from <= 1 || (prefix !== '' && !calls.some(isEarlier));
  }

  append(offset: number, key: string | null): void {
    this.#keys[offset - this.from] = key;
    this.last = offset;
    this.hasForeign ||= key === null;
  }

  keyAt(offset: number): string | null | undefined {
    return this.#keys[offset - this.from];
  }

  at(offset: number): LogPosition {
    return { node: this.#replica.node, partition: this.#replica.partition, offset };
  }

  /** Whether a key, an account or a list is under the run's prefix. */
  isOwn(name: string): boolean {
    return name.startsWith(this.#prefix);
  }

  /** Whether a key, an account or a list belongs to a built-in workload. */
  isBuiltIn(name: string): boolean {
    return this.#builtInPrefixes.some((prefix) => name.startsWith(prefix));
  }

  /** After the replay: whether the log must contain everything that any call could observe. */
  get isComplete(): boolean {
    const isWhole = this.#replica.error === undefined && this.last >= this.#replica.to;
    return isWhole && this.#history.isComplete;
  }
}

/** Reports a finding about accounts or lists, unless a foreign transaction may have changed one of them. */
export function reportState({ log, findings }: Scope, names: readonly string[], finding: Finding): void {
  const exposed = log.hasForeign ? names.find((name) => !log.isBuiltIn(name)) : undefined;
  if (exposed === undefined) findings.report(finding);
  else findings.doubt(ANOMALIES[finding.anomaly][0], `A transaction outside the run's prefix may have changed ${exposed}`);
}
