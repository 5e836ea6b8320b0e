// Fixtures for the tests of the client port: a loopback server backed by a fake node, and a raw client that exposes
// every message and status.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import {
  type ChannelOptions,
  Client,
  type ClientDuplexStream,
  type ClientReadableStream,
  credentials,
  type Metadata,
  ServerCredentials,
  type ServiceError,
} from '@grpc/grpc-js';
import type { TlsOptions } from '@ledgerline/client';
import * as sdk from '@ledgerline/client/internal';
import { encodeBatch } from '../../consensus/vocabulary/batch.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
import { CLIENT_ROLES } from '../../rpc/clients/client-roles.ts';
import { ClientServer, type ClientServerOptions } from '../../rpc/clients/client-server.ts';
import type { RpcEvent } from '../../rpc/events.ts';
import { type ClientLimits, DEFAULT_CLIENT_LIMITS } from '../../rpc/limits/client-usage.ts';
import { accessBy } from '../../rpc/tls/access.ts';
import { tlsServerCredentials } from '../../rpc/tls/server-credentials.ts';
import { FakeNode, type FakePartition } from './fake-node.ts';
import { parseEnvelope } from './parse-envelope.ts';

export const HELLO: sdk.ClientHello = { cluster: undefined, protocolMin: 1, protocolMax: 1, client: 'test' };

export interface World {
  readonly node: FakeNode;
  readonly partition: FakePartition;
  readonly server: ClientServer;
  readonly client: Client;
  readonly events: RpcEvent[];
  /** The identity of the client, if the server requires TLS. */
  readonly caller: sdk.TlsIdentity | undefined;
}

interface WorldOptions extends Pick<ClientServerOptions, 'loadReflector' | 'onBulkRead' | 'limitsRole'> {
  readonly serves?: boolean;
  readonly limits?: Partial<ClientLimits>;
  readonly tls?: { readonly node: TlsOptions; readonly caller: TlsOptions } | undefined;
  readonly channel?: ChannelOptions;
}

export async function worldOf(t: TestContext, { serves = true, limits, tls, channel, ...options }: WorldOptions = {}): Promise<World> {
  const node = new FakeNode();
  const events: RpcEvent[] = [];
  const log = (event: RpcEvent): void => void events.push(event);
  const [own, caller] = tls ? await Promise.all([sdk.TlsIdentity.open(tls.node), sdk.TlsIdentity.open(tls.caller)]) : [];
  const server = await ClientServer.listen({
    address: '127.0.0.1:0',
    credentials: own ? tlsServerCredentials(own, accessBy(CLIENT_ROLES, log)) : ServerCredentials.createInsecure(),
    log,
    waitingFor: () => 'n2',
    limits: { ...DEFAULT_CLIENT_LIMITS, ...limits },
    ...options,
  });
  if (serves) server.serve(node);
  const client = new Client(`127.0.0.1:${server.port}`, caller ? sdk.dialCredentials(caller) : credentials.createInsecure(), {
    ...(caller && { 'grpc.ssl_target_name_override': sdk.ANY_NODE }),
    ...channel,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_retries': 0,
    'grpc.max_receive_message_length': sdk.MESSAGE_BYTES_MAX,
  });
  t.after(async () => {
    client.close();
    await server.close();
    for (const identity of [own, caller]) identity?.close();
  });
  const [partition] = node.partitions;
  return { node, partition: partition ?? assert.fail(), server, client, events, caller };
}

export interface Failure {
  readonly status: number;
  readonly code: string | undefined;
  readonly offset: string | undefined;
  readonly details: string;
}

export function failureOf(error: ServiceError): Failure {
  const trailer = (metadata: Metadata, key: string): string | undefined => metadata.get(key)[0]?.toString();
  return {
    status: error.code,
    code: trailer(error.metadata, sdk.CODE_TRAILER),
    offset: trailer(error.metadata, sdk.OFFSET_TRAILER),
    details: error.details,
  };
}

export interface Stream<T> {
  readonly messages: T[];
  /** Resolves to `undefined` if the stream ended with status OK. */
  readonly ended: Promise<Failure | undefined>;
  next(count: number): Promise<void>;
}

