// The scripts of a bundle, on a simulated machine: what they restart, and when they refuse to start or restore a node.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { NodeStatus } from '@ledgerline/client';
import { statusJson } from '../../../cmd/cli/client/status.ts';
import { runInstall, runRestore } from '../../../cmd/cli/deploy/run-deploy.ts';
import { createToken, revokeToken } from '../../../cmd/gateway/token-edits.ts';
import { manifestSchema, readJson } from '../../../cmd/install/bundles/bundle.ts';
import { crlIn, issue, revoke } from '../../../cmd/shared/authority.ts';
import { commandInProcess } from '../../support/processes.ts';
import { TestMachine, testSite } from '../../support/site.ts';
import { HEALTHY_STORAGE } from '../../support/storage-status.ts';

const [NODE, GATEWAY] = ['ledgerline.service', 'ledgerline-gateway.service'];
const DEBUG = { config: { log: { level: 'debug' } } };

async function setUp(t: TestContext) {
  const { path, init } = await testSite(t);
  for (const name of ['one', 'two']) mkdirSync(path(name));
  const archiveAt = (name: string) => ({ archive: { url: `file://${path(name)}` } });
  const change = (keys: object) => init({ hosts: ['n1', 'n2', 'n3'], gateway: {}, ...archiveAt('one'), ...keys });
  await change({});
  const machine = new TestMachine(path('root'));
  const printed: string[] = [];
  const context = {
    env: {},
    signal: t.signal,
    isTerminal: false,
    async sleep() {},
    streams: { out: (text: string) => void printed.push(text), err() {} },
  };
  const data = path('root/var/lib/ledgerline');
  return {
    ...{ path, change, archiveAt, machine, data, printed },
    /** Returns the calls that the installation made. */
    install: (bundle = path('site/n1')) => runInstall({ bundle }, context, machine).then(() => machine.calls.splice(0)),
    restore: () => runRestore({ bundle: path('site/n1') }, context, machine),
    copySite: () => cpSync(path('site'), path('copy'), { recursive: true }),
    returnToCopy: () => cpSync(path('copy'), path('site'), { recursive: true }),
    markBootstrapped(): void {
      mkdirSync(`${data}/key-index`, { recursive: true });
      writeFileSync(`${data}/genesis`, '');
    },
  };
}

test('an installation restarts only what changed, and a running node only after can-stop', async (t) => {
  const { path, install, change, machine, data, markBootstrapped } = await setUp(t);
  assert.deepEqual(await install(), [NODE, GATEWAY]);
  assert.equal(existsSync(data), false);
  markBootstrapped();
  assert.deepEqual(await install(), []);
  await change(DEBUG);
  machine.cluster = { isOk: false, output: 'n1 must keep running' };
  await assert.rejects(install(), /n1 must keep running/);
  assert.deepEqual(new Set(machine.calls.splice(0)), new Set(['can-stop']));
  machine.cluster.isOk = true;
  assert.deepEqual(await install(), ['can-stop', NODE, 'health']);
  await change({ ...DEBUG, gateway: undefined });
  assert.deepEqual([await install(), [...machine.active]], [[], [NODE]]);
  assert.equal(existsSync(path('root/etc/ledgerline-gateway/gateway.key')), false);
});

test('an installation waits minutes for a restarted node that responds, but not for one that is down', async (t) => {
  for (const [output, expected] of [
    ['not-serving', 'installed'],
    ['no-answer', 'no-answer'],
  ] as const) {
    const { install, change, machine, markBootstrapped } = await setUp(t);
    await install();
    markBootstrapped();
    await change(DEBUG);
    const isOk = () => machine.calls.at(-1) === 'can-stop' || machine.calls.length > 120;
    Object.defineProperty(machine, 'cluster', { get: () => ({ isOk: isOk(), output }) });
    assert.equal(
      await install().then(
        () => 'installed',
        ({ message }: Error) => message,
      ),
      expected,
    );
  }
});

test('a renewal needs no restart, cluster or store', async (t) => {
  const { path, install, change } = await setUp(t);
  await install();
  await commandInProcess(['certs', 'renew', 'n1', 'gateway', '--dir', path('site/certs')]);
  await change({});
  rmSync(path('one'), { recursive: true });
  assert.deepEqual(await install(), []);
  assert.deepEqual(readFileSync(path('root/etc/ledgerline/n1.crt')), readFileSync(path('site/certs/n1.crt')));
});

