// What a seed determines before the run: the cluster size, its small limits, the load, and the enabled faults. A random
// subset of the faults finds more bugs than all of them at once ("swarm testing").

import type { Random } from '../../cmd/shared/random.ts';
import type { StorageOptions } from '../../consensus/ports/storage-options.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { ClusterLimits } from '../../consensus/vocabulary/types.ts';
import type { RunKeyIndexOptions } from '../../log/keys/run-key-index.ts';
import { SCOPED_CALLERS } from '../support/grant-requests.ts';
import { type AvailabilityPlan, faultsOf, planAvailability } from './availability-plan.ts';
import { DAMAGE_KINDS, type DamageKind } from './store-damage.ts';

/** Faults that last for the whole fault phase. */
export const LASTING_FAULTS = ['loss', 'duplication', 'straggling', 'slow-network', 'clocks', 'client-loss', 'garbage-tail'] as const;

/** Faults that are injected repeatedly, at random times. */
export const SUDDEN_FAULTS = [
  'partition',
  'one-way-partition',
  'quorum-loss',
  'chain',
  'kill',
  'power-cut',
  'power-cut-all',
  'crash-at-io',
  'pause',
  'shutdown',
  'transfer',
  'slow-disk',
  'failed-sync',
  'rot',
  'helix',
  'tail-rot',
  'lost-segment',
  'seal-rot',
  'hard-state-rot',
  'snapshot-rot',
  'wiped-store',
  'low-space',
  'outage',
] as const;

export type SuddenFault = (typeof SUDDEN_FAULTS)[number];
/**
 * `every-copy` corrupts the same entry on every node, at different positions. It has its own schedule, because it
 * requires that few other faults are active.
 */
export type FaultKind = (typeof LASTING_FAULTS)[number] | SuddenFault | 'every-copy';

const FAULTS: readonly FaultKind[] = [...LASTING_FAULTS, ...SUDDEN_FAULTS];

const KiB = 1024;

export interface Plan {
  readonly nodes: number;
  readonly partitions: number;
  readonly limits: ClusterLimits;
  /** As in the genesis. */
  readonly acknowledge: 'received' | undefined;
  readonly firstSegmentBytes: number;
  readonly segmentBytes: number;
  readonly storage: StorageOptions;
  /** The fraction of transactions that change the state. */
  readonly deltaShare: number;
  readonly clientsPerPartition: number;
  /** A client's mean pause between two operations. */
  readonly thinkMs: number;
  readonly lockNames: number;
  readonly namedKeys: number;
  readonly namedShare: number;
  readonly blindShare: number;
  readonly dataBytesMax: number;
  readonly faults: ReadonlySet<FaultKind>;
  /** The maximum relative drift of a node's timers. With the `clocks` fault, they drift more. */
  readonly driftShare: number;
  /** Whether the fault phase is followed by one in which only one quorum is healthy, before everything is healed. */
  readonly hasQuorumPhase: boolean;
  /** Mean time between two faults. */
  readonly faultEveryMs: number;
  /** The mean duration of a fault. */
  readonly faultMs: number;
  /** The fraction of faults that target the leader instead of a random node. */
  readonly leaderShare: number;
  readonly delayMs: number;
  readonly syncMs: number;
  /** The mean latencies of the key index. */
  readonly keyReadMs: number;
  readonly keyWriteMs: number;
  /** If `undefined`, the members never change. */
  readonly membership: MembershipPlan | undefined;
  /** Most transactions have account operations. */
  readonly hasAccounts?: true;
  /** The account workload includes card operations, conditions and `commitBefore`. */
  readonly hasCards?: true;
  /** The first clients are scoped callers, and the last one changes their grants. */
  readonly hasGrants?: true;
  /** The scoped callers also tail the log, and their grants have the fields of cluster format 4. */
  readonly hasScopedTails?: true;
  /** The account workload includes partial refunds, reinstatements and sources, which need cluster format 5. */
  readonly hasRefunds?: true;
  /** When the cluster format that the workload needs is enabled. If absent, it is from the start. */
  readonly finalizesAtMs?: number;
  /** Uses the real key index (sorted runs) on the simulated disk, instead of a model of LevelDB. */
  readonly hasKeyRuns?: true;
  /** If set, the real key index has these tiny limits, and uses levels from cluster format 5 on. */
  readonly keyLimits?: KeyLimits;
  /** The additional time to fetch a page of keys from a peer, as if it were large. */
  readonly keyPageMs?: number;
  /** The transactions that a client submits together are all transfers, so that leaders often admit groups. */
  readonly hasTransferGroups?: true;
  /** If absent, the nodes have no archive. */
  readonly archive?: ArchivePlan;
  /** Permanent faults, which replace those of the nemesis. */
  readonly availability?: AvailabilityPlan;
}

