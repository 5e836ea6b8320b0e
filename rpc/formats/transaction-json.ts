// The JSON forms of transactions and statement lines, for the commands and the HTTP API, and the text form of a key.
import type { AccountStatementLine, AccountTransaction, CommittedTransaction, KeyInput } from '@ledgerline/client';
import { bytesMember, maybeText } from './bytes-text.ts';
import { deltaJson } from './delta-json.ts';
import { escapedLine } from './printable.ts';

/** A named key is a string. Keys that are not UTF-8, and generated keys, are tagged objects. */
export type KeyJson = string | { readonly base64: string } | { readonly generated: string };

export function keyJson(key: string | KeyInput): KeyJson {
  if (typeof key === 'string') return key;
  if ('generated' in key) return { generated: Buffer.from(key.generated).toString('hex') };
  if (typeof key.named === 'string') return key.named;
  return maybeText(key.named) ?? { base64: Buffer.from(key.named).toString('base64') };
}

/** For a scoped caller, a foreign transaction lacks these fields. */
export type VisibleTransaction = Omit<CommittedTransaction, Withheld> & Partial<Pick<CommittedTransaction, Withheld>>;
type Withheld = 'key' | 'header' | 'seen' | 'locks' | 'data' | 'deltas';

/** A key for a table cell. It is empty if the key is hidden from a scoped caller. */
export function keyText(key: string | KeyInput | undefined): string {
  const json = keyJson(key ?? '');
  if (typeof json === 'string') return json;
  return 'generated' in json ? `generated ${json.generated}` : `base64 ${json.base64}`;
}

/**
 * Formats a transaction as one line of JSON: the fields of `transactionFields`, any account effects or decline, and
 * then its content. That is `deltas` if there are any, `data` if the data is JSON, and `dataBase64` otherwise. Apart
 * from white space, `data` is copied verbatim, because a number may have more digits than a double holds. With
 * `isExact`, `dataBase64` is added if white space was removed, or if a character is escaped when the line is printed.
 * Hidden fields are absent.
 */
export function transactionJson(transaction: VisibleTransaction, { isExact = false } = {}): string {
  const { deltas = [], data } = transaction;
  const content = deltas.length > 0 ? `,"deltas":${JSON.stringify(deltas.map(deltaJson))}` : data && `,${dataMembers(data, isExact)}`;
  return `${JSON.stringify(transactionFields(transaction)).slice(0, -1)}${accountMembers(transaction)}${content ?? ''}}`;
}

/** The metadata of a transaction. */
export function transactionFields(transaction: VisibleTransaction) {
  const { partition, offset, place, index, term, timestamp, type, header, key } = transaction;
  const locks = transaction.locks?.map(({ mode, name }) => ({ mode, ...bytesMember('name', name) }));
  return { partition, offset, place, index, term, timestamp, type, header, key: key && keyJson(key), locks };
}

/** With a leading comma; empty if the transaction has no account operations, tags or value date. */
function accountMembers(transaction: VisibleTransaction): string {
  const { legs, balances, holds, created, declined, assets } = transaction;
  const effects = balances === undefined && declined === undefined ? {} : { legs, balances, holds, created, declined, assets };
  const members = jsonText({ ...effects, ...annotationFields(transaction) }).slice(1, -1);
  return members === '' ? '' : `,${members}`;
}

/** The fields that cluster format 3 records, for `jsonText`. */
export function annotationFields(transaction: VisibleTransaction): object {
  const { effectiveAt, tags, caller, via, changed, closedBefore, forcedLegs, refundedLegs } = transaction;
  const { reverses, partlyReverses, reinstates } = linkFields(transaction);
  return { effectiveAt, tags, caller, via, changed, reverses, partlyReverses, reinstates, closedBefore, forcedLegs, refundedLegs };
}

/** The fields of an account transaction, for `jsonText`. */
export function accountTransactionFields({ data, reversedBy, ...fields }: AccountTransaction): object {
  const links = { ...linkFields(fields), reversedBy: reversedBy && withKeyJson(reversedBy) };
  return { ...withKeyJson(fields), ...links, ...(data && bytesMember('data', data)) };
}

/** For `jsonText`. */
export function statementLineFields(line: AccountStatementLine): object {
  const fields = { ...withKeyJson(line), ...linkFields(line) };
  return line.data === undefined ? fields : { ...fields, data: undefined, ...bytesMember('data', line.data) };
}

function linkFields({ reverses, partlyReverses, reinstates }: Pick<VisibleTransaction, 'reverses' | 'partlyReverses' | 'reinstates'>) {
  return {
    reverses: reverses?.map(withKeyJson),
    partlyReverses: partlyReverses?.map(withKeyJson),
    reinstates: reinstates?.map(withKeyJson),
  };
}

function withKeyJson(owner: { readonly key?: string | KeyInput }): object {
  return owner.key === undefined ? owner : { ...owner, key: keyJson(owner.key) };
}

/** JSON in which each `bigint` is a string of digits. */
export function jsonText(value: unknown): string {
  return JSON.stringify(withTextAmounts(value));
}

/**
 * A copy lacks the SDK's hidden `toJSON` methods and needs no replacer, both of which slow down `JSON.stringify`. The
 * deepest value is an account's metadata, whose size is limited.
 */
function withTextAmounts(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  if (Array.isArray(value)) return value.map(withTextAmounts);
  // A spread defines `__proto__` as an own property, so the assignment below can replace it.
  const copy: Record<string, unknown> = { ...value };
  for (const name in copy) {
    const member = copy[name];
    if (typeof member === 'bigint' || typeof member === 'object') copy[name] = withTextAmounts(member);
  }
  return copy;
}

function dataMembers(data: Uint8Array, isExact: boolean): string {
  const text = maybeText(data);
  const bytes = (): string => `"dataBase64":${JSON.stringify(Buffer.from(data).toString('base64'))}`;
  if (text === undefined || !isJson(text)) return bytes();
  const compact = withoutWhiteSpace(text);
  return isExact && escapedLine(compact) !== text ? `"data":${compact},${bytes()}` : `"data":${compact}`;
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Valid JSON with the white space between its tokens removed. */
export function withoutWhiteSpace(json: string): string {
  return json.replace(/("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g, '$1');
}

/** The data for a table cell: its text if it is UTF-8, and otherwise its size. */
export function dataText(data: Uint8Array = new Uint8Array(0)): string {
  return maybeText(data) ?? `(${data.length} bytes)`;
}
