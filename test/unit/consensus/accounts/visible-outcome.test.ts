// The bytes of what a grant sees, and the failure of a stored outcome. grant-secrets.test.ts tests what is hidden.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { receivedOutcome, WireError } from '@ledgerline/client/internal';
import { emptyOutcome } from '#model/outcome.js';
import { storedOutcome } from '#model/outcome-reader.js';
import { Grant } from '../../../../consensus/accounts/grant.ts';
import { encodeVisible, visibleTo } from '../../../../consensus/accounts/visible-outcome.ts';

test('a foreign transaction has the bytes of version 0.3.0, including a position that is renumbered to 0', () => {
  const grant = new Grant({
    name: 'shop',
    keyPrefix: 'shop:',
    debit: [],
    credit: [],
    read: ['c'],
    manage: [],
    force: [],
    readTags: [],
    readKeys: [],
  });
  const accounts = ['a', 'b', 'c'].map((id) => ({ id, balance: 7n, createdWithAsset: '' }));
  const legs = [0, 1].map((from) => ({ from, to: from + 1, amount: 5n, isForced: false }));
  const label = { key: { kind: 'named', bytes: Buffer.from('other') }, type: '' } as const;
  const visible = visibleTo(grant, label, { ...emptyOutcome(), accounts, legs, caller: 'other', closedBefore: 1 });
  assert.equal(
    Buffer.from(encodeVisible(visible ?? assert.fail('hidden'))).toString('hex'),
    '0a030a01620a060a01631201371207080010011a0135',
  );
});

test('a malformed outcome fails an assertion if it was stored, and is a WireError if it was received', () => {
  for (const hex of ['0a05', '0a', '0a03120178', '1a022009', '2202087f']) {
    const bytes = Buffer.from(hex, 'hex');
    assert.throws(() => storedOutcome(bytes), { name: 'AssertionError' });
    assert.throws(() => receivedOutcome(bytes), WireError);
  }
});
