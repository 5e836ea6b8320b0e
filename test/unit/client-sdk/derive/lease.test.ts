// Leases: one instance works at a time, and another takes over when the holder stops, dies or is disconnected.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import type { Records, Store } from '#client-sdk/dist/src/api/api-store.js';
import { withLease } from '#client-sdk/dist/src/derive/lease.js';
import { memoryStore } from '#client-sdk/dist/src/stores/memory.js';
import { useSteadyTime } from '../../../support/steady-time.ts';

const TAKEOVER_MS = 500;

/** One instance's connection to the store. During an outage, its calls fail or hang. */
class Link implements Store<unknown> {
  readonly #store: Store<unknown>;
  state: 'up' | 'failing' | 'silent' = 'up';

  constructor(store: Store<unknown>) {
    this.#store = store;
  }

  async write<T>(space: string, run: (db: unknown, records: Records) => Promise<T>): Promise<T> {
    await this.#pass();
    return this.#store.write(space, run);
  }

  async read<T>(space: string, run: (db: unknown, records: Records) => Promise<T>): Promise<T> {
    return this.#store.read(space, run);
  }

  spaces(prefix: string): Promise<readonly string[]> {
    return this.#store.spaces(prefix);
  }

  drop(space: string): Promise<void> {
    return this.#store.drop(space);
  }

  isTransient(error: unknown): boolean {
    return error instanceof Error && error.message === 'the link is down';
  }

  async #pass(): Promise<void> {
    while (this.state === 'silent') await new Promise((resolve) => setTimeout(resolve, 5));
    if (this.state === 'failing') throw new Error('the link is down');
  }
}

function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => (signal.aborted ? resolve() : signal.addEventListener('abort', () => resolve())));
}

test('one instance holds the lease at a time, and the next takes over when it stops', async (t) => {
  useSteadyTime(t);
  const store = memoryStore();
  const working = new Set<number>();
  const order: string[] = [];
  const instance = (id: number) =>
    withLease(
      { store, name: 'a', takeoverMs: TAKEOVER_MS },
      async () => {
        working.add(id);
        assert.equal(working.size, 1);
        order.push(`begins ${id}`);
        await new Promise((resolve) => setTimeout(resolve, 10));
        order.push(`ends ${id}`);
        working.delete(id);
      },
      new AbortController().signal,
    );
  await Promise.all([1, 2, 3].map(instance));
  assert.equal(order.length, 6);
  for (let at = 0; at < 6; at += 2) assert.equal(order[at]?.replace('begins', 'ends'), order[at + 1]);
});

for (const state of ['failing', 'silent'] as const) {
  test(`an instance whose store is ${state} is aborted before another one takes over, and later recovers`, async (t) => {
    useSteadyTime(t);
    const store = memoryStore();
    const links = [new Link(store), new Link(store)];
    const stop = new AbortController();
    const order: string[] = [];
    const running = links.map((link, id) =>
      withLease(
        { store: link, name: 'a', takeoverMs: TAKEOVER_MS },
        async (signal) => {
          order.push(`${id} begins`);
          if (order.length === 1) link.state = state;
          if (order.length > 1) {
            for (const each of links) each.state = 'up';
            stop.abort();
          }
          await untilAborted(signal);
          order.push(`${id} ends`);
        },
        stop.signal,
      ),
    );
    await Promise.all(running);
    const [first] = order;
    assert.deepEqual(
      order,
      first === '0 begins' ? ['0 begins', '0 ends', '1 begins', '1 ends'] : ['1 begins', '1 ends', '0 begins', '0 ends'],
    );
  });
}

test('errors of the work and permanent store errors are propagated', async () => {
  const store = memoryStore();
  const { signal } = new AbortController();
  const options = { store, name: 'a', takeoverMs: TAKEOVER_MS };
  const fails = async (): Promise<void> => {
    throw new Error('a mistake');
  };
  await assert.rejects(withLease(options, fails, signal), /a mistake/);
  const broken: Store<unknown> = {
    ...{ read: store.read.bind(store), spaces: store.spaces.bind(store), drop: store.drop.bind(store), isTransient: () => false },
    write: () => Promise.reject(new Error('no such database')),
  };
  await assert.rejects(withLease({ ...options, store: broken }, fails, signal), /no such database/);
});

test('a store that keeps failing is reported as retrying, and causes one warning', async (context) => {
  const warn = context.mock.method(process, 'emitWarning', () => undefined);
  const causes: unknown[] = [];
  context.mock.method(performance, 'now', () => causes.length * 2_000);
  const store = new Link(memoryStore());
  store.state = 'failing';
  const closing = new AbortController();
  const onRetry = (cause: unknown): void => void (causes.push((cause as Error).message) === 6 && closing.abort());
  await withLease({ store, name: 'a', takeoverMs: 100, onRetry, onWait: assert.fail }, async () => assert.fail('no lease'), closing.signal);
  assert.deepEqual(causes, Array(6).fill('the link is down'));
  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments[0]),
    ['a cannot use its store and keeps retrying: the link is down'],
  );
});

test('the only instance of a full store does not appear to be a standby behind its own lease', async () => {
  const memory = memoryStore();
  let isFull = false;
  let refusals = 0;
  const closing = new AbortController();
  const limited = (records: Records): Records => ({
    get: (key) => records.get(key),
    list: (prefix) => records.list(prefix),
    async set(key, value) {
      if (!isFull) return records.set(key, value);
      if (++refusals === 10) closing.abort();
      throw new Error('the disk is full');
    },
  });
  const store: Store<unknown> = {
    write: (space, run) => memory.write(space, (db, records) => run(db, limited(records))),
    read: (space, run) => memory.read(space, run),
    spaces: (prefix) => memory.spaces(prefix),
    drop: (space) => memory.drop(space),
    isTransient: () => true,
  };
  const states = new Set<string>();
  const work = async (signal: AbortSignal): Promise<void> => {
    isFull = true;
    await once(signal, 'abort');
  };
  await withLease(
    { store, name: 'full', takeoverMs: 100, onWait: () => states.add('waiting'), onRetry: () => states.add('retrying') },
    work,
    closing.signal,
  );
  assert.deepEqual([...states], ['retrying']);
});