export type KeyLimits = Required<Pick<RunKeyIndexOptions, 'finalRunKeys' | 'pooledFilesMax' | 'memory'>>;

export interface ArchivePlan {
  /** The mean latency of a request to the store. */
  readonly delayMs: number;
  /** The mean additional time to upload a snapshot. */
  readonly snapshotUploadMs: number;
  /** The additional time to fetch a snapshot from a peer, as if it were large. The leader holds its log meanwhile. */
  readonly snapshotFetchMs: number;
  readonly hasOutages: boolean;
  /** The ways in which the store loses data. Usually none. */
  readonly damage: readonly DamageKind[];
  /** Whether nodes lose their key indexes on a schedule of its own, in addition to `wiped-store`. */
  readonly losesKeys: boolean;
  /** When the nodes are restarted with the archive. If absent, they have it from the start. */
  readonly startsAtMs?: number;
  /** Whether leaders write packs and stored balances, which the store then damages. */
  readonly hasPacks?: true;
  /** Whether every node packs, as a deposed leader does until it learns of its successor. */
  readonly hasRacingPackers?: boolean;
}

export interface MembershipPlan {
  /** The mean interval between two operator actions. */
  readonly everyMs: number;
  /** The number of nodes that may join later. Their ids follow those of the genesis. */
  readonly spares: number;
  /** Whether members lose their disks. The remaining ones always form a majority. */
  readonly losesDisks: boolean;
}

/** Seeds from this one on have an account workload. Lower seeds have none, and keep their recorded histories. */
export const FIRST_ACCOUNTS_SEED = 1_000_000;
/** Seeds from this one on also use the real key index. Those below the next range send many groups of transfers. */
export const FIRST_KEY_RUNS_SEED = 2_000_000;
/** Seeds from this one on have an archive. Only some of them have accounts or the real key index. */
export const FIRST_ARCHIVE_SEED = 3_000_000;
/** Seeds from this one on have scoped callers, and otherwise resemble those with card payments. */
export const FIRST_GRANTS_SEED = 4_000_000;
/** Seeds from this one on have card payments and no grants. Only some of them have an archive or the real key index. */
export const FIRST_CARDS_SEED = 5_000_000;
/** Seeds from this one on have scoped callers that also tail the log. Many of them have an archive. */
export const FIRST_SCOPED_TAILS_SEED = 6_000_000;
/** Seeds from this one on have an archive with packs. Half of them have accounts, and so stored balances. */
export const FIRST_PACKS_SEED = 7_000_000;
/** Seeds from this one on have permanent faults, and check availability. */
export const FIRST_AVAILABILITY_SEED = 8_000_000;
/** Seeds from this one on have partial refunds and sources. Some have scoped callers, an archive or an upgrade. */
export const FIRST_REFUNDS_SEED = 9_000_000;
/** Seeds from this one on have the real key index with levels, a tiny memory budget and transfers of keys. */
export const FIRST_KEY_LEVELS_SEED = 10_000_000;

