// Views: what readers see, which instance applies the log, and how failures are handled.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import {
  type CommittedTransaction,
  type FollowState,
  Ledgerline,
  StoppedError,
  type Store,
  type View,
  type ViewOptions,
} from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import type { WireAccountState } from '#protocol';
import { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, type SdkWorld } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';

type Table = MemoryTable<string>;

const SHOP: WireAccountState = {
  ...{ id: 'shop', asset: 'E', debits: 0n, credits: 3n, heldDebits: 0n, heldCredits: 0n },
  ...{ min: 0n, max: null, status: 'open', metadata: '' },
};

/** A view of the log's puts and deletes that also counts the applied transactions. */
const BALANCES = {
  name: 'balances',
  clear: (db: Table) => {
    for (const [key] of db) db.delete(key);
    db.set('applied', '0');
  },
  apply: ({ deltas }, db) => {
    db.set('applied', String(Number(db.get('applied')) + 1));
    for (const delta of deltas) {
      if (delta.kind === 'put') db.set(textOf(delta.key), textOf(delta.value));
      if (delta.kind === 'delete') db.delete(textOf(delta.key));
    }
  },
} satisfies Partial<ViewOptions<Table>>;

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}

function rowsOf(db: Table): Record<string, string> {
  return Object.fromEntries([...db].sort());
}

async function untilRows(view: View<Table>, wanted: Record<string, string>): Promise<void> {
  while (!isDeepStrictEqual(await view.read(rowsOf), wanted)) await new Promise((resolve) => setTimeout(resolve, 5));
}

