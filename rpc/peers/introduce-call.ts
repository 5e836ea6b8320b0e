// The client side of `Introduce` (peer.proto). It is used during bootstrap, when a running cluster adds a node, to
// check whether the members are ready for `upgrade finalize`, and to learn why a pipe cannot be opened.
import { type ChannelCredentials, status as Status } from '@grpc/grpc-js';
import { handshakeFailure } from '@ledgerline/client/internal';
import { type ClusterFormat, type LocalFormat, type MemberUpgrade, OutdatedNodeError } from '../../consensus/ports/cluster-format.ts';
import type { FormingHello } from '../../consensus/ports/forming-protocol.ts';
import { PEER_HELLO_TIMEOUT_MS } from '../../consensus/vocabulary/limits.ts';
import type { Member, NodeId } from '../../consensus/vocabulary/types.ts';
import { certificateMismatch } from '../tls/node-name.ts';
import { GrpcConnection, GrpcFailure } from './grpc-connection.ts';
import {
  decodeIntroduceReply,
  encodeIntroduction,
  firstReleaseOf,
  type Introduction,
  peerService,
  protocolRefusal,
  protocolsOf,
} from './peer-service.ts';
import { ProtocolError } from './wire-numbers.ts';

/**
 * `failed` means that there was no valid reply. `reason` is human-readable, and identical for identical causes.
 * `isOutdated` means that the node's version cannot use this node's cluster format.
 */
export type IntroduceResult =
  | ({ readonly kind: 'answered' } & Introduction)
  | { readonly kind: 'failed'; readonly reason: string; readonly isOutdated?: true };

/** The identity of the node at an address. */
export interface NodeIdentity {
  readonly id: NodeId;
  readonly incarnation: string;
  /** The node belongs to a cluster, or is about to. */
  readonly isFormed: boolean;
}

/** The node that introduces itself. */
export interface Introducer {
  readonly hello: FormingHello;
  readonly credentials: ChannelCredentials;
  readonly format?: LocalFormat | undefined;
}

/** Builds an introduction with the protocol versions that `format` supports. */
export function introductionOf(hello: FormingHello, format?: LocalFormat): Introduction {
  return { hello, ...protocolsOf(format) };
}

type Sender = Omit<Introducer, 'credentials'>;

/** Sends an introduction over `connection`, which leads to `address`. A timeout closes it. Never rejects. */
export async function introduce(connection: GrpcConnection, address: string, own: Sender, timeoutMs: number): Promise<IntroduceResult> {
  const reply = await callIntroduce(connection, own, timeoutMs);
  if (reply instanceof GrpcFailure) return { kind: 'failed', reason: failureReason(reply, address) };
  const result = readReply(address, reply, own.format);
  // The node's id was unknown when its address was dialed, so check it against the certificate now.
  const other = result.kind === 'failed' ? undefined : certificateMismatch(connection, result.hello.node);
  return other === undefined ? result : { kind: 'failed', reason: `is not trusted at ${address}: ${other}` };
}

/**
 * Why a pipe to `address` could not be opened, which the pipe itself does not report. Returns `undefined` if this call
 * finds no cause. The same cause always yields the same string. Never rejects.
 */
export async function explainPipeFailure(connection: GrpcConnection, address: string, own: Sender): Promise<string | undefined> {
  const reply = await callIntroduce(connection, own, PEER_HELLO_TIMEOUT_MS);
  if (!(reply instanceof GrpcFailure)) return undefined;
  if (reply.code === Status.PERMISSION_DENIED) return `${address} refuses this node: ${reply.message}`;
  if (/ECONNREFUSED/.test(reply.message)) return `nothing listens on ${address}`;
  const untrusted = untrustedReason(reply);
  return untrusted === undefined ? wrongAddressReason(reply, address) : `${address} is not trusted: ${untrusted}`;
}

function callIntroduce(connection: GrpcConnection, { hello, format }: Sender, timeoutMs: number): Promise<Buffer | GrpcFailure> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => connection.close(new GrpcFailure(Status.DEADLINE_EXCEEDED, `${timeoutMs} ms`)), timeoutMs);
    connection.call(peerService.introduce.path, {
      request: encodeIntroduction(introductionOf(hello, format)),
      ended: (reply) => {
        clearTimeout(timer);
        resolve(reply);
      },
    });
  });
}

/**
 * Identifies the node at `address`, for a cluster that is adding it. Rejects with the reason if it does not respond
 * within `timeoutMs`, or within `PEER_HELLO_TIMEOUT_MS` if that is longer.
 */
