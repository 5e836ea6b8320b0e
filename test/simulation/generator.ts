// Builds the plan of a seed. Each feature that the seed has adjusts the base plan, so that a short history reaches the
// states that matter to that feature.

import { Random } from '../../cmd/shared/random.ts';
import { NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { StorageOptions } from '../../consensus/ports/storage-options.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { Format } from '../support/account-books.ts';
import { SCOPED_CALLERS } from '../support/grant-requests.ts';
import { faultsOf, planAvailability, withUnreachableAddress } from './availability-plan.ts';
import { drawFeatures, type Feature } from './features.ts';
import { LONG_RETENTIONS } from './last-copies.ts';
import { type ArchivePlan, type FaultKind, makePlan, type Plan } from './plan.ts';
import { DAMAGE_KINDS } from './store-damage.ts';

const KiB = 1024;
/**
 * A history with mild faults would commit several times as much as others, and cost as much more. The clients therefore
 * slow down while all replicas together apply more transactions than this. A few histories allow a higher rate.
 */
const APPLIED_PER_SECOND = 27;
const BUSY_APPLIED_PER_SECOND = 100;
const BUSY_SHARE = 0.1;
/** The clients of these histories never slow down. */
const UNPACED_SHARE = 0.03;

/** They are applied in this order, so a later one overrides the settings of an earlier one. */
const ADJUSTMENTS: Readonly<Record<Feature, (plan: Plan, random: Random) => Plan>> = {
  leveldb: (plan) => ({ ...plan, hasKeyRuns: false }),
  accounts: withAccounts,
  'transfer-groups': (plan) => ({ ...plan, hasTransferGroups: true }),
  // The clients are fast, so that their requests race with each other and with expiries.
  cards: (plan, random) => ({ ...plan, hasCards: true, thinkMs: random.between(20, 50) }),
  refunds: (plan) => ({ ...plan, hasRefunds: true }),
  budgets: (plan) => ({ ...plan, hasBudgets: true }),
  grants: withGrants,
  'scoped-tails': (plan) => ({ ...plan, hasScopedTails: true }),
  archive: withArchive,
  'archive-outages': (plan) => changeArchive(plan, { hasOutages: true }),
  'archive-damage': (plan, random) => changeArchive(plan, { damage: random.shuffle(DAMAGE_KINDS).slice(0, random.integer(1, 4)) }),
  packs: withPacks,
  'key-transfers': withKeyTransfers,
  'restore-recovery': withPausedRestore,
  'mixed-retention': withMixedRetention,
  'permanent-faults': withPermanentFaults,
  'blocked-addresses': withBlockedAddresses,
  'earlier-format': (plan, random) => ({ ...plan, format: random.integer(formatNeededBy(plan), NEWEST_CLUSTER_FORMAT - 1) as Format }),
  upgrade: withUpgrade,
};

/** `without` lists features that the caller cannot run. The seed keeps its other features. */
export function planOf(seed: number, without: readonly Feature[] = []): Plan {
  const random = new Random(seed);
  const features = drawFeatures(random, without);
  let plan = makePlan(random.fork('plan'));
  for (const feature of Object.keys(ADJUSTMENTS) as Feature[]) {
    if (features.has(feature)) plan = ADJUSTMENTS[feature](plan, random.fork(feature));
  }
  if (random.fork('no limit').chance(UNPACED_SHARE)) return plan;
  const appliedPerSecond = random.fork('pace').chance(BUSY_SHARE) ? BUSY_APPLIED_PER_SECOND : APPLIED_PER_SECOND;
  return { ...plan, pacePerSecond: appliedPerSecond / Math.max(3, plan.nodes * plan.partitions) };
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
    // An account transaction has several records in the key index.
    flushKeys: 4 * plan.flushKeys,
    hasAccounts: true,
  };
}

