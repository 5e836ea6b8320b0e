// Partial refunds, reinstatements and ordered sources over HTTP. The tests share one ledger, in order.
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { after, test } from 'node:test';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { assertProblem, type Received, serveApi } from './served-api.ts';

const INVALID = [400, 'INVALID'] as const;
const DECLINED = [422, 'DECLINED'] as const;
const PAYMENT = { from: 'bank', to: 'shop', amount: '1000' };
const SOURCED = { sources: [{ account: 'gift', atMost: '5' }, { account: 'bank' }], to: 'shop', amount: '12' };
const SPLIT = [
  { from: 'gift', to: 'shop', amount: '5' },
  { ...PAYMENT, amount: '7' },
];
const memory = await memoryLedger();
const api = await serveApi(memory);
after(async () => {
  await api.close();
  await memory.close();
});
const accounts = memory.ledger.accounts();
await accounts.open(['bank', 'gift', 'shop', 'fees'].map((id) => ({ id, asset: 'X', min: null })));

const read = async (path: string) => (await api.get(`/v1/${path}`)).json;
const submit = (key: string, ...operations: object[]) => api.post('/v1/transactions', key, { type: 't', operations });
const reverse = (key: string, body: object) => api.post('/v1/reversals', key, body);
const REFUND_ROUTES = [reverse, (key: string, body: object) => submit(key, { reverse: body })];

async function streamed(count: number, place: string): Promise<Received['json'][]> {
  const input = await api.open('GET', `/v1/log/events?after=${place}`);
  const items = [];
  for await (const line of createInterface({ input }))
    if (line.startsWith('data: ') && items.push(JSON.parse(line.slice('data: '.length))) === count) break;
  input.destroy();
  return items;
}

test('every read shows the links of refunds and reinstatements, also to a key that is not text', async () => {
  const of = { base64: '/w==' };
  const { offset, place = '' } = await accounts.transfer({ key: Buffer.from([255]), ...PAYMENT, tags: { order: '1' } });
  await reverse('part', { of, amount: 300 });
  assert.equal((await accounts.reverse({ key: 'part', of: Buffer.from([255]), amount: 300n })).duplicate, true);
  await reverse('rest', { of });
  await reverse('undo', { of: 'part', reinstate: true });
  const offsets = [offset + 1, offset + 2, offset + 3];
  const reads = {
    byKey: await Promise.all(['part', 'rest', 'undo'].map((key) => read(`account-transactions/${key}`))),
    byOffset: await Promise.all(offsets.map((at) => read(`transactions/${at}`))),
    search: (await read('account-transactions?tag=order:1')).items.slice(1),
    statement: (await read('accounts/shop/statement')).items.slice(1),
    log: (await read(`log?after=${place}`)).items,
    stream: await streamed(3, place),
  };
  const expected = [
    [[], [{ key: of, offset }], undefined],
    [[{ key: of, offset }], undefined, undefined],
    [[], undefined, [{ key: 'part', offset: offset + 1 }]],
  ];
  const linksOf = ({ reverses = [], partlyReverses, reinstates }: Received['json']) => [reverses, partlyReverses, reinstates];
  for (const [name, items] of Object.entries(reads)) {
    assert.deepEqual(items.map(linksOf), expected, name);
    if (name !== 'statement') assert.deepEqual(items[0].refundedLegs, [{ leg: 0, offset, originalLeg: 0 }], name);
  }
  const { reversible, reversedBy, reversalOffsets } = await read('account-transactions/-?keyBase64=%2Fw%3D%3D');
  assert.deepEqual([reversible, reversedBy, reversalOffsets], [['300'], undefined, offsets]);
});

test('a null, empty or zero amount is refused, and never returns the whole payment', async () => {
  const { offset } = await accounts.transfer({ key: 'pay', legs: [PAYMENT, { from: 'shop', to: 'fees', amount: 30n }] });
  const mistakes = [
    ...[null, '', 0, '0', false, [], '-1'].map((amount) => ({ amount })),
    ...[null, '', 0, {}, [], [0, 0], ['1', null], ['1', '']].map((amounts) => ({ amounts })),
    { amount: '1', amounts: [] },
    { amount: '1', amounts: ['1', '0'] },
    { amount: '0', reinstate: true },
    { reinstate: null },
  ];
  for (const send of REFUND_ROUTES)
    for (const fields of mistakes) assertProblem(await send('k', { of: 'pay', ...fields }), INVALID, /(amount|reinstate).* \| /);
  assertProblem(await reverse('k', { of: 'pay', amounts: [] }), INVALID, /`amounts` is empty.*omit the field/);
  assertProblem(await api.post('/v1/reversals?amount=1', 'k', { of: 'pay' }), INVALID, /unknown parameter/);
  assert.equal(await memory.ledger.committedOffset(), offset);
});

