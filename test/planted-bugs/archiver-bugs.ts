// Planted bugs of the archiver. Each corrupts the archive, or breaks the 10 s bound.
import type { Bug } from './bug.ts';

const SIMULATION = 'unit/log/archive/write/archiver-simulation: racing archivers keep the invariants and the 10 s bound';

export const ARCHIVER_BUGS = {
  'lost-race-taken-as-won': {
    story: 'A writer that loses the race for a chunk continues after its own entries, not after those in the archive.',
    file: 'log/archive/write/chunk-writer.js',
    find: 'const next = isCreated ?',
    replace: 'const next = number > 0 ?',
    unit: SIMULATION,
  },
  'followers-never-upload': {
    story: 'Only the leader uploads, so the archive stalls while the leader cannot reach the store.',
    file: 'log/archive/write/partition-archiver.js',
    find: 'return ageMs >= FOLLOWER_DELAY_MS +',
    replace: 'return ageMs >= 100 * FOLLOWER_DELAY_MS +',
    unit: SIMULATION,
  },
  'hung-upload-not-repeated': {
    story: 'An archiver waits indefinitely for a response.',
    file: 'log/archive/write/hedged-requests.js',
    find: 'Promise.race([attempt(), second])',
    replace: 'attempt()',
    unit: SIMULATION,
  },
  'archived-index-too-high': {
    story: 'Retention may drop the first entry after the archive.',
    file: 'log/archive/write/chunk-verifier.js',
    find: 'return Math.min(index, through);',
    replace: 'return index + 1;',
    unit: SIMULATION,
  },
  'snapshot-before-its-chunk': {
    story: 'A snapshot is uploaded before the chunk that contains its entry.',
    file: 'log/archive/write/snapshot-uploader.js',
    find: 'if (mayUpload && !this.#isReached(info, chunksIndex))',
    replace: 'if (false)',
    unit: SIMULATION,
  },
} as const satisfies Readonly<Record<string, Bug>>;
