// A copy of the ledger made with ordinary reads leaves lines in the audit log that name the client and the amount.
import assert from 'node:assert/strict';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { commandInProcess, commandsOf, READY_MS, temporaryDirectory } from '../../support/processes.ts';

const VALUE_BYTES = 100_000;

test('tails, ranges and bulk key reads are audited with their byte counts, and a small read is not', {
  timeout: 120_000,
}, async (context) => {
  const directory = await temporaryDirectory(context);
  const cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 1, basePort: 0, isTls: true });
  const file = join(directory, 'audit.log');
  await appendFile(cluster.configFile('n1'), `audit: { file: ${file} }\n`);
  cluster.startNode('n1');
  try {
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, ...cluster.connectTls });
    await ledger.submit({ type: 't', deltas: [{ put: 'alice', value: 'v'.repeat(VALUE_BYTES) }] }, { deadlineMs: READY_MS });
    const many = ['alice', ...Array.from({ length: 99 }, (_, at) => `key-${at}`)];
    for (const args of [['tail'], ['state', 'range'], ['state', 'get', 'alice'], ['state', 'get', ...many]])
      assert.match((await commandsOf(cluster).run(...args)).out, /alice/);
    // This tail is still open when the node stops.
    await ledger.tail()[Symbol.asyncIterator]().next();
    await cluster.stop();
  } finally {
    await cluster.stop();
  }

  const text = await readFile(file, 'utf8');
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  const reads = lines.filter(({ event }) => String(event).startsWith('read-'));
  assert.deepEqual(
    reads.map(({ event, who, outcome, reads: count, bytes = 0 }) => [event, who, outcome, count, Math.round(Number(bytes) / VALUE_BYTES)]),
    [
      ['read-log', 'operator', 'begun', undefined, 0],
      ['read-state', 'operator', 'begun', undefined, 0],
      ['read-log', 'operator', 'sent', 2, 2],
      ['read-state', 'operator', 'sent', 2, 2],
    ],
  );
  assert.ok(!text.includes('alice'));
  assert.equal((await commandInProcess(['audit', 'verify', file])).code, 0);
});
