// Divides the test files into two tiers. `make test` runs the quick tier, which covers every part of the product within
// five minutes on two cores. `make test-slow` runs the slow tier, most of which the short form of CI rotates.
import { existsSync } from 'node:fs';

/** The suites that start no cluster of processes. CI always runs them whole, at full size. */
export const UNIT_SUITES = ['unit', 'conformance'];

const QUICK_SUITES = [...UNIT_SUITES, 'golden', 'rules'];

/** The parts of the slow tier that are in every shard. */
const IN_EVERY_SHARD = [
  ...UNIT_SUITES,
  'rules/clients',
  'rules/released-types.slow.test.ts',
  'processes/packages/package.test.ts',
  'processes/upgrade/upgrade-last-release.test.ts',
  'processes/kill',
  'processes/accounts/accounts-durability.test.ts',
  'processes/real-disk/power-cut.test.ts',
  // Restores from a backup and from an archive.
  'processes/restore/restore-to.test.ts',
  'processes/archive/lost-key-index.test.ts',
  'chaos/run.test.ts',
  // These plant the bugs of the shard.
  'planted-bugs',
  'checking/crash-states/planted-bugs.test.ts',
  'checking/exhaustive/planted-bugs.test.ts',
  'checking/model/membership-bugs.test.ts',
  'checking/model/planted-bugs.test.ts',
];

export const TIERS = ['quick', 'gate', 'slow'] as const;
export type Tier = (typeof TIERS)[number];

/** The paths of this file. The runner rejects one that matches no test. */
export const TIER_PATHS: readonly string[] = IN_EVERY_SHARD;

/** Whether the source is the file `path`, or is in the folder `path`. */
export function isAt(source: string, path: string): boolean {
  return source === path || source.startsWith(`${path}/`);
}

function isListed(source: string, paths: readonly string[]): boolean {
  return paths.some((path) => isAt(source, path));
}

export function tierOf(source: string): Tier {
  return TIERS.find((tier) => source.endsWith(`.${tier}.test.ts`)) ?? (isListed(source, QUICK_SUITES) ? 'quick' : 'slow');
}

/** The test file with this path and name, such as `unit/log/frame`, in whichever tier it is. */
export function sourceNamed(name: string): string | undefined {
  return [name, ...TIERS.map((tier) => `${name}.${tier}`)].map((stem) => `${stem}.test.ts`).find((source) => existsSync(`test/${source}`));
}

/** Whether the quick size may omit cases of the file. */
export function isSized(source: string): boolean {
  return isListed(source, [...UNIT_SUITES, 'simulation/sample.quick.test.ts']);
}

/** Whether the file belongs to only one shard. */
export function isRotated(source: string): boolean {
  return tierOf(source) === 'slow' && !isListed(source, IN_EVERY_SHARD);
}
