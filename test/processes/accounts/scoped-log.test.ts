// The log over HTTP and in `ledgerline tail`, on a node with TLS: what a scoped caller gets, and the filters and
// options of every role. Partition 2 stays empty, and partition 3 has transactions but no grant.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { issue } from '../../../cmd/shared/authority.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { ensureGatewayCertificate, tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { Transaction } from '../../../rpc/http/response-schemas.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { Cleanups, commandInProcess, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';
import { assertProblem, checkResponse, checkSchema, type Received } from '../../unit/rpc/http/served-api.ts';

const ROLES = { shop: 'scoped', rival: 'scoped', support: 'scoped', auditor: 'reader', cards: 'writer' } as const;
const FORBIDDEN = [403, 'FORBIDDEN'] as const;
const PATHS = ['/v1/log', '/v1/log/events'];
const SHOP = { name: 'shop', keyPrefix: 'shop:', debit: ['merchants:7'], credit: ['buyer'], read: ['merchants:7'], readTags: ['order'] };
/** The offsets in partition 1. The last one is hidden from `shop`. */
const AT = { opened: 1, paid: 5, rivalPaid: 6, refund: 7, ownDecline: 8, decline: 9, plain: 10 };

type Caller = keyof typeof ROLES;
type Json = Received['json'];

const cleanups = new Cleanups();
const clients = new Map<string, HttpClient>();
let directory: string;
let cluster: DevCluster;
let admin: Ledgerline;
let cards: Accounts;

async function connect(name: string): Promise<Ledgerline> {
  const ledger = await Ledgerline.connect(cluster.url, { tls: tlsFilesOf(name, directory), defaultDeadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  return ledger;
}

function pay(order: string, to: string, amount = 1250n) {
  return cards.transfer({ key: `pay:${order}`, from: 'buyer', to, amount, tags: { order, card: 'secret' }, data: 'secret' });
}

before(async () => {
  directory = await temporaryDirectory(cleanups);
  cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 3, basePort: 0, isTls: true });
  cleanups.after(() => cluster.stop('SIGKILL'));
  for (const id of cluster.ids()) cluster.startNode(id);
  const tokensFile = join(directory, 'tokens.txt');
  const tokens = new Map<string, string>();
  for (const [name, role] of Object.entries(ROLES)) {
    await issue(join(directory, 'certs'), { name, role, days: 1 }, { isNew: true });
    tokens.set(name, await createToken(tokensFile, { name, role }));
  }
  const { ca, certificate, key } = await ensureGatewayCertificate(directory);
  await ready(cluster);
  const args = ['--tokens', tokensFile, '--timeout', '60s', '--tls-ca', ca, '--tls-certificate', certificate, '--tls-key', key];
  const { http } = await startGateway(cleanups, cluster.url, { args });
  for (const [name, token] of tokens) clients.set(name, new HttpClient(http, { token }));

  admin = await connect('operator');
  cards = (await connect('cards')).accounts();
  const [accounts, shop] = [admin.accounts(), (await connect('shop')).accounts()];
  await accounts.open(['buyer', 'merchants:7', 'merchants:8'].map((id) => ({ id, asset: 'EUR/2', min: id === 'buyer' ? -10_000n : 0n })));
  await accounts.grant({ key: 'grant-shop', ...SHOP });
  await accounts.grant({ key: 'grant-rival', name: 'rival', read: ['merchants:8'] });
  await accounts.grant({ key: 'grant-support', name: 'support', readKeys: ['pay:'] });
  await pay('1', 'merchants:7');
  await pay('2', 'merchants:8');
  const refund = { from: 'merchants:7', to: 'buyer', tags: { order: '1' } };
  await shop.transfer({ key: 'shop:1', ...refund, amount: 50n, data: 'goodwill' });
  await assert.rejects(shop.transfer({ key: 'shop:2', ...refund, amount: 9000n }), { code: 'DECLINED' });
  await assert.rejects(pay('3', 'merchants:7', 99_000n), { code: 'DECLINED' });
  for (const partition of [1, 3]) await admin.submit({ partition, type: 'note', deltas: [{ put: 'secret', value: 'secret' }] });
  assert.equal(await admin.committedOffset({ partition: 1 }), AT.plain);
});
after(() => cleanups.run());

const clientOf = (caller: Caller): HttpClient => clients.get(caller) ?? assert.fail();

