// Extracts the `ledgerline` command lines from pages and source files.

export interface Mention {
  /** The arguments, with a valid value for each placeholder. */
  readonly words: readonly string[];
  /** True in a shell block. Elsewhere, a command may be named without its required arguments. */
  readonly isComplete: boolean;
}

/** A valid value for every argument, including `--role`. */
export const VALUE = 'reader';

/** The user in `sudo -u ledgerline` and the name of a Helm release are not the command. */
const START = /(?<![\w@.=-]|version of |-u |--unit |--install )ledgerline(?= [a-z][\w-]*)|(?<=`)ledgerline(?=\n)/g;
const SHELL_BLOCK = /^ *```(?:sh|console)\n[\s\S]*?```/gm;
/** A shell word, or the text that ends the command. */
const SHELL_WORD = /(?<end>\n|#|\d?>|<(?![\w-]+>)|[|;&)])|(?:<[\w-]+>|'[^']*'|"[^"]*"|\$\([^)]*\)|[^\s|;&)])+/g;
/** In prose without backticks: the names of the command, followed by flags, numbers and placeholders. */
const IN_PROSE = /^(?<names>(?: [a-z][\w-]*)*)(?<rest>(?: (?:--?[a-z][\w-]*|[A-Z][A-Z_:]+\b|\d+\b))*)/;

/** Returns the leading words that name a command. */
type CommandIn = (words: readonly string[]) => readonly string[];

export function mentionsIn(path: string, source: string, commandIn: CommandIn): Mention[] {
  const text = source.replace(/\$\{[^{}]*\}/g, (_, at: number) => (/[\s=]/.test(source.charAt(at - 1)) ? 'VALUE' : ''));
  const blocks = [...text.matchAll(SHELL_BLOCK)];
  return [...text.matchAll(START)].map(({ index, 0: name }) => {
    const after = text.slice(index + name.length, index + 1_000);
    if (isInBackticks(path, text, index)) {
      // The words may continue on the next line of a page or comment.
      const [quoted = ''] = after.split(/\\?`|\$\{/);
      return { words: shellWords(quoted.replace(/\n *(?:\/\/ |\* |# )?/g, ' ')), isComplete: false };
    }
    if (blocks.some((block) => block.index < index && index < block.index + block[0].length))
      return { words: shellWords(after.replaceAll('\\\n', ' ')), isComplete: true };
    return { words: wordsInProse(after, commandIn), isComplete: false };
  });
}

/** In source code, an unescaped backtick outside a comment or string begins a template, which may hold prose. */
function isInBackticks(path: string, text: string, index: number): boolean {
  const before = text.slice(text.lastIndexOf('\n', index) + 1, index);
  return before.endsWith('`') && (!/\.(?:tsx?|mjs)$/.test(path) || /\\`$|^ *(?:\/\/|\/?\*)|^[^']*(?:'[^']*'[^']*)*'[^']*$/.test(before));
}

function wordsInProse(text: string, commandIn: CommandIn): readonly string[] {
  const { names = '', rest = '' } = IN_PROSE.exec(text)?.groups ?? {};
  const words = shellWords(names);
  const command = commandIn(words);
  return command.length < words.length ? command : [...command, ...shellWords(rest)];
}

function shellWords(line: string): string[] {
  const words: string[] = [];
  for (const { 0: word, groups } of line.matchAll(SHELL_WORD)) {
    if (groups?.end !== undefined) break;
    if (word !== '...') words.push(/^[A-Z_]+$|^"?\$/.test(word) ? VALUE : word.replace(/^(['"])(.*)\1$/s, '$2'));
  }
  return words;
}
