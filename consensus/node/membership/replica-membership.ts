// Tracks the current membership of a running replica, the leader's proposed changes, and the callers that wait for
// them. All changes pass through here, so at most one is in flight. membership-reconciler.ts and members-changer.ts
// decide what to propose.

import type { ChangeBlocker, ConfigurationChange, CoreEvent, FollowerProgress } from '../../core/interface.ts';
import type { MembershipAt } from '../../ports/members-view.ts';
import { configurationOf, encodeMembership, type Membership } from '../../ports/membership.ts';
import { assert, defined } from '../../vocabulary/assert.ts';
import type { Entry, EntryBody, NodeId, Refusal } from '../../vocabulary/types.ts';
import type { MembershipStatus, PartitionContext } from '../background/context.ts';
import type { ReplicaCore } from '../core/replica-core.ts';
import { type MembershipLog, membershipsAmong } from './membership-log.ts';

/** `applied`: the change is committed and applied locally. `blocked`: nothing was proposed. */
export type MembershipProposed =
  | { readonly kind: 'applied'; readonly index: number }
  | { readonly kind: 'blocked'; readonly by: ChangeBlocker }
  | Refusal;

export class ReplicaMembership implements MembershipStatus {
  readonly log: MembershipLog;
  readonly #cluster: string;
  readonly #id: NodeId;
  readonly #fitness: PartitionContext['fitness'];
  readonly #core: ReplicaCore;
  readonly #onChanged: () => void;
  #waiting: { readonly index: number; readonly resolve: (result: MembershipProposed) => void }[] = [];
  #appliedIndex: number;
  /** The first membership of `log` at the last check, used to detect that a newer one was applied. */
  #first: MembershipAt;

  /** `onChanged` is called when the current membership changes or is applied. */
  constructor({ genesis, id, fitness }: PartitionContext, core: ReplicaCore, log: MembershipLog, onChanged: () => void) {
    this.#cluster = genesis.clusterId;
    this.#id = id;
    this.#fitness = fitness;
    this.#core = core;
    this.#onChanged = onChanged;
    this.log = log;
    this.#first = defined(log.all[0], 'a membership');
    this.#appliedIndex = this.#first.index;
  }

  /** The membership in effect at the last applied entry, which is therefore committed. */
  get applied(): MembershipAt {
    return this.log.at(this.#appliedIndex);
  }

  /** Whether this replica has yet to apply the entry that added it. It lacks the keys of its unapplied entries. */
  get isReplaying(): boolean {
    return !this.applied.membership.members.some(({ id }) => id === this.#id);
  }

  /** Why this node cannot propose a membership now, or `undefined` if it can. */
  changeBlocker(): ChangeBlocker | undefined {
    const { leadership, raft } = this.#core;
    if (leadership === 'ready') return raft.changeBlocker();
    return leadership === 'none' ? 'not-leader' : leadership;
  }

  /** The replication progress of all other participants, if this node is the leader. */
  followers(): readonly FollowerProgress[] {
    return this.#core.raft.followers();
  }

  /** Whether a new configuration can rely on this node: it is running, and has all keys. */
  countsForQuorum(node: NodeId): boolean {
    return this.isRunning(node) && !this.lacksKeys(node);
  }

  /** A follower that needs a snapshot is about to have a gap. */
  lacksKeys(node: NodeId): boolean {
    // This is the only sign of a replay on a node without a `KeyReport`, as before cluster format 5.
    if (node !== this.#id && this.#fitness.reasonOf(node) === 'lagging') return true;
    const keys = this.#fitness.keys.of(node);
    if (keys === undefined) return false;
    if (keys.isMissing || this.#fitness.keys.isReportBeforeOffer(node)) return true;
    return this.followers().some(({ id, matchIndex }) => id === node && matchIndex < this.#core.bases.core.index);
  }

  /** Whether the node is this leader, or responds and has a log that can grow. */
  isRunning(node: NodeId): boolean {
    if (node === this.#id) return true;
    if (!this.followers().some(({ id, isActive }) => id === node && isActive)) return false;
    if (this.#fitness.isLinkStalled(node)) return false;
    // A full disk still takes membership entries, so that full nodes can be replaced one by one.
    return this.#fitness.ofFollower(node).canAcknowledge || this.#fitness.reasonOf(node) === 'full-disk';
  }

  /** For each follower of this leader, the highest committed index that it has acknowledged as durable. */
  committedAt(commitIndex: number): readonly { readonly incarnation: string; readonly index: number }[] {
    const { members } = this.log.newest.membership;
    return this.followers().flatMap(({ id, matchIndex }) => {
      const incarnation = members.find((member) => member.id === id)?.incarnation;
      return incarnation === undefined ? [] : [{ incarnation, index: Math.min(matchIndex, commitIndex) }];
    });
  }

  /** Extracts the configuration changes for the core from an append whose first entry is at `fromIndex`. */
  changesOf(bodies: readonly EntryBody[], fromIndex: number): ConfigurationChange[] {
    if (!bodies.some(({ type }) => type === 'membership')) return [];
    const indexed = bodies.map(({ type, payload }, at) => ({ index: fromIndex + at, type, payload }));
    return membershipsAmong(indexed, this.#cluster).map(({ index, membership }) => ({
      index,
      configuration: configurationOf(membership),
    }));
  }

  /** Records appended entries, which replace the log from their first index on. */
  appended(entries: readonly Entry[]): void {
    const [first] = entries;
    if (first === undefined) return;
    const before = this.log.newest;
    this.log.append(first.index, membershipsAmong(entries, this.#cluster));
    if (this.log.newest !== before) this.#onChanged();
  }

  /** Asserts that a configuration change in the core matches the membership log. */
  check(event: CoreEvent): void {
    if (event.kind === 'configuration-changed')
      assert(event.index === this.log.newest.index, 'core and log agree on the active membership');
  }

  /** Records a log reset to a snapshot. */
  reset(first: MembershipAt): void {
    this.log.reset(first);
    this.#onChanged();
  }

  handleApplied(index: number): void {
    this.#appliedIndex = index;
    this.log.applied(index);
    const first = defined(this.log.all[0], 'a membership');
    if (first !== this.#first) {
      this.#first = first;
      this.#onChanged();
    }
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    this.#waiting = waiting.filter((one) => one.index > index);
    for (const one of waiting) if (one.index <= index) one.resolve({ kind: 'applied', index: one.index });
  }

  /** Proposes the membership that `next` builds for the assigned index, if a proposal is possible. Never rejects. */
  propose(next: (index: number) => Membership): Promise<MembershipProposed> {
    const by = this.changeBlocker();
    if (by !== undefined) return Promise.resolve({ kind: 'blocked', by });
    const index = this.#core.tip.index + 1;
    const membership = next(index);
    const payload = encodeMembership(membership, this.#cluster);
    return new Promise((resolve) => {
      // Register first, because a single-node cluster may apply the entry within the step.
      this.#waiting.push({ index, resolve });
      this.#core.guard(() => this.#core.propose([{ type: 'membership', count: 0, payload }], configurationOf(membership)));
    });
  }

  /** Called when leadership is lost or the partition closes. A pending proposal may still commit. */
  lost(refusal: Refusal): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { resolve } of waiting) resolve(refusal);
  }
}
