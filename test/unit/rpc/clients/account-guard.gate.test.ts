// Roles and audit events for privileged account operations, over real TLS. A scripted partition supplies the results.
import assert from 'node:assert/strict';
import { after, before, type TestContext, test } from 'node:test';
import { ChannelCredentials, Client, type ServerInterceptingCallInterface } from '@grpc/grpc-js';
import type { OnBehalfOf, TlsOptions } from '@ledgerline/client';
import * as sdk from '@ledgerline/client/internal';
import { proxyOptionsOf } from '#client-sdk/dist/src/cluster/on-behalf-of.js';
import { ledgerline } from '#client-sdk/gen/client.js';
import { Random } from '../../../../cmd/shared/random.ts';
import type { SubmitResult } from '../../../../consensus/vocabulary/types.ts';
import type { LimitsRole } from '../../../../rpc/clients/account-guard.ts';
import { callerOf } from '../../../../rpc/clients/caller.ts';
import { CLIENT_ROLES } from '../../../../rpc/clients/client-roles.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import type { Connections } from '../../../../rpc/tls/connections.ts';
import { Authority } from '../../../support/certificates.ts';
import {
  callUnary,
  openSubmit,
  resultsOf,
  submitOneRequest,
  submitRequest,
  transactionOf,
  type World,
  worldOf,
} from '../../../support/client-world.ts';
import { Cleanups, until } from '../../../support/processes.ts';
import { reencode } from '../../../support/reencode.ts';
import { decodeSubmitRequest } from '../../../support/submit-request.ts';

type Operation = sdk.WireAccountOperation;

const LEG = { kind: 'leg', from: 'bank', to: 'alice', amount: 1n, upTo: false } as const;
const OPEN = { kind: 'open', id: 'bank', asset: 'EUR/2', min: 0n, max: null, metadata: '{"secret":1}' } as const;
const UPDATE = { kind: 'update', id: 'bank', min: undefined, max: undefined, status: undefined, metadata: '{"secret":1}' } as const;
const CAPTURE = { kind: 'capture', hold: 'h', amount: 7n, keepRest: false } as const;
const MINT = { ...OPEN, min: null };
const ORDINARY: readonly Operation[] = [
  LEG,
  OPEN,
  { ...OPEN, min: 5n, max: 9n },
  UPDATE,
  { kind: 'release', hold: 'h' },
  { ...CAPTURE, excess: 'checked' },
];
const PRIVILEGED: readonly Operation[] = [
  MINT,
  { ...OPEN, min: -1n },
  ...[{ min: 0n }, { min: null }, { max: 0n }, { max: null }, { status: 'open' as const }].map((change) => ({ ...UPDATE, ...change })),
  { ...LEG, force: true },
  { ...CAPTURE, excess: 'forced' },
  { kind: 'reverse', of: { kind: 'named', bytes: Buffer.from('k') }, force: true },
];
const CLOSE = { kind: 'closePeriod', before: 1000 } as const;

const cleanups = new Cleanups();
const certificates = new Map<string, TlsOptions>();

before(async () => {
  const authority = await Authority.make(cleanups);
  for (const [role, name] of Object.entries({ node: 'n1', admin: 'operator', writer: 'shop', reader: 'reports', scoped: 'cards' }))
    certificates.set(role, await authority.issue(`/O=ledgerline-${role}/CN=${name}`));
});
after(() => cleanups.run());

function tlsWorldOf(t: TestContext, role: string, options: { limitsRole?: LimitsRole } = {}, party?: OnBehalfOf): Promise<World> {
  const tls = { node: certificates.get('node') ?? assert.fail(), caller: certificates.get(role) ?? assert.fail() };
  return worldOf(t, { ...options, tls, channel: proxyOptionsOf(party) });
}

const withOperations = (...accountOperations: Operation[]): Buffer =>
  sdk.encodeTransaction({ ...sdk.parseTransaction(transactionOf(1)), accountOperations });

/** The results of the transactions, in their order. */
async function submit(world: World, transactions: readonly Uint8Array[]): Promise<sdk.WireResult[]> {
  const { call, messages, ended } = openSubmit(world);
  call.end(submitRequest(1, transactions));
  assert.equal(await ended, undefined);
  return resultsOf(messages)
    .sort((one, other) => one.id - other.id)
    .map(({ result }) => result);
}

