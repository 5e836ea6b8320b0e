// `ledgerline deploy init`: the product accepts what it writes, and a later run refuses unsafe changes.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { parser } from '../../../cmd/cli/command-line.ts';
import { type CommandHost, ParsedCommand } from '../../../cmd/cli/common/declaration.ts';
import { loadConfig } from '../../../cmd/server/server-config.ts';
import { issue } from '../../../cmd/shared/authority.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandInProcess } from '../../support/processes.ts';
import { testSite } from '../../support/site.ts';

const EXAMPLE = readFileSync('deploy/systemd/site.yaml', 'utf8');
const SITE = { hosts: ['n1', 'n2', 'n3'], archive: { url: 's3://acme/one' } };
const RESTORING = { ...SITE, archive: { url: 's3://acme/two' }, restore: { from: 's3://acme/one', fenced: true } };
const RECONCILED = { ...RESTORING, restore: { ...RESTORING.restore, reconciled: true } };

function filesIn(directory: string): Record<string, string> {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => statSync(join(directory, name)).isFile());
  return Object.fromEntries(names.sort().map((name) => [name, readFileSync(join(directory, name), 'utf8')]));
}

const expand = (file: string, words: string): string[] =>
  execFileSync('sh', ['-c', `. "$0"; printf '%s\\n' ${words}`, file], { encoding: 'utf8' })
    .trimEnd()
    .split('\n');

test('the product accepts every configuration and command line of the example', async (t) => {
  const { path, init } = await testSite(t);
  await init(EXAMPLE);
  for (const [at, host] of ['n1', 'n2.example.com', '10.0.0.3'].entries()) {
    const file = path('site', host, 'etc/ledgerline/node.yaml');
    const { code, err } = await commandInProcess(['serve', '--check-config', '--config', file], {
      env: { LEDGERLINE_NODE_DATA: path('data') },
    });
    const { node, archive } = await loadConfig(file, {});
    assert.deepEqual([code, err, node.id, archive?.settings.region], [0, '', `n${at + 1}`, 'eu-west-1']);
  }
  for (const [machine, unit, file] of [
    ['edge', 'gateway', 'ledgerline-gateway/environment'],
    ['n1', 'feed@', 'ledgerline-feed/books/environment'],
    ['n1', 'feed@', 'ledgerline-feed/orders/environment'],
    ['n1', 'feed@', 'ledgerline-feed/events/environment'],
    ['10.0.0.3', 'verify', 'ledgerline/verify'],
  ] as const) {
    const etc = path('site', machine, 'etc');
    const [, words = ''] =
      /^ExecStart=ledgerline (.*)/m.exec(readFileSync(`${etc}/systemd/system/ledgerline-${unit}.service`, 'utf8')) ?? [];
    const args = expand(join(etc, file), words);
    await assert.rejects(async () => parser({ args, context: { env: {} } } as unknown as CommandHost).parseAsync(args), ParsedCommand);
  }
  assert.deepEqual(expand(path('site/n1/etc/ledgerline/environment'), '$AWS_ACCESS_KEY_ID $AWS_SECRET_ACCESS_KEY'), ['id', 'a$b"c#\\']);
  const gateway = new X509Certificate(readFileSync(path('site/edge/etc/ledgerline-gateway/gateway.crt')));
  assert.equal(gateway.subjectAltName, 'DNS:pay.example.com, DNS:n1, DNS:edge');
});

test('Prometheus accepts the scrape file, which has every service', { skip: needs('promtool') }, async (t) => {
  const { path, init } = await testSite(t);
  await init(EXAMPLE);
  const file = path('site/monitoring/prometheus.yaml');
  execFileSync('promtool', ['check', 'config', file]);
  const jobs: { job_name: string; static_configs: [{ targets: string[] }] }[] = parse(readFileSync(file, 'utf8')).scrape_configs;
  assert.deepEqual(
    jobs.map((job) => `${job.job_name} ${job.static_configs[0].targets}`),
    [
      'ledgerline n1:7601,n2.example.com:7601,10.0.0.3:7601',
      'gateways n1:7400,edge:7400',
      'feeds n1:7602,n2.example.com:7602,n1:7603,n2.example.com:7603,n1:7604,n2.example.com:7604',
    ],
  );
});

