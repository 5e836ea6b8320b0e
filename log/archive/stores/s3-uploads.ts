// Creates S3 objects with conditional writes: in one request, or as a multipart upload that buffers one part at a time.
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { setImmediate as nextIteration } from 'node:timers/promises';
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  HeadObjectCommand,
  PutObjectCommand,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import { StoreError, type StreamedContent } from './object-store.ts';
import { piecesOf } from './objects.ts';
import type { Attempt, S3Connection } from './s3-connection.ts';
import { S3Error } from './s3-failures.ts';
import type { Encryption } from './s3-settings.ts';

/** Larger objects are uploaded in parts. S3 requires 5 MiB to 5 GiB in every part except the last. */
export const PART_BYTES = 8 << 20;
const PARTS_MAX = 10_000;
/** A part of such an object takes 525 MiB of memory. */
const OBJECT_BYTES_MAX = 5 * 2 ** 40;
/** The unit in which an upload reports progress. */
const SEND_BYTES = 128 << 10;
/** Hashing this much blocks the event loop for about a millisecond. */
const HASH_BYTES = 512 << 10;
/** Assembling the parts can take minutes. */
const COMPLETE_MS = 120_000;

export interface Upload {
  readonly connection: S3Connection;
  readonly action: string;
  readonly object: { readonly Bucket: string; readonly Key: string };
  readonly encryption: Encryption;
}

/** The part size that keeps an object within the limits of S3. */
export function partBytesOf(objectBytes: number): number {
  if (objectBytes > OBJECT_BYTES_MAX)
    throw new StoreError(`an object of ${objectBytes} bytes exceeds the limit of 5 TiB`, { next: 'Use more partitions' });
  return Math.max(PART_BYTES, Math.ceil(objectBytes / PARTS_MAX));
}

/** Yields at least one part. The last is yielded only after the content has ended without an error. */
export async function* partsOf(action: string, content: StreamedContent): AsyncGenerator<Uint8Array> {
  const partBytes = partBytesOf(content.bytes);
  let remaining = content.bytes;
  let part = new Uint8Array(Math.min(partBytes, remaining));
  let filled = 0;
  for await (let piece of piecesOf(content, (problem) => new StoreError(`cannot ${action}: ${problem}`))) {
    while (piece.length > 0) {
      if (filled === part.length) {
        yield part;
        remaining -= part.length;
        part = new Uint8Array(Math.min(partBytes, remaining));
        filled = 0;
      }
      const taken = piece.subarray(0, part.length - filled);
      part.set(taken, filled);
      filled += taken.length;
      piece = piece.subarray(taken.length);
    }
  }
  yield part;
}

/**
 * Sends bytes with Content-MD5, which every store accepts and Object Lock requires. The body is a stream, so the SDK
 * does not hash it again; the signature covers it through the MD5 header.
 */
async function sendBytes<T>(
  { connection, action }: Upload,
  bytes: Uint8Array,
  send: (attempt: Attempt, body: { Body: Readable; ContentLength: number; ContentMD5: string }) => Promise<T>,
): Promise<T> {
  const hash = createHash('md5');
  for (let at = 0; at < bytes.length; at += HASH_BYTES) {
    if (at > 0) await nextIteration();
    hash.update(bytes.subarray(at, at + HASH_BYTES));
  }
  const headers = { ContentLength: bytes.length, ContentMD5: hash.digest('base64') };
  function* slices(attempt: Attempt): Generator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += SEND_BYTES) {
      attempt.progress();
      yield bytes.subarray(at, at + SEND_BYTES);
    }
  }
  return connection.request({ action, bodyBytes: bytes.length }, (attempt) =>
    send(attempt, { ...headers, Body: Readable.from(slices(attempt), { objectMode: false }) }),
  );
}

/** Only 412 proves that the object exists. After a 409, the concurrent write may still fail. */
function existsIfRefused(error: unknown): 'exists' {
  if (error instanceof S3Error && error.status === 412) return 'exists';
  throw error;
}

export function putObject(upload: Upload, bytes: Uint8Array): Promise<'created' | 'exists'> {
  return put(upload, bytes, { IfNoneMatch: '*' }).then(() => 'created' as const, existsIfRefused);
}

/** Uses `If-Match`, because a bucket policy may refuse unconditional writes. */
export async function replaceObject(upload: Upload, bytes: Uint8Array): Promise<void> {
  let etag: string | undefined;
  try {
    etag = await etagOf(upload);
    await put(upload, bytes, { IfMatch: etag });
  } catch (error) {
    const status = error instanceof S3Error ? error.status : undefined;
    if (status === 404) await putObject(upload, bytes);
    // A store need implement only If-None-Match, so it may refuse even an ETag that matches.
    else if (status === 501 || (status === 412 && (await etagOf(upload)) === etag)) await put(upload, bytes, {});
    // After any other 412, another node has replaced the object, or an attempt whose response was lost.
    else if (status !== 412) throw error;
  }
}

function etagOf({ connection, action, object }: Upload): Promise<string> {
  return connection.request({ action }, async ({ client, options }) =>
    required((await client.send(new HeadObjectCommand(object), options)).ETag, 'ETag'),
  );
}

function put(upload: Upload, bytes: Uint8Array, condition: { readonly IfNoneMatch?: '*'; readonly IfMatch?: string }): Promise<void> {
  return sendBytes(upload, bytes, async ({ client, options }, body) => {
    const { ETag } = await client.send(new PutObjectCommand({ ...upload.object, ...upload.encryption, ...body, ...condition }), options);
    required(ETag, 'ETag');
  });
}

/** Aborts the upload unless it creates the object. An error of `parts` is passed through. */
export async function putParts(upload: Upload, parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<'created' | 'exists'> {
  const { connection, action, object } = upload;
  const UploadId = await connection.request({ action }, async ({ client, options }) =>
    required((await client.send(new CreateMultipartUploadCommand({ ...object, ...upload.encryption }), options)).UploadId, 'UploadId'),
  );
  let outcome: 'created' | 'exists' | undefined;
  try {
    const Parts: CompletedPart[] = [];
    for await (const part of parts) {
      const PartNumber = Parts.length + 1;
      const ETag = await sendBytes(upload, part, async ({ client, options }, body) =>
        required((await client.send(new UploadPartCommand({ ...object, ...body, UploadId, PartNumber }), options)).ETag, 'ETag'),
      );
      Parts.push({ PartNumber, ETag });
    }
    const input = { ...object, UploadId, MultipartUpload: { Parts }, IfNoneMatch: '*' };
    outcome = await connection
      .request({ action, extraMs: COMPLETE_MS, isConflictFinal: true }, async ({ client, options }) => {
        required((await client.send(new CompleteMultipartUploadCommand(input), options)).ETag, 'ETag');
        return 'created' as const;
      })
      .catch(existsIfRefused);
    return outcome;
  } finally {
    // If this fails too, the bucket's lifecycle rule removes the parts.
    if (outcome !== 'created')
      await connection
        .request({ action, attemptsMax: 2 }, ({ client, options }) =>
          client.send(new AbortMultipartUploadCommand({ ...object, UploadId }), options),
        )
        .catch(() => undefined);
  }
}

/** A proxy or another service may respond with 200 without having done anything. */
export function required<T>(value: T | undefined, field: string): T {
  if (value === undefined) throw Object.assign(new Error(`the response has no ${field}`), { code: 'InvalidResponse' });
  return value;
}
