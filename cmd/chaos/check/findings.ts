// The catalog of checks and anomaly classes, and the collector to which all parts of the checker report.
import type { Call } from '../record/calls.ts';
import type { CheckResult, Violation } from '../record/result.ts';

/** For each check: the guarantee, and what it counts. */
const CHECKS = {
  durability: ['No acknowledged write was lost or altered', 'receipt'],
  'exactly-once': ['No write took effect twice', 'idempotency key'],
  'unique-tags': ['No value of a unique tag was paid twice', 'tagged payment'],
  'no-phantoms': ['No refused or unrequested write took effect', 'transaction'],
  declines: ['Every decline was justified', 'decline'],
  serializability: ['All reads and writes were strictly serializable', 'operation'],
  conservation: ['No money was created or destroyed', 'account transaction'],
  limits: ['No account limit or hold was exceeded', 'account transaction'],
  tails: ['Readers received every transaction once and in order', 'received transaction'],
  replicas: ['All nodes have the same log', 'log record'],
  availability: ['The cluster kept accepting writes', 'acknowledged write'],
  progress: ['Readers kept up, and no sick node held clients back', 'read'],
  faults: ['Every fault took effect', 'fault'],
  'service-outcomes': ['The service had to handle unknown outcomes', 'service write'],
  outcomes: ['The run resolved every unknown outcome of its history', 'unknown outcome'],
  evidence: ['The run finished and its records are complete', 'call'],
} as const;

export type CheckName = keyof typeof CHECKS;

/** A result lists these only if the run has something for them to check. */
const OPTIONAL_CHECKS: readonly string[] = ['unique-tags', 'progress', 'service-outcomes'] satisfies CheckName[];

/** For each anomaly class: the check that it fails, and its meaning for a reader who is not an engineer. */
export const ANOMALIES = {
  'lost-write': ['durability', 'an acknowledged write was lost'],
  'moved-write': ['durability', 'an acknowledged write changed its position in the log'],
  'altered-write': ['durability', 'a write was stored differently from its request'],
  'wrong-receipt': ['durability', 'a receipt stated other effects than the write had'],
  'wrong-split': ['durability', 'a payment took the wrong amounts from its sources'],
  'shared-key': ['durability', 'a business operation was acknowledged, but another one took effect under its idempotency key'],
  'duplicate-key': ['exactly-once', 'a write was stored twice'],
  'conflicting-receipts': ['exactly-once', 'retries of one write received different results'],
  'duplicate-intent': ['exactly-once', 'a business operation took effect twice, under different idempotency keys'],
  'double-reversal': ['exactly-once', 'a payment or a refund was reversed twice'],
  'duplicate-payment': ['unique-tags', 'two payments have the same value of a unique tag'],
  'refused-write': ['no-phantoms', 'a write that was reported as failed took effect'],
  'declined-write': ['no-phantoms', 'a declined payment took effect'],
  'voided-write': ['no-phantoms', 'a cancelled write took effect'],
  'unrequested-write': ['no-phantoms', 'the log contains a write that no client requested'],
  'lost-decline': ['declines', 'a decline was not recorded as it was reported'],
  'unjustified-decline': ['declines', 'a valid payment was declined'],
  'real-time-order': ['serializability', 'writes were stored in the wrong order'],
  'lost-update': ['serializability', 'a write overwrote a concurrent one'],
  'write-skew': ['serializability', 'a write was based on outdated data'],
  'aborted-read': ['serializability', 'a client read data that was never committed'],
  'dirty-read': ['serializability', 'a write was based on uncommitted data'],
  'stale-read': ['serializability', 'a client read outdated data'],
  'fractured-read': ['serializability', 'a client read an inconsistent state'],
  'future-read': ['serializability', 'a client read data before it could have been committed'],
  'non-monotonic-read': ['serializability', 'a read returned older data than an earlier read'],
  'balance-mismatch': ['conservation', 'a transaction recorded a wrong balance'],
  'account-mismatch': ['conservation', "a node's accounts do not match its log"],
  'unbalanced-asset': ['conservation', 'money was created or destroyed'],
  'limit-exceeded': ['limits', 'an account exceeded its limit or budget'],
  'double-capture': ['limits', 'a hold was captured after it had ended'],
  'over-capture': ['limits', 'more money was captured than was held'],
  'hold-mismatch': ['limits', 'a hold changed in a way that its history does not allow'],
  'over-refund': ['limits', 'more money was refunded than was paid'],
  'refund-mismatch': ['limits', 'a refund did not match its original'],
  'tail-gap': ['tails', 'a reader missed a transaction'],
  'tail-repeat': ['tails', 'a reader received a transaction twice'],
  'tail-reorder': ['tails', 'a reader received transactions out of order'],
  'tail-mismatch': ['tails', 'a reader received a transaction that is not in the log'],
  'log-gap': ['replicas', "a node's log skips or repeats a position"],
  'divergent-log': ['replicas', 'the nodes have different logs'],
  'divergent-digest': ['replicas', 'the nodes report different histories'],
  unavailable: ['availability', 'the cluster accepted no writes for longer than allowed'],
  'stalled-reader': ['progress', 'a reader fell behind for longer than allowed'],
  'unavailable-reads': ['progress', "a client's reads failed for longer than allowed"],
  'slow-leader': ['progress', 'payments kept waiting for one slow disk'],
} as const satisfies Record<string, readonly [CheckName, string]>;

