// Installs the last release from its own manifests. Then runs the procedures of docs/operating/kubernetes.md under
// payments: moves the installation to the chart, and grows its volumes.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { commandsIn, readPage, yamlIn } from '../../support/page.ts';
import { Cleanups } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { buildImage, buildReleasedImage } from './harness/images.ts';
import { eventually, isHelm3, Namespace, run } from './harness/namespace.ts';
import { Payments } from './harness/payments.ts';

const PAGE = 'docs/reference/chart.md#adopt-plain-manifests';
const GROWTH = 'docs/operating/kubernetes.md#grow-the-volumes';
const PODS = ['ledgerline-0', 'ledgerline-1', 'ledgerline-2'];
const secretOf = (name: string, certificate: string): string =>
  `kubectl create secret generic ${name}-tls --from-file="$certs/ca.crt" \\
    --from-file=tls.crt="$certs/${certificate}.crt" --from-file=tls.key="$certs/${certificate}.key"`;
/** These run in the source of the last release, which has the manifests. */
const INSTALLATION = [
  ...PODS.flatMap((pod) => [`ledgerline certs init ${pod} --san ${pod}.ledgerline --dir "$certs"`, secretOf(pod, pod)]),
  'kubectl create configmap ledgerline-crl --from-file="$certs/crl.pem"',
  'kubectl apply -k deploy/kubernetes',
  'ledgerline certs issue gateway --role admin --san ledgerline-gateway --san localhost --dir "$certs"',
  secretOf('ledgerline-gateway', 'gateway'),
  'TOKEN=$(ledgerline gateway token create shop --role writer --tokens "$certs/tokens.txt")',
  'kubectl create secret generic ledgerline-gateway-tokens --from-file="$certs/tokens.txt"',
  'kubectl apply -k deploy/kubernetes/gateway',
];
const scope = new Cleanups();
let ns: Namespace;
let payments: Payments;
let values: object;
let token = '';

const certs = (file = ''): string => join(ns.directory, 'certs', file);
const fieldOf = (path: string, ...objects: string[]) => ns.kubectl('get', ...objects, '-o', `jsonpath={.items[*].${path}}`);

const shell = (commands: readonly string[]) => ns.shell(commands, { certs: certs() });

/** Runs the commands of a section for the release `ledgerline`, with these changes to its values. */
async function follow(section: string, changes: object, only = /^/): Promise<void> {
  values = { ...values, ...changes };
  await ns.writeValues(values);
  const commands = commandsIn(readPage(section)).filter((command) => only.test(command));
  const omitted = (await isHelm3()) ? ' --server-side=false' : '';
  await shell(commands.map((command) => command.replace(omitted, '').replace(/\bledger\b/g, 'ledgerline')));
}

/** Pays with the original token and CA. */
function payThrough(host: string): Promise<string> {
  const headers = [`Authorization: Bearer ${token}`, `Idempotency-Key: ${host}`, 'Content-Type: application/json'];
  const request = [...headers.flatMap((header) => ['-H', header]), '-d', '{"from": "bank", "to": "shop", "amount": 1}'];
  return run('curl', [
    '-sS',
    '--fail-with-body',
    '--noproxy',
    '*',
    '--max-time',
    '30',
    '--cacert',
    certs('ca.crt'),
    ...request,
    `https://${host}:7400/v1/transfers`,
  ]);
}

before(async () => {
  ns = await Namespace.create(scope, 'move');
  await buildReleasedImage(LAST_RELEASE);
  values = { ...yamlIn(PAGE), image: await buildImage('move') };
  const { directory, main } = await releasedVersion(LAST_RELEASE);
  const output = await shell([
    `cd '${directory}/source'`,
    `ledgerline() { '${process.execPath}' '${main}' "$@"; }`,
    ...INSTALLATION,
    'kubectl scale deployment/ledgerline-gateway --replicas=1',
    'printf %s "$TOKEN"',
  ]);
  token = output.split('\n').at(-1) ?? '';
  await ns.ready(...PODS);
  const ledger = await ns.connect('ledgerline', { ca: certs('ca.crt'), certificate: certs('operator.crt'), key: certs('operator.key') });
  await ledger.accounts().open([
    { id: 'bank', asset: 'EUR/2', min: null },
    { id: 'shop', asset: 'EUR/2' },
  ]);
  payments = await Payments.start(scope, ledger);
  await eventually('the old gateway pays', () => payThrough('ledgerline-gateway').then(Boolean));
});
after(() => scope.run());

test('a move without `fromManifests` fails, and payments continue', async () => {
  await assert.rejects(follow(PAGE, { fromManifests: false, gateway: { replicas: 1 } }), /immutable|Forbidden: updates/);
  await payThrough('ledgerline-gateway');
  await payments.more();
});

test('the corrected move keeps the volumes, CA, tokens and addresses', async () => {
  const kept = async () => [
    await fieldOf('metadata.uid', 'pvc'),
    await fieldOf('spec.clusterIP', 'services'),
    JSON.parse(await payThrough('ledgerline-gateway')).offset,
  ];
  const original = await kept();
  await follow(PAGE, { fromManifests: true }, /^helm/);
  await ns.kubectl('rollout', 'status', 'deployment/ledgerline-gateway', '--timeout=3m');
  assert.equal(await fieldOf('spec.containers[0].image', 'pod', ...PODS), PODS.map(() => 'ledgerline:move').join(' '));
  await eventually('the gateway pays under its qualified name', () => payThrough(`ledgerline-gateway.${ns.name}.svc`).then(Boolean));
  assert.deepEqual(await kept(), original);
  await payments.more();
  await ns.helm('test', 'ledgerline');
});

test('recreating the adopted StatefulSet drops the fields of the manifests, and payments continue', async () => {
  const directories = () => fieldOf('spec.containers[0].workingDir', 'pod', ...PODS);
  assert.equal(await directories(), '/tmp /tmp /tmp');
  await follow(GROWTH, {}, /^(kubectl delete|helm)/);
  assert.equal(await directories(), '');
  await payments.more();
});

test('the volumes grow without a restart', async () => {
  const pods = await fieldOf('metadata.uid', 'pod', ...PODS);
  await follow(GROWTH, { storage: { size: '200Gi' } });
  assert.equal(await fieldOf('spec.resources.requests.storage', 'pvc'), '200Gi 200Gi 200Gi');
  assert.equal(await fieldOf('spec.volumeClaimTemplates[0].spec.resources.requests.storage', 'statefulsets'), '200Gi');
  assert.equal(await fieldOf('status.readyReplicas', 'statefulsets'), '3');
  assert.equal(await fieldOf('metadata.uid', 'pod', ...PODS), pods);
  await payments.more();
  await payments.verify();
});
