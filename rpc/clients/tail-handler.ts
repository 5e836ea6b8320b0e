// Serves one tail stream: sends the applied log in order from an offset, and then follows it. A slow reader applies
// backpressure: the node buffers no backlog for it, and keeps only its next offset. scoped-selection.ts decides what a
// scoped caller is sent.
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { ServerWritableStream } from '@grpc/grpc-js';
import {
  type ByteString,
  PROTOCOL_FOLLOW,
  type ServerHello,
  type TailBatch,
  type TailRequest,
  textOfBytes,
  type WireReadRights,
} from '#protocol';
import type { PartitionService, PartitionStatus, ReleaseBudget } from '../../consensus/ports/service.ts';
import { TAIL_READ_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { Entry, Refusal } from '../../consensus/vocabulary/types.ts';
import { decodeTailRequest, encodeTailMessage } from '../protocol/tail-codec.ts';
import { CallFailure, newestSnapshot } from './call-failure.ts';
import type { CallRights } from './call-rights.ts';
import { logReadBytes, negotiateProtocol, partitionOf, type StreamOptions } from './client-session.ts';
import { pausedReadRefusal } from './paused-calls.ts';
import { redirectFailure, type TailRedirects } from './redirects.ts';
import { ResponseStream } from './response-stream.ts';
import { ScopedSelection } from './scoped-selection.ts';
import type { ScopedTails } from './scoped-tails.ts';
import { tailBatchOf } from './shared-messages.ts';
import type { TailFeed } from './tail-feed.ts';
import { scannedEntryOf, TailSelection, withAssets, withoutData } from './tail-selection.ts';

/** A tail that advances by no offset for this long, without backpressure, is waiting for its replica. */
const WAITING_MS = 1_000;
/** When a replica has been unfit for this long, it also redirects tails that advance. They might never catch up. */
const LASTING_UNFIT_MS = 3_000;

export interface TailCallOptions extends StreamOptions {
  readonly feed: (partition: PartitionService) => TailFeed;
  readonly rights: CallRights;
  readonly scopedTails: ScopedTails;
  readonly redirects: TailRedirects;
  /** The address of the client's connection. */
  readonly remote: string;
}

export class TailHandler {
  readonly #options: TailCallOptions;
  readonly #stream: ResponseStream;
  #partition: PartitionService | undefined;
  #feed: TailFeed | undefined;
  /** The hello, until the first message has carried it. */
  #hello: ServerHello | undefined;
  /** `undefined` if the caller may read everything and has no filter, or until the grant of a scoped one is checked. */
  #selection: TailSelection | ScopedSelection | undefined;
  #omitData = false;
  #addsAssets = false;
  #readBytes = 0;
  #nextOffset = 1;
  /** The index of the entry that holds `#nextOffset`. Known after the first read. */
  #nextIndex: number | undefined;
  #toOffset: number | undefined;
  /** What was applied at the last wake-up. A scoped tail reads no further, so that the feed can pace it. */
  #wakeOffset = Number.POSITIVE_INFINITY;
  #cancelApplied: () => void = () => undefined;
  #releaseSlot: () => void = () => undefined;
  #hasMore = false;
  #isForOneOffset = false;
  readonly #openedAt = performance.now();
  /** The next offset at the last heartbeat, and since when the tail has been ready for it. */
  #awaited = { offset: 0, since: this.#openedAt };

  constructor(call: ServerWritableStream<Buffer, Buffer>, options: TailCallOptions) {
    this.#options = options;
    this.#stream = new ResponseStream(call, options, {
      send: () => this.#sendApplied(),
      hasMore: () => this.#hasMore,
      resume: () => this.#startSending(),
      close: () => {
        this.#cancelApplied();
        this.#releaseSlot();
      },
    });
    try {
      this.#open(decodeTailRequest(call.request));
    } catch (cause) {
      this.#stream.handleFailure(cause);
    }
  }

  /**
   * See `HeartbeatStream.heartbeat`. A heartbeat reports the node's applied offset. With a filter, it also reports how
   * far the node has scanned.
   */
  heartbeat(isDue: boolean): boolean {
    const wrote = this.#stream.wroteSinceHeartbeat;
    this.#checkGrant();
    this.#watchProgress();
    const unreported = this.#stream.isFull ? [] : (this.#selection?.takeUnreported() ?? []);
    if (unreported.length > 0 || ((isDue || !wrote) && !this.#stream.isFull)) this.#writeBatches(unreported);
    // This limits progress reports to one per heartbeat interval, however fast the log grows.
    this.#stream.wroteSinceHeartbeat = unreported.length > 0;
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
    this.#stream.fail(failure);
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
    this.#isForOneOffset = request.toOffset === request.fromOffset;
    this.#omitData = request.omitData === true;
    this.#addsAssets = request.assets === true;
    this.#hello = hello;
    const { scope } = this.#options.rights;
    if (scope === undefined) this.#start(feed, request.filter && new TailSelection(request.filter, request.toOffset));
    else {
      this.#admit(scope, hello);
      const paused = pausedReadRefusal(node, partition, this.#options.rights);
      if (paused !== undefined) throw this.#failureOf(paused);
      // The hello waits for the check, or for the first heartbeat, so that a refusal usually precedes any message.
      ScopedSelection.open(partition, scope, request)
        .then((opened) => ('code' in opened ? this.#refuse(opened) : this.#start(feed, opened)))
        .catch((cause: unknown) => this.#stream.handleFailure(cause));
    }
  }

  /** Throws `CallFailure` if a scoped caller may not open this stream, whatever its grant. */
  #admit(scope: ByteString, { protocol }: ServerHello): void {
    if (protocol < PROTOCOL_FOLLOW) {
      const needed = `a client library and gateway of version 0.4.0 or later (protocol version ${PROTOCOL_FOLLOW})`;
      const detail = `the scoped caller '${textOfBytes(scope)}' is refused: its tails need ${needed}`;
      throw this.#failureOf({ kind: 'refused', code: 'FORBIDDEN', outcome: 'none', detail });
    }
    this.#releaseSlot = this.#options.scopedTails.admit(scope);
  }

  #start(feed: TailFeed, selection: TailSelection | ScopedSelection | undefined): void {
    if (this.#stream.hasEnded) return;
    this.#selection = selection;
    const isPaced = selection instanceof ScopedSelection;
    const wake = (): void => {
      this.#checkGrant();
      if (isPaced) this.#wakeOffset = feed.status().appliedOffset;
      this.#startSending();
    };
    this.#cancelApplied = feed.onApplied(wake, { isPaced });
    this.#writeBatches([], isPaced ? selection.rights : { name: this.#options.rights.callerName, grant: undefined });
    wake();
  }

  /** Ends a scoped tail that has lost its rights, even if it is idle or blocked. */
  #checkGrant(): void {
    const refusal = this.#selection instanceof ScopedSelection ? this.#selection.check() : undefined;
    if (refusal !== undefined) this.#refuse(refusal);
  }

  /** Covers the tails that do not reach the end of the applied log, because their reads hang or are slow. */
  #watchProgress(): void {
    if (this.#nextOffset !== this.#awaited.offset || !this.#stream.isWritable)
      this.#awaited = { offset: this.#nextOffset, since: performance.now() };
    if (this.#feed === undefined || !this.#stream.isWritable) return;
    const status = this.#feed.status();
    if (this.#isWaiting() || (status.unfit?.forMs ?? 0) >= LASTING_UNFIT_MS) this.#redirectIfDue(status);
  }

  #isWaiting(): boolean {
    return this.#nextOffset === this.#awaited.offset && performance.now() - this.#awaited.since >= WAITING_MS;
  }

  #redirectIfDue(status: PartitionStatus): void {
    if (status.unfit === undefined && status.leader !== undefined) return;
    const { redirects, remote } = this.#options;
    const awaitsOneOffset = this.#isForOneOffset && this.#nextOffset > status.appliedOffset;
    if (!redirects.maybeRedirect({ remote, openedAt: this.#openedAt, awaitsOneOffset }, status, performance.now())) return;
    this.#sendSelected(this.#selection?.takeUnreported() ?? []);
    this.fail(redirectFailure(status));
  }

  /** Whether a stalled disk withholds committed entries. The reader is then not live, even if no replica is fitter. */
  #isBlockedByDisk({ unfit, commitIndex, appliedIndex, appliedOffset }: PartitionStatus): boolean {
    return unfit?.reason === 'stalled-disk' && (appliedIndex < commitIndex || this.#nextOffset <= appliedOffset) && this.#isWaiting();
  }

  /**
   * Reads and sends until the stream is blocked or the reader has caught up. Only one loop runs at a time. Call it
   * again whenever either condition may have changed.
   */
  #startSending(): void {
    // A scoped tail reads nothing before its grant has been checked.
    if (this.#selection === undefined && this.#options.rights.scope !== undefined) return;
    this.#hasMore = true;
    this.#stream.startSending();
  }

  async #sendApplied(): Promise<void> {
    const partition = this.#partition;
    const feed = this.#feed;
    while (partition !== undefined && feed !== undefined && this.#stream.isWritable) {
      this.#hasMore = false;
      if (this.#nextOffset > Math.min(feed.status().appliedOffset, this.#wakeOffset)) {
        // While the log grows quickly, leave the progress report to the next heartbeat.
        if (!this.#stream.wroteSinceHeartbeat) this.#sendSelected(this.#selection?.takeUnreported() ?? []);
        this.#redirectIfDue(feed.status());
        return;
      }
      const schedule = this.#options.schedulerOf(partition.partition);
      if (!(await schedule(this.#readBytes, (release) => this.#maybeSendNext(partition, feed, release)))) return;
      this.#hasMore = true;
      if (this.#toOffset !== undefined && this.#nextOffset > this.#toOffset && !this.#stream.hasEnded) {
        this.#sendSelected(this.#selection?.takeUnreported() ?? []);
        this.#stream.complete();
      }
      // A tail that sends little of what it reads never triggers backpressure, so yield to let other work run.
      if (this.#selection !== undefined || this.#omitData || this.#addsAssets) await yieldToEventLoop();
    }
  }

  /** Reads and sends the next entries. Returns whether there were any. */
  async #maybeSendNext(partition: PartitionService, feed: TailFeed, release?: ReleaseBudget): Promise<boolean> {
    if (this.#stream.hasEnded) return false;
    this.#checkRetained(partition);
    const entries = await feed.read({ fromOffset: this.#nextOffset, fromIndex: this.#nextIndex, bytesMax: TAIL_READ_BYTES_MAX }, release);
    const last = entries.at(-1);
    // The read may have revealed where the archive starts, which wakes no reader.
    if (last === undefined) this.#checkRetained(partition);
    if (last === undefined || this.#stream.hasEnded) return false;
    // Only tails that receive whole entries as they are share their messages.
    if (this.#selection === undefined && !this.#omitData && !this.#addsAssets) this.#stream.write(feed.encode(entries));
    else this.#sendSelected(this.#batchesOf(partition, entries));
    this.#nextOffset = last.firstOffset + last.count;
    this.#nextIndex = last.index + 1;
    return true;
  }

  /** Throws `CallFailure`. */
  #batchesOf(partition: PartitionService, entries: readonly Entry[]): readonly TailBatch[] {
    const selection = this.#selection;
    const selected =
      selection instanceof ScopedSelection
        ? selection.select(entries)
        : (selection?.select(entries.map(scannedEntryOf)) ?? entries.map(tailBatchOf));
    const batches = 'code' in selected || !this.#addsAssets ? selected : withAssets(selected, partition);
    if ('code' in batches) throw this.#failureOf(batches);
    return batches;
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
  #writeBatches(batches: readonly TailBatch[], rights?: WireReadRights): void {
    if (this.#feed === undefined || this.#stream.hasEnded) return;
    const status = this.#feed.status();
    const { partition, appliedOffset } = status;
    const leader = batches.length === 0 && this.#isBlockedByDisk(status) ? undefined : status.leader;
    const hello = this.#hello;
    this.#hello = undefined;
    this.#stream.write(
      encodeTailMessage({ hello, partition, appliedOffset, leader, rights, batches: this.#omitData ? batches.map(withoutData) : batches }),
    );
  }

  #refuse(refusal: Refusal): void {
    if (!this.#stream.hasEnded) this.fail(this.#failureOf(refusal));
  }

  /** Audits the refusal if it is FORBIDDEN. After any other, the client tries another node. */
  #failureOf(refusal: Refusal): CallFailure {
    const { code, detail } = this.#options.rights.audited(refusal);
    if (code === 'SHUTTING_DOWN') return new CallFailure(code, 'the partition is stopping on this node: use another node');
    return new CallFailure(
      code === 'FORBIDDEN' ? code : 'OVERLOADED',
      detail ?? "the node cannot confirm or reach the leader's commit index",
    );
  }
}
