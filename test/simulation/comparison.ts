// The final checks, after all faults are healed: all nodes agree, each serves the whole log and the whole state, and
// that log determines the outcome of every client attempt.
import { ArchiveUnavailableError } from '../../consensus/ports/archive.ts';
import { type IntendedSet, type Membership, membershipTextOf } from '../../consensus/ports/membership.ts';
import type { PartitionService, StateQuery } from '../../consensus/ports/service.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { PartitionChecker } from './checkers.ts';
import { isSameConfiguration } from './configurations.ts';
import type { SimNode } from './sim-node.ts';
import type { SimPartition, World } from './world.ts';

/** The usual time to repair an entry. */
const REPAIR_MS = 100;
/** The chunk cache and the driver each cache a failure of the store for one second, on a clock that may be slow. */
const FAILURE_CACHED_MS = 2_200;

/**
 * Whether all of these nodes have applied everything that is committed, and one of them is the leader. There must be no
 * claim, no pending call, and no corruption that another node could repair.
 */
export function agrees(world: World, { number, checker, links }: SimPartition, nodes: readonly SimNode[]): boolean {
  const everywhere = nodes.every((node) => {
    const service = node.door(number)?.service;
    const storage = service?.storageStatus();
    if (service === undefined || storage === undefined) return false;
    const { damage, snapshotIndex, claim } = storage;
    const isWhole = damage.every((range) => range.to <= snapshotIndex && isNowhereElse(world, { id: node.id, partition: number, range }));
    return isWhole && claim === undefined && service.status().appliedIndex === checker.committed.lastIndex;
  });
  return everywhere && nodes.some((node) => node.leads(number)) && links.every((link) => link.unanswered === 0);
}

/**
 * Whether every partition of every member has the intended configuration. Other nodes may still run only if they cannot
 * learn that they were removed.
 */
export function hasConverged(world: World, intended: IntendedSet): boolean {
  const ids = [...intended.voters, ...intended.learners];
  return world.cluster.all.every((node) => {
    if (node.standing === 'lost' || node.standing === 'removed' || node.standing === 'unformed') return !ids.includes(node.id);
    if (!ids.includes(node.id)) return isForgotten(node, ids);
    return world.partitions.every(({ number, checker }) => {
      const status = node.door(number)?.service.status();
      return status?.isMembershipCommitted === true && isAsIntended(status.membership, checker.committed.memberships.newest, intended);
    });
  });
}

function isAsIntended(membership: Membership, committed: Membership, { voters, learners }: IntendedSet): boolean {
  if (!isSameConfiguration(membership, { voters, outgoing: [], learners })) return false;
  return membershipTextOf(membership) === membershipTextOf(committed);
}

/**
 * Whether a removed node knows too few of the remaining members to learn of its removal. It is harmless, because all
 * members reject its messages.
 */
function isForgotten({ knownOthers }: SimNode, members: readonly NodeId[]): boolean {
  // Two peers must confirm a removal, or one if the node knows only one.
  const enough = knownOthers.length === 1 ? 1 : 2;
  return knownOthers.filter((id) => members.includes(id)).length < enough;
}

export interface ComparisonOptions {
  readonly msMax: number;
  /** If it is false, a node may fail to serve the entries before its local log. Default: true. */
  readonly isArchiveWhole?: boolean;
}

/** Checks that each node serves the whole log within `msMax`, and that this log is consistent with every attempt. */
export async function compareAll(world: World, nodes: readonly SimNode[], options: ComparisonOptions): Promise<void> {
  const { msMax } = options;
  const cachedMs = (world.cluster.archive?.failedAt ?? Number.NEGATIVE_INFINITY) + FAILURE_CACHED_MS - world.scheduler.now;
  if (cachedMs > 0) await world.advance(cachedMs);
  for (const { number, checker, oracle } of world.partitions) {
    for (const { id } of nodes) {
      let done = false;
      compareNode(world, { id, partition: number, checker, ...options }).then(
        () => {
          done = true;
        },
        (error: unknown) =>
          world.report('node-failed', `${id} does not serve its log: ${error instanceof Error ? error.stack : String(error)}`),
      );
      await world.until(
        world.scheduler.now + msMax,
        () => done,
        () => world.report('liveness', `${id} does not serve its log within ${msMax} ms: ${world.describe()}`),
      );
    }
    oracle.finish({ hasStopped: false });
  }
}

