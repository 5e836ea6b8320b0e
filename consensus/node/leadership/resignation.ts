// Keeps an unfit replica from leading while a fitter one could (docs/internals/consensus.md#fitness): it delays the
// replica's campaigns, transfers its leadership, and steps down if a transfer cannot succeed.

import type { FollowerProgress } from '../../core/interface.ts';
import { electorsOf } from '../../vocabulary/configuration.ts';
import { consequencesOf, UNFIT_REASONS, type UnfitReason } from '../../vocabulary/fitness.ts';
import { fitnessTimeoutMs } from '../../vocabulary/raft-timing.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { ReplicaCore } from '../core/replica-core.ts';

/** How an unfit leader leaves. */
interface Plan {
  readonly targets: readonly NodeId[];
  /** How long there must have been targets. */
  readonly patienceMs: number;
  /** The pause before failed targets are tried again. Each attempt delays submissions by an election timeout. */
  readonly retryMs: number;
  /** Step down unless the first transfer succeeds. */
  readonly mayStepDown: boolean;
}

/** For a problem that does not stop the ledger, and may pass. */
const UNHURRIED = { patienceMs: 10_000, retryMs: 30_000, mayStepDown: false };
const URGENT_RETRY_MS = 500;
/** In election timeouts. If all links stall at once, the followers notice up to one ping later than the leader. */
const NETWORK_PATIENCE_TIMEOUTS = 2.5;

export class Resignation {
  readonly #context: PartitionContext;
  readonly #core: ReplicaCore;
  /** The value that the core last received. */
  #isCampaignDelayed = false;
  /** Exists while this leader has fitter voters. The times are those of `ReplicaFitness.nowMs`. */
  #attempt: { readonly since: number; readonly patienceMs: number; readonly tried: Set<NodeId>; triedAt: number } | undefined;

  constructor(context: PartitionContext, core: ReplicaCore) {
    this.#context = context;
    this.#core = core;
  }

  /** Acts on the current verdict. Returns whether this leader is transferring its leadership, or has given it up. */
  check(): boolean {
    const { reason, nowMs } = this.#context.fitness;
    this.#delayCampaign(consequencesOf(reason).rank >= UNFIT_REASONS['slow-disk'].rank);
    const { leadership } = this.#core;
    if (leadership === 'transferring') {
      if (this.#attempt !== undefined) this.#attempt.triedAt = nowMs;
      return true;
    }
    const plan = leadership === 'none' || reason === undefined ? undefined : this.#planFor(reason);
    if (plan !== undefined && plan.targets.length > 0) return this.#maybeLeave(plan);
    this.#attempt = undefined;
    return false;
  }

  #delayCampaign(isCampaignDelayed: boolean): void {
    if (isCampaignDelayed === this.#isCampaignDelayed) return;
    this.#isCampaignDelayed = isCampaignDelayed;
    this.#core.input({ kind: 'delay-campaign', isCampaignDelayed });
  }

  #planFor(reason: UnfitReason): Plan {
    const { fitness, timing } = this.#context;
    const fitter = this.#fitterFollowers();
    const { commitIndex, persistedIndex } = this.#core.raft.status();
    // Followers that commit without this disk are a working quorum, whatever else is wrong with them.
    const isOvertaken = reason === 'stalled-disk' && commitIndex > persistedIndex;
    const targets = fitter.filter((node) => isOvertaken || this.#couldLead(node));
    if (consequencesOf(reason).canServe && reason !== 'unreachable-address') return { ...UNHURRIED, targets };
    // Nothing commits either way, but a node with free space is ready when a quorum returns.
    if (reason === 'full-disk' && targets.length === 0) return { ...UNHURRIED, targets: fitter };
    return {
      targets,
      patienceMs: reason === 'stalled-network' ? NETWORK_PATIENCE_TIMEOUTS * fitnessTimeoutMs(timing) : 0,
      retryMs: URGENT_RETRY_MS,
      // Any other leader can still replicate, and its followers may need its log before one of them can win.
      mayStepDown: reason === 'stalled-disk' || fitness.isCutOff,
    };
  }

  #fitterFollowers(): NodeId[] {
    const { fitness } = this.#context;
    const { raft } = this.#core;
    const { persistedIndex, lastIndex } = raft.status();
    // Without a report from a follower, only its acknowledgements show that its disk has not stalled too.
    const isProven = ({ id, matchIndex }: FollowerProgress) =>
      fitness.reason !== 'stalled-disk' || fitness.reports.of(id) !== undefined || matchIndex >= Math.min(persistedIndex + 1, lastIndex);
    return raft
      .followers()
      .flatMap((follower) => (follower.isActive && fitness.isFitter(follower.id) && isProven(follower) ? [follower.id] : []));
  }

  /** Followers that never receive an uncommitted configuration elect their leader under the one before. */
  #couldLead(node: NodeId): boolean {
    const { raft } = this.#core;
    const { commitIndex } = raft.status();
    return raft
      .configurations()
      .filter((_, at, all) => (all[at + 1]?.index ?? Infinity) > commitIndex)
      .some(({ configuration }) => electorsOf(configuration).includes(node) && this.#context.fitness.couldCommit(node, configuration));
  }

  #maybeLeave({ targets, patienceMs, retryMs, mayStepDown }: Plan): boolean {
    const { fitness } = this.#context;
    const { nowMs } = fitness;
    if (this.#attempt?.patienceMs !== patienceMs) this.#attempt = { since: nowMs, patienceMs, tried: new Set(), triedAt: nowMs };
    const { since, tried, triedAt } = this.#attempt;
    if (nowMs - since < patienceMs) return false;
    if (!mayStepDown && nowMs - triedAt >= retryMs) tried.clear();
    const to = fitness.bestFirst(this.#core.raft.successors()).find((node) => targets.includes(node) && !tried.has(node));
    if (mayStepDown && (to === undefined || tried.size > 0)) {
      this.#core.input({ kind: 'step-down' });
      return true;
    }
    if (to === undefined) return false;
    tried.add(to);
    this.#attempt.triedAt = nowMs;
    this.#core.transferTo(to);
    return true;
  }
}
