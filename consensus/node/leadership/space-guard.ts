// Decides from the known disk status whether a leader can accept transactions. If only its own disk is full, it
// transfers leadership immediately, and submissions wait for the next leader. If no quorum has free space, transactions
// are refused with a message that names the full nodes.

import { isQuorum } from '../../core/quorum.ts';
import { electorsOf } from '../../vocabulary/configuration.ts';
import type { NodeId, Refusal } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { ReplicaCore } from '../core/replica-core.ts';
import type { Resignation } from './resignation.ts';

export class SpaceGuard {
  readonly #context: PartitionContext;
  readonly #core: ReplicaCore;
  readonly #resignation: Resignation;

  constructor(context: PartitionContext, core: ReplicaCore, resignation: Resignation) {
    this.#context = context;
    this.#core = core;
    this.#resignation = resignation;
  }

  /**
   * The refusal if the leader cannot append. `undefined` if it can, or is transferring leadership to a node that can.
   */
  refusal(): Refusal | undefined {
    const { fullDisks, id } = this.#context;
    if (fullDisks.isEmpty) return undefined;
    const hasQuorum = isQuorum(this.#core.raft.status().configuration, (voter) => !fullDisks.has(voter));
    if (hasQuorum && (!fullDisks.has(id) || this.#resignation.check())) return undefined;
    return { kind: 'refused', code: 'NO_SPACE', outcome: 'none', detail: this.#describe() };
  }

  #isActive(voter: NodeId): boolean {
    return this.#core.raft.followers().some(({ id, isActive }) => id === voter && isActive);
  }

  #describe(): string {
    const { fullDisks, id } = this.#context;
    const electors = electorsOf(this.#core.raft.status().configuration);
    const full = electors.filter((node) => fullDisks.has(node));
    const others = electors.filter((node) => !full.includes(node));
    const withSpace = others.filter((node) => node === id || this.#isActive(node));
    const unresponsive = others.filter((node) => !withSpace.includes(node));
    return [
      full.length === 1 ? `the disk of ${full[0]} is full` : `the disks of ${full.join(', ')} are full`,
      ...clauseFor(withSpace, ['has free space', 'have free space']),
      ...clauseFor(unresponsive, ['does not respond', 'do not respond']),
    ].join(', ');
  }
}

/** Returns a clause about the nodes, or an empty list if there are none. */
function clauseFor(nodes: readonly NodeId[], [one, many]: readonly [string, string]): string[] {
  return nodes.length === 0 ? [] : [`${nodes.join(', ')} ${nodes.length === 1 ? one : many}`];
}
