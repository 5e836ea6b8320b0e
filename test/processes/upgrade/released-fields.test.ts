// No released SDK or gateway drops a field of cluster format 5. Without `amount`, a refund would return everything.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { READY_MS, startCluster } from '../../support/processes.ts';
import { releasedVersion } from '../../support/released.ts';

const PAY = { from: 'ann', to: 'shop', amount: '100' };
const TRANSFER = { method: 'transfer', route: 'transfers' } as const;
const REVERSE = { method: 'reverse', route: 'reversals' } as const;
/** Each input is valid without its field. */
const CASES = [
  { ...REVERSE, field: 'amount', input: { of: 'pay', amount: '1' } },
  { ...REVERSE, field: 'amounts', input: { of: 'pay', amounts: ['1'] } },
  { ...REVERSE, field: 'reinstate', input: { of: 'pay', reinstate: true } },
  ...Object.entries({ sources: [{ account: 'gift' }], atLeast: '1' }).flatMap(([field, value]) => [
    { ...TRANSFER, field, input: { ...PAY, upTo: true, [field]: value } },
    { ...TRANSFER, field, input: { legs: [PAY, { ...PAY, upTo: true, [field]: value }] } },
  ]),
];
const GRANT = { keyPrefix: 'support:', reverseKeys: ['pay'] };

test('the releases refuse every field that they lack, by its name', { skip: needs('the release history') }, async (context) => {
  const cluster = await startCluster(context, { nodes: 1 });
  for (const commit of ['568f56a', 'f47f8a6', '2f08052', 'e106efe'] as const) {
    const { Ledgerline, main, version } = await releasedVersion(commit);
    const hasGrants = commit !== '568f56a';
    await using old = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });

    await context.test(`the SDK of ${version}`, async () => {
      for (const { method, field, input } of CASES) {
        const refusal = { code: 'INVALID', message: new RegExp(`\\b${field}\\b`) };
        await assert.rejects(old.accounts()[method]({ key: 'k', ...input } as never), refusal);
        await assert.rejects(
          old.transact({ type: 't', key: 'k' }, (decision) => void decision[method](input as never)),
          refusal,
        );
        if (method !== 'transfer') continue;
        const many = old.accounts().transferMany([{ key: 'k', ...input } as never]);
        await assert.rejects(
          many.then(([one]) => one?.ok || Promise.reject(one?.error)),
          refusal,
        );
      }
      if (hasGrants)
        await assert.rejects(old.accounts().grant({ key: 'k', name: 'support', ...GRANT }), { code: 'INVALID', message: /reverseKeys/ });
    });

    await context.test(`the gateway of ${version}`, async (inner) => {
      const { http } = await startGateway(inner, cluster, { program: main });
      const checkRefused = async (route: string, body: object, field: string, method = 'POST'): Promise<void> => {
        const headers = { 'content-type': 'application/json', 'idempotency-key': 'k' };
        const response = await fetch(`${http}/v1/${route}`, { method, headers, body: JSON.stringify(body) });
        assert.match(`${response.status} ${await response.text()}`, new RegExp(`^400 .*\\b${field}\\b`));
      };
      for (const { method, route, field, input } of CASES) {
        await checkRefused(route, input, field);
        if (hasGrants) await checkRefused('transactions', { type: 't', operations: [{ [method]: input }] }, field);
      }
      if (hasGrants) await checkRefused('grants/support', GRANT, 'reverseKeys', 'PUT');
    });
    assert.equal(await old.committedOffset(), 0);
  }
});
