// The gaps and corrupt blocks of one partition: it records them, fetches their rows, and serves the ranges that peers
// lack (docs/internals/key-index.md).

import { equalBytes } from '#model/bytes.js';
import type { Binding } from '../../consensus/ports/binding.ts';
import { KeysUnavailableError } from '../../consensus/ports/errors.ts';
import {
  HIGHEST_ID,
  type KeyPage,
  type KeyRange,
  type KeySource,
  type KeyTransfer,
  LOWEST_ID,
  spansOverlap,
} from '../../consensus/ports/key-transfer.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { compareIds, type KeyRows, keyCountOf } from '../../consensus/vocabulary/key-rows.ts';
import { hasCode } from '../format/errors.ts';
import { flushWithBinding } from './binding-file.ts';
import { repairBlocks } from './block-repair.ts';
import { readPage } from './key-pages.ts';
import { loadTarget } from './merge-plan.ts';
import type { PartitionRuns } from './partition-runs.ts';
import { CancelledError, isDiskFull, type RunDirectory, unlessFull } from './run-directory.ts';
import { type Gap, NO_TRANSFER } from './run-manifest.ts';
import { replaceCorruptRuns } from './run-replacement.ts';
import { Serial } from './serial.ts';

/** 2.6 MiB, which fits into a peer message. */
const PAGE_ROWS_MAX = 64 * 1024;
/** A gap is committed in at least this many parts, unless it has fewer pages. A crash loses one of them. */
const PARTS_MIN = 16;
/** Bounds the time of a part whose pages have few rows. */
const PART_PAGES_MAX = 1024;

export class RunTransfer implements KeyTransfer {
  readonly #directory: RunDirectory;
  readonly #partition: number;
  readonly #runs: PartitionRuns;
  readonly #fetches = new Serial();

  constructor(directory: RunDirectory, partition: number, runs: PartitionRuns) {
    this.#directory = directory;
    this.#partition = partition;
    this.#runs = runs;
  }

  get isMissing(): boolean {
    return this.#runs.isMissing;
  }

  get corruption(): Error | undefined {
    return this.#runs.corrupt.values().next().value?.error;
  }

  get appliedOffset(): number {
    return this.#runs.appliedOffset;
  }

  get flushedOffset(): number {
    return this.#runs.transfer.gaps[0]?.after ?? this.appliedOffset;
  }

  get replicatedOffset(): number {
    return this.#runs.replicatedOffset;
  }

  set replicatedOffset(offset: number) {
    this.#runs.replicatedOffset = offset;
  }

  expect(expectedDigest: Uint8Array): Promise<void> {
    return this.#directory.call(() => this.#runs.update({ transfer: ({ gaps }) => ({ gaps, expectedDigest }) }));
  }

