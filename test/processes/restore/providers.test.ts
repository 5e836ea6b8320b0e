// Restores whose source, original and new archive are with different providers.
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { readRecordedArchives } from '../../../log/data-directory.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { TestAzure } from '../../support/azure.ts';
import { TestGoogle } from '../../support/google.ts';
import { literally } from '../../support/literally.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, SETTLE_MS, until } from '../../support/processes.ts';
import { TestS3 } from '../../support/s3.ts';
import type { TestStore } from '../../support/test-store.ts';
import { MixedSite, type Provider, reconfigure } from '../archive/mixed-site.ts';
import { Payments } from '../archive/payments.ts';
import { untilArchived } from '../archive/progress.ts';
import { startNodes } from '../archive/site.ts';

const cleanups = new Cleanups();
let stores: Record<Provider, TestStore>;

async function siteOf(context: TestContext) {
  const scope = new Cleanups();
  context.after(() => scope.run());
  return { scope, site: await MixedSite.of(scope, stores) };
}

async function untilReplaced(cluster: DevCluster): Promise<void> {
  await until('the fenced node has exited', () => !cluster.isRunning('n1'), SETTLE_MS);
  assert.match(await cluster.lastLines('n1', 5), /REPLACED/);
}

async function sourceOf(cluster: DevCluster) {
  const data = cluster.dataDirectory('n1');
  return (await readRecordedArchives(nodeDisk(), data, new Set(await nodeDisk().list(data)))).source?.settings;
}

describe('a restore across providers', { skip: needs('SeaweedFS', 'Azurite', 'a newer Node.js'), concurrency: 2 }, () => {
  before(async () => {
    const [s3, gs, azblob] = await Promise.all([TestS3.start(cleanups), TestGoogle.start(cleanups), TestAzure.start(cleanups)]);
    stores = { s3, gs, azblob };
  });
  after(() => cleanups.run());

  for (const [from, to] of [
    ['s3', 'azblob'],
    ['s3', 'gs'],
    ['azblob', 's3'],
    ['gs', 's3'],
  ] as const)
    test(`fences a live cluster in ${from}, continues in ${to}, and can be abandoned`, async (context) => {
      const { scope, site } = await siteOf(context);
      const [source, target] = [site.newSection(from), site.newSection(to)];
      const old = await site.startCompacted(scope, { archive: source });
      const next = await site.prepare(scope, { archive: target });
      // The command finds S3 and Azure through variables, and must not prefer the endpoint of the `archive` section.
      const env = from === 's3' ? { AWS_ENDPOINT_URL_S3: source.endpoint } : {};
      const flags = from === 'gs' ? ['--s3-endpoint', source.endpoint] : [];
      const fence = await site.restore(next, [source.url, '--replace', ...flags], { env, sleep: () => untilReplaced(old.cluster) });
      assert.deepEqual([fence.fenced, fence.marked], [true, [source.url]], fence.err);
      assert.equal((await sourceOf(next))?.endpoint, from === 'azblob' ? stores.azblob.endpoint : source.endpoint);

      const restored = await startNodes(scope, next);
      await site.succeeds(['resume', '--force'], { url: next.url });
      await old.payments.checkDuplicates(restored);
      await old.payments.checkComplete(restored);
      await untilArchived(restored);

      const abandon = ['backup', 'abandon-restore', '--config', old.cluster.configFile('n1'), '--s3-endpoint', target.endpoint];
      assert.doesNotMatch((await site.succeeds(abandon, { sleep: () => untilReplaced(next) })).err, /WARNING/);
      await old.payments.pay(await startNodes(scope, old.cluster));
      site.checkOwnCredentials();
    });

  test('from a copy in Azure pays no old key again, and fences the original in S3 or reports that it cannot', async (context) => {
    const { scope, site } = await siteOf(context);
    const [original, copy] = [site.newSection('s3'), site.newSection('azblob')];
    const { cluster: old, payments } = await site.startCompacted(scope, { archive: original });
    await old.stop();
    for (const { name } of await stores.s3.list(original.url))
      await stores.azblob.overwrite(`${copy.url}/${name}`, await stores.s3.read(`${original.url}/${name}`));
    const { proxy } = site.at('s3');
    const requests = proxy.requests.length;
    const env = { AWS_ENDPOINT_URL_S3: original.endpoint };

    assert.match((await site.succeeds(['backup', 'verify', copy.url, '--key-file', site.keyFile], { env })).out, /sound/);
    const drill = await site.prepare(scope, { archive: site.newSection('azblob') });
    assert.equal((await site.restore(drill, [copy.url], { env })).fenced, false);
    const ledger = await startNodes(scope, drill);
    const kept = new Payments(payments.acknowledged);
    await kept.checkDuplicates(ledger);
    await kept.reverse(ledger, kept.acknowledged[0] ?? assert.fail());
    await kept.checkComplete(ledger);
    await drill.stop();

    const archive = site.newSection('azblob');
    const checkNotFenced = async (why: string, options = {}): Promise<void> => {
      const { fenced, marked, notFenced, err } = await site.restore(
        await site.prepare(scope, { archive }),
        [copy.url, '--replace'],
        options,
      );
      assert.deepEqual([fenced, marked, notFenced?.length], [false, [copy.url], 1], err);
      assert.match(err, literally(`WARNING: not fenced: ${original.url} is not marked as replaced: `));
      assert.match(err, literally(why));
    };
    await checkNotFenced('this command has no S3 endpoint or region for it. Set AWS_ENDPOINT_URL_S3');
    assert.equal(proxy.requests.length, requests, 'so far, nothing has contacted the original');
    proxy.inject({ kind: 'error' });
    await checkNotFenced('SlowDown', { env });
    proxy.heal();

    // The original continues, so that the copy is outdated.
    const continued = await startNodes(scope, old);
    await payments.pay(continued);
    await untilArchived(continued);
    const next = await site.prepare(scope, { archive });
    await reconfigure(next, 'n1', { history: { archives: [original] } });
    const refused = await site.run(['restore', copy.url, '--replace', '--config', next.configFile('n1')]);
    assert.match(refused.err, literally(`the ledger continued in ${original.url}`));
    const fence = await site.restore(next, [copy.url, '--replace', '--discard', original.url], { sleep: () => untilReplaced(old) });
    assert.deepEqual([fence.fenced, fence.marked], [true, [original.url, copy.url]], fence.err);
    site.checkOwnCredentials();
  });
});
