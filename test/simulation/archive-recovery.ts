// The final checks of a history with an archive, after all faults are healed: the archive catches up, every log returns
// to its retention bound, a node recovers from the loss of its key index, and every node knows every named key.
// An archive that has lost data for good cannot catch up, so only archive-audit.ts and the last check apply to it.
import type { Random } from '../../cmd/shared/random.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { checkAbsenceIsReported, checkAudited, checkLateDamage } from './archive-audit.ts';
import { type CommittedTransaction, printable } from './committed-log.ts';
import { agrees } from './comparison.ts';
import type { SimNode } from './sim-node.ts';
import type { SimPartition, World } from './world.ts';

/** The time for each check. A leader holds its log for 30 s after a follower last needed it. */
const SETTLING_MS = 60_000;
/** The size of the transactions that make the log grow to the next snapshot-point. */
const FILLER_BYTES = 1000;
/** The number of concurrent lookups on one node. */
const LOOKUPS_MAX = 32;
/** The number of snapshots that a stopped node misses, so that the others keep none within its log. */
const MISSED_SNAPSHOTS = 4;
const RETRY_MS = 50;
const NAMED = 'named:';

/** Returns whether the archive is in order. Otherwise it has lost entries or objects, and needs an operator. */
export async function checkArchive(world: World, members: readonly SimNode[], random: Random): Promise<boolean> {
  const store = world.cluster.archive;
  if (store?.isConfigured !== true) return true;
  let isWhole = true;
  await checkAbsenceIsReported(world, store, members);
  for (const partition of world.partitions) {
    await writeUntilSnapshot(world, partition, members);
    const isInOrder = await checkAudited(world, partition, members);
    const isExcused = !isInOrder && store.checkers.get(partition.number)?.isDamaged === true;
    if (!isExcused && (await checkCatchUp(world, partition, members))) await checkRetention(world, partition, members);
    else isWhole = false;
  }
  if (isWhole && world.plan.archive?.losesKeys === true) {
    await checkRebuild(world, members, random);
    // The rebuild wrote more entries. A node that installed a snapshot can serve them only once they are archived.
    for (const partition of world.partitions) isWhole = (await checkCatchUp(world, partition, members)) && isWhole;
  }
  for (const partition of world.partitions) await checkKeys(world, partition, members);
  return isWhole && (await checkLateDamage(world, members, random));
}

function wait(world: World, condition: () => boolean, report: (suffix: string) => void): Promise<void> {
  return world.until(world.scheduler.now + SETTLING_MS, condition, () => report(`after ${SETTLING_MS} ms: ${world.describe()}`));
}

/** A node compacts only after a snapshot. It must be a periodic one, because a requested one is complete. */
async function writeUntilSnapshot(world: World, { number, checker, clients }: SimPartition, members: readonly SimNode[]): Promise<void> {
  const { lastIndex } = checker.committed;
  const hasSnapshots = () => members.every((node) => (node.door(number)?.service.storageStatus().snapshotIndex ?? 0) > lastIndex);
  let isDone = false;
  const write = async () => {
    for (let count = 1; !hasSnapshots(); count++) {
      await clients[0]?.confirm(`filler-${lastIndex}-${count}`, FILLER_BYTES);
      await world.sleep(RETRY_MS);
    }
    isDone = true;
  };
  void write();
  await wait(
    world,
    () => isDone,
    (suffix) => world.report('liveness', `a node has no snapshot after entry ${lastIndex} ${suffix}`),
  );
}

/** The archive must reach the end of the log. Returns false if no node has the entries that it needs next. */
async function checkCatchUp(world: World, partition: SimPartition, members: readonly SimNode[]): Promise<boolean> {
  const { number, checker } = partition;
  const archive = defined(world.cluster.archive?.checkers.get(number), 'the archive of a partition');
  const storages = () => members.flatMap((node) => node.door(number)?.service.storageStatus() ?? []);
  const isLost = (index: number) =>
    storages().every(({ firstIndex, damage }) => index < firstIndex || damage.some(({ from, to }) => from <= index && index <= to));
  const hasGap = () => archive.lastIndex > 0 && isLost(archive.lastIndex + 1);
  const isArchived = () => archive.objects.newest?.chunk.last.nextOffset === checker.committed.lastOffset + 1;
  await wait(
    world,
    () => agrees(world, partition, members) && (isArchived() || hasGap()),
    (suffix) => world.report('archive', `the archive ends at entry ${archive.lastIndex} ${suffix}`),
  );
  if (hasGap()) world.coverage.hit('archive: unarchived entries are lost');
  return !hasGap();
}

