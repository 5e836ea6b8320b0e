// No command misinterprets an empty string, a `-` or a URL, for example as a local path or a default.
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { allCommands } from '../../../support/command-list.ts';
import { FakeCluster } from '../../../support/fake-server.ts';
import { literally } from '../../../support/literally.ts';
import { commandInProcess } from '../../../support/processes.ts';

describe('the arguments of commands', () => {
  const home = process.cwd();
  let directory = '';
  let cluster: FakeCluster;
  before(async () => {
    cluster = await FakeCluster.start(1);
    directory = await mkdtemp(join(tmpdir(), 'arguments-'));
    process.chdir(directory);
  });
  after(async () => {
    process.chdir(home);
    await cluster.stop();
    await rm(directory, { recursive: true });
  });

  const run = (...args: string[]) => commandInProcess(args, { url: cluster.url });

  test('every command refuses an empty value for every argument and flag', async () => {
    const meaningful = ['state range prefix', 'state range from', 'state range to', 'import key-field', 'submit data'];
    const commands = await allCommands();
    assert.ok(commands.length > 35, `${commands.length} commands`);
    for (const { name, positionals, flags, requiredFlags } of commands) {
      for (const empty of new Set([...positionals, ...flags])) {
        if (meaningful.includes(`${name} ${empty}`)) continue;
        const typedFor = (argument: string): string => (argument === empty ? '' : argument === 'role' ? 'reader' : '1');
        const given = [...new Set([...requiredFlags, ...flags.filter((flag) => flag === empty)])];
        const data = name === 'submit' ? ['x'] : [];
        const args = [...name.split(' '), ...data, ...positionals.map(typedFor), ...given.flatMap((flag) => [`--${flag}`, typedFor(flag)])];
        const { code, err } = await run(...args);
        assert.equal(code, 2, `${args.join(' ')}: ${err}`);
        assert.match(err, /is empty|INVALID|Invalid values/, `${args.join(' ')}: ${err}`);
      }
    }
    assert.deepEqual(await readdir(directory), []);
  });

  test('every switch of every command refuses a value that the parser would misread as off', async () => {
    for (const { name, positionals, switches, requiredFlags } of await allCommands()) {
      const required = [...positionals.map(() => '1'), ...requiredFlags.flatMap((flag) => [`--${flag}`, 'reader'])];
      assert.ok(switches.includes('help'), name);
      for (const flag of switches) {
        const { code, err } = await run(...name.split(' '), ...required, `--${flag}=1`);
        assert.equal(code, 2, `${name} --${flag}: ${err}`);
        assert.match(err, literally(`--${flag} is a switch`), `${name} --${flag}: ${err}`);
      }
    }
    for (const word of ['--follow=yes', '--follow=True', '--follow=', '-f=1', '-f1', '--onlyGivenAddresses=on'])
      assert.match((await run('tail', word)).err, /is a switch/, word);
  });

  test('a switch accepts true and the words for off, and other arguments keep their values', async () => {
    for (const value of ['false', 'False', '0', 'no', 'off']) assert.equal((await run('submit', 'x', `--stdin=${value}`)).code, 0, value);
    assert.match((await run('import', 'absent.csv', '--dry-run=true')).err, /--dry-run requires --transfers/);
    assert.equal((await run('submit', '--key=--stdin=1', '--', '--stdin=1')).code, 0);
    assert.doesNotMatch((await run('health', '--check=liveness')).err, /is a switch/);
  });

  test('submit commits an empty argument as the releases did, with a note', async () => {
    const { code, out, err } = await run('submit', '', '--key', 'marker');
    assert.equal(code, 0, err);
    assert.match(out, /^committed/);
    assert.match(err, /the data is empty/);
  });

  test('get prints the exact bytes of JSON data whose white space it removes', async () => {
    const fetched = async (data: string): Promise<unknown> => {
      const { offset } = JSON.parse((await run('submit', data, '-o', 'json')).out);
      const transaction = JSON.parse((await run('get', String(offset), '-o', 'json')).out);
      return [transaction.data, transaction.dataBase64];
    };
    assert.deepEqual(await fetched('{"cents": 100}\n'), [{ cents: 100 }, btoa('{"cents": 100}\n')]);
    assert.deepEqual(await fetched('{"cents":100}'), [{ cents: 100 }, undefined]);
  });

  test('a URL, a remote location or - is rejected as a path', async () => {
    const lines = [
      'backup save @',
      'backup save out --from-data @',
      'backup verify @',
      'restore @ --drill --config x',
      'log ls @',
      'log dump @',
      'log verify @',
      'log stats @',
      `log repair @ --from ${cluster.url}`,
      'receipt save place @',
      'audit verify @',
      'certs init --dir @',
      'certs show @',
      'dev --data @ --base-port 0',
      'debug bundle --out @',
      'gateway --listen 0 --tokens @',
      'gateway token create shop --role reader --tokens @',
      'serve --config @',
      'status --config @',
      'status --tls-ca @',
    ];
    for (const line of lines) {
      const takesArchive = /^(backup \w+|restore) @|--from-data @/.test(line);
      const urls = takesArchive ? ['sftp://vault/ledger'] : ['s3://bucket/ledger', 'file:///backup'];
      for (const value of ['-', ...urls, 'backup@vault:ledger', 'vault:/ledger']) {
        const { code, err } = await run(...line.split(' ').map((word) => (word === '@' ? value : word)));
        assert.equal(code, 2, `${line} with ${value}: ${err}`);
        assert.match(err, /is not a path|not a local file/, `${line} with ${value}: ${err}`);
      }
    }
    assert.deepEqual(await readdir(directory), []);
  });

  test('a backup that an earlier release made under the name of a URL can be opened, but not saved into', async () => {
    await mkdir('s3:/bucket', { recursive: true });
    assert.match((await run('backup', 'save', 's3://bucket')).err, /is also the name of the local directory/);
    assert.match((await run('backup', 'verify', 's3://bucket')).err, /holds no complete backup/);
    await rm('s3:', { recursive: true });
  });

  test('the word help is refused where it could be a value, and shows the help elsewhere', async () => {
    for (const line of ['submit --key k help', 'resolve help', 'state get a help', 'backup save help']) {
      const { code, out, err } = await run(...line.split(' '));
      assert.equal(code, 2, line);
      assert.equal(out, '', line);
      assert.match(err, /ambiguous/, `${line}: ${err}`);
    }
    for (const line of ['help', 'members help', 'backup help', 'tail help', 'submit --help', 'submit --key help -h'])
      assert.match((await run(...line.split(' '))).out, /^ledgerline .*Options:/s, line);
  });

  test('keys arrive as they were typed', async () => {
    for (const key of ['-', '007', '1e3', '0x10', '-5', 'true', '"quoted"', "'quoted'", 'a=b', ' padded ']) {
      for (const args of [
        ['submit', 'x', '--key', key],
        ['submit', 'x', `--key=${key}`],
        ['lookup', key],
      ]) {
        const { out, err } = await run(...args, '-o', 'json');
        assert.equal(JSON.parse(out || '{}').key, key, `${args.join(' ')}: ${err}`);
      }
    }
  });
});
