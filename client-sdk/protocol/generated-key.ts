// Generated idempotency keys: a 7-byte big-endian creation offset, then 9 random bytes. That offset was known to be
// committed when the key was generated. A node rejects a key whose creation offset is beyond the end of its log, or
// older than the generated keys that it remembers.
import { randomFillSync } from 'node:crypto';
import { GENERATED_KEY_BYTES } from './codec-parts.ts';
import { checkUint } from './wire.ts';

const CREATION_OFFSET_BYTES = 7;
const RANDOM_BYTES = GENERATED_KEY_BYTES - CREATION_OFFSET_BYTES;
/** Random bytes are fetched for many keys at once, because a system call costs more than generating a key. */
const POOL_KEYS = 512;

/**
 * Returns the creation offset of a generated key, or `undefined` if its length is wrong or the offset exceeds 2^53 - 1.
 */
export function creationOffsetOf(key: Uint8Array): number | undefined {
  if (key.length !== GENERATED_KEY_BYTES) return undefined;
  let creationOffset = 0;
  for (let at = 0; at < CREATION_OFFSET_BYTES; at++) creationOffset = creationOffset * 256 + (key[at] ?? 0);
  return Number.isSafeInteger(creationOffset) ? creationOffset : undefined;
}

/** Generates keys from a pool of random bytes. Each byte is used once. */
export class KeyGenerator {
  readonly #pool = Buffer.allocUnsafeSlow(POOL_KEYS * RANDOM_BYTES);
  #at = POOL_KEYS * RANDOM_BYTES;

  /** Returns a new key with this creation offset. */
  next(creationOffset: number): Uint8Array {
    const key = Buffer.allocUnsafe(GENERATED_KEY_BYTES);
    this.write(key, 0, creationOffset);
    return key;
  }

  /** Writes a new key with this creation offset at position `start`. */
  write(target: Buffer, start: number, creationOffset: number): void {
    checkUint(creationOffset, 'creation offset');
    if (this.#at === this.#pool.length) {
      randomFillSync(this.#pool);
      this.#at = 0;
    }
    target.writeUIntBE(Math.floor(creationOffset / 256), start, 6);
    target[start + 6] = creationOffset % 256;
    // For so few bytes, a loop is several times faster than `copy`.
    for (let at = start + CREATION_OFFSET_BYTES; at < start + GENERATED_KEY_BYTES; at++) target[at] = this.#pool[this.#at++] ?? 0;
  }
}
