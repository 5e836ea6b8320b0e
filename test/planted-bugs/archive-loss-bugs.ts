// Planted bugs with which a loss in the archive goes unnoticed or unrepaired. The simulator detects them in histories
// whose store vanishes, is swapped for an empty one, loses objects or returns wrong bytes.
import type { Bug } from './bug.ts';

const AUDITOR = 'log/archive/write/archive-auditor.js';

export const ARCHIVE_LOSS_BUGS = {
  'known-archive-created-again': {
    story: 'A node that starts while its archive is absent creates a second one, although it has recorded the first.',
    file: 'log/archive/known-archives.js',
    find: "return 'this node has used an archive there';",
    replace: 'return undefined;',
    simulator: ['second-archive'],
  },
  'upload-taken-as-copy': {
    story: 'Retention deletes whatever has been uploaded, without reading it back.',
    file: 'consensus/node/snapshots/compactor.js',
    find: 'progress.verifiedThrough(deletable)',
    replace: '(progress.verifiedThrough(deletable), Math.min(deletable, progress.archivedIndex))',
    simulator: ['retention'],
  },
  'verification-skips-lost-chunk': {
    story: 'The verifier continues after a missing or corrupt chunk, so the last copies of its entries are deleted.',
    file: 'log/archive/write/chunk-verifier.js',
    find: 'await this.#repair(number, end)',
    replace: 'end',
    simulator: ['retention'],
    chaos: { anomalies: ['recovery'], flags: { archive: true, faults: 'archive-corrupt-chunk', duration: '20s' } },
  },
  'absent-archive-looks-healthy': {
    story: 'A node does not report that it cannot open its archive.',
    file: 'log/archive/write/partition-archiver.js',
    find: 'const failure = this.#failure;',
    replace: 'const failure = this.#parts && this.#failure;',
    simulator: ['archive-audit'],
  },
  'hole-not-reported': {
    story: 'The audit finds a range that no node can upload again, but reports no failure.',
    file: AUDITOR,
    find: 'throw failure;',
    replace: '{ this.#hasFailed = false; return AUDIT_MS; }',
    simulator: ['archive-audit'],
  },
  'corrupt-chunk-never-found': {
    story: 'The audit only lists the chunks, so a corrupt one counts as restorable.',
    file: AUDITOR,
    find: 'await this.#scrubChunks(end);',
    replace: '',
    simulator: ['archive-audit'],
  },
  'lost-chunk-never-refilled': {
    story: 'A lost chunk is reported, but not uploaded again by a node that has its entries.',
    file: 'log/archive/write/chunk-repair.js',
    find: 'if (entries === undefined)',
    replace: 'if (true)',
    simulator: ['archive-audit'],
  },
  'uploaded-offset-reported-as-restorable': {
    story: 'A node reports the newest upload as restorable, although a hole precedes it.',
    file: 'log/archive/write/partition-archiver.js',
    find: 'restorableOffset: this.#restorableOffset(offset)',
    replace: 'restorableOffset: offset',
    simulator: ['archive-audit'],
    needs: ['late-archive'],
  },
} as const satisfies Readonly<Record<string, Bug>>;
