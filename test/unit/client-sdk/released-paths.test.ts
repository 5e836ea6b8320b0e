// Programs that run against a built clone import the entry points of the SDK by their paths, not through `exports`.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';

const require = createRequire(import.meta.url);

const ENTRY_POINTS = {
  'index.js': '@ledgerline/client',
  'stores/memory.js': '@ledgerline/client/memory',
  'stores/postgres.js': '@ledgerline/client/postgres',
  'stores/sqlite.js': '@ledgerline/client/sqlite',
  'testing/index.js': '@ledgerline/client/testing',
};

test('each ES module entry point can be imported from the path that it had in 0.2.0', async () => {
  for (const [path, name] of Object.entries({ ...ENTRY_POINTS, 'internal.js': '@ledgerline/client/internal' }))
    assert.deepEqual({ ...(await import(`#client-sdk/dist/${path}`)) }, { ...(await import(name)) }, path);
});

test('each CommonJS entry point can be required from the path that it had in 0.2.0', () => {
  for (const [path, name] of Object.entries(ENTRY_POINTS)) assert.equal(require(`#client-sdk/dist/commonjs/${path}`), require(name), path);
});
