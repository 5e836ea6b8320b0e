// Every cursor that the SDK or the gateway issues is bound to its history. The CLI passes the SDK's cursors through.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { z } from 'zod';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { ROUTES } from '../../../../rpc/http/api.ts';
import { listOf } from '../../../support/account-history.ts';
import { allPages, assertProblem, serveApi } from './served-api.ts';

async function history(startTime: string) {
  const memory = await memoryLedger({ startTime: new Date(startTime) });
  const { ledger } = memory;
  const accounts = ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['shop'] });
  for (const key of ['a', 'b', 'c']) {
    await accounts.transfer({ key, from: 'bank', to: 'shop', amount: 1n });
    await accounts.hold({ key: `hold-${key}`, from: 'bank', to: 'shop', amount: 1n });
    await ledger.submit({ type: 'put', deltas: [{ put: key, value: key }] });
  }
  const scoped = await Ledgerline.connect(memory.url, { onBehalfOf: { name: 'shop', role: 'scoped' } });
  return { memory, ledger, scoped, api: await serveApi(memory) };
}

const [own, other] = [await history('2025-01-01'), await history('2025-01-02')];
after(async () => {
  for (const { api, scoped, memory } of [own, other]) for (const opened of [api, scoped, memory]) await opened.close();
});

const OTHER_HISTORY = { code: 'OTHER_HISTORY' };
const STATEMENTS = {
  statement: (ledger: Ledgerline, after?: string) => listOf(ledger.accounts().statement('shop', { after })),
  'reversed statement': (ledger: Ledgerline, after?: string) => listOf(ledger.accounts().statement('shop', { after, newestFirst: true })),
  'statement by value date': (ledger: Ledgerline, after?: string) =>
    listOf(ledger.accounts().statement('shop', { after, by: 'effectiveAt' })),
};
const LISTS: Record<string, (ledger: Ledgerline, after?: string) => Promise<readonly { readonly cursor: string }[]>> = {
  ...STATEMENTS,
  'list of holds': (ledger, after) => listOf(ledger.accounts().holds('shop', { after })),
  search: (ledger, after) => listOf(ledger.accounts().transactions({ after })),
};

for (const [name, list] of Object.entries(LISTS)) {
  test(`the cursor of a ${name} is refused in another history, and its position alone is still a cursor`, async () => {
    for (const client of ['ledger', 'scoped'] as const) {
      const [{ cursor } = assert.fail(), ...rest] = await list(own[client]);
      for (const valid of [cursor, `${cursor}  `, cursor.split('~')[0]]) assert.deepEqual(await list(own[client], valid), rest);
      for (const foreign of [cursor, `${cursor}  `]) await assert.rejects(list(other[client], foreign), OTHER_HISTORY);
    }
  });
}

for (const [name, list] of Object.entries(STATEMENTS)) {
  test(`the history decides whether the cursor of a ${name} is valid, not the cluster id`, async () => {
    const ofOther = (cursor: string) => cursor.replace(/~\w+/, `~${other.ledger.cluster.slice(0, 16)}`);
    for (const client of [own.ledger, own.scoped]) {
      const [{ cursor } = assert.fail(), ...rest] = await list(client);
      assert.deepEqual(await list(client, ofOther(cursor)), rest);
      await assert.rejects(list(client, ofOther(cursor).replace(/-1-\d+(.*~\w+)-\d+/, '-1-999$1-999')), OTHER_HISTORY);
      if (client === own.ledger) await assert.rejects(list(other.ledger, ofOther(cursor)), OTHER_HISTORY);
    }
  });
}

test('the `next` of every list route is refused in another history, also in the form that 0.8.0 issued', async () => {
  const routes = ROUTES.filter(({ query }) => query instanceof z.ZodObject && 'cursor' in query.shape);
  const variants = ['/v1/accounts?asOf=5&', '/v1/account-tree?asOf=5&', '/v1/accounts/shop/statement?by=effectiveAt&'];
  const required = (path: string) => (path === '/v1/movements' ? 'since=2020-01-01T00:00:00Z&until=2021-01-01T00:00:00Z&' : '');
  for (const url of [...routes.map(({ path }) => `${path.replace('{id}', 'shop')}?${required(path)}`), ...variants]) {
    const { next } = (await own.api.get(`${url}limit=1`)).json;
    assertProblem(await other.api.get(`${url}cursor=${next}`), [409, 'OTHER_HISTORY']);
    const { cursor, ...query } = JSON.parse(Buffer.from(next.slice('q1-'.length), 'base64url').toString());
    const members = JSON.stringify({ ...query, cursor: cursor.split('~')[0] }).slice(1);
    const doubled = `q1-${Buffer.from(`{"cursor":"${cursor}",${members}`).toString('base64url')}`;
    assertProblem(await other.api.get(`${url}cursor=${doubled}`), [409, 'OTHER_HISTORY']);
    const { items } = (await own.api.get(`${url}cursor=${next}`)).json;
    assert.equal(items.length, 1, url);
    assert.deepEqual((await own.api.get(`${url}cursor=${doubled}`)).json.items, items);
  }
});

test('the pages of a statement by value date ignore a backdated posting that commits between them', async () => {
  const path = '/v1/accounts/shop/statement';
  for (const newestFirst of [false, true]) {
    const url = `${path}?by=effectiveAt&newestFirst=${newestFirst}`;
    const whole = (await own.api.get(url)).json.items;
    const { items, next } = (await own.api.get(`${url}&limit=1`)).json;
    await own.ledger.accounts().transfer({ key: url, from: 'bank', to: 'shop', amount: 70n, effectiveAt: new Date('2024-01-01') });
    assert.deepEqual([items, ...(await allPages(own.api, `${path}?cursor=${next}`))].flat(), whole);
  }
});
