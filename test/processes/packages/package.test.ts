// Packs both packages in a fresh clone, installs each into an empty folder with one command, then compiles and runs
// programs against it, isolated from this repository. `make package-test` also installs from git, which adds a full
// build.
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { BasicTracerProvider } from '@opentelemetry/sdk-trace-base';
import { parse, stringify } from 'yaml';
import { runSalvage } from '../../../cmd/cli/deploy/run-deploy.ts';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { Collector } from '../../support/collector.ts';
import { checkMirrorUnderChaos, checkWebhookUnderChaos } from '../../support/feed-chaos.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import { deadLinks } from '../../support/page-links.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, temporaryDirectory, until } from '../../support/processes.ts';
import { sized } from '../../support/property-runs.ts';
import { TestS3 } from '../../support/s3.ts';
import { TestMachine } from '../../support/site.ts';
import { WatchedProcess } from '../../support/watched-process.ts';

const ROOT = process.cwd();
const MANIFEST = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { dependencies: object };
const TUTORIAL = readFileSync(join(ROOT, 'docs/first-service.md'), 'utf8');
const IS_LONG = process.env.LEDGERLINE_PACKAGES === 'clone';
/** Allows for a slow registry. A longer wait is treated as no registry being available. */
const INSTALL_MS = 600_000;
const execute = promisify(execFile);

const PROGRAM = `
import { Ledgerline, LedgerlineError, type SubmitReceipt } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';

await using ledger = await Ledgerline.connect(process.env.LEDGERLINE_URL ?? '');
const receipts: SubmitReceipt[] = await Promise.all(
  Array.from({ length: 100 }, (_, at) => ledger.submit({ type: 'packed.v1', key: 'packed-' + at, data: String(at) })),
);
const again = await ledger.submit({ type: 'packed.v1', key: 'packed-0', data: '0' });
let code = '';
try {
  await ledger.submit({ type: 'packed.v1', key: 'packed-0', data: 'other' });
} catch (error) {
  if (!LedgerlineError.is(error)) throw error;
  code = error.code + ' ' + error.outcome;
}
let read = 0;
for await (const transaction of ledger.tail({ to: await ledger.committedOffset() })) read += transaction.type === 'packed.v1' ? 1 : 0;
const store = memoryStore<number>();
await store.write('packed', async (table) => table.set('read', read));
const stored = await store.read('packed', async (table) => table.get('read'));
console.log(JSON.stringify({ committed: receipts.length, duplicate: again.duplicate, code, stored }));
`;

/** Loads the client as a CommonJS service or a Jest test does. */
const COMMONJS_PROGRAM = `import { Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { postgresStore } from '@ledgerline/client/postgres';
import { sqliteStore } from '@ledgerline/client/sqlite';

async function main(): Promise<void> {
  const ledger = await Ledgerline.connect(process.env.LEDGERLINE_URL ?? '');
  const { offset, duplicate } = await ledger.submit({ type: 'packed.v1', key: 'packed-0', data: '0' });
  const stores = [memoryStore, postgresStore, sqliteStore].map((store) => store.name);
  console.log(JSON.stringify({ offset: typeof offset, duplicate, stores }));
  await ledger.close();
}
void main();
`;

/** A service's test that has only the client package, compiled as an ES module or as CommonJS. */
const TESTING_PROGRAM = `import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { type MemoryLedger, memoryLedger, startDevCluster } from '@ledgerline/client/testing';

async function main(): Promise<void> {
  const testing: MemoryLedger = await memoryLedger({ partitions: 2 });
  const { offset } = await testing.ledger.submit({ type: 'packed.v1', data: '' });
  const failure: unknown = await startDevCluster().catch((error: unknown) => error);
  const code = failure instanceof LedgerlineError ? failure.code : '';
  console.log(JSON.stringify({ isLedgerline: testing.ledger instanceof Ledgerline, offset, code }));
  await testing.close();
}
void main();
`;

