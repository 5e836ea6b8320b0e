// Creates a gRPC client with two abilities that grpc-js lacks. It can start at any record of a DNS name, whereas
// `shuffleAddressList` never moves the second record to the front. Closing it destroys its sockets, whereas grpc-js
// leaves a pending connect, TLS handshake or write open, which keeps the process alive.
import { type ChannelCredentials, type ChannelOptions, Client, connectivityState, experimental } from '@grpc/grpc-js';

/** Policy names are global. This one differs from that of earlier releases, which may run in the same process. */
const POLICY = 'ledgerline_dial';
const SERVICE_CONFIG = JSON.stringify({ loadBalancingConfig: [{ [POLICY]: {} }] });
const ROTATION_OPTION = 'ledgerline.rotation';
/** A channel option: the `SocketSignals` of the channel. */
export const SIGNAL_OPTION = 'ledgerline.signal';
/** How long an open connection may take to close gracefully. */
const CLOSE_GRACE_MS = 1_000;

export interface DialedClient {
  readonly client: Client;
  close(): void;
}

/** Options with which `dial` tries all records, starting at this position. 0 keeps the order of the resolver. */
export function withRotation(options: ChannelOptions, rotation: number): ChannelOptions {
  return { ...options, [ROTATION_OPTION]: rotation };
}

/** The client connects at its first call. */
export function dial(address: string, credentials: ChannelCredentials, options: ChannelOptions): DialedClient {
  experimental.registerLoadBalancerType(POLICY, DialPolicy, DialConfig);
  const sockets = new SocketSignals();
  const client = new Client(address, credentials, { ...options, [SIGNAL_OPTION]: sockets, 'grpc.service_config': SERVICE_CONFIG });
  const close = (): void => {
    const graceMs = isConnected({ client }) ? CLOSE_GRACE_MS : 0;
    client.close();
    setTimeout(() => sockets.abort(), graceMs).unref();
  };
  return { client, close };
}

export function isConnected({ client }: Pick<DialedClient, 'client'>): boolean {
  return client.getChannel().getConnectivityState(false) === connectivityState.READY;
}

/**
 * Gives each socket its own signal, which only that socket keeps alive. `net` does not remove its listener from the
 * signal of a closed socket, so a shared signal would retain every failed connection attempt.
 */
class SocketSignals {
  readonly #controllers = new WeakMap<AbortSignal, AbortController>();
  #references: WeakRef<AbortController>[] = [];
  #isAborted = false;

  create(): AbortSignal {
    if (this.#isAborted) return AbortSignal.abort();
    const controller = new AbortController();
    this.#controllers.set(controller.signal, controller);
    this.#references = [...this.#references.filter((reference) => reference.deref() !== undefined), new WeakRef(controller)];
    return controller.signal;
  }

  abort(): void {
    this.#isAborted = true;
    for (const reference of this.#references) reference.deref()?.abort();
  }
}

class DialPolicy extends experimental.ChildLoadBalancerHandler {
  override updateAddressList(...[resolved, , options, note]: Parameters<experimental.LoadBalancer['updateAddressList']>): boolean {
    const { [ROTATION_OPTION]: rotation = 0, [SIGNAL_OPTION]: sockets } = options;
    const endpoints = resolved.ok ? { ...resolved, value: withSignal(rotated(resolved.value, rotation), sockets) } : resolved;
    return super.updateAddressList(endpoints, experimental.parseLoadBalancingConfig({ pick_first: {} }), options, note);
  }
}

/** grpc-js passes each address to `net.connect` as its options. This is the only way to reach a connecting socket. */
function withSignal(endpoints: readonly experimental.Endpoint[], sockets: SocketSignals): experimental.Endpoint[] {
  return endpoints.map(({ addresses }) => ({
    addresses: addresses.map((address) => ({
      ...address,
      get signal() {
        return sockets.create();
      },
    })),
  }));
}

/** Sorts first, because a DNS server that rotates its records could cancel out this rotation. */
function rotated(endpoints: readonly experimental.Endpoint[], rotation: number): readonly experimental.Endpoint[] {
  if (rotation === 0) return endpoints;
  const { endpointToString } = experimental;
  const sorted = [...endpoints].sort((one, other) => (endpointToString(one) < endpointToString(other) ? -1 : 1));
  return [...sorted.splice(rotation % sorted.length), ...sorted];
}

class DialConfig implements experimental.TypedLoadBalancingConfig {
  static createFromJson(): DialConfig {
    return new DialConfig();
  }

  getLoadBalancerName(): string {
    return POLICY;
  }

  toJsonObject(): object {
    return { [POLICY]: {} };
  }
}
