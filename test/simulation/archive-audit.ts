// The final check of the archive's invariant: once the nodes have had time to audit it, the archive restores everything
// that was committed, or a node reports a failure. No node may report more as restorable than the store holds.
import type { Random } from '../../cmd/shared/random.ts';
import type { ArchiveStatus } from '../../consensus/ports/archive.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { ArchiveChecker } from './archive-checker.ts';
import type { ArchiveStore } from './archive-store.ts';
import type { SimNode } from './sim-node.ts';
import { damageStore, OBJECT_DAMAGE_KINDS } from './store-damage.ts';
import type { SimPartition, World } from './world.ts';

/** A follower audits once a minute. A first snapshot or a report of a gap can take as long again. */
const AUDITS_MS = 150_000;
/** An audit reads five chunks every 10 s. The followers start to do so once the leader has found a corrupt one. */
const SCRUB_MS_PER_CHUNK = 2 * 2_500;
/** How long a failure must be reported without interruption, so that a passing one does not count. */
const STEADY_MS = 12_000;

/** Each node for which the store is still absent must report that. The store is then put back. */
export async function checkAbsenceIsReported(world: World, store: ArchiveStore, members: readonly SimNode[]): Promise<void> {
  const affected = members.filter(({ id }) => store.faultOf(id) !== undefined);
  const isReported = (status: ArchiveStatus | undefined) => status?.failure !== undefined && (status.restorableOffset ?? 0) === 0;
  const silent = () => affected.filter((node) => !world.partitions.every(({ number }) => isReported(statusOf(node, number))));
  await world.until(
    world.scheduler.now + AUDITS_MS,
    () => silent().length === 0,
    () => world.report('archive-audit', `${silent()[0]?.id} does not report that its archive is missing: ${describe(world, members)}`),
  );
  if (affected.length > 0) world.coverage.hit('archive: an absent store is reported');
  store.faults.clear();
}

/** Returns whether the archive is in order. Otherwise it needs an operator, and a node has reported that. */
export async function checkAudited(world: World, partition: SimPartition, members: readonly SimNode[]): Promise<boolean> {
  const store = defined(world.cluster.archive, 'the store');
  const archive = defined(store.checkers.get(partition.number), 'the archive of a partition');
  const audit = new Audit({ store, archive, partition, members });
  const ms = AUDITS_MS + SCRUB_MS_PER_CHUNK * archive.objects.lastNumber();
  let last = { objection: 'no failure lasts', at: world.scheduler.now };
  const isSettled = (): boolean => {
    const objection = audit.objection();
    if (objection !== undefined) last = { objection, at: world.scheduler.now };
    return objection === undefined && (audit.isInOrder || world.scheduler.now - last.at >= STEADY_MS);
  };
  await world.until(world.scheduler.now + ms + STEADY_MS, isSettled, () =>
    world.report('archive-audit', `partition ${partition.number}: ${last.objection}, after ${ms} ms: ${describe(world, members)}`),
  );
  const { isInOrder } = audit;
  if (archive.isDamaged) world.coverage.hit(isInOrder ? 'archive: in order after damage' : 'archive: needs an operator after damage');
  return isInOrder;
}

/**
 * Damages objects of an archive that is in order, while the cluster is idle and its logs are compacted. Only the audit
 * can find that. Returns whether the archive is in order afterwards.
 */
export async function checkLateDamage(world: World, members: readonly SimNode[], random: Random): Promise<boolean> {
  const { plan, cluster, scheduler, trace } = world;
  const kinds = OBJECT_DAMAGE_KINDS.filter((kind) => plan.archive?.damage.includes(kind));
  if (kinds.length === 0) return true;
  const kind = random.pick(kinds);
  const store = defined(cluster.archive, 'the store');
  const what = damageStore(kind, { store, node: random.pick(members).id, scheduler, random, recentShare: 0 });
  trace.add(scheduler.now, 'store-damage', kind, what);
  let isInOrder = true;
  for (const partition of world.partitions) isInOrder = (await checkAudited(world, partition, members)) && isInOrder;
  return isInOrder;
}

interface AuditOptions {
  readonly store: ArchiveStore;
  readonly archive: ArchiveChecker;
  readonly partition: SimPartition;
  readonly members: readonly SimNode[];
}

/** What the archive lacks, and the entries from which a node must upload it again, if it has them. */
interface Loss {
  readonly what: string;
  readonly refill?: { readonly from: number; readonly to: number } | undefined;
}

class Audit {
  readonly #options: AuditOptions;

  constructor(options: AuditOptions) {
    this.#options = options;
  }

  get isInOrder(): boolean {
    return this.#loss() === undefined && !this.#mayKeepFailing;
  }

