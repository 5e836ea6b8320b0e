// Computes the SHA-256 digests of short inputs four at a time: the keys and contents of transfers, and the small
// entries of a pack. For so few bytes, the call of node:crypto costs more than the hashing.

import { equalBytes } from '#model/bytes.js';
import { assert } from './assert.ts';
import { BLOCK_WORDS, BLOCKS, HASH, INITIAL_HASH, LANES, maybeSha256Lanes, type Sha256Lanes } from './sha256-lanes.ts';

/** Longer inputs would leave the lanes of short ones idle. */
const BLOCKS_MAX = 8;
/** The last block also holds one byte of padding, and the length in eight. */
export const QUEUED_BYTES_MAX = 4 * BLOCK_WORDS * BLOCKS_MAX - 9;

export interface DigestOptions {
  /** Digests are truncated to this size, a multiple of 4. */
  readonly digestBytes: number;
  /** A trusted implementation of SHA-256. */
  readonly reference: (input: Uint8Array) => Uint8Array;
}

export class DigestQueue {
  readonly #lanes: Sha256Lanes;
  /** The position of this queue's blocks in the module's memory. */
  readonly #firstBlock: number;
  readonly #digestWords: number;
  #count = 0;
  /** By lane: the number of blocks, and the destination of the digest. */
  readonly #blocks = new Int32Array(LANES);
  readonly #positions = new Int32Array(LANES);
  readonly #targets: DataView[] = [];

  constructor(lanes: Sha256Lanes, firstBlock: number, digestBytes: number) {
    this.#lanes = lanes;
    this.#firstBlock = firstBlock;
    this.#digestWords = digestBytes / 4;
  }

  /**
   * Copies at most `QUEUED_BYTES_MAX` bytes from `start` up to `end`. Their digest is written at `at`, no later
   * than by the next `flush`.
   */
  add(source: DataView, start: number, end: number, target: DataView, at: number): void {
    const { words } = this.#lanes;
    const length = end - start;
    // A longer input would overwrite the blocks of the next queue.
    assert(length <= QUEUED_BYTES_MAX, 'an input fits into the blocks of its queue');
    const lane = this.#count++;
    const blocks = ((length + 8) >> 6) + 1;
    const first = LANES * this.#firstBlock + lane;
    const wholeWords = length >> 2;
    for (let word = 0; word < wholeWords; word++) words[first + LANES * word] = source.getInt32(start + 4 * word);
    let last = 0x80 << (24 - 8 * (length & 3));
    for (let byte = 4 * wholeWords; byte < length; byte++) last |= source.getUint8(start + byte) << (24 - 8 * (byte & 3));
    words[first + LANES * wholeWords] = last;
    words[first + LANES * (BLOCK_WORDS * blocks - 1)] = 8 * length;
    this.#blocks[lane] = blocks;
    this.#targets[lane] = target;
    this.#positions[lane] = at;
    if (this.#count === LANES) this.flush();
  }

  flush(): void {
    const { words, compress } = this.#lanes;
    for (let block = 0, left = this.#count; left > 0; block++) {
      compress(block === 0 ? INITIAL_HASH : HASH, this.#firstBlock + BLOCK_WORDS * block);
      for (let lane = 0; lane < this.#count; lane++) {
        if (this.#blocks[lane] !== block + 1) continue;
        const [target, at] = [this.#targets[lane] as DataView, this.#positions[lane] as number];
        for (let word = 0; word < this.#digestWords; word++) target.setInt32(at + 4 * word, words[LANES * (HASH + word) + lane] as number);
        left--;
      }
    }
    this.#count = 0;
  }
}

/** Creates queues in the memory of one WebAssembly instance, which reserves 8 GiB of address space. */
export class DigestQueueFactory {
  readonly #lanes = maybeSha256Lanes();
  #firstFreeBlock = BLOCKS;

  /**
   * Returns `undefined` if this process cannot run the instance, or if it disagrees with the reference, as it would on
   * a big-endian machine. Queues are never freed, and the memory is limited, so create each one once.
   */
  maybeCreate(options: DigestOptions): DigestQueue | undefined {
    if (this.#lanes === undefined) return undefined;
    const queue = new DigestQueue(this.#lanes, this.#firstFreeBlock, options.digestBytes);
    this.#firstFreeBlock += BLOCKS_MAX * BLOCK_WORDS;
    assert(LANES * this.#firstFreeBlock <= this.#lanes.words.length, 'the instance has memory for another queue');
    return isCorrect(queue, options) ? queue : undefined;
  }
}

function isCorrect(queue: DigestQueue, { digestBytes, reference }: DigestOptions): boolean {
  const input = Uint8Array.from({ length: QUEUED_BYTES_MAX }, (_, at) => at);
  const samples = [1, 55, 56, QUEUED_BYTES_MAX].map((length) => ({ length, digest: new Uint8Array(digestBytes) }));
  for (const { length, digest } of samples) queue.add(new DataView(input.buffer), 0, length, new DataView(digest.buffer), 0);
  queue.flush();
  return samples.every(({ length, digest }) => equalBytes(digest, reference(input.subarray(0, length)).subarray(0, digestBytes)));
}

let shared: DigestQueueFactory | undefined;

/** Created on first use, because assembling the hash function takes several milliseconds. */
export function sharedDigestQueueFactory(): DigestQueueFactory {
  shared ??= new DigestQueueFactory();
  return shared;
}
