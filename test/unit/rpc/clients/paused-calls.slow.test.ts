// The rules of the pause, through the SDK and TLS. The real node has two partitions, and runs in virtual time.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ConnectOptions, Ledgerline, type LedgerlineError } from '@ledgerline/client';
import { resumeKeyOf, TlsIdentity } from '@ledgerline/client/internal';
import { healthOf } from '../../../../cmd/console/cluster/health.ts';
import { resumeCluster } from '../../../../cmd/restore/resume.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import { CLIENT_ROLES } from '../../../../rpc/clients/client-roles.ts';
import { ClientServer } from '../../../../rpc/clients/client-server.ts';
import type { ClientAction, RpcEvent } from '../../../../rpc/events.ts';
import { problemResponse } from '../../../../rpc/http/problem.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import { tlsServerCredentials } from '../../../../rpc/tls/server-credentials.ts';
import { collect } from '../../../support/account-journal.ts';
import { Authority } from '../../../support/certificates.ts';
import { TestCluster } from '../../../support/node-cluster.ts';
import { Cleanups, until } from '../../../support/processes.ts';

const PAUSED = { code: 'OVERLOADED', message: /paused after a restore/, hint: /resumed it/, outcome: 'none', retryable: true };
const WOULD_DECLINE = { code: 'WOULD_DECLINE', outcome: 'none', retryable: false };
const SHOP = { name: 'shop', role: 'scoped' } as const;
const FUND = { from: 'bank', to: 'zoë', amount: 10n };
const SPEND = { from: 'zoë', to: 'bank', amount: 10n };

async function worldOf(context: TestContext) {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const cluster = await TestCluster.started(1, {}, { paused: true, partitions: 2, limits: DEFAULT_CLUSTER_LIMITS });
  let isRunning = true;
  const running = (async () => {
    for (; isRunning; await sleep(2)) await cluster.time.pass(5);
  })();
  cleanups.after(async () => {
    isRunning = false;
    await running;
    await cluster.close();
  });
  const authority = await Authority.make(cleanups);
  const actions: ClientAction[] = [];
  const log = (event: RpcEvent): void => void (event.kind === 'client-acted' && actions.push(event));
  const identity = await TlsIdentity.open(await authority.issue('/O=ledgerline-node/CN=n1'));
  const credentials = tlsServerCredentials(identity, accessBy(CLIENT_ROLES, log));
  const server = await ClientServer.listen({ address: '127.0.0.1:0', credentials, log, waitingFor: () => '' });
  cleanups.after(() => server.close());
  server.serve(cluster.host(1).node ?? assert.fail());
  const connect = async (options: ConnectOptions, role = 'admin') => {
    const tls = await authority.issue(`/O=ledgerline-${role}/CN=${role}`);
    const ledger = await Ledgerline.connect(`ledgerline://127.0.0.1:${server.port}`, { tls, onlyGivenAddresses: true, ...options });
    cleanups.after(() => ledger.close({ finish: false }));
    return ledger;
  };
  const admin = await connect({ reconcile: true });
  const accounts = admin.accounts();
  await accounts.open([
    { id: 'bank', asset: 'EUR/2', min: null },
    { id: 'zoë', asset: 'EUR/2' },
  ]);
  await accounts.grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', debit: ['bank'], credit: ['zoë'], read: ['zoë'] });
  return { cluster, connect, admin, accounts, actions };
}

async function resume(ledger: Ledgerline): Promise<number[]> {
  return (await resumeCluster({ ledger, signal: new AbortController().signal, timeoutMs: 10_000, note() {} }, { force: true })).resumed;
}

