// An object store in a bucket of S3 or a compatible service. It writes only after it has verified that the service
// enforces conditional writes, because one that ignores them would let a node overwrite history.
import type { Readable } from 'node:stream';
import { GetObjectCommand } from '@aws-sdk/client-s3';
import {
  AccessDeniedError,
  ColdObjectError,
  type Listing,
  type ObjectStore,
  StoreError,
  type StoreOptions,
  type StoreSettings,
  type StreamedContent,
} from './object-store.ts';
import { checkName, listingOf } from './objects.ts';
import { S3Connection } from './s3-connection.ts';
import { COLD_OBJECT, NEEDS_CONDITIONAL_WRITES, nextStepOf, S3Error } from './s3-failures.ts';
import { listKeysCommand } from './s3-listing.ts';
import { type Encryption, resolveSettings, type S3Settings } from './s3-settings.ts';
import { PART_BYTES, partsOf, putObject, putParts, replaceObject, required, type Upload } from './s3-uploads.ts';

const PROBE_NAME = '.conditional-write-probe';
const PROBE_TEXT = 'Ledgerline uses this object to verify that the store enforces conditional writes.\n';
/** Objects are read in buffered ranges, so a slow or abandoned reader holds no connection. */
const RANGE_BYTES = 16 << 20;
/** The most that S3 returns in one page. */
const PAGE_KEYS_MAX = 1000;
const MULTIPART_STARTS_MAX = 3;

interface Location {
  readonly url: string;
  readonly bucket: string;
  readonly prefix: string;
}

interface Range {
  readonly pieces: Uint8Array[];
  /** The position after the last piece. */
  readonly end: number;
  readonly objectBytes: number;
  readonly etag: string | undefined;
}

export class S3Store implements ObjectStore {
  readonly url: string;
  readonly #location: Location;
  readonly #connection: S3Connection;
  readonly #encryption: Encryption;
  readonly #isReadOnly: boolean;
  readonly #probes = new Map<'single' | 'multipart', Promise<void>>();

  private constructor(location: Location, settings: S3Settings, options: StoreOptions) {
    this.url = location.url;
    this.#location = location;
    this.#connection = new S3Connection(settings, options.retry);
    this.#encryption = settings.encryption;
    this.#isReadOnly = options.isReadOnly;
  }

  static async open(location: Location, settings: StoreSettings, options: StoreOptions): Promise<S3Store> {
    return new S3Store(location, await resolveSettings({ ...settings, url: location.url }, options.env), options);
  }

