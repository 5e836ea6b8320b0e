// The output of commands on a real pseudo-terminal, beside their output to a pipe. On a terminal, tables fit its width,
// and amounts are decimals.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { transactionOf } from '../../support/client-world.ts';
import { FakeCluster } from '../../support/fake-server.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, startCluster, variablesFor } from '../../support/processes.ts';
import { commandOnTerminal } from '../../support/pseudo-terminal.ts';

const LONG_ID = `wallets:${'0123456789'.repeat(6)}`;
const LONG_KEY = 'order 0b0e4a52-6c7d-4c57-9d0e-3f1a2b3c4d5e of March';
const TIME = '0000-00-00T00:00:00.000Z';

describe('on a terminal', { skip: needs('Python') }, () => {
  const cleanups = new Cleanups();
  let cluster: DevCluster;
  after(() => cleanups.run());
  before(async () => {
    cluster = await startCluster(cleanups, { nodes: 1, isTls: true });
    await using ledger = await Ledgerline.connect(cluster.url, cluster.connectTls);
    const accounts = ledger.accounts();
    await accounts.open(['bank', 'alice', LONG_ID, '顧客'].map((id) => ({ id, asset: 'EUR/2', min: id === 'bank' ? null : 0n })));
    await accounts.transfer({ key: 'deposit-1', from: 'bank', to: 'alice', amount: 1250n });
    await accounts.transfer({ key: LONG_KEY, from: 'bank', to: LONG_ID, amount: 123_456_789_012_345_678_901n });
    await assert.rejects(accounts.transfer({ key: 'too-much', from: 'alice', to: 'bank', amount: 9900n }), { code: 'DECLINED' });
    const legs = Array.from({ length: 40 }, () => ({ from: 'bank', to: '顧客', amount: 1_234_567n }));
    await accounts.transfer({ key: 'many', legs });
  });

  const withoutTimes = (line: string): string => line.replace(/\d{4}-[\d-]+T[\d:.]+Z/g, TIME);
  async function shown(command: string, width = 80, exit = 0): Promise<string[]> {
    const { code, lines } = await commandOnTerminal(command.split(' '), { width, variables: variablesFor(cluster) });
    assert.equal(code, exit, command);
    return lines.map(withoutTimes);
  }
  const piped = async (command: string) => (await commandInProcess(command.split(' '), { env: variablesFor(cluster) })).out;

  test('a statement fits 80 columns, which is also the width of a terminal that reports 0', async () => {
    for (const width of [80, 0])
      assert.deepEqual(await shown('accounts statement alice', width), [
        'TIMESTAMP                 KEY        COUNTERPARTY  AMOUNT  BALANCE  ASSET',
        `${TIME}  deposit-1  bank           12.50    12.50  EUR/2`,
        '-- no room for offset, type, cursor: `-o json` has every column --',
      ]);
  });

  test('a pipe gets every column and the smallest unit, and JSON is the same everywhere', async () => {
    assert.match(
      await piped('accounts statement alice'),
      /^OFFSET .* CURSOR +EFFECTIVEAT +TAGS {2}REVERSES {2}PARTLYREVERSES {2}REINSTATES\n/,
    );
    assert.equal(
      withoutTimes(await piped('tail --from 2 --to 2')),
      `       2  ${TIME}  ledgerline.account.transfer  leg bank -> alice 1250 units   caller operator   key deposit-1\n`,
    );
    for (const command of ['tail -o ndjson', 'get 2 -o json', 'accounts transactions --declined -o json'])
      assert.equal(`${(await shown(command)).join('\n')}\n`, withoutTimes(await piped(command)), command);
  });

  test('amounts are decimals in the log and in a decline', async () => {
    assert.deepEqual(await shown('tail --from 2 --to 2'), [
      `       2  ${TIME}  ledgerline.account.transfer`,
      '          leg bank -> alice 12.50 EUR/2   caller operator   key deposit-1',
    ]);
    assert.match((await shown('get 2')).join('\n'), /leg +bank -> alice 12\.50 EUR\/2\n balance +bank -12\.50 EUR\/2\n/);
    assert.match((await shown('accounts transaction too-much', 120, 8)).join('\n'), /\(alice -> bank 99\.00 EUR\/2\)/);
    assert.match((await shown('accounts transactions --declined', 200)).join('\n'), /\(alice -> bank 99\.00 EUR\/2\)/);
  });

  test('long ids, keys and amounts stay whole, and only a value that is wider than the terminal exceeds it', async () => {
    for (const width of [80, 20])
      for (const command of ['accounts statement bank', 'accounts transactions', 'tail --from 3 --to 3', 'get 3']) {
        const lines = await shown(command, width);
        for (const value of [LONG_ID, LONG_KEY, '1234567890123456789.01'])
          assert.ok(lines.join('\n').includes(value), `${command}: ${value}`);
        for (const line of lines.filter(({ length }) => length > width)) assert.doesNotMatch(line, width === 80 ? /./ : /^ | {2}/, command);
      }
  });

  test('a long transaction is truncated between its legs', async () => {
    const text = (await shown('tail --from 5 --to 5')).join(' ').replace(/ +/g, ' ');
    assert.match(text, /transfer (leg bank -> 顧客 12345\.67 EUR\/2, )+… \(\d+ more characters: ledgerline get 5\) key many$/);
  });

  test('the tables of an operator fit', async () => {
    for (const command of ['doctor', 'members list', 'snapshot now']) {
      const lines = await shown(command, 60);
      assert.ok(lines.length > 1 && lines.every(({ length }) => length <= 60), lines.join('\n'));
    }
  });

  test('a caller that may read neither account gets the smallest unit, and no guessed decimals', async () => {
    const admin = variablesFor(cluster);
    const certs = dirname(String(admin.LEDGERLINE_TLS_CA));
    await piped(`certs issue desk --role scoped --dir ${certs}`);
    await piped('accounts open buyer seller --asset KWD/3 --min none');
    await piped('grants set desk --key-prefix desk: --debit buyer --credit seller');
    const variables = { ...admin, LEDGERLINE_TLS_CERTIFICATE: join(certs, 'desk.crt'), LEDGERLINE_TLS_KEY: join(certs, 'desk.key') };
    const asDesk = async (command: string) => (await commandOnTerminal(command.split(' '), { width: 120, variables })).lines.join('\n');
    const receipt = await asDesk('transfer --key desk:1 --from buyer --to seller --units 7500');
    assert.match(receipt, /moved 7500 units/);
    assert.match(await asDesk(`get ${/offset (\d+)/.exec(receipt)?.[1]}`), /buyer -> seller 7500 units/);
    // The node itself reports the assets of the legs in a tail.
    assert.match(await asDesk('tail'), /buyer -> seller 7\.500 KWD\/3/);
  });

  test('a tail reads from nodes that cannot report assets', async (context) => {
    const old = await FakeCluster.start(1);
    context.after(() => old.stop());
    old.log.append(transactionOf(1, { type: 'from.old.node' }));
    const { code, lines } = await commandOnTerminal(['tail'], { width: 200, variables: { LEDGERLINE_URL: old.url } });
    assert.equal(code, 0);
    assert.match(lines.join('\n'), /^ +1 .* from\.old\.node /);
  });
});
