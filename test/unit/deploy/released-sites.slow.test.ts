// This build upgrades the sites and machines of each release, and installs its bundles.

import assert from 'node:assert/strict';
import { appendFile, cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runInstall, runRestore } from '../../../cmd/cli/deploy/run-deploy.ts';
import { runInit } from '../../../cmd/cli/deploy/run-init.ts';
import { revoke } from '../../../cmd/shared/authority.ts';
import { type Deploy, FixtureSite, KEY_MATERIAL } from '../../support/fixture-site.ts';
import { needs } from '../../support/prerequisites.ts';
import { temporaryDirectory } from '../../support/processes.ts';
import { LAST_RELEASE, releasedDeploy, releasesFrom } from '../../support/released.ts';

const CURRENT = { runInit, runInstall, runRestore };
const CA = 'etc/ledgerline/ca.crt';
const ROLLING_RESTART = [
  'can-stop',
  'ledgerline.service',
  'health',
  'ledgerline-verify.timer',
  'ledgerline-gateway.service',
  'ledgerline-feed@books.service',
  'ledgerline-feed@orders.service',
];

async function runningSite(context: TestContext, deploy: Deploy): Promise<FixtureSite> {
  const site = new FixtureSite(await temporaryDirectory(context));
  await site.create(deploy);
  await mkdir(site.path('root/var/lib/ledgerline/key-index'), { recursive: true });
  await writeFile(site.path('root/var/lib/ledgerline/genesis'), '');
  return site;
}

async function keysOf(site: FixtureSite): Promise<unknown[]> {
  const keys = (await site.files()).filter(([name]) => KEY_MATERIAL.test(name) && !name.endsWith('revocations.pem'));
  assert.ok(keys.length > 0);
  return keys;
}

for (const commit of releasesFrom('e106efe')) {
  test(`the bundle of ${commit} is installed, and its site keeps its keys and its fixed settings`, async (context) => {
    const site = await runningSite(context, CURRENT);
    await site.load(`test/fixtures/release-${commit}/deploy`);
    if (!(await readFile(site.path('books.url'), 'utf8')).includes('sslmode'))
      for (const step of ['install', 'init'] as const) await assert.rejects(site[step](CURRENT), /has a remote host and no sslmode/);
    await site.addSslMode();
    assert.deepEqual(await site.install(CURRENT), ROLLING_RESTART);
    const keys = await keysOf(site);

    const text = await readFile(site.path('site.yaml'), 'utf8');
    await writeFile(site.path('site.yaml'), text.replace('partitions: 2', 'partitions: 3'));
    await assert.rejects(site.init(CURRENT), /partitions is fixed at 2/);
    await writeFile(site.path('site.yaml'), text);
    await site.init(CURRENT);
    await site.install(CURRENT);
    assert.deepEqual(await keysOf(site), keys);
  });
}

// The fixture has the public files of a machine whose site has revoked a certificate and the token `b`, and of two
// bundles from before that.
for (const commit of ['e106efe', '6f3c8a0', '6b5cdc4']) {
  test(`a machine of ${commit} keeps its revocations, before and after an upgrade`, async (context) => {
    const site = await runningSite(context, CURRENT);
    await site.load(`test/fixtures/release-${commit}/revoked`);
    const copy = (from: string, to: string) => cp(site.path(from), site.path(to), { recursive: true });
    for (const _ of ['before', 'after']) {
      await copy('site/n1', 'latest');
      await copy('certificates', 'site/n1');
      // The fixture lacks the keys, so the machine has the fixture's CA only for this check.
      await copy(`certificates/${CA}`, `root/${CA}`);
      await assert.rejects(site.install(CURRENT), /lacks revocations/);
      await copy(`latest/${CA}`, `root/${CA}`);
      await copy('latest', 'site/n1');
      await copy('tokens', 'site/n1');
      await assert.rejects(site.install(CURRENT), /revoked on this machine: b$/);
      await copy('latest', 'site/n1');
      await site.install(CURRENT);
    }
  });
}

test('a site of the last release keeps its keys through an upgrade and a rollback', {
  skip: needs('the release history'),
}, async (context) => {
  const released = (await releasedDeploy(LAST_RELEASE)) as Deploy;
  const site = await runningSite(context, released);
  const before = await keysOf(site);
  for (const deploy of [CURRENT, released]) {
    await site.init(deploy);
    assert.deepEqual(await site.install(deploy), ROLLING_RESTART);
    assert.deepEqual(await keysOf(site), before);
  }
});

test('a machine of the last release keeps its revocations, before and after an upgrade', {
  skip: needs('the release history'),
}, async (context) => {
  const released = (await releasedDeploy(LAST_RELEASE)) as Deploy;
  const site = await runningSite(context, released);
  const copy = (from: string, to: string) => cp(site.path(from), site.path(to), { recursive: true });
  const setTokens = async (...names: string[]) => {
    const lines = names.map((name) => `${name} writer sha256:${name.repeat(64)} 2020-01-01T00:00:00Z\n`);
    await writeFile(site.path('site/secrets/tokens.txt'), lines.join(''));
    await site.init(released);
  };
  await copy('site/n1', 'certificates');
  await revoke(site.path('site/certs'), ['payments']);
  await setTokens('a', 'b');
  await copy('site/n1', 'tokens');
  await setTokens('a');
  await site.install(released);
  for (const _ of ['before', 'after']) {
    await copy('site/n1', 'latest');
    await copy('certificates', 'site/n1');
    await assert.rejects(site.install(CURRENT), /lacks revocations/);
    await copy('tokens', 'site/n1');
    await assert.rejects(site.install(CURRENT), /revoked on this machine: b$/);
    await copy('latest', 'site/n1');
    await site.init(CURRENT);
    await site.install(CURRENT);
  }
});

for (const commit of releasesFrom('6b5cdc4')) {
  test(`the paused restore of a site of ${commit} is resumed only once it is reconciled`, async (context) => {
    const fixture = resolve(`test/fixtures/release-${commit}/paused`);
    const site = new FixtureSite(await temporaryDirectory(context));
    const backup = `${await temporaryDirectory(context)}/backup`;
    await cp(`${fixture}/backup`, backup, { recursive: true });
    // This creates the keys. The fixture then replaces the id of the restore, in the site and on the machine.
    await site.restorePaused(CURRENT, backup);
    await site.load(`${fixture}/deploy`);
    await site.addSslMode();
    await cp(`${fixture}/data`, site.path('root/var/lib/ledgerline'), { recursive: true });
    const { version, issued } = JSON.parse(await readFile(site.path('site/n1/bundle.json'), 'utf8'));
    assert.equal(version, 2);
    // The fixture omits the CA, which must know the certificate of the gateway that it revokes at the end.
    await appendFile(site.path('site/certs/issued.txt'), `${issued.join('\n')}\n`);
    const calls = await site.install(CURRENT);
    await site.init(CURRENT);
    calls.push(...(await site.install(CURRENT)));
    assert.equal(calls.includes('resume'), false);
    const running = () => [...site.machine.active].filter((unit) => /reconcile|gateway|feed/.test(unit)).sort();
    assert.deepEqual(running(), ['ledgerline-reconcile.service']);

    const text = await readFile(site.path('site.yaml'), 'utf8');
    await writeFile(site.path('site.yaml'), text.replace('paused: true', 'paused: true\n  reconciled: true'));
    await site.init(CURRENT);
    assert.ok((await site.install(CURRENT)).includes('resume'));
    assert.deepEqual(running(), ['ledgerline-feed@events.service', 'ledgerline-gateway.service']);
  });
}
