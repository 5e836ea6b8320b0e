// The bytes of what a grant sees, and the failure of a stored outcome. `grant-secrets` tests what is hidden.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { receivedOutcome, WireError } from '@ledgerline/client/internal';
import { emptyOutcome } from '#model/outcome.js';
import { storedOutcome } from '#model/outcome-reader.js';
import { Grant } from '../../../../consensus/accounts/grant.ts';
import { encodeVisible, visibleTo } from '../../../../consensus/accounts/visible-outcome.ts';

const RIGHTS = { debit: [], credit: [], manage: [], force: [], readKeys: [], holdsMax: undefined };

/** The bytes that a grant on the account `c` gets for a foreign transaction. Each leg is two one-letter account ids. */
function foreignBytes(movements: readonly string[]): string {
  const grant = new Grant({ name: 'shop', keyPrefix: 'shop:', read: ['c'], readTags: [], reverseKeys: [], ...RIGHTS });
  const ids = [...new Set(movements.join(''))];
  const accounts = ids.map((id) => ({ id, balance: 7n, createdWithAsset: '' }));
  const legs = movements.map(([from = '', to = '']) => ({ from: ids.indexOf(from), to: ids.indexOf(to), amount: 5n, isForced: false }));
  const label = { key: { kind: 'named', bytes: Buffer.from('other') }, type: '' } as const;
  const visible = visibleTo(grant, label, { ...emptyOutcome(), accounts, legs, caller: 'other', closedBefore: 1 });
  return Buffer.from(encodeVisible(visible?.outcome ?? assert.fail('hidden'))).toString('hex');
}

// A hidden first account must not make position 0 explicit, nor a hidden leg change the order of the accounts.
test('the bytes of a foreign transaction do not depend on its hidden legs', () => {
  for (const legs of [['bc'], ['ab', 'bc'], ['bc', 'ab']])
    assert.equal(foreignBytes(legs), '0a060a01631201370a030a0162120508011a0135', String(legs));
  for (const legs of [
    ['db', 'cb', 'cd'],
    ['cb', 'ad', 'cd'],
  ])
    assert.equal(foreignBytes(legs), foreignBytes(['cb', 'cd']), String(legs));
});

test('a malformed outcome fails an assertion if it was stored, and is a WireError if it was received', () => {
  for (const hex of ['0a05', '0a', '0a03120178', '1a022009', '2202087f']) {
    const bytes = Buffer.from(hex, 'hex');
    assert.throws(() => storedOutcome(bytes), { name: 'AssertionError' });
    assert.throws(() => receivedOutcome(bytes), WireError);
  }
});
