// One pass over a partition of the source: the result of each transaction after the fork, and the action that a missing
// one needs. It writes nothing to the cluster. docs/internals/restores.md has the reasons for its rules.
import { type ByteString, textOf } from '#model/bytes.js';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { postedOf } from '../../../consensus/vocabulary/posted.ts';
import { isUnpaid, type LoggedTransaction } from '../source/logged-changes.ts';
import type { ReconcileContext } from './context.ts';
import { Dependents } from './dependents.ts';
import { type Finding, RESUBMIT, SAME, type Verdict } from './finding.ts';
import { Forecast } from './forecast.ts';
import { hasSubstituteKey, isResume, keyText } from './keys.ts';
import { differenceOf, type Match, Matching } from './matching.ts';
import type { OffsetSet } from './offset-set.ts';
import type { Partition } from './partition.ts';
import { progressLines } from './progress-lines.ts';
import { subjectsOf } from './restored-log.ts';
import { PENDING, SourceChanges } from './source-changes.ts';
import { type Judged, Warnings } from './warnings.ts';

const VOID = { result: 'missing', action: 'void' } as const;
const VOID_IN_ORDER = { ...VOID, isInOrder: true } as const;

export class Comparison {
  /** The restored transactions that correspond to one of the source. */
  readonly matched: OffsetSet;
  readonly #partition: Partition;
  readonly #matching: Matching;
  readonly #changes: SourceChanges;
  readonly #dependents: Dependents;
  readonly #warnings: Warnings;
  /** The holds that excluded transactions had placed. */
  readonly #excludedHolds = new Set<ByteString>();
  readonly #forecast: Forecast | undefined;

  /** A pass that writes changes the accounts, so it cannot predict declines. It ends before the first one. */
  constructor(partition: Partition, { isWriting = false } = {}) {
    // It separates the state of this pass in the scratch map.
    const pass = partition.scratch.increment('passes');
    this.#partition = partition;
    this.#matching = new Matching(partition, pass);
    this.#changes = new SourceChanges(partition.scratch, pass);
    this.#dependents = new Dependents(partition);
    this.#warnings = new Warnings(partition, this.#dependents);
    this.matched = this.#matching.matched;
    const mayDecline = partition.restored.isPaused && partition.excluded.size + partition.blockedSteps.size > 0;
    this.#forecast = mayDecline && !isWriting ? new Forecast(partition) : undefined;
  }

  /** Yields the findings in log order, a few at a time. Call it once. `label` names the pass in its progress. */
  async *findings(client: ReconcileContext, label: string): AsyncGenerator<readonly Finding[], void, undefined> {
    const { note, signal } = client;
    const { old, fork, scratch } = this.#partition;
    const onCompared = progressLines(note, `partition ${old.partition}: ${label}`, old.lastOffset - fork);
    await this.#matching.prepare(client);
    for await (const transactions of old.transactions(fork + 1)) {
      signal.throwIfAborted();
      await this.#forecast?.load(transactions, client);
      yield transactions.filter((transaction) => !isResume(transaction)).map((transaction) => this.#findingOf(transaction));
      onCompared(transactions.length);
      await scratch.spill();
    }
  }

  #findingOf(transaction: LoggedTransaction): Finding {
    const { excluded } = this.#partition;
    const isExcluded = excluded.size > 0 && excluded.has(keyText(transaction));
    const match = this.#matching.matchOf(transaction, isExcluded);
    const compared = isExcluded ? this.#exclude(transaction, match) : this.#changes.inOrder(transaction, this.#compare(transaction, match));
    const verdict = this.#withReplay(transaction, { verdict: compared, match, isExcluded });
    const overwrites = verdict.action === 'replay' ? this.#overwrittenBy(transaction) : undefined;
    const warning = this.#warnings.warningOf(transaction, { verdict, match, isExcluded });
    if (compared.newOffset !== undefined) this.matched.add(compared.newOffset);
    this.#changes.add(transaction, isExcluded ? 0 : compared.result === 'missing' ? PENDING : (compared.newOffset ?? 0));
    this.#warnings.add(transaction, { verdict, match, isExcluded });
    return { transaction, verdict, isExcluded, overwrites, warning };
  }

