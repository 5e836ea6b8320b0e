// Planning of membership changes, as a table. Each accepted change is tested together with the closest rejected one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type FirstReplica,
  MembersChanger,
  type ProbedIdentity,
  planMembers,
} from '../../../../../consensus/node/membership/members-changer.ts';
import type { MembershipProposed, ReplicaMembership } from '../../../../../consensus/node/membership/replica-membership.ts';
import type { Replica } from '../../../../../consensus/node/replica.ts';
import type { IntendedSet, MemberRecord } from '../../../../../consensus/ports/membership.ts';
import type { MembersChange } from '../../../../../consensus/ports/service.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { intendedSet, member, membership } from './memberships.ts';

const coming = (name: string) => ({ id: name as NodeId, peerAddress: `${name}:1`, clientAddress: `${name}:2` });
const add = (name: string): MembersChange => ({ kind: 'add', ...coming(name) });
const promote = (name: string): MembersChange => ({ kind: 'promote', id: name as NodeId });
const remove = (name: string, force = false): MembersChange => ({ kind: 'remove', id: name as NodeId, force });
const replace = (name: string, by: string): MembersChange => ({ kind: 'replace', id: name as NodeId, by: coming(by) });

/** The plan as one line: the new set, or the reason for the rejection. */
function plan(
  change: MembersChange,
  intended: IntendedSet,
  options: { readonly active?: readonly string[]; readonly known?: readonly MemberRecord[] } = {},
): string {
  const { active = ['n1', 'n2', 'n3'], known = [...intended.voters, ...intended.learners].map((id) => member(id)) } = options;
  const result = planMembers({ change, intended, known, isActive: (id) => active.includes(id) });
  if (result.kind === 'unchanged') return 'unchanged';
  if (result.kind === 'members-refused') return result.code;
  const { voters, learners } = result.intended;
  return `${voters}|${learners}${result.candidate === undefined ? '' : ` with ${result.candidate.id}`}`;
}

const three = intendedSet(['n1', 'n2', 'n3']);
const learning = intendedSet(['n1', 'n2', 'n3'], ['n4']);

test('the promotion of a learner that is fetching keys is accepted, but not while a needed voter is fetching them', () => {
  const planWith = (fetching: string) => {
    const [intended, known] = [intendedSet(['n1'], ['n2']), [member('n1'), member('n2')]];
    return planMembers({ change: promote('n2'), intended, known, isActive: (id) => id !== fetching, lacksKeys: (id) => id === fetching });
  };
  assert.deepEqual([planWith('n2').kind, planWith('n1').kind], ['change', 'members-refused']);
});

test('a node is added once, as a learner, and only with a valid id and addresses', () => {
  assert.equal(plan(add('n4'), three), 'n1,n2,n3|n4 with n4');
  assert.equal(plan(add('n4'), learning), 'unchanged');
  assert.equal(plan(add('n3'), learning), 'unchanged');
  assert.equal(plan({ ...add('n4'), clientAddress: 'n4:3' } as MembersChange, learning), 'ALREADY_A_MEMBER');
  assert.equal(plan(add('n4'), three, { known: [member('n4')] }), 'ID_USED', 'a partition has not let go of it');
  assert.equal(plan(add('n4'), intendedSet(['n1', 'n2', 'n3'], [], ['n4'])), 'ID_USED', 'it was removed');
  assert.equal(plan({ ...add('n4'), peerAddress: 'n4' } as MembersChange, three), 'UNREACHABLE');
  assert.equal(plan(add('N4'), three), 'UNREACHABLE');
  const seven = intendedSet(['n1', 'n2', 'n3', 'n4', 'n5'], ['n6', 'n7']);
  assert.equal(plan(add('n8'), seven), 'TOO_MANY_MEMBERS');
  assert.notEqual(plan(add('n8'), intendedSet(seven.voters, ['n6'])), 'TOO_MANY_MEMBERS');
});

