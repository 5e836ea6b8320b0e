// The command line against a real cluster of three processes and two partitions: every command, every kind of bad
// input, every exit code.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, readdir, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { linesLogged } from '../../support/file-damage.ts';
import { needs } from '../../support/prerequisites.ts';
import {
  Cleanups,
  command,
  commandInProcess,
  commandsOf,
  exitOf,
  MAIN,
  startCluster,
  startCommand,
  temporaryDirectory,
  until,
} from '../../support/processes.ts';

/** Once both partitions are in use, `tail` must choose one. */
const TAIL = ['tail', '--partition', '1'];

let cluster: DevCluster;
let commands: ReturnType<typeof commandsOf>;
let directory: string;
const cleanups = new Cleanups();

after(() => cleanups.run());

before(async () => {
  directory = await temporaryDirectory(cleanups);
  cluster = await startCluster(cleanups, { partitions: 2 });
  commands = commandsOf(cluster);
});

/** Runs a command, asserts its exit code, and returns its error output. */
async function refused(code: number, ...args: string[]): Promise<string> {
  const result = await commands.run(...args);
  assert.equal(result.code, code, `${args.join(' ')}: ${result.out}${result.err}`);
  assert.equal(result.out, '');
  assert.match(result.err, /^ledgerline: [A-Z_]+: /);
  return result.err;
}

interface Line {
  readonly offset: number;
  readonly place: string;
  readonly data: unknown;
  readonly type: string;
}

async function lines(...args: string[]): Promise<Line[]> {
  const result = await commands.run(...args, '-o', 'ndjson');
  assert.equal(result.code, 0, result.err);
  return result.out
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Line);
}

/** Most tests run commands in-process from the unbundled modules, so this one covers the bundle. */
test('every part of the bundled command can be loaded', async () => {
  // These run when they are loaded: the command, a thread, a preload of nodes and a browser script.
  const entryPoints = [basename(MAIN), 'main.mjs', 'chaos-proxy.mjs', 'node-agent.mjs', 'chaos-report.js'];
  const parts = (await readdir(dirname(MAIN))).filter((name) => /\.m?js$/.test(name) && !entryPoints.includes(name));
  const program = parts.map((name) => `await import('${pathToFileURL(join(dirname(MAIN), name))}');`).join('\n');
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], { stdio: ['ignore', 'ignore', 'inherit'] });
  assert.deepEqual(await exitOf(child), [0, null]);
});

test('status shows the leaders, offsets and matching digests of all nodes', async () => {
  const status = (await commands.json('status')) as {
    cluster: string;
    partitions: { partition: number; leader: string; term: number; committed: number; nodes: Record<string, unknown>[] }[];
  };
  assert.match(status.cluster, /^[0-9a-f]{64}$/);
  assert.deepEqual(
    status.partitions.map((partition) => partition.partition),
    [1, 2],
  );
  for (const { leader, committed, nodes } of status.partitions) {
    assert.equal(committed, 0);
    assert.deepEqual(
      nodes.map((node) => node.id),
      ['n1', 'n2', 'n3'],
    );
    assert.equal(nodes.filter((node) => node.role === 'leader').length, 1);
    assert.equal(nodes.find((node) => node.role === 'leader')?.id, leader);
    assert.equal(new Set(nodes.map((node) => node.digest)).size, 1);
    for (const node of nodes)
      assert.deepEqual(Object.keys(node).sort(), ['applied', 'digest', 'id', 'isProtected', 'lag', 'last', 'role', 'storage', 'version']);
  }
  const table = await commands.run('status');
  assert.match(table.out, /LEADER/);
});

test('get and tail return a submitted transaction with all its fields', async () => {
  const data = '{"from":"alice","to":"bob","cents":"500"}';
  const args = ['--type', 'transfer.v1', '--header', '7', '--lock', 'write:alice', '--lock', 'append:bob', '--key', 'pay-1', '--seen', '0'];
  const { place, ...receipt } = (await commands.json('submit', ...args, data)) as { place: string };
  assert.deepEqual(receipt, { partition: 1, offset: 1, duplicate: false, durable: true, key: 'pay-1' });
  const transaction = (await commands.json('get', '1')) as Record<string, unknown>;
  const { index, term, timestamp, ...rest } = transaction;
  assert.deepEqual(rest, {
    partition: 1,
    offset: 1,
    place,
    type: 'transfer.v1',
    header: 7,
    key: 'pay-1',
    locks: [
      { mode: 'write', name: 'alice' },
      { mode: 'append', name: 'bob' },
    ],
    data: JSON.parse(data),
  });
  assert.ok(Number(index) >= 1 && Number(term) >= 1 && Math.abs(Number(timestamp) - Date.now()) < 60_000);
  assert.deepEqual(await commands.json('tail'), [transaction]);
  assert.match((await commands.run('tail')).out, /transfer\.v1 .*alice.*write:alice append:bob/);
  assert.match((await commands.run('get', '1')).out, /transfer\.v1/);
});

