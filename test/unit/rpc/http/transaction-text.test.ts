// The hand-written JSON of a transaction must equal that of `JSON.stringify`, byte for byte.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommittedTransaction } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { bytesMember } from '../../../../rpc/formats/bytes-text.ts';
import { deltaJson } from '../../../../rpc/formats/delta-json.ts';
import { annotationFields, jsonText, transactionFields, type VisibleTransaction } from '../../../../rpc/formats/transaction-json.ts';
import { transactionText } from '../../../../rpc/http/response-json.ts';
import { declineFields } from '../../../../rpc/http/response-schemas.ts';
import { WebhookEventEncoder } from '../../../../rpc/http/webhook-event.ts';

const NAMES = ['toJSON', '__proto__', '10', '2', 'a"\\é'];
const ALWAYS_VISIBLE = ['partition', 'offset', 'index', 'term', 'timestamp', 'type', 'isVoid'];

function expectedText(transaction: VisibleTransaction): string {
  const { seen, isVoid, legs, balances, holds, created, declined, assets, data, deltas = [] } = transaction;
  const content = deltas.length > 0 ? { deltas: deltas.map(deltaJson) } : data && bytesMember('data', data);
  const decline = declined && { ...declineFields(declined), from: declined.from, to: declined.to, amount: declined.amount };
  const effects = { legs, balances, holds, created, declined: decline, assets };
  return jsonText({ ...transactionFields(transaction), seen, isVoid, ...effects, ...annotationFields(transaction), ...content });
}

async function variedLog(): Promise<CommittedTransaction[]> {
  await using memory = await memoryLedger();
  const { ledger } = memory;
  const accounts = ledger.accounts();
  for (const data of ['', '{"a": "\n"}', Buffer.of(0xff)]) await ledger.submit({ type: 'plain"é', data });
  await ledger.submit({ type: 'state', seen: 3, deltas: [{ put: 'a', value: Buffer.of(0xff) }, { delete: 'b' }, { record: 'r' }] });
  await accounts.open([{ id: 'bank', asset: 'EUR/2', min: null }, ...NAMES.map((id) => ({ id, asset: 'EUR/2' }))]);
  const tags = Object.fromEntries(NAMES.map((name) => [name, name]));
  await accounts.transfer({ key: Buffer.of(0xff), tags, legs: NAMES.map((to) => ({ from: 'bank', to, amount: 2n ** 70n })) });
  await accounts.hold({ key: 'hold', from: 'bank', to: '2', amount: 5n });
  await accounts.transfer({ key: 'paid', from: 'bank', to: '2', amount: 5n });
  await accounts.reverse({ key: 'refund', of: 'paid', amount: 2n });
  await assert.rejects(accounts.transfer({ key: 'declined', from: '2', to: '10', amount: 2n ** 71n }));
  const log: CommittedTransaction[] = [];
  for await (const one of ledger.tail({ from: 1, to: await ledger.committedOffset(), assets: true, declined: true })) log.push(one);
  return log;
}

test('every kind of transaction, also without each field that may be absent', async () => {
  const log = await variedLog();
  for (const transaction of log) {
    assert.equal(transactionText(transaction), expectedText(transaction));
    for (const name of Object.keys(transaction).filter((one) => !ALWAYS_VISIBLE.includes(one))) {
      const reduced = { ...transaction, [name]: undefined };
      assert.equal(transactionText(reduced), expectedText(reduced));
    }
  }
  for (const name of ['locks', 'deltas', 'holds', 'changed', 'refundedLegs', 'partlyReverses', 'declined'])
    assert.match(log.map(transactionText).join(), new RegExp(`"${name}":\\[?\\{`));
});

test('the members keep their order', () => {
  const members = [
    '"partition":1,"offset":2,"place":"p","index":3,"term":4,"timestamp":5,"type":"t","header":6,"key":"k","locks":[],"seen":1',
    '"isVoid":false,"legs":[],"balances":{},"holds":[],"created":[],"assets":{},"effectiveAt":7,"tags":{},"caller":"c","via":"v"',
    '"changed":[],"reverses":[],"partlyReverses":[],"reinstates":[],"closedBefore":8,"forcedLegs":[],"refundedLegs":[],"data":"d"',
  ];
  const text = `{${members.join()}}`;
  const transaction = { ...JSON.parse(text), key: { named: 'k' }, data: Buffer.from('d') };
  assert.equal(transactionText(transaction), text);
  assert.equal(transactionText({ ...transaction, place: undefined }), text.replace('"place":"p",', ''));
});

test('each event has the time of its own transaction', () => {
  const encoder = new WebhookEventEncoder();
  const timeOf = (timestamp: number) => JSON.parse(encoder.encode({ timestamp, isVoid: false } as CommittedTransaction)).timestamp;
  assert.deepEqual([0, 0, 1, 0].map(timeOf).map(Date.parse), [0, 0, 1, 0]);
});