test('a wrong or invalid bundle replaces nothing', async (t) => {
  const { path, install, change, archiveAt, machine } = await setUp(t);
  await install();
  const before = readFileSync(path('root/etc/ledgerline/node.yaml'));
  await assert.rejects(install(path('site/n2')), /this machine is n1/);
  await assert.rejects(install((await setUp(t)).path('site/n1')), /belongs to another site/);
  await change(archiveAt('missing'));
  await assert.rejects(install(), /missing cannot be used/);
  cpSync(path('site/certs/n2.key'), path('site/n1/etc/ledgerline/n1.key'));
  await assert.rejects(install(), /n1\.key/);
  rmSync(path('root/etc/ledgerline/installed.json'));
  await assert.rejects(install(), /not from a bundle/);
  assert.deepEqual([readFileSync(path('root/etc/ledgerline/node.yaml')), machine.calls], [before, []]);
});

test('a node without data starts neither on a used archive nor on a changed location', async (t) => {
  const { path, install, change, archiveAt, markBootstrapped } = await setUp(t);
  writeFileSync(path('one/archive.json'), '');
  await assert.rejects(install(), /holds a ledger/);
  await change(archiveAt('two'));
  await assert.rejects(install(), /could start an empty ledger/);
  markBootstrapped();
  assert.deepEqual(await install(), [NODE, GATEWAY]);
});

test('a restore needs a stopped cluster, keeps the usual gateway off, and happens once', async (t) => {
  const { path, install, restore, change, archiveAt, machine, data, printed, markBootstrapped } = await setUp(t);
  cpSync('test/fixtures/backup-format-1', path('backup'), { recursive: true });
  const config = { cluster: { partitions: 2 } };
  const restoring = (reconciled: boolean) =>
    change({ ...archiveAt('two'), config, restore: { from: path('backup'), fenced: true, reconciled } });
  await install();
  markBootstrapped();
  await restoring(false);
  machine.active.delete(NODE);
  await assert.rejects(restore(), /belongs to a cluster/);
  await assert.rejects(install(), /different clusters/);
  rmSync(data, { recursive: true });
  await assert.rejects(install(), /could start an empty ledger/);
  machine.cluster.output = '{"nodes":[{"health":"serving"}]}';
  await assert.rejects(restore(), /still serves/);
  machine.cluster.output = '';
  await restore();
  assert.deepEqual([...machine.active], [NODE, 'ledgerline-reconcile.service']);
  assert.doesNotMatch(printed.join(''), /ledgerline serve/);
  await restoring(true);
  await assert.rejects(install(), /has not started/);
  markBootstrapped();
  machine.acceptAnyData();
  await install();
  assert.deepEqual([...machine.active], [NODE, GATEWAY]);

  machine.active.clear();
  rmSync(data, { recursive: true });
  await assert.rejects(restore(), /already reconciled/);
  await assert.rejects(install(), /could start an empty ledger/);
  writeFileSync(path('two/archive.json'), '');
  await restoring(false);
  await assert.rejects(restore(), /already holds a ledger/);
});

test('the files of format 1 stay readable', async (t) => {
  const { path, install, change } = await setUp(t);
  const fixture = 'test/fixtures/site-format-1';
  assert.equal((await readJson(`${fixture}/bundle.json`, manifestSchema)).host, 'n1');
  cpSync(`${fixture}/state.json`, path('site/state.json'));
  cpSync(`${fixture}/installed.json`, path('root/etc/ledgerline/installed.json'));
  await change({ archive: { enabled: false } });
  assert.deepEqual(await install(), [NODE, GATEWAY]);
});

test('an older or diverged site lifts no revocation of a certificate, and can merge the lists', async (t) => {
  const { path, install, restore, change, archiveAt, machine, copySite, returnToCopy } = await setUp(t);
  const serialOf = (name: string) => new X509Certificate(readFileSync(path(`site/certs/${name}.crt`))).serialNumber;
  const serials = ['operator', 'prometheus'].map(serialOf);
  const installed = async () =>
    [...((await crlIn(path('root/etc/ledgerline/crl.pem')))?.entries().keys() ?? [])].map((one) => one.toUpperCase());
  copySite();
  await revoke(path('site/certs'), ['operator']);
  await change({});
  await install();
  await assert.rejects(install(path('copy/n1')), /lacks revocations/);
  returnToCopy();
  await revoke(path('site/certs'), ['prometheus']);
  await change({ ...archiveAt('two'), restore: { from: path('backup'), fenced: true } });
  machine.active.clear();
  await assert.rejects(restore(), /lacks revocations/);
  assert.deepEqual(await installed(), serials.slice(0, 1));
  // Giving up the restore also revokes the certificate of its gateway.
  serials.push(serialOf('gateway.reconcile'));
  appendFileSync(path('site/certs/crl.pem'), readFileSync(path('root/etc/ledgerline/revocations.pem')));
  assert.match(await change({}), /New certificates: operator\./);
  await install();
  assert.deepEqual(new Set(await installed()), new Set(serials));
});

