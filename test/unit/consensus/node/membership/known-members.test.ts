// The member list of a node, and when changes to it are reported.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KnownMembers, memberListOf } from '../../../../../consensus/node/membership/known-members.ts';
import type { MembershipAt, MembersView } from '../../../../../consensus/ports/members-view.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';
import { intendedSet, member, membership } from './memberships.ts';

const three = { index: 0, membership: membership({ voters: ['n1', 'n2', 'n3'] }) };
const four = { index: 5, membership: membership({ voters: ['n1', 'n2', 'n3'], intended: intendedSet(['n1', 'n2', 'n3'], ['n4']) }) };
const names = (view: Pick<MembersView, 'members'>) => view.members.map(({ id }) => id).join();

test('the member list has every node of any configuration or of the intended set', () => {
  assert.equal(names({ members: memberListOf([three, four]) }), 'n1,n2,n3,n4');
});

test('the member list has the newest addresses of a moved member, from whichever partition knows them', () => {
  const moved = { ...member('n3', 9), peerAddress: 'm3:1' };
  const newer = { index: 9, membership: membership({ voters: ['n1', 'n2', 'n3'], members: [moved] }) };
  for (const known of [
    [three, newer],
    [newer, three],
  ])
    assert.equal(memberListOf(known).at(-1)?.peerAddress, 'm3:1');
});

test('a change of the member list is reported once per event-loop iteration, and an entry that changes no member is not', async () => {
  const time = new VirtualTime();
  const partitions: MembershipAt[][] = [[three], [three]];
  const told: string[] = [];
  const book = new KnownMembers({
    partitions: () => partitions,
    appliedIndex: () => 7,
    joined: undefined,
    onChanged: (view) => told.push(`${names(view)} at ${view.appliedIndex}`),
    timers: time,
  });
  partitions[0] = [three, four];
  book.changed();
  book.changed();
  assert.equal(names(book.view()), 'n1,n2,n3,n4', 'at once for who asks');
  await time.pass(0);
  partitions[1] = [three, { index: 9, membership: three.membership }];
  book.changed();
  await time.pass(0);
  assert.deepEqual(told, ['n1,n2,n3,n4 at 7']);
  partitions[0] = [three];
  book.changed();
  await time.pass(0);
  assert.deepEqual(told.slice(1), ['n1,n2,n3 at 7']);
});

test('the membership received on joining applies until partition 1 is applied up to it', async () => {
  const time = new VirtualTime();
  let appliedIndex = 0;
  const told: string[] = [];
  const joined = { index: 6, membership: membership({ voters: ['n5', 'n6'], learners: ['n7'] }) };
  const book = new KnownMembers({
    partitions: () => [[three]],
    appliedIndex: () => appliedIndex,
    joined,
    onChanged: (view) => told.push(names(view)),
    timers: time,
  });
  assert.equal(names(book.view()), 'n1,n2,n3,n5,n6,n7');
  appliedIndex = 5;
  book.applied();
  await time.pass(0);
  assert.deepEqual(told, []);
  appliedIndex = 6;
  book.applied();
  await time.pass(0);
  assert.deepEqual(told, ['n1,n2,n3']);
  book.applied();
  await time.pass(0);
  assert.equal(told.length, 1);
});

test('the membership received on joining does not apply to a partition that waits for a repair with a later snapshot', () => {
  const joined = { index: 6, membership: membership({ voters: ['n5', 'n6'], learners: ['n1'] }) };
  const withSnapshotAt = (index: number) => {
    const partitions = () => [[{ ...three, index }]];
    return new KnownMembers({ partitions, appliedIndex: () => 0, joined, onChanged: () => undefined, timers: new VirtualTime() });
  };
  assert.equal(names(withSnapshotAt(5).view()), 'n1,n2,n3,n5,n6');
  assert.equal(names(withSnapshotAt(6).view()), 'n1,n2,n3');
});

test('a partition is behind while its applied members differ from the intended set, and all are until the node has applied past its join', async () => {
  const time = new VirtualTime();
  const told: string[] = [];
  let appliedIndex = 1;
  const intended = intendedSet(['n2', 'n3'], ['n4']);
  const asIntended = { index: 5, membership: membership({ voters: ['n2', 'n3'], learners: ['n4'], intended }) };
  const partitions: MembershipAt[][] = [[asIntended], [three, { index: 7, membership: asIntended.membership }]];
  const book = new KnownMembers({
    partitions: () => partitions,
    appliedIndex: () => appliedIndex,
    joined: { index: 6, membership: asIntended.membership },
    onChanged: (view) => told.push(`${names(view)} ${view.isBehind}`),
    timers: time,
  });
  assert.equal(book.view().isBehind, true);
  partitions[1] = [{ index: 7, membership: asIntended.membership }];
  book.changed();
  await time.pass(0);
  appliedIndex = 6;
  book.applied();
  await time.pass(0);
  partitions[1] = [{ index: 9, membership: membership({ voters: ['n2', 'n3'], outgoing: ['n2', 'n3', 'n5'], learners: ['n4'] }) }];
  book.changed();
  await time.pass(0);
  assert.deepEqual(told, ['n2,n3,n4 true', 'n2,n3,n4 false', 'n2,n3,n4,n5 true']);
});
