// What a seed determines before the run: the cluster size, its small limits, the load, and the enabled faults. A random
// subset of the faults finds more bugs than all of them at once ("swarm testing"). generator.ts adds the features.

import type { Random } from '../../cmd/shared/random.ts';
import { NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { StorageOptions } from '../../consensus/ports/storage-options.ts';
import type { ClusterLimits } from '../../consensus/vocabulary/types.ts';
import type { RunKeyIndexOptions } from '../../log/keys/run-key-index.ts';
import type { Format } from '../support/account-books.ts';
import type { AvailabilityPlan } from './availability-plan.ts';
import type { DamageKind } from './store-damage.ts';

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
  /** These nodes keep the history that the others compact. */
  readonly longRetention?: { readonly nodes: readonly string[]; readonly retention: StorageOptions['retention'] };
  /** The fraction of transactions that change the state. */
  readonly deltaShare: number;
  readonly clientsPerPartition: number;
  /** A client's mean pause between two operations. */
  readonly thinkMs: number;
  /** The clients of a partition slow down while it has committed more transactions per second than this. */
  readonly pacePerSecond?: number;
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
  /** The mean latencies of LevelDB, as the state store or the key index. */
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
  /** It includes budgets, which need cluster format 6. */
  readonly hasBudgets?: true;
  /** The initial cluster format. */
  readonly format: Format;
  /** When the cluster changes to the next format, if it does. */
  readonly finalizesAtMs?: number;
  /** Uses the real key index (sorted runs) on the simulated disk, instead of a model of LevelDB. */
  readonly hasKeyRuns: boolean;
  /** The number of keys from which the real key index flushes. It is small, so that a history has many merges. */
  readonly flushKeys: number;
  /** If set, the real key index has these tiny limits, and faults cause and interrupt key transfers. */
  readonly keyLimits?: KeyLimits;
  /** The additional time to fetch a page of keys from a peer, as if it were large. */
  readonly keyPageMs?: number;
  /** The transactions that a client submits together are all transfers, so that leaders often admit groups. */
  readonly hasTransferGroups?: true;
  /** If absent, the nodes have no archive. */
  readonly archive?: ArchivePlan;
  /** Permanent faults, which replace those of the nemesis. */
  readonly availability?: AvailabilityPlan;
  /** The nodes probe each other's client addresses. */
  readonly probesAddresses?: boolean;
  /** The cluster is restored from a backup with a pause, and its last client reconciles. */
  readonly restore?: RestorePlan;
}

export interface RestorePlan {
  /** The number of requests to each partition of the old cluster. */
  readonly requests: number;
  /** Whether the backup starts with a snapshot, instead of the first entry. */
  readonly hasSnapshot: boolean;
  /** The time between the backup and the restore. */
  readonly downtimeMs: number;
  /** When the admin starts to resume, from the start of the faults. */
  readonly resumesAtMs: number;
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
  readonly startsAtMs?: number | undefined;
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

/** The plan of a new cluster without optional features. */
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
    format: NEWEST_CLUSTER_FORMAT as Format,
    hasKeyRuns: true,
    flushKeys: random.fork('flushes').pick([8, 32]),
  };
}

/** The first cluster format in which the real key index has levels, and nodes transfer keys. */
export const KEY_LEVELS_FORMAT = 5;

/** Whether the key index has levels, from the start or after the upgrade. */
export function hasKeyLevels({ hasKeyRuns, format, finalizesAtMs }: Plan): boolean {
  return hasKeyRuns && (finalizesAtMs === undefined ? format : format + 1) >= KEY_LEVELS_FORMAT;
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
