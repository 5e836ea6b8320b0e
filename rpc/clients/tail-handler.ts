// Serves one tail stream: sends the applied log in order from an offset, and then follows it. A slow reader applies
// backpressure: the node buffers no backlog for it, and keeps only its next offset.
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { ServerWritableStream } from '@grpc/grpc-js';
import type { ServerHello, TailBatch, TailRequest } from '#protocol';
import type { PartitionService, ReleaseBudget } from '../../consensus/ports/service.ts';
import { TAIL_READ_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import { BoundedWriter } from '../bounded-stream.ts';
import { decodeTailRequest, encodeTailMessage } from '../protocol/tail-codec.ts';
import { CallFailure, failureOf, newestSnapshot, statusOf } from './call-failure.ts';
import { logReadBytes, negotiateProtocol, partitionOf, type StreamOptions } from './client-session.ts';
import { tailBatchOf } from './shared-messages.ts';
import type { TailFeed } from './tail-feed.ts';
import { scannedEntryOf, TailSelection, withoutData } from './tail-selection.ts';

export interface TailCallOptions extends StreamOptions {
  readonly feed: (partition: PartitionService) => TailFeed;
}

export class TailHandler {
  readonly #call: ServerWritableStream<Buffer, Buffer>;
  readonly #options: TailCallOptions;
  readonly #writer: BoundedWriter;
  #partition: PartitionService | undefined;
  #feed: TailFeed | undefined;
  /** `undefined` if the tail has no filter. */
  #selection: TailSelection | undefined;
  #omitData = false;
  #readBytes = 0;
  #nextOffset = 1;
  /** The index of the entry that holds `#nextOffset`. Known after the first read. */
  #nextIndex: number | undefined;
  #toOffset: number | undefined;
  #cancelApplied: () => void = () => undefined;
  #isPumping = false;
  #hasMore = false;
  #hasEnded = false;
  #wroteSinceHeartbeat = false;

  constructor(call: ServerWritableStream<Buffer, Buffer>, options: TailCallOptions) {
    this.#call = call;
    this.#options = options;
    this.#writer = new BoundedWriter(
      call,
      () => this.#pump(),
      () => options.client.reads.waitMs(),
    );
    call.on('cancelled', () => this.#end());
    call.on('close', () => this.#end());
    try {
      this.#open(decodeTailRequest(call.request));
    } catch (cause) {
      this.#handleFailure(cause);
    }
  }

  /**
   * See `HeartbeatStream.heartbeat`. A heartbeat reports the node's applied offset. With a filter, it also reports how
   * far the node has scanned.
   */
  heartbeat(isDue: boolean): boolean {
    const wrote = this.#wroteSinceHeartbeat;
    const unreported = this.#writer.isFull ? [] : (this.#selection?.takeUnreported() ?? []);
    if (unreported.length > 0 || ((isDue || !wrote) && !this.#writer.isFull)) this.#writeBatches(unreported);
    // This limits progress reports to one per heartbeat interval, however fast the log grows.
    this.#wroteSinceHeartbeat = unreported.length > 0;
    return wrote;
  }

  /** The number of applied transactions in the requested range that have not been sent yet. */
  lag(): { readonly partition: number; readonly lag: number } | undefined {
    if (this.#partition === undefined) return undefined;
    const { partition, appliedOffset } = this.#partition.status();
    return { partition, lag: Math.max(0, Math.min(appliedOffset, this.#toOffset ?? appliedOffset) + 1 - this.#nextOffset) };
  }

  /** Closes the stream with a status. */
  fail(failure: CallFailure): void {
    if (this.#hasEnded) return;
    this.#call.emit('error', statusOf(failure));
    this.#end();
  }

  #open(request: TailRequest): void {
    const node = this.#options.node();
    const hello = negotiateProtocol(node, request.hello);
    const partition = partitionOf(node, request.partition);
    if (request.fromOffset < 1) throw new CallFailure('INVALID', 'from_offset is 0: offsets start at 1');
    if (request.toOffset !== undefined && request.toOffset < request.fromOffset) {
      throw new CallFailure('INVALID', `to_offset ${request.toOffset} is below from_offset ${request.fromOffset}`);
    }
    const feed = this.#options.feed(partition);
    this.#partition = partition;
    this.#feed = feed;
    this.#readBytes = logReadBytes(node);
    this.#nextOffset = request.fromOffset;
    this.#toOffset = request.toOffset;
    this.#omitData = request.omitData === true;
    if (request.filter !== undefined) this.#selection = new TailSelection(request.filter, request.toOffset);
    this.#cancelApplied = feed.onApplied(() => this.#pump());
    this.#writeBatches([], hello);
    this.#pump();
  }

  /**
   * Reads and sends until the stream is blocked or the reader has caught up. Only one loop runs at a time. Call it
   * again whenever either condition may have changed.
   */
  #pump(): void {
    this.#hasMore = true;
    if (this.#isPumping || this.#writer.isBlocked || this.#hasEnded) return;
    this.#isPumping = true;
    this.#sendApplied().then(
      () => {
        this.#isPumping = false;
        if (this.#hasMore && !this.#writer.isBlocked) this.#pump();
      },
      (cause: unknown) => this.#handleFailure(cause),
    );
  }

  async #sendApplied(): Promise<void> {
    const partition = this.#partition;
    const feed = this.#feed;
    while (partition !== undefined && feed !== undefined && !this.#writer.isBlocked && !this.#hasEnded) {
      this.#hasMore = false;
      if (this.#nextOffset > feed.status().appliedOffset) {
        // While the log grows quickly, leave the progress report to the next heartbeat.
        if (!this.#wroteSinceHeartbeat) this.#sendSelected(this.#selection?.takeUnreported() ?? []);
        return;
      }
      if (!(await this.#options.schedule(this.#readBytes, (release) => this.#maybeSendNext(partition, feed, release)))) return;
      this.#hasMore = true;
      if (this.#toOffset !== undefined && this.#nextOffset > this.#toOffset && !this.#hasEnded) {
        this.#sendSelected(this.#selection?.takeUnreported() ?? []);
        this.#call.end();
        this.#end();
      }
      // A tail that sends little of what it reads never triggers backpressure, so yield to let other work run.
      if (this.#selection !== undefined || this.#omitData) await yieldToEventLoop();
    }
  }

  /** Reads and sends the next entries. Returns whether there were any. */
  async #maybeSendNext(partition: PartitionService, feed: TailFeed, release?: ReleaseBudget): Promise<boolean> {
    if (this.#hasEnded) return false;
    this.#checkRetained(partition);
    const entries = await feed.read({ fromOffset: this.#nextOffset, fromIndex: this.#nextIndex, bytesMax: TAIL_READ_BYTES_MAX }, release);
    const last = entries.at(-1);
    // The read may have revealed where the archive starts, which wakes no reader.
    if (last === undefined) this.#checkRetained(partition);
    if (last === undefined || this.#hasEnded) return false;
    if (this.#selection !== undefined) this.#sendSelected(this.#selection.select(entries.map(scannedEntryOf)));
    else if (this.#omitData) this.#writeBatches(entries.map(tailBatchOf));
    else this.#write(feed.encode(entries));
    this.#nextOffset = last.firstOffset + last.count;
    this.#nextIndex = last.index + 1;
    return true;
  }

  #checkRetained(partition: PartitionService): void {
    const firstOffset = partition.firstOffset();
    if (this.#nextOffset >= firstOffset) return;
    const text = `offsets below ${firstOffset} were compacted: start from the state, or read from ${firstOffset}`;
    throw new CallFailure('COMPACTED', text, { offset: firstOffset, snapshot: newestSnapshot(partition) });
  }

  #sendSelected(batches: readonly TailBatch[]): void {
    if (batches.length > 0) this.#writeBatches(batches);
  }

  /** Without batches, the message is a heartbeat. */
  #writeBatches(batches: readonly TailBatch[], hello?: ServerHello): void {
    if (this.#feed === undefined || this.#hasEnded) return;
    const { partition, appliedOffset, leader } = this.#feed.status();
    this.#write(
      encodeTailMessage({ hello, partition, appliedOffset, leader, batches: this.#omitData ? batches.map(withoutData) : batches }),
    );
  }

  #write(message: Buffer): void {
    this.#writer.write(message);
    this.#wroteSinceHeartbeat = true;
  }

  #handleFailure(cause: unknown): void {
    const failure = failureOf(cause);
    this.#options.failed(failure);
    this.fail(failure);
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#cancelApplied();
    this.#options.ended();
  }
}