/** Leaders are often cut off, so that clients reach a deposed one that has missed a change of their grant. */
function withGrants(plan: Plan): Plan {
  return {
    ...plan,
    faults: new Set<FaultKind>([...plan.faults, 'partition']),
    leaderShare: Math.max(plan.leaderShare, 0.3),
    clientsPerPartition: SCOPED_CALLERS.length + 1,
    hasGrants: true,
  };
}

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
      snapshotFetchMs: random.pick([0, 800, 1500]),
      losesKeys: random.chance(0.6),
      hasOutages: false,
      damage: [],
      startsAtMs: startsLate ? random.integer(5000, 16_000) : undefined,
      // The archive exists from the start and is slow, so that grants change while a tail waits for it.
      ...(plan.hasScopedTails && { delayMs: 150, startsAtMs: undefined }),
    },
  };
}

/** One or two nodes keep the whole history, and miss entries that the others compact within seconds. */
function withMixedRetention(plan: Plan, random: Random): Plan {
  return {
    ...plan,
    nodes: Math.max(3, plan.nodes),
    storage: { ...plan.storage, retention: { keep: 'snapshot' }, snapshotIntervalBytes: 2 * KiB },
    longRetention: { nodes: random.chance(0.7) ? ['n1'] : ['n1', 'n2'], retention: random.pick(LONG_RETENTIONS) },
    firstSegmentBytes: 8 * KiB,
    segmentBytes: 8 * KiB,
    faults: new Set<FaultKind>([...milderFaults(plan, random), 'outage']),
    faultEveryMs: Math.max(plan.faultEveryMs, 1000),
    thinkMs: Math.min(plan.thinkMs, 60),
  };
}

/** With accounts, leaders also store the balances of each archived day. */
function withPacks(plan: Plan, random: Random): Plan {
  const packed = changeArchive(plan, { hasPacks: true, hasRacingPackers: random.chance(0.25) });
  return plan.hasAccounts ? { ...packed, faults: milderFaults(plan, random) } : packed;
}

function changeArchive(plan: Plan, changes: Partial<ArchivePlan>): Plan {
  return { ...plan, archive: { ...defined(plan.archive, 'the plan of the archive'), ...changes } };
}

const SLOWS_COMMITS: ReadonlySet<FaultKind> = new Set(['loss', 'client-loss', 'slow-network', 'straggling', 'outage']);

/** For the states that only many commits reach. */
function milderFaults({ faults }: Plan, random: Random): ReadonlySet<FaultKind> {
  return new Set([...faults].filter((fault) => !SLOWS_COMMITS.has(fault) || random.chance(0.25)));
}

/**
 * Logs are compacted within seconds, so that late followers and new members fetch keys. Other faults and membership
 * changes are infrequent, because that needs many commits.
 */
function withKeyTransfers(plan: Plan, random: Random): Plan {
  const bytes = random.pick([0, 300, 1500]);
  // Smaller runs cost many more merges. With larger ones, few keys would reach a level.
  const finalRunKeys = random.pick(plan.hasAccounts ? [96, 160] : [32, 48]);
  return {
    ...plan,
    nodes: random.chance(0.12) ? 5 : 3,
    partitions: random.chance(0.04) ? 2 : 1,
    storage: { ...plan.storage, retention: { keep: 'snapshot' }, snapshotIntervalBytes: 2 * KiB, scrubBytesPerSecond: 16 * KiB },
    firstSegmentBytes: 8 * KiB,
    segmentBytes: 8 * KiB,
    clientsPerPartition: plan.hasGrants ? plan.clientsPerPartition : 2,
    thinkMs: random.between(50, 80),
    namedShare: 0.8,
    blindShare: 0.8,
    dataBytesMax: 600,
    faults: milderFaults(plan, random),
    faultEveryMs: random.pick([1500, 4000]),
    syncMs: random.pick([0.2, 1]),
    keyReadMs: 0.3,
    keyWriteMs: random.pick([2, 20]),
    membership: plan.membership && { ...plan.membership, everyMs: random.pick([1000, 2500]), spares: 3 },
    flushKeys: finalRunKeys / 4,
    keyPageMs: random.pick([20, 100, 250]),
    keyLimits: { finalRunKeys, pooledFilesMax: random.pick([1, 4]), memory: { bytes, backlogBytes: bytes * random.pick([1, 2]) } },
  };
}

