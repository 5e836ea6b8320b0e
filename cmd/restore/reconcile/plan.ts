// Determines what one run of `--apply` will write, and has the operator confirm it if it could do harm. It reads the
// whole source first, so that a gap or a mistyped exclusion is refused before any write.
import { usageError } from '../../shared/exit.ts';
import { additionsOf, BalanceDifferences } from './additions.ts';
import { Comparison } from './comparison.ts';
import type { ReconcileContext } from './context.ts';
import { blockerOf, isObstacle } from './finding.ts';
import { transactionText } from './finding-text.ts';
import { keyText, NO_EXCLUSIONS } from './keys.ts';
import { type Partition, provenOffsetOf } from './partition.ts';
import type { Source } from './sources.ts';

/** A plan names this many transactions to replay. A run without `--apply` lists all. */
const PRINTED_REPLAYS_MAX = 1_000;
export const UNSEEN_DEPENDENCE = 'a replay cannot see that a transaction depends on an excluded one through `require` or another partition';

export interface Plan {
  readonly partition: Partition;
  /** The source offset of the last named key to void, or 0. */
  readonly lastVoid: number;
  /** The same for the last transaction to replay, or generated key to void. */
  readonly lastReplay: number;
  /** Describes the first transaction to replay. */
  readonly firstReplay: string | undefined;
  /** Whether one of those transactions could undo a newer one. */
  readonly isOverwriting: boolean;
  /** `--exclude` names a transaction of the source. */
  readonly hasExclusions: boolean;
  /** The key of an unexpected transaction that may have paid what the replay would pay. */
  readonly repeatedBy: string | undefined;
}

/** Throws a usage error if an excluded key is not in the source. */
export async function plansOf(partitions: readonly Partition[], client: ReconcileContext): Promise<Plan[]> {
  const blockedCount = () => partitions[0]?.blockedSteps.size;
  for (;;) {
    const before = blockedCount();
    const plans: Plan[] = [];
    for (const partition of partitions) plans.push(await planOf(partition, client));
    // A step of a saga that is lost in one partition can stop a partition that is already planned.
    if (blockedCount() === before) return plans;
  }
}

async function planOf(partition: Partition, client: ReconcileContext): Promise<Plan> {
  const comparison = new Comparison(partition);
  const unseen = new Set(partition.excluded);
  let [lastVoid, lastReplay, isOverwriting, isStopped] = [0, 0, false, false];
  let firstReplay: string | undefined;
  for await (const findings of comparison.findings(client, 'planning')) {
    for (const finding of findings) {
      const { transaction, verdict } = finding;
      if (finding.isExcluded) unseen.delete(keyText(transaction));
      isStopped ||= isObstacle(finding);
      if (verdict.action === 'void' && !verdict.isInOrder) lastVoid = transaction.offset;
      else if (verdict.action === 'void' || verdict.action === 'replay') lastReplay = isStopped ? lastReplay : transaction.offset;
      if (verdict.action === 'replay' && !isStopped) firstReplay ??= transactionText(partition.old.partition, transaction);
      isOverwriting ||= finding.overwrites !== undefined && !isStopped;
    }
  }
  // An exclusion can also accept a transaction that only the restored log has.
  const key = [...unseen].find((text) => !partition.restored.hasKey(text));
  if (key === undefined) {
    const hasExclusions = unseen.size < partition.excluded.size;
    const compared = { matched: comparison.matched, accepted: new Set<number>(), hasExclusions: true, balances: new BalanceDifferences() };
    const repeatedBy = lastReplay > 0 ? (await additionsOf(partition, compared)).unexpected.first[0]?.key : undefined;
    return { partition, lastVoid, lastReplay, firstReplay, isOverwriting, hasExclusions, repeatedBy };
  }
  const { old, fork } = partition;
  throw usageError(
    `--exclude ${old.partition}:${key}: the source has no such key in partition ${old.partition} after offset ${fork}`,
    'nothing was changed; copy PARTITION:KEY from the list. To void another key, use ledgerline resolve with --reconcile',
  );
}

