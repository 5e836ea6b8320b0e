// A filtered tail delivers exactly the matching transactions, including if a proxy drops the filter, across
// failovers, and during compaction.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  type CommittedTransaction,
  Ledgerline,
  type TailFilter,
  type TailOptions,
  type TailPage,
  type TailState,
} from '@ledgerline/client';
import { encodeTransaction, type WireLock } from '@ledgerline/client/internal';
import { Random } from '../../../../cmd/shared/random.ts';
import { FakeCluster } from '../../../support/fake-server.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';

interface Written {
  readonly type: string;
  readonly header: number;
  readonly locks: readonly WireLock[];
}

function lock(name: string, mode: WireLock['mode'] = 'write'): WireLock {
  return { mode, name: Buffer.from(name) };
}

function encoded(number: number, fields: Partial<Written>): Uint8Array {
  const key = { kind: 'named', bytes: Buffer.from(`key-${number}`) } as const;
  const seen = number - 1;
  return encodeTransaction({ type: 'other', header: 0, locks: [], key, seen, data: Buffer.from(`${number}`), ...fields });
}

function offsetsOf(transactions: readonly CommittedTransaction[]): number[] {
  return transactions.map(({ offset }) => offset);
}

async function allOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

describe('a tail with a filter', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster((world) => {
    ({ cluster, ledger } = world);
  });

  function write(...all: Partial<Written>[]): void {
    for (const fields of all) cluster.log.append(encoded(cluster.log.transactions.length + 1, fields));
  }

  async function offsets(options: TailOptions): Promise<number[]> {
    return offsetsOf(await allOf(ledger.tail({ to: cluster.log.transactions.length, ...options })));
  }

  test('asks for `data: false` on every stream, and discards the content if the nodes send it anyway', async () => {
    write({ type: 'a' }, {}, {}, { type: 'a' }, {}, {}, { type: 'a' });
    const nodes = [...cluster.nodes.values()];
    for (const node of nodes) Object.assign(node, { ignoresFilters: true, tailBatches: 1, tailCut: 2 });
    const headers = await allOf(ledger.tail({ types: ['a'], data: false, to: 7 }));
    assert.ok(nodes.reduce((sum, { tails }) => sum + tails, 0) > 1);
    for (const node of nodes) assert.equal(node.tailsWithoutData, node.tails);
    const whole = await allOf(ledger.tail({ types: ['a'], to: 7 }));
    assert.deepEqual(offsetsOf(whole), [1, 4, 7]);
    assert.deepEqual(
      headers,
      whole.map(({ data: _data, deltas: _deltas, ...header }) => header),
    );
  });

  test('delivers transactions that meet all conditions, whether or not the nodes receive the filter', async () => {
    write({ type: 'a', header: 7 }, { type: 'b', header: 7 }, {}, {}, { type: 'a', locks: [lock('x/1')] });
    write({ locks: [lock('x/1', 'read'), lock('y')] }, { locks: [lock('y', 'read'), lock('x/2', 'append')] }, { header: 2 ** 32 - 1 });
    const cases: [TailFilter, number[]][] = [
      [{ types: ['a'] }, [1, 5]],
      [{ types: ['b', 'a'] }, [1, 2, 5]],
      [{ types: ['none'] }, []],
      [{ headers: [7, 2 ** 32 - 1] }, [1, 2, 8]],
      [{ headers: [0], types: ['a'] }, [5]],
      [{ lockPrefixes: ['x/'] }, [5, 7]],
      [{ lockPrefixes: [Buffer.from('y'), 'x/2'] }, [6, 7]],
      [{ types: ['other'], lockPrefixes: ['x'], headers: [0] }, [7]],
    ];
    for (const ignoresFilters of [false, true]) {
      for (const node of cluster.nodes.values()) node.ignoresFilters = ignoresFilters;
      for (const [filter, expected] of cases) assert.deepEqual(await offsets(filter), expected, JSON.stringify(filter));
    }
    assert.deepEqual((await allOf(ledger.tail({ types: ['a'], to: 8 }).batches())).map(offsetsOf), [[1], [5]]);
  });

  test('is rejected if a list is empty, too long or of the wrong type', async () => {
    const wrong: TailFilter[] = [
      { types: [] },
      { headers: [-1] },
      { lockPrefixes: [''] },
      { headers: Array.from({ length: 257 }, () => 1) },
    ];
    for (const filter of wrong) assert.throws(() => ledger.tail(filter), { code: 'INVALID' }, JSON.stringify(filter));
  });

  test('yields empty pages whose cursors are valid for resuming', async () => {
    write({ type: 'a' }, ...Array.from({ length: 20 }, () => ({})));
    const pages = await allOf(ledger.tail({ types: ['a'], to: 20 }).pages());
    const last = pages.at(-1);
    assert.deepEqual([pages.flatMap(({ transactions }) => offsetsOf(transactions)), last?.offset], [[1], 20]);
    assert.equal(last?.place, (await ledger.get(20))?.place);
    write({ type: 'a' });
    assert.deepEqual(await offsets({ types: ['a'], after: last?.place }), [22]);
    for (const node of cluster.nodes.values()) node.history = 1;
    assert.equal((await failureOf(offsets({ types: ['a'], after: last?.place }))).code, 'OTHER_HISTORY');
  });

  test('is live once the node has scanned the whole log, and its pages report that', async () => {
    write({}, {}, {}, {});
    const states: TailState[] = [];
    const pages: TailPage[] = [];
    for await (const page of ledger.tail({ types: ['a'], onState: (state) => states.push(state) }).pages()) {
      pages.push(page);
      if (page.offset === 4) until(() => states.at(-1)?.kind === 'live').then(() => write({}, {}, { type: 'a' }, {}));
      if (page.offset === 8) break;
    }
    assert.deepEqual(
      states.filter(({ kind }) => kind === 'live'),
      [{ kind: 'live', offset: 4 }],
    );
    assert.deepEqual(
      pages.flatMap(({ transactions }) => offsetsOf(transactions)),
      [7],
    );
  });

  test('detects a lost message', async () => {
    write(...Array.from({ length: 30 }, () => ({ type: 'a' })));
    for (const node of cluster.nodes.values()) node.tailLost = 4;
    const seen: number[] = [];
    const error = await failureOf(
      (async () => {
        for await (const { offset } of ledger.tail({ types: ['a'], to: 30 })) seen.push(offset);
      })(),
    );
    assert.deepEqual([error.code, error.offset, seen.length], ['PROTOCOL', 13, 12]);
  });
});

