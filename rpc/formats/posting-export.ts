// The formats of `accounts export`: CSV and NDJSON with one record for each posting, and an hledger journal. A leg is
// two postings, its debit and then its credit, so that `import --postings` pairs them into the same legs.
import type { AccountBalance, AccountTransaction, Tags, TransactionRef } from '@ledgerline/client';
import { assetCode, decimalText, hasKnownDecimals } from './amounts.ts';
import { escapedLine } from './printable.ts';
import { BYTE_ORDER_MARK, referenceText, reversibleCell } from './statement-csv.ts';
import { type TimeZone, wallClockAt } from './time-zone.ts';

/** The columns that the export of every release has. */
export const BASE_POSTING_COLUMNS = ['id', 'date', 'account', 'amount', 'units', 'asset', 'tags', 'type', 'offset', 'timestamp'] as const;
const POSTING_COLUMNS = [...BASE_POSTING_COLUMNS, 'reverses', 'description', 'partlyReverses', 'reinstates', 'refundedLeg', 'leg'] as const;
/**
 * Marks partial refunds and reinstatements. A real tag cannot have a colon in its name, so an importer that would post
 * them as plain transfers rejects the file, and prints this name.
 */
export const REFUND_MARKER = 'import:needs-0.6.0';
/**
 * Marks opening balances and the entries of a filtered export, which would count money twice or use up the key of a
 * whole transaction. It is an invalid tag like `REFUND_MARKER`, so earlier importers reject these rows too.
 */
export const REPORT_MARKER = 'import:report-only';
const OPENING = 'opening-balances';
/** The journal's counterparts of the opening balances, and of the accounts that a filter omits. */
const [OPENING_ACCOUNT, OUTSIDE_ACCOUNT] = ['equity:opening balances', 'equity:other accounts'];
/** The names by which hledger recognizes revenues and expenses. */
const INCOME_STATEMENT_ACCOUNT = /^(?:income|revenue|expense)s?(?::|$)/i;
/** Every posting of a transaction repeats its description, which must also fit in a cell of a spreadsheet. */
export const DESCRIPTION_BYTES_MAX = 16_384;

/** The leg whose money a refund returns. `leg` counts from 0, and skips legs of zero. */
export interface OriginalLeg {
  readonly original: TransactionRef;
  readonly leg: number;
}

/** `originalLegs` is indexed by the position in `legs`. */
type Exported = AccountTransaction & { readonly originalLegs?: ReadonlyMap<number, OriginalLeg> };

/** Which side a journal writes as positive. In the ledger it is the credit, and in hledger's reports the debit. */
type JournalSigns = 'debit-positive' | 'credit-positive';

export interface EntryOptions {
  /** The zone of the calendar days in a journal. */
  readonly timeZone: TimeZone;
  readonly signs?: JournalSigns | undefined;
  /** Selects the accounts whose postings are written. Default: all. */
  readonly selects?: ((account: Pick<AccountBalance, 'id' | 'asset'>) => boolean) | undefined;
}

export interface OpeningOptions extends EntryOptions {
  /** The last instant before the period. */
  readonly effectiveAt: number;
  /** The last transaction that the export includes. */
  readonly offset: number;
}

export interface ExportFormat {
  readonly header: string;
  /** The text before the opening balances. */
  readonly openingHeader: (options: OpeningOptions) => string;
  readonly opening: (account: AccountBalance, options: OpeningOptions) => string;
  readonly text: (transaction: Exported, options: EntryOptions) => string;
}

export const EXPORT_FORMATS: Readonly<Record<'csv' | 'ndjson' | 'hledger', ExportFormat>> = {
  csv: rowFormat(`${BYTE_ORDER_MARK}${POSTING_COLUMNS.join(',')}\r\n`, csvRow),
  ndjson: rowFormat('', jsonLine),
  hledger: {
    header: 'decimal-mark .\n',
    // hledger infers the amount that balances the entry.
    openingHeader: ({ effectiveAt, timeZone }) =>
      `\n${dayAt(effectiveAt, timeZone)} ${OPENING}\n    ; ${REPORT_MARKER}\n    ${OPENING_ACCOUNT}\n`,
    // The result of earlier periods is equity, so that the income statement covers only this one.
    opening: ({ id, asset, balance }, { signs }) =>
      INCOME_STATEMENT_ACCOUNT.test(id) ? '' : `${journalLine(amountOf(id, asset, creditSignOf(signs) * balance))}\n`,
    text: journalEntry,
  },
};