const JOURNAL_PROGRAM = `
import { type Journal, JournalError, openJournal } from 'ledgerline/journal';

const applied: string[] = [];
const options = {
  directories: [process.cwd() + '/journal'],
  applyPolicy: 'every-transaction',
  applier: { apply: async ({ objects }) => void applied.push(...objects.map(({ key }) => key ?? '')) },
} satisfies Parameters<typeof openJournal>[0];
await using journal: Journal = await openJournal(options);
const id = journal.begin();
journal.log(id, Buffer.from('500'), { key: 'alice' });
const offset = await journal.commit(id);
await journal.applyAll();
const refused = await openJournal(options).catch((error: unknown) => (JournalError.is(error) ? error.code : 'other'));
console.log(JSON.stringify({ offset, applied, refused }));
`;

const cleanups = new Cleanups();
/** The processes on the simulated machines. */
const units = new Cleanups();
let scratch = '';
/** A fresh clone of the repository, with nothing installed or built. */
let clone = '';
/** The reason for an installation failure that was caused by an unreachable registry. */
let trouble: string | undefined;

before(async () => {
  scratch = await temporaryDirectory(cleanups);
  makeClone();
  const [, pack = ''] = /^\$ npm (pack.*?) +#/m.exec(TUTORIAL) ?? assert.fail('the tutorial packs the clone');
  await npm(clone, ...pack.split(' '), '--pack-destination', scratch);
});
after(() => cleanups.run());
cleanups.after(() => units.run());

function makeClone(): void {
  clone = join(scratch, 'clone');
  const git = (cwd: string, ...args: string[]): string => execFileSync('git', args, { cwd, encoding: 'utf8' });
  for (const path of git(ROOT, 'ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0'))
    if (path !== '' && existsSync(join(ROOT, path))) cpSync(join(ROOT, path), join(clone, path));
  git(clone, 'init', '--quiet');
  git(clone, 'add', '--all');
  git(clone, '-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '--quiet', '--no-gpg-sign', '--message', 'clone');
}

const NPM_ENVIRONMENT = { ...process.env, npm_config_prefer_offline: 'true', npm_config_audit: 'false' };

/** Runs npm as a user would, and records a failure that is caused by an unreachable registry. */
async function npm(cwd: string, ...args: string[]): Promise<void> {
  const env = NPM_ENVIRONMENT;
  try {
    await execute('npm', args, { cwd, env, timeout: INSTALL_MS, maxBuffer: 16 * 1024 * 1024 });
  } catch (error) {
    const { stderr, killed } = error as { stderr?: string; killed?: boolean };
    const found = /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ETIMEDOUT|ENOTCACHED|ECONNRESET|ENETUNREACH/.exec(stderr ?? '')?.[0];
    trouble = found ?? (killed === true ? 'it is too slow' : undefined);
    if (trouble === undefined) throw error;
  }
}

/** Runs `npm install ARGS` in an empty folder, and returns the folder. */
async function installed(name: string, ...args: string[]): Promise<string> {
  const directory = join(scratch, name);
  mkdirSync(directory);
  if (trouble === undefined) await npm(directory, 'install', ...args);
  return directory;
}

function tarball(beginning: string): string {
  const name = readdirSync(scratch).find((one) => one.startsWith(beginning) && one.endsWith('.tgz'));
  return join(scratch, name ?? `${beginning} was not packed`);
}

/** Compiles programs, given by file name, against the packages' type declarations, which are checked too. */
async function compile(directory: string, programs: Readonly<Record<string, string>>, options: object = {}): Promise<void> {
  for (const [file, text] of Object.entries(programs)) writeFileSync(join(directory, file), text);
  const compilerOptions = {
    target: 'ES2023',
    lib: ['ES2023', 'ESNext.Disposable'],
    module: 'NodeNext',
    strict: true,
    typeRoots: [join(ROOT, 'node_modules/@types')],
    types: ['node'],
    ...options,
  };
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: Object.keys(programs) }));
  await execute(join(ROOT, 'node_modules/.bin/tsc'), ['-p', directory]);
}

async function outputOf(cwd: string, file: string, env: NodeJS.ProcessEnv = {}): Promise<unknown> {
  const { stdout, stderr } = await execute(process.execPath, [file], { cwd, env: { ...process.env, ...env }, timeout: 60_000 });
  assert.equal(stderr, '');
  return JSON.parse(stdout);
}

