// The local target of a chaos run, with real nodes: no traffic bypasses its proxy, its controls work, and its nodes
// live exactly as long as the run.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { Monitor } from '../../../cmd/chaos/faults/monitor.ts';
import type { RunEvent } from '../../../cmd/chaos/record/run-record.ts';
import { type LocalTargetOptions, startLocalTarget } from '../../../cmd/chaos/targets/local-target.ts';
import { CLIENTS, type Controls, linksBetween } from '../../../cmd/chaos/targets/target.ts';
import { Cleanups, exitOf, firstLine, isAlive, MAIN, READY_MS, temporaryDirectory, until } from '../../support/processes.ts';

const PATIENT = { deadlineMs: READY_MS };

/** The options of a cluster whose nodes record their process id, and the time on their clock at startup. */
async function recordingCluster(cleanups: Cleanups, { nodes, isTls }: Pick<LocalTargetOptions, 'nodes' | 'isTls'>) {
  const directory = await temporaryDirectory(cleanups);
  const program = join(directory, 'recording.mjs');
  const text = `
import { writeFileSync } from 'node:fs';
const config = process.argv[process.argv.indexOf('--config') + 1];
writeFileSync(config + '.json', JSON.stringify({ pid: process.pid, time: new Date().getTime() }));
await import(${JSON.stringify(pathToFileURL(MAIN))});`;
  await writeFile(program, text);
  const startupOf = async (node: string) =>
    JSON.parse(await readFile(join(directory, node, 'node.yaml.json'), 'utf8')) as { readonly pid: number; readonly time: number };
  return { options: { directory, nodes, isTls, partitions: 1, withVolumes: false, program }, startupOf };
}

async function started(t: TestContext, size: Pick<LocalTargetOptions, 'nodes' | 'isTls'>) {
  const cleanups = new Cleanups();
  t.after(() => cleanups.run());
  const { options, startupOf } = await recordingCluster(cleanups, size);
  const events: RunEvent[] = [];
  const target = await startLocalTarget({ ...options, record: (event) => events.push(event) });
  cleanups.after(() => target.close());
  const monitor = new Monitor(target, () => undefined);
  cleanups.after(async () => monitor.close());
  const recovered = () => monitor.recovered(new AbortController().signal);
  await recovered();
  return { cleanups, target, controls: target.controls as Required<Controls>, monitor, events, recovered, startupOf };
}

test('neither nodes nor clients bypass the proxy, with TLS and after a node has joined', async (t) => {
  const { cleanups, target, controls, monitor, recovered } = await started(t, { nodes: 2, isTls: true });
  const ledger = await Ledgerline.connect(target.url, { ...target.connectOptions, ...PATIENT });
  cleanups.after(() => ledger.close());
  const joined = await controls.disks.startReplacement();
  await until('the new node listens', async () => (await readFile(controls.disks.logFile('n3'), 'utf8')).includes('waiting to'), READY_MS);
  const by = { id: joined.id, peerAddress: joined.peer, clientAddress: joined.client };
  await ledger.changeMembers({ kind: 'replace', id: 'n1', by }, PATIENT);
  const isReplaced = async (): Promise<boolean> => {
    const { intended, stragglers } = await ledger.members(PATIENT);
    return intended.voters.includes('n3') && stragglers.length === 0;
  };
  await until('n3 has replaced n1', isReplaced, READY_MS);
  await controls.processes.kill('n1');
  controls.disks.forget('n1');
  await recovered();
  assert.deepEqual(target.nodes(), ['n2', 'n3']);

  const advertised = JSON.stringify(await ledger.members(PATIENT));
  assert.ok(advertised.includes(joined.peer) && advertised.includes(joined.client), advertised);
  for (const node of target.nodes()) assert.ok(!advertised.includes(`${new URL(target.directUrl(node)).host}"`), advertised);

  const clients = controls.network.apply(linksBetween([CLIENTS], target.nodes()), { kind: 'block' });
  await assert.rejects(ledger.committedOffset({ deadlineMs: 1_000 }));
  await until('the proxy holds requests', () => clients.affected().bytes > 0, READY_MS);
  clients.remove();

  // Neither node has a majority without the other, so any path around the proxy would keep one of them leading.
  await controls.isolation.isolate('n3');
  await until('both nodes are candidates', () => monitor.nodes().every(({ role }) => role === 'candidate'), READY_MS);
  await target.heal();
  assert.equal(await ledger.committedOffset(PATIENT), 0);
});

test('an unexpected exit is recorded, a skew survives a restart, and heal undoes every fault', async (t) => {
  const { target, controls, monitor, events, recovered, startupOf } = await started(t, { nodes: 1, isTls: false });
  const skewMs = 86_400_000;
  await controls.clocks.setSkew('n1', skewMs);
  const log = () => readFile(controls.disks.logFile('n1'), 'utf8');
  await until('the running node notices the step', async () => (await log()).includes('clock-jumped'), READY_MS);
  await controls.processes.kill('n1');
  await controls.processes.start('n1');
  await recovered();
  assert.ok((await startupOf('n1')).time > Date.now() + skewMs / 2);
  assert.equal(events.length, 0);

  process.kill((await startupOf('n1')).pid, 'SIGKILL');
  await until('the exit is recorded', () => events.length > 0, READY_MS);
  const [event] = events;
  assert.ok(event?.kind === 'check');
  assert.deepEqual([event.name, event.passed], ['node-exits', false]);
  assert.match(event.detail, /^n1 was terminated by SIGKILL\. /);
  assert.ok(event.detail.endsWith((await log()).trimEnd().split('\n').at(-1) ?? 'no line'));
  await target.heal();
  await recovered();
  assert.ok((await startupOf('n1')).time <= Date.now());

  await controls.pauses.pause('n1');
  assert.equal((await monitor.probe('n1', 300)).role, 'unreachable');
  await target.heal();
  await recovered();
  await controls.pauses.pause('n1');
  await target.close();
  await target.heal();
  assert.deepEqual([isAlive((await startupOf('n1')).pid), events.length], [false, 1]);
});

test('nodes outlive a Ctrl-C to the runner, but not its death, even if they are paused', async (t) => {
  const cleanups = new Cleanups();
  t.after(() => cleanups.run());
  const { options, startupOf } = await recordingCluster(cleanups, { nodes: 2, isTls: false });
  const moduleUrl = (path: string): string => JSON.stringify(new URL(`../../../cmd/chaos/${path}.js`, import.meta.url));
  const text = `
import { startLocalTarget } from ${moduleUrl('targets/local-target')};
import { Monitor } from ${moduleUrl('faults/monitor')};
const target = await startLocalTarget({ ...${JSON.stringify(options)}, record: () => process.exit(1) });
const monitor = new Monitor(target, () => undefined);
await monitor.recovered(new AbortController().signal);
await new Promise((resolve) => {
  process.on('SIGINT', resolve);
  process.kill(-process.pid, 'SIGINT');
});
await monitor.recovered(new AbortController().signal);
await target.controls.pauses.pause('n1');
console.log('paused');`;
  // As a job in a terminal, the runner leads its own process group.
  const runner = spawn(process.execPath, ['--input-type=module', '-e', text], { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  cleanups.after(async () => void runner.kill('SIGKILL'));
  assert.equal(await firstLine(runner), 'paused');
  const pids = [(await startupOf('n1')).pid, (await startupOf('n2')).pid];
  assert.deepEqual(pids.map(isAlive), [true, true]);
  runner.kill('SIGKILL');
  await exitOf(runner);
  await until('both nodes have exited', () => !pids.some(isAlive), READY_MS);
});
