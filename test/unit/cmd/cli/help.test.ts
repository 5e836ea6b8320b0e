// The top-level help groups the commands by task, and the help of a command lists its connection options separately.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { commandTree } from '../../../rules/pages/cli.ts';
import { commandInProcess } from '../../../support/processes.ts';

const SECTIONS = [
  'First steps: demo dev accounts transfer',
  'Holds and reversals: hold adjust capture release reverse',
  'Transactions and state: submit import tail get lookup resolve state',
  'SQL, webhooks and brokers: mirror webhook publish',
  'Running a cluster: deploy serve gateway status health members can-stop transfer-leader upgrade',
  'Security and auditing: certs grants audit receipt',
  'Backup and recovery: backup restore reconcile resume snapshot log',
  'Diagnostics and testing: doctor debug chaos',
];

/** Each heading that has commands, followed by their names. */
async function sectionsOf(...args: string[]): Promise<string[]> {
  const { out } = await commandInProcess(args);
  return out.split('\n\n').flatMap((paragraph) => {
    const names = paragraph.match(/(?<=^ {2}ledgerline )[\w-]+/gm);
    return names === null ? [] : [[paragraph.split('\n')[0], ...names].join(' ')];
  });
}

describe('ledgerline --help', () => {
  test('lists the commands by task, with the first steps at the top', async () => {
    for (const word of ['--help', '-h', 'help']) assert.deepEqual(await sectionsOf(word), SECTIONS, word);
    assert.match(
      (await commandInProcess(['--help'])).out,
      /^ledgerline <command>\n\n.*\n\nFirst steps:\n[\s\S]*balances[\s\S]*\nManual: docs\/README\.md/,
    );
  });

  test('`help COMMAND` prints the help of that command, and never runs it', async () => {
    for (const [line, usage] of [
      ['help reverse', 'reverse'],
      ['help state', 'state'],
      ['state help get', 'state get'],
      ['help webhook secret --no-help', 'webhook secret'],
    ] as const) {
      const { code, out } = await commandInProcess(line.split(' '));
      assert.deepEqual([code, /^ledgerline ([a-z ]*[a-z])/.exec(out)?.[1]], [0, usage], line);
    }
  });

  test('has a group for every command', () => {
    assert.deepEqual(
      commandTree()
        .commands.map(({ name }) => name.replace('ledgerline ', ''))
        .filter((name) => name !== 'kubernetes'),
      SECTIONS.flatMap((section) => section.replace(/.*: /, '').split(' ')),
    );
  });

  test('omits `kubernetes`, which keeps its own help', async () => {
    assert.doesNotMatch((await commandInProcess(['--help'])).out, /kubernetes|Helm/);
    assert.match((await commandInProcess(['kubernetes', '--help'])).out, /^ {2}ledgerline kubernetes rollout/m);
  });

  test("lists the connection options after a command's own", async () => {
    const tls = '--tls-ca --tls-certificate --tls-key --tls-passphrase-file';
    for (const [line, expected] of [
      ['transfer', `--url --only-given-addresses --timeout --config --reconcile ${tls}`],
      ['doctor', `--url --only-given-addresses --timeout --reconcile ${tls}`],
      ['gateway token list', undefined],
    ] as const) {
      const [own = '', connection] = (await commandInProcess([...line.split(' '), '--help'])).out.split('\nConnection options:\n');
      assert.match(own, /^Options:\n.*--output/ms, line);
      assert.equal(connection?.match(/(?<=^ {2,6})--[\w-]+/gm)?.join(' '), expected, line);
    }
  });

  test('states what a command does without --partition', async () => {
    for (const [line, expected] of [
      ['transfer', '"1"'],
      ['accounts open', '"1"'],
      ['accounts transaction', 'all partitions'],
      ['grants revoke', 'all partitions'],
      ['accounts statement', '1 if no other is in use'],
      ['snapshot now', '1 if no other is in use'],
    ] as const) {
      const help = (await commandInProcess([...line.split(' '), '--help'])).out.replace(/\s+/g, ' ');
      assert.equal(/ --partition Partition .*?\[default: (.*?)\]/.exec(help)?.[1], expected, line);
    }
  });

  test('lists the subcommands of a command under one heading', async () => {
    assert.deepEqual(await sectionsOf('backup', '--help'), ['Commands: backup backup backup']);
  });
});