function rowFormat(header: string, row: (posting: Posting) => string): ExportFormat {
  return {
    header,
    openingHeader: () => '',
    opening: (account, options) => row(openingPosting(account, options)),
    text(transaction, { selects }) {
      let text = '';
      for (const posting of postingsOf(transaction, { selects }))
        if (selects?.({ id: posting.account, asset: posting.asset }) ?? true) text += row(posting);
      return text;
    },
  };
}

function openingPosting({ id, asset, balance }: AccountBalance, { effectiveAt, offset }: OpeningOptions): Posting {
  const date = new Date(effectiveAt).toISOString();
  const entry = { tags: { [REPORT_MARKER]: 'true' }, type: OPENING, offset, timestamp: date };
  const links = { reverses: [], description: '', partlyReverses: [], reinstates: [], refundedLeg: null, leg: 0 };
  return { id: OPENING, date, ...amountOf(id, asset, balance), ...entry, ...links };
}

function amountOf(account: string, asset: string, units: bigint) {
  return { account, amount: hasKnownDecimals(asset) ? decimalText(units, asset) : null, units: String(units), asset };
}

function creditSignOf(signs: JournalSigns | undefined): bigint {
  return signs === 'debit-positive' ? -1n : 1n;
}

function dayAt(instant: number, timeZone: TimeZone): string {
  return wallClockAt(instant, timeZone).toISOString().slice(0, 10);
}

interface Posting extends ReturnType<typeof amountOf>, Readonly<Record<'reverses' | 'partlyReverses' | 'reinstates', readonly string[]>> {
  readonly id: string;
  readonly date: string;
  readonly tags: Tags;
  readonly type: string;
  readonly offset: number;
  readonly timestamp: string;
  readonly description: string;
  readonly refundedLeg: { readonly id: string; readonly leg: number } | null;
  readonly leg: number;
}

/** The data of a transaction as text, or `undefined` if it is binary or too long. */
export function descriptionOf({ data }: AccountTransaction): string | undefined {
  if (data === undefined || data.length === 0) return '';
  const text = Buffer.from(data).toString();
  return data.length > DESCRIPTION_BYTES_MAX || /\ufffd|[^\P{Cc}\t\r\n]/u.test(text) ? undefined : text;
}

function needsMarker({ partlyReverses, reinstates, refundedLegs }: AccountTransaction): boolean {
  return (partlyReverses ?? reinstates ?? refundedLegs) !== undefined;
}

/** Both postings of each leg that has a selected account. */
function postingsOf(transaction: Exported, { signs, selects }: Omit<EntryOptions, 'timeZone'>): Posting[] {
  const creditSign = creditSignOf(signs);
  const { effectiveAt, legs, assets, type, offset } = transaction;
  const id = referenceText(transaction);
  const timestamp = new Date(transaction.timestamp).toISOString();
  const date = effectiveAt === transaction.timestamp ? timestamp : new Date(effectiveAt).toISOString();
  let tags = transaction.tags ?? {};
  if (needsMarker(transaction)) tags = { ...tags, [REFUND_MARKER]: 'true' };
  if (selects !== undefined) tags = { ...tags, [REPORT_MARKER]: 'true' };
  const description = descriptionOf(transaction) ?? '';
  const reverses = transaction.reverses.map(referenceText);
  const partlyReverses = transaction.partlyReverses?.map(referenceText) ?? [];
  const reinstates = transaction.reinstates?.map(referenceText) ?? [];
  const posting = (account: string, signed: bigint, leg: number): Posting => {
    const refunded = transaction.originalLegs?.get(leg);
    const refundedLeg = refunded === undefined ? null : { id: referenceText(refunded.original), leg: refunded.leg };
    const { amount, units, asset } = amountOf(account, assets[account] ?? '', signed);
    // NDJSON has this order. One literal is several times as fast as spreads.
    return {
      id,
      date,
      account,
      amount,
      units,
      asset,
      tags,
      type,
      offset,
      timestamp,
      reverses,
      description,
      partlyReverses,
      reinstates,
      refundedLeg,
      leg,
    };
  };
  const isSelected = (account: string): boolean => selects?.({ id: account, asset: assets[account] ?? '' }) ?? true;
  const postings: Posting[] = [];
  for (const [at, { from, to, amount }] of legs.entries())
    if (isSelected(from) || isSelected(to)) postings.push(posting(from, -creditSign * amount, at), posting(to, creditSign * amount, at));
  return postings;
}