  /** A corrupt snapshot blocks its name, and a node whose log starts before the archive keeps that log. */
  get #mayKeepFailing(): boolean {
    const { objects, hasMovedStart } = this.#options.archive;
    return hasMovedStart || [...objects.snapshots.values()].some(({ corruption }) => corruption !== undefined);
  }

  /** The first reason why the archive and the nodes' reports are not acceptable yet. */
  objection(): string | undefined {
    const { archive, partition, members } = this.#options;
    const restorable = archive.objects.restorableOffset() ?? 0;
    const reports = members.map((node) => ({ id: node.id, ...statusOf(node, partition.number) }));
    const excessive = reports.find(({ restorableOffset = 0 }) => restorableOffset > restorable);
    if (excessive !== undefined) return `${excessive.id} reports more than the offset ${restorable}, which a restore reaches`;
    const loss = this.#loss();
    const isFailing = reports.some(({ failure }) => failure !== undefined);
    if (loss === undefined) {
      if (isFailing) return this.#mayKeepFailing ? undefined : 'a node reports a failure, although the archive is in order';
      const leader = members.find((node) => node.leads(partition.number));
      const isExact = leader !== undefined && statusOf(leader, partition.number)?.restorableOffset === restorable;
      return isExact ? undefined : `the leader does not report the offset ${restorable}, which a restore reaches`;
    }
    const holder = members.find((node) => loss.refill !== undefined && this.#holds(node, loss.refill));
    if (holder !== undefined) return `${loss.what}, although ${holder.id} has the entries`;
    return isFailing ? undefined : `${loss.what}, but no node reports a failure`;
  }

  /** The newest loss. The nodes do not look for older ones while it remains. */
  #loss(): Loss | undefined {
    const { store, archive, partition, members } = this.#options;
    const { objects } = archive;
    const { lastOffset } = partition.checker.committed;
    const [newest, previous] = objects.runs().reverse();
    // A node replaces the newest chunk only if it knows where that ended.
    if (objects.newest?.corruption !== undefined) return { what: 'the newest chunk is corrupt' };
    // A log with a gap does not start the archive again, because its chunks would take the names of the lost ones.
    if (newest === undefined) return { what: 'the archive has no chunks', refill: { from: 1, to: Number.POSITIVE_INFINITY } };
    const end = newest.last.last;
    if (end.nextOffset <= lastOffset)
      return { what: `the archive ends at entry ${end.index}`, refill: { from: end.index + 1, to: end.index + 1 } };
    const { number, base } = newest.first;
    if (number > 1) {
      // Chunks that overlap, or leave too few entries for the numbers between them, are divided again.
      const hasRoom = previous !== undefined && base.index - previous.last.last.index >= Math.max(1, number - previous.last.number - 1);
      const after = (hasRoom ? previous.last.last.index : previous?.first.base.index) ?? 0;
      return { what: `chunk ${number} does not continue an intact chunk`, refill: { from: after + 1, to: base.index } };
    }
    if (members.some(({ incarnation }) => (store.records.get(incarnation)?.[partition.number - 1] ?? base.index) < base.index))
      return { what: `the archive has lost the entries up to ${base.index}` };
    return (objects.restorableOffset() ?? -1) < lastOffset ? { what: 'the chunks continue no snapshot' } : undefined;
  }

  /** The entry before the range must be readable too, because its digest links the range to the archive. */
  #holds(node: SimNode, { from, to }: { readonly from: number; readonly to: number }): boolean {
    const storage = node.door(this.#options.partition.number)?.service.storageStatus();
    return storage !== undefined && storage.firstIndex <= from && storage.damage.every((range) => range.to < from - 1 || range.from > to);
  }
}

function statusOf(node: SimNode, partition: number): ArchiveStatus | undefined {
  return node.door(partition)?.service.storageStatus().archive;
}

function describe(world: World, members: readonly SimNode[]): string {
  const texts = [...(world.cluster.archive?.checkers ?? [])].flatMap(([partition, { objects }]) => [
    ...objects.runs().map(({ first, last }) => `chunks ${first.number}..${last.number} hold ${first.base.index + 1}..${last.last.index}`),
    ...[...objects.snapshots].map(([index, { corruption }]) => `snapshot ${index}${corruption === undefined ? '' : ' is corrupt'}`),
    ...members.map((node) => {
      const { offset, restorableOffset, failure } = statusOf(node, partition) ?? {};
      return `${node.id} archived ${offset} restorable ${restorableOffset} failure [${failure?.message ?? ''}]`;
    }),
  ]);
  return [...texts, world.describe()].join('; ');
}