export type Anomaly = keyof typeof ANOMALIES;

/** Identifies a line of a node's log. Only the lines of reported violations are loaded again. */
export interface LogPosition {
  readonly node: string;
  readonly partition: number;
  readonly offset: number;
}

export interface Finding {
  readonly anomaly: Anomaly;
  readonly message: string;
  readonly calls?: readonly (Call | undefined)[];
  readonly positions?: readonly LogPosition[];
}

/** Further violations of a class are only counted. */
const EXAMPLES_PER_ANOMALY_MAX = 3;
const DOUBTS_SHOWN_MAX = 6;

interface Tally {
  examined: number;
  violationCount: number;
  detail?: string;
  readonly examples: Finding[];
  readonly doubts: Set<string>;
}

export class Findings {
  readonly #tallies = Object.fromEntries(
    Object.keys(CHECKS).map((name): [string, Tally] => [name, { examined: 0, violationCount: 0, examples: [], doubts: new Set() }]),
  ) as Record<CheckName, Tally>;

  examined(check: CheckName, count = 1): void {
    this.#tallies[check].examined += count;
  }

  /** Replaces the default detail of a check that passes. */
  describe(check: CheckName, detail: string): void {
    this.#tallies[check].detail = detail;
  }

  report(finding: Finding): void {
    const tally = this.#tallies[ANOMALIES[finding.anomaly][0]];
    tally.violationCount++;
    if (tally.examples.filter(({ anomaly }) => anomaly === finding.anomaly).length < EXAMPLES_PER_ANOMALY_MAX) tally.examples.push(finding);
  }

  /** Records missing evidence, which makes the check inconclusive unless it fails. */
  doubt(check: CheckName, reason: string): void {
    this.#tallies[check].doubts.add(reason);
  }

  positions(): LogPosition[] {
    return Object.values(this.#tallies).flatMap(({ examples }) => examples.flatMap(({ positions = [] }) => positions));
  }

  results(transactionsAt: (position: LogPosition) => readonly unknown[]): CheckResult[] {
    const results = (Object.keys(CHECKS) as CheckName[]).map((name) => {
      const tally = this.#tallies[name];
      const violations = tally.examples.map(({ anomaly, message, calls = [], positions = [] }): Violation => {
        const distinct = new Map(positions.map((position) => [`${position.node} ${position.partition} ${position.offset}`, position]));
        return {
          anomaly,
          message,
          calls: [...new Set(calls)].filter((call) => call !== undefined),
          transactions: [...distinct.values()].flatMap((at) => transactionsAt(at).map((transaction) => ({ node: at.node, transaction }))),
        };
      });
      return { name, title: CHECKS[name][0], ...statusOf(name, tally), violationCount: tally.violationCount, violations };
    });
    return results.filter(({ name, status }) => status !== 'skipped' || !OPTIONAL_CHECKS.includes(name));
  }
}

function statusOf(name: CheckName, { examined, violationCount, detail, examples, doubts }: Tally): Pick<CheckResult, 'status' | 'detail'> {
  if (violationCount > 0) return { status: 'failed', detail: `${counted(violationCount, 'violation')}. ${examples[0]?.message}` };
  if (doubts.size > 0) {
    const more = doubts.size > DOUBTS_SHOWN_MAX ? [`and ${doubts.size - DOUBTS_SHOWN_MAX} more`] : [];
    const reasons = [...doubts].slice(0, DOUBTS_SHOWN_MAX).map((reason) => reason.replace(/\.$/, ''));
    return { status: 'inconclusive', detail: `${[...reasons, ...more].join('; ')}.` };
  }
  if (examined === 0) return { status: 'skipped', detail: `The run has no ${CHECKS[name][1]}s to check.` };
  return { status: 'passed', detail: detail ?? `Checked ${counted(examined, CHECKS[name][1])}.` };
}

/** Such as "1 fault" or "1,200 faults". */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`;
}

export function secondsText(ms: number): string {
  return `${Number((ms / 1000).toFixed(ms < 1000 ? 3 : 2))} s`;
}
