// Both ends of the probe of a client address. See "Address probes" in peer.proto.
import { connect, isIP, type Server, type Socket } from 'node:net';
import type { AddressProber, ProbeResult, ProbeTarget } from '../consensus/ports/address-prober.ts';
import { FIRST_BYTE_TIMEOUT_MS } from '../consensus/vocabulary/limits.ts';
import { endpointOf } from '../consensus/vocabulary/node-id.ts';
import type { NodeId } from '../consensus/vocabulary/types.ts';
import type { PortLimit } from './connection-limit.ts';
import { divertConnections } from './first-bytes.ts';

const PREAMBLE = 'LLPROBE1';
/** Larger than the usual MTU, so that a path that loses large packets fails the probe. */
const MESSAGE_BYTES = 2 * 1024;
/** How long an IP address that works is reused. A DNS lookup occupies a thread of the pool. */
const RESOLVED_MS = 30_000;

export interface TcpAddressProberOptions {
  readonly id: NodeId;
  /** The limit of this node's client port. */
  readonly portLimit: Pick<PortLimit, 'isFull'>;
  readonly isConnected: (node: NodeId) => boolean;
}

export class TcpAddressProber implements AddressProber {
  readonly #options: TcpAddressProberOptions;
  readonly #sockets = new Set<Socket>();
  /** By client address. `until` is on the monotonic clock. */
  readonly #resolved = new Map<string, { readonly host: string; readonly until: number }>();
  /** Whether the client port has accepted a connection in this iteration of the event loop, or in the one before. */
  #accepted: 'now' | 'before' | undefined;

  constructor(options: TcpAddressProberOptions) {
    this.#options = options;
  }

  canProbe(node: NodeId): boolean {
    return this.#options.isConnected(node);
  }

  probe({ id, clientAddress }: ProbeTarget, timeoutMs: number): Promise<ProbeResult> {
    for (const [address, { until }] of this.#resolved) if (until <= performance.now()) this.#resolved.delete(address);
    const { host, port } = endpointOf(clientAddress);
    const known = this.#resolved.get(clientAddress);
    const dialed = known?.host ?? host;
    const socket = this.#own(connect({ host: dialed, port, noDelay: true }), timeoutMs);
    let expected = messageOf(id);
    let result: ProbeResult = isIP(dialed) === 0 ? 'inconclusive' : 'missed';
    socket.once('lookup', (error: NodeJS.ErrnoException | null) => {
      if (!error || error.code === 'ENOTFOUND') result = 'missed';
    });
    socket.on('data', (bytes: Buffer) => {
      const isExpected = bytes.equals(expected.subarray(0, bytes.length));
      expected = expected.subarray(bytes.length);
      if (isExpected && expected.length > 0) return;
      result = isExpected ? 'reached' : 'inconclusive';
      this.#resolved.set(clientAddress, known ?? { host: socket.remoteAddress ?? host, until: performance.now() + RESOLVED_MS });
      socket.destroy();
    });
    socket.once('connect', () => socket.write(messageOf('')));
    return new Promise((resolve) => {
      socket.once('close', () => {
        if (result !== 'reached') this.#resolved.delete(clientAddress);
        resolve(result);
      });
    });
  }

  /** While connections wait in the kernel's backlog, each iteration of the event loop accepts at least one. */
  isPortBusy(): boolean {
    return this.#accepted !== undefined || this.#options.portLimit.isFull;
  }

  /** Answers the probes among the connections of the client port. They reach neither TLS nor HTTP/2. */
  answerOn(server: Server): void {
    divertConnections(server, {
      event: 'connection',
      matches: (firstByte) => firstByte === PREAMBLE.charCodeAt(0),
      accept: (socket, bytes) => this.#answer(this.#own(socket, FIRST_BYTE_TIMEOUT_MS), bytes),
    });
    server.on('connection', () => {
      if (this.#accepted === undefined) setImmediate(() => this.#endIteration());
      this.#accepted = 'now';
    });
  }

  /** Ends the probes in progress. Idempotent. */
  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #endIteration(): void {
    this.#accepted = this.#accepted === 'now' ? 'before' : undefined;
    if (this.#accepted !== undefined) setImmediate(() => this.#endIteration());
  }

  #answer(socket: Socket, firstBytes: Buffer): void {
    let expected = messageOf('');
    const read = (bytes: Buffer): void => {
      if (!bytes.equals(expected.subarray(0, bytes.length))) return void socket.destroy();
      expected = expected.subarray(bytes.length);
      if (expected.length === 0) socket.end(messageOf(this.#options.id));
    };
    socket.on('data', read).resume();
    read(firstBytes);
  }

  #own(socket: Socket, timeoutMs: number): Socket {
    // If this process was busy, the bytes may have arrived in time, so it polls once more.
    const timer = setTimeout(() => setImmediate(() => socket.destroy()), timeoutMs);
    this.#sockets.add(socket);
    socket.on('error', () => socket.destroy());
    return socket.once('close', () => {
      clearTimeout(timer);
      this.#sockets.delete(socket);
    });
  }
}

function messageOf(id: string): Buffer {
  return Buffer.from((PREAMBLE + id).padEnd(MESSAGE_BYTES));
}
