// One direction of one proxied connection: forwards its bytes in order, subject to the rules that apply to it.
// proxy.ts determines which rules those are.
import type { Socket } from 'node:net';
import type { Link, LinkEffect } from './target.ts';

/** With this much queued, the flow stops reading, so that the sender is subject to backpressure. */
export const QUEUE_BYTES_MAX = 256 * 1024;
/** A throttled flow delivers at most this much at a time. */
const PACKET_BYTES = 1400;

/** The part of a proxy rule that a flow uses. */
export interface FlowRule {
  readonly effect: LinkEffect;
  /** Records that the rule has affected `bytes` bytes of this flow. */
  count(flow: Flow, bytes: number): void;
}

/** The end of a stream is queued like data, so that rules delay or withhold it too. */
type Payload = Buffer | 'end' | 'reset';

export class Flow {
  readonly link: Link;
  /** The socket that the proxy accepted, which identifies the connection. */
  readonly dialer: Socket;
  readonly #source: Socket;
  readonly #sink: Socket;
  #rules: readonly FlowRule[] = [];
  readonly #queue: { payload: Payload; readonly dueAt: number; readonly lostBy: FlowRule | undefined }[] = [];
  #queuedBytes = 0;
  /** The time until which the link is busy with earlier packets or the handshake. */
  #busyUntil = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(link: Link, { source, sink, dialer }: Readonly<Record<'source' | 'sink' | 'dialer', Socket>>) {
    this.link = link;
    this.dialer = dialer;
    this.#source = source;
    this.#sink = sink;
    source.on('data', (bytes: Buffer) => this.#receive(bytes));
    source.on('end', () => this.#enqueue('end'));
    source.on('close', () => {
      if (!source.readableEnded || !source.writableFinished) this.#enqueue('reset');
    });
    for (const event of ['connect', 'drain', 'close']) sink.on(event, () => this.#deliver());
  }

  /** Whether a rule currently prevents all delivery. */
  get isHeld(): boolean {
    const lostBy = this.#queue[0]?.lostBy;
    return this.#rules.some((rule) => rule === lostBy || rule.effect.kind === 'block' || rule.effect.kind === 'half-open');
  }

  /** The current one-way latency, without jitter. */
  get latencyMs(): number {
    return this.#rules.reduce((sum, { effect }) => sum + (effect.kind === 'delay' ? effect.ms : 0), 0);
  }

  setRules(rules: readonly FlowRule[]): void {
    this.#rules = rules;
    this.#deliver();
  }

  /** Delivers nothing for this long. */
  postpone(ms: number): void {
    this.#busyUntil = performance.now() + ms;
  }

  #receive(bytes: Buffer): void {
    const canForwardDirectly = this.#rules.length === 0 && this.#queue.length === 0 && !this.#sink.pending;
    if (!canForwardDirectly) this.#enqueue(bytes);
    else if (!this.#sink.write(bytes)) this.#source.pause();
  }

  #enqueue(payload: Payload): void {
    const bytes = typeof payload === 'string' ? 0 : payload.length;
    let dueAt = performance.now() + this.latencyMs;
    const lostBy = this.#rules.find(({ effect }) => effect.kind === 'mtu' && bytes > effect.bytes);
    for (const rule of this.#rules) {
      if (rule.effect.kind !== 'mtu' || rule === lostBy) rule.count(this, bytes);
      if (rule.effect.kind === 'delay') dueAt += Math.random() * rule.effect.jitterMs;
    }
    if (this.#rules.some(({ effect }) => effect.kind === 'discard')) return;
    this.#queue.push({ payload, dueAt, lostBy });
    this.#queuedBytes += bytes;
    this.#deliver();
  }

  /** Delivers whatever is due, and then pauses or resumes the source. */
  #deliver(): void {
    clearTimeout(this.#timer);
    const sink = this.#sink;
    if (sink.destroyed) {
      this.#queue.length = 0;
      this.#queuedBytes = 0;
    }
    let waitMs = 0;
    while (waitMs === 0 && this.#queue.length > 0 && !this.isHeld && !sink.pending && !sink.writableNeedDrain) waitMs = this.#deliverNext();
    if (waitMs > 0) this.#timer = setTimeout(() => this.#deliver(), waitMs);
    if (this.#queuedBytes >= QUEUE_BYTES_MAX || sink.writableNeedDrain) this.#source.pause();
    else this.#source.resume();
  }

  /** Delivers one packet and returns 0, or returns the time until it is due. */
  #deliverNext(): number {
    const [head] = this.#queue;
    if (head === undefined) return 0;
    const { payload, dueAt } = head;
    const rate = Math.min(...this.#rules.map(({ effect }) => (effect.kind === 'throttle' ? effect.bytesPerSecond : Infinity)));
    const bytes = typeof payload === 'string' ? 0 : Math.min(payload.length, rate === Infinity ? Infinity : PACKET_BYTES);
    const arrivesAt = Math.max(this.#busyUntil, dueAt) + (1000 * bytes) / rate;
    const waitMs = arrivesAt - performance.now();
    if (waitMs > 0) return waitMs;
    this.#busyUntil = arrivesAt;
    this.#queuedBytes -= bytes;
    if (typeof payload !== 'string' && bytes < payload.length) head.payload = payload.subarray(bytes);
    else this.#queue.shift();
    if (payload === 'end') this.#sink.end();
    else if (payload === 'reset') resetSocket(this.#sink);
    else this.#sink.write(payload.subarray(0, bytes));
    return 0;
  }
}

/** Closes a socket with a TCP reset. That is impossible before it has connected or while it is shutting down. */
export function resetSocket(socket: Socket): void {
  if (socket.destroyed) return;
  if (socket.pending || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}
