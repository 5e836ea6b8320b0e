// Type-checks the Kubernetes manifests against the published types, which detects invalid values and misspelt keys.
// Also checks that the configuration is valid for every pod.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { parse } from 'yaml';
import { loadConfig, parseConfig } from '../../../cmd/server/server-config.ts';
import { MEMBERS_MAX } from '../../../consensus/vocabulary/limits.ts';

const FOLDER = 'deploy/kubernetes';
/** The kinds in use, each with its module. */
const MODULES: Readonly<Record<string, string>> = {
  Service: 'core/v1',
  ServiceAccount: 'core/v1',
  Role: 'rbac/v1',
  RoleBinding: 'rbac/v1',
  StatefulSet: 'apps/v1',
  Deployment: 'apps/v1',
  PodDisruptionBudget: 'policy/v1',
};

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
}

interface Kustomization {
  readonly resources: readonly string[];
  readonly images: readonly object[];
  readonly configMapGenerator: readonly { readonly name: string; readonly files: readonly string[] }[];
}

interface StatefulSet {
  readonly spec: { readonly replicas: number; readonly template: { readonly spec: PodSpec } };
}

interface PodSpec {
  readonly containers: readonly {
    readonly workingDir: string;
    readonly env: readonly { readonly name: string; readonly value?: string }[];
    readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
  }[];
  readonly volumes: readonly {
    readonly name: string;
    readonly projected?: { readonly sources: readonly { readonly secret: { readonly name: string; readonly items: readonly Item[] } }[] };
  }[];
}

interface Item {
  readonly key: string;
  readonly path: string;
}

const read = (name: string): unknown => parse(readFileSync(join(FOLDER, name), 'utf8'));
const kustomization = read('kustomization.yaml') as Kustomization;
const gateway = read('gateway/kustomization.yaml') as Kustomization;
const configurations = kustomization.configMapGenerator.flatMap(({ files }) => files);

let scratch = '';
before(() => {
  scratch = mkdtempSync(join(tmpdir(), 'kubernetes-'));
  symlinkSync(join(process.cwd(), 'node_modules'), join(scratch, 'node_modules'));
});
after(() => rmSync(scratch, { recursive: true, force: true }));

/** Returns the compiler's errors for these manifests, one per line. */
function mistakesIn(manifests: readonly Manifest[]): string[] {
  const text = manifests.map((manifest, at) => {
    const { apiVersion, kind } = manifest;
    const type = `import('kubernetes-types/${MODULES[kind]}').${kind}`;
    return `export const manifest${at}: ${type} = ${JSON.stringify({ ...manifest, apiVersion, kind })};`;
  });
  writeFileSync(join(scratch, 'manifests.ts'), text.join('\n'));
  const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'esnext', '--moduleResolution', 'bundler', '--types', ''];
  const compiler = join(process.cwd(), 'node_modules/typescript/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [compiler, ...flags, 'manifests.ts'], { cwd: scratch, encoding: 'utf8' });
  return stdout.split('\n').filter((line) => line.includes('error'));
}

test('the manifests match the Kubernetes types, and a misspelt key is detected', () => {
  const manifests = [...kustomization.resources, ...gateway.resources.map((name) => `gateway/${name}`)].map(
    (name) => read(name) as Manifest,
  );
  assert.deepEqual(mistakesIn(manifests), []);
  const misspelt = manifests.map((manifest) => JSON.parse(JSON.stringify(manifest).replace('podManagementPolicy', 'podManagmentPolicy')));
  assert.match(mistakesIn(misspelt).join('\n'), /podManagmentPolicy/);
});

test('the shared configuration is valid for every pod name', async () => {
  assert.deepEqual(configurations, ['node.yaml']);
  const { spec } = read('stateful-set.yaml') as StatefulSet;
  const load = (pod: number) => loadConfig(join(FOLDER, 'node.yaml'), { LEDGERLINE_NODE_ID: `ledgerline-${pod}` });
  const first = await load(0);
  assert.equal(first.pod?.first.length, spec.replicas);
  for (let pod = 1; pod < spec.replicas; pod++) assert.deepEqual((await load(pod)).cluster, first.cluster);
  assert.equal((await load(spec.replicas)).cluster.kind, 'join');
  // Every file in the folder is in use.
  const used = ['kustomization.yaml', 'gateway', ...kustomization.resources, ...configurations];
  assert.deepEqual(readdirSync(FOLDER).sort(), used.sort());
});

test('commands in a pod can write to the temporary directory and to the working directory', () => {
  const { containers, volumes } = (read('stateful-set.yaml') as StatefulSet).spec.template.spec;
  const mount = containers[0]?.volumeMounts.find(({ mountPath }) => mountPath === '/tmp');
  const volume = volumes.find(({ name }) => name === mount?.name);
  assert.deepEqual([containers[0]?.workingDir, volume], ['/tmp', { name: 'scratch', emptyDir: {} }]);
});

test('the gateways have the image of the nodes, and neither selects the pods of the other', () => {
  assert.deepEqual(gateway.images, kustomization.images);
  assert.deepEqual(readdirSync(join(FOLDER, 'gateway')).sort(), ['kustomization.yaml', ...gateway.resources].sort());
  const labelsIn = (files: readonly string[]): Set<string | undefined> => {
    const text = JSON.stringify(files.map(read));
    return new Set([...text.matchAll(/"(?:labels|matchLabels|selector)":(\{[^{}]*\})/g)].map(([, labels]) => labels));
  };
  assert.deepEqual(labelsIn(kustomization.resources), new Set(['{"app.kubernetes.io/name":"ledgerline"}']));
  assert.deepEqual(
    labelsIn(gateway.resources.map((name) => `gateway/${name}`)),
    new Set(['{"app.kubernetes.io/name":"ledgerline-gateway"}']),
  );
});

test('every possible pod has the certificate of its identity', async () => {
  const { containers, volumes } = (read('stateful-set.yaml') as StatefulSet).spec.template.spec;
  const [{ env, volumeMounts } = assert.fail('there is a container')] = containers;
  const folder = volumeMounts.find(({ name }) => name === 'certificates')?.mountPath ?? '';
  const [crl, ...sources] = volumes.find(({ name }) => name === 'certificates')?.projected?.sources ?? [];
  const items = sources.map((_, pod) => ({ key: 'crl.pem', path: `ledgerline-${pod}/crl.pem` }));
  assert.deepEqual(crl, { configMap: { name: 'ledgerline-crl', optional: true, items } });
  assert.equal(sources.length, MEMBERS_MAX);
  // The documented addition for a cluster that has no TLS yet.
  const file = join(FOLDER, 'node.yaml');
  const text = `${readFileSync(file, 'utf8')}tls: { plain: accepted }\n`;
  for (const [pod, { secret }] of sources.entries()) {
    const name = `ledgerline-${pod}`;
    const variables = env.flatMap((one) => (one.value === undefined ? [] : [[one.name, one.value.replace('$(LEDGERLINE_NODE_ID)', name)]]));
    const podEnvironment = { ...Object.fromEntries(variables), LEDGERLINE_NODE_ID: name };
    const { tls } = await loadConfig(file, podEnvironment);
    assert.deepEqual(parseConfig(text, { file, env: podEnvironment }).tls, { ...tls, plain: 'accepted' });
    const fileOf = (key: string): string => join(folder, secret.items.find((item) => item.key === key)?.path ?? '');
    // These are the key names that cert-manager uses.
    assert.deepEqual([secret.name, tls], [`${name}-tls`, { ca: fileOf('ca.crt'), certificate: fileOf('tls.crt'), key: fileOf('tls.key') }]);
  }
});
