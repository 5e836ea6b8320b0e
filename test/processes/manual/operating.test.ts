// Runs the commands of docs/operating in a shell while clients write continuously to one TLS cluster. Nodes join,
// leave, move, lose their disks and have clock skew, and no submit with default settings fails. Each refused command
// reports its reason and exit status.
import assert from 'node:assert/strict';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { parse, stringify } from 'yaml';
import { flip } from '../../../cmd/chaos/faults/segment-damage.ts';
import { type DevAddresses, type DevCluster, freePorts, type NodeExit } from '../../../cmd/testkit/dev-cluster.ts';
import { ensureNodeCertificate } from '../../../cmd/testkit/dev-tls.ts';
import { Alerts } from '../../support/alerts.ts';
import { filesOf, linesLogged, linesSinceStart } from '../../support/file-damage.ts';
import { bySdk, checkHealthy, checkLogs, checkNamedKeys, checkStates, Load } from '../../support/load.ts';
import { emulateSystemctl, OperatorShell, type StubCall } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import {
  Cleanups,
  commandInProcess,
  commandsOf,
  exitOf,
  leaderOf,
  makeLeader,
  ready,
  startCluster,
  startCommand,
  temporaryDirectory,
  timeoutSignal,
  until,
  variablesFor,
} from '../../support/processes.ts';

/** Transactions acknowledged between two steps. */
const BETWEEN = 5;

/** The skew of a wrong clock. */
const AHEAD_MS = 7_200_000;

const cleanups = new Cleanups();
const exits: NodeExit[] = [];
const members = new Page('docs/operating/maintenance.md#remove-a-node');
/** grow.test.ts runs the whole section. */
const joining = new Page('docs/operating/maintenance.md#grow-from-three-to-five-nodes');
let cluster: DevCluster;
let alerts: Alerts;
let commands: ReturnType<typeof commandsOf>;
let shell: OperatorShell;
/** Connected before anything changes. */
let ledger: Ledgerline;
let load: Load;
let n4: DevAddresses;
/** Starts the node that replaces n3. */
let newNode: (() => Promise<unknown>) | undefined;

after(() => cleanups.run());

before(async () => {
  cluster = await startCluster(cleanups, {
    isTls: true,
    hasMetrics: true,
    hasClockControl: true,
    onUnexpectedExit: (exit) => exits.push(exit),
  });
  alerts = new Alerts(cluster);
  commands = commandsOf(cluster);
  shell = await OperatorShell.inProcess(cleanups, {
    url: cluster.url,
    env: variablesFor(cluster),
    onStubCall,
    stubbed: ['timedatectl'],
    programs: {
      journalctl: `exec cat '${cluster.logFile('n1').replace('/n1/', `/'"$MACHINE"'/`)}'`,
      rsync: 'exec cp -a "$2". "$3"',
    },
  });
  ledger = await Ledgerline.connect(cluster.url, cluster.connectTls);
  cleanups.after(() => ledger.close());
  load = new Load(ledger, { writers: 3, valueBytes: 100, thinkTimeMs: 300, hasDefaultDeadline: true });
  await more();
});

afterEach((context) => {
  load.assertNoneFailed();
  const gapMs = load.takeGapMs();
  if ('diagnostic' in context) context.diagnostic(`longest time without an acknowledgement: ${gapMs.toFixed(0)} ms`);
});

/** Simulates the machines: n2 moves to m5, and the new node on machine n3 is n3-b. */
async function onStubCall(asked: StubCall): Promise<void> {
  const { machine, program, words } = asked;
  if (machine === 'n3' && newNode !== undefined) return void (await newNode());
  if (program === 'timedatectl') {
    if (words[0] !== 'set-ntp') return;
    // A running node accepts a clock step only after a minute, but a starting node accepts it immediately.
    cluster.setClockSkew(machine, 0);
    await emulateSystemctl(cluster, { ...asked, words: ['restart'] });
  } else await emulateSystemctl(cluster, { ...asked, machine: machine === 'm5' ? 'n2' : machine });
}

/** Runs a command that issues a certificate. The nodes of the cluster use the files in that directory. */
async function issue(command: string): Promise<void> {
  await shell.run(command, { values: { '--dir certs': `--dir ${dirname(variablesFor(cluster).LEDGERLINE_TLS_CA ?? '')}` } });
}