test('a retry returns the original offset, and reusing the key with different content is rejected', async () => {
  const args = ['--type', 'transfer.v1', '--header', '7', '--key', 'pay-1'];
  const { place, ...again } = (await commands.json('submit', ...args, '{"from":"alice","to":"bob","cents":"500"}')) as { place: string };
  assert.match(place, /^p1-[0-9a-f]{16}-1-1-\d+-[0-9a-f]{32}$/);
  assert.deepEqual(again, { partition: 1, offset: 1, duplicate: true, durable: true, key: 'pay-1' });
  const refusal = await refused(5, 'submit', ...args, '{"other":1}');
  assert.match(
    refusal,
    /KEY_REUSED: a transaction with this key is committed at offset 1, .*\n.*another transaction has this key: .*`ledgerline get 1 --partition 1`/,
  );
});

test('a lock conflict reports the lock and the offset, and exits with 5', async () => {
  const message = await refused(5, 'submit', '--type', 't', '--lock', 'write:alice', '--seen', '0', 'x');
  assert.match(message, /CONFLICT/);
  assert.match(message, /alice/);
  const result = await commands.run('submit', '--type', 't', '--lock', 'write:alice', '--seen', '0', 'x', '-o', 'json');
  assert.equal(result.code, 5);
  const { error } = JSON.parse(result.err) as { error: Record<string, unknown> };
  assert.equal(error.code, 'CONFLICT');
  assert.equal(error.outcome, 'none');
});

test('lookup and resolve distinguish committed, not-yet and void', async () => {
  assert.deepEqual(await commands.json('lookup', 'pay-1', '--partition', '1'), {
    key: 'pay-1',
    partition: 1,
    state: 'committed',
    offset: 1,
    void: false,
  });
  assert.deepEqual(await commands.json('lookup', 'nobody', '--partition', '1'), {
    key: 'nobody',
    partition: 1,
    state: 'not-yet',
    offset: null,
    void: false,
  });
  assert.deepEqual(await commands.json('resolve', 'pay-1', '--partition', '1'), {
    key: 'pay-1',
    partition: 1,
    state: 'committed',
    offset: 1,
  });
  assert.deepEqual(await commands.json('resolve', 'never-sent', '--partition', '1'), {
    key: 'never-sent',
    partition: 1,
    state: 'void',
    offset: null,
  });
  assert.match(await refused(5, 'submit', '--key', 'never-sent', 'x'), /VOID/);
  const looked = (await commands.json('lookup', 'never-sent', '--partition', '1')) as { void: boolean };
  assert.equal(looked.void, true);
});

test('partitions are separate logs', async () => {
  const { place, ...receipt } = (await commands.json('submit', '--partition', '2', '--key', 'pay-1', 'in two')) as { place: string };
  assert.match(place, /^p1-[0-9a-f]{16}-2-1-/);
  assert.deepEqual(receipt, { partition: 2, offset: 1, duplicate: false, durable: true, key: 'pay-1' });
  const [transaction] = (await commands.json('tail', '--partition', '2')) as { partition: number; dataBase64: string }[];
  assert.equal(transaction?.partition, 2);
  assert.equal(Buffer.from(transaction?.dataBase64 ?? '', 'base64').toString(), 'in two');
});

test('lookup and resolve without --partition cover every partition', async () => {
  const { offset } = (await commands.json('submit', '--key', 'in-second', '--partition', '2', 'x')) as { offset: number };
  const found = { key: 'in-second', partition: 2, state: 'committed', offset };
  assert.deepEqual(await commands.json('lookup', 'in-second'), { ...found, void: false });
  assert.deepEqual(await commands.json('resolve', 'in-second'), found);
  assert.deepEqual(await commands.json('resolve', 'in-none'), { key: 'in-none', partition: 1, state: 'void', offset: null });
  for (const partition of ['1', '2']) assert.match(await refused(5, 'submit', '--key', 'in-none', '--partition', partition, 'x'), /VOID/);
});