test('every write and scoped read names the pause, and is retried until it ends', async (context) => {
  const { connect, admin } = await worldOf(context);
  const ledger = await connect({ defaultDeadlineMs: 6_000 });
  const scoped = await connect({ defaultDeadlineMs: 6_000, onBehalfOf: SHOP });
  const waiting = ledger.accounts().transfer({ ...FUND, key: 'waiting' }, { deadlineMs: 60_000 });
  waiting.catch(() => undefined);
  const calls = {
    submit: ledger.submit({ type: 'note', data: 'x', partition: 2 }),
    transfer: ledger.accounts().transfer({ ...FUND, key: 'a' }),
    replaces: ledger.accounts().transfer({ ...FUND, key: 'b', replaces: ['c'] }),
    batch: ledger
      .accounts()
      .transferMany([{ ...FUND, key: 'd' }])
      .then(([one]) => one?.ok || Promise.reject(one?.error)),
    transact: ledger.transact({ type: 'put', key: 'e' }, (decision) => decision.put('k', 'v')),
    resolve: ledger.resolve('f'),
    resume: ledger.resolve(resumeKeyOf(ledger.cluster), { partition: 1 }),
    scopedTransfer: scoped.accounts().transfer({ ...FUND, key: 'shop:1' }),
    get: scoped.accounts().get('zoë'),
    list: collect(scoped.accounts().list()),
    statement: collect(scoped.accounts().statement('zoë')),
    lookup: scoped.lookup('shop:2', { partition: 1 }),
    tail: scoped.get(1),
  };
  const errors = await Promise.all(
    Object.values(calls).map((call) =>
      call.then(
        () => undefined,
        (error: LedgerlineError) => error,
      ),
    ),
  );
  const others = Object.keys(calls).flatMap((name, at) => (PAUSED.message.test(String(errors[at])) ? [] : `${name}: ${errors[at]}`));
  assert.deepEqual(others, []);
  await assert.rejects(calls.get, PAUSED);
  assert.equal((await ledger.accounts().get('zoë'))?.balance, 0n);
  const tailed = collect(scoped.tail({ from: 1, to: 1 }));
  assert.deepEqual(await resume(admin), [1, 2]);
  assert.equal((await waiting).offset, 4);
  assert.equal((await tailed).length, 1);
  assert.equal((await scoped.accounts().get('zoë'))?.balance, 10n);
});

test('only an admin is exempt, and a party keeps its name and grant', async (context) => {
  const { connect, accounts, actions } = await worldOf(context);
  await assert.rejects(connect({ reconcile: true, deadlineMs: 3_000 }, 'writer'), {
    code: 'FORBIDDEN',
    message: /reconciling .* needs .*admin/,
  });
  await assert.rejects(connect({ reconcile: 'false' as never }), { code: 'INVALID' });
  const shop = (await connect({ reconcile: true, onBehalfOf: SHOP })).accounts();
  await shop.transfer({ ...FUND, key: 'shop:1' });
  assert.equal((await shop.get('zoë'))?.balance, 10n);
  await assert.rejects(shop.transfer({ ...SPEND, key: 'shop:2' }), { code: 'FORBIDDEN' });
  assert.equal((await accounts.transaction('shop:1'))?.caller, 'shop');
  assert.ok(actions.some(({ act, onBehalfOf, reconcile }) => act === 'reconcile' && onBehalfOf === 'shop' && reconcile));
});

test('only the resolve of an admin ends the pause, and resuming can be repeated', async (context) => {
  const { connect, admin, accounts, actions } = await worldOf(context);
  const key = resumeKeyOf(admin.cluster);
  await assert.rejects(accounts.transfer({ ...FUND, key }), { code: 'INVALID' });
  const writer = await connect({ reconcile: true, onBehalfOf: { name: 'ann', role: 'writer' } });
  await assert.rejects(writer.resolve(key, { partition: 1 }), { code: 'FORBIDDEN' });
  // The keys of a reconciliation record have the same form.
  const recordKey = resumeKeyOf('b'.repeat(32));
  await assert.rejects(writer.resolve(recordKey, { partition: 2 }), { code: 'FORBIDDEN' });
  await admin.resolve(recordKey, { partition: 2 });
  await admin.resolve(key, { partition: 1 });
  const status = await admin.status();
  assert.deepEqual(
    status.partitions.map(({ paused }) => paused),
    [undefined, true],
  );
  assert.match(healthOf({ sample: { status, previous: undefined, at: 0 }, problem: undefined, now: 0 }).summary, /paused in partition 2/);
  assert.deepEqual([await resume(admin), await resume(admin)], [[2], []]);
  assert.deepEqual(
    actions.filter(({ act }) => act === 'resume').map(({ outcome }) => outcome),
    ['refused', 'done', 'done'],
  );
  await assert.rejects(accounts.transfer({ ...SPEND, key: 'late' }), { code: 'DECLINED' });
});

