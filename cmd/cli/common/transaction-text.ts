// Formats a committed transaction for display.

import type { AccountHoldChange, AccountTransaction, CommittedTransaction } from '@ledgerline/client';
import { LINKS } from '#model/outcome.js';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import { formatBudget, formatGroups } from '../../../rpc/formats/budget-text.ts';
import { maybeText } from '../../../rpc/formats/bytes-text.ts';
import { deltaText } from '../../../rpc/formats/delta-json.ts';
import { type TimeZone, timeText } from '../../../rpc/formats/time-zone.ts';
import { dataText, keyText, type VisibleTransaction } from '../../../rpc/formats/transaction-json.ts';
import { fieldsText } from '../../shared/table.ts';
import { escapedPhrases, folded, type Phrase, stdoutWidth, unfolded } from '../../shared/terminal-text.ts';

/** Stands for a value that a scoped caller may not see. */
export const HIDDEN = '(hidden)';

const OFFSET_WIDTH = 8;
const LINK_LABELS = { reverses: 'reverses', partlyReverses: 'partly reverses', reinstates: 'reinstates' } as const;

/** Options for truncating long data, and for suggesting the command that prints it in full. */
export interface Truncation {
  readonly charactersMax: number;
  readonly withFlags: (command: string) => string;
}

/** One line with the offset, time, type, account effects, data, locks and key. A terminal may need several. */
export function transactionLines(transaction: VisibleTransaction, timeZone?: TimeZone, truncation?: Truncation): string[] {
  const width = stdoutWidth();
  if (width === undefined) return [transactionLine(transaction, timeZone, truncation)];
  return folded('', escapedPhrases(linePhrases(transaction, timeZone, truncation)), { width, indent: OFFSET_WIDTH + 2 });
}

/** Like `transactionLines`, but never folded. */
export function transactionLine(transaction: VisibleTransaction, timeZone?: TimeZone, truncation?: Truncation): string {
  return unfolded(linePhrases(transaction, timeZone, truncation));
}

function linePhrases(transaction: VisibleTransaction, timeZone?: TimeZone, truncation?: Truncation): Phrase[] {
  const { offset, timestamp, type, locks = [], key } = transaction;
  const summary = summaryPhrases(transaction, contentText(transaction), timeZone);
  const [first = '', ...rest] = truncation === undefined ? summary : truncatedSummary(summary, transaction, truncation);
  return [
    String(offset).padStart(OFFSET_WIDTH),
    `  ${timeText(timestamp, timeZone)}`,
    `  ${type}`,
    [first].flat().map((piece, at) => (at === 0 ? `  ${piece}` : piece)),
    ...rest,
    locks.map((lock, at) => `${at === 0 ? '   locks' : ''} ${lockText(lock)}`),
    `   key ${keyText(key ?? HIDDEN)}`,
  ];
}

/** Cuts only the data, and not inside a surrogate pair. An effect, with its ids and its amount, is whole or absent. */
function truncatedSummary(
  summary: readonly Phrase[],
  { offset, partition }: VisibleTransaction,
  { charactersMax, withFlags }: Truncation,
): Phrase[] {
  const kept: Phrase[] = [];
  let room = charactersMax;
  for (const phrase of summary) {
    const { length } = unfolded([phrase]);
    if (length > room) {
      const beginning = typeof phrase === 'string' ? phrase.slice(0, room).replace(/[\uD800-\uDBFF]$/, '') : ' ';
      const omitted = unfolded(summary).length - unfolded([...kept, beginning]).length;
      const where = partition === 1 ? '' : ` --partition ${partition}`;
      return [...kept, `${beginning}…`, ` (${omitted} more characters: ${withFlags(`ledgerline get ${offset}${where}`)})`];
    }
    kept.push(phrase);
    room -= length;
  }
  return kept;
}

/** A table of all fields. */
export function transactionTable(transaction: VisibleTransaction, timeZone?: TimeZone): string {
  const { partition, offset, index, term, timestamp, type, header, key, seen, locks, deltas = [], data } = transaction;
  return fieldsText([
    ['partition', String(partition)],
    ['offset', String(offset)],
    ['index', String(index)],
    ['term', String(term)],
    ['timestamp', timeText(timestamp, timeZone)],
    ['type', type],
    ['header', String(header ?? HIDDEN)],
    ['key', keyText(key ?? HIDDEN)],
    ['seen', key === undefined ? HIDDEN : String(seen ?? 'blind')],
    ['locks', locks?.map(lockText).join(' ') ?? HIDDEN],
    [deltas.length > 0 ? 'deltas' : 'data', data === undefined ? HIDDEN : contentText(transaction)],
    ...accountRows(transaction, timeZone),
    ...annotationRows(transaction, timeZone),
  ]);
}

/** A transaction of the log, or a result of an account read. */
type Described = Pick<CommittedTransaction, 'timestamp' | 'created' | 'declined'> & Partial<Omit<AccountTransaction, 'declined'>>;
type Row = [label: string, text: Phrase];

/** A decimal, or the amount in the smallest unit if its asset is unknown. */
export function moneyText(amount: bigint, asset: string | undefined): string {
  return asset === undefined ? `${amount} units` : `${decimalText(amount, asset)} ${asset}`;
}

