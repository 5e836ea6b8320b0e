// The rules that relate several fields of an account operation, for the SDK and the parser. Each returns a message.
import type { LegSource } from '../model/account-operations.gen.ts';
import {
  BUDGET_GROUPS_MAX,
  type FieldValues,
  GRANT_PATTERN_BYTES_MAX,
  GRANT_PATTERNS_MAX,
  LEG_SOURCES_MAX,
  type Quote,
} from './account-fields.ts';
import { textOfBytes } from './messages-accounts.ts';

const WRITE_RIGHTS = ['debit', 'credit', 'manage', 'force', 'reverseKeys'];

export function checkAtLeast({ amount, upTo, atLeast }: FieldValues, quote: Quote, byDefault: bigint): string | undefined {
  if (!upTo) return atLeast === undefined ? undefined : `${quote('atLeast')} needs ${quote('upTo')}`;
  if (((atLeast ?? byDefault) as bigint) <= (amount as bigint)) return undefined;
  return `${quote('atLeast')} (${atLeast ?? `${byDefault} by default`}) is above ${quote('amount')} (${amount})`;
}

export function checkSources({ from, to, sources }: FieldValues, quote: Quote): string | undefined {
  if (sources === undefined) return undefined;
  if (from !== '') return `${quote('sources')} cannot be combined with ${quote('from')}`;
  const ids = (sources as readonly LegSource[]).map(({ account }) => account);
  if (ids.length < 1 || ids.length > LEG_SOURCES_MAX)
    return `${quote('sources')} has ${ids.length} accounts: expected 1 to ${LEG_SOURCES_MAX}`;
  const repeated = ids.find((id, at) => id === to || ids.indexOf(id) < at);
  return (
    repeated && `${JSON.stringify(textOfBytes(repeated))} occurs twice in ${quote('sources')} and ${quote('to')}: they must all differ`
  );
}

export function checkGroups({ id, budgetGroups = [] }: FieldValues, quote: Quote): string | undefined {
  const ids = budgetGroups as readonly string[];
  if (ids.length > BUDGET_GROUPS_MAX) return `${quote('budgetGroups')} has ${ids.length} accounts: expected at most ${BUDGET_GROUPS_MAX}`;
  const repeated = ids.find((group, at) => group === id || ids.indexOf(group) < at);
  return (
    repeated && `${JSON.stringify(textOfBytes(repeated))} occurs twice in ${quote('budgetGroups')} and ${quote('id')}: they must all differ`
  );
}

export function checkRefund({ amount, amounts, reinstate }: FieldValues, quote: Quote): string | undefined {
  if (amounts !== undefined && reinstate) return `${quote('reinstate')} cannot be combined with ${quote('amounts')}`;
  const isZero = amount === 0n || (amounts as readonly bigint[] | undefined)?.every((one) => one === 0n);
  return isZero ? `the refund is zero: ${quote('amount')}, or one of ${quote('amounts')}, must be above zero` : undefined;
}

export function checkGrant(values: FieldValues, quote: Quote): string | undefined {
  const write = WRITE_RIGHTS.find((right) => (values[right] as readonly string[]).length > 0);
  if (write !== undefined && values.keyPrefix === '')
    return `${quote(write)} needs ${quote('keyPrefix')}: a caller without a key prefix cannot write`;
  const all = Object.values(values).filter(Array.isArray).flat();
  const bytes = all.join('').length;
  if (all.length <= GRANT_PATTERNS_MAX && bytes <= GRANT_PATTERN_BYTES_MAX) return undefined;
  return `the lists have ${all.length} patterns and ${bytes} bytes, but at most ${GRANT_PATTERNS_MAX} patterns and ${GRANT_PATTERN_BYTES_MAX} bytes are allowed: use prefixes`;
}
