// Every command that connects honours the --tls-* flags, and the health check of the image works with TLS.
import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { allCommands } from '../../support/command-list.ts';
import { Cleanups, commandInProcess, commandsOf, startCluster, temporaryDirectory, variablesFor } from '../../support/processes.ts';

/** Commands that never connect to a cluster that the caller names. */
const OFFLINE =
  /^(?:serve|dev|demo|restore|backup (?:verify|abandon-restore)|receipt verify|webhook secret|audit verify|certs .*|kubernetes .*|deploy .*|gateway token .*|chaos (?:check|faults)|log (?:ls|dump|verify|stats))$/;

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
  const [secret, webhook] = [join(directory, 'secret'), ['orders', '--database', `postgres:///?host=${directory}`]];
  await writeFile(secret, (await commandInProcess(['webhook', 'secret'])).out);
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
    'accounts movements': [['--since', '2026-01-01', '--until', '2026-02-01'], /EUR\/2/],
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
    // The directory has no socket. The commands connect to the database only after they have read from the cluster.
    'mirror run': [['--database', directory], /cannot connect to PostgreSQL/],
    'mirror verify': [['--database', directory], /cannot connect to PostgreSQL/],
    'webhook run': [[...webhook, '--to', 'https://localhost/', '--secret-file', secret, '--from', 'now'], /cannot connect to PostgreSQL/],
    'webhook status': [webhook, /cannot connect to PostgreSQL/],
    'webhook move': [[...webhook, '--offset', '1'], /cannot connect to PostgreSQL/],
    'publish run': [[...webhook, '--to', 'nats://localhost', '--stream', 'S', '--from', 'now'], /cannot connect to PostgreSQL/],
    'publish status': [webhook, /cannot connect to PostgreSQL/],
    'publish move': [[...webhook, '--offset', '1'], /cannot connect to PostgreSQL/],
    reconcile: [[join(directory, 'backup')], /which is the one at the URL/],
    resume: [[], /the cluster is not paused/],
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

test('resume with the certificate of a writer asks for that of an admin', async () => {
  const variables = variablesFor(cluster);
  const certs = dirname(String(variables.LEDGERLINE_TLS_CA));
  await commandInProcess(['certs', 'issue', 'shop', '--role', 'writer', '--dir', certs]);
  const env = { ...variables, LEDGERLINE_TLS_CERTIFICATE: join(certs, 'shop.crt'), LEDGERLINE_TLS_KEY: join(certs, 'shop.key') };
  const { code, err } = await commandInProcess(['resume'], { env });
  assert.equal(code, 1, err);
  assert.match(err, /FORBIDDEN: .*resuming needs a certificate with O=ledgerline-admin; .*'shop' has O=ledgerline-writer/);
  assert.match(err, /the certificate of an admin/);
  assert.doesNotMatch(err, /reconcile|ledgerline-reader/);
});

/** Issues a scoped certificate, and returns a command line that uses it. */
async function scopedCaller(name: string) {
  const variables = variablesFor(cluster);
  const certs = dirname(String(variables.LEDGERLINE_TLS_CA));
  const issued = await commandInProcess(['certs', 'issue', name, '--role', 'scoped', '--dir', certs]);
  assert.match(issued.out, /ledgerline-scoped/);
  assert.match(issued.err, new RegExp(`no rights until .* ledgerline grants set ${name} --key-prefix`));
  const env = { ...variables, LEDGERLINE_TLS_CERTIFICATE: join(certs, `${name}.crt`), LEDGERLINE_TLS_KEY: join(certs, `${name}.key`) };
  return (line: string) => commandInProcess(line.split(' '), { env });
}

