// `ledgerline tail` and `ledgerline get`: the committed log, from any node or from exactly one.

import type { CommittedTransaction, TailState } from '@ledgerline/client';
import { parsePlace } from '@ledgerline/client/internal';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { type ClientFlags, parseWhole } from '../shared/client-settings.ts';
import { type ClientContext, type Context, withClient } from '../shared/context.ts';
import { CommandError, EXIT, type ExitCode, usageError } from '../shared/exit.ts';
import { parsePartition } from '../shared/flags.ts';
import { parseMoment } from '../shared/moment.ts';
import { shellLine } from '../shared/shell.ts';
import { transactionJson } from '../shared/transaction-json.ts';
import { transactionLine, transactionTable } from '../shared/transaction-text.ts';
import { compactedBefore, noteBegins, offsetOfLast, offsetSince, stateCommand } from './tail-begin.ts';

/** If one node is to be read, the command waits at most so many milliseconds for a quorum. An election takes less. */
const QUORUM_MS = 3_000;
/** A terminal gets so many characters of the data of each transaction: more would push all others out of sight. */
const WATCHED_CHARACTERS_MAX = 500;
const NO_QUORUM_CODES = ['NO_QUORUM', 'UNREACHABLE', 'DEADLINE'];

export interface TailArguments extends ClientFlags {
  readonly from?: string | undefined;
  readonly after?: string | undefined;
  readonly since?: string | undefined;
  readonly last?: string | undefined;
  readonly to?: string | undefined;
  readonly follow: boolean;
  readonly type?: string | undefined;
  readonly node?: string | undefined;
  readonly partition?: string | undefined;
}

/** What to read, checked. */
export interface TailPlan {
  readonly partition: number;
  /** The first offset wanted, if it does not depend on `begin`. */
  readonly from: number;
  /** Start at the beginning of the log, whatever its offset, if `from` was compacted. */
  readonly isFromBeginning: boolean;
  /** The place of the transaction before `from`. */
  readonly after: string | undefined;
  /** In place of `from`: a time in milliseconds since 1970, or a number of transactions before the end. */
  readonly begin?: { readonly since: number } | { readonly last: number } | undefined;
  readonly to: number | undefined;
  readonly follow: boolean;
  readonly type: string | undefined;
  readonly node: string | undefined;
}

export function parseTail(args: TailArguments): TailPlan {
  const begins = (['from', 'after', 'since', 'last'] as const).filter((name) => args[name] !== undefined);
  if (begins.length > 1) throw usageError(`--${begins.join(' and --')} contradict each other`, 'give one of them');
  const place = args.after === undefined ? undefined : parsePlace(args.after);
  const partition = args.partition === undefined ? (place?.partition ?? 1) : parsePartition(args.partition);
  // Offset 0 means "nothing". So "after 0" is "from 1".
  const typed = Math.max(1, parseWhole(args.from ?? '1', { name: '--from', min: 0, max: Number.MAX_SAFE_INTEGER }));
  const from = place === undefined ? typed : place.offset + 1;
  const to = args.to === undefined ? undefined : parseWhole(args.to, { name: '--to', min: 1, max: Number.MAX_SAFE_INTEGER });
  if (to !== undefined && to < from && place === undefined)
    throw usageError(`--to ${to} is before --from ${from}`, 'both ends belong to the range');
  const { after, follow, type, node } = args;
  const isFromBeginning = args.from === undefined && after === undefined;
  return { partition, from, isFromBeginning, after, begin: parseBegin(args), to, follow, type, node };
}

function parseBegin({ since, last }: TailArguments): TailPlan['begin'] {
  if (since !== undefined) return { since: parseMoment(since, { name: '--since', now: Date.now() }) };
  if (last !== undefined) return { last: parseWhole(last, { name: '--last', min: 0, max: Number.MAX_SAFE_INTEGER }) };
  return undefined;
}

/** Without `follow` the tail ends at the offset that was committed when the command was called (by ReadIndex). */
export async function runTail(args: TailArguments, context: Context): Promise<ExitCode> {
  const asked = parseTail(args);
  return withClient(context, args, async (client) => {
    const records = client.render.records();
    const withFlags = (command: string): string => client.render.withFlags(command);
    const shortening = context.isOutputWatched ? { charactersMax: WATCHED_CHARACTERS_MAX, withFlags } : undefined;
    try {
      const plan = await withBegin(asked, client);
      const to = await endOf(plan, client);
      // A place is checked even if nothing comes after it.
      if (to === undefined || to >= plan.from || plan.after !== undefined) {
        for await (const transaction of readFromBeginning(client, { ...plan, to }))
          records.record(transactionJson(transaction), () => transactionLine(transaction, shortening));
      }
      return context.signal.aborted ? EXIT.interrupted : EXIT.ok;
    } finally {
      records.end();
    }
  });
}

