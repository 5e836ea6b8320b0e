// Resumable downloads of a snapshot, a range of entries, or a scan of accounts. After a failure, a download resumes
// where it stopped, on another node if necessary. It times out on lack of progress, never on total time.

import { FLOW_CONTROL_WINDOW_BYTES, type ServerHello } from '../../protocol/hello.ts';
import type { CallOptions } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { CallScope, type ClientContext } from '../cluster/call-scope.ts';
import { LEADER_POLL_MS } from '../cluster/cluster.ts';
import {
  type Download,
  type DownloadMethod,
  isDenied,
  type NodeConnection,
  TransportError,
  transportError,
} from '../cluster/connection.ts';
import { overloadOf } from '../cluster/diagnosis.ts';
import { drainStream } from '../cluster/drain-stream.ts';
import { NodeChoice } from '../cluster/node-choice.ts';
import { Timer } from '../cluster/timer.ts';
import { partitionHint } from './partition-hint.ts';

/** A node is considered unreachable after this long without progress. It sends four heartbeats a second. */
const SILENCE_MS = 5_000;
/** The polling interval for the bytes of an incomplete message. */
const PROGRESS_CHECK_MS = 100;
/** This many bytes since the last message indicate a large message in transit. Heartbeats and pings are far smaller. */
const PARTIAL_MESSAGE_BYTES = 1024;
/** The initial flow-control window of HTTP/2. */
const WINDOW_BYTES_MIN = 64 * 1024;

/** One download and its progress. */
export interface ResumableRead<T> {
  readonly method: DownloadMethod;
  /** Encodes the request that resumes at the current position. */
  request(): Buffer;
  /**
   * Decodes a message and advances the position. `item` is `undefined` for a heartbeat. Throws WireError or
   * LedgerlineError.
   */
  take(bytes: Buffer): { readonly hello: ServerHello | undefined; readonly item: T | undefined };
  /** Whether everything has been received. */
  isComplete(): boolean;
  /** Finds a node that still retains the entries that another node has compacted. `undefined` if there is none. */
  findHolder?(refusedBy: NodeConnection): Promise<NodeConnection | undefined>;
  /** Chooses the node for each attempt. Default: round robin. */
  readonly choice?: Pick<NodeChoice, 'next'>;
  /** Polled until an attempt has an item. Returns whether to end it, and continue on another node. */
  mustLeave?(connection: NodeConnection): boolean;
  /** Whether a healthy node rejected the attempt, so that it should be retried. Throws LedgerlineError. */
  maybeHandleRefusal?(cause: unknown, scope: CallScope): boolean;
}

export interface ResumableReadOptions extends CallOptions {
  readonly partition: number;
  readonly node: string | undefined;
}

/**
 * Yields the items of a download in order. Rejects with LedgerlineError. `deadlineMs` limits the time without progress.
 */
export async function* readAll<T>(
  context: ClientContext,
  reading: ResumableRead<T>,
  options: ResumableReadOptions,
): AsyncGenerator<T, void> {
  const choice = reading.choice ?? new NodeChoice(context.cluster, options.partition, options.node);
  let scope = new CallScope(context, options, options);
  let holder: NodeConnection | undefined;
  let windowBytes: number | undefined;
  try {
    for (let failures = 0; !reading.isComplete(); failures++) {
      if (failures > 0) await scope.backoff(failures);
      scope.check();
      const connection = holder ?? (await choice.next());
      holder = undefined;
      if (connection === undefined) continue;
      scope.attempts++;
      const stream = new MessageStream(connection.openDownload(reading.method, reading.request(), windowBytes));
      const poll = (): void => {
        if (reading.mustLeave?.(connection)) stream.cancel();
      };
      const polling = new Timer(poll, LEADER_POLL_MS / 2, { repeats: true }).unref();
      try {
        for (let bytes = await stream.next(scope); bytes !== undefined; bytes = await stream.next(scope)) {
          const item = handleMessage(bytes, { context, connection, reading, node: options.node });
          if (item === undefined) continue;
          polling.stop();
          scope.dispose();
          yield item;
          scope = new CallScope(context, options, options);
          failures = 0;
        }
        if (!reading.isComplete()) throw new TransportError(connection.address, 'the node ended the stream');
      } catch (cause) {
        scope.check();
        if (reading.maybeHandleRefusal?.(cause, scope)) continue;
        const terminal = terminalError(cause, options.partition);
        if (terminal?.code === 'COMPACTED' && options.node === undefined) holder = await reading.findHolder?.(connection);
        if (terminal !== undefined && holder === undefined) throw terminal;
        scope.lastFailure = cause;
        scope.lastBusy = overloadOf(cause) ?? scope.lastBusy;
        windowBytes = stream.windowForRetry() ?? windowBytes;
        if (holder === undefined) context.cluster.noteFailure(connection, cause);
      } finally {
        polling.stop();
        stream.close();
      }
    }
  } finally {
    scope.dispose();
  }
}

