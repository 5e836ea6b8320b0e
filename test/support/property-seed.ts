// Imported before the tests of a suite. It fixes the seed of the property tests, so that a failure is caused by a code
// change and not by chance. PROPERTY_SEED selects another seed. It also applies the size of the run.
import fc from 'fast-check';
import { runsOf } from './property-runs.ts';

/** The default of fast-check. */
const RUNS = 100;

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: runsOf(RUNS), seed: Number(process.env.PROPERTY_SEED ?? 1) });