test('the hints name `amounts`, `reinstate` and `reversible`', async () => {
  await accounts.transfer({ key: 'cashback', legs: [PAYMENT, { from: 'shop', to: 'bank', amount: 1n }] });
  for (const [at, send] of REFUND_ROUTES.entries()) {
    for (const fields of [{ amount: '0' }, { amounts: ['1'] }, { of: 'cashback', amount: '1' }])
      assertProblem(await send('k', { of: 'pay', ...fields }), INVALID, / \| send one of .*`amounts`/);
    assertProblem(await send(`flag-${at}`, { of: 'rest' }), DECLINED, / \| .*"reinstate": true/);
    assertProblem(await send(`excess-${at}`, { of: 'pay', amount: '1001' }), DECLINED, / \| `reversible` in `GET /);
  }
});

test('two refunds in one request count together, and the decline keeps to the published enumeration', async () => {
  const refund = { reverse: { of: 'pay', amount: '501' } };
  const { json } = await submit('twice', { transfer: SOURCED }, refund, refund, { transfer: PAYMENT });
  assert.deepEqual([json.reason, json.operation], ['EXCEEDS_ORIGINAL', 2]);
  for (const { declined } of [await read('keys/twice'), (await read('log?declined=true')).items.at(-1)])
    assert.deepEqual([declined.reason, declined.exactReason], ['LIMIT_EXCEEDED', 'EXCEEDS_ORIGINAL']);
});

test('a transfer from sources is the same request in the SDK, in a batch and by itself', async () => {
  assert.deepEqual((await api.post('/v1/transfers', 'split', SOURCED)).json.legs, SPLIT);
  assert.equal((await accounts.transfer({ key: 'split', ...SOURCED })).duplicate, true);
  const [{ receipt }] = (await api.post('/v1/transfer-batches', 'k', { transfers: [{ key: 'split', ...SOURCED }] })).json.results;
  assert.deepEqual([receipt.duplicate, receipt.legs], [true, SPLIT]);
});

test('an invalid source is refused in every route, and does not affect the rest of a batch', async () => {
  const mistakes = [
    ...[null, [], [null], ['gift'], [{ account: 'shop' }], Array(17).fill({ account: 'gift' })].map((sources) => ({ sources })),
    ...[{ atMost: null }, { atMost: '' }, { keep: null }, { keep: '' }, { max: '1' }].map((limit) => ({
      sources: [{ account: 'gift', ...limit }],
    })),
    ...[SOURCED.sources, [], null].map((sources) => ({ from: 'bank', sources })),
    { sources: undefined },
    { force: true },
    { atLeast: '1' },
    { upTo: true, atLeast: null },
  ].flatMap((fields) => [{ ...SOURCED, ...fields }, { legs: [{ ...SOURCED, ...fields }] }]);
  for (const transfer of [...mistakes, { legs: [PAYMENT], sources: SOURCED.sources }]) {
    assertProblem(await api.post('/v1/transfers', 'k', transfer), INVALID, /sources|atLeast/);
    assertProblem(await submit('k', { transfer }), INVALID, /sources|atLeast/);
  }
  const transfers = [...mistakes, SOURCED].map((transfer, at) => ({ key: `item-${at}`, ...transfer }));
  const { results } = (await api.post('/v1/transfer-batches', 'k', { transfers })).json;
  assert.deepEqual(
    results.map(({ error, receipt }: Received['json']) => error?.code ?? receipt.legs),
    [...mistakes.map(() => 'INVALID'), SPLIT],
  );
});

test('/openapi.json states that `amounts` and `sources` cannot be empty', async () => {
  const { ReversalRequest, LegRequest } = (await api.get('/openapi.json')).json.components.schemas;
  assert.deepEqual([ReversalRequest.properties.amounts.minItems, LegRequest.properties.sources.minItems], [1, 1]);
});