interface Compared extends ComparisonOptions {
  readonly id: NodeId;
  readonly partition: number;
  readonly checker: PartitionChecker;
}

async function compareNode(world: World, compared: Compared): Promise<void> {
  const { id, partition, checker } = compared;
  const service = world.cluster.node(id)?.door(partition)?.service;
  if (service === undefined) return;
  const { committed } = checker;
  for (let next = 1; next <= committed.lastOffset; ) {
    next = Math.max(next, service.firstOffset(), offsetAfterLost(world, compared));
    const entries = await service.readApplied({ fromOffset: next, bytesMax: 64 * 1024 }).catch((error: unknown) => {
      if (!(error instanceof ArchiveUnavailableError)) throw error;
      if (compared.isArchiveWhole === false) next = Math.max(next, service.logBase().nextOffset);
      // A search in a slow store can exceed the timeout of a read. It continues, and a client retries.
      else if (!error.message.includes('has not responded in time')) throw error;
      return [];
    });
    // The entry is corrupt and being repaired, has just been compacted, or is still being fetched.
    if (entries.length === 0) await world.sleep(REPAIR_MS);
    for (const entry of entries) {
      const expected = committed.entries[entry.index];
      const isSame = expected !== undefined && entry.firstOffset === next && Buffer.compare(expected.payload, entry.payload) === 0;
      if (!isSame) return world.report('state-machine-safety', `${id} holds an entry ${entry.index} that differs from the committed one`);
      next += entry.count;
    }
  }
  await compareState(world, compared);
  let digest = await service.digestAt(committed.lastIndex);
  while (digest === undefined) {
    await world.sleep(REPAIR_MS);
    digest = await service.digestAt(committed.lastIndex);
  }
  const expected = committed.entries[committed.lastIndex]?.digest;
  if (expected !== undefined && Buffer.compare(digest, expected) !== 0) {
    world.report('state-machine-safety', `${id} has a different chain digest at ${committed.lastIndex}`);
  }
}

/** Checks that a node's whole state equals the result of the committed deltas. */
async function compareState(world: World, { id, partition, checker, msMax }: Compared): Promise<void> {
  const service = world.cluster.node(id)?.door(partition)?.service;
  const oracle = world.partitions.find(({ number }) => number === partition)?.oracle;
  if (service === undefined || oracle === undefined) return;
  const query: StateQuery = { kind: 'range', from: new Uint8Array(0), to: undefined, limit: 10_000 };
  const floor = checker.committed.lastOffset;
  const result = await service.readState(query, { kind: 'at-least', offset: floor }, msMax);
  if (result.kind === 'refused') world.report('liveness', `${id} does not serve its state: ${result.code}`);
  else oracle.stateAnswered({ node: id, query, floor }, { result, status: service.status() });
}

/** The offset after the last unrecoverable range that a snapshot covers, or 0. */
function offsetAfterLost(world: World, { id, partition, checker: { committed } }: Compared): number {
  const { damage = [], snapshotIndex = 0 } = world.cluster.node(id)?.door(partition)?.service.storageStatus() ?? {};
  const lost = damage.findLast((range) => range.to <= snapshotIndex && isNowhereElse(world, { id, partition, range }));
  const last = lost === undefined ? undefined : committed.entries[lost.to];
  return last === undefined ? 0 : last.firstOffset + last.count;
}

/**
 * Whether an entry of the range is unavailable on all other nodes: compacted, corrupt, or beyond the end of their logs.
 * Such a range is never repaired. The node compacts it later, if its snapshot covers it.
 */
function isNowhereElse(
  world: World,
  {
    id,
    partition,
    range,
  }: { readonly id: NodeId; readonly partition: number; readonly range: { readonly from: number; readonly to: number } },
): boolean {
  const others = world.cluster.nodes.filter((node) => node.id !== id).map((node) => node.door(partition)?.service);
  for (let index = range.from; index <= range.to; index++) if (others.every((service) => !mayHold(service, index))) return true;
  return false;
}

/** Whether the node has the entry. A stopped node is assumed to have it. */
function mayHold(service: PartitionService | undefined, index: number): boolean {
  const storage = service?.storageStatus();
  if (service === undefined || storage === undefined) return true;
  const isThere = storage.firstIndex <= index && index <= service.status().lastIndex;
  return isThere && !storage.damage.some(({ from, to }) => from <= index && index <= to);
}
