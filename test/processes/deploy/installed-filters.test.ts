// Both installers refuse a feed that would stop at its filters, before they change anything. The cluster is real.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { filterRefusal } from '../../../cmd/cli/delivery/filter-refusal.ts';
import { runInstall } from '../../../cmd/cli/deploy/run-deploy.ts';
import type { InstalledFeed } from '../../../cmd/install/installed-feed.ts';
import { issue } from '../../../cmd/shared/authority.ts';
import { KubernetesApi } from '../../../cmd/shared/kubernetes-api.ts';
import { type DevCluster, freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { fakeKubernetes } from '../../support/kubernetes-api.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, startCluster, temporaryDirectory, variablesFor } from '../../support/processes.ts';
import { TestMachine, testSite } from '../../support/site.ts';
import { environmentOf, find, type Manifest, render } from '../../unit/deploy/chart-rendering.ts';

const WEBHOOK = { to: 'https://orders.example.com', from: 'beginning' };
const REFUSED = [
  [['--account', 'sellers:*'], /orders would stop at its next start: .*'sellers:\*' is not a wildcard/],
  [['--declined', '--type=transaction.committed'], /names a type of event/],
  [['--tag', 'shop=Al\'s "$1" \\ *'], /is not a wildcard/],
  [['--account-prefix=users:*:', '--partition', '1'], /is not a wildcard/],
] as const;
const ACCEPTED = [
  ['--account', 'literal:*'],
  ['--account-prefix=sellers:', '--type', 'order.paid'],
];

const cleanups = new Cleanups();
let cluster: DevCluster;
let certs: string;

before(async () => {
  const directory = await temporaryDirectory(cleanups);
  cluster = await startCluster(cleanups, { directory, nodes: 1, isTls: true });
  certs = join(directory, 'certs');
  for (const args of [
    ['accounts', 'open', 'literal:*', '--asset', 'EUR/2'],
    ['grants', 'set', 'limited', '--read', 'sellers:*'],
  ]) {
    const { code, err } = await commandInProcess([...args, '--url', cluster.url], { env: variablesFor(cluster) });
    assert.equal(code, 0, err);
  }
});
after(() => cleanups.run());

test('install.sh refuses the filters of an installed feed, unless the ledger has the name or is unreachable', async (t) => {
  const { path, init } = await testSite(t);
  cpSync(certs, path('site/certs'), { recursive: true });
  const notes: string[] = [];
  const work = { signal: t.signal, note: (text: string) => void notes.push(text) };
  let { url } = cluster;
  const machine = Object.assign(new TestMachine(path('root')), {
    filterRefusal: (feed: InstalledFeed) => filterRefusal({ ...feed, url }, work),
  });
  const context = { env: {}, signal: t.signal, isTerminal: false, async sleep() {}, streams: { out() {}, err() {} } };
  const install = async (args: readonly string[], callers: readonly string[] = []) => {
    const feed = { ...WEBHOOK, databaseFile: 'books.url' };
    const webhooks = { orders: { ...feed, args }, limited: { ...feed, role: 'scoped', args: callers } };
    await init({ hosts: ['n1'], archive: { enabled: false }, webhooks });
    machine.calls.length = 0;
    await runInstall({ bundle: path('site/n1') }, context, machine);
  };
  const installed = () => readFileSync(path('root/etc/ledgerline-feed/orders/environment'), 'utf8');
  await install([]);
  const first = installed();
  for (const [args, message] of REFUSED) {
    await assert.rejects(install(args), { message, hint: /needs a `move`/ });
    assert.deepEqual([machine.calls, installed()], [[], first]);
  }
  await assert.rejects(install([], ['--caller', 'till']), /limited would stop .*grant of 'limited'/);
  for (const args of ACCEPTED) await install(args);
  assert.deepEqual(notes, []);

  url = `ledgerline://127.0.0.1:${(await freePorts(1))[0]}`;
  await install(REFUSED[0][0]);
  assert.match(notes.join(), /^cannot check the filters of orders/);
});

test("the chart's first hook refuses the filters of a feed that has a certificate", { skip: needs('Helm') }, async (t) => {
  const [{ api, objects }, root] = await Promise.all([fakeKubernetes(t), temporaryDirectory(t)]);
  t.mock.method(KubernetesApi, 'required', async () => api);
  await issue(certs, { name: 'orders', role: 'reader', days: 1 }, { isNew: true });
  const prepare = async (settings: object) => {
    const webhooks = { orders: { ...WEBHOOK, secret: 'orders', databaseSecret: 'books', ...settings } };
    const manifests = render({ image: { repository: 'ledgerline' }, archive: { enabled: false }, webhooks });
    const job = find(manifests, 'Job/ledger-prepare');
    const { containers, volumes = [] } = job.spec.template.spec;
    const { LEDGERLINE_HELM_SPEC: spec = '', ...variables } = environmentOf(job);
    const env = { ...variables, LEDGERLINE_URL: cluster.url, LEDGERLINE_HELM_SPEC: spec.replaceAll('/etc/', `${root}/etc/`) };
    const { name } = volumes.find(({ secret }: Manifest) => secret.secretName === 'ledger-orders-tls' && secret.optional) ?? {};
    const mount = containers[0].volumeMounts?.find((one: Manifest) => one.name === name)?.mountPath;
    objects.clear();
    return { mount, ...(await commandInProcess(containers[0].args, { env })) };
  };
  const { code, err, mount } = await prepare({ args: REFUSED[0][0] });
  assert.equal(code, 0, err);
  cpSync(join(certs, 'ca.crt'), join(root, mount, 'ca.crt'));
  for (const type of ['crt', 'key']) writeFileSync(join(root, mount, `tls.${type}`), readFileSync(join(certs, `orders.${type}`)));
  for (const [args, message] of REFUSED) {
    const refused = await prepare({ args });
    assert.match(refused.err, message);
    assert.deepEqual([refused.code, objects.size], [2, 0]);
  }
  for (const settings of [...ACCEPTED.map((args) => ({ args })), { args: REFUSED[0][0], replicas: 0 }]) {
    const accepted = await prepare(settings);
    assert.doesNotMatch(accepted.err, /cannot check/);
    assert.equal(accepted.code, 0, accepted.err);
  }
});
