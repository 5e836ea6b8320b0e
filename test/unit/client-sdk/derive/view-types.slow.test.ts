// Instances of one view with different `types`, as during a rolling deploy. The older instance runs this release or
// the previous one, whose records do not name the types of the serving build.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Ledgerline, type Store, type View, type ViewOptions } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { assertTimesOut } from '../../../support/deadline-error.ts';
import { needs } from '../../../support/prerequisites.ts';
import { LAST_RELEASE, releasedVersion } from '../../../support/released.ts';
import { eachWithCluster, type SdkWorld } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';
import { collectWarnings } from '../../../support/warnings.ts';

type Table = MemoryTable<string>;

const OLD = ['v1'];
const NEW = ['v1', 'v2'];
const LACKS_V2 = { code: 'DEADLINE', message: /without the type v2/ };

/** The types of the applied transactions, in order. */
const applied = (db: Table): string => [...db].map(([, type]) => type).join();

function open(ledger: Ledgerline, store: Store<Table>, types: readonly string[] | undefined, more: Partial<ViewOptions<Table>> = {}) {
  const apply: ViewOptions<Table>['apply'] = ({ offset, type }, db) => void db.set(String(offset), type);
  const options: ViewOptions<Table> = { name: 'types', store, types, clear: () => {}, apply, ...more };
  return ledger.view(options);
}

/** The same store, in which writes to `space` wait until `resume` is called. */
function pausing(store: Store<Table>, space: string) {
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  const paused = { count: 0 };
  const write: Store<Table>['write'] = async (name, run) => {
    if (name === space) {
      paused.count++;
      await resumed;
    }
    return store.write(name, run);
  };
  return { store: { ...delegate(store), write }, resume, paused };
}

function delegate(store: Store<Table>): Store<Table> {
  return {
    write: (name, run) => store.write(name, run),
    read: (name, run) => store.read(name, run),
    spaces: (prefix) => store.spaces(prefix),
    drop: (name) => store.drop(name),
    isTransient: (error) => store.isTransient(error),
  };
}

