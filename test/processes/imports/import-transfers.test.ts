// `import --transfers` keeps the order of the file while the leader and the importer are killed. Each row spends what
// the previous row deposited, so any other order causes a decline.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { keyText } from '../../../rpc/formats/transaction-json.ts';
import {
  command,
  exitOf,
  leaderOf,
  READY_MS,
  startCluster,
  startCommand,
  temporaryDirectory,
  timeoutSignal,
} from '../../support/processes.ts';

const ROWS = 12_000;
const RING = 50;

test('rows commit once and in file order across a killed importer and a killed leader', async (context) => {
  const cluster = await startCluster(context);
  await using ledger = await Ledgerline.connect(cluster.url, { defaultDeadlineMs: READY_MS });
  const ring = Array.from({ length: RING }, (_, at) => ({ id: `a${at}`, asset: 'EUR/2' }));
  const { offset: start } = await ledger.accounts().open([{ id: 'bank', asset: 'EUR/2', min: null }, ...ring]);
  const ids = Array.from({ length: ROWS }, (_, at) => `row-${at}`);
  const rows = ids.map((id, at) => `${id},${at === 0 ? 'bank' : `a${(at - 1) % RING}`},a${at % RING},1.00\n`);
  const path = join(await temporaryDirectory(context), 'transfers.csv');
  await writeFile(path, `id,from,to,amount\n${rows.join('')}`);
  const args = ['import', '--transfers', path, '--timeout', '60s', '-o', 'json'];
  const committed = async (offset: number): Promise<void> => {
    for await (const _ of ledger.tail({ from: offset, signal: timeoutSignal() })) return;
  };

  const interrupted = startCommand([...args, '--window', '50'], { url: cluster.url });
  const ended = exitOf(interrupted);
  await committed(start + 200);
  interrupted.kill('SIGKILL');
  await ended;
  const leader = await leaderOf(cluster);
  const before = await ledger.committedOffset();
  const rerun = command(args, { url: cluster.url });
  await committed(before + 1_000);
  await cluster.kill(leader, 'SIGKILL');
  const { code, out, err } = await rerun;

  assert.equal(code, 0, out + err);
  const totals = JSON.parse(out);
  assert.deepEqual([totals.committed + totals.duplicates, totals.duplicates >= 200, totals.declined], [ROWS, true, []]);
  const logged: string[] = [];
  const terms = new Set<number>();
  for await (const { key, term } of ledger.tail({ from: start + 1, to: await ledger.committedOffset(), signal: timeoutSignal() })) {
    logged.push(keyText(key));
    terms.add(term);
  }
  assert.deepEqual(logged, ids);
  context.diagnostic(`the rows were committed in ${terms.size} terms`);
  assert.equal((await ledger.accounts().get(`a${(ROWS - 1) % RING}`))?.balance, 100n);
});
