// Decides which nodes are preferred leaders, and when a partition is due to move to one
// (docs/internals/consensus.md#preferred-leaders). The balancer chooses the target, and transfers.

import type { NodeId } from '../../vocabulary/types.ts';

/** The initial wait, in full balancing rounds. It gives an operator time to stop a node after moving its leaders. */
const WAIT_ROUNDS_MIN = 3;
/** A flapping node, or nodes whose lists differ, then cost a transfer at most every five minutes. */
const WAIT_ROUNDS_MAX = 30;
/** An hour without a transfer resets the wait. That outlasts a cycle through all members at the longest wait. */
const MEMORY_ROUNDS = 360;

export interface PreferredLeaders {
  readonly names: readonly NodeId[];
  /** The names are those of pods. A pod that joins or loses its volume adds a suffix to form its node id. */
  readonly arePods: boolean;
}

interface LeaderPreferenceOptions extends PreferredLeaders {
  /** `undefined` until the node has read its logs. */
  readonly members: () => readonly NodeId[] | undefined;
  /** Called once when a name is found to match no member. */
  readonly onUnknown: (name: NodeId) => void;
}

export class LeaderPreference {
  readonly #options: LeaderPreferenceOptions;
  #round = 0;
  #unknown: readonly NodeId[] = [];
  /** The last round in which each peer was down. */
  readonly #downRounds = new Map<NodeId, number>();
  /** By the position of each partition: the last round in which another node led it. */
  readonly #followerRounds = new Map<number, number>();
  /** By the position of each partition: its last transfer to a preferred node, and the wait before the next. */
  readonly #transfers = new Map<number, { readonly round: number; readonly waitRounds: number }>();

  constructor(options: LeaderPreferenceOptions) {
    this.#options = options;
  }

  has(node: NodeId): boolean {
    return this.#options.names.some((name) => this.#matches({ name, node }));
  }

  /** Called at every tick, because a node can restart between two rounds. */
  recordDown(peers: readonly NodeId[]): void {
    for (const node of peers) this.#downRounds.set(node, this.#round);
  }

  /** `isLeader` has this node's role in each partition. */
  beginRound(isLeader: readonly boolean[]): void {
    this.#round++;
    for (const [at, leads] of isLeader.entries()) if (!leads) this.#followerRounds.set(at, this.#round);
    for (const [at, { round }] of this.#transfers) if (this.#round - round > MEMORY_ROUNDS) this.#transfers.delete(at);
    for (const [node, round] of this.#downRounds) if (this.#round - round > WAIT_ROUNDS_MAX) this.#downRounds.delete(node);
    this.#reportUnknown();
  }

  #reportUnknown(): void {
    const { names, onUnknown } = this.#options;
    const members = this.#options.members();
    if (members === undefined) return;
    const unknown = names.filter((name) => !members.some((node) => this.#matches({ name, node })));
    for (const name of unknown) if (!this.#unknown.includes(name)) onUnknown(name);
    this.#unknown = unknown;
  }

  /** Whether this node has led the partition, and `to` has been up, for the whole wait. */
  isDue(at: number, to: NodeId): boolean {
    const since = Math.max(this.#followerRounds.get(at) ?? 0, this.#transfers.get(at)?.round ?? 0, this.#downRounds.get(to) ?? 0);
    return this.#round - since > this.#waitRounds(at);
  }

  /** Doubles the wait, in case the partition comes back. */
  recordTransfer(at: number): void {
    this.#transfers.set(at, { round: this.#round, waitRounds: Math.min(2 * this.#waitRounds(at), WAIT_ROUNDS_MAX) });
  }

  #waitRounds(at: number): number {
    return this.#transfers.get(at)?.waitRounds ?? WAIT_ROUNDS_MIN;
  }

  #matches({ name, node }: { readonly name: NodeId; readonly node: NodeId }): boolean {
    return node === name || (this.#options.arePods && node.startsWith(`${name}-`));
  }
}
