// The house rules that can be checked automatically. Each is a pure function from a source file to its violations.
// `tidy.test.ts` runs them on the repository, and checks that each detects a planted violation. The linter and the
// compiler cover formatting, `any`, unused names and the like.
import { parse } from '@babel/parser';
import { type Node, traverseFast } from '@babel/types';

export interface SourceFile {
  /** Relative to the repository, with slashes. */
  readonly path: string;
  readonly text: string;
}

/** Returns one message per violation. */
export type Rule = (file: SourceFile) => string[];

const HEAD_LINES_MAX = 5;
/** A screen has about 70 lines. The rest allows for a signature and a table of cases. */
const FUNCTION_LINES_MAX = 80;
const PAGE_COLUMNS_MAX = 120;

/**
 * A file starts with one to five comment lines that state its purpose. A table or diagram may follow after an empty
 * comment line.
 */
export const opensWithItsPurpose: Rule = ({ text }) => {
  const lines = text.split('\n');
  const start = lines[0]?.startsWith('#!') === true ? 1 : 0;
  let head = 0;
  while (lines[start + head]?.startsWith('// ') === true) head++;
  if (head >= 1 && head <= HEAD_LINES_MAX) return [];
  return [`starts with ${head} lines of comment, not 1 to ${HEAD_LINES_MAX}`];
};

/**
 * No markers of unfinished work, no compiler suppressions, and no focused tests. The linter covers default exports and
 * `any`.
 */
