// Seeded random histories of a concurrent consumer with several instances. They crash, close, stop, lose the lease or
// wrongly believe that they hold it; the store fails before and after commits; handlers throw and hang. Some instances
// run the previous release. LEDGERLINE_CONSUMER_SEEDS and LEDGERLINE_CONSUMER_SEED select more histories.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type CommittedTransaction,
  type ConsumeOptions,
  type HandlerContext,
  Ledgerline,
  type Records,
  type Store,
} from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { LogConsumer } from '#client-sdk/dist/src/derive/consume/consumer.js';
import { offsetOf } from '#client-sdk/dist/src/derive/consume/consumer-records.js';
import { Random } from '../../../../../cmd/shared/random.ts';
import { FakeCluster } from '../../../../support/fake-server.ts';
import { FaultyStore } from '../../../../support/faulty-store.ts';
import { has, needs } from '../../../../support/prerequisites.ts';
import { LAST_RELEASE, releasedVersion } from '../../../../support/released.ts';
import { until } from '../../../../support/until.ts';

const SEEDS = Number(process.env.LEDGERLINE_CONSUMER_SEEDS ?? 4);
const FIRST_SEED = Number(process.env.LEDGERLINE_CONSUMER_SEED ?? 1);
/** Histories mostly wait, so several run at once. */
const AT_ONCE = 2;
const PARTITIONS = [1, 2];
const TRANSACTIONS = 100;
const INSTANCES = 3;
const PREFIX = 'consumer/webhooks';

const previous = has('the release history') ? await releasedVersion(LAST_RELEASE) : undefined;

/** A bug in what the consumer stores. */
type Plant = (records: Records) => Records;

interface Entry {
  readonly partition: number;
  readonly offset: number;
  readonly key: string;
  /** `other` is filtered out. No attempt at `poison` succeeds. */
  readonly type: 'payé' | 'poison' | 'other';
  isHandled: boolean;
  isDeadLetter: boolean;
}

const isSettled = ({ type, isHandled, isDeadLetter }: Entry): boolean => type === 'other' || isHandled || isDeadLetter;

class History {
  readonly violations: string[] = [];
  readonly #random: Random;
  readonly #url: string;
  readonly #plant: Plant | undefined;
  readonly #database = memoryStore();
  readonly #entries: readonly Entry[];
  readonly #checkpoints = new Map<number, number>();

