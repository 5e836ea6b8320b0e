// The port checks: whether a node's ports can be bound, and whether other machines can use them without a certificate.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { endpointOf } from '../../../consensus/vocabulary/node-id.ts';
import { type ListenFailure, listenErrorOf } from '../../../rpc/server-options.ts';
import { plaintextRefusal, unprotectedPorts } from '../../server/serve-tls.ts';
import { type Finding, fail, ok, orOk, warn } from './finding.ts';
import type { Cluster, Machine } from './subjects.ts';

const PROTECT = 'enable TLS for all nodes and clients: docs/operating/tls.md';

export async function portFindings({ config, pid }: Machine): Promise<readonly Finding[]> {
  const { listen, metrics } = config;
  const ports = Object.entries({ 'listen.client': listen.client, 'listen.peer': listen.peer, 'metrics.listen': metrics.listen });
  const wanted = ports.flatMap(([key, address]) => (address === undefined ? [] : [{ key, address }]));
  const names = wanted.map(({ address }) => address).join(', ');
  if (pid !== undefined) return [ok(`the node runs${pid === 'unknown' ? '' : ` as process ${pid}`}, and has ${names}`)];
  const found: Finding[] = [];
  for (const { key, address } of wanted) {
    const why = await bindFailure(address);
    if (why !== undefined) found.push(fail(why, `it is ${key} in ${config.file}`));
  }
  return orOk(found, `${names} can be opened`);
}

async function bindFailure(address: string): Promise<string | undefined> {
  const server = createServer();
  try {
    server.listen(endpointOf(address));
    await once(server, 'listening');
    return undefined;
  } catch (cause) {
    return listenErrorOf(address, cause as ListenFailure).message;
  } finally {
    server.close();
  }
}

/** Checks this node's configuration. A running node may have variables that this command lacks. */
export function protectionFindings({ config, env, pid }: Pick<Machine, 'config' | 'env' | 'pid'>): readonly Finding[] {
  const refusal = pid === undefined ? plaintextRefusal(config, env) : undefined;
  if (refusal !== undefined) return [fail(refusal.message, refusal.hint)];
  const open = unprotectedPorts(config);
  if (open.length > 0) return [warn(`any client that can reach ${open.join(' or ')} can read and write the ledger`, PROTECT)];
  return [ok(config.tls === undefined ? 'there is no TLS, and only this machine reaches the ports' : 'others need a certificate')];
}

/** Checks the reachable nodes. */
export function clusterProtectionFindings({ status }: Pick<Cluster, 'status'>): readonly Finding[] {
  const open = (status.partitions[0]?.nodes ?? []).filter(({ isProtected }) => isProtected === false).map(({ id }) => id);
  if (open.length > 0) return [warn(`any client that can reach ${open.join(', ')} can read and write the ledger`, PROTECT)];
  return [ok('other machines need a certificate, or do not reach the nodes')];
}
