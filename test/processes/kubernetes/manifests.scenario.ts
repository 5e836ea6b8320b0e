// Runs deploy/kubernetes, its rollout script and its restore overlay under payments, none of which may fail.
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { ClusterMembers, Ledgerline, TlsOptions } from '@ledgerline/client';
import { parse, stringify } from 'yaml';
import { ensureCertificates } from '../../../cmd/shared/authority.ts';
import { Cleanups } from '../../support/processes.ts';
import { buildImage, type Image } from './harness/images.ts';
import { eventually, Namespace, run } from './harness/namespace.ts';
import { Payments } from './harness/payments.ts';
import { startS3 } from './harness/services.ts';

const REPLICAS_MAX = 5;

const scope = new Cleanups();
let namespace: Namespace;
let s3: Awaited<ReturnType<typeof startS3>>;
let archiveUrl: string;
let tls: TlsOptions;
let ledger: Ledgerline;
let payments: Payments;
const kubectl = (...args: string[]): Promise<string> => namespace.kubectl(...args);

after(() => scope.run());

before(async () => {
  let image: Image;
  [s3, image, namespace] = await Promise.all([startS3(scope), buildImage('manifests'), Namespace.create(scope, 'manifests')]);
  copyManifests(image);
  archiveUrl = useNewArchive();
  await namespace.setSecret('s3', s3.env);
  tls = await makeCertificates();
  await kubectl('apply', '-k', join(namespace.directory, 'kubernetes'));
});

/** Sets the image and the archive's credentials in a copy, as an operator does. */
function copyManifests({ repository, tag }: Image): void {
  for (const name of ['kubernetes', 'kubernetes-restore'])
    cpSync(join('deploy', name), join(namespace.directory, name), { recursive: true });
  const file = join(namespace.directory, 'kubernetes', 'kustomization.yaml');
  const kustomization = parse(readFileSync(file, 'utf8'));
  const patch = [{ op: 'add', path: '/spec/template/spec/containers/0/envFrom', value: [{ secretRef: { name: 's3' } }] }];
  kustomization.patches.push({ target: { kind: 'StatefulSet' }, patch: stringify(patch) });
  writeFileSync(file, stringify({ ...kustomization, images: [{ name: 'ledgerline', newName: repository, newTag: tag }] }));
}

function useNewArchive(): string {
  const [file, url] = [join(namespace.directory, 'kubernetes', 'node.yaml'), s3.newUrl()];
  cpSync('deploy/kubernetes/node.yaml', file);
  appendFileSync(file, stringify({ archive: { url } }));
  return url;
}

/** Creates a secret for every pod, and returns the operator's TLS files. */
async function makeCertificates(): Promise<TlsOptions> {
  const certs = join(namespace.directory, 'certs');
  const places = Array.from({ length: REPLICAS_MAX }, (_, place) => `ledgerline-${place}`);
  await ensureCertificates(certs, { nodes: places, days: 1 });
  const filesOf = (name: string): string[] => [join(certs, 'ca.crt'), join(certs, `${name}.crt`), join(certs, `${name}.key`)];
  for (const place of places) {
    const files = filesOf(place).map((file, at) => `--from-file=${['ca.crt', 'tls.crt', 'tls.key'][at]}=${file}`);
    await kubectl('create', 'secret', 'generic', `${place}-tls`, ...files);
  }
  const [ca = '', certificate = '', key = ''] = filesOf('operator');
  return { ca, certificate, key };
}

/** Waits until the members are exactly one voter for each of these pods, and all partitions have converged. */
async function votersIn(places: readonly number[]): Promise<readonly string[]> {
  const names = places.map((place) => `ledgerline-${place}`);
  let members: ClusterMembers | undefined;
  const isThere = ({ intended, stragglers }: ClusterMembers): boolean =>
    stragglers.length === 0 && intended.learners.length === 0 && intended.voters.map(placeOf).join() === names.join();
  await eventually(`voters in ${names.join()}`, async () => {
    members = await ledger.members().catch(() => undefined);
    return members !== undefined && isThere(members);
  }).catch((cause) => {
    throw new Error(`the members are ${JSON.stringify(members?.intended)}`, { cause });
  });
  return members?.intended.voters ?? [];
}

/** Returns the pod of a node: `ledgerline-2-5f0c11ab` runs in `ledgerline-2`. */
function placeOf(id: string): string {
  return id.split('-').slice(0, 2).join('-');
}

async function rolledOut(): Promise<void> {
  await run('sh', ['deploy/kubernetes-rollout.sh', '--namespace', namespace.name], { TIMEOUT_SECONDS: '300' });
}

async function scaleToZero(): Promise<void> {
  await kubectl('scale', 'statefulset/ledgerline', '--replicas=0');
  await eventually('no pod exists', async () => (await kubectl('get', 'pods')) === '');
}