/** The plan of a seed. Each range of seeds draws its additions from a generator of its own. */
export function planOf(seed: number, random: Random): Plan {
  const usual = makePlan(random.fork('plan'));
  if (seed >= FIRST_KEY_LEVELS_SEED) return withKeyTransfers(usual, random.fork('key levels'));
  if (seed >= FIRST_REFUNDS_SEED) return withRefunds(usual, random.fork('refunds'));
  if (seed >= FIRST_AVAILABILITY_SEED) return withPermanentFaults(usual, random.fork('availability'));
  if (seed >= FIRST_PACKS_SEED) return withPacks(usual, random.fork('packs'));
  if (seed >= FIRST_SCOPED_TAILS_SEED) return withScopedTails(usual, random.fork('scoped tails'));
  if (seed >= FIRST_CARDS_SEED) return withCards(usual, random.fork('cards'));
  if (seed >= FIRST_GRANTS_SEED) return withGrants(usual, random.fork('grants'));
  const archive = seed >= FIRST_ARCHIVE_SEED ? random.fork('archive') : undefined;
  const hasKeyRuns = archive?.chance(0.3) ?? seed >= FIRST_KEY_RUNS_SEED;
  const hasAccounts = archive?.chance(0.15) ?? seed >= FIRST_ACCOUNTS_SEED;
  const indexed: Plan = { ...usual, ...(hasKeyRuns && { hasKeyRuns }) };
  const plan = hasAccounts ? withAccounts(indexed, random.fork('accounts')) : indexed;
  if (archive !== undefined) return withArchive(plan, archive);
  return hasKeyRuns ? { ...plan, hasTransferGroups: true } : plan;
}

/** Healthy nodes are fast. There is little traffic, because a history can last more than a minute. */
function withPermanentFaults(usual: Plan, random: Random): Plan {
  const shape = { nodes: random.pick([3, 3, 5]), partitions: random.chance(0.2) ? 2 : 1 };
  const availability = planAvailability(shape, random);
  const compacts = faultsOf(availability).some(({ kind }) => kind === 'loading-snapshot');
  const storage: StorageOptions = { ...usual.storage, scrubBytesPerSecond: 0 };
  return {
    ...usual,
    ...shape,
    availability,
    acknowledge: random.chance(0.25) ? 'received' : undefined,
    storage: compacts ? { ...storage, retention: { keep: 'snapshot' }, snapshotIntervalBytes: 8 * KiB } : storage,
    ...(compacts && { firstSegmentBytes: 16 * KiB, segmentBytes: 16 * KiB }),
    clientsPerPartition: 1,
    thinkMs: 700,
    dataBytesMax: 40,
    faults: new Set(),
    hasQuorumPhase: false,
    delayMs: random.pick([0.2, 1]),
    syncMs: random.pick([0.2, 1, 3]),
    keyReadMs: 0.3,
    keyWriteMs: 2,
    membership: 'replacement' in availability ? { everyMs: 0, spares: 1, losesDisks: false } : undefined,
  };
}

/** The clients are fast, so that their requests race with each other and with expiries. */
function withCards(usual: Plan, random: Random): Plan {
  const plan: Plan = {
    ...withAccounts(usual, random),
    thinkMs: random.between(20, 50),
    hasCards: true,
    ...(random.chance(0.3) && { hasKeyRuns: true }),
    ...(random.chance(0.5) && { finalizesAtMs: random.integer(2000, 9000) }),
  };
  return random.chance(0.15) ? withArchive(plan, random) : plan;
}

/** Leaders are often cut off, so that clients reach a deposed one that has missed a change of their grant. */
function withGrants(usual: Plan, random: Random): Plan {
  const { finalizesAtMs: _, ...plan } = withCards(usual, random);
  return {
    ...plan,
    faults: new Set<FaultKind>([...plan.faults, 'partition']),
    leaderShare: Math.max(plan.leaderShare, 0.3),
    clientsPerPartition: SCOPED_CALLERS.length + 1,
    hasGrants: true,
  };
}

