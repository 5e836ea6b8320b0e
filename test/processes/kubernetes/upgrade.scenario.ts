// Changes to a running release, under payments: the rollout and the certificate Jobs. The tests run in order.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { connect } from 'node:tls';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import type { KubernetesObject } from '../../../cmd/shared/kubernetes-api.ts';
import { Cleanups } from '../../support/processes.ts';
import { buildImage } from './harness/images.ts';
import { eventually, Namespace } from './harness/namespace.ts';
import { Payments } from './harness/payments.ts';
import { startPostgres, startS3 } from './harness/services.ts';

const NODES = ['ledger-0', 'ledger-1', 'ledger-2'];
const TIMEOUT = '--timeout=20m';
const scope = new Cleanups();
let ns: Namespace;
let s3: Awaited<ReturnType<typeof startS3>>;
let postgres: Awaited<ReturnType<typeof startPostgres>>;
let values: Record<string, unknown>;
let ledger: Ledgerline;
let leaked: Record<string, string>;
let payments: Payments;

before(async () => {
  const image = await buildImage('upgrade');
  [s3, postgres, ns] = await Promise.all([startS3(scope), startPostgres(scope), Namespace.create(scope, 'upgrade')]);
  await ns.setSecret('s3', s3.env);
  await ns.setSecret('books', { url: postgres.url.replace('?', '_missing?') });
  await ns.setSecret('zone', { name: 'UTC' });
  values = {
    image,
    archive: { url: s3.newUrl(), credentialsSecret: 's3' },
    gateway: { replicas: 1, extraEnv: [{ name: 'LEDGERLINE_TIME_ZONE', valueFrom: { secretKeyRef: { name: 'zone', key: 'name' } } }] },
    clients: { shop: { role: 'reader' } },
  };
  await ns.install('ledger', values, TIMEOUT);
  ledger = await ns.connect('ledger', await ns.tlsFiles('ledger-operator-tls'));
  leaked = await ns.readSecret('ledger-shop-tls');
  payments = await Payments.start(scope, ledger);
});
after(() => scope.run());

const upgrade = (changes = {}) => ns.upgrade('ledger', { ...values, ...changes }, TIMEOUT);
const rolloutLog = () => ns.kubectl('logs', 'job/ledger-rollout');
const replaced = async () => [...((await rolloutLog()).match(/(?<=^replacing ledger-)[^-\s]+/gm) ?? [])];
const pods = async () => (await ns.get<{ items: KubernetesObject[] }>('pods', ...NODES)).items.map(({ metadata }) => metadata);
const voters = async () => (await ledger.members()).partitions[0]?.voters.length;
// A change to a pod makes its kubelet refresh the mounted Secrets at once.
const refreshMounts = () => ns.kubectl('annotate', 'pods', ...NODES, '--overwrite', `refreshed=${Date.now()}`);

/** A test after which payments must still succeed. */
const step = (name: string, body: () => Promise<void>) => test(name, () => body().then(() => payments.more()));

step('only the certificate Jobs can read the CA', async () => {
  const canRead = (account: string) =>
    ns.kubectl('auth', 'can-i', 'get', 'secret/ledger-ca', `--as=system:serviceaccount:${ns.name}:${account}`).then(
      () => true,
      () => false,
    );
  assert.deepEqual(await Promise.all(['ledger-certificates', 'ledger-rollout', 'ledger'].map(canRead)), [true, false, false]);
});

step('a wrong S3 key fails the upgrade at the first node, and a rerun does not advance', async () => {
  const mirrors = { books: { databaseSecret: 'books' } };
  await ns.setSecret('s3', { ...s3.env, AWS_SECRET_ACCESS_KEY: 'wrong' });
  for (const [changes, count] of [
    [{}, 1],
    [{ mirrors }, 0],
  ] as const) {
    await assert.rejects(upgrade(changes), /ledger-rollout/);
    assert.match(await rolloutLog(), /the rollout stopped: ledger-\d cannot archive/);
    assert.equal((await replaced()).length, count);
  }
});

step('an upgrade applies new values and corrected Secrets to nodes, gateways and feeds', async () => {
  const broken = /stopped: ledger-(\d)/.exec(await rolloutLog())?.[1];
  await ns.setSecret('s3', s3.env);
  await ns.setSecret('books', { url: postgres.url });
  await ns.setSecret('zone', { name: 'Europe/Berlin' });
  await upgrade({ mirrors: { books: { databaseSecret: 'books' } }, podAnnotations: { upgraded: 'yes' } });
  const order = await replaced();
  assert.equal(order[0], broken);
  assert.deepEqual(order.sort(), ['0', '1', '2', 'gateway', 'mirror']);
  assert.ok((await pods()).every(({ annotations }) => annotations?.upgraded === 'yes'));
  assert.equal(
    (await ns.kubectl('exec', 'deployment/ledger-gateway', '--', 'node', '-p', 'process.env.LEDGERLINE_TIME_ZONE')).trim(),
    'Europe/Berlin',
  );
});

step('a rollback replaces the nodes again', async () => {
  await ns.helm('rollback', 'ledger', '1', TIMEOUT);
  assert.ok((await pods()).every(({ annotations }) => annotations?.upgraded === undefined));
});

step('the daily Job reissues a certificate, and the node presents it', async () => {
  await ns.kubectl('delete', 'secret', 'ledger-0-tls');
  await ns.kubectl('create', 'job', 'renew', '--from=cronjob/ledger-certificates');
  await ns.kubectl('wait', 'job/renew', '--for=condition=complete', '--timeout=3m');
  await refreshMounts();
  const { 'ca.crt': ca, 'tls.crt': cert = '', 'tls.key': key } = await ns.readSecret('ledger-0-tls');
  await eventually('the new certificate', async () => {
    const socket = connect({ host: `ledger-0.ledger.${ns.name}.svc`, port: 7401, ca, cert, key, ALPNProtocols: ['h2'] });
    await once(socket, 'secureConnect');
    const { serialNumber } = socket.getPeerCertificate();
    socket.destroy();
    return serialNumber === new X509Certificate(cert).serialNumber;
  });
});

const readAs = async ({ 'ca.crt': ca = '', 'tls.crt': certificate = '', 'tls.key': key = '' }: Record<string, string>) => {
  await using client = await Ledgerline.connect(ns.url('ledger'), { tls: { ca, certificate, key } });
  await client.members();
};

step('scaling to five nodes and back restarts no other node', async () => {
  const uids = (await pods()).map(({ uid }) => uid);
  await readAs(leaked);
  await upgrade({ replicas: 5, tls: { revoke: { shop: 'leaked' } } });
  assert.equal(await voters(), 5);
  await upgrade();
  assert.equal(await voters(), 3);
  assert.deepEqual(
    (await pods()).map(({ uid }) => uid),
    uids,
  );
});

step('a revoked certificate stays refused without its value, and its replacement works', async () => {
  await refreshMounts();
  await eventually('the refusal', () =>
    readAs(leaked).then(
      () => false,
      (error) => LedgerlineError.is(error) && /revoked/.test(error.message),
    ),
  );
  await readAs(await ns.readSecret('ledger-shop-tls'));
});

test('every acknowledged payment is in the ledger once', () => payments.verify());
