// Reaches the private members of a grpc-js call that the limits need. test/unit/rpc/private-apis.test.ts checks them.
import type { ServerHttp2Stream } from 'node:http2';

interface BaseCall {
  readonly stream: ServerHttp2Stream;
  readonly incomingEncoding: string;
  readonly cancelled: boolean;
  /** Checks the length prefix of a message before it buffers the message. */
  readonly decoder: { maxReadMessageLength: number };
  /** Checked during decompression. */
  maxReceiveMessageSize: number;
  decompressMessage: (message: Buffer, encoding: string) => Promise<Buffer> | Buffer;
}

/** Takes the call of an interceptor. Each wraps that of the previous one, down to the call of grpc-js. */
export function baseCallOf(call: object | undefined): BaseCall | undefined {
  let inner = call;
  while (inner !== undefined && !('decompressMessage' in inner)) inner = Reflect.get(inner, 'nextCall');
  return inner as BaseCall | undefined;
}

/** Takes the call that is passed to a handler. */
export function http2StreamOf(call: object): ServerHttp2Stream | undefined {
  return baseCallOf(Reflect.get(call, 'call'))?.stream;
}