export const hasNoBannedWords: Rule = ({ text }) => {
  const banned: readonly (readonly [RegExp, string])[] = [
    [new RegExp(`\\b(TO${''}DO|FIX${''}ME|X${''}XX|HA${''}CK)\\b`), 'unfinished work'],
    [/@ts-(ignore|expect-error|nocheck)/, 'a compiler suppression'],
    [/\b(describe|it|test)\.only\(/, 'a focused test'],
  ];
  return linesMatching(text, banned);
};

/**
 * No line of a page has more than 120 columns, including tables, so that it is readable in a terminal and in a diff.
 */
export const hasNarrowLines: Rule = ({ text }) =>
  text.split('\n').flatMap((line, at) => {
    const columns = [...line].length;
    return columns > PAGE_COLUMNS_MAX ? [`line ${at + 1} has ${columns} columns, more than ${PAGE_COLUMNS_MAX}`] : [];
  });

/** Comments have at most 120 columns. The formatter wraps code, but not comments. */
export const hasNarrowComments: Rule = ({ text }) =>
  text.split('\n').flatMap((line, at) => {
    const columns = [...line].length;
    const isComment = /^ *(\/\/|\/?\*)/.test(line);
    return isComment && columns > PAGE_COLUMNS_MAX
      ? [`line ${at + 1}: a comment of ${columns} columns, more than ${PAGE_COLUMNS_MAX}`]
      : [];
  });

/** No machine-specific paths, and no registry addresses. */
export const namesNoMachine: Rule = ({ text }) => {
  const banned: readonly (readonly [RegExp, string])[] = [
    [/(?<![\w./-])\/(work|root|home|Users)\/\w/, 'a machine-specific absolute path'],
    [/registry\.(npmjs|yarnpkg)/, 'a registry host'],
  ];
  return linesMatching(text, banned);
};

/**
 * Code and pages state a fact directly, or link to a page of this repository, because readers have no access to other
 * documents.
 */
export const citesNothingOutside: Rule = ({ text }) => {
  const banned: readonly (readonly [RegExp, string])[] = [
    [new RegExp(`\\b(DES${''}IGN|STY${''}LE)\\b`), 'a document that is not in the repository'],
    [/#\d{3,}\b|\bissue:? #?\d|\/\/.*\(issue\b/, 'an issue'],
  ];
  return linesMatching(text, banned);
};

/** The pure folders use no clock, randomness, I/O or asynchronous code. */
export const isPure: Rule = ({ path, text }) => {
  if (!/^(consensus\/(vocabulary|core|ledger|accounts)|client-sdk\/model)\//.test(path)) return [];
  const banned: readonly (readonly [RegExp, string])[] = [
    [/\bMath\.random\b/, 'Math.random'],
    [/\bDate\b(?=[.(])/, 'Date'],
    [/\b(await|async)\b (?!=)|\bPromise\b/, 'waiting'],
    [/\b(process|Buffer|console|crypto)\./, 'a global of Node'],
    [/from 'node:/, 'a module of Node'],
  ];
  return linesMatching(withoutComments(text), banned);
};

/**
 * A function fits on a screen. This relies on the formatter's indentation: a body ends at the brace in its own column.
 * Test files are exempt.
 */
export const hasShortFunctions: Rule = ({ path, text }) => {
  if (path.startsWith('test/') && path.endsWith('.test.ts')) return [];
  const lines = text.split('\n');
  const found: string[] = [];
  for (const [at, line] of lines.entries()) {
    const start = /^( *)(?:export |private |public |static |override |async |get |set |\*)*(?:function\*? )?[#\w]+(?:<.*>)?\(.* \{$/.exec(
      line,
    );
    if (start === null || /^ *(if|for|while|switch|catch|return|await|yield)\b/.test(line)) continue;
    // A method of an object literal ends with a comma, and a callback with its call.
    const closings = ['}', '},', '});'].map((text) => `${start[1] ?? ''}${text}`);
    const end = lines.findIndex((other, index) => index > at && closings.includes(other));
    if (end - at + 1 > FUNCTION_LINES_MAX)
      found.push(`line ${at + 1}: a function of ${end - at + 1} lines, more than ${FUNCTION_LINES_MAX}`);
  }
  return found;
};

/**
 * No test or example asserts a match as a boolean, because a failure would print `false` instead of the text. A
 * callback, as in a filter or the validator of `assert.throws`, may use `RegExp.test`.
 */
export const assertsMatchesDirectly: Rule = ({ path, text }) => {
  if (!/^(test|client-sdk\/examples)\//.test(path) || !text.includes('.test(')) return [];
  const found: string[] = [];
  const plugins = path.endsWith('.tsx') ? (['typescript', 'jsx'] as const) : (['typescript'] as const);
  traverseFast(parse(text, { sourceType: 'module', plugins: [...plugins, 'explicitResourceManagement'] }), (node) => {
    if (node.type !== 'CallExpression') return;
    const callee = node.callee.type === 'MemberExpression' ? node.callee.object : node.callee;
    if (callee.type === 'Identifier' && callee.name === 'assert' && node.arguments.some(hasMatchResult))
      found.push(`line ${node.loc?.start.line}: a match is reduced to a boolean: use assert.match or assert.doesNotMatch`);
  });
  return found;
};

/** Whether an expression is a call of `RegExp.test`, or negates, combines or contains the result of one. */
function hasMatchResult(node: Node | null): boolean {
  if (node?.type === 'ArrayExpression') return node.elements.some(hasMatchResult);
  if (node?.type === 'ObjectExpression') return node.properties.some(hasMatchResult);
  if (node?.type === 'ObjectProperty') return hasMatchResult(node.value);
  if (node?.type === 'UnaryExpression') return hasMatchResult(node.argument);
  if (node?.type === 'LogicalExpression') return hasMatchResult(node.left) || hasMatchResult(node.right);
  if (node?.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return false;
  return node.callee.property.type === 'Identifier' && node.callee.property.name === 'test';
}

/** Retired words and phrases, each with its replacement. */
const RETIRED: readonly (readonly [RegExp, string])[] = [
  [/\b(nobody|somebody|whoever)\b/i, 'name the component, as in "no client" or "the caller"'],
  [/(^|[.:] )Who (has|is|was|does)\b/, 'name the component, as in "the lease holder"'],
  [/\b(says|tells)\b/i, 'write "reports", "returns", "states" or "notifies"'],
  [/\bunder way\b/i, 'write "in flight", "in progress" or "pending"'],
  [/\b(sets?|setting) aside\b/i, 'write "dead letter", or "quarantine" for a file'],
  [/\bagain and again\b/i, 'write "repeatedly"'],
  [/\banew\b/i, 'write "again" or "from scratch"'],
  [/\bin vain\b/i, 'write "without success"'],
  [/\bmend(s|ed|ing)?\b/i, 'write "repair"'],
  [/\bstrangers?\b(?!\.ts)/i, 'write "unknown peer" or "unknown client"'],
  [/\b(hands?|handed|handing) over\b|\bhandover\b/i, 'write "transfer"'],
  [/\b(stands?|stood) for election\b/i, 'write "campaign"'],
  [/\b(takes?|took|loses?|lost|its|in) office\b/i, 'write "leadership"'],
  [/\b(has|have|had) the turn\b/i, 'write "holds the lease"'],
  [/\bbears? (a )?repeats?\b/i, 'write "is idempotent"'],
];

/** Markdown and comments use the terms of the field. Code spans and code blocks may quote any name or output. */
export const usesStandardTerms: Rule = ({ path, text }) => {
  if (path.endsWith('.py')) return linesMatching(pythonComments(text), RETIRED);
  const lines = path.endsWith('.md')
    ? text.replace(/^ *```[\s\S]*?^ *```/gm, (block) => block.replace(/[^\n]/g, '')).split('\n')
    : text.split('\n').map((line) => /(?:^ *\/?\*+|(?:^| )\/\/) (.*)/.exec(line)?.[1] ?? '');
  return linesMatching(lines.map((line) => line.replace(/`[^`]*`/g, '`…`')).join('\n'), RETIRED);
};

/** All rules that apply to every TypeScript file. */
export const SOURCE_RULES: readonly Rule[] = [
  opensWithItsPurpose,
  hasNarrowComments,
  hasNoBannedWords,
  namesNoMachine,
  citesNothingOutside,
  isPure,
  hasShortFunctions,
  assertsMatchesDirectly,
];

function linesMatching(text: string, banned: readonly (readonly [RegExp, string])[]): string[] {
  const found: string[] = [];
  for (const [at, line] of text.split('\n').entries()) {
    for (const [pattern, what] of banned) if (pattern.test(line)) found.push(`line ${at + 1}: ${what}: ${line.trim()}`);
  }
  return found;
}

/** Keeps only comments and docstrings, without their code spans. Preserves line numbers. */
function pythonComments(text: string): string {
  return text.replace(/("""[\s\S]*?"""|# .*)|./g, '$1').replace(/`+[^`\n]*`+/g, '`…`');
}

/** Preserves line numbers. */
function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/[^\n]/g, '')).replace(/\/\/.*$/gm, '');
}