test('three pods form a cluster', async () => {
  await rolledOut();
  ledger = await namespace.connect('ledgerline', tls);
  assert.deepEqual(await votersIn([0, 1, 2]), ['ledgerline-0', 'ledgerline-1', 'ledgerline-2']);
  assert.match(await kubectl('exec', 'ledgerline-0', '--', 'ledgerline', 'status'), /ledgerline-2/);
  payments = await Payments.start(scope, ledger);
  await payments.more();
});

test('a rolling update restarts one pod at a time, and every node keeps its data', async () => {
  await kubectl('rollout', 'restart', 'statefulset/ledgerline');
  await rolledOut();
  assert.deepEqual(await votersIn([0, 1, 2]), ['ledgerline-0', 'ledgerline-1', 'ledgerline-2']);
  await payments.more();
});

test('a pod that lost its volume rejoins automatically under a new id', async () => {
  await namespace.loseVolumes('ledgerline-2');
  await eventually('the old node is gone', async () => !(await ledger.members()).intended.voters.includes('ledgerline-2'));
  const [, , second = ''] = await votersIn([0, 1, 2]);
  assert.match(second, /^ledgerline-2-[0-9a-f]{8}$/);
  await rolledOut();
  await namespace.loseVolumes('ledgerline-0');
  await eventually('the old node is gone', async () => !(await ledger.members()).intended.voters.includes('ledgerline-0'));
  assert.match((await votersIn([0, 1, 2]))[0] ?? '', /^ledgerline-0-[0-9a-f]{8}$/);
  await rolledOut();
  await payments.more();
});

test('a drain evicts one pod, and the next only after all others have caught up', async () => {
  const evict = async (pod: string): Promise<string> => {
    const file = join(namespace.directory, 'eviction.json');
    writeFileSync(file, JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod, namespace: namespace.name } }));
    return kubectl('create', '--raw', `/api/v1/namespaces/${namespace.name}/pods/${pod}/eviction`, '-f', file).catch(String);
  };
  assert.match(await evict('ledgerline-1'), /Success/);
  assert.match(await evict('ledgerline-2'), /disruption budget/);
  await eventually('the next one may go', async () => (await evict('ledgerline-2')).includes('Success'));
  await rolledOut();
  await payments.more();
});

test('scaling up adds voters, scaling down removes them, and their pod identities can be reused', async () => {
  await kubectl('scale', 'statefulset/ledgerline', '--replicas=5');
  const five = await votersIn([0, 1, 2, 3, 4]);
  await payments.more();
  await kubectl('scale', 'statefulset/ledgerline', '--replicas=3');
  assert.deepEqual(await votersIn([0, 1, 2]), five.slice(0, 3));
  await payments.more();
  await eventually('the pods are gone', async () => !(await kubectl('get', 'pods')).includes('ledgerline-3'));
  await kubectl('scale', 'statefulset/ledgerline', '--replicas=4');
  const [, , , fourth] = await votersIn([0, 1, 2, 3]);
  assert.notEqual(fourth, five[3], 'an id is used once');
  await kubectl('scale', 'statefulset/ledgerline', '--replicas=3');
  await votersIn([0, 1, 2]);
  await rolledOut();
  await payments.more();
});

test('all nodes return after scaling to zero and back', async () => {
  const voters = await votersIn([0, 1, 2]);
  await scaleToZero();
  await kubectl('scale', 'statefulset/ledgerline', '--replicas=3');
  await rolledOut();
  assert.deepEqual(await votersIn([0, 1, 2]), voters);
  await payments.more();
});

test('no payment failed, and every node has every acknowledged one', async () => {
  await payments.verify();
  const to = await ledger.committedOffset();
  const logs: Map<number, unknown>[] = [];
  for (const node of await votersIn([0, 1, 2])) {
    const log = new Map<number, unknown>();
    for await (const { offset, key, data } of ledger.tail({ from: 1, to, node })) log.set(offset, { key, data });
    for (const [key, offset] of payments.acknowledged) assert.ok(log.has(offset), `${key} on ${node}`);
    logs.push(log);
  }
  assert.deepEqual(logs.slice(1), [logs[0], logs[0]]);
});

test('the overlay restores the archive after the loss of all volumes', async () => {
  await payments.archived();
  await ledger.close();
  await scaleToZero();
  await kubectl('delete', 'pvc', '-l', 'app.kubernetes.io/name=ledgerline');
  useNewArchive();
  await kubectl('apply', '-k', join(namespace.directory, 'kubernetes-restore'));
  for (const pod of ['ledgerline-0', 'ledgerline-1', 'ledgerline-2']) {
    await eventually(`${pod} runs`, async () => (await kubectl('get', 'pod', pod)).includes('Running'));
    await kubectl('exec', pod, '--', 'ledgerline', 'restore', archiveUrl, '--replace', '--config', '/etc/ledgerline/node.yaml');
  }
  await scaleToZero();
  await kubectl('apply', '-k', join(namespace.directory, 'kubernetes'));
  await rolledOut();
  await kubectl('exec', 'ledgerline-0', '--', 'ledgerline', 'resume', '--force');
  payments.resume(await namespace.connect('ledgerline', tls));
  await payments.more();
  await payments.verify();
});
