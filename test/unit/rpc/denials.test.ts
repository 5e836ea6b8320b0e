// Every cause of FORBIDDEN, and the field that decides what a client does.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { type Denial, Ledgerline, LedgerlineError, type OnBehalfOf } from '@ledgerline/client';
import * as sdk from '@ledgerline/client/internal';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import { CLIENT_ROLES } from '../../../rpc/clients/client-roles.ts';
import { ClientServer } from '../../../rpc/clients/client-server.ts';
import { Problem, problemResponse } from '../../../rpc/http/problem.ts';
import { accessBy } from '../../../rpc/tls/access.ts';
import { Connections } from '../../../rpc/tls/connections.ts';
import { tlsServerCredentials } from '../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../support/certificates.ts';
import { FakeNode } from '../../support/fake-node.ts';
import { Cleanups } from '../../support/processes.ts';
import { failureOf } from '../../support/sdk-world.ts';

/** `retryable` and the HTTP status. */
const EFFECTS: Readonly<Record<Denial, readonly [boolean, number]>> = {
  scope: [false, 403],
  role: [true, 403],
  proxy: [true, 403],
  'scoped-proxy': [false, 403],
  certificate: [true, 503],
  'caller-certificate': [true, 401],
  metadata: [true, 403],
};
const PAYMENT = { key: 'card:1', from: 'a', to: 'b', amount: 1n };
const cleanups = new Cleanups();
after(() => cleanups.run());

function effectsOf(error: LedgerlineError): readonly [boolean, number] {
  return [error.retryable, problemResponse(error, { isWrite: true }).document.status];
}

test('a node reports whose rights are insufficient, in a field and in the phrases that released clients match', async () => {
  const authority = await Authority.make(cleanups);
  const issue = (role: string) => authority.issue(`/O=ledgerline-${role}/CN=edge`);
  const [reader, writer, scoped, roleless] = [await issue('reader'), await issue('writer'), await issue('scoped'), await issue('none')];
  const log = (): void => undefined;
  const connections = Object.assign(new Connections(), { isPartyRevoked: () => true });
  const credentials = tlsServerCredentials(await sdk.TlsIdentity.open(await issue('node')), accessBy(CLIENT_ROLES, log, connections));
  const server = await ClientServer.listen({ address: '127.0.0.1:0', credentials, log, waitingFor: () => '' });
  cleanups.after(() => server.close());
  server.serve(new FakeNode());
  const pay = (ledger: Ledgerline) => ledger.accounts().transfer(PAYMENT);
  const force = (ledger: Ledgerline) => ledger.accounts().transfer({ ...PAYMENT, force: true });
  const revoke = (ledger: Ledgerline) => ledger.accounts().revoke({ key: 'card:1', name: 'ann' });
  const grants = (ledger: Ledgerline) => ledger.accounts().grants();
  const as = (role: OnBehalfOf['role'], ids?: string) => ({ name: 'ann', role, [sdk.CERTIFICATE_IDS]: ids && Buffer.from(ids, 'hex') });
  for (const [tls, party, call, denial, blamed] of [
    [reader, undefined, pay, 'role', /'edge'/],
    [reader, as('reader'), pay, 'role', /'ann' has the role reader$/],
    [reader, as('writer'), pay, 'proxy', /'edge'/],
    [reader, as('scoped'), pay, 'scoped-proxy', /'edge'/],
    [writer, undefined, force, 'role', /'edge'/],
    [writer, as('admin'), force, 'proxy', /'edge'/],
    [writer, as('scoped'), force, 'scoped-proxy', /'edge'/],
    [writer, as('scoped'), revoke, 'scope', /'ann' has the role scoped$/],
    [writer, as('admin'), grants, 'proxy', /'edge'/],
    [writer, as('scoped'), grants, 'scope', /'ann' has the role scoped$/],
    [scoped, undefined, (ledger: Ledgerline) => ledger.snapshots().take(), 'scope', /'edge'/],
    [scoped, as('writer'), pay, 'scope', /'edge'/],
    [roleless, undefined, pay, 'certificate', /'edge'/],
    [writer, as('writer', '0201013000'), pay, 'caller-certificate', /'ann'/],
    [writer, as('writer', 'ff'), pay, 'metadata', /malformed/],
  ] as const) {
    const attempt = async () => {
      await using ledger = await Ledgerline.connect(`ledgerline://127.0.0.1:${server.port}`, { tls, ...(party && { onBehalfOf: party }) });
      await call(ledger);
    };
    const error = await failureOf(attempt());
    const { message } = error;
    assert.equal(error.denial, denial, message);
    assert.deepEqual(effectsOf(error), EFFECTS[denial], message);
    assert.match(message, blamed);
    assert.match(error.hint, /an earlier attempt may have committed/);
    if (denial.endsWith('proxy')) assert.match(problemResponse(error, { isWrite: true }).document.hint, /give the gateway a certificate/);
  }
});

test('the field decides, whatever the message is', () => {
  for (const [denial, effects] of Object.entries(EFFECTS)) {
    const error = new LedgerlineError('FORBIDDEN', "the scoped caller 'requires a client certificate'", { denial: denial as Denial });
    assert.deepEqual(effectsOf(error), effects, denial);
  }
});

test('every call keeps the denial of the node, even if the name of the caller is a released phrase', async (t) => {
  const memory = await memoryLedger({ partitions: 2 });
  t.after(() => memory.close());
  const name = "the certificate of the proxy '";
  await using ledger = await Ledgerline.connect(memory.url, { onBehalfOf: { name, role: 'scoped' } });
  const accounts = ledger.accounts();
  const first = (items: AsyncIterable<unknown>) => items[Symbol.asyncIterator]().next();
  for (const call of [
    () => accounts.transfer(PAYMENT),
    () => accounts.get('a'),
    () => accounts.totals(),
    () => accounts.grants(),
    () => first(accounts.statement('a')),
    () => ledger.submit({ type: 'plain', data: '' }),
    () => ledger.transact({ type: 'plain', key: 'k' }, () => 1),
    () => ledger.lookup('k'),
    () => ledger.resolve('k'),
    () => ledger.resolve('k', { partition: 1 }),
    () => ledger.state().get('k'),
    () => ledger.activity(),
    () => ledger.snapshots().take(),
    () => first(ledger.tail({ from: 1 })),
  ])
    await assert.rejects(call, { code: 'FORBIDDEN', denial: 'scope', retryable: false }, String(call));
});

test('a refusal that precedes the check of the key warns once of an earlier attempt', () => {
  const warnings = (hint: string) => hint.match(/earlier attempt/g)?.length ?? 0;
  const httpWarnings = (error: Error, isWrite: boolean) => warnings(problemResponse(error, { isWrite }).document.hint);
  const key = { named: 'k', partition: 1 };
  for (const code of ['FORBIDDEN', 'NOT_FINALIZED', 'TOO_LARGE', 'TOO_MANY_LOCKS'] as const) {
    const error = new LedgerlineError(code, 'refused', { key });
    const copy = new LedgerlineError(code, 'refused', { key, hint: error.hint });
    assert.deepEqual([warnings(error.hint), warnings(copy.hint), httpWarnings(error, true)], [1, 1, 1], code);
  }
  assert.equal(warnings(new LedgerlineError('VOID', 'refused', { key }).hint), 0);
  for (const code of ['UNAUTHENTICATED', 'FORBIDDEN', 'TOO_LARGE', 'RATE_LIMITED'] as const) {
    const problem = new Problem(code, 'refused');
    assert.deepEqual([httpWarnings(problem, true), httpWarnings(problem, false)], [1, 0], code);
  }
});
