// Every interface accepts and ignores the names of its list, and reports an unsafe value.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { parser } from '../../../../cmd/cli/command-line.ts';
import { type CommandHost, ParsedCommand } from '../../../../cmd/cli/common/declaration.ts';
import { parseSite } from '../../../../cmd/install/bundles/site-file.ts';
import { RETIRED_FLAGS, RETIRED_VARIABLES, removeRetiredKeys } from '../../../../cmd/shared/retired-names.ts';
import { commandInProcess } from '../../../support/processes.ts';

/** Parses a valid command line without running it, and returns what the parser printed. */
async function noticesOf(line: string, env = {}): Promise<string[]> {
  const [args, printed] = [line.split(' '), [] as string[]];
  const host = { args, context: { env, streams: { err: (text: string) => printed.push(text) } } } as unknown as CommandHost;
  await assert.rejects(async () => parser(host).parseAsync(args), ParsedCommand, line);
  return printed;
}

test('a command ignores its retired flags and variables, and reports only an unsafe value', async () => {
  for (const line of ['dev --strict-level 3', 'gateway --strict', 'mirror run --strict-level=3', 'reverse --strict-level 3 pay --key k'])
    assert.deepEqual(await noticesOf(line, { LEDGERLINE_STRICT_LEVEL: '3' }), []);
  assert.deepEqual(await noticesOf('status', { LEDGERLINE_STRICT_LEVEL: '0' }), []);
  for (const [line, env, name] of [
    ['dev --strict-level 0', {}, '--strict-level is set to 0'],
    ['gateway --no-strict', {}, '--strict is set to false'],
    ['mirror run', { LEDGERLINE_STRICT_LEVEL: '2\r' }, 'LEDGERLINE_STRICT_LEVEL is set to 2'],
  ] as const)
    assert.deepEqual(await noticesOf(line, env), [
      `ledgerline: ${name}, which has no effect: the safe behaviour always applies. Remove it\n`,
    ]);
});

test('another command still refuses a retired flag', async () => {
  for (const line of ['status --strict-level 3', 'gateway token list --strict'])
    assert.match((await commandInProcess(line.split(' '))).err, /Unknown argument/);
});

test('every listed command exists, and its help omits the name', async () => {
  for (const { name, commands } of [...RETIRED_FLAGS.map((flag) => ({ ...flag, name: `--${flag.name}` })), ...RETIRED_VARIABLES])
    for (const command of commands) {
      const { out } = await commandInProcess([...command.split(' '), '--help']);
      assert.ok(out.startsWith(`ledgerline ${command}`), command);
      assert.doesNotMatch(out, new RegExp(`${name}(?![\\w-])`), command);
    }
});

test('a document loses its retired keys at any depth, and keeps the others', () => {
  const document = { feeds: { a: { old: false, to: 'x' }, b: { old: true }, c: null }, old: false };
  assert.match(removeRetiredKeys(document, [{ name: 'feeds.*.old', unsafe: ['false'] }]).join('\n'), /^feeds\.a\.old is set to false.*$/);
  assert.deepEqual(document, { feeds: { a: { to: 'x' }, b: {}, c: null }, old: false });
});

test('site.yaml ignores a retired key', () => {
  const siteWith = (line: string) => parseSite(`hosts: [n1]\narchive: { enabled: false }\n${line}`, 'site.yaml');
  assert.deepEqual(siteWith('strictLevel: 3'), siteWith(''));
  assert.match(siteWith('strictLevel: 0').notices.join(), /^site.yaml: strictLevel is set to 0, which has no effect/);
});

test("the chart's schema accepts as retired exactly the names of its list", () => {
  const listed = /"ledgerline.retired" -}}\n(.*?){{- end/s.exec(readFileSync('deploy/chart/templates/_retired.tpl', 'utf8'))?.[1] ?? '';
  const accepted = readFileSync('deploy/chart/values.schema.json', 'utf8').match(/\w+(?=": \{ "\$ref": "#\/definitions\/retired")/g);
  // The schema checks only the names of the keys under `config`.
  const names = Object.keys(parse(listed)).flatMap((path) => (path.startsWith('config.') ? [] : path.replace(/.*\./, '')));
  assert.deepEqual(new Set(accepted), new Set(names));
});
