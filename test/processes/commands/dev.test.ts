// `ledgerline dev` end to end: its output, and its behaviour when a node dies or when it is killed itself.
import assert from 'node:assert/strict';
import { type ChildProcess, execSync, spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import type { DevNode } from '../../../cmd/testkit/dev-cluster.ts';
import { HttpClient } from '../../support/http-client.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandInProcess, exitOf, firstLine, isAlive, startCommand, temporaryDirectory, until } from '../../support/processes.ts';

interface Described {
  readonly url: string;
  readonly http: string;
  readonly nodes: readonly DevNode[];
}

/** Waits for the process to exit. Call it immediately after triggering the exit. */
async function ended(child: ChildProcess): Promise<number | null> {
  const [code] = await exitOf(child);
  return code;
}

function collectError(child: ChildProcess): () => string {
  let text = '';
  child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk;
  });
  return () => text;
}

test('dev describes its cluster once there is a leader, reports a dead node, leaves it dead, and stops all on Ctrl-C', async () => {
  const child = startCommand(['dev', '--base-port', '0', '--partitions', '2', '-o', 'json']);
  const error = collectError(child);
  const { url, http, nodes } = JSON.parse(await firstLine(child)) as Described;
  assert.deepEqual(
    nodes.map((node) => node.id),
    ['n1', 'n2', 'n3'],
  );
  assert.equal(url, `ledgerline://${nodes.map((node) => node.client).join(',')}`);
  for (const node of nodes) {
    assert.deepEqual(Object.keys(node).sort(), ['client', 'command', 'data', 'id', 'peer', 'pid']);
    assert.match(node.client, /^127\.0\.0\.1:\d+$/);
    assert.match(node.peer, /^127\.0\.0\.1:\d+$/);
    assert.ok(isAlive(node.pid));
    assert.ok(existsSync(node.data));
    assert.match(node.command, / serve --config /);
  }
  const committed = await commandInProcess(['submit', '--key', 'k', 'hello', '-o', 'json'], { url });
  assert.equal(committed.code, 0, committed.err);
  assert.equal((await new HttpClient(http).get('/v1/keys/k')).json.kind, 'committed');

  const [first] = nodes;
  assert.ok(first !== undefined);
  process.kill(first.pid, 'SIGKILL');
  await until('the death is reported', () => error().includes(`node ${first.id} exited by SIGKILL`));
  assert.match(error(), /stays down/);
  const after = await commandInProcess(['lookup', 'k', '--partition', '1', '-o', 'json'], { url });
  assert.equal((JSON.parse(after.out) as { state: string }).state, 'committed');

  // The printed command restarts the node, and SIGTERM shuts it down gracefully.
  const byHand = spawn('sh', ['-c', `exec ${first.command}`], { stdio: 'ignore' });
  const tail = await commandInProcess(['tail', '--node', first.id, '-o', 'json', '--timeout', '30s'], { url });
  assert.equal((JSON.parse(tail.out) as unknown[]).length, 1, tail.err);
  byHand.kill('SIGTERM');
  assert.equal(await ended(byHand), 0);

  // An open stream does not keep dev from exiting.
  const stream = await new HttpClient(http).open('/v1/log/events');
  child.kill('SIGINT');
  assert.equal(await ended(child), 0);
  await stream.ended;
  for (const node of nodes) assert.equal(isAlive(node.pid), false);
  assert.equal(existsSync(first.data), false);
});

test('with --restart a dead node restarts and catches up, and a removed node stays down', async () => {
  const child = startCommand(['dev', '--nodes', '2', '--base-port', '0', '--restart', '-o', 'json']);
  const error = collectError(child);
  const { url, nodes } = JSON.parse(await firstLine(child)) as Described;
  const [first] = nodes;
  assert.ok(first !== undefined);
  process.kill(first.pid, 'SIGKILL');
  await until('the death is reported', () => error().includes('restarting it'));
  // The commit needs both nodes.
  const submitted = await commandInProcess(['submit', '--key', 'k', 'hello', '--timeout', '60s'], { url });
  assert.equal(submitted.code, 0, submitted.err);
  const tail = await commandInProcess(['tail', '--node', first.id, '-o', 'json', '--timeout', '30s'], { url });
  assert.equal(tail.code, 0, tail.err);
  assert.equal((JSON.parse(tail.out) as unknown[]).length, 1);
  const removal = await commandInProcess(['members', 'remove', first.id, '--timeout', '60s'], { url });
  assert.equal(removal.code, 0, removal.err);
  await until('the end is reported', () => error().includes(`node ${first.id} exited with exit status 0`));
  assert.match(error(), /exit status 0 .*; it stays down/);
  child.kill('SIGTERM');
  assert.equal(await ended(child), 0);
});

test('nodes exit when dev is killed, and a restart on the same directory has every committed transaction', async (context) => {
  const directory = await temporaryDirectory(context);
  const args = ['dev', '--nodes', '1', '--base-port', '0', '--data', directory, '-o', 'json'];
  const child = startCommand(args);
  const { url, nodes } = JSON.parse(await firstLine(child)) as Described;
  const submitted = await commandInProcess(['submit', '--key', 'kept', 'hello'], { url });
  assert.equal(submitted.code, 0, submitted.err);
  child.kill('SIGKILL');
  await ended(child);
  await until('the nodes end', () => nodes.every((node) => !isAlive(node.pid)));

  const wrong = await commandInProcess([...args, '--partitions', '2']);
  assert.equal(wrong.code, 2);
  assert.match(wrong.err, /--partitions 1/);

  const again = startCommand(args);
  const restarted = JSON.parse(await firstLine(again)) as Described;
  assert.equal(restarted.url, url);
  const found = await commandInProcess(['lookup', 'kept', '-o', 'json'], { url });
  assert.equal((JSON.parse(found.out) as { state: string }).state, 'committed');
  again.kill('SIGINT');
  assert.equal(await ended(again), 0);
  for (const node of nodes) assert.ok(existsSync(node.data), 'data that were asked for stay');
});

