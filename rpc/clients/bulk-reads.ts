// Reports the calls with which a client can copy the ledger: tails of the log, ranges of the state, statements, scans
// of accounts, and reads of many keys or accounts. Each is reported when its first message is sent, and again later
// with the number of bytes sent. Keys and account ids are omitted.
import { ServerInterceptingCall, type ServerInterceptingCallInterface } from '@grpc/grpc-js';
import * as client from '@ledgerline/client/internal';
import type { ActionDetails, ClientAction } from '../events.ts';
import { decodeTailRequest } from '../protocol/tail-codec.ts';
import { type ClientIdentity, callerOf, type IdentifiedCall } from './caller.ts';

/** A read of fewer keys than this is an ordinary lookup, as in a transaction function, and is not reported. */
const BULK_KEYS_MIN = 100;
/** A larger request is reported without being decoded: it has at least `BULK_KEYS_MIN` keys, or very long ones. */
const DECODED_BYTES_MAX = 64 * 1024;
/** A tail may never end, so its byte count is also reported at this interval. */
const REPORT_MS = 600_000;

type Read = Pick<ClientAction, 'act'> & ActionDetails;
/** Returns `undefined` for a request that is not a bulk read. Throws if it is malformed. */
type ReadDecoder = (request: Buffer) => Read | undefined;

export const BULK_READS: ReadonlyMap<string, ReadDecoder> = new Map<string, ReadDecoder>([
  [
    client.ledgerService.tail.path,
    (request) => {
      const { partition, fromOffset, toOffset } = decodeTailRequest(request);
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
  [
    client.ledgerService.readAccounts.path,
    (request) => {
      if (request.length > DECODED_BYTES_MAX) return { act: 'read-accounts' };
      const { partition, query } = client.decodeReadAccountsRequest(request);
      const isSmall = query.kind === 'transaction' || ('ids' in query && query.ids.length < BULK_KEYS_MIN);
      return isSmall ? undefined : { act: 'read-accounts', partition };
    },
  ],
  [
    client.ledgerService.scanAccounts.path,
    (request) => {
      if (request.length > DECODED_BYTES_MAX) return { act: 'read-accounts' };
      return { act: 'read-accounts', partition: client.decodeScanAccountsRequest(request).partition };
    },
  ],
]);

/** Reports a read of a Reads stream that has a response, as `watchBulkRead` would report its call. */
export function reportStreamedRead(
  call: IdentifiedCall & { readonly request: Buffer },
  { path, response }: { readonly path: string; readonly response: Buffer },
  onRead: (read: ClientAction) => void,
): void {
  const read = BULK_READS.get(path)?.(call.request);
  if (read === undefined) return;
  const action = { kind: 'client-acted', ...callerOf(call), ...read } as const;
  onRead({ ...action, outcome: 'begun' });
  onRead({ ...action, outcome: 'sent', bytes: response.length });
}

/** Wraps one call. A call that fails before its first message has disclosed nothing, and is not reported. */
export function watchBulkRead(
  call: ServerInterceptingCallInterface,
  decodeRead: ReadDecoder,
  onRead: (read: ClientAction) => void,
): ServerInterceptingCall {
  let caller: ClientIdentity | undefined;
  let request: Buffer | undefined;
  let read: Read | undefined;
  let bytes = 0;
  let reportAt = 0;
  const report = (details: Read & Pick<ClientAction, 'outcome'>): void => {
    if (caller !== undefined) onRead({ kind: 'client-acted', ...caller, ...details });
  };
  const reportBytes = (): void => {
    if (read !== undefined && bytes > 0) report({ ...read, outcome: 'sent', bytes });
    bytes = 0;
    reportAt = performance.now() + REPORT_MS;
  };
  const begin = (message: Buffer): void => {
    request = undefined;
    try {
      read = decodeRead(message);
    } catch {
      // The request is malformed, so the outgoing message is its refusal.
      return;
    }
    if (read !== undefined) report({ ...read, outcome: 'begun' });
    reportBytes();
  };
  return new ServerInterceptingCall(call, {
    start: (next) =>
      next({
        onReceiveMetadata: (metadata, pass) => {
          caller = callerOf(call);
          pass(metadata);
        },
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
