// Consumers with `concurrency`, `orderBy` and `timeoutMs`, and what they report about slow handlers and lag.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { type CommittedTransaction, type ConsumeOptions, type FollowState, StoppedError, type Store } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { LogConsumer } from '#client-sdk/dist/src/derive/consume/consumer.js';
import { detach } from '#client-sdk/dist/src/derive/consume/partition-consumer.js';
import { eachWithCluster, failureOf, type SdkWorld } from '../../../../support/sdk-world.ts';
import { until } from '../../../../support/until.ts';
import { collectWarnings } from '../../../../support/warnings.ts';

const TIMES = { closing: new AbortController().signal, pause: () => 5 };
const FOREVER = 1_000_000;
const keyOf = ({ data }: CommittedTransaction): string => Buffer.from(data).toString().trim();
const never = (): Promise<never> => new Promise(() => undefined);

function untilAborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
}

describe('a concurrent consumer', () => {
  let world: SdkWorld;
  eachWithCluster(
    (next) => {
      world = next;
    },
    { nodes: 1 },
  );

  const submit = (keys: Iterable<string>) => Promise.all([...keys].map((data) => world.ledger.submit({ type: 'paid', data })));
  const consume = (options: Omit<ConsumeOptions, 'name' | 'store'> & { readonly store?: Store<unknown> }): LogConsumer =>
    new LogConsumer(world.ledger, { name: 'webhooks', store: memoryStore(), ...options }, TIMES);
  /** Fails at the key `x`, and records the offsets of all others. */
  const failingAtX = (handled: number[]) => (transaction: CommittedTransaction) => {
    if (keyOf(transaction) === 'x') throw new Error('HTTP 500');
    handled.push(transaction.offset);
  };

  test('a forward move skips a failing transaction, and does not repeat the later ones', async () => {
    await submit('axbxc');
    const [store, handled] = [memoryStore(), [] as number[]];
    await using first = consume({ store, handle: failingAtX(handled), concurrency: 4, attempts: 1e9 });
    await until(() => handled.length === 3);
    await first.close();
    await first.moveTo({ partition: 1, offset: 3 });
    await submit('d');
    await using _ = consume({ store, handle: ({ offset }) => handled.push(offset) });
    await until(() => handled.includes(6));
    assert.deepEqual(handled, [1, 3, 5, 4, 6]);
  });

  test('runs up to `concurrency` handlers at once, and one for each key', async () => {
    await submit('aabcd');
    const releases = new Map<number, () => void>();
    const handle = ({ offset }: CommittedTransaction) => new Promise<void>((resolve) => releases.set(offset, resolve));
    await using consumer = consume({ handle, concurrency: 3, orderBy: keyOf });
    await until(() => releases.size === 3);
    releases.get(3)?.();
    await until(() => releases.size === 4);
    assert.deepEqual([...releases.keys()], [1, 3, 4, 5]);
    assert.equal((await consumer.status()).partitions[0]?.checkpoint, 0);
    releases.get(1)?.();
    await until(() => releases.has(2));
    for (const release of releases.values()) release();
    await consumer.close();
    assert.equal((await consumer.status()).lag, 0);
  });

  test('without `orderBy` imposes no order, and orders transactions without a key among themselves', async (context) => {
    const warnings = collectWarnings(context);
    await submit('a'.repeat(30));
    for (const [orderBy, expected] of [
      [undefined, 20],
      [({ offset }: CommittedTransaction) => (offset % 2 === 0 ? null : undefined), 1],
    ] as const) {
      let started = 0;
      await using _consumer = consume({
        ...{ concurrency: 20, orderBy },
        handle: (_, { signal }) => {
          started++;
          return untilAborted(signal);
        },
      });
      await until(() => started >= expected);
      await delay(20);
      assert.equal(started, expected);
    }
    assert.deepEqual(warnings, []);
  });

  test('handles other keys while one fails, and after a restart only what is left', async () => {
    const store = memoryStore();
    await submit('axbxa');
    const handled: number[] = [];
    const first = consume({ store, handle: failingAtX(handled), orderBy: keyOf, attempts: FOREVER });
    await until(() => handled.length === 3);
    await first.close();
    const { partitions } = await first.status();
    assert.deepEqual(
      partitions.map(({ checkpoint, committed, lag }) => [checkpoint, committed, lag]),
      [[1, 5, 4]],
    );
    await submit('a');
    await using _second = consume({ store, handle: ({ offset }) => handled.push(offset) });
    await until(() => handled.includes(6));
    assert.deepEqual(handled, [1, 3, 5, 2, 4, 6]);
  });

  test('redelivers everything after `moveTo`, including what was handled out of order', async () => {
    const store = memoryStore();
    await submit('xab');
    const handled: number[] = [];
    const first = consume({ store, handle: failingAtX(handled), orderBy: keyOf, attempts: FOREVER });
    await until(() => handled.length === 2);
    await first.close();
    await first.moveTo({ partition: 1, offset: 1 });
    await using _second = consume({ store, handle: ({ offset }) => handled.push(offset) });
    await until(() => handled.length === 5);
    assert.deepEqual(handled, [2, 3, 1, 2, 3]);
  });

  test('skips nothing in a restored cluster that has other transactions after the checkpoint', async () => {
    const store = memoryStore();
    await submit('xab');
    const handled: number[] = [];
    const first = consume({ store, handle: failingAtX(handled), orderBy: keyOf, attempts: FOREVER });
    await until(() => handled.length === 2);
    await first.close();
    world.cluster.node('n1').history = 9;
    assert.equal((await failureOf(consume({ store, handle: () => {} }).ended)).code, 'OTHER_HISTORY');
  });

  for (const [limit, size, backlog] of [
    ['10,000 transactions', 1, 10_000],
    ['32 MiB', 63 * 1024, 515],
  ] as const) {
    test(`stops reading when a blocked key has a backlog of ${limit}`, async () => {
      const x = 'x'.padEnd(size);
      for (let left = backlog + 10; left > 0; left -= 500) await submit(Array.from({ length: Math.min(left, 500) }, () => x));
      await submit('a');
      let read = 0;
      let release = (): void => undefined;
      const blocked = new Promise<void>((resolve) => (release = resolve));
      await using _consumer = consume({
        concurrency: 8,
        slowMs: FOREVER,
        orderBy: (transaction) => {
          read++;
          return keyOf(transaction);
        },
        // The pause lets the test close the consumer before it has handled the whole backlog.
        handle: () => blocked.then(() => delay(1)),
      });
      await until(() => read >= backlog * 0.98);
      await delay(100);
      const readWhileBlocked = read;
      release();
      await until(() => read === backlog + 11);
      assert.ok(readWhileBlocked <= backlog, `${readWhileBlocked} were read`);
    });
  }

  test('keeps only the bytes of a waiting transaction, not its network message', async () => {
    await world.ledger.submit({ type: 'paid', key: 'k', deltas: [{ put: 'a', value: '1' }, { delete: 'b' }, { record: 'r' }] });
    const [transaction, original] = await Promise.all([world.ledger.get(1), world.ledger.get(1)]);
    assert.ok(transaction !== undefined);
    detach(transaction);
    assert.deepEqual(transaction, original);
    const parts = [transaction, transaction.key, ...transaction.locks, ...transaction.deltas];
    const slices = parts.flatMap((part) => Object.values(part)).filter((value) => value instanceof Uint8Array);
    const bytes = slices.reduce((sum, { length }) => sum + length, 0);
    assert.deepEqual(
      [...new Set(slices.map(({ buffer }) => buffer))].map(({ byteLength }) => byteLength),
      [bytes],
    );
  });

  test('treats a failing or asynchronous `orderBy` as a failure of that transaction', async () => {
    await submit('axa');
    const faults = [() => assert.fail('no seller'), () => Promise.reject(new Error('async')), () => ({})];
    for (const fault of faults) {
      const orderBy = (transaction: CommittedTransaction) => (keyOf(transaction) === 'x' ? (fault() as never) : 'a');
      const handled: number[] = [];
      const handle = async ({ offset }: CommittedTransaction) => handled.push(await delay(1, offset));
      const error: unknown = await consume({ handle, orderBy, concurrency: 2 }).ended.catch((cause: unknown) => cause);
      assert.ok(StoppedError.is(error));
      assert.deepEqual([error.offset, handled], [2, [1]]);
      assert.match(error.message, /no seller|orderBy: expected/);
      await using consumer = consume({ handle, orderBy, concurrency: 2, onFailure: 'dead-letter' });
      await until(() => handled.length === 3);
      assert.deepEqual(
        (await consumer.deadLetters()).map(({ offset }) => offset),
        [2],
      );
    }
  });

  test('reports a slow handler without aborting it, and every instance sees the lag', async (context) => {
    const warnings = collectWarnings(context);
    const store = memoryStore();
    const states: FollowState[] = [];
    let release = (): void => undefined;
    const signals: AbortSignal[] = [];
    const handle: ConsumeOptions['handle'] = (_, { signal }) => {
      signals.push(signal);
      return new Promise<void>((resolve) => (release = resolve));
    };
    await using holder = consume({ store, handle, slowMs: 30, onState: (state) => states.push(state) });
    await until(() => states.at(-1)?.kind === 'live');
    await using other = consume({ store, handle });
    await submit('a');
    await until(() => warnings.length > 0);
    const [{ state }, { lag, state: otherState, partitions }] = await Promise.all([holder.status(), other.status()]);
    const isAborted = signals[0]?.aborted;
    const last = states.at(-1);
    release();
    assert.match(warnings[0] ?? '', /webhooks: `handle` at offset 1 of partition 1 \(paid\) has not returned within 30 ms.*timeoutMs/);
    assert.ok(state?.kind === 'catching-up');
    assert.deepEqual([state.stall?.callback, state.stall?.offset, last, isAborted], ['handle', 1, state, false]);
    assert.deepEqual([lag, otherState, Number(partitions[0]?.lagMs) > 0], [1, { kind: 'waiting' }, true]);
    await until(() => states.at(-1)?.kind === 'live');
  });

  test('counts an attempt as failed after `timeoutMs`, whatever the handler does with its signal', async () => {
    await submit('abcd');
    const signals: AbortSignal[] = [];
    const handle: ConsumeOptions['handle'] = ({ offset }, { signal }) => {
      signals.push(signal);
      if (offset === 1) return never();
      if (offset === 2) return untilAborted(signal);
      return offset === 3 ? untilAborted(signal).catch(() => 'returns early') : undefined;
    };
    await using consumer = consume({ handle, timeoutMs: 20, attempts: 2, onFailure: 'dead-letter' });
    await until(() => signals.length === 7);
    const error = 'the handler did not return within 20 ms';
    const letters = await consumer.deadLetters();
    assert.deepEqual(
      letters.map((one) => [one.offset, one.error]),
      [1, 2, 3].map((offset) => [offset, error]),
    );
    assert.deepEqual(
      signals.map(({ aborted }) => aborted),
      [true, true, true, true, true, true, false],
    );
    assert.deepEqual(await consumer.retryDeadLetters(), letters);
  });

  test('survives a rejecting `onState` and thrown values that are not errors', async (context) => {
    const warnings = collectWarnings(context);
    await submit('abc');
    const thrown: unknown[] = [Object.create(null), undefined, Object.assign(new Error(), { message: 7 })];
    const kinds: string[] = [];
    await using consumer = consume({
      ...{ attempts: 1, onFailure: 'dead-letter' },
      handle: ({ offset }) => Promise.reject(thrown[offset - 1]),
      onState: ({ kind }) => {
        kinds.push(kind);
        return Promise.reject(Object.create(null));
      },
    });
    await until(() => kinds.includes('live') && warnings.length === kinds.length);
    const errors = (await consumer.deadLetters()).map(({ error }) => error);
    assert.deepEqual(errors, ['a value that cannot be converted to a string', 'undefined', '7']);
    assert.match(warnings[0] ?? '', /the consumer webhooks: `onState` threw/);
  });

  test('names the store if `status` times out there', async () => {
    const store = memoryStore();
    const consumer = consume({ store, handle: () => {} });
    await consumer.close();
    void store.write('ledgerline', never);
    await assert.rejects(consumer.status({ deadlineMs: 20 }), { code: 'DEADLINE', message: /the store did not respond/ });
  });

  test('refuses invalid options', () => {
    const wrong = [{ concurrency: 0 }, { concurrency: 1.5 }, { concurrency: 10_001 }, { orderBy: 'seller' }, { timeoutMs: 0 }];
    for (const options of [...wrong, { timeoutMs: 2 ** 31 }, { slowMs: Number.NaN }, { slowMs: '5' }])
      assert.throws(() => consume({ handle: () => {}, ...(options as object) }), {
        code: 'INVALID',
        message: new RegExp(`^${Object.keys(options)}`),
      });
  });
});
