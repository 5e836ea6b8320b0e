// Simulates a power loss during each disk call of an operation, for tests of recovery.
import { isCrash } from './log-fixture.ts';
import type { MemoryDisk, Random } from './memory-disk.ts';

export interface PowerCut {
  /** The disk after the restart. */
  readonly disk: MemoryDisk;
  /** Whether the operation finished before the power loss. */
  readonly isDone: boolean;
  /** The call during which the power failed, counted from 1. */
  readonly call: number;
}

/** Constant random sources. The value decides how much of the interrupted call takes effect. */
const DEFAULT_RANDOMS = (): readonly Random[] => [0.1, 0.5, 0.9].map((value) => () => value);

/**
 * Crashes at each call in order, until the operation finishes before the crash. `begin` creates a fresh disk and
 * operation for each attempt. A `stride` of n tries only every nth call.
 */
export async function* powerCuts(
  begin: () => Promise<{ readonly disk: MemoryDisk; readonly work: () => Promise<unknown> }>,
  randoms: (call: number) => readonly Random[] = DEFAULT_RANDOMS,
  stride = 1,
): AsyncGenerator<PowerCut, void, undefined> {
  for (let call = 1, isOver = false; !isOver; call += stride) {
    isOver = true;
    for (const random of randoms(call)) {
      const { disk, work } = await begin();
      disk.crashAt(call, random);
      const isDone = await work().then(
        () => true,
        (error: unknown) => {
          if (!isCrash(error)) throw error;
          return false;
        },
      );
      isOver &&= isDone;
      disk.cutPower(random);
      disk.restart();
      yield { disk, isDone, call };
    }
  }
}
