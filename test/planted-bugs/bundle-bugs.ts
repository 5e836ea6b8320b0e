// Bugs that let the installation of a bundle lift a revocation, or break one machine after another.
import type { Bug } from './bug.ts';

export const BUNDLE_BUGS = {
  'bundle-lifts-a-revocation': {
    story: 'An older CRL replaces the installed one.',
    file: 'cmd/cli/deploy/revocations.js',
    find: '!crl.hasEntryBeyond(lists)',
    replace: 'true',
    unit: 'unit/deploy/site-install: an older or diverged site lifts no revocation of a certificate, and can merge the lists',
  },
  'machine-forgets-revoked-tokens': {
    story: 'A machine does not record the tokens that a bundle revokes.',
    file: 'cmd/cli/deploy/revocations.js',
    find: 'union(record.revokedTokens, manifest.revokedTokens)',
    replace: '[]',
    unit: 'unit/deploy/site-install: a revoked token does not return, even after the gateway was removed',
  },
  'second-install-accepts-the-damage': {
    story: 'The problem that an installation caused counts as known in the next one.',
    file: 'cmd/cli/deploy/installation.js',
    find: ', ...this.#record?.unverified }',
    replace: ' }',
    unit: 'unit/deploy/site-install: a new problem of the node fails every run until it ends, and an earlier one does not',
  },
} as const satisfies Readonly<Record<string, Bug>>;
