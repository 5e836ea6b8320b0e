// The submits of one partition. Sends what is submitted together as one message. Finds the
// leader, and retries with the same key until each call is settled or its time is over. The outcome of a failed call is
// `none` only in two cases: every attempt was answered `none`, or one attempt got an answer that no other attempt can
// change.

import type { ErrorCode } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { backoffMs, spaceMs } from '../cluster/backoff.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { isForbidden, type NodeConnection } from '../cluster/connection.ts';
import type { KeyGenerator } from '../codec/generated-key.ts';
import type { WireRefusal, WireResult } from '../codec/messages.ts';
import { bytesField } from '../codec/wire.ts';
import { PlaceWriter } from '../input/place.ts';
import type { CheckedInput } from '../input/transaction-input.ts';
import type { KeySearch } from './expired-key.ts';
import { OutgoingMessage } from './outgoing-message.ts';
import { firstAttempt, type RetryCalls } from './retries.ts';
import { SubmitCall, type SubmitCallOwner } from './submit-call.ts';
import { SubmitQueue } from './submit-queue.ts';
import { PATIENCE_MS, SubmitStream, type SubmitStreamEvents } from './submit-stream.ts';
import { UnsettledKeys } from './unsettled-keys.ts';

/**
 * Transactions and bytes that were sent and have no answer yet. Further ones wait here. This is half of a node's queue,
 * so that one client does not fill it.
 */
const OUTSTANDING_MAX = 32 * 1024;
const OUTSTANDING_BYTES_MAX = 32 * 1024 * 1024;
/**
 * Calls that wait here. Further ones fail with OVERLOADED: otherwise a caller that never waits would use up the memory.
 */
const QUEUE_MAX = 1024 * 1024;
/**
 * SEEN_AHEAD may only mean that the node's log lags behind. So a call waits so long before it believes it. That is
 * longer than a leader that lost its office needs to notice.
 */
const AHEAD_MS = 1_000;
/** If a leader lags behind what is known to be committed for so long, the submitter looks for another one. */
const AHEAD_PATIENCE_MS = 300;
/** As `failures` of `backoffMs`: waits 20 to 40 ms. */
const AHEAD_BACKOFF = 2;
const PATIENCE_DOUBLINGS_MAX = 3;
/**
 * A call was refused until its time was over, and has just been sent once more. It waits for that answer a little
 * longer: at most so many milliseconds, and at most as long again as it had. Without the answer nobody could say that
 * nothing was written. A leader that refuses answers at once.
 */
const LAST_ANSWER_MS = 500;
/** 24 days: no timer of Node.js waits longer. */
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

export interface SubmitterOptions {
  readonly context: ClientContext;
  readonly partition: number;
  readonly keys: KeyGenerator;
  /** Reads the log to settle an expired key. */
  readonly search: KeySearch;
  readonly calls: RetryCalls;
}

export class Submitter implements SubmitCallOwner, SubmitStreamEvents {
  readonly partition: number;
  readonly unsettledKeys = new UnsettledKeys();
  readonly #context: ClientContext;
  readonly #keys: KeyGenerator;
  readonly #search: KeySearch;
  readonly #calls: RetryCalls;
  readonly #places: PlaceWriter;
  readonly #streams = new Set<SubmitStream>();
  /** Calls that are not settled yet. */
  #openCalls = 0;
  readonly #timers = new Set<NodeJS.Timeout>();
  /** Keeps the process alive in place of a stream: a service may wait for nothing but a signal. */
  #vigil: NodeJS.Timeout | undefined;
  /** Decisions under way: each may submit yet. */
  #decisions = 0;
  #idleListeners: (() => void)[] = [];
  #stream: SubmitStream | undefined;
  readonly #queue: SubmitQueue;
  #isFlushPlanned = false;
  #isEstablishing = false;
  /** Why nothing is sent at the moment. */
  #pause: WireRefusal | undefined;
  #isClosed = false;
  /** How often in a row a stream failed, or a node said that it does not lead. */
  #failures = 0;
  #overloads = 0;
  #impatience = 0;
  #lastFailure: unknown;

