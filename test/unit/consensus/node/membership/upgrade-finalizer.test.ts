// When `upgrade finalize` begins, and when it may report success. The members' answers are scripted.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UpgradeFinalizer, type UpgradeFinalizerOptions } from '../../../../../consensus/node/membership/upgrade-finalizer.ts';
import type { ClusterFormat, MemberUpgrade } from '../../../../../consensus/ports/cluster-format.ts';
import type { CommittedOffset } from '../../../../../consensus/ports/service.ts';
import type { Refusal } from '../../../../../consensus/vocabulary/types.ts';
import { MemoryFormat } from '../../../../support/local-format.ts';

/** n1 finalizes. n1 to n3 vote; any other member is a learner. */
class Members {
  readonly format = new MemoryFormat();
  readonly states: Record<string, MemberUpgrade>;
  /** What each ready member has become when n1 asks again after it has raised its format. Default: `finalized`. */
  readonly afterSwitch: Record<string, MemberUpgrade> = {};
  read: () => CommittedOffset | Refusal = () => ({ kind: 'offset', offset: 0 });

  constructor(states: Record<string, MemberUpgrade>) {
    this.states = states;
  }

  finalize(target: ClusterFormat = 3) {
    const partition = {
      committedOffset: async () => this.read(),
      status: () => ({ membership: { voters: ['n1', 'n2', 'n3'], outgoing: [] } }),
    };
    const members = () => ({ members: ['n1', ...Object.keys(this.states)].map((id) => ({ id })) });
    const node = { id: 'n1', genesis: { partitions: 2 }, members, partition: () => partition };
    return new UpgradeFinalizer({
      node: node as unknown as UpgradeFinalizerOptions['node'],
      format: this.format,
      probe: async ({ id }) => this.states[id] ?? assert.fail(id),
      pause: async () => {
        for (const [id, state] of Object.entries(this.states)) if (state === 'ready') this.states[id] = this.afterSwitch[id] ?? 'finalized';
      },
    }).finalize(target);
  }
}

test('finalize succeeds when all members are ready, and a second call changes nothing', async () => {
  const members = new Members({ n2: 'ready', n3: 'ready' });
  assert.deepEqual(await members.finalize(), { kind: 'finalized', changed: true, pending: [] });
  assert.deepEqual(members.states, { n2: 'finalized', n3: 'finalized' });
  assert.deepEqual(await members.finalize(), { kind: 'finalized', changed: false, pending: [] });
});

test('outdated and unreachable members block it, learners too, and nothing changes', async () => {
  const members = new Members({ n2: 'ready', n3: 'unreachable', n4: 'outdated' });
  assert.deepEqual(await members.finalize(), { kind: 'blocked', outdated: ['n4'], unreachable: ['n3'] });
  assert.equal(members.format.current, 1);
});

test('format 2 is enabled on request, and the step from it to format 3 checks the members again', async () => {
  const members = new Members({ n2: 'ready', n3: 'ready' });
  assert.deepEqual([await members.finalize(2), members.format.current], [{ kind: 'finalized', changed: true, pending: [] }, 2]);
  Object.assign(members.states, { n2: 'ready', n3: 'outdated' });
  assert.deepEqual([await members.finalize(3), members.format.current], [{ kind: 'blocked', outdated: ['n3'], unreachable: [] }, 2]);
});

test('a node that does not lead partition 1 does not begin it', async () => {
  const members = new Members({ n2: 'ready', n3: 'ready' });
  const refusal: Refusal = { kind: 'refused', code: 'NOT_LEADER', outcome: 'none' };
  members.read = () => refusal;
  assert.deepEqual([await members.finalize(), members.format.current], [refusal, 1]);
});

test('a member that is added during the check is checked by the next attempt', async () => {
  const members = new Members({ n2: 'ready', n3: 'ready' });
  members.read = () => {
    members.states.n4 = 'outdated';
    return { kind: 'offset', offset: 0 };
  };
  assert.deepEqual(await members.finalize(), { kind: 'refused', code: 'OVERLOADED', outcome: 'none', detail: 'the members are changing' });
  assert.deepEqual([await members.finalize(), members.format.current], [{ kind: 'blocked', outdated: ['n4'], unreachable: [] }, 1]);
});

for (const state of ['outdated', 'unreachable', 'ready'] as const) {
  test(`a minority that is ${state} after the switch is pending, and a quorum leaves the outcome unknown`, async () => {
    const minority = new Members({ n2: 'ready', n3: 'ready' });
    minority.afterSwitch.n3 = state;
    assert.deepEqual(await minority.finalize(), { kind: 'finalized', changed: true, pending: ['n3'] });
    const quorum = new Members({ n2: 'ready', n3: 'ready' });
    Object.assign(quorum.afterSwitch, { n2: state, n3: state });
    const detail = 'n2, n3 did not confirm cluster format 3';
    assert.deepEqual(await quorum.finalize(), { kind: 'refused', code: 'OVERLOADED', outcome: 'unknown', detail });
  });
}

test('a step that another node has begun is completed, although a member is down', async () => {
  const members = new Members({ n2: 'finalized', n3: 'unreachable' });
  assert.deepEqual([await members.finalize(), members.format.current], [{ kind: 'finalized', changed: true, pending: ['n3'] }, 3]);
});

test('a failed write leaves the outcome unknown', async () => {
  const members = new Members({ n2: 'ready', n3: 'ready' });
  members.format.write = () => Promise.reject(new Error('no space'));
  const detail = 'n1 cannot write its data directory: no space';
  assert.deepEqual(await members.finalize(), { kind: 'refused', code: 'OVERLOADED', outcome: 'unknown', detail });
});