const codesOf = (results: readonly sdk.WireResult[]) => results.map((result) => (result.kind === 'refused' ? result.code : result.kind));

function actsOf({ events }: World): object[] {
  return events.flatMap((event) => {
    if (event.kind !== 'client-acted') return [];
    const { kind: _, remote, ...fields } = event;
    assert.match(remote, /127\.0\.0\.1:\d+$/);
    return [fields];
  });
}

test('a writer is refused each privileged operation before admission, and the rest of its message commits', async (t) => {
  const world = await tlsWorldOf(t, 'writer');
  const results = await submit(
    world,
    [...PRIVILEGED, ...ORDINARY].map((operation) => withOperations(LEG, operation)),
  );
  assert.deepEqual(codesOf(results), [...PRIVILEGED.map(() => 'FORBIDDEN'), ...ORDINARY.map(() => 'committed')]);
  assert.equal(world.partition.submitted, ORDINARY.length);
  const [first] = results;
  assert.ok(first?.kind === 'refused' && first.outcome === 'none');
  assert.match(first.detail ?? '', /"bank".*O=ledgerline-admin; the certificate of 'shop' has the role writer.*accounts\.limitsRole/);
  const acts = actsOf(world);
  assert.equal(acts.length, PRIVILEGED.length);
  const values = { account: 'bank', asset: 'EUR/2', min: 'none', max: 'none' };
  assert.deepEqual(acts[0], { act: 'open-account', who: 'shop', role: 'writer', ...values, partition: 1, outcome: 'forbidden' });
});

test('the audit record of a grant has the fields of cluster formats 4 and 5 only if they are set', async (t) => {
  const world = await tlsWorldOf(t, 'admin');
  const rights = { debit: [], credit: [], read: ['a'], manage: [], force: [] };
  const plain = { kind: 'grant', name: 'shop', keyPrefix: 'shop:', ...rights, readTags: [], reverseKeys: [], readKeys: [] } as const;
  const lists = { readTags: ['order'], readKeys: ['pay:'] };
  await submit(world, [
    withOperations(plain),
    withOperations({ ...plain, keyPrefix: '', ...lists, holdsMax: 0 }),
    withOperations({ ...plain, reverseKeys: ['pay:'] }),
  ]);
  const common = { act: 'set-grant', who: 'operator', role: 'admin', grant: 'shop', partition: 1, outcome: 'done' };
  assert.deepEqual(actsOf(world), [
    { ...common, keyPrefix: 'shop:', rights, offset: 1 },
    { ...common, keyPrefix: '', rights: { ...rights, ...lists }, holdsMax: 0, offset: 2 },
    { ...common, keyPrefix: 'shop:', rights: { ...rights, reverseKeys: ['pay:'] }, offset: 3 },
  ]);
});

test('a proxy may use privileged operations only if both its certificate and its caller may', async (t) => {
  for (const [certificate, who, declared, role, code] of [
    ['admin', 'operator', 'writer', 'writer', 'FORBIDDEN'],
    ['writer', 'shop', 'admin', 'writer', 'FORBIDDEN'],
    ['admin', 'operator', 'admin', 'admin', 'committed'],
  ] as const) {
    const world = await tlsWorldOf(t, certificate, {}, { name: 'ann', role: declared });
    const results = await submit(world, [withOperations(MINT)]);
    assert.deepEqual(codesOf(results), [code]);
    if (results[0]?.kind === 'refused') assert.match(results[0].detail ?? '', /needs the role admin; 'ann' has the role writer through/);
    const [act] = actsOf(world);
    assert.deepEqual(act, { ...act, who, onBehalfOf: 'ann', role });
  }
});

test('a scoped certificate cannot act on behalf of another', async (t) => {
  const world = await tlsWorldOf(t, 'scoped', {}, { name: 'payouts', role: 'scoped' });
  await assert.rejects(callUnary(world, 'submitOne', submitOneRequest(withOperations(LEG))), /cannot act on behalf of another/);
  assert.equal(world.partition.submitted, 0);
});

