// Every later version must open the data directories and the backups in test/fixtures/cluster-format-N. Version 0.2.0
// wrote those of format 2: three accounts, a deposit, a reversed transfer, a decline, an open and a captured hold, a
// snapshot, and one more transfer. Those of format 3 have the history of format-3-history.ts, as does
// release-f47f8a6, which version 0.3.0 wrote together with an archive and the messages of its client. Those of
// format 4 have the history of format-4-history.ts.

import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import * as protocol from '#protocol';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import * as submitCodec from '../../../rpc/protocol/submit-codec.ts';
import * as tailCodec from '../../../rpc/protocol/tail-codec.ts';
import { checkFormat3History } from '../../support/format-3-history.ts';
import { checkFormat4History } from '../../support/format-4-history.ts';
import { Cleanups, commandInProcess, READY_MS, temporaryDirectory } from '../../support/processes.ts';
import { decodeSubmitRequest } from '../../support/submit-request.ts';

const RELEASE = 'test/fixtures/release-f47f8a6';
const CHECKS = { 2: checkFormat2History, 3: checkFormat3History, 4: checkFormat4History };

/** Starts a node on the data directory that `fill` creates, and checks the accounts. */
async function checkNode(context: TestContext, format: 2 | 3 | 4, fill: (cluster: DevCluster) => Promise<void>): Promise<void> {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const cluster = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: await temporaryDirectory(cleanups) });
  cleanups.after(() => cluster.stop('SIGKILL'));
  await fill(cluster);
  cluster.startNode('n1');
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  assert.equal(await ledger.clusterFormat(), format);
  await CHECKS[format](ledger, cluster.url);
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

function restoring(source: string) {
  return async (cluster: DevCluster): Promise<void> => {
    for (const command of [
      ['backup', 'verify', source],
      ['restore', source, '--config', cluster.configFile('n1')],
    ]) {
      const { code, out, err } = await commandInProcess(command);
      assert.equal(code, 0, out + err);
    }
  };
}

for (const [format, fixture] of [
  [2, 'test/fixtures/cluster-format-2'],
  [3, 'test/fixtures/cluster-format-3'],
  [3, RELEASE],
  [4, 'test/fixtures/cluster-format-4'],
] as const) {
  test(`a node starts on the data directory of ${fixture}`, (context) =>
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

  test(`the backup of ${fixture} is verified and restored`, (context) => checkNode(context, format, restoring(`${fixture}/backup`)));
}

test('the archive of version 0.3.0 is verified and restored', async (context) => {
  const archive = await temporaryDirectory(context);
  await cp(`${RELEASE}/archive`, archive, { recursive: true });
  await checkNode(context, 3, restoring(pathToFileURL(archive).href));
});

test('the messages that version 0.3.0 exchanged are decoded without loss', async () => {
  const codecs = { ...protocol, ...submitCodec, ...tailCodec, decodeSubmitRequest };
  const lines = (await readFile(`${RELEASE}/messages.txt`, 'utf8')).trimEnd().split('\n');
  const numbersOf = ({ firstId, firstOffset, count }: Record<string, unknown>) => [firstId, firstOffset, count].map(Number);
  assert.ok(lines.length > 50);
  for (const line of lines) {
    const [method, direction, base64 = ''] = line.split(' ');
    const name = `${method}${direction === 'request' ? 'Request' : method === 'Tail' ? 'Message' : 'Response'}`;
    const bytes = Buffer.from(base64, 'base64');
    const [decode, encode] = [Reflect.get(codecs, `decode${name}`), Reflect.get(codecs, `encode${name}`)];
    const type = Reflect.get(protocol.v1, name);
    const message = type.decode(bytes);
    const decoded = decode(bytes);
    // `encodeSubmitResponse` does not write compact results.
    if (!message.runs?.length) assert.deepEqual(type.decode(Buffer.from(encode(decoded))), message, line);
    else assert.deepEqual(decoded.runs.map(numbersOf), message.runs.map(numbersOf), line);
  }
});
