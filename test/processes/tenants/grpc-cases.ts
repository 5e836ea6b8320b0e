// The cases for every gRPC method and account query. They use the `.proto` files and no SDK, so they check the bytes
// that a node sends, not what a client library shows of them.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Client, credentials, Metadata, type StatusObject } from '@grpc/grpc-js';
import type { TlsOptions } from '@ledgerline/client';
import protobuf from 'protobufjs';
import {
  ACCEPTS_METADATA,
  CODE_TRAILER,
  decodeReadsResponse,
  encodeReadsRequest,
  ledgerService,
  OPERATIONS,
  type OperationKind,
  STREAMED_METHODS,
} from '#protocol';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { reflectionService } from '../../../rpc/clients/reflection.ts';
import { READY_MS, until } from '../../support/processes.ts';
import {
  all,
  type Case,
  denied,
  expectReply,
  type Fields,
  FUTURE,
  filtered,
  free,
  ownOnly,
  type Reply,
  textOf,
  type Write,
  writes,
} from './cases.ts';

const SCHEMA = protobuf.loadSync(['client-sdk/client.proto', 'rpc/health.proto', 'rpc/peer.proto']);
const LEDGER = '/ledgerline.client.v1.Ledger/';
const HEALTH = '/grpc.health.v1.Health/';
const PEER = '/ledgerline.peer.v1.Peer/';
const COMMON_FIELDS = { hello: { protocolMin: 1, protocolMax: 1 }, partition: 1, timeoutMs: 10_000 };
/** The transactions of `createTenants`. */
const TAIL = { hello: { protocolMin: 3, protocolMax: 3 }, fromOffset: 1, toOffset: 15 };
/** A ServerReflectionRequest with `list_services`. */
const LIST_SERVICES = Buffer.from([0x3a, 0]);
const RETRIED_CODES = ['NOT_LEADER', 'LEADERSHIP_LOST', 'OVERLOADED'];

function methodsIn(namespace: protobuf.NamespaceBase): [path: string, method: protobuf.Method][] {
  if (namespace instanceof protobuf.Service)
    return namespace.methodsArray.map((method) => [`/${namespace.fullName.slice(1)}/${method.name}`, method]);
  return namespace.nestedArray.flatMap((nested) => (nested instanceof protobuf.Namespace ? methodsIn(nested) : []));
}

const METHODS = new Map(methodsIn(SCHEMA.resolveAll() as protobuf.Root));

/** The paths of all methods of both ports. */
export const METHOD_PATHS: readonly string[] = [...METHODS.keys(), ...Object.values(reflectionService).map(({ path }) => path)];

/** The names of the alternatives of a `oneof` in client.proto. */
export function alternativesOf(message: string, oneof: string): string[] {
  return SCHEMA.lookupType(`ledgerline.client.v1.${message}`).oneofs[oneof]?.oneof ?? assert.fail(oneof);
}

/** Calls the nodes with a certificate, and optionally on behalf of a scoped caller. */
export class GrpcCaller {
  readonly #cluster: DevCluster;
  readonly #tls: TlsOptions;
  readonly #metadata = new Metadata();
  readonly #clients = new Map<string, Client>();
  #node = 0;
  #usesReads = false;

  constructor(cluster: DevCluster, tls: TlsOptions, onBehalfOf?: string) {
    this.#cluster = cluster;
    this.#tls = tls;
    this.#metadata.set(ACCEPTS_METADATA.key, ACCEPTS_METADATA.value);
    if (onBehalfOf === undefined) return;
    this.#metadata.set('ledgerline-caller-bin', Buffer.from(onBehalfOf));
    this.#metadata.set('ledgerline-caller-role', 'scoped');
  }