for (const [release, skip, clientOf] of [
  ['this release', false, async () => Ledgerline],
  ['the previous release', needs('the release history'), async () => (await releasedVersion(LAST_RELEASE)).Ledgerline],
] as const) {
  describe(`a view next to an instance of ${release}`, { skip }, () => {
    let world: SdkWorld;
    eachWithCluster(
      (next) => {
        world = next;
      },
      { nodes: 1 },
    );

    const submit = (type: string) => world.ledger.submit({ type, data: 'x' });
    const connect = async (): Promise<Ledgerline> => (await clientOf()).connect(world.cluster.url);
    /** An instance that holds the lease, and has applied the log. */
    const holding = async (ledger: Ledgerline, store: Store<Table>, types: readonly string[] | undefined): Promise<View<Table>> => {
      const view = open(ledger, store, types);
      await view.read(applied);
      return view;
    };

    for (const types of [NEW, ['v2'], undefined]) {
      test(`with the types ${types ?? 'all'} answers until a skipped type occurs, and then only from a new build`, async () => {
        const store = memoryStore<string>();
        await using older = await connect();
        await submit('v1');
        const old = await holding(older, store, OLD);
        await using view = open(world.ledger, store, types, { takeoverMs: 1_000 });
        await submit('v1');
        assert.equal(await view.read(applied), 'v1,v1');
        const { place } = await submit('v2');
        await old.read(applied);
        const decide = () => assert.fail('decided on incomplete rows');
        await Promise.all([
          assertTimesOut((short) => view.read(applied, short), LACKS_V2),
          assertTimesOut((short) => view.read(applied, { ...short, after: place }), LACKS_V2),
          assertTimesOut((short) => world.ledger.transact({ type: 'v2', view, ...short }, decide), { code: 'DEADLINE' }),
        ]);
        assert.equal(await view.read(applied, { after: 'anything' }), 'v1,v1');
        assert.equal((await view.status()).lacksTypes, true);
        const waiting = view.read(applied);
        await old.close();
        assert.equal(await waiting, types?.length === 1 ? 'v2' : 'v1,v1,v2');
        assert.equal((await view.status()).lacksTypes, false);
      });
    }

    test('refuses a rebuild that the other instance performed without a needed type', async () => {
      const store = memoryStore<string>();
      await using older = await connect();
      await submit('v2');
      await holding(older, store, OLD);
      await using view = open(world.ledger, store, NEW);
      await assert.rejects(view.rebuild(), { code: 'VERSION_SKEW', message: /without the type v2/, hint: /finish the deployment/ });
    });

    test('keeps reading the old build while it adds a type, unless that build skipped one', async () => {
      for (const isSkipped of [false, true]) {
        const database = memoryStore<string>();
        await using older = await connect();
        await submit('v1');
        const type = isSkipped ? 'v2' : 'v3';
        if (isSkipped) await submit(type);
        await (await holding(older, database, OLD)).close();
        const { store, resume, paused } = pausing(database, 'types_2');
        await using view = open(world.ledger, store, ['v1', type]);
        await until(() => paused.count > 0);
        await submit(type);
        if (isSkipped) await assertTimesOut((short) => view.read(applied, short), LACKS_V2);
        else assert.equal(await view.read(applied), 'v1,v3');
        resume();
        assert.equal(await view.read(applied), isSkipped ? 'v1,v1,v2,v2' : 'v1,v3');
      }
    });

    test('stops trusting a complete build when an instance with fewer types writes to it', async () => {
      const database = memoryStore<string>();
      await submit('v2');
      await (await holding(world.ledger, database, NEW)).close();
      await using older = await connect();
      const { store, resume } = pausing(database, 'types_2');
      const old = open(older, store, OLD);
      await submit('v2');
      await old.read(applied);
      await using view = open(world.ledger, database, NEW);
      await assertTimesOut((short) => view.read(applied, short), LACKS_V2);
      resume();
    });

    test('discards a result if an instance with fewer types wrote just before the snapshot', async () => {
      const database = memoryStore<string>();
      await using older = await connect();
      await submit('v2');
      const first = await holding(older, database, NEW);
      const { store: slow, resume } = pausing(database, 'types_2');
      let beforeSnapshot: (() => Promise<unknown>) | undefined;
      const store: Store<Table> = {
        ...delegate(database),
        // This instance never gets the lease.
        write: () => new Promise(() => undefined),
        read: async (name, run) => {
          if (name === 'types_1') await beforeSnapshot?.();
          return database.read(name, run);
        },
      };
      const view = open(world.ledger, store, NEW);
      let results = 0;
      beforeSnapshot = async () => {
        beforeSnapshot = undefined;
        await first.close();
        await submit('v2');
        await open(older, slow, OLD).read(applied);
      };
      const reading = view.read(applied).then(() => results++);
      reading.catch(() => undefined);
      await until(() => beforeSnapshot === undefined);
      while (!(await view.status()).lacksTypes);
      await assertTimesOut((short) => view.read(applied, short), LACKS_V2);
      assert.equal(results, 0);
      resume();
    });

    test('with the same types keeps reading during a rebuild by the other instance', async () => {
      const database = memoryStore<string>();
      await using older = await connect();
      await submit('v1');
      const { store, resume, paused } = pausing(database, 'types_2');
      const old = await holding(older, store, OLD);
      await using view = open(world.ledger, database, OLD);
      await view.read(applied);
      const rebuilt = old.rebuild();
      await until(() => paused.count > 0);
      await submit('v1');
      assert.equal(await view.read(applied), 'v1,v1');
      const joined = view.rebuild();
      await view.status();
      resume();
      await Promise.all([rebuilt, joined]);
      assert.equal(await old.read(applied), 'v1,v1');
    });

    test('serves the tables that the other instance kept after a failed rebuild, unless they lack an added type', async (context) => {
      collectWarnings(context);
      const store = memoryStore<string>();
      await using older = await connect();
      for (const type of ['v1', 'v2', 'v1']) await submit(type);
      const old = await holding(older, store, OLD);
      world.cluster.node('n1').firstOffset = 3;
      await assert.rejects(old.rebuild(), { code: 'COMPACTED' });
      await old.close();
      const same = open(world.ledger, store, OLD);
      await submit('v1');
      assert.equal(await same.read(applied), 'v1,v1,v1');
      await same.close();
      await using view = open(world.ledger, store, NEW);
      await assert.rejects(view.read(applied), { code: 'COMPACTED' });
    });

    test('reports why no complete build is possible if the log is compacted', async (context) => {
      collectWarnings(context);
      const store = memoryStore<string>();
      await using older = await connect();
      for (const type of ['v2', 'v1', 'v1']) await submit(type);
      await (await holding(older, store, OLD)).close();
      world.cluster.node('n1').firstOffset = 3;
      await using view = open(world.ledger, store, NEW);
      await assert.rejects(view.read(applied), { code: 'COMPACTED' });
    });
  });
}
