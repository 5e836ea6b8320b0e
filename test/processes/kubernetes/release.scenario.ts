// Upgrades, rolls back and restores an installation of the last release.
import { test } from 'node:test';
import { LAST_RELEASE } from '../../support/released.ts';
import { checkInstallation } from './released-installation.ts';

test('an installation of the last release', (context) =>
  checkInstallation(context, { commit: LAST_RELEASE, scenario: 'release', page: 'docs/operating/restore.md' }));