test('a revocation in an older site must include the certificates that were issued since', async (t) => {
  const { path, install, change, copySite, returnToCopy } = await setUp(t);
  copySite();
  await issue(path('site/certs'), { name: 'operator', role: 'admin', days: 1_825 }, { isNew: false });
  await change({});
  await install();
  returnToCopy();
  const apply = () =>
    revoke(path('site/certs'), ['operator'])
      .then(() => change({}))
      .then(() => install());
  const [, line] = /omits certificates.*: (\w+ operator)$/.exec(String(await apply().catch(String))) ?? assert.fail();
  appendFileSync(path('site/certs/issued.txt'), `${line}\n`);
  await apply();
});

test('a revoked token does not return, even after the gateway was removed', async (t) => {
  const { path, install, change, copySite } = await setUp(t);
  const tokens = path('site/secrets/tokens.txt');
  for (const name of ['kept', 'revoked', 'deleted', 'local']) await createToken(tokens, { name, role: 'writer' });
  await change({});
  await install();
  await createToken(tokens, { name: 'unsent', role: 'writer' });
  copySite();
  for (const name of ['revoked', 'unsent']) await revokeToken(tokens, name);
  writeFileSync(tokens, readFileSync(tokens, 'utf8').replace(/^deleted .*/m, ''));
  await change({});
  await install();
  cpSync(path('copy/secrets/tokens.txt'), path('copy/n1/etc/ledgerline-gateway/tokens.txt'));
  await assert.rejects(install(path('copy/n1')), /machine: revoked, deleted, unsent$/);
  await revokeToken(path('root/etc/ledgerline-gateway/tokens.txt'), 'local');
  await change({ gateway: undefined });
  await install();
  await assert.rejects(install(path('copy/n1')), /machine: revoked, deleted, local, unsent$/);
});

test('an older bundle does not revoke the tokens that it lacks', async (t) => {
  const { path, install, change, copySite } = await setUp(t);
  copySite();
  await createToken(path('site/secrets/tokens.txt'), { name: 'later', role: 'writer' });
  await change({});
  for (const site of ['site', 'copy', 'site']) await install(path(site, 'n1'));
  assert.match(readFileSync(path('root/etc/ledgerline-gateway/tokens.txt'), 'utf8'), /^later /m);
});

test('a new problem of the node fails every run until it ends, and an earlier one does not', async (t) => {
  const { install, change, machine, markBootstrapped } = await setUp(t);
  await install();
  markBootstrapped();
  let isCutOff = () => machine.calls.includes(NODE);
  machine.status = () => {
    const storage = { ...HEALTHY_STORAGE, diverged: ['n2'] };
    const nodes: NodeStatus[] = [
      { id: 'n1', role: 'follower', last: 1, applied: 1, digest: '', storage, ...(isCutOff() && { isCutOff: true }) },
    ];
    const partitions = [{ partition: 1, leader: 'n2', term: 1, committed: 1, digestIndex: 1, joint: undefined, nodes }];
    return { isOk: true, output: JSON.stringify(statusJson({ cluster: 'c', acknowledge: 'durable', partitions })) };
  };
  for (const keys of [DEBUG, DEBUG, {}]) {
    await change(keys);
    await assert.rejects(install(), /ledgerline.service is cut off/);
  }
  isCutOff = () => false;
  await install();
  assert.deepEqual(await install(), []);
});

test('a restarted gateway must keep running, respond, and be ready if it was before', async (t) => {
  const { install, change, machine, markBootstrapped } = await setUp(t);
  const listenAt = (port: number) => change({ gateway: { args: [`--listen=0.0.0.0:${port}`] } }).then(() => install());
  machine.probe = async (url) => ({ isOk: url === 'https://127.0.0.1:2/readyz', output: 'FORBIDDEN' });
  await install();
  markBootstrapped();
  for (const port of [1, 2]) await listenAt(port);
  await assert.rejects(listenAt(3), /gateway.service is not ready: FORBIDDEN/);
  let restarts = 0;
  machine.restarts = () => restarts++;
  await assert.rejects(listenAt(2), /gateway.service has exited/);
  machine.restarts = () => 0;
  machine.probe = () => Promise.reject(new Error('refused'));
  await assert.rejects(install(), /gateway.service does not respond/);
});
