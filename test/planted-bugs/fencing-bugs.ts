// A bug that lets a restored ledger serve beside the one that it replaces.
import type { Bug } from './bug.ts';

const SEQUENCE = 'cmd/restore/restore.js';
const WAIT = 'await replacement.waitUntilStopped(marked);';

/** This case of the table of restores must fail through each entry point. */
function inTable(name: string): string[] {
  return ['the command restores', 'the bundles restore', 'the chart restores'].map(
    (entry) => `unit/cmd/restore/table: ${entry} as the table states >> ${name}`,
  );
}

export const FENCING_BUGS = {
  'wait-is-skipped': {
    story: 'A restore continues as soon as it has marked the old cluster.',
    file: SEQUENCE,
    find: WAIT,
    replace: '',
    // The nodes may restore different histories. The run then waits for a cluster that never forms.
    also: [{ file: 'cmd/chaos/faults/monitor.js', find: 'ARCHIVE_RECOVERY_MS = 180_000', replace: 'ARCHIVE_RECOVERY_MS = 30_000' }],
    unit: inTable('the restore has what the old cluster uploads during the wait'),
    chaos: { anomalies: ['recovery', 'lost-write'], flags: { archive: true, faults: 'lose-site', duration: '5s', rate: '20' } },
  },
} as const satisfies Readonly<Record<string, Bug>>;
