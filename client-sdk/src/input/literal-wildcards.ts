// Finds a `*` that looks like a wildcard where a filter or a grant compares it literally. A name may contain one, so
// such a value is refused only if nothing has that name: read/literal-names.ts checks that. The values are validated.
import type { AccountGrantInput } from '../api/api-account-inputs.gen.ts';
import type { TailFilter } from '../api/api-tail.ts';
import { shown } from './arguments.ts';

/** One or two `*` that end a segment, as in `users:*:cash`. Those of a mask, as in `card:****4242`, do not count. */
const WILDCARD = /(?<!\*)\*{1,2}(?:$|[:./_-])/;
const PREFIX_ADVICE = 'pass only the prefix before it';
const LIST_ADVICE = 'list the exact values';
const PATTERN_ADVICE = 'only a single `*` at the end of a pattern is one';

/** A value that is probably a mistake. */
export interface DoubtfulValue {
  /** The message of its refusal. */
  readonly problem: string;
  /** One condition. The value is valid if an account or a transaction meets it. `undefined` if it is never valid. */
  readonly condition: TailFilter | undefined;
}

export function wildcardsInFilter(filter: TailFilter): readonly DoubtfulValue[] {
  const inList = (name: 'accounts' | 'accountPrefixes' | 'lockPrefixes' | 'types' | 'callers', advice: string): DoubtfulValue[] =>
    [...(filter[name] ?? [])].filter(hasWildcard).map((value) => doubtful({ name, value, advice }, { [name]: [value] }));
  const tags = Object.entries(filter.tags ?? {}).flatMap(([tag, text]) => {
    const value = text === undefined ? undefined : [tag, text].find(hasWildcard);
    return value === undefined ? [] : doubtful({ name: 'tags', value, advice: 'pass the exact name and value' }, { tags: { [tag]: text } });
  });
  return [
    ...inList('accounts', 'filter by an account prefix instead, without the `*`'),
    ...inList('accountPrefixes', PREFIX_ADVICE),
    ...inList('lockPrefixes', PREFIX_ADVICE),
    ...inList('types', LIST_ADVICE),
    ...inList('callers', LIST_ADVICE),
    ...tags,
  ];
}

export function wildcardsInGrant(grant: Partial<AccountGrantInput>): readonly DoubtfulValue[] {
  const inList = (name: string, values: readonly (string | undefined)[] | undefined, advice: string): DoubtfulValue[] =>
    (values ?? []).filter(hasWildcard).map((value) => doubtful({ name, value, advice }, undefined));
  const patterns = (['debit', 'credit', 'read', 'manage', 'force'] as const).flatMap((name) =>
    (grant[name] ?? []).flatMap((value) => {
      const prefix = value.endsWith('*') ? value.slice(0, -1) : undefined;
      const condition = prefix === undefined ? { accounts: [value] } : { accountPrefixes: [prefix] };
      return hasWildcard(prefix ?? value) ? doubtful({ name, value, advice: PATTERN_ADVICE }, condition) : [];
    }),
  );
  return [
    ...inList('keyPrefix', [grant.keyPrefix], PREFIX_ADVICE),
    ...inList('readKeys', grant.readKeys, PREFIX_ADVICE),
    ...inList('reverseKeys', grant.reverseKeys, PREFIX_ADVICE),
    ...inList('readTags', grant.readTags, LIST_ADVICE),
    ...patterns,
  ];
}

function hasWildcard(value: unknown): boolean {
  return typeof value === 'string' && WILDCARD.test(value);
}

function doubtful(
  { name, value, advice }: { readonly name: string; readonly value: unknown; readonly advice: string },
  condition: TailFilter | undefined,
): DoubtfulValue {
  return { problem: `${name}: the \`*\` in ${shown(value)} is not a wildcard: ${advice}`, condition };
}
