// The formats of `accounts export`: CSV and NDJSON with one record for each posting, and an hledger journal. A leg is
// two postings, its debit and then its credit, so that `import --postings` pairs them into the same legs.
import type { AccountTransaction, TransactionRef } from '@ledgerline/client';
import { assetCode, decimalText, hasKnownDecimals } from './amounts.ts';
import { escapedLine } from './printable.ts';
import { BYTE_ORDER_MARK, reversibleCell } from './statement-csv.ts';
import { keyText } from './transaction-json.ts';

/** The columns that the export of every release has. */
export const BASE_POSTING_COLUMNS = ['id', 'date', 'account', 'amount', 'units', 'asset', 'tags', 'type', 'offset', 'timestamp'] as const;
const POSTING_COLUMNS = [...BASE_POSTING_COLUMNS, 'reverses', 'description'] as const;
/** Every posting of a transaction repeats its description, which must also fit in a cell of a spreadsheet. */
export const DESCRIPTION_BYTES_MAX = 16_384;
const NUMBER_COLUMNS: readonly string[] = ['amount', 'units', 'offset'];

export interface ExportFormat {
  readonly header: string;
  /** `day` is the calendar day of the transaction's value date. */
  readonly text: (transaction: AccountTransaction, day: string) => string;
}

export const EXPORT_FORMATS: Readonly<Record<'csv' | 'ndjson' | 'hledger', ExportFormat>> = {
  csv: {
    header: `${BYTE_ORDER_MARK}${POSTING_COLUMNS.join(',')}\r\n`,
    text: (transaction) => postingsOf(transaction).map(csvRow).join(''),
  },
  ndjson: { header: '', text: (transaction) => postingsOf(transaction).map(jsonLine).join('') },
  hledger: { header: 'decimal-mark .\n', text: journalEntry },
};

type Posting = ReturnType<typeof postingsOf>[number];

/** The data of a transaction as text, or `undefined` if it is binary or too long. */
export function descriptionOf({ data }: AccountTransaction): string | undefined {
  if (data === undefined || data.length === 0) return '';
  const text = Buffer.from(data).toString();
  return data.length > DESCRIPTION_BYTES_MAX || /\ufffd|[^\P{Cc}\t\r\n]/u.test(text) ? undefined : text;
}

function postingsOf(transaction: AccountTransaction) {
  const { effectiveAt, legs, assets, tags = {}, type, offset, timestamp, reverses } = transaction;
  // The id groups the rows of a transaction, so a key that is hidden from a scoped caller needs a substitute.
  const idOf = (one: TransactionRef): string => keyText(one.key ?? `offset ${one.offset}`);
  const head = { id: idOf(transaction), date: new Date(effectiveAt).toISOString() };
  const tail = {
    tags,
    type,
    offset,
    timestamp: new Date(timestamp).toISOString(),
    reverses: reverses.map(idOf),
    description: descriptionOf(transaction) ?? '',
  };
  const posting = (account: string, units: bigint) => {
    const asset = assets[account] ?? '';
    return { ...head, account, amount: hasKnownDecimals(asset) ? decimalText(units, asset) : null, units: String(units), asset, ...tail };
  };
  return legs.flatMap(({ from, to, amount }) => [posting(from, -amount), posting(to, amount)]);
}

function csvRow(posting: Posting): string {
  const json = (value: object): string => (Object.keys(value).length === 0 ? '' : JSON.stringify(value));
  const row = { ...posting, tags: json(posting.tags), reverses: json(posting.reverses) };
  const cells = POSTING_COLUMNS.map((name) => (NUMBER_COLUMNS.includes(name) ? row[name] : reversibleCell(String(row[name]))));
  return `${cells.join(',')}\r\n`;
}

function jsonLine(posting: Posting): string {
  return `${escapedLine(JSON.stringify(posting))}\n`;
}

function journalEntry(transaction: AccountTransaction, day: string): string {
  const postings = postingsOf(transaction);
  const tags = Object.entries(transaction.tags ?? {}).map(([name, value]) => `    ; ${encoded(name, /[ ,]/g)}:${encoded(value, /,/g)}\n`);
  const lines = postings.map(({ account, amount, units, asset }) => {
    const code = encoded(assetCode(asset), /[";]/g);
    return `    ${encoded(account, /^[([*!;]/g)}  ${amount ?? units} ${/^[\p{L}\p{Sc}]+$/u.test(code) ? code : `"${code}"`}\n`;
  });
  const note = postings[0]?.description ? ` | ${postings[0].description}` : '';
  return `\n${day} (${encoded(postings[0]?.id ?? '', /\)/g)}) ${encoded(transaction.type + note, /;/g)}\n${tags.join('')}${lines.join('')}`;
}

/** A journal has no escapes, so characters that would end a field or change its meaning are percent-encoded. */
function encoded(text: string, reserved: RegExp): string {
  const percent = (character: string): string => Buffer.from(character).toString('hex').toUpperCase().replace(/../g, '%$&');
  return text.replace(/%(?=[\dA-F]{2})|[\p{Cc}\p{Bidi_Control}]|[^\S ]|^ | (?= |$)/gu, percent).replace(reserved, percent);
}
