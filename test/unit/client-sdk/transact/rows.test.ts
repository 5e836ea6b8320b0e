// Decisions on the rows of a view: their reads must still be current at commit, despite concurrent writes.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type CommittedTransaction, Ledgerline, type View } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { Random } from '../../../../cmd/shared/random.ts';
import { FakeCluster } from '../../../support/fake-server.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { eachWithCluster, type SdkWorld } from '../../../support/sdk-world.ts';

type Table = MemoryTable<number>;

const SEEDS = 4;
const CLIENTS = 3;
const DECISIONS = 12;
const ACCOUNTS = ['a', 'b', 'c', 'd'];

interface Entry {
  readonly add?: Readonly<Record<string, number>>;
  /** The values that a transaction function read. */
  readonly reads?: Readonly<Record<string, number>>;
}

function entryOf({ deltas }: CommittedTransaction): Entry {
  const [first] = deltas;
  return first?.kind === 'record' ? (JSON.parse(Buffer.from(first.data).toString()) as Entry) : {};
}

/** The log has only journal entries. The balances exist only in the view. */
function balancesOf(ledger: Ledgerline): View<Table> {
  return ledger.view<Table>({
    name: 'balances',
    store: memoryStore<number>(),
    clear: (db) => {
      for (const [key] of db) db.delete(key);
    },
    apply: (transaction, db) => {
      for (const [account, amount] of Object.entries(entryOf(transaction).add ?? {})) db.set(account, (db.get(account) ?? 0) + amount);
    },
  });
}

describe('a decision on a view', () => {
  let world: SdkWorld;
  eachWithCluster(
    (next) => {
      world = next;
    },
    { partitions: 2 },
  );

  const enter = (ledger: Ledgerline, account: string, amount: number) =>
    ledger.transact({ type: 'entry', view: view(ledger) }, (decision) => {
      decision.lock(account).log(JSON.stringify({ add: { [account]: amount } }));
    });
  const views = new WeakMap<Ledgerline, View<Table>>();
  const view = (ledger: Ledgerline): View<Table> => {
    const found = views.get(ledger) ?? balancesOf(ledger);
    views.set(ledger, found);
    return found;
  };

  test('runs again when a concurrent writer has changed what it read', async () => {
    const { ledger } = world;
    await enter(ledger, 'alice', 100);
    const attempts: number[] = [];
    const pay = () =>
      ledger.transact({ type: 'entry', view: view(ledger) }, async (decision, db) => {
        const balance = db.get('alice') ?? 0;
        attempts.push(balance);
        if (attempts.length === 1) await enter(ledger, 'alice', -60);
        if (balance < 60) return 'declined';
        decision.lock('alice').log(JSON.stringify({ add: { alice: -60 } }));
        return 'paid';
      });
    assert.deepEqual(await pay(), { value: 'declined', receipt: undefined });
    assert.deepEqual(attempts, [100, 40]);
    assert.equal(await view(ledger).read((db) => db.get('alice')), 40);
  });

  test('answers a request once, even with a refusal', async () => {
    const { ledger } = world;
    const ask = () =>
      ledger.transact({ type: 'entry', key: 'k', view: view(ledger) }, (decision, db) => {
        if ((db.get('alice') ?? 0) < 60) return 'declined';
        decision.lock('alice').log(JSON.stringify({ add: { alice: -60 } }));
        return 'paid';
      });
    assert.equal((await ask()).value, 'declined');
    await enter(ledger, 'alice', 100);
    const { value, receipt } = await ask();
    assert.deepEqual([value, receipt?.duplicate, receipt?.offset], ['declined', true, 1]);
  });

  test('is rejected if it declares no locks, or reads anything else', async () => {
    const { ledger } = world;
    const options = { type: 'entry', view: view(ledger) };
    await assert.rejects(
      ledger.transact(options, (decision) => void decision.log('x')),
      { code: 'INVALID', message: /decision\.lock/ },
    );
    await assert.rejects(
      ledger.transact(options, (decision) => void decision.put('x', 'y')),
      { code: 'INVALID' },
    );
    await assert.rejects(
      ledger.transact(options, (decision) => Reflect.get(decision, 'text')('alice')),
      { code: 'INVALID', message: /rows/ },
    );
    await assert.rejects(
      ledger.transact({ type: 'entry', view: {} as View<Table> }, () => 1),
      { code: 'INVALID' },
    );
    await using first = ledger.view<Table>({
      name: 'first',
      partitions: [1],
      store: memoryStore<number>(),
      clear: () => {},
      apply: () => {},
    });
    await assert.rejects(
      ledger.transact({ type: 'entry', partition: 2, view: first }, () => 1),
      { code: 'INVALID' },
    );
    assert.equal(await ledger.committedOffset(), 0);
  });

  test('does not use rows that lack a transaction, whichever instance dead-lettered it', async () => {
    const { ledger } = world;
    await ledger.submit({ type: 'entry', deltas: [{ record: '{"add":{"alice":-60}}' }] });
    const store = memoryStore<number>();
    const options = { name: 'shared', store, clear: () => {}, apply: () => assert.fail('no such account') };
    const first = ledger.view<Table>({ ...options, onFailure: 'dead-letter' });
    await first.read(() => undefined);
    await first.close();
    await using second = ledger.view<Table>({ ...options, apply: () => {} });
    await assert.rejects(
      ledger.transact({ type: 'entry', view: second }, () => 'paid'),
      { code: 'INVALID', message: /has dead letters/ },
    );
    await second.rebuild();
    assert.equal((await ledger.transact({ type: 'entry', view: second }, () => 'paid')).value, 'paid');
  });

  test('fails with the error that it throws, and writes nothing', async () => {
    const { ledger } = world;
    await assert.rejects(
      ledger.transact({ type: 'entry', view: view(ledger) }, (decision) => {
        decision.lock('alice').log('x');
        throw new Error('no such account');
      }),
      /no such account/,
    );
    assert.equal(await ledger.committedOffset(), 0);
  });
});

