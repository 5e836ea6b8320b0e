// Lists the test files, and defines which may run concurrently. The list comes from the sources, so that the stale
// build output of a deleted file never runs.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface Phase {
  readonly folders: readonly string[];
  /** The number of concurrent processes. */
  readonly concurrency: number;
  /** The timeout per file. Even on a slow machine, only a hung file reaches it. */
  readonly fileMs: number;
  /** The number of files of a folder that share a process. Default 1. */
  readonly together?: number;
}

const MINUTE_MS = 60_000;

/** Tuned for two cores. Process tests wait more than they compute, and some other tests have deadlines too. */
export const PHASES: readonly Phase[] = [
  // A chaos run keeps a core busy, and an overloaded cluster holds elections without any fault.
  { folders: ['chaos'], concurrency: 1, fileMs: 30 * MINUTE_MS },
  { folders: ['processes'], concurrency: 3, fileMs: 20 * MINUTE_MS },
  // Most of these files take less time to run than to load their imports.
  { folders: ['unit', 'conformance'], concurrency: 2, together: 12, fileMs: 10 * MINUTE_MS },
];
/**
 * These suites are CPU-bound and independent of real time. They run with a lower priority, on the CPU time that the
 * others leave, which may be very little on a loaded machine.
 */
export const BESIDE: readonly Phase[] = [
  { folders: ['simulation', 'checking', 'planted-bugs', 'rules', 'golden'], concurrency: 2, fileMs: 40 * MINUTE_MS },
];

/** The slowest files. They start first in their phase, in this order, so that none of them runs alone at its end. */
const LONG = [
  'checking/crash-states/crash-states.test.ts',
  'simulation/simulation.test.ts',
  'planted-bugs/bank.test.ts',
  'processes/e2e/package.test.ts',
  'processes/archive/site-loss.test.ts',
  'processes/console/console.test.ts',
  'processes/e2e/rolling-replacement.test.ts',
  'processes/e2e/upgrade.test.ts',
  'processes/e2e/operating.test.ts',
  'processes/e2e/cli.test.ts',
  'processes/real-disk/injected-errors.test.ts',
  'processes/e2e/damage.test.ts',
  'processes/kill/kill-points.test.ts',
];

/** The files of these suites, in the order in which they start. */
export function inOrder(sources: readonly string[], folders: readonly string[]): string[] {
  const ordered = folders.flatMap((folder) => sources.filter((source) => folderOf(source) === folder));
  return [...LONG.filter((source) => ordered.includes(source)), ...ordered.filter((source) => !LONG.includes(source))];
}

/** The slow unit tests of the log, which are not needed for branch coverage. */
const BESIDE_BRANCHES = /^unit\/log\/(level|backup|archive|inspect|journal|recovery\/(bit-sweep|crash-property))/;

/** The tests that together cover every branch of recovery and frames: see .c8rc.json. */
export function takesBranches(source: string): boolean {
  return (source.startsWith('unit/log/') && !BESIDE_BRANCHES.test(source)) || source === 'conformance/partition-storage.test.ts';
}

/** Every `*.test.ts` under `test/`, as sorted relative paths. */
export function testSources(testFolder: string): string[] {
  return readdirSync(testFolder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .sort();
}

/** The suite of a test file: `unit/cmd/shared/exit.test.ts` belongs to `unit`. */
export function folderOf(source: string): string {
  return source.split('/')[0] ?? '';
}

/** Splits the files into groups of at most `size`, each from one folder such as `unit/log`. */
export function inGroups(sources: readonly string[], size: number): string[][] {
  const groups: string[][] = [];
  const open = new Map<string, string[]>();
  for (const source of sources) {
    const part = source.split('/').slice(0, 2).join('/');
    let group = open.get(part);
    if (group === undefined || group.length === size) {
      group = [];
      open.set(part, group);
      groups.push(group);
    }
    group.push(source);
  }
  return groups;
}

/** The compiled file for a source file. */
export function compiledOf(source: string, buildFolder: string): string {
  return join(buildFolder, source.replace(/\.ts$/, '.js'));
}