export function observe<T>(
  call: ClientReadableStream<Buffer> | ClientDuplexStream<Buffer, Buffer>,
  decode: (bytes: Uint8Array) => T,
): Stream<T> {
  const messages: T[] = [];
  let wake: () => void = () => undefined;
  let isOver = false;
  const ended = new Promise<Failure | undefined>((resolve) => {
    const finish = (failure: Failure | undefined): void => {
      isOver = true;
      resolve(failure);
      wake();
    };
    call.on('data', (bytes: Buffer) => {
      messages.push(decode(bytes));
      wake();
    });
    call.on('error', (error: ServiceError) => finish(failureOf(error)));
    call.on('end', () => setImmediate(() => finish(undefined)));
  });
  const next = async (count: number): Promise<void> => {
    while (messages.length < count) {
      assert.ok(!isOver, `the stream ended after ${messages.length} messages`);
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  };
  return { messages, ended, next };
}

export function openSubmit({ client }: World) {
  const { path, requestSerialize, responseDeserialize } = sdk.ledgerService.submit;
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  return { call, ...observe(call, sdk.decodeSubmitResponse) };
}

/** Opens a server-streaming call. */
export function openReading<T>(
  { client }: World,
  name: 'fetchSnapshot' | 'readEntries',
  options: { request: Buffer; decode: (bytes: Uint8Array) => T },
) {
  const { path, requestSerialize, responseDeserialize } = sdk.ledgerService[name];
  const call = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, options.request);
  return { call, ...observe(call, options.decode) };
}

export function openTail({ client }: World, request: Partial<sdk.TailRequest>) {
  const { path, requestSerialize, responseDeserialize } = sdk.ledgerService.tail;
  const message = sdk.encodeTailRequest({ hello: HELLO, partition: 1, fromOffset: 1, toOffset: undefined, filter: undefined, ...request });
  const call = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, message);
  return { call, ...observe(call, sdk.decodeTailMessage) };
}

export function callUnary({ client }: World, name: keyof typeof sdk.ledgerService, request: Buffer): Promise<Buffer> {
  const { path, requestSerialize, responseDeserialize } = sdk.ledgerService[name];
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, (error, value) => {
      if (error === null) resolve(value ?? Buffer.alloc(0));
      else reject(error);
    });
  });
}

export function transactionOf(number: number, changes: Partial<sdk.TransactionFields> = {}): Buffer {
  const bytes = Buffer.alloc(16);
  bytes.writeUInt32BE(number, 12);
  return sdk.encodeTransaction({
    type: 'transfer.v1',
    header: 0,
    locks: [],
    key: { kind: 'generated', bytes },
    seen: undefined,
    data: Buffer.from(`data ${number}`),
    ...changes,
  });
}

export function submitRequest(firstId: number, transactions: readonly Uint8Array[], changes: Partial<sdk.SubmitRequest> = {}): Buffer {
  return sdk.encodeSubmitRequest({ hello: firstId === 1 ? HELLO : undefined, partition: 1, firstId, transactions, ...changes });
}

/** A SubmitOneRequest without a hello or a partition. It differs from an encoded transaction only in the first tag. */
export function submitOneRequest(transaction: Uint8Array): Buffer {
  return Buffer.concat([Buffer.of(0x1a), transaction.subarray(1)]);
}

const BIG_BATCH = encodeBatch([
  parseEnvelope(transactionOf(1, { data: Buffer.alloc(1024 * 1024) }), { transactionBytesMax: 2 * 1024 * 1024, locksMax: 1 }),
]);

/** A 1 MiB entry with one transaction. */
export function bigEntry(offset: number): Entry {
  const digest = new Uint8Array(32);
  const place = { index: offset, term: 1, timestamp: 1, firstOffset: offset, count: 1 };
  return { ...place, type: 'batch', payload: BIG_BATCH, previousDigest: digest, digest };
}

export function resultsOf(messages: readonly sdk.SubmitResponse[]): sdk.IdentifiedResult[] {
  return messages.flatMap(({ results }) => results);
}
