// This build opens, reconciles and resumes the paused cluster that each release from 0.7.0 on restored.
import assert from 'node:assert/strict';
import { cp, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { ancestryOf } from '@ledgerline/client/internal';
import { listOf } from '../../support/account-history.ts';
import { copying, type FixtureNode, restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { FORK, PAYMENT, type Places } from '../../support/fixture-paused.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandInProcess, READY_MS, temporaryDirectory } from '../../support/processes.ts';
import { releasesFrom } from '../../support/released.ts';

const RECONCILING = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS, reconcile: true };

async function isPaused(ledger: Ledgerline): Promise<boolean> {
  await ledger.committedOffset();
  return (await ledger.status()).partitions[0]?.paused === true;
}

async function copyOf(context: TestContext, directory: string): Promise<string> {
  const copy = await temporaryDirectory(context);
  await cp(directory, copy, { recursive: true });
  return copy;
}

for (const commit of releasesFrom('6b5cdc4')) {
  const fixture = `test/fixtures/release-${commit}/paused`;

  /** A cursor of the replaced cluster continues up to the fork, and is refused beyond it. */
  const checkCursors = async (ledger: Ledgerline): Promise<void> => {
    const { kept, lost }: Places = JSON.parse(await readFile(join(fixture, 'places.json'), 'utf8'));
    const offsetsAfter = async (after: string) => (await listOf(ledger.tail({ after, to: FORK + 1 }))).map(({ offset }) => offset);
    assert.deepEqual(await offsetsAfter(kept), [FORK + 1]);
    await assert.rejects(offsetsAfter(lost), { code: 'OTHER_HISTORY', restoredOffset: FORK });
  };

  /** Pays what is missing and captures the overdue hold, of which only the pause has prevented the expiry. */
  const checkPause = async ({ cluster, ledger }: FixtureNode, { isResubmitted }: { readonly isResubmitted: boolean }): Promise<void> => {
    assert.equal(await isPaused(ledger), true);
    await assert.rejects(ledger.accounts().transfer({ ...PAYMENT, key: 'early' }, { deadlineMs: 2_000 }), /paused after a restore/);
    await using admin = await Ledgerline.connect(cluster.url, RECONCILING);
    const pay = (key: string) => admin.accounts().transfer({ ...PAYMENT, key });
    assert.equal(await ledger.committedOffset(), isResubmitted ? FORK + 1 : FORK);
    assert.deepEqual([(await pay('kept')).offset, (await pay('resubmitted')).offset], [FORK, FORK + 1]);
    await checkCursors(ledger);
    await admin.accounts().capture({ key: 'capture', hold: 'hold' });
    assert.equal((await commandInProcess(['resume', '--force'], { url: cluster.url })).code, 0);
    assert.equal((await ledger.accounts().transfer({ ...PAYMENT, key: 'early' })).balances?.shop, 4n * PAYMENT.amount);
  };

  test(`a directory that ${commit} restored starts paused, with its ancestry`, async (context) => {
    const node = await startFixtureNode(context, (cluster) => cp(`${fixture}/new/data`, cluster.dataDirectory('n1'), { recursive: true }));
    await checkPause(node, { isResubmitted: false });
  });

  test(`a paused cluster of ${commit} stays paused until it is resumed`, async (context) =>
    checkPause(await startFixtureNode(context, copying(fixture)), { isResubmitted: true }));

  test(`a paused cluster of ${commit} is compared with the data that it replaced`, async (context) => {
    const { cluster } = await startFixtureNode(context, copying(fixture));
    const old = await copyOf(context, `${fixture}/old/data`);
    const { code, out, err } = await commandInProcess(['reconcile', old, '-o', 'json'], { url: cluster.url });
    assert.equal(code, 1, out + err);
    const missing = JSON.parse(out).transactions.map(({ key, action }: Record<string, string>) => [key, action]);
    assert.deepEqual(missing, [['lost', 'replay']]);
  });

  for (const kind of ['backup', 'archive'])
    test(`the ${kind} of a paused cluster of ${commit} passes its ancestry on`, async (context) => {
      const copy = resolve(await copyOf(context, join(fixture, kind)));
      const { ledger } = await startFixtureNode(context, restoring(kind === 'backup' ? copy : pathToFileURL(copy).href, '--replace'));
      assert.equal(await isPaused(ledger), true);
      assert.deepEqual(
        (await ancestryOf(ledger)).map(({ forks }) => forks),
        [[FORK + 1], [FORK]],
      );
      await checkCursors(ledger);
    });

  test(`a mirror that ${commit} rewound continues, and keeps its lost rows`, { skip: needs('PostgreSQL') }, async (context) => {
    const { cluster } = await startFixtureNode(context, copying(fixture));
    const database = await MirrorDatabase.create(await TestPostgres.start(context));
    await database.psql(['--file', join(fixture, 'mirror.sql')]);
    await database.succeeds(cluster, 'verify --full');
    await using admin = await Ledgerline.connect(cluster.url, RECONCILING);
    await admin.accounts().transfer({ ...PAYMENT, key: 'upgraded' });
    await database.succeeds(cluster, 'run --once');

    // A second rewind adds to the release's tables.
    const second = await startFixtureNode(context, restoring(await copyOf(context, `${fixture}/backup`), '--replace'));
    await second.ledger.committedOffset();
    for (const line of ['run --once --rewind', 'verify --full']) await database.succeeds(second.cluster, line);
    const lost = `SELECT rewind::int, key, count(*)::int FROM ledger.lost_transactions
      JOIN ledger.lost_postings USING (rewind, partition, log_offset) GROUP BY 1, 2 ORDER BY 1`;
    assert.deepEqual(await database.rows(lost), [
      [1, 'lost', 2],
      [2, 'upgraded', 2],
    ]);
    assert.deepEqual(await database.rows('SELECT id FROM ledger.lost_accounts WHERE rewind = 2 ORDER BY id'), [['bank'], ['shop']]);
  });
}
