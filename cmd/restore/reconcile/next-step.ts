// Chooses the one thing that the operator does after a run, and the exit code.
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { isUnpaid } from '../source/logged-changes.ts';
import { keyText } from './keys.ts';
import type { Source } from './sources.ts';
import type { Summary } from './summary.ts';

export interface NextStep {
  /** docs/reference/restore.md defines these. */
  readonly step: 'apply' | 'resubmit' | 'exclude' | 'correct' | 'later-source' | 'records' | 'resume' | 'none';
  readonly text: string;
}

export function exitCodeOf(summaries: readonly Summary[], source: Source): ExitCode {
  if (summaries.some(({ isClean }) => !isClean)) return EXIT.failed;
  return laterClusterOf(summaries, source) === undefined && isComplete(summaries) ? EXIT.ok : EXIT.inconclusive;
}

function isComplete(summaries: readonly Summary[]): boolean {
  return summaries.every(({ partition }) => partition.old.isComplete);
}

function isReconciled(summaries: readonly Summary[], cluster: string): boolean {
  return summaries.every(({ partition }) => partition.record.stateOf(cluster) === 'clean');
}

/** The source of an earlier ancestor lacks the commits of the clusters after it. A replay starts with the newest. */
function laterClusterOf(summaries: readonly Summary[], { laterClusters }: Source): string | undefined {
  return laterClusters.find((cluster) => !isReconciled(summaries, cluster));
}

/** `resume` is that command, with the flags for the cluster. */
export function nextStepOf(summaries: readonly Summary[], source: Source, resume: string): NextStep {
  const paused = summaries.filter(({ partition }) => partition.restored.isPaused);
  const later = laterClusterOf(summaries, source);
  if (paused.length > 0 && later !== undefined)
    return { step: 'later-source', text: `run --apply with the sources of cluster ${later}, and then this command again` };
  if (summaries.some(({ firstOpen }) => firstOpen !== undefined)) {
    if (paused.length === summaries.length) return repairStepOf(summaries, source);
    return {
      step: 'correct',
      text: 'the cluster is not paused, so --apply cannot run: stop the services, and resubmit or void the missing transactions in their order',
    };
  }
  for (const { partition, unexpected } of summaries) {
    if (unexpected.first[0] === undefined) continue;
    const name = `${partition.old.partition}:${unexpected.first[0].key}`;
    const accept = `add ${shellLine(['--exclude', name])} to every further run`;
    return {
      step: 'exclude',
      text: `${name} is not in the source, and may have paid twice. Reverse it if it is wrong, and ${accept}, also for that reversal`,
    };
  }
  if (later !== undefined) return { step: 'later-source', text: `reconcile the sources of cluster ${later}, which replaced this one` };
  if (!isComplete(summaries)) {
    const then = paused.length > 0 ? `, and then run ${resume}` : '';
    return {
      step: 'records',
      text: `if directories of other old nodes exist, add them. Otherwise the services' records must supply the last seconds: let each service resubmit them, repeat any later revocations and freezes (docs/operating/reconcile.md#after-a-site-loss)${then}`,
    };
  }
  if (paused.length === 0) return { step: 'none', text: 'none, the ledger is reconciled' };
  const earlier = source.earlierClusters.find((cluster) => !isReconciled(summaries, cluster));
  const first = [
    ...(earlier === undefined ? [] : [`if the loss of cluster ${earlier} was not fully reconciled, run this command with its sources`]),
    ...(source.laterClusters.length === 0 ? [] : ["if the run for a later cluster asked for the services' records, resubmit them"]),
  ];
  return { step: 'resume', text: [...first, `run ${resume}`].join(', and then ') };
}

function repairStepOf(summaries: readonly Summary[], { cluster, hasTarget }: Source): NextStep {
  for (const { firstOpen, partition } of summaries) {
    if (firstOpen?.verdict.result !== 'differs') continue;
    const name = `${partition.old.partition}:${keyText(firstOpen.transaction)}`;
    const replacement = isUnpaid(firstOpen.transaction) ? '. Also exclude any attempt that replaced it, or both pay' : '';
    return {
      step: 'exclude',
      text: `${name} differs: ${firstOpen.verdict.difference}. Correct that under a new key if it is wrong, and add ${shellLine(['--exclude', name])} to every further run${replacement}`,
    };
  }
  const blocked = summaries.flatMap((summary) => summary.blocked);
  if (blocked.length > 0) {
    const flags = shellLine(blocked.flatMap((name) => ['--exclude', name]));
    return {
      step: 'exclude',
      text: `the warnings name what cannot be replayed. Let its services resubmit it, or run this command with --apply, and add ${flags}`,
    };
  }
  const isUnchecked = hasTarget && summaries.every(({ partition }) => partition.excluded.size === 0);
  const exclude = 'with --exclude PARTITION:KEY for each transaction that must stay undone, or with --exclude none';
  // Without a recorded run, the run for the latest cluster would not expect what the services resubmit for this one.
  const isUnrecorded = summaries.some(
    ({ partition: { isParent, record }, firstOpen }) => !isParent && firstOpen !== undefined && !record.hasOwnRun(cluster),
  );
  if (
    isUnrecorded ||
    (isUnchecked && summaries.some(({ partition }) => !partition.record.hasOwnRun(cluster))) ||
    summaries.some(({ hasVoids, firstOpen }) => hasVoids || (firstOpen !== undefined && firstOpen.verdict.action !== 'resubmit'))
  )
    return { step: 'apply', text: `run this command with --apply${isUnchecked ? `, and ${exclude}` : ''}` };
  const through = summaries.map(({ partition, resubmitThrough }) => `--through ${partition.old.partition}:${resubmitThrough}`).join(' ');
  return { step: 'resubmit', text: `let the services resubmit with ${through} and then run this command with --apply` };
}
