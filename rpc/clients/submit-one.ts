// Adapts a SubmitOne call to a submit stream with one transaction, so that submit-handler.ts applies the same
// admission, roles and limits to both. It passes on the handler's result or status, and never creates a refusal itself.
import { Duplex } from 'node:stream';
import type { ServerUnaryCall, StatusObject, sendUnaryData } from '@grpc/grpc-js';
import { SubmitOneResponder, submitRequestOf } from '../protocol/submit-one-codec.ts';

/**
 * Returns a stream that delivers the request of the call, and answers the call with the result that is written to it.
 * `addressOf` returns the advertised client address of a member. Throws WireError if the request is malformed.
 */
export function submitStreamOf(
  call: ServerUnaryCall<Buffer, Buffer>,
  respond: sendUnaryData<Buffer>,
  addressOf: (node: string) => string | undefined,
): Duplex {
  const request = submitRequestOf(call.request);
  const responder = new SubmitOneResponder(addressOf);
  let hasResponded = false;
  const respondOnce: sendUnaryData<Buffer> = (status, response) => {
    if (!hasResponded) respond(status, response);
    hasResponded = true;
  };
  const stream = new Duplex({
    objectMode: true,
    read: () => undefined,
    write: (message: Buffer, _encoding, done) => {
      const response = responder.add(message);
      if (response !== undefined) respondOnce(null, response);
      done();
    },
  });
  stream.on('error', (status: StatusObject & Error) => respondOnce(status));
  // grpc-js emits `cancelled` whenever a call ends. A transaction that is already admitted may still commit.
  call.once('cancelled', () => stream.destroy());
  stream.push(request);
  stream.push(null);
  return stream;
}
