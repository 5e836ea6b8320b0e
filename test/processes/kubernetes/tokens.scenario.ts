// Follows "Use a service account" of docs/operating/kubernetes.md: a client switches from its certificate to a
// projected token, and pays until it is removed. The tests run in order, and wait eight minutes for the rotation.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ledgerline } from '@ledgerline/client';
import { commandsIn, readPage, yamlIn } from '../../support/page.ts';
import { Cleanups } from '../../support/processes.ts';
import { buildImage } from './harness/images.ts';
import { eventually, Namespace } from './harness/namespace.ts';
import type { PodAttempt } from './harness/paying-pod.ts';

const SECTION = 'docs/operating/kubernetes.md#use-a-service-account';
const GATEWAY = 'https://ledger-gateway.tokens.svc:7400';
const TIMEOUT = '--timeout=20m';
const scope = new Cleanups();
let ns: Namespace;
let pay: Namespace;
let values: object;
let ledger: Ledgerline;
let firstOffset: number;

const upgrade = (changes = {}) => ns.upgrade('ledger', { ...values, ...yamlIn(SECTION), ...changes }, TIMEOUT);
const receipts = async () => (await attempts()).filter(({ status }) => status === 200);

async function attempts(pod = 'checkout'): Promise<PodAttempt[]> {
  return ((await pay.kubectl('logs', pod)).match(/^\{.*\}$/gm) ?? []).map((line) => JSON.parse(line));
}

function lastStatusIs(status: number, pod = 'checkout'): Promise<void> {
  return eventually(`${pod} gets ${status}`, async () => (await attempts(pod)).at(-1)?.status === status);
}

async function morePayments(): Promise<void> {
  const { length } = await receipts();
  await eventually('payments continue', async () => (await receipts()).length > length + 4);
}

/** Starts the manual's pod under the service account of this name, with a program and the `restricted` settings. */
async function startPod(name: string): Promise<void> {
  const pod = yamlIn(SECTION, 1);
  const [container] = pod.spec.containers;
  const [{ mountPath }] = container.volumeMounts;
  const program = readFileSync(join(import.meta.dirname, 'harness/paying-pod.js'), 'utf8');
  Object.assign(container, {
    image: 'ledgerline:tokens',
    command: ['node', '--input-type=module', '--eval', program, GATEWAY, mountPath],
    env: [{ name: 'NODE_EXTRA_CA_CERTS', value: `${mountPath}/ca.crt` }],
    securityContext: {
      runAsNonRoot: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  });
  await pay.apply(JSON.parse(JSON.stringify(pod).replaceAll('"checkout"', `"${name}"`)));
}

before(async () => {
  const image = await buildImage('tokens');
  [ns, pay] = await Promise.all([Namespace.create(scope, 'tokens'), Namespace.create(scope, 'pay')]);
  values = { image, archive: { enabled: false }, gateway: { replicas: 1 }, config: { raft: { electionTimeout: '2s' } } };
  await ns.install('ledger', { ...values, clients: { shop: { role: 'scoped' } } }, TIMEOUT);
  ledger = await ns.connect('ledger', await ns.tlsFiles('ledger-operator-tls'));
  await ledger.accounts().open([
    { id: 'wallets:1', asset: 'EUR/2', min: null },
    { id: 'shop:sales', asset: 'EUR/2' },
  ]);
  await ledger.accounts().grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', debit: ['wallets:*'], credit: ['shop:*'] });
  const shop = await ns.connect('ledger', await ns.tlsFiles('ledger-shop-tls'));
  firstOffset = (await shop.accounts().transfer({ key: 'shop:0', from: 'wallets:1', to: 'shop:sales', amount: 1n })).offset;
});
after(() => scope.run());

test("a pod needs its own grant but no Secret, and its retry of the certificate's payment is a duplicate", async () => {
  const [grant = '', ...others] = commandsIn(readPage(SECTION));
  await ns.shell(others);
  await startPod('checkout');
  assert.match(await upgrade({ tls: { revoke: { shop: 'replaced' } } }), /grants set k8s:shop/);
  await lastStatusIs(403);
  await ns.shell([grant]);
  await lastStatusIs(200);
  const [first] = await receipts();
  assert.deepEqual([first?.key, first?.offset, first?.duplicate], ['shop:0', firstOffset, true]);
  assert.equal(await pay.kubectl('get', 'secrets', '-o', 'name'), '');
  await eventually('the audit log has the subject', async () =>
    /"event":"write".*"subject":"system:serviceaccount:pay:checkout"/.test(await ns.kubectl('logs', 'deployment/ledger-gateway')),
  );
});

test('a pod of another service account gets 403', async () => {
  await startPod('default');
  await lastStatusIs(403, 'default');
  await pay.kubectl('delete', 'pod', 'default', '--grace-period=1');
});

test("the gateway's service account has only the rights of every account", async () => {
  const rightsOf = (account: string) => ns.kubectl('auth', 'can-i', '--list', `--as=system:serviceaccount:${ns.name}:${account}`);
  assert.equal(await rightsOf('ledger-gateway'), await rightsOf('default'));
});

test('an invalid issuer fails the upgrade, and payments continue', async () => {
  const staff = { audiences: ['console'], keys: { file: 'missing.json' }, rules: [{ claims: { groups: 'finance' }, role: 'reader' }] };
  await assert.rejects(upgrade({ gateway: { replicas: 1, issuers: { staff } } }), /ledger-rollout/);
  await morePayments();
  await upgrade();
});

test('payments continue without a refusal when the kubelet rotates the token', async () => {
  const { expiry } = (await receipts())[0] ?? assert.fail('no payment was acknowledged');
  // The kubelet rotates a token after 80 % of its 600 seconds.
  await sleep(Math.max(0, (expiry - 120) * 1000 - Date.now()));
  await eventually('a new token pays', async () => (await receipts()).some((one) => one.expiry > expiry));
  await morePayments();
  const statuses = (await attempts()).map(({ status }) => status);
  assert.doesNotMatch(statuses.slice(statuses.indexOf(200)).join(), /4\d\d/);
});

test('removing the client ends its access', async () => {
  await upgrade({ clients: {} });
  const { length } = await receipts();
  await eventually('a refusal', async () => [401, 429].includes((await attempts()).at(-1)?.status ?? 0));
  assert.equal((await receipts()).length, length);
});

test('every acknowledged payment is in the ledger once', async (t) => {
  const acknowledged = new Set((await receipts()).map(({ key, offset }) => `${key} ${offset}`));
  // An attempt whose response was lost before the removal may have committed.
  const unsettled = (await attempts()).at(-1)?.key;
  const posted: string[] = [];
  for await (const { key, offset } of ledger.accounts().statement('shop:sales')) posted.push(`${key} ${offset}`);
  const settled = posted.filter((line) => acknowledged.has(line) || !line.startsWith(`${unsettled} `));
  assert.deepEqual(settled.sort(), [...acknowledged].sort());
  assert.ok(posted.length <= settled.length + 1);
  assert.equal((await ledger.accounts().get('shop:sales'))?.balance, BigInt(posted.length));
  t.diagnostic(`${posted.length} payments`);
});
