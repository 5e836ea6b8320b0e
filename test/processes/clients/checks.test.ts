// Each invariant of the conformance suite can fail. A bug in a client usually fails a step's expected result first.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { checkAttempts, checkPostings, checkRetries, type Report } from './checks.ts';
import type { Attempt } from './proxy.ts';
import { PAY, problem } from './scenarios/scenario.ts';

const FIRST: Attempt = {
  gateway: 0,
  method: 'POST',
  url: '/v1/transfers',
  headers: { 'idempotency-key': 'a' },
  body: '{}',
  isReusedConnection: false,
  timeMs: 0,
  fault: problem(503, 'UNAVAILABLE', { 'retry-after': '1' }),
};
const RETRY = { ...FIRST, gateway: 1, timeMs: 1_000 };

test('a retry must have the same key, URL and body', () => {
  checkAttempts(PAY, [FIRST, RETRY]);
  for (const change of [{ headers: { 'idempotency-key': 'b' } }, { url: '/v1/transfers?partition=2' }, { body: '{ }' }])
    assert.throws(() => checkAttempts(PAY, [FIRST, { ...RETRY, ...change }]), /the attempts differ/);
});

test('a batch must be repeated whole', () => {
  const transfers = [{ key: 'a' }, { key: 'b' }];
  const step = { method: 'transferMany', args: { transfers } };
  const from = (start: number) => ({ ...FIRST, body: JSON.stringify({ transfers: transfers.slice(start) }) });
  checkAttempts(step, [from(0), from(0)]);
  assert.throws(() => checkAttempts(step, [from(0), from(1)]), /repeated unchanged/);
});

test('a retry must wait, and change the gateway except after 429', () => {
  checkRetries([FIRST, RETRY]);
  assert.throws(() => checkRetries([FIRST, { ...RETRY, timeMs: 900 }]), /Retry-After/);
  assert.throws(() => checkRetries([FIRST, { ...RETRY, gateway: 0 }]), /next gateway/);
  assert.throws(() => checkRetries([{ ...FIRST, fault: problem(429, 'RATE_LIMITED') }, RETRY]), /next gateway/);
});

test('a receipt needs a posting, and a declined or voided key must have none', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const value = await accounts.transfer({ key: 'a', from: 'bank', to: 'shop', amount: 1n });
  const call = { method: 'transfer', key: 'a', partition: 1 };
  const check = (...reports: readonly Report[]) => checkPostings(testing.ledger, 'shop', 1, reports);
  const paid = { ...call, value: { ...call, offset: value.offset } };
  assert.equal(await check(paid), 1);
  await assert.rejects(check(), /unrequested key/);
  await assert.rejects(check(paid, { ...paid, key: 'b' }), /was not committed/);
  for (const kind of ['Declined', 'Voided']) await assert.rejects(check({ ...call, error: { kind } }), /reported as unpaid/);
});
