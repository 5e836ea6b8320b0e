// Follows docs/operating/restore.md: a drill beside a live release, and then the steps of a recovery
// whose source lacks the last transactions. The recovery replays them. The drill resubmits instead, with the commands
// of the last release, whose chart must accept all values. Each step continues from the previous one.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { Agent, fetch } from 'undici';
import { commandsIn, readPage, yamlIn } from '../../support/page.ts';
import { Cleanups, SETTLE_MS } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { buildImage } from './harness/images.ts';
import { eventually, Namespace, run, stepsOf } from './harness/namespace.ts';
import { Payments } from './harness/payments.ts';
import { startPostgres, startReceiver, startS3, startStream } from './harness/services.ts';

const scope = new Cleanups();
after(() => scope.run());

const PAGE = 'docs/operating/restore.md';
const RELEASED_STEP = 'docs/operating/kubernetes-restore.md#2-reconcile';
const TIMEOUT = '--timeout=15m';
const SECRETS = { credentialsSecret: 's3', keySecret: 'archive-key' };
const UNRECONCILED = /no partition was resumed: partition 1 is not reconciled.*ledgerline resume --force/s;
const ORDER = { from: 'wallet', to: 'sales', amount: 700n };

let ns: Namespace;
let s3: Awaited<ReturnType<typeof startS3>>;
let postgres: Awaited<ReturnType<typeof startPostgres>>;
let pool: ReturnType<typeof postgres.server.pool>;
let receiver: Awaited<ReturnType<typeof startReceiver>>;
let stream: Awaited<ReturnType<typeof startStream>>;
let from: string;
/** The files of the last release. */
let released: string;
let values: object;
let tls: Awaited<ReturnType<Namespace['tlsFiles']>>;
let ledger: Ledgerline;
let payments: Payments;

const commandsAt = (location: string) => commandsIn(readPage(location)).map((line) => line.replace('s3://acme/ledger', from));
const commandsOf = (section: string) => commandsAt(`${PAGE}#${section}`);
const markReconciled = (release: string) => ns.upgrade(release, { restore: { reconciled: true } }, '--reuse-values', TIMEOUT);
const podsOf = (name: string) => ns.kubectl('get', 'pods', '-l', `app.kubernetes.io/name=${name}`, '-o', 'name');
const isPaused = async () => (await ledger.status()).partitions.some(({ paused }) => paused);
const rowsOf = async (table: string) => (await pool.query(`SELECT FROM ledger.${table}`)).rowCount;
const isMirrored = async (key: string) => (await rowsOf(`transactions where key = '${key}'`)) === 1;
const isDelivered = (key: string) => receiver.requests.some(({ body }) => body.includes(`"${key}"`));

/** Sends the order as the client `shop`, with its Secret of the old release. */
async function order(service: string, key: string): Promise<{ duplicate: boolean }> {
  const { ca, certificate, key: keyFile } = await ns.tlsFiles('ledger-shop-tls');
  const flags = ['-sS', '--fail-with-body', '--max-time', '60', '--cacert', ca, '--cert', certificate, '--key', keyFile];
  const request = ['-H', `idempotency-key: ${key}`, '--json', JSON.stringify({ ...ORDER, amount: String(ORDER.amount) })];
  return JSON.parse(await run('curl', [...flags, ...request, `https://${service}.${ns.name}.svc:7400/v1/transfers`]));
}

/** Checks the values against the chart of the last release, also as they are after the reconciliation. */
async function checkReleasedValues(settings: object): Promise<void> {
  await ns.writeValues(settings, 'released.yaml');
  const template = `helm template ledger2 '${released}/deploy/chart' -f released.yaml`;
  await ns.shell([template, `${template} --set restore.reconciled=true`]);
}

/** Sends these payments of the load to the reconcile gateway of the drill, as a service does from its records. */
async function resubmit(keys: readonly string[], files: typeof tls): Promise<void> {
  const [ca, cert, key] = await Promise.all([files.ca, files.certificate, files.key].map((file) => readFile(file, 'utf8')));
  const dispatcher = new Agent({ connect: { ca, cert, key } });
  const body = JSON.stringify({ from: 'load:bank', to: 'load:shop', amount: '1' });
  try {
    for (const lost of keys) {
      const headers = { 'content-type': 'application/json', 'idempotency-key': lost };
      const response = await fetch(`https://drill-reconcile.${ns.name}.svc:7400/drill/v1/transfers`, {
        dispatcher,
        method: 'POST',
        headers,
        body,
      });
      assert.equal(response.status, 200, await response.text());
    }
  } finally {
    await dispatcher.close();
  }
}

