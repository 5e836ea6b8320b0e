// The only skips that CI accepts. CI installs the programs that its tests need, so any other skip is a mistake.
import type { ExpectedSkip } from './summary.ts';

export const EXPECTED_SKIPS: readonly ExpectedSkip[] = [
  { source: 'processes/packages/package.test.ts', reason: 'long form: make package-test' },
  // The journal is third-party data, which is not in the repository.
  { source: 'processes/imports/real-input.test.ts', reason: 'needs the sample journal' },
  { source: 'processes/mirror/reports.test.ts', reason: 'needs the sample journal' },
  { source: 'unit/cmd/cli/accounts/journal.slow.test.ts', reason: 'needs the sample journal' },
];