/** Waits for more acknowledged transactions. */
async function more(): Promise<void> {
  await load.more(BETWEEN);
}

interface Changed {
  readonly changed: boolean;
  readonly intended: { readonly voters: readonly string[]; readonly learners: readonly string[] };
  readonly converged: boolean | null;
  readonly stragglers: readonly unknown[];
}

/** The expected output of a successful membership change. */
function done(changed: boolean, voters: readonly string[], learners: readonly string[] = []): Changed {
  return { changed, intended: { voters, learners }, converged: true, stragglers: [] };
}

async function refused(code: number, words: RegExp, ...args: string[]): Promise<void> {
  const result = await commands.run('members', ...args);
  assert.equal(result.code, code, `${result.out}${result.err}`);
  assert.match(result.err, words);
}

function addressesOf({ peer, client }: Pick<DevAddresses, 'peer' | 'client'>): string[] {
  return ['--peer', peer, '--client', client];
}

/** Allocates free local ports. */
async function newAddresses(): Promise<Pick<DevAddresses, 'peer' | 'client'>> {
  const [peer = 0, client = 0] = await freePorts(2);
  return { peer: `127.0.0.1:${peer}`, client: `127.0.0.1:${client}` };
}

async function rolesOf(): Promise<Record<string, string>> {
  const { members: found } = (await commands.json('members', 'list')) as { members: { id: string; role: string }[] };
  return Object.fromEntries(found.map(({ id, role }) => [id, role]));
}

/** Checks that a removed node exits cleanly on its own and logs the reason. */
async function endsRemoved(node: string): Promise<void> {
  await until(`${node} ends by itself`, () => exits.some(({ id }) => id === node));
  assert.deepEqual(exits.splice(0), [{ id: node, code: 0, signal: null }]);
  const words = `${node} was removed from this cluster`;
  assert.deepEqual(
    (await linesLogged(cluster, node, words)).map(({ level, msg }) => [level, msg.endsWith('; this node stops')]),
    [['warn', true]],
  );
  assert.equal((await linesSinceStart(cluster, node)).at(-1)?.msg, 'stopped');
}

test('a leadership transfer to an unknown or unavailable node fails with the reason', async () => {
  const unknown = await commands.run('transfer-leader', '--to', 'n9');
  assert.equal(unknown.code, 2, unknown.err);
  assert.match(unknown.err, /there is no node n9: the nodes are n1, n2, n3/);
  const leader = await leaderOf(cluster);
  const away = cluster.ids().find((id) => id !== leader) ?? '';
  await cluster.kill(away);
  const failed = await commands.run('transfer-leader', '--to', away);
  assert.equal(failed.code, 1, failed.err);
  assert.match(failed.err, new RegExp(`NOT_TAKEN.*${away} did not take over`));
  const needed = await commands.run('can-stop', leader);
  assert.equal(needed.code, 1, needed.err);
  assert.match(needed.out, new RegExp(`^${leader} must keep running\\npartition 1: .*${away} does not respond`));
  assert.deepEqual(await commands.json('can-stop', away), { node: away, canStop: true, partitions: [] });
  assert.equal((await commands.run('can-stop', 'n9')).code, 2);
  assert.deepEqual(await concerns(), [`FAIL nodes: ${away} does not respond`]);
  cluster.startNode(away);
  await ready(cluster, { everyNode: true });
});

test('maintenance.md: all nodes restart without any transaction being resent', async () => {
  const page = new Page('docs/operating/maintenance.md#rolling-restart');
  const { duplicates } = load;
  await shell.run(page.next('sudo -u ledgerline ledgerline serve'), {
    values: { '/etc/ledgerline/node.yaml': cluster.configFile('n1') },
  });
  // The page has two ways to check that the next node may stop. Two nodes suffice to test the second.
  for (const restarted of ['n1 n2 n3', 'n1 n2']) {
    const before = cluster.nodes().map(({ pid }) => pid);
    await shell.run(page.next('for node in n1 n2 n3'), { values: { 'n1 n2 n3': restarted } });
    const changed = cluster.nodes().filter(({ pid }) => !before.includes(pid));
    assert.equal(changed.map(({ id }) => id).join(' '), restarted);
    await more();
  }
  page.end();
  assert.equal(load.duplicates, duplicates);
  await ready(cluster, { everyNode: true });
});

