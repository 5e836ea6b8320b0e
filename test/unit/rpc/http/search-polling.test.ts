// Polling `/v1/account-transactions` with the `place` of its pages. `scoped-searches` measures what a poll reads.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { TransactionSearch } from '../../../../consensus/node/accounts/transaction-search.ts';
import { serveApi } from './served-api.ts';

const memory = await memoryLedger({ partitions: 2 });
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
const accounts = memory.ledger.accounts({ partition: 2 });
await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'X', min: null })));

const pay = async (key: string, order: string) =>
  (await accounts.transfer({ key, from: 'bank', to: 'shop', amount: 1n, tags: { order } })).place;

async function poll(query: string) {
  const { status, text, json } = await api.get(`/v1/account-transactions?${query}`);
  assert.equal(status, 200, text);
  return { keys: json.items.map(({ key }: { key: string }) => key), hasNext: json.next !== null, place: json.place };
}

test('every page has the position that the search reached, and `cursor` continues there', async () => {
  const start = await pay('other-1', 'other');
  for (const query of ['partition=2', `cursor=${start}`])
    assert.deepEqual(await poll(`tag=order:1&${query}`), { keys: [], hasNext: false, place: start });
  const [first, , last] = [await pay('a', '1'), await pay('b', '1'), await pay('other-2', 'other')];
  assert.deepEqual(await poll(`tag=order:1&limit=1&cursor=${start}`), { keys: ['a'], hasNext: true, place: first });
  assert.deepEqual(await poll(`tag=order:1&limit=1&cursor=${first}`), { keys: ['b'], hasNext: false, place: last });
});

test('an empty log and a search in reverse order have no position', async () => {
  assert.deepEqual(await poll('partition=1'), { keys: [], hasNext: false, place: undefined });
  const place = await pay('reversed', '2');
  assert.equal((await poll('partition=2&tag=order:2&newestFirst=true')).place, undefined);
  assert.equal((await poll(`tag=order:2&newestFirst=true&cursor=${place}`)).place, undefined);
});

test('if the node reports no end, as for an archived offset, the position is that of the last item or the cursor', async (t) => {
  t.mock.method(TransactionSearch.prototype, 'positionOf', async () => undefined);
  const place = await pay('early', '3');
  await pay('other-3', 'other');
  assert.deepEqual(await poll('partition=2&tag=order:3'), { keys: ['early'], hasNext: false, place });
  assert.deepEqual(await poll(`tag=order:3&cursor=${place}`), { keys: [], hasNext: false, place });
});
