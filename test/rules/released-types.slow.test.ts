// TypeScript programs written against a release still compile: the client's types fit the declarations of each release.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { needs } from '../support/prerequisites.ts';
import { ALL_RELEASES, releasedVersion } from '../support/released.ts';
import { typeBreaksSince } from './released-types.ts';

for (const commit of ALL_RELEASES) {
  test(`the client's exports, arguments and results fit the declarations of ${commit}`, {
    skip: needs('the release history'),
  }, async () => {
    const released = await releasedVersion(commit);
    assert.deepEqual(await typeBreaksSince(join(released.directory, 'source')), []);
  });
}

test('a result that loses a field is detected', { skip: needs('the release history') }, async () => {
  const released = await releasedVersion('5da6cc2');
  const breaks = await typeBreaksSince(join(released.directory, 'source'), (text) =>
    text.replace('readonly duplicate:', 'readonly repeated:'),
  );
  assert.match(breaks.join('\n'), /'duplicate' is missing/);
});
