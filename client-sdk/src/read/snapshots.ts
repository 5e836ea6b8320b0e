// Takes, lists, verifies and downloads the snapshots of one partition, and reads its raw log entries for backups.

import {
  decodeEntriesMessage,
  decodeListSnapshotsResponse,
  decodeSnapshotChunk,
  decodeTakeSnapshotResponse,
  decodeVerifySnapshotsResponse,
  encodeFetchSnapshotRequest,
  encodePartitionRequest,
  encodeReadEntriesRequest,
} from '../../protocol/codec-snapshots.ts';
import type { LogEntry, Snapshot } from '../../protocol/types/storage.ts';
import type { CallOptions } from '../api/api.ts';
import type { EntriesOptions, FetchOptions, NodeSnapshots, NodeVerdicts } from '../api/api-storage.ts';
import { LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import { transportError } from '../cluster/connection.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { checkOptions } from '../input/arguments.ts';
import { checkOffset } from '../input/transaction-input.ts';
import { checkOptionNames } from '../input/unknown-options.ts';
import { refusalError } from '../submit/refusal-errors.ts';
import { findHolder } from './log-holder.ts';
import { nodeResponse } from './node-response.ts';
import { type ResumableRead, readAll } from './resumable-read.ts';

/** How long `list` waits for an unresponsive node. */
const NODE_MS = 2_000;
const COMPLETING_HINT = 'fetch a snapshot once `snapshots().list()` shows it';

/** The snapshots of one partition, as returned by `ledger.snapshots()`. */
export class PartitionSnapshots {
  /** The partition of the snapshots. */
  readonly partition: number;
  readonly #context: ClientContext;

  constructor(context: ClientContext, partition: number) {
    this.#context = context;
    this.partition = partition;
  }

  /**
   * Makes every node take a snapshot. Resolves with its index once the snapshot-point entry is committed. The nodes
   * write the files afterwards, and `list` shows when they are complete. A failure always has the outcome `none`,
   * because a retry just takes another snapshot.
   */
  async take(options: CallOptions = {}): Promise<number> {
    checkOptionNames('snapshots.take', options);
    const { cluster } = this.#context;
    return withScope(this.#context, { ...checkOptions(options), partition: this.partition }, async (scope) => {
      // A leader takes one snapshot at a time.
      const busy = 'is still writing a snapshot';
      const call = { method: 'takeSnapshot', request: this.#request, decode: decodeTakeSnapshotResponse, writes: false, busy } as const;
      const answer = await callLeader(cluster, scope, call);
      if (answer.kind === 'refused') throw refusalError(scope, answer);
      return answer.index;
    });
  }

  /** Lists the snapshots of every node, ordered by node id. */
  async list(options: CallOptions = {}): Promise<readonly NodeSnapshots[]> {
    checkOptionNames('snapshots.list', options);
    const call = { method: 'listSnapshots', request: this.#request, decode: decodeListSnapshotsResponse } as const;
    const query = (node: string, scope: CallScope) => nodeResponse(this.#context.cluster, scope, { ...call, node });
    return (await this.#queryAllNodes(options, NODE_MS, query)).map(({ node, response }) => ({ node, snapshots: response?.snapshots }));
  }

  /**
   * Makes every node, or only `node`, reread and verify all its snapshots. `deadlineMs` covers the whole verification.
   */
  async verify(options: CallOptions & { readonly node?: string | undefined } = {}): Promise<readonly NodeVerdicts[]> {
    checkOptionNames('snapshots.verify', options);
    const call = { method: 'verifySnapshots', request: this.#request, decode: decodeVerifySnapshotsResponse, isLong: true } as const;
    const query = (node: string, scope: CallScope) => nodeResponse(this.#context.cluster, scope, { ...call, node });
    const { node } = checkOptions(options);
    if (node === undefined)
      return (await this.#queryAllNodes(options, undefined, query)).map(({ node, response }) => ({ node, verdicts: response?.verdicts }));
    const { verdicts } = await withScope(this.#context, { ...options, partition: this.partition }, (scope) => query(node, scope));
    return [{ node, verdicts }];
  }

  /**
   * Downloads the snapshot file at a Raft index. The bytes are not verified: the trailer contains their SHA-256 (see
   * log/FORMAT.md). `deadlineMs` limits the time without progress.
   *
   * If the node has only a thin snapshot at that index, it starts to complete it, and the download fails with
   * `OVERLOADED`. Poll `list` for the result.
   */
  fetch(index: number, options: FetchOptions = {}): AsyncIterable<Uint8Array> {
    checkOptionNames('snapshots.fetch', options);
    checkOffset(index, { min: 1, what: 'index' });
    const position = checkOffset(checkOptions(options).position ?? 0, { min: 0, what: 'position' });
    const reading = this.#fetching(index, position);
    return readAll(this.#context, reading, { ...options, partition: this.partition, node: options.node });
  }

  #fetching(index: number, from: number): ResumableRead<Uint8Array> {
    const { cluster } = this.#context;
    const { partition } = this;
    let position = from;
    let snapshot: Snapshot | undefined;
    /** The node of this attempt has responded, and has no complete snapshot at the index. */
    let isIncomplete = false;
    return {
      method: 'fetchSnapshot',
      request: () => encodeFetchSnapshotRequest({ hello: cluster.hello(), partition, index, position }),
      take(bytes) {
        const chunk = decodeSnapshotChunk(bytes);
        if (chunk.hello !== undefined) isIncomplete = chunk.snapshot === undefined;
        if (chunk.snapshot !== undefined) {
          if (snapshot !== undefined && Buffer.compare(snapshot.fileDigest, chunk.snapshot.fileDigest) !== 0)
            throw new LedgerlineError('PROTOCOL', `${chunk.hello?.node} has a different snapshot at index ${index} than the previous node`);
          snapshot = chunk.snapshot;
        }
        if (chunk.data.length === 0) return { hello: chunk.hello, item: undefined };
        if (chunk.position !== position) throw new LedgerlineError('PROTOCOL', `received byte ${chunk.position}, expected ${position}`);
        position += chunk.data.length;
        return { hello: chunk.hello, item: chunk.data };
      },
      isComplete: () => snapshot !== undefined && position === snapshot.bytes,
      maybeHandleRefusal(cause) {
        const { code, message } = transportError('node', cause);
        // A completion can take minutes, and a retry on another node would start a second one.
        if (isIncomplete && code === 'OVERLOADED') throw new LedgerlineError(code, message, { cause, hint: COMPLETING_HINT });
        isIncomplete = false;
        return false;
      },
    };
  }

  readonly #request = (): Buffer => encodePartitionRequest({ hello: this.#context.cluster.hello(), partition: this.partition });

  /** A member that does not respond has no `response`. Fails only if the call is aborted or no member responded. */
  #queryAllNodes<T>(options: CallOptions, nodeMs: number | undefined, one: (node: string, scope: CallScope) => Promise<T>) {
    const { signal } = checkOptions(options);
    return withScope(this.#context, { ...options, partition: this.partition }, async (all) => {
      let failure: unknown;
      const query = async (node: string): Promise<{ readonly node: string; readonly response?: T }> => {
        try {
          const deadlineMs = Math.min(all.remainingMs, nodeMs ?? Number.POSITIVE_INFINITY);
          const limits = { partition: this.partition, deadlineMs, signal: all.signal };
          return { node, response: await withScope(this.#context, limits, (scope) => one(node, scope)) };
        } catch (cause) {
          failure = cause;
          return { node };
        }
      };
      const results = await Promise.all(this.#context.cluster.members.map(query));
      if (results.some(({ response }) => response !== undefined) && !signal?.aborted) return results;
      all.check();
      throw failure;
    });
  }
}

/** Streams the entries of every type, in order. */
export function readEntries(context: ClientContext, partition: number, options: EntriesOptions): AsyncIterable<readonly LogEntry[]> {
  const from = checkOffset(options.from ?? 1, { min: 1, what: 'from' });
  const to = options.to === undefined ? undefined : checkOffset(options.to, { min: 0, what: 'to' });
  let next = from;
  let end = to;
  const reading: ResumableRead<readonly LogEntry[]> = {
    method: 'readEntries',
    request: () => encodeReadEntriesRequest({ hello: context.cluster.hello(), partition, fromIndex: next, toIndex: end }),
    take(bytes) {
      const { hello, appliedIndex, entries } = decodeEntriesMessage(bytes);
      // The first node to respond fixes the end. After a failover, another node may need time to reach it.
      end ??= appliedIndex;
      for (const entry of entries) {
        if (entry.index !== next) throw new LedgerlineError('PROTOCOL', `received entry ${entry.index}, expected ${next}`);
        next++;
      }
      return { hello, item: entries.length === 0 ? undefined : entries };
    },
    isComplete: () => end !== undefined && next > end,
    findHolder: async (refusedBy) => (await findHolder(context.cluster, partition, { index: next, refusedBy })).holder,
  };
  return readAll(context, reading, { ...options, partition, node: options.node });
}
