// A payment as `pay` stores it: validated, copied, and reduced to the fields that survive a round trip through JSON.
// The steps of the saga are in transfers.ts.
import type { Payment } from '../api/api-transfers.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { checkRecord, shown } from '../input/arguments.ts';
import { decodeJson, encodeJson } from '../payload/json.ts';

const REQUIRED = ['key', 'from', 'to', 'amount'] as const;
const ROUTES = ['fromRoute', 'toRoute'] as const;
const KNOWN: readonly string[] = [...REQUIRED, ...ROUTES];

/**
 * Returns a deep copy. An extra field that cannot be stored is omitted and reported to `onOmitted`: released versions
 * ignored all extra fields, so it must not fail the call. Throws INVALID.
 */
export function checkPayment(given: Payment, onOmitted: (field: string, reason: string) => void): Payment {
  checkRecord(given, 'the payment');
  // Any other value is an extra field of the application.
  if (Array.isArray(Reflect.get(given, 'replaces'))) throw invalid('`pay` does not support `replaces`: use `accounts().transfer()`');
  const fields: [string, unknown][] = [];
  for (const field of [...REQUIRED, ...ROUTES.filter((route) => given[route] !== undefined)]) {
    const value: unknown = given[field];
    if (typeof value !== 'string' || value === '') throw invalid(`${field}: expected a string, found ${shown(value)}`);
    fields.push([field, value]);
  }
  for (const [field, value] of Object.entries(given)) {
    if (KNOWN.includes(field) || value === undefined) continue;
    try {
      fields.push([field, decodeJson(encodeJson(value, 'it'))]);
    } catch (error) {
      if (!LedgerlineError.is(error)) throw error;
      onOmitted(field, error.message);
    }
  }
  return Object.fromEntries(fields) as unknown as Payment;
}

/** The four fields that version 0.1 stored and hashed. */
export function requiredFieldsOf({ key, from, to, amount }: Payment): Payment {
  return { key, from, to, amount };
}

/** Extra fields and routes. `undefined` if there are none. */
export function optionalFieldsOf({ key: _key, from: _from, to: _to, amount: _amount, ...optional }: Payment): object | undefined {
  return Object.keys(optional).length === 0 ? undefined : optional;
}

export function isRouted({ fromRoute, toRoute }: Payment): boolean {
  return fromRoute !== undefined || toRoute !== undefined;
}
