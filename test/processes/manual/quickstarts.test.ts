// Runs the commands of docs/quickstarts as printed, against `ledgerline dev --tls`: through a proxy that loses and
// replaces responses, directly, and after kill -9. test/processes/clients covers the other retry rules of the clients.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { CLIENT_PYTHON, JACKSON_JARS, needs } from '../../support/prerequisites.ts';
import { type CleanupScope, exitOf, firstLine, startCommand, temporaryDirectory } from '../../support/processes.ts';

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

/** A response of the proxy's own. With `isStalled`, its body never ends. */
interface Reply {
  readonly status: number;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly isStalled?: true;
}

/**
 * What the proxy does with a payment: lose the response, first calling any function; commit it, but return the 401
 * of a repeat on another gateway; reply itself; or forward it.
 */
type Fault = 'lose-response' | (() => void) | 'hidden-retry' | Reply | undefined;

const MAINTENANCE: Reply = { status: 200, body: '<html>Back soon</html>' };
const UNKNOWN = /outcome unknown.*same key/s;

/** `setUp` is a script that makes the client available to the command. It can write to `directory`. */
const PROGRAMS = [
  {
    file: 'pay.py',
    skip: needs('httpx'),
    setUp: (directory: string) => `export PYTHONPATH=../../client-sdk/python/src PYTHONPYCACHEPREFIX='${directory}'
      python3() { command '${CLIENT_PYTHON}' "$@"; }`,
  },
  { file: 'pay.go', skip: needs('Go'), setUp: () => '' },
  {
    file: 'Pay.java',
    skip: needs('Java', 'Jackson'),
    setUp: (directory: string) => `export CLASSPATH='${[join(directory, 'classes'), ...JACKSON_JARS].join(delimiter)}'
      [ -d '${directory}/classes' ] ||
        javac -J-XX:TieredStopAtLevel=1 -encoding UTF-8 -d '${directory}/classes' $(find ../../client-sdk/java/src/main -name '*.java')`,
  },
];

function problem(status: number, code: string): Reply {
  const document = {
    type: `urn:ledgerline:error:${code}`,
    title: code,
    status,
    detail: code,
    code,
    outcome: 'none',
    reason: null,
    hint: 'the hint',
  };
  return { status, body: JSON.stringify(document), headers: { 'content-type': 'application/problem+json' } };
}

function receipt(fields: object): Reply {
  return { status: 200, body: JSON.stringify({ partition: 1, offset: 3, duplicate: false, durable: true, key: INVOICE, ...fields }) };
}

/** The shell blocks of the curl quickstart. `sleep` prints its delay instead of waiting. */
function curlBlocks(): string[] {
  const section = read('README.md').split('## Quickstart: curl')[1] ?? '';
  return [...section.matchAll(/^```sh\n([\s\S]+?)^```/gm)].map(([, block]) => `sleep() { echo "sleep $1" >&2; }\n${block}`);
}

function read(name: string): string {
  return readFileSync(`${FOLDER}/${name}`, 'utf8');
}

