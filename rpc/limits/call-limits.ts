// The interceptor that applies a client's limits to each of its calls: the number of open calls, the size of a request,
// the memory held by its open requests, and its request and byte rates.
import { Metadata, ServerInterceptingCall, type ServerInterceptor, status as Status } from '@grpc/grpc-js';
import { CODE_TRAILER, ledgerService, MESSAGE_BYTES_MAX, STREAMED_METHODS } from '#protocol';
import { CLIENT_REQUEST_BYTES_MAX, DECODED_VALUE_BYTES, STATE_READ_KEYS_MAX } from '../../consensus/vocabulary/limits.ts';
import type { LogRpc } from '../events.ts';
import { safeText, setTrailer } from '../safe-status.ts';
import type { ClientLimits, ClientUsage, Rates } from './client-usage.ts';
import type { ConnectedClients } from './connected-clients.ts';
import type { HeldMemory } from './held-memory.ts';
import { IncomingMessages } from './incoming-messages.ts';
import { ReadStarts } from './read-starts.ts';

/**
 * Calls whose requests may be large: submits, long lists of account ids, and those with fields that the client library
 * does not limit (the bounds of a range, and the length of a type in a filter).
 */
const LONG_REQUESTS: ReadonlySet<string> = new Set([
  ledgerService.submit.path,
  ledgerService.submitOne.path,
  ledgerService.replay.path,
  ledgerService.readState.path,
  ledgerService.tail.path,
  ledgerService.scanAccounts.path,
]);
const SMALL_READS: ReadonlySet<string> = new Set(STREAMED_METHODS.map((method) => ledgerService[method].path));

export function limitCalls(clients: ConnectedClients, held: HeldMemory, log: LogRpc): ServerInterceptor {
  const incoming = new IncomingMessages();
  const reads = new ReadStarts();
  return ({ path }, call) => {
    const remote = call.getPeer();
    const client = clients.at(remote);
    const rates = client.ratesOf(path);
    const isRequestStream = path === ledgerService.submit.path || path === ledgerService.reads.path;
    incoming.limit(call, LONG_REQUESTS.has(path) ? MESSAGE_BYTES_MAX : CLIENT_REQUEST_BYTES_MAX);
    let isOpen = false;
    let requestBytes = 0;
    const refuse = (reason: string): void => {
      const detail = safeText(`'${client.name}' ${reason}`);
      log({ kind: 'client-refused', remote, call: path.slice(path.lastIndexOf('/') + 1), code: 'OVERLOADED', detail });
      const metadata = new Metadata();
      setTrailer(metadata, CODE_TRAILER, 'OVERLOADED');
      call.sendStatus({ code: Status.RESOURCE_EXHAUSTED, details: detail, metadata });
    };
    return new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, proceed) => {
            if (client.streams >= clients.limits.streams) {
              refuse(`has ${client.streams} open calls, which is the maximum: see limits.streams`);
              return;
            }
            client.streams++;
            isOpen = true;
            const maybeStart = (): boolean => {
              if (!isOpen) return false;
              proceed(metadata);
              return true;
            };
            throttle(client, rates, () => (SMALL_READS.has(path) ? reads.add(maybeStart) : proceed(metadata)));
            // The submit handler charges SubmitOne as a transaction, so it must not delay the client's other calls.
            if (path !== ledgerService.submitOne.path) client.calls.countRequest();
          },
          onReceiveMessage: (message: Uint8Array, proceed) => {
            held.count(message.length);
            // A stream of requests accounts for its own messages. Every other call keeps its request until it ends.
            if (isOpen && !isRequestStream) {
              const bytes = decodedBytesMax(message);
              if (!rates.maybeHoldRequest(bytes)) {
                refuse('holds too much memory with the requests of its open calls: make fewer concurrent calls');
                return;
              }
              requestBytes += bytes;
            }
            proceed(message);
          },
          // grpc-js calls this for every call that has ended, whatever the cause.
          onCancel: () => {
            if (!isOpen) return;
            isOpen = false;
            client.streams--;
            rates.releaseRequest(requestBytes);
          },
        }),
      sendMessage: (message: Uint8Array, next) => {
        rates.countBytes(message.length);
        next(message);
        held.count(message.length);
      },
    });
  };
}

/**
 * Counts a read of a Reads stream like a call, until the returned function is called once. Returns `undefined` if such
 * a call would be delayed or refused.
 */
export function maybeAdmitStreamedRead(client: ClientUsage, limits: ClientLimits, request: Uint8Array): (() => void) | undefined {
  const { calls } = client;
  const bytes = decodedBytesMax(request);
  if (client.streams >= limits.streams || calls.waitMs() > 0 || !calls.maybeHoldRequest(bytes)) return undefined;
  client.streams++;
  calls.countRequest();
  return () => {
    client.streams--;
    calls.releaseRequest(bytes);
  };
}

/**
 * An upper bound for the memory of a request and its decoded values. An encoded value takes at least 2 bytes, and no
 * request has more values than a multiGet.
 */
function decodedBytesMax({ length }: Uint8Array): number {
  return length + Math.min(Math.ceil(length / 2), STATE_READ_KEYS_MAX) * DECODED_VALUE_BYTES;
}

/**
 * Delays a unary call until the client's rate allows it; its request is not read meanwhile. A stream starts immediately
 * and is throttled when it sends, because a client treats a silent stream as broken.
 */
function throttle({ calls }: ClientUsage, rates: Rates, begin: () => void): void {
  const waitMs = rates === calls ? calls.waitMs() : rates.suspendedMs();
  if (waitMs === 0) begin();
  else setTimeout(begin, waitMs).unref();
}
