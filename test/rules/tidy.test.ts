// Runs the automatically checkable rules of CONTRIBUTING.md on the whole repository, and checks that each detects a
// planted violation.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { VERSION } from '../../rpc/version.ts';
import { anchorsOf } from '../support/page-links.ts';
import {
  assertsMatchesDirectly,
  citesNothingOutside,
  hasNarrowComments,
  hasNarrowLines,
  hasNoBannedWords,
  hasShortFunctions,
  isPure,
  namesNoMachine,
  opensWithItsPurpose,
  type Rule,
  SOURCE_RULES,
  usesStandardTerms,
} from './house-rules.ts';
import { importedPaths, importsInCycles } from './import-cycles.ts';
import { execute, files, ROOT, read, temporaryDirectory } from './repository.ts';

const PROMISES = ['P1', 'P2', 'P3', 'P4', 'P5', 'P6', 'P7', 'P8', 'P9'];

test('every source file follows the house rules', () => {
  const found: string[] = [];
  for (const path of files('*.ts', '*.tsx').filter((name) => !name.includes('/gen/'))) {
    for (const rule of SOURCE_RULES) found.push(...rule({ path, text: read(path) }).map((problem) => `${path}: ${problem}`));
  }
  assert.deepEqual(found, []);
});

test('Python, Go and Java files follow the rules that do not depend on the language', () => {
  const found: string[] = [];
  for (const path of files('*.py', '*.go', '*.java', '*.toml', '*pom.xml', '*go.mod')) {
    for (const rule of [hasNarrowComments, hasNoBannedWords, namesNoMachine, citesNothingOutside, usesStandardTerms])
      found.push(...rule({ path, text: read(path) }).map((problem) => `${path}: ${problem}`));
  }
  assert.deepEqual(found, []);
});

test('no text file names a machine, a registry or an external document', () => {
  const found: string[] = [];
  for (const path of files('*.md', '*.yaml', '*.yml', '*.json', '*.proto', 'Makefile', '.ci/*', 'deploy/*', 'test/golden/*.txt')) {
    for (const rule of [namesNoMachine, citesNothingOutside])
      found.push(...rule({ path, text: read(path) }).map((problem) => `${path}: ${problem}`));
  }
  assert.deepEqual(found, []);
});

test('no page or comment uses a retired term', () => {
  const paths = files('*.md', '*.ts', '*.tsx', '*.mjs', '*.proto').filter((path) => !path.includes('/gen/'));
  const found = paths.flatMap((path) => usesStandardTerms({ path, text: read(path) }).map((problem) => `${path}: ${problem}`));
  assert.deepEqual(found, []);
});

test('no page has a line above 120 columns', () => {
  const found = files('*.md').flatMap((path) => hasNarrowLines({ path, text: read(path) }).map((problem) => `${path}: ${problem}`));
  assert.deepEqual(found, []);
});

