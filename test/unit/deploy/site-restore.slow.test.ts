// Restores, drills and new archive keys of a site, on a simulated machine.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { runAbandonRestore, runInstall, runRestore } from '../../../cmd/cli/deploy/run-deploy.ts';
import type { Machine } from '../../../cmd/install/bundles/installation.ts';
import { crlIn } from '../../../cmd/shared/authority.ts';
import { CommandError } from '../../../cmd/shared/exit.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { readOrigin, writeRestoredFrom } from '../../../log/identity/backup-markers-file.ts';
import { TestMachine, testSite } from '../../support/site.ts';

const [NODE, GATEWAY, RECONCILE] = ['ledgerline.service', 'ledgerline-gateway.service', 'ledgerline-reconcile.service'];
const [MIRROR, WEBHOOK] = ['ledgerline-feed@books.service', 'ledgerline-feed@orders.service'];
const PUBLISHER = 'ledgerline-feed@events.service';
const FEED = { databaseFile: 'books.url', rewind: true };
const SERVICES = {
  gateway: {},
  mirrors: { books: FEED },
  webhooks: { orders: { ...FEED, to: 'https://orders.example.com', from: 'now' } },
  publishers: { events: { ...FEED, to: 'nats://mq', stream: 'LEDGER', from: 'now' } },
};

async function setUp(t: TestContext, more: object = {}) {
  const { path, init } = await testSite(t);
  cpSync('test/fixtures/backup-format-1', path('backup'), { recursive: true });
  const site = { hosts: ['n1', 'n2', 'n3'], archive: { enabled: false }, config: { cluster: { partitions: 2 } }, ...more };
  const machine = new TestMachine(path('root'));
  const context = { env: {}, signal: t.signal, isTerminal: false, async sleep() {}, streams: { out() {}, err() {} } };
  const [bundle, data] = [path('site/n1'), path('root/var/lib/ledgerline')];
  return {
    ...{ path, machine },
    read: (name: string) => readFileSync(path(name), 'utf8'),
    change: (keys: object, exit = 0) => init({ ...site, ...keys }, exit),
    describe: (keys: object, exit = 0) => init({ ...site, restore: { from: path('backup'), fenced: !('drill' in keys), ...keys } }, exit),
    install: (from = bundle) => runInstall({ bundle: from }, context, machine).then(() => machine.calls.splice(0)),
    restore: (discard: string[] = []) => runRestore({ bundle, discard }, context, machine).then(() => machine.calls.splice(0)),
    abandon: () => runAbandonRestore({ bundle, force: true }, context, machine),
    bootstrap(): void {
      mkdirSync(`${data}/key-index`, { recursive: true });
      writeFileSync(`${data}/genesis`, '');
      machine.acceptAnyData();
    },
    loseData(): void {
      machine.active.clear();
      rmSync(data, { recursive: true, force: true });
    },
  };
}

test('a pause runs the mirror and its own gateway, and ends once, before the other services start', async (t) => {
  const { path, read, machine, describe, install, restore, bootstrap } = await setUp(t, SERVICES);
  assert.match(await describe({}), /resubmit through https:\/\/n1:7402/);
  assert.deepEqual(await restore(), ['health', NODE, RECONCILE, MIRROR]);
  assert.match(read('root/etc/ledgerline-feed/books/environment'), /mirror run --rewind/);
  await describe({});
  assert.deepEqual(await install(), []);
  await describe({ reconciled: true });
  await assert.rejects(install(), /has not started/);
  bootstrap();
  const earlyRefusal: Machine['earlyRefusal'] = async ({ tls }) => {
    // The client refuses any other key of the node's `tls` section, and the check would then be skipped.
    assert.deepEqual(Object.keys(JSON.parse(JSON.stringify(tls))).sort(), ['ca', 'certificate', 'key']);
    return new CommandError('unfinished', { code: 'NOT_READY', hint: 'reconcile' });
  };
  Object.assign(machine, { earlyRefusal });
  await assert.rejects(install(), /unfinished/);
  assert.deepEqual([...machine.active], [NODE, RECONCILE, MIRROR]);
  Object.assign(machine, { earlyRefusal: async () => undefined });
  machine.cluster = { isOk: false, output: 'no quorum' };
  await assert.rejects(install(), /no quorum/);
  assert.deepEqual([...machine.active], [NODE, MIRROR]);
  const attemptsAfter = async (code: string): Promise<number> => {
    machine.cluster.output = `error: ${code}: no partition was resumed\nhint: run ledgerline resume --force`;
    machine.calls.length = 0;
    await assert.rejects(install(), /no partition was resumed.*resume --force/s);
    return machine.calls.filter((call) => call === 'resume').length;
  };
  assert.deepEqual([await attemptsAfter('NOT_READY'), await attemptsAfter('NOT_THERE_YET')], [1, 30]);
  machine.cluster.isOk = true;
  machine.calls.length = 0;
  assert.deepEqual([await install(), await install()], [['resume', GATEWAY, WEBHOOK, PUBLISHER], []]);
  assert.match(read('root/etc/ledgerline-feed/events/environment'), /--rewind/);
  assert.match(read('root/etc/ledgerline-feed/orders/environment'), /--rewind/);
  assert.equal(existsSync(path('root/etc/ledgerline-gateway/gateway.reconcile.key')), false);
  const revoked = [...((await crlIn(path('root/etc/ledgerline/crl.pem')))?.entries().keys() ?? [])];
  assert.equal(revoked.join().toUpperCase(), new X509Certificate(read('site/certs/gateway.reconcile.crt')).serialNumber);
});

