// Stable pod identities (`cluster.places` in the configuration): a name and address that outlive a disk, such as those
// of a StatefulSet pod. Successive nodes in one pod have different ids. server-config.ts determines the node's id from
// the pod's identity, and pod-reconciler.ts makes the node a member.
import { randomBytes } from 'node:crypto';
import * as z from 'zod';
import { MEMBERS_MAX } from '../../consensus/vocabulary/limits.ts';
import { isAddress, isNodeId } from '../../consensus/vocabulary/node-id.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { count } from './config-values.ts';

/** The placeholder for the pod's ordinal in an address pattern. */
const NUMBER = '{n}';
/** Matches `ledgerline-2`: the name of the StatefulSet and the pod's ordinal. */
const POD_NAME = /^(.+)-([0-9]{1,9})$/;
/** The length of the random suffix that makes the ids of a pod's later nodes unique. */
const ID_SUFFIX_BYTES = 4;

const pattern = z
  .string(`expected host:port with ${NUMBER} for the pod's ordinal`)
  .refine(
    (text) => text.includes(NUMBER) && isAddress(text.replaceAll(NUMBER, '0')),
    `expected host:port with ${NUMBER} for the pod's ordinal, e.g. ledgerline-${NUMBER}.ledgerline:7501`,
  );

export const placesSchema = z.strictObject({
  first: count(1, MEMBERS_MAX).describe('The number of pods that bootstrap the cluster. Later pods join automatically.'),
  peer: pattern.describe(`The address that other nodes dial, with \`${NUMBER}\` for the ordinal of the pod.`),
  client: pattern.describe(`The address that clients dial, with \`${NUMBER}\` for the ordinal of the pod.`),
});

/** The name and addresses of one pod. */
interface Pod {
  readonly id: NodeId;
  readonly peer: string;
  readonly client: string;
}

/** This node's pod identity, and those of all other possible pods. */
export interface PodIdentity {
  /** The configured `node.id`, which is also the id of the pod's first node. */
  readonly name: NodeId;
  /** The name of the StatefulSet. */
  readonly set: string;
  readonly number: number;
  readonly own: Pod;
  /** The pods whose first nodes bootstrap the cluster. */
  readonly first: readonly Pod[];
  /** The pods with higher ordinals, up to the maximum cluster size, except `own`. */
  readonly later: readonly Pod[];
}

/** Returns the pod identity with this name, or an error message. */
export function podIdentityOf(name: NodeId, { first, peer, client }: z.infer<typeof placesSchema>): PodIdentity | string {
  const [, set = '', digits = ''] = POD_NAME.exec(name) ?? [];
  const number = Number(digits);
  if (set === '' || !isNodeId(`${name}-${newSuffix()}`)) return 'expected a name that ends with the ordinal of its pod, e.g. ledgerline-0';
  if (number >= MEMBERS_MAX) return `expected a number up to ${MEMBERS_MAX - 1}: a cluster has at most ${MEMBERS_MAX} nodes`;
  const all = Array.from({ length: MEMBERS_MAX }, (_, at) => ({
    id: `${set}-${at}` as NodeId,
    peer: peer.replaceAll(NUMBER, String(at)),
    client: client.replaceAll(NUMBER, String(at)),
  }));
  const own = all[number];
  if (own === undefined || own.id !== name) return `expected a number without leading zeros, found ${digits}`;
  return { name, set, number, own, first: all.slice(0, first), later: all.slice(first).filter((one) => one !== own) };
}

/** Every other pod that can exist, up to the maximum cluster size. Any of them may hold the cluster's data. */
export function otherPods({ own, first, later }: PodIdentity): readonly Pod[] {
  return [...first.filter((one) => one !== own), ...later];
}

/** A fresh id for the pod's next node. */
export function newNodeIdFor({ name }: Pick<PodIdentity, 'name'>): NodeId {
  return `${name}-${newSuffix()}` as NodeId;
}

function newSuffix(): string {
  return randomBytes(ID_SUFFIX_BYTES).toString('hex');
}
