// `ledgerline accounts export`: streams every posting of a partition in log order, selected by value date, account and
// tag, optionally after the opening balances.

import type { Account, Accounts } from '@ledgerline/client';
import { assetCode, decimalText } from '../../../rpc/formats/amounts.ts';
import { descriptionOf, type EntryOptions, EXPORT_FORMATS } from '../../../rpc/formats/posting-export.ts';
import { escapedText } from '../../../rpc/formats/printable.ts';
import { type TimeZone, UTC } from '../../../rpc/formats/time-zone.ts';
import { type CommandError, type ExitCode, usageError } from '../../shared/exit.ts';
import { disablePretenuring } from '../../shared/gc-tuning.ts';
import { FUTURE_DATE_MS_MAX, parseDate } from '../../shared/written-dates.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { parseTags } from '../common/flags.ts';
import type { EXPORT } from './account-commands.ts';
import { OriginalLegs } from './export-refunds.ts';
import { searchProgressText, withReport } from './report.ts';

/** Output is written in chunks of this size, each after the previous one has been consumed. */
const CHUNK_CHARACTERS = 65_536;
/** The accounts among which a hint searches for one with a balance. */
const SAMPLE_ACCOUNTS_MAX = 1_000;

export async function runExport(args: ArgumentsOf<typeof EXPORT>, context: CommandContext): Promise<ExitCode> {
  const format = EXPORT_FORMATS[args.output];
  const { timeZone = UTC } = context;
  const since = parseBound(args.since, { flag: '--since', timeZone }) ?? Number.NEGATIVE_INFINITY;
  const until = parseBound(args.until, { flag: '--until', timeZone }) ?? Number.POSITIVE_INFINITY;
  if (since > until) throw usageError('--since is later than --until', 'swap them');
  const isJournal = args.output === 'hledger';
  if (!isJournal && args.signs !== undefined) throw usageError('--signs applies only to -o hledger', 'omit it');
  const tags = parseTags(args.tag);
  if (args.openingBalances && args.since === undefined)
    throw usageError('--opening-balances needs --since', 'name the first day of the period');
  if (args.openingBalances && args.tag?.length)
    throw usageError('--opening-balances cannot be combined with --tag', 'balances have no tags: select accounts with --prefix or --asset');
  const selects = selectionOf(args);
  const entryOptions: EntryOptions = { timeZone, signs: args.signs, selects };
  const { streams, writeBytes, isStdoutTerminal } = context;
  const write = async (text: string): Promise<void> => {
    if (isStdoutTerminal) streams.out(escapedText(text.replaceAll('\r\n', '\n')));
    else await (writeBytes === undefined ? streams.out(text) : writeBytes(Buffer.from(text)));
  };
  disablePretenuring();
  return withReport({ ...args, output: 'table' }, context, async ({ ledger, accounts, render, progress, signal }) => {
    if (isJournal && args.signs === undefined) throw await missingSignsError(accounts, signal);
    if (selects !== undefined) await checkSelection(accounts.list({ prefix: args.prefix, signal }), selects);
    // Both reads end at one offset, so that they agree while backdated postings commit.
    const offset = await ledger.committedOffset({ partition: accounts.partition, signal });
    // A posting may be backdated by any amount, so only the start of the range narrows the read.
    const start = since > FUTURE_DATE_MS_MAX ? new Date(since - FUTURE_DATE_MS_MAX) : undefined;
    let text = format.header;
    const flush = async (): Promise<void> => {
      if (isStdoutTerminal) progress.clear();
      await write(text);
      text = '';
    };
    if (args.openingBalances) {
      const options = { ...entryOptions, effectiveAt: since - 1, offset };
      const past = { prefix: args.prefix, effectiveBefore: new Date(since), asOf: offset, onProgress: progress.onProgress, signal };
      text += format.openingHeader(options);
      for await (const account of accounts.list(past)) {
        if (account.balance !== 0n && (selects?.(account) ?? true)) text += format.opening(account, options);
        if (text.length >= CHUNK_CHARACTERS) await flush();
      }
    }
    let omitted = 0;
    const originalLegs = new OriginalLegs(accounts, signal);
    for await (const transaction of accounts.transactions({ tags, since: start, until: offset + 1, signal })) {
      const { effectiveAt, legs } = transaction;
      progress.showText(() => searchProgressText(transaction, timeZone));
      originalLegs.note(transaction);
      if (legs.length === 0 || effectiveAt < since || effectiveAt >= until) continue;
      const exported = transaction.refundedLegs ? { ...transaction, originalLegs: await originalLegs.of(transaction) } : transaction;
      const entry = format.text(exported, entryOptions);
      if (entry !== '' && descriptionOf(transaction) === undefined) omitted++;
      text += entry;
      if (text.length >= CHUNK_CHARACTERS) await flush();
    }
    progress.clear();
    await write(text);
    if (omitted > 0) render.note(`warning: the data of ${omitted} transactions is not exported, because it is binary or too long`);
  });
}

function selectionOf({ prefix, asset }: Pick<ArgumentsOf<typeof EXPORT>, 'prefix' | 'asset'>): EntryOptions['selects'] {
  if (prefix === undefined && asset === undefined) return undefined;
  return (account) => account.id.startsWith(prefix ?? '') && [undefined, account.asset, assetCode(account.asset)].includes(asset);
}

/** A misspelled filter would give an empty file, which looks like a month without postings. */
async function checkSelection(listed: AsyncIterable<Account>, selects: (account: Account) => boolean): Promise<void> {
  for await (const account of listed) if (selects(account)) return;
  throw usageError('no account matches --prefix and --asset', 'find the ids and assets with `ledgerline accounts tree`');
}

/** Books can follow either convention, and the wrong one shows a loss as a profit. */
async function missingSignsError(accounts: Accounts, signal: AbortSignal): Promise<CommandError> {
  let shown = { id: 'an account with a balance of 1.00', balance: 100n, asset: 'EUR/2' };
  for await (const account of accounts.list({ limit: SAMPLE_ACCOUNTS_MAX, signal })) {
    if (account.balance === 0n) continue;
    shown = { ...account, id: `'${account.id}'` };
    break;
  }
  const { id, balance, asset } = shown;
  return usageError(
    'a journal needs --signs',
    `pass --signs debit-positive if the money in your bank is a negative balance, as in the manual: hledger then shows ${id} as ${decimalText(-balance, asset)}. Pass --signs credit-positive for books that were imported from hledger: it then shows ${decimalText(balance, asset)}`,
  );
}

function parseBound(
  text: string | undefined,
  { flag, timeZone }: { readonly flag: string; readonly timeZone: TimeZone },
): number | undefined {
  try {
    return text === undefined ? undefined : parseDate(text, { timeZone });
  } catch {
    throw usageError(`${flag} '${text}' is not an unambiguous date`, 'write e.g. 2026-01-30 or 2026-01-30T14:03Z');
  }
}
