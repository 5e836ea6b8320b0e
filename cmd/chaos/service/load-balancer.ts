// The TCP load balancer between the user's load generator and the instances of the service. It takes any protocol: data
// from the load generator is a request, and data from an instance is a response. Faults use it to interrupt requests
// that are in flight, and to redeliver HTTP requests.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type HttpRequest, RequestTracker, resend } from './http-requests.ts';

/** Sends a request again. Returns false if it got no final response. */
export type Delivery = (signal: AbortSignal) => Promise<boolean>;

export interface Interception {
  /** A request is on its way to an instance, or the instance has begun to respond. */
  readonly phase: 'request' | 'response';
  /** Default: any instance. */
  readonly instance?: string;
  readonly limitMs: number;
  readonly signal: AbortSignal;
}

export interface Backend {
  readonly name: string;
  readonly port: number;
}

interface Connection {
  readonly backend: string;
  isAwaitingResponse: boolean;
  /** The number of reads that the latest response has taken so far. */
  responseReads: number;
}

export class LoadBalancer {
  /** The numbers of accepted connections and forwarded requests. */
  readonly counts = { connections: 0, requests: 0 };
  /** This backend keeps its connections but gets no new ones, as after a failed health check. */
  unhealthy: string | undefined;
  readonly #backends: readonly Backend[];
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => void this.#accept(client));
  readonly #sockets = new Set<Socket>();
  readonly #connections = new Set<Connection>();
  readonly #interceptors = new Set<Interception & { resolve(backend: string): void }>();
  #onSettled: ((request: HttpRequest) => void) | undefined;

  constructor(backends: readonly Backend[]) {
    this.#backends = backends;
  }

  async listen(port: number): Promise<void> {
    await once(this.#server.listen(port, '127.0.0.1'), 'listening');
  }

  inFlight(backend: string): number {
    return [...this.#connections].filter((one) => one.backend === backend && one.isAwaitingResponse).length;
  }

  /** The backend with the longest response, which is a stream if there is any. */
  streamingBackend(): string | undefined {
    return [...this.#connections].sort((left, right) => right.responseReads - left.responseReads)[0]?.backend;
  }

  /** See `Service.intercept`. */
  intercept(interception: Interception): Promise<string | undefined> {
    const { limitMs, signal } = interception;
    return new Promise((resolve) => {
      const finish = (backend?: string): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', cancel);
        this.#interceptors.delete(interceptor);
        resolve(backend);
      };
      const cancel = (): void => finish();
      const interceptor = { ...interception, resolve: finish };
      const timer = setTimeout(cancel, signal.aborted ? 0 : limitMs);
      signal.addEventListener('abort', cancel);
      this.#interceptors.add(interceptor);
    });
  }

  /** Reports each HTTP write that gets a final response, until the result is disposed. */
  capture(listener: (delivery: Delivery) => void): Disposable {
    const { port } = this.#server.address() as AddressInfo;
    this.#onSettled = (request) => listener((signal) => resend(request, port, signal));
    return {
      [Symbol.dispose]: () => {
        this.#onSettled = undefined;
      },
    };
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Assigns connections round robin, skipping the instances that are down. */
  async #accept(client: Socket): Promise<void> {
    this.#track(client);
    const first = this.counts.connections++ % this.#backends.length;
    for (const { name, port } of [...this.#backends.slice(first), ...this.#backends.slice(0, first)]) {
      const upstream = name === this.unhealthy ? undefined : await connectToPort(port);
      if (upstream === undefined) continue;
      if (client.destroyed) upstream.destroy();
      else this.#forward(client, this.#track(upstream), name);
      return;
    }
    if (!client.destroyed) client.resetAndDestroy();
  }

  #forward(client: Socket, upstream: Socket, backend: string): void {
    const connection: Connection = { backend, isAwaitingResponse: false, responseReads: 0 };
    this.#connections.add(connection);
    const tracker = new RequestTracker();
    // This listener precedes the pipe's, so it can close the connection before the response is forwarded.
    upstream.on('data', (chunk: Buffer) => {
      const settled = tracker.handleResponseData(chunk);
      if (settled !== undefined) this.#onSettled?.(settled);
      connection.responseReads = connection.isAwaitingResponse ? 1 : connection.responseReads + 1;
      if (connection.isAwaitingResponse && this.#maybeIntercept('response', backend)) client.destroy();
      else connection.isAwaitingResponse = false;
    });
    upstream.pipe(client).pipe(upstream);
    client.on('data', (chunk: Buffer) => {
      tracker.handleRequestData(chunk);
      if (connection.isAwaitingResponse) return;
      connection.isAwaitingResponse = true;
      this.counts.requests++;
      this.#maybeIntercept('request', backend);
    });
    upstream.on('error', () => client.destroy());
    client.on('close', () => {
      this.#connections.delete(connection);
      upstream.destroy();
    });
  }

  #maybeIntercept(phase: Interception['phase'], backend: string): boolean {
    const interceptor = [...this.#interceptors].find((one) => one.phase === phase && (one.instance ?? backend) === backend);
    interceptor?.resolve(backend);
    return interceptor !== undefined;
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => socket.destroy()).on('close', () => this.#sockets.delete(socket));
  }
}

/** Tries both loopback addresses, because a service that listens on `localhost` may have either. */
export async function connectToPort(port: number): Promise<Socket | undefined> {
  for (const host of ['127.0.0.1', '::1']) {
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
    try {
      await once(socket, 'connect');
      return socket.on('error', () => socket.destroy());
    } catch {
      socket.destroy();
    }
  }
  return undefined;
}
