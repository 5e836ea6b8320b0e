// What is particular to the API of S3, against SeaweedFS behind a proxy that injects faults. The conformance suite
// covers what all providers share.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { inspect, promisify } from 'node:util';
import { machineArchiveFindings } from '../../../cmd/cli/doctor/archive.ts';
import { loadConfig } from '../../../cmd/server/server-config.ts';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { AccessDeniedError, ColdObjectError, type ObjectStore } from '../../../log/archive/stores/object-store.ts';
import { openStore, parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { resolveSettings } from '../../../log/archive/stores/s3/s3-settings.ts';
import { Authority } from '../../support/certificates.ts';
import { startForwardProxy } from '../../support/forward-proxy.ts';
import { assertHolds, bytesOf, LARGE_BUFFER_BYTES, LARGE_BYTES, openFor, streamed } from '../../support/object-store-contract.ts';
import { Page } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, temporaryDirectory } from '../../support/processes.ts';
import { TestS3 } from '../../support/s3.ts';
import type { StoreFault, StoreProxy, StoreRequest } from '../../support/store-proxy.ts';

const cleanups = new Cleanups();
after(() => cleanups.run());
let started: Promise<TestS3> | undefined;
const server = (): Promise<TestS3> => (started ??= TestS3.start(cleanups));

const ONE = bytesOf('one');
const isProbe = ({ url }: StoreRequest): boolean => url.includes('probe');
const isCompletion = ({ method, url }: StoreRequest): boolean => method === 'POST' && url.includes('uploadId');

function s3Test(
  title: string,
  body: (given: { t: TestContext; s3: TestS3; proxy: StoreProxy; store: ObjectStore; url: string }) => Promise<void>,
): void {
  test(title, { skip: needs('SeaweedFS') }, async (t) => {
    const s3 = await server();
    const [proxy, url] = [await s3.proxy(t), s3.newUrl()];
    await body({ t, s3, proxy, url, store: await openFor(t, { url, endpoint: proxy.endpoint }, s3) });
  });
}

s3Test('an upload is conditional, is hashed once, and reuses its connection', async ({ proxy, store }) => {
  for (let at = 0; at < 5; at += 1) await store.create(`object-${at}`, ONE);
  const { headers } = defined(proxy.requests.at(-1), 'a request');
  const names = ['if-none-match', 'content-md5', 'x-amz-content-sha256', 'content-encoding', 'x-amz-trailer', 'expect'];
  const md5 = createHash('md5').update(ONE).digest('base64');
  assert.deepEqual(
    names.map((name) => headers[name]),
    ['*', md5, 'UNSIGNED-PAYLOAD', undefined, undefined, undefined],
  );
  assert.match(headers.authorization ?? '', /SignedHeaders=\S*content-md5/);
  assert.ok(new Set(proxy.requests.map(({ port }) => port)).size < proxy.requests.length);
});

s3Test('an upload succeeds after each transient failure of S3', async ({ proxy, store }) => {
  const bytes = randomBytes(300_000);
  const faults: StoreFault[] = [
    { kind: 'error', status: 409, code: 'ConditionalRequestConflict' },
    { kind: 'error', status: 200, code: 'InternalError' },
    { kind: 'respond', status: 200, body: '' },
  ];
  for (const [at, fault] of faults.entries()) {
    proxy.inject(fault, { times: 1, when: (request) => !isProbe(request) });
    await store.create(`object-${at}`, bytes);
    await assertHolds(store, `object-${at}`, bytes);
  }
  assert.equal(proxy.faults, faults.length);
});

s3Test('a corrupt, empty or deleted object is replaced with a conditional write', async ({ s3, proxy, store, url }) => {
  const when = ({ method, headers }: StoreRequest): boolean => method === 'PUT' && !headers['if-match'] && !headers['if-none-match'];
  proxy.inject({ kind: 'error', status: 403, code: 'AccessDenied' }, { when });
  await s3.overwrite(`${url}/corrupt`, bytesOf('corrupt'));
  await s3.overwrite(`${url}/empty`, bytesOf(''));
  for (const name of ['corrupt', 'empty', 'deleted']) {
    await store.replace(name, ONE);
    await assertHolds(store, name, ONE);
  }
});