/** The plan with the offset that a time, or a number of transactions, stands for now. */
async function withBegin(plan: TailPlan, client: ClientContext): Promise<TailPlan> {
  const { begin, partition, node, type, to } = plan;
  if (begin === undefined) return plan;
  if ('since' in begin) return { ...plan, from: await offsetSince(client, begin.since, plan) };
  const committed = await committedEnd(client, partition, node);
  const { last: count } = begin;
  const end = Math.min(to ?? committed, committed);
  if (type === undefined || count === 0) return { ...plan, from: Math.max(1, end - count + 1) };
  const wanted = {
    partition,
    count,
    end,
    read: (range: Pick<TailPlan, 'from' | 'to'>) => read(client, { ...plan, ...range, follow: false }),
  };
  return { ...plan, from: await offsetOfLast(client, wanted) };
}

export interface GetArguments extends ClientFlags {
  readonly offset: string;
  readonly node?: string | undefined;
  readonly partition: string;
}

/** One transaction; exit 1 when nothing is committed there yet. */
export async function runGet(args: GetArguments, context: Context): Promise<ExitCode> {
  const offset = parseWhole(args.offset, { name: 'OFFSET', min: 1, max: Number.MAX_SAFE_INTEGER });
  const partition = parsePartition(args.partition);
  const { node } = args;
  return withClient(context, args, async (client) => {
    // Everything that the node has applied is committed, so no quorum is needed.
    const known = node === undefined ? undefined : await client.ledger.get(offset, { partition, node, signal: client.signal });
    const transaction = known ?? (await getCommitted(client, { partition, offset, node }));
    if (transaction !== undefined)
      client.render.jsonDocument(transactionJson(transaction, { isExact: true }), () => transactionTable(transaction));
    return context.signal.aborted ? EXIT.interrupted : EXIT.ok;
  });
}

interface Wanted {
  readonly partition: number;
  readonly offset: number;
  readonly node: string | undefined;
}

async function getCommitted(client: ClientContext, { partition, offset, node }: Wanted): Promise<CommittedTransaction | undefined> {
  const end = await committedEnd(client, partition, node);
  if (offset > end) {
    throw new CommandError(`offset ${offset} of partition ${partition} is not committed: the last one is ${end}`, {
      exit: EXIT.failed,
      code: 'NOT_FOUND',
      hint: `ledgerline tail --from ${offset} -f waits for it`,
    });
  }
  const one = { partition, from: offset, to: offset, node };
  const plan: TailPlan = { ...one, isFromBeginning: false, after: undefined, follow: false, type: undefined };
  for await (const transaction of readFromBeginning(client, plan)) return transaction;
  return undefined;
}

async function endOf(plan: TailPlan, client: ClientContext): Promise<number | undefined> {
  const { partition, from, node, after } = plan;
  if (plan.follow) return plan.to;
  const end = await committedEnd(client, partition, node);
  if (from > end + 1 && after === undefined)
    client.render.note(`-- offset ${from} is beyond the end of the log, which is ${end}: is it the right cluster? --`);
  return Math.min(plan.to ?? end, end);
}

/**
 * The last committed offset. If one node is to be read and there is no quorum, it is the last offset of that node, and
 * a note says so.
 */
async function committedEnd(
  { ledger, render, settings, signal }: ClientContext,
  partition: number,
  node: string | undefined,
): Promise<number> {
  if (node === undefined) return ledger.committedOffset({ partition, signal });
  try {
    return await ledger.committedOffset({ partition, signal, deadlineMs: Math.min(QUORUM_MS, settings.timeoutMs) });
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && NO_QUORUM_CODES.includes(String(error.code)))) throw error;
    const end = await ledger.committedOffset({ partition, node, signal });
    render.note(`-- there is no quorum: ${node} has the log up to offset ${end}; more may be committed --`);
    return end;
  }
}

