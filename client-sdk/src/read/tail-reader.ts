// Reads the log of one partition across streams, nodes and failures. It resumes after the last received offset, buffers
// a bounded amount for a slow consumer, and reports its state. It yields batches, which log-pages.ts decodes.

import type { WireFilter } from '../../protocol/messages.ts';
import { publishEvent } from '../api/api-events.ts';
import type { TailOptions, TailState } from '../api/api-tail.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { Abortable } from '../cluster/abort-hub.ts';
import { backoffMs } from '../cluster/backoff.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { isDenied, type NodeConnection, TransportError, transportError } from '../cluster/connection.ts';
import { overloadOf } from '../cluster/diagnosis.ts';
import { NodeChoice } from '../cluster/node-choice.ts';
import { Timer } from '../cluster/timer.ts';
import { isOfCluster } from '../input/cursor.ts';
import { catchRejection } from '../input/thenables.ts';
import { Fifo } from '../submit/fifo.ts';
import { divergedAt } from './ancestry.ts';
import { checkFork, checkHistory, type HistoryMark, markOf } from './history-mark.ts';
import { findHolder } from './log-holder.ts';
import { partitionHint } from './partition-hint.ts';
import type { ReadRights } from './read-rights.ts';
import { TailProgress } from './tail-progress.ts';
import { type ReceivedBatch, SILENCE_MS, TailStream, type TailStreamEvents } from './tail-stream.ts';

/**
 * The high and low watermarks of the buffer. The stream pauses above the first and resumes below the second. The
 * readers of a merged tail share them.
 */
const BUFFER_BYTES_HIGH = 4 * 1024 * 1024;
const BUFFER_BYTES_LOW = 1024 * 1024;
/** The overhead that is charged per batch. A filtered tail has batches without transactions. */
const BATCH_BYTES = 256;
/**
 * A silent stream may be a slow connection with a large message in transit. The silence timeout therefore doubles with
 * each new stream, until a batch arrives. So does the time to open a stream, until one opens.
 */
const TIMEOUT_DOUBLINGS_MAX = 4;
/** How long the tail waits for unresponsive nodes if all responding nodes have compacted its next offset. */
const HOLDER_WAIT_MS = 5_000;

export interface TailReaderOptions {
  readonly context: ClientContext;
  readonly partition: number;
  readonly from: number;
  /** The transaction before `from`, if the log must contain it. */
  readonly mark: HistoryMark | undefined;
  /** The number of readers that share one consumer. */
  readonly readers: number;
  /** The filter for the node to apply. The reader may still receive transactions that do not match. */
  readonly filter: WireFilter | undefined;
  readonly omitData: boolean;
  readonly assets: boolean;
  readonly tail: Pick<TailOptions, 'to' | 'node' | 'signal' | 'onState'>;
  /** See `TailStreamEvents.onRights`. */
  readonly onRights: ((rights: ReadRights) => void) | undefined;
  /** Reads the committed offset by ReadIndex, to confirm `live`. */
  readonly committedOffset: (signal: AbortSignal) => Promise<number>;
}

interface Waiter {
  readonly resolve: (batch: ReceivedBatch | undefined) => void;
  readonly reject: (error: unknown) => void;
}

export class TailReader implements TailStreamEvents, Abortable {
  readonly #options: TailReaderOptions;
  readonly #buffer = new Fifo<ReceivedBatch>();
  readonly #closing = new AbortController();
  readonly #choice: NodeChoice;
  readonly #progress: TailProgress;
  /** Nodes whose streams cannot verify `#mark`, because they have compacted it. */
  readonly #cannotVerifyMark = new WeakSet<NodeConnection>();
  #bufferBytes = 0;
  /** The next offset to be received. */
  #next: number;
  /** The last received transaction, or the initial mark. A log that lacks it has diverged. */
  #mark: HistoryMark | undefined;
  /** The initial mark has been verified against the log. */
  #isMarkFound: boolean;
  #stream: TailStream | undefined;
  #waiter: Waiter | undefined;
  #failure: LedgerlineError | undefined;
  #timer: Timer | undefined;
  #isOver = false;
  #isCancelled = false;
  #wasOpen = false;
  #failures = 0;
  /** The number of consecutive streams that timed out without a batch. */
  #silentStreams = 0;
  /** The number of consecutive streams that timed out before their first message. */
  #unopenedStreams = 0;
  /** When all responding nodes were first found to have compacted the next offset, on the monotonic clock. */
  #compactedSince: number | undefined;
  /** The nodes that lack the next offset. */
  #refusedBy: Set<string | undefined> | undefined;

