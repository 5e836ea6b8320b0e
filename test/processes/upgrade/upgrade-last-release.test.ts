// The rolling upgrade and rollback from the last release. It has its own file, so that it can run without the others.
import { LAST_RELEASE } from '../../support/released.ts';
import { SNAPSHOTS, testRollingUpgrade } from './rolling-upgrade.ts';

testRollingUpgrade({ commit: LAST_RELEASE, variant: SNAPSHOTS, page: 'docs/operating/upgrade.md' });