/**
 * Reads the range. If its beginning was compacted, it starts where the log does, unless the caller asked for exactly
 * that beginning.
 */
async function* readFromBeginning(client: ClientContext, plan: TailPlan): AsyncGenerator<CommittedTransaction> {
  let hasBegun = false;
  try {
    for await (const transaction of read(client, plan)) {
      hasBegun = true;
      yield transaction;
    }
  } catch (error) {
    const begins = compactedBefore(error);
    if (begins === undefined) throw error;
    if (!plan.isFromBeginning || hasBegun || (plan.to !== undefined && plan.to < begins)) throw beginsLater(error, plan, begins);
    noteBegins(client, begins, plan.partition);
    yield* read(client, { ...plan, from: begins });
  }
}

function beginsLater(cause: unknown, { partition, node }: TailPlan, begins: number): CommandError {
  const where = [...(partition === 1 ? [] : ['--partition', String(partition)]), ...(node === undefined ? [] : ['--node', node])];
  const hint = `${shellLine(['ledgerline', 'tail', '--from', String(begins), ...where])} reads what is left; ${stateCommand(partition)} shows what all of it amounts to`;
  return new CommandError(messageOf(cause), { exit: EXIT.failed, code: 'COMPACTED', hint, cause });
}

/**
 * A tail without an end tries again for ever. One with an end gives up when nothing has arrived for the time-out, so
 * that a script does not hang when a node is away.
 */
async function* read(client: ClientContext, plan: TailPlan): AsyncGenerator<CommittedTransaction> {
  const { ledger, settings, signal } = client;
  const idle = new AbortController();
  let state: TailState | undefined;
  let timer: NodeJS.Timeout | undefined;
  const arm = (): void => {
    clearTimeout(timer);
    if (!plan.follow) timer = setTimeout(() => idle.abort(), settings.timeoutMs);
  };
  const options = {
    partition: plan.partition,
    ...(plan.after === undefined ? { from: plan.from } : { after: plan.after }),
    signal: AbortSignal.any([signal, idle.signal]),
    onState: (next: TailState) => {
      state = next;
      if (plan.follow) noteState(client, next);
    },
    ...(plan.to === undefined ? {} : { to: plan.to }),
    ...(plan.node === undefined ? {} : { node: plan.node }),
    ...(plan.type === undefined ? {} : { types: [plan.type] }),
  };
  let last = plan.from - 1;
  arm();
  try {
    for await (const page of ledger.tail(options).pages()) {
      last = page.offset;
      arm();
      for (const transaction of page.transactions) {
        if (options.signal.aborted) break;
        yield transaction;
        // The program that reads our output may have taken longer than the time-out. That is not the node's fault.
        arm();
      }
    }
    return;
  } catch (error) {
    if (!idle.signal.aborted && !signal.aborted) throw error;
  } finally {
    clearTimeout(timer);
  }
  if (signal.aborted || plan.to === undefined) return;
  throw stalled(plan, { last, state, timeoutMs: settings.timeoutMs });
}

function stalled(plan: TailPlan, seen: { last: number; state: TailState | undefined; timeoutMs: number }): CommandError {
  const source = plan.node === undefined ? 'no node' : `node ${plan.node}`;
  const cause = seen.state?.kind === 'reconnecting' && seen.state.cause instanceof Error ? `: ${seen.state.cause.message}` : '';
  return new CommandError(`${source} delivered nothing after offset ${seen.last} for ${seen.timeoutMs} ms${cause}`, {
    exit: EXIT.unreachable,
    code: 'UNREACHABLE',
    hint: plan.node === undefined ? 'see ledgerline status' : 'start that node, or leave --node out to read from any other',
  });
}

function noteState(client: ClientContext, state: TailState): void {
  const waitsFor = state.kind === 'catching-up' ? state.waitsFor : undefined;
  if (waitsFor?.what === 'log') {
    const where = `offset ${waitsFor.from} is beyond the end of the log, which is ${waitsFor.committed}`;
    client.render.note(`-- ${where}: waiting until it gets there. Is it the right cluster? --`);
  }
  if (!client.isTerminal) return;
  if (waitsFor?.what === 'leader') client.render.note('-- the node knows no leader: nothing new comes until there is one --');
  if (state.kind === 'live') client.render.note(`-- live at offset ${state.offset} --`);
  if (state.kind === 'reconnecting') client.render.note(`-- reconnecting, attempt ${state.attempt} --`);
}
