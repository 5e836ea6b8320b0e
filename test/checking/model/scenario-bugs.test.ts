// Checks that the model detects planted bugs that random histories rarely show: with each bug, a golden scenario
// violates Raft, and the model names the rule.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { promisify } from 'node:util';
import { PLAYS, playNames } from '../../golden/play.ts';
import { caughtBy } from '../../planted-bugs/bank.ts';
import { withBug } from '../../planted-bugs/plant.ts';

const COPIED = ['test/golden', 'test/checking/model'];

const files = playNames()
  .filter((name) => name.startsWith('membership-') || name === 'overwritten-under-slow-write.txt')
  .map((name) => join(PLAYS, name));

describe('planted bugs are detected in the traces of the golden scenarios', { concurrency: 2 }, () => {
  for (const bug of caughtBy('plays')) {
    test(`${bug.name}: ${bug.story}`, () =>
      withBug(bug, { copied: COPIED, hasAssertions: false }, async (root) => {
        const { stdout } = await promisify(execFile)(process.execPath, [`${root}test/checking/model/play-worker.js`, ...files]);
        const broken = JSON.parse(stdout) as string[];
        assert.ok(broken.includes(bug.plays), `broken: ${broken.join(', ') || 'none'}`);
      }));
  }
});
