// Follows docs/operating/restore.md through the loss of one, two and three volumes. Each test continues
// from the previous one.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { commandsIn, readPage } from '../../support/page.ts';
import { Cleanups } from '../../support/processes.ts';
import { untilArchived } from '../archive/progress.ts';
import { buildImage, type Image } from './harness/images.ts';
import { eventually, Namespace, run, stepsOf } from './harness/namespace.ts';
import { Payments } from './harness/payments.ts';
import { startS3 } from './harness/services.ts';

const scope = new Cleanups();
after(() => scope.run());

const SECRETS = { credentialsSecret: 's3', keySecret: 'archive-key' };
const COMMANDS = ['stop', 'restore'].flatMap((step) => commandsIn(readPage(`docs/operating/restore.md#${step}-with-helm`)));

const podsOf = (release: string) => [0, 1, 2].map((ordinal) => `${release}-${ordinal}`);

/** Runs the page's command with this beginning, for another release. */
function follow(beginning: string, release: string): Promise<string> {
  const command = COMMANDS.find((line) => line.startsWith(beginning)) ?? assert.fail(`the page has no ${beginning}`);
  return ns.shell([command.replace(/ledger2?/g, release)]);
}

let image: Image;
let ns: Namespace;
let urls: Record<'first' | 'second' | 'third', string>;
let tls: Awaited<ReturnType<Namespace['tlsFiles']>>;
let ledger: Ledgerline;
let payments: Payments;

const valuesOf = (url: string, restore = {}) => ({ image, archive: { url, ...SECRETS }, gateway: { replicas: 0 }, restore });

before(async () => {
  const s3 = await startS3(scope);
  [image, ns] = await Promise.all([buildImage('restore'), Namespace.create(scope, 'restore')]);
  await ns.setSecret('s3', s3.env);
  await ns.setSecret('archive-key', { 'archive.key': randomBytes(32).toString('hex') });
  urls = { first: s3.newUrl(), second: s3.newUrl(), third: s3.newUrl() };

  await ns.install('first', valuesOf(urls.first));
  // The certificate of the first release must work for all later ones.
  tls = await ns.tlsFiles('first-operator-tls');
  ledger = await ns.connect('first', tls);
  payments = await Payments.start(scope, ledger);
});

// Process 1 ignores SIGTERM until it has a handler, so an earlier uninstall would take the whole grace period.
const started = async (...pods: string[]) => {
  for (const pod of pods) await eventually(`${pod} starts`, async () => /"starting"/.test(await ns.kubectl('logs', pod)));
};
const rejoins = async (pod: string) => {
  await payments.more();
  await ns.loseVolumes(pod);
  await eventually(`a new node in ${pod} votes`, async () => {
    const { intended, stragglers } = await ledger.members();
    return stragglers.length === 0 && !intended.voters.includes(pod) && intended.voters.some((id) => id.startsWith(`${pod}-`));
  });
  await ns.ready(pod);
  await payments.more();
};
const restore = async (release: keyof typeof urls, value: object) => {
  await ns.upgrade(release, valuesOf(urls[release], value), '--install', '--timeout=10m', '--set=gateway.replicas=1');
  assert.match(await follow('kubectl get configmap', release), /LAST OFFSET.*is paused/s);
  const inPod = (...words: string[]) => ns.kubectl('exec', `${release}-0`, '--', 'ledgerline', ...words);
  await assert.rejects(inPod('resume'), /is not reconciled/);
  // paused-restore.scenario.ts reconciles. These restores lose nothing.
  await inPod('resume', '--force');
  ledger = await ns.connect(release, tls);
  await payments.verify(ledger);
  payments.resume(ledger);
};

test('a ledger survives the loss of its volumes', async (context) => {
  const step = stepsOf(context, ns);
  const fromClaims = { from: urls.first, fromClaims: ['data-first-0', 'data-first-1'], fenced: true };

  await step('a pod that loses its volume rejoins', () => rejoins('first-1'));

  await step('a restore is refused while the old nodes run', async () => {
    await assert.rejects(ns.install('second', valuesOf(urls.second, { release: `${ns.name}/first`, from: urls.first, fenced: true })));
    assert.match(await ns.kubectl('logs', 'job/second-prepare'), /not fenced: pod first-0/);
  });

  await step('after the loss of two volumes, the third supplies every acknowledged payment', async () => {
    // Only the leader is certain to have received every entry.
    await eventually('first-0 leads', () => ledger.transferLeadership({ to: 'first-0' }).then(() => true));
    await payments.more();
    await payments.stop();
    await ledger.close();
    await ns.loseVolumes('first-1', 'first-2');
    await started('first-1', 'first-2');
    await follow('helm uninstall', 'first');
    await restore('second', fromClaims);
    assert.match(await ns.kubectl('logs', 'second-0', '-c', 'restore'), /data-first-1 holds no log.*proven to be committed/s);
  });

  await step('the old release does not serve when it returns without hooks', async () => {
    await ns.upgrade('first', valuesOf(urls.first), '--install', '--no-hooks');
    for (const source of ['a bootstrap record', urls.first])
      await eventually(`first-0 obeys ${source}`, async () =>
        (await ns.kubectl('logs', 'first-0')).includes(`"cluster-replaced","source":"${source}"`),
      );
    assert.doesNotMatch(await ns.kubectl('logs', 'first-0'), /"event":"serving"/);
    await started('first-1', 'first-2');
    await follow('helm uninstall', 'first');
  });

  await step('a restored pod that loses its volume rejoins, and does not restore again', () => rejoins('second-0'));

  await step('after the loss of all restored volumes, the pods wait', async () => {
    await payments.verify();
    await untilArchived(ledger);
    await ledger.close();
    await ns.loseVolumes(...podsOf('second'));
    for (const pod of podsOf('second')) {
      await eventually(`${pod} waits`, async () => /second-bootstrap records an earlier ledger/.test(await ns.kubectl('logs', pod)));
      assert.match(await ns.kubectl('logs', pod, '-c', 'restore'), /nothing to restore/);
    }
  });

  await step('the archive alone restores the ledger, and the gateway starts after reconciliation', async () => {
    await follow('helm uninstall', 'second');
    await assert.rejects(ns.install('first', valuesOf(urls.first)));
    assert.match(await ns.kubectl('logs', 'job/first-prepare'), /replaced by its restore second/);
    const fromArchive = { release: 'second', from: urls.second, fromClaims: [], fenced: true };
    await restore('third', fromArchive);
    assert.equal(await ns.kubectl('get', 'pods', '-l', 'app.kubernetes.io/component=gateway', '-o', 'name'), '');
    await ns.upgrade('third', valuesOf(urls.third, { ...fromArchive, reconciled: true }), '--set=gateway.replicas=1,formerNames={first}');
    await ns.kubectl('wait', '--for=jsonpath={.status.readyReplicas}=1', 'deployment/third-gateway', '--timeout=2m');
    await payments.verify();
  });

  await step('the callers of the first release keep their addresses, certificates and Secrets', async () => {
    payments.resume(await ns.connect('first', tls));
    await payments.more();
    await payments.verify();
    const flags = ['-sS', '--fail-with-body', '--max-time', '10', '--cacert', tls.ca, '--cert', tls.certificate, '--key', tls.key];
    const account = await run('curl', [...flags, `https://first-gateway.${ns.name}.svc:7400/v1/accounts/load:shop`]);
    assert.equal(JSON.parse(account).balance, String(payments.acknowledged.size));
    assert.deepEqual(await ns.readSecret('first-operator-tls'), await ns.readSecret('third-operator-tls'));
  });
});