test('a bundle has only its own keys, and a later run changes only certificates that are due', async (t) => {
  const { path, init } = await testSite(t);
  await init(EXAMPLE);
  const first = filesIn(path('site'));
  const keys = Object.keys(first).filter((name) => /\.(key|secret)$/.test(name));
  const keysOf = (host: string) => keys.filter((name) => name.startsWith(`${host}/`)).map((name) => basename(name));
  assert.deepEqual([keysOf('edge'), keysOf('10.0.0.3')], [['gateway.key'], ['archive.key', 'n3.key']]);
  for (const name of keys) assert.equal(statSync(path('site', name)).mode & 0o077, 0, name);
  assert.match(await init(EXAMPLE.replaceAll('\n', '\r')), /New certificates: none\./);
  assert.deepEqual(filesIn(path('site')), first);
  await issue(path('site/certs'), { name: 'n1', role: 'node', days: 0.01 }, { isNew: false });
  assert.match(await init(EXAMPLE), /New certificates: n1\./);
  const changed = Object.entries(filesIn(path('site'))).flatMap(([name, text]) => (first[name] === text ? [] : basename(name)));
  // Every manifest lists the issued certificates.
  assert.deepEqual(
    changed.filter((name) => name !== 'bundle.json'),
    ['issued.txt', 'n1.crt', 'n1.key', 'n1.crt', 'n1.key'],
  );
});

test('an invalid file is refused before anything is written', async (t) => {
  const { path, init } = await testSite(t);
  for (const [change, message] of [
    [{ gatway: {} }, /gatway: unknown key; did you mean gateway/],
    [{ archive: undefined }, /archive: expected a section/],
    [{ archive: {} }, /either url or enabled: false/],
    [{ archive: { url: 's3://acme/a\u200bb' } }, /invisible character/],
    [{ archive: { ...SITE.archive, credentialsFile: 'books.url' } }, /books.url:1: expected a variable/],
    [{ hosts: ['n1:7401'] }, /without a port, found "n1:7401"/],
    [{ hosts: ['../n1'] }, /expected a host name/],
    [{ hosts: ['certs'] }, /output directory/],
    [{ hosts: ['a.x', 'a.y'] }, /a is reserved or used twice/],
    [{ hosts: [{ host: 'n1', join: true }] }, /no joining nodes/],
    [{ clients: { operator: { role: 'reader' } } }, /operator is reserved/],
    // Its TLS key would be the archive's encryption key, which has the same file name.
    [{ mirrors: { archive: { databaseFile: 'books.url' } } }, /archive is reserved/],
    [{ mirrors: { books: { databaseFile: 's3.env' } } }, /only a PostgreSQL URL/],
    [{ config: { storage: { retension: 'snapshot' } } }, /config: storage.retension: unknown key/],
    [{ config: { archive: { url: 's3://acme/two' } } }, /deploy init sets it/],
    [{ restore: { from: 's3://acme/old' } }, /restore.fenced: expected true/],
  ] as const)
    assert.match(await init({ ...SITE, ...change }, 2), message);
  assert.equal(existsSync(path('site')), false);
});

