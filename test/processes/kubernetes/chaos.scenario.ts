// One `helm install` gives a cluster with TLS, gateways, an archive, a mirror and a webhook, and survives killed pods.
import assert from 'node:assert/strict';
import { createHmac, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { parse, stringify } from 'yaml';
import { Cleanups, MAIN } from '../../support/processes.ts';
import { buildImage, type Image } from './harness/images.ts';
import { eventually, Namespace, run } from './harness/namespace.ts';
import { Payments } from './harness/payments.ts';
import { startPostgres, startReceiver, startS3 } from './harness/services.ts';

/** Runs in a pod. It sends the same payment to each host in its arguments, and prints the status codes. */
const PAYER = `
const tls = { ca: process.env.CA, cert: process.env.CERTIFICATE, key: process.env.KEY };
const headers = { 'content-type': 'application/json', 'idempotency-key': 'shop:1' };
for (const host of process.argv.slice(1))
  require('node:https')
    .request({ host, port: 7400, method: 'POST', path: '/v1/transfers', headers, ...tls }, (reply) => console.log(reply.resume().statusCode))
    .end(JSON.stringify({ from: 'alice', to: 'shop', amount: '1200' }));`;

const scope = new Cleanups();
const signingKey = randomBytes(32);
let namespace: Namespace;
let image: Image;
let postgres: Awaited<ReturnType<typeof startPostgres>>;
let receiver: Awaited<ReturnType<typeof startReceiver>>;
let operator: NodeJS.ProcessEnv;
let ledger: Ledgerline;
let payments: Payments;
const ledgerline = (...args: string[]) => run(process.execPath, [MAIN, ...args, '--url', namespace.url('ledger')], operator);

after(() => scope.run());

before(async () => {
  [namespace, postgres, receiver] = await Promise.all([Namespace.create(scope, 'chaos'), startPostgres(scope), startReceiver(scope)]);
  const [s3, built] = await Promise.all([startS3(scope), buildImage('chaos')]);
  image = built;
  await namespace.setSecret('s3', s3.env);
  await namespace.setSecret('archive-key', { 'archive.key': randomBytes(32).toString('hex') });
  await namespace.setSecret('books', { url: postgres.url });
  await namespace.setSecret('orders', { secret: `whsec_${signingKey.toString('base64')}` });
  const values = {
    image,
    storage: { size: '100Gi', className: 'ssd' },
    archive: { url: s3.newUrl(), credentialsSecret: 's3', keySecret: 'archive-key' },
    // All machines share the cores of one host, where starting pods can stall a node for a second.
    config: { raft: { electionTimeout: '2s', heartbeatInterval: '250ms' } },
    clients: { shop: { role: 'scoped' } },
    mirrors: { books: { databaseSecret: 'books' } },
    webhooks: { orders: { to: receiver.url, from: 'beginning', secret: 'orders', databaseSecret: 'books', args: ['--allow-http'] } },
  };
  await namespace.install('ledger', values).catch(async (error) => assert.fail(`${error}\n${await namespace.describe()}`));
  const tls = await namespace.tlsFiles('ledger-operator-tls');
  operator = { LEDGERLINE_TLS_CA: tls.ca, LEDGERLINE_TLS_CERTIFICATE: tls.certificate, LEDGERLINE_TLS_KEY: tls.key };
  ledger = await namespace.connect('ledger', tls);
  payments = await Payments.start(scope, ledger);
});

/** Waits until the first pod with this label has succeeded, and returns its log. */
async function outputOf(where: Namespace, label: string): Promise<string> {
  const phase = () => where.kubectl('get', 'pods', '-l', label, '-o', 'jsonpath={.items[*].status.phase}');
  // After a timeout, the assertion below reports the log.
  await eventually('the pod exits', async () => /Succeeded|Failed/.test(await phase()), 300_000).catch(() => undefined);
  const log = await where.kubectl('logs', '-l', label, '--tail=-1');
  assert.equal(await phase(), 'Succeeded', log);
  return log;
}

/** The shipped commands file. Its `kill` first freezes the node, which then cannot react to SIGTERM. */
function writeCommands(): string {
  const file = parse(readFileSync('deploy/chaos/chart.yaml', 'utf8'));
  file.variables.kubectl = `kubectl --context rig --namespace ${namespace.name}`;
  file.commands.kill = `bash '${resolve('test/rigs/kubernetes.sh')}' signal ${namespace.name} {pod} SIGSTOP\n${file.commands.kill}`;
  const path = join(namespace.directory, 'commands.yaml');
  writeFileSync(path, stringify(file));
  return path;
}

test('helm test passes after the installation', async () => {
  assert.match(await namespace.helm('test', 'ledger', '--logs'), /Phase:\s+Succeeded/);
  await payments.more();
});

test('a chaos run with killed and restarted pods passes, and no payment fails', async (t) => {
  const { cluster } = await ledger.status();
  const target = ['--commands', writeCommands(), '--confirm', cluster, '--out', join(namespace.directory, 'run')];
  const output = await ledgerline('chaos', 'run', ...target, '--seed=1', '--duration=30s', '--rate=5', '--max-unavailable=30s');
  t.diagnostic(output);
  assert.match(output, /VERDICT PASS/);
  await payments.more();
  await payments.verify();
});

test('a pod in another namespace pays through the gateways', async () => {
  await ledger.accounts().open([
    { id: 'alice', asset: 'EUR/2', min: null },
    { id: 'shop', asset: 'EUR/2' },
  ]);
  await ledgerline('grants', 'set', 'shop', '--key-prefix', 'shop:', '--debit', 'alice', '--credit', 'shop');
  const shop = await Namespace.create(scope, 'chaos-shop');
  const secret = await namespace.readSecret('ledger-shop-tls');
  await shop.setSecret('tls', { CA: secret['ca.crt'] ?? '', CERTIFICATE: secret['tls.crt'] ?? '', KEY: secret['tls.key'] ?? '' });
  await namespace.kubectl('rollout', 'status', 'deployment/ledger-gateway', '--timeout=3m');
  const container = {
    name: 'payer',
    image: `${image.repository}:${image.tag}`,
    command: ['node', '-e', PAYER, ...['', '.svc', '.svc.cluster.local'].map((suffix) => `ledger-gateway.${namespace.name}${suffix}`)],
    envFrom: [{ secretRef: { name: 'tls' } }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  };
  const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
  const spec = { restartPolicy: 'Never', securityContext, containers: [container] };
  await shop.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'payer', labels: { app: 'payer' } }, spec });
  assert.match(await outputOf(shop, 'app=payer'), /^(20[01]\n){3}$/);
  assert.equal((await ledger.accounts().get('shop'))?.balance, 1200n);
});

