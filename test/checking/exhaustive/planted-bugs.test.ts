// Checks that the exhaustive search detects planted bugs of the core, each in its scope. The core's assertions are
// disabled, so the search's own checks must find them.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { describe, test } from 'node:test';
import { caughtBy } from '../../planted-bugs/bank.ts';
import { withBug } from '../../planted-bugs/plant.ts';
import type { SearchResult } from './search.ts';

const RUN_MS_MAX = 1_200_000;
const STATES_MAX = 100_000;
const COPIED = ['test/checking/exhaustive', 'test/golden'];

describe('bugs that the exhaustive search finds', { concurrency: 2 }, () => {
  for (const bug of caughtBy('exhaustive')) {
    test(`${bug.name}: ${bug.story}`, async () => {
      const { scope, expects } = bug.exhaustive;
      const { violation, states } = await withBug(bug, { copied: COPIED, hasAssertions: false }, (root) => search(root, scope));
      assert.ok(violation !== undefined, `not found within ${states} states`);
      assert.ok(expects.includes(violation.kind), `${violation.kind}: ${violation.message}`);
    });
  }
});

function search(root: string, scope: string): Promise<SearchResult> {
  const file = `${root}test/checking/exhaustive/main.js`;
  return new Promise((resolve, reject) => {
    const options = { timeout: RUN_MS_MAX, maxBuffer: 2 ** 20 };
    execFile(process.execPath, [file, '--only', scope, '--states', String(STATES_MAX), '--json'], options, (error, stdout) => {
      if (stdout === '') reject(error);
      else resolve(JSON.parse(stdout) as SearchResult);
    });
  });
}
