// The problems of a node that stop a rolling change, by the chart's rollout Job or by the install.sh of a bundle.
import type { NodeStatus } from '@ledgerline/client';
import { unfitText } from './fitness.ts';

export interface Problem {
  /** Problems with the same summary count as the same. */
  readonly summary: string;
  /** What the node reports as the cause. */
  readonly cause?: string | undefined;
  /** Set if the problem is a failure, rather than a phase of a normal start. */
  readonly failure?: string | undefined;
}

/** The worst of `problems` that is not in `known`. A problem that predates a change must not block its repair. */
export function newProblem<T extends Problem>(problems: readonly T[], known: readonly Problem[]): T | undefined {
  const added = problems.filter(({ summary }) => !known.some((old) => old.summary === summary));
  return added.find(({ failure }) => failure !== undefined) ?? added[0];
}

/** Slowness is not a reason to stop a rollout. */
export function whyNotServing({ unfit }: NodeStatus): string | undefined {
  return unfit?.canServe === false ? unfitText(unfit) : undefined;
}

export function problemsOf(node: NodeStatus): Problem[] {
  const { storage, isCutOff, isLinkStalled, refusal } = node;
  if (storage === undefined) return [{ summary: 'is unreachable', failure: refusal }];
  const { archive } = storage;
  // An unrestorable archive is a state of the cluster, which whichever node leads reports.
  const failure = archive?.failure?.code === 'UNRESTORABLE' ? undefined : archive?.failure;
  const isOpening = archive !== undefined && archive.offset === undefined && archive.failure === undefined;
  const unfitness = whyNotServing(node);
  return [
    failure !== undefined && { summary: `cannot archive (${failure.code})`, failure: failure.message },
    isOpening && { summary: 'has not opened its archive' },
    isCutOff === true && { summary: 'is cut off from the leader' },
    isLinkStalled === true && { summary: 'has a stalled link to the leader' },
    unfitness !== undefined && { summary: unfitness },
    storage.damagedRanges > 0 && { summary: 'has a damaged log' },
    storage.diverged.length > 0 && { summary: 'has a state that differs from that of other nodes' },
  ].filter((problem) => problem !== false);
}
