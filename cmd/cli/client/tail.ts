// `ledgerline tail` and `ledgerline get`: read the committed log from any node, or from a specific one.

import type { CommittedTransaction, TailFilter, TailState } from '@ledgerline/client';
import { parseCursor, TailOverload } from '@ledgerline/client/internal';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import type { TimeZone } from '../../../rpc/formats/time-zone.ts';
import { transactionJson } from '../../../rpc/formats/transaction-json.ts';
import { Assets } from '../../shared/assets.ts';
import { CommandError, EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { parseTime } from '../../shared/parse-time.ts';
import { shellLine } from '../../shared/shell.ts';
import { type ClientContext, type Context, withClient } from '../common/context.ts';
import { parsePartition, parseTags } from '../common/flags.ts';
import { transactionLines, transactionTable } from '../common/transaction-text.ts';
import type { GetArguments, TailArguments } from './client-commands.ts';
import { compactedBefore, noteLogStart, offsetOfLast, offsetSince, stateCommand, type TailClient, tailClient } from './tail-start.ts';

/** With `--node`, the maximum time to wait for a quorum. It is longer than an election. */
const QUORUM_MS = 3_000;
/** On a terminal, the data of each transaction is truncated to this length, so that it cannot fill the screen. */
const TERMINAL_CHARACTERS_MAX = 500;
const NO_QUORUM_CODES = ['NO_QUORUM', 'UNREACHABLE', 'DEADLINE'];

/** The validated arguments of a tail. */
export interface TailPlan {
  readonly partition: number;
  /** The first offset to read, unless `begin` is set. */
  readonly from: number;
  /** If `from` has been compacted, start at the first retained offset instead of failing. */
  readonly isFromBeginning: boolean;
  /** The cursor of the transaction before `from`. */
  readonly after: string | undefined;
  /** Alternative to `from`: a Unix time in milliseconds, or a number of transactions before the end. */
  readonly begin?: { readonly since: number } | { readonly last: number } | undefined;
  readonly to: number | undefined;
  readonly follow: boolean;
  readonly filter: TailFilter;
  readonly declined?: boolean | undefined;
  readonly assets?: boolean | undefined;
  readonly node: string | undefined;
}

export function parseTail(args: TailArguments, timeZone?: TimeZone): TailPlan {
  const starts = (['from', 'after', 'since', 'last'] as const).filter((name) => args[name] !== undefined);
  if (starts.length > 1) throw usageError(`--${starts.join(' and --')} are mutually exclusive`, 'give one of them');
  const place = args.after === undefined ? undefined : parseCursor(args.after);
  const partition = args.partition === undefined ? (place?.partition ?? 1) : parsePartition(args.partition);
  // Offsets start at 1, so `--from 0` is treated as `--from 1`.
  const fromFlag = Math.max(1, parseInteger(args.from ?? '1', { name: '--from', min: 0, max: Number.MAX_SAFE_INTEGER }));
  const from = place === undefined ? fromFlag : place.offset + 1;
  const to = args.to === undefined ? undefined : parseInteger(args.to, { name: '--to', min: 1, max: Number.MAX_SAFE_INTEGER });
  if (to !== undefined && to < from && place === undefined)
    throw usageError(`--to ${to} is before --from ${from}`, 'both ends of the range are inclusive');
  const { after, follow, declined, assets, node } = args;
  const isFromBeginning = args.from === undefined && after === undefined;
  return {
    partition,
    from,
    isFromBeginning,
    after,
    begin: parseBegin(args, timeZone),
    to,
    follow,
    filter: parseFilter(args),
    declined,
    assets,
    node,
  };
}

function parseFilter({ type, account, accountPrefix, tag, caller }: TailArguments): TailFilter {
  const [accounts, accountPrefixes, callers] = [account, accountPrefix, caller].map((values) => (values?.length ? values : undefined));
  return { types: type === undefined ? undefined : [type], accounts, accountPrefixes, tags: parseTags(tag), callers };
}

function parseBegin({ since, last }: TailArguments, timeZone: TimeZone | undefined): TailPlan['begin'] {
  if (since !== undefined) return { since: parseTime(since, { name: '--since', now: Date.now(), timeZone }) };
  if (last !== undefined) return { last: parseInteger(last, { name: '--last', min: 0, max: Number.MAX_SAFE_INTEGER }) };
  return undefined;
}

/** Without `follow`, the tail stops at the offset that was committed when the command started (by ReadIndex). */
export async function runTail(args: TailArguments, context: Context): Promise<ExitCode> {
  const requested = parseTail(args, context.timeZone);
  return withClient(context, args, async (connected) => {
    const client = await tailClient(connected);
    const records = client.render.records();
    const withFlags = (command: string): string => client.render.withFlags(command);
    const truncation = context.isStdoutTerminal ? { charactersMax: TERMINAL_CHARACTERS_MAX, withFlags } : undefined;
    try {
      const plan = await withRange(requested, client);
      const { to } = plan;
      // A cursor is validated even if no transaction follows it.
      if (to === undefined || to >= plan.from || plan.after !== undefined) {
        const addsAssets = isReadByPerson(client) && plan.assets === undefined;
        for await (const transaction of readFromBeginning(client, addsAssets ? { ...plan, assets: true } : plan))
          records.record(transactionJson(transaction), () => transactionLines(transaction, context.timeZone, truncation));
      } else if (client.isScoped) await checkGrant(client, plan, to);
      return context.signal.aborted ? EXIT.interrupted : EXIT.ok;
    } finally {
      records.end();
    }
  });
}

/** A person gets amounts as decimals. A script gets the smallest unit, unless it requests the assets. */
function isReadByPerson({ isStdoutTerminal, render }: ClientContext): boolean {
  return isStdoutTerminal === true && render.format === 'table';
}

/**
 * Only a tail checks the grant, and a missing grant must not pass for an empty range. This one covers the offset `end`.
 * In an empty log it has nothing to wait for, because such a log has no grant.
 */
export async function checkGrant(
  client: TailClient,
  plan: Pick<TailPlan, 'partition' | 'filter' | 'after' | 'node'>,
  end: number,
): Promise<void> {
  const offset = Math.max(1, end);
  const transactions = read(client, { ...plan, from: offset, to: offset, isFromBeginning: false, follow: false });
  try {
    await transactions.next();
  } catch (error) {
    if (compactedBefore(error) === undefined) throw error;
  } finally {
    await transactions.return(undefined);
  }
}

/** Rejects with OTHER_HISTORY unless the log has the transaction of the cursor. */
export async function checkCursor(client: ClientContext, after: string): Promise<void> {
  const { partition, offset } = parseCursor(after);
  const range = { partition, after, from: offset + 1, to: offset, isFromBeginning: false };
  for await (const _ of read(client, { ...range, follow: false, filter: {}, node: undefined }));
  // An interrupted read also ends without an error.
  client.signal.throwIfAborted();
}

/** Resolves both ends of the range. The end of the log is read once, so that later commits do not add to `--last`. */
async function withRange(plan: TailPlan, client: TailClient): Promise<TailPlan> {
  const { begin, partition, node, filter, to } = plan;
  if (begin === undefined || 'since' in begin) {
    const from = begin === undefined ? plan.from : await offsetSince(client, begin.since, plan);
    return { ...plan, from, to: await endOf({ ...plan, from }, client) };
  }
  const committed = await committedEnd(client, partition, node);
  const { last: count } = begin;
  const end = Math.min(to ?? committed, committed);
  const bounded = plan.follow ? plan : { ...plan, to: end };
  const isFiltered = client.isScoped || Object.values(filter).some((condition) => condition !== undefined);
  if (!isFiltered || count === 0) return { ...bounded, from: Math.max(1, end - count + 1) };
  const wanted = {
    partition,
    count,
    end,
    read: (range: Pick<TailPlan, 'from' | 'to'>) => read(client, { ...plan, ...range, follow: false }),
  };
  return { ...bounded, from: await offsetOfLast(client, wanted) };
}

/** Prints one transaction. Exits with 1 if the offset is not committed yet. */
export async function runGet(args: GetArguments, context: Context): Promise<ExitCode> {
  const offset = parseInteger(args.offset, { name: 'OFFSET', min: 1, max: Number.MAX_SAFE_INTEGER });
  const partition = parsePartition(args.partition);
  const { node } = args;
  return withClient(context, args, async (connected) => {
    const client = await tailClient(connected);
    // Everything that the node has applied is committed, so no quorum is needed.
    const known =
      node === undefined || client.isScoped ? undefined : await client.ledger.get(offset, { partition, node, signal: client.signal });
    const transaction = known ?? (await getCommitted(client, { partition, offset, node }));
    if (transaction !== undefined) {
      const shown = isReadByPerson(client) ? { ...transaction, assets: await readableAssets(client, transaction) } : transaction;
      client.render.jsonDocument(transactionJson(transaction, { isExact: true }), () => transactionTable(shown, context.timeZone));
    }
    return context.signal.aborted ? EXIT.interrupted : EXIT.ok;
  });
}

/** Omits the assets that cannot be read without a right or a quorum. Their amounts stay in the smallest unit. */
async function readableAssets({ ledger, signal }: ClientContext, transaction: CommittedTransaction): Promise<Record<string, string>> {
  const { partition, legs = [], holds = [], balances = {} } = transaction;
  const assets = new Assets(ledger.accounts({ partition }), AbortSignal.any([signal, AbortSignal.timeout(QUORUM_MS)]));
  await assets.load(Object.keys(balances)).catch(() => undefined);
  // Both accounts of a leg or hold have the same asset.
  const found = [
    ...Object.keys(balances).map((id) => [id, assets.of(id)]),
    ...[...legs, ...holds].map(({ from, to }) => [from, assets.of(from) ?? assets.of(to)]),
  ];
  return Object.fromEntries(found.filter(([, asset]) => asset !== undefined));
}

interface TransactionLocation {
  readonly partition: number;
  readonly offset: number;
  readonly node: string | undefined;
}

async function getCommitted(
  client: TailClient,
  { partition, offset, node }: TransactionLocation,
): Promise<CommittedTransaction | undefined> {
  const end = await committedEnd(client, partition, node);
  if (offset > end) {
    throw new CommandError(`offset ${offset} of partition ${partition} is not committed: the last one is ${end}`, {
      code: 'NOT_FOUND',
      hint: `ledgerline tail --from ${offset} -f waits for it`,
    });
  }
  const one = { partition, from: offset, to: offset, node };
  const plan: TailPlan = { ...one, isFromBeginning: false, after: undefined, follow: false, filter: {} };
  for await (const transaction of readFromBeginning(client, plan)) return transaction;
  if (client.signal.aborted) return undefined;
  throw new CommandError(`the grant of this caller covers no transaction at offset ${offset} of partition ${partition}`, {
    code: 'FORBIDDEN',
    hint: 'ledgerline tail lists those that it covers',
  });
}

async function endOf(plan: TailPlan, client: ClientContext): Promise<number | undefined> {
  const { partition, from, node, after } = plan;
  if (plan.follow) return plan.to;
  const end = await committedEnd(client, partition, node);
  if (from > end + 1 && after === undefined)
    client.render.note(`-- offset ${from} is beyond the end of the log, which is ${end}: is this the right cluster? --`);
  return Math.min(plan.to ?? end, end);
}

/** The last committed offset. With `--node` and no quorum, falls back to that node's last offset and prints a note. */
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
 * Reads the range. If its start has been compacted, skips to the first retained offset, unless the caller requested
 * that start explicitly.
 */
async function* readFromBeginning(client: TailClient, plan: TailPlan): AsyncGenerator<CommittedTransaction> {
  let hasYielded = false;
  try {
    for await (const transaction of read(client, plan)) {
      hasYielded = true;
      yield transaction;
    }
  } catch (error) {
    const logStart = compactedBefore(error);
    if (logStart === undefined) throw error;
    if (!plan.isFromBeginning || hasYielded || (plan.to !== undefined && plan.to < logStart))
      throw compactedError(error, client, plan, logStart);
    noteLogStart(client, logStart, plan.partition);
    yield* read(client, { ...plan, from: logStart });
  }
}

function compactedError(cause: unknown, client: TailClient, { partition, node }: TailPlan, logStart: number): CommandError {
  const where = [...(partition === 1 ? [] : ['--partition', String(partition)]), ...(node === undefined ? [] : ['--node', node])];
  const hint = `${shellLine(['ledgerline', 'tail', '--from', String(logStart), ...where])} reads what is left; ${stateCommand(client, partition)} shows the resulting state`;
  return new CommandError(messageOf(cause), { code: 'COMPACTED', hint, cause });
}

/**
 * An unbounded tail retries indefinitely. A bounded one fails once it has been idle for the timeout, so that a script
 * does not hang while a node is down.
 */
async function* read(client: ClientContext, plan: TailPlan): AsyncGenerator<CommittedTransaction> {
  const { ledger, settings, signal } = client;
  const idle = new AbortController();
  const overload = new TailOverload();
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
      const wasRejected = overload.error !== undefined;
      overload.onState(next);
      if (!plan.follow) return;
      if (!wasRejected && overload.error !== undefined) client.render.note(`-- ${overload.error.message}; retrying --`);
      noteState(client, next);
    },
    ...(plan.to === undefined ? {} : { to: plan.to }),
    ...(plan.node === undefined ? {} : { node: plan.node }),
    ...plan.filter,
    declined: plan.declined,
    assets: plan.assets,
  };
  let last = plan.from - 1;
  arm();
  try {
    for await (const page of ledger.tail(options).pages()) {
      last = page.offset;
      overload.onProgress();
      arm();
      for (const transaction of page.transactions) {
        if (options.signal.aborted) break;
        yield transaction;
        // Restart the timer: time spent waiting for a slow consumer of the output is not the node's fault.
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
  throw overload.error ?? stallError(plan, { last, state, timeoutMs: settings.timeoutMs });
}

function stallError(plan: TailPlan, seen: { last: number; state: TailState | undefined; timeoutMs: number }): CommandError {
  const source = plan.node === undefined ? 'the cluster' : `node ${plan.node}`;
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
    client.render.note(`-- ${where}: waiting for the log to reach it. Is this the right cluster? --`);
  }
  if (!client.isTerminal) return;
  if (waitsFor?.what === 'leader')
    client.render.note('-- the node has no known leader, or cannot follow it: new transactions may be delayed --');
  if (state.kind === 'live') client.render.note(`-- live at offset ${state.offset} --`);
  if (state.kind === 'reconnecting') client.render.note(`-- reconnecting, attempt ${state.attempt} --`);
}
