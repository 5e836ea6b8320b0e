// TLS across versions: a node of the release 3da0ee5 and a current one form a cluster and serve clients of both
// versions, with certificates and a CRL that both versions of `ledgerline certs` have written. Version 0.2.0
// does not know scoped callers, and must fail closed.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { issue } from '../../../cmd/shared/authority.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { listOf } from '../../support/account-history.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, MAIN, READY_MS, startCluster, temporaryDirectory } from '../../support/processes.ts';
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

test('version 0.2.0 refuses a scoped caller as a node, and is refused as its client', { skip: needs('the release history') }, async (t) => {
  const released = await releasedVersion('568f56a');
  const cleanups = new Cleanups();
  t.after(() => cleanups.run());
  const start = async (program: string) => {
    const directory = await temporaryDirectory(cleanups);
    const cluster = await startCluster(cleanups, { directory, nodes: 1, isTls: true, program: () => program });
    await issue(join(directory, 'certs'), { name: 'cards', role: 'scoped', days: 1 }, { isNew: true });
    const admin = await Ledgerline.connect(cluster.url, { ...cluster.connectTls, deadlineMs: READY_MS });
    cleanups.after(() => admin.close());
    await admin.accounts().open([
      { id: 'bank', asset: 'EUR/2', min: null },
      { id: 'alice', asset: 'EUR/2' },
    ]);
    return { cluster, admin, scoped: { tls: tlsFilesOf('cards', directory), deadlineMs: READY_MS } };
  };
  const deposit = { key: 'card:1', from: 'bank', to: 'alice', amount: 5n };
  const [old, current] = await Promise.all([start(released.main), start(MAIN)]);

  await assert.rejects(Ledgerline.connect(old.cluster.url, old.scoped), { code: 'FORBIDDEN', message: /has no role/ });
  const proxy = { ...old.cluster.connectTls, deadlineMs: READY_MS, onBehalfOf: { name: 'cards', role: 'scoped' } } as const;
  await assert.rejects(Ledgerline.connect(old.cluster.url, proxy), { code: /^(FORBIDDEN|VERSION_SKEW)$/ });

  // Its client would report 0 for the hidden balance of `bank`.
  const accounts = current.admin.accounts();
  await accounts.grant({ key: 'grant', name: 'cards', keyPrefix: 'card:', debit: ['bank'], credit: ['alice'], read: ['alice'] });
  await accounts.transfer({ ...deposit, key: 'other:1' });
  await using client = await released.Ledgerline.connect(current.cluster.url, current.scoped);
  const refusal = { code: 'FORBIDDEN', outcome: 'none', message: /needs a client library of version 0\.3\.0/ };
  await assert.rejects(client.accounts().transfer(deposit), refusal);
  assert.equal(await accounts.transaction(deposit.key), undefined);
  assert.equal((await client.accounts().get('alice'))?.balance, 5n);
  await assert.rejects(client.accounts().get('bank'), { code: 'FORBIDDEN' });
  assert.deepEqual(
    (await listOf(client.accounts().list())).map(({ id, balance }) => [id, balance]),
    [['alice', 5n]],
  );
});