describe('a view', () => {
  let world: SdkWorld;
  eachWithCluster((next) => {
    world = next;
  });

  const put = (key: string, value: string, type = 'put') => world.ledger.submit({ type, deltas: [{ put: key, value }] });
  const open = (store: Store<Table>, options: Partial<ViewOptions<Table>> = {}): View<Table> =>
    world.ledger.view({ ...BALANCES, store, ...options });

  test('shows everything that was committed before a read, each transaction once', async () => {
    await put('alice', '1');
    await using view = open(memoryStore<string>());
    assert.deepEqual(await view.read(rowsOf), { alice: '1', applied: '1' });
    for (let value = 2; value <= 20; value++) {
      const { place } = await put('alice', String(value));
      assert.equal(await view.read((db) => db.get('alice'), { after: value % 2 === 0 ? place : 'everything' }), String(value));
    }
    assert.equal(await view.read((db) => db.get('applied'), { after: 'anything' }), '20');
  });

  test('shares one cluster request among concurrent readers, and reports its failure', async () => {
    await using view = open(memoryStore<string>());
    await put('alice', '1');
    await view.read(rowsOf);
    const leader = world.cluster.node('n1');
    let questions = 0;
    leader.committedScript = () => {
      questions++;
      return { kind: 'offset', offset: 1 };
    };
    await Promise.all(Array.from({ length: 100 }, () => view.read(rowsOf)));
    // Tails send this request too.
    assert.ok(questions < 10, `${questions} questions`);
    leader.committedScript = undefined;
    world.cluster.elect('');
    await assert.rejects(view.read(rowsOf, { deadlineMs: 1_200 }), { code: 'NO_QUORUM' });
    assert.deepEqual(await view.read(rowsOf, { after: 'anything' }), { alice: '1', applied: '1' });
  });

  test('of an empty log is empty', async () => {
    await using view = open(memoryStore<string>());
    for (const after of ['everything', 'anything']) assert.deepEqual(await view.read(rowsOf, { after }), { applied: '0' });
  });

  test('resumes from its checkpoint after a restart, and applies only the selected types', async () => {
    const store = memoryStore<string>();
    const options = { types: ['put'] };
    await put('alice', '1');
    const first = open(store, options);
    await first.read(rowsOf);
    await first.close();
    await first.close();
    await assert.rejects(first.read(rowsOf), { code: 'CLOSED' });
    await put('bob', '1', 'other');
    await put('bob', '2');
    await using second = open(store, options);
    assert.deepEqual(await second.read(rowsOf), { alice: '1', bob: '2', applied: '2' });
  });

  test('resumes from an older state of its database, even if nothing new is committed', async () => {
    const store = memoryStore<string>();
    await put('alice', '1');
    await using view = open(store);
    await view.read(rowsOf);
    const backup = await store.read('balances_1', async (db, records) => ({ rows: [...db], progress: await records.get('progress') }));
    await put('alice', '2');
    await put('bob', '1');
    const rows = await view.read(rowsOf);
    // Simulates a database that was restored, or that lost its last commits in a server failure.
    await store.write('balances_1', async (db, records) => {
      for (const [key] of db) db.delete(key);
      for (const [key, value] of backup.rows) db.set(key, value);
      await records.set('progress', backup.progress);
    });
    assert.deepEqual(await view.read(rowsOf), rows);
  });

  test('is rebuilt when an instance with different types applies it', async () => {
    const store = memoryStore<string>();
    const first = open(store, { types: ['put'] });
    await put('alice', '1');
    await put('bob', '1', 'new');
    assert.deepEqual(await first.read(rowsOf), { alice: '1', applied: '1' });
    await first.close();
    await using second = open(store, { types: ['new', 'put'] });
    await untilRows(second, { alice: '1', bob: '1', applied: '2' });
    await second.close();
    // The order of the types does not matter.
    await using third = open(store, { types: ['put', 'new', 'put'] });
    await put('alice', '2');
    assert.equal(await third.read((db) => db.get('alice')), '2');
    assert.deepEqual(await store.spaces('balances_'), ['balances_2']);
  });

  test('is applied by one of several instances, and read in all', async () => {
    const store = memoryStore<string>();
    const states: FollowState['kind'][][] = [[], []];
    const views = states.map((seen) => open(store, { onState: ({ kind }) => seen.push(kind) }));
    for (let value = 1; value <= 10; value++) {
      await put('alice', String(value));
      assert.deepEqual(await Promise.all(views.map((view) => view.read(rowsOf))), [
        { alice: String(value), applied: String(value) },
        { alice: String(value), applied: String(value) },
      ]);
    }
    const worker = states.findIndex((seen) => seen.includes('live'));
    assert.deepEqual(states[1 - worker], ['waiting']);
    // The other one takes over.
    await views[worker]?.close();
    await put('bob', '1');
    assert.equal(await views[1 - worker]?.read((db) => db.get('bob')), '1');
    await views[1 - worker]?.close();
  });

  test('stops at a transaction that cannot be applied, and fails every read', async () => {
    const store = memoryStore<string>();
    const apply: typeof BALANCES.apply = (transaction, db) => {
      BALANCES.apply(transaction, db);
      if (transaction.type === 'bad') throw new Error('no such account');
    };
    const states: FollowState[] = [];
    const views = [open(store, { apply, onState: (state) => states.push(state) }), open(store, { apply })];
    const { place } = await put('alice', '1');
    for (const view of views) await view.read(rowsOf);
    await put('alice', '2');
    await put('alice', '3', 'bad');
    await put('alice', '4');
    for (const view of views) {
      const error = await view.read(rowsOf).catch((cause: unknown) => cause);
      assert.ok(StoppedError.is(error));
      assert.deepEqual([error.partition, error.offset, error.type], [1, 3, 'bad']);
      assert.equal(error.message, 'the view balances stopped at offset 3 of partition 1 (bad): no such account');
      assert.deepEqual(await view.read(rowsOf, { after: place }), { alice: '2', applied: '2' });
    }
    await until(() => states.at(-1)?.kind === 'stopped');
    // The service restarts with a corrected function.
    await using repaired = open(store);
    assert.deepEqual(await repaired.read(rowsOf), { alice: '4', applied: '4' });
    assert.equal(await views[1]?.read((db) => db.get('alice')), '4');
    for (const view of views) await view.close();
  });

  test('dead-letters a transaction that cannot be applied, if configured to', async () => {
    const apply: typeof BALANCES.apply = (transaction, db) => {
      BALANCES.apply(transaction, db);
      if (transaction.type === 'bad') throw new Error('no such account');
    };
    for (const type of ['put', 'bad', 'put', 'bad', 'bad', 'put']) await put(type, 'x', type);
    await using view = open(memoryStore<string>(), { apply, onFailure: 'dead-letter' });
    assert.deepEqual(await view.read(rowsOf), { put: 'x', applied: '3' });
    assert.deepEqual(
      await view.deadLetters(),
      [2, 4, 5].map((offset) => ({ partition: 1, offset, type: 'bad', error: 'no such account' })),
    );
  });

  test('shrinks a batch that exceeds a timeout of the database', async () => {
    await Promise.all(Array.from({ length: 8 }, () => put('alice', '1')));
    const [database, timeout] = [memoryStore<string>(), new Error('canceling statement due to statement timeout')];
    const store: Store<Table> = {
      write: (space, run) =>
        database.write(space, async (db, records) => {
          const before = Number(db.get('applied'));
          const result = await run(db, records);
          if (Number(db.get('applied')) - before > 3) throw timeout;
          return result;
        }),
      read: (space, run) => database.read(space, run),
      spaces: (prefix) => database.spaces(prefix),
      drop: (space) => database.drop(space),
      isTransient: (error) => error === timeout,
    };
    await using view = open(store);
    assert.deepEqual(await view.read(rowsOf), { alice: '1', applied: '8' });
  });

  test('never dead-letters a transaction because of a database failure', async () => {
    const database = memoryStore<string>();
    const refusals: Error[] = [];
    const store: Store<Table> = {
      write: (space, run) => {
        const refusal = space === 'balances_1' ? refusals.pop() : undefined;
        return refusal === undefined ? database.write(space, run) : Promise.reject(refusal);
      },
      read: (space, run) => database.read(space, run),
      spaces: (prefix) => database.spaces(prefix),
      drop: (space) => database.drop(space),
      isTransient: () => false,
    };
    const view = open(store, { onFailure: 'dead-letter' });
    await view.read(rowsOf);
    refusals.push(new Error('permission denied'));
    await put('alice', '1');
    await assert.rejects(view.read(rowsOf), /permission denied/);
    await view.close();
    await using next = open(store, { onFailure: 'dead-letter' });
    assert.deepEqual(await next.read(rowsOf), { alice: '1', applied: '1' });
    assert.deepEqual(await next.deadLetters(), []);
  });

  test('resumes when its database recovers from any failure', async () => {
    const database = memoryStore<string>();
    let refusal: Error | undefined = new Error('no such database');
    const maybe = <T>(call: () => Promise<T>): Promise<T> => (refusal === undefined ? call() : Promise.reject(refusal));
    const store: Store<Table> = {
      write: (space, run) => maybe(() => database.write(space, run)),
      read: (space, run) => maybe(() => database.read(space, run)),
      spaces: (prefix) => maybe(() => database.spaces(prefix)),
      drop: (space) => maybe(() => database.drop(space)),
      isTransient: () => false,
    };
    const states: FollowState['kind'][] = [];
    await using view = open(store, { onState: ({ kind }) => states.push(kind) });
    await put('alice', '1');
    await assert.rejects(view.read(rowsOf), refusal);
    await until(() => states.includes('stopped'));
    refusal = undefined;
    await until(() => states.at(-1) === 'live');
    assert.deepEqual(await view.read(rowsOf), { alice: '1', applied: '1' });
  });

  test('is rebuilt while the current build serves reads', async () => {
    const store = memoryStore<string>();
    let isNew = false;
    const apply: typeof BALANCES.apply = (transaction, db) => {
      BALANCES.apply(transaction, db);
      if (isNew) db.set('by', 'new code');
    };
    await using view = open(store, { apply });
    await using other = open(store, { apply });
    await put('alice', '1');
    await other.read(rowsOf);
    isNew = true;
    const rebuilt = other.rebuild();
    await put('alice', '2');
    assert.equal(await view.read((db) => db.get('alice')), '2');
    await rebuilt;
    for (const each of [view, other])
      assert.deepEqual(await each.read(rowsOf, { after: 'anything' }), { alice: '2', applied: '2', by: 'new code' });
    const spaces: string[] = [];
    await until(() => {
      void store.spaces('balances_').then((found) => spaces.splice(0, spaces.length, ...found));
      return spaces.length === 1;
    });
    assert.deepEqual(spaces, ['balances_2']);
  });

  const applyState: ViewOptions<Table>['applyState'] = (changes, db) => {
    for (const { key, value } of changes) {
      if (value === undefined) db.delete(textOf(key));
      else db.set(textOf(key), textOf(value));
    }
  };
  const compactTo = (offset: number, accounts: readonly WireAccountState[] = []): void => {
    for (const node of world.cluster.nodes.values()) {
      node.firstOffset = offset;
      node.accountScanScript = () => [{ kind: 'part', offset, accounts, holds: [], totals: [], children: [], isLast: true, final: false }];
    }
  };

  test('starts from the state if the log is compacted, and is exact under concurrent writes', async () => {
    for (const key of ['a', 'b', 'c', 'd', 'e', 'f', 'g']) await put(key, '1');
    compactTo(8);
    let changed = false;
    await using view = open(memoryStore<string>(), {
      applyState: async (changes, db) => {
        if (!changed) {
          changed = true;
          await world.ledger.submit({
            type: 't',
            deltas: [{ put: 'a', value: '2' }, { delete: 'b' }, { put: 'a', value: '3' }, { delete: 'g' }],
          });
          await put('0', '1');
        }
        await applyState(changes, db);
      },
    });
    const rows = { 0: '1', a: '3', applied: '0', c: '1', d: '1', e: '1', f: '1' };
    assert.deepEqual(await view.read(rowsOf), rows);
    await put('a', '4');
    assert.deepEqual(await view.read(rowsOf), { ...rows, a: '4', applied: '1' });
  });

  // A statement timeout can cancel the write of a whole page every time.
  test('loads the state in smaller steps if a write of it keeps timing out', async () => {
    for (const key of 'abcd') await put(key, '1');
    compactTo(5);
    const timeout = new Error('canceling statement due to statement timeout');
    let timeouts = 0;
    await using view = open(Object.assign(memoryStore<string>(), { isTransient: (error: unknown) => error === timeout && timeouts < 8 }), {
      onState() {},
      applyState(changes, db) {
        if (changes.length === 1) return applyState(changes, db);
        timeouts++;
        throw timeout;
      },
    });
    assert.deepEqual(await view.read(rowsOf), { a: '1', b: '1', c: '1', d: '1', applied: '0' });
  });

  test('starts again from the state if the log has a hole', async () => {
    for (const value of '1234567') await put('a', value);
    compactTo(1);
    for (const node of world.cluster.nodes.values()) node.hole = { from: 4, to: 6 };
    await using view = open(memoryStore<string>(), { applyState });
    assert.deepEqual(await view.read(rowsOf), { a: '7', applied: '0' });
  });

  test('stops if the log is compacted and it cannot start from the state', async () => {
    for (const key of ['a', 'b', 'c', 'd']) await put(key, '1');
    compactTo(4);
    await using view = open(memoryStore<string>());
    await assert.rejects(view.read(rowsOf), { code: 'COMPACTED', offset: 4 });
  });

  test('starts from the state of a partition with accounts only if it ignores them', async () => {
    for (const key of ['a', 'b', 'c', 'd']) await put(key, '1');
    compactTo(4, [SHOP]);
    const countOf = ({ legs = [] }: CommittedTransaction) => String(legs.length);
    const apply: typeof BALANCES.apply = (transaction, db) => void db.set('count', countOf(transaction));
    for (const options of [{ accounts: ['shop'] }, { types: ['ledgerline.account.transfer'] }, { types: ['sale'], apply }, { apply }]) {
      await using view = open(memoryStore<string>(), { ...options, applyState() {}, onState() {} });
      await assert.rejects(view.read(rowsOf), { code: 'INVALID', message: /compacted legs.*ignoresAccounts/ });
    }
    await using view = open(memoryStore<string>(), { applyState, ignoresAccounts: true });
    assert.deepEqual(await view.read(rowsOf), { a: '1', b: '1', c: '1', d: '1', applied: '0' });
  });

  test('is rebuilt from the state when the log is compacted past its checkpoint', async () => {
    const store = memoryStore<string>();
    const first = open(store, { applyState });
    await put('a', '1');
    await first.read(rowsOf);
    await first.close();
    for (const key of ['b', 'c', 'd', 'e']) await put(key, '1');
    compactTo(5);
    await using second = open(store, { applyState });
    assert.deepEqual(await second.read(rowsOf, { after: 'anything' }), { a: '1', applied: '1' });
    assert.deepEqual(await second.read(rowsOf), { a: '1', b: '1', c: '1', d: '1', e: '1', applied: '0' });
  });

  test('is rebuilt when its tables are missing', async () => {
    const store = memoryStore<string>();
    await using view = open(store);
    await put('alice', '1');
    const rows = await view.read(rowsOf);
    await store.drop('balances_1');
    assert.deepEqual(await view.read(rowsOf), rows);
  });

  // The read fails because the tables are missing, but they exist again when the reader diagnoses the failure.
  test('retries a read if its tables were recreated concurrently', async () => {
    const tables = memoryStore<string>();
    let missing = 0;
    const store: Store<Table> = {
      write: (name, run) => tables.write(name, run),
      read: async (name, run) => {
        if (name === 'balances_1' && missing-- > 0) throw new Error(`there is no space ${name}`);
        return tables.read(name, run);
      },
      spaces: (prefix) => tables.spaces(prefix),
      drop: (name) => tables.drop(name),
      isTransient: () => false,
    };
    await put('alice', '1');
    await using view = open(store);
    await view.read(rowsOf);
    missing = 1;
    assert.deepEqual(await view.read(rowsOf), { alice: '1', applied: '1' });
    missing = Number.POSITIVE_INFINITY;
    await assert.rejects(view.read(rowsOf), { message: 'there is no space balances_1' });
    missing = 0;
  });

  test('reports why it is not progressing when a read times out', async () => {
    const database = memoryStore<string>();
    const full = new Error('the disk is full');
    const store: Store<Table> = {
      write: (space, run) => (space === 'balances_1' ? Promise.reject(full) : database.write(space, run)),
      read: (space, run) => database.read(space, run),
      spaces: (prefix) => database.spaces(prefix),
      drop: (space) => database.drop(space),
      isTransient: (error) => error === full,
    };
    await using view = open(store);
    await assert.rejects(view.read(rowsOf, { deadlineMs: 500 }), { code: 'DEADLINE', cause: full });
  });

  test('fails reads if it cannot be rebuilt after the log is compacted past its checkpoint', async () => {
    const store = memoryStore<string>();
    const first = open(store, { applyState });
    await put('a', '1');
    await first.read(rowsOf);
    await first.close();
    for (const key of ['b', 'c', 'd', 'e']) await put(key, '1');
    compactTo(5);
    const broken = (): void => {
      throw new Error('no such table');
    };
    const states: FollowState['kind'][] = [];
    await using second = open(store, { applyState: broken, onState: ({ kind }) => states.push(kind) });
    await assert.rejects(second.read(rowsOf), { name: 'StoppedError', message: /no such table/ });
    await until(() => states.at(-1) === 'stopped');
    await using repaired = open(store, { applyState });
    assert.deepEqual(await repaired.read(rowsOf), { a: '1', b: '1', c: '1', d: '1', e: '1', applied: '0' });
  });

  /** A restored cluster, which shares a prefix of the original history and then diverges. */
  const withRestored = async (history: number, run: (ledger: Ledgerline) => Promise<void>): Promise<void> => {
    const restored = await FakeCluster.start(1);
    restored.id = 'd'.repeat(64);
    restored.node('n1').history = history;
    try {
      await using ledger = await Ledgerline.connect(restored.url);
      for (const value of ['1', '2', '3']) await ledger.submit({ type: 'put', deltas: [{ put: 'a', value }] });
      await run(ledger);
    } finally {
      restored.stop();
    }
  };

  test('continues in a restored cluster whose history includes its checkpoint', async () => {
    const store = memoryStore<string>();
    const view = open(store);
    const { place = '' } = await put('a', '1');
    for (const value of ['2', '3']) await put('a', value);
    await view.read(rowsOf);
    await view.close();
    await withRestored(0, async (ledger) => {
      await using same = ledger.view({ ...BALANCES, store });
      assert.deepEqual(await same.read(rowsOf), { a: '3', applied: '3' });
      await ledger.submit({ type: 'put', deltas: [{ put: 'a', value: '4' }] });
      assert.deepEqual(await same.read(rowsOf), { a: '4', applied: '4' });
      assert.equal(await same.read((db) => db.get('a'), { after: place }), '4');
    });
  });

  test('never continues on a divergent history, and is rebuilt on request', async () => {
    const store = memoryStore<string>();
    const view = open(store);
    const { place = '' } = await put('b', '1');
    await view.read(rowsOf);
    await view.close();
    await withRestored(7, async (ledger) => {
      await using other = ledger.view({ ...BALANCES, store });
      await assert.rejects(other.read(rowsOf), { code: 'OTHER_HISTORY' });
      assert.deepEqual(await other.read(rowsOf, { after: 'anything' }), { b: '1', applied: '1' });
      await other.rebuild();
      assert.deepEqual(await other.read(rowsOf), { a: '3', applied: '3' });
      await assert.rejects(other.read(rowsOf, { after: place }), { code: 'OTHER_HISTORY' });
    });
  });

  test('rejects invalid use', async () => {
    const store = memoryStore<string>();
    const wrong: readonly Partial<Record<keyof ViewOptions<Table>, unknown>>[] = [
      { name: '' },
      { name: 'Balances' },
      { name: 'a'.repeat(41) },
      { store: {} },
      { apply: undefined },
      { clear: 'x' },
      { applyState: 1 },
      { partitions: [] },
      { types: 'put' },
      { takeoverMs: 99 },
      { onFailure: 'skip' },
      { onState: {} },
    ];
    for (const options of wrong)
      assert.throws(() => open(store, options as Partial<ViewOptions<Table>>), { code: 'INVALID' }, JSON.stringify(options));
    await using view = open(store, { name: 'a'.repeat(40), takeoverMs: 100 });
    await assert.rejects(view.read(rowsOf, { after: 'everithing' }), { code: 'INVALID' });
    await assert.rejects(view.read('select 1' as never), { code: 'INVALID' });
    const { place = '' } = await put('alice', '1');
    await assert.rejects(view.read(rowsOf, { after: place.replace(/^(p1-\w+)-1-/, '$1-2-') }), { code: 'INVALID' });
  });
});