s3Test('a replacement yields to a concurrent one, and works on a store without If-Match', async ({ proxy, store }) => {
  await store.create('one', ONE);
  proxy.inject({ kind: 'respond', status: 200, body: '', headers: { etag: `"${'0'.repeat(32)}"` } }, { times: 1 });
  await store.replace('one', bytesOf('stale'));
  await assertHolds(store, 'one', ONE);
  proxy.inject({ kind: 'error', status: 501, code: 'NotImplemented' }, { when: ({ headers }) => 'if-match' in headers });
  await store.replace('one', bytesOf('two'));
  await assertHolds(store, 'one', bytesOf('two'));
});

s3Test('a replacement works on a store that refuses a matching ETag', async ({ proxy, store }) => {
  await store.create('one', ONE);
  proxy.inject({ kind: 'error', status: 412, code: 'PreconditionFailed' }, { when: ({ headers }) => 'if-match' in headers });
  await store.replace('one', bytesOf('two'));
  await assertHolds(store, 'one', bytesOf('two'));
});

s3Test('commands outlast throttling, but not a wrong endpoint, an expired token or their timeout', async ({ t, s3, proxy, url }) => {
  const directory = await temporaryDirectory(t);
  const file = join(directory, 'node.yaml');
  const initialMembers = [{ id: 'n1', client: '127.0.0.1:7401', peer: '127.0.0.1:7501' }];
  await writeFile(file, JSON.stringify({ node: { id: 'n1', data: 'data' }, cluster: { initialMembers } }));
  const check = async (args: readonly string[], fault: StoreFault, message: RegExp): Promise<void> => {
    const front = await s3.proxy(t);
    front.inject(fault, { times: 5 });
    assert.match((await commandInProcess([...args, '--s3-endpoint', front.endpoint], { env: s3.env })).err, message);
  };
  const verify = ['backup', 'verify', url];
  const commands = [verify, ['restore', url, '--drill', '--config', file], ['backup', 'save', join(directory, 'left'), '--from-data', url]];
  const retry = { timeoutMs: 1000, onRetry: () => undefined };
  const store = await openStore({ url, endpoint: proxy.endpoint }, { env: s3.env, isReadOnly: true, retry });
  t.after(() => store.close());
  proxy.inject({ kind: 'error' });
  await Promise.all([
    ...commands.map((args) => check(args, { kind: 'error' }, /retrying for up to .*503 SlowDown.*holds no archive/s)),
    check(verify, { kind: 'drop-response' }, /STORE.*ECONNRESET/),
    check(verify, { kind: 'error', status: 400, code: 'ExpiredToken' }, /STORE.*ExpiredToken/),
    assert.rejects(store.list(''), /503 SlowDown/),
  ]);
});

s3Test('a multipart upload survives failed parts and failed completions', async ({ s3, proxy, store, url }) => {
  const bytes = randomBytes(LARGE_BYTES);
  const faults: StoreFault[] = [
    { kind: 'error', status: 200, code: 'InternalError' },
    { kind: 'error', status: 409, code: 'ConditionalRequestConflict' },
  ];
  proxy.inject({ kind: 'corrupt-request' }, { times: 1, when: (request) => request.url.includes('partNumber=2') });
  for (const [at, fault] of faults.entries()) {
    proxy.inject(fault, { times: 1, when: (request) => isCompletion(request) && !isProbe(request) });
    await store.create(`object-${at}`, streamed(bytes));
    assert.ok(bytes.equals(await s3.read(`${url}/object-${at}`)));
  }
  assert.equal(proxy.faults, faults.length + 1);
  // After a conflict, the upload starts over.
  assert.ok(proxy.requests.filter((request) => request.url.includes('object-1?uploads')).length >= 2);
});

