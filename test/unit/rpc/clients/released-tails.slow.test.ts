// The client of 0.3.0 would derive one id for all hidden keys, so nodes refuse its scoped tails.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { worldOf } from '../../../support/account-cluster.ts';
import { collect } from '../../../support/account-journal.ts';
import { needs } from '../../../support/prerequisites.ts';
import { releasedVersion } from '../../../support/released.ts';
import { portOf } from '../../../support/scoped-streams.ts';

test('the scoped tail of a released client stays FORBIDDEN, although its grant allows a search', {
  skip: needs('the release history'),
}, async (t) => {
  const { Ledgerline } = await releasedVersion('f47f8a6');
  const { leader, accounts, run, pay } = await worldOf(t);
  await run(accounts.grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['b'] }));
  const to = await pay('b');
  const { address } = await portOf(t, leader);
  const options = { onlyGivenAddresses: true, deadlineMs: 60_000, onBehalfOf: { name: 'shop', role: 'scoped' } } as const;
  const shop = await run(Ledgerline.connect(`ledgerline://${address}`, options));
  try {
    assert.equal((await run(collect(shop.accounts().transactions()))).at(-1)?.offset, to);
    await assert.rejects(run(collect(shop.tail({ from: 1, to }))), { code: 'FORBIDDEN', message: /version 0\.4\.0 or later/ });
  } finally {
    await run(shop.close());
  }
});
