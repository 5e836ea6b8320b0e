// Reports the calls with which a client can copy the ledger: tails of the log, ranges of the state, and reads of many
// keys. Each is reported when its first message is sent, and then with the bytes that were sent. Keys are left out.
import { ServerInterceptingCall, type ServerInterceptingCallInterface } from '@grpc/grpc-js';
import * as client from '@ledgerline/client/internal';
import type { ActDetails, ClientAct } from '../events.ts';

/** A read of fewer keys is an ordinary lookup, as every transaction function makes them. */
const BULK_KEYS_MIN = 100;
/** A larger request has at least that many keys, or few very long ones. It is not decoded a second time. */
const DECODED_BYTES_MAX = 64 * 1024;
/** A tail may never end, so its bytes are also reported at this interval. */
const REPORT_MS = 600_000;

type Read = Pick<ClientAct, 'act'> & ActDetails;
/** Returns `undefined` for a request that is not a bulk read. Throws if it is malformed. */
type ReadOf = (request: Buffer) => Read | undefined;

export const BULK_READS: ReadonlyMap<string, ReadOf> = new Map<string, ReadOf>([
  [
    client.ledgerService.tail.path,
    (request) => {
      const { partition, fromOffset, toOffset } = client.decodeTailRequest(request);
      return { act: 'read-log', partition, fromOffset, ...(toOffset === undefined ? {} : { toOffset }) };
    },
  ],
  [
    client.ledgerService.readState.path,
    (request) => {
      if (request.length > DECODED_BYTES_MAX) return { act: 'read-state' };
      const { partition, query } = client.decodeReadStateRequest(request);
      return query.kind === 'get-many' && query.keys.length < BULK_KEYS_MIN ? undefined : { act: 'read-state', partition };
    },
  ],
]);

/** Wraps one call. A call that fails before its first message has disclosed nothing, and is not reported. */
export function watchBulkRead(
  call: ServerInterceptingCallInterface,
  readOf: ReadOf,
  report: (read: Read & Pick<ClientAct, 'outcome'>) => void,
): ServerInterceptingCall {
  let request: Buffer | undefined;
  let read: Read | undefined;
  let bytes = 0;
  let reportAt = 0;
  const reportBytes = (): void => {
    if (read !== undefined && bytes > 0) report({ ...read, outcome: 'sent', bytes });
    bytes = 0;
    reportAt = performance.now() + REPORT_MS;
  };
  const begin = (asked: Buffer): void => {
    request = undefined;
    try {
      read = readOf(asked);
    } catch {
      // The message is the refusal of this request.
      return;
    }
    if (read !== undefined) report({ ...read, outcome: 'begun' });
    reportBytes();
  };
  return new ServerInterceptingCall(call, {
    start: (next) =>
      next({
        onReceiveMessage: (message: Buffer, pass) => {
          request = message;
          pass(message);
        },
        onCancel: reportBytes,
      }),
    sendMessage: (message: Buffer, next) => {
      if (request !== undefined) begin(request);
      bytes += message.length;
      next(message);
      if (performance.now() > reportAt) reportBytes();
    },
    sendStatus: (status, next) => {
      reportBytes();
      next(status);
    },
  });
}