/** Replays the log, and checks that every transaction function read the state at its offset. */
async function checkSerial(ledger: Ledgerline): Promise<number> {
  const sums: Record<string, number> = {};
  let decisions = 0;
  for await (const transaction of ledger.tail({ to: await ledger.committedOffset() })) {
    const { add = {}, reads = {} } = entryOf(transaction);
    decisions++;
    for (const [account, sum] of Object.entries(reads))
      assert.equal(sum, sums[account] ?? 0, `offset ${transaction.offset} read ${account} as ${sum}`);
    for (const [account, amount] of Object.entries(add)) sums[account] = (sums[account] ?? 0) + amount;
  }
  return decisions;
}

/** With `isCareful`, the function locks everything that it read, not only what it changes. */
async function decideAtRandom(ledger: Ledgerline, balances: View<Table>, random: Random, isCareful: boolean): Promise<void> {
  const accounts = random.shuffle(ACCOUNTS).slice(0, random.integer(1, 3));
  await ledger.transact({ type: 'entry', view: balances, deadlineMs: 60_000 }, async (decision, db) => {
    const reads = Object.fromEntries(accounts.map((account) => [account, db.get(account) ?? 0]));
    const [target = 'a'] = accounts;
    await new Promise((resolve) => setImmediate(resolve));
    for (const account of isCareful ? accounts : [target]) decision.lock(account);
    decision.log(JSON.stringify({ add: { [target]: 1 }, reads }));
  });
}

async function runSeed(seed: number, isCareful: boolean): Promise<number> {
  const random = new Random(seed);
  const cluster = await FakeCluster.start(1);
  const ledgers = await Promise.all(Array.from({ length: CLIENTS }, () => Ledgerline.connect(cluster.url)));
  try {
    const work = async (ledger: Ledgerline): Promise<void> => {
      const balances = balancesOf(ledger);
      for (let at = 0; at < DECISIONS; at++) await decideAtRandom(ledger, balances, random, isCareful);
    };
    await Promise.all(ledgers.map(work));
    const [ledger] = ledgers;
    return ledger === undefined ? 0 : await checkSerial(ledger);
  } finally {
    for (const ledger of ledgers) await ledger.close();
    cluster.stop();
  }
}

test('decisions on rows are serializable', async () => {
  for (let seed = 1; seed <= runsOf(SEEDS); seed++) assert.equal(await runSeed(seed, true), CLIENTS * DECISIONS);
});

test('the checker detects decisions that do not lock what they read', async () => {
  await assert.rejects(async () => {
    for (let seed = 1; seed <= SEEDS; seed++) await runSeed(seed, false);
  }, /read [a-d] as/);
});
