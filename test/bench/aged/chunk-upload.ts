// Uploads chunks directly to the filer of SeaweedFS, which takes a fraction of the CPU time of signed S3 requests.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { finished } from 'node:stream/promises';
import type { Entry } from '../../../consensus/vocabulary/types.ts';
import { encodeChunk } from '../../../log/archive/chunk-format.ts';
import { CHUNKS, objectName } from '../../../log/archive/numbered-objects.ts';
import { ARCHIVE_URL, STEP_MS_MAX } from './site.ts';

const UPLOADS_IN_FLIGHT = 16;

export class ChunkUpload {
  bytes = 0;
  readonly #root: string;
  readonly #cluster: string;
  readonly #agent = new Agent({ keepAlive: true, timeout: STEP_MS_MAX });
  readonly #inFlight: Promise<void>[] = [];
  #number = 0;

  constructor(filerEndpoint: string, cluster: string) {
    this.#root = ARCHIVE_URL.replace('s3:/', `${filerEndpoint}/buckets`);
    this.#cluster = cluster;
  }

  /** Starts the upload of the next chunk. */
  async add(entries: readonly Entry[]): Promise<void> {
    const location = { cluster: this.#cluster, partition: 1, number: ++this.#number, url: ARCHIVE_URL };
    const chunk = await encodeChunk(entries, location);
    this.bytes += chunk.length;
    if (this.#inFlight.length === UPLOADS_IN_FLIGHT) await this.#inFlight.shift();
    this.#inFlight.push(this.#put(objectName(CHUNKS, location), chunk));
  }

  async finish(): Promise<void> {
    await Promise.all(this.#inFlight.splice(0));
    this.#agent.destroy();
  }

  async #put(name: string, chunk: Uint8Array): Promise<void> {
    const outgoing = request(`${this.#root}/${name}`, { method: 'PUT', agent: this.#agent });
    outgoing.once('timeout', () => outgoing.destroy(new Error(`the upload of ${name} timed out`)));
    const [response] = (await once(outgoing.end(chunk), 'response')) as [IncomingMessage];
    await finished(response.resume());
    assert.equal(response.statusCode, 201, `the status of the upload of ${name}`);
  }
}
