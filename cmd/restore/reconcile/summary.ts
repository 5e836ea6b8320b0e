// Lists the findings of a partition, and sums them up: the counts, how far services may resubmit, and what is at risk.
import { keyJson } from '../../../rpc/formats/transaction-json.ts';
import { changeText, isRestriction } from '../source/logged-changes.ts';
import { type Additions, additionsOf, BalanceDifferences } from './additions.ts';
import { Comparison } from './comparison.ts';
import type { ReconcileContext } from './context.ts';
import { blockerOf, type Finding } from './finding.ts';
import { keyOf, keyText } from './keys.ts';
import type { OldLog } from './old-log.ts';
import { type Partition, provenOffsetOf } from './partition.ts';
import { UNSEEN_DEPENDENCE } from './plan.ts';
import type { Applied } from './replay-sender.ts';

/** Bounds each list of a summary. The list of transactions has the rest. */
const NAMED_MAX = 1_000;

export type OnFindings = (old: OldLog, findings: readonly Finding[]) => Promise<void>;

interface Run {
  readonly onFindings: OnFindings;
  readonly applied: Applied | undefined;
  /** A transaction of the source is excluded, in any partition. */
  readonly hasExclusions: boolean;
}

export class Summary {
  readonly partition: Partition;
  readonly counts = { same: 0, missing: 0, differs: 0, excluded: 0 };
  /** The first finding that is missing or differs. */
  firstOpen: Finding | undefined;
  /** The `PARTITION:KEY` of the transactions that have a `blockerOf`. */
  readonly blocked: string[] = [];
  /** `--apply` would void a key, whatever precedes it. */
  hasVoids = false;
  /** The last source offset before the first finding that needs `--apply` or `--exclude`. */
  resubmitThrough: number;
  readonly #applied: Applied | undefined;
  readonly #unapplied: { readonly offset: number; readonly key: unknown; readonly change: string }[] = [];
  #unappliedCount = 0;
  readonly #warnings: string[] = [];
  #added: Additions['added'] = { count: 0, offsets: [] };
  #answers = 0;
  /** What moved or reserved money in the pause, although a complete source lacks it. */
  unexpected: Additions['unexpected'] = { count: 0, first: [] };
  /** In any partition. */
  readonly #hasExclusions: boolean;
  /** The restored offsets of the excluded transactions. */
  readonly #accepted = new Set<number>();
  readonly #balances = new BalanceDifferences();

  private constructor(partition: Partition, { applied, hasExclusions }: Run) {
    this.partition = partition;
    this.#applied = applied;
    this.#hasExclusions = hasExclusions;
    this.resubmitThrough = Math.max(partition.fork, partition.old.lastOffset);
  }

