// Reports a `*` that was probably meant as a wildcard, where a filter or a grant compares it literally and so matches
// nothing. The values have been validated.
import type { AccountGrantInput } from '../api/api-account-inputs.gen.ts';
import type { TailFilter } from '../api/api-tail.ts';
import { shown } from './arguments.ts';
import type { Guards } from './guards.ts';

export const FILTER_WARNING = 'LEDGERLINE_FILTER_CANNOT_MATCH';
/** An internal field of a grant, for a caller that prints its own warnings. */
export const REPORTS_WILDCARDS = Symbol.for('ledgerline.reportsWildcards');

/** A `*` as a whole segment, as in `users:*:cash`. That of a masked number, as in `card:****4242`, is not one. */
const INNER_WILDCARD = /(?:^|[:./_-])\*[:./_-]/;
const PREFIX_ADVICE = 'pass only the prefix before it';
const LIST_ADVICE = 'list the exact values';

export function checkFilterWildcards(guards: Guards, filter: TailFilter): void {
  const check = (name: string, values: readonly unknown[] | undefined, advice: string): void =>
    report(guards, FILTER_WARNING, { name, found: values?.find(hasWildcard), advice });
  check('accounts', filter.accounts, 'filter by an account prefix instead, without the `*`');
  for (const name of ['accountPrefixes', 'lockPrefixes'] as const) check(name, filter[name], PREFIX_ADVICE);
  for (const name of ['types', 'callers'] as const) check(name, filter[name], LIST_ADVICE);
  check('tags', Object.entries(filter.tags ?? {}).flat(), 'pass the exact name and value');
}

export function checkGrantWildcards(guards: Guards, grant: Partial<AccountGrantInput>): void {
  if (REPORTS_WILDCARDS in grant) return;
  const check = (name: string, found: unknown, advice: string): void =>
    report(guards, 'LEDGERLINE_GRANT_CANNOT_MATCH', { name, found, advice });
  check('keyPrefix', [grant.keyPrefix].find(hasWildcard), PREFIX_ADVICE);
  for (const name of ['readKeys', 'reverseKeys'] as const) check(name, grant[name]?.find(hasWildcard), PREFIX_ADVICE);
  check('readTags', grant.readTags?.find(hasWildcard), LIST_ADVICE);
  for (const right of ['debit', 'credit', 'read', 'manage', 'force'] as const) {
    const found = grant[right]?.find((pattern) => INNER_WILDCARD.test(pattern) || pattern.endsWith('**'));
    check(right, found, 'only a single `*` at the end of a pattern is one');
  }
}

function hasWildcard(value: unknown): boolean {
  return typeof value === 'string' && (value.endsWith('*') || INNER_WILDCARD.test(value));
}

function report(guards: Guards, code: string, { name, found, advice }: { name: string; found: unknown; advice: string }): void {
  if (found === undefined) return;
  const subject = `${name}: the \`*\` in ${shown(found)} is not a wildcard`;
  guards.reportAtLevel2(code, subject, `${subject}: ${advice}`);
}