s3Test('a failed multipart upload is aborted', async ({ s3, proxy, store, url }) => {
  proxy.inject({ kind: 'error', status: 403, code: 'AccessDenied' }, { when: (request) => request.url.includes('partNumber=2') });
  await assert.rejects(store.create('object', streamed(new Uint8Array(LARGE_BYTES))), /403 AccessDenied/);
  assert.deepEqual(await s3.incompleteUploads(url), []);
  proxy.inject({ kind: 'error' }, { when: ({ method }) => method === 'DELETE' });
  await assert.rejects(store.create('object', streamed(new Uint8Array(LARGE_BYTES))), /403 AccessDenied/);
  assert.equal((await s3.incompleteUploads(url)).length, 1);
});

s3Test('a store that ignores conditional writes is refused before the first object', async ({ s3, proxy, store, url }) => {
  const headers = { etag: '"1"' };
  proxy.inject({ kind: 'respond', status: 200, body: '', headers });
  await assert.rejects(store.create('one', ONE), /ignores conditional writes, so .* supports If-None-Match/);
  proxy.heal();
  assert.ok(proxy.requests.every(isProbe));
  await store.create('one', ONE);
  assert.deepEqual(
    (await s3.list(url)).map(({ name }) => name),
    ['.conditional-write-probe', 'one'],
  );
});

s3Test('a store that rejects the condition of a completion gets only streams in parts', async ({ proxy, store }) => {
  const when = (request: StoreRequest): boolean => isCompletion(request) && 'if-none-match' in request.headers;
  proxy.inject({ kind: 'error', status: 501, code: 'NotImplemented' }, { when });
  await store.checkWritable();
  const bytes = randomBytes(LARGE_BYTES);
  assert.equal(await store.create('snapshot', streamed(bytes)), 'created');
  assert.equal(await store.create('snapshot', streamed(new Uint8Array(LARGE_BYTES))), 'exists');
  await assertHolds(store, 'snapshot', bytes);
  await store.create('chunk', new Uint8Array(LARGE_BUFFER_BYTES));
  for (const { method, url, headers } of proxy.requests)
    if (url.includes('/chunk')) assert.deepEqual([method, headers['if-none-match']], ['PUT', '*']);
});

s3Test('a store without multipart uploads fails the check, but a node can still upload chunks', async ({ proxy, store }) => {
  proxy.inject({ kind: 'error', status: 403, code: 'AccessDenied' }, { when: ({ method }) => method === 'POST' });
  await assert.rejects(store.checkWritable(), AccessDeniedError);
  const failures: string[] = [];
  await store.checkWritable({ onLargeFailure: ({ message }) => failures.push(message) });
  assert.match(failures.join(), /403 AccessDenied/);
  assert.equal(await store.create('one', ONE), 'created');
  assert.equal(await store.create('chunk', new Uint8Array(LARGE_BUFFER_BYTES)), 'created');
});

s3Test('a listing keeps a key that looks like XML, and survives a stalled response', async ({ s3, proxy, store, url }) => {
  await s3.overwrite(`${url}/log/one`, ONE);
  const page = '<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>KEY</Key><Size>1</Size></Contents></ListBucketResult>';
  const prefix = new URL(url).pathname.slice(1);
  for (const key of [`${prefix}/log/é&lt;Size&gt;1&lt;/Size&gt;`, `<![CDATA[${prefix}/log/é<Size>1</Size>]]>`]) {
    proxy.inject({ kind: 'respond', status: 200, body: page.replace('KEY', key) }, { times: 1 });
    assert.deepEqual((await store.list('log')).objects, ['é<Size>1</Size>']);
  }
  proxy.inject({ kind: 'stall-response' }, { times: 1 });
  assert.deepEqual([(await store.list('log')).objects, proxy.faults], [['one'], 3]);
});

