// A gateway refuses no legitimate request, whatever its random key, and whichever optional fields it omits.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { serveApi } from './served-api.ts';

const encoded = (encoding: BufferEncoding) =>
  fc.uint8Array({ minLength: 12, maxLength: 24 }).map((bytes) => Buffer.from(bytes).toString(encoding));
const KEY = fc.oneof(
  fc.uuid(),
  ...(['base64', 'base64url', 'hex'] as const).map(encoded),
  fc.stringMatching(/^[!#-~][ -~]{0,30}[!#-~]$/).filter((key) => !/undefined|\[object /.test(key)),
  fc.constantFrom('payout:customer-null', 'x-NaN-y', 'order-None', 'Smith, John', '17,18', 'vanilla'),
);
const AMOUNT = fc.integer({ min: 1, max: 999 }).chain((units) => fc.constantFrom(units, String(units)));
const optional = <Fields>(fields: { [Name in keyof Fields]: fc.Arbitrary<Fields[Name]> }) => fc.record(fields, { requiredKeys: [] });
const CONTENT = optional({
  type: fc.constant('sale.v1'),
  data: fc.constantFrom('{"amount": 50.00, "min": null}', '1e3'),
  tags: fc.constant({ amount: '50.00', min: 'null' }),
  commitBefore: fc.constantFrom('2999-01-01T00:00:00Z', 4e12),
  partition: fc.constant(1),
});
const CASE = fc.record({
  key: KEY,
  amount: AMOUNT,
  content: CONTENT,
  account: optional({ min: fc.constantFrom('none', -5, '0'), max: fc.constant('none'), metadata: fc.constant({ rate: 0.5, min: null }) }),
  source: optional({ atMost: fc.constant('5000'), keep: fc.constant('-999999999') }),
  hold: optional({ upTo: fc.boolean(), expiresInMs: fc.constant(600_000) }),
  part: optional({ amount: fc.constantFrom(1, '1') }),
});

test('payments, holds and refunds with random keys and absent optional fields commit, and their keys resolve', async (t) => {
  const memory = await memoryLedger({ partitions: 2 });
  const api = await serveApi(memory);
  t.after(() => api.close().then(memory.close));
  await memory.ledger.accounts().open({ id: 'bank', asset: 'EUR/2', min: null });
  let count = 0;
  await fc.assert(
    fc.asyncProperty(CASE, async ({ key: random, amount, content, account, source, hold, part }) => {
      const to = `account-${++count}`;
      const write = async (path: string, body: object): Promise<string> => {
        const key = `${random}:${++count}`;
        const { status, text } = await api.post(`/v1/${path}`, key, { ...body, ...content });
        assert.equal(status, 200, text);
        return key;
      };
      await write('accounts', { id: to, asset: 'EUR/2', ...account });
      const key = await write('transfers', { sources: [{ account: 'bank', ...source }], to, amount });
      await write('reversals', { of: key, ...part });
      await write('captures', { hold: await write('holds', { from: 'bank', to, amount, ...hold }), ...part });
      for (const query of [`key=${encodeURIComponent(key)}`, new URLSearchParams({ key })])
        assert.equal((await api.send('POST', `/v1/keys/-/resolve?${query}`)).json.kind, 'committed');
    }),
    { numRuns: runsOf(200) },
  );
});
