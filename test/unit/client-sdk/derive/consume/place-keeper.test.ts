// How often the place of a consumer is stored: after each transaction if there is time, a few together if not, and now
// and then while nothing is wanted.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Records, Store } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { PlaceKeeper } from '#client-sdk/dist/derive/consume/place-keeper.js';
import { ConsumerPlaces } from '#client-sdk/dist/derive/consume/places.js';

/** Longer than a place that was only passed may wait, milliseconds. */
const PASSED_MS = 10_001;

/** A store whose writes wait until they are let through. */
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

  /** Lets one write through, and waits until whatever follows from it has happened. */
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
  const places = new ConsumerPlaces(store, 'webhooks');
  await places.begin(1, '0');
  const listeners = { onRetry: () => {}, onRecovered: () => {}, onFailure: () => {} };
  const common = { ...listeners, places, partition: 1, isTransient: () => false, signal: new AbortController().signal };
  const stored = async (): Promise<string | undefined> => {
    store.isSlow = false;
    const place = await places.read(1);
    store.isSlow = true;
    return place;
  };
  store.isSlow = true;
  return { store, stored, keeper: new PlaceKeeper({ ...common, stored: { place: '0', ahead: undefined }, ahead: () => undefined }) };
}

test('what is handled during one write is stored together by the next', async () => {
  const { store, stored, keeper } = await world();
  for (const place of ['1', '2', '3']) await keeper.handled(place);
  await store.letThrough();
  assert.equal(await stored(), '1');
  await store.letThrough();
  assert.equal(await stored(), '3');
  await keeper.end();
});

test('the handler waits when a hundred transactions are handled and not stored', async () => {
  const { store, stored, keeper } = await world();
  for (let place = 1; place < 100; place++) await keeper.handled(String(place));
  let isFree = false;
  const waiting = keeper.handled('100').then(() => {
    isFree = true;
  });
  await settled();
  assert.equal(isFree, false);
  await store.letThrough();
  await store.letThrough();
  await waiting;
  assert.equal(await stored(), '100');
});

test('a place after which nothing was wanted is stored within ten seconds, or at the end', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const { store, stored, keeper } = await world();
  keeper.passed('500');
  keeper.passed('1000');
  await store.letThrough();
  assert.equal(await stored(), '0');
  context.mock.timers.tick(PASSED_MS);
  await store.letThrough();
  assert.equal(await stored(), '1000');
  keeper.passed('1500');
  store.isSlow = false;
  await keeper.end();
  assert.equal(await stored(), '1500');
});