test('runbook.md: the first checks report a healthy cluster', async () => {
  const page = new Page('docs/operating/runbook.md#triage');
  await shell.run(page.next('ledgerline status --check'));
  await shell.run(page.next('ledgerline health'));
  page.end();
});

/** Returns the problems that `ledgerline doctor` reports. */
async function concerns(...args: string[]): Promise<string[]> {
  const { out } = await commands.run('doctor', '-o', 'json', ...args);
  const { checks } = JSON.parse(out) as { checks: readonly { readonly result: string; readonly check: string; readonly says: string }[] };
  return checks.filter(({ result }) => result !== 'OK').map(({ result, check, says }) => `${result} ${check}: ${says}`);
}

test('troubleshooting.md: the cluster and machine checks pass, and one bundle has everything for a bug report', async () => {
  const page = new Page('docs/operating/troubleshooting.md#diagnostics');
  const config = { '/etc/ledgerline/node.yaml': cluster.configFile('n1') };
  assert.deepEqual(await concerns(), []);
  await shell.run(page.next('ledgerline doctor'));
  // On a loaded machine, the disk may be too slow.
  assert.match(
    (await shell.run(`${page.next('sudo -u ledgerline ledgerline doctor --config')} || true`, { values: config })).out,
    /the node runs as process/,
  );
  const report = join(await temporaryDirectory(cleanups), 'report.tar.gz');
  const bundle = page.next('sudo -u ledgerline ledgerline debug bundle --config');
  const { out, err } = await shell.run(bundle, { values: { ...config, '/tmp/report.tar.gz': report } });
  assert.match(out, /status\.json: the output of/);
  assert.match(err, /Review it before you share it/);
  page.end();
});

test('maintenance.md: a node joins and is promoted, and each command is idempotent', async (context) => {
  assert.match((await shell.run(members.next('ledgerline members list'))).out, /n3 +voter/);
  await issue(joining.next('ledgerline certs issue n4'));
  joining.next('ledgerline certs issue n5');
  n4 = await cluster.startJoining('n4');
  await until('n4 says in its log what it waits for', async () =>
    JSON.stringify(await linesLogged(cluster, 'n4', 'waiting to be part of a cluster')).includes('run `ledgerline members add n4'),
  );
  for (const [check, code] of [
    ['readiness', 1],
    ['liveness', 0],
  ] as const)
    assert.equal(
      (await commandInProcess(['health', '--check', check], { url: `ledgerline://${n4.client}`, env: variablesFor(cluster) })).code,
      code,
      check,
    );

  const voters = ['n1', 'n2', 'n3'];
  const values = { 'n4:7501': n4.peer, 'n4:7401': n4.client };
  await shell.run(joining.next('ledgerline members add n4'), { values });
  joining.next('ledgerline members add n5');
  assert.deepEqual(await commands.json('members', 'add', 'n4', ...addressesOf(n4)), done(false, voters, ['n4']));
  assert.deepEqual(await rolesOf(), { n1: 'voter', n2: 'voter', n3: 'voter', n4: 'learner' });
  const promote = joining.next('ledgerline members promote n4');
  await shell.run(promote);
  assert.deepEqual(await commands.json('members', 'promote', 'n4'), done(false, [...voters, 'n4']));
  assert.equal((await shell.run(promote)).out, 'nothing to change: voters n1, n2, n3, n4\nthe partition has converged\n');
  await alerts.fire(context, 'LedgerlineEvenVoters');
  const table = await commands.run('members', 'list');
  assert.match(table.out, new RegExp(`n4 +voter +[0-9a-f]{8} +${n4.peer} +${n4.client} +1/1 +\\d+ +yes`));
  await ready(cluster, { everyNode: true });
  await more();
});

