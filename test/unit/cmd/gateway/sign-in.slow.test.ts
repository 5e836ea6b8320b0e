// A whole gateway that accepts the JWTs of real OpenID providers, in front of an in-memory ledger.
import assert from 'node:assert/strict';
import { createPublicKey, type JsonWebKey } from 'node:crypto';
import { once } from 'node:events';
import { readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { FastifyInstance } from 'fastify';
import { decodeJwt, decodeProtectedHeader, SignJWT, UnsecuredJWT } from 'jose';
import { pino } from 'pino';
import { gatewaySettings } from '../../../../cmd/cli/gateway/gateway-flags.ts';
import { startGateway } from '../../../../cmd/gateway/gateway.ts';
import { createToken } from '../../../../cmd/gateway/token-edits.ts';
import { hashOf, newToken } from '../../../../cmd/gateway/token-file.ts';
import { ensureCertificates, issue } from '../../../../cmd/shared/authority.ts';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { HttpClient, type HttpResult } from '../../../support/http-client.ts';
import { CLIENT, startIssuer, type TestIssuer } from '../../../support/issuer.ts';
import { commandInProcess, temporaryDirectory, until } from '../../../support/processes.ts';

const NEVER_MS = 3_600_000;
const PAY = { from: 'bank', to: 'shop', amount: '5' };
const ACCOUNTS = {
  ann: { groups: ['finance', 'support'], email: 'ann@example.com' },
  bob: { groups: ['support'] },
  fay: { groups: 'finance' },
};
const SUPPORT = { claims: { groups: 'support' }, role: 'scoped', name: 'support' };
const FINANCE = { claims: { groups: 'finance' }, role: 'reader' };

const newIssuer = (t: TestContext) => startIssuer(t, { accounts: ACCOUNTS, algorithm: 'ES256' });
const entryOf = ({ url }: TestIssuer, rules: readonly object[] = [SUPPORT, FINANCE]) => ({ issuer: url, audiences: [CLIENT.id], rules });
const bearer = (token: string) => ({ authorization: `Bearer ${token}` });
const summary = ({ status, json }: HttpResult) =>
  status === 200 ? `${json.name} ${json.role}` : `${status} ${json.detail} | ${json.hint}`;
const recordsOf = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

interface Options {
  readonly issuer?: TestIssuer;
  readonly others?: object;
  readonly flags?: object;
  readonly refreshMs?: number;
  readonly extend?: (app: FastifyInstance) => void;
}

async function serve(t: TestContext, { issuer, others, flags, refreshMs = NEVER_MS, extend }: Options = {}) {
  issuer ??= await newIssuer(t);
  const memory = await memoryLedger();
  t.after(() => gateway.close(0).then(() => memory.close()));
  const accounts = memory.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.grant({ key: 'grant', name: 'staff:support', keyPrefix: 's:', debit: ['bank'], credit: ['shop'], read: ['shop'] });
  const directory = await temporaryDirectory(t);
  const [file, auditFile] = [join(directory, 'issuers.yaml'), join(directory, 'audit.log')];
  let version = 0;
  /** Swaps a symbolic link, as Kubernetes does. */
  const configure = async (issuers: object): Promise<void> => {
    await writeFile(`${file}.${++version}`, JSON.stringify(issuers));
    await symlink(`${file}.${version}`, `${file}.new`);
    await rename(`${file}.new`, file);
  };
  await configure({ staff: entryOf(issuer), ...others });
  const lines: string[] = [];
  const settings = gatewaySettings(
    { listen: '0', issuers: file, 'audit-file': auditFile, ...flags },
    {},
    { url: memory.url, deadlineMs: 60_000 },
  );
  const keyTiming = { refreshMs, retryMs: refreshMs, pauseMs: 1, timeoutMs: NEVER_MS };
  const gateway = await startGateway({ ...settings, keyTiming }, pino({}, { write: (line: string) => void lines.push(line) }), extend);
  const { url } = gateway;
  const http = new HttpClient(url);
  const who = async (token: string) => summary(await http.get('/v1/caller', bearer(token)));
  return {
    ...{ issuer, memory, accounts, file, configure, lines, url, http, who },
    becomes: (token: string, pattern: RegExp) => until(`${pattern}`, async () => pattern.test(await who(token))),
    logs: (text: string, count = 1) => until(text, () => lines.filter((line) => line.includes(text)).length >= count),
    pay: (token: string, key: string) => http.post('/v1/transfers', PAY, { ...bearer(token), 'idempotency-key': key }),
    stream: (token: string) => new HttpClient(url, { token }).open('/v1/log/events'),
    audited: () => gateway.close(0).then(() => readFile(auditFile, 'utf8')),
  };
}

function advanceClock(t: TestContext, seconds: number): void {
  const { now } = Date;
  t.mock.method(Date, 'now', () => now() + seconds * 1000);
}

test('the first matching rule names the caller, and a request without a JWT is refused', async (t) => {
  const { issuer, http, who, lines } = await serve(t, { flags: { 'audit-file': undefined } });
  const { json } = await http.get('/v1/caller', bearer(await issuer.token('ann')));
  assert.deepEqual(json, { name: 'staff:support', role: 'scoped', subject: 'ann', displayName: 'ann@example.com' });
  assert.equal(await who(await issuer.token('fay')), 'staff:fay reader');
  assert.match(await who(await issuer.token('eve')), /^403 no rule of the issuer 'staff' matches the subject 'eve'/);
  assert.match(summary(await http.get('/v1/caller')), /^401 .*no credentials/);
  assert.match(summary(await http.get('/v1/caller', { authorization: 'Basic YTpi' })), /^401 .*--pass-authorization-header/);
  assert.match(await who(newToken()), /^401 .*--tokens/);
  assert.match(lines.join(), /subjects-not-audited/);
});

test('an invalid token gets 401 with the failed check, and is never logged', async (t) => {
  const [issuer, other] = [await startIssuer(t, { accounts: ACCOUNTS }), await startIssuer(t, { accounts: ACCOUNTS })];
  const flags = { 'behind-tls-proxy': true };
  const { who, http, lines, audited } = await serve(t, { issuer, others: { other: entryOf(other) }, flags });
  const valid = await issuer.token('fay');
  assert.deepEqual([await who(valid), await who(await other.token('fay'))], ['staff:fay reader', 'other:fay reader']);
  const [claims, { kid = '' }] = [decodeJwt(valid), decodeProtectedHeader(valid)];
  const keyOf = async ({ url }: TestIssuer) => ((await new HttpClient(url).get('/jwks')).json.keys as [JsonWebKey])[0];
  const pem = createPublicKey({ key: await keyOf(issuer), format: 'jwk' }).export({ type: 'spki', format: 'pem' });
  const outputs: string[] = [];
  for (const [token, detail] of [
    [issuer.sign({ ...claims, aud: 'wiki' }), "another audience: 'wiki'"],
    [issuer.sign({ ...claims, aud: undefined }), 'another audience'],
    [other.sign(claims), 'does not publish'],
    [other.sign(claims, { kid }), 'signature'],
    [other.sign(claims, { kid: undefined, jku: `${other.url}/jwks`, jwk: await keyOf(other) }), 'signature'],
    [valid.replace(/\..*\./, `.${(await issuer.token('ann')).split('.')[1]}.`), 'signature'],
    [new UnsecuredJWT(claims).encode(), "algorithm 'none'"],
    [new SignJWT(claims).setProtectedHeader({ alg: 'HS256', kid }).sign(Buffer.from(pem)), "algorithm 'HS256'"],
    [issuer.token('fay', { expiresInSeconds: -61 }), 'expired at'],
    [issuer.sign({ ...claims, exp: undefined }), 'no expiry'],
    [issuer.sign({ ...claims, nbf: claims.exp }), 'not valid yet'],
    [issuer.sign({ ...claims, sub: undefined }), 'no subject'],
    [issuer.sign({ ...claims, iss: `${issuer.url}/` }), 'trailing slash'],
    [issuer.sign({ ...claims, iss: valid }), 'does not trust'],
    [issuer.sign(claims, { typ: 'logout+jwt' }), 'has the type'],
    [`${valid}.a.b`, 'not a signed JWT'],
  ] as const) {
    outputs.push(await who(await token));
    assert.match(String(outputs.at(-1)), new RegExp(`^401 .*${detail}`));
  }
  await http.get('/v1/status', { 'x-forwarded-for': valid });
  assert.doesNotMatch([...outputs, await audited(), ...lines].join(), /eyJ/);
});

test('a token without an audience needs a rule that names its client', async (t) => {
  const [mixed, machines] = [await newIssuer(t), await newIssuer(t)];
  const rule = { claims: { client_id: 'shop', scope: 'ledger/pay' }, role: 'writer' };
  const others = { mixed: entryOf(mixed, [FINANCE, rule]), machines: { ...entryOf(machines, [rule]), audiences: [] } };
  const { who } = await serve(t, { others });
  const cognito = { aud: undefined, sub: 'shop', client_id: 'shop', token_use: 'access', scope: 'ledger/read ledger/pay' };
  assert.equal(await who(await mixed.sign(cognito)), 'mixed:shop writer');
  assert.equal(await who(await machines.sign(cognito)), 'machines:shop writer');
  for (const change of [{ client_id: 'wiki' }, { client_id: CLIENT.id }, { client_id: undefined }, { scope: 'wiki/edit' }, FINANCE.claims])
    assert.match(await who(await mixed.sign({ ...cognito, ...change })), /^401 the token has no `aud`.*`client_id`/);
  for (const issuer of [mixed, machines])
    assert.match(await who(await issuer.sign({ ...cognito, aud: 'wiki' })), /^401 .*audience: 'wiki'/);
});

test('refuseBoundTokens refuses a token with cnf, even a cached one', async (t) => {
  const { issuer, who, configure, logs } = await serve(t);
  const bound = await Promise.all([{ jkt: 'a' }, { 'x5t#S256': 'a' }].map((cnf) => issuer.token('fay', { claims: { cnf } })));
  for (const token of bound) assert.equal(await who(token), 'staff:fay reader');
  await configure({ staff: { ...entryOf(issuer), refuseBoundTokens: true } });
  await logs('issuers-loaded', 2);
  for (const token of bound) assert.match(await who(token), /^401 the token is bound to a key/);
  assert.equal(await who(await issuer.token('fay')), 'staff:fay reader');
});

test('a payment whose token expires between two attempts is made once', async (t) => {
  const { issuer, accounts, pay } = await serve(t);
  const token = await issuer.token('ann', { expiresInSeconds: 600 });
  const first = await pay(token, 's:1');
  advanceClock(t, 660);
  assert.match(summary(await pay(token, 's:1')), /^401 the token expired.*may have committed: keep its key/);
  assert.match(summary(await pay(await issuer.token('eve'), 's:1')), /^403 .*may have committed: keep its key/);
  issuer.rotate({ keepsOld: false });
  const { json } = await pay(await issuer.token('ann'), 's:1');
  assert.deepEqual([json.offset, json.duplicate, (await accounts.get('shop'))?.balance], [first.json.offset, true, 5n]);
});

test('a new key is fetched on demand, and a withdrawn key invalidates its cached tokens and streams', async (t) => {
  const { issuer, who, stream } = await serve(t);
  const old = await issuer.token('fay');
  const { ended } = await stream(old);
  issuer.rotate({ keepsOld: true });
  assert.deepEqual([await who(await issuer.token('fay')), await who(old), issuer.keyFetches], ['staff:fay reader', 'staff:fay reader', 2]);
  issuer.rotate({ keepsOld: false });
  assert.equal(await who(await issuer.token('fay')), 'staff:fay reader');
  assert.match(await who(old), /^401 the issuer does not publish/);
  assert.match(await ended, /event: problem\n.*"status":401.*does not publish/);
});

test('a new key that reuses a key id is fetched on demand, and a wrong signature gets 401 even in an outage', async (t) => {
  const { issuer, who } = await serve(t);
  const old = await issuer.token('fay');
  assert.equal(await who(old), 'staff:fay reader');
  issuer.rotate({ keepsOld: false, reusesId: true });
  assert.equal(await who(await issuer.token('fay')), 'staff:fay reader');
  issuer.isDown = true;
  assert.match(await who(old), /^401 the signature/);
});

test('cached keys outlast an outage and a reload, and an unknown key then gets 503', async (t) => {
  const { issuer, who, pay, http, configure, logs, becomes } = await serve(t);
  await logs('issuer-keys-loaded');
  const unused = await issuer.token('fay');
  issuer.isDown = true;
  issuer.rotate({ keepsOld: true });
  const rotated = await issuer.token('ann');
  const { status, json, headers } = await pay(rotated, 's:1');
  assert.deepEqual([status, json.outcome, headers['retry-after']], [503, 'unknown', '1']);
  await configure({ staff: entryOf(issuer, [FINANCE]) });
  await logs('issuers-loaded', 2);
  assert.equal(await who(unused), 'staff:fay reader');
  assert.match(String((await http.get('/metrics', bearer(unused))).bytes), /^ledgerline_gateway_issuers_failing 1$/m);
  issuer.isDown = false;
  await becomes(rotated, /^staff:ann/);
});

test('a gateway starts during an outage, and fetches keys periodically', async (t) => {
  const issuer = Object.assign(await newIssuer(t), { isDown: true });
  const { who, http, logs, becomes } = await serve(t, { issuer, refreshMs: 50 });
  const token = await issuer.token('fay');
  assert.match(await who(token), /^503 /);
  await until('ready', async () => (await http.get('/readyz')).status === 200);
  issuer.isDown = false;
  await logs('issuer-keys-loaded');
  assert.equal(await who(token), 'staff:fay reader');
  issuer.rotate({ keepsOld: false });
  await becomes(token, /^401 /);
});

test('a stream ends when its token expires, or its rule or its issuer is removed', async (t) => {
  const { issuer, stream, configure, logs, who } = await serve(t);
  const bob = await issuer.token('bob');
  const [expiring, removed, renamed, last] = [
    await stream(await issuer.token('fay', { expiresInSeconds: 600 })),
    await stream(bob),
    await stream(await issuer.token('ann')),
    await stream(await issuer.token('fay')),
  ];
  advanceClock(t, 660);
  await configure({ staff: entryOf(issuer, [FINANCE]) });
  await logs('issuers-loaded', 2);
  assert.match(await who(bob), /^403 /);
  assert.match(await expiring.ended, /event: problem\n.*"status":401.*expired/);
  assert.match(await removed.ended, /"status":403.*no rule/);
  assert.match(await renamed.ended, /"status":403.*reader caller 'staff:ann'/);
  await configure({});
  assert.match(await last.ended, /"status":401.*does not trust/);
});

test('while the file is invalid or missing, JWTs get 503 and tokens still work', async (t) => {
  const tokens = join(await temporaryDirectory(t), 'tokens');
  const permanent = await createToken(tokens, { name: 'shop', role: 'reader' });
  const { issuer, file, who, http, configure, logs, becomes } = await serve(t, { flags: { tokens } });
  const token = await issuer.token('fay');
  assert.equal(await who(token), 'staff:fay reader');
  issuer.isDown = true;
  for (const [at, damage] of [() => configure({ staff: {} }), () => rm(file)].entries()) {
    await damage();
    await logs('issuers-unusable', at + 1);
    assert.match(await who(token), /^503 the gateway cannot use its issuers file/);
    assert.deepEqual([await who(permanent), String((await http.get('/readyz')).bytes)], ['shop reader', 'not ready: ISSUERS\n']);
  }
  await configure({ staff: entryOf(issuer) });
  await becomes(token, /^staff:fay/);
});

test('a subject pays within the grant of its own name, but cannot take the name of a rule', async (t) => {
  const other = await newIssuer(t);
  const { accounts, pay, who } = await serve(t, { others: { id: entryOf(other, [SUPPORT, { ...FINANCE, role: 'scoped' }]) } });
  const tokenOf = (sub: string) => other.token(sub, { claims: FINANCE.claims });
  for (const [at, sub] of ['auth0|123', 'zoë+x@example.com', 'system:serviceaccount:pay:'.padEnd(61, 'x')].entries()) {
    await accounts.grant({ key: `grant-${at}`, name: `id:${sub}`, keyPrefix: `${at}:`, debit: ['bank'], credit: ['shop'] });
    assert.equal((await pay(await tokenOf(sub), `${at}:1`)).status, 200, sub);
  }
  assert.equal((await pay(await other.token('bob'), 's:1')).status, 403);
  assert.match(await who(await tokenOf('é'.repeat(31))), /^403 .*more than 64 bytes.*a `name`/);
  assert.match(await who(await tokenOf('a\nb')), /^403 .*control character/s);
  assert.match(await who(await tokenOf('support')), /^403 .*belongs to another rule/);
});

test('a certificate neither replaces a refused token nor takes the name of an issuer', async (t) => {
  const directory = await temporaryDirectory(t);
  const filesOf = (name: string) => ({ certificate: join(directory, `${name}.crt`), key: join(directory, `${name}.key`) });
  await ensureCertificates(directory, { nodes: [], days: 1, gatewayHosts: ['localhost'] });
  for (const name of ['staff:support', 'team:a']) await issue(directory, { name, role: 'scoped', days: 1 }, { isNew: true });
  const [ca, { certificate, key }] = [join(directory, 'ca.crt'), filesOf('gateway')];
  const { url, issuer } = await serve(t, { flags: { 'https-certificate': certificate, 'https-key': key, 'https-client-ca': ca } });
  const who = async (name: string, headers = {}) => summary(await new HttpClient(url, { ca, ...filesOf(name) }).get('/v1/caller', headers));
  assert.equal(await who('team:a'), 'team:a scoped');
  assert.equal(await who('team:a', bearer(await issuer.token('fay'))), 'staff:fay reader');
  for (const token of ['', newToken(), await issuer.token('eve')]) assert.match(await who('team:a', bearer(token)), /^40[13] /);
  assert.match(await who('staff:support'), /^401 .*label of an issuer/);
  for (const words of [
    ['certs', 'issue', 'staff:a', '--dir', directory],
    ['gateway', 'token', 'create', 'staff:a', '--tokens', join(directory, 'tokens')],
  ])
    assert.match((await commandInProcess([...words, '--role', 'scoped'])).err, /letters/);
});

test('the audit log links each write of a shared name to its subject, even after a disconnect', async (t) => {
  let responses = 0;
  const extend = (app: FastifyInstance): void => {
    app.addHook('preHandler', async ({ headers, raw }) => {
      if (headers['idempotency-key'] === 's:lost') await once(raw.socket.destroy(), 'close');
      if (headers['idempotency-key'] === '"quoted"') throw new Error('an unknown outcome');
    });
    app.addHook('onSend', async () => void responses++);
  };
  const { issuer, http, pay, audited } = await serve(t, { extend });
  const [ann, bob] = [await issuer.token('ann'), await issuer.token('bob')];
  await pay(ann, 's:1');
  await http.post('/v1/transfer-batches', { transfers: ['s:1', 's:2', 'foreign'].map((key) => ({ ...PAY, key })) }, bearer(bob));
  await http.post('/v1/transfer-batches', { transfers: [{ ...PAY, key: 's:2' }], receipts: false }, bearer(ann));
  await http.get('/v1/accounts/shop', bearer(bob));
  await pay(ann, '"quoted"');
  await assert.rejects(pay(ann, 's:lost'));
  await until('the last write ends', () => responses === 6);
  const records = recordsOf(await audited());
  assert.equal(records.find(({ event }) => event === 'refused').subject, 'bob');
  const writes = records.filter(({ event, who }) => event === 'write' && who === 'staff:support');
  assert.deepEqual(
    writes.map(({ subject, status, partition, offset, duplicate, keyHash }) => [
      subject,
      status,
      keyHash ?? [partition, offset, duplicate],
    ]),
    [
      ['ann', 200, [1, 3, false]],
      ['bob', 200, [1, 3, true]],
      ['bob', 200, [1, 4, false]],
      ['ann', 200, [1, 4, true]],
      ['ann', 500, hashOf('quoted')],
      ['ann', 200, [1, 5, false]],
    ],
  );
});

test('the audit log attributes a decline and a void key to their subject, but not the payment of another', async (t) => {
  const { issuer, accounts, http, pay, audited } = await serve(t);
  const [ann, bob] = [await issuer.token('ann'), await issuer.token('bob')];
  await pay(ann, 's:1');
  const reused = await http.post('/v1/transfers', { ...PAY, amount: '6' }, { ...bearer(bob), 'idempotency-key': 's:1' });
  assert.equal(reused.json.code, 'KEY_REUSED');
  await accounts.update({ key: 'limit', id: 'shop', max: 5n });
  await pay(bob, 's:2');
  for (const path of ['s:1/resolve', 's:3/resolve', '-/resolve?key=s:4', `-/resolve?keyBase64=${btoa('s:5')}`])
    await http.post(`/v1/keys/${path}`, {}, { ...bearer(bob), 'idempotency-key': 'ignored' });
  const writes = recordsOf(await audited()).filter(({ event, duplicate }) => event === 'write' && !duplicate);
  assert.deepEqual(
    writes.map(({ subject, status, offset, keyHash }) => `${subject} ${status} ${offset ?? keyHash}`),
    ['ann 200 3', 'bob 422 5', ...['s:3', 's:4', 's:5'].map((key) => `bob 200 ${hashOf(key)}`)],
  );
});

test('a write that a shutdown interrupts is recorded before the audit log closes', async (t) => {
  let requests = 0;
  const { issuer, memory, pay, audited } = await serve(t, { extend: (app) => app.addHook('preHandler', async () => void requests++) });
  const ann = await issuer.token('ann');
  await pay(ann, 's:1');
  await memory.close();
  const interrupted = assert.rejects(pay(ann, 's:2'));
  await until('the write is in flight', () => requests === 2);
  const last = recordsOf(await audited()).slice(-2);
  assert.deepEqual(
    last.map(({ event, keyHash }) => keyHash ?? event),
    [hashOf('s:2'), 'stop'],
  );
  await interrupted;
});

test('another site can link to the gateway, but cannot call its API with the token of a proxy', async (t) => {
  const { issuer, http } = await serve(t);
  const headers = bearer(await issuer.token('ann'));
  for (const [site, status] of Object.entries({ 'same-origin': 200, none: 200, 'same-site': 403, 'cross-site': 403 }))
    assert.equal((await http.get('/v1/caller', { ...headers, 'sec-fetch-site': site })).status, status, site);
  assert.equal((await http.get('/', { 'sec-fetch-site': 'cross-site' })).status, 200);
  assert.equal((await http.post('/v1/transfers', PAY, { ...headers, origin: 'https://other.example' })).json.code, 'WRONG_ORIGIN');
});

test('failures are throttled, and a valid token with 1,000 groups is still accepted', async (t) => {
  const { issuer, who } = await serve(t, { flags: { 'max-failed-auth': '1' } });
  assert.match(await who('a.b.c'), /^401 /);
  assert.match(await who('a.b.c'), /^429 /);
  const groups = [...Array(1_000).fill('g'.repeat(36)), 'finance'];
  assert.equal(await who(await issuer.token('fay', { claims: { groups } })), 'staff:fay reader');
});
