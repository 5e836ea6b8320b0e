// The monitor and the process and disk faults on a real cluster under load. Each fault proves its effect, and reports
// that it had none if its control does nothing.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { runSchedule } from '../../cmd/chaos/faults/injector.ts';
import { Monitor } from '../../cmd/chaos/faults/monitor.ts';
import type { FaultEvent, RunEvent } from '../../cmd/chaos/record/run-record.ts';
import { startLocalTarget } from '../../cmd/chaos/targets/local-target.ts';
import { CLIENTS, type Controls, linksBetween, type Target } from '../../cmd/chaos/targets/target.ts';
import { Load } from '../support/load.ts';
import { has, needs } from '../support/prerequisites.ts';
import { Cleanups, READY_MS, until } from '../support/processes.ts';

/** A fault without effect ends early, so a long hold costs nothing and gives a slow node time to respond. */
const LONG_HOLD_MS = 60_000;

const { signal } = new AbortController();
const cleanups = new Cleanups();
const events: RunEvent[] = [];
const record = (event: RunEvent): void => void events.push(event);
let directory: string;
let target: Target;
let monitor: Monitor;
let ledger: Ledgerline;
let load: Load;

before(async () => {
  directory = await mkdtemp(join(tmpdir(), 'ledgerline-test-'));
  cleanups.after(() => rm(directory, { recursive: true, force: true }));
  target = await startLocalTarget({ directory, nodes: 3, partitions: 1, isTls: false, withVolumes: has('ext4 on a loop device'), record });
  cleanups.after(() => target.close());
  monitor = new Monitor(target, record);
  cleanups.after(async () => monitor.close());
  await monitor.recovered(signal);
  ledger = await Ledgerline.connect(target.url, { deadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  load = new Load(ledger, { writers: 2, valueBytes: 100, thinkTimeMs: 50 });
  await load.more(10);
});
after(() => cleanups.run());

/** Injects one fault, checks that the cluster recovered, and returns the fault's event. */
async function inject(name: string, { holdMs = 0, controls = {} as Controls } = {}): Promise<FaultEvent> {
  const from = events.length;
  const { nodes, heal } = target;
  const changed = { nodes: nodes.bind(target), heal: heal.bind(target), controls: { ...target.controls, ...controls } } as Target;
  const options = { target: changed, monitor, ledger, services: undefined, record, signal, subscribe: () => () => {}, onActive: () => {} };
  await runSchedule([{ atMs: 0, faults: [{ name, seed: 1, holdMs }] }], options);
  const [fault, ...rest] = events.slice(from).filter(({ kind }) => kind !== 'node');
  assert.ok(fault?.kind === 'fault', JSON.stringify([fault, ...rest]));
  assert.equal(rest.map(({ kind }) => kind).join(), fault.tookEffect ? 'recovered' : 'recovered,fault,recovered', JSON.stringify(rest));
  return fault;
}

const rolesOf = (node: string | undefined) => events.flatMap((event) => (event.kind === 'node' && event.node === node ? [event.role] : []));

test('kill-leader causes an election, which the monitor records', async () => {
  const { tookEffect, evidence, victims, removesQuorum } = await inject('kill-leader');
  assert.deepEqual([tookEffect, removesQuorum], [true, false]);
  const [, successor] = /stopped responding, and (n\d) became the leader in term \d+$/.exec(evidence) ?? assert.fail(evidence);
  assert.ok(rolesOf(successor).includes('leader'));
  const roles = rolesOf(victims[0]);
  assert.ok(roles.slice(roles.indexOf('leader')).includes('unreachable'), roles.join());
});

test('kill-all removes the quorum', async () => {
  const { tookEffect, victims, removesQuorum } = await inject('kill-all');
  assert.deepEqual([tookEffect, victims, removesQuorum], [true, ['n1', 'n2', 'n3'], true]);
});

test('with one node down, the other two commit again after each reset of their connections', async () => {
  const { processes, network } = target.controls as Required<Controls>;
  const leader = await monitor.leader(signal);
  const follower = target.nodes().find((node) => node !== leader) ?? assert.fail('no follower');
  await processes.kill(follower);
  for (let count = 0; count < 8; count++) {
    assert.ok(network.reset(linksBetween([leader], [...target.nodes(), CLIENTS])) > 0);
    await ledger.submit({ type: 'after-reset', data: new Uint8Array(1) });
  }
  await processes.start(follower);
  await monitor.recovered(signal);
});

test('bit-rot corrupts entries that the node then reports as damaged', async () => {
  const { tookEffect, evidence, victims } = await inject('bit-rot');
  assert.ok(tookEffect, evidence);
  const logFile = target.controls.disks?.logFile(victims[0] ?? '') ?? '';
  await until('the repair is logged', async () => (await readFile(logFile, 'utf8')).includes('repaired damaged entries'));
});

test('bit-rot also corrupts a sealed segment', async () => {
  for (let count = 0; count < 12; count++) await ledger.submit({ type: 'padding', data: new Uint8Array(100_000) });
  const { tookEffect, evidence } = await inject('bit-rot');
  assert.ok(tookEffect, evidence);
  assert.match(evidence, /in a sealed segment/);
});

test('lost-key-index makes the node rebuild its index, and lead with it', async () => {
  const { tookEffect, evidence } = await inject('lost-key-index');
  assert.ok(tookEffect, evidence);
});

test('lost-disk replaces the node, and the monitor follows the new membership', async () => {
  const addresses = () => target.url.replace('ledgerline://', '').split(',').sort();
  const original = addresses();
  const { tookEffect, victims } = await inject('lost-disk');
  assert.ok(tookEffect);
  assert.deepEqual(addresses(), original);
  const members = ['n1', 'n2', 'n3', 'n4'].filter((node) => !victims.includes(node));
  assert.deepEqual((await ledger.members({ deadlineMs: READY_MS })).intended.voters, members);
  assert.deepEqual(
    monitor.nodes().map(({ id }) => id),
    members,
  );
  await until('the removal is recorded', () => rolesOf(victims[0]).at(-1) === 'removed');
});

test('full-disk makes the node report a full disk', { skip: needs('ext4 on a loop device') }, async () => {
  const { tookEffect, evidence } = await inject('full-disk');
  assert.ok(tookEffect, evidence);
});

test('a fault whose control does nothing reports that it had no effect', async () => {
  const nothing = async (): Promise<void> => {};
  const controls = { processes: { kill: nothing, stop: nothing, start: nothing }, pauses: { pause: nothing, resume: nothing } };
  for (const name of ['kill-leader', 'kill-minority', 'kill-all', 'pause', 'rolling-restart', 'bit-rot', 'lost-disk', 'lost-key-index']) {
    const { tookEffect, evidence } = await inject(name, { holdMs: LONG_HOLD_MS, controls });
    assert.equal(tookEffect, false, name);
    assert.match(evidence, /still responded/, name);
  }
});

test('the monitor names the node that keeps the cluster from recovering', async () => {
  await load.stop();
  await target.controls.processes?.kill('n4');
  const impatient = new Monitor(target, () => {}, { recoveryMs: 0 });
  cleanups.after(async () => impatient.close());
  await assert.rejects(impatient.recovered(signal), { name: 'RecoveryError', message: /n4 does not respond/ });
});

test('closing the target unmounts the volumes and keeps their data', { skip: needs('ext4 on a loop device') }, async () => {
  await target.close();
  assert.ok(!(await readFile('/proc/mounts', 'utf8')).includes(directory));
  assert.ok(existsSync(join(directory, 'n4', 'data', 'partition-0001')));
  assert.ok(!(await readdir(join(directory, 'n4'))).some((name) => name.startsWith('data.')));
});
