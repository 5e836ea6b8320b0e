// Tests service account tokens against the real API server.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { type ControlPlane, startControlPlane } from '../../support/control-plane.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, SETTLE_MS, startCluster, until } from '../../support/processes.ts';

const scope = new Cleanups();
let started: Promise<ControlPlane> | undefined;
after(() => scope.run());

function controlPlane(): Promise<ControlPlane> {
  started ??= startControlPlane(scope);
  return started;
}

async function kubectl(...args: string[]): Promise<string> {
  const { code, text } = await (await controlPlane()).run('kubectl', args);
  assert.equal(code, 0, text);
  return text;
}

test('a gateway verifies service account tokens', { skip: needs('a Kubernetes control plane') }, async (t) => {
  const { directory, url, caFile } = await controlPlane();
  for (const name of ['gateway', 'checkout', 'deleted']) await kubectl('create', 'serviceaccount', name);
  const tokenOf = async (...args: string[]) => (await kubectl('create', 'token', ...args)).trim();
  const [file, tokenFile] = [join(directory, 'issuers.yaml'), join(directory, 'token')];
  writeFileSync(tokenFile, await tokenOf('deleted'));
  await kubectl('delete', 'serviceaccount', 'deleted');
  const keys = { url: `${url}/openid/v1/jwks`, caFile, tokenFile };
  const rules = [{ claims: { sub: 'system:serviceaccount:default:checkout' }, role: 'scoped', name: 'shop' }];
  writeFileSync(file, JSON.stringify({ k8s: { audiences: ['ledgerline'], keys, rules } }));
  const gateway = await startGateway(t, await startCluster(t, { nodes: 1, isTls: true }), { args: ['--issuers', file] });
  const identify = async (token: string): Promise<string> => {
    const response = await fetch(`${gateway.http}/v1/caller`, { headers: { authorization: `Bearer ${token}` } });
    const { name, detail } = (await response.json()) as Record<string, string>;
    return `${response.status} ${name ?? detail}`;
  };
  const checkout = await tokenOf('checkout', '--audience=ledgerline');

  await t.test('it gets the keys only as a service account, and rereads its token file', async () => {
    await assert.rejects(kubectl('get', '--raw=/openid/v1/jwks', '--as=system:anonymous'), /Forbidden/);
    assert.match(await identify(checkout), /^503/);
    writeFileSync(tokenFile, await tokenOf('gateway'));
    await until('the token is accepted', async () => (await identify(checkout)) === '200 k8s:shop', SETTLE_MS);
  });

  await t.test("it refuses another audience, including the API server's, and another account", async () => {
    assert.match(await identify(await tokenOf('checkout', '--audience=vault')), /^401 .*aud/);
    assert.match(await identify(await tokenOf('checkout')), /^401 .*aud/);
    assert.match(await identify(await tokenOf('gateway', '--audience=ledgerline')), /^403 no rule/);
  });

  assert.doesNotMatch(gateway.log(), /eyJ/, 'the log has no token');
});
