// Tracks which followers a leader needs for its commits and reads, so that messages to the others can be coalesced. It
// affects only when messages are sent: the core decides what is committed or confirmed (docs/internals/consensus.md,
// "Coalesced appends").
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
  /** The voter that campaigns first if the leader fails. It needs the whole log to win. */
  readonly successor: NodeId | undefined;
  readonly #matchIndexes: QuorumProgress;
  readonly #rounds: QuorumProgress;
  readonly #canWait = new Map<NodeId, boolean>();

  constructor({ id, partition }: { readonly id: NodeId; readonly partition: number }, configuration: Configuration) {
    const electors = otherElectors(configuration, id);
    this.successor = electors.find((elector) => successionRank(electors, elector, partition) === 0);
    // Learners must catch up, so their appends never wait.
    const eligible = electors.filter((elector) => elector !== this.successor);
    this.#matchIndexes = new QuorumProgress(id, configuration, eligible);
    this.#rounds = new QuorumProgress(id, configuration, [...electors, ...configuration.learners]);
  }

  record(from: NodeId, { matchIndex, canWait }: Acknowledgement): void {
    this.#canWait.set(from, canWait);
    this.#matchIndexes.record(from, matchIndex);
  }

  /** Records the ReadIndex round of a heartbeat reply. */
  recordRound(from: NodeId, round: number): void {
    this.#rounds.record(from, round);
  }

  /** Whether appends to this follower may be delayed. */
  canWait(follower: NodeId): boolean {
    return this.#matchIndexes.outside.includes(follower) && this.#canWait.get(follower) === true;
  }

  /** Whether the latest ReadIndex round was confirmed without this follower. */
  confirmsWithout(follower: NodeId): boolean {
    return this.#rounds.outside.includes(follower);
  }
}

/** A number that the followers report, and that increases. */
class QuorumProgress {
  /** The eligible followers without which a quorum reached `#quorumValue`. */
  outside: readonly NodeId[] = [];
  readonly #configuration: Configuration;
  readonly #eligible: readonly NodeId[];
  readonly #values = new Map<NodeId, number>();
  readonly #valueOf = (id: NodeId): number => this.#values.get(id) ?? 0;
  #quorumValue = 0;

  constructor(leader: NodeId, configuration: Configuration, eligible: readonly NodeId[]) {
    this.#configuration = configuration;
    this.#eligible = eligible;
    // The leader always counts: it starts the rounds, and responds to clients only after its own write anyway.
    this.#values.set(leader, Number.POSITIVE_INFINITY);
  }

  record(from: NodeId, value: number): void {
    this.#values.set(from, value);
    const reached = quorumValue(this.#configuration, this.#valueOf);
    if (reached <= this.#quorumValue) return;
    this.#quorumValue = reached;
    this.outside = this.#eligible.filter((id) => this.#valueOf(id) < reached);
  }
}
