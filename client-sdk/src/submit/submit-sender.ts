// Sends the queued calls of one partition: finds the leader, keeps a stream open to it, and decides when a message is
// sent. It requeues the calls of a broken stream. result-handler.ts handles the responses.

import type { WireRefusal } from '../../protocol/codec-parts.ts';
import type { ErrorCode } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { backoffMs, spaceMs } from '../cluster/backoff.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { isForbidden, type NodeConnection } from '../cluster/connection.ts';
import { Timer } from '../cluster/timer.ts';
import type { BulkAttempt } from './bulk-attempt.ts';
import { SendWindow } from './send-window.ts';
import type { SubmitCall, SubmitMessage } from './submit-call.ts';
import { SubmitQueue } from './submit-queue.ts';
import { RESULT_TIMEOUT_MS, SLICE_CALLS, type SubmitResults, SubmitStream, type SubmitStreamEvents } from './submit-stream.ts';

/**
 * The maximum transactions and bytes in flight; further calls are queued. This is half of a node's queue, so that one
 * client cannot fill it.
 */
const OUTSTANDING_MAX = 32 * 1024;
const OUTSTANDING_BYTES_MAX = 32 * 1024 * 1024;
const TIMEOUT_DOUBLINGS_MAX = 3;
/** The longest time that a partial message waits for the results of the previous one. */
const LINGER_MS = 20;
/** With fewer calls in flight, the client is not busy, and latency matters more than the size of a message. */
const LINGER_OUTSTANDING_MIN = 8;
/** About 24.8 days, the maximum delay of a Node.js timer. */
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

export interface SubmitSenderOwner {
  readonly partition: number;
  readonly results: SubmitResults;
  /** Fails every call that has not completed. */
  failAll(code: ErrorCode, message: string, cause?: unknown): void;
}

export class SubmitSender implements SubmitStreamEvents {
  /** Call `scheduleFlush` after adding to it, except during the delivery of results, which ends with a flush. */
  readonly queue: SubmitQueue;
  readonly #context: ClientContext;
  readonly #owner: SubmitSenderOwner;
  readonly #partition: number;
  readonly #streams = new Set<SubmitStream>();
  /** They precede everything in `queue`. */
  readonly #unsentBulks: BulkAttempt[] = [];
  readonly #window = new SendWindow();
  readonly #timers = new Set<Timer>();
  /** Keeps the process alive after an idle stream is closed. A service may be waiting only for a signal. */
  #keepAliveTimer: NodeJS.Timeout | undefined;
  #stream: SubmitStream | undefined;
  #isFlushScheduled = false;
  #lingerTimer: Timer | undefined;
  #isEstablishing = false;
  #pause: WireRefusal | undefined;
  #isClosed = false;
  /** The number of consecutive stream failures and leader redirects. */
  #failures = 0;
  #overloads = 0;
  #timeoutDoublings = 0;
  #lastFailure: unknown;

  constructor(context: ClientContext, owner: SubmitSenderOwner) {
    this.queue = new SubmitQueue(context.buffers);
    this.#context = context;
    this.#owner = owner;
    this.#partition = owner.partition;
  }

  /** The stream for new messages. Earlier streams may still be draining. */
  get stream(): SubmitStream | undefined {
    return this.#stream;
  }

  /** The rejection that has paused sending, during a backoff. */
  get pause(): WireRefusal | undefined {
    return this.#pause;
  }

