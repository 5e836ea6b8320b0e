// Runs every scenario in this folder of the source tree, compares the cores' output with the recorded one, and checks
// the message coverage. `UPDATE_GOLDEN=1` rewrites the scenarios. Review that diff like code.
import { deepStrictEqual, match, strictEqual } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Coverage } from './coverage.ts';
import { PLAYS, playNames, readPlay, runPlay } from './play.ts';

const isUpdating = process.env.UPDATE_GOLDEN === '1';
const coverage = new Coverage();

for (const name of playNames()) {
  test(`golden: ${name}`, () => {
    const script = readPlay(name);
    const { text, deliveries } = runPlay(script);
    for (const delivery of deliveries) coverage.note(delivery);
    if (isUpdating) writeFileSync(join(PLAYS, name), text);
    else strictEqual(text, script);
  });
}

test('golden: a missing or only implicit delivery is a gap, and an impossible one is a contradiction', () => {
  const few = new Coverage();
  const all = few.gaps().length;
  few.note({ kind: 'append', role: 'follower', relation: 'equal', isShown: true });
  few.note({ kind: 'append', role: 'follower', relation: 'later', isShown: false });
  strictEqual(few.gaps().length, all - 1);
  deepStrictEqual(
    few.gaps().filter((cell) => cell.startsWith('append at a follower')),
    ['append at a follower of older term', 'append at a follower of later term'],
  );
  deepStrictEqual(few.contradictions(), []);
  few.note({ kind: 'append', role: 'leader', relation: 'equal', isShown: false });
  deepStrictEqual(few.contradictions(), ['append at a leader of equal term']);
});

test('golden: no scenario records an error', () => {
  const wrong = playNames().filter((name) => /^ *error: /m.test(readPlay(name)));
  deepStrictEqual(wrong, []);
});

test('golden: every scenario begins with a description', () => {
  for (const name of playNames()) match(readPlay(name), /^# \S/, name);
});

test('golden: every possible message is delivered in every role, with an older, the same and a later term', () => {
  deepStrictEqual(coverage.gaps(), []);
});

test('golden: no message that is listed as impossible is delivered', () => {
  deepStrictEqual(coverage.contradictions(), []);
});
