// Keys: which partition knows them, and what a payment that is submitted again is told. Who is led to another partition
// or to another key pays twice.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type KeyInput, Ledgerline } from '@ledgerline/client';
import { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

const PAYMENT = { type: 'payment.v1', data: 'ten euros' };

describe('keys in a cluster of three partitions', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster(
    (world) => {
      ({ cluster, ledger } = world);
    },
    { nodes: 1, partitions: 3 },
  );

  /** What is known of a payment to partition 2 that is in the log, and whose acknowledgement was lost. */
  async function lostAnswer(key?: string): Promise<KeyInput> {
    const controller = new AbortController();
    cluster.node('n1').submitScript = ({ commit }) => {
      commit();
      controller.abort();
      return 'lost';
    };
    const error = await failureOf(ledger.submit({ ...PAYMENT, partition: 2, key }, { signal: controller.signal }));
    cluster.node('n1').submitScript = () => undefined;
    assert.equal(error.outcome, 'unknown');
    assert.ok(error.key !== undefined);
    return error.key;
  }

  test('a payment whose answer was lost is found by the key of its error, in the partition that it went to', async () => {
    for (const named of [undefined, 'invoice-7']) {
      const key = await lostAnswer(named);
      assert.equal(key.partition, 2);
      const { offset } = await ledger.submit({ ...PAYMENT, key });
      assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset });
      assert.deepEqual(await ledger.lookup(key), { kind: 'committed', offset, isVoid: false });
    }
    assert.equal(cluster.log.transactions.length, 0);
  });

  test('submitted again under the key of its error, generated or named, it is committed once', async () => {
    const named = await lostAnswer('invoice-7');
    const generated = await lostAnswer();
    for (const [position, key] of [named, generated].entries()) {
      const { place, ...receipt } = await ledger.submit({ ...PAYMENT, key });
      assert.deepEqual(receipt, { partition: 2, offset: position + 1, duplicate: true, durable: true, key });
      assert.match(place ?? '', new RegExp(`^p1-c{16}-2-${position + 1}-`));
    }
    assert.equal(cluster.logOf(2).transactions.length, 2);
  });

  // A named one was: the payment was in the log, and whoever asked once more was told that nothing had been written.
  test('a payment under the key of an earlier call, generated or named, is never called unpaid for want of an answer', async () => {
    const keys = [await lostAnswer(), await lostAnswer('invoice-7')];
    cluster.leader = '';
    for (const key of keys) {
      const error = await failureOf(ledger.submit({ ...PAYMENT, key }, { deadlineMs: 100 }));
      assert.deepEqual([error.outcome, error.key], ['unknown', key]);
    }
  });

  test('nor is one that is submitted again under the same name, until the name is settled', async () => {
    await lostAnswer('invoice-7');
    const again = { ...PAYMENT, partition: 2, key: 'invoice-7' };
    cluster.leader = '';
    assert.equal((await failureOf(ledger.submit(again, { deadlineMs: 100 }))).outcome, 'unknown');
    assert.equal((await failureOf(ledger.submit({ ...again, key: 'invoice-8' }, { deadlineMs: 100 }))).outcome, 'none');
    cluster.leader = 'n1';
    assert.equal((await ledger.submit(again)).duplicate, true);
  });

  test('the keys of receipts know their partition too', async () => {
    const { key, offset } = await ledger.submit({ ...PAYMENT, partition: 3, key: 'invoice-7' });
    assert.deepEqual(key, { named: 'invoice-7', partition: 3 });
    assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset });
  });

  test('a submit under a key handle without a partition is refused before anything is sent', async () => {
    for (const key of [{ named: 'invoice-7' }, { generated: Buffer.alloc(16) }]) {
      const error = await failureOf(ledger.submit({ ...PAYMENT, key }));
      assert.deepEqual([error.code, error.attempts], ['INVALID', 0]);
      assert.match(error.message, /3 partitions.*`key` of the receipt, error or transaction.*`partition`/);
    }
    assert.equal(cluster.log.transactions.length, 0);
  });

  test('the options may name the partition of a key that has none, and no other than that of one that has', async () => {
    const { offset } = await ledger.submit({ ...PAYMENT, partition: 2, key: 'invoice-7' });
    assert.deepEqual(await ledger.resolve('invoice-7', { partition: 2 }), { kind: 'committed', offset });
    const key = { named: 'invoice-7', partition: 2 };
    assert.deepEqual(await ledger.resolve(key, { partition: 2 }), { kind: 'committed', offset });
    const errors = [
      ledger.resolve(key, { partition: 1 }),
      ledger.lookup(key, { partition: 1 }),
      ledger.submit({ ...PAYMENT, key, partition: 1 }),
    ];
    for (const error of await Promise.all(errors.map(failureOf))) {
      assert.deepEqual([error.code, error.attempts], ['INVALID', 0]);
      assert.match(error.message, /of partition 2, and partition 1 was asked for/);
    }
    assert.equal((await failureOf(ledger.resolve({ named: 'k', partition: 4 }))).code, 'UNKNOWN_PARTITION');
  });

  test('one key commits once in each partition', async () => {
    for (const partition of [1, 2, 2]) await ledger.submit({ ...PAYMENT, key: 'invoice-7', partition });
    assert.deepEqual(
      [1, 2, 3].map((partition) => cluster.logOf(partition).transactions.length),
      [1, 1, 0],
    );
  });

  test('who retries with other content is told that it is done and where, not to take another key', async () => {
    cluster.node('n1').submitScript = () => ({ kind: 'refused', code: 'KEY_REUSED', outcome: 'none', offset: 7 });
    const elsewhere = await failureOf(ledger.submit({ ...PAYMENT, key: 'invoice-7', partition: 2 }));
    assert.match(elsewhere.message, /^a transaction with this key is committed at offset 7/);
    assert.equal(
      elsewhere.hint,
      'another transaction has this key: compare with `get(7, { partition: 2 })`. If it is the same payment, it is done; if not, use another key',
    );
    const first = await failureOf(ledger.submit({ ...PAYMENT, key: 'invoice-7' }));
    assert.match(first.hint, /compare with `get\(7\)`/);
  });
});

test('with one partition a key alone is enough, and a text is a named key', async () => {
  const cluster = await FakeCluster.start(1);
  const ledger = await Ledgerline.connect(cluster.url);
  await ledger.submit({ ...PAYMENT, key: 'invoice-7' });
  for (const key of ['invoice-7', { named: 'invoice-7' }, { named: Buffer.from('invoice-7') }]) {
    assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset: 1 });
    assert.deepEqual(await ledger.lookup(key), { kind: 'committed', offset: 1, isVoid: false });
  }
  await ledger.close();
  cluster.stop();
});
