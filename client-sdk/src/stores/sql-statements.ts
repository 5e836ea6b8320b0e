// Splits SQL text into statements and finds those that control the transaction. This is a lexer, not a parser: inside a
// transaction block, only a top-level statement can end the transaction, and its first words identify it.

export type Dialect = 'postgres' | 'sqlite';

export interface SqlStatement {
  readonly text: string;
  /** The first tokens. Keywords and unquoted names are in lower case; quoted names keep their quotes. */
  readonly words: readonly string[];
}

export type TransactionControl =
  | { readonly kind: 'end' }
  | { readonly kind: 'savepoint' | 'release' | 'rollback to'; readonly name: string };

/** Enough for `ROLLBACK TRANSACTION TO SAVEPOINT name`. */
const WORDS_MAX = 5;
const NAME_START = 'a-z_\\u0080-\\uffff';
const WORD = `[${NAME_START}][${NAME_START}0-9$]*`;
const TOKEN: Readonly<Record<Dialect, string>> = {
  postgres: `--|/\\*|e?'|"|\\$(?:[${NAME_START}][${NAME_START}0-9]*)?\\$|${WORD}|;`,
  sqlite: `--|/\\*|['"\`[]|\\ufeff|${WORD}|;`,
};

/** Returns the position after the first match of `end` at or after `from`, or the end of the text. */
function after(text: string, from: number, end: string): number {
  const found = text.indexOf(end, from);
  return found === -1 ? text.length : found + end.length;
}

function afterComment(text: string, from: number, { opener, dialect }: { readonly opener: string; readonly dialect: Dialect }): number {
  if (dialect === 'sqlite') return after(text, from, opener === '--' ? '\n' : '*/');
  // In PostgreSQL, block comments nest and a carriage return ends a line.
  const marks = opener === '--' ? /[\n\r]/g : /\/\*|\*\//g;
  marks.lastIndex = from;
  for (let depth = 1; depth > 0; ) {
    const mark = marks.exec(text);
    if (mark === null) return text.length;
    depth += mark[0] === '/*' ? 1 : -1;
  }
  return marks.lastIndex;
}

function afterQuoted(text: string, from: number, opener: string): number {
  if (opener.startsWith('$')) return after(text, from, opener);
  if (opener === '[') return after(text, from, ']');
  const quote = opener.at(-1);
  const hasEscapes = opener.length === 2;
  for (let at = from; at < text.length; at++) {
    if (hasEscapes && text[at] === '\\') at++;
    else if (text[at] === quote && text[++at] !== quote) return at;
  }
  return text.length;
}

/** Yields words, quoted tokens and semicolons. Skips comments, numbers and operators. */
function* tokensOf(text: string, dialect: Dialect): Generator<{ readonly token: string; readonly end: number }> {
  const pattern = new RegExp(TOKEN[dialect], 'gi');
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    const [opener] = match;
    if (opener === '--' || opener === '/*') pattern.lastIndex = afterComment(text, pattern.lastIndex, { opener, dialect });
    else if (/^\$|['"`[]$/.test(opener)) {
      pattern.lastIndex = afterQuoted(text, pattern.lastIndex, opener);
      yield { token: text.slice(match.index, pattern.lastIndex), end: pattern.lastIndex };
    } else if (opener !== '\ufeff') yield { token: opener.toLowerCase(), end: pattern.lastIndex };
  }
}

/** Splits at semicolons, except in the body of a SQLite trigger or `BEGIN ATOMIC` function, which ends at `; END`. */
export function statementsOf(text: string, dialect: Dialect): SqlStatement[] {
  const statements: SqlStatement[] = [];
  let words: string[] = [];
  let start = 0;
  let previous = '';
  let isInBody = false;
  for (const { token, end } of tokensOf(text, dialect)) {
    if (token === ';' && !isInBody) {
      if (words.length > 0) statements.push({ text: text.slice(start, end), words });
      words = [];
      start = end;
    } else if (words.length < WORDS_MAX) words.push(token);
    if (isInBody) isInBody = !(token === 'end' && (previous === ';' || previous === 'atomic'));
    else if (words[0] === 'create' && dialect === 'postgres') isInBody = previous === 'begin' && token === 'atomic';
    else if (words[0] === 'create') isInBody = token === 'trigger' && /^create( temp| temporary)? trigger$/.test(words.join(' '));
    previous = token;
  }
  if (words.length > 0) statements.push({ text: text.slice(start), words });
  return statements;
}

/** `BEGIN` is not reported: inside a transaction, PostgreSQL ignores it and SQLite rejects it. */
export function controlOf({ words }: SqlStatement, dialect: Dialect): TransactionControl | undefined {
  const [verb, second] = words;
  const last = words.at(-1) ?? '';
  const unquoted = /^['"`[]/.test(last) ? last.slice(1, -1) : last;
  const name = dialect === 'sqlite' ? unquoted.toLowerCase() : unquoted;
  if (verb === 'savepoint' || verb === 'release') return { kind: verb, name };
  if (verb === 'rollback' && words.includes('to')) return { kind: 'rollback to', name };
  if (verb === 'commit' || verb === 'end' || verb === 'rollback' || verb === 'abort') return { kind: 'end' };
  return verb === 'prepare' && second === 'transaction' && !words.includes('as') ? { kind: 'end' } : undefined;
}

/** Whether the statement begins or ends a transaction. */
export function boundaryOf(statement: SqlStatement, dialect: Dialect): 'begin' | 'end' | undefined {
  if (statement.words[0] === 'begin' || statement.words[0] === 'start') return 'begin';
  return controlOf(statement, dialect)?.kind === 'end' ? 'end' : undefined;
}

/** Replaces the statements that begin or end a transaction. Returns `text` itself if it has none. */
export function replaceBoundaries(text: string, dialect: Dialect, replacements: Readonly<Record<'begin' | 'end', string>>): string {
  const statements = statementsOf(text, dialect).map((statement) => ({ ...statement, boundary: boundaryOf(statement, dialect) }));
  if (statements.every(({ boundary }) => boundary === undefined)) return text;
  return statements.map(({ boundary, text }) => (boundary === undefined ? text : `${replacements[boundary]};`)).join('');
}
