// The rolling upgrade and rollback of a cluster that was never finalized. upgrade-last-release.test.ts has the other.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadConfig } from '../../../cmd/server/server-config.ts';
import { needs } from '../../support/prerequisites.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { EVERYTHING, testRollingUpgrade } from './rolling-upgrade.ts';

test('the configuration file of the last release keeps its meaning', { skip: needs('the release history') }, async () => {
  const released = await releasedVersion(LAST_RELEASE);
  const now = await loadConfig(join('deploy', 'node.yaml'), {});
  const then = await loadConfig(released.nodeYaml, {});
  assert.deepEqual({ ...then, file: now.file }, now);
});

testRollingUpgrade({ variant: EVERYTHING, page: 'docs/operating/upgrade.md' });
