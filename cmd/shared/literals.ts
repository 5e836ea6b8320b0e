// Words that the parser must pass on unchanged: those after `--`, which are never flags, and a single `-`. Yargs drops
// the former and turns the latter into an empty string. So each gets a mark, a byte that no argument can contain, and
// is parsed as a normal word. The mark is removed after parsing.
const MARK = '\0';

/** All words except `--`, with the literal ones marked. */
export function withLiterals(args: readonly string[]): string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.flatMap((word, at) => (at === end ? [] : at > end || word === '-' ? MARK + word : word));
}

/** The words after `--`. */
export function literalsIn(args: readonly string[]): readonly string[] {
  return args.includes('--') ? args.slice(args.indexOf('--') + 1) : [];
}

/** Removes the marks from everything that was parsed. */
export function takeLiterals(argv: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(argv)) argv[name] = Array.isArray(value) ? value.map(unmarked) : unmarked(value);
}

/** A text that may hold marked words, such as a message about them. */
export function withoutMarks(text: string): string {
  return text.replaceAll(MARK, '');
}

function unmarked(value: unknown): unknown {
  return typeof value === 'string' && value.startsWith(MARK) ? value.slice(MARK.length) : value;
}
