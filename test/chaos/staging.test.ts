// `ledgerline chaos run --url`, against a cluster that has other users. Shell commands signal its nodes, and ask this
// process to start them, as they would ask a service manager.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { stringify } from 'yaml';
import { readCommandsFile } from '../../cmd/chaos/targets/commands-file.ts';
import { connectExternalTarget } from '../../cmd/chaos/targets/external-target.ts';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { keyJson } from '../../rpc/formats/transaction-json.ts';
import {
  Cleanups,
  commandInProcess,
  exitOf,
  MAIN,
  READY_MS,
  ready,
  SETTLE_MS,
  startCluster,
  temporaryDirectory,
  until,
} from '../support/processes.ts';

const COMMANDS = {
  kill: 'echo {node} >> killed; kill -s KILL "$(cat {node}.pid)"',
  start: 'touch {node}.start; while [ -e {node}.start ]; do sleep 0.05; done',
  pause: 'kill -s STOP "$(cat {node}.pid)"',
  resume: 'kill -s CONT "$(cat {node}.pid)"',
};
/** Every account, key and payload of the other users contains this. */
const FOREIGN = 'foreign';

const cleanups = new Cleanups();
let cluster: DevCluster;
let clusterId: string;
let directory: string;
let ledger: Ledgerline;
let runs = 0;

before(async () => {
  directory = await temporaryDirectory(cleanups);
  cluster = await startCluster(cleanups);
  clusterId = (await ready(cluster)).cluster;
  ledger = await Ledgerline.connect(cluster.url, { deadlineMs: SETTLE_MS });
  writePids();
  const timer = setInterval(startRequestedNodes, 50);
  cleanups.after(async () => {
    clearInterval(timer);
    await ledger.close();
  });
});
after(() => cleanups.run());

function writePids(): void {
  for (const { id, pid } of cluster.nodes()) writeFileSync(join(directory, `${id}.pid`), String(pid));
}

function startRequestedNodes(): void {
  for (const id of cluster.ids()) {
    const request = join(directory, `${id}.start`);
    if (!existsSync(request) || cluster.isRunning(id)) continue;
    cluster.startNode(id);
    writePids();
    rmSync(request);
  }
}

function writeCommands(overrides: Readonly<Record<string, unknown>> = {}): string {
  const file = join(directory, 'commands.yaml');
  writeFileSync(file, stringify({ nodes: cluster.ids(), commands: COMMANDS, ...overrides }));
  rmSync(join(directory, 'killed'), { force: true });
  return file;
}

function runArguments(file: string, faults = 'kill-leader'): string[] {
  const settings = '--duration 2s --rate 30 --workload bank,list-append,log --max-unavailable 3m --seed 1 -o json'.split(' ');
  const out = join(directory, `run-${++runs}`);
  return ['chaos', 'run', '--url', cluster.url, '--commands', file, '--faults', faults, '--out', out, ...settings];
}

