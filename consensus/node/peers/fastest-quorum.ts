// Tracks which followers a leader needs for its commits, so that appends to the others can be coalesced. It affects
// only when messages are sent: the core decides what is committed (docs/internals/consensus.md, "Coalesced appends").
import { otherElectors } from '../../core/configurations.ts';
import { successionRank } from '../../core/election.ts';
import { quorumValue } from '../../core/quorum.ts';
import type { Configuration } from '../../vocabulary/configuration.ts';
import type { NodeId } from '../../vocabulary/types.ts';

export interface Acknowledgement {
  readonly matchIndex: number;
  /** See `PeerMessage`. */
  readonly canWait: boolean;
}

/** Valid for one term and configuration. */
export class FastestQuorum {
  readonly #leader: NodeId;
  readonly #configuration: Configuration;
  /** The voter that campaigns first if the leader fails. It needs the whole log to win. */
  readonly successor: NodeId | undefined;
  /** Excludes learners, which must catch up, and the successor. */
  readonly #eligible: readonly NodeId[];
  readonly #acknowledgements = new Map<NodeId, Acknowledgement>();
  #quorumIndex = 0;
  /** The eligible followers without which a quorum reached `#quorumIndex`. */
  #outside: readonly NodeId[] = [];

  constructor({ id, partition }: { readonly id: NodeId; readonly partition: number }, configuration: Configuration) {
    this.#leader = id;
    this.#configuration = configuration;
    const electors = otherElectors(configuration, id);
    this.successor = electors.find((elector) => successionRank(electors, elector, partition) === 0);
    this.#eligible = electors.filter((elector) => elector !== this.successor);
  }

  record(from: NodeId, acknowledgement: Acknowledgement): void {
    this.#acknowledgements.set(from, acknowledgement);
    const index = quorumValue(this.#configuration, (id) => this.#matchIndexOf(id));
    if (index <= this.#quorumIndex) return;
    this.#quorumIndex = index;
    this.#outside = this.#eligible.filter((id) => this.#matchIndexOf(id) < index);
  }

  /** Whether appends to this follower may be delayed. */
  canWait(follower: NodeId): boolean {
    return this.#outside.includes(follower) && this.#acknowledgements.get(follower)?.canWait === true;
  }

  /** The leader always counts, because it responds to clients only after its own write anyway. */
  #matchIndexOf(id: NodeId): number {
    return id === this.#leader ? Number.POSITIVE_INFINITY : (this.#acknowledgements.get(id)?.matchIndex ?? 0);
  }
}
