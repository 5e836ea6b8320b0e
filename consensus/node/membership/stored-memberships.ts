// Reads memberships from disk: from log entries, and from the membership record of a snapshot.
import { DamagedEntriesError } from '../../ports/errors.ts';
import type { MembershipAt } from '../../ports/members-view.ts';
import { decodeMembership, type Membership } from '../../ports/membership.ts';
import type { PartitionStorage } from '../../ports/partition-storage.ts';
import { allSnapshots, type SnapshotStore, storeOf } from '../../ports/snapshot-store.ts';
import type { PartitionContext } from '../background/context.ts';
import { membershipsAmong } from './membership-log.ts';

/** The memberships of the entries `from`..`to`. Rejects with `DamagedEntriesError`, and with `MembershipError`. */
export async function membershipsInLog(
  storage: PartitionStorage,
  options: { readonly from: number; readonly to: number; readonly cluster: string },
): Promise<MembershipAt[]> {
  const { from, to, cluster } = options;
  const found: MembershipAt[] = [];
  for (const index of storage.memberships) {
    if (index < from || index > to) continue;
    found.push(...membershipsAmong(await storage.read({ from: index, to: index, bytesMax: 1 }), cluster));
  }
  return found;
}

/**
 * The membership recorded in the snapshot, or `undefined` for the genesis membership. Rejects if the snapshot is
 * unreadable.
 */
export async function membershipOfSnapshot(snapshots: SnapshotStore, index: number, cluster: string): Promise<Membership | undefined> {
  for await (const { section, bytes } of snapshots.read(index)) {
    return section === 'membership' ? decodeMembership(bytes, cluster) : undefined;
  }
  return undefined;
}

/** The sources of a partition's stored memberships. */
type Stored = Pick<PartitionContext, 'storage' | 'snapshots' | 'genesis' | 'initialMembership'>;

/**
 * All readable memberships of a partition that is not participating yet, in ascending order. The first comes from the
 * newest readable snapshot or the genesis, and the rest from later entries. Corrupt entries are skipped, so the last
 * one may not be the current membership.
 */
export async function readableMemberships(context: Stored): Promise<MembershipAt[]> {
  const { storage, genesis, initialMembership } = context;
  const found: MembershipAt[] = [(await newestSnapshotMembership(context)) ?? { index: 0, membership: initialMembership }];
  const after = found[0]?.index ?? 0;
  for (const index of storage.memberships) {
    if (index <= after) continue;
    try {
      found.push(...(await membershipsInLog(storage, { from: index, to: index, cluster: genesis.clusterId })));
    } catch (error) {
      if (!(error instanceof DamagedEntriesError)) throw error;
    }
  }
  return found;
}

async function newestSnapshotMembership({ snapshots, genesis, initialMembership }: Stored): Promise<MembershipAt | undefined> {
  for (const info of allSnapshots(snapshots)) {
    const { index } = info;
    try {
      return { index, membership: (await membershipOfSnapshot(storeOf(snapshots, info), index, genesis.clusterId)) ?? initialMembership };
    } catch {
      // The store has quarantined the unreadable snapshot, and startup reports it.
    }
  }
  return undefined;
}
