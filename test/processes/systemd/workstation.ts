// The operator's workstation on the network of test/rigs/systemd.sh, with the store, the database and the service that
// the steps of one process share.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type NetConnectOpts, type Socket } from 'node:net';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { stringify } from 'yaml';
import { VERSION } from '../../../rpc/version.ts';
import { PublishedStream } from '../../support/brokers/published-stream.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { commandsIn, readPage, yamlIn } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { Cleanups, SETTLE_MS, temporaryDirectory, until } from '../../support/processes.ts';
import { TestS3 } from '../../support/s3.ts';

export const RIG = `bash '${resolve('test/rigs/systemd.sh')}'`;
export const WORKSTATION = '10.95.0.1';
export const HOSTS = ['n1', 'n2', 'n3'];
export const INSTALL = 'docs/operating/first-install.md';
export const RESTORE = 'docs/operating/restore.md';

const cleanups = new Cleanups();
export const directory = await temporaryDirectory(cleanups);
export const [s3, postgres] = await Promise.all([TestS3.start(cleanups), TestPostgres.start(cleanups)]);
const programs = {
  ssh: `[ "$1" != -t ] || shift; exec ${RIG} ssh "$@"`,
  scp: `case $2 in *:*) ssh "\${2%:*}" tar c "\${2#*:}" | tar x ;; *) eval "to=\\\${$#}"; shift
    for from; do [ "$from" = "$to" ] || tar c -C "$(dirname "$from")" "$(basename "$from")" | ssh "\${to%:}" tar x; done ;; esac`,
};
export const shell = await OperatorShell.open(cleanups, {
  url: '',
  cwd: directory,
  programs,
  env: { RIG_DIR: process.env.RIG_DIR, RIG_BASE: process.env.RIG_BASE, RIG_INSIDE: '1' },
});
export const certs = join(directory, 'site/certs');
export const tlsOf = (name: string) => ({ ca: `${certs}/ca.crt`, certificate: `${certs}/${name}.crt`, key: `${certs}/${name}.key` });
export const site: Record<string, unknown> = {};
export const delivered: string[] = [];
/** The offset of each acknowledged key. */
export const paid = new Map<string, number>();
let hasFailed = false;
after(() => cleanups.run());

export function step(name: string, body: () => Promise<void>): void {
  test(name, async () => {
    assert.ok(!hasFailed, 'an earlier step failed');
    hasFailed = true;
    await body().catch(async (error: unknown) => {
      await printJournals();
      throw error;
    });
    hasFailed = false;
  });
}

/** The machines are deleted after the test, and with them the reason why a unit exited. */
async function printJournals(): Promise<void> {
  const journal = `sudo journalctl --no-pager --lines 80 --unit 'ledgerline*'`;
  for (const host of HOSTS) console.log((await shell.run(`ssh ${host} "${journal}" || true`)).out);
}

function forward(port: number, target: NetConnectOpts): (link: 'cut' | 'up') => void {
  const sockets = new Set<Socket>();
  let isCut = false;
  const server = createServer((socket) => {
    if (isCut) return void socket.destroy();
    sockets.add(socket);
    pipeline(socket.unref(), connect(target).unref(), socket, () => sockets.delete(socket));
  });
  server.listen(port, WORKSTATION).unref();
  return (link) => {
    isCut = link === 'cut';
    for (const socket of sockets) socket.destroy();
  };
}

/** Updates `site.yaml`, with the bucket of the test in place of the manual's. */
export function edit(keys: object): void {
  writeFileSync(join(directory, 'site.yaml'), stringify(Object.assign(site, keys)).replaceAll('acme-ledger', 'ledgerline'));
}

export const asOperator = (command: string) => shell.run(`. site/operator.env; ${command}`);
export const healthy = () => shell.repeat('. site/operator.env; ledgerline status --check');
export const [INIT = '', INSTALL_ALL = ''] = commandsIn(readPage(`${INSTALL}#3-install-the-bundles`));

/** Runs a loop of the manual with a timeout for each host, and fails at an error. Returns the output. */
export async function onAll(loop: string): Promise<string> {
  let output = '';
  for (const host of HOSTS) output += (await shell.run(loop, { values: { 'n1 n2 n3': host, '|| break': '|| exit 1' } })).out;
  return output;
}

export const apply = (script = 'install.sh') => shell.run(INIT).then(() => onAll(INSTALL_ALL.replace('install.sh', script)));
export const connectService = () =>
  Ledgerline.connect('ledgerline://n1:7401,n2:7401,n3:7401', { tls: tlsOf('payments'), defaultDeadlineMs: SETTLE_MS });
export const pay = (ledger: Ledgerline, key: string) => ledger.accounts().transfer({ key, from: 'wallets:alice', to: 'shop', amount: 1n });

/** No payment may fail while `body` runs. */
export async function underPayments(body: () => Promise<unknown>): Promise<void> {
  await using ledger = await connectService();
  let isOver = false;
  const payments = async (): Promise<void> => {
    for (; !isOver; await sleep(250)) paid.set(`pay:${paid.size}`, (await pay(ledger, `pay:${paid.size}`)).offset);
  };
  await Promise.all([payments(), body().finally(() => (isOver = true))]);
}

