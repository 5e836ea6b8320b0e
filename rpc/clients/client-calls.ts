// The unary calls of the client port. Each decodes its request, calls the partition, and encodes the response. Each
// throws `CallFailure` if it cannot respond.

import type { Snapshot } from '@ledgerline/client';
import * as client from '@ledgerline/client/internal';
import type { Ancestor } from '#protocol';
import {
  type ClusterFormat,
  isClusterFormat,
  NEWEST_CLUSTER_FORMAT,
  OLDEST_WRITTEN_FORMAT,
  type UpgradeService,
} from '../../consensus/ports/cluster-format.ts';
import {
  type MembersChange,
  type NodeService,
  type PartitionService,
  type StateQuery,
  VALUES_TOO_LARGE,
} from '../../consensus/ports/service.ts';
import { consequencesOf, type Unfit } from '../../consensus/vocabulary/fitness.ts';
import { STATE_READ_KEYS_MAX, STATE_READ_PAIRS_MAX, STATE_READ_VALUES_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import { isAddress, isNodeId } from '../../consensus/vocabulary/node-id.ts';
import type { NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { shortDigest } from '../protocol/digests.ts';
import type { ClientCertificate } from '../tls/client-certificates.ts';
import { CallFailure } from './call-failure.ts';
import type { CallReads } from './call-reads.ts';
import type { CallRights } from './call-rights.ts';
import { logReadBytes, negotiateProtocol, partitionOf } from './client-session.ts';
import { checkNotRedirected } from './redirects.ts';

export async function readCommittedOffset(node: NodeService, request: Buffer): Promise<Buffer> {
  const { hello, partition } = client.decodeCommittedOffsetRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const answer = await partitionOf(node, partition).committedOffset();
  return client.encodeCommittedOffsetResponse({ hello: serverHello, answer });
}

export async function digestAt(node: NodeService, request: Buffer, { schedulerOf }: CallReads, { scope }: CallRights): Promise<Buffer> {
  const { hello, partition, index } = client.decodeDigestAtRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const service = partitionOf(node, partition);
  const schedule = schedulerOf(partition);
  const digest = scope === undefined ? await schedule(logReadBytes(node), (release) => service.digestAt(index, release)) : undefined;
  return client.encodeDigestAtResponse({ hello: serverHello, digest });
}

/** What `describe` reports about TLS, as in `NodeStatus`. */
export interface TlsStatus {
  readonly isProtected?: boolean;
  readonly clientCertificates?: () => readonly ClientCertificate[];
}

/** What a node reports about the history that it keeps. */
export type HistoryStatus = Pick<client.DescribeResponse, 'dropsAccountHistory' | 'retention' | 'hasPreservedLog'>;

export function describe(
  node: NodeService,
  request: Buffer,
  { isProtected, clientCertificates }: TlsStatus,
  state: HistoryStatus & { readonly clusterFormat: ClusterFormat; readonly ancestry: readonly Ancestor[] },
): Buffer {
  const hello = negotiateProtocol(node, client.decodeDescribeRequest(request).hello);
  const { limits, partitions, acknowledge = 'durable' } = node.genesis;
  const { intended, members } = node.members();
  const descriptions: client.PartitionDescription[] = [];
  for (let number = 1; number <= partitions; number++) {
    const partition = partitionOf(node, number);
    descriptions.push(descriptionOf(partition));
  }
  return client.encodeDescribeResponse({
    hello,
    protocolMin: client.PROTOCOL_MIN,
    protocolMax: client.PROTOCOL_MAX,
    members,
    intended,
    limits,
    partitions: descriptions,
    acknowledge,
    ...(node.genesis.drill && { isDrill: true }),
    clocks: node.clocks(),
    ...state,
    clusterFormatMax: NEWEST_CLUSTER_FORMAT,
    ...(isProtected === undefined ? {} : { isProtected }),
    expiringClients: clientCertificates?.().filter(({ expiresSoon }) => expiresSoon) ?? [],
  });
}

function descriptionOf(partition: PartitionService): client.PartitionDescription {
  const { membership, membershipIndex, isMembershipCommitted, followers, unfit, ...status } = partition.status();
  return {
    ...status,
    // Earlier clients know only `isActive`, and must not count a follower with a stalled link towards the quorum.
    followers: followers.map(({ id, matchIndex, isActive, isLinkStalled = false, unfit: relayed }) => ({
      id,
      matchIndex,
      isActive: isActive && !isLinkStalled,
      isLinkStalled: isActive && isLinkStalled,
      ...(relayed && { unfit: unfitStatusOf(relayed) }),
    })),
    ...(unfit && { unfit: unfitStatusOf(unfit) }),
    firstOffset: partition.firstOffset(),
    storage: storageOf(partition),
    membership: { ...membership, index: membershipIndex, isCommitted: isMembershipCommitted },
  };
}

function unfitStatusOf({ reason, forMs, missingKeys }: Omit<Unfit, 'hasFitterPeer'>): NonNullable<client.PartitionDescription['unfit']> {
  return { reason, forMs: Math.round(forMs), canServe: consequencesOf(reason).canServe, ...(missingKeys && { missingKeys }) };
}

function storageOf(partition: PartitionService): client.StorageDescription {
  const { damage, lost, ...storage } = partition.storageStatus();
  const ranges = damage.map((range) => ({ ...range, lost: lost.find(({ from, to }) => from === range.from && to === range.to) }));
  return { ...storage, damage: ranges, damagedRanges: damage.length };
}

export async function readState(node: NodeService, request: Buffer, { schedulerOf }: CallReads): Promise<Buffer> {
  const { hello, partition, at, query, timeoutMs } = client.decodeReadStateRequest(request, STATE_READ_KEYS_MAX);
  const serverHello = negotiateProtocol(node, hello);
  checkQuery(query);
  const service = partitionOf(node, partition);
  const answer = await service.readState(withLockIds(query), at, Math.min(timeoutMs, client.STATE_WAIT_MS_MAX), schedulerOf(partition));
  checkNotRedirected(service, answer);
  if (!isSendable(answer)) return client.encodeReadStateResponse({ hello: serverHello, answer: VALUES_TOO_LARGE });
  const supportsPipelining = answer.kind === 'values';
  return client.encodeReadStateResponse({ hello: serverHello, answer: supportsPipelining ? { ...answer, supportsPipelining } : answer });
}

function withLockIds(query: client.WireStateQuery): StateQuery {
  if (query.kind === 'range' || query.checkedKeys === undefined) return query;
  return { kind: 'get-many', keys: query.keys, lockIds: query.keys.slice(0, query.checkedKeys).map((key) => shortDigest(key)) };
}

/** A response above the message limit would fail in gRPC, which the client would mistake for a node failure. */
function isSendable(answer: client.ReadStateAnswer): boolean {
  if (answer.kind !== 'values') return true;
  let bytes = 0;
  for (const value of answer.values) bytes += value?.length ?? 0;
  return bytes <= STATE_READ_VALUES_BYTES_MAX;
}

function checkQuery(query: client.WireStateQuery): void {
  if (query.kind === 'range' && (query.limit < 1 || query.limit > STATE_READ_PAIRS_MAX)) {
    throw new CallFailure('INVALID', `the limit is ${query.limit}, not 1 to ${STATE_READ_PAIRS_MAX}`);
  }
}

export async function takeSnapshot(node: NodeService, request: Buffer): Promise<Buffer> {
  const { hello, partition } = client.decodePartitionRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const answer = await partitionOf(node, partition).takeSnapshot();
  return client.encodeTakeSnapshotResponse({ hello: serverHello, answer });
}

export async function transferLeadership(node: NodeService, request: Buffer): Promise<Buffer> {
  const { hello, partition, to } = client.decodeTransferLeadershipRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const ids = node.members().members.map(({ id }) => id);
  const successor = ids.find((id) => id === to);
  if (to !== undefined && successor === undefined)
    throw new CallFailure('INVALID', `there is no node ${to}: the nodes are ${ids.join(', ')}`);
  const answer = await partitionOf(node, partition).transferLeadership(successor);
  return client.encodeTransferLeadershipResponse({ hello: serverHello, answer });
}

/** The longest wait for a new node to identify itself, which also applies to a call without a deadline. */
const PROBE_MS_MAX = 60_000;
/**
 * The probe ends this long before the call, so that the caller learns which node did not respond. The SDK's last
 * attempt has a deadline that is one second later than that of its caller.
 */
const PROBE_MARGIN_MS = 1_500;

/** `deadline` is that of the gRPC call. */
export async function changeMembers(node: NodeService, request: Buffer, deadline: Date | number): Promise<Buffer> {
  const { hello, change } = client.decodeChangeMembersRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const probeTimeoutMs = Math.min(Number(deadline) - Date.now() - PROBE_MARGIN_MS, PROBE_MS_MAX);
  const answer = await node.changeMembers(checkChange(change), probeTimeoutMs);
  return client.encodeChangeMembersResponse({ hello: serverHello, answer });
}

export async function finalizeUpgrade(node: NodeService, request: Buffer, upgrade: UpgradeService): Promise<Buffer> {
  // A request that names no format must not rule out a rollback.
  const { hello: offered, format = OLDEST_WRITTEN_FORMAT } = client.decodeFinalizeUpgradeRequest(request);
  const hello = negotiateProtocol(node, offered);
  const detail = `this node supports cluster formats up to ${NEWEST_CLUSTER_FORMAT}, not ${format}`;
  const answer = isClusterFormat(format)
    ? await upgrade.finalize(format)
    : ({ kind: 'refused', code: 'INVALID', outcome: 'none', detail } as const);
  return client.encodeFinalizeUpgradeResponse({
    hello,
    answer: answer.kind === 'finalized' ? { ...answer, format: upgrade.format() } : answer,
  });
}

/** Validates the ids and addresses of a membership change. Throws `CallFailure`. */
function checkChange(change: client.WireMembersChange): MembersChange {
  switch (change.kind) {
    case 'add':
      return { kind: 'add', ...checkNewMember(change) };
    case 'update':
      return { kind: 'update', ...checkNewMember(change) };
    case 'promote':
      return { kind: 'promote', id: checkId(change.id) };
    case 'remove':
      return { kind: 'remove', id: checkId(change.id), force: change.force };
    case 'replace':
      return { kind: 'replace', id: checkId(change.id), by: checkNewMember(change.by) };
  }
}

function checkNewMember({ id, peerAddress, clientAddress }: client.WireNewMember) {
  return { id: checkId(id), peerAddress: checkAddress(peerAddress), clientAddress: checkAddress(clientAddress) };
}

function checkId(id: string): NodeId {
  if (!isNodeId(id)) throw new CallFailure('INVALID', `${JSON.stringify(id)} is not a node id: 1 to 64 characters of a to z, 0 to 9 and -`);
  return id;
}

function checkAddress(address: string): string {
  if (!isAddress(address)) throw new CallFailure('INVALID', `${JSON.stringify(address)} is not host:port`);
  return address;
}

export function listSnapshots(node: NodeService, request: Buffer): Buffer {
  const { hello, partition } = client.decodePartitionRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const snapshots = partitionOf(node, partition).snapshots().map(snapshotDescription);
  return client.encodeListSnapshotsResponse({ hello: serverHello, snapshots });
}

/** Converts a snapshot to its description in the client protocol. */
export function snapshotDescription(info: SnapshotInfo): Snapshot {
  const { nextOffset, ...rest } = info;
  return { ...rest, offset: nextOffset - 1 };
}

export async function verifySnapshots(node: NodeService, request: Buffer): Promise<Buffer> {
  const { hello, partition } = client.decodePartitionRequest(request);
  const serverHello = negotiateProtocol(node, hello);
  const verdicts = await partitionOf(node, partition).verifySnapshots();
  return client.encodeVerifySnapshotsResponse({ hello: serverHello, verdicts });
}
