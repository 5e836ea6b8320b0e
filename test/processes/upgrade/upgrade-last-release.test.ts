import { SNAPSHOTS, testRollingUpgrade } from './rolling-upgrade.ts';

testRollingUpgrade({ variant: SNAPSHOTS, page: 'docs/operating/upgrade.md' });