  /** Tries the nodes in turn until one serves the call. */
  async call(path: string, fields: Fields = {}): Promise<Reply> {
    let reply: Reply = { code: '', text: '' };
    await until(`a node serves ${path}`, async () => {
      const { client, peer } = this.#cluster.nodes()[this.#node] ?? assert.fail();
      reply = await this.callAt(path.startsWith(PEER) ? peer : client, path, fields);
      if (!RETRIED_CODES.includes(reply.code)) return true;
      this.#node = (this.#node + 1) % this.#cluster.ids().length;
      return false;
    });
    return reply;
  }

  /** Meanwhile, sends the methods that Reads can carry over such a stream. A read that is not started is FORBIDDEN. */
  async overReads(during: () => Promise<void>): Promise<void> {
    this.#usesReads = true;
    await during().finally(() => {
      this.#usesReads = false;
    });
  }

  /** On the wire, every kind of method is a bidirectional stream. */
  callAt(address: string, path: string, fields: Fields): Promise<Reply> {
    const method = METHODS.get(path);
    const { resolvedRequestType: request, resolvedResponseType: response } = method ?? {};
    const raw = (bytes: Buffer): Buffer => bytes;
    const streamed = this.#usesReads ? STREAMED_METHODS.find((name) => ledgerService[name].path === path) : undefined;
    const called = streamed ? ledgerService.reads.path : path;
    const stream = this.#clientOf(address).makeBidiStreamRequest(called, raw, raw, this.#metadata, { deadline: Date.now() + READY_MS });
    const sent = request ? Buffer.from(request.encode(request.fromObject({ ...COMMON_FIELDS, ...fields })).finish()) : LIST_SERVICES;
    stream.write(
      streamed ? encodeReadsRequest({ reads: [{ id: 1, method: streamed, request: sent, timeoutMs: 0 }], cancelled: [] }) : sent,
    );
    if (method?.requestStream !== true && method !== undefined) stream.end();
    let text = '';
    return new Promise<Reply>((resolve) => {
      stream.on('data', (received: Buffer) => {
        const [reply] = streamed ? decodeReadsResponse(received).replies : [];
        if (reply?.response.length === 0) {
          const code = reply.status === 0 ? 'FORBIDDEN' : reply.trailers.find(({ key }) => key === CODE_TRAILER)?.value;
          return resolve({ code: code ?? `status ${reply.status}`, text: reply.details });
        }
        const bytes = Buffer.from(reply?.response ?? received);
        const message = response?.toObject(response.decode(bytes), { enums: String, longs: Number }) ?? {};
        text += `${bytes.toString()} ${textOf(message)}`;
        if (path === `${LEDGER}Submit` && message.results === undefined) return;
        if (path === `${LEDGER}Tail`) return;
        if (path === `${LEDGER}ScanAccounts` && message.refusal === undefined && message.part?.isLast !== true) return;
        resolve({ code: /"REFUSAL_CODE_(\w+)"/.exec(text)?.[1] ?? 'OK', text });
      });
      stream.on('status', ({ code }: StatusObject) => code === 0 && stream.once('end', () => resolve({ code: 'OK', text })));
      stream.on('error', ({ code, details, metadata }: StatusObject) => {
        const [trailer] = metadata.get(CODE_TRAILER);
        // A node closes the connection after it has refused a certificate.
        if (trailer !== undefined) this.close();
        resolve({ code: String(trailer ?? `status ${code}`), text: text + details });
      });
    }).finally(() => stream.cancel());
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
    this.#clients.clear();
  }

  #clientOf(address: string): Client {
    const known = this.#clients.get(address);
    if (known !== undefined) return known;
    const { ca, key, certificate } = this.#tls;
    const options = { 'grpc.ssl_target_name_override': 'localhost', 'grpc.enable_http_proxy': 0, 'grpc.use_local_subchannel_pool': 1 };
    const client = new Client(address, credentials.createSsl(readFileSync(ca), readFileSync(key), readFileSync(certificate)), options);
    this.#clients.set(address, client);
    return client;
  }
}

const named = (key: string) => ({ named: Buffer.from(key) });