test('a learner is promoted if the voters then reach a quorum', () => {
  assert.equal(plan(promote('n4'), learning), 'n1,n2,n3,n4|');
  assert.equal(plan(promote('n3'), learning), 'unchanged');
  assert.equal(plan(promote('n5'), learning), 'UNKNOWN_MEMBER');
  assert.equal(plan(promote('n4'), learning, { active: ['n1', 'n2'] }), 'NO_QUORUM');
  assert.equal(plan(promote('n4'), learning, { active: ['n1', 'n2', 'n4'] }), 'n1,n2,n3,n4|');
  assert.equal(plan(promote('n2'), intendedSet(['n1'], ['n2']), { active: ['n1'] }), 'NO_QUORUM');
});

test('a node is removed unless it is the last one or the rest would have no quorum', () => {
  assert.equal(plan(remove('n3'), three), 'n1,n2|');
  assert.equal(plan(remove('n9'), three), 'unchanged');
  assert.equal(plan(remove('n3'), three, { active: ['n1', 'n3'] }), 'NO_QUORUM');
  assert.equal(plan(remove('n3', true), three, { active: ['n1', 'n3'] }), 'n1,n2|');
  assert.equal(plan(remove('n3'), three, { active: ['n1', 'n2'] }), 'n1,n2|');
  assert.equal(plan(remove('n1', true), intendedSet(['n1'], ['n2'])), 'LAST_VOTER');
  assert.equal(plan(remove('n4'), learning, { active: ['n1'] }), 'n1,n2,n3|', 'a learner counts nowhere');
});

test('a replacement node takes the role of the node that it replaces', () => {
  assert.equal(plan(replace('n3', 'n5'), learning), 'n1,n2,n5|n4 with n5');
  assert.equal(plan(replace('n4', 'n5'), learning), 'n1,n2,n3|n5 with n5');
  assert.equal(plan(replace('n9', 'n4'), learning), 'unchanged', 'done already');
  assert.equal(plan(replace('n9', 'n5'), learning), 'UNKNOWN_MEMBER');
  assert.equal(plan(replace('n3', 'n4'), learning), 'ALREADY_A_MEMBER');
  assert.equal(plan(replace('n3', 'n3'), learning), 'ALREADY_A_MEMBER');
  assert.equal(plan(replace('n3', 'n5'), learning, { active: ['n1', 'n2'] }), 'n1,n2,n5|n4 with n5', 'the new one is there');
  assert.equal(plan(replace('n3', 'n5'), learning, { active: ['n1'] }), 'n1,n2,n5|n4 with n5');
  assert.equal(plan(replace('n3', 'n5'), learning, { active: [] }), 'NO_QUORUM');
  assert.equal(plan(replace('n1', 'n2'), intendedSet(['n1']), { active: ['n1'] }), 'n2| with n2');
});

test('a moved member keeps its role in the set, and a non-member cannot be moved', () => {
  const move = (name: string, changes: object = {}): MembersChange => ({ kind: 'update', ...coming(name), ...changes });
  assert.equal(plan(move('n3', { peerAddress: 'm3:1' }), learning), 'n1,n2,n3|n4 with n3');
  assert.equal(plan(move('n4', { clientAddress: 'm4:2' }), learning), 'n1,n2,n3|n4 with n4');
  assert.equal(plan(move('n3'), learning), 'unchanged');
  assert.equal(plan(move('n3', { peerAddress: 'm3' }), learning), 'UNREACHABLE');
  assert.equal(plan(move('n5'), learning), 'UNKNOWN_MEMBER');
});

/** A changer on the leader of partition 1, where the next proposal gets index 9. */
function changerOf(proposed: MembershipProposed, read: Replica['read'] = (done) => done('applied')) {
  const current = membership({ voters: ['n1', 'n2', 'n3'], intended: three });
  const proposals: string[] = [];
  const introduced: ProbedIdentity = { id: 'n4' as NodeId, incarnation: '7'.repeat(32), isFormed: false };
  const fake: Partial<ReplicaMembership> = {
    changeBlocker: () => undefined,
    followers: () => [],
    log: { newest: { index: 0, membership: current } } as ReplicaMembership['log'],
    propose: async (next) => {
      proposals.push(JSON.stringify(next(9).members.map(({ id, incarnation, memberSince }) => [id, incarnation.slice(0, 1), memberSince])));
      return proposed;
    },
  };
  const first: Partial<FirstReplica> = {
    membership: fake as ReplicaMembership,
    leaderHint: () => ({ leader: 'n2' as NodeId }),
    read,
  };
  const changer = new MembersChanger({
    first: () => first as FirstReplica,
    known: () => current.members,
    introduce: async () => introduced,
  });
  return { changer, fake, proposals, introduced };
}

