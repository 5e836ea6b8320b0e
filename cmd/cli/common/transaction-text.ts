// Formats a committed transaction for display.
import type { AccountHoldChange, CommittedTransaction } from '@ledgerline/client';
import { maybeText } from '../../../rpc/formats/bytes-text.ts';
import { deltaText } from '../../../rpc/formats/delta-json.ts';
import { dataText, keyText } from '../../../rpc/formats/transaction-json.ts';
import { tableText } from './table.ts';

/** Options for truncating long data, and for suggesting the command that prints it in full. */
export interface Truncation {
  readonly charactersMax: number;
  readonly withFlags: (command: string) => string;
}

/** One line with the offset, time, type, account effects, data, locks and key. */
export function transactionLine(transaction: CommittedTransaction, truncation?: Truncation): string {
  const time = new Date(transaction.timestamp).toISOString();
  const locks = transaction.locks.length === 0 ? '' : `   locks ${transaction.locks.map(lockText).join(' ')}`;
  const content = truncation === undefined ? summaryText(transaction) : truncatedSummary(transaction, truncation);
  return `${String(transaction.offset).padStart(8)}  ${time}  ${transaction.type}  ${content}${locks}   key ${keyText(transaction.key)}`;
}

/** Truncates the summary without splitting a surrogate pair. */
function truncatedSummary(transaction: CommittedTransaction, { charactersMax, withFlags }: Truncation): string {
  const text = summaryText(transaction);
  if (text.length <= charactersMax) return text;
  const { offset, partition } = transaction;
  const beginning = text.slice(0, charactersMax).replace(/[\uD800-\uDBFF]$/, '');
  const where = partition === 1 ? '' : ` --partition ${partition}`;
  return `${beginning}… (${text.length - beginning.length} more characters: ${withFlags(`ledgerline get ${offset}${where}`)})`;
}

/** A table of all fields. */
export function transactionTable(transaction: CommittedTransaction): string {
  const { partition, offset, index, term, timestamp, type, header, seen, locks } = transaction;
  return tableText({
    columns: ['field', 'value'],
    rows: [
      ['partition', String(partition)],
      ['offset', String(offset)],
      ['index', String(index)],
      ['term', String(term)],
      ['timestamp', new Date(timestamp).toISOString()],
      ['type', type],
      ['header', String(header)],
      ['key', keyText(transaction.key)],
      ['seen', seen === undefined ? 'blind' : String(seen)],
      ['locks', locks.map(lockText).join(' ')],
      transaction.deltas.length > 0 ? ['deltas', contentText(transaction)] : ['data', contentText(transaction)],
      ...accountRows(transaction),
    ],
  });
}

/**
 * The account effects or the decline as pairs of label and text. Amounts are in the smallest unit, because the log
 * records an account's asset only in the transaction that opens it.
 */
export function accountRows({ legs = [], balances = {}, holds = [], created = [], declined }: CommittedTransaction): [string, string][] {
  if (declined !== undefined) {
    const account = declined.account === undefined ? '' : `, account ${declined.account}`;
    return [['declined', `${declined.reason} at leg ${declined.leg}${account}`]];
  }
  return [
    ...created.map((id): [string, string] => ['opened', id]),
    ...legs.map(({ from, to, amount }): [string, string] => ['leg', `${from} -> ${to} ${amount} units`]),
    ...holds.map((hold): [string, string] => ['hold', holdText(hold)]),
    ...Object.entries(balances).map(([id, balance]): [string, string] => ['balance', `${id} ${balance} units`]),
  ];
}

function holdText({ id, from, to, state, amount, expiresAt }: AccountHoldChange): string {
  const expiry = state === 'open' && expiresAt !== undefined ? ` until ${new Date(expiresAt).toISOString()}` : '';
  return `${id} ${state}: ${from} -> ${to} ${amount} units ${state === 'open' ? 'reserved' : 'freed'}${expiry}`;
}

/** The account effects without the balances, then the data or deltas. */
function summaryText(transaction: CommittedTransaction): string {
  const { balances, declined } = transaction;
  const content = contentText(transaction);
  if (balances === undefined && declined === undefined) return content;
  const effects = accountRows(transaction).flatMap(([label, text]) => (label === 'balance' ? [] : [`${label} ${text}`]));
  // An account update, or a request to open accounts that already exist.
  if (effects.length === 0) effects.push(`account ${Object.keys(balances ?? {}).join(' ')}`);
  return content === '' ? effects.join(', ') : `${effects.join(', ')}   ${content}`;
}

function contentText({ data, deltas }: CommittedTransaction): string {
  return deltas.length > 0 ? deltas.map(deltaText).join(', ') : dataText(data);
}

function lockText(lock: CommittedTransaction['locks'][number]): string {
  return `${lock.mode}:${maybeText(lock.name) ?? Buffer.from(lock.name).toString('hex')}`;
}
