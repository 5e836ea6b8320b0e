// Compiles and runs the README's SDK example and shell commands verbatim, then the commands of docs/commands.md, which
// build on them. Also runs the HTTP commands of docs/holds.md.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { MAIN, programInProcess, startCluster, temporaryDirectory } from '../../support/processes.ts';

const ROOT = process.cwd();
const README = readFileSync(join(ROOT, 'README.md'), 'utf8');
const COMMANDS = readFileSync(join(ROOT, 'docs/commands.md'), 'utf8');
const execute = promisify(execFile);

/** The code blocks of one language in a page. */
function blocks(page: string, language: string): string[] {
  return [...page.matchAll(new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, 'gm'))].map((match) => match[1] ?? '');
}

test('the SDK example compiles under strict types, pays once when it is run twice, and never double-spends', async (context) => {
  const [example, ...more] = blocks(README, 'ts');
  assert.ok(example !== undefined && more.length === 0, 'the README has one example');
  assert.ok(example.trimEnd().split('\n').length <= 12, 'it is short');
  const directory = await temporaryDirectory(context);
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  writeFileSync(join(directory, 'package.json'), '{"type":"module"}\n');
  writeFileSync(join(directory, 'quickstart.ts'), example);
  const compilerOptions = { target: 'ES2023', lib: ['ES2023'], module: 'NodeNext', strict: true, skipLibCheck: false, types: ['node'] };
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['quickstart.ts'] }));
  await execute(join(ROOT, 'node_modules/.bin/tsc'), ['-p', directory]);

  const cluster = await startCluster(context);
  const env = { ...process.env, LEDGERLINE_URL: cluster.url };
  await runCommands(env, await programInProcess(context));
  await context.test('the curl command pays', { skip: needs('curl') }, async (inner) => runCurl((await startGateway(inner, cluster)).http));
  for (let time = 1; time <= 2; time++) {
    const { stdout } = await execute(process.execPath, [join(directory, 'quickstart.js')], { env, timeout: 60_000 });
    assert.equal(stdout, '5000n 5000n\n-1200n 3800n\n');
  }
  await payTwiceAtOnce(directory, cluster.url);
});

test('the commands of docs/holds.md show the documented balances, and capture once', { skip: needs('curl') }, async (context) => {
  const [script = ''] = blocks(readFileSync(join(ROOT, 'docs/holds.md'), 'utf8'), 'sh');
  await using testing = await memoryLedger();
  const { http } = await startGateway(context, testing.url);
  const run = async (): Promise<string[]> => {
    const { stdout } = await execute('sh', ['-ec', script.replace('http://127.0.0.1:7400', http)], { timeout: 60_000 });
    assert.doesNotMatch(stdout, /"code":/);
    return stdout.match(/"balance":"\d+","available":"\d+"/g) ?? [];
  };
  const documented = [...script.matchAll(/# ("balance".*)$/gm)].map(([, fields]) => fields);
  assert.equal(documented.length, 3);
  assert.deepEqual(await run(), documented);
  assert.deepEqual(await run(), Array(3).fill(documented[2]), 'a second run moves no money');
  const hold = await testing.ledger.accounts().getHold('auth-1');
  assert.deepEqual({ state: hold?.state, captured: hold?.captured }, { state: 'released', captured: 1500n });
});

/**
 * Copies of the example each try to spend alice's whole balance on different invoices. In another, she pays herself.
 */
async function payTwiceAtOnce(directory: string, url: string): Promise<void> {
  const example = readFileSync(join(directory, 'quickstart.js'), 'utf8');
  const variants = [
    example.replace('invoice-4711', 'invoice-1').replace('1200n', '3800n'),
    example.replace('invoice-4711', 'invoice-2').replace('1200n', '3800n'),
    example.replace('invoice-4711', 'invoice-3').replace("to: 'shop'", "to: 'alice'"),
  ];
  const results = variants.map(async (text, at) => {
    const file = join(directory, `variant-${at}.js`);
    writeFileSync(file, text);
    return execute(process.execPath, [file], { env: { ...process.env, LEDGERLINE_URL: url }, timeout: 60_000 }).then(
      () => 'paid',
      (error: { stderr: string }) => /code: '(\w+)'/.exec(error.stderr)?.[1],
    );
  });
  assert.deepEqual((await Promise.all(results)).sort(), ['DECLINED', 'INVALID', 'paid']);
  await using ledger = await Ledgerline.connect(url);
  const accounts = await ledger.accounts().get(['bank', 'alice', 'shop']);
  assert.deepEqual(
    accounts.map((account) => account?.balance),
    [-5000n, 0n, 5000n],
  );
}

/** The SDK example then repeats this payment under the same key. */
async function runCurl(http: string): Promise<void> {
  const [command = ''] = blocks(README, 'sh');
  const { stdout } = await execute('sh', ['-c', command.replace('http://127.0.0.1:7400', http)], { timeout: 60_000 });
  const { duplicate, balances } = JSON.parse(stdout);
  assert.deepEqual({ duplicate, balances }, { duplicate: false, balances: { alice: '3800', shop: '1200' } });
}

/** Runs the terminating commands of both pages in order. */
async function runCommands(env: NodeJS.ProcessEnv, program: string): Promise<void> {
  const linesOf = (page: string): string[] =>
    blocks(page, 'console').flatMap((block) => block.split('\n').filter((line) => /^\$ npx ledgerline (?!dev\b)/.test(line)));
  const lines = [...linesOf(README), ...linesOf(COMMANDS)];
  assert.ok(linesOf(README).length >= 3 && linesOf(COMMANDS).length >= 3);
  const outputs: string[] = [];
  // npx is much slower than the command itself, so only the first command uses it.
  const shown = lines.map((line, at) => line.slice(2).replace('npx ledgerline', at === 0 ? 'npx --no-install ledgerline' : `'${program}'`));
  const builtAt = statSync(MAIN).mtimeMs;
  for (const line of shown) {
    const { stdout } = await execute('sh', ['-c', line], { env, cwd: ROOT, timeout: 60_000 });
    outputs.push(stdout);
  }
  assert.equal(statSync(MAIN).mtimeMs, builtAt, 'npx does not build anew what nodes are running');
  const [bank = '', opened = '', deposited = '', paid = '', statement = '', status = '', ...general] = outputs;
  const [submitted = '', got = '', changed = '', tailed = '', ...others] = general;
  const [last = '', since = '', range = '', taken = '', listed = '', verified = ''] = others;
  assert.match(bank, /bank/);
  assert.match(opened, /alice.*shop/s);
  assert.ok(README.split('\n', 30).join('\n').includes(`50.00\n${deposited}\`\`\``), deposited);
  assert.match(paid, /status +committed/);
  assert.match(statement, /bank .*50\.00 +50\.00/);
  assert.match(submitted, /committed at offset 4/);
  assert.equal(got, 'stock/berlin = 12\n');
  assert.match(changed, /committed at offset 5/);
  assert.match(tailed, /stock\.v1 .*berlin/);
  assert.match(status, /LEADER/);
  assert.deepEqual([last, since], [tailed, tailed], 'all of the log is new');
  assert.equal(range, 'stock/berlin = 11\n');
  for (const snapshots of [taken, listed]) assert.match(snapshots, /^ ?n1 +\d+ +5 /m);
  assert.match(verified, /n3 +\d+ +sound/);
}
