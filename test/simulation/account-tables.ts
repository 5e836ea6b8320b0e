// Compares the accounts that a node has applied with the model at the same offset.

import { textOfBytes } from '@ledgerline/client/internal';
import type { AccountBook } from '../../consensus/accounts/account-book.ts';
import type { AccountTable } from '../../consensus/accounts/account-table.ts';
import type { Budgets } from '../../consensus/accounts/budgets.ts';
import { itemsOf } from '../../consensus/accounts/record-store.ts';
import { type Account, type Books, type Hold, RIGHTS } from '../support/account-books.ts';
import type { AccountModel } from '../support/account-model.ts';
import { PERIODS, settingsOf } from '../support/budget-model.ts';
import { show } from './account-checker.ts';
import { encodedTagsOf } from './account-wire.ts';

/** Describes the first difference. Both sides list accounts and holds in creation order. */
export function differenceOf({ table, holds, closedBefore, grants }: AccountBook, model: AccountModel, offset: number): string | undefined {
  const books = model.booksAt(offset);
  if (closedBefore !== books.closedBefore) return `a period closed before ${closedBefore}, not ${books.closedBefore}`;
  if (grants.size !== books.grants.size) return `${grants.size} grants, not ${books.grants.size}`;
  for (const { fields } of grants.values()) {
    const lists = Object.fromEntries(RIGHTS.map((right) => [right, fields[right].map(textOfBytes)]));
    const { readTags, readKeys, reverseKeys, holdsMax } = fields;
    const found = {
      name: textOfBytes(fields.name),
      keyPrefix: textOfBytes(fields.keyPrefix),
      ...lists,
      ...(readTags.length > 0 && { readTags: readTags.map(textOfBytes) }),
      ...(readKeys.length > 0 && { readKeys: readKeys.map(textOfBytes) }),
      ...(reverseKeys.length > 0 && { reverseKeys: reverseKeys.map(textOfBytes) }),
      ...(holdsMax !== undefined && { holdsMax }),
    };
    if (!isSame(found, books.grants.get(found.name))) return `the grant ${show(found)}, not ${show(books.grants.get(found.name))}`;
  }
  if (table.count !== books.accounts.size) return `${table.count} accounts, not ${books.accounts.size}`;
  for (const [number, expected] of [...books.accounts.values()].entries()) {
    const { id, settings, debits, credits, heldDebits, heldCredits } = table.read(number);
    const { asset, min, max, status, metadata, minAtOpening, maxAtOpening } = settings;
    const found: Account = {
      id: textOfBytes(id),
      asset: textOfBytes(asset),
      debits,
      credits,
      heldDebits,
      heldCredits,
      min,
      max,
      status,
      metadata: metadata === '' ? {} : JSON.parse(textOfBytes(metadata)),
      openedWith: { min: minAtOpening, max: maxAtOpening },
    };
    if (!isSameAccount(found, expected) || table.find(id) !== number) return `${show(found)}, not ${show(expected)}`;
    const difference = budgetDifferenceOf(settings.budgets, { id: expected.id, table, books });
    if (difference !== undefined) return difference;
  }
  for (const { id, tags } of itemsOf(holds.all())) {
    const expected = model.placementOf(textOfBytes(id))?.tags ?? {};
    if (tags !== encodedTagsOf(expected)) return `the hold ${textOfBytes(id)} with the tags ${show(tags)}, not ${show(expected)}`;
  }
  const idOf = (account: number) => textOfBytes(table.idOf(account));
  const found = [...itemsOf(holds.all())].map(
    ({ id, from, to, amount, expiresAt }): Hold => ({
      id: textOfBytes(id),
      from: idOf(from),
      to: idOf(to),
      amount,
      state: 'open',
      expiresAt,
    }),
  );
  const expected = [...books.holds.values()].filter(({ state }) => state === 'open');
  return isSame(found, expected) ? undefined : `the open holds ${show(found)}, not ${show(expected)}`;
}

function budgetDifferenceOf(budgets: Budgets, { id, table, books }: { id: string; table: AccountTable; books: Books }): string | undefined {
  const { budget, groups, counts } = budgets;
  if (budget === null && groups.length === 0 && !books.budgets.has(id)) return undefined;
  const found = {
    ...(budget && { budget }),
    ...(groups.length > 0 && { budgetGroups: groups.map(({ account }) => textOfBytes(table.idOf(account))) }),
    counts: counts.map(({ period, start, used }) => [period, new Date(start * 86_400_000).toISOString().slice(0, 10), used]),
  };
  const modelled = PERIODS.flatMap((period) => {
    const count = books.budgets.get(id)?.counts[period];
    return count === undefined ? [] : [[period, count.first, count.used]];
  });
  const expected = { ...settingsOf(books.budgets, id), counts: modelled };
  return isSame(found, expected) ? undefined : `${id} with ${show(found)}, not ${show(expected)}`;
}

/** Much faster than `isSame`. The type of `matches` ensures that no field is left out. */
function isSameAccount(left: Account, right: Account): boolean {
  const matches: Record<keyof Account, boolean> = {
    id: left.id === right.id,
    asset: left.asset === right.asset,
    debits: left.debits === right.debits,
    credits: left.credits === right.credits,
    heldDebits: left.heldDebits === right.heldDebits,
    heldCredits: left.heldCredits === right.heldCredits,
    min: left.min === right.min,
    max: left.max === right.max,
    status: left.status === right.status,
    metadata: isSame(left.metadata, right.metadata),
    openedWith: left.openedWith.min === right.openedWith.min && left.openedWith.max === right.openedWith.max,
  };
  return !Object.values(matches).includes(false);
}

/** Deep equality of primitives, arrays and plain objects. `isDeepStrictEqual` is too slow to run after every entry. */
function isSame(left: unknown, right: unknown): boolean {
  if (!isObject(left) || !isObject(right)) return Object.is(left, right);
  if (Object.getPrototypeOf(left) !== Object.getPrototypeOf(right)) return false;
  if (Object.keys(left).length !== Object.keys(right).length) return false;
  for (const key in left) if (!Object.hasOwn(right, key) || !isSame(left[key], right[key])) return false;
  return true;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
