// The changes that the chart's first hook refuses, because the rollout Job would come too late.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { checkUpgrade, ISSUER_ANNOTATION } from '../../../../../cmd/cli/kubernetes/upgrade-checks.ts';
import { fakeKubernetes } from '../../../../support/kubernetes-api.ts';

async function setUp(t: TestContext) {
  const { api, objects } = await fakeKubernetes(t);
  /** `pods` has a letter for each ordinal: ready, unready, terminating or missing. */
  return (pods: string, { current, ...values }: { replicas?: number; issuer?: string; current?: string }) => {
    objects.clear();
    const annotations = current === undefined ? {} : { [ISSUER_ANNOTATION]: current };
    objects.set('statefulsets/ledger', { metadata: { name: 'ledger', annotations } });
    for (const [ordinal, state] of [...pods].entries()) {
      const metadata = { name: `ledger-${ordinal}`, ...(state === 't' && { deletionTimestamp: '2027-01-01T00:00:00Z' }) };
      const pod = { metadata, status: { conditions: [{ type: 'Ready', status: state === 'u' ? 'False' : 'True' }] } };
      if (state !== 'm') objects.set(`pods/${metadata.name}`, pod);
    }
    return checkUpgrade(api, { name: 'ledger', replicas: 3, ...values });
  };
}

test('a scale-down stops a ready pod only if all remaining pods are ready', async (t) => {
  const check = await setUp(t);
  for (const pods of ['rurrr', 'rtrrr', 'rmrur']) await assert.rejects(check(pods, {}), /ledger-1 is not ready/);
  for (const pods of ['rrrru', 'ruruu']) await check(pods, {});
  for (const replicas of [0, 5, 7]) await check('rurrr', { replicas });
});

test('another issuer needs stopped nodes, or the removal of the annotation', async (t) => {
  const check = await setUp(t);
  for (const current of ['', 'old']) await assert.rejects(check('rrr', { current, issuer: 'new' }), /would replace the CA/);
  await check('rrr', { current: 'new', issuer: 'new' });
  await check('uuu', { current: 'typo', issuer: 'new' });
  await check('rrr', { issuer: 'new' });
});
