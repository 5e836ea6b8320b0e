// Validates the options of a tail, and assembles the tail from its parts.
import type { ReadOptions } from '../api/api.ts';
import type { TailOptions, TailState } from '../api/api-tail.ts';
import { invalid } from '../api/errors.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { checkList, checkOptions, checkRecord, shown } from '../input/arguments.ts';
import { checkAfter, type ParsedCursor, parseCursor } from '../input/cursor.ts';
import { checkFilter, checkSwitch } from '../input/filter-input.ts';
import { wildcardsInFilter } from '../input/literal-wildcards.ts';
import { checkOffset, checkPartition } from '../input/transaction-input.ts';
import { DeferredPages } from './deferred-pages.ts';
import { hiddenCallers, hiddenFilterGuard } from './hidden-filter.ts';
import type { HistoryMark } from './history-mark.ts';
import { type LiteralNames, UNCHECKED_FILTER, unmatchable } from './literal-names.ts';
import { LogPages, type PageSource } from './log-pages.ts';
import { MergedPages } from './merged-pages.ts';
import { checkTime } from './offset-at.ts';
import { RAW_TRANSACTIONS } from './raw-transaction.ts';
import { ON_RIGHTS, type ReadRights } from './read-rights.ts';
import { Tail } from './tail.ts';
import { TailReader } from './tail-reader.ts';

/** The mirror reads ahead into its own compact rows. A full buffer of batches would only add to its memory. */
const RAW_BUFFER_DIVISOR = 16;

/** The unary calls that a tail makes in addition to its streams. */
interface TailCalls {
  /** The committed offset of a partition by ReadIndex. */
  readonly committedOffset: (partition: number, signal: AbortSignal) => Promise<number>;
  /** See `Ledgerline.offsetAt`. */
  readonly offsetAt: (time: number, options: ReadOptions) => Promise<number>;
  readonly rights: (partition: number, signal: AbortSignal) => Promise<ReadRights | undefined>;
  readonly names: LiteralNames;
}

/** Throws INVALID or UNKNOWN_PARTITION. Nothing is sent until iteration starts. */
export function openTail(context: ClientContext, options: TailOptions, calls: TailCalls): Tail {
  if (checkRecord(options, 'the options').partitions !== undefined) return new Tail(mergedPages(context, options, calls));
  return new Tail(logPages(context, checkOptions(options), { ...calls, readers: 1 }));
}

function logPages(context: ClientContext, options: TailOptions, calls: TailCalls & { readonly readers: number }): PageSource {
  const { committedOffset, offsetAt, readers } = calls;
  const { cluster } = context;
  const { after, since, node, signal: callerSignal } = options;
  if (after !== undefined && typeof after !== 'string') throw invalid(`after: expected a cursor, found ${shown(after)}`);
  const mark = after === undefined ? undefined : parseCursor(after);
  if (mark !== undefined) checkAfter(options, mark);
  const partition = checkPartition(options.partition ?? mark?.partition, cluster.partitions);
  const from = mark === undefined ? checkOffset(options.from ?? 1, { min: 1, what: 'from' }) : mark.offset + 1;
  const time = since === undefined ? undefined : checkTime(since, 'since');
  if (time !== undefined && (after !== undefined || options.from !== undefined))
    throw invalid('a tail takes only one of `since`, `from` and `after`');
  const { to, data = true } = options;
  if (typeof data !== 'boolean') throw invalid(`data: expected true or false, found ${shown(data)}`);
  if (to !== undefined) checkOffset(to, { min: 0, what: 'to' });
  if (options.onState !== undefined && typeof options.onState !== 'function') throw invalid('onState: expected a function');
  const filter = checkFilter(options);
  const isChecked = filter !== undefined && !(UNCHECKED_FILTER in options);
  const checkMeaning = isChecked ? meaningCheck(context, { ...options, partition }, calls) : undefined;
  const content = { filter, omitData: !data, assets: checkSwitch(options.assets, 'assets') };
  const tail = { to, node, signal: callerSignal, onState: options.onState?.bind(options) };
  const isRaw = Reflect.get(options, RAW_TRANSACTIONS) === true;
  const open = (first: number, beginning: HistoryMark | undefined): LogPages => {
    const reader = new TailReader({
      context,
      partition,
      from: first,
      mark: beginning,
      readers: isRaw ? readers * RAW_BUFFER_DIVISOR : readers,
      ...content,
      tail,
      onRights: Reflect.get(options, ON_RIGHTS) ?? (isChecked ? hiddenFilterGuard(options, partition) : undefined),
      committedOffset: (signal) => committedOffset(partition, signal),
    });
    return new LogPages(reader, { cluster: cluster.id, partition, from: first, to, ...content, isRaw, payloads: context.payloads });
  };
  if (time === undefined && checkMeaning === undefined) return open(from, mark);
  const find = async (closing: AbortSignal): Promise<number> => {
    const signal = callerSignal === undefined ? closing : AbortSignal.any([closing, callerSignal]);
    await checkMeaning?.(signal);
    return time === undefined ? from : offsetAt(time, { partition, node, signal });
  };
  return new DeferredPages({ find, open: (first) => open(first, mark) });
}

/** Returns a check that rejects with INVALID, if only the ledger can show that the filter is not a mistake. */
function meaningCheck(
  { cluster }: ClientContext,
  filter: TailOptions & { readonly partition: number },
  { names, rights }: TailCalls,
): ((signal: AbortSignal) => Promise<void>) | undefined {
  const { partition } = filter;
  const wildcards = wildcardsInFilter(filter);
  const { name, isScoped } = cluster.caller();
  const others = isScoped && filter.callers?.includes(name) === false ? [...filter.callers] : undefined;
  if (wildcards.length === 0 && others === undefined) return undefined;
  return async (signal) => {
    const present = others && (await rights(partition, signal));
    const hidden = others && present ? hiddenCallers(present, others, partition) : [];
    const problem = await names.findProblem([...wildcards, ...hidden], { partition, signal });
    if (problem !== undefined) throw unmatchable(problem);
  };
}

function mergedPages(context: ClientContext, options: TailOptions, calls: TailCalls): MergedPages {
  const { partitions: wanted = 'all', after = [], onState, ...others } = options;
  const { partitions: count } = context.cluster;
  checkOptions(others);
  if (onState !== undefined && typeof onState !== 'function') throw invalid('onState: expected a function');
  for (const field of ['partition', 'from', 'to', 'node'])
    if (Reflect.get(others, field) !== undefined) throw invalid(`a tail of several partitions has no \`${field}\``);
  const partitions = wanted === 'all' ? Array.from({ length: count }, (_, position) => position + 1) : checkList(wanted, 'partitions');
  if (partitions.length === 0 || new Set(partitions).size < partitions.length)
    throw invalid(`partitions: expected 'all', or a list with each partition once; found ${shown(wanted)}`);
  const cursors = new Map<number, string>();
  for (const text of checkList(typeof after === 'string' ? [after] : after, 'after')) {
    const { partition }: ParsedCursor = parseCursor(text);
    if (cursors.has(partition) || !partitions.includes(partition))
      throw invalid(
        `after: ${cursors.has(partition) ? 'there are two cursors' : 'there is an unexpected cursor'} for partition ${partition}`,
      );
    cursors.set(partition, text);
  }
  const sources = partitions.map((number) => {
    const partition = checkPartition(number, count);
    const tail = { ...others, partition, after: cursors.get(partition), onState: (state: TailState) => onState?.({ ...state, partition }) };
    return logPages(context, tail, { ...calls, readers: partitions.length });
  });
  return new MergedPages(sources);
}
