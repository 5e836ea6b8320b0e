// Lists the test files, and divides them into phases and processes, for two cores. The list comes from the sources, so
// that the stale build output of a deleted file never runs.
import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { sized } from '../support/property-runs.ts';
import type { Concurrency } from './pool.ts';
import type { Job } from './test-process.ts';
import { isListed, nameOf, UNIT_SUITES } from './tiers.ts';

export interface Phase {
  readonly folders: readonly string[];
  /** The number of concurrent processes. */
  readonly concurrency: Concurrency;
  /** The timeout of a process. Even on a slow machine, only a hung one reaches it. */
  readonly timeoutMs: number;
  /** The number of files of a folder that share a process, by the size of the run. */
  readonly together?: { readonly quick: number; readonly full: number };
  /** Set for tests of processes, whose helpers register cleanup hooks with the current test. */
  readonly tracksPromises?: true;
  /** Set for CPU-bound tests, which need a third less time on the newest Node.js. They use it if it is installed. */
  readonly prefersNewerNode?: true;
  /**
   * Set for tests that are independent of real time. They run beside another phase with a lower priority, on the CPU
   * time that is left. That may be very little, so their timeout starts only when the other phase has ended.
   */
  readonly isBackground?: true;
}

const MINUTE_MS = 60_000;

/** Most of these files take less time to run than to load their imports. */
export const UNIT: Phase = {
  folders: UNIT_SUITES,
  concurrency: { min: 3, max: 5 },
  together: { quick: 150, full: 40 },
  prefersNewerNode: true,
  // The timeout applies to a whole group, and the one with the restores can need more than ten minutes.
  timeoutMs: 20 * MINUTE_MS,
};
/** Process tests wait more than they compute. */
export const PROCESSES: Phase = {
  folders: ['processes'],
  concurrency: { min: 3, max: 4 },
  tracksPromises: true,
  timeoutMs: 20 * MINUTE_MS,
};
/** A chaos run can keep a core busy, and an overloaded cluster holds elections without any fault. */
export const CHAOS: Phase = { folders: ['chaos'], concurrency: { min: 2, max: 2 }, tracksPromises: true, timeoutMs: 30 * MINUTE_MS };
/**
 * The nodes in containers share one scheduler group, and get too little CPU beside another cluster. This file therefore
 * runs after the other clusters. Its process starts before them, and builds the image while it waits for its turn.
 */
export const EXCLUSIVE: Phase = {
  folders: ['chaos/containers.test.ts'],
  concurrency: { min: 1, max: 1 },
  tracksPromises: true,
  timeoutMs: 30 * MINUTE_MS,
};
/** These run beside the unit tests. */
export const SIMULATIONS: Phase = {
  folders: ['golden', 'simulation', 'checking', 'planted-bugs'],
  concurrency: { min: 2, max: 2 },
  prefersNewerNode: true,
  isBackground: true,
  timeoutMs: 60 * MINUTE_MS,
};
/** These are short, and run beside the clusters, which mostly wait. */
export const RULES: Phase = { ...SIMULATIONS, folders: ['rules'] };
export const PHASES = [UNIT, SIMULATIONS, PROCESSES, CHAOS, RULES, EXCLUSIVE];
export const SUITES = PHASES.flatMap(({ folders }) => folders).filter((folder) => !folder.includes('/'));