  constructor(options: TailReaderOptions) {
    const { context, from, mark, tail, committedOffset } = options;
    this.#options = options;
    this.#next = from;
    this.#mark = mark;
    this.#isMarkFound = mark === undefined;
    this.#choice = new NodeChoice(context.cluster, options.partition, tail.node);
    this.#progress = new TailProgress({
      committedOffset,
      next: () => this.#next,
      hasReachedStart: () => mark !== undefined || this.#next > from,
      isUpToDate: () => this.#waiter !== undefined && this.#stream?.isMarkVerified === true && this.#stream.hasLeader,
      onConfirmed: () => {
        this.#failures = 0;
      },
      onState: (state) => this.#reportState(state),
      onOtherHistory: (offset, why) => {
        const position = { cluster: this.#mark?.cluster ?? context.cluster.id, partition: options.partition, offset };
        this.#fail(divergedAt(position, context.cluster, why));
      },
    });
  }

  /**
   * Returns the next batch, which starts at or before the next offset, or `undefined` at the end. Calls must not
   * overlap. Rejects with LedgerlineError.
   */
  next(): Promise<ReceivedBatch | undefined> {
    const batch = this.take();
    if (batch !== undefined) return Promise.resolve(batch);
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#isOver || this.#isComplete) {
      this.close();
      return Promise.resolve(undefined);
    }
    return new Promise((resolve, reject) => {
      this.#waiter = { resolve, reject };
      if (this.#progress.kind === undefined) this.#start();
      this.#progress.maybeLive();
    });
  }

  /** Returns the next batch if it is already buffered. */
  take(): ReceivedBatch | undefined {
    const batch = this.#buffer.shift();
    if (batch === undefined) return undefined;
    this.#bufferBytes -= memoryOf(batch);
    if (this.#bufferBytes <= BUFFER_BYTES_LOW / this.#options.readers) this.#stream?.resume();
    return batch;
  }

  /** Like `take`, but only if the same rights have selected the batch. */
  takeUnder(rights: ReadRights | undefined): ReceivedBatch | undefined {
    return this.#buffer.first?.rights === rights ? this.take() : undefined;
  }

  get #isComplete(): boolean {
    const { to } = this.#options.tail;
    return to !== undefined && this.#next > to && this.#isMarkFound;
  }

  /** Closes the reader. A pending `next` resolves with `undefined`. */
  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stream?.close();
    this.#closing.abort();
    this.#timer?.stop();
    const { context, tail } = this.#options;
    if (tail.signal !== undefined) context.aborts.unwatch(tail.signal, this);
    context.closing.delete(this);
    this.#progress.close();
    this.#wake();
  }

  /** The reader was cancelled, so not even buffered batches are delivered. */
  get isCancelled(): boolean {
    return this.#isCancelled;
  }

  /** Cancels the reader immediately, and discards its buffer. */
  cancel(): void {
    this.#isCancelled = true;
    this.#buffer.retain(() => false);
    this.close();
  }

  onAbort(reason: unknown): void {
    this.#cancelWith(new LedgerlineError('ABORTED', 'the tail was aborted by its signal', { cause: reason }));
  }

  onClose(): void {
    this.#cancelWith(new LedgerlineError('CLOSED', 'the client was closed'));
  }

  #cancelWith(failure: LedgerlineError): void {
    if (this.#isOver) return;
    this.#failure = failure;
    this.cancel();
  }

  #fail(failure: LedgerlineError): void {
    if (this.#isOver) return;
    this.#failure = failure;
    this.close();
  }

  #start(): void {
    const { context, tail } = this.#options;
    context.closing.add(this);
    if (tail.signal?.aborted) {
      this.onAbort(tail.signal.reason);
      return;
    }
    if (tail.signal !== undefined) context.aborts.watch(tail.signal, this);
    this.#progress.report({ kind: 'connecting', attempt: 1 });
    this.#connect(undefined);
  }

  /** Opens a stream on this connection, or on any suitable one if it is `undefined`. */
  #connect(connection: NodeConnection | undefined): void {
    (connection === undefined ? this.#choice.next() : Promise.resolve(connection))
      .then((chosen) => this.#open(chosen))
      .catch((cause: unknown) => this.#reconnect(cause));
  }

  async #open(connection: NodeConnection | undefined): Promise<void> {
    if (this.#isOver) return;
    const { context, partition, filter, omitData, assets, tail } = this.#options;
    const { cluster, ticker } = context;
    if (connection === undefined) throw new TransportError('cluster', 'no node responds', { error: cluster.lastFailure });
    let mark = this.#mark;
    if (mark !== undefined && !isOfCluster(mark, cluster.id)) {
      await cluster.findAncestry();
      if (this.#isOver) return;
      checkFork(mark, cluster);
    }
    if (mark !== undefined && this.#cannotVerifyMark.has(connection)) {
      await checkHistory({ cluster, connection, mark, signal: this.#closing.signal });
      if (this.#isOver) return;
      mark = undefined;
      this.#isMarkFound = true;
      if (this.#isComplete) return this.#wake();
    }
    const range = { mark, fromOffset: this.#next, toOffset: tail.to, filter, omitData, assets };
    const timeouts = { openingMs: timeoutAfter(this.#unopenedStreams), silenceMs: timeoutAfter(this.#silentStreams) };
    this.#stream = new TailStream({ cluster, connection, ticker, partition, ...range, ...timeouts, node: tail.node, events: this });
  }

  onOpen(stream: TailStream): void {
    if (stream !== this.#stream) return;
    this.#wasOpen = true;
    this.#unopenedStreams = 0;
    this.#progress.catchUp(this.#applied);
  }

  onRights(rights: ReadRights): void {
    this.#options.onRights?.(rights);
  }

  get #applied(): number {
    return this.#options.context.cluster.appliedOffset(this.#options.partition);
  }

  onMessage(stream: TailStream, appliedOffset: number): void {
    if (stream === this.#stream) this.#progress.onApplied(appliedOffset);
  }

  onHistory(stream: TailStream): void {
    if (stream !== this.#stream) return;
    this.#isMarkFound = true;
    if (this.#isComplete) stream.close();
    this.#progress.maybeLive();
    this.#wake();
  }

  onBatches(stream: TailStream, batches: readonly ReceivedBatch[]): void {
    if (stream !== this.#stream || this.#isOver) return;
    this.#failures = 0;
    this.#silentStreams = 0;
    this.#compactedSince = undefined;
    if (batches.length > 0) this.#refusedBy = undefined;
    for (const batch of batches) {
      // The node may have sent batches beyond the last requested offset.
      if (this.#isComplete) break;
      this.#buffer.push(batch);
      this.#bufferBytes += memoryOf(batch);
      this.#next = batch.firstOffset + batch.count;
    }
    const last = batches.at(-1);
    this.#mark = last && markOf(last, this.#options.context.cluster.id, this.#options.partition);
    this.#wake();
    if (this.#isComplete) {
      stream.close();
      return;
    }
    if (this.#bufferBytes > BUFFER_BYTES_HIGH / this.#options.readers) {
      stream.pause();
      this.#progress.onSlowConsumer(this.#applied);
    }
  }

  /** Reconnects to a node with a current replica. If there is none, the tail stays on this node. */
  onLeaderless(stream: TailStream): void {
    if (stream !== this.#stream) return;
    this.#progress.onLeaderless();
    if (this.#options.tail.node !== undefined || this.#isOver) return;
    this.#moveFrom(stream).catch((failure: unknown) => this.onEnd(stream, failure));
  }

  async #moveFrom(stream: TailStream): Promise<void> {
    const current = await this.#choice.findCurrent(stream.connection);
    if (current === undefined || this.#isOver || this.#stream !== stream) return;
    this.#closeStream(stream);
    this.#retry(new TransportError(stream.connection.address, 'the node is cut off from its leader, or has stopped applying'), current);
  }

  onLeader(stream: TailStream): void {
    if (stream === this.#stream) this.#progress.catchUp(this.#applied);
  }

  #closeStream(stream: TailStream): void {
    stream.close();
    this.#stream = undefined;
    this.#progress.cancelConfirmation();
  }

  onEnd(stream: TailStream, cause: unknown): void {
    if (stream !== this.#stream || this.#isOver) return;
    this.#closeStream(stream);
    if (stream.timedOut === 'open') this.#silentStreams++;
    if (stream.timedOut === 'opening') this.#unopenedStreams++;
    if (this.#isComplete) {
      this.#wake();
      return;
    }
    const { code, offset } = transportError(stream.connection.address, cause);
    if (code === 'COMPACTED') {
      // The node still has the next offset. Only the mark before it was compacted.
      if (offset === this.#next && !this.#cannotVerifyMark.has(stream.connection)) {
        this.#cannotVerifyMark.add(stream.connection);
        this.#connect(stream.connection);
      } else this.#onCompacted(cause, stream.connection).catch((failure: unknown) => this.#reconnect(failure));
      return;
    }
    const { cluster } = this.#options.context;
    if (!isDenied(cause)) cluster.noteFailure(stream.connection, cause);
    this.#reconnect(cause);
  }

  /** Another node may still retain the entries that this one has compacted. */
  async #onCompacted(cause: unknown, connection: NodeConnection): Promise<void> {
    const { context, partition, tail } = this.#options;
    const refusal = transportError('node', cause);
    if (tail.node !== undefined) return this.#fail(this.#compacted(refusal, refusal.offset));
    this.#refusedBy ??= new Set();
    if ((refusal.offset ?? 0) > this.#next) this.#refusedBy.add(connection.node);
    const { holder, first, isCertain } = await findHolder(context.cluster, partition, { offset: this.#next, refusedBy: this.#refusedBy });
    if (this.#isOver) return;
    this.#compactedSince ??= performance.now();
    // The read of a single offset has a deadline, within which it must report COMPACTED even if a node is down.
    const isSingleRead = this.#mark === undefined && tail.to === this.#next;
    const mayWait = !isSingleRead && performance.now() - this.#compactedSince < HOLDER_WAIT_MS;
    if (holder !== undefined || (!isCertain && mayWait)) this.#retry(cause, holder);
    else this.#fail(first === undefined ? this.#unreadable(refusal) : this.#compacted(refusal, first));
  }

  /** The offset may be in a hole of the history, whose cause only the node knows. */
  #unreadable({ message, offset, snapshot }: TransportError): LedgerlineError {
    const hint = partitionHint('COMPACTED', this.#options.partition);
    return new LedgerlineError('COMPACTED', `offset ${this.#next} cannot be read: ${message}`, { offset, snapshot, hint });
  }

  #compacted({ snapshot }: TransportError, offset: number | undefined): LedgerlineError {
    const begins = offset === undefined ? '' : `: the log begins at offset ${offset}`;
    const covered = snapshot === undefined ? '' : `, and a snapshot holds the state up to offset ${snapshot.offset}`;
    const hint = partitionHint('COMPACTED', this.#options.partition);
    return new LedgerlineError('COMPACTED', `offset ${this.#next} was compacted${begins}${covered}`, { offset, snapshot, hint });
  }

  /** Retries with backoff, indefinitely, unless the failure is final. */
  #reconnect(cause: unknown): void {
    if (this.#isOver) return;
    const failure = this.#options.context.cluster.replaced() ?? this.#terminal(cause);
    if (failure === undefined) this.#retry(cause, undefined);
    else this.#fail(failure);
  }

  #retry(cause: unknown, connection: NodeConnection | undefined): void {
    this.#failures++;
    const attempt = this.#failures;
    publishEvent('ledgerline:reconnect', () => ({ partition: this.#options.partition, attempt, cause }));
    // A node that refuses the first stream has responded, and the cause names its limit or version.
    const hasResponded = this.#wasOpen || overloadOf(cause) !== undefined || (LedgerlineError.is(cause) && cause.code === 'VERSION_SKEW');
    this.#progress.report(hasResponded ? { kind: 'reconnecting', attempt, cause } : { kind: 'connecting', attempt: attempt + 1 });
    if (this.#isOver) return;
    this.#timer?.stop();
    this.#timer = new Timer(() => this.#connect(connection), backoffMs(attempt));
  }

  /** Returns the error that ends the tail, if a retry cannot help. */
  #terminal(cause: unknown): LedgerlineError | undefined {
    if (cause instanceof LedgerlineError) {
      const isNodeSpecific = cause.code === 'WRONG_CLUSTER' || cause.code === 'VERSION_SKEW';
      return isNodeSpecific && this.#options.tail.node === undefined ? undefined : cause;
    }
    const { code, message } = transportError('node', cause);
    if (code === 'UNKNOWN_PARTITION') return new LedgerlineError(code, message, { cause });
    if (isDenied(cause)) return new LedgerlineError('FORBIDDEN', message, { cause });
    if (code === 'INVALID') return new LedgerlineError('PROTOCOL', message, { cause });
    return undefined;
  }

  #wake(): void {
    const waiter = this.#waiter;
    if (waiter === undefined || (this.#buffer.size === 0 && !this.#isOver && !this.#isComplete)) return;
    this.#waiter = undefined;
    this.next().then(waiter.resolve, waiter.reject);
  }

  #reportState(state: TailState): void {
    const fail = (cause: unknown): void =>
      this.#fail(new LedgerlineError('INVALID', 'the tail ended because its `onState` threw', { cause }));
    try {
      catchRejection(this.#options.tail.onState?.({ ...state }), fail);
    } catch (cause) {
      fail(cause);
    }
  }
}

function timeoutAfter(timeouts: number): number {
  return SILENCE_MS * 2 ** Math.min(timeouts, TIMEOUT_DOUBLINGS_MAX);
}

/** The approximate memory that a buffered batch holds, in bytes. */
function memoryOf({ transactions, outcomes }: ReceivedBatch): number {
  let bytes = BATCH_BYTES + transactions.length;
  for (const outcome of outcomes ?? []) bytes += outcome.length;
  return bytes;
}