before(async () => {
  released = `${(await releasedVersion(LAST_RELEASE)).directory}/source`;
  [s3, postgres, receiver, stream] = await Promise.all([startS3(scope), startPostgres(scope), startReceiver(scope), startStream(scope)]);
  pool = postgres.server.pool();
  ns = await Namespace.create(scope, 'paused-restore');
  await ns.setSecret('s3', s3.env);
  await ns.setSecret('archive-key', { 'archive.key': randomBytes(32).toString('hex') });
  await ns.setSecret('feeds', { url: postgres.url, secret: `whsec_${randomBytes(32).toString('base64')}` });
  await ns.setSecret('broker', { credentials: await stream.fileFor('--credentials-file'), 'ca.crt': await stream.fileFor('--broker-ca') });
  const feed = { databaseSecret: 'feeds', rewind: true };
  values = {
    image: await buildImage('paused-restore'),
    gateway: { replicas: 1 },
    clients: { shop: { role: 'writer' } },
    mirrors: { books: feed },
    webhooks: { orders: { ...feed, to: receiver.url, from: 'now', secret: 'feeds', args: ['--allow-http'] } },
    publishers: { events: { ...feed, ...stream.settings, credentialsSecret: 'broker', brokerCaSecret: 'broker' } },
  };
  from = s3.newUrl();
  await ns.install('ledger', { ...values, archive: { url: from, ...SECRETS } }, TIMEOUT);
  tls = await ns.tlsFiles('ledger-operator-tls');
  ledger = await ns.connect('ledger', tls);
  payments = await Payments.start(scope, ledger);
});

async function drill(): Promise<void> {
  await payments.more();
  await payments.archived();
  const archived = BigInt(payments.acknowledged.size);
  payments.resume();
  const restore = { ...yamlIn(`${PAGE}#a-drill-with-helm`).restore, from };
  const settings = { ...values, archive: { url: s3.newUrl(), ...SECRETS }, restore };
  await checkReleasedValues(settings);
  await ns.install('drill', settings, TIMEOUT);
  const drillTls = await ns.tlsFiles('drill-operator-tls');
  await using copy = await Ledgerline.connect(`${ns.url('drill')}?drill=true`, {
    tls: drillTls,
    deadlineMs: SETTLE_MS,
    defaultDeadlineMs: SETTLE_MS,
  });
  await assert.rejects(Ledgerline.connect(ns.url('drill'), { tls: drillTls }), { code: 'WRONG_CLUSTER' });
  const balance = async () => (await copy.accounts().get('load:shop'))?.balance ?? 0n;
  const restored = await balance();
  assert.ok(restored >= archived);

  await payments.more();
  await payments.archived();
  const resubmitted = payments.acknowledged.size;
  const reconcile = commandsAt(`${released}/${RELEASED_STEP}`)[0]?.replace('ledger2', 'drill') ?? assert.fail();
  await assert.rejects(ns.shell([reconcile]), /run this command with --apply/);
  await resubmit([...payments.acknowledged.keys()].slice(Number(restored)), drillTls);
  // An archive cannot prove that it has every commit.
  await assert.rejects(ns.shell([reconcile]), /exit code 9/);
  payments.resume();
  await markReconciled('drill');
  assert.equal(await balance(), BigInt(resubmitted));
  await copy.accounts().transfer({ key: 'drill', from: 'load:bank', to: 'load:shop', amount: 1n });
  for (const feed of ['mirror-books', 'webhook-orders', 'publisher-events']) assert.equal(await podsOf(`drill-${feed}`), '');
  await assert.rejects(Ledgerline.connect(ns.url('ledger'), { tls: { ...drillTls, ca: tls.ca } }), { code: 'FORBIDDEN' });
  await payments.more();
  await payments.verify();
}

/** Makes an order whose first attempt is declined, and whose second one pays. Returns the offset before them. */
async function makeLostOrder(): Promise<number> {
  await ledger.accounts().open(['wallet', 'sales'].map((id) => ({ id, asset: 'EUR/2' })));
  const kept = await ledger.committedOffset();
  await assert.rejects(order('ledger-gateway', 'order'), /DECLINED/);
  await topUp(ledger);
  await order('ledger-gateway', 'order:attempt-2');
  await eventually('the feeds have the order', () => isDelivered('order:attempt-2') && isMirrored('order:attempt-2'));
  await stream.check(ledger);
  stream.rewindTo(kept);
  await payments.archived();
  return kept;
}

function topUp(client: Ledgerline, options = {}) {
  return client.accounts().transfer({ key: 'top-up', from: 'load:bank', to: 'wallet', amount: 2_000n }, options);
}

/** On a busy machine, a node may not respond within the deadline. */
async function firstResponseToTopUp(): Promise<string> {
  let response = '';
  await eventually('a node responds', async () => {
    response = await topUp(ledger, { deadlineMs: 5_000 }).then(() => 'paid', String);
    return !response.includes('did not respond');
  });
  return response;
}

