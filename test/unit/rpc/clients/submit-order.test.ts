// A node admits the transactions of one message in order and without gaps, even across several event-loop iterations.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeTransaction } from '@ledgerline/client/internal';
import type { SubmitStream } from '../../../../consensus/ports/service.ts';
import { ITERATION_TRANSACTIONS_MAX } from '../../../../consensus/vocabulary/limits.ts';
import { openSubmit, resultsOf, submitRequest, transactionOf, worldOf } from '../../../support/client-world.ts';

const COUNT = ITERATION_TRANSACTIONS_MAX + 10;

for (const [code, outcome, rest] of [
  ['OVERLOADED', 'none', 'OVERLOADED none'],
  ['NO_SPACE', 'none', 'NO_SPACE none'],
  ['NOT_LEADER', 'none', 'NOT_LEADER none'],
  ['LEADERSHIP_LOST', 'unknown', 'NOT_LEADER none'],
  ['WOULD_DECLINE', 'none', 'OVERLOADED none'],
  ['CONFLICT', 'none', 'committed'],
] as const) {
  test(`after ${code}, the rest of the message is ${rest}, and the next message is admitted`, async (t) => {
    const world = await worldOf(t);
    let offset = 0;
    let pieces = 0;
    const submit: SubmitStream['submit'] = ({ length }, reply) => {
      const isFirst = pieces++ === 0;
      for (let at = 0; at < length; at++)
        reply(at, isFirst ? { kind: 'refused', code, outcome } : { kind: 'committed', offset: ++offset, duplicate: false }, false);
    };
    world.partition.openSubmitStream = () => ({ submit, close: () => undefined });
    const { call, messages, ended } = openSubmit(world);
    call.write(
      submitRequest(
        1,
        Array.from({ length: COUNT }, (_, at) => transactionOf(at)),
      ),
    );
    call.end(submitRequest(COUNT + 1, [transactionOf(COUNT)]));
    assert.equal(await ended, undefined);
    const results = resultsOf(messages).map(({ result }) => (result.kind === 'refused' ? `${result.code} ${result.outcome}` : result.kind));
    assert.deepEqual(results.slice(ITERATION_TRANSACTIONS_MAX), [...Array.from({ length: 10 }, () => rest), 'committed']);
  });
}

test('after NOT_FINALIZED, the account transactions in the rest of the message are refused, and nothing else', async (t) => {
  const world = await worldOf(t);
  let offset = 0;
  let pieces = 0;
  const submit: SubmitStream['submit'] = ({ length }, reply) => {
    const isFinalized = pieces++ > 0;
    for (let at = 0; at < length; at++) {
      if (isFinalized) reply(at, { kind: 'committed', offset: ++offset, duplicate: false }, false);
      else reply(at, { kind: 'refused', code: 'NOT_FINALIZED', outcome: 'none' }, false);
    }
  };
  world.partition.openSubmitStream = () => ({ submit, close: () => undefined });
  const transfer = (at: number): Buffer =>
    encodeTransaction({
      type: 'ledgerline.account.transfer',
      header: 0,
      locks: [],
      key: { kind: 'named', bytes: Buffer.from(String(at)) },
      seen: undefined,
      data: Buffer.alloc(0),
      accountOperations: [{ kind: 'leg', from: 'a', to: 'b', amount: 1n, upTo: false }],
    });
  const { call, messages, ended } = openSubmit(world);
  call.write(submitRequest(1, [...Array.from({ length: COUNT }, (_, at) => transfer(at)), transactionOf(0)]));
  call.end(submitRequest(COUNT + 2, [transfer(COUNT)]));
  assert.equal(await ended, undefined);
  const results = resultsOf(messages).map(({ result }) => (result.kind === 'refused' ? result.code : result.kind));
  assert.deepEqual(results.slice(ITERATION_TRANSACTIONS_MAX), [...Array(10).fill('NOT_FINALIZED'), 'committed', 'committed']);
});
