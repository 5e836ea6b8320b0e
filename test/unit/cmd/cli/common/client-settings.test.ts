// Precedence of the client settings, and the errors for invalid values.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import os, { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import iconv from 'iconv-lite';
import { clientSettings, DEFAULT_URL, parseDuration } from '../../../../../cmd/cli/common/client-settings.ts';
import { parseInteger } from '../../../../../cmd/shared/parse-integer.ts';
import { blockIn } from '../../../../support/page.ts';

let directory = '';
before(async () => {
  directory = await mkdtemp(join(tmpdir(), 'settings-'));
});
after(() => rm(directory, { recursive: true }));

async function config(text: string): Promise<string> {
  const path = join(directory, 'config.yaml');
  await writeFile(path, text);
  return path;
}

test('the defaults apply when nothing is set', async () => {
  const settings = await clientSettings({}, { XDG_CONFIG_HOME: directory });
  assert.deepEqual(settings, { url: DEFAULT_URL, timeoutMs: 10_000, output: 'table' });
});

test('a flag overrides a variable, a variable the file, and the file the default', async () => {
  const file = await config('url: ledgerline://file:1\ntimeout: 3s\noutput: json\n');
  const env = { XDG_CONFIG_HOME: directory, LEDGERLINE_URL: 'ledgerline://env:1', LEDGERLINE_TIMEOUT: '2s' };
  const settings = await clientSettings({ url: 'ledgerline://flag:1', config: file }, env);
  assert.deepEqual(settings, { url: 'ledgerline://flag:1', timeoutMs: 2_000, output: 'json' });
});

test('the example in the manual is valid', async () => {
  const { url, tls } = await clientSettings({ config: await config(blockIn('docs/reference/cli.md#the-configuration-file', 'yaml')) }, {});
  assert.deepEqual([url, tls?.key], ['ledgerline://n1:7401,n2:7401', join(directory, 'operator.key')]);
});

test('an empty variable counts as unset', async () => {
  const settings = await clientSettings({}, { XDG_CONFIG_HOME: directory, LEDGERLINE_URL: '' });
  assert.equal(settings.url, DEFAULT_URL);
});

test('an invalid value is reported with its source', async () => {
  const env = { XDG_CONFIG_HOME: directory };
  await assert.rejects(clientSettings({ output: 'xml' }, env), /--output: unknown output format 'xml'/);
  await assert.rejects(clientSettings({}, { ...env, LEDGERLINE_TIMEOUT: 'soon' }), /LEDGERLINE_TIMEOUT: 'soon' is not a duration/);
  await assert.rejects(clientSettings({ config: await config('timeout: later\n') }, env), /config\.yaml: timeout: 'later'/);
  await assert.rejects(clientSettings({ config: await config('adress: x\n') }, env), /adress: unknown key/);
  await assert.rejects(clientSettings({ config: await config('[1]\n') }, env), /expected the keys/);
});

test('the three TLS files come from flags, variables and the file, and two are not enough', async () => {
  const file = await config('tls: { ca: ca.crt, certificate: own.crt, key: own.key }\n');
  const env = { LEDGERLINE_TLS_KEY: '/keys/env.key', LEDGERLINE_TLS_CERTIFICATE: '/keys/env.crt' };
  const { tls } = await clientSettings({ config: file, tlsCertificate: '/keys/flag.crt' }, env);
  assert.deepEqual(tls, { ca: join(directory, 'ca.crt'), certificate: '/keys/flag.crt', key: '/keys/env.key' });
  await assert.rejects(clientSettings({}, { ...env, XDG_CONFIG_HOME: directory }), /there is no --tls-ca$/);
  await assert.rejects(clientSettings({ config: await config('tls: { cert: x }\n') }, {}), /tls\.cert: unknown key; expected ca/);
});

test('an explicitly specified configuration file must exist', async () => {
  await assert.rejects(clientSettings({ config: join(directory, 'absent.yaml') }, {}), /absent\.yaml: cannot be read/);
});

test('a configuration file is UTF-8, with or without a byte-order mark', async () => {
  const path = join(directory, 'utf16.yaml');
  await writeFile(path, iconv.encode('url: ledgerline://größe:1\r\n', 'utf-16le', { addBOM: true }));
  await assert.rejects(clientSettings({ config: path }, {}), /utf16\.yaml: .*save the file as UTF-8/);
  await writeFile(path, '\ufeffurl: ledgerline://größe:1\r\n');
  assert.equal((await clientSettings({ config: path }, {})).url, 'ledgerline://größe:1');
});

test('a duration is a number with a unit, seconds by default', () => {
  assert.equal(parseDuration('250ms', 't'), 250);
  assert.equal(parseDuration('1.5', 't'), 1_500);
  assert.equal(parseDuration('2m', 't'), 120_000);
  assert.equal(parseDuration('1h', 't'), 3_600_000);
  for (const wrong of ['0', '-1', '1d', '', '1 s', '25h', '1441m']) assert.throws(() => parseDuration(wrong, 't'));
});

test('an integer must consist of digits and be within its range', () => {
  const options = { name: '--seen', min: 0, max: 10 };
  assert.equal(parseInteger('10', options), 10);
  assert.equal(parseInteger('0', options), 0);
  for (const wrong of ['11', '-1', '1e1', '0x1', '1.0', '', ' 1']) assert.throws(() => parseInteger(wrong, options), /--seen/);
});

test('a home directory is not required', async (context) => {
  const { mock } = context.mock.method(os, 'homedir', () => {
    throw new Error('ENOENT: no such file or directory, uv_os_homedir');
  });
  syncBuiltinESMExports();
  context.after(() => {
    // Other tests of this process have a home directory.
    mock.restore();
    syncBuiltinESMExports();
  });
  const { url } = await clientSettings({ url: 'ledgerline://127.0.0.1:1' }, {});
  assert.equal(url, 'ledgerline://127.0.0.1:1');
});