  get lastFailure(): unknown {
    return this.#lastFailure;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The number of items in unsent bulk attempts. */
  get unsentBulkItems(): number {
    return this.#unsentBulks.reduce((sum, { count }) => sum + count, 0);
  }

  /** Whether the stream accepts a bulk attempt of `count` items now, and that would not overtake a queued call. */
  canSendBulk(count: number): boolean {
    return !this.#window.isLimited && !this.queue.hasWork() && this.#streamWithRoom(count, this.unsentBulkItems) !== undefined;
  }

  #streamWithRoom(count: number, reserved = 0): SubmitStream | undefined {
    const stream = this.#stream;
    if (this.#isClosed || this.#pause !== undefined || stream === undefined || !hasCapacity(stream)) return undefined;
    return count <= Math.min(stream.packedTransactionsMax, OUTSTANDING_MAX - stream.outstanding - reserved) ? stream : undefined;
  }

  /** A deferred attempt is sent after the pending promise callbacks, which may cancel it. Later ones wait behind it. */
  sendBulk(attempt: BulkAttempt, isDeferred: boolean): void {
    if (this.#unsentBulks.push(attempt) > 1) return;
    if (isDeferred) queueMicrotask(() => process.nextTick(() => this.#sendBulks()));
    else this.#sendBulks();
  }

  #sendBulks(): void {
    for (let attempt = this.#unsentBulks[0]; attempt !== undefined; attempt = this.#unsentBulks[0]) {
      const stream = this.#streamWithRoom(attempt.count);
      if (stream === undefined) break;
      this.#unsentBulks.shift();
      this.#window.beforeSend(stream);
      stream.sendBulk(attempt);
    }
    this.#expandUnsent();
  }

  #expandUnsent(): void {
    if (this.#unsentBulks.length === 0) return;
    this.queue.addFirst(this.#unsentBulks.splice(0).flatMap((attempt) => attempt.expand()));
    this.scheduleFlush();
  }

  /** Replaces all bulk attempts with their calls. */
  expandAll(): void {
    this.#expandUnsent();
    for (const stream of this.#streams) stream.expandAll();
  }

  /** See `SubmitStream.deliverAll`. */
  deliverArrived(): void {
    for (const stream of this.#streams) stream.deliverAll();
  }

  /** Fails all calls with CLOSED. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.deliverArrived();
    this.#owner.failAll('CLOSED', 'the client was closed');
    clearTimeout(this.#keepAliveTimer);
    this.#lingerTimer?.stop();
    for (const timer of this.#timers) timer.stop();
    for (const stream of this.#streams) stream.close(new LedgerlineError('CLOSED', 'the client was closed'));
  }

  /**
   * Batches the calls of one event loop iteration into a message. If nothing is in flight, the batch is sent earlier:
   * after the pending promise callbacks, which may submit more.
   */
  scheduleFlush(): void {
    if (this.#isFlushScheduled || this.#pause !== undefined) return;
    this.#isFlushScheduled = true;
    const flush = (): void => {
      this.#isFlushScheduled = false;
      this.#flush();
    };
    if (this.#stream?.outstanding === 0) queueMicrotask(() => process.nextTick(flush));
    else setImmediate(flush);
  }

  #flush(): void {
    if (this.#shouldLinger()) this.#lingerTimer ??= new Timer(() => this.#sendQueued(), LINGER_MS);
    else this.#sendQueued();
  }

  /**
   * Each message can cost the nodes an entry and an fsync, so a busy client lets a partial one grow until the previous
   * one is answered. Once it has a slice of calls, or as many as are in flight, it is sent, so that client and nodes
   * work in parallel.
   */
  #shouldLinger(): boolean {
    const stream = this.#stream;
    if (stream === undefined || stream.outstanding < LINGER_OUTSTANDING_MIN || !stream.awaitsLastCall) return false;
    const { partialCount } = this.queue;
    return partialCount > 0 && partialCount < Math.min(stream.outstanding, SLICE_CALLS);
  }

  #sendQueued(): void {
    this.#lingerTimer?.stop();
    this.#lingerTimer = undefined;
    this.#sendBulks();
    if (this.#pause !== undefined || this.#isClosed) return;
    const stream = this.#stream;
    if (stream === undefined || !stream.isReady) {
      this.#maybeEstablish();
      return;
    }
    while (hasCapacity(stream)) {
      const message = this.#window.isLimited ? this.#nextLimited(stream) : this.queue.next();
      if (message === undefined) return;
      this.#window.beforeSend(stream);
      stream.send(message);
    }
    // Calls that wait for the capacity of the stream can also wait too long.
    if (stream.outstanding >= OUTSTANDING_MAX) this.#window.limit();
  }

  #nextLimited(stream: SubmitStream): SubmitMessage | undefined {
    const room = this.#window.size - stream.outstanding;
    const message = this.queue.nextWithin(room);
    if (message === undefined && room > 0) this.#window.lift();
    return message;
  }

  #maybeEstablish(): void {
    if (this.#isEstablishing || this.#stream !== undefined) return;
    this.#isEstablishing = true;
    this.#establish().catch((cause: unknown) => {
      this.#lastFailure = cause;
      this.#isEstablishing = false;
    });
  }

  /** Finds the leader and opens a stream to it. Retries until a stream is open, or there is nothing to send. */
  async #establish(): Promise<void> {
    while (!this.#isClosed && this.#stream === undefined && this.queue.hasWork()) {
      if (this.#failures > 1) await new Promise<void>((resolve) => this.after(backoffMs(this.#failures - 1), resolve));
      const leader = await this.#context.cluster.findLeader(this.#partition);
      if (this.#isClosed) break;
      const replaced = this.#context.cluster.replaced();
      if (replaced !== undefined) this.#owner.failAll(replaced.code, replaced.message, replaced.cause);
      else if (leader === undefined) this.#failures++;
      else this.#openStream(leader);
    }
    this.#isEstablishing = false;
  }

  #openStream(connection: NodeConnection): void {
    const { cluster, ticker } = this.#context;
    const { results } = this.#owner;
    const resultTimeoutMs = RESULT_TIMEOUT_MS * 2 ** Math.min(this.#timeoutDoublings, TIMEOUT_DOUBLINGS_MAX);
    const stream = new SubmitStream({
      cluster,
      ticker,
      connection,
      partition: this.#partition,
      resultTimeoutMs,
      events: this,
      results,
    });
    this.#streams.add(stream);
    this.#stream = stream;
    this.#window.onNewStream();
  }

  /** Starts a timer that `close` stops. */
  after(ms: number, callback: () => void): void {
    const timer = new Timer(() => {
      this.#timers.delete(timer);
      callback();
    }, ms);
    this.#timers.add(timer);
  }

  onReady(): void {
    this.#flush();
  }

  onWritable(): void {
    this.#flush();
  }

  /** Closes an idle stream. The next call opens a new one. */
  onIdle(stream: SubmitStream): void {
    if (this.queue.hasWork()) return;
    this.#retire(stream);
  }

  #retire(stream: SubmitStream): void {
    if (this.#keepAliveTimer === undefined) this.#keepAlive();
    stream.isDraining = true;
    if (this.#stream === stream) this.#stream = undefined;
    stream.close(undefined);
  }

  #keepAlive(): void {
    this.#keepAliveTimer = setTimeout(() => this.#keepAlive(), LONGEST_TIMEOUT_MS);
  }

  onEnd(stream: SubmitStream, calls: SubmitCall[], cause: unknown): void {
    const { cluster } = this.#context;
    this.#streams.delete(stream);
    if (this.#stream === stream) this.#stream = undefined;
    if (this.#isClosed) return;
    if (cause !== undefined) this.#lastFailure = cause;
    if (!stream.isDraining) {
      this.#failures++;
      if (calls.length > 0) this.#timeoutDoublings++;
      cluster.suspect(this.#partition, stream.connection);
      cluster.noteFailure(stream.connection, cause);
    }
    if (isForbidden(cause)) {
      this.#owner.failAll('FORBIDDEN', cause.message, cause);
      return;
    }
    this.queue.retryFirst(calls);
    if (this.queue.hasWork()) this.scheduleFlush();
  }

  onResultsEnd(stream: SubmitStream): void {
    if (stream.isDraining && stream.outstanding === 0) stream.close(undefined);
    // The callers that have just got their results may add to a lingering message.
    if (this.#lingerTimer === undefined) this.#flush();
    else this.scheduleFlush();
  }

  onTick(stream: SubmitStream): void {
    if (stream !== this.#stream) return;
    const resultsPerSecond = this.#window.onTick(stream);
    if (resultsPerSecond !== undefined) this.queue.backlog.review({ resultsPerSecond, inFlight: stream.outstanding });
    // Only calls that have already failed keep the others waiting. The leader drops what a closed stream has queued.
    if (this.#window.isLimited && stream.outstanding > 2 * this.#window.size && !stream.hasOpenCalls) this.#retire(stream);
  }

  onProgress(count = 1): void {
    this.#window.onResults(count);
    this.#failures = 0;
    this.#overloads = 0;
    this.#timeoutDoublings = 0;
  }

  /**
   * Drains this stream. The next stream goes to the leader that the node reported. Without such a hint, all nodes are
   * queried for the leader.
   */
  leaveLeader(stream: SubmitStream, hint: string | undefined): void {
    if (stream.isDraining) return;
    stream.isDraining = true;
    if (this.#stream === stream) this.#stream = undefined;
    this.#failures++;
    const { node } = stream.connection;
    if (node !== undefined) this.#context.cluster.notLeader(this.#partition, node, hint);
  }

  /** Backs off before sending anything more, because the leader's queue is full or too many disks are full. */
  slowDown(refusal: WireRefusal): void {
    if (this.#pause !== undefined) return;
    // Other causes, such as missing keys or a slow archive, are named.
    const isLoad = refusal.code === 'OVERLOADED' && (refusal.detail ?? refusal.blockedBy) === undefined;
    if (isLoad && this.#stream !== undefined) this.#window.onOverloaded(this.#stream);
    this.#pause = refusal;
    this.#overloads++;
    this.after(refusal.code === 'NO_SPACE' ? spaceMs() : backoffMs(this.#overloads), () => {
      this.#pause = undefined;
      this.#flush();
    });
  }
}

function hasCapacity(stream: SubmitStream): boolean {
  return stream.isWritable && stream.outstanding < OUTSTANDING_MAX && stream.outstandingBytes < OUTSTANDING_BYTES_MAX;
}
