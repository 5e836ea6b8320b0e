// Random histories of one view with several instances. They are killed at any point, lose connections or responses, or
// wrongly assume that they hold the lease, while the log grows and is compacted. Every read must equal a replay of the
// log up to at least the requested offset. `make view-test` runs more histories.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline, LedgerlineError, type Records, type Store, type View, type ViewOptions } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { Random } from '../../../../cmd/shared/random.ts';
import { FakeCluster } from '../../../support/fake-server.ts';
import { ConnectionLost, FaultyStore } from '../../../support/faulty-store.ts';

const SEEDS = Number(process.env.LEDGERLINE_VIEW_SEEDS ?? 5);
const FIRST_SEED = Number(process.env.LEDGERLINE_VIEW_SEED ?? 1);
/** Histories mostly wait, so several run concurrently. */
const AT_ONCE = 6;
const TRANSACTIONS = 40;
/** Long enough for the slowest machine. */
const PATIENT = { deadlineMs: 60_000 };
const INSTANCES = 3;
/** Together with the transaction counter, this is the fake cluster's maximum number of locks. */
const ACCOUNTS = ['a', 'b', 'c', 'd', 'e', 'é', '口'];
/** The partitions share the tables. */
const PARTITIONS = [1, 2];

type Table = MemoryTable<number>;
type Rows = Readonly<Record<string, number>>;

/** The key in which each transaction stores its sequence number, which equals its offset. */
function numberOf(partition: number): string {
  return `${partition}/number`;
}

/** A transaction records the amounts that it adds, and puts the resulting sums. */
interface Added {
  readonly [account: string]: number;
}

/** The history of one partition, which has its own accounts. */
class History {
  readonly partition: number;
  readonly #sums: Rows[] = [{}];

  constructor(partition: number) {
    this.partition = partition;
  }