  constructor(seed: number, url: string, plant: Plant | undefined) {
    const random = new Random(seed);
    this.#random = random;
    this.#url = url;
    this.#plant = plant;
    const keys = random.pick([2, 5, 40]);
    const typeOf = (share: number): Entry['type'] => (share < 0.04 ? 'poison' : share < 0.15 ? 'other' : 'payé');
    this.#entries = Array.from({ length: TRANSACTIONS }, (_, at) => at + 1).flatMap((offset) =>
      PARTITIONS.map((partition) => {
        const [key, type] = [`k${random.integer(1, keys)}`, offset === TRANSACTIONS ? 'payé' : typeOf(random.fraction())];
        return { partition, offset, key, type, isHandled: false, isDeadLetter: false } as Entry;
      }),
    );
  }

  get #isOver(): boolean {
    return this.violations.length > 0 || PARTITIONS.every((partition) => this.#checkpoints.get(partition) === TRANSACTIONS);
  }

  async run(): Promise<void> {
    await using writer = await Ledgerline.connect(this.#url);
    const instance = async (id: number): Promise<void> => {
      for (let life = 0; !this.#isOver; life++) await this.#live(this.#random.fork(`${id}.${life}`));
    };
    const instances = Array.from({ length: INSTANCES }, (_, id) => instance(id));
    for (let at = 0; at < this.#entries.length; ) {
      const burst = this.#entries.slice(at, at + this.#random.integer(1, 60));
      await Promise.all(burst.map(({ partition, type, key }) => writer.submit({ partition, type, data: key })));
      at += burst.length;
    }
    await Promise.all(instances);
  }

  /** The shared database, which checks each write just before it commits. */
  #checkedStore(): Store<unknown> {
    const database = this.#database;
    return {
      read: (space, run) => database.read(space, run),
      spaces: (prefix) => database.spaces(prefix),
      drop: (space) => database.drop(space),
      isTransient: () => false,
      write: (space, run) =>
        database.write(space, async (db, records) => {
          const result = await run(db, this.#plant?.(records) ?? records);
          this.#checkRecords(await records.list(PREFIX));
          return result;
        }),
    };
  }

  #checkRecords(records: ReadonlyMap<string, string>): void {
    for (const partition of PARTITIONS) {
      const place = records.get(`${PREFIX}/place/${partition}`) ?? '0';
      const checkpoint = offsetOf(place);
      if (checkpoint < (this.#checkpoints.get(partition) ?? 0)) this.violations.push(`checkpoint ${partition} moved back`);
      this.#checkpoints.set(partition, checkpoint);
      const ahead = JSON.parse(records.get(`${PREFIX}/ahead/${partition}`) ?? '{}');
      const through = ahead.checkpoint === place ? offsetOf(ahead.through) : 0;
      for (const entry of this.#entries.filter((one) => one.partition === partition)) {
        const { offset } = entry;
        entry.isDeadLetter = records.has(`${PREFIX}/aside/${partition}/${offset}`);
        const isSkipped = offset <= checkpoint || (offset <= through && !ahead.except.includes(offset));
        if (isSkipped && !isSettled(entry)) this.violations.push(`the records skip the unhandled ${partition}/${offset}`);
      }
    }
  }

  /** One instance, until it crashes, closes or stops. */
  async #live(random: Random): Promise<void> {
    const release = random.chance(0.15) ? previous : undefined;
    const ledger = await (release?.Ledgerline ?? Ledgerline).connect(this.#url);
    const store = new FaultyStore(this.#checkedStore(), { random, troubles: 0.03, alwaysHasTurn: random.chance(0.2) });
    const concurrency = random.pick([1, 3, 16]);
    const running = new Map<Entry, AbortSignal>();
    let fate: 'crash' | 'close' | 'stop' | undefined;
    const handle = async ({ partition, offset }: CommittedTransaction, { signal }: HandlerContext): Promise<void> => {
      const entry = this.#entries.find((one) => one.partition === partition && one.offset === offset);
      assert.ok(entry !== undefined);
      this.#checkStart(entry, concurrency, running);
      running.set(entry, signal);
      try {
        if (random.chance(0.01)) fate ??= 'close';
        if (random.chance(0.01)) {
          fate = 'crash';
          store.kill();
        }
        if (random.chance(0.005)) await this.#expireLease();
        if (release === undefined && random.chance(0.01)) await new Promise(() => undefined);
        if (random.chance(0.5)) await delay(random.chance(0.05) ? 30 : random.integer(0, 2));
        if (fate === 'crash' || signal.aborted || entry.type === 'poison' || random.chance(0.05)) throw new Error('HTTP 503');
        entry.isHandled = true;
      } finally {
        if (running.get(entry) === signal) running.delete(entry);
      }
    };
    const options: ConsumeOptions = {
      ...{ name: 'webhooks', store, handle, concurrency, types: ['payé', 'poison'], takeoverMs: 1_500, timeoutMs: 60 },
      orderBy: ({ data }) => data,
      attempts: release === undefined ? 3 : 1,
      onFailure: random.chance(0.25) ? 'stop' : 'dead-letter',
    };
    const times = { closing: new AbortController().signal, pause: () => random.integer(0, 10) };
    const consumer = release === undefined ? new LogConsumer(ledger, options, times) : ledger.consume(options);
    consumer.ended.catch(() => {
      fate ??= 'stop';
    });
    await until(() => fate !== undefined || this.#isOver);
    const closing = consumer.close();
    // A crashed instance never finishes closing.
    await Promise.race([closing, delay(100)]);
    store.kill();
    await ledger.close();
    if (fate === 'crash' && random.chance(0.9)) await this.#expireLease();
  }

  #expireLease(): Promise<void> {
    return this.#database.write('ledgerline', (_, records) => records.set(`turn/${PREFIX}`, undefined));
  }

  /** `running`: the calls of this instance. Those that were aborted no longer count. */
  #checkStart(entry: Entry, concurrency: number, running: ReadonlyMap<Entry, AbortSignal>): void {
    const { partition, offset } = entry;
    const earlier = this.#entries.filter((one) => one.partition === partition && one.offset < offset);
    const overtaken = earlier.find((one) => one.key === entry.key && !isSettled(one));
    if (overtaken !== undefined) this.violations.push(`${partition}/${offset} overtook offset ${overtaken.offset} of its key`);
    const others = [...running].filter(([one, { aborted }]) => one.partition === partition && !aborted);
    if (others.some(([{ key }]) => key === entry.key)) this.violations.push(`two calls at once for the key of ${partition}/${offset}`);
    if (others.length >= concurrency) this.violations.push(`more than ${concurrency} calls at once`);
  }
}

async function violationsOf(seed: number, plant?: Plant): Promise<readonly string[]> {
  const cluster = await FakeCluster.start(1);
  cluster.partitions = PARTITIONS.length;
  const history = new History(seed, cluster.url, plant);
  try {
    await history.run();
  } finally {
    cluster.stop();
  }
  return history.violations;
}

test('whatever fails, keys stay in order and the records never skip an unhandled transaction', {
  skip: needs('the release history'),
}, async () => {
  let next = FIRST_SEED;
  const runNext = async (): Promise<void> => {
    while (next < FIRST_SEED + SEEDS) {
      const seed = next++;
      assert.deepEqual(await violationsOf(seed), [], `seed ${seed}`);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, runNext));
});

const PLANTS: Readonly<Record<string, (key: string, value: string | undefined) => string | undefined>> = {
  'forgets the unhandled offsets after the checkpoint': (key, value) =>
    key.includes('/ahead/') ? value?.replace(/"except":\[.*\]/, '"except":[]') : value,
  'advances the checkpoint without the dead letter': (key, value) => (key.includes('/aside/') ? undefined : value),
};

for (const [bug, change] of Object.entries(PLANTS)) {
  test(`the checker finds a consumer that ${bug}`, async () => {
    const plant: Plant = (records) => ({ ...records, set: (key, value) => records.set(key, change(key, value)) });
    let violations: readonly string[] = [];
    for (let seed = 1; seed <= 5 && violations.length === 0; seed++) violations = await violationsOf(seed, plant);
    assert.match(violations.join(), /skip the unhandled/);
  });
}