/**
 * The last client is the admin. Most of these histories compact their logs within seconds, so that late followers and
 * new members learn of the pause and of its end from a snapshot.
 */
function withPausedRestore(plan: Plan, random: Random): Plan {
  const storage: StorageOptions = { ...plan.storage, retention: { keep: 'snapshot' }, snapshotIntervalBytes: 2 * KiB };
  const compacts = random.chance(0.7);
  return {
    ...plan,
    ...(compacts && { storage, firstSegmentBytes: 8 * KiB, segmentBytes: 8 * KiB }),
    partitions: plan.nodes <= 3 && random.chance(0.2) ? 2 : plan.partitions,
    faults: new Set<FaultKind>([...milderFaults(plan, random), 'kill', ...(compacts ? (['outage'] as const) : [])]),
    clientsPerPartition: 3,
    thinkMs: Math.min(plan.thinkMs, 60),
    restore: {
      requests: random.integer(20, 60),
      hasSnapshot: random.chance(0.6),
      downtimeMs: random.pick([0, 500, 3000]),
      resumesAtMs: random.integer(5000, 19_000),
    },
  };
}

/** Some histories keep their faults, none of which may be taken for an unreachable address. */
function withBlockedAddresses(plan: Plan, random: Random): Plan {
  const { availability } = plan;
  return {
    ...plan,
    probesAddresses: true,
    ...(availability && random.chance(0.75) && { availability: withUnreachableAddress(availability) }),
  };
}

/**
 * The permanent faults replace all others, and healthy nodes are fast. There is little traffic, because a history can
 * last more than a minute.
 */
function withPermanentFaults(plan: Plan, random: Random): Plan {
  const shape = { nodes: random.pick([3, 3, 5]), partitions: random.chance(0.2) ? 2 : 1 };
  // While the faults last, mostly new members fetch keys.
  const replacesVoter = plan.membership !== undefined || (plan.keyLimits !== undefined && random.chance(0.6));
  const availability = planAvailability({ ...shape, replacesVoter }, random);
  const compacts = faultsOf(availability).some(({ kind }) => kind === 'loading-snapshot');
  const storage: StorageOptions = { ...plan.storage, scrubBytesPerSecond: 0 };
  return {
    ...(plan.archive === undefined ? plan : changeArchive(plan, { delayMs: 2, snapshotFetchMs: 0, startsAtMs: undefined })),
    ...shape,
    availability,
    acknowledge: random.chance(0.25) ? 'received' : undefined,
    storage: compacts ? { ...storage, retention: { keep: 'snapshot' }, snapshotIntervalBytes: 8 * KiB } : storage,
    ...(compacts && { firstSegmentBytes: 16 * KiB, segmentBytes: 16 * KiB }),
    clientsPerPartition: plan.hasGrants ? plan.clientsPerPartition : 1,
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

/** The upgrade enables the newest feature of the history, if it has one, so that some requests come too early. */
function withUpgrade(plan: Plan, random: Random): Plan {
  // The scoped callers need their grants, which are in format 3, from the start.
  const target = plan.hasCards ? Math.max(formatNeededBy(plan), plan.hasGrants ? 4 : 3) : NEWEST_CLUSTER_FORMAT;
  const upgraded = { ...plan, format: (target - 1) as Format, finalizesAtMs: random.integer(2000, 9000) };
  // Holds are stored differently in format 2, so some must be placed and captured before that upgrade.
  return upgraded.format === 2 ? { ...upgraded, faults: milderFaults(plan, random) } : upgraded;
}

function formatNeededBy({ hasBudgets, hasRefunds, keyLimits, hasScopedTails }: Plan): Format {
  if (hasBudgets) return 6;
  if (hasRefunds || keyLimits) return 5;
  return hasScopedTails ? 4 : 3;
}
