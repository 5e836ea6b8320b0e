// What the chart's first hook does for the feeds, with the settings that the chart renders for it.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { checkDatabases, recordStarts } from '../../../cmd/install/kubernetes/feeds.ts';
import { releaseSpec } from '../../../cmd/install/kubernetes/spec.ts';
import { fakeKubernetes } from '../../support/kubernetes-api.ts';
import { needs } from '../../support/prerequisites.ts';
import { find, type Manifest, render } from './chart-rendering.ts';

const MINIMAL = { image: { repository: 'ledgerline' }, archive: { url: 's3://acme/ledger' } };
const WEBHOOK = { to: 'https://orders.example.com', from: 'now', secret: 'orders', databaseSecret: 'books' };

function releaseOf(values: object) {
  const manifests = render({ ...MINIMAL, ...values });
  const containerOf = (id: string): Manifest => find(manifests, id).spec.template.spec.containers[0];
  const variables: Manifest[] = containerOf('Job/ledger-prepare').env;
  const spec = releaseSpec.parse(JSON.parse(variables.find(({ name }) => name === 'LEDGERLINE_HELM_SPEC')?.value));
  const fromSecret = variables.filter(({ valueFrom }) => valueFrom?.secretKeyRef?.name === 'books');
  return { spec, containerOf, check: (url: string) => checkDatabases(spec, Object.fromEntries(fromSecret.map(({ name }) => [name, url]))) };
}

describe('the first hook of the chart', { skip: needs('Helm') }, () => {
  test('records the time of `from: now` once, unless the feed may have run before', async (context) => {
    const { api } = await fakeKubernetes(context);
    const webhooks = { orders: WEBHOOK, earlier: WEBHOOK, fixed: { ...WEBHOOK, from: '2026-01-05T09:30:00Z' } };
    const { spec, containerOf } = releaseOf({ webhooks });
    /** Expands `--from` as the kubelet does. */
    const startOf = async (feed: string): Promise<string> => {
      const { args, env } = containerOf(`Deployment/ledger-webhook-${feed}`);
      const source = env.find(({ name }: Manifest) => name === 'FEED_START')?.valueFrom.configMapKeyRef;
      const value = source && (await api.get<Manifest>('configmaps', source.name)).data[source.key];
      return args.find((arg: string) => arg.startsWith('--from=')).replace('$(FEED_START)', value);
    };
    const notes: string[] = [];
    const release = { ...spec, api, name: 'ledger', note: (text: string) => void notes.push(text) };
    context.mock.timers.enable({ apis: ['Date'], now: Date.now() });
    const added = new Date().toISOString().replace(/\.\d+/, '');
    for (const installed of ['earlier', 'orders']) {
      await api.save('deployments', { metadata: { name: `ledger-webhook-${installed}` } });
      await recordStarts(release, { isRestored: false });
      assert.deepEqual(await Promise.all(Object.keys(webhooks).map(startOf)), [
        `--from=${added}`,
        '--from=now',
        '--from=2026-01-05T09:30:00Z',
      ]);
      assert.match(notes.splice(0).join(), /^webhook-earlier continues from its checkpoint/);
      context.mock.timers.tick(60_000);
    }
    await recordStarts({ ...release, name: 'next' }, { isRestored: true });
    assert.deepEqual((await api.get<Manifest>('configmaps', 'next-feeds')).data, { 'webhook-earlier': 'now', 'webhook-orders': 'now' });
    assert.throws(() => releaseOf({ webhooks: { orders: { ...WEBHOOK, from: 'today' } } }), /from/);
  });

  test('refuses a remote database without an sslmode', () => {
    const mirror = (extraEnv: object[] = []) => releaseOf({ mirrors: { 'the-books': { databaseSecret: 'books', extraEnv } } });
    const { check, spec } = mirror();
    assert.throws(() => check('postgres://db/books\n'), /Secret of mirror-the-books has a remote host and no sslmode/);
    check('postgres://db/books?sslmode=disable');
    check('postgres://127.0.0.1/books');
    checkDatabases(spec, {});
    mirror([{ name: 'PGSSLMODE', value: 'disable' }]).check('postgres://db/books');
    assert.throws(() => mirror([{ name: 'PGHOST', value: 'db' }]).check('postgres:///books'), /no sslmode/);
  });
});
