// The size limit of a transaction that releases holds. Reaching it takes tens of thousands of holds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { idOf } from '../../../support/submissions.ts';
import { Leader, request } from './account-leader.ts';

test('the annotations of releases do not count towards the size limit', () => {
  const holds = Array.from({ length: 26_000 }, (_, at) => ({ id: `${at}`, digest: idOf(100 + at) }));
  const decide = (count: number): string => {
    const leader = new Leader();
    for (const [key, part] of [holds.slice(0, 13_000), holds.slice(13_000)].entries()) {
      const placement = request(
        2 + key,
        part.map((hold) => ({ kind: 'hold', hold, from: 'bank', to: 'shop', amount: 1n })),
      );
      leader.lookUp(placement);
      assert.equal(leader.admit(placement), 'accepted');
    }
    const releases = holds.slice(0, count).map((hold) => ({ kind: 'release', hold }) as const);
    return leader.admit(request(4, releases));
  };
  assert.deepEqual([decide(21_000), decide(26_000)], ['accepted', 'TOO_LARGE']);
});
