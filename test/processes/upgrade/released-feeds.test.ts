// This build continues the feeds that each release stopped halfway through the log of its fixture.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import type { BrokerMessage } from '../../support/brokers/broker.ts';
import { copying, restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { publishThrough } from '../../support/fixture-publisher.ts';
import { commitMarker, deliverThrough, type RecordedDeliveries, WEBHOOKS } from '../../support/fixture-webhooks.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { NEWER_NODE, needs } from '../../support/prerequisites.ts';
import { MAIN, READY_MS, temporaryDirectory } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion, releasesFrom } from '../../support/released.ts';

async function loadDump(context: TestContext, file: string): Promise<MirrorDatabase> {
  const database = await MirrorDatabase.create(await TestPostgres.start(context));
  await database.psql(['--file', file]);
  return database;
}

/** Resumes each webhook, and then replays the whole log. The ids and bodies must be those that the release sent. */
async function checkWebhooks(
  context: TestContext,
  { fixture, node, database }: Readonly<Record<'fixture' | 'node' | 'database', string>>,
): Promise<void> {
  const { delivered, pending }: RecordedDeliveries = JSON.parse(await readFile(join(fixture, 'deliveries.json'), 'utf8'));
  const { cluster, ledger } = await startFixtureNode(context, copying(fixture));
  const options = { node, main: MAIN, url: cluster.url, database };
  const offset = await commitMarker(ledger, 'upgraded');
  const resumed = await deliverThrough(context, offset, options);
  const env = {
    LEDGERLINE_URL: cluster.url,
    LEDGERLINE_DATABASE: database,
    LEDGERLINE_TIMEOUT: '60s',
    XDG_CONFIG_HOME: await temporaryDirectory(context),
  };
  for (const name of Object.keys(WEBHOOKS)) {
    assert.deepEqual(resumed[name]?.slice(0, -1), pending[name]);
    await promisify(execFile)(node, [MAIN, 'webhook', 'move', name, '--partition', '1', '--offset', '1'], { env, timeout: READY_MS });
  }
  for (const [name, replayed] of Object.entries(await deliverThrough(context, offset, options)))
    assert.deepEqual(replayed, [delivered[name], resumed[name]].flat());
}

for (const commit of releasesFrom('2f08052')) {
  const fixture = `test/fixtures/release-${commit}`;

  test(`a mirror of ${commit} is verified, resumes, and then has the rows of a new mirror`, {
    skip: needs('PostgreSQL'),
  }, async (context) => {
    const { cluster, ledger } = await startFixtureNode(context, copying(fixture));
    const database = await loadDump(context, join(fixture, 'mirror.sql'));
    // A row gets another `xmin` if it is written again.
    const rowVersions = () => database.rows('SELECT log_offset, xmin FROM ledger.transactions ORDER BY log_offset');
    const before = await rowVersions();
    assert.ok(before.length > 0 && before.length < (await ledger.committedOffset()));
    await database.succeeds(cluster, 'verify --full');

    // This changes a hold and two accounts that the release has mirrored.
    const { offset } = await ledger.accounts().capture({ key: 'capture', hold: 'dated:hold' });
    await database.succeeds(cluster, 'run --once');
    await database.succeeds(cluster, 'verify --full');
    const after = await rowVersions();
    assert.deepEqual([after.length, after.slice(0, before.length)], [offset, before]);
    await database.succeeds(cluster, 'run --once --schema rebuilt');
    assert.deepEqual(await database.contents(), await database.contents('rebuilt'));
  });

  test(`webhooks of ${commit} resume from PostgreSQL without a gap or a repeat, and keep their ids`, {
    skip: needs('PostgreSQL'),
  }, async (context) => {
    const { url } = await loadDump(context, join(fixture, 'webhooks.sql'));
    await checkWebhooks(context, { fixture, node: process.execPath, database: url });
  });

  test(`webhooks of ${commit} resume from SQLite without a gap or a repeat, and keep their ids`, {
    skip: needs('a newer Node.js'),
  }, async (context) => {
    const database = join(await temporaryDirectory(context), 'webhooks.db');
    await cp(join(fixture, 'webhooks.db'), database);
    await checkWebhooks(context, { fixture, node: NEWER_NODE, database });
  });

  test(`a mirror of ${commit} is rewound to an earlier point of its backup`, { skip: needs('PostgreSQL') }, async (context) => {
    const backup = await temporaryDirectory(context);
    await cp(join(fixture, 'backup'), backup, { recursive: true });
    const { cluster, ledger } = await startFixtureNode(context, restoring(backup, '--replace', '--to', '3'));
    const database = await loadDump(context, join(fixture, 'mirror.sql'));
    const keysIn = (table: string) => database.rows(`SELECT key FROM ledger.${table} WHERE log_offset > 3 ORDER BY log_offset`);
    const lost = await keysIn('transactions');
    assert.deepEqual([await ledger.committedOffset(), lost.length > 0], [3, true]);
    for (const line of ['run --once --rewind', 'verify --full', 'run --once --schema rebuilt']) await database.succeeds(cluster, line);
    assert.deepEqual([await keysIn('transactions'), await keysIn('lost_transactions')], [[], lost]);
  });
}

test('the last release continues the webhooks of this build', {
  skip: needs('a newer Node.js', 'the release history'),
}, async (context) => {
  await using memory = await memoryLedger();
  const options = { node: NEWER_NODE, url: memory.url, database: join(await temporaryDirectory(context), 'webhooks.db') };
  await deliverThrough(context, await commitMarker(memory.ledger, 'new'), { ...options, main: MAIN });
  const [{ main }, offset] = [await releasedVersion(LAST_RELEASE), await commitMarker(memory.ledger, 'old')];
  const deliveries = Object.values(await deliverThrough(context, offset, { ...options, main })).flat();
  assert.deepEqual(
    deliveries.map(({ event }) => event.data.offset),
    [offset, offset],
  );
});

/** Omits what depends on the batches: the conditions, and the part of the NATS id after the generation. */
function comparable(messages: readonly BrokerMessage[]): unknown[] {
  return messages.map(({ headers, ...rest }) => ({
    ...rest,
    id: headers['Ledgerline-Id'],
    generation: headers['Nats-Msg-Id']?.split('.')[0],
  }));
}

for (const commit of releasesFrom('6b5cdc4')) {
  const fixture = `test/fixtures/release-${commit}`;

  test(`a publisher of ${commit} resumes with the same messages, and the last release continues it`, {
    skip: needs('PostgreSQL', 'a current NATS', 'the release history'),
  }, async (context) => {
    const { cluster, ledger } = await startFixtureNode(context, copying(fixture));
    const options = { url: cluster.url, database: (await loadDump(context, join(fixture, 'publishers.sql'))).url };
    const { messages } = await publishThrough(context, await ledger.committedOffset(), { ...options, main: MAIN });
    assert.deepEqual(comparable(messages), comparable(JSON.parse(await readFile(join(fixture, 'published.json'), 'utf8'))));

    const [{ main }, offset] = [await releasedVersion(LAST_RELEASE), await commitMarker(ledger, 'rolled-back')];
    const continued = await publishThrough(context, offset, { ...options, main });
    assert.deepEqual(
      continued.messages.map(({ body }) => JSON.parse(body).data.offset),
      [offset],
    );

    // The stream is new, and only the release's records show that it should have had messages.
    const stopped = await publishThrough(context, await commitMarker(ledger, 'blocked'), { ...options, main: MAIN, isLost: true });
    assert.deepEqual(stopped.messages, []);
    assert.match(stopped.log, /publisher-stream-truncated/);
  });
}
