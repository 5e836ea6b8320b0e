// The `gateway token` commands, the tokens file as people edit it, and its reloading.
import assert from 'node:assert/strict';
import { chmod, lstat, mkdir, readdir, readFile, rename, rm, stat, symlink, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pino } from 'pino';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { hashOf, readTokenFile } from '../../../cmd/gateway/token-file.ts';
import { TokenStore } from '../../../cmd/gateway/token-store.ts';
import { literally } from '../../support/literally.ts';
import { commandInProcess, temporaryDirectory, until } from '../../support/processes.ts';

async function tokenCommands(t: TestContext) {
  const file = join(await temporaryDirectory(t), 'tokens.txt');
  const run = (line: string) => commandInProcess(['gateway', 'token', ...line.split(' ')], { env: { LEDGERLINE_GATEWAY_TOKENS: file } });
  const names = async () => (await readTokenFile(file)).entries.map(({ name }) => name).sort();
  return { file, run, names };
}

test('a token is printed once, and the private file has only its hash', async (t) => {
  const { file, run, names } = await tokenCommands(t);
  const token = (await run('create shop --role writer')).out.trim();
  assert.match(token, /^llt_[\da-f]{64}$/);
  const text = await readFile(file, 'utf8');
  assert.match(text, literally(`shop writer sha256:${hashOf(token)}`));
  assert.doesNotMatch(text, literally(token.slice(4)));
  assert.equal((await stat(file)).mode & 0o777, 0o600);
  assert.match((await run('list -o json')).out, /^\{"tokens":\[\{"name":"shop","role":"writer","created":"[^"]+"\}\]\}\n$/);
  for (const [line, exit, message] of [
    ['create shop --role admin', 1, /already has a token named 'shop'/],
    ['create a#b --role admin', 2, /not a valid name/],
    ['create n1 --role node', 2, /Invalid values/],
    ['revoke other', 1, /no token named 'other'/],
    ['list --listen 0', 2, /Unknown argument/],
  ] as const) {
    const { code, err } = await run(line);
    assert.equal(code, exit, `${line}: ${err}`);
    assert.match(err, message, `${line}: ${err}`);
  }
  assert.equal((await run('revoke shop')).code, 0);
  assert.deepEqual([await names(), await readdir(dirname(file))], [[], ['tokens.txt']]);
});

test('concurrent commands lose no change, and a stale lock is reported', async (t) => {
  const { file, run, names } = await tokenCommands(t);
  await run('create old --role reader');
  const added = [...'abcdefgh'];
  await Promise.all([...added.map((name) => run(`create ${name} --role reader`)), run('revoke old')]);
  assert.deepEqual(await names(), added);
  await writeFile(`${file}.lock`, '');
  await utimes(`${file}.lock`, 0, 0);
  assert.match((await run('revoke a')).err, /tokens.txt.lock was left by another command\n.*delete it/);
  assert.deepEqual(await names(), added);
  await rm(`${file}.lock`);
  await run('revoke a');
  assert.deepEqual(await names(), added.slice(1));
});

test('an edit keeps the comments, the permissions and a symbolic link', async (t) => {
  const { file, run } = await tokenCommands(t);
  await writeFile(`${file}.real`, '# payments\n');
  await chmod(`${file}.real`, 0o640);
  await symlink(`${file}.real`, file);
  await run('create shop --role reader');
  assert.match(await readFile(`${file}.real`, 'utf8'), /^# payments\nshop reader /);
  assert.deepEqual([(await lstat(file)).isSymbolicLink(), (await stat(file)).mode & 0o777], [true, 0o640]);
});

test('the file may be saved on Windows, and an invalid line is reported without being quoted', async (t) => {
  const { file } = await tokenCommands(t);
  const line = `shop writer sha256:${hashOf('x')}`;
  await writeFile(file, `\ufeff${line}\r\n`, 'utf16le');
  await assert.rejects(readTokenFile(file), /save the file as UTF-8/);
  for (const content of [`\ufeff${line}\r\n`, `\n ${line.replace(' ', '\t')} # till`]) {
    await writeFile(file, content);
    const entries = (await readTokenFile(file)).entries.map(({ name, role, hash }) => [name, role, hash]);
    assert.deepEqual(entries, [['shop', 'writer', hashOf('x')]]);
  }
  for (const [second, fault] of [
    ['till writer llt_secret', 'the hash must be sha256: followed by 64 hexadecimal digits'],
    [`till node sha256:${hashOf('y')}`, 'the role must be one of scoped, reader, writer, admin'],
    [`shop admin sha256:${hashOf('y')}`, 'line 1 has the same name'],
    [`till admin sha256:${hashOf('x')}`, 'line 1 has the same hash'],
  ]) {
    await writeFile(file, `${line}\n${second}\n`);
    await assert.rejects(readTokenFile(file), { message: `${file}, line 2: ${fault}` });
  }
  await writeFile(file, `${line}\n`);
  assert.equal((await readTokenFile(file)).entries.length, 1);
});

test('a gateway follows the symbolic links of a Kubernetes secret when they are swapped', async (t) => {
  const directory = await temporaryDirectory(t);
  const publish = async (version: string): Promise<string> => {
    await mkdir(join(directory, version));
    const token = await createToken(join(directory, version, 'tokens'), { name: version, role: 'reader' });
    await symlink(version, join(directory, '..data_tmp'));
    await rename(join(directory, '..data_tmp'), join(directory, '..data'));
    return token;
  };
  const first = await publish('v1');
  await symlink('..data/tokens', join(directory, 'tokens'));
  const store = await TokenStore.open(join(directory, 'tokens'), pino({ level: 'silent' }));
  t.after(() => store.close());
  assert.deepEqual(store.callerOf(hashOf(first)), { name: 'v1', role: 'reader' });
  const second = await publish('v2');
  await until('the new token is accepted', () => store.callerOf(hashOf(second)) !== undefined);
  assert.equal(store.callerOf(hashOf(first)), undefined);
});
