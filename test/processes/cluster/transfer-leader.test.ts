// Runs `ledgerline transfer-leader` while clients write continuously to a TLS cluster. No submit fails or is lost.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { bySdk, checkLogs, checkNamedKeys, checkStates, Load } from '../../support/load.ts';
import { Cleanups, commandsOf, leaderOf, ready, startCluster, until } from '../../support/processes.ts';

/** Transactions acknowledged between two steps. */
const BETWEEN = 5;

/** A busy machine can stall a leadership transfer for an election timeout, which aborts it. */
const TRANSFER_ATTEMPTS = 3;

const cleanups = new Cleanups();
let cluster: DevCluster;
let ledger: Ledgerline;
let load: Load;

before(async () => {
  cluster = await startCluster(cleanups, { isTls: true });
  ledger = await Ledgerline.connect(cluster.url, cluster.connectTls);
  cleanups.after(() => ledger.close());
  load = new Load(ledger, { writers: 3, valueBytes: 100, thinkTimeMs: 300, hasDefaultDeadline: true });
  await load.more(BETWEEN);
});
afterEach(() => load.assertNoneFailed());
after(() => cleanups.run());

/** Runs `transfer-leader`, and repeats it after `NOT_TAKEN`, as the hint of that error advises. */
async function transferLeader(...flags: string[]): Promise<{ readonly leader: string; readonly changed: boolean }> {
  for (let attempt = 1; ; attempt++) {
    const { code, out, err } = await commandsOf(cluster).run('transfer-leader', ...flags, '-o', 'json');
    if (code === 0) return JSON.parse(out);
    assert.ok(err.includes('NOT_TAKEN') && attempt < TRANSFER_ATTEMPTS, err);
  }
}

test('transfer-leader makes each node lead in turn', async () => {
  const leader = await leaderOf(cluster);
  const others = cluster.ids().filter((id) => id !== leader);
  for (const to of [...others, leader]) {
    assert.equal((await transferLeader('--to', to)).leader, to);
    await load.more(BETWEEN);
  }
  // On a loaded machine, an election may occur between two commands.
  await until('it leads already', async () => !(await transferLeader('--to', leader)).changed);
  assert.equal((await transferLeader()).changed, true);
});

test('a leadership transfer to a stalled node is aborted, and succeeds when it is repeated', async () => {
  const leader = await leaderOf(cluster);
  const stalled = cluster.ids().find((id) => id !== leader) ?? '';
  cluster.pause(stalled);
  try {
    await load.more(BETWEEN);
    const aborted = await commandsOf(cluster).run('transfer-leader', '--to', stalled);
    assert.equal(aborted.code, 1, aborted.err);
    assert.match(aborted.err, /NOT_TAKEN.*run the command again/s);
    await load.more(BETWEEN);
  } finally {
    cluster.resume(stalled);
  }
  await ready(cluster, { everyNode: true });
  assert.equal((await transferLeader('--to', stalled)).leader, stalled);
});

test('nothing is lost, and all nodes agree', async () => {
  await load.stop();
  await ready(cluster, { everyNode: true });
  await checkLogs(cluster, load, bySdk(ledger));
  await checkStates(cluster, ledger, load);
  await checkNamedKeys(ledger, load);
});
