// A drill beside its running source: neither takes a call that was meant for the other.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { credentials, Client as GrpcClient, type ServiceError } from '@grpc/grpc-js';
import { Ledgerline } from '@ledgerline/client';
import { ledgerService } from '@ledgerline/client/internal';
import { DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { liftDrill } from '../../support/drill.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandInProcess, commandsOf, READY_MS, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { runProgram } from '../../support/released-programs.ts';

const LIMITS = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };
const ONLY_DRILL_CLIENTS = { code: 'WRONG_CLUSTER', message: /serves only clients whose URL has \?drill=true/ };

async function siteOf(context: TestContext, options: Partial<DevClusterOptions> = {}, ofSource: Partial<DevClusterOptions> = {}) {
  const [source, directory] = [await startCluster(context, { nodes: 1, ...ofSource }), await temporaryDirectory(context)];
  const backup = join(directory, 'backup');
  await commandsOf(source).json('submit', 'payment', '--key', 'first');
  await commandsOf(source).json('backup', 'save', backup);
  const drill = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: join(directory, 'drill'), ...options });
  context.after(() => drill.stop('SIGKILL'));
  const restore = (...flags: string[]) => commandInProcess(['restore', backup, '--config', drill.configFile('n1'), ...flags]);
  return { source, drill, backup, restore, url: `${drill.url}?drill=true` };
}

test('a restore needs one kind, and does not change it afterwards', async (context) => {
  const { drill, restore } = await siteOf(context);
  for (const flags of [[], ['--dry-run'], ['--replace', '--drill']]) {
    const { code, err } = await restore(...flags);
    assert.deepEqual([code, existsSync(drill.dataDirectory('n1'))], [2, false]);
    assert.match(err, /either --replace or --drill/);
  }
  for (const _ of ['first', 'repeated']) assert.match((await restore('--drill')).out, /This is a drill.*\?drill=true/);
  assert.match((await restore('--replace')).err, /NOT_EMPTY.*another restore/);
});

test('a drill is paused, and serves only its own clients, also after it has resumed', async (context) => {
  const { source, drill, backup, restore, url } = await siteOf(context);
  await restore('--drill');
  drill.startNode('n1');
  await using ledger = await Ledgerline.connect(url, LIMITS);
  assert.equal(await ledger.committedOffset(), 1);
  await assert.rejects(ledger.submit({ type: 'payment', data: '', key: 'early' }, { deadlineMs: 1_000 }), { message: /paused/ });
  // A backup cannot prove that it has every commit.
  assert.equal((await commandInProcess(['reconcile', backup], { url })).code, 9);
  assert.equal((await commandInProcess(['resume'], { url })).code, 0);
  await drill.kill('n1');
  drill.startNode('n1');
  assert.equal((await ledger.submit({ type: 'payment', data: '', key: 'rehearsal' })).duplicate, false);
  for (const query of ['', '?drill=false']) await assert.rejects(Ledgerline.connect(drill.url + query, LIMITS), ONLY_DRILL_CLIENTS);
  await assert.rejects(Ledgerline.connect(`${source.url}?drill=true`, LIMITS), { code: 'WRONG_CLUSTER', message: /not belong to a drill/ });

  const both = `${drill.url},${source.url.replace('ledgerline://', '')}`;
  await using ordinary = await Ledgerline.connect(both, LIMITS);
  await using rehearsing = await Ledgerline.connect(`${both}?drill=true`, LIMITS);
  assert.deepEqual([ordinary.cluster === ledger.cluster, rehearsing.cluster === ledger.cluster], [false, true]);

  const plain = new GrpcClient(drill.url.replace('ledgerline://', ''), credentials.createInsecure());
  context.after(() => plain.close());
  const same = (bytes: Buffer) => bytes;
  for (const { path } of [ledgerService.resolve, ledgerService.lookup, ledgerService.readAccounts, ledgerService.changeMembers]) {
    const error = await new Promise<ServiceError | null>((done) => plain.makeUnaryRequest(path, same, same, Buffer.alloc(0), done));
    assert.match(String(error?.details), ONLY_DRILL_CLIENTS.message, path);
  }
  // A hello with the protocol version 1, as the first field of a request.
  const stream = plain.makeBidiStreamRequest(ledgerService.submit.path, same, same);
  stream.resume().write(Buffer.from([0x0a, 4, 0x10, 1, 0x18, 1]));
  assert.match((await new Promise<ServiceError>((done) => stream.on('error', done))).details, ONLY_DRILL_CLIENTS.message);
});