test('a generated key is printed and can be looked up', async () => {
  const receipt = (await commands.json('submit', '--type', 'note', 'no key')) as { offset: number; key: { generated: string } };
  assert.match(receipt.key.generated, /^[0-9a-f]{32}$/);
  const found = (await commands.json('lookup', '--partition', '1', '--generated', receipt.key.generated)) as {
    state: string;
    offset: number;
  };
  assert.deepEqual([found.state, found.offset], ['committed', receipt.offset]);
});

test('a numeric key keeps its zeros, and data can be read from standard input', async () => {
  const result = await command(['submit', '--key', '007', '--stdin', '-o', 'json'], { url: cluster.url, input: '[1,2]' });
  assert.equal(result.code, 0, result.err);
  assert.equal((JSON.parse(result.out) as { key: string }).key, '007');
  const { offset } = JSON.parse(result.out) as { offset: number };
  assert.deepEqual(((await commands.json('get', String(offset))) as { data: unknown }).data, [1, 2]);
});

test('arguments after -- are values even if they look like flags', async () => {
  assert.equal((await commands.run('submit', '--key=-odd', '--', '--x')).code, 0);
  assert.match((await commands.run('lookup', '--partition', '1', '--', '-odd')).out, /^committed at offset \d+/);
  assert.match((await commands.run(...TAIL)).out, / --x {3}key -odd$/m);
});

test('tail selects by range and type, and returns the same from every node', async () => {
  const all = await lines(...TAIL);
  assert.deepEqual(
    all.map((one) => one.offset),
    all.map((_, at) => at + 1),
  );
  assert.match(await refused(2, 'tail'), /USAGE: tail covers one partition, and would leave out partition 2/);
  assert.deepEqual(await lines(...TAIL, '--from', '2', '--to', '3'), all.slice(1, 3));
  assert.deepEqual(
    await lines(...TAIL, '--type', 'transfer.v1'),
    all.filter((one) => one.type === 'transfer.v1'),
  );
  for (const node of ['n1', 'n2', 'n3']) assert.deepEqual(await lines(...TAIL, '--node', node), all);
  assert.deepEqual(await lines(...TAIL, '--from', String(all.length + 1)), []);
  assert.deepEqual(await lines(...TAIL, '--from', '0'), all);
  assert.deepEqual(await lines('tail', '--after', all[1]?.place ?? ''), all.slice(2));
  const beyond = await commands.run(...TAIL, '--from', '1000');
  assert.deepEqual([beyond.code, beyond.out], [0, '']);
  assert.match(beyond.err, /offset 1000 is beyond the end of the log, which is \d+: is this the right cluster\?/);
});

test('tail -f delivers later commits until Ctrl-C', async () => {
  const child = startCommand([...TAIL, '-f', '-o', 'ndjson', '--type', 'late'], { url: cluster.url });
  let out = '';
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    out += text;
  });
  await commands.json('submit', '--type', 'late', '"after"');
  await until('the line arrives', () => out.includes('"after"'));
  child.kill('SIGINT');
  assert.deepEqual(await exitOf(child), [130, null]);
});

test('a pipe that closes early is not an error', async () => {
  const child = startCommand([...TAIL, '-f', '-o', 'ndjson'], { url: cluster.url });
  child.stdout?.once('data', () => child.stdout?.destroy());
  const ended = exitOf(child);
  await until('the first line', () => child.stdout?.destroyed === true);
  await commands.json('submit', '--type', 'more', 'x');
  assert.deepEqual(await ended, [0, null]);
});

test('a write exits with its own outcome if the pipe is closed', async () => {
  const exitFor = (data: string) => {
    const child = startCommand(['submit', data, '--key', 'unread'], { url: cluster.url });
    child.stdout?.destroy();
    return exitOf(child);
  };
  assert.deepEqual(await exitFor('x'), [0, null]);
  assert.notEqual((await exitFor('other data'))[0], 0);
});

async function runWithFullOutput(...args: string[]): Promise<{ readonly code: number | null; readonly err: string }> {
  const full = await open('/dev/full', 'w');
  try {
    const child = spawn(process.execPath, [MAIN, ...args], { stdio: ['ignore', full.fd, 'pipe'] });
    let err = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      err += text;
    });
    const [code] = await exitOf(child);
    return { code, err };
  } finally {
    await full.close();
  }
}

