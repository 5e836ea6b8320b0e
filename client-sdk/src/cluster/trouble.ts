// Explains why a call found no node to answer it, from the last failure of each connection. cluster.ts collects them.
import { LedgerlineError } from '../api/errors.ts';
import { type NodeConnection, TransportError } from './connection.ts';
import { handshakeFailure } from './tls.ts';

/** Why a call waited in vain. */
export interface Trouble {
  readonly code: 'UNREACHABLE' | 'FORBIDDEN' | 'OVERLOADED' | 'NO_QUORUM' | 'DEADLINE' | 'WRONG_CLUSTER';
  readonly message: string;
  /** `undefined`: the default hint of the code. */
  readonly hint?: string;
}

const UNTRUSTED_HINT = 'look at the certificate of that node, at `tls.ca` of this client, and at the clocks of both';
const FORMING_HINT = 'start the nodes that it waits for, and check that it reaches their peer addresses: its log has the details';
/** The status message of a node that does not serve clients yet. It has no code, and is the same in every release. */
const FORMING = /the node is forming: (waiting for .*)$/s;

/**
 * The reason, if the node at this connection runs but cannot be used: it refuses the client, fails the TLS handshake,
 * belongs to another cluster, or does not serve yet. `message` introduces a handshake failure.
 */
export function refusalAt({ address, failure, isFailing }: NodeConnection, message: string): Trouble | undefined {
  if (!isFailing) return undefined;
  if (failure instanceof LedgerlineError)
    return failure.code === 'FORBIDDEN' || failure.code === 'WRONG_CLUSTER' ? { code: failure.code, message: failure.message } : undefined;
  if (!(failure instanceof TransportError)) return undefined;
  if (failure.code === 'OVERLOADED') return { code: 'OVERLOADED', message: failure.message };
  const [, waiting] = FORMING.exec(failure.message) ?? [];
  if (waiting !== undefined)
    return {
      code: 'UNREACHABLE',
      message: `the node at ${address} is running but does not serve clients yet: it is ${waiting}`,
      hint: FORMING_HINT,
    };
  const why = handshakeFailure(failure.message);
  return why === undefined ? undefined : { code: 'UNREACHABLE', message: `${message}: ${why}`, hint: UNTRUSTED_HINT };
}

/** None of these connections works. A node that gave a reason is more informative than one that is down. */
export function noNodeAnswers(connections: readonly NodeConnection[], ms: number): Trouble {
  const message = `no node answered within ${ms} ms`;
  const refusals = connections.flatMap((connection) => refusalAt(connection, message) ?? []);
  return refusals.find(({ code }) => code !== 'UNREACHABLE') ?? refusals[0] ?? { code: 'UNREACHABLE', message };
}

/** Other nodes follow `leader`, so there is a quorum, but `connection` does not get through to it. */
export function leaderOutOfReach(leader: string, connection: NodeConnection): Trouble {
  const message = `${leader} leads, but cannot be reached from here at ${connection.address}`;
  const hint =
    'add an address of that node to the connect URL that this machine can reach; a load balancer must spread the connections of one client over all nodes';
  return refusalAt(connection, message) ?? { code: 'UNREACHABLE', message, hint };
}
