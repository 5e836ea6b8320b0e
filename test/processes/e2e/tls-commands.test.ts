// Every command that connects honours the --tls-* flags, and the health check of the image works with TLS.
import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { allCommands } from '../../support/command-list.ts';
import { Cleanups, commandInProcess, commandsOf, startCluster, temporaryDirectory } from '../../support/processes.ts';

/** Commands that never connect to a cluster that the caller names. */
const OFFLINE =
  /^(?:serve|dev|demo|restore|backup verify|receipt verify|audit verify|certs .*|gateway token .*|chaos (?:check|faults)|log (?:ls|dump|verify|stats))$/;

const cleanups = new Cleanups();
let cluster: DevCluster;
after(() => cleanups.run());
before(async () => {
  cluster = await startCluster(cleanups, { nodes: 1, isTls: true });
});

test('every command that connects uses the certificates of its flags', { timeout: 120_000 }, async () => {
  const directory = await temporaryDirectory(cleanups);
  const { place } = (await commandsOf(cluster).json('submit', '--deltas', '[{"put":"a","value":"1"}]')) as { place: string };
  await commandsOf(cluster).json('accounts', 'open', 'c', 'd', '--asset', 'EUR/2', '--min', 'none');
  await commandsOf(cluster).json('transfer', '--key', 'earlier', '--from', 'c', '--to', 'd', '--amount', '3.00');
  await commandsOf(cluster).json('hold', '--key', 'earlier-hold', '--from', 'c', '--to', 'd', '--amount', '1.00');
  await cp(cluster.dataDirectory('n1'), join(directory, 'copy'), { recursive: true, filter: (path) => !/key-index|\/state$/.test(path) });
  await writeFile(join(directory, 'payments.ndjson'), '{"id":"p1"}\n');
  const commands = join(directory, 'commands.yaml');
  await writeFile(commands, "nodes: [n1]\ncommands: { kill: 'false', start: 'false' }\n");
  const plan = { format: 1, version: '', seed: 1, durationMs: 1, rate: 1, workloads: [], nodes: 1, partitions: 1, isTls: true };
  const external = { url: cluster.url, cluster: '', commandsFile: commands };
  await writeFile(
    join(directory, 'run.json'),
    JSON.stringify({ ...plan, maxUnavailableMs: 1, prefix: '', external, schedule: [], command: '' }),
  );
  // The node is asked to add itself under another id, which it refuses without contacting anything else.
  const [{ peer, client } = assert.fail()] = cluster.nodes();
  const addresses = ['--peer', peer, '--client', client];
  /** The arguments, and output that only an authenticated caller gets. */
  const cases: Readonly<Record<string, readonly [readonly string[], RegExp]>> = {
    'accounts open': [['a', 'b', '--asset', 'EUR/2', '--min', 'none'], /opened a/],
    'accounts update': [['a', '--key', 'update', '--max', 'none'], /committed at/],
    'accounts show': [['a'], /EUR\/2/],
    'accounts list': [[], /EUR\/2/],
    'accounts statement': [['a'], /COUNTERPARTY/],
    'accounts totals': [[], /EUR\/2/],
    transfer: [['--key', 'transfer', '--from', 'a', '--to', 'b', '--amount', '1.00'], /moved 1.00/],
    'accounts transaction': [['earlier'], /committed/],
    'accounts transactions': [[], /earlier/],
    'accounts export': [[], /earlier/],
    'accounts tree': [[], /EUR\/2/],
    'accounts close-period': [['--key', 'close', '--before', '2026-01-01T00:00Z'], /committed at/],
    'grants set': [['other', '--key-prefix', 'other:'], /granted other/],
    'grants list': [[], /KEY PREFIX/],
    'grants check': [['nobody', '--read', 'a'], /has no grant/],
    'grants revoke': [['other'], /committed at/],
    reverse: [['transfer', '--key', 'reverse'], /moved 1.00/],
    hold: [['--key', 'hold', '--from', 'a', '--to', 'b', '--amount', '2.00'], /reserves 2.00/],
    adjust: [['hold', '--key', 'adjust', '--expires-at', '2100-01-01'], /until 2100/],
    'accounts hold': [['earlier-hold'], /open/],
    capture: [['hold', '--key', 'capture', '--amount', '0.50', '--keep-rest'], /moved 0.50/],
    release: [['hold', '--key', 'release'], /1.50 EUR\/2 freed/],
    submit: [['x'], /committed at/],
    import: [[join(directory, 'payments.ndjson')], /committed/],
    tail: [[], /put a/],
    get: [['1'], /put a/],
    status: [[], /leader/],
    'can-stop': [['n1'], /n1 must keep running/],
    'transfer-leader': [['--to', 'n1'], /n1/],
    health: [[], / serving/],
    lookup: [['k'], /not-yet/],
    resolve: [['k'], /void/],
    'members list': [[], /voter/],
    'members add': [['n2', ...addresses], /MEMBER_UNREACHABLE|ALREADY_A_MEMBER/],
    'members update': [['n2', ...addresses], /UNKNOWN_MEMBER/],
    'members promote': [['n2'], /UNKNOWN_MEMBER/],
    'members remove': [['n1'], /LAST_VOTER/],
    'members replace': [['n1', '--by', 'n2', ...addresses], /MEMBER_UNREACHABLE|ALREADY_A_MEMBER/],
    'upgrade finalize': [[], /already has format/],
    'state get': [['a'], /a = 1/],
    'state range': [[], /a = 1/],
    'snapshot now': [[], /n1/],
    'snapshot list': [[], /n1/],
    'snapshot verify': [[], /n1/],
    'receipt save': [[place, join(directory, 'receipt')], /has the digest/],
    'backup save': [[join(directory, 'backup')], /transactions added/],
    // Without `--confirm`, these only read the id of the cluster.
    'chaos run': [['--url', cluster.url, '--commands', commands], /nodes of cluster [0-9a-f]{64}/],
    'chaos replay': [[directory], /nodes of cluster [0-9a-f]{64}/],
    doctor: [[], /OK +leaders/],
    'debug bundle': [['--out', join(directory, 'bundle.tar.gz')], /status\.json: the output of/],
    'log repair': [[join(directory, 'copy'), '--dry-run', '--from', cluster.url], /no damaged entries/],
  };
  const { ca, certificate, key } = cluster.connectTls.tls ?? assert.fail();
  const flags = ['--tls-ca', String(ca), '--tls-certificate', String(certificate), '--tls-key', String(key)];
  for (const { name, flags: known } of await allCommands()) {
    if (OFFLINE.test(name) && !known.includes('tls-ca')) continue;
    // It runs until it is stopped. gateway.test.ts starts it with these flags.
    if (name === 'gateway') continue;
    const [args, answer] = cases[name] ?? assert.fail(`add the command ${name} to this test`);
    const { out, err } = await commandInProcess([...name.split(' '), ...args, ...flags], { url: cluster.url });
    assert.match(out + err, answer, `${name}: ${out}${err}`);
  }
});

test('the health check of the image needs no certificate, and fails when the node does not respond', async () => {
  const [{ client, pid } = assert.fail()] = cluster.nodes();
  const [, , ...args] = JSON.parse(/HEALTHCHECK[^[]*(\[.*\])/.exec(await readFile('deploy/Dockerfile', 'utf8'))?.[1] ?? '') as string[];
  const check = async (changes: Readonly<Record<string, string>> = {}) =>
    (await commandInProcess(args.map((word) => changes[word] ?? word.replace('127.0.0.1:7401', client)))).code;
  assert.equal(await check(), 0);
  assert.equal(await check({ liveness: 'readiness' }), 3);
  process.kill(pid, 'SIGSTOP');
  assert.equal(await check({ '4s': '300ms' }), 3);
  await cluster.kill('n1');
  assert.equal(await check(), 3);
});
