// The orders of two merchants: what the operator pays, what a merchant records of a transaction, and the audit that
// compares them.
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import type { AccountGrantInput, AccountTransfer, CommittedTransaction } from '@ledgerline/client';

export const MERCHANTS = ['books', 'games'] as const;
export type Merchant = (typeof MERCHANTS)[number];

/** It occurs in every key, every payload, and every tag except `order`. */
const SECRET = 'secret';

export interface Order {
  readonly id: string;
  /** A basket pays both merchants in one transaction. */
  readonly cents: Readonly<Partial<Record<Merchant, number>>>;
  /** It is paid from an empty wallet. */
  readonly isDeclined: boolean;
}

/** What a merchant's view or consumer received. */
export interface Received {
  readonly order: string | null;
  readonly cents: number;
  /** All fields of the transaction. */
  readonly text: string;
}

export interface Records {
  readonly rows: readonly Received[];
  readonly webhooks: readonly (Received & { readonly idempotencyKey: string })[];
}

export const accountOf = (merchant: Merchant): string => `merchants:${merchant}`;

export function grantOf(merchant: Merchant): AccountGrantInput {
  return { name: merchant, read: [accountOf(merchant)], readTags: ['order'] };
}

/** The instances take the grants in turn. */
export function merchantOf(instance: number): Merchant {
  return MERCHANTS[(instance - 1) % MERCHANTS.length] as Merchant;
}

export function orderOf(number: number): Order {
  const cents = [{ books: number }, { games: number }, { books: number, games: number + 1 }][number % 3] ?? {};
  const payees = Object.keys(cents);
  return { id: `${payees.length > 1 ? 'basket' : payees[0]}-${number}`, cents, isDeclined: number % 7 === 0 };
}

export function paymentOf({ id, cents, isDeclined }: Order) {
  const legs: NonNullable<AccountTransfer['legs']> = MERCHANTS.filter((merchant) => merchant in cents).map((merchant) => ({
    from: isDeclined ? 'wallet' : 'cards',
    to: accountOf(merchant),
    amount: BigInt(cents[merchant] ?? 0),
  }));
  return { key: `${SECRET}:${id}`, legs, tags: { order: id, card: SECRET }, data: SECRET };
}

/** `undefined` for a transaction without legs, such as the opening of the account. */
export function receivedOf(transaction: CommittedTransaction, merchant: Merchant): Received | undefined {
  const { legs = [], tags, key, data = [], balances, caller } = transaction;
  if (legs.length === 0) return undefined;
  const cents = legs.reduce((sum, { to, amount }) => sum + (to === accountOf(merchant) ? Number(amount) : 0), 0);
  const decoded = { legs, tags, balances, caller, key: String(key), data: String.fromCharCode(...data) };
  return { order: tags?.order ?? null, cents, text: inspect([transaction, decoded], { depth: null }) };
}

/** Throws unless the merchant has each of its payments once, and nothing else. */
export function audit(merchant: Merchant, orders: readonly Order[], { rows, webhooks }: Records): void {
  const hidden = new RegExp([SECRET, 'operator', ...MERCHANTS.filter((other) => other !== merchant)].join('|'));
  for (const { text } of [...rows, ...webhooks]) assert.doesNotMatch(text, hidden, `${merchant} received what it may not read: ${text}`);
  const paid = orders.filter(({ cents, isDeclined }) => merchant in cents && !isDeclined);
  const expected = paid.map(({ id, cents }) => `${id} ${cents[merchant]}`).sort();
  const linesOf = (list: readonly Received[]): string[] => list.map(({ order, cents }) => `${order} ${cents}`).sort();
  assertSame(linesOf(rows), expected, `the view of ${merchant}`);
  // The receiver of a webhook deduplicates by its key, so two payments with one key would count as one.
  const accepted = new Map(webhooks.map((webhook) => [webhook.idempotencyKey, webhook]));
  assertSame(linesOf([...accepted.values()]), expected, `the consumer of ${merchant}`);
}

function assertSame(found: readonly string[], expected: readonly string[], subject: string): void {
  const missing = expected.filter((line) => !found.includes(line));
  const extra = found.filter((line, at) => !expected.includes(line) || found[at - 1] === line);
  assert.ok(missing.length + extra.length === 0, `${subject} lacks [${missing}], and has too many of [${extra}]`);
}
