// TLS across versions: a node of the release 3da0ee5 and a current one form a cluster and serve clients of both
// versions, with certificates and a CRL that both versions of `ledgerline certs` have written.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, temporaryDirectory } from '../../support/processes.ts';
import { releasedVersion } from '../../support/released.ts';

test('released and current nodes and clients accept each other’s certificates and CRLs', {
  skip: needs('the release history'),
}, async (t) => {
  const released = await releasedVersion('3da0ee5');
  const cleanups = new Cleanups();
  t.after(() => cleanups.run());
  const directory = await temporaryDirectory(cleanups);
  const certs = (line: string): string[] => ['certs', ...line.split(' '), '--dir', directory];
  const oldCerts = (line: string) => promisify(execFile)(process.execPath, [released.main, ...certs(line)]);
  const newCerts = async (line: string) => assert.equal((await commandInProcess(certs(line), {})).code, 0, line);
  await oldCerts('init n2');
  await newCerts('init n1 --san localhost');
  await newCerts('issue first second --role writer');
  await oldCerts('revoke first');
  await newCerts('revoke second');
  const at = (file: string): string => join(directory, file);
  const filesOf = (name: string) => ({ ca: at('ca.crt'), certificate: at(`${name}.crt`), key: at(`${name}.key`) });

  // Each node has the certificate that the other version issued. A commit needs both nodes.
  const program = (id: string): string => (id === 'n1' ? released.main : join(process.cwd(), 'build/bin/ledgerline.js'));
  const cluster = await DevCluster.prepare({ nodes: 2, partitions: 1, basePort: 0, directory: at('cluster'), program });
  cleanups.after(() => cluster.stop('SIGKILL'));
  for (const id of cluster.ids()) {
    await appendFile(cluster.configFile(id), `tls: ${JSON.stringify({ ...filesOf(id), revoked: at('crl.pem') })}\n`);
    cluster.startNode(id);
  }
  for (const [count, client] of [released.Ledgerline, Ledgerline].entries()) {
    await using ledger = await client.connect(cluster.url, { tls: filesOf('operator'), deadlineMs: READY_MS });
    assert.equal((await ledger.submit({ type: 'pay.v1', data: 'x' }, { deadlineMs: READY_MS })).offset, count + 1);
    for (const address of cluster.url.replace('ledgerline://', '').split(',')) {
      for (const name of ['first', 'second']) {
        const connecting = client.connect(`ledgerline://${address}`, { tls: filesOf(name), deadlineMs: READY_MS });
        await assert.rejects(connecting, { code: 'FORBIDDEN', message: /was revoked/ });
      }
    }
  }

  // The released node ignores the metadata with the certificates of a gateway's caller.
  const { ca, certificate, key } = filesOf('n1');
  const url = `${cluster.url.split(',')[0]}?onlyGivenAddresses=true`;
  const https = ['--https-certificate', certificate, '--https-key', key, '--https-client-ca', ca];
  const { http } = await startGateway(cleanups, url, {
    args: ['--tls-ca', ca, '--tls-certificate', certificate, '--tls-key', key, ...https],
  });
  assert.equal((await new HttpClient(http, filesOf('operator')).get('/v1/status')).status, 200);
});
