// The rolling upgrade and rollback from each release, except for the variant in upgrade-last-release.test.ts.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadConfig } from '../../../cmd/server/server-config.ts';
import { needs } from '../../support/prerequisites.ts';
import { ALL_RELEASES, LAST_RELEASE, RELEASES, releasedVersion } from '../../support/released.ts';
import { EVERYTHING, SNAPSHOTS, testRollingUpgrade } from './rolling-upgrade.ts';

/** cluster-format.test.ts upgrades 0.2.0. */
const UPGRADED = ALL_RELEASES.filter((commit) => commit !== '568f56a');

for (const commit of RELEASES) {
  test(`the configuration file of ${commit} keeps its meaning`, { skip: needs('the release history') }, async () => {
    const released = await releasedVersion(commit);
    const now = await loadConfig(join('deploy', 'node.yaml'), {});
    const then = await loadConfig(released.nodeYaml, {});
    assert.deepEqual({ ...then, file: now.file }, now);
  });
}

for (const commit of UPGRADED) {
  for (const variant of commit === LAST_RELEASE ? [EVERYTHING] : [SNAPSHOTS, EVERYTHING])
    testRollingUpgrade({ commit, variant, page: 'docs/operating/upgrade.md' });
}
