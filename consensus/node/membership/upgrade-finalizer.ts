// Implements `upgrade finalize`: checks that every member supports the target format, raises the format of this node,
// and waits until the other members have raised theirs. They learn of the change from this node's peer streams, so
// nothing is written to the log. See docs/internals/rollout.md.
import { isQuorum } from '../../core/quorum.ts';
import type { ClusterFormat, FinalizeResult, LocalFormat, MemberUpgrade, UpgradeService } from '../../ports/cluster-format.ts';
import type { NodeService } from '../../ports/service.ts';
import { defined } from '../../vocabulary/assert.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { Member, NodeId, Refusal } from '../../vocabulary/types.ts';

/** The maximum number of confirmation rounds. Together with `pause`, it bounds the wait for a slow disk. */
const CONFIRM_ROUNDS_MAX = 40;

export interface UpgradeFinalizerOptions {
  readonly node: Pick<NodeService, 'id' | 'genesis' | 'members' | 'partition'>;
  readonly format: LocalFormat;
  /** Probes a member at its peer address. Never rejects. */
  readonly probe: (member: Member, target: ClusterFormat) => Promise<MemberUpgrade>;
  /** Waits between two rounds of probes. */
  readonly pause: () => Promise<void>;
}

type Survey = ReadonlyMap<NodeId, MemberUpgrade>;

export class UpgradeFinalizer implements UpgradeService {
  readonly #options: UpgradeFinalizerOptions;

  constructor(options: UpgradeFinalizerOptions) {
    this.#options = options;
  }

  format(): ClusterFormat {
    return this.#options.format.current;
  }

  /** Any node can report the members that block finalization. Only the leader of partition 1 starts it. */
  async finalize(target: ClusterFormat): Promise<FinalizeResult | Refusal> {
    const { format } = this.#options;
    const before = await this.#survey(target);
    const hasBegun = format.current >= target || membersInState(before, 'finalized').length > 0;
    const blocker = hasBegun ? undefined : await this.#findBlocker(before);
    if (blocker !== undefined) return blocker;
    const changed = format.current < target || membersInState(before, 'ready').length > 0;
    try {
      await format.raise(target, 'upgrade finalize');
    } catch (error) {
      return unfinished(`${this.#options.node.id} cannot write its data directory: ${messageOf(error)}`);
    }
    let survey = before;
    for (let round = 0; round < CONFIRM_ROUNDS_MAX && membersInState(survey, 'ready').length > 0; round++) {
      await this.#options.pause();
      survey = await this.#survey(target);
    }
    const pending = [...survey].flatMap(([id, state]) => (state === 'finalized' ? [] : [id]));
    if (this.#canFormQuorum(pending)) return unfinished(`${pending.join(', ')} did not confirm cluster format ${target}`);
    return { kind: 'finalized', changed, pending };
  }

  /** Why finalization must not start; `undefined` if it may. */
  async #findBlocker(survey: Survey): Promise<FinalizeResult | Refusal | undefined> {
    const [outdated, unreachable] = [membersInState(survey, 'outdated'), membersInState(survey, 'unreachable')];
    if (outdated.length + unreachable.length > 0) return { kind: 'blocked', outdated, unreachable };
    // Only a confirmed leader is guaranteed to know all members, and a member may have been added during the probes.
    const read = await defined(this.#options.node.partition(1), 'partition 1').committedOffset();
    if (read.kind === 'refused') return read;
    if (this.#others().every(({ id }) => survey.has(id))) return undefined;
    return { kind: 'refused', code: 'OVERLOADED', outcome: 'none', detail: 'the members are changing' };
  }

  async #survey(target: ClusterFormat): Promise<Survey> {
    return new Map(
      await Promise.all(this.#others().map(async (member) => [member.id, await this.#options.probe(member, target)] as const)),
    );
  }

  #others(): readonly Member[] {
    const { node } = this.#options;
    return node.members().members.filter(({ id }) => id !== node.id);
  }

  /** Whether these members alone could elect a leader in some partition, which would then refuse the new features. */
  #canFormQuorum(members: readonly NodeId[]): boolean {
    const { node } = this.#options;
    return Array.from({ length: node.genesis.partitions }, (_, at) => defined(node.partition(at + 1), 'a partition')).some((partition) =>
      isQuorum(partition.status().membership, (id) => members.includes(id)),
    );
  }
}

function membersInState(survey: Survey, wanted: MemberUpgrade): NodeId[] {
  return [...survey].flatMap(([id, state]) => (state === wanted ? [id] : []));
}

/** The refusal when finalization has started but is incomplete. It cannot be undone, so the client retries. */
function unfinished(detail: string): Refusal {
  return { kind: 'refused', code: 'OVERLOADED', outcome: 'unknown', detail };
}
