// Runs the commands of docs/quickstarts as printed, against `ledgerline dev --tls`: through a proxy that loses and
// refuses responses, directly, and after kill -9. A language that is not installed is skipped.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { needs } from '../../support/prerequisites.ts';
import { type CleanupScope, exitOf, firstLine, startCommand } from '../../support/processes.ts';

const FOLDER = 'docs/quickstarts';
const INVOICE = 'invoice-4711';
/** With an empty build cache, Go first compiles its standard library. */
const RUN_MS = 360_000;
/** Go must not download modules or toolchains. */
const OFFLINE = { GOTOOLCHAIN: 'local', GOPROXY: 'off', CGO_ENABLED: '0', no_proxy: '127.0.0.1' };
/** Saves CPU time in Go's compiler: no optimization, no debug information and fewer garbage collections. */
const QUICK_GO_BUILD = { GOFLAGS: "'-gcflags=all=-N -l -dwarf=false'", GOGC: '400' };
/** Saves CPU time in a JVM that runs for only a moment. */
const SHORT_LIVED_JVM = { JDK_JAVA_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' };

interface Dev {
  readonly http: string;
  readonly token: string;
  readonly tls: { readonly ca: string };
}

/** What the proxy does with a payment: lose the response, first calling any function, send a status, or forward it. */
type Fault = 'lose-response' | (() => void) | number | undefined;

const BODIES: Readonly<Record<number, string>> = { 401: '{"code":"UNAUTHENTICATED"}', 409: '{"code":"VOID"}' };

const PROGRAMS = [
  { file: 'pay.py', skip: needs('Python') },
  { file: 'pay.go', skip: needs('Go') },
  { file: 'Pay.java', skip: needs('Java') },
];

function read(name: string): string {
  return readFileSync(`${FOLDER}/${name}`, 'utf8');
}

async function startDev(scope: CleanupScope): Promise<Dev> {
  const child = startCommand(['dev', '--strict-level', '2', '--tls', '--nodes', '1', '--base-port', '0', '-o', 'json']);
  scope.after(async () => void (child.kill('SIGINT') && (await exitOf(child))));
  return JSON.parse(await firstLine(child)) as Dev;
}

/** Forwards plain HTTP to the gateway, and records the keys of the payments. */
async function startProxy(scope: CleanupScope, dev: Dev, faults: Readonly<Record<string, readonly Fault[]>>) {
  const keys: string[] = [];
  const server = createServer((incoming, outgoing) => {
    const key = incoming.headers['idempotency-key'];
    const fault = faults[String(key)]?.[keys.filter((one) => one === key).length];
    if (typeof key === 'string') keys.push(key);
    if (typeof fault === 'number')
      return void incoming.resume().on('end', () => outgoing.writeHead(fault, { 'Retry-After': '0' }).end(BODIES[fault] ?? 'busy'));
    const headers = { ...incoming.headers, host: new URL(dev.http).host };
    const forwarded = request(`${dev.http}${incoming.url}`, {
      method: incoming.method,
      headers,
      ca: readFileSync(dev.tls.ca),
      agent: false,
    });
    forwarded.on('error', () => outgoing.destroy());
    forwarded.on('response', (response) => {
      if (typeof fault === 'function') fault();
      if (fault === undefined) response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
      else response.resume().on('end', () => outgoing.destroy());
    });
    incoming.pipe(forwarded);
  });
  // Closing an idle connection could race with a request, and cost the program an attempt that is not recorded.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  scope.after(async () => void server.close().closeAllConnections());
  return { http: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, keys };
}

/** `kill` sends SIGKILL to the script and its children. */
async function run(script: string, { http, token, tls }: Dev, kill?: AbortSignal): Promise<{ isOk: boolean; out: string; err: string }> {
  const gateway = { LEDGERLINE_HTTP: http, LEDGERLINE_TOKEN: token, LEDGERLINE_TLS_CA: tls.ca };
  const env = { ...process.env, ...OFFLINE, ...QUICK_GO_BUILD, ...SHORT_LIVED_JVM, ...gateway };
  const child = spawn('sh', ['-ec', script], { cwd: FOLDER, env, detached: kill !== undefined });
  kill?.addEventListener('abort', () => process.kill(-(child.pid ?? assert.fail()), 'SIGKILL'));
  const [[status], out, err] = await Promise.all([exitOf(child, RUN_MS), text(child.stdout), text(child.stderr)]);
  return { isOk: status === 0, out, err };
}

/** Kills the script between the commit of the invoice and its receipt, and returns the output of the next run. */
async function rerunAfterKill(scope: CleanupScope, script: string): Promise<string> {
  const dev = await startDev(scope);
  const kill = new AbortController();
  const { http } = await startProxy(scope, dev, { [INVOICE]: [() => kill.abort()] });
  const { isOk, err } = await run(script, { ...dev, http }, kill.signal);
  assert.deepEqual([isOk, kill.signal.aborted], [false, true], err);
  return (await run(script, dev)).out;
}

/** Checks the failure handling of a script, and returns its output from the run with a lost response and a rerun. */
async function exercise(scope: CleanupScope, script: string): Promise<{ first: string; second: string }> {
  const dev = await startDev(scope);
  const flaky = await startProxy(scope, dev, { [INVOICE]: ['lose-response', 429, 503], 'invoice-4712': ['lose-response'] });
  const first = await run(script, { ...dev, http: flaky.http });
  assert.ok(first.isOk, first.err);
  assert.deepEqual([...new Set(flaky.keys)], ['top-up-1', INVOICE, 'invoice-4712']);
  const second = await run(script, dev);
  assert.ok(second.isOk, second.err);

  const down = await startProxy(scope, dev, { [INVOICE]: Array(9).fill(503) });
  const unknown = await run(script, { ...dev, http: down.http });
  assert.match(unknown.err, /outcome unknown.*same key/);
  assert.deepEqual([unknown.isOk, down.keys.filter((key) => key !== 'top-up-1')], [false, Array(5).fill(INVOICE)]);

  for (const [faults, isUnknown] of [
    [['lose-response', 429, 401], true],
    [[503, 401], true],
    [[503, 409], false],
  ] as const) {
    const proxy = await startProxy(scope, dev, { [INVOICE]: faults });
    const { isOk, err } = await run(script, { ...dev, http: proxy.http });
    assert.equal(isOk, false, `${faults}: ${err}`);
    if (isUnknown) assert.match(err, /outcome unknown/, `${faults}: ${err}`);
    else assert.doesNotMatch(err, /outcome unknown/, `${faults}: ${err}`);
  }

  const rejected = await run(script, { ...dev, token: 'wrong' });
  assert.match(rejected.err, /UNAUTHENTICATED/);
  assert.doesNotMatch(rejected.err, /outcome unknown/);
  assert.deepEqual([rejected.isOk, rejected.out], [false, '']);
  return { first: first.out, second: second.out };
}

test('the code on the page is an excerpt of pay.py', () => {
  const excerpts = [...read('README.md').matchAll(/^```(?:python|go|java)\n([\s\S]+?)^```/gm)];
  assert.ok(excerpts.length > 0);
  for (const [, excerpt = ''] of excerpts) assert.ok(read('pay.py').includes(excerpt));
});

for (const { file, skip } of PROGRAMS) {
  test(`${file} pays once despite a lost response or a kill, and keeps an unknown outcome`, { skip }, async (context) => {
    const page = read('README.md');
    const command = new RegExp(`\\| \`(.* ${file})\``).exec(page)?.[1] ?? assert.fail('no command');
    const printed = /^```text\n([\s\S]+?)^```/m.exec(page)?.[1] ?? assert.fail('no output');
    assert.deepEqual(await exercise(context, command), {
      first: printed.replace(`${INVOICE}: paid`, `${INVOICE}: already paid`),
      second: printed.replaceAll(': paid', ': already paid'),
    });
    assert.equal(await rerunAfterKill(context, command), printed.replaceAll(': paid', ': already paid'));
  });
}

test('the curl commands pay once despite a lost response or a kill, and keep an unknown outcome', {
  skip: needs('curl'),
}, async (context) => {
  const script = [...read('README.md').matchAll(/^```sh\n([\s\S]+?)^```/gm)].map(([, block]) => block).join('');
  const { first, second } = await exercise(context, script);
  const outcomes = (out: string): unknown[] => {
    const [, topUp, invoice, decline, message, account, payment] = out
      .trim()
      .split('\n')
      .map((line) => (/^[[{]/.test(line) ? JSON.parse(line) : line));
    return [topUp.duplicate, invoice.duplicate, decline.reason, message, account.balance, payment.status];
  };
  assert.deepEqual(outcomes(first), [false, true, 'INSUFFICIENT_FUNDS', 'invoice-4712: declined', '3800', 'committed']);
  assert.deepEqual(outcomes(second), [true, true, 'INSUFFICIENT_FUNDS', 'invoice-4712: declined', '3800', 'committed']);
  assert.deepEqual(outcomes(await rerunAfterKill(context, script)), outcomes(second));
});
