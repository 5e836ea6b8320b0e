// The commands of a documentation page, in order, for the test that runs them. The test fails if it skips a command of
// the page, or expects one that the page lacks.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

/** Fenced blocks, also within lists. */
const BLOCK = /^( *)```(sh|console)\n([\s\S]*?)^ *```$/gm;
/** A loop continues until its `done`. Any other command continues while its lines end in a backslash. */
const COMMAND = /^(?:for|until|while) [\s\S]*?^done$|^(?:.*\\\n)*.+$/gm;
/** A trailing or whole-line comment. */
const COMMENT = /(?:^|[ \t]+)#.*$/gm;
const PROMPT = '$ ';

/** Returns the commands without comments. In a `console` block, they are the lines that start with a prompt. */
export function commandsIn(markdown: string): string[] {
  return [...markdown.matchAll(BLOCK)].flatMap(([, indent = '', kind, block = '']) => {
    const lines = block.split('\n').map((line) => line.slice(indent.length));
    const typed = kind === 'sh' ? lines : lines.filter((line) => line.startsWith(PROMPT)).map((line) => line.slice(PROMPT.length));
    return typed.join('\n').replace(COMMENT, '').match(COMMAND) ?? [];
  });
}

/** The anchor that GitHub derives from a heading. */
export function anchorOf(title: string): string {
  return title
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}

/** Reads a page. With `#anchor` after the path, it returns only that section, with its subsections. */
export function readPage(location: string): string {
  const [path = '', anchor] = location.split('#');
  const markdown = readFileSync(path, 'utf8');
  if (anchor === undefined) return markdown;
  const headings = [...markdown.matchAll(/^(##+) (.*)/gm)].map(({ index, 1: marks = '', 2: title = '' }) => ({ index, marks, title }));
  const first = headings.find(({ title }) => anchorOf(title) === anchor) ?? assert.fail(`${location} does not exist`);
  const next = headings.find(({ index, marks }) => index > first.index && marks.length <= first.marks.length);
  return markdown.slice(first.index, next?.index);
}

/** Returns a fenced block of a page or section, by default the first in that language. */
export function blockIn(location: string, language: string, index = 0): string {
  const blocks = [...readPage(location).matchAll(/^ *```(\w*)\n(.*?)^ *```$/gms)].filter(([, kind]) => kind === language);
  return blocks[index]?.[2] ?? assert.fail(`${location} has only ${blocks.length} ${language} blocks`);
}

/** Parses a YAML block of a page or section, by default the first. */
export function yamlIn(location: string, index = 0) {
  return parse(blockIn(location, 'yaml', index));
}

/** Omits the subsections whose headings do not end with `variant`. */
function onlyVariant(markdown: string, variant: string): string {
  const sections = markdown.split(/^(?=##+ )/m);
  return sections.filter((section) => !section.startsWith('### ') || section.split('\n', 1)[0]?.endsWith(variant)).join('');
}

interface PagePart {
  /** Two tests can divide a page at a heading, with `before` and `from`. */
  readonly before?: string;
  readonly from?: string;
  /** Of the alternative subsections of each step, selects those whose heading ends with this text. */
  readonly variant?: string;
}

export class Page {
  readonly #path: string;
  readonly #left: string[];

  /** `path` is as in `readPage`. */
  constructor(path: string, { before, from, variant }: PagePart = {}) {
    const markdown = variant === undefined ? readPage(path) : onlyVariant(readPage(path), variant);
    const positionOf = (heading: string | undefined): number | undefined => {
      if (heading === undefined) return undefined;
      assert.ok(markdown.includes(`\n${heading}\n`), `${path} has the heading ${heading}`);
      return markdown.indexOf(`\n${heading}\n`);
    };
    this.#path = path;
    this.#left = commandsIn(markdown.slice(positionOf(from), positionOf(before)));
  }

  /** Returns the next command of the page, and asserts that it starts with `beginning`. */
  next(beginning: string): string {
    const command = this.#left.shift() ?? assert.fail(`${this.#path} has no further command: ${beginning}`);
    assert.ok(command.startsWith(beginning), `the next command of ${this.#path} is ${command}, not ${beginning}`);
    return command;
  }

  /** Asserts that every command of the page was consumed. */
  end(): void {
    assert.deepEqual(this.#left, [], `the test of ${this.#path} runs all of its commands`);
  }
}
