// Reads the key-value state of one partition: single keys, and paginated ranges. Each response is a snapshot at the
// offset that it reports.

import type { WireRefusal } from '../../protocol/codec-parts.ts';
import type { ReadStateAnswer, WireReadAt, WireStateQuery } from '../../protocol/codec-state.ts';
import { decodeReadStateResponse, encodeReadStateRequest } from '../../protocol/codec-state.ts';
import type { ReadAt, StateEntry, StatePage, StateRangeOptions, StateReadOptions, StateValue, StateValues } from '../api/api-storage.ts';
import { invalid, unexpectedAnswer } from '../api/errors.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import { callNode } from '../cluster/leader-call.ts';
import { NodeChoice } from '../cluster/node-choice.ts';
import { checkList, checkOptions, shown } from '../input/arguments.ts';
import { bytesOf, checkOffset, stateKey } from '../input/transaction-input.ts';
import { checkOptionNames } from '../input/unknown-options.ts';
import { refusalError } from '../submit/refusal-errors.ts';

/** The maximum number of keys in one read. */
const KEYS_MAX = 1_024;
/** The maximum number of entries in one page. A node also ends a page at about 1 MiB. */
const PAGE_ENTRIES_MAX = 1_000;
/** How long a node may first wait for its state to be fresh enough. Shorter than the timeout of an attempt. */
const WAIT_MS = 800;

type Answer<K> = Extract<ReadStateAnswer, { readonly kind: K }>;

/** The key-value state that results from the puts and deletes of one partition, as returned by `ledger.state()`. */
export class PartitionState {
  /** The partition that this handle reads. */
  readonly partition: number;
  readonly #context: ClientContext;

  constructor(context: ClientContext, partition: number) {
    this.#context = context;
    this.partition = partition;
  }

  /** Returns the value of a key, and the offset at which it was read. A failure always has the outcome `none`. */
  async get(key: string | Uint8Array, options: StateReadOptions = {}): Promise<StateValue> {
    const { values, offset } = await this.multiGet([key], options);
    return { value: values[0], offset };
  }

  /** Returns the values of up to 1,024 keys, all at one offset. */
  async multiGet(keys: readonly (string | Uint8Array)[], options: StateReadOptions = {}): Promise<StateValues> {
    checkOptionNames('state.get', options);
    checkKeyCount(checkList(keys, 'the keys').length);
    const wanted = keys.map(stateKey);
    const { values, offset } = valuesOf(await this.#read({ kind: 'get-many', keys: wanted }, options), wanted);
    return { values, offset };
  }

  /**
   * Reads a range of keys in byte order, page by page. Each page is a snapshot at its own offset, and is not older than
   * the previous page. Several pages form one snapshot only if their offsets are equal. `deadlineMs` applies to each
   * page.
   */
  range(options: StateRangeOptions = {}): StateRange {
    checkOptionNames('state.range', options);
    const { from, to } = bounds(checkOptions(options));
    const limit = options.limit === undefined ? Number.POSITIVE_INFINITY : checkOffset(options.limit, { min: 0, what: 'limit' });
    const { at: first, node, deadlineMs, signal } = options;
    wireAt(first);
    const read = async (query: WireStateQuery, at: ReadAt | undefined): Promise<Answer<'pairs'>> => {
      const answer = await this.#read(query, { at, node, deadlineMs, signal });
      if (answer.kind !== 'pairs') throw unexpectedAnswer();
      return answer;
    };
    return new StateRange({ read, from, to, limit, at: first });
  }

  #read(query: WireStateQuery, options: StateReadOptions): Promise<Exclude<ReadStateAnswer, WireRefusal>> {
    const at = wireAt(checkOptions(options).at);
    const { node } = options;
    const from = node === undefined && at.kind === 'linearizable' ? 'leader' : { node };
    return withScope(this.#context, { ...options, partition: this.partition }, (scope) =>
      readState(this.#context, scope, { query, at, from }),
    );
  }
}

interface StateRead {
  readonly query: WireStateQuery;
  readonly at: WireReadAt;
  /** A `node` of `undefined` means any node. */
  readonly from: 'leader' | { readonly node: string | undefined };
}

/** Sends one read, and retries it until the scope ends. */
export async function readState(
  { cluster }: ClientContext,
  scope: CallScope,
  { query, at, from }: StateRead,
): Promise<Exclude<ReadStateAnswer, WireRefusal>> {
  const { partition } = scope;
  const node = from === 'leader' ? undefined : from.node;
  // A node that lacks the offset must report that before the deadline, or it appears to be hung.
  const waitMs = (factor: number) =>
    Math.min(factor * WAIT_MS, at.kind === 'at-least' ? Math.ceil(scope.remainingMs / 2) : Number.POSITIVE_INFINITY);
  // A retry must not wait for a deposed leader to reach the offset. A linearizable read makes it redirect.
  const currentAt = (): WireReadAt => (from === 'leader' && scope.attempts > 1 ? { kind: 'linearizable' } : at);
  const request = (factor: number) =>
    encodeReadStateRequest({ hello: cluster.hello(), partition, at: currentAt(), query, timeoutMs: waitMs(factor) });
  const choice = new NodeChoice(cluster, partition, node);
  const choose = () => (from === 'leader' ? cluster.findLeader(partition) : choice.next());
  const isCallersOffset = at.kind === 'at-least' && from !== 'leader';
  const busy = isCallersOffset ? `has not applied offset ${at.offset} yet` : 'has not applied all committed transactions yet';
  const busyHint = isCallersOffset ? 'check that `at` is an offset of this partition, or try again later' : undefined;
  const nodes = { node, isForAnyNode: from !== 'leader' && node === undefined };
  const call = { method: 'readState', request, decode: decodeReadStateResponse, writes: false, ...nodes, busy, busyHint } as const;
  // Reads that wait for a quorum, for one node, or for an offset that may never be applied, must not delay the others.
  const kind = `readState ${at.kind} ${isCallersOffset} ${node ?? ''}`;
  const answer = await cluster.reads.run(scope, kind, () => callNode(cluster, scope, call, choose));
  if (answer.kind === 'refused') throw refusalError(scope, answer);
  cluster.learnApplied(partition, answer.offset);
  return answer;
}

/** Throws INVALID if there are too many keys for one read. */
export function checkKeyCount(count: number): void {
  if (count > KEYS_MAX) throw invalid(`${count} keys in one read, at most ${KEYS_MAX} are allowed`);
}

/** Throws PROTOCOL unless the response has one value for each key. */
export function valuesOf(answer: ReadStateAnswer, keys: readonly Uint8Array[]): Answer<'values'> {
  if (answer.kind !== 'values' || answer.values.length !== keys.length) throw unexpectedAnswer();
  return answer;
}

interface RangePlan {
  readonly read: (query: WireStateQuery, at: ReadAt | undefined) => Promise<Answer<'pairs'>>;
  readonly from: Uint8Array;
  readonly to: Uint8Array | undefined;
  readonly limit: number;
  readonly at: ReadAt | undefined;
}

/** A range of the state. Iterate over its entries or its pages. Each iteration reads the range again. */
export class StateRange implements AsyncIterable<StateEntry> {
  readonly #plan: RangePlan;