/** The account effects or the decline. */
export function accountRows(transaction: Described, timeZone?: TimeZone): Row[] {
  const { legs = [], balances = {}, holds = [], created = [], declined, assets = {}, forcedLegs } = transaction;
  const money = (amount: bigint, id = ''): string => moneyText(amount, Object.hasOwn(assets, id) ? assets[id] : undefined);
  if (declined !== undefined) {
    const { reason, leg, account, from, to, amount }: Partial<AccountTransaction['declined']> = declined;
    const attempted = from === undefined || amount === undefined ? [] : [` (${from}`, ` -> ${to}`, ` ${money(amount, from)})`];
    return [['declined', [`${reason} at position ${leg}${account === undefined ? '' : `, account ${account}`}`, ...attempted]]];
  }
  return [
    ...created.map((id): Row => ['opened', id]),
    ...legs.map(
      ({ from, to, amount }, at): Row => [forcedLegs?.includes(at) ? 'forced leg' : 'leg', [from, ` -> ${to}`, ` ${money(amount, from)}`]],
    ),
    ...holds.map((hold): Row => ['hold', holdText(hold, money(hold.amount, hold.from), timeZone)]),
    ...Object.entries(balances).map(([id, balance]): Row => ['balance', [id, ` ${money(balance, id)}`]]),
  ];
}

/** What each leg of a payment can still return, under the number that `reverse --leg` takes. A refund has no rows. */
export function reversibleRows(transaction: Described): Row[] {
  const { legs = [], assets = {}, reversible, reversalOffsets } = transaction;
  if (reversible === undefined || LINKS.some((link) => transaction[link]?.length)) return [];
  const rows = legs.map(({ from }, at): Row => ['reversible', `${moneyText(reversible[at] ?? 0n, assets[from])} of leg ${at}`]);
  return reversalOffsets === undefined ? rows : [...rows, ['reversal offsets', reversalOffsets.join(' ')]];
}

/** The fields that cluster formats from 3 on record. The value date is omitted if it is the timestamp. */
export function annotationRows(transaction: Described, timeZone?: TimeZone): Row[] {
  const { timestamp, effectiveAt = timestamp, tags = {}, caller, via, changed = [], reversedBy, closedBefore } = transaction;
  const rows: Row[] = [];
  for (const { id, asset, min, max, budget, budgetGroups, status, metadata } of changed) {
    const [lower, upper] = [min, max].map((limit) => (limit === null ? 'none' : decimalText(limit, asset)));
    const budgets = [
      ...(budget === undefined ? [] : [` budget ${formatBudget(budget, asset)}`]),
      ...(budgetGroups === undefined ? [] : [` budget groups ${formatGroups(budgetGroups)}`]),
    ];
    rows.push(['set', [id, ` ${asset}`, ` min ${lower}`, ` max ${upper}`, ...budgets, ` ${status}`, ` ${JSON.stringify(metadata)}`]]);
  }
  for (const link of LINKS)
    for (const { key, offset } of transaction[link] ?? []) rows.push([LINK_LABELS[link], `${keyText(key ?? HIDDEN)} at offset ${offset}`]);
  if (reversedBy !== undefined) rows.push(['reversed by', `${keyText(reversedBy.key ?? HIDDEN)} at offset ${reversedBy.offset}`]);
  if (closedBefore !== undefined) rows.push(['closed before', timeText(closedBefore, timeZone)]);
  if (effectiveAt !== timestamp) rows.push(['effective', timeText(effectiveAt, timeZone)]);
  for (const [name, value] of Object.entries(tags)) rows.push(['tag', `${name}=${value}`]);
  if (caller !== undefined) rows.push(['caller', via === undefined ? caller : `${caller} via ${via}`]);
  return rows;
}

/** What a transaction did to a hold. One that it left open may have ended since, so that state is not named. */
function holdText({ id = HIDDEN, from, to, state, expiresAt }: AccountHoldChange, money: string, timeZone?: TimeZone): Phrase {
  const expiry = state === 'open' && expiresAt !== undefined ? ` until ${timeText(expiresAt, timeZone)}` : '';
  return [
    state === 'open' ? `${id}:` : `${id} ${state}:`,
    ` ${from}`,
    ` -> ${to}`,
    ` ${money} ${state === 'open' ? 'reserved' : 'freed'}`,
    expiry,
  ];
}

/** The account effects without the balances, then the annotations, and then `content`. */
export function summaryPhrases(transaction: Described, content: string, timeZone?: TimeZone): Phrase[] {
  const effects = accountRows(transaction, timeZone).filter(([label]) => label !== 'balance');
  const touched = Object.keys(transaction.balances ?? {});
  // An account update, or a request to open accounts that already exist.
  if (effects.length === 0 && touched.length > 0) effects.push(['account', touched.map((id, at) => (at === 0 ? id : ` ${id}`))]);
  if (transaction.reversalOffsets !== undefined) effects.push(...reversibleRows(transaction));
  const groups = [effects, annotationRows(transaction, timeZone)].filter((rows) => rows.length > 0);
  const phrases = groups.flatMap((rows, group) =>
    rows.map(([label, text], at) => {
      const [first, ...rest] = [text].flat();
      const pieces = [`${at > 0 ? ' ' : group > 0 ? '   ' : ''}${label} ${first}`, ...rest].filter((piece) => piece !== '');
      return at === rows.length - 1 ? pieces : pieces.with(-1, `${pieces.at(-1)},`);
    }),
  );
  return content === '' ? phrases : [...phrases, `${phrases.length > 0 ? '   ' : ''}${content}`];
}

function contentText({ data, deltas = [] }: VisibleTransaction): string {
  return deltas.length > 0 ? deltas.map(deltaText).join(', ') : dataText(data);
}

function lockText(lock: CommittedTransaction['locks'][number]): string {
  return `${lock.mode}:${maybeText(lock.name) ?? Buffer.from(lock.name).toString('hex')}`;
}