  /** Appends the next transaction. */
  add(added: Added): { readonly record: string; readonly puts: Rows } {
    const before = this.#sums.at(-1) ?? {};
    const puts: Record<string, number> = { [numberOf(this.partition)]: this.#sums.length };
    for (const [account, amount] of Object.entries(added)) puts[account] = (before[account] ?? 0) + amount;
    this.#sums.push({ ...before, ...puts });
    return { record: JSON.stringify(added), puts };
  }

  get length(): number {
    return this.#sums.length - 1;
  }

  /** Checks the view's rows against the history at the offset that they record. */
  check(rows: Rows, wanted: number): void {
    const offset = rows[numberOf(this.partition)] ?? 0;
    const own = Object.entries(rows).filter(([account]) => account.startsWith(`${this.partition}/`));
    assert.deepEqual(Object.fromEntries(own), this.#sums[offset], `after offset ${offset}`);
    assert.ok(offset >= wanted, `a reader who asked for offset ${wanted} saw ${offset}`);
  }
}

/** `apply` adds amounts, so a duplicate application is visible. The state has the sums. */
function sumsIn(store: Store<Table>, random: Random): ViewOptions<Table> {
  return {
    name: 'sums',
    store,
    takeoverMs: 500,
    clear: (db) => {
      for (const [key] of db) db.delete(key);
    },
    apply: ({ deltas, offset, partition }, db) => {
      for (const delta of deltas) {
        if (delta.kind !== 'record') continue;
        const added = JSON.parse(Buffer.from(delta.data).toString()) as Added;
        for (const [account, amount] of Object.entries(added)) db.set(account, (db.get(account) ?? 0) + amount);
      }
      if (random.chance(0.02)) throw new ConnectionLost('lost in the middle');
      db.set(numberOf(partition), offset);
    },
    ignoresAccounts: true,
    applyState: (changes, db) => {
      for (const { key, value } of changes) db.set(Buffer.from(key).toString(), Number(Buffer.from(value ?? '').toString()));
    },
  };
}

interface Instance {
  readonly ledger: Ledgerline;
  readonly store: FaultyStore<Table>;
  readonly view: View<Table>;
}

class World {
  readonly random: Random;
  readonly #histories = PARTITIONS.map((partition) => new History(partition));
  readonly #cluster: FakeCluster;
  readonly #database = memoryStore<number>();
  readonly #plant: ((records: Records) => Records) | undefined;
  readonly #instances: Instance[] = [];

  constructor(seed: number, cluster: FakeCluster, plant?: (records: Records) => Records) {
    this.random = new Random(seed);
    this.#cluster = cluster;
    this.#plant = plant;
  }

  get #length(): number {
    return this.#histories.reduce((sum, { length }) => sum + length, 0);
  }

  async run(): Promise<void> {
    const writer = await Ledgerline.connect(this.#cluster.url);
    try {
      for (let count = 0; count < INSTANCES; count++) this.#instances.push(await this.#start());
      const reads: Promise<void>[] = [];
      while (this.#length < TRANSACTIONS) {
        await this.#submit(writer);
        if (this.random.chance(0.5)) {
          const read = this.#read();
          // It is awaited at the end.
          read.catch(() => undefined);
          reads.push(read);
        }
        if (this.random.chance(0.08)) await this.#replace();
        if (this.random.chance(0.05)) this.random.pick(this.#instances).view.rebuild().catch(closed);
        if (this.random.chance(0.05)) this.#compact();
        if (this.random.chance(0.3)) await new Promise((resolve) => setTimeout(resolve, this.random.integer(0, 10)));
      }
      await Promise.all(reads);
      await Promise.all(this.#instances.map(({ view }) => view.read(rowsOf, PATIENT).then((rows) => this.#check(rows, this.#lengths()))));
    } finally {
      await writer.close();
      for (const instance of this.#instances) await kill(instance);
    }
  }

  async #start(): Promise<Instance> {
    const random = this.random.fork(`instance ${this.random.next()}`);
    const ledger = await Ledgerline.connect(this.#cluster.url);
    const store = new FaultyStore(this.#database, { random, troubles: 0.03, alwaysHasTurn: random.chance(0.5) });
    store.plant = this.#plant;
    return { ledger, store, view: ledger.view(sumsIn(store, random)) };
  }

  #lengths(): readonly number[] {
    return this.#histories.map(({ length }) => length);
  }

  #check(rows: Rows, wanted: readonly number[]): void {
    for (const [at, history] of this.#histories.entries()) history.check(rows, wanted[at] ?? 0);
  }

  async #submit(ledger: Ledgerline): Promise<void> {
    const history = this.random.pick(this.#histories);
    const { partition } = history;
    const accounts = ACCOUNTS.filter(() => this.random.chance(0.3)).map((account) => `${partition}/${account}`);
    const { record, puts } = history.add(Object.fromEntries(accounts.map((account) => [account, this.random.integer(1, 99)])));
    const deltas = Object.entries(puts).map(([put, value]) => ({ put, value: String(value) }));
    await ledger.submit({ type: 'ädd', partition, deltas: [...deltas, { record }] });
  }

  async #read(): Promise<void> {
    const wanted = this.#lengths();
    const rows = await this.random.pick(this.#instances).view.read(rowsOf, PATIENT).catch(closed);
    if (rows !== undefined) this.#check(rows, wanted);
  }

  /** Kills one instance and starts another. */
  async #replace(): Promise<void> {
    const [instance] = this.#instances.splice(this.random.integer(0, INSTANCES - 1), 1);
    if (instance !== undefined) await kill(instance);
    this.#instances.push(await this.#start());
  }

  #compact(): void {
    for (const node of this.#cluster.nodes.values())
      node.firstOffset = this.random.integer(node.firstOffset, Math.max(node.firstOffset, Math.min(...this.#lengths())));
  }
}

async function kill({ ledger, store }: Instance): Promise<void> {
  store.kill();
  await ledger.close();
}

function rowsOf(db: Table): Rows {
  return Object.fromEntries(db);
}

/** The instance was killed. */
function closed(error: unknown): undefined {
  if (!LedgerlineError.is(error) || error.code !== 'CLOSED') throw error;
}

async function runSeed(seed: number, plant?: (records: Records) => Records): Promise<void> {
  const cluster = await FakeCluster.start(1);
  cluster.partitions = PARTITIONS.length;
  try {
    await new World(seed, cluster, plant).run();
  } finally {
    cluster.stop();
  }
}

test('a view equals a replay of the log, whatever happens to its instances', async () => {
  let next = FIRST_SEED;
  const runNext = async (): Promise<void> => {
    while (next < FIRST_SEED + SEEDS) {
      const seed = next++;
      await runSeed(seed).catch((cause: unknown) => {
        throw new Error(`seed ${seed}: ${(cause as Error).message}`, { cause });
      });
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, runNext));
});

test('the checker detects a store that commits the tables without the checkpoint', async () => {
  let writes = 0;
  const forgetful = (records: Records): Records => ({
    ...records,
    set: async (key, value) => {
      if (key !== 'progress' || ++writes % 4 !== 0) await records.set(key, value);
    },
  });
  // A later rebuild hides the bug, so some histories pass.
  await assert.rejects(async () => {
    for (let seed = 1; seed <= SEEDS; seed++) await runSeed(seed, forgetful);
  }, /after offset/);
});