test('a write that would be declined keeps its key', async (context) => {
  const { admin, accounts } = await worldOf(context);
  const early = accounts.transfer({ ...SPEND, key: 'spend' });
  const independent = accounts.transfer({ ...FUND, key: 'fund' });
  await assert.rejects(early, { ...WOULD_DECLINE, attempts: 1, message: /INSUFFICIENT_FUNDS.*"zoë"/ });
  await assert.rejects(early, (error: object) => !('reason' in error) && !('declined' in error));
  await independent;
  assert.equal((await accounts.transfer({ ...SPEND, key: 'spend' })).duplicate, false);
  const call = { type: 'book', key: 'book' };
  for (const tags of [{}, { tags: { a: 'b' } }])
    await assert.rejects(
      admin.transact({ ...call, ...tags }, () => 'full'),
      WOULD_DECLINE,
    );
  await admin.transact(call, (decision) => decision.put('seat', 'taken'));
  assert.equal((await admin.transact(call, () => 'full')).receipt?.duplicate, true);
});

test('over HTTP, a key in doubt that would be declined stays unknown, but invites no retry', async (context) => {
  const { accounts } = await worldOf(context);
  // A handle marks the call as the retry of an unknown attempt, and the client remembers that doubt.
  for (const key of [{ named: 'spend', partition: 1 }, 'spend']) {
    const error = await accounts.transfer({ ...SPEND, key }).catch((thrown: unknown) => thrown);
    const { document, headers } = problemResponse(error, { isWrite: true });
    assert.deepEqual([document.status, document.code, document.outcome, headers], [409, 'WOULD_DECLINE', 'unknown', {}]);
    assert.match(document.hint, /resubmit the transactions that preceded.*may still commit: keep the key/);
  }
});

test('no item of a batch overtakes one that would be declined', async (context) => {
  const { accounts } = await worldOf(context);
  for (const [length, receipts] of [
    [3, true],
    [6_000, false],
  ] as const) {
    const items = Array.from({ length }, (_, at) => ({ ...(at === 1 ? { ...SPEND, amount: 99n } : FUND), key: `${length}-${at}` }));
    const [first, ...rest] = await (receipts ? accounts.transferMany(items) : accounts.transferMany(items, { receipts }));
    assert.equal(first?.ok, true);
    assert.deepEqual(new Set(rest.map((one) => one.ok || one.error.code)), new Set(['WOULD_DECLINE']));
  }
  assert.equal((await accounts.get('zoë'))?.balance, 20n);
});

test('no hold expires or counts as expired, although time runs', async (context) => {
  const { cluster, admin, accounts } = await worldOf(context);
  for (const key of ['plain', 'forced', 'released', 'left']) await accounts.hold({ ...FUND, key, expiresInMs: 1 });
  const placedAt = cluster.time.monotonic();
  await until('the holds are overdue', () => cluster.time.monotonic() > placedAt + 300);
  await accounts.capture({ hold: 'plain', key: 'c1' });
  await accounts.capture({ hold: 'forced', key: 'c2', excess: 'forced' });
  await accounts.release({ hold: 'released', key: 'r' });
  const left = await accounts.getHold('left');
  assert.equal(left?.state, 'open');
  await assert.rejects(accounts.transfer({ ...FUND, key: 'quote', commitBefore: Number(left?.expiresAt) + 100 }), { code: 'TOO_LATE' });
  await resume(admin);
  await until('the hold expires', async () => (await accounts.getHold('left'))?.state === 'expired');
});