  constructor(options: SubmitterOptions) {
    this.#context = options.context;
    this.#queue = new SubmitQueue(options.context.buffers);
    this.partition = options.partition;
    this.#places = new PlaceWriter(options.context.cluster.id, options.partition);
    this.#keys = options.keys;
    this.#search = options.search;
    this.#calls = options.calls;
  }

  /** Takes a call with its transaction. It is sent together with others: see `#planFlush`. */
  submit(call: SubmitCall, input: CheckedInput): void {
    call.isUnsettled ||= this.unsettledKeys.has(call.givenKey);
    const { commitBefore } = input.fields;
    if (commitBefore !== undefined) call.timeLimit = { commitBefore, hasEarlierCall: call.isUnsettled };
    const error = this.#refusal(call);
    if (error !== undefined) {
      // The error needs its key. Nobody sends that message.
      this.#write(call, input, new OutgoingMessage(bytesField(input.body), this.#context.buffers));
      call.fail(call.error(...error));
      return;
    }
    if (call.signal !== undefined) this.#context.aborts.watch(call.signal, call);
    // From here on it will be sent, so nothing of the caller's may run before it has its place.
    this.#write(call, input, this.#queue.messageFor(bytesField(input.body)));
    this.#openCalls++;
    this.#context.ticker.add(call, call.deadlineMs);
    this.#planFlush();
  }

  #write(call: SubmitCall, input: CheckedInput, message: OutgoingMessage): void {
    message.write(call, input);
    if (input.fields.key === undefined) call.generateKey(this.#keys, this.#context.cluster.appliedOffset(this.partition));
  }

  /** Why a call is not taken. */
  #refusal({ signal }: SubmitCall): [code: ErrorCode, message: string, cause?: unknown] | undefined {
    if (this.#isClosed) return ['CLOSED', 'the client was closed'];
    if (signal?.aborted) return ['ABORTED', 'the call was aborted by its signal', signal.reason];
    return this.#openCalls >= QUEUE_MAX ? ['OVERLOADED', `${QUEUE_MAX} submits wait already`] : undefined;
  }

  expire(call: SubmitCall): void {
    const { refusal, isInFlight, deadlineMs } = call;
    if (isInFlight && refusal !== undefined && !call.isUnsettled && !call.isOverdue) {
      call.isOverdue = true;
      this.#context.ticker.add(call, Math.min(LAST_ANSWER_MS, deadlineMs));
      return;
    }
    const { cluster } = this.#context;
    const { code, message, hint } = cluster.trouble(this.partition, deadlineMs);
    // A refusal explains the delay only if the leader has not been lost since.
    const isLeaderLost = code !== 'DEADLINE' && this.#pause === undefined;
    const last = isInFlight || isLeaderLost ? undefined : (refusal ?? this.#pause);
    if (last?.code === 'NO_SPACE' || last?.code === 'OVERLOADED') this.#fail(call, call.error(last.code, busyText(last, deadlineMs)));
    else if (last?.code === 'SEEN_AHEAD' && (call.seen ?? 0) > cluster.appliedOffset(this.partition))
      this.#fail(call, call.refusalError(last, false));
    else this.#fail(call, call.error(code, message, this.#lastFailure ?? cluster.lastFailure, hint));
  }

  abort(call: SubmitCall, reason: unknown): void {
    this.#fail(call, call.error('ABORTED', 'the call was aborted by its signal', reason));
  }

  /** Runs a decision. Settles as it does. */
  async during<T>(decision: () => Promise<T>): Promise<T> {
    this.#decisions++;
    try {
      return await decision();
    } finally {
      this.#decisions--;
      this.#tellIdle();
    }
  }

  /** Resolves as soon as no call and no decision is under way. */
  idle(): Promise<void> {
    return new Promise((resolve) => {
      this.#idleListeners.push(resolve);
      this.#tellIdle();
    });
  }

  #tellIdle(): void {
    if (this.#openCalls + this.#decisions > 0) return;
    for (const listener of this.#idleListeners.splice(0)) listener();
  }

  /** Ends all calls with CLOSED. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const call of this.#open()) this.#fail(call, call.error('CLOSED', 'the client was closed'));
    clearTimeout(this.#vigil);
    for (const timer of this.#timers) clearTimeout(timer);
    for (const stream of this.#streams) stream.close(new LedgerlineError('CLOSED', 'the client was closed'));
  }

  /** The ticker has all of them: each has a deadline. */
  #open(): SubmitCall[] {
    return this.#context.ticker.entries().filter((entry): entry is SubmitCall => entry instanceof SubmitCall && entry.isOf(this));
  }

  #release(call: SubmitCall): void {
    this.#openCalls--;
    this.#context.ticker.remove(call);
    if (call.signal !== undefined) this.#context.aborts.unwatch(call.signal, call);
    if (this.#idleListeners.length > 0) this.#tellIdle();
  }

  /** Does nothing if it has ended: who listens to the end of one call may end others, that are about to fail. */
  #fail(call: SubmitCall, error: LedgerlineError): void {
    if (call.isDone) return;
    this.#release(call);
    this.unsettledKeys.note(error.key, error.outcome);
    call.fail(error);
  }