s3Test('a listing names cold objects, and a request for a pack is repeated only once', async ({ proxy, store, url }) => {
  const contents = ['STANDARD', 'GLACIER_IR', 'GLACIER', 'DEEP_ARCHIVE'].map(
    (name) => `<Contents><Key>${new URL(url).pathname.slice(1)}/log/${name}</Key><StorageClass>${name}</StorageClass></Contents>`,
  );
  const body = `<ListBucketResult><IsTruncated>false</IsTruncated>${contents.join('')}</ListBucketResult>`;
  proxy.inject({ kind: 'respond', status: 200, body }, { times: 1 });
  assert.deepEqual((await store.list('log')).cold, new Set(['GLACIER', 'DEEP_ARCHIVE']));
  proxy.inject({ kind: 'respond', status: 503, body: '' }, { times: 2 });
  await assert.rejects(store.get('partition-0001/packs/00000/00000001.pack', 1), /503/);
});

s3Test('no failure passes for a missing object or an empty directory', async ({ t, s3, proxy, store }) => {
  const missing = await openFor(t, { url: 's3://missing/archive' }, s3);
  await assert.rejects(missing.get('one', 1), /404 NoSuchBucket.*Create the bucket/);
  await assert.rejects(missing.list(''), /404 NoSuchBucket/);
  const redirect = { location: s3.endpoint, 'x-amz-bucket-region': 'eu-west-1' };
  const failures: [StoreFault, RegExp][] = [
    [{ kind: 'error', status: 403, code: 'AccessDenied' }, /403 AccessDenied.*s3:ListBucket/],
    [{ kind: 'error', status: 403, code: 'InvalidObjectState' }, /storage class/],
    [{ kind: 'respond', status: 404, body: '<html>Not found</html>' }, /404.*is an S3 service/],
    [{ kind: 'respond', status: 301, body: '', headers: redirect }, /is in eu-west-1.*redirects are not followed/],
    [{ kind: 'error' }, /503 SlowDown.*overloaded/],
  ];
  for (const [fault, message] of failures) {
    proxy.inject(fault);
    await Promise.all([store.get('one', 1), store.list('')].map((call) => assert.rejects(call, { name: 'StoreError', message })));
    proxy.heal();
  }
  proxy.inject({ kind: 'respond', status: 200, body: '<html><body>Welcome</body></html>' });
  await assert.rejects(store.list(''), /InvalidResponse/);
});

s3Test('an object in cold storage exists, and its read fails without a retry', async ({ proxy, store }) => {
  proxy.inject({ kind: 'error', status: 403, code: 'InvalidObjectState' }, { when: ({ method }) => method === 'GET' });
  await assert.rejects(store.get('one', 1), ColdObjectError);
  await assert.rejects(store.stream('one'), /one: it is in cold storage.*Restore the object/);
  assert.equal(proxy.requests.length, 2);
  assert.equal(await store.create('one', streamed(new Uint8Array(LARGE_BYTES))), 'exists');
});

s3Test('errors contain no credentials, even if the store quotes them', async ({ t, s3, proxy, url }) => {
  const env = { AWS_ACCESS_KEY_ID: 'hidden-id', AWS_SECRET_ACCESS_KEY: 'hidden-key', AWS_SESSION_TOKEN: 'hidden-token' };
  const store = await openFor(t, { url, endpoint: proxy.endpoint }, { env });
  proxy.inject({ kind: 'error', status: 403, code: 'InvalidAccessKeyId', message: Object.values(env).join(' ') });
  const printed = inspect(await store.get('one', 1).catch((error: unknown) => error), { depth: 10, showHidden: true });
  assert.match(printed, /InvalidAccessKeyId.*Check that the credentials/);
  assert.doesNotMatch(printed, /hidden-/);
  const reader = await openFor(t, { url }, { env: s3.readOnlyEnv });
  await assert.rejects(reader.create('one', ONE), /403 AccessDenied.*s3:PutObject/);
});