  async create(name: string, content: Uint8Array | StreamedContent): Promise<'created' | 'exists'> {
    checkName(name);
    const upload = this.#uploadOf(name);
    if (this.#isReadOnly) throw new StoreError(`cannot ${upload.action}: the archive is open read-only`);
    await this.#probe('single');
    // Bytes that are already in memory gain nothing from parts, unless a retry would have to resend very many.
    if (content instanceof Uint8Array && content.length <= 4 * PART_BYTES) return putObject(upload, content);
    const streamed = content instanceof Uint8Array ? streamOf(content) : content;
    if (streamed.bytes <= PART_BYTES) for await (const whole of partsOf(upload.action, streamed)) return putObject(upload, whole);
    await this.#probe('multipart');
    for (let starts = 1; ; starts += 1) {
      // This saves the transfer, and detects an earlier completion whose response was lost.
      if (await this.#exists(name)) return 'exists';
      try {
        return await putParts(upload, partsOf(upload.action, streamed));
      } catch (error) {
        // S3 requires a new upload after a conflict.
        const isVoid = error instanceof S3Error && (error.status === 409 || error.code === 'NoSuchUpload');
        if (!isVoid || starts === MULTIPART_STARTS_MAX) throw error;
      }
    }
  }

  async replace(name: string, content: Uint8Array): Promise<void> {
    checkName(name);
    const upload = { ...this.#uploadOf(name), action: `replace ${this.url}/${name}` };
    if (this.#isReadOnly) throw new StoreError(`cannot ${upload.action}: the archive is open read-only`);
    await replaceObject(upload, content);
  }

  async get(name: string, bytesMax: number, position = 0): Promise<Uint8Array | undefined> {
    // A range cannot be empty.
    const limit = position + Math.max(1, bytesMax);
    const first = await this.#readRange(name, { from: position, limit });
    if (first === undefined) return undefined;
    const bytes = new Uint8Array(Math.min(bytesMax, first.objectBytes - position));
    if (bytes.length === 0) return bytes;
    let filled = 0;
    for await (const piece of this.#pieces(name, first, limit)) {
      bytes.set(piece, filled);
      filled += piece.length;
    }
    return bytes;
  }

  async stream(name: string): Promise<AsyncIterable<Uint8Array> | undefined> {
    const limit = Number.POSITIVE_INFINITY;
    const first = await this.#readRange(name, { from: 0, limit });
    return first === undefined ? undefined : this.#pieces(name, first, limit);
  }

  async list(directory: string, pageKeysMax = PAGE_KEYS_MAX): Promise<Listing> {
    if (directory !== '') checkName(directory);
    const action = `list ${this.url}/${directory}`;
    const Prefix = `${this.#location.prefix}${directory === '' ? '' : `${directory}/`}`;
    const objects: string[] = [];
    const directories: string[] = [];
    const cold = new Set<string>();
    const tokens = new Set<string>();
    for (let token: string | undefined; ; ) {
      const input = { Bucket: this.#location.bucket, Prefix, Delimiter: '/', MaxKeys: pageKeysMax, ContinuationToken: token };
      const page = await this.#connection.request({ action, ...attemptsFor(directory) }, async ({ client, options }) => {
        const response = await client.send(listKeysCommand(input), options);
        if (required(response.IsTruncated, 'IsTruncated')) required(response.NextContinuationToken, 'NextContinuationToken');
        return response;
      });
      for (const { Key = '', StorageClass } of page.Contents ?? []) {
        objects.push(Key.slice(Prefix.length));
        if (StorageClass === 'GLACIER' || StorageClass === 'DEEP_ARCHIVE') cold.add(Key.slice(Prefix.length));
      }
      for (const common of page.CommonPrefixes ?? []) directories.push((common.Prefix ?? '').slice(Prefix.length, -1));
      // A short or empty page is not necessarily the last.
      if (!page.IsTruncated) return { ...listingOf({ objects, directories }), ...(cold.size > 0 && { cold }) };
      token = page.NextContinuationToken ?? '';
      if (tokens.has(token))
        throw new StoreError(`cannot ${action}: the store repeats a page`, { next: 'Check that it supports ListObjectsV2' });
      tokens.add(token);
    }
  }

  checkWritable(): Promise<void> {
    return this.#probe('single');
  }

  /** Runs the probes that precede the first uploads. It writes only the probe object. */
  async checkWrites(): Promise<void> {
    try {
      await this.#probe('single');
      await this.#probe('multipart');
    } catch (error) {
      throw error instanceof S3Error && error.status === 403 ? new AccessDeniedError(error.what, { next: error.next }) : error;
    }
  }

  close(): void {
    this.#connection.close();
  }

  async #exists(name: string): Promise<boolean> {
    try {
      return (await this.get(name, 0)) !== undefined;
    } catch (error) {
      if (error instanceof ColdObjectError) return true;
      throw error;
    }
  }

  #uploadOf(name: string): Upload {
    const object = { Bucket: this.#location.bucket, Key: this.#location.prefix + name };
    return { connection: this.#connection, action: `create ${this.url}/${name}`, object, encryption: this.#encryption };
  }

  /** Requires the store to refuse a write to an existing object. Only a success is remembered. */
  #probe(kind: 'single' | 'multipart'): Promise<void> {
    const run = async (): Promise<void> => {
      const upload = { ...this.#uploadOf(PROBE_NAME), action: `write to ${this.url}` };
      const bytes = new TextEncoder().encode(PROBE_TEXT);
      if ((await putObject(upload, bytes)) === 'exists' && kind === 'single') return;
      if ((await (kind === 'single' ? putObject(upload, bytes) : putParts(upload, [bytes]))) === 'exists') return;
      const problem = `the store ignores conditional writes${kind === 'single' ? '' : ' in multipart uploads'}`;
      throw new StoreError(`cannot ${upload.action}: ${problem}, so archived history could be overwritten`, {
        next: NEEDS_CONDITIONAL_WRITES,
      });
    };
    const probe =
      this.#probes.get(kind) ??
      run().catch((error: unknown) => {
        this.#probes.delete(kind);
        throw error;
      });
    this.#probes.set(kind, probe);
    return probe;
  }

  async *#pieces(name: string, first: Range, limit: number): AsyncGenerator<Uint8Array> {
    const end = Math.min(limit, first.objectBytes);
    for (let range: Range | undefined = first; range !== undefined; ) {
      yield* range.pieces.splice(0);
      if (range.end >= end) return;
      range = await this.#readRange(name, { from: range.end, limit: end, etag: first.etag });
    }
    throw new StoreError(`cannot read ${this.url}/${name}: it was deleted during the read`, { next: "Check the bucket's lifecycle rules" });
  }

  /** Reads at least one byte, unless the object is empty. If the connection breaks, it returns what has arrived. */
  async #readRange(name: string, wanted: { from: number; limit: number; etag?: string | undefined }): Promise<Range | undefined> {
    checkName(name);
    const { from, etag } = wanted;
    const limit = Math.min(wanted.limit, from + RANGE_BYTES);
    const input = { ...this.#uploadOf(name).object, Range: `bytes=${from}-${limit - 1}`, IfMatch: etag };
    const request = { action: `read ${this.url}/${name}`, ...attemptsFor(name) };
    let received: Range | undefined;
    try {
      return await this.#connection.request(request, async ({ client, options, progress }) => {
        if (received !== undefined) return received;
        const response = await client.send(new GetObjectCommand(input), options);
        const [, start = 0, total = response.ContentLength] = /^bytes (\d+)-\d+\/(\d+)$/.exec(response.ContentRange ?? '') ?? [];
        const objectBytes = Number(required(Number(start) === from ? total : undefined, 'matching Content-Range'));
        const pieces: Uint8Array[] = [];
        let end = from;
        for await (const piece of response.Body as Readable as AsyncIterable<Uint8Array>) {
          options.abortSignal.throwIfAborted();
          progress();
          pieces.push(piece.subarray(0, limit - end));
          // A store that ignores the range sends the whole object.
          const isTooLong = end + piece.length > limit;
          end = Math.min(limit, end + piece.length);
          received = { pieces, end, objectBytes, etag: response.ETag };
          if (isTooLong) break;
        }
        return required(objectBytes === 0 ? { pieces, end, objectBytes, etag } : received, 'body');
      });
    } catch (error) {
      if (!(error instanceof S3Error)) throw error;
      // Any other 404 is a missing bucket or a wrong endpoint. Without s3:ListBucket, a missing object yields 403.
      if (error.code === 'NoSuchKey') return undefined;
      if (error.code === COLD_OBJECT)
        throw new ColdObjectError(`cannot read ${this.url}/${name}: it is in cold storage (${error.status} ${error.code})`, {
          next: nextStepOf(error),
        });
      // The object ends at or before `from`. In a resumed read, that means that it has changed.
      if (error.status === 416 && etag === undefined) return { pieces: [], end: from, objectBytes: from, etag };
      throw error;
    }
  }
}

/** A reader of packs or stored balances can use the chunks instead, so it does not wait for an outage to end. */
function attemptsFor(name: string): { readonly attemptsMax?: number } {
  return /^partition-\d+\/(packs|balances)\b/.test(name) ? { attemptsMax: 2 } : {};
}

function streamOf(bytes: Uint8Array): StreamedContent {
  return {
    bytes: bytes.length,
    async *open() {
      yield bytes;
    },
  };
}
