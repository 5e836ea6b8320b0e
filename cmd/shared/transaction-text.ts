// How a committed transaction is shown to a human.
import type { CommittedTransaction } from '@ledgerline/client';
import { maybeText } from './bytes-text.ts';
import { deltaText } from './delta-json.ts';
import { tableText } from './table.ts';
import { dataText, keyText } from './transaction-json.ts';

/** Shortens long data, and names the command that prints all of it. */
export interface Shortening {
  readonly charactersMax: number;
  readonly withFlags: (command: string) => string;
}

/** One line for a human: offset, time, type, data, locks, key. */
export function transactionLine(transaction: CommittedTransaction, shortening?: Shortening): string {
  const time = new Date(transaction.timestamp).toISOString();
  const locks = transaction.locks.length === 0 ? '' : `   locks ${transaction.locks.map(lockText).join(' ')}`;
  const content = shortening === undefined ? contentText(transaction) : beginningOf(transaction, shortening);
  return `${String(transaction.offset).padStart(8)}  ${time}  ${transaction.type}  ${content}${locks}   key ${keyText(transaction.key)}`;
}

/** Never half of a character. */
function beginningOf(transaction: CommittedTransaction, { charactersMax, withFlags }: Shortening): string {
  const text = contentText(transaction);
  if (text.length <= charactersMax) return text;
  const { offset, partition } = transaction;
  const beginning = text.slice(0, charactersMax).replace(/[\uD800-\uDBFF]$/, '');
  const where = partition === 1 ? '' : ` --partition ${partition}`;
  return `${beginning}… (${text.length - beginning.length} more characters: ${withFlags(`ledgerline get ${offset}${where}`)})`;
}

/** All fields, for a human. */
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
    ],
  });
}

function contentText({ data, deltas }: CommittedTransaction): string {
  return deltas.length > 0 ? deltas.map(deltaText).join(', ') : dataText(data);
}

function lockText(lock: CommittedTransaction['locks'][number]): string {
  return `${lock.mode}:${maybeText(lock.name) ?? Buffer.from(lock.name).toString('hex')}`;
}
