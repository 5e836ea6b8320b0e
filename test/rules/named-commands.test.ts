// Checks that every `ledgerline COMMAND SUBCOMMAND` in a page, a message or a comment exists in the CLI.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandTree } from './pages/cli.ts';
import { files, read } from './repository.ts';

const COMMANDS = commandTree();

/**
 * Words in backticks may continue on the next line of a page or comment. Other words must be on one line. The user in
 * `sudo -u ledgerline` is not the command.
 */
const MENTION = /(?<=`)ledgerline(?:(?: |\n *(?:\/\/ |\* )?)[a-z][\w-]*)+|(?<![\w@.-]|version of |-u )ledgerline(?: [a-z][\w-]*)+/g;

/** Stored files and certificates have identifiers that look like commands. Only the files below may contain them. */
const IDENTIFIER =
  /^ledgerline (?:archive|archive-source|authority|backup-of|data directory|genesis|identity|joined|journal|restored-from)(?: |$)/;
const DEFINES_IDENTIFIERS = /^log\/|^cmd\/shared\/certs-directory\.ts$/;

/** The mention up to its first word that is not a command. Words after a complete command are arguments or prose. */
function unknownCommandIn(words: readonly string[]): string | undefined {
  let group = COMMANDS;
  for (const word of words) {
    if (group.commands.length === 0) break;
    const name = `${group.name} ${word}`;
    const command = group.commands.find((candidate) => candidate.name === name);
    if (command === undefined) return name;
    group = command;
  }
  return undefined;
}

function unknownCommands(path: string, text: string): string[] {
  return [...text.matchAll(MENTION)]
    .filter(([mention]) => !(DEFINES_IDENTIFIERS.test(path) && IDENTIFIER.test(mention)))
    .flatMap(([mention]) => unknownCommandIn(mention.split(/[\s/*]+/).slice(1)) ?? []);
}

test('every command that a page or a source file names exists', () => {
  const paths = [...files('*.md', ':!CHANGELOG.md'), ...files('*.ts', '*.tsx', '*.mjs', '*.proto', '*.yaml', '*.yml', ':!test')];
  assert.ok(paths.includes('README.md') && paths.includes('cmd/cli/main.ts'), 'pages and sources are listed');
  const found = paths.flatMap((path) => unknownCommands(path, read(path)).map((command) => `${path}: ${command}`));
  assert.deepEqual(found, []);
});

test('a planted command is found at every depth, in pages and in messages', () => {
  const forms = ['Run `%`.', '```sh\n$ % --url n1\n```', 'npx %', 'sudo -u ledgerline %', "hint: 'run % first'", 'hint: `run \\`%\\``'];
  for (const form of forms) {
    const found = (words: string) => unknownCommands('cmd/a.ts', form.replace('%', `ledgerline ${words}`));
    for (const words of ['status', 'snapshot now', 'gateway token create', 'submit hello']) assert.deepEqual(found(words), [], form);
    for (const words of ['stats', 'snapshot take', 'gateway token add']) assert.deepEqual(found(words), [`ledgerline ${words}`], form);
  }
});

test('a command in backticks is checked across a line break', () => {
  for (const text of ['Run `ledgerline snapshot\n  take`.', '// Run `ledgerline\n// snapshot take`.'])
    assert.deepEqual(unknownCommands('docs/a.md', text), ['ledgerline snapshot take']);
  assert.deepEqual(unknownCommands('docs/a.md', '```sh\nledgerline gateway\ncurl localhost\n```'), []);
});

test('the identifier of a stored format is accepted only where formats are defined', () => {
  assert.deepEqual(unknownCommands('log/FORMAT.md', '`ledgerline archive`'), []);
  assert.deepEqual(unknownCommands('docs/a.md', '`ledgerline archive`'), ['ledgerline archive']);
});
