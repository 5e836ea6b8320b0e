// What a node reports to its peers about the end of its log, also while that end is damaged.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunningReplica } from '../../../../consensus/node/background/context.ts';
import type { PartitionMemberships } from '../../../../consensus/node/membership/partition-memberships.ts';
import { PeerResponder } from '../../../../consensus/node/peer-responder.ts';
import type { Repairer } from '../../../../consensus/node/repair/repairer.ts';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import type { DamagedRange, NodeId } from '../../../../consensus/vocabulary/types.ts';
import { partitionContext } from '../../../support/partition-context.ts';

const DIGEST = new Uint8Array(32);

/** The responses of a node with entries 1..9, the last two in term 2, of which `damaged` are unreadable. */
function answersOf(options: {
  readonly damaged: readonly [from: number, to: number][];
  readonly takesPartTo: number | undefined;
  /** The first indexes of the damaged ranges that no other node has. */
  readonly nobodyHas?: readonly number[];
  readonly commitIndex?: number;
  readonly electorsAt?: (index: number) => readonly NodeId[];
}): PeerResponder {
  const damage = options.damaged.map(([from, to]): DamagedRange => {
    return { from, to, digestBefore: DIGEST, digest: DIGEST, file: 'f', position: 0, why: 'rot' };
  });
  const storage: Partial<PartitionStorage> = {
    base: { index: 0, term: 0, nextOffset: 1, digest: DIGEST },
    lastIndex: 9,
    termRuns: [
      { firstIndex: 1, term: 1 },
      { firstIndex: 8, term: 2 },
    ],
    damage,
    claim: undefined,
  };
  const { takesPartTo: lastIndex, commitIndex = 0, electorsAt = () => [] } = options;
  const replica = { status: () => ({ role: 'follower', lastIndex, commitIndex }) } as Partial<RunningReplica> as RunningReplica;
  const repairer: Partial<Repairer> = { isUnrepairable: ({ from }) => options.nobodyHas?.includes(from) === true };
  const memberships: Partial<PartitionMemberships> = { electorsAt };
  return new PeerResponder(
    partitionContext({ storage: storage as PartitionStorage, replica: () => (lastIndex === undefined ? undefined : replica) }),
    repairer as Repairer,
    memberships as PartitionMemberships,
    { isMissing: () => false, complete: () => false, handleRead: () => undefined },
  );
}

test('a log with an undamaged end reports its last entry', () => {
  assert.deepEqual(answersOf({ damaged: [[3, 4]], takesPartTo: 9 }).logEnd().last, { index: 9, term: 2 });
});

test('a node whose last entry is damaged does not report its log end until the entry is repaired', () => {
  assert.throws(() => answersOf({ damaged: [[9, 9]], takesPartTo: undefined }).logEnd(), /the end of this log is damaged/);
  assert.throws(() => answersOf({ damaged: [[9, 9]], takesPartTo: 9 }).logEnd(), /the end of this log is damaged/);
});

// While another node has a claim, an election needs a response from every node.
test('if the last entry is unrecoverable, the reported log ends before it', () => {
  const damaged: [number, number][] = [
    [8, 8],
    [9, 9],
  ];
  assert.deepEqual(answersOf({ damaged, takesPartTo: 7 }).logEnd().last, { index: 7, term: 1 });
});

test('unrecoverable damage at the end that is found while the node participates also shortens the reported log', () => {
  assert.deepEqual(answersOf({ damaged: [[8, 9]], takesPartTo: 9, nobodyHas: [8], commitIndex: 7 }).logEnd().last, { index: 7, term: 1 });
  const two: [number, number][] = [
    [3, 4],
    [7, 8],
    [9, 9],
  ];
  assert.deepEqual(answersOf({ damaged: two, takesPartTo: 9, nobodyHas: [7, 9] }).logEnd().last, { index: 6, term: 1 });
  assert.throws(() => answersOf({ damaged: two, takesPartTo: 9, nobodyHas: [9] }).logEnd(), /the end of this log is damaged/);
  assert.throws(() => answersOf({ damaged: two, takesPartTo: 9, nobodyHas: [7] }).logEnd(), /the end of this log is damaged/);
});

test('a node does not report a log end below damaged entries that it knows to be committed', () => {
  const damaged: [number, number][] = [[8, 9]];
  assert.throws(() => answersOf({ damaged, takesPartTo: 9, nobodyHas: [8], commitIndex: 8 }).logEnd(), /the end of this log is damaged/);
});

test('a node reports the electors at the end of its log together with that end', () => {
  const electorsAt = (index: number) => [`n${index}` as NodeId];
  assert.deepEqual(answersOf({ damaged: [], takesPartTo: 9, electorsAt }).logEnd().electors, ['n9']);
  const damaged: [number, number][] = [[8, 9]];
  assert.deepEqual(answersOf({ damaged, takesPartTo: 7, electorsAt }).logEnd().electors, ['n7']);
});
