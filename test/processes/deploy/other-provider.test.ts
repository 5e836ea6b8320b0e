// The bundles and the chart's pods restore an archive of one provider into a cluster that archives to another.
import assert from 'node:assert/strict';
import { mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { after, before, describe, type TestContext, test } from 'node:test';
import { workContextOf } from '../../../cmd/cli/common/context.ts';
import { runInstall, runRestore, runSalvage } from '../../../cmd/cli/deploy/run-deploy.ts';
import { prepareRelease } from '../../../cmd/install/kubernetes/prepare.ts';
import { restoreVolume } from '../../../cmd/install/kubernetes/restore-volume.ts';
import { configMapRecord } from '../../../cmd/server/bootstrap-record.ts';
import { loadConfig } from '../../../cmd/server/server-config.ts';
import { TestAzure } from '../../support/azure.ts';
import { TestGoogle } from '../../support/google.ts';
import { fakeKubernetes } from '../../support/kubernetes-api.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandsOf, SETTLE_MS, startCluster, until } from '../../support/processes.ts';
import { TestMachine, testSite } from '../../support/site.ts';
import type { TestStore } from '../../support/test-store.ts';

type Provider = 'Google' | 'Azure';

const cleanups = new Cleanups();
after(() => cleanups.run());

/** A stopped cluster that has archived one payment to `source`, and the settings of its successor in `target`. */
async function setUp(t: TestContext, { source, target }: Readonly<Record<'source' | 'target', TestStore>>) {
  const { path, init } = await testSite(t);
  const [from, url, keyFile] = [source.newUrl(), target.newUrl(), path('archive.key')];
  await writeFile(keyFile, 'ab'.repeat(32));
  await writeFile(path('new.key'), 'cd'.repeat(32));
  const cluster = await startCluster(t, { nodes: 1, archive: { url: from, endpoint: source.endpoint, keyFile }, env: source.env });
  const { run } = commandsOf(cluster);
  assert.equal((await run('submit', 'payment', '--key', 'first')).code, 0);
  await until('the payment is archived', async () => (await run('status')).out.includes('offset 1   lag 0 ms'), SETTLE_MS);
  await cluster.stop();

  const env = { ...source.env, ...target.env };
  await writeFile(
    path('stores.env'),
    Object.entries(env).map(([name, value]) => `${name}=${value}\n`),
  );
  const proxy = await source.proxy(t);
  const config = { archive: { endpoint: target.endpoint }, history: { archives: [{ url: from, endpoint: proxy.endpoint }] } };
  const lines: string[] = [];
  const print = (text: string) => void lines.push(text);
  return {
    ...{ path, from, url, keyFile, env, config, proxy, lines, data: cluster.dataDirectory('n1') },
    context: { env: {}, signal: t.signal, isTerminal: false, async sleep() {}, streams: { out: print, err: print } },
    describeSite: (restore?: object) =>
      init({
        hosts: ['n1', 'n2', 'n3'],
        archive: { url, keyFile: 'new.key', formerKeyFiles: [keyFile], credentialsFile: 'stores.env' },
        config,
        restore,
      }),
    async replacedBy(): Promise<string | undefined> {
      const notice = (await source.list(from)).findLast(({ name }) => name.startsWith('notice-'));
      return notice && JSON.parse(Buffer.from(await source.read(`${from}/${notice.name}`)).toString()).replacedBy;
    },
  };
}

describe('a restore into another provider', { skip: needs('Azurite', 'a newer Node.js') }, () => {
  let stores: Record<Provider, TestStore>;
  before(async () => {
    stores = { Google: await TestGoogle.start(cleanups), Azure: await TestAzure.start(cleanups) };
  });

  for (const [source, target] of [
    ['Google', 'Azure'],
    ['Azure', 'Google'],
  ] as const) {
    const setUpPair = (t: TestContext) => setUp(t, { source: stores[source], target: stores[target] });

    test(`a bundle salvages and restores from ${source} to ${target}`, async (t) => {
      const { path, from, url, env, data, context, proxy, lines, describeSite, replacedBy } = await setUpPair(t);
      await describeSite({ from, fenced: true });
      const [first, second, backup] = [new TestMachine(path('root-1')), new TestMachine(path('root-2')), path('left')];
      await runSalvage({ bundle: path('site/n1'), backup, directories: [data] }, context, first);
      assert.notEqual(proxy.requests.length, 0);
      await runRestore({ bundle: path('site/n1'), backup }, context, first);
      assert.equal(await replacedBy(), url);
      await runRestore({ bundle: path('site/n2') }, context, second);
      assert.doesNotMatch(lines.join(''), /not fenced|cannot read/);
      for (const machine of [first, second]) {
        assert.ok(machine.active.has('ledgerline.service'));
        const key = `${machine.root}/etc/ledgerline/google.json`;
        assert.deepEqual(await readFile(key), await readFile(env.GOOGLE_APPLICATION_CREDENTIALS ?? ''));
        assert.equal((await stat(key)).mode & 0o777, 0o400);
      }
    });

    test(`the chart's pods restore from ${source} to ${target}`, async (t) => {
      const { path, from, url, keyFile, env, config: settings, context, proxy, replacedBy } = await setUpPair(t);
      const { api } = await fakeKubernetes(t);
      const cluster = { places: { first: 3, peer: '127.0.0.1:100{n}', client: '127.0.0.1:200{n}' } };
      const archive = { ...settings.archive, url, keyFile };
      await mkdir(path('data'));
      await writeFile(path('node.yaml'), JSON.stringify({ ...settings, node: { id: 'next-0', data: 'data' }, cluster, archive }));
      const pod = { config: await loadConfig(path('node.yaml'), env), ...workContextOf({ ...context, env }) };
      await prepareRelease({ api, name: 'next', domain: 'svc', ...pod }, JSON.stringify({ from, release: 'old' }));
      assert.deepEqual([proxy.requests.some((request) => request.url.includes('partition-0001')), await replacedBy()], [true, undefined]);
      await restoreVolume({ ...pod, store: configMapRecord(api, 'next-bootstrap'), others: async () => [], addressOf: String });
      assert.match(await readFile(path('data/restored-from'), 'utf8'), /state complete/);
      assert.ok((await readFile(path('data/archive-source'), 'utf8')).includes(proxy.endpoint));
      assert.equal(await replacedBy(), url);
    });

    test(`install.sh checks an archive on ${target} with the credentials of its bundle`, async (t) => {
      const { path, init } = await testSite(t);
      const { env, endpoint } = stores[target];
      const { GOOGLE_APPLICATION_CREDENTIALS: key } = env;
      if (key !== undefined) await writeFile(path('key.json'), await readFile(key));
      const variables = Object.entries({ ...env, ...(key !== undefined && { GOOGLE_APPLICATION_CREDENTIALS: 'key.json' }) });
      await writeFile(
        path('stores.env'),
        variables.map(([name, value]) => `${name}='${value}'\n`),
      );
      const archive = { url: stores[target].newUrl(), credentialsFile: 'stores.env' };
      await init({ hosts: ['n1', 'n2', 'n3'], archive, config: { archive: { endpoint } } });
      await rm(path('key.json'), { force: true });
      const context = { env: {}, signal: t.signal, isTerminal: false, async sleep() {}, streams: { out() {}, err() {} } };
      const machine = new TestMachine(path('root'));
      await runInstall({ bundle: path('site/n1') }, context, machine);
      assert.deepEqual(machine.calls, ['ledgerline.service']);
    });
  }
});
