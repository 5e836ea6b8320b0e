// Divides the test files into two tiers. `make test` runs the quick tier, which covers every part of the product within
// five minutes on two cores. `make test-all` then runs the slow tier.

/** Each path decides for the files below it, and the longest path wins. A file without a path is slow. */
const QUICK = ['unit', 'conformance', 'golden', 'rules', 'simulation/sample.test.ts'];
const SLOW: readonly string[] = [];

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
