// Serializes the results of the SDK for responses, and collects the items of a list into a bounded page.
import type { AccountLeg, LookupAnswer, ResolveAnswer, SubmitReceipt } from '@ledgerline/client';
import type { FastifyRequest } from 'fastify';
import { bytesMember } from '../formats/bytes-text.ts';
import { deltaJson } from '../formats/delta-json.ts';
import { annotationFields, jsonText, keyJson, transactionFields, type VisibleTransaction } from '../formats/transaction-json.ts';
import { badCursor, nextCursor } from './page-cursor.ts';
import { declineFields } from './response-schemas.ts';

/** A page ends with the item that reaches this size, which bounds the memory of a request. */
const PAGE_BYTES = 1024 * 1024;
/** A page ends with the first item after this time, so that a slow scan does not run into the timeouts of proxies. */
const PAGE_MS = 2_000;

/** Printable ASCII that JSON does not escape. */
const PLAIN = /^[ !#-[\]-~]*$/;

/** Equivalent to `JSON.stringify`, which is slower for a short string. */
export function quoted(text: string): string {
  return PLAIN.test(text) ? `"${text}"` : JSON.stringify(text);
}

function listText<Item>(items: readonly Item[], textOf: (item: Item) => string): string {
  let text = '';
  for (const item of items) text += text === '' ? textOf(item) : `,${textOf(item)}`;
  return text;
}

function legText({ from, to, amount }: AccountLeg): string {
  return `{"from":${quoted(from)},"to":${quoted(to)},"amount":"${amount}"}`;
}

/** With a leading comma. A copy for `JSON.stringify` would create a hidden class for each set of ids. */
function effectMembers({ legs, balances, holds, created }: SubmitReceipt | VisibleTransaction): string {
  let text = '';
  if (legs !== undefined) text += `,"legs":[${listText(legs, legText)}]`;
  if (balances !== undefined) text += `,"balances":{${listText(Object.keys(balances), (id) => `${quoted(id)}:"${balances[id]}"`)}}`;
  if (holds !== undefined) text += `,"holds":[${listText(holds, (hold) => JSON.stringify({ ...hold, amount: String(hold.amount) }))}]`;
  if (created !== undefined) text += `,"created":[${listText(created, quoted)}]`;
  return text;
}

/** Every payment passes through here. */
export function receiptText(receipt: SubmitReceipt): string {
  const { partition, offset, duplicate, durable, key, place } = receipt;
  const name = keyJson(key);
  let text = `{"partition":${partition},"offset":${offset},"duplicate":${duplicate},"durable":${durable}`;
  text += `,"key":${typeof name === 'string' ? quoted(name) : JSON.stringify(name)}`;
  if (place !== undefined) text += `,"place":"${place}"`;
  return `${text}${effectMembers(receipt)}}`;
}

/** With a leading comma; empty if no field is defined. */
function membersOf(json: string): string {
  return json === '{}' ? '' : `,${json.slice(1, -1)}`;
}

/** Unlike the CLI's form, `data` is always a string, so that it has one type and is returned exactly as submitted. */
export function transactionText(transaction: VisibleTransaction): string {
  const { seen, isVoid, declined, assets, changed = [], data, deltas = [] } = transaction;
  let text = JSON.stringify(transactionFields(transaction)).slice(0, -1);
  if (seen !== undefined) text += `,"seen":${seen}`;
  text += `,"isVoid":${isVoid}${effectMembers(transaction)}`;
  if (declined !== undefined)
    text += `,"declined":${jsonText({ ...declineFields(declined), from: declined.from, to: declined.to, amount: declined.amount })}`;
  if (assets !== undefined) text += `,"assets":${JSON.stringify(assets)}`;
  // `jsonText` is several times as slow, and only `changed` has amounts.
  const stringify = changed.length > 0 ? jsonText : JSON.stringify;
  text += membersOf(stringify(annotationFields(transaction)));
  if (deltas.length > 0) text += `,"deltas":${JSON.stringify(deltas.map(deltaJson))}`;
  else if (data !== undefined) text += data.length === 0 ? ',"data":""' : membersOf(JSON.stringify(bytesMember('data', data)));
  return `${text}}`;
}

/** `partition` is the one that the request names. */
export function keyAnswerText(answer: LookupAnswer | ResolveAnswer, partition = 1): string {
  const declined = 'declined' in answer ? answer.declined : undefined;
  const where = 'offset' in answer ? { partition: answer.partition ?? partition } : {};
  return JSON.stringify({ ...answer, ...where, declined: declined && declineFields(declined) });
}

/** The items of one page, as JSON. */
export class Page {
  readonly #items: string[] = [];
  readonly #request: FastifyRequest;
  readonly #limit: number;
  #endsAt = performance.now() + PAGE_MS;
  #bytes = 0;

  constructor(request: FastifyRequest, limit: number) {
    this.#request = request;
    this.#limit = limit;
  }

  get isEmpty(): boolean {
    return this.#items.length === 0;
  }

  get isFull(): boolean {
    return this.#items.length >= this.#limit || this.#bytes >= PAGE_BYTES || performance.now() >= this.#endsAt;
  }

  add(item: string): void {
    this.#items.push(item);
    this.#bytes += Buffer.byteLength(item);
  }

  /** Adds items until the page is full, and returns the last one added if more follow. It adds at least one. */
  async fill<Item>(items: AsyncIterable<Item> | Iterable<Item>, textOf: (item: Item) => string): Promise<Item | undefined> {
    let last: Item | undefined;
    for await (const item of items) {
      // A report can take long to yield its first item, and then yields the others quickly.
      if (last === undefined) this.#endsAt = performance.now() + PAGE_MS;
      else if (this.isFull) return last;
      this.add(textOf(item));
      last = item;
    }
    return undefined;
  }

  /** `position` is that of the last item, or `undefined` on the last page. */
  text(position: string | undefined, fields: object = {}): string {
    const next = position === undefined ? null : nextCursor(this.#request, position);
    return `{"items":[${this.#items.join(',')}],${JSON.stringify({ next, ...fields }).slice(1)}`;
  }
}

/** A position in a list that is ordered by name. */
export function nameCursor(name: string | Uint8Array): string {
  return `n1-${Buffer.from(name).toString('base64url')}`;
}

export function nameOfCursor(cursor: string): Buffer {
  const name = Buffer.from(cursor.slice('n1-'.length), 'base64url');
  if (nameCursor(name) !== cursor) throw badCursor();
  return name;
}
