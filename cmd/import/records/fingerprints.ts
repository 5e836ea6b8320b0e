// Finds duplicate keys in a file of any size, in bounded memory. The fingerprint of each row is hash-partitioned into
// buckets, which spill to a temporary file and are then compared one at a time. All rows with the same key are in the
// same bucket, in file order.
import { hash } from 'node:crypto';
import { readSync, writeSync } from 'node:fs';
import { writeLatin1 } from '#protocol';
import { type OpenFile, openUnnamed } from '../formats/import-source.ts';

export interface Fingerprint {
  /** Identifies the row's idempotency key. */
  readonly key: string;
  /** Identifies the row's content, ignoring padding (white space around values). */
  readonly content: string;
  /** Identifies the content including its padding. Defaults to `content`. */
  readonly exact?: string | undefined;
  readonly line: number;
  /** Position among the records of the line. */
  readonly nth: number;
  /** True if rows with the same key and content are the same payment. */
  readonly mayRepeat: boolean;
}

/** Each bucket buffers 22.5 KiB. A file of 100 million rows has about 200,000 rows per bucket. */
const BUCKETS = 512;
const KEY_BYTES = 16;
const CONTENT_BYTES = 9;
const LINE_BYTES = 6;
const NTH_BYTES = 4;
const EXACT_AT = KEY_BYTES + CONTENT_BYTES + LINE_BYTES + NTH_BYTES;
const BYTES = EXACT_AT + CONTENT_BYTES + 1;
const BUCKET_BYTES = 512 * BYTES;

interface Bucket {
  readonly newest: Buffer;
  length: number;
  /** The file positions of the bucket's spilled buffers. */
  readonly spilled: number[];
}

export class Fingerprints {
  readonly #file: OpenFile = openUnnamed();
  readonly #buckets = new Map<number, Bucket>();
  #fileBytes = 0;

  add({ key, content, exact = content, line, nth, mayRepeat }: Fingerprint): void {
    const digest = digestOf(key);
    const number = (digest.charCodeAt(0) * 256 + digest.charCodeAt(1)) % BUCKETS;
    let bucket = this.#buckets.get(number);
    if (bucket === undefined) {
      bucket = { newest: Buffer.alloc(BUCKET_BYTES), length: 0, spilled: [] };
      this.#buckets.set(number, bucket);
    }
    if (bucket.length === BUCKET_BYTES) {
      writeSync(this.#file.fd, bucket.newest, 0, BUCKET_BYTES, this.#fileBytes);
      bucket.spilled.push(this.#fileBytes);
      this.#fileBytes += BUCKET_BYTES;
      bucket.length = 0;
    }
    const contentDigest = digestOf(content);
    writeLatin1(bucket.newest, bucket.length, digest.slice(0, KEY_BYTES));
    writeLatin1(bucket.newest, bucket.length + KEY_BYTES, contentDigest.slice(0, CONTENT_BYTES));
    writeLatin1(bucket.newest, bucket.length + EXACT_AT, (exact === content ? contentDigest : digestOf(exact)).slice(0, CONTENT_BYTES));
    bucket.newest.writeUIntBE(line, bucket.length + KEY_BYTES + CONTENT_BYTES, LINE_BYTES);
    bucket.newest.writeUIntBE(nth, bucket.length + KEY_BYTES + CONTENT_BYTES + LINE_BYTES, NTH_BYTES);
    bucket.newest.writeUInt8(mayRepeat ? 1 : 0, bucket.length + BYTES - 1);
    bucket.length += BYTES;
  }

  /** Yields the rows of each bucket, with digests in place of keys and contents. */
  *buckets(): Generator<Fingerprint[]> {
    for (const { newest, length, spilled } of this.#buckets.values()) {
      const rows: Fingerprint[] = [];
      const block = Buffer.alloc(BUCKET_BYTES);
      for (const position of spilled) {
        readSync(this.#file.fd, block, 0, BUCKET_BYTES, position);
        rows.push(...fingerprintsOf(block));
      }
      rows.push(...fingerprintsOf(newest.subarray(0, length)));
      yield rows;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
  }
}

/** One character for each byte. Allocating a Buffer would take longer than hashing. */
function digestOf(text: string): string {
  return hash('sha256', text, 'binary');
}

function fingerprintsOf(block: Buffer): Fingerprint[] {
  const text = block.toString('latin1');
  return Array.from({ length: block.length / BYTES }, (_, at) => {
    const start = at * BYTES;
    const end = start + KEY_BYTES + CONTENT_BYTES;
    return {
      key: text.slice(start, start + KEY_BYTES),
      content: text.slice(start + KEY_BYTES, end),
      exact: text.slice(start + EXACT_AT, start + EXACT_AT + CONTENT_BYTES),
      line: block.readUIntBE(end, LINE_BYTES),
      nth: block.readUIntBE(end + LINE_BYTES, NTH_BYTES),
      mayRepeat: block.readUInt8(start + BYTES - 1) === 1,
    };
  });
}
