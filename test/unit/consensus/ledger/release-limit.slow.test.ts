// The size limit of a transaction that releases holds. Reaching it takes tens of thousands of holds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { idOf } from '../../../support/submissions.ts';
import { Leader, request } from './account-leader.ts';

test('the most releases that fit in cluster format 2 fit in format 3', () => {
  const holds = Array.from({ length: 26_000 }, (_, at) => ({ id: `${at}`, digest: idOf(100 + at) }));
  const decide = (format: number, count: number): string => {
    const leader = new Leader({ clusterFormat: () => format });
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
  assert.deepEqual([decide(2, 21_000), decide(3, 21_000), decide(3, 26_000)], ['accepted', 'accepted', 'TOO_LARGE']);
});