  static async of(partition: Partition, run: Run, client: ReconcileContext): Promise<Summary> {
    const { onFindings, hasExclusions } = run;
    const summary = new Summary(partition, run);
    const comparison = new Comparison(partition);
    for await (const findings of comparison.findings(client, 'comparing')) {
      for (const finding of findings) summary.#add(finding);
      await onFindings(partition.old, findings);
    }
    const compared = { matched: comparison.matched, accepted: summary.#accepted, hasExclusions, balances: summary.#balances };
    ({ added: summary.#added, unexpected: summary.unexpected } = await additionsOf(partition, compared));
    return summary;
  }

  /** Nothing is missing, differs, or was wrongly added. */
  get isClean(): boolean {
    return this.firstOpen === undefined && this.unexpected.count === 0;
  }

  /** Known only once every other transaction is back. */
  #balanceDifferences(): ReturnType<BalanceDifferences['list']> {
    return this.firstOpen === undefined ? this.#balances.list() : [];
  }

  #add(finding: Finding): void {
    const { transaction, verdict, warning, isExcluded } = finding;
    const { offset } = transaction;
    this.counts[verdict.result]++;
    if (isExcluded) {
      this.#balances.add(transaction, -1n);
      // The counterpart of an expiry can be a capture, which is counted on its own.
      if (verdict.newOffset !== undefined && transaction.kind !== 'expiry') this.#accepted.add(verdict.newOffset);
    }
    if (transaction.kind === 'answer') this.#answers++;
    if (warning !== undefined && this.#warnings.length < NAMED_MAX) this.#warnings.push(`${keyText(transaction)}: ${warning}`);
    if (verdict.result === 'same' || verdict.result === 'excluded') return;
    this.firstOpen ??= finding;
    if (blockerOf(verdict) !== undefined && this.blocked.length < NAMED_MAX)
      this.blocked.push(`${this.partition.old.partition}:${keyText(transaction)}`);
    this.hasVoids ||= verdict.action === 'void' && !verdict.isInOrder;
    if (verdict.action !== 'resubmit') this.resubmitThrough = Math.min(this.resubmitThrough, offset - 1);
    for (const change of isExcluded ? [] : transaction.changes) {
      if (isRestriction(change) && this.#unappliedCount++ < NAMED_MAX)
        this.#unapplied.push({ offset, key: keyJson(keyOf(transaction)), change: changeText(change) });
    }
  }

  toJSON(): object {
    const { old, fork, restored } = this.partition;
    return {
      partition: old.partition,
      paused: restored.isPaused,
      restoredOffset: fork,
      lastOffset: old.lastOffset,
      complete: old.isComplete,
      ...this.counts,
      resubmitThrough: this.resubmitThrough,
      applied: this.#applied,
      unapplied: this.#unapplied,
      added: this.#added,
      unexpected: this.unexpected.count > 0 ? this.unexpected : undefined,
      balances: this.#balanceDifferences().length > 0 ? this.#balanceDifferences() : undefined,
    };
  }

  lines(): string[] {
    const { old, fork } = this.partition;
    const counted = (counts: object): string =>
      Object.entries(counts)
        .map(([name, count]) => `${count} ${name}`)
        .join(', ');
    const lines = [
      old.lastOffset > fork
        ? `offsets ${fork + 1} to ${old.lastOffset}: ${counted(this.counts)}`
        : `the source has nothing after offset ${fork}`,
    ];
    if (this.#applied !== undefined) lines.push(`this run: ${counted(this.#applied)}`);
    lines.push(
      old.isComplete
        ? 'the source holds every commit'
        : "the source may lack later commits: the services' records must supply the last seconds",
    );
    const proven = provenOffsetOf(this.partition);
    if (old.lastOffset > proven) lines.push(`the offsets after ${proven} are not proven to be committed`);
    if (this.#answers > 0)
      lines.push(`answers of transact without writes: ${this.#answers}. Once such a key is voided, its retry gets VOID instead`);
    const { count, offsets } = this.#added;
    if (count > 0)
      lines.push(
        `transactions of the pause that the source lacks: ${count} (new offsets ${offsets.join(', ')}${count > offsets.length ? ', ...' : ''})`,
      );
    for (const { offset, key } of this.unexpected.first)
      lines.push(`UNEXPECTED: ${old.partition}:${key} at new offset ${offset} moved or reserved money, but the source lacks it`);
    for (const { account, difference } of this.#balanceDifferences())
      lines.push(`the balance of '${account}' differs from the source's by ${difference}`);
    if (this.#hasExclusions) lines.push(`WARNING: ${UNSEEN_DEPENDENCE}`);
    for (const warning of this.#warnings) lines.push(`WARNING: ${warning}`);
    for (const { offset, change } of this.#unapplied) lines.push(`NOT YET APPLIED: ${change} at offset ${offset}`);
    if (this.#unappliedCount > NAMED_MAX) lines.push(`NOT YET APPLIED: ${this.#unappliedCount - NAMED_MAX} more, which the list has`);
    return lines.map((line) => `partition ${old.partition}: ${line}`);
  }
}