/** A consumer that reads the whole log in parts, stopping and resuming from its checkpoint. */
class Search {
  readonly #random: Random;
  readonly #cluster: FakeCluster;
  readonly #ledger: Ledgerline;
  readonly #wanted: number[] = [];
  readonly #read: number[] = [];
  readonly #length: number;
  /** The consumer's checkpoint. */
  #handled: { readonly offset: number; readonly place?: string | undefined } = { offset: 0 };

  constructor(random: Random, cluster: FakeCluster, ledger: Ledgerline) {
    this.#random = random;
    this.#cluster = cluster;
    this.#ledger = ledger;
    this.#length = random.integer(20, 120);
  }

  async run(): Promise<void> {
    this.#write(this.#random.integer(0, this.#length));
    while (this.#handled.offset < this.#length) {
      this.#disturb();
      await (this.#random.chance(0.7) ? this.#readPages() : this.#readRange());
    }
    assert.deepEqual(this.#read, this.#wanted);
  }

  /** Writes `count` transactions, and at least one if the consumer has caught up. */
  #write(count: number): void {
    const { log } = this.#cluster;
    const { length } = log.transactions;
    for (let left = Math.min(Math.max(count, this.#handled.offset === length ? 1 : 0), this.#length - length); left > 0; left--) {
      const offset = log.transactions.length + 1;
      const isWanted = this.#random.chance(0.15);
      if (isWanted) this.#wanted.push(offset);
      log.append(encoded(offset, isWanted ? { type: 'désiré', header: 1 } : { type: this.#random.pick(['désiré', 'other']) }));
    }
  }

  /** Node 2 keeps the whole log. The others may compact slightly past the checkpoint. */
  #disturb(): void {
    const random = this.#random;
    for (const node of this.#cluster.nodes.values()) {
      node.ignoresFilters = random.chance(0.3);
      node.tailBatches = random.integer(1, 4);
      node.tailCut = random.chance(0.5) ? random.integer(2, 6) : undefined;
      if (random.chance(0.3)) {
        node.appliedMax = random.integer(0, this.#cluster.log.transactions.length);
        setTimeout(
          () => {
            node.appliedMax = undefined;
          },
          random.integer(0, 50),
        );
      }
      const compacted = Math.min(this.#handled.offset + random.integer(-6, 6), this.#cluster.log.transactions.length);
      if (node.id !== 'n2' && random.chance(0.3)) node.firstOffset = Math.max(node.firstOffset, compacted);
    }
  }

  get #after(): TailOptions {
    const { offset, place } = this.#handled;
    const filter = { types: ['désiré'], headers: [1] };
    return place !== undefined && this.#random.chance(0.8) ? { ...filter, after: place } : { ...filter, from: offset + 1 };
  }

  async #readPages(): Promise<void> {
    let left = this.#random.integer(1, 6);
    const to = this.#random.chance(0.5) ? undefined : this.#handled.offset + this.#random.integer(1, 20);
    for await (const page of this.#ledger.tail({ ...this.#after, to }).pages()) {
      assert.ok(page.offset > this.#handled.offset, 'a page goes on from the last one');
      this.#read.push(...offsetsOf(page.transactions));
      this.#handled = page;
      this.#write(this.#random.integer(0, 9));
      if (this.#random.chance(0.3)) this.#disturb();
      if (--left === 0 || page.offset === this.#length) return;
    }
  }

  async #readRange(): Promise<void> {
    const to = Math.min(this.#cluster.log.transactions.length, this.#handled.offset + this.#random.integer(0, 30));
    for await (const { offset } of this.#ledger.tail({ ...this.#after, to })) this.#read.push(offset);
    this.#handled = { offset: Math.max(to, this.#handled.offset) };
    this.#write(this.#random.integer(0, 9));
  }
}

test('a filtered tail skips and repeats nothing across mixed filter support, disconnects, compaction and lag', async (t) => {
  // A tail without a cursor fails with COMPACTED if the only node that has its offset does not respond in time.
  useSteadyTime(t);
  const seeds = Array.from({ length: runsOf(12) }, (_, seed) => seed);
  await Promise.all(
    seeds.map(async (seed) => {
      const cluster = await FakeCluster.start();
      const ledger = await Ledgerline.connect(cluster.url);
      try {
        await new Search(new Random(seed), cluster, ledger).run();
      } catch (cause) {
        throw new Error(`seed ${seed}`, { cause });
      } finally {
        await ledger.close();
        cluster.stop();
      }
    }),
  );
});