test('each rule accepts a good file and finds the planted mistake', () => {
  const planted: readonly (readonly [Rule, string, string, string])[] = [
    [opensWithItsPurpose, 'cmd/a.ts', '// Owns a.\nexport const a = 1;\n', 'export const a = 1;\n'],
    [opensWithItsPurpose, 'cmd/a.ts', '#!/usr/bin/env node\n// a\n', '// 1\n// 2\n// 3\n// 4\n// 5\n// 6\n'],
    [hasNoBannedWords, 'cmd/a.ts', 'const todo = 1;\n', `// TO${''}DO: later\n`],
    [hasNoBannedWords, 'cmd/a.ts', 'test(name, run);\n', `test.${'only'}(name, run);\n`],
    [namesNoMachine, 'cmd/a.ts', "'../shared/work/x'\n", `'/${'home'}/x'\n`],
    [citesNothingOutside, 'cmd/a.ts', '// The design: see docs/internals/decisions.md.\n', `// As DES${''}IGN §1 says.\n`],
    [citesNothingOutside, 'cmd/a.ts', 'for (const issue of issues) take(issue);\n', `// It hangs (${'issue'}: a lost wake-up).\n`],
    [citesNothingOutside, 'docs/a.md', 'n1 writes #12: entries 2^1\n', `It hung once (etcd #${'1234'}).\n`],
    [usesStandardTerms, 'docs/a.md', 'It returns `under way`.\n```\nnobody\n```\n', 'The payment is under way.\n'],
    [usesStandardTerms, 'cmd/a.ts', "const user = 'nobody'; // Repairs it.\n", `run(); /${'/'} Mends it.\n`],
    [usesStandardTerms, 'cmd/a.ts', '/** The lease holder renews it. */\n', '/** Who has it renews it. */\n'],
    [usesStandardTerms, 'a.py', 'user = "nobody"  # Repairs it.\n', 'run()  # Mends it.\n'],
    [usesStandardTerms, 'a.py', '"""Runs as ``nobody``."""\n', '"""Runs.\n\nMends it.\n"""\n'],
    [hasNarrowLines, 'docs/a.md', `${'é'.repeat(120)}\n`, `| ${'a'.repeat(119)}\n`],
    [hasNarrowComments, 'cmd/a.ts', `const a = '${'a'.repeat(120)}';\n`, `  // ${'a'.repeat(116)}\n`],
    [assertsMatchesDirectly, 'test/a.ts', 'assert.match(err, /x/);\n', 'assert.deepEqual([code, /x/.test(err)], [5, true]);\n'],
    [assertsMatchesDirectly, 'test/a.ts', 'assert.throws(run, (e) => /x/.test(e));\n', 'assert.ok(isDone && !pattern.test(err));\n'],
    [assertsMatchesDirectly, 'test/a.ts', 'if (/x/.test(err)) assert.ok(a);\n', 'assert.deepEqual({ a: /x/.test(err) }, b);\n'],
    [isPure, 'consensus/core/a.ts', '// no Date.now() here\n', 'const t = Date.now();\n'],
    [isPure, 'consensus/ledger/a.ts', 'const update = 1;\n', 'const r = Math.random();\n'],
    [isPure, 'consensus/accounts/a.ts', 'const t = entry.timestamp;\n', 'const t = Date.now();\n'],
    [isPure, 'cmd/a.ts', 'const t = Date.now();\n', ''],
    [
      hasShortFunctions,
      'cmd/a.ts',
      `function f(): void {\n${'  a();\n'.repeat(78)}}\n`,
      `function f(): void {\n${'  a();\n'.repeat(79)}}\n`,
    ],
    [
      hasShortFunctions,
      'cmd/a.ts',
      `  async m(a: b): c {\n${'    a();\n'.repeat(78)}  }\n`,
      `  async m(a: b): c {\n${'    a();\n'.repeat(79)}  }\n`,
    ],
  ];
  for (const [rule, path, good, bad] of planted) {
    assert.deepEqual(rule({ path, text: good }), [], `${path} is good`);
    if (bad !== '') assert.equal(rule({ path, text: bad }).length, 1, `the mistake in ${path} is found: ${bad.slice(0, 40)}`);
  }
});

test('the linter rejects a clock in each pure folder', async () => {
  const copy = temporaryDirectory();
  cpSync(join(ROOT, 'biome.json'), join(copy, 'biome.json'));
  const pure = ['consensus/accounts', 'consensus/core', 'consensus/ledger', 'consensus/vocabulary'];
  for (const folder of [...pure, 'consensus/node']) {
    mkdirSync(join(copy, folder), { recursive: true });
    writeFileSync(join(copy, folder, 'planted.ts'), 'export const planted = Date.now();\n');
  }
  await assert.rejects(execute(join(ROOT, 'node_modules/.bin/biome'), ['lint', '--colors=off', '.'], { cwd: copy }), (error: Error) => {
    const reported = [...error.message.matchAll(/^(\S+)\/planted\.ts\S* lint\/style\/noRestrictedGlobals/gm)];
    assert.deepEqual(reported.map(([, folder]) => folder).sort(), pure);
    return true;
  });
});

