// The proxy between one instance of the user's service and the nodes. It has a port for each node, and replaces the
// addresses that the nodes advertise, so that no client bypasses it. grpc-writes.ts handles the calls that write.
import { Transform } from 'node:stream';
import { promisify } from 'node:util';
import { Client, credentials, Server, ServerCredentials, type ServerDuplexStream, type StatusObject, status } from '@grpc/grpc-js';
import { CHANNEL_OPTIONS, parseTarget } from '@ledgerline/client/internal';
import { asBuffer, ledgerService, MESSAGE_BYTES_MAX, v1 } from '#protocol';
import { lookupFilter } from './grpc-lookups.ts';
import { type CallFilter, isFinal, SubmitFilter, SubmitOneFilter, type WriteCall } from './grpc-writes.ts';
import type { ProxyOptions } from './traffic.ts';

const PATHS = [
  ...Object.values(ledgerService).map(({ path }) => path),
  ...['Check', 'List', 'Watch'].map((name) => `/grpc.health.v1.Health/${name}`),
  ...['v1', 'v1alpha'].map((version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`),
];
/** The deadline of one attempt to deliver a write that was withheld. */
const DELIVERY_MS = 2_000;

/** The type of `pipe` requires a destination that accepts any chunk. */
const serialize = (bytes: unknown): Buffer => asBuffer(bytes as Uint8Array);

type Call = ServerDuplexStream<Buffer, unknown>;

/** Returns the connect URL that replaces `url` for the instance. */
export async function startGrpcProxy(url: string, options: ProxyOptions): Promise<string> {
  const proxy = new GrpcProxy(options);
  const addresses = await Promise.all(parseTarget(url).addresses.map((address) => proxy.addressFor(address)));
  return `ledgerline://${addresses.join(',')}`;
}

class GrpcProxy {
  readonly #options: ProxyOptions;
  /** The proxy's address for each address of a node. */
  readonly #addresses = new Map<string, Promise<string>>();
  readonly #nodes: Client[] = [];

  constructor(options: ProxyOptions) {
    this.#options = options;
  }

  addressFor(nodeAddress: string): Promise<string> {
    const address = this.#addresses.get(nodeAddress) ?? this.#listen(nodeAddress);
    this.#addresses.set(nodeAddress, address);
    return address;
  }

  async #listen(nodeAddress: string): Promise<string> {
    const { tls, signal } = this.#options;
    signal.throwIfAborted();
    const dialing = tls ? credentials.createSsl(tls.client.ca, tls.client.key, tls.client.cert) : credentials.createInsecure();
    // TLS does not allow an IP address as the server name.
    const node = new Client(nodeAddress, dialing, { ...CHANNEL_OPTIONS, 'grpc.ssl_target_name_override': 'localhost' });
    this.#nodes.push(node);
    const server = new Server({ 'grpc.max_receive_message_length': MESSAGE_BYTES_MAX });
    // On the wire, every call is a pair of streams.
    for (const path of PATHS) server.register(path, (call: Call) => this.#relay(call, node), serialize, asBuffer, 'bidi');
    signal.addEventListener('abort', () => {
      server.forceShutdown();
      node.close();
    });
    const serving = tls
      ? ServerCredentials.createSsl(tls.server.ca, [{ private_key: tls.server.key, cert_chain: tls.server.cert }], true)
      : ServerCredentials.createInsecure();
    return `127.0.0.1:${await promisify(server.bindAsync.bind(server))('127.0.0.1:0', serving)}`;
  }

  #relay(call: Call, node: Client): void {
    const upstream = node.makeBidiStreamRequest(call.getPath(), serialize, asBuffer, call.metadata);
    const end = (result: Partial<StatusObject>): void => {
      responses.unpipe(call);
      if (!call.writableEnded) call.emit('error', result);
    };
    const filter = this.#filterOf(call, end);
    const [requests, responses] = [transformOf(filter.request?.bind(filter)), transformOf(filter.response?.bind(filter))];
    for (const stream of [requests, responses]) stream.on('error', ({ message }) => end({ code: status.INTERNAL, details: message }));
    call.pipe(requests).pipe(upstream).pipe(responses).pipe(call, { end: false });
    // An error of the node is also reported as a status, which must follow the last response.
    const finalStatus = new Promise<StatusObject>((resolve) => upstream.on('error', () => undefined).on('status', resolve));
    responses.on('end', () => void finalStatus.then((result) => filter.isWithheld === true || end(result)));
    // grpc-js emits `cancelled` whenever a call ends.
    call.once('cancelled', () => {
      upstream.cancel();
      filter.close?.();
    });
  }

  #filterOf(call: Call, end: (result: Partial<StatusObject>) => void): CallFilter {
    const { traffic, instance } = this.#options;
    const writeCall: WriteCall = {
      traffic,
      instance,
      respond: (response) => void (call.writableEnded || call.write(response)),
      end,
      deliver: (request) => this.#deliver(request),
      addressFor: (address) => this.addressFor(address),
    };
    switch (call.getPath()) {
      case ledgerService.submit.path:
        return new SubmitFilter(writeCall);
      case ledgerService.submitOne.path:
        return new SubmitOneFilter(writeCall);
      case ledgerService.describe.path:
        return { response: (bytes) => this.#withProxyAddresses(bytes) };
      case ledgerService.tail.path:
        return { response: (bytes) => this.#reportEvents(bytes) };
      default:
        return lookupFilter(call.getPath(), traffic);
    }
  }

  async #withProxyAddresses(bytes: Uint8Array): Promise<Uint8Array> {
    const description = v1.DescribeResponse.decode(bytes);
    for (const member of description.members) member.clientAddress &&= await this.addressFor(member.clientAddress);
    return v1.DescribeResponse.encode(description).finish();
  }

  #reportEvents(bytes: Uint8Array): Uint8Array {
    const { traffic, instance } = this.#options;
    if (v1.TailMessage.decode(bytes).batches.some(({ transactions }) => transactions?.length)) traffic.decide({ type: 'event', instance });
    return bytes;
  }

  /** Sends a `SubmitOneRequest` to every node, of which only the leader accepts it. */
  async #deliver(request: Uint8Array): Promise<boolean> {
    const { path } = ledgerService.submitOne;
    const send = (node: Client): Promise<boolean> =>
      new Promise((resolve) => {
        const options = { deadline: Date.now() + DELIVERY_MS };
        node.makeUnaryRequest(path, asBuffer, v1.SubmitOneResponse.decode, request, options, (_, reply) => resolve(isFinal(reply?.result)));
      });
    return !this.#options.signal.aborted && (await Promise.all(this.#nodes.map(send))).includes(true);
  }
}

function transformOf(filter: CallFilter['request'] = (bytes) => bytes): Transform {
  return new Transform({
    objectMode: true,
    transform(bytes: Uint8Array, _encoding, done) {
      Promise.resolve(bytes)
        .then(filter)
        .then((filtered) => done(null, filtered), done);
    },
  });
}
