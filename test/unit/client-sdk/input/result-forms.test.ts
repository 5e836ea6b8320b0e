// Every part of a result converts to JSON, every key in it converts to a string, and calls accept the JSON of a key.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { inspect } from 'node:util';
import type { KeyInput } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';

const { ledger, close } = await memoryLedger({ partitions: 2 });
const accounts = ledger.accounts();
const opened = await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: -100n })));
const PAY = { from: 'bank', to: 'shop', amount: 1n };
const NOTE = { type: 'note.v1', data: '' };

function checkParts(value: unknown, path: string): void {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
  assert.doesNotThrow(() => JSON.stringify(value), path);
  if ('named' in value || 'generated' in value) assert.doesNotMatch(`${value}`, /\[object/, path);
  for (const [name, part] of Object.entries(value)) checkParts(part, `${path}.${name}`);
}

describe('the forms of a result', () => {
  after(close);

  test('every part of a receipt, an error or a read is JSON, and every key in it has a text form', async () => {
    const overdraft = { ...PAY, amount: 1_000n };
    const writes = [
      () => ledger.submit(NOTE),
      () => ledger.submit({ ...NOTE, key: 'note' }),
      () => ledger.transact({ type: 'pay.v1', key: 'decided' }, (decision) => decision.transfer(PAY)),
      () =>
        ledger
          .begin({ type: 'pay.v1', key: Buffer.of(0xff) })
          .transfer(PAY)
          .commit(),
      () => accounts.transfer({ key: 'paid', legs: [PAY, PAY] }),
      () => accounts.hold({ ...PAY, key: 'held' }),
      () => accounts.reverse({ key: 'refund', of: Buffer.of(0xff) }),
      () =>
        accounts.transferMany([
          { ...PAY, key: 'a' },
          { ...PAY, key: 'b' },
          { ...overdraft, key: 'c' },
        ]),
      () => accounts.transferMany([{ ...overdraft, key: 'd' }], { receipts: false }),
      () => accounts.transfer({ ...overdraft, key: 'declined' }).catch((error: unknown) => error),
      () => ledger.resolve('bare', { signal: AbortSignal.abort() }).catch((error: unknown) => error),
    ];
    // The second round returns duplicates.
    for (const write of [...writes, ...writes]) checkParts(await write(), String(write));
    const to = await ledger.committedOffset();
    const reads = [accounts.get('bank'), accounts.get('bank', { asOf: to }), accounts.getHold('held'), accounts.totals(), accounts.tree()];
    checkParts([opened, await Promise.all(reads), await accounts.transaction('declined'), await ledger.status()], 'reads');
    const tails = [ledger.tail({ to }), ledger.tail({ to, data: false })];
    const lists = [
      ...tails,
      accounts.list(),
      accounts.list({ asOf: to }),
      accounts.holds('bank'),
      accounts.statement('bank'),
      accounts.transactions(),
    ];
    for (const [at, list] of lists.entries()) for await (const item of list) checkParts(item, `lists.${at}`);
  });

  test('a key has the same text in its receipt and in the log, and calls accept its JSON', async () => {
    const keys = [
      ['zoë', /^zoë$/],
      [new TextEncoder().encode('bytes'), /^bytes$/],
      [Buffer.of(0xfe), /^\[base64:\/g==\]$/],
      [undefined, /^\[generated:[0-9a-f]{32}\]$/],
    ] as const;
    for (const [given, text] of keys) {
      const { key, offset } = await ledger.submit({ ...NOTE, key: given, partition: 2 });
      const logged = (await ledger.get(offset, { partition: 2 }))?.key;
      assert.match(`${key}`, text);
      assert.equal(`${logged}`, `${key}`);
      for (const parsed of JSON.parse(JSON.stringify([key, logged])) as KeyInput[]) {
        assert.deepEqual(await ledger.resolve(parsed), { kind: 'committed', offset });
        assert.deepEqual(await ledger.lookup(parsed), { kind: 'committed', offset, isVoid: false });
        assert.equal((await ledger.submit({ ...NOTE, key: parsed })).offset, offset);
      }
    }
  });

  test('keys and legs compare, clone and print as plain objects, and a program can replace their methods', async () => {
    const receipt = await accounts.transfer({ ...PAY, key: 'plain' });
    const { key, legs = [] } = receipt;
    assert.deepEqual([key, legs], [{ named: 'plain', partition: 1 }, [PAY]]);
    assert.deepEqual(structuredClone(receipt), receipt);
    assert.equal(inspect(structuredClone(receipt)), inspect(receipt));
    await accounts.transfer({ key: 'same legs', legs });
    assert.equal(`${Object.assign(key, { toString: () => 'own' })}`, 'own');
    assert.equal(JSON.stringify(legs.map((leg) => Object.assign(leg, { toJSON: () => 7 }))), '[7]');
  });

  test('account calls and transact accept the JSON of a key', async () => {
    const { key: original, offset } = await accounts.transfer({ ...PAY, key: Buffer.from('json') });
    const key = JSON.parse(JSON.stringify(original)) as KeyInput;
    assert.equal((await accounts.transfer({ ...PAY, key })).offset, offset);
    assert.equal((await accounts.transaction(key))?.offset, offset);
    await assert.rejects(
      ledger.transact({ type: 'pay.v1', key }, () => 1),
      { code: 'KEY_REUSED', offset },
    );
    assert.deepEqual((await accounts.reverse({ key: 'undo', of: key })).legs, [{ from: 'shop', to: 'bank', amount: 1n }]);
  });

  test('an object that is not the JSON of bytes is not a key', async () => {
    for (const named of [
      {},
      { id: 7 },
      { 1: 7 },
      [7],
      { type: 'Buffer' },
      { type: 'Buffer', data: [256] },
      { type: 'Buffer', data: ['7'] },
    ])
      await assert.rejects(ledger.lookup({ named } as never), { code: 'INVALID' });
  });
});
