// Rows and checkpoint commit together in SQLite and in memory, whatever a view's functions do.
// PostgreSQL needs a server: see test/processes/stores/postgres-isolation.test.ts.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import type { FollowState, View, ViewOptions } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { type SqliteDatabase, type SqliteStatement, sqliteStore } from '@ledgerline/client/sqlite';
import { needs } from '../../../support/prerequisites.ts';
import { temporaryDirectory } from '../../../support/processes.ts';
import { eachWithCluster, type SdkWorld } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';
import { LONG_DEADLINE, reasonOf, stoppedBy, warningsOf } from '../../../support/view-checks.ts';

let world: SdkWorld;
describe('a view function that leaves its transaction', () => {
  eachWithCluster((next) => {
    world = next;
  });

  async function submitThree(): Promise<void> {
    for (let count = 0; count < 3; count++) await world.ledger.submit({ type: 'credit', data: '100' });
  }

  describe('a view in SQLite', { skip: needs('SQLite') }, () => {
    const CREDIT = 'UPDATE balances SET cents = cents + 100';
    const credit = (db: SqliteDatabase): void => void db.exec(CREDIT);
    const balance = (view: View<SqliteDatabase>) =>
      view.read((db) => (db.prepare('SELECT cents FROM balances').get() as { cents: number }).cents, LONG_DEADLINE);

    async function opener(context: TestContext, file?: string) {
      const store = sqliteStore({ file: file ?? join(await temporaryDirectory(context), 'views.db') });
      context.after(() => store.close());
      await submitThree();
      const clear = (db: SqliteDatabase): void =>
        void db.exec('CREATE TABLE balances (id INTEGER PRIMARY KEY, cents INTEGER); INSERT INTO balances VALUES (1, 0)');
      return (options: Partial<ViewOptions<SqliteDatabase>> = {}) =>
        world.ledger.view({ name: 'balances', store, clear, apply: (_, db) => credit(db), onState: () => undefined, ...options });
    }

    function ignoring(run: () => unknown): void {
      try {
        run();
      } catch {
        // As a careless service would.
      }
    }

    test('a read keeps its snapshot after every statement that would end it', async (context) => {
      await using view = (await opener(context))();
      const cents = (db: SqliteDatabase) => (db.prepare('SELECT cents FROM balances').get() as { cents: number }).cents;
      await view.read(async (db) => {
        await submitThree();
        assert.equal(await balance(view), 600);
        for (const text of ['BEGIN', 'COMMIT', '/* done */ end', 'ROLLBACK']) {
          db.exec(`SELECT 1; ${text}`);
          db.prepare(text).run();
          assert.equal(cents(db), 300, text);
        }
      }, LONG_DEADLINE);
      const bypass = (db: SqliteDatabase) => Object.getPrototypeOf(db).exec.call(db, 'COMMIT');
      await assert.rejects(view.read(bypass, LONG_DEADLINE), { name: 'IsolationError', reason: 'transaction-control' });
    });

    const escapes: Record<string, (db: SqliteDatabase) => unknown> = {
      COMMIT: (db) => db.exec(`${CREDIT}; COMMIT; BEGIN`),
      'a prepared END': (db) => db.prepare('/* done */ end').run(),
      'a ROLLBACK whose refusal is caught': (db) => ignoring(() => db.exec('ROLLBACK')),
      "the release of the store's savepoint": (db) => db.exec('RELEASE ledgerline'),
    };
    for (const [what, leave] of Object.entries(escapes)) {
      test(`stops at ${what} and commits nothing, even if it sets failures aside`, async (context) => {
        const open = await opener(context);
        const apply: ViewOptions<SqliteDatabase>['apply'] = ({ offset }, db) => {
          credit(db);
          if (offset === 2) leave(db);
        };
        const broken = open({ apply, onFailure: 'dead-letter' });
        await assert.rejects(balance(broken), stoppedBy(/offset 2 .*(transaction|savepoint)/));
        await broken.close();
        await using corrected = open();
        assert.equal(await balance(corrected), 300);
      });
    }

    for (const file of [undefined, ':memory:']) {
      test(`treats a caught OR ROLLBACK as a failure of that transaction, in ${file ?? 'a file'}`, async (context) => {
        const apply: ViewOptions<SqliteDatabase>['apply'] = ({ offset }, db) => {
          if (offset === 2) ignoring(() => db.exec('INSERT OR ROLLBACK INTO balances VALUES (1, 0)'));
          ignoring(() => credit(db));
        };
        await using view = (await opener(context, file))({ apply, onFailure: 'dead-letter' });
        assert.equal(await balance(view), 200);
        assert.match((await view.deadLetters()).map(({ offset, error }) => `${offset} ${error}`).join(), /^2 UNIQUE[^,]*$/);
      });

      test(`stops instead of skipping a statement kept from before a rollback, in ${file ?? 'a file'}`, async (context) => {
        const open = await opener(context, file);
        let kept: SqliteStatement | undefined;
        const apply: ViewOptions<SqliteDatabase>['apply'] = ({ offset }, db) => {
          kept ??= db.prepare(CREDIT);
          kept.run();
          if (offset === 2) throw new Error('declined');
        };
        const broken = open({ apply, onFailure: 'dead-letter' });
        // A connection that cannot be replaced keeps its statements.
        await balance(broken).then((cents) => assert.equal(cents, 200), stoppedBy(/only the `db` of the current call/));
        await broken.close();
        await using corrected = open();
        assert.equal(await balance(corrected), 300 - 100 * (await corrected.deadLetters()).length);
      });

      test(`keeps the rest of a failed call out of the next transaction, in ${file ?? 'a file'}`, {
        skip: file !== undefined && needs('SQLite with serialization'),
      }, async (context) => {
        let resume = (): void => undefined;
        const apply: ViewOptions<SqliteDatabase>['apply'] = async ({ offset }, db) => {
          if (offset === 2) {
            const rest = new Promise<void>((resolve) => (resume = resolve)).then(() => credit(db));
            await Promise.all([rest, Promise.reject(new Error('declined'))]);
          }
          if (offset === 3) await resume();
          credit(db);
        };
        await using view = (await opener(context, file))({ apply, onFailure: 'dead-letter' });
        const cents = await balance(view);
        assert.equal(cents, 200);
      });
    }

    test('allows savepoints, triggers, caught constraint errors and statements that are kept between calls', async (context) => {
      let kept: SqliteStatement | undefined;
      const apply: ViewOptions<SqliteDatabase>['apply'] = (_, db) => {
        db.exec("CREATE TRIGGER IF NOT EXISTS noop AFTER UPDATE ON balances BEGIN SELECT CASE 1 WHEN 1 THEN '; COMMIT' END; END");
        db.exec(`SAVEPOINT "Undo"; ${CREDIT}; ROLLBACK TO undo; RELEASE undo`);
        ignoring(() => db.exec('INSERT INTO balances VALUES (1, 0)'));
        kept ??= db.prepare(CREDIT);
        kept.run();
      };
      await using view = (await opener(context))({ apply });
      assert.equal(await balance(view), 300);
      await submitThree();
      assert.equal(await balance(view), 600);
    });

    test('stops when a statement arrives after the commit, and the next start rebuilds it', async (context) => {
      const open = await opener(context);
      let late = (): void => undefined;
      const states: FollowState[] = [];
      const apply: ViewOptions<SqliteDatabase>['apply'] = (_, db) => {
        late = () => credit(db);
      };
      const broken = open({ apply, onState: (state) => states.push(state) });
      await balance(broken);
      // An exception here would crash the process.
      setTimeout(late);
      await until(() => states.some((state) => state.kind === 'stopped' && reasonOf(state.error) === 'late-statement'));
      await assert.rejects(balance(broken), stoppedBy(/after the function had returned/));
      await broken.close();
      await using corrected = open();
      assert.equal(await balance(corrected), 300);
    });

    test('warns about writes to an attached database, and refuses a second build', async (context) => {
      const warnings = warningsOf(context);
      const file = join(await temporaryDirectory(context), 'own.db');
      const clear = (db: SqliteDatabase): void =>
        void db.exec(`ATTACH '${file}' AS own; CREATE TABLE IF NOT EXISTS own.balances (cents INTEGER); INSERT INTO balances VALUES (0)`);
      await using view = (await opener(context))({ clear });
      await view.read(() => undefined, LONG_DEADLINE);
      assert.match(warnings.join(), /writes to own\.\*/);
      await assert.rejects(view.rebuild(LONG_DEADLINE), stoppedBy(/would share own\.\*/));
    });
  });

  describe('a view in memory', () => {
    type Account = { cents: number; history: number[] };
    const clear = (db: MemoryTable<Account>): void => void db.set('shop', { cents: 0, history: [] });

    test('rolls back a value that was modified in place', async () => {
      await submitThree();
      const apply: ViewOptions<MemoryTable<Account>>['apply'] = ({ offset }, db) => {
        const account = db.get('shop') as Account;
        account.cents += 100;
        account.history.push(offset);
        if (offset === 2) throw new Error('declined');
      };
      await using view = world.ledger.view({ name: 'balances', store: memoryStore<Account>(), clear, apply, onFailure: 'dead-letter' });
      assert.deepEqual(await view.read((db) => db.get('shop'), LONG_DEADLINE), { cents: 200, history: [1, 3] });
    });

    test('stops when a change arrives after the commit, and rebuild() repairs it', async () => {
      await submitThree();
      let late: (() => unknown) | undefined;
      let isCorrected = false;
      const apply: ViewOptions<MemoryTable<Account>>['apply'] = (_, db) => {
        const credit = () => db.set('shop', { cents: (db.get('shop')?.cents ?? 0) + 100, history: [] });
        if (isCorrected) credit();
        else late = credit;
      };
      const states: string[] = [];
      const onState = ({ kind }: FollowState): void => void states.push(kind);
      await using view = world.ledger.view({ name: 'balances', store: memoryStore<Account>(), clear, apply, onState });
      const balance = () => view.read((db) => db.get('shop')?.cents, LONG_DEADLINE);
      await balance();
      setTimeout(() => late?.());
      await until(() => states.at(-1) === 'stopped');
      await assert.rejects(balance(), stoppedBy(/after the function had returned/));
      isCorrected = true;
      await view.rebuild(LONG_DEADLINE);
      assert.equal(await balance(), 300);
    });
  });
});
