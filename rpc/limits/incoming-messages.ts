// Limits on incoming messages for which grpc-js 1.14 has no setting: a size limit for each call, and one decompression
// at a time. Concurrent decompressions would use unbounded memory, and occupy the threads that write to disk.
import { setTimeout as sleep } from 'node:timers/promises';
import { status as Status } from '@grpc/grpc-js';
import { DECOMPRESS_PAUSE_MS, DECOMPRESS_WAITING_MAX } from '../../consensus/vocabulary/limits.ts';
import { baseCallOf } from './base-call.ts';

export class IncomingMessages {
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  /** Applies the limits to the call passed to an interceptor. `bytesMax` applies before and after decompression. */
  limit(call: object, bytesMax: number): void {
    patchCall(call, bytesMax, (decompress) => this.#enqueue(decompress));
  }

  /** Runs decompressions one at a time, and backs off after a message that was too large or corrupt. */
  async #enqueue(decompress: () => Promise<Buffer>): Promise<Buffer> {
    // grpc-js converts this to a status.
    if (this.#waiting >= DECOMPRESS_WAITING_MAX) throw { code: Status.RESOURCE_EXHAUSTED, details: 'too many compressed messages at once' };
    this.#waiting++;
    const result = this.#last.then(decompress).finally(() => this.#waiting--);
    this.#last = result.catch(() => sleep(DECOMPRESS_PAUSE_MS));
    return await result;
  }
}

/** Sets the size limit of one call, and lets `schedule` run its decompressions. */
export function patchCall(call: object, bytesMax: number, schedule: (decompress: () => Promise<Buffer>) => Promise<Buffer>): void {
  const base = baseCallOf(call);
  if (base === undefined) return;
  base.decoder.maxReadMessageLength = bytesMax;
  base.maxReceiveMessageSize = bytesMax;
  if (base.incomingEncoding === 'identity') return;
  const decompress = base.decompressMessage.bind(base);
  base.decompressMessage = (message, encoding) =>
    schedule(async () => (base.cancelled ? Buffer.alloc(0) : await decompress(message, encoding)));
}