test('a member is recorded with the index of the entry that adds it and the incarnation that introduced itself', async () => {
  const { changer, proposals } = changerOf({ kind: 'applied', index: 9 });
  assert.deepEqual(await changer.change(add('n4')), { kind: 'members-changed', changed: true, intended: learning });
  assert.deepEqual(proposals, ['[["n1","1",0],["n2","1",0],["n3","1",0],["n4","7",9]]']);
});

test('a moved member must respond at the new address with the same incarnation, and its record becomes the newest', async () => {
  const { changer, proposals, introduced } = changerOf({ kind: 'applied', index: 9 });
  const move: MembersChange = { kind: 'update', id: 'n3' as NodeId, peerAddress: 'm3:1', clientAddress: 'm3:2' };
  const codeOf = async () => {
    const result = await changer.change(move);
    return result.kind === 'members-changed' ? result.changed : result.code;
  };
  assert.equal(await codeOf(), 'UNREACHABLE', 'n4 answers there');
  Object.assign(introduced, { id: 'n3', isFormed: true });
  assert.equal(await codeOf(), 'UNREACHABLE', 'it has another data directory');
  Object.assign(introduced, { incarnation: '1'.repeat(32) });
  assert.equal(await codeOf(), true);
  assert.deepEqual(proposals, ['[["n1","1",0],["n2","1",0],["n3","1",9]]']);
});

test('a change is reported as a no-op only if the node still leads and the change is still a no-op', async () => {
  const unused: MembershipProposed = { kind: 'applied', index: 9 };
  const { changer } = changerOf(unused);
  assert.deepEqual(await changer.change(remove('n9')), { kind: 'members-changed', changed: false, intended: three });
  const notLeader = { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', leader: 'n2' };
  assert.deepEqual(await changerOf(unused, (done) => done('lost')).changer.change(remove('n9')), notLeader);
  const overloaded = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' };
  assert.deepEqual(await changerOf(unused, (done) => done('full')).changer.change(remove('n9')), overloaded);
  const late = changerOf(unused, (done) => {
    const current = membership({ voters: ['n1', 'n2', 'n3'], intended: intendedSet(['n1', 'n2', 'n3'], ['n9']) });
    Object.assign(late.fake, { log: { newest: { index: 1, membership: current } } });
    done('applied');
  });
  const changedMeanwhile = await late.changer.change(remove('n9'));
  assert.equal(changedMeanwhile.kind === 'members-refused' && changedMeanwhile.code, 'CHANGE_UNDER_WAY');
  assert.deepEqual(late.proposals, []);
});

test('the outcome of the proposal is passed through', async () => {
  const lost = { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown' } as const;
  assert.deepEqual(await changerOf(lost).changer.change(add('n4')), lost);
  const hindered = await changerOf({ kind: 'blocked', by: 'in-progress' }).changer.change(add('n4'));
  assert.equal(hindered.kind === 'members-refused' && hindered.code, 'CHANGE_UNDER_WAY');
  const moved = await changerOf({ kind: 'blocked', by: 'not-leader' }).changer.change(add('n4'));
  assert.deepEqual(moved, { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', leader: 'n2' });
});

test('a loss of leadership during the new node’s introduction is detected', async () => {
  const { changer, fake, proposals } = changerOf({ kind: 'applied', index: 9 });
  const pending = changer.change(add('n4'));
  fake.changeBlocker = () => 'not-leader';
  assert.deepEqual(await pending, { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', leader: 'n2' });
  for (const [by, code] of [
    ['starting', 'CHANGE_UNDER_WAY'],
    ['transferring', 'CHANGE_UNDER_WAY'],
  ] as const) {
    fake.changeBlocker = () => by;
    const refused = await changer.change(add('n4'));
    assert.equal(refused.kind === 'members-refused' && refused.code, code);
  }
  assert.deepEqual(proposals, []);
});