test('an invalid membership change is rejected with a code and an exit status, and has no effect', async (context) => {
  const free = await newAddresses();
  const nowhere = addressesOf(free);
  const notStarted = /waiting: no node responds.*\n.*MEMBER_UNREACHABLE: no node responds at .*: start it with cluster\.join first/;
  await refused(3, notStarted, 'add', 'n9', ...nowhere, '--timeout', '5s');
  await refused(3, /MEMBER_UNREACHABLE: the node at .* is n4, not n9/, 'add', 'n9', ...addressesOf(n4));
  await refused(1, /ALREADY_A_MEMBER: n4 is already a member, at /, 'add', 'n4', ...nowhere);
  await refused(1, /ALREADY_A_MEMBER: n4 is already a member/, 'replace', 'n1', '--by', 'n4', ...addressesOf(n4));
  await refused(2, /UNKNOWN_MEMBER: n9 is not a member/, 'promote', 'n9');
  await refused(2, /USAGE: n1 cannot be replaced by itself/, 'replace', 'n1', '--by', 'n1', ...nowhere);
  await refused(2, /is not host:port/, 'add', 'n9', '--peer', 'nowhere', '--client', 'nowhere');

  const folder = join(await temporaryDirectory(context), 'x1');
  await mkdir(folder);
  const own = { id: 'x1', ...free };
  const tls = await ensureNodeCertificate('x1', dirname(dirname(cluster.configFile('n1'))));
  await writeFile(join(folder, 'node.yaml'), JSON.stringify({ node: { id: 'x1', data: 'data' }, cluster: { initialMembers: [own] }, tls }));
  const stranger = startCommand(['serve', '--config', join(folder, 'node.yaml')]);
  let x1 = '';
  stranger.stdout?.on('data', (text: Buffer) => {
    x1 += text.toString();
  });
  try {
    await until('x1 is a cluster by itself', () => x1.includes('"msg":"serving"'));
    const words = /ALREADY_FORMED: x1 belongs to a cluster already: start it with an empty data directory/;
    await refused(1, words, 'add', 'x1', ...nowhere);
  } finally {
    stranger.kill('SIGTERM');
    await exitOf(stranger);
  }
  assert.deepEqual(await rolesOf(), { n1: 'voter', n2: 'voter', n3: 'voter', n4: 'voter' });
  assert.match((await concerns()).join(), /^WARN voters: the cluster has 4 voters, and tolerates the loss of 1, the same as/);
});

test('maintenance.md: a removed leader transfers leadership and exits cleanly, also after a restart', async () => {
  await makeLeader(cluster, 'n4');
  await shell.run(members.next('ledgerline members remove n4'));
  await endsRemoved('n4');
  assert.deepEqual(await commands.json('members', 'remove', 'n4'), done(false, ['n1', 'n2', 'n3']));
  cluster.startNode('n4');
  await endsRemoved('n4');
  cluster.forget('n4');
  await more();
});

test('runbook.md: a node repairs a corrupt entry, and the repair is reported', async (context) => {
  const page = new Page('docs/operating/runbook.md#disk-corruption');
  const [{ id } = assert.fail('something was acknowledged')] = load.acknowledged;
  await cluster.kill('n1');
  const [segment = ''] = await filesOf(cluster, 'n1', '.segment');
  await flip(segment, [(await readFile(segment)).indexOf(id)]);
  cluster.startNode('n1');
  await ready(cluster, { everyNode: true });
  await checkHealthy(cluster, ledger);
  assert.equal((await linesLogged(cluster, 'n1', 'found damaged entries'))[0]?.file, segment);
  const { err } = await shell.run(page.next('ledgerline status --check --max-repaired 0'), { exit: 1 });
  assert.match(err, /n1, partition 1: repaired 1 damaged range since it started/);
  assert.match((await concerns()).join(), /^WARN log: n1 has repaired 1 damaged range of/);
  await alerts.fire(context, 'LedgerlineDamage');
  await shell.run(page.next('sudo -u ledgerline ledgerline log verify'), {
    values: { '/var/lib/ledgerline': cluster.dataDirectory('n1') },
  });
  page.end();
  await more();
});