test('a scoped caller behind a proxy may submit only what the role of the proxy allows', async (t) => {
  const submitted = [];
  for (const certificate of ['reader', 'writer', 'admin']) {
    const world = await tlsWorldOf(t, certificate, {}, { name: 'cards', role: 'scoped' });
    const calls = [LEG, { ...LEG, force: true }].map((leg) => callUnary(world, 'submitOne', submitOneRequest(withOperations(leg))));
    await Promise.allSettled(calls);
    submitted.push(world.partition.submitted);
  }
  assert.deepEqual(submitted, [0, 1, 2]);
});

test('without TLS, the declared role restricts privileged operations', async (t) => {
  const world = await worldOf(t);
  const options = proxyOptionsOf({ name: 'ann', role: 'writer' });
  const client = new Client(`127.0.0.1:${world.server.port}`, ChannelCredentials.createInsecure(), options);
  t.after(() => client.close());
  assert.deepEqual(codesOf(await submit({ ...world, client }, [withOperations(MINT), withOperations(LEG)])), ['FORBIDDEN', 'committed']);
});

test('SubmitOne has the same guard and audit records as the stream', async (t) => {
  for (const role of ['writer', 'admin']) {
    const [unary, streaming] = await Promise.all([tlsWorldOf(t, role), tlsWorldOf(t, role)]);
    await callUnary(unary, 'submitOne', submitOneRequest(withOperations(MINT)));
    await submit(streaming, [withOperations(MINT)]);
    assert.equal(unary.partition.submitted, role === 'admin' ? 1 : 0);
    assert.equal(actsOf(unary).length, 1);
    assert.deepEqual(actsOf(unary), actsOf(streaming));
  }
});

test('a writer is refused in every encoding of the transaction', async (t) => {
  const world = await tlsWorldOf(t, 'writer');
  const random = new Random(1);
  const transactions = Array.from({ length: 200 }, () => {
    const request = reencode('SubmitRequest', withOperations(LEG, random.pick(PRIVILEGED), LEG), random);
    return decodeSubmitRequest(request).transactions[0] ?? assert.fail();
  });
  assert.deepEqual(new Set(codesOf(await submit(world, transactions))), new Set(['FORBIDDEN']));
  assert.equal(world.partition.submitted, 0);
});

test('an admin, a node, a client without TLS and, if configured, a writer may use privileged operations', async (t) => {
  const worlds = [tlsWorldOf(t, 'admin'), tlsWorldOf(t, 'node'), worldOf(t), tlsWorldOf(t, 'writer', { limitsRole: 'writer' })];
  for (const world of await Promise.all(worlds)) {
    const results = await submit(
      world,
      [...PRIVILEGED, ...ORDINARY].map((operation) => withOperations(operation)),
    );
    // They are admitted in the order of the message.
    assert.deepEqual(
      results.map(({ offset }) => offset),
      results.map((_, at) => at + 1),
    );
    assert.equal(actsOf(world).length, PRIVILEGED.length);
  }
});

test('closing a period needs an admin even if writers may change limits, and is reported with its time', async (t) => {
  const [writer, admin] = await Promise.all([tlsWorldOf(t, 'writer', { limitsRole: 'writer' }), tlsWorldOf(t, 'admin')]);
  assert.deepEqual(codesOf(await submit(writer, [withOperations(MINT, CLOSE)])), ['FORBIDDEN']);
  assert.deepEqual(codesOf(await submit(admin, [withOperations(CLOSE, { ...LEG, force: true }, { ...CAPTURE, excess: 'forced' })])), [
    'committed',
  ]);
  const common = { who: 'operator', role: 'admin', partition: 1, outcome: 'done', offset: 1 };
  assert.deepEqual(actsOf(admin), [
    { act: 'close-period', before: '1970-01-01T00:00:01.000Z', ...common },
    { act: 'force-transfer', account: 'bank', to: 'alice', amount: '1', ...common },
    { act: 'force-capture', amount: '7', ...common },
  ]);
});