/** Throws a usage error if the plans would put back everything that a recovery target has undone. */
export function checkHasExclusions(plans: readonly Plan[]): void {
  const undone = plans.flatMap(({ firstReplay }) => firstReplay ?? []);
  if (undone.length === 0 || plans.some(({ hasExclusions }) => hasExclusions)) return;
  throw usageError(
    `--apply would repeat what the recovery target has undone, starting with ${undone.join(', and with ')}`,
    `nothing was changed; add --exclude PARTITION:KEY for each transaction that must stay undone, or --exclude ${NO_EXCLUSIONS} to replay all`,
  );
}

/** Throws a usage error unless the plans are harmless or confirmed. */
export async function confirm(plans: readonly Plan[], { hasTarget, laterClusters }: Source, client: ReconcileContext): Promise<void> {
  const writing = plans.filter((plan) => lastWriteOf(plan) > 0);
  const risks = writing
    .filter((plan) => lastWriteOf(plan) > plan.partition.old.provenOffset)
    .map(
      ({ partition }) => `the offsets after ${provenOffsetOf(partition)} of partition ${partition.old.partition} may never have committed`,
    );
  const remedies = risks.length > 0 ? ['add the directories of other old nodes if any exist'] : [];
  if (hasTarget && writing.length > 0) {
    risks.push('this plan could repeat the mistake that the recovery target has undone');
    remedies.push('add --exclude PARTITION:KEY for each mistake');
  }
  if (laterClusters.length > 0 && plans.some(({ lastReplay }) => lastReplay > 0)) {
    risks.push(`this plan could replay what cluster ${laterClusters.join(' or ')} has excluded`);
    remedies.push('check that the sources of that cluster are replayed first');
  }
  for (const { partition, repeatedBy } of plans) {
    if (repeatedBy === undefined) continue;
    risks.push(`${partition.old.partition}:${repeatedBy} has the legs of a transaction of the source, which this plan could pay again`);
    remedies.push('exclude the one of the source if it has been paid under that other key');
  }
  if (plans.some(({ isOverwriting }) => isOverwriting)) {
    risks.push('this plan could undo newer changes of accounts, state or grants');
    remedies.push('add --exclude PARTITION:KEY for each outdated change');
  }
  if (risks.length === 0) return;
  for (const plan of writing) await printPlan(plan, client);
  if (plans.some(({ lastReplay }) => lastReplay > 0) && plans.some(({ hasExclusions }) => hasExclusions))
    client.note(`WARNING: ${UNSEEN_DEPENDENCE}`);
  const answer = await client.ask?.(`Warning: ${risks.join(', and ')}.\nApply the plan? [y/N] `);
  if (/^y(?:es)?$/i.test(answer?.trim() ?? '')) return;
  throw usageError(
    `the plan was not confirmed: ${risks.join(', and ')}`,
    `nothing was changed; ${remedies.join(', ')}, and confirm with --yes`,
  );
}

function lastWriteOf({ lastVoid, lastReplay }: Plan): number {
  return Math.max(lastVoid, lastReplay);
}

async function printPlan(plan: Plan, client: ReconcileContext): Promise<void> {
  const { partition, lastReplay } = plan;
  let replays = 0;
  for await (const findings of new Comparison(partition).findings(client, 'printing the plan')) {
    for (const { transaction, verdict, overwrites, warning } of findings) {
      if (verdict.result !== 'missing') continue;
      const text = (): string => transactionText(partition.old.partition, transaction);
      const newer = overwrites === undefined ? '' : `; the restored ledger has a newer change of ${overwrites}`;
      const isDue = transaction.offset <= lastReplay || (verdict.action === 'void' && !verdict.isInOrder);
      const blocker = blockerOf(verdict);
      if (blocker !== undefined) client.note(`plan: leave ${text()}; it ${blocker}`);
      else if (isDue && (verdict.action !== 'replay' || newer !== '' || replays++ < PRINTED_REPLAYS_MAX))
        client.note(
          `plan: ${verdict.action} ${text()}${newer}${verdict.action === 'void' && verdict.isInOrder && warning ? `; ${warning}` : ''}`,
        );
    }
  }
  if (replays > PRINTED_REPLAYS_MAX) client.note(`plan: replay ${replays - PRINTED_REPLAYS_MAX} more, which a run without --apply lists`);
}
