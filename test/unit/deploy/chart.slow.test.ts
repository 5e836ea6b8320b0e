// Checks what the chart renders, with the product's own parsers. test/processes/kubernetes runs it on a cluster.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { parse } from 'yaml';
import * as z from 'zod';
import { parser } from '../../../cmd/cli/command-line.ts';
import { type CommandHost, ParsedCommand } from '../../../cmd/cli/common/declaration.ts';
import { gatewaySettings } from '../../../cmd/cli/gateway/gateway-flags.ts';
import { parseIssuers } from '../../../cmd/gateway/issuers-file.ts';
import { checkProtected } from '../../../cmd/gateway/settings.ts';
import { certificatesSpec } from '../../../cmd/install/kubernetes/certificates.ts';
import { parseRequest } from '../../../cmd/install/kubernetes/restore-value.ts';
import { rolloutSpec } from '../../../cmd/install/kubernetes/rollout.ts';
import { releaseSpec } from '../../../cmd/install/kubernetes/spec.ts';
import { schema } from '../../../cmd/server/config-schema.ts';
import { parseConfig } from '../../../cmd/server/server-config.ts';
import { RETIRED_NODE_KEYS } from '../../../cmd/shared/retired-names.ts';
import { MEMBERS_MAX } from '../../../consensus/vocabulary/limits.ts';
import { LAST_RELEASE } from '../../support/last-release.ts';
import { yamlIn } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { temporaryDirectory } from '../../support/processes.ts';
import { environmentOf, find, helm, idOf, type Manifest, podsOf, render } from './chart-rendering.ts';

const read = (path: string): string => readFileSync(`deploy/${path}`, 'utf8');
const MINIMAL = { image: { repository: 'ledgerline' }, archive: { url: 's3://acme/ledger' } };
const MOVED = yamlIn('docs/reference/chart.md#adopt-plain-manifests');
const FULL = {
  ...yamlIn('docs/operating/kubernetes.md#install'),
  ...yamlIn('docs/operating/kubernetes.md#publish-to-a-broker'),
  gateway: { hosts: ['pay.example.com', '192.0.2.1'], tokensSecret: 'tokens', args: ['--max-rate=100'] },
  monitoring: { podMonitor: true, rules: true, dashboard: true },
  config: {
    cluster: { partitions: 2, limits: { recentKeys: 67_108_864 } },
    archive: { region: 'eu-west-1', pathStyle: false, endpoint: 'https://s3.example.com' },
  },
};
const { shop: SHOP } = yamlIn('docs/operating/kubernetes.md#use-a-service-account').clients;
const STAFF = {
  issuer: 'https://id.example.com',
  audiences: ['console'],
  rules: [{ claims: { realm_access: { roles: '0123' }, email_verified: true }, role: 'reader' }],
};
const SIGN_IN = {
  ...MINIMAL,
  clients: { shop: SHOP, cards: { role: 'scoped' } },
  gateway: { issuers: { staff: STAFF }, args: ['--sign-out-url=/oauth2/sign_out'], podAnnotations: { team: 'payments' } },
};
const RESTORE = { from: 's3://acme/old', fromClaims: ['data-old-0'], fenced: true };

function configOf(manifests: readonly Manifest[], ordinal = 0) {
  const set = manifests.find(({ kind }) => kind === 'StatefulSet');
  const text = find(manifests, `ConfigMap/${set.metadata.name}-node`).data['node.yaml'];
  return parseConfig(text, { file: '/etc/ledgerline/node.yaml', env: environmentOf(set, `${set.metadata.name}-${ordinal}`) });
}

async function checkCommandLine(args: readonly string[]): Promise<void> {
  const parseOnly = async () => parser({ args, context: { env: {} } } as CommandHost).parseAsync(args);
  await assert.rejects(parseOnly, (thrown) => thrown instanceof ParsedCommand, args.join(' '));
  if (args.includes('--spec')) (args[1] === 'rollout' ? rolloutSpec : certificatesSpec).parse(JSON.parse(args.at(-1) ?? ''));
  for (const [flag, value = ''] of args.map((arg) => arg.split(/=(.*)/s))) {
    if (flag === '--restore') parseRequest(value);
    if (flag === '--config-text') parseConfig(value, { file: 'node.yaml', env: {} });
  }
}

