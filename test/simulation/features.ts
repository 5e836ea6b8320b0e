// The optional features of a history, how often each occurs, and which of them depend on each other. generator.ts turns
// the features of a seed into a plan.
import type { Random } from '../../cmd/shared/random.ts';
import { NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { Plan } from './plan.ts';

export type Feature =
  | 'leveldb'
  | 'earlier-format'
  | 'permanent-faults'
  | 'blocked-addresses'
  | 'restore-recovery'
  | 'key-transfers'
  | 'accounts'
  | 'transfer-groups'
  | 'cards'
  | 'refunds'
  | 'budgets'
  | 'grants'
  | 'scoped-tails'
  | 'upgrade'
  | 'archive'
  | 'archive-outages'
  | 'archive-damage'
  | 'packs'
  | 'mixed-retention';

interface FeatureRule {
  /** Its probability in the histories that allow it. */
  readonly share: number | ((drawn: ReadonlySet<Feature>) => number);
  readonly needs?: Feature;
  readonly excludes?: readonly Feature[];
  readonly isIn: (plan: Plan) => boolean | undefined;
}

/** A rule refers only to the features above it. */
export const FEATURE_RULES: Readonly<Record<Feature, FeatureRule>> = {
  leveldb: { share: 0.07, isIn: (plan) => !plan.hasKeyRuns },
  'earlier-format': { share: 0.05, isIn: (plan) => plan.format < NEWEST_CLUSTER_FORMAT && plan.finalizesAtMs === undefined },
  'permanent-faults': { share: 0.2, isIn: (plan) => plan.availability !== undefined },
  'blocked-addresses': { share: 0.1, needs: 'permanent-faults', excludes: ['earlier-format'], isIn: (plan) => plan.probesAddresses },
  'restore-recovery': { share: 0.06, excludes: ['permanent-faults'], isIn: (plan) => plan.restore !== undefined },
  'key-transfers': { share: 0.25, excludes: ['leveldb', 'earlier-format'], isIn: (plan) => plan.keyLimits !== undefined },
  // Most rules of the pause concern declines and holds.
  accounts: { share: (drawn) => (drawn.has('restore-recovery') ? 1 : 0.3), isIn: (plan) => plan.hasAccounts },
  'transfer-groups': { share: 0.3, needs: 'accounts', isIn: (plan) => plan.hasTransferGroups },
  cards: { share: 0.75, needs: 'accounts', isIn: (plan) => plan.hasCards },
  // The generators of refunds, budgets and grants extend that of card payments.
  refunds: { share: 0.35, needs: 'cards', excludes: ['earlier-format'], isIn: (plan) => plan.hasRefunds },
  budgets: { share: 0.2, needs: 'cards', excludes: ['earlier-format'], isIn: (plan) => plan.hasBudgets },
  // The client port, which is not simulated, refuses the scoped reads of a paused cluster.
  grants: { share: 0.45, needs: 'cards', excludes: ['restore-recovery'], isIn: (plan) => plan.hasGrants },
  'scoped-tails': { share: 0.65, needs: 'grants', isIn: (plan) => plan.hasScopedTails },
  upgrade: {
    // Most of what an upgrade changes is in these workloads.
    share: (drawn) => (drawn.has('cards') ? 0.3 : 0.07),
    excludes: ['earlier-format', 'restore-recovery'],
    isIn: (plan) => plan.finalizesAtMs !== undefined,
  },
  // A change of a grant seldom races with a tail that reads the archive.
  archive: {
    share: (drawn) => (drawn.has('scoped-tails') ? 0.45 : 0.28),
    // The simulated store has no archive of an earlier cluster.
    excludes: ['restore-recovery'],
    isIn: (plan) => plan.archive !== undefined,
  },
  // The bounds on log reads under permanent faults assume that the store serves the archived entries.
  'archive-outages': { share: 0.5, needs: 'archive', excludes: ['permanent-faults'], isIn: (plan) => plan.archive?.hasOutages },
  'archive-damage': {
    share: 0.55,
    needs: 'archive',
    // A client retries a reversal for ever if the archive has lost its target.
    excludes: ['permanent-faults', 'accounts'],
    isIn: (plan) => (plan.archive?.damage.length ?? 0) > 0,
  },
  packs: { share: 0.45, needs: 'archive', isIn: (plan) => plan.archive?.hasPacks },
  'mixed-retention': {
    share: 0.08,
    // These check that every node compacts, or need it to.
    excludes: ['permanent-faults', 'key-transfers', 'archive', 'restore-recovery'],
    isIn: (plan) => plan.longRetention !== undefined,
  },
};

export const FEATURES = Object.keys(FEATURE_RULES) as readonly Feature[];

/** Each feature has a generator of its own, so a new one changes only the histories that have it. */
export function drawFeatures(random: Random, without: readonly Feature[]): ReadonlySet<Feature> {
  const drawn = new Set<Feature>();
  for (const feature of FEATURES) {
    const { share, needs, excludes = [] } = FEATURE_RULES[feature];
    if (without.includes(feature) || (needs !== undefined && !drawn.has(needs)) || excludes.some((other) => drawn.has(other))) continue;
    if (random.fork(`has ${feature}`).chance(typeof share === 'number' ? share : share(drawn))) drawn.add(feature);
  }
  return drawn;
}
