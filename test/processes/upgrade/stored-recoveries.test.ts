// This build honours what each release from 0.8.0 on stored during a recovery: the reconciliation record, a replayed
// log, the lost rows of a mirror, and a preserved log.
import assert from 'node:assert/strict';
import { cp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { unpackDirectory } from '../../support/fixture-cluster.ts';
import { copying, type FixtureNode, startFixtureNode } from '../../support/fixture-node.ts';
import { sendLostRequests } from '../../support/fixture-reconciled.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandsOf, ready, temporaryDirectory } from '../../support/processes.ts';
import { releasesFrom } from '../../support/released.ts';
import { digestsIn } from '../../support/released-programs.ts';

async function startOn(context: TestContext, fixture: string): Promise<FixtureNode> {
  const node = await startFixtureNode(context, copying(fixture));
  await ready(node.cluster);
  return node;
}

async function resumeAndResend({ cluster, ledger }: FixtureNode): Promise<void> {
  await commandsOf(cluster).json('resume');
  const end = await ledger.committedOffset();
  assert.deepEqual(new Set(await sendLostRequests(ledger)), new Set([true]));
  assert.deepEqual([await ledger.committedOffset(), (await ledger.accounts().get('shop'))?.balance], [end, 9n]);
}

for (const commit of releasesFrom('f702801')) {
  const fixture = `test/fixtures/release-${commit}`;

  test(`an unfinished reconciliation of ${commit} blocks resume, until this build has replayed the rest`, async (context) => {
    const node = await startOn(context, `${fixture}/reconciled/unfinished`);
    const { run } = commandsOf(node.cluster);
    assert.match((await run('resume')).err, /NOT_READY: .*the reconciliation of partition 1 is unfinished/);
    const old = await temporaryDirectory(context);
    await cp(`${fixture}/reconciled/old/data`, old, { recursive: true });
    const { code, out, err } = await run('reconcile', old, '--apply', '--replay', '--yes');
    assert.equal(code, 0, out + err);
    await resumeAndResend(node);
  });

  test(`a cluster that ${commit} has replayed resumes, and recognizes every lost request`, async (context) =>
    resumeAndResend(await startOn(context, `${fixture}/reconciled/replayed`)));

  test(`a mirror that ${commit} rewound keeps its lost accounts and holds`, { skip: needs('PostgreSQL') }, async (context) => {
    const { cluster } = await startOn(context, `${fixture}/reconciled/replayed`);
    const database = await MirrorDatabase.create(await TestPostgres.start(context));
    await database.psql(['--file', `${fixture}/reconciled/mirror.sql`]);
    for (const line of ['run --once', 'verify --full']) await database.succeeds(cluster, line);
    assert.equal(String(await database.rows('SELECT id, balance FROM ledger.lost_accounts ORDER BY id')), 'bank,-9,shop,9');
    assert.equal(String(await database.rows('SELECT id, state, units FROM ledger.lost_holds')), 'hold,open,7');
  });

  test(`a log that ${commit} preserved is read, reported, and left unchanged`, async (context) => {
    const { cluster } = await startFixtureNode(context, async (node) => {
      await copying(fixture)(node);
      await unpackDirectory({ from: `${fixture}/preserved`, to: join(node.dataDirectory('n1'), '.preserved-log') });
    });
    await ready(cluster);
    const [{ run }, preserved] = [commandsOf(cluster), join(cluster.dataDirectory('n1'), '.preserved-log')];
    const path = join(preserved, (await readdir(preserved))[0] ?? assert.fail());
    assert.match((await run('log', 'dump', path, '--payload')).out, /old-invoice/);
    assert.match((await run('log', 'verify', path)).out, /^sound$/m);
    assert.ok((await run('doctor', '--config', cluster.configFile('n1'))).out.includes(path));
    const original = await temporaryDirectory(context);
    await unpackDirectory({ from: `${fixture}/preserved`, to: original });
    assert.deepEqual(await digestsIn(preserved), await digestsIn(original));
  });
}
