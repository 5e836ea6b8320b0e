// Given several corrupt copies of the same bytes and the CRC-32 of the original, finds the combinations of their parts
// that match the CRC. CRC-32 is linear: each part changes it independently, and the changes combine by XOR. The
// combinations are therefore found by solving linear equations instead of by brute force.
import { defined } from '../../consensus/vocabulary/assert.ts';
import { RECONSTRUCT_BYTES_MAX, RECONSTRUCT_PARTS_MAX } from '../../consensus/vocabulary/limits.ts';
import { checksum } from '../format/bytes.ts';

/** Copies are compared block by block, because nearly all blocks are equal. */
const BLOCK_BYTES = 4096;
/** The number of bytes to process before yielding to the event loop. */
const YIELD_BYTES = 1024 * 1024;
/** Differences at most this many bytes apart are merged into one part. Each gap is tried in turn, up to a page. */
const GAPS = [0, 8, 64, 512, 4096] as const;

/** The work budget for one entry is exhausted. */
export class BudgetExceededError extends Error {
  override readonly name = 'BudgetExceededError';
}

/** The work budget for one entry. It also yields to the event loop periodically. */
export class WorkBudget {
  readonly #yieldToEventLoop: () => Promise<void>;
  #remainingBytes: number;
  #sinceYield = 0;

  /** `yieldToEventLoop` resolves in the next iteration of the event loop. */
  constructor(yieldToEventLoop: () => Promise<void>, bytesMax = RECONSTRUCT_BYTES_MAX) {
    this.#yieldToEventLoop = yieldToEventLoop;
    this.#remainingBytes = bytesMax;
  }

