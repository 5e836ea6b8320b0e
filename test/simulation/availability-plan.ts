// What a seed determines about a history with permanent faults: which nodes are sick, in which ways, and from when.
// permanent-faults.ts injects the faults, and availability.ts checks what callers see.

import type { Random } from '../../cmd/shared/random.ts';
import type { StorageWork } from './storage-faults.ts';

/** The parts of a node's storage that can be slow or hang, and the work that each affects. */
export const STORAGE_PARTS = {
  disk: ['log-write', 'log-read', 'state-write', 'state-read', 'key-write', 'key-read', 'snapshot-load'],
  'log writes': ['log-write'],
  'log reads': ['log-read'],
  'state store': ['state-write', 'state-read'],
  'state writes': ['state-write'],
  'state reads': ['state-read'],
  'key index': ['key-write', 'key-read'],
  'key writes': ['key-write'],
  'key reads': ['key-read'],
} as const satisfies Record<string, readonly StorageWork[]>;

type StoragePart = keyof typeof STORAGE_PARTS;

export const LINK_LOSSES = ['large packets', 'bulk lane', 'control lane'] as const;
export const DIRECTIONS = ['outgoing', 'incoming', 'both'] as const;
export const NODE_FAULTS = ['full-disk', 'loading-keys', 'loading-snapshot', 'wrong-clock', 'dead', 'frozen'] as const;
/** What happens to a healthy leader, so that the cluster must choose a successor beside its sick nodes. */
export const DISTURBANCES = ['transfer', 'restart', 'crash'] as const;
export const REPLACEMENTS = ['sick by healthy', 'healthy by healthy', 'healthy by sick'] as const;

export type Disturbance = (typeof DISTURBANCES)[number];
export type LinkLoss = (typeof LINK_LOSSES)[number];

/** A storage fault without a `partition` affects all of them. `peers` is the number of affected links. */
export type PermanentFault =
  | { readonly kind: 'hung'; readonly part: StoragePart; readonly partition?: number }
  | { readonly kind: 'slow'; readonly part: StoragePart; readonly partition?: number; readonly delayMs: number }
  | { readonly kind: 'lost'; readonly what: LinkLoss; readonly direction: (typeof DIRECTIONS)[number]; readonly peers?: number }
  | { readonly kind: 'slow-links'; readonly delayMs: number }
  | { readonly kind: (typeof NODE_FAULTS)[number] | 'unreachable-address' };

export interface SickNodePlan {
  /** Whether the node is chosen among the leaders, if one of them is still healthy. */
  readonly isLeader: boolean;
  /** Each fault starts `afterMs` after the previous event. */
  readonly faults: readonly (PermanentFault & { readonly afterMs: number })[];
}

export interface MinorityPlan {
  readonly kind: 'minority';
  readonly sick: readonly SickNodePlan[];
  readonly disturbances: readonly Disturbance[];
  readonly replacement?: (typeof REPLACEMENTS)[number];
}

/** `uniform`: all nodes get the same fault at the same time. */
export type AvailabilityPlan = MinorityPlan | { readonly kind: 'uniform'; readonly fault: PermanentFault };

interface Shape {
  readonly nodes: number;
  readonly partitions: number;
  /** Applies only if a minority is sick. */
  readonly replacesVoter: boolean;
}

export function planAvailability(shape: Shape, random: Random): AvailabilityPlan {
  if (random.chance(0.25)) return { kind: 'uniform', fault: uniformFault(random) };
  const sick = Array.from({ length: shape.nodes === 5 && random.chance(0.85) ? 2 : 1 }, () => ({
    isLeader: random.chance(0.7),
    faults: Array.from({ length: random.pick([1, 1, 1, 2, 3]) }, () => ({
      ...minorityFault(shape, random),
      afterMs: random.integer(0, random.pick([0, 1000, 4000])),
    })),
  }));
  const isLoading = sick.some(({ faults }) => faults.some(({ kind }) => kind.startsWith('loading')));
  const first = random.chance(isLoading ? 0.8 : 0.3) ? [random.pick(DISTURBANCES)] : [];
  return {
    kind: 'minority',
    sick,
    // A node loads after a restart, as a follower, so it needs several chances to be elected.
    disturbances: isLoading ? [...first, 'crash', 'restart'] : first,
    ...(shape.replacesVoter && { replacement: random.pick(REPLACEMENTS) }),
  };
}

function minorityFault({ nodes, partitions }: Shape, random: Random): PermanentFault {
  const choice = random.integer(1, 100);
  if (choice <= 30) return { kind: random.pick([...NODE_FAULTS, 'full-disk', 'loading-keys'] as const) };
  if (choice <= 55) {
    const peers = random.chance(0.25) && { peers: random.integer(1, nodes - 2) };
    return { kind: 'lost', what: random.pick([...LINK_LOSSES, 'large packets'] as const), direction: random.pick(DIRECTIONS), ...peers };
  }
  const part = random.chance(0.3) ? 'disk' : random.pick(Object.keys(STORAGE_PARTS) as StoragePart[]);
  const where = { part, ...(partitions > 1 && random.chance(0.7) && { partition: random.integer(1, partitions) }) };
  return choice <= 83 ? { kind: 'hung', ...where } : { kind: 'slow', ...where, delayMs: random.pick([60, 200, 600, 1500]) };
}

function uniformFault(random: Random): PermanentFault {
  const choice = random.integer(1, 100);
  if (choice <= 15) return { kind: 'full-disk' };
  if (choice <= 25) return { kind: 'loading-keys' };
  if (choice <= 45) return { kind: 'slow-links', delayMs: random.pick([500, 2000, 5000]) };
  const part = random.pick(['disk', 'log writes', 'log writes', 'state writes'] as const);
  const delayMs = random.pick([30, 100, 400, 1000, 2000, 3000]);
  // Only the leader may have reads, so it cannot distinguish its first read of several seconds from one that hangs.
  return { kind: 'slow', part: part === 'disk' && delayMs > 1000 ? 'log writes' : part, delayMs };
}

/** Replaces the fault of all nodes, or the first fault of a minority. */
export function withUnreachableAddress(plan: AvailabilityPlan): AvailabilityPlan {
  const fault = { kind: 'unreachable-address', afterMs: 0 } as const;
  if (plan.kind === 'uniform') return { ...plan, fault };
  return { ...plan, sick: plan.sick.map((node, at) => (at === 0 ? { ...node, faults: node.faults.with(0, fault) } : node)) };
}

export function faultsOf(plan: AvailabilityPlan): readonly PermanentFault[] {
  return plan.kind === 'uniform' ? [plan.fault] : plan.sick.flatMap(({ faults }) => faults);
}

/** The name of a fault in the trace and in the coverage counts. */
export function faultText(fault: PermanentFault): string {
  if (fault.kind === 'lost') return `lost ${fault.what}, ${fault.direction}`;
  return 'part' in fault ? `${fault.kind} ${fault.part}` : fault.kind;
}
