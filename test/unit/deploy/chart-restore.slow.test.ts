// What the chart renders for the bootstrap record and for a restore.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, test } from 'node:test';
import { exportAddress } from '../../../cmd/install/kubernetes/export-volume.ts';
import { ISSUER_ANNOTATION } from '../../../cmd/install/kubernetes/upgrade-checks.ts';
import { yamlIn } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { environmentOf, find, type Manifest, render } from './chart-rendering.ts';

const image = { repository: 'ledgerline' };
const { archive, restore } = yamlIn('docs/operating/restore.md#configure-with-helm');
const drill = yamlIn('docs/operating/restore.md#a-drill-with-helm');
const feed = { databaseSecret: 'books', rewind: true };
const feeds = {
  mirrors: { books: feed, plain: { databaseSecret: 'plain' } },
  webhooks: { orders: { ...feed, to: 'https://orders.example.com', from: 'now', secret: 'orders' } },
  publishers: { events: { ...feed, to: 'nats://mq', stream: 'LEDGER', from: 'now' } },
};

const argsOf = (workload: Manifest): string[] => workload.spec.template.spec.containers[0].args;
const specOf = (job: Manifest) => JSON.parse(argsOf(job).at(-1) ?? '');

/** The gateways and feeds that have pods. The rollout must wait for exactly those. */
function running(values: object): string {
  const manifests = render({ image, archive, ...feeds, ...values });
  const names = manifests.filter(({ kind, spec }) => kind === 'Deployment' && spec.replicas > 0).map(({ metadata }) => metadata.name);
  assert.deepEqual(
    specOf(find(manifests, 'Job/ledger-rollout')).deployments.map(({ name }: Manifest) => name),
    names.sort(),
  );
  return names.join(' ').replaceAll('ledger-', '');
}