function withScopedTails(usual: Plan, random: Random): Plan {
  const plan: Plan = {
    ...withGrants(usual, random),
    hasScopedTails: true,
    ...(random.chance(0.4) && { finalizesAtMs: random.integer(2000, 9000) }),
  };
  const archived = plan.archive === undefined && random.chance(0.4) ? withArchive(plan, random) : plan;
  if (archived.archive === undefined) return plan;
  // The archive exists from the start and is slow, so that grants change while a tail waits for it.
  const { startsAtMs: _, ...archive } = archived.archive;
  return { ...archived, archive: { ...archive, delayMs: 150 } };
}

function withRefunds(usual: Plan, random: Random): Plan {
  return { ...(random.chance(0.35) ? withScopedTails(usual, random) : withCards(usual, random)), hasRefunds: true };
}

/**
 * Logs are compacted within seconds, so that late followers and new members fetch keys. Other faults are infrequent,
 * because that needs many commits. Accounts add reversals and searches.
 */
function withKeyTransfers(usual: Plan, random: Random): Plan {
  const base: Plan = random.chance(0.35) ? { ...withAccounts(usual, random), hasCards: true, hasRefunds: true } : usual;
  const membership = random.chance(0.4) ? { everyMs: random.pick([1000, 2500]), spares: 3, losesDisks: random.chance(0.6) } : undefined;
  const isAllowed = (fault: FaultKind) => !(membership?.losesDisks && (LEAVES_CLAIMS.has(fault) || fault === 'every-copy'));
  const isKept = (fault: FaultKind) => isAllowed(fault) && (!SLOWS_COMMITS.has(fault) || random.chance(0.25));
  const archive = { delayMs: 2, snapshotUploadMs: 0, snapshotFetchMs: 0, hasOutages: false, damage: [], losesKeys: random.chance(0.3) };
  const bytes = random.pick([0, 300, 1500]);
  return {
    ...base,
    nodes: random.chance(0.12) ? 5 : 3,
    partitions: random.chance(0.04) ? 2 : 1,
    storage: { ...usual.storage, retention: { keep: 'snapshot' }, snapshotIntervalBytes: 2 * KiB, scrubBytesPerSecond: 16 * KiB },
    firstSegmentBytes: 8 * KiB,
    segmentBytes: 8 * KiB,
    clientsPerPartition: 2,
    thinkMs: random.between(50, 80),
    namedShare: 0.8,
    blindShare: 0.8,
    dataBytesMax: 600,
    faults: new Set([...base.faults].filter(isKept)),
    faultEveryMs: random.pick([1500, 4000]),
    syncMs: random.pick([0.2, 1]),
    keyReadMs: 0.3,
    keyWriteMs: random.pick([2, 20]),
    membership,
    ...(random.chance(0.3) && { archive }),
    ...(random.chance(0.25) && { finalizesAtMs: random.integer(2000, 9000) }),
    hasKeyRuns: true,
    keyPageMs: random.pick([20, 100, 250]),
    keyLimits: {
      // Smaller runs cost many more merges. With larger ones, few keys would reach a level.
      finalRunKeys: random.pick(base.hasAccounts ? [96, 160] : [32, 48]),
      pooledFilesMax: random.pick([1, 4]),
      memory: { bytes, backlogBytes: bytes * random.pick([1, 2]) },
    },
  };
}

const SLOWS_COMMITS: ReadonlySet<FaultKind> = new Set(['loss', 'client-loss', 'slow-network', 'straggling', 'outage']);

function withPacks(usual: Plan, random: Random): Plan {
  const { finalizesAtMs: _, ...base } = random.chance(0.5) ? withAccounts(usual, random) : usual;
  const plan = withArchive(base, random);
  const { startsAtMs: _later, ...archive } = defined(plan.archive, 'the plan of the archive');
  return { ...plan, archive: { ...archive, hasPacks: true, hasRacingPackers: random.chance(0.25) } };
}