function wireValueOf(name: string, value: unknown): unknown {
  if (name === 'of') return named(String(value));
  if (name === 'status') return `ACCOUNT_STATUS_${String(value).toUpperCase()}`;
  if (name === 'metadata') return JSON.stringify(value);
  return value instanceof Date ? value.getTime() : JSON.parse(textOf(value));
}

function transactionOf({ kind, key, fields }: Write): Fields {
  const operation = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, wireValueOf(name, value)]));
  return { type: 'order.v1', namedKey: Buffer.from(key), accountOperations: [{ [kind]: operation }] };
}

function submits(method: string, requestOf: (transaction: Fields) => Fields): Case<GrpcCaller> {
  const submit = (caller: GrpcCaller, transaction: Fields) => caller.call(LEDGER + method, requestOf(transaction));
  const ownCondition = (self: string) => transactionOf({ kind: 'require', key: `${self}/unused`, fields: { account: `${self}:alice` } });
  const locks = [{ mode: 'LOCK_MODE_WRITE', name: Buffer.from('k') }];
  return all(
    writes(Object.keys(OPERATIONS) as OperationKind[], (caller, write) => submit(caller, transactionOf(write))),
    denied((caller, self) => submit(caller, { ...ownCondition(self), accountOperations: [] })),
    denied((caller, self) => submit(caller, { ...ownCondition(self), locks })),
    denied((caller, self) => submit(caller, { ...ownCondition(self), locks, deltas: [{ delete: Buffer.from('k') }] })),
  );
}

const READ = `${LEDGER}ReadAccounts`;
const SCAN = `${LEDGER}ScanAccounts`;
const NOW = { time: FUTURE.getTime() };
const ownQuery = (path: string, queryOf: (target: string) => Fields): Case<GrpcCaller> =>
  ownOnly((caller, target) => caller.call(path, queryOf(target)));
const filteredQuery = (path: string, query: Fields): Case<GrpcCaller> => filtered((caller) => caller.call(path, query));
const REPORTS: Readonly<Record<string, Fields>> = { list: {}, totals: {}, tree: { delimiters: ':', limit: 100 } };

/** Keyed by the `query` of a ReadAccountsRequest. */
export const READ_CASES: Readonly<Record<string, Case<GrpcCaller>>> = {
  get: ownQuery(READ, (target) => ({ get: { ids: [`${target}:alice`] } })),
  balances: ownQuery(READ, (target) => ({ balances: { ids: [`${target}:alice`], asOf: NOW } })),
  datedBalances: ownQuery(READ, (target) => ({ datedBalances: { ids: [`${target}:alice`], effectiveBefore: NOW.time } })),
  statement: ownQuery(READ, (target) => ({ statement: { account: `${target}:alice`, limit: 100 } })),
  datedStatement: ownQuery(READ, (target) => ({ datedStatement: { account: `${target}:alice`, limit: 100 } })),
  transaction: ownQuery(READ, (target) => ({ transaction: { key: named(`${target}/paid`) } })),
  transactions: all(
    filteredQuery(READ, { transactions: { limit: 100, declined: true } }),
    filteredQuery(READ, { transactions: { limit: 100, tags: [{ name: 'order', value: '17' }] } }),
    ownQuery(READ, (target) => ({ transactions: { limit: 100, hold: `${target}/hold` } })),
  ),
  hold: all(
    ownQuery(READ, (target) => ({ hold: { id: `${target}/hold` } })),
    denied((caller, self) => caller.call(READ, { hold: { id: `${self}/misfiled-hold` } })),
  ),
  grants: denied((caller) => caller.call(READ, { grants: {} })),
};