async function checkRetention(world: World, { number }: SimPartition, members: readonly SimNode[]): Promise<void> {
  const exceeding = () => members.filter((node) => node.files?.excessThrough(number) !== undefined).map(({ id }) => id);
  await wait(
    world,
    () => exceeding().length === 0,
    (suffix) => world.report('retention', `the log of ${exceeding().join(', ')} exceeds its retention bound ${suffix}`),
  );
  world.coverage.hit('archive: logs are within their bound');
}

/**
 * Deletes the key index of one node. The cluster is idle when the node restarts, so no periodic snapshot replaces one
 * that a peer must complete on request. Often the leader, which has the most complete snapshots, is down meanwhile. In
 * some of these histories, the node has missed so much that all snapshots are beyond its log. In others, a peer has
 * missed so much that all of its snapshots precede that log, and the node must replay the archive.
 */
async function checkRebuild(world: World, members: readonly SimNode[], random: Random): Promise<void> {
  const [victim, ...others] = random.shuffle(members);
  if (victim === undefined || others.length === 0 || world.violation !== undefined) return;
  const areVoters = world.partitions.every(({ checker }) => checker.committed.memberships.newest.voters.length === members.length);
  const hasAbsent = random.chance(0.7) && areVoters && others.length > 1;
  const isVictimBehind = hasAbsent && random.chance(0.5);
  const lagging = hasAbsent && !isVictimBehind && members.length === 3 && random.chance(0.5) ? others[1] : undefined;
  lagging?.kill();
  if (lagging !== undefined) await leaveBehind(world, lagging, members);
  const bases = world.partitions.map(({ number }) => (victim.door(number)?.service.storageStatus().firstIndex ?? 1) - 1);
  victim.kill();
  victim.wipe('key-index');
  if (isVictimBehind) await leaveBehind(world, victim, members);
  const leader = others.find((node) => node.leads(1));
  const absent = hasAbsent ? (lagging === undefined ? (leader ?? others[0]) : others[0]) : undefined;
  absent?.kill();
  const supplied = world.partitions.filter(({ number }, at) =>
    others.some((node) => (node.door(number)?.service.storageStatus().snapshotIndex ?? -1) >= (bases[at] ?? 0)),
  );
  lagging?.start();
  victim.replayedPartitions.clear();
  victim.start();
  await wait(
    world,
    () => !victim.lacksKeys,
    (suffix) => world.report('liveness', `${victim.id} has not rebuilt its key index ${suffix}`),
  );
  if (supplied.some(({ number }) => victim.replayedPartitions.has(number)))
    world.report('liveness', `${victim.id} had to replay the archive, although a running peer has a snapshot for its log`);
  absent?.start();
  await wait(
    world,
    () => world.partitions.every((partition) => agrees(world, partition, members)),
    (suffix) => world.report('liveness', `the nodes do not agree although ${victim.id} has rebuilt its key index, ${suffix}`),
  );
  world.coverage.hit(absent === undefined ? 'archive: keys rebuilt' : 'archive: keys rebuilt while a peer is down');
}

/** Lets the others take several snapshots without a stopped node. */
async function leaveBehind(world: World, node: SimNode, members: readonly SimNode[]): Promise<void> {
  const others = members.filter((other) => other !== node);
  for (let round = MISSED_SNAPSHOTS; round > 0; round--) {
    for (const partition of world.partitions) await writeUntilSnapshot(world, partition, others);
  }
}

async function checkKeys(world: World, partition: SimPartition, members: readonly SimNode[]): Promise<void> {
  const { number, checker } = partition;
  await wait(
    world,
    () => agrees(world, partition, members),
    (suffix) => world.report('liveness', `the nodes do not agree ${suffix}`),
  );
  const named = [...checker.committed.byKey.values()].filter(({ key }) => key.startsWith(NAMED));
  let waiting = 0;
  const lookUp = async (node: SimNode, service: PartitionService, queue: CommittedTransaction[]) => {
    waiting++;
    for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
      const result = await service.lookup({ kind: 'named', id: Buffer.from(next.key.slice(NAMED.length), 'latin1') });
      if (result.kind === 'refused') {
        await world.sleep(RETRY_MS);
        queue.push(next);
      } else if (result.kind === 'not-yet' || result.offset !== next.offset) {
        world.report('exactly-once', `${node.id} has lost the key ${printable(next.key)} of offset ${next.offset}`);
      }
    }
    waiting--;
  };
  for (const node of members) {
    const service = node.door(number)?.service;
    const queue = [...named];
    for (let count = 0; count < LOOKUPS_MAX && service !== undefined; count++) void lookUp(node, service, queue);
  }
  await wait(
    world,
    () => waiting === 0,
    (suffix) => world.report('liveness', `a node does not look up its named keys ${suffix}`),
  );
}
