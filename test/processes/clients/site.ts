// The servers that all scenarios share: one node with two partitions, and two gateways with HTTPS and tokens.

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { Agent, createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Ledgerline } from '@ledgerline/client';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { issue } from '../../../cmd/shared/authority.ts';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { ensureGatewayCertificate, ensureNodeCertificate, tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { type CleanupScope, MAIN, SETTLE_MS, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

export interface Site {
  readonly directory: string;
  readonly gateways: readonly string[];
  /** Trusts the gateways, and has no client certificate. */
  readonly agent: Agent;
  /** Bypasses the gateways. */
  readonly ledger: Ledgerline;
  readonly adminToken: string;
  /** The values of the scenarios' placeholders. */
  readonly values: Readonly<Record<string, unknown>>;
  /** Returns an unused prefix of six characters, for ids and keys. */
  nextPrefix(): string;
}

async function startUntrustedServer(scope: CleanupScope, { certificate, key }: ReturnType<typeof tlsFilesOf>): Promise<string> {
  const server = createServer({ cert: await readFile(certificate), key: await readFile(key) }).listen(0, '127.0.0.1');
  scope.after(async () => server.close().closeAllConnections());
  await once(server, 'listening');
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** `program` runs the gateways. */
export async function startSite(scope: CleanupScope, program = MAIN): Promise<Site> {
  const directory = await temporaryDirectory(scope);
  const cluster = await startCluster(scope, { directory, nodes: 1, partitions: 2, isTls: true });
  const { ca, certificate, key } = await ensureGatewayCertificate(directory);
  const tokens = join(directory, 'tokens.txt');
  const adminToken = await createToken(tokens, { name: 'admin', role: 'admin' });
  const scopedToken = await createToken(tokens, { name: 'shop', role: 'scoped' });
  const tls = { 'tls-ca': ca, 'tls-certificate': certificate, 'tls-key': key };
  const https = { 'https-client-ca': ca, 'https-certificate': certificate, 'https-key': key };
  const args = Object.entries({ tokens, timeout: '60s', ...tls, ...https }).flatMap(([name, value]) => [`--${name}`, value]);
  const start = async (): Promise<string> => {
    const { http } = await startGateway(scope, cluster.url, { args, program });
    const client = new HttpClient(http, { ca });
    await until('the gateway is ready', async () => (await client.get('/readyz')).status === 200);
    return http;
  };
  const gateways = await Promise.all([start(), start()]);
  const operator = tlsFilesOf('operator', directory);
  const ledger = await Ledgerline.connect(cluster.url, { tls: operator, deadlineMs: SETTLE_MS, defaultDeadlineMs: SETTLE_MS });
  scope.after(() => ledger.close());
  // Idle connections close before the gateway closes them.
  const agent = new Agent({ ca: await readFile(ca), keepAlive: true, timeout: 30_000 });
  await issue(join(directory, 'certs'), { name: 'renewed', role: 'admin', days: 1, hosts: [] }, { isNew: true });
  const renewed = tlsFilesOf('renewed', directory);
  const other = await ensureNodeCertificate('other', await temporaryDirectory(scope));
  const values = {
    '<gateways>': gateways,
    '<closed port>': `http://127.0.0.1:${(await freePorts(1))[0]}`,
    '<admin token>': adminToken,
    '<scoped token>': scopedToken,
    '<ca>': ca,
    '<other ca>': other.ca,
    '<gateway>': gateways[0],
    '<untrusted server>': await startUntrustedServer(scope, other),
    '<renewed certificate>': renewed.certificate,
    '<renewed key>': renewed.key,
    '<certificate>': operator.certificate,
    '<private key>': operator.key,
  };
  let count = 0;
  return { directory, gateways, agent, ledger, adminToken, values, nextPrefix: () => `s${String(++count).padStart(4, '0')}:` };
}