s3Test('a rotated credentials file is used without reopening the store', async ({ t, s3, url }) => {
  const file = join(await temporaryDirectory(t), 'credentials');
  const rotate = (secret: unknown): Promise<void> =>
    writeFile(file, `[default]\naws_access_key_id=${s3.env.AWS_ACCESS_KEY_ID}\naws_secret_access_key=${secret}\n`);
  await rotate('revoked');
  const store = await openFor(t, { url, endpoint: s3.endpoint }, { env: { AWS_SHARED_CREDENTIALS_FILE: file } });
  await assert.rejects(store.get('one', 1), /SignatureDoesNotMatch/);
  await rotate(s3.env.AWS_SECRET_ACCESS_KEY);
  assert.equal(await store.get('one', 1), undefined);
});

s3Test('the bundled store prints no warning, and uses container credentials only if they are selected', async ({ t, s3, url }) => {
  const agent = await s3.proxy(t);
  const { AWS_ACCESS_KEY_ID: AccessKeyId, AWS_SECRET_ACCESS_KEY: SecretAccessKey } = s3.env;
  const body = JSON.stringify({ AccessKeyId, SecretAccessKey, Token: '', Expiration: '2999-01-01T00:00:00Z' });
  agent.inject({ kind: 'respond', status: 200, body });
  const env = { AWS_ENDPOINT_URL: s3.endpoint, AWS_CONTAINER_CREDENTIALS_FULL_URI: agent.endpoint };
  await assert.rejects(openFor(t, { url }, { env }), /no S3 credentials/);
  assert.equal(agent.requests.length, 0);
  // Files of their own show that the store and its driver are loaded lazily.
  const files = await readdir('build/bin');
  const [store, driver] = ['remote-store-', 's3-driver-'].map((start) => files.find((name) => name.startsWith(start)));
  const script = `import { RemoteStore } from './build/bin/${store}';
    import { openDriver } from './build/bin/${driver}';
    const [location, options] = [${JSON.stringify(parseArchiveUrl(url))}, { env: process.env, isReadOnly: false }];
    const driver = await openDriver(location.bucket, { url: location.url, credentials: 'container' }, options);
    const store = new RemoteStore(location, driver, options);
    console.log(await store.create('one', Buffer.from('1')), (await store.list('')).objects.length);`;
  const output = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script], { env });
  assert.deepEqual(output, { stdout: 'created 1\n', stderr: '' });
});

s3Test('HTTPS requires a trusted certificate, and AWS_CA_BUNDLE names the CA', async ({ t, s3, url }) => {
  const authority = await Authority.make(t);
  const { endpoint } = await s3.proxy(t, await authority.issueForLoopback());
  await assert.rejects((await openFor(t, { url, endpoint }, s3)).get('one', 1), /set AWS_CA_BUNDLE/);
  const store = await openFor(t, { url, endpoint }, { env: { ...s3.env, AWS_CA_BUNDLE: authority.ca } });
  await store.create('one', ONE);
  await assertHolds(store, 'one', ONE);
});

s3Test('a store is reached through a proxy, with or without TLS on either connection', async ({ t, s3, url }) => {
  const authority = await Authority.make(t);
  const certificate = await authority.issueForLoopback();
  const secure = await s3.proxy(t, certificate);
  const [closed] = await freePorts(1);
  for (const destination of [s3.endpoint, secure.endpoint])
    for (const tls of [{}, { tls: certificate }]) {
      const proxy = await startForwardProxy(t, { destination, login: 'user:p@ss', ...tls });
      const endpoint = destination.replace(/\d+$/, String(closed));
      const variable = destination === s3.endpoint ? 'HTTP_PROXY' : 'HTTPS_PROXY';
      const env = {
        ...s3.env,
        AWS_CA_BUNDLE: authority.ca,
        NODE_USE_ENV_PROXY: '1',
        [variable]: proxy.url.replace('//', '//user:p%40ss@'),
      };
      const store = await openFor(t, { url: s3.newUrl(), endpoint }, { env });
      await store.create('one', ONE);
      await assertHolds(store, 'one', ONE);
      assert.deepEqual((await store.list('')).objects, ['one']);
      if (variable === 'HTTP_PROXY') assert.ok(proxy.requests.every((line) => line.includes(` ${endpoint}/`)));
      else assert.deepEqual(new Set(proxy.requests), new Set([`CONNECT 127.0.0.1:${closed}`]));
    }
  const proxy = await startForwardProxy(t, { destination: secure.endpoint });
  await assert.rejects((await openFor(t, { url, endpoint: secure.endpoint, proxy: proxy.url }, s3)).list(''), /set AWS_CA_BUNDLE/);
});

