// `node build/test/support/write-release-fixture.js` writes test/fixtures/release-COMMIT with the last release: a data
// directory, a backup, an archive with packs, the messages of the client, and the databases of feeds, which stop
// halfway through the log. It adds a scoped view and consumer, a bootstrap record, an archive with an accepted loss, a
// site with its bundle, the marks of a restore, and the parts that the other fixture-*.ts files describe. It needs
// PostgreSQL, NATS and LEDGERLINE_NEWER_NODE.
import assert from 'node:assert/strict';
import { appendFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import http2 from 'node:http2';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { untilArchived } from '../processes/archive/progress.ts';
import { liftDrill } from './drill.ts';
import { drainConsumer, scopedAs, updateView } from './fixture-checkpoints.ts';
import { writeKeyGapFixture } from './fixture-key-gap.ts';
import { copyToFixture } from './fixture-node.ts';
import { writePausedFixture } from './fixture-paused.ts';
import { writePreservedFixture } from './fixture-preserved.ts';
import { publishThrough } from './fixture-publisher.ts';
import { writeReconciledFixture } from './fixture-reconciled.ts';
import { writeKilledFixture } from './fixture-requests.ts';
import { ARCHIVE_KEY, type Deploy, FixtureSite } from './fixture-site.ts';
import { commitMarker, deliverThrough, type RecordedDeliveries } from './fixture-webhooks.ts';
import { checkFormat3History, writeFormat3History } from './format-3-history.ts';
import { FORMAT_4_GRANTS, writeFormat4History } from './format-4-history.ts';
import { checkFormat5History, checkRefundsInParts, FORMAT_5_GRANT, writeFormat5History } from './format-5-history.ts';
import { MirrorDatabase } from './mirror.ts';
import { TestPostgres } from './postgres.ts';
import { NEWER_NODE, needs } from './prerequisites.ts';
import { Cleanups, READY_MS, ready, startCluster, temporaryDirectory, until } from './processes.ts';
import { LAST_RELEASE, releasedDeploy, releasedVersion, releasedWithEdits } from './released.ts';
import { runProgram } from './released-programs.ts';

/** With the real limits, a pack needs 100 chunks, and stored balances need 20,000 transactions and a midnight. */
const PACK_LIMITS = { chunksMin: 2, chunksMax: 2, blockEntries: 16, dayMs: 1, balancesTransactionsMin: 15 };
const SMALL_PACKS = { file: 'log/archive/pack/pack-job.ts', find: '\n};', replace: `\n...${JSON.stringify(PACK_LIMITS)}};` };
const GRPC_HEADER_BYTES = 5;

/** Collects the distinct gRPC messages of this process, as lines of the method, the direction and base64. */
function recordMessages(): Set<string> {
  const lines = new Set<string>();
  const recorder = (label: string) => {
    let rest = Buffer.alloc(0);
    return (chunk: Buffer): void => {
      rest = Buffer.concat([rest, chunk]);
      while (rest.length >= GRPC_HEADER_BYTES) {
        const end = GRPC_HEADER_BYTES + rest.readUInt32BE(1);
        if (rest.length < end) return;
        lines.add(`${label} ${rest.toString('base64', GRPC_HEADER_BYTES, end)}`);
        rest = rest.subarray(end);
      }
    };
  };
  http2.connect = observed(http2.connect, (_, session: http2.ClientHttp2Session) => {
    session.request = observed(session.request, (headers: { ':path': string }, stream: http2.ClientHttp2Stream) => {
      const method = basename(headers[':path']);
      stream.write = observed(stream.write, recorder(`${method} request`));
      stream.on('data', recorder(`${method} response`));
    });
  });
  return lines;
}

/** Wraps a function, so that `onCall` receives the first argument and the result of each call. */
function observed<F extends CallableFunction, Argument, Result>(target: F, onCall: (first: Argument, result: Result) => void): F {
  return new Proxy(target, {
    apply(_, receiver, args) {
      const result = Reflect.apply(target, receiver, args);
      onCall(args[0], result);
      return result;
    },
  });
}

assert.equal(needs('PostgreSQL', 'NATS', 'a newer Node.js'), false);
const fixture = `test/fixtures/release-${LAST_RELEASE}`;
const { main, Ledgerline, directory } = await releasedVersion(LAST_RELEASE);
const deploy = (await releasedDeploy(LAST_RELEASE)) as Deploy;
const keep = (name: string, source: string) => copyToFixture(source, join(fixture, name));

async function succeeds(...args: string[]): Promise<void> {
  const { code, text } = await runProgram(main, ...args);
  assert.equal(code, 0, text);
}

async function keepSchema(name: string, database: MirrorDatabase, schema: string): Promise<void> {
  await writeFile(join(fixture, name), await database.dump(schema));
}

async function keepCheckpoints(url: string, database: MirrorDatabase): Promise<void> {
  const { postgresStore } = await import(pathToFileURL(join(directory, 'postgres.js')).href);
  await using ledger = await Ledgerline.connect(url, scopedAs('auditor'));
  for (const follow of [updateView, drainConsumer]) await follow(ledger, postgresStore({ pool: database.pool }));
  await keepSchema('checkpoints.sql', database, 'ledgerline|markers_1');
}

// This fails if the fixture exists.
await mkdir(fixture);
const cleanups = new Cleanups();
try {
  const scratch = await temporaryDirectory(cleanups);
  const [backup, archive, sqlite] = [join(scratch, 'backup'), join(scratch, 'archive'), join(scratch, 'webhooks.db')];
  const database = await MirrorDatabase.create(await TestPostgres.start(cleanups));
  let program = main;
  const record = join(scratch, 'bootstrap-record');
  const cluster = await startCluster(cleanups, {
    nodes: 1,
    program: () => program,
    env: { LEDGERLINE_BOOTSTRAP_RECORD: record },
    onUnexpectedExit() {},
  });
  const configuration = await readFile(cluster.configFile('n1'), 'utf8');
  const { url } = cluster;
  const saveChunk = () => succeeds('backup', 'save', pathToFileURL(archive).href, '--url', url);
  const deliver = (offset: number, store: string) => deliverThrough(cleanups, offset, { node: NEWER_NODE, main, url, database: store });
  const publish = (offset: number) => publishThrough(cleanups, offset, { main, url, database: database.url });
  const messages = recordMessages();
  await using ledger = await Ledgerline.connect(url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });

  // This transaction has a generated key.
  await ledger.submit({ type: 'note', data: '{"text":"première"}' });
  await saveChunk();
  await writeFormat3History(ledger, url, Ledgerline);
  // The mirror and the pack end at the checkpoint, so they need refunds of their own.
  await checkRefundsInParts(ledger.accounts(), 'row:anonymous:1', [5n, 1n]);
  const checkpoint = await commitMarker(ledger, 'checkpoint');
  await saveChunk();
  await succeeds('mirror', 'run', '--once', '--url', url, '--database', database.url);
  await keepSchema('mirror.sql', database, 'ledger');
  const delivered = await deliver(checkpoint, database.url);
  await keepSchema('webhooks.sql', database, 'ledgerline_webhooks');
  assert.deepEqual(await deliver(checkpoint, sqlite), delivered);
  await keep('webhooks.db', sqlite);
  await publish(checkpoint);
  await keepSchema('publishers.sql', database, 'ledgerline_publishers');

  await commitMarker(ledger, 'next');
  await writeFormat4History(ledger);
  await writeFormat5History(ledger);
  const end = await commitMarker(ledger, 'end');
  const pending = await deliver(end, database.url);
  await writeFile(join(fixture, 'published.json'), `${JSON.stringify((await publish(end)).messages)}\n`);
  await writeFile(join(fixture, 'deliveries.json'), `${JSON.stringify({ delivered, pending } satisfies RecordedDeliveries)}\n`);
  await keepCheckpoints(url, database);
  await saveChunk();
  await succeeds('backup', 'save', backup, '--url', url);
  await cluster.stop();
  await keep('data', cluster.dataDirectory('n1'));
  await keep('backup', backup);
  await keep('bootstrap-record', record);
  const writes = [...messages].filter((line) => line.startsWith('Submit '));

  // The archive is enabled only now, because the data directory records its temporary path.
  await appendFile(cluster.configFile('n1'), `archive:\n  url: ${pathToFileURL(archive)}\n`);
  program = await releasedWithEdits(LAST_RELEASE, 'packer', [SMALL_PACKS]);
  cluster.startNode('n1');
  await ready(cluster);
  await untilArchived(ledger);
  for (const event of ['pack-uploaded', 'balances-uploaded'])
    await until(event, async () => (await cluster.lastLines('n1', 100)).includes(event));
  await keep('archive', archive);
  messages.clear();
  await checkFormat3History(ledger, [...FORMAT_4_GRANTS, FORMAT_5_GRANT]);
  await checkFormat5History(ledger, url, Ledgerline);
  const reads = [...messages].filter((line) => !line.startsWith('Submit '));
  await writeFile(join(fixture, 'messages.txt'), `${[...writes, ...reads].join('\n')}\n`);

  // A site restores only an encrypted archive. The move to it leaves a notice in the first one.
  await cluster.stop();
  program = main;
  const [encrypted, keyFile] = [join(scratch, 'encrypted'), join(scratch, 'key')];
  await writeFile(keyFile, ARCHIVE_KEY);
  await writeFile(cluster.configFile('n1'), `${configuration}archive: ${JSON.stringify({ url: pathToFileURL(encrypted), keyFile })}\n`);
  cluster.startNode('n1');
  await ready(cluster);
  await untilArchived(ledger);
  await keep('fencing/moved.json', join(archive, 'notice-1.json'));
  const successor = new FixtureSite(await temporaryDirectory(cleanups));
  await keep('fencing/bootstrap-record', await successor.restore(deploy, { archive: encrypted, keyFile, record }));
  for (const name of ['archive.json', 'notice-1.json']) await keep(`fencing/${name}`, join(encrypted, name));
  await until('the replaced node exits', () => !cluster.isRunning('n1'));
  await keep('fencing/replaced', join(cluster.dataDirectory('n1'), 'state', 'replaced'));

  // A restored node has no copy of the second chunk, so it cannot repair the archive.
  await rm(cluster.dataDirectory('n1'), { recursive: true });
  await writeFile(cluster.configFile('n1'), `${configuration}history: { lostThrough: { 1: ${checkpoint} } }\n`);
  await succeeds('restore', pathToFileURL(archive).href, '--drill', '--config', cluster.configFile('n1'));
  await liftDrill(cluster.dataDirectory('n1'));
  for (const name of ['packs', 'log/0000/000/0000000002.chunk']) await rm(join(archive, 'partition-0001', name), { recursive: true });
  cluster.startNode('n1');
  await ready(cluster);
  await succeeds('backup', 'save', pathToFileURL(join(scratch, 'archive-with-loss')).href, '--url', url);
  await keep('archive-with-loss', join(scratch, 'archive-with-loss'));

  const site = new FixtureSite(await temporaryDirectory(cleanups));
  await site.create(deploy);
  await site.save(join(fixture, 'deploy'));
  await writeKeyGapFixture(cleanups, LAST_RELEASE, join(fixture, 'key-gap'));
  await writePausedFixture(cleanups, LAST_RELEASE, join(fixture, 'paused'));
  await writeReconciledFixture(cleanups, LAST_RELEASE, join(fixture, 'reconciled'));
  await writePreservedFixture(cleanups, LAST_RELEASE, join(fixture, 'preserved'));
  await writeKilledFixture(cleanups, LAST_RELEASE);
} finally {
  await cleanups.run();
}