test('a failed write to standard output is reported with exit code 1', { skip: needs('/dev/full') }, async () => {
  const { code, err } = await runWithFullOutput('--help');
  assert.equal(code, 1, err);
  assert.match(err, /^ledgerline: ENOSPC: the output cannot be written/);
});

test('a write whose receipt cannot be saved has an unknown outcome, and names its key', { skip: needs('/dev/full') }, async () => {
  const { code, err } = await runWithFullOutput('submit', 'x', '--key', 'unprinted', '--url', cluster.url);
  assert.equal(code, 7, err);
  assert.match(err, /^ledgerline: ENOSPC: .* \(outcome unknown\)\n.* ledgerline resolve unprinted --partition 1 --url \S+\n$/);
});

test('import commits every line once, however often it runs', async () => {
  const path = join(directory, 'payments.ndjson');
  const rows = Array.from({ length: 1_000 }, (_, at) =>
    JSON.stringify({ id: `row-${at}`, postings: [{ account: `a${at % 7}` }, { account: 'b' }] }),
  );
  await writeFile(path, `${rows.join('\n')}\n`);
  const args = ['import', path, '--key-field', 'id', '--lock-field', 'postings.*.account', '--type', 'journal.v1', '--partition', '2'];
  const { seconds, ...first } = (await commands.json(...args)) as { seconds: number };
  assert.deepEqual(first, { submitted: 1_000, committed: 1_000, duplicates: 0 });
  assert.ok(seconds > 0);
  const { seconds: _, ...second } = (await commands.json(...args)) as { seconds: number };
  assert.deepEqual(second, { submitted: 1_000, committed: 0, duplicates: 1_000 });
  const stored = await lines('tail', '--partition', '2', '--type', 'journal.v1');
  // An overloaded leader rejects some lines temporarily, so they commit out of order.
  assert.deepEqual(stored.map((one) => JSON.stringify(one.data)).sort(), rows.sort());
});

test('import shows a progress bar on a terminal, and keeps it out of the result', async () => {
  const path = join(directory, 'watched.ndjson');
  await writeFile(path, '{"id":"watched-1"}\n{"id":"watched-2"}\n');
  const result = await command(['import', path], { url: cluster.url, isTerminal: true });
  assert.equal(result.code, 0, result.err);
  assert.match(result.err, /import .*100% \| \d+\/\d+ bytes/);
  assert.match(result.out, /^submitted 2: 2 committed/);
});

test('the client configuration file is read, and an unknown key in it is rejected', async () => {
  const path = join(directory, 'client.yaml');
  await writeFile(path, `url: ${cluster.url}\noutput: json\n`);
  const result = await commandInProcess(['status', '--config', path]);
  assert.equal(result.code, 0, result.err);
  assert.equal((JSON.parse(result.out) as { partitions: unknown[] }).partitions.length, 2);
  await writeFile(path, 'uri: nowhere\n');
  const refusal = await commandInProcess(['status', '--config', path]);
  assert.equal(refusal.code, 2);
  assert.match(refusal.err, /uri/);
});

test('import reads CSV from standard input, and reports the detected format', async () => {
  const input = 'id,account,cents\nc1,alice,0500\nc2,"bo,b",7\n';
  const result = await command(['import', '-', '--lock-field', 'account', '--type', 'csv', '-o', 'json'], { url: cluster.url, input });
  assert.equal(result.code, 0, result.err);
  assert.equal(result.err, 'read as CSV, commas, UTF-8, header in line 1\n');
  const { submitted, committed } = JSON.parse(result.out) as { submitted: number; committed: number };
  assert.deepEqual([submitted, committed], [2, 2]);
  assert.deepEqual(
    (await lines(...TAIL, '--type', 'csv')).map((one) => one.data),
    [
      { id: 'c1', account: 'alice', cents: '0500' },
      { id: 'c2', account: 'bo,b', cents: '7' },
    ],
  );
});