test('the commands work for a scoped certificate, and print nothing in place of what is hidden', { timeout: 120_000 }, async (context) => {
  const directory = await temporaryDirectory(context);
  const admin = (line: string) => commandsOf(cluster).json(...line.split(' '));
  const run = await scopedCaller('cards');
  const out = async (line: string): Promise<string> => {
    const result = await run(line);
    assert.equal(result.code, 0, `${line}: ${result.err}`);
    assert.doesNotMatch(result.out, /undefined|secret/, line);
    return result.out;
  };
  const file = async (name: string, content: string): Promise<string> => {
    await writeFile(join(directory, name), content);
    return join(directory, name);
  };
  await admin('accounts open source wallets:1 network fees --asset EUR/2 --min none');
  await admin('transfer --key secret-1 --from source --to wallets:1 --amount 50.00 --tag secret=1 --data secret');
  await admin('hold --key secret-2 --from wallets:1 --to source --amount 1.00');
  await admin('transfer --key secret-3 --from source --to wallets:1 --amount 1.00');
  await admin('reverse secret-3 --key secret-4');
  assert.match((await run('accounts list')).err, /FORBIDDEN: .*no grant/);
  await admin(
    'grants set cards --key-prefix card: --debit wallets:* --debit network --credit network --credit fees --read wallets:* --manage wallets:* --manage new:*',
  );

  await context.test('writes take decimals if one account of a leg is readable', async () => {
    const paid = await out('transfer --key card:1 --from wallets:1 --to network --amount 2.00');
    assert.match(paid, /moved 2.00 EUR\/2 from wallets:1 to network\nACCOUNT +BALANCE\nwallets:1 +48.00 EUR\/2\n$/);
    assert.match((await run('transfer --key card:2 --from network --to fees --amount 0.10')).err, /FORBIDDEN: the decimals.*\n.*--units/);
    assert.match(await out('transfer --key card:2 --from network --to fees --units 10'), /moved 10 units from network to fees\n$/);
    await out('hold --key card:3 --from wallets:1 --to network --amount 5.00');
    assert.match(await out('capture card:3 --key card:4 --amount 4.00'), /moved 4.00/);
    await out('hold --key card:5 --from network --to fees --units 7');
    assert.match(await out('accounts hold card:5'), / 7 +never +open +0 +units/);
    assert.match(await out('accounts open wallets:2 new:1 --asset EUR/2'), /opened wallets:2.*\nopened new:1/);
  });

  await context.test("reads and exports omit another caller's keys", async () => {
    assert.match(await out('accounts show wallets:1'), /\n\(hidden\) +wallets:1 +source +1.00/);
    assert.doesNotMatch(await out('accounts list'), /network/);
    assert.match(await out('accounts transactions'), /\(hidden\) .* leg source -> wallets:1 50.00 EUR\/2\n/);
    assert.match(await out('accounts transaction card:2'), /network -> fees 0.10 EUR\/2/);
    const [line] = JSON.parse(await out('accounts statement wallets:1 -o json'));
    assert.deepEqual([line.amount, 'key' in line], ['5000', false]);
    assert.match(await out('accounts export'), /\noffset \d+,[^,]+,source,-50.00,-5000,EUR\/2,.*\ncard:2,[^,]+,fees,0.10,/s);
    assert.match(
      await out('accounts export -o hledger --signs credit-positive'),
      /^[\d-]+ \(offset \d+\) ledgerline.account.transfer\n +source +-50.00 EUR$/m,
    );
    for (const more of ['totals', 'tree', 'statement wallets:1', 'statement wallets:1 -o csv', 'transactions -o json', 'export -o ndjson'])
      await out(`accounts ${more}`);
  });

  await context.test('an import never guesses the decimals of hidden accounts', async () => {
    const accounts = await file('accounts.csv', 'id,asset\nnew:1,EUR/2\nnew:2,EUR/2\n');
    assert.match(await out(`import --accounts ${accounts}`), /1 committed, 1 duplicates/);
    const transfers = await file('transfers.csv', 'id,from,to,amount,units\nt1,wallets:1,fees,1.00,\nt2,network,fees,,5\n');
    assert.match(await out(`import --transfers ${transfers} --key-prefix card:`), /2 committed/);
    const blind = await file('blind.csv', 'id,from,to,amount\nt3,network,fees,1.00\n');
    assert.match((await run(`import --transfers ${blind} --key-prefix card:`)).err, /lacks the right `read` on 'network' and 'fees'/);
    const rows = 'id,date,account,amount\ncard:p,2026-02-01,wallets:1,-1.00\ncard:p,2026-02-01,fees,1.00\n';
    const mixed = await file('mixed.csv', `${rows}card:p,2026-02-01,network,-15.00\ncard:p,2026-02-01,fees,15.00\n`);
    assert.match((await run(`import --postings ${mixed}`)).err, /lacks the right `read` on 'network' and 'fees'/);
    assert.match(await out(`import --postings ${await file('postings.csv', rows)}`), /1 committed/);
  });

  await context.test('an import that exceeds the grant fails before its first write, as does its dry run', async () => {
    const first = 'id,from,to,units\ncard:u1,wallets:1,fees,1\n';
    const postings = 'id,date,account,units\ncard:u1,2026-02-01,source,-1\ncard:u1,2026-02-01,wallets:1,1\n';
    for (const [flags, content, refusal] of [
      ['--transfers', `${first}card:u2,source,fees,1\n`, /FORBIDDEN: .* line 3: .*`debit`/],
      ['--transfers --dry-run', `${first}u2,wallets:1,fees,1\n`, /FORBIDDEN: .* line 3: .*`keyPrefix`/],
      ['--postings --dry-run', postings, /FORBIDDEN: .* line 2: .*`debit`/],
      ['--accounts --dry-run', 'id,asset\nother,EUR/2\n', /FORBIDDEN: .*`manage`/],
    ] as const)
      assert.match((await run(`import ${flags} ${await file('refused.csv', content)}`)).err, refusal);
    assert.match(await out(`import --transfers ${await file('allowed.csv', first)}`), /1 committed/);
  });

  await context.test('everything else is FORBIDDEN, apart from the status', async () => {
    const lines = [
      ...['accounts show network', 'accounts statement network', 'accounts transaction secret-1', 'lookup secret-1', 'resolve secret-9'],
      ...['transfer --key card:9 --from source --to fees --units 1', 'accounts close-period --key card:9 --before 2026-01-01T00:00Z'],
      ...['grants list', 'grants set cards --key-prefix c --debit *', 'grants revoke other', 'grants check cards --read a'],
      ...['submit x', 'get 1', 'state get a', 'snapshot list', 'snapshot now', 'upgrade finalize', 'members remove n1'],
      ...[`backup save ${join(directory, 'backup')}`, `import ${await file('plain.ndjson', '{"id":"card:x"}\n')}`],
    ];
    for (const line of lines) {
      const { code, out, err } = await run(line);
      assert.equal(code, 1, `${line}: ${out}${err}`);
      assert.match(out + err, /FORBIDDEN/, `${line}: ${out}${err}`);
    }
    assert.doesNotMatch(await out('tail'), /secret/);
    assert.match(await out('status'), /leader/);
    assert.match((await run('doctor')).out, /OK +leaders/);
  });
});