test('the chart has current copies of the alerts and the dashboard', () => {
  for (const file of ['alerts.yaml', 'dashboard.json'])
    assert.ok(read(`chart/files/${file}`) === read(`monitoring/${file}`), `run: cp deploy/monitoring/${file} deploy/chart/files`);
});

test('`config` accepts the keys of node.yaml, except those that the chart sets', () => {
  const setByChart = /^(node|listen|metrics)\.|^(cluster\.(initialMembers|join)|archive\.url|tls\.(ca|certificate|key))$/;
  const keysOf = ({ properties }: Manifest): string[] =>
    Object.entries<Manifest>(properties).flatMap(([name, section]) =>
      (section.propertyNames?.enum ?? Object.keys(section.properties)).map((key: string) => `${name}.${key}`),
    );
  const expected = keysOf(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' })).filter((key) => !setByChart.test(key));
  const retired = RETIRED_NODE_KEYS.map(({ name }) => name);
  assert.deepEqual(keysOf(JSON.parse(read('chart/values.schema.json')).properties.config).sort(), [...expected, ...retired].sort());
});

describe('the rendered chart', { skip: needs('Helm') }, () => {
  let releases: Record<'minimal' | 'full' | 'moved' | 'restored' | 'jwt' | 'paused', Manifest[]>;
  const allPods = () => podsOf(Object.values(releases).flat());
  before(() => {
    const restored = render({ ...FULL, restore: RESTORE }, 'restored');
    const mirrors = { books: { ...FULL.mirrors.books, rewind: true } };
    const tls = { replaceCa: { reason: 'leaked', step: 2 } };
    const paused = render({ ...FULL, mirrors, tls, restore: RESTORE }, 'paused');
    const jwt = render(SIGN_IN, 'jwt');
    releases = { minimal: render(MINIMAL, 'minimal'), full: render(FULL), moved: render(MOVED, 'ledgerline'), restored, jwt, paused };
  });

  test('passes lint, and is deterministic', () => {
    assert.match(helm(['lint', '--strict'], FULL), / 0 chart\(s\) failed/);
    assert.deepEqual(render(FULL), releases.full);
  });

  test('refuses an unknown key in every section', () => {
    const sections = ['image', 'storage', 'archive', 'gateway', 'monitoring', 'tls', 'restore', 'rollout', 'jobs', 'networkPolicy'];
    const maps = ['clients', 'mirrors', 'webhooks', 'publishers', 'config'];
    const values = Object.fromEntries([
      ['rootTypo', 1],
      ...sections.map((name) => [name, { [`${name}Typo`]: 1 }]),
      ...maps.map((name) => [name, { audit: { [`${name}Typo`]: 1 } }]),
    ]);
    const namesEach = ({ message }: Error) => ['root', ...sections, ...maps].every((name) => message.includes(`${name}Typo`));
    assert.throws(() => render(values), namesEach);
  });

  test('refuses incomplete or contradictory values, with the next step', () => {
    for (const [values, message] of [
      [{ image: {} }, /set image.repository/],
      [{ archive: {} }, /set archive.url, or archive.enabled=false/],
      [{ archive: { ...MINIMAL.archive, enabled: false } }, /remove archive.url/],
      [{ enabled: false }, /condition: ledgerline.enabled/],
      [{ formerNames: ['ledger'] }, /is the current name/],
      [{ gateway: { ingress: { enabled: true } } }, /add it to gateway.hosts/],
      [{ replicas: 2 }, /at least 3/],
      [{ fullnameOverride: 'a'.repeat(31) }, /at most 30/],
      [{ tls: { issuerRef: { name: 'ca' }, existingSecrets: true } }, /only one of/],
      [{ tls: { revoke: { shop: 'leaked' }, existingSecrets: true } }, /needs the built-in CA/],
      [{ tls: { replaceCa: { reason: 'leaked', step: 1 }, existingSecrets: true } }, /needs the built-in CA/],
      [{ clients: { operator: { role: 'reader' } } }, /operator is already in use/],
      [{ ...FULL, clients: { books: { role: 'admin' } } }, /books is already in use/],
      [{ clients: { shop: { ...SHOP, serviceAccount: 'checkout' } } }, /as NAMESPACE\/NAME/],
      [{ clients: { shop: { ...SHOP, serviceAccount: '' } } }, /as NAMESPACE\/NAME/],
      [{ clients: { shop: SHOP, till: SHOP } }, /shop and till have the same service account/],
      [{ ...SIGN_IN, gateway: { replicas: 0 } }, /set gateway.replicas/],
      [{ clients: { shop: { ...SHOP, role: 'admin' } }, gateway: { role: 'writer' } }, /exceeds gateway.role/],
      [{ ...SIGN_IN, gateway: { issuers: { k8s: STAFF } } }, /defines the issuer k8s/],
      [{ gateway: { issuers: { staff: { ...STAFF, audiense: 'a' } } } }, /audiense/],
      [{ gateway: { issuers: { staff: { ...STAFF, rules: [{ claims: {}, role: 'admin' }] } } } }, /rules.0.claims/],
    ] as const)
      assert.throws(() => render({ ...MINIMAL, ...values }), message);
  });

  test('has valid names and labels with the longest names', () => {
    const webhooks = { ['w'.repeat(24)]: FULL.webhooks.orders };
    const manifests = render({ ...FULL, webhooks, restore: RESTORE }, 'r'.repeat(30));
    for (const { kind, metadata } of manifests)
      for (const text of [metadata.name, ...Object.values(metadata.labels)]) assert.ok(text.length <= (kind === 'CronJob' ? 52 : 63), text);
  });

  test('shares no object or pod with another release in the namespace', () => {
    const manifests = Object.values(releases).flat();
    assert.deepEqual([...new Set(manifests.map(idOf))], manifests.map(idOf));
    for (const { kind, metadata, spec } of manifests) {
      const selector = spec?.selector ?? spec?.podSelector;
      if (selector === undefined || kind === 'PodMonitor') continue;
      const wanted = Object.entries(selector.matchLabels ?? selector);
      const selected = allPods().filter(({ labels }) => wanted.every(([key, value]) => labels[key] === value));
      assert.deepEqual(
        selected.map(({ id }) => id.split('/')[1]),
        [metadata.name],
        kind,
      );
    }
  });

  test('meets the restricted policy, and gives scratch space to every container that uses files', () => {
    for (const { id, spec, containers } of allPods()) {
      assert.deepEqual([spec.securityContext?.runAsNonRoot, spec.securityContext?.seccompProfile], [true, { type: 'RuntimeDefault' }], id);
      assert.doesNotMatch(JSON.stringify(spec), /"host(Network|PID|IPC|Path|Port)"/, id);
      const volumes = [...(spec.volumes ?? []).map(({ name }) => name), ...(id.startsWith('StatefulSet') ? ['data'] : [])];
      for (const { securityContext, volumeMounts = [] } of containers) {
        assert.deepEqual(
          securityContext,
          { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
          id,
        );
        assert.ok(volumeMounts.length === 0 || volumeMounts.some(({ mountPath }) => mountPath === '/tmp'), id);
        for (const { name } of volumeMounts) assert.ok(volumes.includes(name), `${id} has no volume ${name}`);
      }
    }
  });

  test('applies scheduling values to every pod, and allows an assigned uid', () => {
    const common = { nodeSelector: { pool: 'ledger' }, imagePullSecrets: [{ name: 'registry' }], podLabels: { team: 'payments' } };
    const podSecurityContext = { runAsUser: null, runAsGroup: null, fsGroup: null };
    const manifests = render({ ...FULL, ...common, podSecurityContext, restore: RESTORE, gateway: { nodeSelector: {} } });
    assert.doesNotMatch(JSON.stringify(manifests), /"(runAsUser|runAsGroup|fsGroup)":\d/);
    for (const { id, spec, labels } of podsOf(manifests)) {
      const nodeSelector = /-(gateway|reconcile)$/.test(id) ? undefined : common.nodeSelector;
      assert.deepEqual([spec.nodeSelector, spec.imagePullSecrets, labels.team], [nodeSelector, common.imagePullSecrets, 'payments'], id);
    }
  });

  test('has a valid configuration, and mounted certificates, for every possible node', () => {
    for (const manifests of Object.values(releases))
      for (let ordinal = 0; ordinal < MEMBERS_MAX; ordinal++) {
        const { pod, tls } = configOf(manifests, ordinal);
        assert.equal(pod?.number, ordinal);
        assert.ok(JSON.stringify(manifests).includes(`"path":"${String(tls?.key).replace('/etc/ledgerline/certs/', '')}"`));
      }
    assert.equal(configOf(releases.full).pod?.own.client, 'ledger-0.ledger.payments.svc.cluster.local:7401');
    assert.throws(() => configOf(render({ ...MINIMAL, config: { log: { level: 'loud' } } })), /log.level/);
  });

  test('has only valid command lines', async () => {
    for (const { args = [] } of allPods().flatMap(({ containers }) => containers)) await checkCommandLine(args);
    await assert.rejects(checkCommandLine(['mirror', 'run', '--lisen=7602']));
  });

  test('verifies the archive with the settings of the nodes', () => {
    const [pod] = podsOf([find(releases.full, 'CronJob/ledger-verify')]);
    const store = '--s3-endpoint=https://s3.example.com --s3-path-style=false --s3-region=eu-west-1';
    assert.equal(
      pod?.containers[0]?.args?.join(' '),
      `backup verify s3://acme/ledger --all-chunks ${store} --key-file=/etc/ledgerline/archive/archive.key`,
    );
    assert.deepEqual(pod?.containers[0]?.envFrom, [{ secretRef: { name: 's3' } }]);
  });

  test('protects the gateway with and without tokens', () => {
    const gateways = Object.values(releases).map((manifests) => manifests.find((one) => /^Deployment.*-gateway$/.test(idOf(one))));
    const settings = gateways.map((gateway) => gatewaySettings({}, environmentOf(gateway), {} as Parameters<typeof gatewaySettings>[2]));
    settings.forEach(checkProtected);
    assert.deepEqual(
      settings.map(({ tokensFile }) => tokensFile !== undefined),
      [false, true, true, true, false, true],
    );
    assert.deepEqual(
      settings.map(({ issuersFile }) => issuersFile),
      [...Array(4), '/etc/ledgerline/issuers/issuers.yaml', undefined],
    );
  });

  test('gives a client with a service account a rule instead of a certificate, and the gateway no Role', () => {
    const { metadata, spec } = find(releases.jwt, 'Deployment/jwt-gateway').spec.template;
    const { 'ledgerline/issuers': text, ...others } = metadata.annotations;
    parseIssuers(text, 'issuers.yaml');
    const keys = { url: 'https://kubernetes.default.svc/openid/v1/jwks', caFile: 'ca.crt', tokenFile: 'token' };
    const rules = [{ claims: { sub: 'system:serviceaccount:pay:checkout' }, role: 'scoped', name: 'shop' }];
    assert.deepEqual(parse(text), { staff: STAFF, k8s: { audiences: ['ledgerline'], keys, rules } });
    assert.deepEqual(others, SIGN_IN.gateway.podAnnotations);
    assert.deepEqual([...new Set(JSON.stringify(releases.jwt).match(/(shop|cards)-tls/g))], ['cards-tls']);
    assert.equal(spec.serviceAccountName, find(releases.jwt, 'ServiceAccount/jwt-gateway').metadata.name);
    assert.doesNotMatch(JSON.stringify(releases.jwt.map(({ subjects }) => subjects)), /gateway/);
  });

  test('can pause the nodes and gateways while a client has a service account', () => {
    assert.equal(find(render({ ...SIGN_IN, replicas: 0, gateway: { replicas: 0 } }), 'StatefulSet/ledger').spec.replicas, 0);
  });

  test('changes the pods of the nodes with their configuration, but not with replicas, clients or the volume size', () => {
    const templateOf = (values: object) => find(render({ ...FULL, ...values }), 'StatefulSet/ledger').spec.template;
    const { template } = find(releases.full, 'StatefulSet/ledger').spec;
    assert.deepEqual(templateOf({ replicas: 5, clients: {}, storage: { size: '1Ti' } }), template);
    assert.notDeepEqual(templateOf({ config: {} }), template);
  });

  test('keeps the names, immutable fields and configuration of a moved installation', { skip: needs('the release history') }, () => {
    const released = (file: string) =>
      parse(execFileSync('git', ['show', `${LAST_RELEASE}:deploy/kubernetes/${file}.yaml`], { encoding: 'utf8' }));
    const fixedOf = ({ spec }: Manifest) => [
      spec.selector,
      spec.serviceName,
      spec.podManagementPolicy,
      spec.ports,
      spec.volumeClaimTemplates?.[0].spec,
    ];
    for (const file of [
      'stateful-set',
      'service',
      'disruption-budget',
      'gateway/deployment',
      'gateway/service',
      'gateway/disruption-budget',
    ]) {
      const old = released(file);
      assert.deepEqual(fixedOf(find(releases.moved, idOf(old))), fixedOf(old), file);
    }
    assert.deepEqual(parse(find(releases.moved, 'ConfigMap/ledgerline-node').data['node.yaml']), released('node'));
  });

  test('keeps gateways and feeds off until a restore is reconciled', () => {
    const replicasOf = (manifests: Manifest[]) =>
      ['gateway', 'mirror-books', 'webhook-orders'].map((name) => find(manifests, `Deployment/restored-${name}`).spec.replicas);
    assert.deepEqual(replicasOf(releases.restored), [0, 0, 0]);
    assert.deepEqual(replicasOf(render({ ...FULL, restore: { ...RESTORE, reconciled: true } }, 'restored')), [2, 1, 1]);
  });

  test('opens the peer port only to its nodes', () => {
    assert.deepEqual(find(releases.full, 'NetworkPolicy/ledger').spec.ingress, [
      { ports: [{ port: 7501 }], from: [{ podSelector: find(releases.full, 'StatefulSet/ledger').spec.selector }] },
      { ports: [{ port: 7401 }, { port: 7601 }] },
    ]);
  });

  test('requests every certificate from cert-manager, or none with existing Secrets', () => {
    const managed = render({ ...FULL, tls: { issuerRef: { name: 'company' } } });
    const requests = managed.filter(({ kind }) => kind === 'Certificate');
    assert.equal(
      requests.map(({ spec }) => `${spec.commonName}:${spec.subject.organizations[0].replace('ledgerline-', '')}`).join(' '),
      'ledger-0:node ledger-1:node ledger-2:node operator:admin gateway:admin prometheus:reader shop:scoped books:reader orders:reader events:reader',
    );
    const { dnsNames, ipAddresses } = find(managed, 'Certificate/ledger-gateway-tls').spec;
    const service = ['', '.payments', '.payments.svc', '.payments.svc.cluster.local'].map((suffix) => `ledger-gateway${suffix}`);
    assert.deepEqual([dnsNames, ipAddresses], [[...service, 'localhost', 'pay.example.com'], ['192.0.2.1']]);
    const existing = render({ ...FULL, tls: { existingSecrets: true } }).map(idOf);
    assert.deepEqual(
      managed.map(idOf),
      managed.map(idOf).filter((id) => existing.includes(id) || id.startsWith('Certificate/')),
    );
    assert.doesNotMatch(existing.join(), /certificate/i);
  });

  test('names scrape jobs as the alerts expect, and by default only with the Prometheus Operator', () => {
    const jobsOf = (manifests: Manifest[]) =>
      manifests.flatMap(({ spec }) => spec?.podMetricsEndpoints?.[0].relabelings[0].replacement ?? []);
    assert.deepEqual(jobsOf(releases.full), ['feeds-payments-ledger', 'gateways-payments-ledger', 'ledgerline-payments-ledger']);
    assert.deepEqual(
      releases.minimal.filter(({ apiVersion }) => apiVersion.startsWith('monitoring')),
      [],
    );
    const detected = render(MINIMAL, 'ledger', '--api-versions=monitoring.coreos.com/v1');
    assert.deepEqual(jobsOf(detected), ['feeds-payments-ledger', 'ledgerline-payments-ledger']);
    assert.deepEqual(find(detected, 'PrometheusRule/ledger').spec.groups.slice(0, -1), parse(read('monitoring/alerts.yaml')).groups);
  });

  test('alerts if the last run of a CronJob has not succeeded', { skip: needs('promtool') }, async (t) => {
    const cwd = await temporaryDirectory(t);
    const series = (name: string, value: number) => ({
      series: `kube_cronjob_status_${name}{namespace="payments", cronjob="ledger-verify"}`,
      values: `${value}x20`,
    });
    const caseOf = (others: object[], alerts: number) => ({
      interval: '1m',
      input_series: [series('last_schedule_time', 10), ...others],
      promql_expr_test: [
        {
          expr: 'count(ALERTS{alertname="LedgerlineCronJobFailed", alertstate="firing"}) or vector(0)',
          eval_time: '20m',
          exp_samples: [{ value: alerts }],
        },
      ],
    });
    const tests = [
      caseOf([], 1),
      caseOf([series('last_successful_time', 9), series('active', 0)], 1),
      caseOf([series('last_successful_time', 11)], 0),
      caseOf([series('active', 1)], 0),
    ];
    writeFileSync(join(cwd, 'rules.json'), JSON.stringify(find(releases.full, 'PrometheusRule/ledger').spec));
    writeFileSync(join(cwd, 'tests.json'), JSON.stringify({ rule_files: ['rules.json'], tests }));
    assert.match(execFileSync('promtool', ['test', 'rules', 'tests.json'], { cwd, encoding: 'utf8' }), /SUCCESS/);
  });

  test('takes the customary values of a chart', () => {
    const team = { team: 'payments' };
    const manifests = render({
      ...FULL,
      enabled: true,
      commonLabels: { ...team, 'app.kubernetes.io/name': 'ignored' },
      jobs: { annotations: team },
      storage: { annotations: team },
      cpuLimit: 2,
      serviceAccount: { create: false, name: 'existing' },
      gateway: { ...FULL.gateway, ingress: { enabled: true } },
      extraObjects: [{ kind: 'Secret', metadata: { name: '{{ .Release.Name }}' } }, 'kind: Secret\nmetadata: { name: text }'],
    });
    assert.deepEqual(manifests.filter(({ metadata }) => !metadata.labels?.team).map(idOf), ['Secret/ledger', 'Secret/text']);
    assert.ok(podsOf(manifests).every(({ labels }) => labels.team));
    assert.doesNotMatch(JSON.stringify(manifests), /"ignored"/);
    const { template, volumeClaimTemplates } = find(manifests, 'StatefulSet/ledger').spec;
    const jobs = manifests.filter(({ kind }) => kind.endsWith('Job')).map((job) => job.spec.jobTemplate ?? job);
    for (const { metadata } of [...jobs, ...volumeClaimTemplates]) assert.equal(metadata.annotations.team, 'payments');
    assert.equal(template.spec.containers[0].resources.limits.cpu, '2');
    assert.equal(template.spec.serviceAccountName, 'existing');
    assert.equal(find(manifests, 'RoleBinding/ledger').subjects[0].name, 'existing');
    assert.ok(!manifests.map(idOf).includes('ServiceAccount/existing'));
    assert.deepEqual(
      find(manifests, 'Ingress/ledger-gateway').spec.rules.map(({ host }: Manifest) => host),
      ['pay.example.com'],
    );
  });

  test('listens on IPv6 everywhere, if asked', () => {
    const manifests = render({ ...FULL, ipv6: true });
    assert.doesNotMatch(JSON.stringify(manifests), /0\.0\.0\.0/);
    assert.equal(configOf(manifests).listen.peer, '[::]:7501');
  });

  test('audits the subjects of tokens, unless a variable overrides that', () => {
    const name = 'LEDGERLINE_GATEWAY_AUDIT_FILE';
    assert.equal(environmentOf(find(releases.jwt, 'Deployment/jwt-gateway'))[name], '/dev/stdout');
    assert.doesNotMatch(JSON.stringify(render({ ...SIGN_IN, gateway: { extraEnv: [{ name, value: '' }] } })), /stdout/);
  });

  test('passes the replicas of every gateway and feed to its first hook', () => {
    const spec = releaseSpec.parse(JSON.parse(environmentOf(find(releases.full, 'Job/ledger-prepare')).LEDGERLINE_HELM_SPEC ?? ''));
    assert.deepEqual(spec.deployments, {
      'ledger-gateway': 2,
      'ledger-mirror-books': 1,
      'ledger-publisher-events': 1,
      'ledger-webhook-orders': 1,
    });
  });

  test('takes over former Services and Secrets only once a restore is reconciled', () => {
    const values = { ...FULL, formerNames: ['old'], tls: { issuerRef: { name: 'company' } } };
    const takenOver = (reconciled: boolean) =>
      render({ ...values, restore: { ...RESTORE, reconciled } })
        .map(idOf)
        .filter((id) => id.includes('/old'));
    assert.deepEqual(takenOver(false), []);
    assert.deepEqual(takenOver(true).sort(), [
      'Certificate/old-operator-tls',
      'Certificate/old-shop-tls',
      'Service/old',
      'Service/old-gateway',
    ]);
  });

  test('the pods of all Jobs get their annotations', () => {
    const manifests = render({ ...MINIMAL, jobs: { podAnnotations: { inject: 'false' } } });
    const jobs = manifests.filter(({ kind }) => ['Job', 'CronJob', 'Pod'].includes(kind));
    assert.equal(jobs.length, 6);
    for (const job of jobs)
      assert.equal(((job.spec.jobTemplate ?? job).spec.template ?? job).metadata.annotations.inject, 'false', idOf(job));
  });
});