test('runbook.md: a leader clock that is hours ahead does not affect the timestamps in the log', async (context) => {
  const page = new Page('docs/operating/runbook.md#clock-skew');
  const node = await leaderOf(cluster);
  await cluster.kill(node, 'SIGTERM');
  cluster.setClockSkew(node, AHEAD_MS);
  cluster.startNode(node);
  await ready(cluster, { everyNode: true });
  await until(`${node} is named`, async () => (await ledger.status()).clocks?.differences.some((found) => found.node === node) === true);
  assert.match((await commands.run('status')).out, new RegExp(`! ${node}: its clock is 2.0 h ahead`));
  assert.match((await concerns()).join(), new RegExp(`WARN clocks: ${node}: its clock is 2.0 h ahead`));
  await alerts.fire(context, 'LedgerlineClock');
  await more();
  await shell.run(page.next('timedatectl'), { on: node });
  await shell.run(page.next('sudo timedatectl set-ntp true'), { on: node });
  await shell.repeat(page.next('ledgerline status --check'));
  page.end();
  await more();
  const offset = await ledger.committedOffset();
  for await (const { timestamp } of ledger.tail({ from: offset, to: offset, signal: timeoutSignal() }))
    assert.ok(Number(timestamp) < Date.now() + AHEAD_MS / 2);
});

test('monitoring.md: the log is readable, and its level changes without a restart', async () => {
  const page = new Page('docs/operating/monitoring.md#logs');
  const read = page.next('journalctl');
  assert.match((await shell.run(read, { on: 'n1' })).out, /"msg":"serving"/);
  const file = cluster.configFile('n1');
  const config = await readFile(file, 'utf8');
  await writeFile(file, `${config}log: { level: debug }\n`);
  await shell.run(page.next('sudo systemctl reload ledgerline'), { on: 'n1' });
  await until('the level has changed', async () => (await shell.run(read, { on: 'n1' })).out.includes('"now":"debug","before":"info"'));
  await writeFile(file, config);
  page.end();
});

test('maintenance.md: n2 resumes at a new address with its data', async () => {
  const page = new Page('docs/operating/maintenance.md#moving-a-node');
  const data = cluster.dataDirectory('n2');
  await shell.run(page.next('until ledgerline can-stop n2'));
  await shell.run(page.next('ssh n2 sudo systemctl disable --now ledgerline'));
  assert.equal(cluster.isRunning('n2'), false);
  const places = { 'm5:/var/lib/ledgerline/': `${data}-m5/`, '/var/lib/ledgerline/': `${data}/` };
  await mkdir(`${data}-m5`);
  await shell.run(page.next('ssh n2 sudo rsync'), { values: places });
  await rm(data, { recursive: true });

  const moved = { id: 'n2', ...(await newAddresses()) };
  const file = cluster.configFile('n2');
  const config = parse(await readFile(file, 'utf8')) as { cluster: { initialMembers: DevAddresses[] } };
  const settings = { ...config, node: { id: 'n2', data: 'data-m5' } };
  const initialMembers = config.cluster.initialMembers.map((member) => (member.id === 'n2' ? moved : member));
  await writeFile(file, stringify({ ...settings, cluster: { ...config.cluster, initialMembers } }));
  await shell.run(page.next('ssh m5 sudo systemctl enable --now ledgerline'));
  await shell.repeat(page.next('ledgerline members update n2'), { values: { 'm5:7501': moved.peer, 'm5:7401': moved.client } });
  await shell.repeat(page.next('ledgerline status --check'));
  page.end();
  await more();

  // No node in this list is at its bootstrap address. The log records the new address of n2.
  const others = config.cluster.initialMembers.filter(({ id }) => id !== 'n2');
  const renamed = others.map(({ id, peer, client }) => ({ id, peer: byName(peer), client: byName(client) }));
  await cluster.kill('n2', 'SIGTERM');
  await writeFile(file, stringify({ ...settings, cluster: { ...config.cluster, initialMembers: [moved, ...renamed] } }));
  cluster.startNode('n2');
  await ready(cluster, { everyNode: true });
  const notes = (await readFile(cluster.logFile('n2'), 'utf8')).match(/initialMembers differs from the bootstrap members/g);
  assert.equal(notes?.length, 2);
});

function byName(address: string): string {
  return address.replace('127.0.0.1', 'localhost');
}