test('a caller with only `reverseKeys` refunds a decimal amount, and the log records what is left', {
  timeout: 120_000,
}, async (context) => {
  const admin = (line: string) => commandsOf(cluster).json(...line.split(' '));
  const run = await scopedCaller('desk');
  await admin('accounts open buyer seller --asset KWD/3 --min none');
  await admin('transfer --key sale:1 --from buyer --to seller --amount 10.000');
  await admin('grants set desk --key-prefix desk: --reverse-keys sale:');
  for (const attempt of ['first', 'retry'])
    assert.match((await run('reverse sale:1 --key desk:1 --amount 2.5')).out, /\nmoved 2.500 KWD\/3 from seller to buyer\n$/, attempt);
  assert.match((await run('accounts transaction sale:1')).out, /reversible +7.500 KWD\/3 of leg 0/);
  for (const flags of ['sale:1 --leg 0=1.000', 'desk:1 --reinstate'])
    assert.match((await run(`reverse ${flags} --key desk:2`)).err, /FORBIDDEN/);
  assert.match((await run('reverse other --key desk:2 --amount 1.000')).err, /FORBIDDEN: .*\n.*an earlier attempt may have committed/);
  assert.match((await run('reverse sale:1 --key desk:2')).out, /moved 7500 units/);
  await admin('reverse desk:1 --key undo --reinstate');

  const copy = join(await temporaryDirectory(context), 'copy');
  await cp(cluster.dataDirectory('n1'), copy, { recursive: true, filter: (path) => !/key-index|\/state$/.test(path) });
  const { out, err } = await commandInProcess(['log', 'dump', copy, '--payload']);
  assert.match(out, /grants set desk --key-prefix desk: --reverse-keys sale:\n.*partly reverses sale:1 .*reinstates desk:1 /s, err);
  assert.deepEqual(out.match(/(?<=reversible at offset \d+: ).*/g), ['7500 units', 'nothing', '2500 units']);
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
