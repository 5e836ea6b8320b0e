// Every command whose `--partition` defaults to 1 either names the other partitions, or addresses one transaction.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { omittedText } from '../../../../../cmd/cli/common/omitted-partitions.ts';
import { type Command, commandTree } from '../../../../rules/pages/cli.ts';
import { commandInProcess } from '../../../../support/processes.ts';
import { openBank } from '../accounts/bank.ts';

/** The commands that must name the other partitions, with their arguments. */
const PARTIAL = {
  'accounts close-period': '--key close --before 2020-01-01T00:00Z',
  'accounts export': '',
  'accounts hold': 'absent',
  'accounts list': '',
  'accounts movements': '--since 2020-01-01 --until 2020-02-01',
  'accounts show': 'bank',
  'accounts statement': 'bank',
  'accounts totals': '-o json',
  'accounts transaction': '-- --partition',
  'accounts transactions': '',
  'accounts tree': '',
  'grants set': 'cards --key-prefix card:',
  'grants check': 'cards --debit bank',
  'grants list': '',
  'grants revoke': 'cards',
  'snapshot now': '',
  'snapshot list': '',
  'snapshot verify': '',
  'state get': 'absent',
  'state range': '',
  tail: '',
  'transfer-leader': '--to memory',
};
const TARGETED =
  /^(?:submit|import|get|accounts open|accounts update|transfer|reverse|hold|adjust|capture|release|(?:webhook|publish) move)$/;
const ALL_BY_DEFAULT = /^(?:lookup|resolve|log \w+|(?:webhook|publish) run)$/;

function withPartitionFlag({ name, flags, commands }: Command): string[] {
  return [...('partition' in flags ? [name.replace('ledgerline ', '')] : []), ...commands.flatMap(withPartitionFlag)];
}

test('every command that covers only partition 1 by default names the others on stderr', async (context) => {
  const names = withPartitionFlag(commandTree()).filter((name) => !TARGETED.test(name) && !ALL_BY_DEFAULT.test(name));
  assert.deepEqual(names.sort(), Object.keys(PARTIAL).sort());
  const { run } = await openBank(context);
  for (const words of Object.entries(PARTIAL)) {
    const { out, err } = await run(words.join(' ').trim());
    assert.match(`${words[0]}: ${err}`, /leaves out partition 2/);
    assert.doesNotMatch(out, /leaves out/);
  }
  assert.match(JSON.parse((await run('accounts show absent -o json')).err).error.message, /leaves out partition 2/);
  assert.match(omittedText(3), /partitions 2 and 3/);
  assert.match(omittedText(4), /partitions 2 to 4/);
});

test('a revocation in a chosen partition names the others in which the caller has a grant', async (context) => {
  const { run } = await openBank(context);
  for (const partition of [1, 2]) await run(`grants set cards --key-prefix card: --partition ${partition}`);
  const { code, err } = await run('grants revoke cards --partition 1');
  assert.equal(code, 0);
  assert.match(err, /'cards' still has a grant in partition 2/);
  assert.equal((await run('grants revoke cards --partition 2')).err, '');
});

test('a chosen partition, a single transaction and a cluster with one partition need no warning', async (context) => {
  const { run } = await openBank(context);
  for (const line of ['accounts totals --partition 1', 'accounts list --partition=2', 'tail --partition 1', 'submit data'])
    assert.equal((await run(line)).err, '', line);
  await using single = await memoryLedger();
  assert.equal((await commandInProcess(['accounts', 'totals'], { url: single.url })).err, '');
});
