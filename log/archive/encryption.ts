// Encrypts and decrypts one object with AES-256-GCM, in blocks. The construction is STREAM (Hoang, Reyhanitabar,
// Rogaway and Vizár, 2015), with a key for each object. No I/O. See FORMAT.md ("Encryption").

import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { checksum, equalBytes, setUint64, viewOf } from '../format/bytes.ts';
import { objectDamaged, objectTooNew } from './archive-errors.ts';
import { ByteReader, type ByteSource } from './byte-reader.ts';

export const CIPHER = 'aes-256-gcm';
export const KEY_BYTES = 32;
export const SALT_BYTES = 32;
const MAGIC = Buffer.from('LLCRYPTO');
const VERSION = 1;
const SALT_AT = 16;
const HEADER_BYTES = SALT_AT + SALT_BYTES;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** The first block is small, because a search reads it from many objects. It holds the head of a chunk. */
const FIRST_BLOCK_BYTES = 8 * 1024;
/** Large enough that the cost of setting up a cipher is negligible. */
const BLOCK_BYTES = 256 * 1024;
/** The prefix of an object that is needed to decrypt its first block. */
export const ENCRYPTED_HEAD_BYTES = HEADER_BYTES + FIRST_BLOCK_BYTES + TAG_BYTES;

/** The key of the archive, and what the ciphertext is bound to. `url` is used only in errors. */
export interface EncryptedObject {
  readonly key: Uint8Array;
  readonly cluster: string;
  readonly name: string;
  readonly url: string;
}

/** Derives a key for one purpose with HKDF-SHA-256. */
export function deriveKey(key: Uint8Array, { salt, purpose }: { readonly salt: Uint8Array; readonly purpose: string }): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', key, salt, `ledgerline archive ${purpose}`, KEY_BYTES));
}

/** The size of the object that holds this much plaintext. */
export function encryptedBytes(plainBytes: number): number {
  const blocks = plainBytes < FIRST_BLOCK_BYTES ? 1 : 2 + Math.floor((plainBytes - FIRST_BLOCK_BYTES) / BLOCK_BYTES);
  return HEADER_BYTES + plainBytes + blocks * TAG_BYTES;
}

/** Every call uses a new salt, so a repeated upload never reuses a nonce, even if its plaintext differs. */
export async function* encrypt(source: ByteSource, object: EncryptedObject): AsyncGenerator<Uint8Array, void, undefined> {
  const header = new Uint8Array(HEADER_BYTES);
  header.set(MAGIC);
  viewOf(header).setUint32(12, VERSION, true);
  header.set(randomBytes(SALT_BYTES), SALT_AT);
  viewOf(header).setUint32(8, checksum(header.subarray(12)), true);
  const key = deriveKey(object.key, { salt: header.subarray(SALT_AT), purpose: 'object' });
  const reader = new ByteReader(source);
  try {
    yield header;
    for (let number = 0, isFinal = false; !isFinal; number++) {
      const plain = await reader.take(blockBytes(number));
      isFinal = plain.length < blockBytes(number);
      const { nonce, associated } = blockParameters(object, { number, isFinal });
      const cipher = createCipheriv(CIPHER, key, nonce).setAAD(associated);
      if (plain.length > 0) yield cipher.update(plain);
      cipher.final();
      yield cipher.getAuthTag();
    }
  } finally {
    await reader.close();
  }
}

/** Yields the plaintext of each block after authenticating it. Throws `DAMAGED`, `VERSION`. */
export async function* decrypt(source: ByteSource, object: EncryptedObject): AsyncGenerator<Uint8Array, void, undefined> {
  const reader = new ByteReader(source);
  try {
    const key = deriveKey(object.key, { salt: saltOf(await reader.take(HEADER_BYTES), object.url), purpose: 'object' });
    for (let number = 0, isFinal = false; !isFinal; number++) {
      const block = await reader.take(blockBytes(number) + TAG_BYTES);
      if (block.length < TAG_BYTES) throw objectDamaged(object.url, 'it is truncated');
      isFinal = block.length < blockBytes(number) + TAG_BYTES;
      const { nonce, associated } = blockParameters(object, { number, isFinal });
      const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
      const plain = decipher.setAAD(associated).setAuthTag(block.subarray(-TAG_BYTES)).update(block.subarray(0, -TAG_BYTES));
      try {
        decipher.final();
      } catch (error) {
        throw objectDamaged(object.url, `block ${number} fails authentication, so the object was altered, truncated or moved`, error);
      }
      yield plain;
    }
  } finally {
    await reader.close();
  }
}

function saltOf(header: Uint8Array, url: string): Uint8Array {
  if (header.length < HEADER_BYTES) throw objectDamaged(url, 'it is truncated');
  if (!equalBytes(header.subarray(0, MAGIC.length), MAGIC)) throw objectDamaged(url, 'it does not begin with an encryption header');
  const view = viewOf(header);
  if (view.getUint32(8, true) !== checksum(header.subarray(12)))
    throw objectDamaged(url, 'its encryption header does not match its checksum');
  const version = view.getUint32(12, true);
  if (version !== VERSION) throw objectTooNew(url, `its encryption has format ${version}, this version supports ${VERSION}`);
  return header.subarray(SALT_AT);
}

function blockBytes(number: number): number {
  return number === 0 ? FIRST_BLOCK_BYTES : BLOCK_BYTES;
}

function blockParameters(
  { cluster, name }: EncryptedObject,
  block: { readonly number: number; readonly isFinal: boolean },
): { readonly nonce: Uint8Array; readonly associated: Uint8Array } {
  const nonce = new Uint8Array(NONCE_BYTES);
  setUint64(viewOf(nonce), 0, block.number);
  nonce[NONCE_BYTES - 1] = block.isFinal ? 1 : 0;
  return { nonce, associated: Buffer.concat([nonce, Buffer.from(`${cluster}/${name}`, 'utf8')]) };
}