s3Test('a failure names the proxy without its password, or the variable that enables it', async ({ t, s3, url }) => {
  const proxy = await startForwardProxy(t, { destination: s3.endpoint, login: 'user:right' });
  const closed = `127.0.0.1:${await freePorts(1)}`;
  const wrong = proxy.url.replace('//', '//user:hidden@');
  const failures: [endpoint: string, Record<string, string>, RegExp][] = [
    [
      `http://${closed}`,
      { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: wrong },
      /through the proxy http:\/\/127\S+ returned 407.*Check that the proxy/,
    ],
    [`https://${closed}`, { NODE_USE_ENV_PROXY: '1', HTTPS_PROXY: wrong }, /the proxy returned 407 for CONNECT.*Check that the proxy/],
    [`https://${closed}`, { NODE_USE_ENV_PROXY: '1', HTTPS_PROXY: closed }, /ECONNREFUSED.*Check that the proxy is running/],
    [`https://${closed}`, { HTTPS_PROXY: wrong }, /ECONNREFUSED.*set NODE_USE_ENV_PROXY=1/],
  ];
  await Promise.all(
    failures.map(async ([endpoint, env, message]) => {
      const store = await openFor(t, { url, endpoint }, { env: { ...s3.env, ...env } });
      const printed = inspect(await store.list('').catch((error: unknown) => error));
      assert.match(printed, message);
      assert.doesNotMatch(printed, /hidden/);
    }),
  );
});

s3Test('web identity credentials are requested through the proxy', async ({ t, s3, proxy: sts, url }) => {
  const keys = '<AccessKeyId>id</AccessKeyId><SecretAccessKey>key</SecretAccessKey><Expiration>2999-01-01T00:00:00Z</Expiration>';
  const result = `<AssumeRoleWithWebIdentityResult><Credentials>${keys}</Credentials></AssumeRoleWithWebIdentityResult>`;
  sts.inject({ kind: 'respond', status: 200, body: `<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>` });
  const proxy = await startForwardProxy(t, { destination: sts.endpoint });
  const token = join(await temporaryDirectory(t), 'token');
  await writeFile(token, 'token');
  const env = { AWS_WEB_IDENTITY_TOKEN_FILE: token, AWS_ROLE_ARN: 'arn:aws:iam::1:role/r', AWS_ENDPOINT_URL: s3.endpoint };
  const settings = await resolveSettings({ url, credentials: 'web-identity', proxy: proxy.url }, env);
  assert.equal((await settings.credentials()).accessKeyId, 'id');
  assert.deepEqual(proxy.requests, [`POST ${s3.endpoint}/`]);
});

