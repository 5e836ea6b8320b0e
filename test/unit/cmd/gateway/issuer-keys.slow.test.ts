// The sources of keys and their limits, the cache of verified tokens, and the token shapes of common providers.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { open, readFile, rename, writeFile } from 'node:fs/promises';
import http, { type RequestListener } from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { pino } from 'pino';
import { IssuerKeys, KEY_TIMING, WAITING_MAX } from '../../../../cmd/gateway/issuer-keys.ts';
import { CACHE_BYTES_MAX, IssuerStore } from '../../../../cmd/gateway/issuer-store.ts';
import { fetchKeys, type KeySource } from '../../../../cmd/gateway/key-fetch.ts';
import { ensureCertificates } from '../../../../cmd/shared/authority.ts';
import { needs } from '../../../support/prerequisites.ts';
import { temporaryDirectory, until } from '../../../support/processes.ts';

const log = pino({ level: 'silent' });
const KEYS = '{"keys":[{"kid":"a"}]}';
const PATIENT = { ...KEY_TIMING, timeoutMs: 600_000 };
const fetched = (issuer: string, source: KeySource = {}) => fetchKeys(issuer, source, new AbortController().signal);

async function listen(t: TestContext, listener: RequestListener, tls?: https.ServerOptions): Promise<string> {
  const server = (tls ? https.createServer(tls, listener) : http.createServer(listener)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Its key is in a file, and has no `alg`, like those of Entra ID. */
async function openStore(t: TestContext, { iss = 'local', claims = 'sub: a', alg = 'ES256', members = {}, sibling = {} } = {}) {
  const directory = await temporaryDirectory(t);
  const { publicKey, privateKey } = await generateKeyPair(alg);
  const jwk = { ...(await exportJWK(publicKey)), kid: 'a', use: 'sig', ...members };
  await writeFile(join(directory, 'keys.json'), JSON.stringify({ keys: [{ ...jwk, use: 'enc', ...sibling }, jwk] }));
  const file = join(directory, 'issuers.yaml');
  await writeFile(
    file,
    `id: { issuer: "${iss}", audiences: [api], keys: { file: keys.json }, rules: [{ claims: { ${claims} }, role: reader }] }`,
  );
  const store = await IssuerStore.open(file, { keyTiming: { ...PATIENT, pauseMs: 1 } }, log);
  t.after(() => store.close());
  const sign = (payload: object) =>
    new SignJWT({ iss, aud: ['account', 'api'], sub: 'a', exp: 2 ** 32, ...payload })
      .setProtectedHeader({ alg, kid: 'a' })
      .sign(privateKey);
  return { store, file, sign, nameOf: async (payload: object) => store.callerOf(await store.verify(await sign(payload))).name };
}

test('the rules match the claims of Keycloak, Okta, Auth0, Entra ID and Kubernetes', async (t) => {
  for (const [iss, sub, claims, payload] of [
    [
      'https://id.example/realms/a',
      crypto.randomUUID(),
      'realm_access: { roles: pay }, groups: /eu/pay',
      { realm_access: { roles: ['offline_access', 'pay'] }, groups: ['/eu/pay'] },
    ],
    [
      'https://okta.example/oauth2/default',
      'ann@example.com',
      'groups: pay, scp: pay, ver: "1"',
      { groups: ['Everyone', 'pay'], scp: ['openid', 'pay'], ver: 1 },
    ],
    [
      'https://auth0.example/',
      'auth0|123',
      '"https://example.com/roles": pay, scope: pay',
      { 'https://example.com/roles': ['pay'], scope: 'openid pay' },
    ],
    ['https://entra.example/tenant/v2.0', 'A'.repeat(43), 'roles: pay, scp: pay', { roles: ['pay'], scp: 'read pay' }],
    ['https://sts.example/tenant/', 'A'.repeat(43), 'roles: pay', { roles: ['pay'] }],
    [
      'kubernetes/serviceaccount',
      'system:serviceaccount:a:b',
      'kubernetes.io: { namespace: pay }',
      { 'kubernetes.io': { namespace: 'pay' } },
    ],
  ] as const) {
    const { nameOf } = await openStore(t, { iss, claims, alg: iss.endsWith('v2.0') ? 'RS256' : 'ES256' });
    assert.equal(await nameOf({ sub, ...payload }), `id:${sub}`);
    for (const [name, value] of Object.entries(payload)) {
      const similar = JSON.parse(JSON.stringify(value).replace(/pay|1/, '$&0'));
      await assert.rejects(nameOf({ ...payload, [name]: similar }), { status: 403 }, `${iss} ${name}`);
    }
  }
  const { nameOf } = await openStore(t, { claims: 'groups: pay', alg: 'EdDSA' });
  await assert.rejects(nameOf({ groups: 'no pay' }), { status: 403 });
  await assert.rejects(nameOf({ _claim_names: { groups: 'src1' } }), { status: 403, hint: /too many.*app roles/ });
});

test('a key verifies despite empty members, further operations, or a malformed key before it', async (t) => {
  const unset = (value: unknown) =>
    Object.fromEntries(['d', 'p', 'q', 'k', 'oth', 'alg', 'use', 'key_ops', 'ext'].map((name) => [name, value]));
  for (const options of [
    { members: { d: null, crv: null, key_ops: ['sign', 'verify', 'wrapKey'] }, alg: 'RS256' },
    ...[unset(null), unset(''), { key_ops: [], oth: [] }, { key_ops: ['sign', 'verify'] }].map((members) => ({ members })),
    { sibling: { use: 'sig', x: 'AA' } },
  ])
    assert.equal(await (await openStore(t, options)).nameOf({}), 'id:a', JSON.stringify(options));
});

test('a key that is published for another purpose verifies nothing', async (t) => {
  for (const members of [{ key_ops: ['encrypt'] }, { use: 'enc' }, { alg: 'ES384' }])
    await assert.rejects((await openStore(t, { members })).nameOf({}), { status: 401 });
});

test('a token is accepted until 60 seconds after its expiry', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: 1_059_999 });
  const { store, sign } = await openStore(t);
  const jwt = await store.verify(await sign({ exp: 1_000 }));
  assert.equal(store.callerOf(jwt).name, 'id:a');
  t.mock.timers.tick(1);
  assert.throws(() => store.callerOf(jwt), { status: 401 });
});

