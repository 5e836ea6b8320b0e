// Searches a run whose summary is not in memory. Its stored fences have no checksum of their own, so they are only
// hints: every result is proved by the verified blocks around it (docs/internals/key-index.md).

import type { RangeRead, RangeRows } from '../../consensus/ports/key-index.ts';
import { ID_BYTES } from '../../consensus/vocabulary/batch.ts';
import { compareIds, KEY_ROW_BYTES, type KeyRows, orderedRowsIn } from '../../consensus/vocabulary/key-rows.ts';
import { idAt } from './row-streams.ts';
import { BLOCK_BYTES, type RunFile } from './run-file.ts';

/** The fences that one read fetches. */
const PAGE_FENCES = BLOCK_BYTES / ID_BYTES;
/** The first fence of a page, and a byte that is 1 once it has been read. */
const SAMPLE_BYTES = ID_BYTES + 1;

/** Whether the id at this byte is before the position that is searched. */
type IsBefore = (ids: Uint8Array, at: number) => boolean;

interface Block {
  readonly number: number;
  readonly rows: KeyRows;
}

/** The memory with which a search reads one page of fences instead of about ten. */
export function sampleBytesOf({ blocks }: RunFile): number {
  return Math.ceil(blocks / PAGE_FENCES) * SAMPLE_BYTES;
}

export class BlockSearch {
  readonly #file: RunFile;
  readonly #samples: Uint8Array;

  /** `samples` are filled by the search, and may be shared with other searches of the file. */
  constructor(file: RunFile, samples: Uint8Array = new Uint8Array(sampleBytesOf(file))) {
    this.#file = file;
    this.#samples = samples;
  }

  /** The rows of the only block that can have the key with this id. */
  async rowsAround(id: Uint8Array): Promise<KeyRows> {
    return (await this.#find((ids, at) => compareIds(ids, at, id, 0) <= 0)).rows;
  }

  /** The number of the last block that starts below the id, or with it if `isInclusive`. It is 0 if none does. */
  async blockBefore(id: Uint8Array, { isInclusive }: { readonly isInclusive: boolean }): Promise<number> {
    return (await this.#find((ids, at) => compareIds(ids, at, id, 0) < Number(isInclusive))).number;
  }

  /** Like `KeyIndex.range`. */
  async range({ from, to, blocks, isDescending }: RangeRead): Promise<RangeRows> {
    const isBeforeEnd: IsBefore = (ids, at) => compareIds(ids, at, to, 0) < 0;
    const first = await this.#find((ids, at) => compareIds(ids, at, from, 0) < 0);
    if (!isBeforeEnd(first.rows, first.rows.length - KEY_ROW_BYTES)) return { from, to, parts: [orderedRowsIn(first.rows, { from, to })] };
    const last = await this.#find(isBeforeEnd);
    const count = Math.min(last.number + 1 - first.number, blocks + 2);
    const rows = await this.#file.readBlocks(isDescending ? last.number + 1 - count : first.number, count);
    // Two rows can share an id, so the third row is the first whose id is certainly not in an earlier block.
    const shortened = () =>
      isDescending ? { from: idAt(rows, 2 * KEY_ROW_BYTES), to } : { from, to: idAt(rows, rows.length - KEY_ROW_BYTES) };
    const bounds = first.number + count > last.number ? { from, to } : shortened();
    return { ...bounds, parts: [orderedRowsIn(rows, bounds)] };
  }

  /** The last block whose first id is before the position, or else block 0. */
  async #find(isBefore: IsBefore): Promise<Block> {
    const file = this.#file;
    const startsBefore = async (block: number): Promise<boolean> => block < file.blocks && isBefore(await file.readBlocks(block, 1), 0);
    const hint = await this.#hint(isBefore);
    const rows = await file.readBlocks(hint, 1);
    const isTooLate = hint > 0 && !isBefore(rows, 0);
    const isTooEarly = isBefore(rows, rows.length - KEY_ROW_BYTES) && (await startsBefore(hint + 1));
    if (!isTooLate && !isTooEarly) return { number: hint, rows };
    // The fences are corrupt. The scrubber repairs them.
    this.#samples.fill(0);
    const number = await lastWhere(file.blocks, startsBefore);
    return { number, rows: await file.readBlocks(number, 1) };
  }

  async #hint(isBefore: IsBefore): Promise<number> {
    const samples = this.#samples;
    const page = await lastWhere(samples.length / SAMPLE_BYTES, (candidate) => {
      const at = candidate * SAMPLE_BYTES;
      if (samples[at + ID_BYTES] === 1) return isBefore(samples, at);
      return this.#file.readFences(candidate * PAGE_FENCES, 1).then((fence) => {
        samples.set(fence, at);
        samples[at + ID_BYTES] = 1;
        return isBefore(fence, 0);
      });
    });
    const first = page * PAGE_FENCES;
    const fences = await this.#file.readFences(first, Math.min(PAGE_FENCES, this.#file.blocks - first));
    return first + (await lastWhere(fences.length / ID_BYTES, (fence) => isBefore(fences, fence * ID_BYTES)));
  }
}

/** Binary search for the last number below `count` that passes the test, or else 0. It waits only for a promise. */
async function lastWhere(count: number, test: (number: number) => boolean | Promise<boolean>): Promise<number> {
  let low = 0;
  for (let high = count; high - low > 1; ) {
    const middle = (low + high) >>> 1;
    const result = test(middle);
    if (typeof result === 'boolean' ? result : await result) low = middle;
    else high = middle;
  }
  return low;
}
