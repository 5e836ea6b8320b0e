// What a node reports about its own TLS protection. test/unit/rpc/tls covers the certificates themselves.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { certificateExpiry } from '../../../../cmd/server/certificate-watch.ts';
import { openTls } from '../../../../cmd/server/serve-tls.ts';
import type { ServerConfig } from '../../../../cmd/server/server-config.ts';
import { Authority } from '../../../support/certificates.ts';
import { commandInProcess, MAIN, temporaryDirectory } from '../../../support/processes.ts';
import { runProgram } from '../../../support/released-programs.ts';

test('a certificate expires with its CA if the CA expires earlier', async (t) => {
  const authority = await Authority.make(t);
  const other = await Authority.make(t);
  const [own, last] = await Promise.all([authority.ca, other.ca].map((file) => readFile(file, 'utf8')));
  const endOf = (text: string): number => Date.parse(new X509Certificate(text).validTo);
  for (const [days, ends] of [
    [1, 'itself'],
    [30, 'its authority'],
  ] as const) {
    const { certificate } = await authority.issue('/O=ledgerline-node/CN=n1', days);
    const cert = await readFile(certificate, 'utf8');
    const expected = ends === 'itself' ? endOf(cert) : endOf(own ?? '');
    assert.equal(certificateExpiry({ cert, ca: `${last}${own}` }), expected, ends);
  }
});

test('a node is unprotected if other machines can reach a port without a certificate', async (t) => {
  const authority = await Authority.make(t);
  const tls = await authority.issue('/O=ledgerline-node/CN=n1');
  const cases: readonly (readonly [Partial<ServerConfig>, string, readonly string[]])[] = [
    [{}, '127.0.0.1:1', []],
    [{}, '0.0.0.0:1', ['0.0.0.0:1']],
    [{ tls: { ...tls, plain: 'accepted' } }, '0.0.0.0:1', ['0.0.0.0:1']],
    [{ tls }, '0.0.0.0:1', []],
  ];
  for (const [changes, client, expected] of cases) {
    const logged: unknown[] = [];
    const config = { node: { id: 'n1' }, listen: { client, peer: 'localhost:2' }, ...changes } as ServerConfig;
    const opened = await openTls(
      config,
      (event, fields) => event === 'unprotected' && logged.push(fields?.listen),
      () => undefined,
    );
    opened.close();
    assert.deepEqual([opened.isProtected, logged.flat()], [expected.length === 0, expected]);
  }
});

test('beyond loopback, a node needs TLS or an explicit acceptance, and the check of its configuration agrees', async (t) => {
  const directory = await temporaryDirectory(t);
  const file = join(directory, 'node.yaml');
  const tls = await (await Authority.make(t)).issue('/O=ledgerline-node/CN=n1');
  const cluster = { initialMembers: [{ id: 'n1', peer: '127.0.0.1:1', client: '127.0.0.1:2' }] };
  const run = async (sections: object, env = {}) => {
    await writeFile(file, JSON.stringify({ node: { id: 'n1', data: 'data' }, cluster, ...sections }));
    return commandInProcess(['serve', '--config', file, '--check-config'], { env });
  };
  const listen = { client: '0.0.0.0:2' };
  for (const [sections, value] of [
    [{ listen }, undefined],
    [{ listen: { peer: '[::]:1' } }, ''],
    [{ listen: { client: 'n1:2' } }, 'false'],
    [{ listen }, 'true'],
  ] as const) {
    const { code, err } = await run(sections, { LEDGERLINE_PLAINTEXT: value });
    assert.equal(code, 2);
    assert.match(err, /CONFIG: .*has no tls section.*LEDGERLINE_PLAINTEXT=accepted/s);
  }
  const served = await runProgram(MAIN, 'serve', '--config', file);
  assert.match(served.text, /has no tls section/);
  assert.deepEqual([served.code, await readdir(directory)], [2, ['node.yaml']]);
  for (const sections of [{}, { listen, tls }, { listen, tls: { ...tls, plain: 'accepted' } }]) assert.equal((await run(sections)).code, 0);
  assert.equal((await run({ listen }, { LEDGERLINE_PLAINTEXT: 'accepted' })).code, 0);
});
