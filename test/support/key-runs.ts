// Opens the key index of sorted runs for tests, with timers that the test controls.
import { createHash } from 'node:crypto';
import { FreeSpace } from '../../consensus/node/background/free-space.ts';
import type { Disk, FreeBytes } from '../../consensus/ports/disk.ts';
import type { RunKeyIndexOptions } from '../../log/keys/run-key-index.ts';
import type { NamedKey } from './key-rows.ts';

export const RUNS_PATH = '/runs';

/** Delays of a few milliseconds expire in the next event-loop iteration. Longer ones wait for `fire`. */
export class RunTimers {
  readonly waiting = new Set<() => void>();

  after(ms: number, callback: () => void): () => void {
    if (ms <= 10) {
      const immediate = setImmediate(callback);
      return () => clearImmediate(immediate);
    }
    this.waiting.add(callback);
    return () => void this.waiting.delete(callback);
  }

  fire(): void {
    for (const callback of [...this.waiting]) callback();
  }
}

/** It polls only on demand. */
export function spaceOf(freeBytes: FreeBytes, reserveBytes = 0): FreeSpace {
  return new FreeSpace({ freeBytes, reserveBytes, timers: { every: () => () => undefined }, observe: () => undefined });
}

/** The index of an earlier release reads `freeBytes` itself. */
export type TestRunOptions = Partial<RunKeyIndexOptions> & { readonly freeBytes?: FreeBytes };

/** Without a scrubber. A background failure fails the test. */
export function runOptions(disk: Disk, options: TestRunOptions = {}): RunKeyIndexOptions {
  return {
    disk,
    path: RUNS_PATH,
    timers: new RunTimers(),
    space: spaceOf(options.freeBytes ?? (async () => 2 ** 40)),
    seed: 0x9abcdef1,
    scrub: { bytesPerSecond: 0, roundMs: 1000 },
    onFailure: (error) => {
      throw error;
    },
    ...options,
  };
}

/** The keys with offsets `from`..`to`. Their ids are digests, as real ones are. */
export function hashedKeys(from: number, to: number): NamedKey[] {
  return Array.from({ length: to - from + 1 }, (_, at) => {
    const offset = from + at;
    const digest = new Uint8Array(createHash('sha256').update(String(offset)).digest());
    return { id: digest.slice(0, 16), record: { offset, content: digest.slice(16), isVoid: offset % 7 === 0 } };
  });
}

export function sortedById(keys: readonly NamedKey[]): NamedKey[] {
  return keys.toSorted((left, right) => Buffer.compare(left.id, right.id));
}

/** Lets background work run until the condition holds. */
export async function yieldUntil(condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = Date.now() + 60_000;
  while (!(await condition())) {
    if (Date.now() > deadline) throw new Error(`never true: ${condition}`);
    await new Promise(setImmediate);
  }
}
