// Runs the manual's recipes and programs, kills them with SIGKILL after each change to their accounts, and restarts
// them. The ledger and the output must equal those of an uninterrupted run. The programs share one process, because
// starting it is most of the cost.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import type { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { exitOf, temporaryDirectory } from '../../support/processes.ts';
import { contentsOf, funded, RUN_AT, SCENARIOS, SET_UP_AT } from '../../support/recipe-scenarios.ts';
import { until } from '../../support/until.ts';
import { seeded } from '../../unit/log/journal/support.ts';

interface Program {
  /** The text of an ES module, which connects to `LEDGERLINE_URL`. */
  readonly code: string;
  readonly setUp?: (ledger: Ledgerline) => Promise<unknown>;
  readonly partitions?: readonly number[];
}

function start(code: string) {
  return spawn(process.execPath, ['--input-type=module', '-e', code], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
}

/** An expression that runs the module against `url`, and sends its name and output to the parent process. */
function invocation(name: string, code: string, url: string): string {
  const resolved = code.replace(/(?<= from ')[^']+/g, (specifier) => import.meta.resolve(specifier));
  const source = `
    const printed = [], console = { log: (...values) => printed.push(values) };
    const process = { env: { LEDGERLINE_URL: '${url}' }, argv: [] };
    ${resolved}
    globalThis.process.send([${JSON.stringify(name)}, (await import('node:util')).inspect(printed, { depth: null })]);`;
  return `import('data:text/javascript;base64,${Buffer.from(source).toString('base64')}')`;
}

/**
 * Gives the program its own ledger, which drops the response to a new commit and blocks the retry until `resume`. The
 * program is therefore killed without the receipt.
 */
async function prepare(context: TestContext, name: string, { code, setUp, partitions = [1] }: Program, killsMax: number) {
  const testing = await memoryLedger({ partitions: partitions.length, startTime: SET_UP_AT });
  context.after(() => testing.close());
  await setUp?.(testing.ledger);
  await testing.clock.advance(RUN_AT - SET_UP_AT);
  // Opening existing accounts again can use an offset.
  const contents = async () => (await contentsOf(testing.ledger, partitions)).map((item) => ({ ...Object(item), offset: 0 }));
  const run = { name, code: invocation(name, code, testing.url), contents, kills: 0, resume: undefined as (() => void) | undefined };
  let known = await contents();
  const beforeWrite = async (): Promise<void> => {
    // Not awaited, because no further write may come.
    void testing.beforeNextCommit(beforeWrite);
    // A client that tires of waiting resends its write, which bypasses this hook. It must get no response either.
    if (run.kills < killsMax) await testing.dropResponses(blockIfChanged);
  };
  const blockIfChanged = async (): Promise<void> => {
    const current = await contents();
    if (isDeepStrictEqual(current, known)) return testing.dropNextResponse();
    known = current;
    await new Promise<void>((resolve) => {
      run.resume = resolve;
    });
    run.resume = undefined;
    run.kills++;
  };
  void testing.beforeNextCommit(beforeWrite);
  return run;
}

/** Kills and restarts the process whenever all unfinished programs are blocked. */
async function runToEnd(context: TestContext, programs: Readonly<Record<string, Program>>, killsMax: number) {
  const runs = await Promise.all(Object.entries(programs).map(([name, program]) => prepare(context, name, program, killsMax)));
  const outputs = new Map<string, string>();
  const unfinished = () => runs.filter(({ name }) => !outputs.has(name));
  while (unfinished().length > 0) {
    const child = start(`await Promise.all([${unfinished().map(({ code }) => code)}]);`);
    child.on('message', (message) => outputs.set(...(message as [string, string])));
    const exited = exitOf(child);
    await until(() => Boolean(child.exitCode) || unfinished().every(({ resume }) => resume !== undefined));
    child.kill('SIGKILL');
    assert.ok(!(await exited)[0], 'no program failed');
    for (const { resume } of runs) resume?.();
    await until(() => runs.every(({ resume }) => resume === undefined));
  }
  return Promise.all(runs.map(async ({ name, kills, contents }) => ({ name, kills, result: [outputs.get(name), await contents()] })));
}

/** The code block of a page that contains `part`. */
function printed(page: string, part: string): string {
  const blocks = [...readFileSync(page, 'utf8').matchAll(/^```[jt]s\n(.*?)^```$/gms)];
  return blocks.find(([block]) => block.includes(part))?.[1] ?? assert.fail(`${page} does not show ${part}`);
}

function recipe(name: string) {
  const { setUp } = SCENARIOS[name] ?? assert.fail(name);
  const isSaga = name === 'between-partitions';
  // The saga can end before its consumer retries the last step. Running it twice adds a write at which to kill it.
  const code = `
    import { Ledgerline } from '@ledgerline/client';
    import { types } from '../../../client-sdk/examples/recipes/between-partitions.js';
    import { SCENARIOS } from '../../support/recipe-scenarios.js';
    const ledger = await Ledgerline.connect(process.env.LEDGERLINE_URL, { ${isSaga ? 'types' : ''} });
    for (let runs = ${isSaga ? 2 : 1}; runs > 0; runs--) console.log(await SCENARIOS['${name}'].run(ledger));
    await ledger.close();`;
  return { code, partitions: isSaga ? [1, 2] : [1], setUp: (ledger: Ledgerline) => setUp(ledger.accounts()) };
}

/** Reconciliation and the webhooks only read, and stores/postgres-migration.test.ts kills the migration. */
const RECIPES = Object.keys(SCENARIOS).filter((name) => !['reconciliation', 'merchant-webhooks', 'postgres-migration'].includes(name));
const SAGA = recipe('between-partitions');
const TUTORIAL = printed('docs/first-service.md', 'Ledgerline.connect');

const PROGRAMS: Readonly<Record<string, Program>> = {
  ...Object.fromEntries(RECIPES.map((name) => [name, recipe(name)])),
  'between-partitions with an open payee': {
    ...SAGA,
    setUp: (ledger) => Promise.all([SAGA.setUp(ledger), funded({ carol: 0n, 'clearing:1': 100_00n })(ledger.accounts({ partition: 2 }))]),
  },
  'first-service.md': { code: TUTORIAL },
  'README.md': { code: printed('README.md', 'Ledgerline.connect') },
  "the SDK's quickstart": { code: printed('client-sdk/README.md', 'Ledgerline.connect') },
  "the SDK's seat booking": {
    code: readFileSync('build/client-sdk/examples/seat-booking.js', 'utf8'),
    setUp: (ledger) => funded({ alice: 100_00n, shop: 0n })(ledger.accounts()),
  },
};

/** The longest recipe has eleven writes. */
const KILLS_MAX = 11;

test('every recipe and program takes effect once across kills, unless a restart changes its key', async (context) => {
  // This key is the same in every first run, so only a kill exposes the bug.
  const planted = { code: TUTORIAL.replace("'first-deposit'", "'deposit' + (await accounts.get('bank')).balance") };
  const reference = await runToEnd(context, { ...PROGRAMS, planted }, 0);
  for (const [at, { name, kills, result }] of (await runToEnd(context, { ...PROGRAMS, planted }, KILLS_MAX)).entries()) {
    context.diagnostic(`${name}: ${kills} kills`);
    assert.ok(kills > 0, `${name} was killed`);
    if (name === 'planted') assert.notDeepEqual(result, reference[at]?.result);
    else assert.deepEqual({ name, result }, { name, result: reference[at]?.result });
  }
});

test("the SDK's checkpoint loop applies each transaction once if it is killed before or after a page", async (context) => {
  await using testing = await memoryLedger();
  const path = join(await temporaryDirectory(context), 'database');
  const random = seeded(1);
  const expected: number[] = [];
  for (const isSaved of [true, false, true]) {
    for (let count = 1 + random() * 5; count > 0; count--) {
      await testing.ledger.submit({ type: 'other.v1', data: '' });
      expected.push((await testing.ledger.submit({ type: 'transfer.v1', data: '' })).offset);
    }
    const code = `
      import { existsSync, readFileSync, writeFileSync } from 'node:fs';
      import { Ledgerline } from '@ledgerline/client';
      const ledger = await Ledgerline.connect('${testing.url}');
      const path = ${JSON.stringify(path)};
      const { stored, offsets } = existsSync(path) ? JSON.parse(readFileSync(path)) : { offsets: [] };
      const database = { apply(transactions, place) {
        offsets.push(...transactions.map(({ offset }) => offset));
        const isLast = offsets.at(-1) === ${expected.at(-1)};
        if (${isSaved} || !isLast) writeFileSync(path, JSON.stringify({ stored: place, offsets }));
        if (isLast) process.kill(process.pid, 'SIGKILL');
      } };
      ${printed('docs/node-sdk.md', 'database.apply(')}`;
    assert.deepEqual(await exitOf(start(code)), [null, 'SIGKILL']);
  }
  assert.deepEqual(JSON.parse(readFileSync(path, 'utf8')).offsets, expected);
});
