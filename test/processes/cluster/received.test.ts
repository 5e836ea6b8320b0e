// A real cluster with `acknowledge: received`. All output reports the mode, a transaction appears in the log soon after
// its acknowledgement, and a graceful shutdown loses nothing.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { Cleanups, command, commandsOf, ready, startCluster, timeoutSignal, until } from '../../support/processes.ts';

let cluster: DevCluster;
let commands: ReturnType<typeof commandsOf>;
const cleanups = new Cleanups();

after(() => cleanups.run());

before(async () => {
  cluster = await startCluster(cleanups, { acknowledge: 'received' });
  commands = commandsOf(cluster);
});

/** The data of the log so far. */
async function logged(ledger: Ledgerline): Promise<string[]> {
  const to = await ledger.committedOffset();
  const found: string[] = [];
  if (to > 0) for await (const { data } of ledger.tail({ to, signal: timeoutSignal() })) found.push(Buffer.from(data).toString());
  return found;
}

test('submit reports the transaction as accepted but not durable, and it appears in the log soon after', async () => {
  const receipt = await commands.json('submit', '--key', 'pay-1', 'first');
  assert.deepEqual(receipt, { partition: 1, offset: 1, duplicate: false, durable: false, key: 'pay-1' });
  const { out } = await commands.run('submit', 'second');
  assert.match(out, /^ACCEPTED at offset 2 of partition 1, received by a quorum and NOT DURABLE yet: a crash can lose it/);
  await using ledger = await Ledgerline.connect(cluster.url);
  await until('both are in the log', async () => (await logged(ledger)).length === 2);
  const { place, ...again } = (await commands.json('submit', '--key', 'pay-1', 'first')) as { place: string };
  assert.match(place, /^p1-/);
  assert.deepEqual(again, { partition: 1, offset: 1, duplicate: true, durable: true, key: 'pay-1' });
});

test('resolve relies only on committed transactions', async () => {
  await using ledger = await Ledgerline.connect(cluster.url);
  const { key, durable } = await ledger.submit({ type: 'note.v1', data: 'third' });
  assert.equal(durable, false);
  assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset: 3 });
  assert.equal((await logged(ledger)).length, 3);
});

test('status and the log of every node warn about the mode', async () => {
  const status = (await commands.json('status')) as { acknowledge: string; attention: string[] };
  assert.equal(status.acknowledge, 'received');
  assert.match(status.attention[0] ?? '', /^ACKNOWLEDGE: RECEIVED/);
  assert.match((await commands.run('status')).out, /ACKNOWLEDGE: RECEIVED/);
  for (const { id } of cluster.nodes()) {
    const lines = (await readFile(cluster.logFile(id), 'utf8'))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    const warning = lines.find(({ acknowledge }) => acknowledge === 'received');
    assert.match(String(warning?.msg), /^ACKNOWLEDGE: RECEIVED/, id);
    assert.ok(warning?.level === 40 || warning?.level === 'warn', id);
  }
});

test('a graceful shutdown of all nodes right after an acknowledgement keeps every transaction', async () => {
  const sent: string[] = [];
  {
    await using ledger = await Ledgerline.connect(cluster.url);
    const before = (await logged(ledger)).length;
    for (let round = 0; round < 5; round++) {
      const names = Array.from({ length: 20 }, (_, at) => `${round}.${at}`);
      await Promise.all(names.map((data) => ledger.submit({ type: 'note.v1', data })));
      sent.push(...names);
    }
    await cluster.stop('SIGTERM');
    for (const { id } of cluster.nodes()) cluster.startNode(id);
    await ready(cluster, { everyNode: true });
    assert.deepEqual((await logged(ledger)).slice(before).sort(), sent.sort());
  }
});

test('a node with a different acknowledge setting does not serve, and reports the mismatch', async () => {
  await cluster.kill('n3', 'SIGTERM');
  const file = cluster.configFile('n3');
  const text = await readFile(file, 'utf8');
  await writeFile(file, text.replace('acknowledge: received', 'acknowledge: durable'));
  const { code, err } = await command(['serve', '--config', file]);
  assert.equal(code, 1);
  assert.match(err, /WRONG_CLUSTER: .*cluster\.acknowledge is absent.*bootstrapped with "received"/s);
});
