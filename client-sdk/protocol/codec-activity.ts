// The messages and the codec of Activity. Decoders throw WireError on a malformed message.
import { ledgerline } from '#gen/client.js';
import { clientHelloOf, decoded, decodedUint, finished, fromClient, fromServer, serverHelloOf } from './codec-parts.ts';
import type { ClientHello, ServerHello } from './hello.ts';
import type { ActivityInterval, ConnectedClient, NodeActivity } from './types/activity.ts';
import { checkUint } from './wire.ts';

const v1 = ledgerline.client.v1;

const UINT32_MAX = 2 ** 32 - 1;

export interface ActivityRequest {
  readonly hello: ClientHello | undefined;
  readonly since: number;
}

export interface ActivityResponse extends Omit<NodeActivity, 'id'> {
  readonly hello: ServerHello | undefined;
}

export function encodeActivityRequest({ hello, since }: ActivityRequest): Buffer {
  return finished(v1.ActivityRequest.encode({ ...fromClient(hello), since: checkUint(since, 'since') }));
}

export function decodeActivityRequest(bytes: Uint8Array): ActivityRequest {
  const { hello, since } = decoded('ActivityRequest', () => v1.ActivityRequest.decode(bytes));
  return { hello: clientHelloOf(hello), since: decodedUint(since, 'since') };
}

export function encodeActivityResponse({ hello, now, startedAt, roleChanges, intervals, clients }: ActivityResponse): Buffer {
  return finished(
    v1.ActivityResponse.encode({
      ...fromServer(hello),
      now,
      startedAt,
      roleChanges: [...roleChanges],
      intervals: intervals.map(({ p50Ms, p99Ms, ...counts }) => ({ ...counts, p50Micros: microsOf(p50Ms), p99Micros: microsOf(p99Ms) })),
      clients: clients.map((client) => ({
        ...client,
        who: client.who ?? '',
        role: client.role ?? '',
        onBehalfOf: client.onBehalfOf ?? '',
        certificateExpiresAt: client.certificateExpiresAt ?? 0,
        tails: [...client.tails],
      })),
    }),
  );
}

function microsOf(ms: number): number {
  return Math.min(Math.round(ms * 1_000), UINT32_MAX);
}

export function decodeActivityResponse(bytes: Uint8Array): ActivityResponse {
  const message = decoded('ActivityResponse', () => v1.ActivityResponse.decode(bytes));
  return {
    hello: serverHelloOf(message.hello),
    now: decodedUint(message.now, 'now'),
    startedAt: decodedUint(message.startedAt, 'started_at'),
    roleChanges: message.roleChanges.map(({ at, partition, role, term }) => ({
      at: decodedUint(at ?? 0, 'at'),
      partition: partition ?? 0,
      role: role ?? '',
      term: decodedUint(term ?? 0, 'term'),
    })),
    intervals: message.intervals.map(intervalOf),
    clients: message.clients.map(clientOf),
  };
}

function intervalOf(message: ledgerline.client.v1.ActivityResponse.Interval.$Properties): ActivityInterval {
  return {
    at: decodedUint(message.at ?? 0, 'at'),
    acknowledged: message.acknowledged ?? 0,
    failed: message.failed ?? 0,
    p50Ms: (message.p50Micros ?? 0) / 1_000,
    p99Ms: (message.p99Micros ?? 0) / 1_000,
  };
}

function clientOf(message: ledgerline.client.v1.ActivityResponse.Client.$Properties): ConnectedClient {
  return {
    name: message.name ?? '',
    remote: message.remote ?? '',
    who: message.who || undefined,
    role: message.role || undefined,
    onBehalfOf: message.onBehalfOf || undefined,
    connectedAt: decodedUint(message.connectedAt ?? 0, 'connected_at'),
    certificateExpiresAt: decodedUint(message.certificateExpiresAt ?? 0, 'certificate_expires_at') || undefined,
    tails: (message.tails ?? []).map(({ partition, lag }) => ({ partition: partition ?? 0, lag: decodedUint(lag ?? 0, 'lag') })),
  };
}
