// Explains why no node responded to a call, from the last failure of each connection. cluster.ts records the failures.
import { LedgerlineError } from '../api/errors.ts';
import { type NodeConnection, TransportError, transportError } from './connection.ts';
import { handshakeFailure } from './tls.ts';

/** The diagnosis of a call that timed out. */
export interface Diagnosis {
  readonly code: 'UNREACHABLE' | 'FORBIDDEN' | 'OVERLOADED' | 'NO_QUORUM' | 'DEADLINE' | 'WRONG_CLUSTER' | 'VERSION_SKEW';
  readonly message: string;
  readonly denial?: LedgerlineError['denial'];
  /** Overrides the default hint of the code. */
  readonly hint?: string;
}

const UNTRUSTED_HINT = 'check the certificate of that node, `tls.ca` of this client, and the clocks of both';
const OVERLOAD_HINT = 'the node is running, but cannot serve this read now: try again later, or correct the cause in the message';
const FORMING_HINT =
  'unless the message has a next step, start the nodes that this node is waiting for, and check that it can reach their peer addresses: its log has the details';
/** OpenSSL's messages, because grpc-js drops the code. A CA with the right name and another key fails the signature. */
const UNTRUSTED_ISSUER = /unable to verify the first certificate|issuer certificate|self.signed certificate|certificate signature failure/;
/** The status message of a node that does not serve clients yet. It has no code, and is the same in every release. */
const FORMING = /the node is forming: (waiting for .*)$/s;

/**
 * Returns the reason if the node on this connection is running but unusable: it rejects the client, fails the TLS
 * handshake, belongs to another cluster, runs an outdated version, or is not serving yet. `message` is the prefix for a
 * handshake failure.
 */
export function refusalAt({ address, failure, isFailing }: NodeConnection, message: string): Diagnosis | undefined {
  if (!isFailing) return undefined;
  if (failure instanceof LedgerlineError) {
    const { code, denial } = failure;
    return code === 'FORBIDDEN' || code === 'WRONG_CLUSTER' || code === 'VERSION_SKEW'
      ? { code, message: failure.message, denial }
      : undefined;
  }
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

/**
 * Describes a read that a running node rejected for now, for example because it cannot read its archive. That explains
 * a timeout better than the state of the connections does.
 */
export function overloadOf(cause: unknown): { readonly code: 'OVERLOADED'; readonly message: string; readonly hint: string } | undefined {
  const { code, message } = transportError('node', cause);
  return code === 'OVERLOADED' ? { code, message, hint: OVERLOAD_HINT } : undefined;
}

/** Whether the last handshake failed because no CA in `tls.ca` has issued the node's certificate. */
export function hasUntrustedIssuer({ failure }: { readonly failure: unknown }): boolean {
  return failure instanceof TransportError && UNTRUSTED_ISSUER.test(failure.message);
}

/** The diagnosis when all connections fail. An explicit rejection takes precedence over a node that is down. */
export function noNodeResponds(connections: readonly NodeConnection[], ms: number): Diagnosis {
  const message = `no node responded within ${ms} ms`;
  const refusals = connections.flatMap((connection) => refusalAt(connection, message) ?? []);
  return refusals.find(({ code }) => code !== 'UNREACHABLE') ?? refusals[0] ?? { code: 'UNREACHABLE', message };
}

/** The diagnosis when the partition has a leader and a quorum, but `connection` cannot reach that leader. */
export function leaderOutOfReach(leader: string, connection: NodeConnection): Diagnosis {
  const message = `${leader} leads, but cannot be reached from here at ${connection.address}`;
  const hint =
    'add an address of that node to the connect URL that this machine can reach; a load balancer must spread the connections of one client over all nodes; if the address is right, check the firewalls and the MTU';
  return refusalAt(connection, message) ?? { code: 'UNREACHABLE', message, hint };
}
