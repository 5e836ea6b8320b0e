// Every command whose `--partition` defaults to 1 covers all partitions, asks for one, or addresses one transaction.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { type Command, commandTree } from '../../../../rules/pages/cli.ts';
import { commandInProcess } from '../../../../support/processes.ts';
import { openBank } from '../accounts/bank.ts';

/** The commands that must ask for a partition, with their arguments. */
const PARTIAL = {
  'accounts close-period': '--key close --before 2020-01-01T00:00Z',
  'accounts export': '',
  'accounts hold': 'absent',
  'accounts list': '',
  'accounts movements': '--since 2020-01-01 --until 2020-02-01',
  'accounts show': 'bank',
  'accounts statement': 'bank',
  'accounts totals': '-o json',
  'accounts transactions': '',
  'accounts tree': '',
  'grants set': 'cards --key-prefix card:',
  'grants check': 'cards --debit bank',
  'grants list': '',
  'snapshot now': '',
  'snapshot list': '',
  'snapshot verify': '',
  'state get': '-- --partition',
  'state range': '',
  tail: '',
  'transfer-leader': '--to memory',
};
const TARGETED =
  /^(?:submit|import|get|accounts open|accounts update|transfer|reverse|hold|adjust|capture|release|(?:webhook|publish) move)$/;
const ALL_BY_DEFAULT = /^(?:lookup|resolve|accounts transaction|grants revoke|log \w+|(?:webhook|publish) run)$/;

function withPartitionFlag({ name, flags, commands }: Command): string[] {
  return [...('partition' in flags ? [name.replace('ledgerline ', '')] : []), ...commands.flatMap(withPartitionFlag)];
}

const OTHER_BOOKS = ['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null }));

test('every command that would cover only partition 1 asks for a partition, and writes nothing', async (context) => {
  const names = withPartitionFlag(commandTree()).filter((name) => !TARGETED.test(name) && !ALL_BY_DEFAULT.test(name));
  assert.deepEqual(names.sort(), Object.keys(PARTIAL).sort());
  const { testing, run, offset } = await openBank(context);
  await testing.ledger.accounts({ partition: 2 }).open(OTHER_BOOKS);
  const before = await offset();
  for (const words of Object.entries(PARTIAL)) {
    const { code, out, err } = await run(words.join(' ').trim());
    assert.deepEqual([code, out], [2, ''], words[0]);
    assert.match(`${words[0]}: ${err}`, /leave out partition 2.*--partition/s);
  }
  assert.equal(await offset(), before);
  for (const line of ['accounts totals --partition 1', 'accounts list --partition=2', 'tail --partition 1', 'submit data'])
    assert.equal((await run(line)).err, '', line);
});

test('a cluster that uses only partition 1 needs no choice', async (context) => {
  const { run } = await openBank(context);
  for (const line of ['accounts totals', 'accounts export', 'tail', 'grants list']) assert.equal((await run(line)).code, 0, line);
  await using single = await memoryLedger();
  assert.equal((await commandInProcess(['accounts', 'totals'], { url: single.url })).err, '');
});

test('a revocation covers all partitions, unless one is chosen', async (context) => {
  const { testing, run, out } = await openBank(context);
  const counts = () => Promise.all([1, 2].map(async (partition) => (await testing.ledger.accounts({ partition }).grants()).length));
  const grant = (partition: number) => out(`grants set cards --key-prefix card: --partition ${partition}`);
  await Promise.all([1, 2].map(grant));
  await out('grants revoke cards --partition 1');
  assert.deepEqual(await counts(), [0, 1]);
  assert.match(await out('grants revoke cards --key first'), /revoked cards/);
  assert.deepEqual(await counts(), [0, 0]);
  await grant(2);
  const { code, err } = await run('grants revoke cards --key first');
  assert.equal(code, 5);
  assert.match(err, /may still have a grant in partition 2/);
});

test('`accounts transaction` finds a payment in any partition', async (context) => {
  const { testing, run, out } = await openBank(context);
  await testing.ledger.accounts({ partition: 2 }).open(OTHER_BOOKS);
  await out('transfer --key pay --from bank --to shop --units 1 --partition 2');
  assert.match(await out('accounts transaction pay'), /committed.*partition +2/s);
  assert.equal((await run('accounts transaction pay --partition 1')).code, 7);
});
