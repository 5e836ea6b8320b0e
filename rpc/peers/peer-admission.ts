// Decides from its hello whether a bootstrapped node accepts a peer's stream or request. For a stream, it also checks
// that the peer still has the entries that it acknowledged.
import { isOutdatedNode, OLDEST_NODE_VERSION } from '#protocol';
import type { LocalFormat } from '../../consensus/ports/cluster-format.ts';
import type { LogEnds, Rollback } from '../../consensus/ports/log-ends.ts';
import { classifySender, type MembersView, type Sender } from '../../consensus/ports/members-view.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { PeerRefusal } from '../events.ts';
import { type PeerHello, protocolRefusal, type StreamStart } from './peer-service.ts';

export interface MembershipContext {
  readonly clusterId: string;
  readonly id: NodeId;
  /** Returns the current view of the members. */
  readonly view: () => MembersView;
}

/**
 * `isUnknownPeer`: the peer is accepted but is not in the member list. Replies go to the addresses in its hello.
 */
export type HelloVerdict =
  | { readonly kind: 'accepted'; readonly isUnknownPeer: boolean }
  | { readonly kind: 'refused'; readonly refusal: PeerRefusal };

/** Decides whether to accept a stream or request with this hello. */
export function checkHello(hello: PeerHello, { clusterId, id, view }: MembershipContext, format?: LocalFormat): HelloVerdict {
  // The protocol range cannot show this, because several releases have the same one. The outdated node logs the text.
  if (isOutdatedNode(hello.version)) {
    const detail =
      `${hello.node} runs version ${hello.version ?? 'unknown'}, but ${id} needs peers of ${OLDEST_NODE_VERSION} or later: ` +
      `upgrade every node to ${OLDEST_NODE_VERSION} first, or stop all nodes and start them with the version of ${id}`;
    return refused('PROTOCOL', detail);
  }
  const protocol = protocolRefusal(hello, format);
  if (protocol !== undefined) return { kind: 'refused', refusal: protocol };
  if (hello.cluster !== clusterId) {
    const detail =
      `${hello.node} belongs to cluster ${hello.cluster.slice(0, 12)}, ${id} to ${clusterId.slice(0, 12)}: ` +
      'correct the peer addresses, or the data directory of the misconfigured node';
    return refused('OTHER_CLUSTER', detail);
  }
  if (hello.to !== id) return refused('WRONG_NODE', `${hello.node} dialed ${hello.to} and reached ${id}: correct the peer addresses`);
  if (hello.node === id) {
    return refused(
      'UNKNOWN_NODE',
      `${hello.node} is this node itself, not another member: give each node its own id, or correct the peer addresses`,
    );
  }
  return checkMember(hello, view());
}

function checkMember(hello: PeerHello, view: MembersView): HelloVerdict {
  const verdict = classifySender(hello, view);
  switch (verdict) {
    case 'member':
    case 'stranger':
      return { kind: 'accepted', isUnknownPeer: verdict === 'stranger' };
    case 'other-incarnation': {
      const known = view.members.find((member) => member.id === hello.node)?.incarnation;
      return refused(
        'OTHER_INCARNATION',
        `${hello.node} is incarnation ${hello.incarnation}, but ${known} joined this cluster. A node that lost its disk cannot come ` +
          `back under its old identity: start ${hello.node} with the directory that it used last, never an older copy, or replace the member ${hello.node}, from a running node, with one that has a new id`,
      );
    }
    case 'removed':
      return refused(
        'REMOVED',
        `${hello.node} was removed from this cluster at or before entry ${view.appliedIndex} of partition 1: ` +
          'to use its machine again, start it with an empty data directory and a new id, and add it with `ledgerline members add`',
      );
  }
}

/** The inputs for checking that a peer's logs have not been rolled back. */
export interface RollbackContext {
  readonly id: NodeId;
  readonly partitions: number;
  /**
   * Returns the acknowledged entries that the peer has lost, or `undefined` if there are none, in which case its stream
   * is accepted. Called only for a peer that passed `checkHello`.
   */
  readonly findRollback: (sender: Sender, ends: LogEnds) => Rollback | undefined;
}

/** Refuses the stream of an otherwise accepted peer if its logs lack entries that it acknowledged. */
export function checkStreamStart(
  { hello, logEnds }: StreamStart,
  { id, partitions, findRollback }: RollbackContext,
): PeerRefusal | undefined {
  const { node } = hello;
  if (logEnds.indexes.length !== partitions)
    return { code: 'MALFORMED', detail: `${node} has ${logEnds.indexes.length} partitions, this cluster has ${partitions}` };
  const rollback = findRollback(hello, logEnds);
  if (rollback === undefined) return undefined;
  const { partition, lastIndex, acknowledgedIndex } = rollback;
  const detail =
    `the log of ${node} in partition ${partition} ends at entry ${lastIndex}, but it acknowledged committed entries to ${id}, up to index ${acknowledgedIndex}: ` +
    `its data directory is an old copy, or its disk lost fsynced writes. Keep that directory. Start ${node} with the directory that it used last, or replace the node ` +
    `with one that has a new id: ledgerline members replace ${node} --by NEW --peer HOST:PORT --client HOST:PORT`;
  return { code: 'ROLLED_BACK', detail };
}

function refused(code: PeerRefusal['code'], detail: string): HelloVerdict {
  return { kind: 'refused', refusal: { code, detail } };
}