test('the cache is synchronous and bounded, and eviction does not affect an open request', async (t) => {
  const { store, sign, nameOf } = await openStore(t);
  const token = await sign({});
  const jwt = await store.verify(token);
  assert.equal(store.verify(token), jwt);
  const padding = 'x'.repeat(CACHE_BYTES_MAX * 0.75);
  await assert.rejects(nameOf({ padding, aud: 'wiki' }), { status: 401 });
  assert(store.verify(token) === jwt, 'a refused token must evict nothing');
  await nameOf({ padding });
  assert.equal(store.callerOf(jwt).name, 'id:a');
  assert.notEqual(await store.verify(token), jwt);
});

test('a cached token is checked against a changed audience and a changed source of keys', async (t) => {
  const [{ store, sign, file }, other] = [await openStore(t), await openStore(t)];
  const [token, text] = [await sign({}), await readFile(file, 'utf8')];
  const caller = async () => store.callerOf(await store.verify(token));
  await caller();
  for (const [from, to, pattern] of [
    ['[api]', '[wiki]', /another audience/],
    ['keys.json', join(other.file, '../keys.json'), /signature/],
  ] as const) {
    await writeFile(file, text.replace(from, to));
    await store.file.refresh();
    await assert.rejects(caller(), pattern);
  }
});