test('test files that share a process have no top-level hook that affects the others', () => {
  const leaks = (text: string): boolean =>
    /^(eachWithCluster|beforeEach|afterEach|fc\.configureGlobal)\(/m.test(text) ||
    /^before\((?:.*\n(?!\}))*? +process\.(chdir|env\.\w+ = )/m.test(text);
  assert.deepEqual(
    files('test/unit/*.test.ts', 'test/conformance/*.test.ts').filter((path) => leaks(read(path))),
    [],
  );
  assert.ok(leaks('beforeEach(open);\n') && leaks('before(() => {\n  process.chdir(a);\n});\n'), 'planted hooks are found');
  assert.ok(leaks('fc.configureGlobal({});\n') && leaks('before(() => {\n  process.env.TZ = a;\n});\n'), 'planted settings are found');
});

test('no files and no folders import from each other, not even types', () => {
  const product = files(
    'cmd/*.ts',
    'cmd/*.tsx',
    'consensus/*.ts',
    'log/*.ts',
    'rpc/*.ts',
    'client-sdk/src/*.ts',
    'client-sdk/protocol/*.ts',
    'client-sdk/model/*.ts',
  );
  const sources = product.map((path) => ({ path, text: read(path) }));
  assert.deepEqual(importsInCycles(sources, 'files'), []);
  assert.deepEqual(importsInCycles(sources, 'folders'), []);

  const chain = [
    { path: 'a/x.ts', text: "import {\n  type B,\n  b,\n} from '../b/x.ts';\nimport { c } from '../y.ts';\n" },
    { path: 'b/x.ts', text: "export { d } from '../c/x.ts';\n" },
  ];
  const closedBy = (text: string, between: 'files' | 'folders') => importsInCycles([...chain, { path: 'c/x.ts', text }], between);
  const cycle = ['a/x.ts imports b/x.ts', 'b/x.ts imports c/x.ts'];
  for (const form of ['import { a } from %;', 'import type { A } from %;', 'export type * from %;', 'import %;', 'await import(%);']) {
    const importOf = (path: string) => `${form.replace('%', `'../${path}'`)}\n`;
    assert.deepEqual(closedBy(importOf('a/x.ts'), 'files'), [...cycle, 'c/x.ts imports a/x.ts'], form);
    assert.deepEqual(closedBy(importOf('a/y.ts'), 'files'), [], form);
    assert.deepEqual(closedBy(importOf('a/y.ts'), 'folders'), form.startsWith('await') ? [] : [...cycle, 'c/x.ts imports a/y.ts'], form);
    assert.deepEqual(closedBy(importOf('y.ts'), 'folders'), [], form);
  }
});

test('cmd/install imports at most five files of cmd/restore', () => {
  const imported = files('cmd/install/*.ts').flatMap((path) => importedPaths({ path, text: read(path) }));
  const used = [...new Set(imported.filter((to) => to.startsWith('cmd/restore/')))];
  assert.ok(used.includes('cmd/restore/restore.ts') && used.length <= 5, used.join(', '));
});

test('the number of files that take the whole PartitionContext only falls', () => {
  const expected = 35;
  const narrowUses = /^import [^;]*;|\/\/.*|\/\*[\s\S]*?\*\/|(?:Pick<\s*|interface )PartitionContext\b|PartitionContext\[/gm;
  const takesAll = (text: string): boolean => /\bPartitionContext\b/.test(text.replace(narrowUses, ''));
  const found = files('consensus/*.ts').filter((path) => takesAll(read(path)));
  assert.ok(found.length <= expected, `a component must declare the members that it uses with Pick:\n${found.join('\n')}`);
  assert.equal(found.length, expected, 'lower the expected number');

  for (const type of ['PartitionContext', 'Readonly<PartitionContext>', "Omit<PartitionContext, 'id'>", 'Other & PartitionContext'])
    assert.ok(takesAll(`type Context = ${type};\n`), type);
  for (const type of ["Pick<\n  PartitionContext,\n  'id'\n>", "PartitionContext['time']", 'Other /** See `PartitionContext`. */'])
    assert.ok(!takesAll(`import type { PartitionContext } from './context.ts';\ntype Context = ${type};\n`), type);
});

test('a folder that is not a TypeScript project imports only the files that ARCHITECTURE.md allows', () => {
  const allowedByFolder = {
    'log/archive': /^(?:consensus\/(?:vocabulary|ports|waits)\/|log\/(?!journal))/,
    'rpc/protocol': /^(?:consensus\/vocabulary|rpc\/protocol)\//,
    'rpc/formats': /^(?:consensus\/vocabulary|rpc\/formats)\//,
    'rpc/http': /^(?:consensus\/(?:vocabulary|waits)\/|rpc\/(?:http\/|formats\/|roles\.ts|version\.ts))/,
  };
  for (const [folder, allowed] of Object.entries(allowedByFolder)) {
    const forbidden = (path: string, text: string) => importedPaths({ path, text }).filter((to) => !allowed.test(to));
    for (const path of files(`${folder}/*.ts`)) assert.deepEqual(forbidden(path, read(path)), [], path);
    assert.deepEqual(forbidden(`${folder}/a.ts`, "import { a } from '../../rpc/clients/a.ts';\n"), ['rpc/clients/a.ts']);
  }
});

test('the generated declarations of the account operations match their description', () => {
  execFileSync(process.execPath, ['client-sdk/account-operations.mjs', '--check'], { cwd: ROOT });
});

test('every guarantee names tests that exist', () => {
  const sections = read('docs/guarantees.md').split(/^#+ /m);
  for (const promise of PROMISES) {
    const section = sections.find((text) => text.startsWith(`${promise} `));
    assert.ok(section !== undefined, `docs/guarantees.md states ${promise}`);
    const paths = [...section.matchAll(/`(test\/[^`]+)`/g)].map((match) => match[1] ?? '');
    assert.ok(paths.length > 0, `${promise} names a test`);
    for (const path of paths) assert.ok(existsSync(join(ROOT, path)), `${promise}: ${path} exists`);
  }
  assert.match(read('README.md'), /\]\(docs\/guarantees\.md\)/, 'the README links to the guarantees');
});

test('the troubleshooting page has a next step for every code with which a node exits', () => {
  const page = read('docs/operating/troubleshooting.md');
  const codesIn = (text: string): string[] => [...text.matchAll(/'([A-Z]+(?:_[A-Z]+)*)'/g)].map((match) => match[1] ?? '');
  const declared = (path: string, from: RegExp): string[] => codesIn(from.exec(read(path))?.[0] ?? '');
  const logCodes = declared('log/format/errors.ts', /export type LogErrorCode =[^;]*;/);
  const formingCodes = declared('consensus/ports/forming-protocol.ts', /readonly code: .*;/);
  assert.ok(logCodes.length > 5 && formingCodes.length > 2, 'the codes are still declared there');
  // These codes fail a call, but never stop a node.
  const ofCalls = ['GONE', 'BUSY', 'WRONG_REPAIR'];
  const codes = [
    ...logCodes,
    ...formingCodes,
    ...codesIn(read('cmd/server/serve-errors.ts')),
    ...codesIn(read('cmd/server/serve-cluster.ts')),
  ];
  for (const code of codes.filter((one) => !ofCalls.includes(one)))
    assert.match(page, new RegExp(`^- .*\\*\\*\`${code}\`\\*\\*`, 'm'), code);
});

test('every make target that the documents name exists', () => {
  const targets = [...read('Makefile').matchAll(/^([a-z-]+):/gm)].map((match) => match[1] ?? '');
  for (const target of 'build demo dev test sim planted-bugs kill-test bench proto verify fix clean'.split(' '))
    assert.ok(targets.includes(target), `make ${target}`);
  for (const path of files('*.md').filter((name) => name !== 'CHANGELOG.md')) {
    for (const match of read(path).matchAll(/`make ([a-z-]+)/g)) assert.ok(targets.includes(match[1] ?? ''), `${path}: make ${match[1]}`);
  }
});

test('every page for operators has a test that runs its commands', () => {
  const tests = [...files('test/processes/*.test.ts'), ...files('test/processes/*.scenario.ts')].map(read);
  const missing = (pages: readonly string[]): string[] =>
    pages.filter((page) => !tests.some((text) => text.includes(`'${page}'`) || text.includes(`'${page}#`)));
  assert.deepEqual(missing(files('docs/operating/*.md')), []);
  assert.deepEqual(missing(['docs/operating/planted.md']), ['docs/operating/planted.md']);
});

test('links between documents point to files that exist', () => {
  for (const path of files('*.md')) {
    for (const match of read(path).matchAll(/\]\((?!https?:|#)([^)#\s]+)[^)]*\)/g)) {
      assert.ok(existsSync(join(ROOT, dirname(path), match[1] ?? '')), `${path} links ${match[1]}`);
    }
  }
});

test('the source paths that pages name exist', () => {
  const missing = (text: string): string[] =>
    [...text.matchAll(/`((?:\.ci|client-sdk|cmd|consensus|deploy|docs|log|rpc|test)\/[\w./-]+)`/g)]
      .map(([, path = '']) => path)
      // A word in capitals is a placeholder.
      .filter((path) => !/\b(?:COMMIT|NAME|VERSION)\b/.test(path) && !existsSync(join(ROOT, path)));
  assert.deepEqual(
    files('*.md', ':!CHANGELOG.md').flatMap((page) => missing(read(page)).map((path) => `${page} names ${path}`)),
    [],
  );
  assert.deepEqual(missing('`cmd/cli`, `cmd/planted` and (`test/planted.test.ts`)'), ['cmd/planted', 'test/planted.test.ts']);
});

const anchorsByPage = new Map(files('*.md').map((path) => [path, anchorsOf(read(path))]));

/** The links of a page whose `#anchor` matches no heading of the target. */
function brokenAnchors(path: string, text: string): string[] {
  const own = anchorsOf(text);
  return [...text.matchAll(/\](?:\(|: )([\w./-]+\.md)?#([\w-]+)/g)]
    .filter(([, target, anchor = '']) => !(target === undefined ? own : anchorsByPage.get(join(dirname(path), target)))?.includes(anchor))
    .map(([, target = '', anchor]) => `${path} links ${target}#${anchor}`);
}

test('links between documents name headings that exist', () => {
  assert.deepEqual(
    files('*.md').flatMap((path) => brokenAnchors(path, read(path))),
    [],
  );
  const planted = '# A `b`: c\n[x](#a-b-c) [x](#d) [x](../README.md#install)\n\n[x]: ../README.md#planted\n';
  assert.deepEqual(brokenAnchors('docs/a.md', planted), ['docs/a.md links #d', 'docs/a.md links ../README.md#planted']);
});

test('docs/README.md links to every page under docs/, or to the index of its folder that does', () => {
  const linksOf = (index: string): string[] =>
    [...read(index).matchAll(/\]\(([^)#\s]+)/g)].map((match) => join(dirname(index), match[1] ?? ''));
  const direct = linksOf('docs/README.md');
  const indexes = direct.filter((page) => /^docs\/\w+\/README\.md$/.test(page));
  const indirect = indexes.flatMap((index) => linksOf(index).filter((page) => dirname(page) === dirname(index)));
  const links = new Set(['docs/README.md', ...direct, ...indirect]);
  const missing = (pages: readonly string[]): string[] => pages.filter((page) => !links.has(page));
  assert.deepEqual(missing(files('docs/*.md')), []);
  const planted = ['docs/planted.md', 'docs/internals/planted.md'];
  assert.deepEqual(missing(planted), planted);
});

test('the version is the same everywhere', () => {
  for (const path of ['package.json', 'client-sdk/package.json']) {
    const { version } = JSON.parse(read(path)) as { version: string };
    assert.equal(version, VERSION, path);
  }
  const { version, packages } = JSON.parse(read('package-lock.json'));
  assert.deepEqual([version, packages[''].version, packages['client-sdk'].version], [VERSION, VERSION, VERSION]);
  for (const key of ['version', 'appVersion'])
    assert.equal(new RegExp(`^${key}: "?([^"\\s]+)`, 'm').exec(read('deploy/chart/Chart.yaml'))?.[1], VERSION, `the ${key} of the chart`);
  assert.equal(/^version = "(.*)"/m.exec(read('client-sdk/python/pyproject.toml'))?.[1], VERSION, 'pyproject.toml');
  assert.equal(/<version>(.*?)</.exec(read('client-sdk/java/pom.xml'))?.[1], VERSION, 'pom.xml');
  // The names of package files and images.
  for (const path of [...files('*.md'), ...files('*.yaml')]) {
    for (const [name, named] of read(path).matchAll(/(?:ledgerline(?:[-_]client)?[-:]|newTag: )(\d+\.\d+\.\d+)/g))
      assert.equal(named, VERSION, `${path}: ${name}`);
  }
});
