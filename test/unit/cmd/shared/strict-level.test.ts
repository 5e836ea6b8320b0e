// The sources of a command's strict level.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewaySettings } from '../../../../cmd/cli/gateway/gateway-flags.ts';
import { parseStrictLevel } from '../../../../cmd/shared/strict-level.ts';

test('the flag overrides the variable, and the default is 0', () => {
  assert.equal(parseStrictLevel(undefined, { LEDGERLINE_STRICT_LEVEL: '' }), 0);
  assert.equal(parseStrictLevel(undefined, { LEDGERLINE_STRICT_LEVEL: '2\r' }), 2);
  assert.equal(parseStrictLevel('0', { LEDGERLINE_STRICT_LEVEL: '2' }), 0);
});

test('an invalid level is refused with its origin', () => {
  assert.equal(parseStrictLevel('3', {}), 3);
  assert.throws(() => parseStrictLevel('4', {}), /--strict-level: '4'/);
  assert.throws(() => parseStrictLevel(undefined, { LEDGERLINE_STRICT_LEVEL: 'true' }), /LEDGERLINE_STRICT_LEVEL: 'true'/);
});

test('--strict gives a gateway at least level 1', () => {
  const levelOf = (level: string | undefined) =>
    gatewaySettings({ strict: true }, {}, { url: 'ledgerline://a', deadlineMs: 1 }, parseStrictLevel(level, {})).strictLevel;
  assert.deepEqual([undefined, '0', '2'].map(levelOf), [1, 1, 2]);
});