test('the gateway of a drill serves only its console, and the callers whose URL ends in /drill', async (context) => {
  const { source, drill, backup, restore, url } = await siteOf(context);
  await restore('--drill');
  drill.startNode('n1');
  await using ledger = await Ledgerline.connect(url, LIMITS);
  await commandInProcess(['reconcile', backup], { url });
  assert.equal((await commandInProcess(['resume'], { url })).code, 0);
  const [ofDrill, ofSource] = await Promise.all([startGateway(context, url), startGateway(context, source.url)]);
  const submit = (base: string) =>
    fetch(`${base}/v1/transactions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': 'order-1' },
      body: JSON.stringify({ type: 'payment', data: 'x' }),
    });
  const before = await ledger.committedOffset();
  const refused = await submit(ofDrill.http);
  assert.deepEqual([refused.status, await ledger.committedOffset()], [503, before]);
  assert.match(await refused.text(), /belongs to a drill.*"outcome":"unknown"/);
  assert.equal((await fetch(`${ofDrill.http}/v1/status`)).status, 503);
  assert.equal((await submit(`${ofSource.http}/drill`)).status, 404);
  assert.equal((await submit(`${ofDrill.http}/drill`)).status, 200);
  assert.equal((await fetch(`${ofDrill.http}/livez`)).status, 200);
  assert.equal((await fetch(`${ofDrill.http}/v1/status`, { headers: { 'sec-fetch-site': 'same-origin' } })).status, 200);
});

test('no copy of a drill can replace the ledger, so that rehearsed payments never become real', async (context) => {
  const directory = await temporaryDirectory(context);
  const urlOf = (name: string) => pathToFileURL(join(directory, name)).href;
  const { drill, backup, restore, url } = await siteOf(context, { archive: { url: urlOf('own') } });
  await restore('--drill');
  drill.startNode('n1');
  await using ledger = await Ledgerline.connect(url, LIMITS);
  await commandInProcess(['reconcile', backup], { url });
  assert.equal((await commandInProcess(['resume'], { url })).code, 0);
  await ledger.submit({ type: 'payment', data: '', key: 'rehearsal' });
  const saves: [target: string, source?: string][] = [
    [join(directory, 'live')],
    [urlOf('saved')],
    [join(directory, 'of-data'), drill.dataDirectory('n1')],
    [join(directory, 'of-backup'), join(directory, 'live')],
    [join(directory, 'of-archive'), urlOf('saved')],
  ];
  for (const [target, source] of saves) {
    if (source !== undefined) await drill.stop();
    const { code, err } = await commandInProcess(['backup', 'save', target, ...(source ? ['--from-data', source] : [])], { url });
    assert.equal(code, 0, err);
  }

  const next = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: join(directory, 'next') });
  context.after(() => next.stop('SIGKILL'));
  const released = needs('the release history') ? undefined : await releasedVersion(LAST_RELEASE);
  for (const copy of [urlOf('own'), ...saves.map(([target]) => target)]) {
    const words = ['restore', copy, '--config', next.configFile('n1')];
    const { code, err } = await commandInProcess([...words, '--replace']);
    assert.deepEqual([code, existsSync(next.dataDirectory('n1'))], [2, false], `${copy}: ${err}`);
    assert.match(err, /belongs to a drill/);
    assert.equal((await commandInProcess([...words, '--drill', '--dry-run'])).code, 0, copy);
    if (released !== undefined) assert.match((await runProgram(released.main, ...words)).text, /VERSION/, copy);
  }
});

test('a drill whose genesis lacks the record keeps serving the URL of its installation', async (context) => {
  const { drill, restore, url } = await siteOf(context, { env: { LEDGERLINE_URL: 'ledgerline://n1:7401?drill=true' } });
  await restore('--drill');
  await liftDrill(drill.dataDirectory('n1'));
  drill.startNode('n1');
  await using ledger = await Ledgerline.connect(url, LIMITS);
  assert.equal(await ledger.committedOffset(), 1);
});

test('the last release can neither run a drill nor use one', { skip: needs('the release history') }, async (context) => {
  const released = await releasedVersion(LAST_RELEASE);
  const { drill, restore, url } = await siteOf(context, {}, { program: () => released.main });
  await restore('--drill');
  assert.match((await runProgram(released.main, 'serve', '--config', drill.configFile('n1'))).text, /has format 3/);
  drill.startNode('n1');
  await using _started = await Ledgerline.connect(url, LIMITS);
  await assert.rejects(released.Ledgerline.connect(drill.url, LIMITS), ONLY_DRILL_CLIENTS);
});
