// The rolling upgrade and rollback from the last release with its newest format, which CI runs on every change.
import { SNAPSHOTS, testRollingUpgrade } from './rolling-upgrade.ts';

testRollingUpgrade({ variant: SNAPSHOTS, page: 'docs/operating/upgrade.md' });
