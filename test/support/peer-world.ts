// Fixtures for the peer tests: n2's peer port and transports to it, over loopback.
import type { TestContext } from 'node:test';
import { type ChannelCredentials, credentials, ServerCredentials } from '@grpc/grpc-js';
import { freePorts } from '../../cmd/testkit/dev-cluster.ts';
import type { LocalFormat } from '../../consensus/ports/cluster-format.ts';
import type { FormingHello } from '../../consensus/ports/forming-protocol.ts';
import type { LogEnds, Rollback } from '../../consensus/ports/log-ends.ts';
import type { MembersView } from '../../consensus/ports/members-view.ts';
import type { MemberRecord } from '../../consensus/ports/membership.ts';
import { encodeBatch } from '../../consensus/vocabulary/batch.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { RpcEvent } from '../../rpc/events.ts';
import { PeerDirectory } from '../../rpc/peers/peer-directory.ts';
import { PeerServer } from '../../rpc/peers/peer-server.ts';
import { encodeStreamStart, type PeerHello } from '../../rpc/peers/peer-service.ts';
import { PipePeerTransport } from '../../rpc/peers/peer-transport.ts';
import { VERSION } from '../../rpc/version.ts';

export const N1 = 'n1' as NodeId;
export const N2 = 'n2' as NodeId;
export const N3 = 'n3' as NodeId;
export const CLUSTER = 'c'.repeat(64);
export const INCARNATIONS: Record<string, string> = { n1: '1'.repeat(32), n2: '2'.repeat(32), n3: '3'.repeat(32) };
export const MEMBERS = [N1, N2, N3].map((id) => memberOf(id));
export const OWN = { memberSince: 0, peerAddress: 'n1:7501', clientAddress: 'n1:7401' };
export const HELLO: PeerHello = {
  cluster: CLUSTER,
  node: N1,
  incarnation: '1'.repeat(32),
  protocolMin: 1,
  protocolMax: 1,
  to: N2,
  ...OWN,
  version: VERSION,
};

/** For a cluster with one partition. */
export const LOG_ENDS: LogEnds = { run: 'a'.repeat(16), indexes: [7] };

/** The first frame of n1's streams to n2. */
export function startFrame(changes: Partial<PeerHello> = {}, logEnds = LOG_ENDS): Buffer {
  return encodeStreamStart({ hello: { ...HELLO, ...changes }, logEnds });
}

export function memberOf(id: NodeId, changes: Partial<MemberRecord> = {}): MemberRecord {
  const incarnation = INCARNATIONS[id] ?? '';
  return { id, incarnation, peerAddress: `${id}:7501`, clientAddress: `${id}:7401`, memberSince: 0, ...changes };
}

export function formingHelloOf(node: NodeId): FormingHello {
  return { node, incarnation: memberOf(node).incarnation, configuration: '', state: 'unformed', genesis: undefined, membership: undefined };
}

export interface Receiver {
  readonly server: PeerServer;
  readonly received: PeerMessage[];
  readonly events: RpcEvent[];
  /** To change the members, assign a new view and call `membersChanged`. */
  view: MembersView;
  /** The nodes whose streams were accepted. */
  readonly accepted: NodeId[];
  /** The hellos of the accepted streams. */
  readonly hellos: PeerHello[];
  /** Unknown peers that connected (+) and disconnected (-). */
  readonly unknownPeers: string[];
  /** The log ends that nodes reported when they opened their streams. */
  readonly logEnds: LogEnds[];
  /** If set, the receiver reports this rollback for every connecting node. */
  rollback: Rollback | undefined;
}

/** Starts n2's peer port. The default port stays reserved after a close, so that no other test can take it. */
export async function receiverAt(
  t: TestContext,
  options: { port?: number; serves?: boolean; credentials?: ServerCredentials; format?: LocalFormat } = {},
): Promise<Receiver> {
  const received: PeerMessage[] = [];
  const events: RpcEvent[] = [];
  const server = await PeerServer.listen({
    address: `127.0.0.1:${options.port ?? (await freePorts(1))[0]}`,
    credentials: options.credentials ?? ServerCredentials.createInsecure(),
    log: (event) => events.push(event),
    introduce: () => ({ kind: 'refused', refusal: { code: 'FORMING', detail: 'not in this test' } }),
    waitingFor: () => 'n3',
    format: options.format,
  });
  const receiver: Receiver = {
    server,
    received,
    events,
    view: { members: MEMBERS, appliedIndex: 10 },
    accepted: [],
    hellos: [],
    unknownPeers: [],
    logEnds: [],
    rollback: undefined,
  };
  if (options.serves !== false) serve(receiver);
  t.after(() => server.close());
  return receiver;
}