/** Starts the node of a bundle as its unit does, on one loopback address. `make systemd-test` runs install.sh. */
function startUnit(host: string): WatchedProcess {
  const etc = join(scratch, 'site', host, 'etc');
  const [, words = ''] = /^ExecStart=ledgerline (.*)$/m.exec(readFileSync(join(etc, 'systemd/system/ledgerline.service'), 'utf8')) ?? [];
  const env = {
    ...process.env,
    LEDGERLINE_NODE_DATA: join(scratch, host),
    LEDGERLINE_LISTEN_CLIENT: `${host}:7401`,
    LEDGERLINE_LISTEN_PEER: `${host}:7501`,
    LEDGERLINE_METRICS_LISTEN: `${host}:7601`,
  };
  const args = words.replace('/etc', etc).split(' ');
  return new WatchedProcess(units, [join(scratch, 'global/bin/ledgerline'), ...args], { env, stopSignal: 'SIGTERM' });
}

/** Follows docs/operating/first-install.md on three simulated machines, which share one installation of the package. */
async function installByPage(): Promise<void> {
  const path = 'docs/operating/first-install.md';
  // `make systemd-test` runs the rest.
  const page = new Page(path, { before: '## Replace the archive key' });
  const nodes: WatchedProcess[] = [];
  const shell = await OperatorShell.open(cleanups, {
    url: '',
    cwd: scratch,
    env: { ...NPM_ENVIRONMENT, npm_config_prefix: join(scratch, 'global') },
    programs: { ledgerline: `exec '${join(scratch, 'global/bin/ledgerline')}' "$@"`, scp: 'test -f "$2/install.sh"' },
    stubbed: ['ssh'],
    onStubCall: async ({ words: [, host = ''] }) => void nodes.push(startUnit(host)),
  });
  await shell.run(page.next(`sudo npm install --global ./${basename(tarball('ledgerline-0'))}`));
  // The ports are fixed, so each run has its own addresses. Only Linux has more than one on loopback.
  const hosts = needs('Linux') ? ['127.0.0.1'] : [2, 3, 4].map((last) => `127.${(process.pid >> 8) & 255}.${process.pid & 255}.${last}`);
  const site = parse(/```yaml\n(.*?)```/s.exec(readFileSync(path, 'utf8'))?.[1] ?? '');
  const archive = { url: `file://${await temporaryDirectory(cleanups)}` };
  writeFileSync(join(scratch, 'site.yaml'), stringify({ ...site, hosts, archive }));
  await shell.run(page.next('ledgerline deploy init'));
  await shell.run(page.next('for host'), { values: { 'n1 n2 n3': hosts.join(' ') } });
  const environment = page.next('. site/operator.env');
  await shell.repeat(`${environment}; ${page.next('ledgerline status --check')}`).catch((error: unknown) => {
    assert.fail([error, ...nodes.map((node) => node.report())].join('\n'));
  });
  for (const command of ['grants set', 'accounts open', 'accounts open', 'transfer', 'gateway token create'])
    await shell.run(`${environment}; ${page.next(`ledgerline ${command}`)}`);
  page.end();
  const pay = `${environment}; LEDGERLINE_TLS_CERTIFICATE=site/certs/payments.crt LEDGERLINE_TLS_KEY=site/certs/payments.key ledgerline transfer`;
  await shell.run(`${pay} --key pay:1 --from wallets:alice --to shop --amount 12.00`);
  const refused = await shell.run(`${pay} --key pay:2 --from bank --to shop --units 100`, { exit: 1 });
  assert.match(refused.err, /FORBIDDEN.*lacks the right `debit` on account "bank"/);
  await units.run();

  // A backup of a surviving disk must name the installed key, because the restored nodes use that path.
  const restore = { from: archive.url, fenced: true };
  writeFileSync(join(scratch, 'site.yaml'), stringify({ hosts, archive: { url: `${archive.url}-2` }, restore }));
  await shell.run('ledgerline deploy init site.yaml --out site');
  const [survivor = '', backup, machine] = [hosts[0], join(scratch, 'left'), new TestMachine(join(scratch, 'machine'))];
  const context = { env: {}, signal: AbortSignal.timeout(INSTALL_MS), isTerminal: false, streams: { out() {}, err() {} } };
  await runSalvage({ bundle: join(scratch, 'site', survivor), backup, directories: [join(scratch, survivor)] }, context, machine);
  const manifest = JSON.parse(readFileSync(join(backup, 'manifest.json'), 'utf8'));
  assert.equal(manifest.archive.keyFile, join(machine.root, 'etc/ledgerline/archive.key'));
}