test('the temporary directory is removed when the terminal closes, and when Ctrl-C is pressed twice', async () => {
  const end = async (signals: readonly NodeJS.Signals[]): Promise<number | null> => {
    const child = startCommand(['dev', '--nodes', '1', '--base-port', '0', '-o', 'json']);
    const { nodes } = JSON.parse(await firstLine(child)) as Described;
    const data = nodes[0]?.data ?? '';
    assert.ok(existsSync(data));
    for (const signal of signals) child.kill(signal);
    const code = await ended(child);
    assert.equal(existsSync(dirname(dirname(data))), false, `after ${signals.join()}`);
    return code;
  };
  assert.equal(await end(['SIGHUP']), 0);
  await end(['SIGINT', 'SIGINT']);
});

/** Returns the complete human-readable output of `dev`. */
async function printed(child: ChildProcess): Promise<string> {
  let text = '';
  child.stdout?.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk;
  });
  await until('dev has printed everything', () => text.includes('Ctrl-C stops'));
  return text;
}

test('with --tls a client needs the printed variables to connect, and --keep preserves the directory', async (context) => {
  // Simulates a shell that is configured for another cluster.
  const env = { LEDGERLINE_TLS_CERTIFICATE: 'of-another-cluster.crt', LEDGERLINE_TLS_KEY: 'of-another-cluster.key' };
  const child = startCommand(['dev', '--tls', '--nodes', '1', '--base-port', '0', '--keep'], { env });
  const text = await printed(child);
  const [, directory = ''] = /data in (\S+) \(kept\)/.exec(text) ?? [];
  context.after(() => rm(directory, { recursive: true }));
  const exported = (name: string): string =>
    new RegExp(`export '?LEDGERLINE_${name}='?([^'\n]+)`).exec(text)?.[1] ?? assert.fail(`${name} in ${text}`);
  const url = exported('URL');
  const tls = { ca: exported('TLS_CA'), certificate: exported('TLS_CERTIFICATE'), key: exported('TLS_KEY') };
  const ledger = await Ledgerline.connect(url, { tls });
  assert.equal((await ledger.members()).intended.voters.join(), 'n1');
  await ledger.close();
  await assert.rejects(Ledgerline.connect(url, { deadlineMs: 500 }), { code: 'UNREACHABLE' });

  const [, http = '', curls = ''] = /^HTTP API: (https:\/\/127\.0\.0\.1:\d+);.*\n((?: {2}.*\n)+)/m.exec(text) ?? assert.fail(text);
  await context.test('the printed curl commands pay', { skip: needs('curl') }, async () => {
    execSync(curls, { env: { PATH: process.env.PATH }, stdio: 'pipe' });
    assert.equal((await new HttpClient(http, tls).get('/v1/accounts/alice')).json.balance, '1200');
  });
  assert.equal((await new HttpClient(http, { ca: tls.ca }).get('/v1/caller')).status, 401);
  const byCertificate = await new HttpClient(http, tls).get('/v1/caller', { host: 'localhost' });
  assert.deepEqual(byCertificate.json, { name: 'operator', role: 'admin' });

  await context.test('a scoped caller gets its credentials from the directory, as docs/grants.md describes', async () => {
    const [certs, caller] = [join(directory, 'certs'), { name: 'cards', role: 'scoped' }];
    await commandInProcess(['certs', 'issue', 'cards', '--role', 'scoped', '--dir', certs]);
    const issued = { ca: tls.ca, certificate: join(certs, 'cards.crt'), key: join(certs, 'cards.key') };
    assert.deepEqual((await new HttpClient(http, issued).get('/v1/caller')).json, caller);
    const tokens = join(directory, 'tokens.txt');
    const { out } = await commandInProcess(['gateway', 'token', 'create', 'cards', '--role', 'scoped', '--tokens', tokens]);
    const byToken = () => new HttpClient(http, { ca: tls.ca }).get('/v1/caller', { authorization: `Bearer ${out.trim()}` });
    await until('the gateway reloads its tokens', async () => (await byToken()).status === 200);
    assert.deepEqual((await byToken()).json, caller);
  });

  const [, byHand = ''] = /^ {2}n1: {2}(.*)$/m.exec(text) ?? [];
  const checked = spawnSync('sh', ['-c', `${byHand} --check-config`], { env: { ...process.env, ...env }, encoding: 'utf8' });
  assert.equal(checked.status, 0, `${checked.stdout}${checked.stderr}`);
  child.kill('SIGINT');
  assert.equal(await ended(child), 0);
  assert.ok(existsSync(join(directory, 'n1', 'data')));
});

test('invalid flags of dev are rejected before anything starts', async () => {
  for (const args of [
    ['--nodes', '0'],
    ['--nodes', '8'],
    ['--partitions', '0'],
    ['--partitions', '65'],
    ['--base-port', 'x'],
    ['--nodes'],
    ['-o', 'jsn'],
  ]) {
    const result = await commandInProcess(['dev', ...args]);
    assert.equal(result.code, 2, `${args.join(' ')}: ${result.err}`);
    assert.equal(result.out, '');
  }
});