s3Test('every request that creates an object asks for the server-side encryption', async ({ t, s3, proxy, url }) => {
  const header = 'x-amz-server-side-encryption';
  const store = await openFor(t, { url, endpoint: proxy.endpoint, serverSideEncryption: 'AES256' }, s3);
  const large = randomBytes(LARGE_BYTES);
  await store.create('one', ONE);
  await store.create('large', streamed(large));
  await assertHolds(store, 'one', ONE);
  await assertHolds(store, 'large', large);
  // S3 rejects the header in any other request.
  for (const { method, url, headers } of proxy.requests)
    assert.equal(headers[header], method === 'GET' || url.includes('uploadId') ? undefined : 'AES256', `${method} ${url}`);

  proxy.inject({ kind: 'error', status: 400, code: 'KMS.NotFoundException' });
  const withKey = await openFor(t, { url, endpoint: proxy.endpoint, kmsKeyId: 'alias/ledger' }, s3);
  await assert.rejects(withKey.create('two', ONE), /Check the KMS key/);
  const { headers } = defined(proxy.requests.at(-1), 'a request');
  assert.deepEqual([headers[header], headers[`${header}-aws-kms-key-id`]], ['aws:kms', 'alias/ledger']);
});

s3Test('doctor --config fails for a store without conditional writes, and writes only the probe', async ({ t, s3, proxy, url }) => {
  const file = join(await temporaryDirectory(t), 'node.yaml');
  const initialMembers = [{ id: 'n1', client: '127.0.0.1:7401', peer: '127.0.0.1:7501' }];
  await writeFile(
    file,
    JSON.stringify({ node: { id: 'n1', data: 'data' }, cluster: { initialMembers }, archive: { url, endpoint: proxy.endpoint } }),
  );
  const check = async (env = s3.env): Promise<string> => {
    const [finding] = await machineArchiveFindings({ config: await loadConfig(file, {}), env, pid: undefined });
    proxy.heal();
    return `${finding?.result} ${finding?.message}`;
  };
  assert.match(await check(), /^OK/);
  assert.match(await check(s3.readOnlyEnv), /^WARN .*403 AccessDenied.*server-side encryption/);
  const isPut = ({ method }: StoreRequest): boolean => method === 'PUT';
  proxy.inject({ kind: 'respond', status: 200, body: '', headers: { etag: '"1"' } }, { when: isPut });
  assert.match(await check(), /^FAIL .*ignores conditional writes, so/);
  proxy.inject({ kind: 'error', status: 501, code: 'NotImplemented' }, { when: isPut });
  assert.match(await check(), /^FAIL .*supports If-None-Match/);
  proxy.inject(
    { kind: 'error', status: 501, code: 'NotImplemented' },
    { when: (request) => request.method === 'POST' && 'if-none-match' in request.headers },
  );
  assert.match(await check(), /^OK/);
  proxy.inject({ kind: 'error', status: 501, code: 'NotImplemented' }, { when: isCompletion });
  assert.match(await check(), /^FAIL .*501 NotImplemented/);
  assert.deepEqual(
    (await s3.list(url)).map(({ name }) => name),
    ['.conditional-write-probe'],
  );
});

s3Test('the commands of docs/operating/object-stores.md check a store through a proxy', async ({ t, s3, url }) => {
  const page = new Page('docs/operating/object-stores.md#check-a-store');
  const [doctor, exports] = [page.next('ledgerline doctor --config'), page.next('export ')];
  page.end();
  const authority = await Authority.make(t);
  const { endpoint } = await s3.proxy(t, await authority.issueForLoopback());
  const proxy = await startForwardProxy(t, { destination: endpoint, login: 'ledger:PASSWORD' });
  const assignments = exports
    .replace(/@\S+/, `@${new URL(proxy.url).host}`)
    .split(' ')
    .slice(1);
  const env = { ...s3.env, AWS_CA_BUNDLE: authority.ca, ...Object.fromEntries(assignments.map((one) => one.split('='))) };
  const file = join(await temporaryDirectory(t), 'node.yaml');
  const [client, peer] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const cluster = { initialMembers: [{ id: 'n1', client, peer }] };
  await writeFile(file, JSON.stringify({ node: { id: 'n1', data: 'data' }, cluster, archive: { url, endpoint } }));
  const { out } = await commandInProcess([...doctor.split(' ').slice(1, -1), file], { env });
  assert.match(out, /is reachable, and holds no archive yet/);
  assert.ok(proxy.requests.length > 0);
});
