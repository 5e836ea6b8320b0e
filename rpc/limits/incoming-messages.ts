// Limits on incoming messages for which grpc-js 1.14 has no setting: a size limit for each call, and one decompression
// at a time. Concurrent decompressions would take unbounded memory, and the threads that also write to the disk.
import { setTimeout as rest } from 'node:timers/promises';
import { status as Status } from '@grpc/grpc-js';
import { UNPACK_REST_MS, UNPACK_WAITING_MAX } from '../../consensus/vocabulary/limits.ts';

/** The private members of a grpc-js call that this file uses. Tests check that they still have an effect. */
interface BaseCall {
  readonly incomingEncoding: string;
  readonly cancelled: boolean;
  /** Checks the length prefix of a message before it buffers the message. */
  readonly decoder: { maxReadMessageLength: number };
  /** Checked during decompression. */
  maxReceiveMessageSize: number;
  decompressMessage: (message: Buffer, encoding: string) => Promise<Buffer> | Buffer;
}

export class IncomingMessages {
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  /** Applies the limits to a call, as an interceptor receives it. `bytesMax` applies before and after decompression. */
  limit(call: object, bytesMax: number): void {
    const base = baseOf(call);
    if (base === undefined) return;
    base.decoder.maxReadMessageLength = bytesMax;
    base.maxReceiveMessageSize = bytesMax;
    if (base.incomingEncoding === 'identity') return;
    const decompress = base.decompressMessage.bind(base);
    base.decompressMessage = (message, encoding) =>
      this.#enqueue(async () => (base.cancelled ? Buffer.alloc(0) : await decompress(message, encoding)));
  }

  /** Pauses after a message that was too large or corrupt. */
  async #enqueue(decompress: () => Promise<Buffer>): Promise<Buffer> {
    // grpc-js converts this to a status.
    if (this.#waiting >= UNPACK_WAITING_MAX) throw { code: Status.RESOURCE_EXHAUSTED, details: 'too many compressed messages at once' };
    this.#waiting++;
    const result = this.#last.then(decompress).finally(() => this.#waiting--);
    this.#last = result.catch(() => rest(UNPACK_REST_MS));
    return await result;
  }
}

/** Each interceptor wraps the call of the previous one; the innermost is that of grpc-js. */
function baseOf(call: object): BaseCall | undefined {
  for (let inner: unknown = call; typeof inner === 'object' && inner !== null; inner = Reflect.get(inner, 'nextCall'))
    if ('decompressMessage' in inner) return inner as BaseCall;
  return undefined;
}
