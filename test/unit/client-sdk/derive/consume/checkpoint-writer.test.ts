// How often a consumer stores its checkpoint: after each transaction if the store keeps up, in batches if not, and
// periodically while the filter matches nothing.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Records, Store } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { CheckpointWriter } from '#client-sdk/dist/src/derive/consume/checkpoint-writer.js';
import { ConsumerRecords } from '#client-sdk/dist/src/derive/consume/consumer-records.js';

/** Longer than the maximum delay of a checkpoint that only skips transactions. */
const PASSED_MS = 10_001;

/** A store whose writes block until the test releases them. */
class SlowStore implements Store<unknown> {
  readonly #store = memoryStore();
  readonly #waiting: (() => void)[] = [];
  isSlow = false;

  async write<T>(space: string, run: (db: unknown, records: Records) => Promise<T>): Promise<T> {
    if (this.isSlow) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    return this.#store.write(space, run);
  }

  read = this.#store.read.bind(this.#store);
  spaces = this.#store.spaces.bind(this.#store);
  drop = this.#store.drop.bind(this.#store);
  isTransient = (): boolean => false;

  /** Releases one write, and waits for its consequences. */
  async letThrough(): Promise<void> {
    this.#waiting.shift()?.();
    await settled();
  }
}

function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

async function world() {
  const store = new SlowStore();
  const records = new ConsumerRecords(store, 'webhooks');
  await records.begin(1, '0');
  const listeners = { onRetry: () => {}, onRecovered: () => {}, onFailure: () => {} };
  const common = { ...listeners, records, partition: 1, isTransient: () => false, signal: new AbortController().signal };
  const stored = async (): Promise<string | undefined> => {
    store.isSlow = false;
    const position = await records.read(1);
    store.isSlow = true;
    return position;
  };
  store.isSlow = true;
  return {
    store,
    stored,
    writer: new CheckpointWriter({ ...common, stored: { position: '0', ahead: undefined }, ahead: () => undefined }),
  };
}

test('transactions handled during one write are checkpointed together by the next', async () => {
  const { store, stored, writer } = await world();
  for (const position of ['1', '2', '3']) await writer.handled(position);
  await store.letThrough();
  assert.equal(await stored(), '1');
  await store.letThrough();
  assert.equal(await stored(), '3');
  await writer.end();
});

test('the handler waits when a hundred transactions are handled but not checkpointed', async () => {
  const { store, stored, writer } = await world();
  for (let position = 1; position < 100; position++) await writer.handled(String(position));
  let isFree = false;
  const waiting = writer.handled('100').then(() => {
    isFree = true;
  });
  await settled();
  assert.equal(isFree, false);
  await store.letThrough();
  await store.letThrough();
  await waiting;
  assert.equal(await stored(), '100');
});

test('a checkpoint that only skips transactions is stored within ten seconds, or on close', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const { store, stored, writer } = await world();
  writer.skipped('500');
  writer.skipped('1000');
  await store.letThrough();
  assert.equal(await stored(), '0');
  context.mock.timers.tick(PASSED_MS);
  await store.letThrough();
  assert.equal(await stored(), '1000');
  writer.skipped('1500');
  store.isSlow = false;
  await writer.end();
  assert.equal(await stored(), '1500');
});