  #succeed(call: SubmitCall, receipt: Parameters<SubmitCall['succeed']>[0]): void {
    this.#release(call);
    this.unsettledKeys.note(call.givenKey, 'committed');
    call.succeed(receipt);
  }

  /**
   * Calls of one turn of the event loop share a message. While the leader has nothing to do for this client, the first
   * ones do not wait for that: they leave after all promise callbacks that are due now, which may submit more.
   */
  #planFlush(): void {
    if (this.#isFlushPlanned || this.#pause !== undefined) return;
    this.#isFlushPlanned = true;
    const flush = (): void => {
      this.#isFlushPlanned = false;
      this.#flush();
    };
    if (this.#stream?.outstanding === 0) queueMicrotask(() => process.nextTick(flush));
    else setImmediate(flush);
  }

  #flush(): void {
    if (this.#pause !== undefined || this.#isClosed) return;
    const stream = this.#stream;
    if (stream === undefined || !stream.isReady) {
      this.#maybeEstablish();
      return;
    }
    while (stream.isWritable && stream.outstanding < OUTSTANDING_MAX && stream.outstandingBytes < OUTSTANDING_BYTES_MAX) {
      const message = this.#queue.next();
      if (message === undefined) return;
      stream.send(message);
    }
  }

  #maybeEstablish(): void {
    if (this.#isEstablishing || this.#stream !== undefined) return;
    this.#isEstablishing = true;
    this.#establish().catch((cause: unknown) => {
      this.#lastFailure = cause;
      this.#isEstablishing = false;
    });
  }

  /** Finds the leader and opens a stream to it. Repeats that until a stream is open, or there is nothing to send. */
  async #establish(): Promise<void> {
    while (!this.#isClosed && this.#stream === undefined && this.#queue.hasWork()) {
      if (this.#failures > 1) await new Promise<void>((resolve) => this.#after(backoffMs(this.#failures - 1), resolve));
      const leader = await this.#context.cluster.findLeader(this.partition);
      if (this.#isClosed) break;
      const replaced = this.#context.cluster.replaced();
      if (replaced !== undefined)
        for (const call of this.#open()) this.#fail(call, call.error(replaced.code, replaced.message, replaced.cause));
      else if (leader === undefined) this.#failures++;
      else this.#openStream(leader);
    }
    this.#isEstablishing = false;
  }

  #openStream(connection: NodeConnection): void {
    const { cluster, ticker } = this.#context;
    const patienceMs = PATIENCE_MS * 2 ** Math.min(this.#impatience, PATIENCE_DOUBLINGS_MAX);
    const stream = new SubmitStream({ cluster, ticker, connection, partition: this.partition, patienceMs, events: this });
    this.#streams.add(stream);
    this.#stream = stream;
  }

  #after(ms: number, callback: () => void): void {
    const timer = setTimeout(() => {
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

  /** The next call opens another one. */
  onIdle(stream: SubmitStream): void {
    if (this.#queue.hasWork()) return;
    if (this.#vigil === undefined) this.#keepAlive();
    stream.isDraining = true;
    if (this.#stream === stream) this.#stream = undefined;
    stream.close(undefined);
  }

  #keepAlive(): void {
    this.#vigil = setTimeout(() => this.#keepAlive(), LONGEST_TIMEOUT_MS);
  }

  onEnd(stream: SubmitStream, calls: SubmitCall[], cause: unknown): void {
    const { cluster } = this.#context;
    this.#streams.delete(stream);
    if (this.#isClosed) return;
    if (cause !== undefined) this.#lastFailure = cause;
    if (!stream.isDraining) {
      this.#failures++;
      if (calls.length > 0) this.#impatience++;
      cluster.suspect(this.partition, stream.connection);
      cluster.noteFailure(stream.connection, cause);
    }
    if (this.#stream === stream) this.#stream = undefined;
    if (isForbidden(cause)) {
      for (const call of this.#open()) this.#fail(call, call.error('FORBIDDEN', cause.message, cause));
      return;
    }
    for (const call of calls) call.refusal = undefined;
    this.#queue.retryFirst(calls);
    if (this.#queue.hasWork()) this.#planFlush();
  }

  onResultsEnd(stream: SubmitStream): void {
    if (stream.isDraining && stream.outstanding === 0) stream.close(undefined);
    this.#flush();
  }

  onResult(stream: SubmitStream, call: SubmitCall, result: WireResult): void {
    if (result.kind !== 'refused') {
      this.#onProgress();
      const { offset, duplicate } = result;
      const durable = result.kind === 'committed';
      const place = durable ? this.#places.placeOf(offset, result.entry) : undefined;
      if (!call.isDone) this.#succeed(call, { offset, place, duplicate, durable });
      call.letGo();
      return;
    }
    if (result.outcome === 'unknown' && result.code !== 'KEY_EXPIRED') call.isUnsettled = true;
    this.#onRefusal(stream, call, result);
  }

  #onProgress(): void {
    this.#failures = 0;
    this.#overloads = 0;
    this.#impatience = 0;
  }

  #onRefusal(stream: SubmitStream, call: SubmitCall, refusal: WireRefusal): void {
    call.refusal = refusal;
    switch (refusal.code) {
      case 'NOT_LEADER':
      case 'LEADERSHIP_LOST':
      case 'SHUTTING_DOWN':
        this.#leaveLeader(stream, refusal.leader);
        this.#retry(call);
        break;
      case 'OVERLOADED':
      case 'NO_SPACE':
        this.#slowDown(refusal);
        this.#retry(call);
        break;
      case 'SEEN_AHEAD':
        this.#onAhead(stream, call, refusal);
        break;
      case 'KEY_EXPIRED':
        this.#onExpired(call, refusal);
        break;
      default:
        this.#onProgress();
        if (refusal.code === 'KEY_REUSED' && call.retry !== undefined && !call.isDone) void this.#onKeyReused(call, refusal);
        else this.#fail(call, call.refusalError(refusal, true));
    }
  }

  /** Until the comparison is complete, this call may be a retry of the committed transaction. Never rejects. */
  async #onKeyReused(call: SubmitCall, refusal: WireRefusal): Promise<void> {
    call.isUnsettled = true;
    try {
      const first = refusal.offset === undefined ? undefined : await firstAttempt(this.#calls, call, refusal.offset);
      if (first === undefined) this.#fail(call, call.refusalError(refusal, true));
      else if (!call.isDone) this.#succeed(call, { offset: first.offset, place: first.place, duplicate: true, durable: true });
    } catch (cause) {
      const code = LedgerlineError.is(cause) ? cause.code : 'PROTOCOL';
      this.#fail(call, call.error(code, `the key is committed at offset ${refusal.offset}, which could not be read for comparison`, cause));
    }
  }

  /**
   * Sends nothing more on this stream. A new stream goes to the leader that the node named. If it named none, all nodes
   * are asked who leads.
   */
  #leaveLeader(stream: SubmitStream, hint: string | undefined): void {
    if (stream.isDraining) return;
    stream.isDraining = true;
    if (this.#stream === stream) this.#stream = undefined;
    this.#failures++;
    const { node } = stream.connection;
    if (node !== undefined) this.#context.cluster.notLeader(this.partition, node, hint);
  }

  /** The queue of the leader is full, or too many disks are, for all clients. Waits before anything more is sent. */
  #slowDown(refusal: WireRefusal): void {
    if (this.#pause !== undefined) return;
    this.#pause = refusal;
    this.#overloads++;
    this.#after(refusal.code === 'NO_SPACE' ? spaceMs() : backoffMs(this.#overloads), () => {
      this.#pause = undefined;
      this.#flush();
    });
  }

  /**
   * The node's log does not reach `seen`, or the birth of the key. There are three possible reasons: the leader applies
   * later than its followers; it has lost its office and does not know it; or `seen` is wrong.
   */
  #onAhead(stream: SubmitStream, call: SubmitCall, refusal: WireRefusal): void {
    if (call.isDone) return;
    const now = performance.now();
    call.aheadSince ??= now;
    const isKnown = (call.seen ?? 0) <= this.#context.cluster.appliedOffset(this.partition);
    const waitedMs = now - call.aheadSince;
    if (!isKnown && waitedMs > AHEAD_MS) {
      this.#fail(call, call.refusalError(refusal, false));
      return;
    }
    if (isKnown && waitedMs > AHEAD_PATIENCE_MS && stream === this.#stream) this.#leaveLeader(stream, undefined);
    this.#after(backoffMs(AHEAD_BACKOFF), () => {
      this.#retry(call);
      this.#planFlush();
    });
  }

  /**
   * The generated key is older than the leader's memory of keys. If no attempt can have written anything, the call gets
   * a new key. Otherwise the log has the answer: nothing can commit under the old key any longer, so either it is in
   * the log by now, or it never will be.
   */
  #onExpired(call: SubmitCall, refusal: WireRefusal): void {
    if (call.isDone) return;
    this.#context.cluster.learnApplied(this.partition, refusal.offset ?? 0);
    if (!call.isGenerated) {
      this.#fail(call, call.refusalError(refusal, false));
      return;
    }
    if (!call.isUnsettled) {
      this.#renew(call);
      return;
    }
    this.#settle(call, refusal).catch((cause: unknown) => {
      this.#fail(call, call.error('KEY_EXPIRED', 'the key expired, and the log could not be searched for it', cause));
    });
  }

  async #settle(call: SubmitCall, refusal: WireRefusal): Promise<void> {
    const { key } = call;
    if (!('generated' in key)) return;
    const found = await this.#search({
      partition: this.partition,
      key: key.generated,
      deadlineMs: call.deadlineMs,
      isWanted: () => !call.isDone,
    });
    if (call.isDone) return;
    if (found === undefined) this.#fail(call, call.refusalError(refusal, false));
    else if (found.kind === 'nowhere') {
      call.isUnsettled = false;
      this.#renew(call);
    } else if (found.isVoid)
      this.#fail(call, call.refusalError({ kind: 'refused', code: 'VOID', outcome: 'none', offset: found.offset }, true));
    else this.#succeed(call, { offset: found.offset, place: found.place, duplicate: true, durable: true });
  }

  #renew(call: SubmitCall): void {
    call.rekey(this.#keys, this.#context.cluster.appliedOffset(this.partition));
    this.#retry(call);
    this.#planFlush();
  }

  #retry(call: SubmitCall): void {
    if (call.isDone) return;
    if (call.isOverdue) this.expire(call);
    else this.#queue.retry(call);
  }
}

/** A node of an earlier version does not say whose disks are full. */
function busyText({ code, detail }: Pick<WireRefusal, 'code' | 'detail'>, ms: number): string {
  if (code === 'OVERLOADED') return `the leader had more to do than it takes for ${ms} ms`;
  return detail === undefined ? `the disk of the leader was full for ${ms} ms` : `no space for ${ms} ms: ${detail}`;
}