/** Starts a confirmed run as a shell starts a job: in its own process group, to which Ctrl-C is delivered. */
function startRun(context: TestContext, file: string, faults?: string) {
  const child = spawn(process.execPath, [MAIN, ...runArguments(file, faults), '--confirm', clusterId], {
    detached: true,
    env: { PATH: process.env.PATH },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  context.after(() => void child.kill('SIGKILL'));
  const output = { out: '', err: '' };
  child.stdout.on('data', (chunk) => (output.out += chunk));
  child.stderr.on('data', (chunk) => (output.err += chunk));
  const finished = exitOf(child, SETTLE_MS).then(([code]) => ({ code, ...output }));
  const pressCtrlC = (): void => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGINT');
  };
  return { child, output, finished, pressCtrlC };
}

function pids(): number[] {
  return cluster.nodes().map(({ pid }) => pid);
}

test('a run passes beside other traffic, and neither changes nor copies the data of other users', async (context) => {
  const accounts = ledger.accounts();
  const [from, to] = [`${FOREIGN}-source`, `${FOREIGN}-shop`];
  await accounts.open([
    { id: from, asset: 'EUR', min: null },
    { id: to, asset: 'EUR' },
  ]);
  const first = (await ledger.committedOffset()) + 1;
  const { finished } = startRun(context, writeCommands(), 'kill-leader,pause');
  const foreignOffsets = new Set<number>();
  let payments = 0n;
  do {
    payments++;
    const data = Buffer.from(`${FOREIGN} payload`);
    foreignOffsets.add((await accounts.transfer({ key: `${FOREIGN}-${payments}`, from, to, amount: 1n })).offset);
    foreignOffsets.add((await ledger.submit({ key: `${FOREIGN}-note-${payments}`, type: 'note', data })).offset);
  } while ((await Promise.race([finished, sleep(200)])) === undefined);

  const { code, out, err } = await finished;
  assert.equal(code, 0, out + err);
  const { verdict, counts, directory: run } = JSON.parse(out);
  assert.equal(verdict, 'PASS');
  assert.ok(counts.faults >= 2);
  assert.equal((await accounts.get(to))?.balance, payments);

  const { prefix } = JSON.parse(readFileSync(join(run, 'run.json'), 'utf8'));
  assert.match(prefix, /^chaos-/);
  for await (const { offset, key, balances = {}, created = [], deltas } of ledger.tail({
    from: first,
    to: await ledger.committedOffset(),
  })) {
    if (foreignOffsets.has(offset)) continue;
    const stateKeys = deltas.flatMap((delta) => (delta.kind === 'record' ? [] : [Buffer.from(delta.key).toString()]));
    const names = [keyJson(key), ...Object.keys(balances), ...created, ...stateKeys].filter((name) => typeof name === 'string');
    for (const name of names) assert.ok(name.startsWith(prefix), `offset ${offset} has ${name}`);
  }

  assert.match(readFileSync(join(run, 'logs', 'n1.1.ndjson'), 'utf8'), /^\{"offset":\d+,"sha256":/m, 'the logs cover foreign offsets');
  const traces = new RegExp(`${FOREIGN}|${Buffer.from(FOREIGN).toString('base64').slice(0, 8)}`);
  for (const entry of readdirSync(run, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const text = readFileSync(join(entry.parentPath, entry.name), 'utf8');
    assert.doesNotMatch(text, traces, `${entry.name} has foreign data: ${traces.exec(text)?.[0]}`);
  }
});

test('without the right confirmation and members, a run exits with 2 and does nothing', async () => {
  const before = { offset: await ledger.committedOffset(), pids: pids() };
  const refusal = async (file: string, ...flags: string[]): Promise<string> => {
    const { code, err } = await commandInProcess([...runArguments(file), ...flags]);
    assert.equal(code, 2, err);
    return err;
  };
  assert.match(await refusal(writeCommands()), /--confirm/);
  assert.match(await refusal(writeCommands(), '--confirm', '0'.repeat(64)), /is not the id of the cluster/);
  const mismatch = await refusal(writeCommands({ nodes: ['n1', 'n2'] }), '--confirm', clusterId);
  assert.match(mismatch, /nodes: lists n1, n2, but the members of the cluster are n1, n2, n3/);
  assert.deepEqual({ offset: await ledger.committedOffset(), pids: pids() }, before);
  assert.ok(!existsSync(join(directory, 'killed')));
});

test('a run refuses to start if its URL no longer leads to the confirmed cluster', async () => {
  const commands = await readCommandsFile(writeCommands());
  const options = { url: cluster.url, connectOptions: {}, clientEnvironment: {}, commands, record: () => assert.fail() };
  const connecting = connectExternalTarget({ ...options, cluster: '0'.repeat(64) }).then((target) => target.close());
  await assert.rejects(connecting, /not to the confirmed cluster 0+$/);
});

test('a run is inconclusive if its commands do nothing', async (context) => {
  const { code, out, err } = await startRun(context, writeCommands({ commands: { stop: 'true {node}', start: 'true {node}' } })).finished;
  assert.equal(code, 9, out + err);
  assert.equal(JSON.parse(out).verdict, 'INCONCLUSIVE');
  assert.match(out, /still responded/);
});

test('Ctrl-C does not reach a running command, and the run heals every node although its terminal closes', async (context) => {
  const kill = `${COMMANDS.kill}; touch {node}.waiting; while [ -e {node}.waiting ]; do sleep 0.05; done; touch {node}.finished`;
  const { child, output, finished, pressCtrlC } = startRun(context, writeCommands({ commands: { ...COMMANDS, kill } }), 'kill-all');
  const marks = (suffix: string): string[] => cluster.ids().map((id) => join(directory, `${id}.${suffix}`));
  const areAllDown = (): boolean => marks('waiting').every(existsSync) && !cluster.ids().some((id) => cluster.isRunning(id));
  await until('all nodes are killed', areAllDown, READY_MS);
  pressCtrlC();
  await until('the run reports the interruption', () => output.err.includes('interrupted'), READY_MS);
  // A closing terminal sends SIGHUP more than once. The pauses keep the kernel from merging the signals.
  for (let hangups = 0; hangups < 3; hangups++) {
    child.kill('SIGHUP');
    await sleep(200);
  }
  for (const mark of marks('waiting')) rmSync(mark);

  const { code, out, err } = await finished;
  assert.equal(code, 9, out + err);
  assert.ok(marks('finished').every(existsSync));
  assert.ok(cluster.ids().every((id) => cluster.isRunning(id)));
  await ready(cluster, { everyNode: true });
});

test('a command that fails or times out is reported with its output', async () => {
  const commands = { stop: 'echo no route to {node} >&2\nfalse\ntrue', start: 'sleep 600 # {node}' };
  const failing = await readCommandsFile(writeCommands({ commands }));
  await assert.rejects(failing.run('n2', 'stop'), /exited with status 1: no route to n2$/);
  const hanging = await readCommandsFile(writeCommands({ commands, timeout: '100ms' }));
  await assert.rejects(hanging.run('n2', 'start'), /`sleep 600 # n2` did not finish within 100 ms and printed nothing/);
});

test('a run prints the commands for what it could not heal, and the next run refuses to start', async (context) => {
  const file = writeCommands({ commands: { ...COMMANDS, start: 'test -e authorized && touch {node}.start' } });
  const { output, finished, pressCtrlC } = startRun(context, file);
  await until('healing has failed', () => output.err.includes('the cluster is not healed'), READY_MS);
  pressCtrlC();
  await until('the run reports the interruption', () => output.err.includes('second Ctrl-C'), READY_MS);
  // An early repetition counts as a duplicate of the first signal.
  do pressCtrlC();
  while ((await Promise.race([finished, sleep(200)])) === undefined);
  const { err } = await finished;
  const victim = readFileSync(join(directory, 'killed'), 'utf8').trim();
  assert.match(err, new RegExp(`the start command of ${victim} failed: .* exited with status 1`));
  const [, manual = ''] = /\nledgerline: the cluster is not healed.*\n(.*)\n$/.exec(err) ?? assert.fail(err);

  const refused = await commandInProcess([...runArguments(writeCommands()), '--confirm', clusterId]);
  assert.equal(refused.code, 9);
  assert.match(refused.err, new RegExp(`the cluster is not healthy, so no fault was injected: .*${victim} is unreachable`));

  writeFileSync(join(directory, 'authorized'), '');
  assert.deepEqual(await exitOf(spawn('/bin/sh', ['-c', manual], { stdio: 'ignore' })), [0, null]);
  await until('the node runs again', () => cluster.isRunning(victim), READY_MS);
});
