// Finds likely causes of a configuration error that the YAML parser and the schema do not report: lookalike characters,
// the syntax of other formats, and misspelled or misplaced keys. Used only after an error.
import leven from 'leven';
import * as z from 'zod';

/** Characters that word processors and web pages substitute for ASCII ones, each with its name and how to fix it. */
const LOOKALIKES: readonly (readonly [RegExp, string, string])[] = [
  [/[\u00a0\u2007\u202f]/, 'a no-break space', 'replace it with a plain space'],
  [/[\u2000-\u200a\u205f\u3000]/, 'a typographic space', 'replace it with a plain space'],
  [/[\p{Cf}\u2028\u2029]|(?![\t\r])\p{Cc}/u, 'an invisible character', 'delete it'],
  [/[\u2018-\u201f]/, 'a typographic quote', 'replace it with a plain quote'],
  [/[\u2010-\u2015\u2212\u2022]/, 'a typographic dash or bullet', 'replace it with a hyphen'],
  [/[\uff01-\uff5e]/, 'a full-width character', 'replace it with its ASCII form'],
];

/** Matched against a line without its `#` comment, and with quoted strings emptied. */
const SYNTAX: readonly (readonly [RegExp, string])[] = [
  [/^(?:<{7}|>{7})/, 'a merge conflict marker: resolve the conflict'],
  [/(?:^|[\s,{[])(?:\/\/|\/\*)|^\s*;/, 'a comment that YAML and JSON do not have: start comments with #'],
  [/^ *\t\s*[\w-]/, 'a tab in the indentation: indent with spaces'],
  [/^\s*[\w.]+\s*=/, 'a setting written with =: write `key: value`'],
  [/^\s*(?:- +)?[a-zA-Z]+:(?!\d+\s*$|\/\/)\S/, 'no space after the colon: write `key: value`'],
  [/(?:: |- )\s*\[[\da-f:.]*\]:\d/i, 'an IPv6 address without quotes: write "[::1]:7401"'],
  [/: +[*@`%]/, 'a value that starts with a character reserved in YAML: put it in quotes'],
];

/** Matched against a line without its `#` comment. */
const VALUES: readonly (readonly [RegExp, string])[] = [
  [/\$\{\w|\$\(\w|: +"?\$[A-Z_]|\{\{/, 'a placeholder, which is not expanded: write the value, or set a LEDGERLINE_* variable'],
  [/"[A-Za-z]:\\[^\\]/, 'a backslash in double quotes, which starts an escape: use single quotes'],
];

const QUOTED = /"(?:[^"\\]|\\.)*"|'[^']*'/g;

/** One `file:line: cause` for each kind of cause, at its first occurrence. Never quotes the text. */
export function causesIn(text: string, file: string): string[] {
  return firstOccurrences(text, file, causesInLine);
}

/** Like `causesIn`, but only for lookalike characters. */
export function lookalikesIn(text: string, file: string): string[] {
  return firstOccurrences(text, file, lookalikesInLine);
}

/** Calls `causesOf` with each line, without its comment. */
function firstOccurrences(text: string, file: string, causesOf: (content: string) => string[]): string[] {
  const firstLines = new Map<string, number>();
  const lines = text.split('\n');
  for (const [at, line] of lines.entries()) {
    const commentAt = line.replace(QUOTED, (quoted) => '_'.repeat(quoted.length)).search(/(?:^|[ \t])#/);
    for (const cause of causesOf(commentAt < 0 ? line : line.slice(0, commentAt)))
      if (!firstLines.has(cause)) firstLines.set(cause, at + 1);
  }
  return [...firstLines].map(([cause, line]) => `${file}:${line}: ${cause}`);
}

function lookalikesInLine(content: string): string[] {
  return LOOKALIKES.flatMap(([pattern, name, fix]) => {
    const code = pattern.exec(content)?.[0].codePointAt(0);
    return code === undefined ? [] : [`${name} (U+${code.toString(16).toUpperCase().padStart(4, '0')}): ${fix}`];
  });
}

function causesInLine(content: string): string[] {
  const unquoted = content.replace(QUOTED, '""');
  const lookalikes = lookalikesInLine(content);
  // A lookalike character would also match the syntax rules, which would give a misleading diagnosis.
  if (lookalikes.length > 0) return lookalikes;
  const matches = [...SYNTAX.filter(([pattern]) => pattern.test(unquoted)), ...VALUES.filter(([pattern]) => pattern.test(content))];
  return matches.map(([, cause]) => cause);
}

/** Suggests the intended key for an unknown key in the section at `path`. Returns `undefined` if none matches. */
export function adviceForKey(schema: z.ZodType, path: readonly PropertyKey[], key: string): string | undefined {
  const section = path.filter((step) => typeof step === 'string').join('.');
  const known = keysOf(schema, '');
  const nested = known.find((candidate) => joined(candidate.section, candidate.key) === joined(section, key));
  if (nested !== undefined) return `write ${nested.key} indented under ${nested.section}, not with a dot`;
  const plain = (name: string): string => name.toLowerCase().replaceAll(/[-_]/g, '');
  const similar = known.find((candidate) => candidate.section === section && leven(plain(candidate.key), plain(key)) <= key.length / 4);
  if (similar !== undefined) return `did you mean ${similar.key}?`;
  const sections = known.filter((candidate) => candidate.key === key).map((candidate) => candidate.section || 'the top level');
  return sections.length === 0 ? undefined : `${key} belongs in ${sections.join(' or ')}: check the indentation`;
}

function keysOf(schema: z.core.$ZodType, section: string): { readonly section: string; readonly key: string }[] {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodPrefault) return keysOf(schema.unwrap(), section);
  if (schema instanceof z.ZodArray) return keysOf(schema.element, section);
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries<z.core.$ZodType>(schema.shape).flatMap(([key, inner]) => [
    { section, key },
    ...keysOf(inner, joined(section, key)),
  ]);
}

function joined(section: string, key: string): string {
  return section === '' ? key : `${section}.${key}`;
}
