// The files that a gateway reloads hang. A named pipe without a writer blocks its reader like a hung volume.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFile, mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { newToken } from '../../../cmd/gateway/token-file.ts';
import { ensureGatewayCertificate } from '../../../cmd/testkit/dev-tls.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { needs } from '../../support/prerequisites.ts';
import { SETTLE_MS, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

const ISSUERS = 'id: { issuer: local, audiences: [api], keys: { file: keys.json }, rules: [{ claims: { team: pay }, role: reader }] }';

async function start(t: TestContext) {
  const directory = await temporaryDirectory(t);
  const cluster = await startCluster(t, { directory, nodes: 1, isTls: true });
  const { ca, certificate, key } = await ensureGatewayCertificate(directory);
  const path = (name: string) => join(directory, 'volume', name);
  await mkdir(path('.'));
  await copyFile(certificate, path('certificate'));
  const token = await createToken(path('tokens'), { name: 'shop', role: 'reader' });
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  await writeFile(path('keys.json'), JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: 'known' }] }));
  await writeFile(path('issuers'), ISSUERS);
  const tls = { 'tls-ca': ca, 'tls-certificate': path('certificate'), 'tls-key': key };
  const https = { 'https-certificate': path('certificate'), 'https-key': key };
  const flags = { tokens: path('tokens'), issuers: path('issuers'), timeout: '60s', ...tls, ...https };
  const gateway = await startGateway(t, cluster.url, { args: Object.entries(flags).flatMap(([name, value]) => [`--${name}`, value]) });
  const logs = (pattern: RegExp) => until(`the gateway logs ${pattern}`, () => pattern.test(gateway.log()));
  await logs(/issuer-keys-loaded/);
  const statusWith = async (bearer: string) => (await new HttpClient(gateway.http, { ca, token: bearer }).get('/v1/log')).status;
  const sign = (kid: string) =>
    new SignJWT({ iss: 'local', aud: 'api', sub: crypto.randomUUID(), team: 'pay', exp: 2 ** 32 })
      .setProtectedHeader({ alg: 'ES256', kid })
      .sign(privateKey);
  const hang = async (name: string) => {
    execFileSync('mkfifo', [path('pipe')]);
    await rename(path('pipe'), path(name));
  };
  /** The JWT is that of a new caller, which needs a signature check and its own connection to the cluster. */
  const checkServes = async () => assert.deepEqual([await statusWith(token), await statusWith(await sign('known'))], [200, 200]);
  return { gateway, path, logs, statusWith, sign, hang, checkServes };
}

describe('a gateway', { skip: needs('Linux'), concurrency: 2, timeout: 2 * SETTLE_MS }, () => {
  test('serves known credentials, and answers unknown ones, while all its files hang', async (t) => {
    const { gateway, logs, statusWith, sign, hang, checkServes } = await start(t);
    for (const name of ['tokens', 'issuers', 'keys.json', 'certificate']) await hang(name);
    await logs(/reload-stalled.*tokens/);
    await logs(/reload-stalled.*issuers/);
    await logs(/certificates-refused/);
    assert.deepEqual([await statusWith(newToken()), await statusWith(await sign('unknown'))], [401, 503]);
    await logs(/issuer-keys-unavailable.*does not respond/);
    await checkServes();
    await gateway.stop();
  });

  test('reports an edit of the issuers file that waits for a hung key file', async (t) => {
    const { path, logs, hang, checkServes } = await start(t);
    await hang('other.json');
    await writeFile(path('edited'), ISSUERS.replace('keys.json', 'other.json'));
    await rename(path('edited'), path('issuers'));
    await logs(/reload-stalled.*issuers/);
    await checkServes();
  });
});