/** Starts the dev cluster of docs/first-service.md from the same package. */
async function startDev(command = join(scratch, 'global/bin/ledgerline')): Promise<string> {
  const args = ['dev', '--nodes', '1', '--base-port', '0', '-o', 'json'];
  const dev = new WatchedProcess(cleanups, [command, ...args], { cwd: scratch, stopSignal: 'SIGTERM' });
  return dev.waitFor((out) => (JSON.parse(out.slice(0, out.indexOf('\n') + 1)) as { url: string }).url);
}

/** Runs the program of docs/first-service.md, and checks the documented calls and their responses. */
async function followFirstSteps(directory: string, url: string): Promise<void> {
  const program = /^```js\n(.*?)^```$/ms.exec(TUTORIAL)?.[1] ?? assert.fail('the page has a program');
  await compile(directory, { 'pay.mts': program }, { noEmit: true });
  writeFileSync(join(directory, 'pay.mjs'), program);
  const calls = [...TUTORIAL.matchAll(/^\$ node pay\.js (.*)\n(.*)$/gm)];
  assert.equal(calls.length, 3);
  for (const [, args = '', answer] of calls) {
    const options = { cwd: directory, env: { ...process.env, LEDGERLINE_URL: url }, timeout: 60_000 };
    const { stdout } = await execute(process.execPath, ['pay.mjs', ...args.split(' ')], options);
    assert.equal(stdout, `${answer}\n`);
  }
}

/** Starts the tutorial's service in the clone, in which only `npm pack` has run, and sends the documented requests. */
async function followServiceStep(url: string): Promise<void> {
  const [, program = ''] = /^\$ node (build\S+)/m.exec(TUTORIAL) ?? [];
  const [port] = await freePorts(1);
  const env = { ...process.env, LEDGERLINE_URL: url, PORT: String(port) };
  const service = new WatchedProcess(cleanups, [process.execPath, program], { cwd: clone, env, stopSignal: 'SIGKILL' });
  await service.waitFor((out) => assert.match(out, /^listening/));
  const calls = [...TUTORIAL.matchAll(/^\$ curl 127\.0\.0\.1:8080(\S+)(?: -H 'Idempotency-Key: (\S+)' -d '(.*)')?\n(.*)$/gm)];
  assert.equal(calls.length, TUTORIAL.split('$ curl').length - 1);
  for (const [line, path = '', key = '', body, answer] of calls) {
    const init = body === undefined ? {} : { method: 'POST', headers: { 'idempotency-key': key }, body };
    assert.equal(await (await fetch(`http://127.0.0.1:${port}${path}`, init)).text(), `${answer}\n`, line);
  }
}

async function checkJournal(server: string): Promise<void> {
  await compile(server, { 'journal.mts': JOURNAL_PROGRAM });
  assert.deepEqual(await outputOf(server, 'journal.mjs'), { offset: 1, applied: ['alice'], refused: 'LOCKED' });
}

/**
 * One node of the installed package, with the given settings. `run` executes a command against it. `start` starts one,
 * and waits until `probe` resolves.
 */
async function startNode(name: string, settings: object, variables: NodeJS.ProcessEnv = {}) {
  const [client, peer] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const command = join(scratch, 'global/bin/ledgerline');
  const options = { cwd: scratch, env: { ...process.env, ...variables, LEDGERLINE_URL: `ledgerline://${client}` } };
  const run = async (line: string) => (await execute(command, line.split(' '), { ...options, encoding: 'latin1' })).stdout;
  const start = (line: string, probe: () => Promise<unknown>) =>
    new WatchedProcess(units, [command, ...line.split(' ')], { ...options, stopSignal: 'SIGKILL' }).waitFor(probe);
  const cluster = { initialMembers: [{ id: 'n1', peer, client }] };
  const config = { node: { id: 'n1', data: join(scratch, name) }, listen: { client, peer }, cluster, ...settings };
  writeFileSync(join(scratch, `${name}.yaml`), stringify(config));
  await start(`serve --config ${name}.yaml`, async () => assert.ok(await run('health')));
  return { url: options.env.LEDGERLINE_URL, run, start };
}