test('a paused restore pays every order once', async (context) => {
  const step = stepsOf(context, ns);
  let leaked: typeof tls;
  const reconciles = commandsOf('reconcile-with-helm').filter((line) => line.includes('ledgerline reconcile'));
  const [withArchive = '', withClaims = '', replay = ''] = reconciles;

  await step('a drill resubmits, leaves production paying, and starts no feed', drill);

  await step('the restore is paused, although the drill still runs, and the mirror rewinds', async () => {
    const to = [`1:${await makeLostOrder()}`];
    await ledger.close();
    await ns.shell(commandsOf('stop-with-helm'));
    const { restore, formerNames } = yamlIn(`${PAGE}#configure-with-helm`);
    const settings = { ...values, formerNames, archive: { url: s3.newUrl(), ...SECRETS }, restore: { ...restore, from, to } };
    await checkReleasedValues(settings);
    await ns.writeValues(settings);
    await assert.rejects(ns.shell(['helm install ledger2 deploy/chart -f values.yaml --set restore.reconciled=true']));
    assert.match(await ns.kubectl('logs', 'job/ledger2-prepare'), /set before the restore/);
    assert.match(await ns.shell(commandsOf('restore-with-helm')), /The new cluster is paused/);
    await ns.helm('uninstall', 'drill');
    ledger = await ns.connect('ledger2', tls);
    assert.match(await firstResponseToTopUp(), /paused/);
    await eventually('the mirror lists the lost payments', async () => (await rowsOf('lost_postings')) === 4);
    for (const name of ['gateway', 'webhook-orders', 'publisher-events']) assert.equal(await podsOf(`ledger2-${name}`), '');
  });

  await step('a rerun does not resume', async () => {
    await ns.upgrade('ledger2', {}, '--reuse-values', '--wait', TIMEOUT);
    assert.ok(await isPaused());
  });

  await step('an early `reconciled` fails as `resume` does, and leaves the pause, its gateway and the exports', async () => {
    const download = commandsOf('reconcile-with-helm').filter((line) => !reconciles.includes(line));
    await ns.shell(download);
    for (const command of [withArchive, withClaims]) await assert.rejects(ns.shell([command]), /order:attempt-2/);
    await assert.rejects(ns.kubectl('exec', 'ledger2-0', '--', 'ledgerline', 'resume'), UNRECONCILED);
    await assert.rejects(markReconciled('ledger2'), /ledger2-prepare/);
    assert.match(await ns.kubectl('logs', 'job/ledger2-prepare'), UNRECONCILED);
    assert.ok(await isPaused());
    assert.equal(await podsOf('ledger2-gateway'), '');
    await assert.rejects(order('ledger2-reconcile', 'order:attempt-2'), /WOULD_DECLINE/);
    await ns.shell(['kubectl exec ledger2-0 -- rm -r /tmp/old-0 /tmp/old-1 /tmp/old-2', ...download]);
    leaked = await ns.tlsFiles('ledger2-reconcile.gateway-tls');
    await (await Ledgerline.connect(ns.url('ledger2'), { tls: leaked })).close();
  });

  await step('one command replays the lost payments from the old claims', async () => {
    // After a recovery target, the plan needs its exclusions and confirmation.
    assert.match(await ns.shell([`${replay} --yes --exclude none`]), /\b2 replayed.*run ledgerline resume/s);
    assert.equal((await order('ledger2-reconcile', 'order:attempt-2')).duplicate, true);
    await eventually('the mirror has the order again', () => isMirrored('order:attempt-2'));
  });

  await step('after resuming, redelivered attempts pay nothing, and the feeds continue', async () => {
    await markReconciled('ledger2');
    assert.ok(!(await isPaused()));
    await assert.rejects(order('ledger-gateway', 'order'), /VOID/);
    assert.equal((await order('ledger-gateway', 'order:attempt-2')).duplicate, true);
    assert.equal((await topUp(ledger)).duplicate, true);
    await order('ledger-gateway', 'next');
    const balances = await Promise.all(['wallet', 'sales'].map(async (id) => (await ledger.accounts().get(id))?.balance));
    assert.deepEqual(balances, [600n, 1_400n]);
    await payments.verify(ledger);
    await eventually('the feeds have the next order', () => isDelivered('next') && isMirrored('next'));
    await stream.check(ledger);
  });

  await step('the reconcile gateway and its credential are gone', async () => {
    assert.doesNotMatch(await ns.kubectl('get', 'services,deployments,secrets', '-o', 'name'), /ledger2-(reconcile|export)/);
    const connect = async () => (await Ledgerline.connect(ns.url('ledger2'), { tls: leaked })).close();
    await eventually('the certificate is revoked', () => assert.rejects(connect, /revoked/).then(() => true));
  });
});
