// What clients keep in the memory of a node while they do not go on: messages that never come to their end, and answers
// that nobody reads. If it is too much for the node, the client that holds most loses its largest calls.
import { constants, type Http2Server, type Http2Session, type ServerHttp2Stream } from 'node:http2';
import { MESSAGE_BYTES_MAX } from '@ledgerline/client/internal';
import { CLIENT_REST_MS, CLIENT_WINDOW_BYTES, CLIENTS_HELD_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { LogRpc } from '../events.ts';
import { widenSession } from '../server-options.ts';
import type { ClientUse, Rates } from './client-use.ts';
import type { ConnectedClients } from './connected-clients.ts';

/** As many times its size has a message at most once it is unpacked: so much can deflate do. */
const UNPACKED_MAX = 1_032;

/** One call, and what it holds. */
class Held {
  readonly client: ClientUse;
  readonly rates: Rates;
  readonly remote: string;
  readonly path: string;
  readonly #stream: ServerHttp2Stream;
  /** Of a message that is not there as a whole. Twice its size, since grpc-js copies it once it is. */
  unfinished = 0;
  /** The last whole message, until the node has taken it. */
  #whole = 0;

  readonly #isPacked: boolean;

  constructor(stream: ServerHttp2Stream, about: Pick<Held, 'client' | 'remote' | 'path'> & { readonly isPacked: boolean }) {
    this.#stream = stream;
    this.#isPacked = about.isPacked;
    this.client = about.client;
    this.remote = about.remote;
    this.path = about.path;
    this.rates = about.client.ratesOf(about.path);
  }

  /** Returns whether a message is whole now. grpc-js pauses the stream then, until it is taken. */
  receive(bytes: number): boolean {
    const received = this.unfinished + 2 * bytes;
    const isWhole = this.#stream.isPaused();
    this.unfinished = isWhole ? 0 : received;
    this.#whole = isWhole ? received / 2 : 0;
    if (this.#isPacked) this.#whole = Math.min(MESSAGE_BYTES_MAX, this.#whole * UNPACKED_MAX);
    return isWhole;
  }

  get bytes(): number {
    const { readableLength, writableLength } = this.#stream;
    return this.unfinished + (this.#stream.isPaused() ? this.#whole : 0) + readableLength + writableLength;
  }

  end(): void {
    this.#stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  }
}

/** The calls of one client, the largest last. */
interface Holder {
  readonly calls: { readonly call: Held; readonly bytes: number }[];
  bytes: number;
}

export class HeldMemory {
  readonly #clients: ConnectedClients;
  readonly #log: LogRpc;
  readonly #calls = new Set<Held>();
  readonly #trusted = new WeakSet<Http2Session>();
  /** Of all unfinished messages. */
  #unfinished = 0;
  /** Bytes of messages received or sent since the last check. */
  #unchecked = 0;

  constructor(clients: ConnectedClients, log: LogRpc) {
    this.#clients = clients;
    this.#log = log;
  }

  watch(http2Server: Http2Server): void {
    http2Server.on('stream', (stream, headers) => {
      const socket = stream.session?.socket;
      const remote = `${socket?.remoteAddress}:${socket?.remotePort}`;
      const { ':path': path = '', 'grpc-encoding': encoding = 'identity' } = headers;
      const call = new Held(stream, { client: this.#clients.at(remote), remote, path, isPacked: encoding !== 'identity' });
      this.#calls.add(call);
      stream.on('data', (bytes: Buffer) => this.#receive(call, bytes.length, stream.session));
      stream.once('close', () => this.#forget(call));
    });
  }

  /** Reports a message that was received or sent. A burst is checked as it grows, not only at the next heartbeat. */
  count(bytes: number): void {
    this.#unchecked += bytes;
    if (this.#unchecked >= CLIENTS_HELD_BYTES_MAX / 4) this.look();
  }

  #receive(call: Held, bytes: number, session: Http2Session | undefined): void {
    // Transactions count when they are taken, one by one: so a client hears of the first before all are paid for.
    if (call.rates !== call.client.submits) call.rates.countBytes(bytes);
    const before = call.unfinished;
    if (call.receive(bytes)) this.#trust(session);
    if (!this.#calls.has(call)) return;
    this.#unfinished += call.unfinished - before;
    if (this.#unfinished > CLIENTS_HELD_BYTES_MAX) this.look();
  }

  /** Whoever has sent a whole message may send faster. */
  #trust(session: Http2Session | undefined): void {
    if (session === undefined || session.destroyed || this.#trusted.has(session)) return;
    this.#trusted.add(session);
    widenSession(session, CLIENT_WINDOW_BYTES);
  }

  #forget(call: Held): void {
    if (this.#calls.delete(call)) this.#unfinished -= call.unfinished;
  }

  /**
   * To be called several times a second while there are calls. If they hold too much, ends some until half of it is
   * free.
   */
  look(): void {
    this.#unchecked = 0;
    const holders = new Map<ClientUse, Holder>();
    let total = 0;
    for (const call of this.#calls) {
      const { bytes } = call;
      const holder = holders.get(call.client) ?? { calls: [], bytes: 0 };
      holders.set(call.client, holder);
      holder.calls.push({ call, bytes });
      holder.bytes += bytes;
      total += bytes;
    }
    if (total <= CLIENTS_HELD_BYTES_MAX) return;
    for (const { calls } of holders.values()) calls.sort((left, right) => left.bytes - right.bytes);
    while (total > CLIENTS_HELD_BYTES_MAX / 2) {
      const greediest = [...holders.values()].reduce((most, holder) => (holder.bytes > most.bytes ? holder : most));
      const largest = greediest.calls.pop();
      if (largest === undefined) return;
      greediest.bytes -= largest.bytes;
      total -= largest.bytes;
      this.#end(largest.call, largest.bytes);
    }
  }

  #end(call: Held, bytes: number): void {
    const { client, rates, remote, path } = call;
    const detail = `'${client.name}' holds too much memory: ${bytes} bytes of a call that it does not go on with, or does not read`;
    this.#log({ kind: 'client-refused', remote, call: path.slice(path.lastIndexOf('/') + 1), code: 'OVERLOADED', detail });
    this.#forget(call);
    call.end();
    rates.rest(CLIENT_REST_MS);
  }
}
