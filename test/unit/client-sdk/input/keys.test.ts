// Idempotency keys: which partition they belong to, and the result of a resubmitted payment. An error that leads the
// caller to another partition or key causes a double payment.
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

  /** Commits a payment to partition 2, drops its acknowledgement, and returns the key from the error. */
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

  test('the key of an error finds a payment whose response was lost, in the partition that it was sent to', async () => {
    for (const named of [undefined, 'invoice-7']) {
      const key = await lostAnswer(named);
      assert.equal(key.partition, 2);
      const { offset } = await ledger.submit({ ...PAYMENT, key });
      assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset });
      assert.deepEqual(await ledger.lookup(key), { kind: 'committed', offset, isVoid: false });
    }
    assert.equal(cluster.log.transactions.length, 0);
  });

  test('a payment that is resubmitted with the key of its error, generated or named, commits once', async () => {
    const named = await lostAnswer('invoice-7');
    const generated = await lostAnswer();
    for (const [position, key] of [named, generated].entries()) {
      const { place, ...receipt } = await ledger.submit({ ...PAYMENT, key });
      assert.deepEqual(receipt, { partition: 2, offset: position + 1, duplicate: true, durable: true, key });
      assert.match(place ?? '', new RegExp(`^p1-c{16}-2-${position + 1}-`));
    }
    assert.equal(cluster.logOf(2).transactions.length, 2);
  });

  // The earlier call may have put the payment in the log.
  test('a retry with the key of an earlier call, generated or named, never has the outcome none for lack of a response', async () => {
    const keys = [await lostAnswer(), await lostAnswer('invoice-7')];
    cluster.leader = '';
    for (const key of keys) {
      const error = await failureOf(ledger.submit({ ...PAYMENT, key }, { deadlineMs: 100 }));
      assert.deepEqual([error.outcome, error.key], ['unknown', key]);
    }
  });

  test('a retry with the same key name never has the outcome none until the key is settled', async () => {
    await lostAnswer('invoice-7');
    const again = { ...PAYMENT, partition: 2, key: 'invoice-7' };
    cluster.leader = '';
    assert.equal((await failureOf(ledger.submit(again, { deadlineMs: 100 }))).outcome, 'unknown');
    assert.equal((await failureOf(ledger.submit({ ...again, key: 'invoice-8' }, { deadlineMs: 100 }))).outcome, 'none');
    cluster.leader = 'n1';
    assert.equal((await ledger.submit(again)).duplicate, true);
  });

  test('the keys of receipts carry their partition too', async () => {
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

  test('the options may supply a missing partition of a key, but may not contradict the one that it has', async () => {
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
      assert.match(error.message, /belongs to partition 2, but partition 1 was requested/);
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

  test('a retry with different content reports the existing commit, and does not suggest a new key', async () => {
    cluster.node('n1').submitScript = () => ({ kind: 'refused', code: 'KEY_REUSED', outcome: 'none', offset: 7 });
    const elsewhere = await failureOf(ledger.submit({ ...PAYMENT, key: 'invoice-7', partition: 2 }));
    assert.match(elsewhere.message, /^a transaction with this key is committed at offset 7/);
    assert.equal(
      elsewhere.hint,
      "another transaction has this key: compare with `get(7, { partition: 2 })`. Even the order of a payload's fields counts as a difference. If it is the same payment, it is done; if not, use another key",
    );
    const first = await failureOf(ledger.submit({ ...PAYMENT, key: 'invoice-7' }));
    assert.match(first.hint, /compare with `get\(7\)`/);
  });
});

test('with one partition a key alone is enough, and a string is a named key', async () => {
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