  /** Accounts for bytes that are about to be processed. Throws `BudgetExceededError`. */
  async spend(bytes: number): Promise<void> {
    this.#remainingBytes -= bytes;
    if (this.#remainingBytes < 0) throw new BudgetExceededError('reconstructing the entry from these copies exceeds the work budget');
    this.#sinceYield += bytes;
    if (this.#sinceYield >= YIELD_BYTES) {
      this.#sinceYield = 0;
      await this.#yieldToEventLoop();
    }
  }
}

/** A run of bytes, starting at `from`, in which one copy differs from the majority-vote base (see `compare`). */
interface Part {
  readonly copy: number;
  readonly from: number;
  /** The XOR of the copy and the base. */
  readonly change: Uint8Array;
}

/**
 * Yields the combinations of `copies` whose CRC with `seed` equals `wanted`, most likely first. There must be at least
 * one copy, and all must have the same length.
 */
export async function* combinations(
  copies: readonly Uint8Array[],
  { seed = 0, wanted, budget }: { readonly seed?: number; readonly wanted: number; readonly budget: WorkBudget },
): AsyncGenerator<Uint8Array, undefined, undefined> {
  const { base, parts } = await compare(copies, budget);
  const start = checksum(base, seed);
  if (start === wanted) yield base;
  let previousCount = 0;
  for (const sized of [bitsOf(parts), ...GAPS.map((gap) => mergeParts(parts, gap))]) {
    if (sized.length === 0 || sized.length > RECONSTRUCT_PARTS_MAX || sized.length === previousCount) continue;
    previousCount = sized.length;
    const effects: number[] = [];
    for (const part of sized) {
      await budget.spend(base.length);
      effects.push((checksum(withParts(base, [part]), seed) ^ start) >>> 0);
    }
    for (const chosen of subsets(effects, (start ^ wanted) >>> 0)) {
      await budget.spend(base.length);
      const chosenParts = sized.filter((_, at) => (chosen >> BigInt(at)) & 1n);
      if (chosenParts.length > 0) yield withParts(base, chosenParts);
    }
  }
  return undefined;
}

/** Builds a base by majority vote on each byte, where the first copy wins ties, and lists each copy's differences. */
async function compare(
  copies: readonly Uint8Array[],
  budget: WorkBudget,
): Promise<{ readonly base: Uint8Array; readonly parts: readonly Part[] }> {
  const base = defined(copies[0], 'a copy').slice();
  await budget.spend(base.length);
  const parts: Part[] = [];
  for (let from = 0; from < base.length; from += BLOCK_BYTES) {
    const blocks = copies.map((copy) => copy.subarray(from, from + BLOCK_BYTES));
    const own = base.subarray(from, from + BLOCK_BYTES);
    if (blocks.every((block) => Buffer.compare(block, own) === 0)) continue;
    await budget.spend(BLOCK_BYTES * copies.length);
    for (let at = 0; at < own.length; at++) own[at] = mostCommon(blocks, at);
    for (const [copy, block] of blocks.entries())
      for (const part of differences(block, own)) parts.push({ ...part, copy, from: from + part.from });
  }
  return { base, parts: parts.sort((left, right) => left.copy - right.copy || left.from - right.from) };
}

function mostCommon(copies: readonly Uint8Array[], at: number): number {
  let best = 0;
  let votes = 0;
  for (const copy of copies) {
    const byte = Number(copy[at]);
    let same = 0;
    for (const other of copies) if (other[at] === byte) same++;
    if (same > votes) [best, votes] = [byte, same];
  }
  return best;
}

/** Runs of bytes that differ. */
function differences(copy: Uint8Array, base: Uint8Array): Omit<Part, 'copy'>[] {
  const parts: Omit<Part, 'copy'>[] = [];
  for (let from = 0; from < base.length; from++) {
    if (copy[from] === base[from]) continue;
    let to = from;
    while (to < base.length && copy[to] !== base[to]) to++;
    parts.push({ from, change: copy.slice(from, to).map((byte, at) => byte ^ Number(base[from + at])) });
    from = to;
  }
  return parts;
}

/** Splits the parts into single bits. Returns none if they are too many or too long. */
function bitsOf(parts: readonly Part[]): Part[] {
  if (parts.length > RECONSTRUCT_PARTS_MAX || parts.some(({ change }) => change.length > RECONSTRUCT_PARTS_MAX)) return [];
  const bits: Part[] = [];
  for (const { copy, from, change } of parts) {
    for (const [at, byte] of change.entries()) {
      for (let bit = 1; bit < 256; bit *= 2) if ((byte & bit) !== 0) bits.push({ copy, from: from + at, change: Uint8Array.of(bit) });
    }
  }
  return bits;
}

/** Merges the parts of each copy that are at most `gap` bytes apart. Returns none if too many remain. */
function mergeParts(parts: readonly Part[], gap: number): Part[] {
  const runs: { copy: number; from: number; to: number; parts: Part[] }[] = [];
  for (const part of parts) {
    const last = runs.at(-1);
    const to = part.from + part.change.length;
    if (last !== undefined && last.copy === part.copy && part.from - last.to <= gap) {
      last.to = to;
      last.parts.push(part);
    } else runs.push({ copy: part.copy, from: part.from, to, parts: [part] });
    if (runs.length > RECONSTRUCT_PARTS_MAX) return [];
  }
  return runs.map(({ copy, from, to, parts: own }) => {
    const change = new Uint8Array(to - from);
    for (const part of own) change.set(part.change, part.from - from);
    return { copy, from, change };
  });
}

function withParts(base: Uint8Array, parts: readonly Part[]): Uint8Array {
  const bytes = base.slice();
  for (const { from, change } of parts) for (const [at, byte] of change.entries()) bytes[from + at] = Number(bytes[from + at]) ^ byte;
  return bytes;
}

/** Yields the subsets of `effects` whose XOR is `wanted`, as bit masks. Uses Gaussian elimination over GF(2). */
function* subsets(effects: readonly number[], wanted: number): Generator<bigint, undefined, undefined> {
  const rows: { readonly effect: number; readonly members: bigint }[] = [];
  const nullSpace: bigint[] = [];
  const reduced = (effect: number, members: bigint) => {
    let left = { effect, members };
    for (const row of rows) {
      // The highest bit of a row does not occur in any later row.
      if ((left.effect ^ row.effect) >>> 0 < left.effect)
        left = { effect: (left.effect ^ row.effect) >>> 0, members: left.members ^ row.members };
    }
    return left;
  };
  for (const [at, effect] of effects.entries()) {
    const row = reduced(effect, 1n << BigInt(at));
    if (row.effect === 0) nullSpace.push(row.members);
    else {
      rows.push(row);
      rows.sort((left, right) => right.effect - left.effect);
    }
  }
  const found = reduced(wanted, 0n);
  if (found.effect !== 0) return undefined;
  for (let choice = 0n; choice < 1n << BigInt(nullSpace.length); choice++) {
    let members = found.members;
    for (const [at, set] of nullSpace.entries()) if ((choice >> BigInt(at)) & 1n) members ^= set;
    yield members;
  }
  return undefined;
}
