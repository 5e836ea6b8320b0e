// Makes account effects work with `JSON.stringify`, which throws on a bigint. Amounts are serialized as decimal
// strings.
import { hiddenMethod } from './hidden-method.ts';
import type { AccountEffects } from './types/account-effects.ts';

const AMOUNTS_AS_JSON: PropertyDescriptor = { value: toJSON, writable: true, configurable: true };
const LEG_AS_JSON = hiddenMethod('toJSON', toJSON);

function balancesAsJson(this: AccountEffects['balances']): Record<string, string> {
  return balancesJson(this);
}

/** Copied instead of written as a literal, to avoid pretenuring: see `receiptOf` in submit/receipts.ts. */
const BALANCES_TEMPLATE = { toJSON: 0n };
const BALANCES_AS_JSON: PropertyDescriptor = { get: () => balancesAsJson, enumerable: false };

/** Used if an account is named `toJSON`, which prevents the balances from having a `toJSON` method. */
const OWNER_AS_JSON: PropertyDescriptor = {
  value(this: AccountEffects) {
    return { ...this, balances: balancesJson(this.balances) };
  },
};

/**
 * An empty balances object with a non-enumerable `toJSON` method. Replacing a value by a getter makes V8 store
 * the object as a hash table. Otherwise it would create a hidden class for each set of ids, at four times the cost.
 */
export function emptyBalances(): Record<string, bigint> {
  return Object.defineProperty({ ...BALANCES_TEMPLATE }, 'toJSON', BALANCES_AS_JSON);
}

/** Any string is a valid id, including `__proto__` and `toJSON`, which an assignment cannot set. */
export function setBalance(balances: Record<string, bigint>, id: string, balance: bigint): void {
  if (id in balances) {
    Reflect.deleteProperty(balances, id);
    Object.defineProperty(balances, id, { value: balance, enumerable: true, writable: true, configurable: true });
  } else balances[id] = balance;
}

/**
 * Adds non-enumerable `toJSON` methods to the effects of a receipt or a transaction, and returns it. They are on the
 * innermost objects, so that every part is serializable. The balances must come from `emptyBalances`. Idempotent.
 */
export function withJsonAmounts<Owner extends Omit<AccountEffects, 'created'>>(owner: Owner): Owner {
  for (const leg of owner.legs) Object.defineProperty(leg, 'toJSON', LEG_AS_JSON);
  for (const hold of owner.holds) withJson(hold);
  const { toJSON } = owner.balances;
  if (typeof toJSON === 'bigint') Object.defineProperty(owner, 'toJSON', OWNER_AS_JSON);
  return owner;
}

function balancesJson(balances: AccountEffects['balances']): Record<string, string> {
  return Object.fromEntries(Object.entries(balances).map(([id, balance]) => [id, String(balance)]));
}

function toJSON(this: object): object {
  return Object.fromEntries(Object.entries(this).map(([name, value]) => [name, typeof value === 'bigint' ? String(value) : value]));
}

/** Adds a `toJSON` method that serializes amounts as decimal strings. It is not enumerable, so comparisons skip it. */
export function withJson<T extends object>(value: T): T {
  return Object.defineProperty(value, 'toJSON', AMOUNTS_AS_JSON);
}

function listAsJson(this: readonly bigint[]): string[] {
  return this.map(String);
}

/** Like `withJson`, for a list of amounts. */
export function withJsonList(amounts: bigint[]): readonly bigint[] {
  return Object.defineProperty(amounts, 'toJSON', { value: listAsJson });
}
