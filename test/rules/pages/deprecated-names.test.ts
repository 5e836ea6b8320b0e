// The guides and examples show one way to do each thing: they use no name that the SDK has deprecated.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { deprecations } from './sdk.ts';

/** These pages serve existing users, or explain earlier releases. */
const EXEMPT = /^(CHANGELOG\.md|docs\/(reference\/|(compatibility|internals\/decisions|operating\/upgrade)\.md))/;
const DEPRECATED = deprecations();
const TYPES = DEPRECATED.filter(({ owner }) => owner === undefined).map(({ name }) => name);
const METHODS = DEPRECATED.filter(({ owner }) => owner !== undefined).map(({ name }) => name);

/** A type counts only in an import from the SDK or in a code span, because programs have their own `Payment`. */
function deprecatedNamesIn(text: string): string[] {
  const imports = [...text.matchAll(/import (?:type )?\{([^}]*)\} from '@ledgerline\/client/g)].map(([, names]) => names).join();
  return [
    ...TYPES.filter((name) => new RegExp(`\\b${name}\\b`).test(imports) || text.includes(`\`${name}\``)),
    ...METHODS.filter((name) => new RegExp(`[.\`]${name}[(<]`).test(text)),
  ];
}

test('no guide or example uses a deprecated name', () => {
  const paths = execFileSync('git', ['ls-files', '*.md', 'client-sdk/examples'], { encoding: 'utf8' }).trim().split('\n');
  assert.ok(paths.includes('docs/views.md') && paths.includes('client-sdk/examples/quickstart.ts'));
  const found = paths
    .filter((path) => !EXEMPT.test(path))
    .flatMap((path) => deprecatedNamesIn(readFileSync(path, 'utf8')).map((name) => `${path}: ${name}`));
  assert.deepEqual(found, []);
});

test('planted deprecated names are found, and their replacements are not', () => {
  const planted = [
    ["import { Ledgerline, type Payment } from '@ledgerline/client';", 'Payment'],
    ['const saga = ledger.transfers<Extra>(options);', 'transfers'],
  ] as const;
  for (const [text, name] of planted) assert.deepEqual(deprecatedNamesIn(text), [name]);
  const current = "import type { LeadershipTransfer } from '@ledgerline/client'; type Payment = {}; accounts.transfer(leg);";
  assert.deepEqual(deprecatedNamesIn(current), []);
});

test('every deprecated name states its replacement', () => {
  for (const { name, advice } of DEPRECATED) assert.match(advice, /^Use `[\w.()]+`/, name);
});
