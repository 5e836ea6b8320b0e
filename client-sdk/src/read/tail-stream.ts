// One tail stream to one node. It verifies the node's identity, checks that batches have no gaps or overlaps, and
// detects missed heartbeats. tail-reader.ts handles a broken stream.
import type { ClientReadableStream } from '@grpc/grpc-js';
import type { WireReadRights } from '../../protocol/codec-rights.ts';
import type { TailBatch, TailMessage, WireFilter } from '../../protocol/messages.ts';
import { decodeTailMessage, encodeTailRequest } from '../../protocol/tail-codec.ts';
import { WireError } from '../../protocol/wire.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { type NodeConnection, TransportError, transportError } from '../cluster/connection.ts';
import { drainStream } from '../cluster/drain-stream.ts';
import { TICK_MS, type Ticker } from '../cluster/ticker.ts';
import { checkMark, type HistoryMark } from './history-mark.ts';
import { type ReadRights, readRightsOf } from './read-rights.ts';

/** After this long without a message (four missed heartbeats), the node is considered paused or unreachable. */
export const SILENCE_MS = 1_000;
/** A node that names no leader for this long may be partitioned from its cluster, or have stopped applying. */
const LEADERLESS_MS = 2_000;
/** A closed stream with more offsets left is cancelled: under a filter, the node could scan long and send little. */
const DRAIN_OFFSETS_MAX = 10_000;

export interface ReceivedBatch extends TailBatch {
  /** The rights that selected it, if the node reports them. Consecutive batches of one grant share the object. */
  rights?: ReadRights | undefined;
}

export interface TailStreamEvents {
  /** The first message has arrived, and is from the expected node. */
  onOpen(stream: TailStream): void;
  /** The node has reported the caller's rights. If it throws, the stream ends with that error. */
  onRights(rights: ReadRights): void;
  /** Called for every message, with the node's applied offset. */
  onMessage(stream: TailStream, appliedOffset: number): void;
  /** The node's log contains the transaction that `options.mark` identifies. Called only if there is a mark. */
  onHistory(stream: TailStream): void;
  /** `batches` is never empty. */
  onBatches(stream: TailStream, batches: readonly ReceivedBatch[]): void;
  /** The node has had no leader for `LEADERLESS_MS`, so it may be behind without knowing it. */
  onLeaderless(stream: TailStream): void;
  /** The node has a leader again. */
  onLeader(stream: TailStream): void;
  /** The stream has ended. Called once. `cause` is `undefined` if the whole requested range was received. */
  onEnd(stream: TailStream, cause: unknown): void;
}

export interface TailStreamOptions {
  readonly cluster: Cluster;
  readonly connection: NodeConnection;
  readonly ticker: Ticker;
  readonly partition: number;
  /** The transaction immediately before `fromOffset`, if the log must contain it. */
  readonly mark: HistoryMark | undefined;
  readonly fromOffset: number;
  readonly toOffset: number | undefined;
  /** `undefined` selects all transactions. */
  readonly filter: WireFilter | undefined;
  readonly omitData: boolean;
  readonly assets: boolean;
  /** The id of the required node, or `undefined` for any. */
  readonly node: string | undefined;
  /** The time for its first message, which may include that for a new connection. */
  readonly openingMs: number;
  /** The open stream fails after this long without a message. */
  readonly silenceMs: number;
  readonly events: TailStreamEvents;
}

export class TailStream {
  readonly connection: NodeConnection;
  readonly #options: TailStreamOptions;
  readonly #stream: ClientReadableStream<Buffer>;
  readonly #stopWatching: () => void;
  readonly #toOffset: number | undefined;
  /** The expected first offset of the next batch. */
  #next: number;
  /** The mark has been verified. No batches are delivered before that. */
  isMarkVerified: boolean;
  /** Set if the stream has timed out. */
  timedOut: 'opening' | 'open' | undefined;
  /** The last message named a leader. A node that has stopped applying names none. */
  hasLeader = true;
  #rights: ReadRights | undefined;
  #isFirstBatch = true;
  #isOpen = false;
  #isOver = false;
  #isPaused = false;
  #silentTicks = 0;
  #leaderlessTicks = 0;
  #reportedLeaderless = false;

  constructor(options: TailStreamOptions) {
    const { connection, cluster, partition, mark, filter, omitData, assets } = options;
    this.#options = options;
    this.connection = connection;
    this.isMarkVerified = mark === undefined;
    // The entry of the mark is read again: its chain digest covers everything before it.
    const fromOffset = mark?.offset ?? options.fromOffset;
    const toOffset = options.toOffset === undefined ? undefined : Math.max(options.toOffset, fromOffset);
    this.#toOffset = toOffset;
    this.#next = fromOffset;
    const request = encodeTailRequest({ hello: cluster.hello(), partition, fromOffset, toOffset, filter, omitData, assets });
    this.#stream = connection.openReading('tail', request);
    this.#stream.on('data', (bytes: Buffer) => this.#onData(bytes));
    this.#stream.on('error', (error: unknown) => this.#end(transportError(connection.address, error)));
    this.#stream.on('end', () => this.#onEnd());
    this.#stopWatching = options.ticker.watch(() => this.#onTick());
  }

