// `make bench-reconcile`: the time and the peak memory of `ledgerline reconcile`, with a tenth of the transactions and
// with all of them. A wrong count makes it exit with 1.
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

async function measure(args: readonly string[], expected: RegExp): Promise<string[]> {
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
  return [
    figure((performance.now() - start) / 1000),
    figure((userCPUTime + systemCPUTime) / 1e6),
    whole(maxRSS / 1024),
    whole(lines.length),
  ];
}

async function rowsOf(count: number, cleanups: Cleanups): Promise<string[][]> {
  const old = await startCluster(cleanups, { nodes: 1 });
  const ledger = await connectTo(cleanups, old);
  await ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const backup = await saveBackup(old, join(await temporaryDirectory(cleanups), 'backup'));
  await pay(ledger.accounts(), count);
  await ledger.close();
  await old.stop();
  const { cluster } = await restorePaused(cleanups, backup);
  const row = async (result: string, format: string): Promise<string[]> => [
    `${whole(count)} ${result}, -o ${format}`,
    ...(await measure(
      [old.dataDirectory('n1'), '--url', cluster.url, '-o', format],
      new RegExp(`"${result}":${count},| ${count} ${result},`),
    )),
  ];
  const missing = [await row('missing', 'table'), await row('missing', 'ndjson')];
  await pay((await connectTo(cleanups, cluster)).accounts(), count);
  return [...missing, await row('same', 'json')];
}

const rows = [['transactions', 'seconds', 'CPU seconds', 'peak resident, MiB', 'progress lines']];
for (const count of [Math.ceil(TRANSACTIONS / 10), TRANSACTIONS]) {
  const cleanups = new Cleanups();
  rows.push(...(await rowsOf(count, cleanups).finally(() => cleanups.run())));
}
console.log(`${machineText()}\n\n${markdownTable(rows)}`);