export function serve(receiver: Receiver): void {
  receiver.server.serve({
    clusterId: CLUSTER,
    id: N2,
    view: () => receiver.view,
    partitions: 1,
    findRollback: (_, ends) => {
      receiver.logEnds.push(ends);
      return receiver.rollback;
    },
    receive: (_, message) => receiver.received.push(message),
    onAccepted: (hello) => {
      receiver.accepted.push(hello.node);
      receiver.hellos.push(hello);
    },
    onUnknownPeer: ({ node, peerAddress }) => receiver.unknownPeers.push(`+${node} ${peerAddress}`),
    onUnknownPeerGone: ({ node }) => receiver.unknownPeers.push(`-${node}`),
  });
}

export interface Sender {
  readonly transport: PipePeerTransport;
  /** The peers that it dials. */
  readonly directory: PeerDirectory;
  readonly events: RpcEvent[];
  readonly lost: NodeId[];
  readonly removedBy: NodeId[];
  /** The peers that reported that this node has lost acknowledged entries. */
  readonly rolledBackBy: NodeId[];
}

/** Creates n1's transport to n2. */
export function senderTo(
  t: TestContext,
  port: number,
  changes: {
    clusterId?: string;
    incarnation?: string;
    id?: NodeId;
    to?: NodeId;
    memberSince?: number;
    logEnds?: () => LogEnds;
    credentials?: ChannelCredentials;
    format?: LocalFormat;
  } = {},
): Sender {
  const events: RpcEvent[] = [];
  const lost: NodeId[] = [];
  const removedBy: NodeId[] = [];
  const rolledBackBy: NodeId[] = [];
  const directory = new PeerDirectory(changes.id ?? N1, [memberOf(changes.to ?? N2, { peerAddress: `127.0.0.1:${port}` })]);
  const transport = new PipePeerTransport({
    clusterId: changes.clusterId ?? CLUSTER,
    id: changes.id ?? N1,
    incarnation: changes.incarnation ?? '1'.repeat(32),
    own: () => ({ ...OWN, memberSince: changes.memberSince ?? 0 }),
    introducer: () => ({ hello: formingHelloOf(changes.id ?? N1), format: changes.format }),
    logEnds: changes.logEnds ?? (() => LOG_ENDS),
    directory,
    format: changes.format,
    credentials: changes.credentials ?? credentials.createInsecure(),
    log: (event) => events.push(event),
    unreachable: (node) => lost.push(node),
    removed: (by) => removedBy.push(by),
    rolledBack: (by) => rolledBackBy.push(by),
  });
  t.after(() => transport.close());
  transport.dial();
  return { transport, directory, events, lost, removedBy, rolledBackBy };
}

export function heartbeat(round: number, changes: { from?: NodeId; to?: NodeId } = {}): PeerMessage {
  return { partition: 1, message: { kind: 'heartbeat', from: N1, to: N2, term: 1, commit: 0, round, ...changes } };
}

export function appendOf(bytes: number): PeerMessage {
  const id = new Uint8Array(16);
  const data = new Uint8Array(bytes).fill(5);
  const payload = encodeBatch([
    {
      key: { kind: 'generated', id, creationOffset: 0 },
      content: id,
      seen: undefined,
      locks: [],
      isVoid: false,
      hasDeltas: false,
      bytes: data,
    },
  ]);
  const entry = { term: 1, type: 'batch' as const, timestamp: 1, firstOffset: 1, count: 1, payload };
  return {
    partition: 1,
    message: {
      kind: 'append',
      from: N1,
      to: N2,
      term: 1,
      previousIndex: 0,
      previousTerm: 0,
      terms: [1],
      sizes: [payload.length + 128],
      commit: 0,
    },
    entries: [entry],
    digestBefore: new Uint8Array(32),
  };
}

export function isConnected({ transport }: Sender): boolean {
  return transport.connections().every(({ control, bulk }) => control && bulk);
}