  isExpected(digest: Uint8Array): boolean {
    return equalBytes(digest, this.#runs.transfer.expectedDigest);
  }

  skipTo(binding: Binding): Promise<void> {
    const gap = { after: this.appliedOffset, through: binding.offset, first: LOWEST_ID };
    assert(gap.after <= gap.through, 'the applied offset of the index never decreases');
    const added = gap.after < gap.through ? [gap] : [];
    const commit = async () => {
      // The log may be unable to confirm these keys, so the name of their binding must be durable before the manifest.
      await unlessFull(() => this.#directory.disk.syncDirectory(this.#directory.path));
      await this.#runs.update({ appliedOffset: gap.through, transfer: ({ gaps }) => ({ ...NO_TRANSFER, gaps: [...gaps, ...added] }) });
    };
    return this.#directory.call(() => flushWithBinding(this.#directory, this.#partition, binding, commit));
  }

  read(range: KeyRange): Promise<KeyPage> {
    return this.#directory.call(() => {
      const { isLoading, transfer, set } = this.#runs;
      if (isLoading) throw new KeysUnavailableError('it is loading its keys');
      if (range.through > this.appliedOffset) throw new KeysUnavailableError('it has not flushed these keys');
      if (transfer.gaps.some((gap) => spansOverlap(gap, range) && compareIds(gap.first, 0, range.last, 0) <= 0))
        throw new KeysUnavailableError('it lacks these keys too');
      return readPage(set, range, Math.min(PAGE_ROWS_MAX, Math.ceil(this.#directory.finalRunKeys / 2)));
    });
  }

  fetchMissing(source: KeySource): Promise<boolean> {
    return this.#fetches.run(() => this.#directory.call(() => this.#fetch((range) => this.#directory.unlessClosed(source(range)))));
  }

  /** Tries everything that is missing, because a peer may need one range before it can supply another. */
  async #fetch(source: KeySource): Promise<boolean> {
    const runs = this.#runs;
    let hasProgress = false;
    let failure: Error | undefined;
    /** The repairs that need a corrupt block of another run. */
    let blocked = 0;
    const attempt = async (work: Promise<boolean>): Promise<boolean> => {
      const isDone = await work.catch((error: unknown) => {
        if (error instanceof KeysUnavailableError) {
          failure = error;
          blocked++;
        } else if (isDiskFull(error)) failure = new KeysUnavailableError('there is not enough free disk space', { cause: error });
        else if (!(error instanceof CancelledError)) throw error;
        return false;
      });
      hasProgress ||= isDone;
      return isDone;
    };
    let needsReplacement = false;
    for (const [run, blocks] of runs.corrupt) {
      try {
        if (await attempt(repairBlocks({ run, blocks, runs: runs.runs, gaps: runs.transfer.gaps, source }))) runs.corrupt.delete(run);
      } catch (error) {
        if (!hasCode(error, 'CORRUPT')) throw error;
        needsReplacement = true;
      }
    }
    needsReplacement ||= !hasProgress && blocked > 1 && blocked === runs.corrupt.size;
    if (needsReplacement && this.corruption !== undefined) {
      failure = undefined;
      await attempt(replaceCorruptRuns(runs, source, this.corruption));
    }
    for (const gap of runs.transfer.gaps) if (await attempt(this.#fillPart(gap, source))) break;
    runs.startMerges();
    if (!hasProgress && failure !== undefined) throw failure;
    return hasProgress;
  }

  /** If the source fails, the pages before that are committed. */
  async #fillPart(gap: Gap, source: KeySource): Promise<boolean> {
    const range = { ...gap, last: HIGHEST_ID };
    const firstPage = await source(range);
    // A load may have replaced the keys meanwhile.
    if (firstPage === undefined || !this.#runs.transfer.gaps.includes(gap)) return false;
    const target = loadTarget(firstPage.spanRows, this.#directory);
    const rowsMax = Math.min(Math.ceil(firstPage.spanRows / PARTS_MIN) + 1, target?.rowsMax ?? this.#directory.finalRunKeys);
    let next: Uint8Array | undefined = gap.first;
    async function* chunks(): AsyncGenerator<KeyRows, void, undefined> {
      for (let page = firstPage, pages = 1, rows = 0; page !== undefined; pages++) {
        if (page.rows.length > 0) yield page.rows;
        rows += keyCountOf(page.rows);
        next = page.next;
        page = next === undefined || rows >= rowsMax || pages === PART_PAGES_MAX ? undefined : await source({ ...range, first: next });
      }
    }
    const shortened = (each: Gap): Gap[] => (each !== gap ? [each] : next === undefined ? [] : [{ ...gap, first: next }]);
    await this.#runs.addFetched({
      chunks: chunks(),
      range,
      // A part ends only after a whole page.
      rows: rowsMax + keyCountOf(firstPage.rows),
      // The tiers would merge the parts again, although their ids are disjoint.
      level: target?.level ?? (firstPage.spanRows > PAGE_ROWS_MAX ? 1 : undefined),
      transfer: (state) => ({ ...state, gaps: state.gaps.flatMap(shortened) }),
    });
    return true;
  }
}
