// Checks that the argument parser of the CLI accepts every `ledgerline` command in a page, a message or a comment.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parser } from '../../cmd/cli/command-line.ts';
import type { CommandHost } from '../../cmd/cli/common/declaration.ts';
import { withLiterals } from '../../cmd/cli/common/literals.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { type Mention, mentionsIn, VALUE } from './command-mentions.ts';
import { commandTree } from './pages/cli.ts';
import { files, read } from './repository.ts';

const COMMANDS = commandTree();
const ACCEPTED = new Error('the arguments are valid');

/** Stored files and certificates have identifiers that look like commands. Only the files below may contain them. */
const IDENTIFIER = /^(?:ancestry|archive|archive-source|authority|backup-of|data|drill|genesis|identity|joined|journal|restored-from)$/;
const DEFINES_IDENTIFIERS = /^log\/|^cmd\/shared\/certs-directory\.ts$/;

/** The words up to the end of a command's name, or up to the first word that is not a command. */
function commandIn(words: readonly string[]): readonly string[] {
  let group = COMMANDS;
  for (const [at, word] of words.entries()) {
    if (group.commands.length === 0) return words.slice(0, at);
    const command = group.commands.find(({ name }) => name === `${group.name} ${word}`);
    if (command === undefined) return words.slice(0, at + 1);
    group = command;
  }
  return words;
}

/** The parser's complaint about the arguments, if any. No handler runs. */
async function complaintAbout(args: readonly string[]): Promise<string | undefined> {
  const stopped = parser({ args } as CommandHost)
    .middleware(() => {
      throw ACCEPTED;
    })
    // Runs before the CLI's own callback, which spends most of the time on rendering the help.
    .fail((message, error) => {
      throw error ?? new Error(message);
    });
  try {
    await stopped.parseAsync(withLiterals(args), {}, () => {});
    return undefined;
  } catch (error) {
    return error === ACCEPTED ? undefined : messageOf(error);
  }
}

/** Supplies the arguments that a mention omits, because the parser reports only the first problem. */
async function problemOf({ words, isComplete }: Mention): Promise<string | undefined> {
  const complaint = await complaintAbout(words);
  if (complaint === undefined || isComplete) return complaint;
  if (complaint.startsWith('name a command')) return undefined;
  const [, withoutValue] = /^Not enough arguments following: (\S+)/.exec(complaint) ?? [];
  const [, missing] = /^Missing required arguments?: ([\w-]+)/.exec(complaint) ?? [];
  let completed = words;
  if (withoutValue !== undefined) completed = words.flatMap((word) => (word === `--${withoutValue}` ? `${word}=${VALUE}` : word));
  else if (missing !== undefined) completed = [...words, `--${missing}=${VALUE}`];
  else if (complaint.startsWith('Not enough non-option')) completed = words.toSpliced(commandIn(words).length, 0, VALUE);
  return completed.join() === words.join() ? complaint : problemOf({ words: completed, isComplete });
}

const problemByMention = new Map<string, string | undefined>();

async function invalidCommands(path: string, text: string): Promise<string[]> {
  const found: string[] = [];
  for (const mention of mentionsIn(path, text, commandIn)) {
    if (DEFINES_IDENTIFIERS.test(path) && IDENTIFIER.test(mention.words[0] ?? '')) continue;
    const id = JSON.stringify(mention);
    if (!problemByMention.has(id)) problemByMention.set(id, await problemOf(mention));
    const problem = problemByMention.get(id);
    if (problem !== undefined) found.push(`${path}: ledgerline ${mention.words.join(' ')}: ${problem}`);
  }
  return found;
}

test('the parser accepts every command that a page or a source file names', async () => {
  const paths = [...files('*.md', ':!CHANGELOG.md'), ...files('*.ts', '*.tsx', '*.mjs', '*.proto', '*.yaml', '*.yml', ':!test')];
  const found: string[] = [];
  for (const path of paths) found.push(...(await invalidCommands(path, read(path))));
  assert.deepEqual(found, []);
  assert.ok(problemByMention.size > 150, `${problemByMention.size} different commands`);
});

test('a planted command or flag is found at every depth, in pages and in messages', async () => {
  const pages = ['Run `%`.', '```sh\n$ % | cat\n```', 'npx %', 'sudo -u ledgerline %'];
  const messages = ["hint: 'run %.'", "hint: 'run `%` first'", 'hint: `run \\`%\\``', 'hint: `%, then retry`', '// See `%`.'];
  const valid = ['status', 'snapshot now', 'gateway token list --tokens FILE', 'log dump DIR --payload'];
  const invalid = ['stats', 'snapshot take', 'gateway token add', 'status --chek', 'log dump --payloads', 'status DIR'];
  for (const form of [...pages, ...messages]) {
    const found = (words: string) => invalidCommands(pages.includes(form) ? 'a.md' : 'a.ts', form.replace('%', `ledgerline ${words}`));
    for (const words of valid) assert.deepEqual(await found(words), [], form);
    for (const words of invalid) assert.equal((await found(words)).length, 1, `${form}: ${words}`);
  }
});

test('required arguments may be omitted only outside a shell block', async () => {
  assert.deepEqual(await invalidCommands('a.md', '`ledgerline members add`, `ledgerline certs` and `ledgerline chaos run --url`'), []);
  assert.match(
    String(await invalidCommands('a.md', '```sh\nledgerline members add n4 --peer n4:1\n```')),
    /Missing required argument: client/,
  );
});

test('a command is checked across a line break in backticks, or after a backslash', async () => {
  for (const text of [
    'Run `ledgerline snapshot\n  take`.',
    '// Run `ledgerline\n// snapshot take`.',
    '```sh\nledgerline tail \\\n  --al\n```',
  ])
    assert.equal((await invalidCommands('a.md', text)).length, 1, text);
  assert.deepEqual(await invalidCommands('a.md', '```sh\nledgerline gateway\ncurl localhost\n```'), []);
});

test('the identifier of a stored format is accepted only where formats are defined', async () => {
  assert.deepEqual(await invalidCommands('log/FORMAT.md', '`ledgerline archive`'), []);
  assert.equal((await invalidCommands('docs/a.md', '`ledgerline archive`')).length, 1);
});
