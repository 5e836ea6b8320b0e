// Every later version must open the data directories and the backups in test/fixtures/cluster-format-N. Version 0.2.0
// wrote those of format 2: three accounts, a deposit, a reversed transfer, a decline, an open and a captured hold, a
// snapshot, and one more transfer. test/support/write-format-fixture.ts wrote those of format 3.

import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { checkFormat3History } from '../../support/format-3-history.ts';
import { Cleanups, commandInProcess, READY_MS, temporaryDirectory } from '../../support/processes.ts';

const CHECKS = { 2: checkFormat2History, 3: checkFormat3History };

/** Starts a node on the data directory that `fill` creates, and checks the accounts. */
async function checkNode(context: TestContext, format: 2 | 3, fill: (cluster: DevCluster) => Promise<void>): Promise<void> {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const cluster = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: await temporaryDirectory(cleanups) });
  cleanups.after(() => cluster.stop('SIGKILL'));
  await fill(cluster);
  cluster.startNode('n1');
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  assert.equal(await ledger.clusterFormat(), format);
  await CHECKS[format](ledger);
}

async function checkFormat2History(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  const [bank, alice, shop] = await accounts.get(['bank', 'alice', 'shop']);
  assert.deepEqual([bank?.balance, alice?.balance, alice?.available, shop?.balance], [-1000n, 963n, 763n, 37n]);
  assert.deepEqual(alice?.metadata, { name: 'Alice' });
  const amounts: bigint[] = [];
  for await (const { amount } of accounts.statement('alice')) amounts.push(amount);
  assert.deepEqual(amounts, [1000n, -100n, 100n, -30n, -7n]);
  const declined = accounts.transfer({ key: 'too-much', from: 'alice', to: 'shop', amount: 5000n });
  await assert.rejects(declined, { reason: 'INSUFFICIENT_FUNDS', duplicate: true, offset: 5 });
  await assert.rejects(accounts.reverse({ key: 'second-refund', of: 'order' }), { reason: 'ALREADY_REVERSED' });
  await assert.rejects(accounts.release({ key: 'late-release', hold: 'ended-hold' }), { reason: 'HOLD_CAPTURED' });
  assert.deepEqual((await accounts.capture({ key: 'last', hold: 'open-hold' })).balances, { alice: 763n, shop: 237n });
}

for (const format of [2, 3] as const) {
  const fixture = `test/fixtures/cluster-format-${format}`;

  test(`a node starts on a data directory of cluster format ${format}`, (context) =>
    checkNode(context, format, async (cluster) => {
      await cp(`${fixture}/data`, cluster.dataDirectory('n1'), { recursive: true });
      // The node keeps the addresses of its genesis, and listens on the free ports of this test.
      const addressesIn = async (file: string, peerKey: string, clientKey: string) => {
        const text = await readFile(file, 'utf8');
        const [peer, client] = [peerKey, clientKey].map((key) => new RegExp(`${key}\\W+([\\d.]+:\\d+)`).exec(text)?.[1]);
        return { peer, client };
      };
      const listen = await addressesIn(cluster.configFile('n1'), 'peer', 'client');
      const member = { id: 'n1', ...(await addressesIn(`${fixture}/data/genesis`, 'peerAddress', 'clientAddress')) };
      await writeFile(
        cluster.configFile('n1'),
        JSON.stringify({ node: { id: 'n1', data: 'data' }, listen, cluster: { initialMembers: [member] } }),
      );
    }));

  test(`a backup of cluster format ${format} is verified and restored`, (context) =>
    checkNode(context, format, async (cluster) => {
      for (const command of [
        ['backup', 'verify', `${fixture}/backup`],
        ['restore', `${fixture}/backup`, '--config', cluster.configFile('n1')],
      ]) {
        const { code, out, err } = await commandInProcess(command);
        assert.equal(code, 0, out + err);
      }
    }));
}