export async function checkPaidOnce(): Promise<void> {
  await healthy();
  await using ledger = await connectService();
  assert.equal((await ledger.accounts().get('shop'))?.balance, BigInt(paid.size));
  for (const [key, offset] of paid) assert.equal((await pay(ledger, key)).offset, offset, key);
}

/** Makes a payment, waits for both feeds, and compares their keys and offsets with `paid` and with `others`. */
export async function checkFeeds(others: ReadonlyMap<string, number> = new Map()): Promise<void> {
  const [pool, key] = [postgres.pool(), `pay:${paid.size}`];
  await underPayments(async () => {});
  const expected = new Map([...paid, ...others]);
  const isCompared = ([each]: readonly [string, number]): boolean => /^pay:\d+$/.test(each) || others.has(each);

  // A restore sends a key again with a new offset, so the latest event counts.
  const events = () => delivered.map((body) => JSON.parse(body).data).map((event) => [event.key, Number(event.offset)] as const);
  const sent = () => new Map(events().filter(isCompared));
  await until('the webhook delivers', () => sent().get(key) === paid.get(key));
  assert.deepEqual(sent(), expected);

  const query = { text: 'SELECT key, log_offset::integer FROM ledger.transactions', rowMode: 'array' } as const;
  const copied = async () => new Map((await pool.query<[string, number]>(query)).rows.filter(isCompared));
  await until('the mirror copies', async () => (await copied()).get(key) === paid.get(key));
  assert.deepEqual(await copied(), expected);
}

export const loseDisk = (host: string) => shell.run(`ssh ${host} 'sudo systemctl stop ledgerline && sudo rm -rf /var/lib/ledgerline*'`);

export function writeCredentials(env = s3.env): void {
  const variables = Object.entries({ ...env, AWS_ENDPOINT_URL_S3: `http://${WORKSTATION}:9000` });
  writeFileSync(join(directory, 's3.env'), variables.map((pair) => pair.join('=')).join('\n'));
}

export const onEach = (command: string, hosts = HOSTS) => Promise.all(hosts.map((host) => shell.run(`ssh ${host} '${command}'`)));

/** npm is slow, so it runs once for each version, and the machines copy the result. */
export async function installPackage(version: string): Promise<void> {
  const [install = ''] = commandsIn(readPage(`${INSTALL}#1-install`));
  const [files, copy] = ['bin/ledgerline lib/node_modules/ledgerline', `/share/${version}.tar`];
  await shell.run(
    `ssh ops 'cd /share; [ -e ${copy} ] || { ${install.replace(VERSION, version)} && tar cf ${copy} -C /usr/local ${files}; }'`,
  );
  await onEach(`cd /usr/local && sudo rm -rf ${files} && sudo tar xf ${copy}`, [...HOSTS, 'ops']);
}

export async function addService(): Promise<void> {
  await healthy();
  for (const command of commandsIn(readPage(`${INSTALL}#5-add-a-service`))) await asOperator(command);
}

/** Returns the function that cuts or restores the machines' link to the store. */
export function offerStore() {
  writeCredentials();
  return forward(9000, { host: '127.0.0.1', port: Number(new URL(s3.endpoint).port) });
}

/** Starts the webhook's receiver, and returns the manual's keys for gateways and feeds. */
export async function offerFeeds() {
  forward(5432, { path: `${postgres.address.host}/.s.PGSQL.5432` });
  writeFileSync(join(directory, 'books.url'), `postgres://postgres@${WORKSTATION}/postgres?sslmode=disable`);
  const receiver = createHttpServer(async (request, response) => {
    if (request.url === '/?a=$b&c=%20') delivered.push(await text(request));
    response.setHeader('connection', 'close').end();
  });
  await once(receiver.listen(8080, WORKSTATION).unref(), 'listening');
  const keys = yamlIn(`${INSTALL}#gateways-and-feeds`);
  Object.assign(keys.webhooks.orders, { to: `http://${WORKSTATION}:8080/?a=$b&c=%20`, from: 'now', args: ['--allow-http'] });
  return keys;
}

/** Starts a broker, and returns its stream with the manual's keys for a publisher. */
export async function offerStream() {
  const stream = await PublishedStream.start(cleanups, WORKSTATION);
  const files = { credentialsFile: 'events.json', brokerCa: 'broker-ca.crt' };
  writeFileSync(join(directory, files.credentialsFile), await stream.fileFor('--credentials-file'));
  writeFileSync(join(directory, files.brokerCa), await stream.fileFor('--broker-ca'));
  return { stream, publisher: { ...yamlIn(`${INSTALL}#gateways-and-feeds`, 1).publishers.events, ...stream.settings, ...files } };
}

export async function removeSite(): Promise<void> {
  await onEach('sudo systemctl stop "ledgerline*" && sudo rm -rf n? left /{etc,var/lib,var/log,etc/systemd/system{,/*.wants}}/ledgerline*');
  await shell.run('rm -rf site');
  paid.clear();
  delivered.length = 0;
}
