// The leader refuses empty limits and unset times from plain gRPC clients, and accepts omitted ones.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { submitPlain } from '../../../support/plain-grpc.ts';

const UNSET_MS = Date.parse('0001-01-01T00:00Z');
const LEG = { from: 'bank', to: 'shop', amount: '5' };
const OF = { named: Buffer.from('pay') };
const { from: _, ...DRAW } = LEG;
type Request = readonly [operation: object, fields?: object];

/** Each takes the fields that make it a mistake. */
const MISTAKES: readonly (readonly [RegExp, object, (mistake: object) => Request])[] = [
  [/`amount` is empty/, { amount: '' }, (more) => [{ capture: { hold: 'held', ...more } }]],
  [/`amount` is empty/, { amount: '' }, (more) => [{ reverse: { of: OF, ...more } }]],
  [/`max` is empty/, { max: '' }, (more) => [{ open: { id: 'new', asset: 'EUR/2', ...more } }]],
  [/`at_least` is empty/, { atLeast: '' }, (more) => [{ leg: { ...LEG, upTo: true, ...more } }]],
  [/`at_least` is empty/, { atLeast: '' }, (more) => [{ hold: { ...LEG, id: 'a', upTo: true, ...more } }]],
  [/`sources.keep` is empty/, { keep: '' }, (more) => [{ leg: { ...DRAW, sources: [{ account: 'bank', ...more }] } }]],
  [/`sources.at_most` is empty/, { atMost: '' }, (more) => [{ leg: { ...DRAW, sources: [{ account: 'bank', ...more }] } }]],
  [/`balance.lte` is empty/, { lte: '' }, (more) => [{ require: { account: 'shop', balance: { gte: '0', ...more } } }]],
  [/`expires_in_ms` is 0/, { expiresInMs: 0 }, (more) => [{ hold: { ...LEG, id: 'b', ...more } }]],
  [/`expires_at` is 0001/, { expiresAt: UNSET_MS }, (more) => [{ hold: { ...LEG, id: 'c', ...more } }]],
  [/`expires_at` is 0001/, { expiresAt: UNSET_MS + 3_600_000 }, (more) => [{ adjust: { hold: 'c', by: '1', ...more } }]],
  [/`effective_at` is 0001/, { effectiveAt: UNSET_MS }, (more) => [{ leg: LEG }, more]],
];

test('a mistake is refused and leaves its key unused, and a harmless empty value is accepted', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.transfer({ key: 'pay', ...LEG });
  await accounts.hold({ key: 'held', ...LEG });
  for (const [at, [detail, mistake, requestWith]] of MISTAKES.entries()) {
    const refusal = await submitPlain(testing.url, `key-${at}`, ...requestWith(mistake));
    assert.match(refusal, /INVALID.*keep the key/, String(detail));
    assert.match(refusal, detail);
    assert.equal(await submitPlain(testing.url, `key-${at}`, ...requestWith({})), 'committed', String(detail));
  }
  await accounts.transfer({ key: 'other', ...LEG });
  const harmless = [
    { open: { id: 'plain', asset: 'EUR/2', min: '', metadata: '' } },
    { update: { id: 'shop', max: '', metadata: '{}' } },
    { leg: { ...LEG, atLeast: '' } },
    { reverse: { of: { named: Buffer.from('other') }, amount: '', amounts: ['1'] } },
  ];
  for (const [at, operation] of harmless.entries()) assert.equal(await submitPlain(testing.url, `harmless-${at}`, operation), 'committed');
});
