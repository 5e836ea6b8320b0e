// Random consumer histories: instances are killed while they work, the database fails before and after commits, and
// handlers throw. No transaction may be skipped or handled before an earlier one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CommittedTransaction, Ledgerline, type Records, type Store } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { LogConsumer } from '#client-sdk/dist/src/derive/consume/consumer.js';
import { Random } from '../../../../../cmd/shared/random.ts';
import { FakeCluster } from '../../../../support/fake-server.ts';
import { HandlerLog } from '../../../../support/handler-log.ts';
import { until } from '../../../../support/until.ts';

const SEEDS = 3;
const PARTITIONS = 2;
const TRANSACTIONS = 120;
const INSTANCES = 3;
const TAKEOVER_MS = 100;

/** One instance's connection to the shared database. */
class Connection implements Store<unknown> {
  readonly #store: Store<unknown>;
  readonly #random: Random;
  isDead = false;

  constructor(store: Store<unknown>, random: Random) {
    this.#store = store;
    this.#random = random;
  }

  async write<T>(space: string, run: (db: unknown, records: Records) => Promise<T>): Promise<T> {
    this.#maybeFail();
    const result = await this.#store.write(space, run);
    this.#maybeFail();
    return result;
  }

  read<T>(space: string, run: (db: unknown, records: Records) => Promise<T>): Promise<T> {
    return this.#store.read(space, run);
  }

  spaces(prefix: string): Promise<readonly string[]> {
    return this.#store.spaces(prefix);
  }

  drop(space: string): Promise<void> {
    return this.#store.drop(space);
  }

  isTransient(): boolean {
    return !this.isDead;
  }

  #maybeFail(): void {
    if (this.isDead || this.#random.chance(0.03)) throw new Error('the connection broke');
  }
}

interface Life {
  readonly url: string;
  readonly store: Store<unknown>;
  readonly random: Random;
  readonly handled: HandlerLog;
  /** The handler returns before its work is done. */
  readonly isHasty: boolean;
}

/** Runs an instance until it is killed at random or the history ends. */
async function live({ url, store, random, handled, isHasty }: Life): Promise<void> {
  const ledger = await Ledgerline.connect(url);
  const connection = new Connection(store, random);
  const kill = async (): Promise<void> => {
    connection.isDead = true;
    await ledger.close();
  };
  const handle = async ({ partition, offset }: CommittedTransaction): Promise<void> => {
    if (random.chance(0.01)) await kill();
    if (connection.isDead || random.chance(0.05)) throw new Error('HTTP 503');
    const work = (): void => {
      if (!connection.isDead) handled.add(partition, offset);
    };
    if (isHasty) setImmediate(work);
    else work();
    if (random.chance(0.01)) await kill();
    else if (random.chance(0.1)) await new Promise((resolve) => setImmediate(resolve));
  };
  const options = { name: 'webhooks', store: connection, handle, takeoverMs: TAKEOVER_MS, onState: () => {} };
  const consumer = new LogConsumer(ledger, options, { closing: new AbortController().signal, pause: () => 0 });
  await until(() => connection.isDead || handled.isOver);
  await kill();
  await consumer.ended.catch(() => {});
}

async function run(seed: number, { isHasty }: { readonly isHasty: boolean }): Promise<HandlerLog> {
  const random = new Random(seed);
  const cluster = await FakeCluster.start(1);
  cluster.partitions = PARTITIONS;
  const handled = new HandlerLog({ partitions: PARTITIONS, transactions: TRANSACTIONS });
  const shared = { url: cluster.url, store: memoryStore(), handled, isHasty };
  const instance = async (id: number): Promise<void> => {
    for (let life = 0; !handled.isOver; life++) await live({ ...shared, random: random.fork(`${id}.${life}`) });
  };
  const writer = await Ledgerline.connect(cluster.url);
  try {
    const instances = Array.from({ length: INSTANCES }, (_, id) => instance(id));
    for (let at = 0; at < TRANSACTIONS; at++)
      await Promise.all([1, 2].map((partition) => writer.submit({ type: 'payé', partition, data: String(at) })));
    await Promise.all(instances);
  } finally {
    await writer.close();
    cluster.stop();
  }
  return handled;
}

test('whatever fails, every transaction is handled, and none before an earlier one', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) (await run(seed, { isHasty: false })).check();
});

test('the checker detects transactions lost by a handler that returns before its work is done', async () => {
  const lost = async (): Promise<void> => {
    for (let seed = 1; seed <= SEEDS; seed++) (await run(seed, { isHasty: true })).check();
  };
  await assert.rejects(lost(), /partition/);
});
