// Installs a release from its own chart and image. Upgrades it and rolls it back under payments, and then
// follows "Abandon a restore" of docs/operating/restore.md. Each test continues from the previous one.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { TestContext } from 'node:test';
import { commandsIn, readPage } from '../../support/page.ts';
import { Cleanups } from '../../support/processes.ts';
import { releasedVersion, type SupportedRelease } from '../../support/released.ts';
import { buildImage, buildReleasedImage, type Image } from './harness/images.ts';
import { eventually, Namespace, stepsOf } from './harness/namespace.ts';
import { Payments } from './harness/payments.ts';
import { startPostgres, startReceiver, startS3 } from './harness/services.ts';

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
  const [released, image, s3, postgres, receiver, ns] = await Promise.all([
    buildReleasedImage(commit),
    buildImage(scenario),
    startS3(scope),
    startPostgres(scope),
    startReceiver(scope),
    Namespace.create(scope, scenario),
  ]);
  const step = stepsOf(context, ns);
  const archive = { url: s3.newUrl(), credentialsSecret: 's3' };
  await ns.setSecret('s3', s3.env);
  const secret = `whsec_${randomBytes(32).toString('base64')}`;
  await ns.setSecret('feeds', { url: postgres.url.replace(/\?.*/, ''), secret });
  const orders = { to: receiver.url, from: 'now', secret: 'feeds', databaseSecret: 'feeds', args: ['--allow-http'] };
  const webhooks = { orders, mistyped: { ...orders, args: [...orders.args, '--type=transaction.committed'] } };
  // At a higher strict level, that release refuses the filter itself.
  const feeds = { webhooks, strictLevel: 1 };
  await ns.writeValues({ image: released, archive, gateway: { replicas: 1 }, clients: { shop: { role: 'reader' } }, ...feeds });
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
    await checkDelivered();
  };
  const deliveredKeys = () => receiver.requests.flatMap(({ body }) => /"(load:\d+)"/.exec(body)?.[1] ?? []);
  /** The webhook has neither skipped a payment since its first one, nor returned to that. */
  const checkDelivered = async () => {
    const keys = [...payments.acknowledged.keys()];
    await eventually('the webhook delivers', () => deliveredKeys().includes(keys.at(-1) ?? ''));
    const [first = '', ...later] = deliveredKeys();
    const missing = keys.slice(keys.indexOf(first)).filter((key) => !later.includes(key));
    assert.deepEqual(missing, [first]);
  };
  const checkRefused = async (changes: object, message: RegExp) => {
    const pods = () => ns.kubectl('get', 'pods', '-l', '!job-name', '-o', 'jsonpath={.items[*].metadata.uid}');
    const before = await pods();
    await assert.rejects(ns.upgrade('ledger', changes, '--reuse-values', TIMEOUT), /ledger-prepare/);
    assert.match(await ns.kubectl('logs', 'job/ledger-prepare'), message);
    assert.equal(await pods(), before);
    await paysWith(released);
  };
  await eventually('the webhook starts', () => deliveredKeys().length > 0);

  await step('refuses this chart with its own image, and replaces no pod', () => checkRefused({}, /Unknown arguments: needs-image/));

  await step('refuses an upgrade that would stop a feed, and replaces no pod', async () => {
    await checkRefused({ image }, /has a remote host and no sslmode/);
    await ns.setSecret('feeds', { url: postgres.url, secret });
    await checkRefused({ image }, /webhook-mistyped would stop at its next start/);
  });

  await step('upgrades in place, also if Helm waits as in Flux and Terraform', async () => {
    const before = await crl();
    const changes = { image, ipv6: true, commonLabels: { team: 'payments' }, tls: { revoke: { shop: 'leaked' } } };
    await ns.upgrade('ledger', changes, '--reuse-values', '--set=webhooks.mistyped.replicas=0', '--wait', TIMEOUT);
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
    await ns.shell(commandsIn(readPage('docs/operating/restore.md#stop-with-helm')));
    const restore = { release: 'ledger', from: archive.url, fromClaims: [], fenced: true };
    await ns.install('ledger2', { image, archive: { ...archive, url: s3.newUrl() }, restore }, TIMEOUT);
    await ns.writeValues({ image, archive, gateway: { replicas: 0 } }, 'old-values.yaml');
    await ns.shell(commandsIn(readPage(`${page}#abandon-with-helm`)));
    payments.resume(await ns.connect('ledger', tls));
    await payments.more();
    await payments.verify();
  });
}
