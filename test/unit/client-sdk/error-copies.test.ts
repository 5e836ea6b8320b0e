// Errors that were serialized, or that come from another copy of the package.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import * as sdk from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { failureOf } from '../../support/sdk-world.ts';

const PAYMENT = { type: 'payment.v1', data: 'ten euros', partition: 2 };
const throughJson = (value: unknown) => JSON.parse(JSON.stringify(value));
const copiesOf = (error: sdk.LedgerlineError) => [error, throughJson(error), structuredClone({ ...error })];

test('`resolve` takes an error or its copy, and uses the partition of its key', async () => {
  await using memory = await memoryLedger({ partitions: 2 });
  const { ledger } = memory;
  for (const data of ['1', '2', '3', '4']) await ledger.submit({ ...PAYMENT, data });
  await ledger.submit({ ...PAYMENT, key: 'named', partition: 1 });
  for (const given of ['named', Uint8Array.of(0xff), undefined]) {
    const { key, offset } = await ledger.submit({ ...PAYMENT, key: given });
    const error = await failureOf(ledger.submit({ ...PAYMENT, key }, { signal: AbortSignal.abort() }));
    for (const copy of copiesOf(error)) assert.deepEqual(await ledger.resolve(copy), { kind: 'committed', offset });
  }
  const declined = await failureOf(ledger.accounts({ partition: 2 }).transfer({ key: 'declined', from: 'a', to: 'b', amount: 1n }));
  for (const copy of copiesOf(declined)) assert.equal((await ledger.resolve(copy)).kind, 'void');
  const everywhere = await failureOf(ledger.resolve('unused', { signal: AbortSignal.abort() }));
  assert.deepEqual(await ledger.resolve(everywhere), { kind: 'void' });
});

test('`resolve` refuses an error that has lost its key or partition, and writes nothing', async () => {
  await using memory = await memoryLedger({ partitions: 2 });
  const { ledger } = memory;
  const { key, offset } = await ledger.submit({ ...PAYMENT, key: 'paid' });
  const error = new sdk.LedgerlineError('DEADLINE', 'no response', { key, outcome: 'unknown' });
  const withKey = (changed: unknown) => throughJson({ ...error, key: changed });
  const keys = [undefined, null, 'paid', {}, { named: 'paid' }, { named: 'paid', partition: null }];
  for (const copy of [structuredClone(error), { message: error.message }, ...keys.map(withKey)])
    await assert.rejects(ledger.resolve(copy), { code: 'INVALID', outcome: 'unknown', hint: /do not use a new key/ });
  await assert.rejects(ledger.resolve(error, { partition: 1 }), { code: 'INVALID', outcome: 'unknown' });
  await assert.rejects(ledger.resolve(throughJson(error), { signal: AbortSignal.abort() }), { code: 'ABORTED', outcome: 'unknown' });
  assert.deepEqual(await ledger.resolve(withKey({ named: 'paid' }), { partition: 2 }), { kind: 'committed', offset });
  assert.deepEqual([await ledger.committedOffset(), await ledger.committedOffset({ partition: 2 })], [0, offset]);
});

test('a retry under the unparsed JSON of a key is refused', async () => {
  await using memory = await memoryLedger();
  const { key } = await memory.ledger.submit({ ...PAYMENT, key: 'paid', partition: 1 });
  await assert.rejects(memory.ledger.submit({ ...PAYMENT, key: JSON.stringify(key) }), {
    outcome: 'unknown',
    message: /JSON of another key/,
  });
});

test('`instanceof` recognizes the errors of another copy of the package, and nothing else', () => {
  const other: typeof sdk = createRequire(import.meta.url)('@ledgerline/client');
  assert.notEqual(other.LedgerlineError, sdk.LedgerlineError);
  class Subclass extends sdk.LedgerlineError {}
  const classes = [sdk.LedgerlineError, sdk.StoppedError, sdk.IsolationError, sdk.PayloadError, Subclass];
  const classesOf = (value: unknown) => classes.filter((one) => value instanceof one).map(({ name }) => name);
  const errors = [
    new other.LedgerlineError('CLOSED', ''),
    new other.StoppedError('a view', {}, ''),
    new other.IsolationError('late-statement', ''),
    new other.PayloadError({ partition: 1, offset: 1, type: 'a' }, ''),
  ];
  for (const error of errors) {
    assert.deepEqual(classesOf(error), [error.name]);
    assert.deepEqual(classesOf(Object.assign(runInNewContext('new Error()'), error)), [error.name]);
    assert.deepEqual([null, 'text', { ...error }, Object.assign(new Error(), { name: error.name })].flatMap(classesOf), []);
  }
  assert.deepEqual(classesOf(new Subclass('CLOSED', '')), ['LedgerlineError', 'Subclass']);
});
