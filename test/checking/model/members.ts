// Checks membership (thesis chapter 4): which configuration is in effect on a node, which ones a leader may append, and
// that a membership entry is identical in all logs.

import type { ConfigurationChange } from '../../../consensus/core/interface.ts';
import type { Configuration } from '../../../consensus/vocabulary/configuration.ts';
import type { NodeId } from '../../../consensus/vocabulary/types.ts';
import type { ModelNode } from './model-node.ts';
import type { RecordOf, Step } from './step.ts';

/** The configuration of the last membership entry in the log, committed or not (thesis §4.1). */
export function inForce(node: Pick<ModelNode, 'members'>): Configuration {
  return inForceAt(node, Number.POSITIVE_INFINITY);
}

/** The configuration in effect at this index. */
export function inForceAt({ members }: Pick<ModelNode, 'members'>, at: number): Configuration {
  const configuration = members.get(Math.max(...[...members.keys()].filter((index) => index <= at)));
  if (configuration === undefined) throw new Error('the node has no initial configuration');
  return configuration;
}

/** A majority of the voters, and while the configuration is joint, one of the outgoing voters as well (thesis §4.3). */
export function hasQuorum({ voters, outgoing }: Configuration, has: (voter: NodeId) => boolean): boolean {
  return isMajority(voters, has) && (outgoing.length === 0 || isMajority(outgoing, has));
}

function isMajority(half: readonly NodeId[], has: (voter: NodeId) => boolean): boolean {
  return half.filter(has).length * 2 > half.length;
}

export function isElector({ voters, outgoing }: Configuration, node: NodeId): boolean {
  return voters.includes(node) || outgoing.includes(node);
}

/** The first membership entry from which on the node is in no half, or `undefined` if it is in one now. */
export function nonElectorSince({ id, members }: Pick<ModelNode, 'id' | 'members'>): number | undefined {
  let since: number | undefined;
  for (const [index, configuration] of [...members].sort(([one], [other]) => one - other))
    since = isElector(configuration, id) ? undefined : (since ?? index);
  return since;
}

export function membersText({ voters, outgoing, learners }: Configuration): string {
  return `${[...voters].sort().join(' ')} / ${[...outgoing].sort().join(' ')} / ${[...learners].sort().join(' ')}`;
}

/** Checks that the leader may propose a configuration now, and that it is a valid successor of the current one. */
export function appendOwnChange(step: Step, { from, term }: { readonly from: number; readonly term: number }): void {
  const { node, cluster, records } = step;
  const first = records[0];
  if (first?.event !== 'input' || first.input.kind !== 'propose' || first.input.configuration === undefined) return;
  const next = first.input.configuration;
  step.allow(node.log[node.commitIndex] === node.term, 'change-in-turn', 'nothing of its own term is committed yet');
  step.allow(Math.max(...node.members.keys()) <= node.commitIndex, 'change-in-turn', 'the previous change is not committed yet');
  step.allow(follows(inForce(node), next), 'change-in-turn', `${membersText(next)} does not follow ${membersText(inForce(node))}`);
  node.members.set(from, next);
  cluster.noteChange({ index: from, term }, next);
}

/**
 * Voters change only through a joint configuration, from the old half to the new one. Learners may change at any time.
 */
function follows(current: Configuration, next: Configuration): boolean {
  const same = (one: readonly NodeId[], other: readonly NodeId[]) => [...one].sort().join() === [...other].sort().join();
  if (current.outgoing.length > 0) return next.outgoing.length === 0 && same(next.voters, current.voters);
  return same(next.outgoing.length > 0 ? next.outgoing : next.voters, current.voters);
}

/** The membership entries of a received append are those that its leader appended. */
export function checkChanges(step: Step, { message, changes = [] }: RecordOf<'receive'>): void {
  if (message.kind !== 'append') return;
  message.terms.forEach((term, position) => {
    const index = message.previousIndex + 1 + position;
    const reported = changes.find((change) => change.index === index)?.configuration;
    const known = step.cluster.changeAt({ index, term });
    if (known === undefined && index <= step.cluster.changesUnknownUpTo) {
      if (reported !== undefined) step.cluster.noteChange({ index, term }, reported);
      return;
    }
    const isSame = reported === undefined || known === undefined ? reported === known : membersText(reported) === membersText(known);
    step.allow(
      isSame,
      'membership-entry',
      `entry ${index}^${term} has ${reported && membersText(reported)}, but its leader appended ${known && membersText(known)}`,
    );
  });
}

/** Records the membership entries among those appended from the message. */
export function takeChanges(step: Step, from: number): void {
  const first = step.records[0];
  if (first?.event !== 'receive') return;
  for (const { index, configuration } of first.changes ?? []) if (index >= from) step.node.members.set(index, configuration);
}

export function cutChanges(node: ModelNode, from: number): void {
  for (const index of [...node.members.keys()]) if (index >= from) node.members.delete(index);
}

/** When the log is reset to a snapshot, the snapshot's configuration takes effect. */
export function installMembers(step: Step, index: number): void {
  const { node, cluster, records } = step;
  const first = records[0];
  if (first?.event !== 'input' || first.input.kind !== 'installed') return;
  const reported = first.input.configuration ?? cluster.genesis;
  if (reported === undefined) return;
  const known = cluster.changeUpTo(index);
  step.allow(
    known === undefined || membersText(known) === membersText(reported),
    'membership-entry',
    `the snapshot has ${membersText(reported)}`,
  );
  node.members = new Map([[index, reported]]);
}

/** Checks the recovered configurations: the one at the snapshot, and the membership entries after it. */
export function recoverMembers(step: Step, found: readonly ConfigurationChange[], { isFirst }: { readonly isFirst: boolean }): void {
  const { node, cluster, after } = step;
  const [atSnapshot, ...later] = found;
  step.allow(atSnapshot !== undefined, 'configuration-in-force', 'it starts without a configuration');
  if (atSnapshot === undefined) return;
  if (atSnapshot.index === 0) cluster.genesis ??= atSnapshot.configuration;
  const known = atSnapshot.index === 0 ? cluster.genesis : cluster.changeUpTo(atSnapshot.index);
  const isKnown = known === undefined || membersText(known) === membersText(atSnapshot.configuration);
  step.allow(isKnown, 'recovers-what-was-durable', `in effect at ${atSnapshot.index}: ${membersText(atSnapshot.configuration)}`);
  if (isFirst) {
    cluster.changesUnknownUpTo = Math.max(cluster.changesUnknownUpTo, after.snapshot.index);
    for (const { index, configuration } of later) cluster.noteChange({ index, term: node.log[index] ?? 0 }, configuration);
  }
  for (let index = atSnapshot.index + 1; index < node.log.length; index++) {
    const entry = cluster.changeAt({ index, term: node.log[index] ?? 0 });
    const own = later.find((change) => change.index === index)?.configuration;
    const isSame = (entry && membersText(entry)) === (own && membersText(own));
    step.allow(
      isSame,
      'recovers-what-was-durable',
      `entry ${index}: ${own && membersText(own)} recovered, ${entry && membersText(entry)} appended`,
    );
  }
  node.members = new Map(found.map(({ index, configuration }) => [index, configuration]));
}
