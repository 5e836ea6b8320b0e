// Node processes with stable identities (`cluster.places`). One loses its data directory while a client writes, and a
// restart alone restores the voter. A new identity also gets a voter, as does one whose node was removed.
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { type ClusterMembers, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { Load } from '../../support/load.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, exitOf, READY_MS, startCommand, temporaryDirectory, timeoutSignal, until } from '../../support/processes.ts';

const cleanups = new Cleanups();
after(() => cleanups.run());

/** Each identity has its own loopback address, which requires Linux. */
// Only Linux routes the addresses 127.0.1.0 to 127.0.1.6 by default.
const skip = needs('Linux');

/** `members` queries each node once, and on a loaded machine all of them can miss that timeout. */
async function membersOf(ledger: Ledgerline): Promise<ClusterMembers> {
  let members: ClusterMembers | undefined;
  await until('a node responds', async () => {
    members = await ledger.members().catch((error: unknown) => {
      if (LedgerlineError.is(error) && error.code === 'UNREACHABLE') return undefined;
      throw error;
    });
    return members !== undefined;
  });
  return members ?? assert.fail();
}

test('a node that lost its data directory rejoins automatically under a new id', { skip }, async () => {
  const directory = await temporaryDirectory(cleanups);
  const [peer = 0, client = 0] = await freePorts(2);
  const config = join(directory, 'node.yaml');
  const places = { first: 3, peer: `127.0.1.{n}:${peer}`, client: `127.0.1.{n}:${client}` };
  await writeFile(config, JSON.stringify({ node: { id: 'wal-0', data: 'data' }, cluster: { places } }));
  const start = (place: number): ChildProcess => {
    const env = { LEDGERLINE_NODE_ID: `wal-${place}`, LEDGERLINE_NODE_DATA: join(directory, String(place)) };
    const child = startCommand(['serve', '--config', config], { env });
    child.stdout?.resume();
    return child;
  };
  const nodes = [0, 1, 2].map(start);
  const url = `ledgerline://127.0.1.0:${client},127.0.1.1:${client}`;
  const ledger = await Ledgerline.connect(url, { deadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  const load = new Load(ledger, { writers: 2, valueBytes: 100, thinkTimeMs: 20 });
  const voters = async (): Promise<readonly string[]> => (await membersOf(ledger)).intended.voters;
  assert.deepEqual(await voters(), ['wal-0', 'wal-1', 'wal-2']);
  await load.more(20);

  const victim = nodes[2] ?? assert.fail();
  victim.kill('SIGKILL');
  await exitOf(victim);
  await rm(join(directory, '2'), { recursive: true });
  // The node detects the data loss and exits. A supervisor would then restart it.
  assert.deepEqual(await exitOf(start(2)), [0, null]);
  start(2);
  const last = start(3);
  // The two may finish in either order. Until then, the lost node is still a voter.
  const areAll = async (): Promise<boolean> => /^wal-0 wal-1 wal-2-[0-9a-f]{8} wal-3-[0-9a-f]{8}$/.test((await voters()).join(' '));
  await until('there are voters at all places', areAll, READY_MS);
  const [, , second = '', third = ''] = await voters();
  await until('they have what is committed', async () => (await membersOf(ledger)).stragglers.length === 0, READY_MS);
  await load.more(20);
  await load.stop();
  const to = await ledger.committedOffset();
  let count = 0;
  for await (const _ of ledger.tail({ from: 1, to, node: second, signal: timeoutSignal() })) count++;
  assert.equal(count, to, 'the new node has all of the log');

  const ended = exitOf(last);
  await ledger.changeMembers({ kind: 'remove', id: third });
  assert.deepEqual(await ended, [0, null]);
  start(3);
  await until('another node is there', async () => (await voters()).length === 4, READY_MS);
  assert.match((await voters())[3] ?? '', /^wal-3-[0-9a-f]{8}$/);
  assert.notEqual((await voters())[3], third);
});
