// The client side of `Introduce` (peer.proto). It is used during bootstrap, when a running cluster adds a node, and to
// check whether the members are ready for `upgrade finalize`.
import { type ChannelCredentials, type ChannelOptions, Client, type ServiceError, status as Status } from '@grpc/grpc-js';
import { handshakeFailure } from '@ledgerline/client/internal';
import { type ClusterFormat, type LocalFormat, type MemberUpgrade, OutdatedNodeError } from '../../consensus/ports/cluster-format.ts';
import type { FormingHello } from '../../consensus/ports/forming-protocol.ts';
import { FORMING_INTRODUCE_MS, FORMING_TICK_MS, PEER_FRAME_BYTES_MAX, PEER_HELLO_TIMEOUT_MS } from '../../consensus/vocabulary/limits.ts';
import type { Member, NodeId } from '../../consensus/vocabulary/types.ts';
import { certificateMismatch } from '../tls/node-name.ts';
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
 * Channel options for bootstrap. They retry quickly, even for names that do not resolve yet, because containers start
 * in any order.
 */
export const FORMING_CHANNEL_OPTIONS: ChannelOptions = {
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  // Disable the idle timeout. grpc-js measures it with the wall clock, and would poll every millisecond after the clock
  // is set back by more than 25 days.
  'grpc.client_idle_timeout_ms': 2 ** 31 - 1,
  'grpc.keepalive_time_ms': 2 * FORMING_INTRODUCE_MS,
  'grpc.keepalive_timeout_ms': 2 * FORMING_INTRODUCE_MS,
  'grpc.max_receive_message_length': PEER_FRAME_BYTES_MAX,
  'grpc.initial_reconnect_backoff_ms': FORMING_TICK_MS / 2,
  'grpc.max_reconnect_backoff_ms': FORMING_TICK_MS,
  'grpc.dns_min_time_between_resolutions_ms': FORMING_TICK_MS,
};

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

/** Sends an introduction over `client`, which is connected to `address`. Never rejects. */
export function introduce(
  client: Client,
  address: string,
  { hello, format }: Omit<Introducer, 'credentials'>,
  timeoutMs = FORMING_INTRODUCE_MS,
): Promise<IntroduceResult> {
  const { path, requestSerialize, responseDeserialize } = peerService.introduce;
  const deadline = Date.now() + timeoutMs;
  const request = encodeIntroduction(introductionOf(hello, format));
  return new Promise((resolve) => {
    const call = client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, { deadline }, (error, value) => {
      const result: IntroduceResult =
        error === null ? readReply(address, value, format) : { kind: 'failed', reason: failureReason(error, address) };
      // The node's id was unknown when its address was dialed, so check it against the certificate now.
      const other =
        result.kind === 'failed'
          ? undefined
          : certificateMismatch({ getAuthContext: () => call.getAuthContext() ?? {} }, result.hello.node);
      resolve(other === undefined ? result : { kind: 'failed', reason: `is not trusted at ${address}: ${other}` });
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
  const client = new Client(address, own.credentials, FORMING_CHANNEL_OPTIONS);
  try {
    // The timeout includes the TCP and TLS handshakes, possibly with a node in another region.
    return await introduce(client, address, own, timeoutMs);
  } finally {
    client.close();
  }
}

/** How a release refuses a node with a format that it lacks. The group is the highest format of that release. */
const NO_COMMON_VERSION = /this node \d+ to (\d+):/;

function readReply(address: string, value: Buffer | undefined, format: LocalFormat | undefined): IntroduceResult {
  try {
    const reply = decodeIntroduceReply(value ?? Buffer.alloc(0));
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
function failureReason(error: ServiceError, address: string): string {
  if (error.code === Status.UNIMPLEMENTED) return `${address} is not the peer port of a node: correct the peer addresses`;
  if (/ENOTFOUND|EAI_AGAIN|Name resolution/.test(error.message)) return `${address} cannot be resolved`;
  const untrusted = handshakeFailure(error.details);
  if (untrusted !== undefined) return `is not trusted at ${address}: ${untrusted}`;
  if (error.code === Status.PERMISSION_DENIED) return `refuses this node: ${error.details}`;
  return `does not respond at ${address}`;
}