test('a fetch trusts caFile, rereads tokenFile, and sends it only to the configured origin', async (t) => {
  const directory = await temporaryDirectory(t);
  await ensureCertificates(directory, { nodes: [], days: 1, gatewayHosts: ['127.0.0.1'] });
  const tls = { cert: await readFile(join(directory, 'gateway.crt')), key: await readFile(join(directory, 'gateway.key')) };
  const source = { caFile: join(directory, 'ca.crt'), tokenFile: join(directory, 'token') };
  const received: unknown[] = [];
  const listener: RequestListener = ({ url, headers }, response) => {
    received.push(headers.authorization);
    response.end(url === '/keys' ? KEYS : JSON.stringify({ issuer, jwks_uri: `${elsewhere}/keys` }));
  };
  const issuer = await listen(t, listener, tls);
  let elsewhere = await listen(t, listener, tls);
  await writeFile(source.tokenFile, 'first\n');
  await fetched(issuer, source);
  await writeFile(source.tokenFile, 'second');
  await fetched(issuer, { ...source, url: `${elsewhere}/keys` });
  assert.deepEqual(received, ['Bearer first', undefined, 'Bearer second']);
  await assert.rejects(fetched(issuer), /certificate/);
  await assert.rejects(fetched(`${issuer}/`, source), /discovery reports the issuer .* identical/);
  elsewhere = await listen(t, listener);
  await assert.rejects(fetched(issuer, source), /not an HTTPS URL/);
});

test('a redirect, and an oversized, malformed or stalled response, fail with their cause', async (t) => {
  const cases: readonly (readonly [RequestListener, RegExp])[] = [
    [(_, response) => response.writeHead(302, { location: '/' }).end(), /status 302; redirects/],
    [(_, response) => response.end(KEYS.padEnd(1024 * 1024 + 1)), /more than 1048576 bytes/],
    [(_, response) => response.end('<html>'), /not JSON/],
    [(_, response) => response.end('{"keys":[null]}'), /expected a JSON Web Key Set/],
    [(_, response) => response.end('{"keys":[{"d":"a"}]}'), /private key/],
  ];
  for (const [listener, pattern] of cases) await assert.rejects(fetched('a', { url: await listen(t, listener) }), pattern);
  const url = await listen(t, (_, response) => response.write('{'));
  const keys = new IssuerKeys({ issuer: 'a', source: { url }, timing: { ...KEY_TIMING, timeoutMs: 50 }, log });
  t.after(() => keys.close());
  await assert.rejects(keys.update(), { status: 503 });
});

test('requests with unknown keys share one fetch, after a pause, and only a limited number waits', async (t) => {
  const times: number[] = [];
  const url = await listen(t, (_, response) => {
    times.push(performance.now());
    response.end(KEYS);
  });
  const keys = new IssuerKeys({ issuer: 'a', source: { url }, timing: { ...PATIENT, pauseMs: 300 }, log });
  t.after(() => keys.close());
  await keys.update();
  const results = await Promise.allSettled(Array.from({ length: WAITING_MAX + 1 }, () => keys.update()));
  assert.deepEqual([times.length, results.findIndex(({ status }) => status === 'rejected')], [2, WAITING_MAX]);
  assert(Number(times[1]) - Number(times[0]) > 250);
});

test('a hung key, CA or token file fails the fetch, which succeeds once the file responds', { skip: needs('Linux') }, async (t) => {
  const url = await listen(t, (_, response) => response.end(KEYS));
  for (const name of ['file', 'caFile', 'tokenFile']) {
    // A named pipe blocks its reader until its writer closes.
    const path = join(await temporaryDirectory(t), name);
    execFileSync('mkfifo', [path]);
    const timing = { ...KEY_TIMING, timeoutMs: 500, pauseMs: 1, retryMs: 10 };
    const keys = new IssuerKeys({ issuer: url, source: { url, [name]: path }, timing, log });
    t.after(() => keys.close());
    const writer = await open(path, 'w');
    t.after(() => writer.close());
    await assert.rejects(keys.update(), { code: 'UNAVAILABLE' });
    await writeFile(`${path}.new`, KEYS);
    await rename(`${path}.new`, path);
    await writer.close();
    await until('the key is loaded', () => keys.candidates('a').length === 1);
  }
});