/** The slowest files. They start first in their phase, in this order, so that none of them runs alone at its end. */
export const LONG = [
  'planted-bugs/bank.test.ts',
  // These start the groups that mostly wait, which should run beside the busy ones.
  'unit/rpc/tls/chains.slow.test.ts',
  'unit/rpc/clients/client-server.test.ts',
  'unit/client-sdk/derive/view.test.ts',
  'unit/cmd/restore/from-data-archive.slow.test.ts',
  // These start the busiest groups.
  'unit/consensus/accounts/grant-fields.test.ts',
  'unit/cmd/chaos/active-faults.test.ts',
  'unit/log/archive/archive-history.test.ts',
  'rules/tidy.test.ts',
  'processes/packages/package.test.ts',
  'simulation/simulation.gate.test.ts',
  'simulation/archive.test.ts',
  'rules/compiling.slow.test.ts',
  'processes/archive/faults.test.ts',
  'processes/archive/site-loss.test.ts',
  'processes/archive/site-loss-azure.test.ts',
  'processes/archive/site-loss-google.test.ts',
  'processes/restore/providers.test.ts',
  'processes/console/console.test.ts',
  'processes/restore/four-kinds.test.ts',
  // The files `run` and `staging` are the most sensitive to load, so each starts beside a light one.
  'chaos/run.test.ts',
  'chaos/python-service.test.ts',
  'chaos/sick-nodes.test.ts',
  'chaos/service.test.ts',
  'chaos/gateway.test.ts',
  'chaos/payment-service.test.ts',
  'chaos/staging.test.ts',
  'chaos/application.test.ts',
  'chaos/containers.test.ts',
  // This file allows no unplanned election during a rolling restart, so it starts after the first, heaviest ones.
  'processes/manual/operating.test.ts',
  'processes/upgrade/upgrade.test.ts',
  'simulation/accounts.test.ts',
  'simulation/availability.test.ts',
  'chaos/archive.test.ts',
  'chaos/merchants.test.ts',
  'chaos/marketplace.test.ts',
  'processes/upgrade/upgrade-last-release.test.ts',
  'processes/upgrade/cluster-format.test.ts',
  'processes/archive/recovery.test.ts',
  'processes/publish/rabbitmq.test.ts',
  'processes/restore/standby.test.ts',
  'processes/real-disk/node.test.ts',
  'processes/object-stores/conformance-ceph.test.ts',
  'processes/object-stores/conformance-seaweedfs.test.ts',
  'processes/object-stores/s3-store.test.ts',
  'processes/network/tls.test.ts',
  'processes/tenants/tenants.test.ts',
  'processes/gateway/generated-clients.test.ts',
  'processes/archive/thin-snapshots.test.ts',
];

/** The slow unit tests of the log, which are not needed for branch coverage. */
const BESIDE_BRANCHES = /^unit\/log\/(level|backup|archive|inspect|journal|recovery\/(bit-sweep|crash-property))/;

/** The tests that together cover every branch of recovery and frames: see .c8rc.json. */
export function takesBranches(source: string): boolean {
  return (source.startsWith('unit/log/') && !BESIDE_BRANCHES.test(source)) || nameOf(source) === 'conformance/partition-storage';
}

/** Every `*.test.ts` under `test/`, as sorted relative paths. Throws if no phase would run one of them. */
export function testSources(testFolder: string): string[] {
  const sources = readdirSync(testFolder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .sort();
  const unassigned = sources.find((source) => !isListed(source, SUITES));
  if (unassigned !== undefined) throw new Error(`test/${unassigned} belongs to no suite. Add its folder to test/runner/suites.ts.`);
  return sources;
}

export function longestFirst(sources: readonly string[]): string[] {
  return [...new Set([...LONG.filter((source) => sources.includes(source)), ...sources])];
}

/** The processes that run the phase's share of these files, in the order of the files. */
export function jobsOf(phase: Phase, sources: readonly string[], coverage?: string): Job[] {
  const { folders, timeoutMs, tracksPromises = false, prefersNewerNode = false, isBackground = false } = phase;
  const together = phase.together === undefined ? 1 : sized(phase.together);
  const candidates = phase === EXCLUSIVE ? sources : sources.filter((source) => !EXCLUSIVE.folders.includes(source));
  const ofPhase = candidates.filter((source) => isListed(source, folders));
  const jobs: Job[] = [];
  const open = new Map<string, [string, ...string[]]>();
  for (const source of ofPhase) {
    const measured = takesBranches(source) ? coverage : undefined;
    // A group has files of one folder, such as `unit/log` or `conformance`.
    const key = [...dirname(source).split('/').slice(0, 2), measured].join();
    const group = open.get(key);
    if (group !== undefined && group.length < together) {
      group.push(source);
      continue;
    }
    const first: [string, ...string[]] = [source];
    open.set(key, first);
    jobs.push({
      sources: first,
      isSeeded: together > 1,
      tracksPromises,
      isBackground,
      prefersNewerNode,
      timeoutMs,
      coverage: measured,
    });
  }
  return jobs;
}
