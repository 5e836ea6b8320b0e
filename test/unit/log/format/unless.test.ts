// Tests how a caller ignores one expected error code.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unless } from '../../../../log/format/errors.ts';

test('unless ignores only the error with its code', async () => {
  const failing = (code: string) => Promise.reject(Object.assign(new Error(code), { code }));
  assert.equal(await unless('ENOENT', Promise.resolve(1)), 1);
  assert.equal(await unless('ENOENT', failing('ENOENT')), undefined);
  await assert.rejects(unless('ENOENT', failing('EIO')), { code: 'EIO' });
});
