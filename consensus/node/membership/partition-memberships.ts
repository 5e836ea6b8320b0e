// The known memberships of a partition: from its replica while it is participating, and from its files before that.

import type { MembershipAt } from '../../ports/members-view.ts';
import { allSnapshots } from '../../ports/snapshot-store.ts';
import { defined } from '../../vocabulary/assert.ts';
import { electorsOf } from '../../vocabulary/configuration.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { readableMemberships } from './stored-memberships.ts';

export class PartitionMemberships {
  readonly #context: PartitionContext;
  /** `undefined` until the files have been read. */
  #found: readonly MembershipAt[] | undefined;

  constructor(context: PartitionContext) {
    this.#context = context;
  }

  /**
   * The memberships from the one in effect at the last applied entry to the newest. While the partition is not
   * participating, only the readable ones are included.
   */
  all(): readonly MembershipAt[] {
    return this.#running() ?? this.#found ?? [{ index: 0, membership: this.#context.initialMembership }];
  }

  newest(): MembershipAt {
    return defined(this.all().at(-1), 'a membership');
  }

  /** The term is that of its snapshot or entry, or of the log's base if the entry is compacted. */
  newestWithTerm(): MembershipAt & { readonly term: number } {
    const { storage, snapshots } = this.#context;
    const newest = this.newest();
    const { term } =
      allSnapshots(snapshots).find(({ index }) => index === newest.index) ??
      storage.termRuns.findLast(({ firstIndex }) => firstIndex <= newest.index) ??
      storage.base;
    return { ...newest, term };
  }

  /** Loads the memberships from disk, for a partition that is not participating yet. */
  async find(): Promise<void> {
    this.#found ??= await readableMemberships(this.#context);
    this.#context.node.handleMembershipChanged(this.#context.partition);
  }

  /** Saves the current memberships before the replica stops. */
  keep(): void {
    this.#found = this.#running() ?? this.#found;
  }

  /**
   * The electors of the configuration in effect at `index`, the reported end of the log, and of all known later ones.
   * An extra elector only costs an extra query. Throws while the configuration is unknown.
   */
  electorsAt(index: number): readonly NodeId[] {
    const running = this.#running();
    const known = running ?? this.#found;
    if (known === undefined) throw new Error('the memberships of this log are being read');
    const at = Math.max(
      0,
      known.findLastIndex((one) => one.index <= index),
    );
    const activeIndex = defined(known[at], 'a membership').index;
    // A corrupt range may hide a membership entry.
    const isUncertain = running === undefined && this.#context.storage.damage.some(({ from, to }) => to > activeIndex && from <= index);
    if (isUncertain) throw new Error('this log is damaged');
    return [...new Set(known.slice(at).flatMap(({ membership }) => electorsOf(membership)))];
  }

  /** The replica's memberships, or `undefined` if there is no replica. */
  #running(): readonly MembershipAt[] | undefined {
    return this.#context.replica()?.membership.log.all;
  }
}