/** Keyed by the `query` of a ScanAccountsRequest. */
export const SCAN_CASES: Readonly<Record<string, Case<GrpcCaller>>> = {
  get: ownQuery(SCAN, (target) => ({ get: { ids: [`${target}:alice`] } })),
  holds: ownQuery(SCAN, (target) => ({ holds: { account: `${target}:alice` } })),
  list: filteredQuery(SCAN, { list: REPORTS.list }),
  totals: filteredQuery(SCAN, { totals: REPORTS.totals }),
  tree: filteredQuery(SCAN, { tree: REPORTS.tree }),
  past: all(
    ...alternativesOf('ScanAccountsRequest.Past', 'report').flatMap((name) =>
      [{ asOf: NOW }, { effectiveBefore: NOW.time }].map((time) => filteredQuery(SCAN, { past: { ...time, [name]: REPORTS[name] } })),
    ),
  ),
};

const each = (prefix: string, names: readonly string[], caseOf: (path: string) => Case<GrpcCaller>) =>
  Object.fromEntries(names.map((name) => [prefix + name, caseOf(prefix + name)]));
const freeMethod = (path: string): Case<GrpcCaller> => free((caller) => caller.call(path));
const deniedMethod = (path: string): Case<GrpcCaller> => denied((caller) => caller.call(path));
const lookup: Case<GrpcCaller> = ownOnly((caller, target) => caller.call(`${LEDGER}Lookup`, { key: named(`${target}/paid`) }), /committed/);
const streamedReads = all(...Object.values(READ_CASES), lookup, freeMethod(`${LEDGER}CommittedOffset`), deniedMethod(`${LEDGER}ReadState`));

/** Keyed by the path of the method. */
export const METHOD_CASES: Readonly<Record<string, Case<GrpcCaller>>> = {
  [`${LEDGER}Submit`]: submits('Submit', (transaction) => ({ firstId: 1, transactions: [transaction] })),
  [`${LEDGER}SubmitOne`]: submits('SubmitOne', (transaction) => ({ transaction })),
  [READ]: all(...Object.values(READ_CASES)),
  [SCAN]: all(...Object.values(SCAN_CASES)),
  [`${LEDGER}Lookup`]: lookup,
  [`${LEDGER}Reads`]: (scene) => scene.client.overReads(() => streamedReads(scene)),
  [`${LEDGER}Resolve`]: all(
    ownOnly((caller, target) => caller.call(`${LEDGER}Resolve`, { key: named(`${target}/void`) }), /void/),
    ownOnly((caller, target) => caller.call(`${LEDGER}Resolve`, { key: named(`${target}/paid`) }), /committed/),
    denied((caller) => caller.call(`${LEDGER}Resolve`, { key: { generated: Buffer.alloc(16) } })),
  ),
  [`${LEDGER}Tail`]: all(
    filtered((caller) => caller.call(`${LEDGER}Tail`, { ...TAIL, assets: true })),
    ownQuery(`${LEDGER}Tail`, (target) => ({ ...TAIL, filter: { accounts: [`${target}:alice`] } })),
    denied((caller) => caller.call(`${LEDGER}Tail`, { ...TAIL, hello: { protocolMin: 1, protocolMax: 2 } })),
  ),
  async [`${LEDGER}DigestAt`](scene) {
    const { text } = await expectReply(scene, 'OK', () => scene.client.call(`${LEDGER}DigestAt`, { index: 3 }));
    assert.doesNotMatch(text, /"digest"/);
  },
  ...each(LEDGER, ['CommittedOffset', 'Describe'], freeMethod),
  ...each(HEALTH, ['Check', 'Watch', 'List'], freeMethod),
  ...each('/grpc.reflection.', ['v1.ServerReflection/ServerReflectionInfo', 'v1alpha.ServerReflection/ServerReflectionInfo'], freeMethod),
  ...each(LEDGER, ['ReadState', 'ReadEntries', 'Activity', 'ListSnapshots', 'VerifySnapshots', 'FetchSnapshot'], deniedMethod),
  ...each(LEDGER, ['TakeSnapshot', 'TransferLeadership', 'ChangeMembers', 'FinalizeUpgrade', 'Replay'], deniedMethod),
  ...each(PEER, ['Introduce', 'Ask'], deniedMethod),
};
