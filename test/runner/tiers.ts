// Divides the test files into two tiers. `make test` runs the quick tier, which covers every part of the product within
// five minutes on two cores. `make test-all` then runs the slow tier.

/** The files and folders of the quick tier, except for `SLOW`. */
const QUICK = [
  'unit',
  'conformance',
  'golden',
  'rules',
  'simulation/sample.test.ts',
  'checking/model/golden.test.ts',
  // Three nodes that are killed under load.
  'chaos/demo.test.ts',
  'processes/e2e/accounts-durability.test.ts',
  // The README's commands, with the gateway.
  'processes/e2e/readme.test.ts',
  'processes/e2e/gateway-guards.test.ts',
  // An archive in a directory, and restores from an archive and from a backup.
  'processes/archive/monitoring.test.ts',
  'processes/archive/lost-key-index.test.ts',
  'processes/e2e/restore-to.test.ts',
];

/** The files that take the longest, each of which has quicker tests of the same component beside it. */
const SLOW = [
  'rules/compiling.test.ts',
  'unit/bench/transfers.test.ts',
  'unit/client-sdk/examples.test.ts',
  'unit/cmd/cli/backup/from-data-archive.test.ts',
  'unit/log/journal/crash.test.ts',
  'unit/log/level/level-crash.test.ts',
  'unit/log/recovery/bit-sweep.test.ts',
  'unit/rpc/tls/chains.test.ts',
];

export const TIERS = ['quick', 'slow'] as const;
export type Tier = (typeof TIERS)[number];

/** The paths of this file. The runner rejects one that matches no test. */
export const TIER_PATHS: readonly string[] = [...QUICK, ...SLOW];

/** Whether the source is the file `path`, or is in the folder `path`. */
export function isAt(source: string, path: string): boolean {
  return source === path || source.startsWith(`${path}/`);
}

export function tierOf(source: string): Tier {
  const isListed = (paths: readonly string[]): boolean => paths.some((path) => isAt(source, path));
  return isListed(QUICK) && !isListed(SLOW) ? 'quick' : 'slow';
}
