// Real nodes with mutual TLS, each of which advertises a proxy as its client address. One proxy stops forwarding.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { parse, stringify } from 'yaml';
import { type DevAddresses, DevCluster, freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { type LoadBalancer, startLoadBalancer } from '../../support/load-balancer.ts';
import { Cleanups, commandInProcess, MAIN, makeLeader, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';

const PARTITIONS = [1, 2];

async function startProxied(t: TestContext, program: (id: string) => string = () => MAIN) {
  const scope = new Cleanups();
  t.after(() => scope.run());
  const directory = await temporaryDirectory(scope);
  const cluster = await DevCluster.prepare({ directory, nodes: 3, partitions: PARTITIONS.length, basePort: 0, isTls: true, program });
  scope.after(() => cluster.stop('SIGKILL'));
  const configOf = async (id: string) => parse(await readFile(cluster.configFile(id), 'utf8'));
  const nodes: readonly DevAddresses[] = (await configOf('n1')).cluster.initialMembers;
  const [closedPort] = await freePorts(1);
  const blocked = new Set<string>();
  const proxies = new Map<string, LoadBalancer>();
  const proxyOf = (id: string) => proxies.get(id) ?? assert.fail();
  for (const { id, client } of nodes)
    proxies.set(id, await startLoadBalancer(scope, () => (blocked.has(id) ? `127.0.0.1:${closedPort}` : client)));
  const initialMembers = nodes.map(({ id, peer }) => ({ id, peer, client: proxyOf(id).address }));
  for (const { id, client, peer } of nodes) {
    const config = await configOf(id);
    await writeFile(
      cluster.configFile(id),
      stringify({ ...config, listen: { client, peer }, cluster: { ...config.cluster, initialMembers } }),
    );
    cluster.startNode(id);
  }
  await ready(cluster, { everyNode: true });
  return { cluster, blocked, proxyOf };
}

test('payments continue when the client address of a leader fails, and status and doctor name the cause', async (t) => {
  const { cluster, blocked, proxyOf } = await startProxied(t);
  const { url } = proxyOf('n2');
  const { tls = assert.fail() } = cluster.connectTls;
  const run = (...args: string[]) =>
    commandInProcess([...args, '--tls-ca', tls.ca, '--tls-certificate', tls.certificate, '--tls-key', tls.key], { url });
  await using ledger = await Ledgerline.connect(url, { tls, deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  await makeLeader(cluster, 'n1');

  blocked.add('n1');
  proxyOf('n1').reset();
  await Promise.all(PARTITIONS.map((partition) => ledger.submit({ type: 'pay.v1', key: 'pay', data: 'x', partition })));
  for (const name of ['status', 'doctor'])
    await until(`${name} names the cause`, async () =>
      /n1:? runs, but its peers cannot reach its client address/.test((await run(name)).out),
    );
  assert.match(await cluster.lastLines('n1', 10_000), /"unreachable-address"/);

  blocked.clear();
  await until('n1 can lead again', async () => (await run('transfer-leader', '--to', 'n1', '--partition', '1')).code === 0);
  for (const id of cluster.ids()) assert.doesNotMatch(await cluster.lastLines(id, 10_000), /"event":"(client-refused|connection-limit)/);
});
