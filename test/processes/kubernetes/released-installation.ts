// Installs a release from its own chart and image. Upgrades it and rolls it back under payments, and then
// follows "Abandon a restore" of docs/reference/restore.md. Each test continues from the previous one.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { commandsIn, readPage } from '../../support/page.ts';
import { Cleanups } from '../../support/processes.ts';
import { releasedVersion, type SupportedRelease } from '../../support/released.ts';
import { buildImage, buildReleasedImage, type Image } from './harness/images.ts';
import { Namespace, stepsOf } from './harness/namespace.ts';
import { Payments } from './harness/payments.ts';
import { startS3 } from './harness/services.ts';

const TIMEOUT = '--timeout=15m';
const SERVERS = 'app.kubernetes.io/component in (node,gateway)';

/** `scenario` is the name of the calling scenario, which is also its namespace. It runs the commands of `page`. */
export async function checkInstallation(
  context: TestContext,
  { commit, scenario, page }: { readonly commit: SupportedRelease; readonly scenario: string; readonly page: string },
): Promise<void> {
  const scope = new Cleanups();
  context.after(() => scope.run());
  const { directory } = await releasedVersion(commit);
  const [released, image, s3, ns] = await Promise.all([
    buildReleasedImage(commit),
    buildImage(scenario),
    startS3(scope),
    Namespace.create(scope, scenario),
  ]);
  const step = stepsOf(context, ns);
  const archive = { url: s3.newUrl(), credentialsSecret: 's3' };
  await ns.setSecret('s3', s3.env);
  await ns.writeValues({ image: released, archive, gateway: { replicas: 1 }, clients: { shop: { role: 'reader' } } });
  await ns.shell([`helm install ledger '${directory}/source/deploy/chart' -f values.yaml ${TIMEOUT}`]);
  const tls = await ns.tlsFiles('ledger-operator-tls');
  const ledger = await ns.connect('ledger', tls);
  const payments = await Payments.start(scope, ledger);
  const crl = () => ns.kubectl('get', 'configmap/ledger-crl', '-o', 'jsonpath={.data}');
  const paysWith = async ({ repository, tag }: Image) => {
    const selector = ['-l', SERVERS, '--field-selector=status.phase=Running'];
    const images = await ns.kubectl('get', 'pods', ...selector, '-o', 'jsonpath={.items[*].spec.containers[0].image}');
    assert.deepEqual(images.split(' '), Array(4).fill(`${repository}:${tag}`));
    await payments.more();
  };

  await step('refuses this chart with its own image, and replaces no pod', async () => {
    const pods = () => ns.kubectl('get', 'pods', '-l', SERVERS, '-o', 'jsonpath={.items[*].metadata.uid}');
    const before = await pods();
    await assert.rejects(ns.upgrade('ledger', {}, '--reuse-values', TIMEOUT), /ledger-prepare/);
    assert.match(await ns.kubectl('logs', 'job/ledger-prepare'), /Unknown arguments: needs-image/);
    assert.equal(await pods(), before);
    await paysWith(released);
  });

  await step('upgrades in place, also if Helm waits as in Flux and Terraform', async () => {
    const before = await crl();
    const changes = { image, ipv6: true, commonLabels: { team: 'payments' }, tls: { revoke: { shop: 'leaked' } } };
    await ns.upgrade('ledger', changes, '--reuse-values', '--wait', TIMEOUT);
    await paysWith(image);
    assert.notEqual(await crl(), before);
  });

  await step('rolls back, and keeps a later revocation', async () => {
    const before = await crl();
    await ns.helm('rollback', 'ledger', '1', TIMEOUT);
    await paysWith(released);
    assert.equal(await crl(), before);
    await payments.verify();
  });

  await step('serves again after its restore is abandoned', async () => {
    await payments.archived();
    await ledger.close();
    await ns.shell(commandsIn(readPage('docs/operating/kubernetes-restore.md#stop-the-old-release')));
    const restore = { release: 'ledger', from: archive.url, fromClaims: [], fenced: true };
    await ns.install('ledger2', { image, archive: { ...archive, url: s3.newUrl() }, restore }, TIMEOUT);
    await ns.writeValues({ image, archive, gateway: { replicas: 0 } }, 'old-values.yaml');
    await ns.shell(commandsIn(readPage(`${page}#abandon-a-restore`)).filter((line) => /^(helm|kubectl) /.test(line)));
    payments.resume(await ns.connect('ledger', tls));
    await payments.more();
    await payments.verify();
  });
}
