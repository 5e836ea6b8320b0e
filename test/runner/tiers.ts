// Divides the test files into three tiers. `make test` runs the quick tier, `make gate` adds the gate tier, and CI
// adds part of the slow tier. A file has the tier of its suite, unless its name has another: `x.slow.test.ts`.
import { existsSync } from 'node:fs';

/** The suites that start no cluster of processes. */
export const UNIT_SUITES = ['unit', 'conformance'];
const QUICK_SUITES = [...UNIT_SUITES, 'golden', 'rules'];

export const TIERS = ['quick', 'gate', 'slow'] as const;
export type Tier = (typeof TIERS)[number];

/** Whether the source is the file `path`, or is in the folder `path`. */
export function isAt(source: string, path: string): boolean {
  return source === path || source.startsWith(`${path}/`);
}

export function tierOf(source: string): Tier {
  return TIERS.find((tier) => source.endsWith(`.${tier}.test.ts`)) ?? (isListed(source, QUICK_SUITES) ? 'quick' : 'slow');
}

const SUFFIX = new RegExp(`(\\.(${TIERS.join('|')}))?\\.test\\.ts$`);

/** The path of a test file without its tier and suffix, such as `unit/log/frame`. */
export function nameOf(source: string): string {
  return source.replace(SUFFIX, '');
}

/** Whether one of the paths is the source, its name or a folder above it. */
export function isListed(source: string, paths: readonly string[]): boolean {
  const name = nameOf(source);
  return paths.some((path) => path === name || isAt(source, path));
}

/** The test file with this name, in whichever tier it is. */
export function sourceNamed(name: string): string | undefined {
  return [name, ...TIERS.map((tier) => `${name}.${tier}`)].map((stem) => `${stem}.test.ts`).find((source) => existsSync(`test/${source}`));
}