test('import reports a bad line and sends nothing after it, unless bad lines are skipped', async () => {
  const path = join(directory, 'bad.ndjson');
  const long = JSON.stringify({ id: 'b4', filler: 'x'.repeat(2 * 1024 * 1024) });
  for (const bad of ['{"id":"b3"', '{"name":"no id"}', JSON.stringify({ id: 'k'.repeat(65) }), long]) {
    const prefix = `p${bad.length}`;
    await writeFile(path, `{"id":"${prefix}-1"}\n{"id":"${prefix}-2"}\n${bad}\n{"id":"${prefix}-4"}\n`);
    const stopped = await commands.run('import', path, '-o', 'json');
    assert.equal(stopped.code, 1);
    assert.match(stopped.err, /line 3: /);
    assert.equal((JSON.parse(stopped.out) as { committed: number }).committed, 2);
    assert.equal(((await commands.json('lookup', `${prefix}-4`, '--partition', '1')) as { state: string }).state, 'not-yet');
    const skipped = await commands.run('import', path, '--skip-bad', '-o', 'json');
    assert.equal(skipped.code, 0, skipped.err);
    const { committed, duplicates, bad: count } = JSON.parse(skipped.out) as { committed: number; duplicates: number; bad: number };
    assert.deepEqual([committed, duplicates, count], [1, 2, 1]);
  }
});

test('a line that makes the rest unreadable cannot be skipped, and nothing is sent', async () => {
  const path = join(directory, 'broken.csv');
  await writeFile(path, 'id,t\nbroken-1,x\nbroken-2,"a\nbroken-3,y\n');
  const result = await commands.run('import', path, '--skip-bad', '-o', 'json');
  assert.equal(result.code, 1);
  assert.match(result.err, /line 3: .*nothing after it could be read/);
  assert.equal(((await commands.json('lookup', 'broken-1', '--partition', '1')) as { state: string }).state, 'not-yet');
});