export async function introduceTo(address: string, own: Introducer, timeoutMs = 0): Promise<NodeIdentity> {
  const result = await introduceOnce(address, own, Math.max(timeoutMs, PEER_HELLO_TIMEOUT_MS));
  if (result.kind === 'failed') throw result.isOutdated ? new OutdatedNodeError(result.reason) : new Error(result.reason);
  const { node, incarnation, state } = result.hello;
  // A node that raised its format while bootstrapping another cluster would finalize this cluster's upgrade.
  const hasHigherFormat = result.protocolMin > protocolsOf(own.format).protocolMin;
  return { id: node, incarnation, isFormed: state !== 'unformed' || hasHigherFormat };
}

/** Asks a member whether it supports or has the `target` format. Never rejects. */
export async function probeMember(
  { id, incarnation, peerAddress }: Member,
  own: Introducer,
  target: ClusterFormat,
): Promise<MemberUpgrade> {
  const result = await introduceOnce(peerAddress, own, PEER_HELLO_TIMEOUT_MS);
  if (result.kind === 'failed') return result.isOutdated ? 'outdated' : 'unreachable';
  if (result.hello.node !== id || result.hello.incarnation !== incarnation) return 'unreachable';
  if (result.protocolMax < target) return 'outdated';
  return result.protocolMin < target ? 'ready' : 'finalized';
}

/** The ancestry that a member offers, if it responds and has one. Never rejects. */
export async function askAncestry({ peerAddress }: Member, own: Introducer): Promise<string | undefined> {
  const result = await introduceOnce(peerAddress, own, PEER_HELLO_TIMEOUT_MS);
  return result.kind === 'answered' ? result.ancestry : undefined;
}

async function introduceOnce(address: string, own: Introducer, timeoutMs: number): Promise<IntroduceResult> {
  const connection = new GrpcConnection({ address, credentials: own.credentials });
  try {
    // The timeout includes the TCP and TLS handshakes, possibly with a node in another region.
    return await introduce(connection, address, own, timeoutMs);
  } finally {
    connection.close();
  }
}

/** How a release refuses a node with a format that it lacks. The group is the highest format of that release. */
const NO_COMMON_VERSION = /this node \d+ to (\d+):/;

function readReply(address: string, value: Buffer, format: LocalFormat | undefined): IntroduceResult {
  try {
    const reply = decodeIntroduceReply(value);
    if (reply.kind === 'refused') {
      const { code, detail } = reply.refusal;
      const { protocolMin } = protocolsOf(format);
      const isOutdated = code === 'PROTOCOL' && Number(NO_COMMON_VERSION.exec(detail)?.[1]) < protocolMin;
      if (!isOutdated) return { kind: 'failed', reason: `refuses this node: ${detail}` };
      const reason = `runs a version that cannot use cluster format ${protocolMin}: upgrade it to ${firstReleaseOf(protocolMin)} or later`;
      return { kind: 'failed', reason, isOutdated };
    }
    const refusal = protocolRefusal(reply.introduction, format);
    if (refusal !== undefined) return { kind: 'failed', reason: refusal.detail };
    return { kind: 'answered', ...reply.introduction };
  } catch (cause) {
    if (!(cause instanceof ProtocolError)) throw cause;
    return { kind: 'failed', reason: `sent a malformed reply from ${address}: ${cause.message}` };
  }
}

/** The same cause always yields the same string, so that it is logged only once. */
function failureReason(failure: GrpcFailure, address: string): string {
  if (failure.code === Status.PERMISSION_DENIED) return `refuses this node: ${failure.message}`;
  const untrusted = untrustedReason(failure);
  if (untrusted !== undefined) return `is not trusted at ${address}: ${untrusted}`;
  return wrongAddressReason(failure, address) ?? `does not respond at ${address}`;
}

function wrongAddressReason({ code, message }: GrpcFailure, address: string): string | undefined {
  if (code === Status.UNIMPLEMENTED) return `${address} is not the peer port of a node: correct the peer addresses`;
  return /ENOTFOUND|EAI_AGAIN/.test(message) ? `${address} cannot be resolved` : undefined;
}

function untrustedReason({ code, message }: GrpcFailure): string | undefined {
  // `handshakeFailure` expects the wording of grpc-js. An error of the resolver may contain a host name such as `tls`.
  return code === Status.UNAVAILABLE && !/ENOTFOUND|EAI_AGAIN/.test(message) ? handshakeFailure(`Last error: ${message}`) : undefined;
}
