// A stopping node queries the Kubernetes API about its StatefulSet. The call must resolve or reject, whatever the API
// does.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { replicasIn } from '../../../../cmd/server/pod-scale-down.ts';
import { type ApiAccess, KubernetesApi } from '../../../../cmd/shared/kubernetes-api.ts';
import { Authority } from '../../../support/certificates.ts';

const FAILURES: Readonly<Record<string, readonly [respond: (response: ServerResponse) => unknown, error: RegExp]>> = {
  'the set is being deleted': [(response) => response.end('{"metadata":{"deletionTimestamp":"x"},"spec":{"replicas":3}}'), /being deleted/],
  'the set is gone': [(response) => response.writeHead(404).end('{}'), /status 404/],
  'a proxy sends HTML': [(response) => response.end('<html>'), /JSON/],
  'the body is null': [(response) => response.end('null'), /null/],
  'replicas is missing': [(response) => response.end('{"spec":{}}'), /has no replica count/],
  'the body is too long': [(response) => response.end(' '.repeat(5 * 1024 * 1024)), /too long/],
  'the body is cut off': [(response) => response.writeHead(200, { 'content-length': 99 }).write('{', () => response.destroy()), /aborted/],
  'the connection is reset': [(response) => response.destroy(), /hang up|ECONNRESET/],
  'the connection is upgraded': [
    (response) => response.writeHead(101, { connection: 'upgrade', upgrade: 'x' }).end(),
    /without a response/,
  ],
};

const replicasOf = async (set: string, access: ApiAccess) => replicasIn(await new KubernetesApi(access).get('statefulsets', set));

test('no failure of the Kubernetes API escapes as an uncaught exception', async (t) => {
  const { cert, key } = await (await Authority.make(t)).issueForLoopback();
  let respond = (response: ServerResponse): unknown => response.end('{"spec":{"replicas":5}}');
  const server = createServer({ cert, key }, (_, response) => respond(response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const api = {
    host: '127.0.0.1',
    port: String((server.address() as AddressInfo).port),
    token: async () => 'x\n',
    ca: cert,
    namespace: 'default',
  };
  assert.equal(await replicasOf('ledgerline', api), 5);
  await assert.rejects(replicasOf('ledgerline', { ...api, ca: '' }), /self.signed/);
  for (const [name, [failing, error]] of Object.entries(FAILURES)) {
    respond = failing;
    await assert.rejects(replicasOf('ledgerline', api), error, name);
  }
});