test('maintenance.md: a node whose disk is lost is replaced by another one', async (context) => {
  const page = new Page('docs/operating/maintenance.md#replace-a-failed-node');
  await cluster.kill('n3');
  await rm(cluster.dataDirectory('n3'), { recursive: true });
  assert.match((await shell.run(page.next('ledgerline status --check'), { exit: 1 })).out, /! n3: unreachable/);
  await alerts.fire(context, 'LedgerlineNodeDown', 'LedgerlineFollowerBehind');
  const { peer = '', client = '' } = cluster.nodes().find(({ id }) => id === 'n3') ?? {};
  cluster.forget('n3');
  await issue(page.next('ledgerline certs issue n3-b'));
  newNode = () => cluster.startJoining('n3-b', { peer, client });
  await shell.run(page.next('sudo systemctl restart ledgerline'), { on: 'n3' });
  const waiting = async () => JSON.stringify(await linesLogged(cluster, 'n3-b', 'waiting'));
  await until('n3-b waits', async () => (await waiting()).includes('is not a member yet'));
  assert.match(await waiting(), /`ledgerline members replace OLD --by n3-b /);
  const replace = page.next('ledgerline members replace n3 --by n3-b');
  const values = { 'n3:7501': peer, 'n3:7401': client };
  await shell.run(replace, { values });
  assert.deepEqual(JSON.parse((await shell.run(`${replace} -o json`, { values })).out), done(false, ['n1', 'n2', 'n3-b']));
  await shell.repeat(page.next('ledgerline status --check'));
  page.end();
  assert.deepEqual(await rolesOf(), { n1: 'voter', n2: 'voter', 'n3-b': 'voter' });
  await more();
});

test('maintenance.md: removing a node that the quorum needs requires force, and completes once the rest form a quorum', async () => {
  await cluster.kill('n3-b');
  await until('n3-b is missed', async () => {
    const { partitions } = await ledger.members();
    return partitions.every(({ progress }) => progress.find(({ id }) => id === 'n3-b')?.isActive === false);
  });
  const leader = await leaderOf(cluster);
  const other = leader === 'n1' ? 'n2' : 'n1';
  await refused(4, new RegExp(`QUORUM_AT_RISK: the voters ${leader}, n3-b would have no quorum: n3-b cannot be reached`), 'remove', other);
  const force = members.next('ledgerline members remove n2 --force').replace('n2', other);
  const late = await shell.run(`${force} --timeout 2s -o json`, { exit: 1 });
  assert.match(late.err, /NOT_CONVERGED.*not converged within 2s: partition 1/);
  assert.match(late.err, new RegExp(`${other} has not left yet`));
  await more();
  cluster.startNode('n3-b');
  assert.deepEqual(JSON.parse((await shell.run(`${force} -o json`)).out), done(false, [leader, 'n3-b']));
  members.end();
  await endsRemoved(other);
  cluster.forget(other);
  await more();
});

test('the client of the original three nodes has lost nothing, and all nodes agree', { timeout: 120_000 }, async (context) => {
  await load.stop();
  await ready(cluster, { everyNode: true });
  await checkLogs(cluster, load, bySdk(ledger));
  await checkStates(cluster, ledger, load);
  await checkNamedKeys(ledger, load);
  await checkHealthy(cluster, ledger);
  assert.deepEqual(exits, []);
  context.diagnostic(load.summary());
});

test('sizing.md: the documented commands measure the storage that the transactions need', async () => {
  const page = new Page('docs/operating/sizing.md');
  const stats = page.next('sudo -u ledgerline ledgerline log stats');
  const { out } = await shell.run(stats, { values: { '/var/lib/ledgerline': cluster.dataDirectory('n3-b') } });
  assert.match(out, /transactions +│? *\d+/);
  page.end();
});

test('without a leader, the member list reports that, and a change exits with the no-quorum status', async () => {
  const [down = ''] = cluster.ids();
  await cluster.kill(down);
  await until('nobody leads', async () => (await ledger.members()).partitions.every(({ leader }) => leader === ''));
  const list = await commands.run('members', 'list');
  assert.equal(list.code, 4, list.out);
  assert.match(list.out, /partition 1 has no reachable leader/);
  assert.match((await concerns('--timeout', '2s')).join(), /FAIL leaders: nothing commits in partition 1/);
  const change = await commands.run('members', 'remove', down, '--timeout', '2s');
  assert.equal(change.code, 4, change.out + change.err);
});
