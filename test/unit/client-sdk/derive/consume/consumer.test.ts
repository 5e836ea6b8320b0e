// Consumers deliver each transaction at least once and in order, across handler errors, shutdowns and takeovers.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  type CommittedTransaction,
  type ConsumeOptions,
  type FollowState,
  type HandlerContext,
  Ledgerline,
  LedgerlineError,
  StoppedError,
} from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { LogConsumer } from '#client-sdk/dist/src/derive/consume/consumer.js';
import { FakeCluster } from '../../../../support/fake-server.ts';
import { eachWithCluster, failureOf, type SdkWorld } from '../../../../support/sdk-world.ts';
import { until } from '../../../../support/until.ts';

const name = 'webhooks';
const TIMES = { closing: new AbortController().signal, pause: () => 1 };
const placeOf = ({ partition, offset }: Pick<CommittedTransaction, 'partition' | 'offset'>): string => `${partition}/${offset}`;

describe('a consumer', () => {
  let world: SdkWorld;
  eachWithCluster(
    (next) => {
      world = next;
    },
    { nodes: 1, partitions: 2 },
  );

  async function submit(partition: number, count: number, type = 'paid'): Promise<void> {
    for (let at = 0; at < count; at++) await world.ledger.submit({ type, partition, data: String(at) });
  }

  /** Uses short delays, so that no test has to wait. */
  const consume = (options: Omit<ConsumeOptions, 'name'>): LogConsumer => new LogConsumer(world.ledger, { name, ...options }, TIMES);

  test('handles each partition in order, and resumes from its checkpoint after a close', async () => {
    const store = memoryStore();
    const handled: string[] = [];
    const handle = (transaction: CommittedTransaction): unknown => handled.push(placeOf(transaction));
    await submit(1, 3);
    await submit(2, 2);
    const first = world.ledger.consume({ name, store, handle });
    await until(() => handled.length === 5);
    await first.close();
    await first.ended;
    await submit(1, 1);
    await using _second = world.ledger.consume({ name, store, handle });
    await until(() => handled.length === 6);
    assert.deepEqual(
      [1, 2].map((partition) => handled.filter((place) => place.startsWith(`${partition}/`))),
      [
        ['1/1', '1/2', '1/3', '1/4'],
        ['2/1', '2/2'],
      ],
    );
  });

  test('reports its state while it catches up, is live, fails and recovers', async () => {
    const states: FollowState[] = [];
    await submit(1, 1);
    let failures = 0;
    const handle = ({ offset }: CommittedTransaction): void => {
      if (offset === 2 && failures++ < 2) throw new Error('HTTP 503');
    };
    const kinds = (): string[] => states.map(({ kind }) => kind);
    await using _consumer = consume({ store: memoryStore(), handle, onState: (state) => states.push(state) });
    await until(() => kinds().at(-1) === 'live');
    await submit(1, 1);
    await until(() => kinds().includes('retrying') && kinds().at(-1) === 'live');
    assert.deepEqual(kinds(), ['catching-up', 'live', 'retrying', 'retrying', 'catching-up', 'live']);
  });

  test('continues if its state callback fails', async () => {
    await submit(1, 2);
    const offsets: number[] = [];
    const onState = (): void => {
      throw new Error('the dashboard is down');
    };
    await using consumer = consume({ store: memoryStore(), handle: ({ offset }) => offsets.push(offset), onState });
    await Promise.race([until(() => offsets.length === 2), consumer.ended]);
    assert.deepEqual(offsets, [1, 2]);
  });

  test('a new name starts at the first transaction or at the current end, and that choice is stored once', async () => {
    const store = memoryStore();
    await submit(1, 2);
    const handled: string[] = [];
    const handle = (transaction: CommittedTransaction): unknown => handled.push(placeOf(transaction));
    const states: string[] = [];
    const first = consume({ store, handle, from: 'now', onState: ({ kind }) => states.push(kind) });
    await until(() => states.includes('live'));
    await first.close();
    await submit(1, 1);
    await using _second = consume({ store, handle, from: 'now' });
    await until(() => handled.length === 1);
    assert.deepEqual(handled, ['1/3']);
  });

  test('retries a transaction whose handler throws, while other partitions continue', async () => {
    await submit(1, 2);
    await submit(2, 2);
    const handled: string[] = [];
    const attempts: number[] = [];
    const handle = (transaction: CommittedTransaction, { attempt }: { readonly attempt: number }): void => {
      if (transaction.partition === 1 && transaction.offset === 1) {
        attempts.push(attempt);
        if (!handled.includes('2/2')) throw new Error('HTTP 503');
      }
      handled.push(placeOf(transaction));
    };
    await using _consumer = consume({ store: memoryStore(), handle, attempts: 1_000_000 });
    await until(() => handled.length === 4);
    assert.deepEqual(handled, ['2/1', '2/2', '1/1', '1/2']);
    assert.deepEqual(
      attempts,
      attempts.map((_, at) => at),
    );
  });

  test('stops after the last attempt at a transaction, and retries it on the next start', async () => {
    const store = memoryStore();
    await submit(1, 3);
    const handled: number[] = [];
    let isBroken = true;
    const handle = ({ offset }: CommittedTransaction): void => {
      if (isBroken && offset === 2) throw new Error('HTTP 500');
      handled.push(offset);
    };
    const states: FollowState[] = [];
    const first = consume({ store, handle, attempts: 3, onState: (state) => states.push(state) });
    const error: unknown = await first.ended.catch((cause: unknown) => cause);
    assert.ok(error instanceof StoppedError);
    assert.deepEqual([error.partition, error.offset, error.type], [1, 2, 'paid']);
    assert.equal(error.message, 'the consumer webhooks stopped at offset 2 of partition 1 (paid): HTTP 500');
    assert.deepEqual(states.at(-1), { kind: 'stopped', error });
    isBroken = false;
    await using _second = consume({ store, handle, attempts: 3 });
    await until(() => handled.length === 3);
    assert.deepEqual(handled, [1, 2, 3]);
  });

  test('dead-letters a transaction that it cannot handle, and redelivers it on request', async () => {
    await submit(1, 3);
    const handled: number[] = [];
    let isBroken = true;
    const keys: Record<number, string> = {};
    const handle = ({ offset }: CommittedTransaction, { idempotencyKey }: HandlerContext): void => {
      keys[offset] = idempotencyKey;
      if (isBroken && offset !== 2) throw new Error('no such customer');
      handled.push(offset);
    };
    const states: string[] = [];
    const onState = ({ kind }: FollowState): unknown => states.push(kind);
    await using consumer = consume({ store: memoryStore(), handle, attempts: 2, onFailure: 'dead-letter', onState });
    await until(() => states.at(-1) === 'live');
    const expected = [1, 3].map((offset) => ({
      partition: 1,
      offset,
      type: 'paid',
      idempotencyKey: keys[offset],
      error: 'no such customer',
    }));
    assert.deepEqual(await consumer.deadLetters(), expected);
    assert.deepEqual(await consumer.retryDeadLetters(), expected);
    isBroken = false;
    assert.deepEqual(await consumer.retryDeadLetters(), []);
    assert.deepEqual(await consumer.deadLetters(), []);
    assert.deepEqual(handled, [2, 1, 3]);
  });

  test('handles only the selected types, and advances its checkpoint past the others', async () => {
    const store = memoryStore();
    await submit(1, 2);
    await submit(1, 4, 'refused');
    const handled: number[] = [];
    const states: string[] = [];
    const options = { store, partitions: [1], types: ['paid'], handle: ({ offset }: CommittedTransaction) => handled.push(offset) };
    const first = consume({ ...options, onState: ({ kind }) => states.push(kind) });
    await until(() => states.includes('live'));
    await first.close();
    world.cluster.node('n1').firstOffset = 7;
    await submit(1, 1);
    await using _second = consume(options);
    await until(() => handled.length === 3);
    assert.deepEqual(handled, [1, 2, 7]);
  });

  test('reports the next step if the log is compacted, and resumes from where it is moved to', async () => {
    const store = memoryStore();
    await submit(1, 5);
    world.cluster.node('n1').firstOffset = 4;
    const handled: number[] = [];
    const options = { store, partitions: [1], handle: ({ offset }: CommittedTransaction) => handled.push(offset) };
    const first = consume(options);
    const error = await failureOf(first.ended);
    assert.equal(error.code, 'COMPACTED');
    assert.equal(error.offset, 4);
    assert.match(error.hint, /moveTo\(\{ partition: 1, offset \}\)/);
    await first.moveTo({ partition: 1, offset: 4 });
    await using second = consume(options);
    await until(() => handled.length === 2);
    // A running consumer can be moved too.
    await second.moveTo({ partition: 1, offset: 5 });
    await until(() => handled.length === 3);
    assert.deepEqual(handled, [4, 5, 5]);
  });

  test('keeps a moved checkpoint when a handler that was already running finishes', async () => {
    await submit(1, 2);
    const handled: number[] = [];
    let release: (() => void) | undefined;
    const handle = async ({ offset }: CommittedTransaction): Promise<void> => {
      handled.push(offset);
      if (offset === 2 && release === undefined) await new Promise<void>((resolve) => (release = resolve));
    };
    await using consumer = consume({ store: memoryStore(), partitions: [1], handle, takeoverMs: 60_000 });
    await until(() => release !== undefined);
    await consumer.moveTo({ partition: 1, offset: 1 });
    release?.();
    await until(() => handled.length === 4);
    assert.deepEqual(handled, [1, 2, 1, 2]);
  });

  test('stops if the cluster was restored to an older state', async () => {
    const store = memoryStore();
    await submit(1, 2);
    let handled = 0;
    const handle = (): unknown => handled++;
    const first = consume({ store, handle });
    await until(() => handled === 2);
    await first.close();
    world.cluster.node('n1').history = 9;
    await submit(1, 2);
    const error = await failureOf(consume({ store, handle, partitions: [1] }).ended);
    assert.equal(error.code, 'OTHER_HISTORY');
    assert.match(error.hint, /restored.*moveTo/);
    assert.equal(handled, 2);
    await first.moveTo({ partition: 1, offset: 3 });
    await using _ = consume({ store, handle, partitions: [1] });
    await until(() => handled === 4);
  });

  test('skips the stored answers of declined requests, unless it selects them', async () => {
    const { ledger } = world;
    await ledger.transact({ type: 'paid', key: 'invoice-1' }, () => 'declined');
    await submit(1, 1);
    const handled: string[] = [];
    const handle = ({ type }: CommittedTransaction): unknown => handled.push(type);
    await using _payments = consume({ store: memoryStore(), handle });
    await until(() => handled.includes('paid'));
    await using _answers = consume({ store: memoryStore(), handle, types: ['transact.answer'] });
    await until(() => handled.length === 2);
    assert.deepEqual(handled, ['paid', 'transact.answer']);
  });

  for (const finish of [false, true]) {
    test(`does not count a transaction as failed because its client closes${finish ? ', and finishes first' : ''}`, async () => {
      const store = memoryStore();
      const ledger = await Ledgerline.connect(world.cluster.url);
      await submit(1, 1);
      let isClosing = (): void => undefined;
      const closing = new Promise<void>((resolve) => {
        isClosing = resolve;
      });
      let attempts = 0;
      const pay = async (): Promise<void> => {
        attempts++;
        await closing;
        await ledger.submit({ type: 'fee' });
      };
      const options = { name, store, partitions: [1], attempts: 1, onFailure: 'dead-letter' } as const;
      const first = ledger.consume({ ...options, handle: pay });
      await until(() => attempts === 1);
      const closed = ledger.close({ finish });
      isClosing();
      await closed;
      await first.ended;
      const handled: number[] = [];
      await using second = consume({ ...options, handle: ({ offset }) => handled.push(offset) });
      await until(() => handled.length === 1);
      assert.deepEqual([attempts, handled, await second.deadLetters()], [1, [1], []]);
    });
  }

  test('redelivers only dead letters, never a different transaction at the same offset of a restored cluster', async () => {
    const store = memoryStore();
    await submit(1, 1);
    let isBroken = true;
    const handled: unknown[] = [];
    const handle = ({ data }: CommittedTransaction): void => {
      if (isBroken) throw new Error('no such customer');
      handled.push(Buffer.from(data).toString());
    };
    const states: string[] = [];
    const first = consume({ store, handle, attempts: 1, onFailure: 'dead-letter', onState: ({ kind }) => states.push(kind) });
    await until(() => states.includes('live'));
    await first.close();
    isBroken = false;
    const restored = await FakeCluster.start(1);
    await using ledger = await Ledgerline.connect(restored.url);
    await ledger.submit({ type: 'paid', data: 'another' });
    const second = new LogConsumer(ledger, { name, store, handle }, TIMES);
    const [left] = await second.retryDeadLetters();
    assert.match(left?.error ?? '', /restored/);
    assert.deepEqual([handled, (await second.deadLetters()).length], [[], 1]);
    await second.close();
    await ledger.close();
    restored.stop();
  });

  test('stops without an error when its client closes', async () => {
    const consumer = consume({ store: memoryStore(), handle: () => {} });
    await world.ledger.close();
    await consumer.ended;
  });

  test('rejects invalid options', () => {
    const good = { store: memoryStore(), handle: () => {} };
    const wrong: [object, RegExp][] = [
      [{ name: 'Web Hooks' }, /name: expected 1 to 40/],
      [{ store: {} }, /store: expected a store/],
      [{ handle: undefined }, /handle: expected a function/],
      [{ partitions: [] }, /partitions: the list is empty/],
      [{ types: 'paid' }, /types: expected a list/],
      [{ from: 'yesterday' }, /from: expected/],
      [{ attempts: 0 }, /attempts/],
      [{ onFailure: 'skip' }, /onFailure: expected/],
      [{ takeoverMs: 1 }, /takeoverMs: expected/],
    ];
    for (const [options, message] of wrong) {
      assert.throws(
        () => consume({ ...good, ...options } as typeof good),
        (error) => LedgerlineError.is(error) && error.code === 'INVALID' && message.test(error.message),
      );
    }
  });
});
