// Plans which faults occur when, as a pure function of the seed. injector.ts runs the plan.
import { Random } from '../../shared/random.ts';
import type { Step } from '../record/run-record.ts';
import { FAULTS } from './catalog.ts';
import type { Fault } from './fault.ts';

/** The load runs without faults for this long, which gives the report a baseline. */
const WARM_UP_MS = 1_500;
/** A run up to `SHORT_RUN_MS` uses the low end of every range. One of `LONG_RUN_MS` or more uses the whole range. */
export const SHORT_RUN_MS = 60_000;
const LONG_RUN_MS = 600_000;
/** The time without faults between two steps. */
const GAP_MS = [200, 2_000] as const;
/** The probability that a step gets a further fault, in a short and in a long run. */
const COMBINATION_CHANCE = [0.3, 0.7] as const;

export type PlannedFault = Pick<Fault, 'name' | 'holdMs' | 'overheadMs' | 'awaitsFailover'>;

export interface ScheduleOptions {
  readonly faults: readonly PlannedFault[];
  readonly seed: number;
  readonly durationMs: number;
  /** Every fault occurs at least once, even if the schedule then exceeds `durationMs`. */
  readonly isEachRequired: boolean;
}

type Occurrence = Step['faults'][number] & { readonly lengthMs: number };
/** The faults of one step, in the order of their injection. */
type Group = readonly Occurrence[];

/** `kill-all-gateways` is missing, because it stops the load, which the proofs of other faults need. */
const GATEWAY_FAULTS = ['kill-gateway', 'pause-gateway', 'restart-gateway'];
const PARTITIONS = ['partition', 'partition-one-way', 'partition-partial', 'partition-flapping'];

/**
 * Faults that leave every node in service, each with the faults that it can accompany. A pair is omitted if one would
 * mask the other's effect. For example, a node that is down cannot report its skewed clock.
 */
const COMPANIONS: Readonly<Record<string, readonly string[]>> = {
  delay: ['kill-leader', 'kill-minority', 'pause', 'rolling-restart', 'bit-rot', 'lost-disk', 'full-disk', 'clock-skew', ...PARTITIONS],
  // While a node is out of service, every commit would depend on the throttled one.
  throttle: ['clock-skew'],
  reset: ['kill-leader', 'kill-minority', 'rolling-restart', 'bit-rot', 'lost-disk', 'clock-skew'],
  'clock-skew': ['lost-acks', 'half-open', ...PARTITIONS],
};

/**
 * The schedule consists of rounds, in each of which every fault occurs once. It omits the steps that do not fit into
 * `durationMs`, but has at least one step unless there are no faults, and every fault of a service or an archive.
 */
export function planSchedule({ faults, seed, durationMs, isEachRequired }: ScheduleOptions): Step[] {
  const random = new Random(seed).fork('schedule');
  const intensity = Math.min(1, Math.max(0, (durationMs - SHORT_RUN_MS) / (LONG_RUN_MS - SHORT_RUN_MS)));
  const sorted = [...faults].sort((left, right) => (left.name < right.name ? -1 : 1));
  // These take the longest, so they end each round. A short run then omits them instead of several others.
  const alone = sorted.filter(({ awaitsFailover }) => awaitsFailover);
  const steps: Step[] = [];
  let atMs = WARM_UP_MS;
  for (let isFirst = true; ; isFirst = false) {
    const draw = ([from, to]: readonly [number, number]) => Math.round(from + random.fraction() * (isFirst ? 0 : intensity) * (to - from));
    const occurrenceOf = ({ name, holdMs: range, overheadMs }: PlannedFault): Occurrence => {
      const holdMs = draw(range);
      return { name, seed: random.next(), holdMs, lengthMs: holdMs + overheadMs + draw(GAP_MS) };
    };
    const occurrences = random.shuffle(sorted.filter((fault) => !alone.includes(fault))).map(occurrenceOf);
    const chance = COMBINATION_CHANCE[0] + intensity * (COMBINATION_CHANCE[1] - COMBINATION_CHANCE[0]);
    const round = combine(occurrences, { random, chance, budgetMs: isFirst ? durationMs - atMs : Number.POSITIVE_INFINITY });
    round.push(...random.shuffle(alone).map((fault) => [occurrenceOf(fault)]));
    const countBefore = steps.length;
    for (const group of round) {
      const isRequested = isEachRequired || group.some(({ name }) => isFaultOf('service', name) || isFaultOf('archive', name));
      const isRequired = steps.length === 0 || (isFirst && isRequested);
      if (!isRequired && atMs + lengthOf(group) > durationMs) continue;
      steps.push({ atMs, faults: group.map(({ name, seed, holdMs }) => ({ name, seed, holdMs })) });
      atMs += lengthOf(group);
    }
    if (steps.length === countBefore) return steps;
  }
}

function isFaultOf(subject: 'service' | 'archive', name: string): boolean {
  return FAULTS.some((fault) => fault.name === name && fault.needs.includes(subject));
}

function lengthOf(group: Group): number {
  return Math.max(...group.map(({ lengthMs }) => lengthMs));
}

/** Groups the faults of a round into steps at random, then merges more of them while the round exceeds `budgetMs`. */
function combine(occurrences: readonly Occurrence[], options: { random: Random; chance: number; budgetMs: number }): Group[] {
  const { random, chance, budgetMs } = options;
  const groups = new Set<Occurrence[]>(occurrences.map((occurrence) => [occurrence]));
  const merge = (isWanted: () => boolean): void => {
    for (const group of groups) {
      const [companion] = group;
      if (companion === undefined || group.length > 1) continue;
      const hosts = [...groups].filter((host) => host.every(({ name }) => canAccompany(companion.name, name)));
      if (hosts.length === 0 || !isWanted()) continue;
      random.pick(hosts).unshift(companion);
      groups.delete(group);
    }
  };
  // With only two faults, a combination in every round would mean that neither ever occurs alone.
  merge(() => random.chance(chance) || (groups.size === occurrences.length && groups.size > 2));
  merge(() => [...groups].reduce((sum, group) => sum + lengthOf(group), 0) > budgetMs);
  return [...groups];
}

/**
 * Whether `companion` can be injected first, and stay in effect while `other` is injected. Faults choose their victims
 * independently, so a step has at most one fault that takes nodes out of service. Two of them could remove the quorum,
 * or compete for one process.
 */
function canAccompany(companion: string, other: string): boolean {
  if (isFaultOf('service', companion)) return !isFaultOf('service', other);
  // A lost response of a gateway would pass for the proof of `lost-acks`.
  if (GATEWAY_FAULTS.includes(companion)) return ![...GATEWAY_FAULTS, 'kill-all-gateways', 'lost-acks'].includes(other);
  return COMPANIONS[companion]?.includes(other) ?? false;
}