async function startDev(scope: CleanupScope): Promise<Dev> {
  const child = startCommand(['dev', '--tls', '--nodes', '1', '--base-port', '0', '-o', 'json']);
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
    const reply = ({ status, headers, body = '', isStalled }: Reply): void => {
      outgoing.writeHead(status, headers).write(body);
      if (!isStalled) outgoing.end();
    };
    if (typeof fault === 'object') return void incoming.resume().on('end', () => reply(fault));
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
      else response.resume().on('end', () => (fault === 'hidden-retry' ? reply(problem(401, 'UNAUTHENTICATED')) : outgoing.destroy()));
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
async function run(script: string, { http, token, tls }: Dev, kill?: AbortSignal) {
  const gateway = { LEDGERLINE_HTTP: http, LEDGERLINE_TOKEN: token, LEDGERLINE_TLS_CA: tls.ca };
  const env = { ...process.env, ...OFFLINE, ...QUICK_GO_BUILD, ...SHORT_LIVED_JVM, ...gateway };
  const child = spawn('sh', ['-ec', script], { cwd: FOLDER, env, detached: kill !== undefined });
  kill?.addEventListener('abort', () => process.kill(-(child.pid ?? assert.fail()), 'SIGKILL'));
  const [[status], out, err] = await Promise.all([exitOf(child, RUN_MS), text(child.stdout), text(child.stderr)]);
  return { isOk: status === 0, status, out, err };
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
  const flaky = await startProxy(scope, dev, {
    [INVOICE]: [MAINTENANCE, 'lose-response', { status: 429 }, { status: 503 }],
    'invoice-4712': ['lose-response'],
  });
  const first = await run(script, { ...dev, http: flaky.http });
  assert.ok(first.isOk, first.err);
  assert.deepEqual([...new Set(flaky.keys)], ['top-up-1', INVOICE, 'invoice-4712']);
  const second = await run(script, dev);
  assert.ok(second.isOk, second.err);

  const cases: readonly (readonly [Fault[], boolean])[] = [
    [Array(9).fill('hidden-retry'), true],
    [['lose-response', { status: 429 }, problem(403, 'FORBIDDEN')], true],
    [[{ status: 503 }, problem(409, 'VOID')], false],
  ];
  for (const [faults, isUnknown] of cases) {
    const proxy = await startProxy(scope, dev, { [INVOICE]: faults });
    const { isOk, out, err } = await run(script, { ...dev, http: proxy.http });
    assert.deepEqual([isOk, proxy.keys.at(-1)], [false, INVOICE], err);
    assert.doesNotMatch(out, /invoice-4711/);
    if (isUnknown) assert.match(err, UNKNOWN);
    else assert.doesNotMatch(err, UNKNOWN);
  }

  const rejected = await run(script, { ...dev, token: 'wrong' });
  assert.match(rejected.err, /UNAUTHENTICATED/);
  assert.deepEqual([rejected.isOk, rejected.out], [false, '']);
  return { first: first.out, second: second.out };
}

test('the code on the page is an excerpt of pay.py', () => {
  const excerpts = [...read('README.md').matchAll(/^```(?:python|go|java)\n([\s\S]+?)^```/gm)];
  assert.ok(excerpts.length > 0);
  for (const [, excerpt = ''] of excerpts) assert.ok(read('pay.py').includes(excerpt));
});

for (const { file, skip, setUp } of PROGRAMS) {
  test(`${file} pays once despite a lost response or a kill, and keeps an unknown outcome`, { skip }, async (context) => {
    const page = read('README.md');
    const directory = mkdtempSync(join(tmpdir(), 'quickstart-'));
    context.after(() => rmSync(directory, { recursive: true }));
    const command = `${setUp(directory)}\n${new RegExp(`\\| \`([^|]*${file}"?)\``).exec(page)?.[1] ?? assert.fail('no command')}`;
    const printed = /^```text\n([\s\S]+?)^```/m.exec(page)?.[1] ?? assert.fail('no output');
    assert.deepEqual(await exercise(context, command), {
      first: printed.replace(`${INVOICE}: paid`, `${INVOICE}: already paid`),
      second: printed.replaceAll(': paid', ': already paid'),
    });
    assert.equal(await rerunAfterKill(context, command), printed.replaceAll(': paid', ': already paid'));
  });
}

test('the curl commands pay once despite a lost response or a kill, and keep an unknown outcome', {
  skip: needs('curl', 'jq'),
}, async (context) => {
  const script = curlBlocks().join('');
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

test("the curl function trusts only the gateway's responses", { skip: needs('curl', 'jq') }, async (context) => {
  const dev = await startDev(context);
  const [api = '', open] = curlBlocks();
  assert.equal((await run(api + open, dev)).status, 0);
  const pay = async (faults: readonly Fault[], key = INVOICE, setUp = '') => {
    const { http, keys } = await startProxy(context, dev, { [INVOICE]: faults });
    const script = `${api}api '/v1/transfers?partition=1' -H 'Idempotency-Key: ${key}' -d '{"from": "bank", "to": "shop", "amount": "1"}'`;
    return { ...(await run(setUp + script, { ...dev, http })), attempts: keys.length };
  };

  await context.test('it retries any other response, and follows no redirect', async () => {
    const login = await startProxy(context, dev, {});
    for (const faults of [
      [{ status: 200 }, { status: 200, body: '{"status":"ok"}' }, receipt({ key: 'other' }), receipt({ partition: 2 })],
      [{ status: 422, body: '{"code":"DECLINED"}' }, { status: 404 }, { status: 307, headers: { location: login.http } }],
      [problem(408, 'REQUEST_TIMEOUT'), problem(429, 'RATE_LIMITED'), { ...receipt({}), isStalled: true as const }],
    ]) {
      const { status, attempts, out, err } = await pay(faults);
      assert.deepEqual([status, attempts], [0, faults.length + 1], err);
      assert.deepEqual(JSON.parse(out).balances, { bank: '-1', shop: '1' });
    }
    assert.deepEqual(login.keys, []);
  });

  await context.test('it waits for the longer of Retry-After and its backoff, and stops after five attempts', async () => {
    const { status, attempts, err } = await pay(Array(9).fill({ ...problem(503, 'UNAVAILABLE'), headers: { 'Retry-After': '3' } }));
    assert.deepEqual([status, attempts, err.match(/(?<=^sleep ).*/gm)], [3, 5, ['3', '3', '4', '8']]);
    assert.match(err, UNKNOWN);
  });

  await context.test('only DECLINED and VOID permit a new key', async () => {
    for (const [fault, expected] of [
      [problem(422, 'DECLINED'), 2],
      [problem(409, 'VOID'), 2],
      [problem(409, 'KEY_REUSED'), 3],
      [problem(503, 'WRONG_CLUSTER'), 3],
      [problem(404, 'NOT_FOUND'), 3],
      ['hidden-retry', 3],
    ] as const) {
      const { status, attempts, out, err } = await pay([fault]);
      assert.deepEqual([status, attempts], [expected, 1], JSON.stringify(fault));
      assert.match(out + err, /the hint/);
    }
    assert.equal((await run(`${api}api /v1/accounts/absent`, dev)).status, 1);
  });

  await context.test('it reads a token file for each attempt, and keeps the outcome unknown without a valid token', async () => {
    const file = join(await temporaryDirectory(context), 'token');
    for (const [first, change, expected] of [
      ['expired', () => writeFileSync(file, `${dev.token}\r\n`), [0, 2]],
      [dev.token, () => writeFileSync(file, 'expired'), [3, 2]],
      [dev.token, () => writeFileSync(file, ''), [3, 1]],
      [dev.token, () => rmSync(file), [3, 1]],
    ] as const) {
      writeFileSync(file, first);
      const { status, attempts, err } = await pay([change], INVOICE, `LEDGERLINE_TOKEN_FILE='${file}'\n`);
      assert.deepEqual([status, attempts], expected, err);
    }
  });

  await context.test('it finds the key in any spelling, and refuses a body that a retry would lack', async () => {
    for (const flag of ["-H 'IDEMPOTENCY-KEY: ü'", "-H'Idempotency-Key: ü'"])
      assert.match((await run(`${api}api /v1/transfers ${flag}`, dev)).err, /resolve it first/);
    assert.match((await run(`${api}echo | api /v1/transfers -d @-`, dev)).err, /cannot reread standard input/);
  });

  await context.test('it sends no key that a header could alter', async () => {
    for (const key of ['rent-Müller', '"a"', ' a', 'a ', 'a\n', 'a'.repeat(65)]) {
      const { status, attempts, err } = await pay([], key);
      assert.deepEqual([status, attempts], [3, 0], key);
      assert.match(err, /may already be paid: resolve it first/);
    }
    for (const key of ['a'.repeat(64), '-a "b" \\ $c']) assert.equal(JSON.parse((await pay([], key)).out).key, key);
  });
});
