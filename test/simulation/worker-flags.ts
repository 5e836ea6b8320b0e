// The Node.js options of a simulator process. The V8 flags among them affect only its speed, never a history.
import type { Limits } from './script.ts';

/**
 * A history allocates mostly short-lived objects, so a large young generation saves most collections. Helper threads
 * would compete with the other workers for the cores. Code that runs only in some histories stays compiled.
 */
const V8_FLAGS = [
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--initial-old-space-size=256',
  '--single-threaded-gc',
  '--no-flush-bytecode',
  // Without this flag, the short-lived buffers of the key index force a full collection every few seconds. With it, a
  // worker uses about 1 GB. Node.js exits on an unknown flag, so it is set only for a version that is known to have it.
  ...(process.versions.node.startsWith('26.') ? ['--external-memory-accounted-in-global-limit'] : []),
];

/** `root` is the URL of the build to run, with a trailing slash. */
export function workerFlags(root: URL, limits: Limits): string[] {
  return limits === 'small' ? [...V8_FLAGS, '--import', new URL('test/simulation/small-limits.js', root).href] : [...V8_FLAGS];
}
