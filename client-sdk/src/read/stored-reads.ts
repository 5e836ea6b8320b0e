// Reads the transactions that hold reused idempotency keys, so that retries can be compared with them. The log is
// served in whole entries of up to thousands of transactions. Concurrent reads of nearby offsets therefore share one
// read of the log, and any other transaction is read by its key.
import type { CommittedTransaction, KeyInput } from '../api/api.ts';
import type { TailPage } from '../api/api-tail.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import type { KeyReadOptions, StoredTransaction } from '../submit/retries.ts';
import { BatchedReads, type KeysRead, type ReadValues } from './batched-reads.ts';

/** A range of the log is cheaper than reads by key if it has this many wanted offsets, at most `GAP_MAX` apart. */
const RANGE_OFFSETS_MIN = 16;
const GAP_MAX = 32;
/** The most offsets that share a read: those of the largest message of a list. */
const SHARED_OFFSETS_MAX = 8_192;

export interface StoredSources {
  byKey(key: KeyInput, options: KeyReadOptions): Promise<StoredTransaction | undefined>;
  byOffset(offset: number, options: KeyReadOptions): Promise<StoredTransaction | undefined>;
  range(scope: CallScope, range: { readonly from: number; readonly to: number }): AsyncIterable<TailPage>;
}

export class StoredReads {
  readonly #context: ClientContext;
  readonly #sources: StoredSources;
  /** By partition. */
  readonly #batches = new Map<number, BatchedReads<number, CommittedTransaction | undefined>>();

  constructor(context: ClientContext, sources: StoredSources) {
    this.#context = context;
    this.#sources = sources;
  }

  /** Reads the transaction at the committed `offset`, which holds `key`. Rejects with LedgerlineError. */
  async read(key: KeyInput | undefined, offset: number, options: KeyReadOptions): Promise<StoredTransaction | undefined> {
    const { partition, signal, deadlineMs = this.#context.defaultDeadlineMs } = options;
    const end = performance.now() + deadlineMs;
    const remaining = (share = 1) => ({ partition, signal, deadlineMs: Math.max(1, Math.ceil((end - performance.now()) * share)) });
    const batch = this.#batches.get(partition) ?? new BatchedReads(this.#context, partition, this.#readRanges, SHARED_OFFSETS_MAX);
    this.#batches.set(partition, batch);
    const { values } = await withScope(this.#context, options, (scope) => batch.read({ keys: [offset], isLinearizable: false, scope }));
    if (values[0] !== undefined) return values[0];
    const isScoped = this.#context.cluster.isScoped();
    try {
      const found = key && (await this.#sources.byKey(key, remaining(isScoped ? 1 : 0.25)));
      if (found !== undefined) return found;
    } catch (error) {
      // The read by key fails in an earlier cluster format, or on a hung node. The log has the transaction too.
      if (isScoped) throw error;
    }
    return this.#sources.byOffset(offset, remaining());
  }

  /** A value is `undefined` if its transaction must be read alone. */
  readonly #readRanges = async ({ keys: offsets, scope }: KeysRead<number>): Promise<ReadValues<CommittedTransaction | undefined>> => {
    const found = new Map<number, CommittedTransaction | undefined>(offsets.map((offset) => [offset, undefined]));
    const ranges = denseRanges([...found.keys()]);
    const readAll = async (inner: CallScope): Promise<void> => {
      for (const range of ranges) {
        // A scoped caller gets `deltas` only for its own transactions.
        for await (const { transactions } of this.#sources.range(inner, range))
          for (const one of transactions) if (found.has(one.offset) && one.deltas !== undefined) found.set(one.offset, one);
      }
    };
    if (ranges.length > 0) {
      // A part of a range may be compacted, or the nodes may refuse a stream. The single reads get the remaining time.
      const options = { partition: scope.partition, signal: scope.signal, deadlineMs: Math.ceil(scope.remainingMs / 2) };
      await withScope(this.#context, options, readAll).catch(() => scope.check());
    }
    return { values: offsets.map((offset) => found.get(offset)), offset: 0 };
  };
}

function denseRanges(offsets: number[]): { readonly from: number; readonly to: number }[] {
  const ranges: { from: number; to: number; count: number }[] = [];
  for (const offset of offsets.sort((one, other) => one - other)) {
    const last = ranges.at(-1);
    if (last === undefined || offset - last.to > GAP_MAX) ranges.push({ from: offset, to: offset, count: 1 });
    else Object.assign(last, { to: offset, count: last.count + 1 });
  }
  return ranges.filter(({ count }) => count >= RANGE_OFFSETS_MIN).map(({ from, to }) => ({ from, to }));
}
