// The record `KIND/NAME/announced/PARTITION`, which names the cluster that the destination knows, and the rule that
// derives the event `log.rewound` from it (docs/internals/feeds.md). rewind-notices.ts sends the event.
import type { Records } from '@ledgerline/client';
import { isOfCluster, isOffsetOnly, offsetOf, parseCursor } from '@ledgerline/client/internal';

const ANNOUNCED_VERSION = 1;

export interface Announced {
  /** The cluster of the last acknowledged notice or, before any, the one in which the delivery began. */
  readonly cluster: string;
  /** That of the notice, until the checkpoint leaves the cluster. */
  readonly restoredOffset?: number | undefined;
  /** Set once the checkpoint has left that cluster. It may have returned since, after an unrecorded notice. */
  readonly hasLeft?: true;
}

interface PartitionName {
  /** `KIND/NAME`. */
  readonly prefix: string;
  readonly partition: number;
}

/** A record of another version counts as absent, which can only repeat a notice. */
export async function readAnnounced(records: Records, name: PartitionName): Promise<Announced | undefined> {
  const stored: (Announced & { readonly v: number }) | null = JSON.parse((await records.get(keyOf(name))) ?? 'null');
  return stored?.v === ANNOUNCED_VERSION ? stored : undefined;
}

export function writeAnnounced(records: Records, name: PartitionName, announced: Announced): Promise<void> {
  return records.set(keyOf(name), JSON.stringify({ v: ANNOUNCED_VERSION, ...announced }));
}

/** Runs in the transaction that takes a checkpoint out of the cluster `earlier`. */
export async function recordDeparture(records: Records, name: PartitionName, earlier: string): Promise<void> {
  const known = (await readAnnounced(records, name))?.cluster;
  await writeAnnounced(records, name, { cluster: known ?? earlier, hasLeft: true });
}

function keyOf({ prefix, partition }: PartitionName): string {
  return `${prefix}/announced/${partition}`;
}

export function isAnnounced(announced: Announced | undefined, cluster: string): boolean {
  return announced?.cluster === cluster && announced.hasLeft === undefined;
}

export interface Continuation {
  /** The connected cluster, which is not announced. */
  readonly cluster: string;
  /** Its ancestors, newest first, with their forks in this partition. */
  readonly ancestors: readonly { readonly cluster: string; readonly fork: number }[];
  readonly announced: Announced | undefined;
  /** The position of the last handled transaction, which the log has. Everything after it is sent. */
  readonly handled: string;
}

/**
 * The `restoredOffset` of the notice, or `undefined` if the cluster needs none. A destination distrusts what it has
 * from other clusters beyond that offset, so each such transaction must be either lost or sent again.
 */
export function restoredOffsetOf({ cluster, ancestors, announced, handled }: Continuation): number | undefined {
  const offset = offsetOf(handled);
  // Without a record, only the last restore is reported: an earlier fork could precede events that are still valid.
  const count = announced === undefined ? 1 : ancestors.findIndex((one) => one.cluster === announced.cluster) + 1;
  const forks = ancestors.slice(0, count).map(({ fork }) => fork);
  const [newest] = forks;
  if (newest === undefined) return announced === undefined ? undefined : offset;
  // An equal digest proves a shared history even beyond a fork.
  const isProven = !isOffsetOnly(handled) && !isOfCluster(parseCursor(handled), cluster);
  // The delivery has begun after the restore, or has sent its events since. A `move` has sent nothing.
  const hasPassed = offset > newest && !isProven && (announced === undefined || !isOffsetOnly(handled));
  if (hasPassed) return undefined;
  const fork = Math.min(newest, ...forks.filter((one) => one >= offset));
  return isProven ? Math.max(fork, offset) : fork;
}
