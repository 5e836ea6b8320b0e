// All members that this node knows, merged from its partitions (docs/internals/consensus.md, "Accepting peers").
// Notifies the transport when they change.

import type { MembershipAt, MembersView } from '../../ports/members-view.ts';
import type { IntendedSet, MemberRecord } from '../../ports/membership.ts';
import type { Timers } from '../../ports/timers.ts';
import { type Configuration, participantsOf } from '../../vocabulary/configuration.ts';

export interface KnownMembersOptions {
  /**
   * The known memberships of each partition, from the one at the last applied entry to the newest, committed or not.
   */
  readonly partitions: () => readonly (readonly MembershipAt[])[];
  /** The local applied index of partition 1. */
  readonly appliedIndex: () => number;
  /** The membership that this node received when it joined. It is used until partition 1 has applied that index. */
  readonly joined: MembershipAt | undefined;
  readonly onChanged: (view: MembersView) => void;
  readonly timers: Timers;
}

export class KnownMembers {
  readonly #options: KnownMembersOptions;
  #view: MembersView;
  /** The last reported view, serialized for change detection. */
  #reported: string;
  #isNotificationScheduled = false;

  constructor(options: KnownMembersOptions) {
    this.#options = options;
    this.#view = this.#compute();
    this.#reported = serializeView(this.#view);
  }

  view(): MembersView {
    return { ...this.#view, appliedIndex: this.#options.appliedIndex() };
  }

  /**
   * Called when a partition's membership changes. At the end of this event-loop iteration, it notifies the listener if
   * the member list or the `isBehind` flag has changed.
   */
  changed(): void {
    this.#view = this.#compute();
    if (this.#isNotificationScheduled) return;
    this.#isNotificationScheduled = true;
    this.#options.timers.endOfIteration(() => {
      this.#isNotificationScheduled = false;
      const serialized = serializeView(this.#view);
      if (serialized === this.#reported) return;
      this.#reported = serialized;
      this.#options.onChanged(this.view());
    });
  }

  /** Called when partition 1 has applied more entries. */
  applied(): void {
    const { joined, appliedIndex } = this.#options;
    if (joined !== undefined && this.#includesJoined && appliedIndex() >= joined.index) this.changed();
  }

  /** Whether the current member list includes `joined`, the membership that this node received when it joined. */
  #includesJoined = false;

  #compute(): MembersView {
    const { partitions, appliedIndex, joined } = this.#options;
    const applied = appliedIndex();
    const each = partitions();
    // A partition that is not participating yet has applied nothing, but its first membership is that of its snapshot.
    this.#includesJoined = joined !== undefined && Math.max(applied, each[0]?.[0]?.index ?? 0) < joined.index;
    const known = each.flat();
    if (joined !== undefined && this.#includesJoined) known.push(joined);
    return { members: memberListOf(known), appliedIndex: applied, isBehind: this.#includesJoined || isAnyBehind(each) };
  }
}

function serializeView({ members, isBehind }: MembersView): string {
  return JSON.stringify({ members, isBehind });
}

/** Whether the applied participants of any partition differ from the intended set of partition 1. */
function isAnyBehind(partitions: readonly (readonly MembershipAt[])[]): boolean {
  const intended = partitions[0]?.[0]?.membership.intended;
  return intended !== undefined && partitions.some(([applied]) => applied !== undefined && isBehind(applied.membership, intended));
}

/** Whether the participants of this configuration differ from the intended set. */
export function isBehind(configuration: Configuration, { voters, learners }: IntendedSet): boolean {
  return participantsOf(configuration).join() !== [...voters, ...learners].sort().join();
}

/**
 * All members of these memberships, sorted by id. An id always identifies the same member. The newest addresses take
 * precedence, because a partition may not have seen an address change yet.
 */
export function memberListOf(known: readonly MembershipAt[]): MemberRecord[] {
  const byId = new Map<string, MemberRecord>();
  for (const { membership } of known) {
    for (const member of membership.members) {
      if (member.memberSince >= (byId.get(member.id)?.memberSince ?? 0)) byId.set(member.id, member);
    }
  }
  return [...byId.values()].sort((left, right) => (left.id < right.id ? -1 : 1));
}
