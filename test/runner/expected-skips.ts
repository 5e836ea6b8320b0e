// The only skips that CI accepts. CI installs every optional program, so any other skip means that a test did not run.
import type { ExpectedSkip } from './summary.ts';

export const EXPECTED_SKIPS: readonly ExpectedSkip[] = [];
