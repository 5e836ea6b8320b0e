// What the chart renders for the bootstrap record and for a restore.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { exportAddress } from '../../../cmd/cli/kubernetes/export-volume.ts';
import { ISSUER_ANNOTATION } from '../../../cmd/cli/kubernetes/upgrade-checks.ts';
import { yamlIn } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { environmentOf, find, render } from './chart-rendering.ts';

const image = { repository: 'ledgerline' };
const { archive, restore } = yamlIn('docs/operating/kubernetes-restore.md#2-install-a-new-release');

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
      '--issuer=company',
    ]);
    assert.equal(find(manifests, 'StatefulSet/ledger').metadata.annotations[ISSUER_ANNOTATION], 'company');
  });

  test('needs a source, fencing and another archive', () => {
    assert.throws(() => render({ image, archive, restore: { fenced: true } }), /needs from, fromClaims/);
    assert.throws(() => render({ image, archive, restore: { ...restore, fenced: false } }), /restore.fenced=true/);
    assert.throws(() => render({ image, archive: { url: restore.from }, restore }), /unused archive.url/);
  });

  test('mounts a survivor read-only, until it is reconciled', () => {
    const [claim] = restore.fromClaims;
    const [name] = exportAddress({ release: 'next', claim }).split(':');
    const { volumes } = find(render({ image, archive, restore }, 'next'), `Deployment/${name}`).spec.template.spec;
    assert.deepEqual(volumes[0].persistentVolumeClaim, { claimName: claim, readOnly: true });
    assert.doesNotMatch(JSON.stringify(render({ image, archive, restore: { ...restore, reconciled: true } }, 'next')), /claimName/);
  });
});