test('a submission carries the name of its certificate, or that of the declared caller with its proxy', async (t) => {
  const worlds = [tlsWorldOf(t, 'writer'), tlsWorldOf(t, 'writer', {}, { name: 'ann', role: 'writer' }), worldOf(t)];
  const callers: unknown[] = [];
  for (const world of await Promise.all(worlds)) {
    world.partition.answer = ({ accounts }) => {
      callers.push(accounts?.caller);
      return { kind: 'committed', offset: 1, duplicate: false };
    };
    await submit(world, [withOperations(LEG)]);
  }
  assert.deepEqual(callers, [{ name: 'shop', via: '' }, { name: 'ann', via: 'shop' }, undefined]);
});

test('each privileged operation is reported with its new values and its outcome, without metadata', async (t) => {
  const world = await tlsWorldOf(t, 'admin');
  const accountOutcome = ledgerline.client.v1.AccountOutcome.encode({
    accounts: [{ id: 'bank' }, { id: 'é', createdWithAsset: 'EUR/2' }],
  }).finish();
  const answers: SubmitResult[] = [
    { kind: 'committed', offset: 4, duplicate: false, accountOutcome },
    { kind: 'committed', offset: 5, duplicate: true },
    { kind: 'refused', code: 'DECLINED', outcome: 'none', offset: 6, decline: { reason: 'UNKNOWN_ACCOUNT', leg: 0, account: 'bank' } },
    { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown' },
    { kind: 'refused', code: 'KEY_REUSED', outcome: 'none', offset: 1 },
    { kind: 'refused', code: 'NOT_LEADER', outcome: 'none' },
  ];
  world.partition.answer = () => answers.shift();
  const update = withOperations({ ...UPDATE, max: 10n ** 30n, status: 'frozen' });
  await submit(world, [
    withOperations(MINT, LEG, { ...OPEN, id: sdk.byteStringOf('é'), min: -7n }),
    update,
    update,
    update,
    update,
    update,
  ]);
  const caller = { who: 'operator', role: 'admin', partition: 1 };
  const opened = { ...caller, act: 'open-account', asset: 'EUR/2', max: 'none', offset: 4 };
  const updated = { ...caller, act: 'update-account', account: 'bank', max: `${10n ** 30n}`, status: 'frozen' };
  assert.deepEqual(actsOf(world), [
    { ...opened, account: 'bank', min: 'none', outcome: 'unchanged' },
    { ...opened, account: 'é', min: '-7', outcome: 'done' },
    { ...updated, outcome: 'done', offset: 5, duplicate: true },
    { ...updated, outcome: 'declined', reason: 'UNKNOWN_ACCOUNT', offset: 6 },
    { ...updated, outcome: 'unknown', reason: 'LEADERSHIP_LOST' },
    { ...updated, outcome: 'refused', reason: 'KEY_REUSED' },
  ]);
});

test('a change is reported although the client has disconnected before the result', async (t) => {
  const world = await tlsWorldOf(t, 'admin');
  const { partition, server } = world;
  partition.isStalled = true;
  const { call } = openSubmit(world);
  call.write(submitRequest(1, [withOperations({ ...UPDATE, status: 'closed' })]));
  await until('the transaction is submitted', () => partition.submitted === 1);
  call.cancel();
  await until('the stream has ended', () => server.openStreams().length === 0);
  for (const run of partition.stalled) run();
  const expected = { act: 'update-account', who: 'operator', role: 'admin', account: 'bank', status: 'closed', partition: 1 };
  assert.deepEqual(actsOf(world), [{ ...expected, outcome: 'done', offset: 1 }]);
  await until('the stream is closed at the partition', () => partition.openStreams === 0);
});

test('a call keeps its role if the connection closes before its handler starts', () => {
  // grpc-js returns an empty context for a closed connection, as for one without TLS.
  const call = {
    getAuthContext: () => ({}),
    getPeer: () => '127.0.0.1:1',
    getConnectionInfo: () => ({}),
  } as ServerInterceptingCallInterface;
  const connections = { at: () => ({ caller: { name: 'shop', role: 'scoped' }, parties: new Set() }) } as unknown as Connections;
  const { interceptor } = accessBy(CLIENT_ROLES, () => undefined, connections);
  for (const method of [sdk.ledgerService.submit, sdk.ledgerService.submitOne, sdk.ledgerService.readAccounts])
    assert.deepEqual(callerOf(interceptor(method, call)), { who: 'shop', role: 'scoped', remote: '127.0.0.1:1' });
});
