// A payment that a gateway of the last release made through a form that is now refused is not paid again by a caller
// who follows the hint of the refusal.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { newToken } from '../../../cmd/gateway/token-file.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { MAIN, READY_MS, startCluster } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

interface Write {
  readonly key: string;
  readonly path?: string;
  /** A string is sent as it is. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

interface Form {
  readonly refused: Write;
  readonly corrected: Partial<Write>;
  /** What a client of the last release sent, if it differs from `refused`. */
  readonly released?: Partial<Write>;
}

const PAY = { from: 'bank', to: 'shop', amount: '50' };
const UNSET = '0001-01-01T00:00:00Z';
const pay = (amount: string, more = '') => `{"from": "bank", "to": "shop", "amount": ${amount}${more}}`;
const batch = (key: string, amount: string) => `{"transfers": [${pay(amount, `, "key": "${key}"`)}]}`;
const opening = (id: string, min: unknown) => ({
  type: 't',
  operations: [{ open: { id, asset: 'EUR/2', min } }, { transfer: { ...PAY, to: id } }, { transfer: { ...PAY, from: id } }],
});
const capture = (hold: string, amount?: unknown) => ({ body: { hold, amount } });

const FORMS: readonly Form[] = [
  { refused: { key: 'decimal', body: pay('50.00') }, corrected: { body: pay('"5000"') } },
  { refused: { key: 'exponent', body: pay('5e1') }, corrected: { body: PAY } },
  { refused: { key: 'item', path: 'transfer-batches', body: batch('item', '50.0') }, corrected: { body: batch('item', '5000') } },
  { refused: { key: 'none', path: 'transactions', body: opening('a', null) }, corrected: { body: opening('a', 'none') } },
  { refused: { key: 'default', path: 'transactions', body: opening('b', null) }, corrected: { body: opening('b', undefined) } },
  { refused: { key: 'part', path: 'captures', ...capture('h1', null) }, released: capture('h1'), corrected: capture('h1', '10') },
  { refused: { key: 'whole', path: 'captures', ...capture('h2', null) }, released: capture('h2'), corrected: capture('h2') },
  { refused: { key: 'time', body: { ...PAY, effectiveAt: UNSET } }, corrected: { body: PAY } },
  { refused: { key: 'token', headers: { authorization: `Bearer ${newToken()}` } }, corrected: { headers: {} } },
  { refused: { key: 'proxy', headers: { 'x-forwarded-for': '127.0.0.1' } }, corrected: { headers: {} } },
  { refused: { key: 'order-7, order-7' }, corrected: { key: 'order-7' } },
  { refused: { key: '"order+8", "order+8"' }, corrected: { key: 'order+8' } },
  { refused: { key: 'fee:undefined' }, corrected: { key: 'fee:1' } },
  { refused: { key: 'fee:[object Object]' }, corrected: { key: 'fee:2' } },
  {
    refused: { key: 'item:undefined', path: 'transfer-batches', body: batch('item:undefined', '50') },
    corrected: { body: batch('item:3', '50') },
  },
];

/** Returns the receipt or the problem of a write, or of the only item of a batch. */
async function send(http: string, { key, path = 'transfers', body = PAY, headers }: Write) {
  const response = await fetch(`${http}/v1/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': key, ...headers },
    body: typeof body === 'string' ? body : JSON.stringify(body),
  });
  const json = JSON.parse(await response.text());
  return json.results?.[0].receipt ?? json.results?.[0].error ?? json;
}

test('following the hint of a refusal pays once, whether or not the last release has paid', {
  skip: needs('the release history'),
}, async (t) => {
  const program = (await releasedVersion(LAST_RELEASE)).main;
  for (const hasPaid of [true, false]) {
    // The nodes of this build refuse some of these forms too.
    const { url } = await startCluster(t, { nodes: 1, partitions: 2, program: () => (hasPaid ? program : MAIN) });
    await using ledger = await Ledgerline.connect(url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
    const accounts = ledger.accounts();
    await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    for (const key of ['h1', 'h2']) await accounts.hold({ ...PAY, amount: 50n, key });
    const args = ['--timeout', '60s'];
    const released = hasPaid ? await startGateway(t, url, { args, program }) : undefined;
    const { http } = await startGateway(t, url, { args });
    const payments = async () => {
      let count = 0;
      for await (const _ of accounts.statement('shop')) count++;
      return count;
    };

    for (const [at, { refused, corrected, released: sent }] of FORMS.entries()) {
      if (released) assert.equal((await send(released.http, { ...refused, ...sent })).duplicate, false, refused.key);
      const { status, outcome, hint } = await send(http, refused);
      assert.deepEqual([status < 500, outcome], [true, 'unknown'], refused.key);
      const resolution = /first call `POST \/v1\/(.*?)`/.exec(hint)?.[1]?.replace('KEY', encodeURIComponent(refused.key));
      if (resolution !== undefined) {
        const { kind } = await send(http, { key: '', path: resolution, body: {} });
        if (kind === 'void') await send(http, { ...refused, ...corrected });
      } else {
        assert.match(hint, /keep the key/, refused.key);
        const { code, duplicate } = await send(http, { ...refused, ...corrected, key: refused.key });
        assert.equal(code === 'KEY_REUSED' || duplicate, hasPaid, refused.key);
      }
      assert.equal(await payments(), at + 1, refused.key);
    }

    const suspicious = { key: 'fee-None' };
    const { offset } = await send(released?.http ?? http, suspicious);
    const retry = await send(http, suspicious);
    assert.deepEqual([retry.code, retry.offset, await payments()], ['KEY_REUSED', offset, FORMS.length + 1]);
    assert.match(retry.hint, /has paid/);
  }
});