/** The fraction of seeds with an archive whose store loses data. */
const DAMAGE_SHARE = 0.5;

/** Many named keys and frequent snapshots make the snapshots thin within seconds. */
function withArchive(plan: Plan, random: Random): Plan {
  const retention = random.pick<StorageOptions['retention']>([
    { keep: 'snapshot' },
    { keep: 'snapshot' },
    { keep: 'bytes', bytes: 16 * KiB },
    { keep: 'age', ms: 2000 },
  ]);
  // The first chunk waits for minutes for a member that does not respond, so the members must not change.
  const startsLate = random.chance(0.35) && plan.membership === undefined;
  return {
    ...plan,
    storage: { ...plan.storage, retention, snapshotIntervalBytes: random.pick([1, 2, 4]) * KiB },
    firstSegmentBytes: 8 * KiB,
    segmentBytes: 8 * KiB,
    namedShare: random.pick([0.6, 1]),
    dataBytesMax: Math.min(plan.dataBytesMax, 600),
    faults: new Set<FaultKind>([...plan.faults, ...(random.chance(0.6) ? (['outage'] as const) : [])]),
    // With more frequent faults, too few transactions commit to fill several segments.
    faultEveryMs: Math.max(plan.faultEveryMs, random.pick([400, 1000, 1000])),
    thinkMs: Math.min(plan.thinkMs, 60),
    blindShare: 0.8,
    archive: {
      delayMs: random.pick([2, 20, 150]),
      snapshotUploadMs: random.pick([0, 500, 4000]),
      hasOutages: random.chance(0.5),
      losesKeys: random.chance(0.6),
      ...(startsLate && { startsAtMs: random.integer(5000, 16_000) }),
      snapshotFetchMs: random.pick([0, 800, 1500]),
      // A client retries a reversal for ever if the archive has lost its target.
      damage: random.chance(DAMAGE_SHARE) && !plan.hasAccounts ? random.shuffle(DAMAGE_KINDS).slice(0, random.integer(1, 4)) : [],
    },
  };
}

/** Account workloads have more restarts, clock errors and concurrent clients. Half of them compact their logs often. */
function withAccounts(plan: Plan, random: Random): Plan {
  const compacts = random.chance(0.5);
  const storage: StorageOptions = { ...plan.storage, retention: { keep: 'snapshot' }, snapshotIntervalBytes: random.pick([2, 8]) * KiB };
  const added = (['kill', 'partition', 'transfer', 'clocks'] as const).filter(() => random.chance(0.4));
  return {
    ...plan,
    ...(compacts && { storage, firstSegmentBytes: 8 * KiB, segmentBytes: 8 * KiB }),
    faults: new Set<FaultKind>([...plan.faults, ...added, ...(compacts ? (['outage'] as const) : [])]),
    // With more frequent faults, there is rarely a leader, and few transactions commit.
    faultEveryMs: Math.max(plan.faultEveryMs, 1000),
    clientsPerPartition: 4,
    dataBytesMax: Math.min(plan.dataBytesMax, 600),
    hasAccounts: true,
  };
}

