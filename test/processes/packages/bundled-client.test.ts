// A service that is bundled with the client and its dependencies runs without further configuration.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { build } from 'esbuild';

const ENTRY_POINTS = ['', '/memory', '/postgres', '/sqlite', '/testing'].map((path) => `@ledgerline/client${path}`);

for (const order of [ENTRY_POINTS, [...ENTRY_POINTS].reverse()]) {
  test(`an ES module bundle that imports ${order[0]} first commits, and leaves no global \`require\``, async () => {
    const contents = `${order.map((name) => `import '${name}';`).join('\n')}
      import { memoryLedger } from '@ledgerline/client/testing';
      const testing = await memoryLedger();
      const { offset } = await testing.ledger.submit({ type: 'paid', data: '' });
      console.log((await testing.ledger.get(offset)).type, String('require' in globalThis));
      await testing.close();`;
    const stdin = { contents, resolveDir: process.cwd() };
    const { outputFiles } = await build({ stdin, bundle: true, format: 'esm', platform: 'node', write: false });
    const input = outputFiles[0]?.text ?? '';
    assert.equal(execFileSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8' }), 'paid false\n');
  });
}

for (const load of ['await import', 'createRequire(import.meta.url)']) {
  test(`without a bundle, ${load} never defines a global \`require\``, () => {
    const input = `import { createRequire, Module } from 'node:module';
      const observed = new Set();
      const original = Module.prototype.require;
      Module.prototype.require = function (name) {
        observed.add('require' in globalThis);
        return original.call(this, name);
      };
      ${load}('@ledgerline/client');
      console.log([...observed].join());`;
    assert.equal(execFileSync(process.execPath, ['--input-type=module'], { input, encoding: 'utf8' }), 'false\n');
  });
}
