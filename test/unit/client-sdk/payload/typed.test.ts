// Types with a schema: an invalid payload is never submitted, and readers get what was written.
import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { Ledgerline, PayloadError, type TransactionInput, type TypedInput } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { z } from 'zod';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

const TYPES = { 'transfer.v1': z.object({ from: z.string(), to: z.string(), amount: z.bigint().positive() }) };
const PAYLOAD = { from: 'alice', to: 'bob', amount: 9007199254740993n };
const TEXT = '{"from":"alice","to":"bob","amount":{"$bigint":"9007199254740993"}}';

type IsTaken<Input> = Input extends TypedInput<typeof TYPES> ? true : false;

describe('a type with a schema', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline<typeof TYPES>;
  eachWithCluster((world) => ({ cluster } = world), { nodes: 1 });
  beforeEach(async () => {
    ledger = await Ledgerline.connect(cluster.url, { types: TYPES });
  });
  afterEach(() => ledger.close());

  test('is committed as data, or as the first record if there are deltas', async () => {
    await ledger.submit({ type: 'transfer.v1', payload: PAYLOAD });
    await ledger.submit({ type: 'transfer.v1', payload: PAYLOAD, deltas: [{ put: 'alice', value: '0' }] });
    assert.equal(Buffer.from((await ledger.get(1))?.data ?? '').toString(), TEXT);
    const [first, second] = (await ledger.get(2))?.deltas ?? [];
    assert.equal(first?.kind === 'record' && Buffer.from(first.data).toString(), TEXT);
    assert.equal(second?.kind, 'put');
  });

  test('is read as it was written, and an unreadable payload affects only readers that access it', async () => {
    const before = await Ledgerline.connect(cluster.url);
    await before.submit({ type: 'transfer.v1', data: 'not JSON' });
    await before.submit({ type: 'transfer.v1', data: '{"from":"alice"}' });
    await before.submit({ type: 'note', data: 'x' });
    await before.close();
    await ledger.submit({ type: 'transfer.v1', payload: PAYLOAD });
    const found: unknown[] = [];
    for await (const transaction of ledger.tail({ types: ['transfer.v1'], to: 4 })) {
      try {
        const { amount } = transaction.payload;
        found.push(amount);
      } catch (error) {
        assert.ok(error instanceof PayloadError);
        found.push(error.message);
      }
    }
    assert.match(String(found[0]), /offset 1 of partition 1 is not JSON/);
    assert.match(String(found[1]), /offset 2 .* does not fit its schema: to: /);
    assert.deepEqual(found.slice(2), [PAYLOAD.amount]);
  });

  test('rejects an invalid payload, and sends nothing', async () => {
    const wrongs: readonly (readonly [object, RegExp])[] = [
      [{ type: 'transfer.v1', payload: { ...PAYLOAD, amount: 5 } }, /amount: .*bigint/],
      [{ type: 'transfer.v1' }, /needs a `payload`/],
      [{ type: 'transfer.v1', data: TEXT }, /in place of `data`/],
      [{ type: 'transfer.v1', payload: { ...PAYLOAD, amount: Number.NaN } }, /`amount` is NaN/],
    ];
    for (const [input, message] of wrongs) {
      const error = await failureOf(ledger.submit(input as TransactionInput));
      assert.deepEqual([error.code, error.outcome], ['INVALID', 'none']);
      assert.match(error.message, message);
    }
    assert.equal(await ledger.committedOffset(), 0);
    // The type checker rejects it too.
    const isTaken: IsTaken<{ type: 'transfer.v1'; payload: { from: string; to: string; amount: number } }> = false;
    assert.equal(isTaken, false);
  });

  test('is supplied with a decision that writes, and a refusal has no payload', async () => {
    const options = { type: 'transfer.v1', key: 'a' } as const;
    const forgotten = await failureOf(ledger.transact(options, (decision) => void decision.put('alice', '1')));
    assert.match(forgotten.message, /decision\.payload/);
    assert.equal((await ledger.transact({ ...options, key: 'b' }, () => 'declined')).value, 'declined');
    const { receipt } = await ledger.transact(options, (decision) => void decision.payload(PAYLOAD).put('alice', '1'));
    const { deltas = [] } = (await ledger.get(receipt?.offset ?? 0)) ?? {};
    assert.deepEqual(
      deltas.map(({ kind }) => kind),
      ['record', 'put', 'record'],
    );
    const unknown = await failureOf(ledger.transact({ type: 'note' }, (decision) => void decision.payload(5)));
    assert.match(unknown.message, /no schema/);
  });

  test('is typed in a decision on a view, and a refusal discards the payload', async () => {
    await using view = ledger.view({ name: 'rows', store: memoryStore<bigint>(), clear: () => {}, apply: () => {} });
    const { receipt } = await ledger.transact({ type: 'transfer.v1', key: 'a', view }, (decision, db) => {
      decision.lock('alice').payload({ ...PAYLOAD, amount: db.get('alice') ?? 1n });
      decision.refuse('declined');
    });
    assert.equal((await ledger.get(receipt?.offset ?? 0))?.type, 'transact.answer');
    const untyped = await ledger.transact({ type: 'note', view }, (decision, db) => void decision.lock('alice').log(`${db.get('alice')}`));
    assert.equal(untyped.receipt?.offset, 2);
  });

  test('does not affect other types, even if they have a field of that name', async () => {
    const note = { type: 'note', data: 'x', payload: 'mine' };
    await ledger.submit(note);
    assert.equal(Buffer.from((await ledger.get(1))?.data ?? '').toString(), 'x');
  });

  test('requires a synchronous schema', async () => {
    const none = { 'a.v1': {} } as unknown as typeof TYPES;
    assert.match((await failureOf(Ledgerline.connect(cluster.url, { types: none }))).message, /a\.v1 needs a schema/);
    const late = z.string().refine(async () => true);
    await using client = await Ledgerline.connect(cluster.url, { types: { late } });
    await assert.rejects(client.submit({ type: 'late', payload: 'x' }));
  });
});