describe('a restore with the chart', { skip: needs('Helm') }, () => {
  test('is the only way to replace a ledger, because every release has a bootstrap record', () => {
    const manifests = render({ image, archive: { enabled: false } });
    assert.equal(
      environmentOf(find(manifests, 'StatefulSet/ledger'), 'ledger-0').LEDGERLINE_BOOTSTRAP_RECORD,
      'configmap:ledger-bootstrap',
    );
    assert.equal(find(manifests, 'Job/ledger-prepare').metadata.annotations['helm.sh/hook'], 'pre-install,pre-upgrade,pre-rollback');
  });

  test('shares its hook with the checks of an upgrade', () => {
    const manifests = render({ image, archive, replicas: 5, tls: { issuerRef: { name: 'company' } } });
    assert.deepEqual(find(manifests, 'Job/ledger-prepare').spec.template.spec.containers[0].args.slice(3), [
      '--replicas=5',
      '--needs-image=0.9.0',
      '--issuer=company',
    ]);
    assert.equal(find(manifests, 'StatefulSet/ledger').metadata.annotations[ISSUER_ANNOTATION], 'company');
  });

  test('needs a source, fencing and another archive', () => {
    assert.throws(() => render({ image, archive, restore: { fenced: true } }), /needs from, fromClaims/);
    assert.throws(() => render({ image, archive, restore: { ...restore, fenced: false } }), /restore.fenced=true/);
    assert.throws(() => render({ image, archive: { url: restore.from }, restore }), /unused archive.url/);
  });

  test('runs only the reconcile gateway and rewinding mirrors during the pause, and no feed in a drill', () => {
    assert.equal(running({ restore }), 'mirror-books reconcile');
    assert.equal(running({ restore, gateway: { replicas: 0 } }), 'mirror-books reconcile');
    assert.equal(running({ restore: { ...restore, paused: false } }), 'mirror-books reconcile');
    assert.equal(
      running({ restore: { ...restore, reconciled: true } }),
      'gateway mirror-books mirror-plain publisher-events webhook-orders',
    );
    assert.equal(running(drill), 'reconcile');
    assert.equal(running({ restore: { ...drill.restore, reconciled: true } }), 'gateway');
  });

  test('gives the reconcile gateway no address of production, and a certificate only during the pause', () => {
    const gateway = { role: 'writer', hosts: ['pay.example.com'], service: { type: 'LoadBalancer', annotations: { dns: 'pay' } } };
    const values = { image, archive, gateway, formerNames: ['old'], clients: { reconcile: { role: 'reader' } } };
    const paused = render({ ...values, restore });
    const { metadata, spec } = find(paused, 'Service/ledger-reconcile');
    assert.deepEqual([spec.type, metadata.annotations], ['ClusterIP', undefined]);
    assert.deepEqual(argsOf(find(paused, 'Deployment/ledger-reconcile')), ['gateway', '--reconcile']);
    assert.deepEqual(argsOf(find(paused, 'Deployment/ledger-gateway')), ['gateway']);
    const isOwn = ({ name }: Manifest) => name === 'reconcile.gateway';
    const { name, secret, role, sans } = specOf(find(paused, 'Job/ledger-certificates')).certificates.find(isOwn);
    assert.deepEqual([role, sans.filter((host: string) => !host.startsWith('ledger-reconcile'))], ['admin', ['localhost']]);
    const resumed = specOf(find(render({ ...values, restore: { ...restore, reconciled: true } }), 'Job/ledger-certificates'));
    assert.deepEqual([resumed.withdrawn, resumed.certificates.some(isOwn)], [{ name, secret }, false]);
  });

  test('shares nothing between a drill and production', () => {
    assert.equal(specOf(find(render({ image, ...drill }), 'Job/ledger-certificates')).sourceCaSecret, undefined);
    for (const [values, message] of [
      [{ formerNames: ['old'] }, /remove formerNames/],
      [{ gateway: { hosts: ['pay.example.com'] }, tls: { caSecret: 'ca' } }, /remove gateway.hosts, tls.caSecret/],
      [{ restore: { ...restore, drill: true } }, /remove restore.fromClaims/],
      [{ archive: { url: drill.restore.from } }, /unused archive.url/],
    ] as const)
      assert.throws(() => render({ image, ...drill, ...values }), message);
  });

  test('gives the pods of a drill, and no others, the URL of a drill', () => {
    const urlsOf = (values: object) => JSON.stringify(render({ image, ...values })).match(/ledgerline:\/\/[^"\\]+/g) ?? assert.fail();
    assert.ok(urlsOf(drill).every((url) => url.endsWith(':7401?drill=true')));
    assert.ok(urlsOf({ archive, restore }).every((url) => url.endsWith(':7401')));
  });

  test('stops at the first hook with the image of the last release', { skip: needs('the release history') }, async () => {
    const { main } = await releasedVersion(LAST_RELEASE);
    for (const values of [{ archive }, { archive, restore }, { archive, restore: { ...restore, reconciled: true } }, drill]) {
      const args = argsOf(find(render({ image, ...values }), 'Job/ledger-prepare'));
      const { status, stderr } = spawnSync(process.execPath, [main, ...args], { env: {}, encoding: 'utf8' });
      assert.equal(status, 2);
      assert.match(stderr, /Unknown arguments: needs-image/);
    }
  });

  test('exports a claim that returns during the pause', () => {
    assert.match(JSON.stringify(render({ image, archive, restore: { ...restore, laterClaims: ['late'] } })), /"claimName":"late"/);
  });

  test('mounts a survivor read-only, until it is reconciled', () => {
    const [claim] = restore.fromClaims;
    const [name] = exportAddress({ release: 'next', claim }).split(':');
    const { volumes } = find(render({ image, archive, restore }, 'next'), `Deployment/${name}`).spec.template.spec;
    assert.deepEqual(volumes[0].persistentVolumeClaim, { claimName: claim, readOnly: true });
    assert.doesNotMatch(JSON.stringify(render({ image, archive, restore: { ...restore, reconciled: true } }, 'next')), /claimName/);
  });
});
