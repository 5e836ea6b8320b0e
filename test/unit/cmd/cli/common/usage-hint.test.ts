// The next step after a mistyped command line.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SYNONYMS, suggestionFor } from '../../../../../cmd/cli/suggestions.ts';
import { commandInProcess } from '../../../../support/processes.ts';

test("a mistyped flag gets a suggestion and a pointer to the command's help", async () => {
  for (const [line, hint] of [
    ['tail --fromm 3', 'did you mean --from? ledgerline tail --help lists its options'],
    ['submit --kye=a x', 'did you mean --key? ledgerline submit --help lists its options'],
    ['tail --from 1 --too 3 --Output json', 'did you mean --to and --output? ledgerline tail --help lists its options'],
    ['tail —last 5', 'did you mean --last? ledgerline tail --help lists its options'],
    ['backup save --urll x', 'did you mean --url? ledgerline backup save --help lists its options'],
    ['tail --nonsense', 'ledgerline tail --help lists its options'],
    ['tail -x', 'ledgerline tail --help lists its options'],
    ['tail --frm 3 -- --too', 'did you mean --from? ledgerline tail --help lists its options'],
    ['get', 'ledgerline get --help lists its options'],
    ['nonsense', 'ledgerline --help lists the commands'],
    ['stauts', "did you mean 'ledgerline status'? Add --help for its usage"],
    ['logs', "did you mean 'ledgerline tail' or 'ledgerline log'? Add --help for its usage"],
    ['accounts delete alice', 'ledgerline accounts --help lists the commands'],
  ] as const) {
    const { code, err } = await commandInProcess(line.split(' '), {});
    assert.equal(code, 2, line);
    assert.equal(err.split('next step: ')[1], `${hint}\n`, line);
  }
});

test('a usage error names the missing arguments or the unknown command', async () => {
  for (const [line, message] of [
    ['get', 'Missing required argument: <offset>'],
    ['receipt save', 'Missing required arguments: <place> <file>'],
    ['receipt save 1', 'Missing required argument: <file>'],
    ['help stop', "unknown command 'stop'"],
    ['accounts delete alice', "unknown command 'accounts delete'"],
  ] as const) {
    const { code, err } = await commandInProcess(line.split(' '), {});
    assert.equal(code, 2, line);
    assert.ok(err.includes(`${message}\n`), err);
  }
});

const commandsIn = (hint = ''): string[] => hint.match(/(?<='ledgerline )[^']+/g) ?? [];

test('an unknown command fails with a suggestion, also with arguments or a request for help', async () => {
  for (const line of [
    'refund',
    'refund pay-1 --amount 3.00',
    'refund --help',
    'help refund',
    '--timeout 1s refund',
    'accounts refund -h',
  ]) {
    const { code, out, err } = await commandInProcess(line.split(' '), {});
    assert.deepEqual([code, out, commandsIn(err)], [2, '', ['reverse']], line);
  }
});

test('suggestions cover synonyms, other levels and typos, but no arguments, other groups or hidden commands', () => {
  for (const [line = '', ...expected] of [
    ['balance alice', 'accounts show', 'accounts list'],
    ['accounts balance', 'accounts show', 'accounts list'],
    ['accounts create', 'accounts open'],
    ['statement alice', 'accounts statement'],
    ['statment', 'accounts statement'],
    ['Refunds', 'reverse'],
    ['export', 'accounts export'],
    ['backup restore', 'restore'],
    ['gateway token add', 'gateway token create'],
    ['help transfer'],
    ['refnud', 'reverse'],
    ['-p1 lookup refund'],
    ['snapshot remove'],
    ['rollout'],
    ['stop'],
    ['tarnsfer', 'transfer'],
    ['lookup refund'],
    ['gateway --tokens token'],
    ['accounts -- refund'],
  ])
    assert.deepEqual(commandsIn(suggestionFor(line.split(' '))?.hint), expected, line);
});

test('every synonym leads to commands that exist', () => {
  for (const [words, commands] of Object.entries(SYNONYMS))
    assert.deepEqual(commandsIn(suggestionFor(words.split(' ').slice(-1))?.hint).slice(0, commands.length), commands, words);
});
