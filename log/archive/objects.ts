// Reads and writes the plaintext of an archive's objects, whether or not the archive is encrypted. It converts the
// errors of the store to `ArchiveError`, and does not interpret the plaintext.

import { setImmediate } from 'node:timers/promises';
import { asArchiveError, fromStore, objectDamaged } from './archive-errors.ts';
import { decrypt, ENCRYPTED_HEAD_BYTES, type EncryptedObject, encrypt, encryptedBytes } from './encryption.ts';
import type { Listing, ObjectStore, StreamedContent } from './stores/object-store.ts';

/** Encoding and decoding yield to the event loop after this many bytes, which is about a millisecond of work. */
export const STEP_BYTES = 512 * 1024;

export class ArchiveObjects {
  readonly cluster: string;
  readonly #store: ObjectStore;
  readonly #key: Uint8Array | undefined;

  constructor(store: ObjectStore, { cluster, key }: { readonly cluster: string; readonly key: Uint8Array | undefined }) {
    this.#store = store;
    this.cluster = cluster;
    this.#key = key;
  }

  urlOf(name: string): string {
    return urlIn(this.#store, name);
  }

  list(directory: string): Promise<Listing> {
    return fromStore(this.#store.list(directory));
  }

  /** Creates an object unless it exists. `bytes` is its stored size. */
  async create(name: string, plain: Uint8Array | StreamedContent): Promise<{ readonly isCreated: boolean; readonly bytes: number }> {
    const object = this.#encrypted(name);
    let content = plain;
    if (plain instanceof Uint8Array) content = await this.#storedBytes(name, plain);
    else if (object !== undefined) content = { bytes: encryptedBytes(plain.bytes), open: () => encrypt(plain.open(), object) };
    const isCreated = (await fromStore(this.#store.create(name, content))) === 'created';
    return { isCreated, bytes: content instanceof Uint8Array ? content.length : content.bytes };
  }

  /** Overwrites an object. Returns its stored size. */
  async replace(name: string, plain: Uint8Array): Promise<number> {
    const content = await this.#storedBytes(name, plain);
    await fromStore(this.#store.replace(name, content));
    return content.length;
  }

  /** Reads the first `bytes` bytes, at most 8 KiB, with one request. A shorter object is returned whole. */
  async head(name: string, bytes: number): Promise<Uint8Array | undefined> {
    const object = this.#encrypted(name);
    const stored = await fromStore(this.#store.get(name, object === undefined ? bytes : ENCRYPTED_HEAD_BYTES));
    if (stored === undefined) return undefined;
    if (object === undefined) return withoutBuffer(stored);
    const blocks = decrypt([stored], object);
    const first = await blocks.next();
    await blocks.return();
    return withoutBuffer(first.value ?? new Uint8Array(0)).subarray(0, bytes);
  }

  /** Reads a whole object with at most `bytesMax` bytes of plaintext. `bytes` is its stored size. */
  async get(name: string, bytesMax: number): Promise<{ readonly plain: Uint8Array; readonly bytes: number } | undefined> {
    const object = this.#encrypted(name);
    const storedMax = object === undefined ? bytesMax : encryptedBytes(bytesMax);
    const stored = await fromStore(this.#store.get(name, storedMax + 1));
    if (stored === undefined) return undefined;
    if (stored.length > storedMax) throw objectDamaged(this.urlOf(name), `it is larger than ${storedMax} bytes`);
    const plain = object === undefined ? withoutBuffer(stored) : await collect(decrypt([stored], object), stored.length);
    return { plain, bytes: stored.length };
  }

  /** Like `create`, for an object whose parts are encrypted separately, so that each can be read alone. */
  async createParts(name: string, parts: readonly Uint8Array[]): Promise<{ readonly isCreated: boolean; readonly bytes: number }> {
    const stored: Uint8Array[] = [];
    for (const [part, plain] of parts.entries()) stored.push(await this.#storedBytes(name, plain, part));
    const content = Buffer.concat(stored);
    return { isCreated: (await fromStore(this.#store.create(name, content))) === 'created', bytes: content.length };
  }

  /** See `DerivedObjects.part`. */
  async getPart(name: string, sizes: readonly number[], count = 1): Promise<Uint8Array | undefined> {
    const startOf = (part: number): number =>
      sizes.slice(0, part).reduce((sum, size) => sum + (this.#key === undefined ? size : encryptedBytes(size)), 0);
    const first = sizes.length - count;
    const position = startOf(first);
    const bytes = startOf(sizes.length) - position;
    const stored = await fromStore(this.#store.get(name, bytes, position));
    if (stored === undefined) return undefined;
    if (stored.length < bytes) throw objectDamaged(this.urlOf(name), 'it is truncated');
    if (this.#key === undefined) return withoutBuffer(stored);
    const parts = Array.from({ length: count }, (_, at) => first + at).map((part) =>
      decrypt([stored.subarray(startOf(part) - position, startOf(part + 1) - position)], this.#encrypted(name, part) as EncryptedObject),
    );
    return await collect(concatenated(parts), bytes);
  }

  /** Streams an object that must exist. */
  async *stream(name: string): AsyncGenerator<Uint8Array, void, undefined> {
    const object = this.#encrypted(name);
    try {
      const stored = await this.#store.stream(name);
      if (stored === undefined) throw objectDamaged(this.urlOf(name), 'it is missing');
      yield* object === undefined ? stored : decrypt(stored, object);
    } catch (error) {
      throw asArchiveError(error);
    }
  }

  async #storedBytes(name: string, plain: Uint8Array, part?: number): Promise<Uint8Array> {
    const object = this.#encrypted(name, part);
    return object === undefined ? plain : await collect(encrypt([plain], object), encryptedBytes(plain.length));
  }

  #encrypted(name: string, part?: number): EncryptedObject | undefined {
    return (
      this.#key && { key: this.#key, cluster: this.cluster, name: part === undefined ? name : `${name}#${part}`, url: this.urlOf(name) }
    );
  }
}

/** The URL of an object, for messages. */
export function urlIn({ url }: { readonly url: string }, name: string): string {
  return url.endsWith('/') ? url + name : `${url}/${name}`;
}

/** The decoders copy digests with `slice`, which for a `Buffer` would keep the whole object in memory instead. */
function withoutBuffer(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}

async function* concatenated(streams: readonly AsyncIterable<Uint8Array>[]): AsyncGenerator<Uint8Array, void, undefined> {
  for (const stream of streams) yield* stream;
}

async function collect(pieces: AsyncIterable<Uint8Array>, bytesMax: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(bytesMax);
  let at = 0;
  let yieldedAt = 0;
  for await (const piece of pieces) {
    bytes.set(piece, at);
    at += piece.length;
    if (at - yieldedAt < STEP_BYTES) continue;
    yieldedAt = at;
    await setImmediate();
  }
  return bytes.subarray(0, at);
}
