// The inputs with which the driver removes an unfit leader.
import { deepStrictEqual, strictEqual } from 'node:assert/strict';
import { test } from 'node:test';
import { CONFIG, leader, N1, N2, N3, receive } from '../../../support/core-steps.ts';

test('a leader steps down without a write, so that a hung disk cannot delay it, and rejects its pending reads', () => {
  const raft = leader();
  raft.step({ kind: 'read', id: 7 });
  const { events, write, rejectedReads } = raft.step({ kind: 'step-down' });
  deepStrictEqual([events[0], write, rejectedReads], [{ kind: 'stepped-down', term: 1, reason: 'unfit' }, undefined, [7]]);
  deepStrictEqual(raft.step({ kind: 'step-down' }).events, [], 'a follower ignores the input');
});

for (const isCampaignDelayed of [true, false]) {
  test(`a leader that has not applied its log ${isCampaignDelayed ? 'completes a transfer if it is unfit' : 'waits if it is fit'}`, () => {
    const raft = leader();
    for (const from of [N2, N3]) receive(raft, { kind: 'append-accepted', from, to: N1, term: 1, matchIndex: 1 });
    raft.step({ kind: 'delay-campaign', isCampaignDelayed });
    raft.step({ kind: 'transfer', to: N2 });
    const sent = Array.from({ length: CONFIG.electionTicks - 1 }, () => raft.step({ kind: 'tick' }).messages).flat();
    strictEqual(
      sent.some(({ kind }) => kind === 'timeout-now'),
      isCampaignDelayed,
    );
  });
}
