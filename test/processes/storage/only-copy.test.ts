// `members replace` on a single node with a corrupt entry, whose successor would get only a snapshot.
import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { flip } from '../../../cmd/chaos/faults/segment-damage.ts';
import { commandInProcess, READY_MS, ready, startCluster, until } from '../../support/processes.ts';

/** It fills several segments of the retention below. A node reads only the last at its start. */
const FILLER = { count: 8, bytes: 500_000 };

test('a node with a corrupt entry is replaced only with --discard-history, even if it has not noticed', async (context) => {
  const cluster = await startCluster(context, { nodes: 1, storage: { scrubRate: 0, retention: { bytes: '16MiB' } } });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  const run = (...args: string[]) => commandInProcess(args, cluster);
  const storage = async () => (await ledger.status()).partitions[0]?.nodes[0]?.storage;
  await ledger.submit({ type: 'note', data: 'old-invoice' });
  const { offset } = await ledger.submit({ type: 'note', data: 'intact' });
  for (let count = 0; count < FILLER.count; count++) await ledger.submit({ type: 'note', data: new Uint8Array(FILLER.bytes) });
  await run('snapshot', 'now');
  await until('the snapshot is written', async () => ((await storage())?.snapshotIndex ?? 0) > 0);
  const directory = join(cluster.dataDirectory('n1'), 'partition-0001');
  const [segment = ''] = (await readdir(directory)).filter((name) => name.endsWith('.segment')).sort();
  await cluster.kill('n1', 'SIGTERM');
  await flip(join(directory, segment), [(await readFile(join(directory, segment))).indexOf('old-invoice')]);
  cluster.startNode('n1');
  await ready(cluster);
  assert.deepEqual((await storage())?.damage, []);

  const { peer, client } = await cluster.startJoining('n2');
  const replace = ['members', 'replace', 'n1', '--by', 'n2', '--peer', peer, '--client', client, '--timeout', '60s'];
  const refused = await run(...replace);
  assert.equal(refused.code, 1, refused.err);
  assert.match(refused.err, /ONLY_COPY: n1 has the only copy.* is corrupt.*\n.*--discard-history/);
  assert.deepEqual([(await ledger.members()).intended.voters, (await ledger.get(offset))?.offset], [['n1'], offset]);
  const accepted = await run(...replace, '--discard-history');
  assert.equal(accepted.code, 0, accepted.err);
  assert.match(accepted.err, /warning: n1 has the only copy/);
});
