// The names of the objects of a partition, and their listings. The directories are prefixes of the zero-padded number,
// which keeps every listing short. Names that do not follow the scheme are ignored. See FORMAT.md ("Layout").

import { assert } from '../../consensus/vocabulary/assert.ts';
import type { ArchiveObjects } from './objects.ts';

export interface Numbering {
  readonly directory: string;
  readonly suffix: string;
  readonly digits: number;
  /** The number of digits in the name of each level of directories. */
  readonly levels: readonly number[];
  readonly numberMax: number;
}

/** A chunk's number is the 32-bit sequence number of its segment, which lasts 272 years at one chunk every 2 s. */
export const CHUNKS: Numbering = { directory: 'log', suffix: '.chunk', digits: 10, levels: [4, 3], numberMax: 2 ** 32 - 1 };
/** A directory of the last level spans 100,000 entries. */
export const SNAPSHOTS: Numbering = {
  directory: 'snapshots',
  suffix: '.snapshot',
  digits: 16,
  levels: [5, 3, 3],
  numberMax: Number.MAX_SAFE_INTEGER,
};
/** The number of a goal is an offset. */
export const GOALS: Numbering = { ...SNAPSHOTS, directory: 'goals', suffix: '.goal' };
export const PACKS: Numbering = { directory: 'packs', suffix: '.pack', digits: 8, levels: [5], numberMax: 10 ** 8 - 1 };
/** The number of stored balances is an offset. There is at most one object a day, so they share one directory. */
export const BALANCES: Numbering = { ...SNAPSHOTS, directory: 'balances', suffix: '.balances', levels: [] };
/** The number of an accepted loss is the first offset after it. */
export const LOSSES: Numbering = { ...BALANCES, directory: 'losses', suffix: '.loss' };

const DIGITS = /^[0-9]+$/;

/** The first chunk number in the directory of a chunk, which one request lists. */
export function directoryStartOf(number: number): number {
  return Math.max(1, number - (number % 1_000));
}

export function directoryEndOf(number: number): number {
  return Math.min(CHUNKS.numberMax, number - (number % 1_000) + 999);
}

export function objectName(numbering: Numbering, { partition, number }: { readonly partition: number; readonly number: number }): string {
  assert(Number.isInteger(number) && number >= 1 && number <= numbering.numberMax, 'the number of an object is within its range');
  const digits = String(number).padStart(numbering.digits, '0');
  let name = rootOf(numbering, partition);
  let at = 0;
  for (const length of numbering.levels) {
    name += `/${digits.slice(at, at + length)}`;
    at += length;
  }
  return `${name}/${digits}${numbering.suffix}`;
}

function rootOf({ directory }: Numbering, partition: number): string {
  return `partition-${String(partition).padStart(4, '0')}/${directory}`;
}

/** The first number of a listing, which is the highest, or `undefined` if it is empty. */
export async function highestOf(numbers: AsyncIterable<number>): Promise<number | undefined> {
  for await (const number of numbers) return number;
  return undefined;
}

/** Yields the numbers of the objects in an inclusive range, highest first. It lists only as far as it is iterated. */
export function listNumbers(
  objects: ArchiveObjects,
  numbering: Numbering,
  range: { readonly partition: number; readonly from: number; readonly to: number; readonly omitsCold?: boolean },
): AsyncGenerator<number, void, undefined> {
  const { digits, levels, suffix, numberMax } = numbering;
  const from = Math.max(range.from, 1);
  const to = Math.min(range.to, numberMax);
  async function* below(directory: string, prefix: string, level: number): AsyncGenerator<number, void, undefined> {
    const length = levels[level];
    // A range within one subdirectory needs no listing of its parent.
    const [first, last] = [from, to].map((number) =>
      String(number)
        .padStart(digits, '0')
        .slice(0, prefix.length + (length ?? 0)),
    );
    if (length !== undefined && first !== undefined && first === last)
      return yield* below(`${directory}/${first.slice(prefix.length)}`, first, level + 1);
    const listing = await objects.list(directory);
    if (length === undefined) {
      for (const name of [...listing.objects].reverse()) {
        if (range.omitsCold && listing.cold?.has(name)) continue;
        const text = name.slice(0, digits);
        const isOurs = name === text + suffix && DIGITS.test(text) && text.startsWith(prefix);
        if (isOurs && from <= Number(text) && Number(text) <= to) yield Number(text);
      }
      return;
    }
    for (const name of [...listing.directories].reverse()) {
      if (name.length !== length || !DIGITS.test(name)) continue;
      const start = prefix + name;
      const overlaps = Number(start.padEnd(digits, '0')) <= to && Number(start.padEnd(digits, '9')) >= from;
      if (overlaps) yield* below(`${directory}/${name}`, start, level + 1);
    }
  }
  return below(rootOf(numbering, range.partition), '', 0);
}