export function makePlan(random: Random): Plan {
  const shape = random.integer(1, 100);
  const nodes = shape <= 5 ? 1 : shape <= 74 ? 3 : shape <= 92 ? 5 : 7;
  const partitions = random.chance(0.12) ? 2 : 1;
  const eager = random.chance(0.4);
  const share = random.between(0.2, 0.7);
  const snapshots = random.chance(0.6);
  const storage = storageOptions(random, snapshots);
  const compacts = storage.retention.keep !== 'everything';
  // A node that is down while the others compact their logs must install a snapshot afterwards.
  const shareOf = (fault: FaultKind) => (fault === 'outage' && compacts ? 0.8 : BURDENSOME.has(fault) ? share / 2 : share);
  const membership = membershipPlan(random.fork('membership'));
  const rotsEverywhere = random.fork('every-copy').chance(EVERY_COPY_SHARE);
  return {
    nodes,
    partitions,
    limits: {
      transactionBytesMax: 4096,
      locksMax: 8,
      lockRows: random.pick([2, 4, 16, 1000]),
      recentKeys: random.pick([4, 32, 1000]),
    },
    acknowledge: random.fork('acknowledge').chance(0.15) ? 'received' : undefined,
    firstSegmentBytes: random.pick(snapshots ? [8, 16, 32] : [16, 32, 64]) * KiB,
    segmentBytes: random.pick(snapshots ? [8, 16, 64] : [16, 64, 256]) * KiB,
    storage,
    deltaShare: random.pick([0, 0.3, 0.7]),
    clientsPerPartition: random.integer(2, 4),
    thinkMs: eager ? random.between(10, 40) : random.between(50, 150),
    lockNames: random.pick([1, 4, 12]),
    namedKeys: random.pick([1, 5, 20]),
    namedShare: random.pick([0, 0.3, 0.6, 1]),
    blindShare: random.pick([0, 0.3, 0.8]),
    dataBytesMax: random.pick([0, 40, 600, 2500]),
    faults: new Set([
      ...FAULTS.filter((fault) => random.chance(shareOf(fault)) && !(membership?.losesDisks === true && LEAVES_CLAIMS.has(fault))),
      ...(rotsEverywhere && membership?.losesDisks !== true ? (['every-copy'] as const) : []),
    ]),
    driftShare: random.pick([0.002, 0.02, 0.05]),
    hasQuorumPhase: nodes > 1 && random.chance(0.7),
    faultEveryMs: random.pick([150, 400, 1000, 2500]),
    faultMs: random.pick([30, 200, 700, 2000]),
    leaderShare: random.pick([0, 0.3, 0.7]),
    delayMs: random.pick([0.2, 1, 5]),
    syncMs: random.pick([0.2, 1, 5]),
    keyReadMs: random.pick([0.3, 0.3, 10, 80]),
    keyWriteMs: random.pick([2, 2, 20, 100]),
    membership,
  };
}

/**
 * Faults that leave a node with a claim or with corruption. Such a node may need the disks of all others, so no disk is
 * lost in the same run (docs/internals/storage.md, "Cases that need an operator").
 */
const LEAVES_CLAIMS: ReadonlySet<FaultKind> = new Set(['garbage-tail', 'tail-rot', 'rot', 'helix', 'lost-segment', 'failed-sync']);

/** The fraction of seeds that corrupt an entry on every node. */
const EVERY_COPY_SHARE = 0.2;

/** The fraction of seeds with membership changes. */
const MEMBERSHIP_SHARE = 0.3;

function membershipPlan(random: Random): MembershipPlan | undefined {
  if (!random.chance(MEMBERSHIP_SHARE)) return undefined;
  return { everyMs: random.pick([300, 800, 2000]), spares: random.integer(2, 6), losesDisks: random.chance(0.4) };
}

/** Faults that block the cluster for a long time. */
const BURDENSOME: ReadonlySet<FaultKind> = new Set(['low-space']);

function storageOptions(random: Random, snapshots: boolean): StorageOptions {
  const scrubBytesPerSecond = random.pick([0, 16 * KiB, 1024 * KiB]);
  const spaceReserveBytes = 64 * KiB;
  if (!snapshots)
    return { retention: { keep: 'everything' }, snapshotIntervalBytes: 64 * KiB * KiB, spaceReserveBytes, scrubBytesPerSecond };
  const retention = random.pick<StorageOptions['retention']>([
    { keep: 'snapshot' },
    { keep: 'snapshot' },
    { keep: 'bytes', bytes: random.pick([16, 64]) * KiB },
    { keep: 'age', ms: 2000 },
    { keep: 'everything' },
    { keep: 'everything' },
  ]);
  return { retention, snapshotIntervalBytes: random.pick([2, 8, 16, 64]) * KiB, spaceReserveBytes, scrubBytesPerSecond };
}