async function get(caller: Caller, path: string): Promise<Received> {
  const result = await clientOf(caller).get(path);
  const received = { ...result, text: String(result.bytes) };
  checkResponse('GET', path, received);
  return received;
}

async function page(caller: Caller, query = ''): Promise<Json> {
  const { status, json, text } = await get(caller, `/v1/log?${query}`);
  assert.equal(status, 200, text);
  return json;
}

const offsetsOf = (items: readonly Json[]): number[] => items.map(({ offset }) => offset);

/** Opens an event stream, and collects its blocks. */
async function follow(caller: Caller, query = '') {
  const { response, ended } = await clientOf(caller).open(`/v1/log/events?${query}`);
  assert.equal(response.statusCode, 200);
  let text = '';
  response.on('data', (chunk: string) => {
    text += chunk;
  });
  const dataOf = (pattern: RegExp): Json[] => [...text.matchAll(pattern)].map(([, data = '']) => JSON.parse(data));
  return {
    items: () => dataOf(/^id: .*\ndata: (.*)\n\n/gm),
    problem: () => ended.then(() => dataOf(/^event: problem\ndata: (.*)\n\n/gm)[0]),
    passes: (offset: number) => until(`offset ${offset}`, () => new RegExp(`^id: p1-\\w+-1-${offset}-.*\\n(.+\\n)?\\n`, 'm').test(text)),
    close: () => void response.destroy(),
  };
}

function command(caller: Caller, line: string) {
  const { ca, certificate, key } = tlsFilesOf(caller, directory);
  const env = { LEDGERLINE_URL: cluster.url, LEDGERLINE_TLS_CA: ca, LEDGERLINE_TLS_CERTIFICATE: certificate, LEDGERLINE_TLS_KEY: key };
  return commandInProcess(`${line} --timeout 60s`.split(' '), { env });
}

async function tail(caller: Caller, flags = ''): Promise<Json[]> {
  const { code, out, err } = await command(caller, `tail --partition 1 -o json ${flags}`.trim());
  assert.equal(code, 0, err);
  return JSON.parse(out);
}

test('a foreign transaction has only the allowed fields, in a page, an event and the output of `tail`', async () => {
  const { items } = await page('shop');
  assert.deepEqual(offsetsOf(items), [AT.opened, AT.paid, AT.refund, AT.ownDecline]);
  const { place, index, term, timestamp } = items[1];
  const paid = {
    ...{ partition: 1, offset: AT.paid, place, index, term, timestamp, effectiveAt: timestamp, type: 'ledgerline.account.transfer' },
    ...{ legs: [{ from: 'buyer', to: 'merchants:7', amount: '1250' }], balances: { 'merchants:7': '1250' }, tags: { order: '1' } },
    ...{ holds: [], created: [], changed: [], reverses: [] },
  };
  assert.deepEqual(items[1], { ...paid, isVoid: false });
  assert.match(place, /-0{32}$/);
  assert.equal('tags' in items[0], false);
  assert.deepEqual([items[2].key, items[2].data, items[2].locks, items[2].caller], ['shop:1', 'goodwill', [], 'shop']);
  const stream = await follow('shop');
  await stream.passes(AT.plain);
  stream.close();
  assert.deepEqual(stream.items(), items);
  const printed = await tail('shop');
  assert.deepEqual([offsetsOf(printed), printed[1]], [offsetsOf(items), paid]);
  const { out } = await command('shop', 'tail --partition 1 --assets');
  assert.match(out, /leg buyer -> merchants:7 12.50 EUR\/2 {3}tag order=1 {3}key \(hidden\)\n/);
  assert.doesNotMatch(out, /secret|undefined|cards/);
});

test('`readKeys` reveals the key, the data and declines, but no balance and no lock', async () => {
  for (const items of [(await page('support')).items, await tail('support')]) {
    assert.deepEqual(offsetsOf(items), [AT.paid, AT.rivalPaid, AT.decline]);
    const [{ key, header, tags, balances, locks }] = items;
    assert.deepEqual([key, header, tags, balances, locks], ['pay:1', 0, { card: 'secret', order: '1' }, {}, undefined]);
  }
  assert.equal((await page('support')).items[0].data, 'secret');
});

test('a reader gets the fields that version 0.3.0 requires, and no new field unless it asks', async () => {
  const { items } = await page('auditor');
  assert.equal(items.length, AT.plain);
  for (const { key, header, locks, data, deltas, assets, declined } of items) {
    assert.ok([key, header, locks, data ?? deltas].every((field) => field !== undefined));
    assert.deepEqual([assets, declined?.from, declined?.to, declined?.amount], [undefined, undefined, undefined, undefined]);
  }
});

