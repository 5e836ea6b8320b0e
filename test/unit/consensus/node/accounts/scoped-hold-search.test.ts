// The check of a grant before a search by hold.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Grant } from '../../../../../consensus/accounts/grant.ts';
import { checkQuery } from '../../../../../consensus/node/accounts/scoped-reads.ts';

test('a search by hold is refused unless the grant may read the id of the hold', () => {
  const rights = { debit: [], credit: [], read: ['*'], manage: [], force: [], readTags: [], reverseKeys: [] };
  const grant = new Grant({ name: 'shop', keyPrefix: 'shop:', readKeys: ['partner:'], ...rights });
  const isAllowed = (id: string): boolean => {
    const query = { kind: 'transactions', hold: { id, digest: new Uint8Array(16) } };
    return checkQuery(grant, query as Parameters<typeof checkQuery>[1]) === undefined;
  };
  assert.deepEqual(['shop:1', 'partner:1', 'other:1'].map(isAllowed), [true, true, false]);
});
