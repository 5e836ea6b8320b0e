// Bundles small programs with esbuild, and compares their results before and after deploy/fold-bindings.mjs.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { temporaryDirectory } from '../../support/processes.ts';

const ROOT = new URL('../../../../', import.meta.url);
const { foldBindings }: { foldBindings(texts: Map<string, string>): Map<string, string> } = await import(
  new URL('deploy/fold-bindings.mjs', ROOT).href
);

/** `main` exports `result`. `shared` is also an entry point, so it gets its own chunk. Paths are relative to build/. */
type Modules = Readonly<Record<string, string>>;

function write(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** Returns the text of all folded chunks, starting with that of `main`. */
async function checkFolding(t: TestContext, modules: Modules, expected: unknown): Promise<string> {
  const directory = await temporaryDirectory(t);
  for (const [name, text] of Object.entries({ shared: '', ...modules })) write(join(directory, 'build', `${name}.js`), text);
  const { outputFiles } = await build({
    absWorkingDir: directory,
    entryPoints: ['build/main.js', 'build/shared.js'],
    outdir: 'out',
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    write: false,
    logLevel: 'silent',
  });
  const plain = new Map(outputFiles.map(({ path, text }) => [path, text]));
  const folded = foldBindings(plain);
  for (const [form, chunks] of Object.entries({ plain, folded })) {
    for (const [path, text] of chunks) write(join(directory, form, basename(path)), text);
    const { result } = await import(pathToFileURL(join(directory, form, 'main.mjs')).href);
    assert.deepEqual(result, expected, form);
  }
  return [...folded.values()].join('');
}

const CASES: Readonly<Record<string, readonly [modules: Modules, result: unknown, constants: string]>> = {
  'hoisted functions': [
    {
      main: `import { one } from './shared.js';
        export const result = [even(4), even.name];
        function even(n) { return n === 0 || odd(n - one()); }
        function odd(n) { return n !== 0 && even(n - one()); }`,
      shared: 'export function one() { return 1; }',
    },
    [true, 'even'],
    'even odd one one$out',
  ],
  'reassigned variables and functions': [
    {
      main: `let a = 1; let b = 1; let c = 0; let d = 0; let e = 0; let unset;
        function f() { return 1; }
        a += 1; b++; c ||= 3; f = () => 6;
        for (d of [4]); for (e in { 5: 0 });
        export const result = [a, b, c, d, e, f(), unset];`,
    },
    [2, 2, 3, 4, '5', 6, undefined],
    'result',
  ],
  destructuring: [
    {
      main: `let a = 0; let b = 0; let c = 0; let d = 0; let e = 0; let f = 0; let [g] = [6];
        [a, , b = 2, ...c] = [1]; ({ x: { d }, ...e } = { x: { d: 4 } }); for ({ f } of [{ f: 5 }]); g++;
        export const result = [a, b, c, d, e, f, g];`,
    },
    [1, 2, [], 4, {}, 5, 7],
    'result',
  ],
  'repeated var declarations': [
    {
      main: `var a = 1; var a = 2; var b = 1; if (a) { var b = 3; } var c = 1; for (var c of [4]);
        export const result = [a, b, c];`,
    },
    [2, 3, 4],
    'result',
  ],
  'live bindings across chunks': [
    {
      main: "import { count, add } from './shared.js'; export const result = [count, add(), count];",
      shared: 'export let count = 0; export function add() { return ++count; }',
    },
    [0, 1, 1],
    'add add$out',
  ],
  classes: [
    {
      main: `import { Base } from './shared.js';
        class Derived extends Base { static only = new Derived(); }
        export const result = [Derived.only.value, Derived.only instanceof Base, Base.name];`,
      shared: 'export class Base { #value = 7; get value() { return this.#value; } }',
    },
    [7, true, 'Base'],
    'Base Derived',
  ],
  'async functions, generators and top-level await': [
    {
      main: "import { first } from './shared.js'; export const result = first;",
      shared: `export const first = await read();
        async function read() { for await (const value of later()) return value; }
        async function* later() { yield* now(); }
        function* now() { yield 8; }`,
    },
    8,
    'first read later now',
  ],
  'aliases, re-exports and default exports': [
    {
      main: `import nine, { renamed as other, twin } from './shared.js';
        const value = [2]; const lazy = await import('./shared.js');
        export const result = [nine(), other, twin, value, lazy.default(), lazy.value];
        export { value as default, value as again };`,
      shared: "export * from './inner.js'; export { value as renamed, value as twin, default } from './inner.js';",
      inner: 'export const value = [1]; export default function () { return 9; }',
    },
    [9, [1], [1], [2], 9, [1]],
    'inner_default value value2',
  ],
  'exports whose names are strings': [
    { main: "const a = [1]; const b = [2]; export { a as 'a-1', b as 'b-2' }; export const result = [a, b];" },
    [[1], [2]],
    'a b',
  ],
};

for (const [name, [modules, result, constants]] of Object.entries(CASES)) {
  test(`folding preserves ${name}`, async (t) => {
    const text = await checkFolding(t, modules, result);
    for (const constant of constants.split(' ')) assert.ok(text.includes(`const ${constant} = `), `${constant} in ${text}`);
  });
}

test('a shebang stays on the first line', async (t) => {
  const text = await checkFolding(t, { main: '#!/usr/bin/env node\nexport const result = f(); function f() { return 1; }' }, 1);
  assert.match(text, /^#!\/usr\/bin\/env node\n.*const f = /s);
});

for (const file of ['index', 'with space']) {
  test(`the module '${file}.js' of another package is not changed`, async (t) => {
    const modules = {
      main: `import { own } from '../client-sdk/dist/own.js'; import { read } from 'other/${file}.js';
        export const result = [own, read()];`,
      '../client-sdk/dist/own': 'export const own = [1];',
      [`../node_modules/other/${file}`]: 'var early = late; var late = [2]; export function read() { return [early, late]; }',
    };
    const text = await checkFolding(t, modules, [[1], [undefined, [2]]]);
    assert.match(text, /const own = .*\nvar early = late;\nvar late = \[2\];\nfunction read\(/s);
  });
}

test('the bundle of the command is folded', () => {
  const bin = new URL('build/bin/', ROOT);
  const chunks = readdirSync(bin)
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => readFileSync(new URL(name, bin)));
  const expected = ['defined = function', 'defined = defined$in', 'defined$out = defined', 'LedgerlineError = class'];
  for (const text of expected) {
    const isFound = chunks.some((chunk) => chunk.includes(`const ${text}`));
    assert.ok(isFound, `no chunk has \`const ${text}\``);
  }
});