  constructor(plan: RangePlan) {
    this.#plan = plan;
  }

  /** Yields the entries one at a time, ordered by the bytes of their keys. */
  async *[Symbol.asyncIterator](): AsyncGenerator<StateEntry, void> {
    for await (const { entries } of this.pages()) yield* entries;
  }

  /** Yields the pages of the range, each of up to 1,000 keys or about 1 MiB. An empty range has one empty page. */
  async *pages(): AsyncGenerator<StatePage, void> {
    const { read, to, limit } = this.#plan;
    let { from, at } = this.#plan;
    for (let left = limit; ; ) {
      const { offset, pairs, more } = await read({ kind: 'range', from, to, limit: Math.max(1, Math.min(left, PAGE_ENTRIES_MAX)) }, at);
      const last = pairs.at(-1);
      // Do this before yielding the page, because the caller may modify its keys.
      if (last !== undefined) from = Buffer.concat([last.key, Buffer.of(0)]);
      yield { offset, entries: pairs.slice(0, left).map(({ key, value }) => ({ key, value, offset })) };
      left -= pairs.length;
      if (!more || left <= 0 || last === undefined) return;
      at = offset;
    }
  }
}

function wireAt(at: ReadAt | undefined): WireReadAt {
  if (at === undefined || at === 'linearizable') return { kind: 'linearizable' };
  if (at === 'local') return { kind: 'local' };
  if (typeof at !== 'number') throw invalid(`at is ${shown(at)}; expected 'linearizable', 'local' or an offset`);
  return { kind: 'at-least', offset: checkOffset(at, { min: 0, what: 'at' }) };
}

function bounds(options: StateRangeOptions): { readonly from: Uint8Array; readonly to: Uint8Array | undefined } {
  const { prefix, from, to } = options;
  if (prefix === undefined) {
    return { from: from === undefined ? new Uint8Array(0) : bytesOf(from, 'from'), to: to === undefined ? undefined : bytesOf(to, 'to') };
  }
  if (from !== undefined || to !== undefined) throw invalid('a range has a prefix, or from and to, not both');
  const bytes = bytesOf(prefix, 'prefix');
  return { from: bytes, to: firstAfter(bytes) };
}

/** The first key after all that start with `prefix`, or `undefined` if there is none. */
function firstAfter(prefix: Uint8Array): Uint8Array | undefined {
  const length = prefix.findLastIndex((byte) => byte !== 0xff) + 1;
  if (length === 0) return undefined;
  const key = Buffer.from(prefix.subarray(0, length));
  key[length - 1] = (key[length - 1] ?? 0) + 1;
  return key;
}
