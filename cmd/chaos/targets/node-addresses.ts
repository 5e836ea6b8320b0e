// Finds an address for each node of an existing cluster. A node may be reachable only at an address in the URL, as with
// forwarded ports, or only at the address that it advertises.
import type { ChannelCredentials } from '@grpc/grpc-js';
import type { Member, TlsOptions } from '@ledgerline/client';
import { dialCredentials, NodeConnection, parseTarget, TlsIdentity } from '@ledgerline/client/internal';
import { decodeDescribeResponse, encodeDescribeRequest, PROTOCOL_MAX, PROTOCOL_MIN } from '#protocol';
import { usageError } from '../../shared/exit.ts';

const DESCRIBE_TIMEOUT_MS = 10_000;

/** Maps each member's id to a `host:port` at which it responds. Throws a usage error if a member has none. */
export async function findNodeAddresses(options: {
  readonly url: string;
  readonly tls: TlsOptions | undefined;
  readonly cluster: string;
  readonly members: readonly Member[];
}): Promise<ReadonlyMap<string, string>> {
  const { addresses, onlyGivenAddresses } = parseTarget(options.url);
  const identity = options.tls === undefined ? undefined : await TlsIdentity.open(options.tls);
  const credentials = identity === undefined ? undefined : dialCredentials(identity);
  const identify = async (candidates: readonly string[]): Promise<Map<string, string>> => {
    const nodes = await Promise.all(candidates.map((address) => nodeAt(address, options.cluster, credentials)));
    return new Map(candidates.flatMap((address, at) => (nodes[at] === undefined ? [] : [[nodes[at], address]])));
  };
  const missingFrom = (found: ReadonlyMap<string, string>): string[] => options.members.map(({ id }) => id).filter((id) => !found.has(id));
  try {
    let found = await identify(addresses);
    // The URL may name a load balancer, so the advertised addresses take precedence.
    if (missingFrom(found).length > 0 && !onlyGivenAddresses)
      found = new Map([...found, ...(await identify(options.members.map(({ clientAddress }) => clientAddress)))]);
    const missing = missingFrom(found);
    if (missing.length === 0) return found;
    throw usageError(
      `this machine has no direct address for ${missing.join(', ')}`,
      'list the client address of every node in --url; a run monitors each node, which it cannot do through a load balancer',
    );
  } finally {
    identity?.close();
  }
}

/** The id of the node that responds at the address, or `undefined` if no node of the cluster does. */
async function nodeAt(address: string, cluster: string, credentials: ChannelCredentials | undefined): Promise<string | undefined> {
  const connection = new NodeConnection(address, credentials);
  const request = encodeDescribeRequest({ hello: { cluster, protocolMin: PROTOCOL_MIN, protocolMax: PROTOCOL_MAX, client: 'chaos' } });
  try {
    const { hello } = decodeDescribeResponse(await connection.unary('describe', request, { timeoutMs: DESCRIBE_TIMEOUT_MS }));
    return hello?.cluster === cluster ? hello.node : undefined;
  } catch {
    return undefined;
  } finally {
    connection.close();
  }
}
