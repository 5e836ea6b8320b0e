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

test('the ES modules of the package are a few bundles, whose entry points share their classes and the model', () => {
  const input = `import { register } from 'node:module';
    const hook = "export function load(url, context, next) { if (/dist.(src|protocol|model)./.test(url)) throw new Error(url); return next(url, context); }";
    register('data:text/javascript,' + encodeURIComponent(hook));
    const [client, internal, { memoryStore }, { memoryLedger }] = await Promise.all(
      ['', '/internal', '/memory', '/testing'].map((path) => import('@ledgerline/client' + path)),
    );
    const testing = await memoryLedger();
    const accounts = testing.ledger.accounts();
    await accounts.open([{ id: 'a', asset: 'X', min: null }, { id: 'b', asset: 'X' }]);
    await accounts.transfer({ key: 'paid', from: 'a', to: 'b', amount: 5n });
    const { balance } = await accounts.get('b');
    const handled = await new Promise((handle) => testing.ledger.consume({ name: 'c', store: memoryStore(), from: 'beginning', handle }));
    let error;
    try { internal.parseUrl('no url'); } catch (thrown) { error = thrown; }
    console.log(testing.ledger instanceof client.Ledgerline, error.constructor === client.LedgerlineError, String(balance), handled.offset > 0);
    await testing.close();`;
  assert.equal(
    execFileSync(process.execPath, ['--input-type=module', '--no-deprecation'], { input, encoding: 'utf8' }),
    'true true 5 true\n',
  );
});