test('the mirror catches up and equals the log', async () => {
  await payments.stop();
  const committed = await ledger.committedOffset();
  const pool = postgres.server.pool();
  const mirrored = async () => Number((await pool.query('SELECT count(*) FROM ledger.transactions')).rows[0].count);
  await eventually('the mirror has every offset', async () => (await mirrored()) >= committed);
  await namespace.kubectl('exec', 'deployment/ledger-mirror-books', '--', 'ledgerline', 'mirror', 'verify', '--full');
});

test('the webhook has delivered every transaction that moved money, with a valid signature', async () => {
  const missing = new Set(payments.acknowledged.values());
  const { rows } = await postgres.server.pool().query('SELECT DISTINCT log_offset FROM ledger.postings');
  assert.ok(rows.length > missing.size, 'the mirror also has the payments of other clients');
  for (const row of rows) missing.add(Number(row.log_offset));
  await eventually('no event is missing', () => {
    for (const { body } of receiver.requests) missing.delete(Number(JSON.parse(body).data.offset));
    return missing.size === 0;
  });
  for (const { headers, body } of receiver.requests) {
    const signed = `${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`;
    assert.equal(headers['webhook-signature'], `v1,${createHmac('sha256', signingKey).update(signed).digest('base64')}`);
  }
});

test('the scheduled verification restores the encrypted archive', async (t) => {
  await payments.archived();
  await namespace.kubectl('create', 'job', 'verify', '--from=cronjob/ledger-verify');
  t.diagnostic(await outputOf(namespace, 'job-name=verify'));
});

test('the check of the payments detects a lost one and an extra one', async () => {
  await payments.verify();
  payments.acknowledged.set('load:lost', (await ledger.committedOffset()) + 1);
  await assert.rejects(payments.verify(), /load:lost/);
  payments.acknowledged.delete('load:lost');
  await ledger.accounts().transfer({ key: 'load:extra', from: 'load:bank', to: 'load:shop', amount: 1n });
  await assert.rejects(payments.verify(), /load:extra/);
});
