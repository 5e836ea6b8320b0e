// `make bench-reconcile`: the time and the peak memory of `ledgerline reconcile`, with a tenth of the transactions and
// with all of them. It checks the goals of `--apply` with all. A wrong count or a missed goal makes it exit with 1.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import type { Accounts } from '@ledgerline/client';
import { Cleanups, MAIN, startCluster, temporaryDirectory } from '../support/processes.ts';
import { connectTo, restorePaused, saveBackup } from '../support/reconciliation.ts';
import { figure, markdownTable } from './markdown-table.ts';
import { whole } from './measure.ts';
import { positive } from './options.ts';
import { machineText } from './server-usage.ts';

const { values } = parseArgs({ options: { transactions: { type: 'string', default: '1000000' } } });
const TRANSACTIONS = positive(values.transactions, 'TRANSACTIONS');
const BATCH_TRANSFERS = 4_000;
/** The goals of a replay: its time as a multiple of the time that `transferMany` took, and its peak memory. */
const REPLAY_RATIO_MAX = 10;
const REPLAY_MIB_MAX = 512;
/** Enough of the output's end for its summary. */
const KEPT_CHARACTERS = 4_096;
const PRINT_USAGE = 'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))';

async function pay(accounts: Accounts, count: number): Promise<void> {
  for (let first = 0; first < count; first += BATCH_TRANSFERS) {
    const numbers = Array.from({ length: Math.min(BATCH_TRANSFERS, count - first) }, (_, at) => first + at);
    const transfers = numbers.map((number) => ({ key: `order-${number}`, from: 'bank', to: 'shop', amount: 1 + number }));
    await accounts.transferMany(transfers, { receipts: false });
  }
}

interface Run {
  readonly seconds: number;
  readonly mebibytes: number;
  readonly cells: readonly string[];
}

async function measure(args: readonly string[], expected: RegExp): Promise<Run> {
  const start = performance.now();
  const child = spawn(process.execPath, ['--import', PRINT_USAGE, MAIN, 'reconcile', ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  let end = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => {
    end = (end + part).slice(-KEPT_CHARACTERS);
  });
  const [notes] = await Promise.all([text(child.stderr), once(child, 'close')]);
  assert.match(end, expected, notes);
  const lines = notes.trim().split('\n');
  const { maxRSS, userCPUTime, systemCPUTime } = JSON.parse(lines.pop() ?? '') as NodeJS.ResourceUsage;
  const [seconds, mebibytes] = [(performance.now() - start) / 1000, maxRSS / 1024];
  return {
    seconds,
    mebibytes,
    cells: [figure(seconds), figure((userCPUTime + systemCPUTime) / 1e6), whole(mebibytes), whole(lines.length)],
  };
}

/** Adds to `rows`. Returns the replay, and the seconds that the payments first took. */
async function measureAll(count: number, rows: string[][], cleanups: Cleanups): Promise<{ replay: Run; paySeconds: number }> {
  const old = await startCluster(cleanups, { nodes: 1 });
  const ledger = await connectTo(cleanups, old);
  await ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const backup = await saveBackup(old, join(await temporaryDirectory(cleanups), 'backup'));
  const start = performance.now();
  await pay(ledger.accounts(), count);
  const paySeconds = (performance.now() - start) / 1000;
  await ledger.close();
  await old.stop();
  const { cluster } = await restorePaused(cleanups, backup);
  const run = async (result: string, ...flags: string[]): Promise<Run> => {
    const expected = new RegExp(`"${result}":${count},| ${count} ${result},`);
    const measured = await measure([old.dataDirectory('n1'), '--url', cluster.url, ...flags], expected);
    rows.push([`${whole(count)} ${result}, ${flags.join(' ')}`, ...measured.cells]);
    return measured;
  };
  await run('missing', '-o', 'table');
  await run('missing', '-o', 'ndjson');
  const replay = await run('same', '--apply');
  await run('same', '-o', 'json');
  return { replay, paySeconds };
}

const rows = [['transactions', 'seconds', 'CPU seconds', 'peak resident, MiB', 'progress lines']];
const measureSize = (count: number) => {
  const cleanups = new Cleanups();
  return measureAll(count, rows, cleanups).finally(() => cleanups.run());
};
await measureSize(Math.ceil(TRANSACTIONS / 10));
const { replay, paySeconds } = await measureSize(TRANSACTIONS);
const ratio = replay.seconds / paySeconds;
const goals = [
  [`replay / the ${figure(paySeconds)} s of transferMany`, figure(ratio), `at most ${REPLAY_RATIO_MAX}`, ratio <= REPLAY_RATIO_MAX],
  ['peak resident, MiB', whole(replay.mebibytes), `under ${REPLAY_MIB_MAX}`, replay.mebibytes < REPLAY_MIB_MAX],
] as const;
const goalRows = goals.map(([name, measured, goal, isMet]) => [name, measured, goal, isMet ? 'met' : 'MISSED']);
const heading = [`replay of ${whole(TRANSACTIONS)} payments`, 'measured', 'goal', 'result'];
console.log([machineText(), markdownTable(rows), markdownTable([heading, ...goalRows])].join('\n\n'));
if (goals.some(([, , , isMet]) => !isMet)) process.exitCode = 1;
