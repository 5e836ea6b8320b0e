// One introduction to one node (`Introduce` of peer.proto): its answer, or why there is none. Used while a cluster
// forms, and when a running cluster adds a node.
import { type ChannelCredentials, type ChannelOptions, Client, type ServiceError, status as Status } from '@grpc/grpc-js';
import { handshakeFailure } from '@ledgerline/client/internal';
import type { FormingHello } from '../../consensus/ports/forming-protocol.ts';
import { FORMING_INTRODUCE_MS, FORMING_TICK_MS, PEER_FRAME_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { otherNode } from '../tls/node-name.ts';
import {
  decodeIntroduceReply,
  encodeIntroduction,
  type Introduction,
  PEER_PROTOCOL_MAX,
  PEER_PROTOCOL_MIN,
  peerService,
  protocolRefusal,
} from './peer-service.ts';
import { ProtocolError } from './wire-numbers.ts';

/**
 * How gRPC dials while a cluster forms: often, and also names that cannot be resolved yet. Containers start in any
 * order.
 */
export const FORMING_CHANNEL_OPTIONS: ChannelOptions = {
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  // Never idle. grpc-js measures idleness by the wall clock: once that was set back by more than 25 days, it would
  // check every millisecond.
  'grpc.client_idle_timeout_ms': 2 ** 31 - 1,
  'grpc.keepalive_time_ms': 2 * FORMING_INTRODUCE_MS,
  'grpc.keepalive_timeout_ms': 2 * FORMING_INTRODUCE_MS,
  'grpc.max_receive_message_length': PEER_FRAME_BYTES_MAX,
  'grpc.initial_reconnect_backoff_ms': FORMING_TICK_MS / 2,
  'grpc.max_reconnect_backoff_ms': FORMING_TICK_MS,
  'grpc.dns_min_time_between_resolutions_ms': FORMING_TICK_MS,
};

/** `silent`: there was no valid answer. `reason` says why, for people. Equal causes give equal texts. */
export type IntroduceResult =
  | { readonly kind: 'answered'; readonly hello: FormingHello }
  | { readonly kind: 'silent'; readonly reason: string };

/** Who listens at an address. */
export interface Introduced {
  readonly id: NodeId;
  readonly incarnation: string;
  /** The node belongs to a cluster, or is about to. */
  readonly isFormed: boolean;
}

/** An introduction as this release says it. */
export function introductionOf(hello: FormingHello): Introduction {
  return { hello, protocolMin: PEER_PROTOCOL_MIN, protocolMax: PEER_PROTOCOL_MAX };
}

/** Introduces this node, with `hello`, over `client`, which dials `address`. Never rejects. */
export function introduce(client: Client, address: string, hello: FormingHello): Promise<IntroduceResult> {
  const { path, requestSerialize, responseDeserialize } = peerService.introduce;
  const deadline = Date.now() + FORMING_INTRODUCE_MS;
  const request = encodeIntroduction(introductionOf(hello));
  return new Promise((resolve) => {
    const call = client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, { deadline }, (error, value) => {
      const result: IntroduceResult = error === null ? readReply(address, value) : { kind: 'silent', reason: silenceOf(error, address) };
      // Whoever dialed an address did not know yet which node is there.
      const other =
        result.kind === 'silent' ? undefined : otherNode({ getAuthContext: () => call.getAuthContext() ?? {} }, result.hello.node);
      resolve(other === undefined ? result : { kind: 'silent', reason: `is not trusted at ${address}: ${other}` });
    });
  });
}

/**
 * Asks the node at `address` who it is, for a cluster that is to add it. Rejects with the reason if there is no answer.
 */
export async function introduceTo(
  address: string,
  { hello, credentials }: { readonly hello: FormingHello; readonly credentials: ChannelCredentials },
): Promise<Introduced> {
  const client = new Client(address, credentials, FORMING_CHANNEL_OPTIONS);
  try {
    const result = await introduce(client, address, hello);
    if (result.kind === 'silent') throw new Error(result.reason);
    const { node, incarnation, state } = result.hello;
    return { id: node, incarnation, isFormed: state !== 'unformed' };
  } finally {
    client.close();
  }
}

function readReply(address: string, value: Buffer | undefined): IntroduceResult {
  try {
    const reply = decodeIntroduceReply(value ?? Buffer.alloc(0));
    if (reply.kind === 'refused') return { kind: 'silent', reason: `refuses this node: ${reply.refusal.detail}` };
    const refusal = protocolRefusal(reply.introduction);
    if (refusal !== undefined) return { kind: 'silent', reason: refusal.detail };
    return { kind: 'answered', hello: reply.introduction.hello };
  } catch (cause) {
    if (!(cause instanceof ProtocolError)) throw cause;
    return { kind: 'silent', reason: `answers at ${address} what cannot be read: ${cause.message}` };
  }
}

/** Equal causes give equal texts, so that each is logged once. */
function silenceOf(error: ServiceError, address: string): string {
  if (error.code === Status.UNIMPLEMENTED) return `${address} is not the peer port of a node: correct the peer addresses`;
  if (/ENOTFOUND|EAI_AGAIN|Name resolution/.test(error.message)) return `${address} cannot be resolved`;
  const untrusted = handshakeFailure(error.details);
  if (untrusted !== undefined) return `is not trusted at ${address}: ${untrusted}`;
  if (error.code === Status.PERMISSION_DENIED) return `refuses this node: ${error.details}`;
  return `does not answer at ${address}`;
}