test('the gateway of a pause has neither the usual port nor a machine without a node', async (t) => {
  const gateway = { machines: ['edge'], role: 'writer', args: ['--listen', '0.0.0.0:7402', '--max-rate=5'] };
  const { path, read, describe } = await setUp(t, { gateway });
  await describe({});
  assert.match(read('site/n1/etc/ledgerline-gateway/environment'), /"--max-rate=5 --reconcile --listen=0.0.0.0:7403"/);
  assert.equal(existsSync(path('site/edge/etc')), false);
});

test('neither the bundle of an earlier restore nor the removal of restore ends a pause', async (t) => {
  const { path, machine, change, describe, install, restore, bootstrap } = await setUp(t);
  for (const reconciled of [false, true]) await describe({ reconciled });
  await assert.rejects(restore(), /already reconciled/);
  cpSync(path('site/n1'), path('earlier'), { recursive: true });
  await describe({});
  await restore();
  bootstrap();
  const statusOf = (paused?: true) => () => ({ isOk: true, output: JSON.stringify({ cluster: 'c', partitions: [{}, { paused }] }) });
  machine.status = statusOf(true);
  await assert.rejects(install(path('earlier')), /may still be paused/);
  await change({});
  await assert.rejects(install(), /may still be paused/);
  machine.status = statusOf();
  assert.deepEqual(await install(), []);
});

test('a restore pauses whatever its site states, and one that has started without a pause stays valid', async (t) => {
  const { path, read, describe, install, restore, bootstrap } = await setUp(t);
  assert.match(await describe({ paused: false }), /restore.paused is set to false, which has no effect/);
  await restore();
  const { restoredFrom } = await readOrigin(nodeDisk(), path('root/var/lib/ledgerline'), new Set(['restored-from']));
  assert.equal(restoredFrom?.isPaused, true);
  await writeRestoredFrom(nodeDisk(), path('root/var/lib/ledgerline'), { ...restoredFrom, isPaused: false });
  await assert.rejects(install(), /restored without a pause/);
  bootstrap();
  await install();
  writeFileSync(path('site/n1/bundle.json'), JSON.stringify({ ...JSON.parse(read('site/n1/bundle.json')), version: 1, pause: undefined }));
  await install();
  await assert.rejects(restore(), /an earlier version wrote this bundle/);
  await describe({ reconciled: true });
  assert.equal((await install()).includes('resume'), false);
});

test('a drill records no ancestor, starts no feed, and never becomes production', async (t) => {
  const { path, read, change, describe, install, restore, abandon, bootstrap } = await setUp(t, SERVICES);
  await describe({ drill: true });
  assert.equal(JSON.parse(read('site/n1/bundle.json')).version, 3);
  assert.match(read('site/operator.env'), /LEDGERLINE_URL=.*\?drill=true/);
  await assert.rejects(restore(['none']), /discards nothing/);
  await restore();
  assert.equal(existsSync(path('root/var/lib/ledgerline-bootstrap/record.json')), false);
  assert.match(read('root/var/lib/ledgerline/restored-from'), /^ledgerline restored-from 3/);
  bootstrap();
  await describe({ drill: true, reconciled: true });
  assert.deepEqual(await install(), ['resume', GATEWAY]);
  await assert.rejects(abandon(), /replaced no cluster/);
  for (const output of [await change({}, 2), await describe({}, 2)]) assert.match(output, /cannot become production/);
});

test('a drill refuses the directory, the hosts and the machines of production', async (t) => {
  const { path, change, describe, install, restore, loseData } = await setUp(t);
  await change({});
  await install();
  assert.match(await describe({ drill: true }, 2), /not a drill/);
  cpSync(path('site'), path('production'), { recursive: true });
  rmSync(path('site/state.json'));
  assert.match(await describe({ drill: true }, 2), /not a drill/);
  rmSync(path('site'), { recursive: true });
  assert.match(await describe({ drill: true }, 2), /n1 belongs to the site in .*production/);
  rmSync(path('production'), { recursive: true });
  await describe({ drill: true });
  loseData();
  for (const script of [install, restore]) await assert.rejects(script(), /belongs to production/);
});

test('a new archive key needs a new location and a restart, and the old one stays with its archive', async (t) => {
  const { path, read, machine, change, install, bootstrap } = await setUp(t);
  for (const name of ['one', 'two']) mkdirSync(path(name));
  const at = (name: string, keyFile?: string) => ({ archive: { url: `file://${path(name)}`, keyFile } });
  const former = 'root/etc/ledgerline/former-keys';
  const installed = () => ['../archive.key', ...readdirSync(path(former))].map((name) => read(`${former}/${name}`));
  await change(at('one'));
  await install();
  bootstrap();
  cpSync(path('site/n1'), path('earlier'), { recursive: true });
  const [old, next] = [read('site/secrets/archive.key'), `${'cd'.repeat(32)}\n`];
  writeFileSync(path('new.key'), next);
  await change(at('two', 'new.key'));
  machine.cluster = { isOk: false, output: 'n1 must keep running' };
  await assert.rejects(install(), /must keep running/);
  assert.equal(read('root/etc/ledgerline/archive.key'), old);
  machine.cluster.isOk = true;
  assert.ok((await install()).includes(NODE));
  await change(at('two'));
  assert.deepEqual([await install(), installed()], [[], [next, old]]);
  await assert.rejects(install(path('earlier')), /newer than this bundle/);
  assert.match(await change(at('one', 'new.key'), 2), /key of an archive is fixed/);
  await change(at('one'));
  await install();
  assert.deepEqual(installed(), [old, next]);
});

test('restore.sh reports that it could not fence the old cluster', async (t) => {
  const { machine, describe, restore } = await setUp(t);
  const { mock } = t.mock.method(machine, 'report');
  await describe({});
  await restore();
  assert.match(mock.calls.flatMap((call) => call.arguments).join(), /The old cluster is not fenced/);
});
