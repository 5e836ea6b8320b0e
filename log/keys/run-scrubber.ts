// Slowly rereads all runs, in the order of their partitions and numbers. A round can take weeks, so it stores its
// position, and resumes there after a restart. Losing the position is safe.
import type { PartitionRuns } from './partition-runs.ts';
import { type Run, withRuns } from './run.ts';
import type { RunDirectory } from './run-directory.ts';
import { STEP_BLOCKS } from './run-file.ts';
import { SCRUB_FILE, ScrubPositionFile } from './scrub-position-file.ts';

/** Delays the first round, so that it does not compete with startup for the disk. */
const START_DELAY_MS = 10_000;

export interface ScrubOptions {
  /** There is no scrubbing if it is 0. */
  readonly bytesPerSecond: number;
  /** The pause between two rounds. */
  readonly roundMs: number;
}

/** `lastRun` ends the partition's turn, so that restarts and new runs cannot postpone the next partition forever. */
type Position = readonly [partition: number, run: number, block: number, lastRun: number];

export class RunScrubber {
  readonly #directory: RunDirectory;
  readonly #options: ScrubOptions;
  readonly #position: ScrubPositionFile;

  constructor(directory: RunDirectory, options: ScrubOptions & { readonly hasPosition: boolean }) {
    this.#directory = directory;
    this.#options = options;
    this.#position = new ScrubPositionFile(directory, { name: SCRUB_FILE, mayExist: options.hasPosition });
  }

  /** Runs until the index closes. Throws `CORRUPT`. */
  async run(partitions: ReadonlyMap<number, PartitionRuns>): Promise<void> {
    const { roundMs } = this.#options;
    for (let delayMs = Math.min(START_DELAY_MS, roundMs); ; delayMs = roundMs) {
      await this.#directory.pause(delayMs);
      await this.#round(partitions);
    }
    /* c8 ignore next: the loop never falls through */
  }

  async #round(partitions: ReadonlyMap<number, PartitionRuns>): Promise<void> {
    const [firstPartition = 0, firstRun = 0, firstBlock = 0, storedLastRun = 0] = await this.#position.read();
    for (const [partition, runs] of [...partitions].sort(([left], [right]) => left - right)) {
      await runs.verifyManifest();
      const lastRun = partition === firstPartition ? storedLastRun : runs.runs.reduce((last, { info }) => Math.max(last, info.number), 0);
      for (const run of runs.runs
        .filter(({ info }) => info.number <= lastRun)
        .sort((left, right) => left.info.number - right.info.number)) {
        const order = partition - firstPartition || run.info.number - firstRun;
        const verify = () => this.#verify(run, { firstBlock: order === 0 ? firstBlock : 0, lastRun });
        if (order >= 0 && !run.isObsolete) await withRuns([run], () => runs.retryAfterRepair(run, verify));
      }
    }
    await this.#position.clear();
  }

  /** Stops when the run is replaced, so that its disk space is freed. */
  async #verify(run: Run, { firstBlock, lastRun }: { firstBlock: number; lastRun: number }): Promise<void> {
    const { partition, number } = run.file.location;
    let block = firstBlock;
    const read = async (pieces: AsyncIterable<Uint8Array>): Promise<void> => {
      for await (const { length } of pieces) {
        block += STEP_BLOCKS;
        await this.#pace(length, [partition, number, block, lastRun]);
        if (run.isObsolete) return;
      }
    };
    await read(run.file.chunks(firstBlock));
    if (!run.isObsolete) await read(run.file.summaryPieces(run.info.summaryCrc)).catch((error: unknown) => run.repairSummary(error));
  }

  async #pace(bytes: number, position: Position): Promise<void> {
    const pauseMs = Math.ceil((bytes * 1000) / this.#options.bytesPerSecond);
    await this.#directory.pause(pauseMs);
    await this.#position.advance(position, pauseMs);
  }
}