/** In the order of `POSTING_COLUMNS`. */
function csvRow(posting: Posting): string {
  const { id, date, account, amount, units, asset, tags, type, offset, timestamp } = posting;
  const { reverses, description, partlyReverses, reinstates, refundedLeg, leg } = posting;
  const money = `${reversibleCell(account)},${amount ?? ''},${units},${reversibleCell(asset)}`;
  const entry = `${jsonCell(tags)},${reversibleCell(type)},${offset},${reversibleCell(timestamp)}`;
  const refunds = `${listCell(partlyReverses)},${listCell(reinstates)},${jsonCell(refundedLeg)}`;
  return `${reversibleCell(id)},${reversibleCell(date)},${money},${entry},${listCell(reverses)},${reversibleCell(description)},${refunds},${leg}\r\n`;
}

function jsonCell(value: object | null): string {
  return value === null || Object.keys(value).length === 0 ? '' : reversibleCell(JSON.stringify(value));
}

function listCell(ids: readonly string[]): string {
  return ids.length === 0 ? '' : jsonCell(ids);
}

function jsonLine(posting: Posting): string {
  return `${escapedLine(JSON.stringify(posting))}\n`;
}

function journalEntry(transaction: AccountTransaction, { timeZone, signs, selects }: EntryOptions): string {
  const postings = postingsOf(transaction, { signs, selects });
  if (postings.length === 0) return '';
  const names = needsMarker(transaction) ? (['reverses', 'partlyReverses', 'reinstates'] as const) : [];
  const links = names.flatMap((name) => (postings[0]?.[name] ?? []).map((id) => [name, id] as const));
  const tags = [...Object.entries(transaction.tags ?? {}), ...links].map(
    ([name, value]) => `    ; ${encoded(name, /[ ,]/g)}:${encoded(value, /,/g)}\n`,
  );
  const written = new Set<string>();
  if (selects !== undefined) tags.push(`    ; ${REPORT_MARKER}\n`);
  const lines = postings.map((posting) => {
    const { account, asset, leg } = posting;
    const line = journalLine((selects?.({ id: account, asset }) ?? true) ? posting : { ...posting, account: OUTSIDE_ACCOUNT });
    // Without the comment, an import could not distinguish an equal leg from a copy.
    const comment = written.has(line) ? `  ; leg ${leg}` : '';
    written.add(line);
    return `${line}${comment}\n`;
  });
  const day = dayAt(transaction.effectiveAt, timeZone);
  const note = postings[0]?.description ? ` | ${postings[0].description}` : '';
  return `\n${day} (${encoded(postings[0]?.id ?? '', /\)/g)}) ${encoded(transaction.type + note, /;/g)}\n${tags.join('')}${lines.join('')}`;
}

function journalLine({ account, amount, units, asset }: ReturnType<typeof amountOf>): string {
  const code = encoded(assetCode(asset), /[";]/g);
  return `    ${encoded(account, /^[([*!;]/g)}  ${amount ?? units} ${/^[\p{L}\p{Sc}]+$/u.test(code) ? code : `"${code}"`}`;
}

/** A journal has no escapes, so characters that would end a field or change its meaning are percent-encoded. */
function encoded(text: string, reserved: RegExp): string {
  const percent = (character: string): string => Buffer.from(character).toString('hex').toUpperCase().replace(/../g, '%$&');
  return text.replace(/%(?=[\dA-F]{2})|[\p{Cc}\p{Bidi_Control}]|[^\S ]|^ | (?= |$)/gu, percent).replace(reserved, percent);
}

/** The text that a field of an exported journal stands for. */
export function journalText(field: string): string {
  return field.replace(/(?:%[\dA-F]{2})+/g, (bytes) => Buffer.from(bytes.replaceAll('%', ''), 'hex').toString());
}
