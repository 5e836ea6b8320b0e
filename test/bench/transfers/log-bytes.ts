// Measures how much the log grows for each plain transfer, including the framing of entries and writes.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CleanupScope, temporaryDirectory, until } from '../../support/processes.ts';
import type { Findings } from '../findings.ts';
import { figure } from '../markdown-table.ts';
import { whole } from '../measure.ts';
import { untilIdle } from '../server-usage.ts';
import { withAccounts } from './ledgerline.ts';
import { startConnected } from './systems.ts';
import { picker, WORKLOADS } from './workloads.ts';

const KEY_BYTES = 20;
const IN_FLIGHT = 1024;
const TRANSFERS = 50_000;
const SETTLE_MS_MAX = 3000;

/** Excludes the preallocated zeros at the end of each segment, which the log size in a node's status includes. */
function usedSegmentBytes(directory: string): number {
  const segments = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.segment'));
  return segments.reduce((sum, name) => sum + 1 + readFileSync(join(directory, name)).findLastIndex((byte) => byte !== 0), 0);
}

/** Prints the result, and adds it to `findings`. */
export async function measureLogBytes(scope: CleanupScope, findings: Findings): Promise<void> {
  const directory = await temporaryDirectory(scope);
  const { ledger, pids } = await startConnected(scope, { directory });
  const system = await withAccounts(ledger, pids);
  const logBytes = async (): Promise<number> => {
    await until(
      'the same log on all nodes',
      async () => new Set((await ledger.status()).partitions[0]?.nodes.map(({ last }) => last)).size === 1,
    );
    await untilIdle(pids, SETTLE_MS_MAX);
    return usedSegmentBytes(directory) / pids.length;
  };
  const before = await logBytes();
  const pick = picker(1);
  let sent = 0;
  const pay = async (): Promise<void> => {
    while (sent < TRANSFERS) assert.equal(await system.pay(`${++sent}`.padStart(KEY_BYTES, 'k'), WORKLOADS['random pairs'](pick)), 'paid');
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, pay));
  const bytes = ((await logBytes()) - before) / TRANSFERS;
  assert(bytes > 0, 'the log must grow');
  const what = `Log for each transfer with a ${KEY_BYTES}-byte key, ${whole(IN_FLIGHT)} in flight`;
  console.log(`${what}: ${figure(bytes)} bytes\n`);
  findings.add(what, bytes, 'bytes');
}
