// Checks what a program asks of a tail, and puts the tail together from its parts.
import type { ReadOptions } from '../api/api.ts';
import type { TailOptions, TailState } from '../api/api-tail.ts';
import { invalid } from '../api/errors.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { checkList, checkOptions, checkRecord, shown } from '../input/arguments.ts';
import { checkFilter } from '../input/filter.ts';
import { checkAfter, type Place, parsePlace } from '../input/place.ts';
import { checkOffset, checkPartition } from '../input/transaction-input.ts';
import type { HistoryMark } from './history-mark.ts';
import { LogPages, type PageSource } from './log-pages.ts';
import { MergedPages } from './merged-pages.ts';
import { checkTime } from './offset-at.ts';
import { PagesSince } from './pages-since.ts';
import { Tail } from './tail.ts';
import { TailReader } from './tail-reader.ts';

/** What a tail asks the cluster beside its streams. */
interface Questions {
  /** The committed offset of a partition by ReadIndex. */
  readonly committedOffset: (partition: number, signal: AbortSignal) => Promise<number>;
  /** As `Ledgerline.offsetAt`. */
  readonly offsetAt: (time: number, options: ReadOptions) => Promise<number>;
}

/** Throws INVALID and UNKNOWN_PARTITION. Nothing is sent before somebody iterates over the tail. */
export function openTail(context: ClientContext, options: TailOptions, questions: Questions): Tail {
  checkRecord(options, 'the options');
  if (options.partitions !== undefined) return new Tail(mergedPages(context, options, questions));
  return new Tail(logPages(context, checkOptions(options), { ...questions, readers: 1 }));
}

function logPages(
  context: ClientContext,
  options: TailOptions,
  { committedOffset, offsetAt, readers }: Questions & { readonly readers: number },
): PageSource {
  const { cluster } = context;
  const { after, since, node, signal: callerSignal } = options;
  if (after !== undefined && typeof after !== 'string') throw invalid(`after: expected a place, found ${shown(after)}`);
  const mark = after === undefined ? undefined : parsePlace(after);
  if (mark !== undefined) checkAfter(options, mark);
  const partition = checkPartition(options.partition ?? mark?.partition, cluster.partitions);
  const from = mark === undefined ? checkOffset(options.from ?? 1, { min: 1, what: 'from' }) : mark.offset + 1;
  const time = since === undefined ? undefined : checkTime(since, 'since');
  if (time !== undefined && (after !== undefined || options.from !== undefined))
    throw invalid('a tail begins at `since`, at `from` or after `after`: give one of them');
  const { to } = options;
  if (to !== undefined) checkOffset(to, { min: 0, what: 'to' });
  if (options.onState !== undefined && typeof options.onState !== 'function') throw invalid('onState: expected a function');
  const filter = checkFilter(options);
  const tail = { to, node, signal: callerSignal, onState: options.onState?.bind(options) };
  const open = (first: number, beginning: HistoryMark | undefined): LogPages => {
    const reader = new TailReader({
      context,
      partition,
      from: first,
      mark: beginning,
      readers,
      filter,
      tail,
      committedOffset: (signal) => committedOffset(partition, signal),
    });
    return new LogPages(reader, { cluster: cluster.id, partition, from: first, to, filter, payloads: context.payloads });
  };
  if (time === undefined) return open(from, mark);
  const find = (closing: AbortSignal): Promise<number> => {
    const signal = callerSignal === undefined ? closing : AbortSignal.any([closing, callerSignal]);
    return offsetAt(time, { partition, node, signal });
  };
  return new PagesSince({ find, open: (first) => open(first, undefined) });
}

function mergedPages(context: ClientContext, options: TailOptions, questions: Questions): MergedPages {
  const { partitions: wanted = 'all', after = [], onState, ...others } = options;
  const { partitions: count } = context.cluster;
  checkOptions(others);
  if (onState !== undefined && typeof onState !== 'function') throw invalid('onState: expected a function');
  for (const field of ['partition', 'from', 'to', 'node'])
    if (Reflect.get(others, field) !== undefined) throw invalid(`a tail of several partitions has no \`${field}\``);
  const partitions = wanted === 'all' ? Array.from({ length: count }, (_, position) => position + 1) : checkList(wanted, 'partitions');
  if (partitions.length === 0 || new Set(partitions).size < partitions.length)
    throw invalid(`partitions: expected 'all', or a list with each partition once; found ${shown(wanted)}`);
  const places = new Map<number, string>();
  for (const text of checkList(typeof after === 'string' ? [after] : after, 'after')) {
    const { partition }: Place = parsePlace(text);
    if (places.has(partition) || !partitions.includes(partition))
      throw invalid(`after: ${places.has(partition) ? 'there are two places' : 'there is a place'} of partition ${partition}`);
    places.set(partition, text);
  }
  const sources = partitions.map((number) => {
    const partition = checkPartition(number, count);
    const tail = { ...others, partition, after: places.get(partition), onState: (state: TailState) => onState?.({ ...state, partition }) };
    return logPages(context, tail, { ...questions, readers: partitions.length });
  });
  return new MergedPages(sources);
}
