// No successful SDK call or gateway request resets an HTTP/2 stream: a node closes a connection that resets many.
import assert from 'node:assert/strict';
import http2, { type ClientHttp2Stream } from 'node:http2';
import { type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { ROUTES } from '../../../../rpc/http/api.ts';
import { accountWrites, methodsOf, PAYMENT } from '../../../support/account-writes.ts';
import { until } from '../../../support/until.ts';
import { serveApi } from '../../rpc/http/served-api.ts';

type Calls = Record<string, () => Promise<unknown>>;

/** Returns a function that runs calls in order, and lists the streams that each one resets. */
function watchResets(t: TestContext): (calls: Calls) => Promise<string[]> {
  const streams = new Map<ClientHttp2Stream, string>();
  const { connect } = http2;
  t.mock.method(http2, 'connect', (authority: string, options: http2.ClientSessionOptions) => {
    const session = connect(authority, options);
    const request = session.request.bind(session);
    session.request = (headers) => {
      const stream = request(headers);
      streams.set(stream, String(headers?.[':path']).replace(/.*\//, ''));
      return stream;
    };
    return session;
  });
  return async (calls) => {
    const resets: string[] = [];
    for (const [name, call] of Object.entries(calls)) {
      await call();
      await until(() => [...streams].every(([stream, method]) => stream.closed || method === 'Submit'));
      for (const [stream, method] of streams)
        if (stream.closed && streams.delete(stream) && stream.rstCode) resets.push(`${name}: ${method}`);
    }
    return resets;
  };
}

async function readFirst(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items) return;
}

/** Reads everything, and then only the first item. */
const reading = (open: () => AsyncIterable<unknown>) => async () => {
  for await (const _ of open());
  await readFirst(open());
};

test('no successful call of the SDK resets a stream', async (t) => {
  const resetsOf = watchResets(t);
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const check = async (object: object, calls: Calls, others: string[] = []) => {
    assert.deepEqual([...Object.keys(calls), ...others].sort(), methodsOf(object));
    assert.deepEqual(await resetsOf(calls), []);
  };
  const accounts = ledger.accounts();
  await check(accounts, {
    ...accountWrites(accounts),
    transferMany: () => accounts.transferMany(['new', 'hold'].map((key) => ({ key, ...PAYMENT }))),
    get: () => accounts.get('shop'),
    getHold: () => accounts.hold({ key: 'open', ...PAYMENT }).then(() => accounts.getHold('open')),
    list: reading(() => accounts.list({ limit: 1 })),
    holds: reading(() => accounts.holds('bank', { limit: 1 })),
    statement: reading(() => accounts.statement('shop')),
    transaction: () => accounts.transaction('transfer'),
    transactions: reading(() => accounts.transactions({ tags: { order: '1' } })),
    totals: () => accounts.totals(),
    tree: () => accounts.tree(),
    movements: reading(() => accounts.movements({ since: new Date(0), until: new Date(), limit: 1 })),
    grants: () => accounts.grants(),
  });
  const transact = () => ledger.transact({ type: 't', key: 'transact' }, (decision) => void decision.put('a', 'b'));
  const calls = {
    submit: () => assert.rejects(ledger.submit({ type: 't', key: 'transfer', data: '' }), { code: 'KEY_REUSED' }),
    transact: () => transact().then(transact),
    begin: () => ledger.begin({ type: 't' }).put('c', 'd').commit(),
    get: () => ledger.get(2),
    tail: reading(() => ledger.tail({ to: 5 })),
    entries: reading(() => ledger.entries()),
    receipt: async () => ledger.receipt((await ledger.get(2))?.place ?? ''),
    committedOffset: () => ledger.committedOffset(),
    offsetAt: () => ledger.offsetAt(Date.now()),
    lookup: () => ledger.lookup('transfer'),
    resolve: () => ledger.resolve('transfer'),
    status: () => ledger.status(),
    activity: () => ledger.activity(),
    members: () => ledger.members(),
    clusterFormat: () => ledger.clusterFormat(),
    finalizeUpgrade: () => ledger.finalizeUpgrade(),
  };
  const local = ['accounts', 'state', 'snapshots', 'partitionOf', 'close'];
  const subscriptions = ['consume', 'view'];
  const needPeers = ['changeMembers', 'transferLeadership'];
  await check(ledger, calls, [...local, ...subscriptions, ...needPeers]);
  const state = ledger.state();
  await check(state, { get: () => state.get('a'), multiGet: () => state.multiGet(['a']), range: reading(() => state.range()) });
  const snapshots = ledger.snapshots();
  const index = await snapshots.take();
  await check(snapshots, {
    fetch: reading(() => snapshots.fetch(index)),
    take: () => snapshots.take(),
    list: () => snapshots.list(),
    verify: () => snapshots.verify(),
  });
  assert.deepEqual(await resetsOf({ subscription: () => readFirst(ledger.tail()) }), ['subscription: Tail']);
});

test('no successful request to the gateway resets a stream', async (t) => {
  const resetsOf = watchResets(t);
  await using testing = await memoryLedger();
  const api = await serveApi(testing);
  t.after(() => api.close());
  const { place } = await testing.ledger.begin({ type: 't' }).put('transfer', 'x').commit();
  const payment = { ...PAYMENT, amount: '5' };
  const bodies: Record<string, unknown> = {
    openAccounts: ['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: 'none' })),
    updateAccount: { max: 'none' },
    transfer: payment,
    transferMany: { transfers: [{ key: 'item', ...payment }] },
    hold: { ...payment, id: 'shop' },
    adjust: { hold: 'shop', by: '1' },
    capture: { hold: 'shop', amount: '1', keepRest: true },
    release: { hold: 'shop' },
    reverse: { of: 'transfer' },
    closePeriod: { before: '2001-01-01T00:00:00Z' },
    submit: { type: 't', data: 'x' },
    grant: { keyPrefix: 'card:', read: ['shop'] },
  };
  const segments: Record<string, unknown> = { id: 'shop', key: 'transfer', name: 'cards', offset: 2, place };
  const queries: Record<string, string[]> = {
    '/v1/log': ['', '?limit=1', '?limit=1&account=shop', '?since=0', `?after=${place}`, '?from=1000'],
    '/v1/accounts': ['', '?limit=1'],
    '/v1/accounts/{id}/statement': ['', '?limit=1', '?format=csv'],
    '/v1/movements': ['&limit=1', '&format=csv'].map((more) => `?since=2001-01-01T00:00:00Z&until=2002-01-01T00:00:00Z${more}`),
    '/v1/account-transactions': ['?tag=order:1'],
  };
  const calls: Calls = {};
  for (const { method, path, operationId } of ROUTES) {
    // A subscription ends only by cancellation.
    if (operationId === 'streamTransactions') continue;
    const isRead = method === 'GET';
    const key = isRead || ['openAccounts', 'transferMany', 'resolveKey'].includes(operationId) ? {} : { key: operationId };
    for (const query of (isRead ? queries[path] : undefined) ?? ['']) {
      const url = path.replace(/\{(\w+)\}/, (_, name: string) => String(segments[name])) + query;
      calls[`${method} ${url}`] = async () => {
        const { status, text } = await api.send(method, url, {
          ...key,
          body: bodies[operationId],
          headers: { authorization: 'Bearer finance' },
        });
        assert.equal(status, 200, `${method} ${url}: ${text}`);
      };
    }
  }
  assert.deepEqual(await resetsOf(calls), []);
});
