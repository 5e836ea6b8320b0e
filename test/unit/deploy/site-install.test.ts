// The scripts of a bundle, on a simulated machine: what they restart, and when they refuse to start or restore a node.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { manifestSchema, readJson } from '../../../cmd/cli/deploy/bundle.ts';
import { runInstall, runRestore } from '../../../cmd/cli/deploy/scripts.ts';
import { commandInProcess } from '../../support/processes.ts';
import { TestMachine, testSite } from '../../support/site.ts';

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
  const context = { env: {}, signal: t.signal, isTerminal: false, streams: { out: (text: string) => void printed.push(text), err() {} } };
  const data = path('root/var/lib/ledgerline');
  return {
    ...{ path, change, archiveAt, machine, data, printed },
    /** Returns the calls that the installation made. */
    install: (bundle = path('site/n1')) => runInstall({ bundle }, context, machine).then(() => machine.calls.splice(0)),
    restore: () => runRestore({ bundle: path('site/n1') }, context, machine),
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

test('a restore needs a stopped cluster, keeps the gateway off, and happens once', async (t) => {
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
  assert.deepEqual([...machine.active], [NODE]);
  assert.doesNotMatch(printed.join(''), /ledgerline serve/);
  await restoring(true);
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