test('the packed server and client work together when installed in separate folders', async (context) => {
  const service = await installed('service', tarball('ledgerline-client-'));
  if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);

  await installByPage();
  const url = await startDev();
  await compile(service, { 'service.mts': PROGRAM, 'testing.mts': TESTING_PROGRAM });
  const answer = await outputOf(service, 'service.mjs', { LEDGERLINE_URL: url });
  assert.deepEqual(answer, { committed: 100, duplicate: true, code: 'KEY_REUSED none', stored: 100 });

  await followFirstSteps(service, url);
  await followServiceStep(url);

  const commonjs = join(service, 'commonjs');
  mkdirSync(commonjs);
  writeFileSync(join(commonjs, 'package.json'), '{}\n');
  await compile(commonjs, { 'service.ts': COMMONJS_PROGRAM, 'testing.ts': TESTING_PROGRAM }, { module: 'commonjs' });
  const stores = ['memoryStore', 'postgresStore', 'sqliteStore'];
  assert.deepEqual(await outputOf(commonjs, 'service.js', { LEDGERLINE_URL: url }), { offset: 'number', duplicate: true, stores });

  for (const [directory, file] of [
    [service, 'testing.mjs'],
    [commonjs, 'testing.js'],
  ] as const)
    assert.deepEqual(await outputOf(directory, file), { isLedgerline: true, offset: 1, code: 'INVALID' });

  await checkJournal(join(scratch, 'global/lib'));
});

test('both packages install together without an unsupported engine', async (context) => {
  const directory = await installed('both', '--engine-strict', tarball('ledgerline-0'), tarball('ledgerline-client-'));
  if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);
  const isInstalled = (name: string): boolean => existsSync(join(directory, 'node_modules', name));
  assert.deepEqual(['level', 'fastify', 'pino', '@aws-sdk', '@opentelemetry'].filter(isInstalled), ['level']);
});

for (const [feed, check] of sized({ quick: [], full: Object.entries({ mirror: checkMirrorUnderChaos, webhook: checkWebhookUnderChaos }) }))
  test(`two instances of the installed ${feed} pass a chaos run`, { skip: needs('PostgreSQL') }, async (context) => {
    const directory = await installed(feed, tarball('ledgerline-0'));
    if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);
    await check(context, join(directory, 'node_modules/.bin/ledgerline'));
  });

test('the installed server imports, exports a workbook, serves the console and sends traces', async (context) => {
  if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);
  context.after(() => units.run());
  const collector = await Collector.open();
  context.after(() => collector.close());
  const { url, run, start } = await startNode('traced', { tracing: { endpoint: collector.endpoint } });

  await run('accounts open bank shop --asset EUR/2 --min none');
  writeFileSync(join(scratch, 'transfers.csv'), 'id,from,to,amount\ninvoice-1,bank,shop,12.00\n');
  await run('import --transfers transfers.csv');
  assert.match(await run('accounts statement shop -o csv'), /invoice-1.*12\.00/);
  assert.match(await run('accounts statement shop -o xlsx'), /^PK.*xl\/workbook\.xml/s);

  const gateway = `127.0.0.1:${(await freePorts(1))[0]}`;
  await start(`gateway --listen ${gateway}`, () => fetch(`http://${gateway}/livez`));
  assert.match(await (await fetch(`http://${gateway}/`)).text(), /console\.js/);

  const ledger = await Ledgerline.connect(url, { tracer: new BasicTracerProvider().getTracer('service') });
  await ledger.submit({ type: 'traced.v1', data: '' }).finally(() => ledger.close());
  await until('the node sends a span', () => collector.spans.some(({ instance }) => instance === 'n1'));
});

test('the installed server archives to S3', { skip: needs('SeaweedFS') }, async (context) => {
  if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);
  context.after(() => units.run());
  const s3 = await TestS3.start(units);
  const url = s3.newUrl();
  const { run } = await startNode('archived', { archive: { url, credentials: 'static' } }, s3.env);
  await run('submit hello');
  await until('the archive has a chunk', async () => (await s3.list(url)).some(({ name }) => name.includes('chunk')));
});