  /** Stops reading. HTTP/2 flow control then applies backpressure to the node. */
  pause(): void {
    if (this.#isPaused) return;
    this.#isPaused = true;
    this.#stream.pause();
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#silentTicks = 0;
    this.#stream.resume();
  }

  /** Closes the stream without calling `onEnd`. */
  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stopWatching();
    if (this.#isNearEnd) drainStream(this.#stream);
    else this.#stream.cancel();
  }

  /** The rest of the range is short and committed, so the node is about to end the stream. */
  get #isNearEnd(): boolean {
    const { cluster, partition } = this.#options;
    const to = this.#toOffset;
    return to !== undefined && to <= cluster.appliedOffset(partition) && to - this.#next < DRAIN_OFFSETS_MAX;
  }

  #end(cause: unknown): void {
    if (this.#isOver) return;
    if (cause !== undefined) this.#stream.cancel();
    this.close();
    this.#options.events.onEnd(this, cause);
  }

  #onEnd(): void {
    const isComplete = this.#toOffset !== undefined && this.#next > this.#toOffset;
    this.#end(isComplete ? undefined : new TransportError(this.connection.address, 'the node ended the stream'));
  }

  #onData(bytes: Buffer): void {
    if (this.#isOver) return;
    this.#silentTicks = 0;
    try {
      this.#handle(decodeTailMessage(bytes));
    } catch (cause) {
      this.#end(cause);
    }
  }

  #handle(message: TailMessage): void {
    const { cluster, events, node, partition } = this.#options;
    if (!this.#isOpen || message.hello !== undefined) {
      const hello = cluster.learnHello(this.connection, message.hello);
      if (node !== undefined && hello.node !== node) {
        throw new TransportError(this.connection.address, `node ${hello.node} responds at this address, not ${node}`);
      }
    }
    if (message.partition !== partition)
      throw new WireError(`a message of partition ${message.partition} on the stream of partition ${partition}`);
    cluster.learnApplied(partition, message.appliedOffset);
    this.#learnRights(message.rights);
    if (this.#isOver) return;
    this.hasLeader = message.leader !== undefined;
    if (!this.#isOpen) {
      this.#isOpen = true;
      events.onOpen(this);
    } else if (this.hasLeader && this.#reportedLeaderless) {
      this.#reportedLeaderless = false;
      events.onLeader(this);
    }
    events.onMessage(this, message.appliedOffset);
    if (message.batches.length === 0 || this.#isOver) return;
    for (const batch of message.batches) this.#checkContiguous(batch);
    for (const batch of message.batches) (batch as ReceivedBatch).rights = this.#learnRights(batch.scope?.rights);
    const batches = this.isMarkVerified ? message.batches : this.#afterMark(message.batches);
    if (batches.length > 0 && !this.#isOver) events.onBatches(this, batches);
  }

  /** Returns the rights that are now in force. */
  #learnRights(reported: WireReadRights | undefined): ReadRights | undefined {
    if (reported === undefined) return this.#rights;
    this.#rights = readRightsOf(reported);
    this.#options.events.onRights(this.#rights);
    return this.#rights;
  }

  /**
   * Verifies the mark against the first batches of the stream, and returns those that follow it. Throws OTHER_HISTORY.
   */
  #afterMark(batches: readonly TailBatch[]): readonly TailBatch[] {
    const { cluster, mark, events } = this.#options;
    const [first] = batches;
    if (mark === undefined || first === undefined) return batches;
    checkMark(first, mark, cluster);
    this.isMarkVerified = true;
    events.onHistory(this);
    return first.firstOffset + first.count - 1 === mark.offset ? batches.slice(1) : batches;
  }

  /**
   * Only the first batch may start before the expected offset. With a filter or a grant, each later batch reports the
   * offset from which it covers the log.
   */
  #checkContiguous(batch: TailBatch): void {
    const usesFirstOffset = this.#isFirstBatch || (this.#options.filter === undefined && batch.scope === undefined);
    const first = usesFirstOffset ? batch.firstOffset : (batch.selection?.fromOffset ?? batch.firstOffset);
    const isContiguous = this.#isFirstBatch ? first <= this.#next : first === this.#next;
    const after = batch.firstOffset + batch.count;
    const isPastRange = batch.selection !== undefined && batch.firstOffset > (this.#toOffset ?? batch.firstOffset);
    if (!isContiguous || isPastRange || after <= this.#next) {
      const text = `${this.connection.address} sent offsets ${first} to ${after - 1}, expected ${this.#next}`;
      throw new LedgerlineError('PROTOCOL', text, { offset: this.#next });
    }
    this.#isFirstBatch = false;
    this.#next = after;
  }

  #onTick(): void {
    if (this.#isPaused) return;
    this.#silentTicks++;
    this.#leaderlessTicks = this.hasLeader ? 0 : this.#leaderlessTicks + 1;
    const silenceMs = this.#isOpen ? this.#options.silenceMs : this.#options.openingMs;
    if (this.#silentTicks > silenceMs / TICK_MS) {
      this.timedOut = this.#isOpen ? 'open' : 'opening';
      this.#end(new TransportError(this.connection.address, `no message for ${silenceMs} ms`));
    } else if (this.#leaderlessTicks > LEADERLESS_MS / TICK_MS) {
      this.#leaderlessTicks = 0;
      this.#reportedLeaderless = true;
      this.#options.events.onLeaderless(this);
    }
  }
}
