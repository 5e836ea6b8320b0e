// Replays every scene of every golden scenario (test/golden) against the model, to check that it conforms to the paper.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { playNames, readPlay } from '../../golden/play.ts';
import { replayPlay } from './scenes.ts';

for (const name of playNames()) {
  test(`the steps of the cores in ${name} conform to the paper`, () => {
    const { broken, steps } = replayPlay(readPlay(name));
    assert.deepEqual(broken, []);
    assert.ok(steps > 0);
  });
}