test('pages are full despite hidden transactions, and report progress past them', async () => {
  const first = await page('shop', 'limit=2');
  assert.deepEqual(offsetsOf(first.items), [AT.opened, AT.paid]);
  assert.deepEqual(offsetsOf((await page('shop', `cursor=${first.next}`)).items), [AT.refund, AT.ownDecline]);
  const { place } = await page('shop');
  const end = { items: [], next: null, offset: AT.plain, place };
  assert.match(place, new RegExp(`-1-${AT.plain}-`));
  for (const query of [`from=${AT.decline}`, `from=${AT.plain + 1}`, `after=${place}`, 'since=2999-01-01T00:00:00Z'])
    assert.deepEqual(await page('shop', query), end, query);
  assert.deepEqual(await page('shop', 'from=99'), { items: [], next: null, offset: AT.plain });
  const stream = await follow('shop', `from=${AT.plain + 1}`);
  await stream.passes(AT.plain);
  stream.close();
});

test('`--last` and `--since` count what is visible, and `get` reports a hidden offset', async () => {
  assert.deepEqual(offsetsOf(await tail('shop', '--last 3')), [AT.paid, AT.refund, AT.ownDecline]);
  assert.deepEqual(offsetsOf(await tail('rival', '--since 1h')), [AT.opened, AT.rivalPaid]);
  for (const flags of ['--last 0', '--from 99']) assert.deepEqual(await tail('shop', flags), []);
  for (const node of ['', ' --node n1']) {
    assert.match((await command('shop', `get ${AT.paid}${node}`)).out, /^ key +\(hidden\)$/m);
    const { code, out, err } = await command('shop', `get ${AT.rivalPaid}${node}`);
    assert.deepEqual([code, out], [1, '']);
    assert.match(err, /covers no transaction at offset 6/);
  }
});

test('filters by caller and account prefix apply to every role, and only to what is visible', async () => {
  for (const [caller, query, expected] of [
    ['auditor', 'caller=cards', [AT.paid, AT.rivalPaid, AT.decline]],
    ['auditor', 'caller=cards&caller=shop&accountPrefix=merchants:7', [AT.paid, AT.refund]],
    ['auditor', 'accountPrefix=merchants:8&accountPrefix=none', [AT.opened, AT.rivalPaid]],
    ['auditor', 'accountPrefix=merchants:7&declined=true', [AT.opened, AT.paid, AT.refund, AT.ownDecline, AT.decline]],
    ['shop', 'caller=shop', [AT.refund, AT.ownDecline]],
    ['shop', 'caller=cards&caller=shop', [AT.refund, AT.ownDecline]],
    ['shop', 'accountPrefix=merchants:8', []],
    ['shop', 'tag=card:secret', []],
    ['shop', 'tag=order:1', [AT.paid, AT.refund]],
    ['shop', 'tag=order:1&declined=true', [AT.paid, AT.refund, AT.ownDecline]],
  ] as const) {
    assert.deepEqual(offsetsOf((await page(caller, query)).items), expected, query);
    const stream = await follow(caller, query);
    await stream.passes(AT.plain);
    stream.close();
    assert.deepEqual(offsetsOf(stream.items()), expected, query);
    const flags = `--${query.replaceAll('&', ' --')}`.replaceAll('accountPrefix', 'account-prefix').replace(/(tag=\w+):/, '$1=');
    assert.deepEqual(offsetsOf(await tail(caller, flags.replace('=true', ''))), expected, flags);
  }
  assert.deepEqual(offsetsOf(await tail('auditor', '--caller shop --last 1')), [AT.ownDecline]);
  const { next } = await page('auditor', 'caller=shop&limit=1');
  assert.deepEqual(offsetsOf((await page('auditor', `cursor=${next}`)).items), [AT.ownDecline]);
  for (const path of PATHS) assertProblem(await get('shop', `${path}?caller=cards`), [400, 'INVALID'], /`readKeys`/);
  for (const query of ['declined=1', 'assets=yes', 'caller=']) assertProblem(await get('auditor', `/v1/log?${query}`), [400, 'INVALID']);
});