test('a change that needs another cluster or membership is refused with the next step', async (t) => {
  const { path, init } = await testSite(t);
  await init(SITE);
  const first = filesIn(path('site'));
  writeFileSync(path('other.key'), 'ab'.repeat(32));
  for (const [change, message] of [
    [{ hosts: ['n1', 'n2', 'n3', 'n4'] }, /host: n4, id: n4, join: true/],
    [{ hosts: ['n1', 'n2'] }, /add removed: \[n3\]/],
    [{ hosts: ['n1', 'n2', { host: 'm5', id: 'n3' }] }, /new id/],
    [{ hosts: ['n1', 'n2', { host: 'n3', join: true }] }, /new id/],
    [{ config: { cluster: { partitions: 2 } } }, /partitions is fixed at 1/],
    [{ archive: { ...SITE.archive, keyFile: 'other.key' } }, /key of an archive is fixed/],
    [{ restore: { from: 's3://acme/one/', fenced: true } }, /unused location/],
    [RECONCILED, /has not begun/],
  ] as const)
    assert.match(await init({ ...SITE, ...change }, 2), message);
  assert.deepEqual(filesIn(path('site')), first);
  const replaced = { ...SITE, hosts: ['n1', 'n2', { host: 'n3', id: 'n3-b', join: true }], removed: ['n3'] };
  assert.match(await init(replaced), /members replace n3 --by n3-b --peer n3:7501 --client n3:7401/);
  assert.equal((await loadConfig(path('site/n3/etc/ledgerline/node.yaml'), {})).cluster.kind, 'join');
  assert.equal(filesIn(path('site'))['n1/etc/ledgerline/node.yaml'], first['n1/etc/ledgerline/node.yaml']);
  assert.match(await init({ ...replaced, hosts: [...replaced.hosts, { host: 'n4', join: true }] }), /add n4 .*\n.*promote n4/);
});

test('a lost archive key or CA is never replaced', async (t) => {
  const { path, init } = await testSite(t);
  assert.match(await init(RESTORING, 2), /set archive.keyFile/);
  await init(SITE);
  rmSync(path('site/secrets/archive.key'));
  assert.match(await init(SITE, 2), /set archive.keyFile/);
  rmSync(path('site/certs'), { recursive: true });
  assert.match(await init(SITE, 2), /would not trust a new CA/);
});

test('a restore can be withdrawn until it is reconciled, and its nodes never start without data', async (t) => {
  const { path, init } = await testSite(t);
  await init(SITE);
  const first = filesIn(path('site'));
  await init(RESTORING);
  assert.match(await init({ ...RESTORING, restore: undefined }, 2), /restore is not complete/);
  await init(SITE);
  assert.deepEqual(filesIn(path('site')), first);
  for (const site of [RESTORING, RECONCILED, { ...RESTORING, restore: undefined }]) {
    await init(site);
    assert.match(readFileSync(path('site/n1/etc/systemd/system/ledgerline.service.d/site.conf'), 'utf8'), /^AssertPathExists/m);
  }
});

test('the source of a reconciled restore is not restored again', async (t) => {
  const { path, init } = await testSite(t);
  for (const site of [SITE, RESTORING, RECONCILED]) await init(site);
  const restoring = (from: string) => ({ ...SITE, archive: { url: 's3://acme/three' }, restore: { from, fenced: true } });
  assert.match(await init(restoring('s3://acme/one'), 2), /already restored.*s3:\/\/acme\/two/s);
  assert.match(await init(restoring('s3://replica/two')), /WARNING: restore.from is not s3:\/\/acme\/two/);
  assert.doesNotMatch(await init(restoring('s3://acme/two')), /WARNING/);
  rmSync(path('site/state.json'));
  await init(restoring('s3://acme/one'));
});

test('a site that began with a restore cannot become a new ledger', async (t) => {
  const { init } = await testSite(t);
  await init({ ...SITE, restore: { from: '/backup', fenced: true } });
  assert.match(await init({ ...SITE, archive: { url: 's3://acme/other' } }, 2), /restore is not complete/);
});

test('certificates last five years, shorter ones are replaced, and those that need a revocation are named', async (t) => {
  const { init } = await testSite(t);
  await init({ ...SITE, tls: { days: 90 }, clients: { former: { role: 'writer' }, lowered: { role: 'admin' } } });
  const output = await init({ ...SITE, clients: { lowered: { role: 'reader' } } });
  assert.ok(Date.parse(/well before (\S+),/.exec(output)?.[1] ?? '') > Date.now() + 1_823 * 86_400_000, output);
  assert.match(output, /certificate of lowered keeps its role.*nor revoked: former$/ms);
});
