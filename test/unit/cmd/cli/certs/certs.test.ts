// `ledgerline certs init` creates all certificates that a cluster's nodes need, idempotently.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runCommandLine } from '../../../../../cmd/cli/command-line.ts';

test('init creates missing files, and replaces none', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'certs-'));
  t.after(() => rm(directory, { recursive: true }));
  const init = async (...nodes: string[]): Promise<{ readonly code: number; readonly printed: string }> => {
    let printed = '';
    const say = (text: string): void => {
      printed += text;
    };
    const context = { env: {}, streams: { out: say, err: say }, signal: new AbortController().signal, isTerminal: false };
    return { code: await runCommandLine(['certs', 'init', ...nodes, '--dir', directory], context), printed };
  };
  const read = (name: string): Promise<string> => readFile(join(directory, name), 'utf8');

  assert.match((await init()).printed, /ledgerline authority/);
  const { code, printed } = await init('n1', 'n2');
  assert.equal(code, 0, printed);
  assert.match(printed, /n1 +ledgerline-node +89/);
  assert.match(printed, /operator +ledgerline-admin +89/);
  assert.equal((await stat(join(directory, 'n1.key'))).mode & 0o777, 0o600);

  const before = await Promise.all(['ca.crt', 'ca.key', 'n1.crt', 'n1.key', 'operator.key'].map(read));
  assert.equal((await init('n1', 'n2', 'n3')).code, 0);
  assert.deepEqual(await Promise.all(['ca.crt', 'ca.key', 'n1.crt', 'n1.key', 'operator.key'].map(read)), before);
  assert.match(await read('n3.crt'), /BEGIN CERTIFICATE/);

  assert.match((await init('n1', '--gateway', 'localhost', '--gateway', '127.0.0.1')).printed, /gateway +ledgerline-admin +89/);
  const gateway = await read('gateway.crt');
  assert.equal(new X509Certificate(gateway).subjectAltName, 'DNS:localhost, IP Address:127.0.0.1');
  assert.equal((await init('n1', '--gateway', 'other')).code, 0);
  assert.equal(await read('gateway.crt'), gateway);
  assert.deepEqual([(await init('--gateway', 'host:7400')).code, (await init('gateway', '--gateway', 'host')).code], [2, 2]);

  assert.deepEqual([(await init('n4', '../n5')).code, (await init('ca')).code], [2, 2]);
  await assert.rejects(read('n4.crt'), { code: 'ENOENT' });
});