test('a key shared by two different lines is reported with both lines, and nothing is sent', async () => {
  const path = join(directory, 'twice.ndjson');
  await writeFile(path, '{"id":"before-twice"}\n{"id":"twice","n":1}\n{"id":"twice","n":2}\n');
  const result = await commands.run('import', path, '-o', 'json');
  assert.equal(result.code, 1);
  assert.match(result.err, /lines 2 and 3 have the same key 'twice'/);
  assert.equal(((await commands.json('lookup', 'before-twice', '--partition', '1')) as { state: string }).state, 'not-yet');
  const skipped = await commands.run('import', path, '--skip-bad', '-o', 'json');
  assert.match(skipped.err, /line 3: KEY_REUSED.*this id is already committed: compare with `ledgerline get /);
});

test('bad input is refused with a code, a next step and an exit status, and writes nothing', async () => {
  const before = (await lines(...TAIL)).length;
  assert.match(await refused(2, 'submit', '--partition', '3', 'x'), /UNKNOWN_PARTITION/);
  assert.match(await refused(2, 'tail', '--partition', '9'), /UNKNOWN_PARTITION/);
  assert.match(await refused(2, ...TAIL, '--node', 'n9'), /UNKNOWN_NODE/);
  assert.match(await refused(2, 'submit', '--key', 'k'.repeat(65), 'x'), /INVALID.*64/);
  assert.match(await refused(2, 'submit', '--type', 'ledgerline.void', 'x'), /INVALID/);
  assert.match(await refused(2, 'submit', '--type', '', 'x'), /INVALID/);
  assert.match(await refused(2, 'submit', '--lock', `write:${'n'.repeat(257)}`, 'x'), /INVALID/);
  const locks = Array.from({ length: 257 }, (_, at) => ['--lock', `write:l${at}`]).flat();
  assert.match(await refused(2, 'submit', ...locks, 'x'), /TOO_MANY_LOCKS/);
  const large = await command(['submit', '--stdin'], { url: cluster.url, input: 'x'.repeat(1024 * 1024 + 1) });
  assert.equal(large.code, 2);
  assert.match(large.err, /TOO_LARGE/);
  assert.match(await refused(1, 'submit', '--seen', '1000000', '--timeout', '2s', 'x'), /SEEN_AHEAD/);
  assert.match(await refused(1, 'get', '1000000'), /NOT_FOUND/);
  assert.match(await refused(2, 'get', '0'), /USAGE/);
  assert.match(await refused(2, 'import', join(directory, 'absent.ndjson')), /USAGE.*absent/);
  assert.match(await refused(2, 'submit', '--url', 'http://x:1', 'x'), /INVALID/);
  assert.match(await refused(2, 'submit', '--lock', 'own:alice', 'x'), /USAGE/);
  assert.match(await refused(2, 'frobnicate'), /USAGE/);
  assert.match(await refused(2, 'tail', '--nonsense'), /USAGE/);
  assert.equal((await lines(...TAIL)).length, before);
});

test('an unreachable cluster causes exit code 3', async () => {
  const result = await commandInProcess(['status', '--url', 'ledgerline://127.0.0.1:9', '--timeout', '1s']);
  assert.equal(result.code, 3);
  assert.match(result.err, /UNREACHABLE/);
});

test('every client command prints valid JSON, also for its errors', async () => {
  const good = [['status'], TAIL, ['get', '1'], ['lookup', 'x', '--partition', '1'], ['resolve', 'y', '--partition', '1'], ['submit', 'z']];
  for (const args of good) {
    const json = await commands.run(...args, '-o', 'json');
    assert.equal(json.code, 0, json.err);
    JSON.parse(json.out);
    const ndjson = await commands.run(...args, '--output=ndjson');
    for (const line of ndjson.out.trimEnd().split('\n')) JSON.parse(line);
  }
  for (const args of [['get', '999999'], ['submit'], ['tail', '--to', 'x']]) {
    const failed = await commands.run(...args, '-o', 'json');
    assert.equal(failed.out, '');
    assert.ok('error' in (JSON.parse(failed.err) as object));
  }
});

// Runs last, because it stops two nodes.
test('without a quorum, reads exit with 4 and writes fail, and both recover when the nodes return', async () => {
  const before = await lines(...TAIL);
  await cluster.kill('n1');
  await cluster.kill('n2');
  const tail = await commands.run(...TAIL, '--timeout', '3s');
  assert.equal(tail.code, 4, tail.err);
  assert.match(tail.err, /NO_QUORUM/);
  const submit = await commands.run('submit', '--key', 'no-quorum', '--timeout', '3s', 'x');
  assert.ok(submit.code === 4 || submit.code === 7, `${submit.code}: ${submit.err}`);
  const status = await commands.run('status', '-o', 'json', '--timeout', '5s');
  assert.equal(status.code, 4, status.err);
  const partitions = (JSON.parse(status.out) as { partitions: { committed: unknown; nodes: { id: string; role: string }[] }[] }).partitions;
  assert.equal(partitions[0]?.committed, null);
  assert.equal(partitions[0]?.nodes.find((node) => node.id === 'n1')?.role, 'unreachable');
  const alone = await commands.run(...TAIL, '--node', 'n3', '-o', 'ndjson');
  assert.equal(alone.code, 0, alone.err);
  assert.match(alone.err, /there is no quorum: n3 has the log up to offset \d+; more may be committed/);
  assert.equal(alone.out.trimEnd().split('\n').length, before.length);
  const last = await commands.run(...TAIL, '--node', 'n3', '--last', '1');
  assert.equal(last.err.match(/there is no quorum/g)?.length, 1, last.err);
  assert.equal((await commands.run('get', '1', '--node', 'n3')).code, 0);
  const away = await commands.run(...TAIL, '--node', 'n1', '--timeout', '2s');
  assert.ok(away.code === 4 || away.code === 3, away.err);
  await until('n3 says in its log what stands still, and who does not respond', async () =>
    (await linesLogged(cluster, 'n3', 'OUTAGE')).some(
      ({ level, event, partitions: still, silent }) => `${level} ${event} ${still} ${silent}` === 'error outage 1,2 n1,n2',
    ),
  );
  cluster.startNode('n1');
  cluster.startNode('n2');
  await until('the cluster serves again', async () => (await commands.run(...TAIL, '--timeout', '5s')).code === 0, 60_000);
  await until('n3 says that it is over', async () => (await linesLogged(cluster, 'n3', 'the outage is over')).length > 0);
  assert.deepEqual((await lines(...TAIL)).slice(0, before.length), before);
});

test('a command exits when it is done, even if an address in its URL is unresponsive', async (t) => {
  // Listens but never accepts. Once its backlog is full, the kernel ignores new connections.
  const listener = `const { createServer } = require('node:net');
    const server = createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
      require('node:fs').writeSync(1, String(server.address().port));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    });`;
  const silent = spawn(process.execPath, ['-e', listener], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => silent.kill('SIGKILL'));
  const [port] = await once(silent.stdout, 'data');
  const queue = Array.from({ length: 4 }, () => connect(Number(port), '127.0.0.1').on('error', () => undefined));
  t.after(() => {
    for (const socket of queue) socket.destroy();
  });
  await Promise.all(queue.slice(0, 2).map((socket) => once(socket, 'connect')));
  const { code, out } = await command(['health', '--url', `ledgerline://127.0.0.1:${port}`, '--timeout', '100ms']);
  assert.equal(code, 3, 'and not killed after a minute');
  assert.match(out, /no-answer/);
});