test('`declined` adds the attempted leg, and `assets` the assets', async () => {
  const attempt = { reason: 'INSUFFICIENT_FUNDS', leg: 0, account: 'merchants:7', from: 'merchants:7', to: 'buyer', amount: '9000' };
  for (const caller of ['auditor', 'shop'] as const) {
    const { items } = await page(caller, `from=${AT.refund}&declined=true&assets=true`);
    for (const [refund, decline] of [items, await tail(caller, `--from ${AT.refund} --declined --assets`)])
      assert.deepEqual([refund.assets, decline.declined], [{ 'merchants:7': 'EUR/2', buyer: 'EUR/2' }, attempt]);
  }
});

test('a partition without a grant and an unreadable account are FORBIDDEN, even if the range is empty', async () => {
  for (const [query, pattern] of [
    ['partition=2', /no grant in partition 2/],
    ...['from=1', 'from=2', 'from=99'].map((from) => [`partition=3&${from}`, /no grant in partition 3/] as const),
    ...['from=1', 'from=99', `after=${(await page('shop')).place}`].map(
      (start) => [`partition=1&account=buyer&${start}`, /`read`.*"buyer"/] as const,
    ),
  ] as const) {
    for (const path of PATHS) assertProblem(await get('shop', `${path}?${query}`), FORBIDDEN, pattern);
    const { code, err } = await command('shop', `tail --${query.replaceAll('&', ' --')}`);
    assert.notEqual(code, 0, query);
    assert.match(err, pattern);
  }
});

test('a scoped place is valid for every role, but only in its cluster', async () => {
  const { items, place: end } = await page('shop');
  for (const caller of ['shop', 'auditor'] as const) {
    for (const place of [items[1].place, end]) {
      assert.equal((await page(caller, `after=${place}`)).offset, AT.plain);
      const other = place.replace(/^p1-\w+/, `p1-${'a'.repeat(16)}`);
      for (const path of PATHS) assertProblem(await get(caller, `${path}?after=${other}`), [409, 'OTHER_HISTORY']);
      assert.match((await command(caller, `tail --after ${other} -o json`)).err, /OTHER_HISTORY/);
    }
  }
  assert.equal((await page('shop', `after=${(await page('auditor')).place}`)).offset, AT.plain);
});

test('concurrent streams of one gateway each get only their own view, until the grant is narrowed or revoked', async () => {
  const from = `from=${AT.plain + 1}`;
  const streams = await Promise.all([follow('auditor', from), follow('shop', from), follow('rival', from), follow('support', from)]);
  const [auditor, shop, rival, support] = streams;
  const filtered = await follow('shop', `${from}&account=merchants:7`);
  await Promise.all(Array.from({ length: 40 }, (_, at) => pay(`live-${at}`, `merchants:${7 + (at % 2)}`, 1n)));
  const end = await admin.committedOffset({ partition: 1 });
  await Promise.all([...streams, filtered].map((stream) => stream.passes(end)));
  for (const item of streams.flatMap((stream) => stream.items())) checkSchema(Transaction, item);
  const shapesOf = ({ items }: typeof shop) =>
    items().map(({ key, tags = {}, balances }) => `${key !== undefined} ${Object.keys(tags)} ${Object.keys(balances)}`);
  assert.equal(auditor.items().length, 40);
  assert.deepEqual(shapesOf(shop), new Array(20).fill('false order merchants:7'));
  assert.deepEqual(shapesOf(rival), new Array(20).fill('false  merchants:8'));
  assert.deepEqual(shapesOf(support), new Array(40).fill('true card,order '));

  await admin.accounts().grant({ key: 'narrow-shop', ...SHOP, read: [] });
  await admin.accounts().revoke({ key: 'revoke-rival', name: 'rival' });
  await pay('late-7', 'merchants:7', 1n);
  const { offset } = await pay('late-8', 'merchants:8', 1n);
  for (const [stream, detail] of [[rival, /no grant in partition 1/] as const, [filtered, /`read`.*"merchants:7"/] as const]) {
    const problem = await stream.problem();
    assert.deepEqual([problem.status, problem.code, stream.items().length], [...FORBIDDEN, 20]);
    assert.match(problem.detail, detail);
    assert.match(problem.hint, /PUT \/v1\/grants/);
  }
  await Promise.all([shop.passes(offset), support.passes(offset)]);
  assert.deepEqual([shop.items().length, support.items().length], [20, 42]);
  for (const stream of streams) stream.close();
  assertProblem(await get('rival', '/v1/log'), FORBIDDEN, /no grant in partition 1/);
});