  /** Beyond the proven offset, it replays only what moves no money: changes and expiries. */
  #withReplay(transaction: LoggedTransaction, { verdict, match, isExcluded }: Judged): Verdict {
    const { old, restored } = this.#partition;
    const isPaid = !isUnpaid(transaction);
    // A change that changed nothing is the same without a match, but its retry must find its key.
    const isAbsent = verdict.result === 'missing' || (verdict.result === 'same' && verdict.newOffset === undefined);
    const dependsOn = isPaid && isAbsent ? this.#dependents.causeOf(transaction) : undefined;
    const isDue = isPaid && isAbsent && !isExcluded;
    const changes = isDue && dependsOn === undefined ? this.#changes.changesToRepeat(transaction) : undefined;
    const decline = isDue && dependsOn === undefined ? this.#forecast?.add(transaction, changes) : undefined;
    const isLostByExclusion = isExcluded && (match === undefined ? isPaid : differenceOf(transaction, match) !== undefined);
    if (isLostByExclusion || verdict.result === 'differs' || decline !== undefined) this.#dependents.addLost(transaction);
    else if (dependsOn !== undefined) this.#dependents.addLost(transaction, dependsOn);
    else this.#dependents.addKept(transaction);
    if (!restored.isPaused || verdict.result === 'differs') return verdict;
    if (decline !== undefined) return { ...RESUBMIT, wouldDecline: `${decline.reason}, account '${textOf(decline.account)}'` };
    const isHarmless =
      verdict.action === 'void' || (verdict.result === 'missing' && (transaction.kind === 'change' || isExpiry(transaction)));
    if (transaction.offset > old.provenOffset && !isHarmless) return verdict;
    if (isDue) {
      if (dependsOn !== undefined) return { ...RESUBMIT, dependsOn };
      return changes === undefined ? RESUBMIT : { result: 'missing', action: 'replay', changes };
    }
    // No client has the key of an expiry.
    const needsVoid = transaction.row.keyKind === 'generated' && (verdict.action === 'void' || !isExpiry(transaction));
    return needsVoid && restored.underKeyOf(transaction) === undefined ? VOID_IN_ORDER : verdict;
  }

  #overwrittenBy(transaction: LoggedTransaction): string | undefined {
    return subjectsOf(transaction).find((subject) => {
      const offset = this.#partition.restored.lastChangeOf(subject);
      return offset > 0 && !this.matched.has(offset);
    });
  }

  #exclude(transaction: LoggedTransaction, match: Match | undefined): Verdict {
    if (match === undefined || isUnpaid(match)) {
      for (const one of postedOf(transaction.row).mutations()) if (one.kind === 'hold') this.#excludedHolds.add(one.hold.id);
      this.#changes.exclude(transaction);
    }
    const newOffset = match?.offset ?? (isExpiry(transaction) ? this.#compareExpiry(transaction).newOffset : undefined);
    return newOffset === undefined ? VOID : { result: 'excluded', newOffset };
  }

  #compare(transaction: LoggedTransaction, match: Match | undefined): Verdict {
    const { kind, row } = transaction;
    if (isExpiry(transaction) && (match === undefined || !isUnpaid(match))) return this.#compareExpiry(transaction);
    if (match !== undefined) {
      const difference = differenceOf(transaction, match);
      return difference === undefined
        ? { result: 'same', newOffset: match.offset }
        : { result: 'differs', newOffset: match.offset, difference };
    }
    // Only the client that generated a key retries it, and that client cannot reach the restored cluster.
    if (isUnpaid(transaction)) return row.keyKind === 'named' ? VOID : SAME;
    return kind === 'change' && transaction.changes.length === 0 ? SAME : RESUBMIT;
  }

  #compareExpiry(transaction: LoggedTransaction): Verdict {
    const { id } = defined(transaction.outcome.holds[0], 'the hold of an expiry');
    if (this.#excludedHolds.has(id)) return { result: 'excluded' };
    const end = this.#partition.restored.endOfHold(id);
    if (end?.isCaptured) return { result: 'differs', newOffset: end.offset, difference: 'the hold had expired, but is now captured' };
    return end === undefined ? RESUBMIT : { result: 'same', newOffset: end.offset };
  }
}

/** Includes the release that an earlier release has made in place of one. */
function isExpiry(transaction: LoggedTransaction): boolean {
  return transaction.kind === 'expiry' || (transaction.kind === 'hold' && hasSubstituteKey(transaction));
}