interface Source<T> {
  readonly context: ClientContext;
  readonly connection: NodeConnection;
  readonly reading: ResumableRead<T>;
  readonly node: string | undefined;
}

function handleMessage<T>(bytes: Buffer, { context, connection, reading, node }: Source<T>): T | undefined {
  const { hello, item } = reading.take(bytes);
  if (hello !== undefined) {
    const { node: found } = context.cluster.learnHello(connection, hello);
    if (node !== undefined && found !== node)
      throw new TransportError(connection.address, `node ${found} responds at this address, not ${node}`);
  }
  return item;
}

/** Returns the final error if a retry cannot help. */
function terminalError(cause: unknown, partition: number): LedgerlineError | undefined {
  if (cause instanceof LedgerlineError) return cause;
  const error = transportError('node', cause);
  const { code, offset, index, snapshot, message } = error;
  if (isDenied(error)) return new LedgerlineError('FORBIDDEN', message, { denial: error.denial, cause });
  if (code === 'COMPACTED')
    return new LedgerlineError('COMPACTED', message, { offset: offset ?? index, snapshot, cause, hint: partitionHint(code, partition) });
  if (code === 'UNKNOWN_SNAPSHOT') return new LedgerlineError(code, message, { cause, hint: partitionHint(code, partition) });
  if (code === 'UNKNOWN_PARTITION') return new LedgerlineError(code, message, { cause });
  return code === 'INVALID' ? new LedgerlineError('PROTOCOL', message, { cause }) : undefined;
}

/** A pull-based reader of one stream's messages. */
class MessageStream {
  readonly #download: Download;
  readonly #iterator: AsyncIterator<Buffer>;
  readonly #openedAt = performance.now();
  readonly #bytesAtOpen: number;

  constructor(download: Download) {
    this.#download = download;
    this.#bytesAtOpen = download.bytesReceived();
    // A cancelled stream emits another error after its listeners are removed.
    download.stream.on('error', () => undefined);
    this.#iterator = download.stream[Symbol.asyncIterator]();
  }

  /** Returns `undefined` at the end. Rejects if the node goes silent or the call ends. Progress renews the deadline. */
  async next(scope: CallScope): Promise<Buffer | undefined> {
    const cancel = (): void => this.cancel();
    const silence = setTimeout(cancel, SILENCE_MS);
    const bytesBefore = this.#download.bytesReceived();
    let bytesSeen = bytesBefore + PARTIAL_MESSAGE_BYTES;
    const check = setInterval(() => {
      const bytes = this.#download.bytesReceived();
      if (bytes <= bytesSeen) return;
      bytesSeen = bytes;
      silence.refresh();
      scope.renew();
    }, PROGRESS_CHECK_MS);
    scope.signal.addEventListener('abort', cancel);
    try {
      const { value, done } = await this.#iterator.next();
      return done ? undefined : value;
    } finally {
      clearTimeout(silence);
      clearInterval(check);
      scope.signal.removeEventListener('abort', cancel);
    }
  }

  /**
   * Returns a flow-control window that holds one second of this stream's data, if it ran long enough to measure that.
   * A node or a proxy closes a connection whose ping queues behind data for too long. A smaller window prevents that.
   */
  windowForRetry(): number | undefined {
    const elapsedMs = performance.now() - this.#openedAt;
    const bytes = this.#download.bytesReceived() - this.#bytesAtOpen;
    if (elapsedMs < 2 * SILENCE_MS || bytes < WINDOW_BYTES_MIN) return undefined;
    return Math.min(FLOW_CONTROL_WINDOW_BYTES, Math.max(WINDOW_BYTES_MIN, Math.round((1000 * bytes) / elapsedMs)));
  }

  cancel(): void {
    this.#download.stream.cancel();
  }

  close(): void {
    drainStream(this.#download.stream);
  }
}