test('the packages include their licence, omit development files, and depend only on published packages', (context) => {
  if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);
  const packages = [
    { path: 'global/lib/node_modules/ledgerline', expected: Object.keys(MANIFEST.dependencies).sort() },
    { path: 'service/node_modules/@ledgerline/client', expected: ['@grpc/grpc-js', 'protobufjs'] },
  ];
  for (const { path, expected } of packages) {
    const root = join(scratch, path);
    assert.equal(readFileSync(join(root, 'LICENSE'), 'utf8'), readFileSync(join(ROOT, 'LICENSE'), 'utf8'));
    const files = readdirSync(root, { recursive: true, encoding: 'utf8' });
    assert.deepEqual(
      files.filter(
        (name) =>
          !name.startsWith('node_modules/') &&
          /(^|\/)test\/|(^|(?<!^dist|^dist\/commonjs)\/)src\/|\.test\.|(?<!\.d|\bexamples\/.*)\.ts$|tsbuildinfo/.test(name),
      ),
      [],
    );
    const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { dependencies: object };
    assert.deepEqual(Object.keys(dependencies).sort(), expected);
  }
});

test('both installed packages have the manual with working links, and packing leaves the clone unchanged', (context) => {
  if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);
  for (const path of ['global/lib/node_modules/ledgerline', 'service/node_modules/@ledgerline/client']) {
    const root = join(scratch, path);
    const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((name) => !name.startsWith('node_modules/'));
    assert.ok(
      files.some((name) => name.endsWith('docs/README.md')),
      path,
    );
    const script = files.find((name) => name.endsWith('docs/resubmit.py')) ?? assert.fail(`${path} lacks resubmit.py`);
    assert.equal(readFileSync(join(root, script), 'utf8'), readFileSync(join(ROOT, 'docs/resubmit.py'), 'utf8'));
    assert.deepEqual(
      deadLinks(files, (name) => readFileSync(join(root, name), 'utf8')),
      [],
    );
  }
  assert.equal(execFileSync('git', ['status', '--porcelain'], { cwd: clone, encoding: 'utf8' }), '');
  assert.equal(existsSync(join(clone, 'client-sdk/manual')), false);
});

test('the package has everything that its Compose file needs to build the image', async (context) => {
  if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);
  const deploy = join(scratch, 'global/lib/node_modules/ledgerline/deploy');
  const compose = parse(readFileSync(join(deploy, 'compose.yaml'), 'utf8')) as Record<string, { build: Record<string, string> }>;
  const { context: relative = '', dockerfile = '' } = compose['x-image']?.build ?? {};
  const cwd = join(deploy, relative);
  const [, script = ''] = /^RUN \["node", "(.*)", "\/image"\]$/m.exec(readFileSync(join(cwd, dockerfile), 'utf8')) ?? [];
  const image = join(scratch, 'image');
  await execute(process.execPath, [script, image], { cwd });
  assert.ok(existsSync(join(image, 'app/health-check.mjs')));
  const { version } = JSON.parse(readFileSync(join(ROOT, 'node_modules/pino/package.json'), 'utf8')) as { version: string };
  assert.deepEqual(JSON.parse(readFileSync(join(image, `app/bundled/pino@${version}/package.json`), 'utf8')), { name: 'pino', version });
  await startDev(join(image, 'app/build/bin/ledgerline.js'));
});

test('the server installs from a git URL without a C compiler', {
  skip: IS_LONG ? false : 'long form: make package-test',
}, async (context) => {
  const compiler = join(scratch, 'compiler');
  writeFileSync(compiler, '#!/bin/sh\ntouch "$0.called"\nexit 1\n', { mode: 0o755 });
  Object.assign(NPM_ENVIRONMENT, { CC: compiler, CXX: compiler });
  const directory = await installed('from-git', `git+file://${clone}`);
  if (trouble !== undefined) return context.skip(`needs the npm registry: ${trouble}`);
  assert.equal(existsSync(`${compiler}.called`), false, 'the compiler was not called');
  const { stdout } = await execute('npx', ['--no-install', 'ledgerline', '--version'], { cwd: directory, timeout: 60_000 });
  assert.match(stdout, /^\d+\.\d+\.\d+$/m);
  await checkJournal(directory);
});
