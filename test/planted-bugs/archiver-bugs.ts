// Planted bugs of the archiver, and of the retention that relies on it. Each corrupts the archive, breaks the 10 s
// bound, or lets retention drop an entry that is still needed.
import type { Bug } from './bug.ts';

const SIMULATION = 'unit/log/archive/write/archiver-simulation: racing archivers keep the invariants and the 10 s bound';
const SCENARIO = 'unit/log/archive/write/partition-archiver';
const REPAIR = 'unit/log/archive/write/chunk-repair';
const KNOWN = 'unit/log/archive/write/lost-archives';
const THIN = 'unit/consensus/node/snapshots/thin-compaction';

export const ARCHIVER_BUGS = {
  'thin-compaction-without-second-copy': {
    story: 'The log is compacted up to a thin snapshot although the archive cannot rebuild the named keys.',
    file: 'consensus/node/snapshots/compactor.js',
    find: 'deletable === undefined || this.#isWaitingForRestorable',
    replace: 'deletable === undefined',
    unit: `${THIN}: the log is not compacted up to a thin snapshot until the archive can rebuild the keys`,
  },
  'log-dropped-during-installation': {
    story: 'The leader drops the log after the snapshot that a follower is installing, so the follower never catches up.',
    file: 'consensus/node/snapshots/follower-hold.js',
    find: 'follower.matchIndex >= through',
    replace: 'true',
    unit: `${THIN}: the leader keeps the log after a snapshot until a slow follower has installed it`,
  },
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
  'archive-digest-not-compared': {
    story: 'A node extends an archive that holds another history.',
    file: 'log/archive/write/chunk-writer.js',
    find: 'Buffer.compare(position.digest, digest) === 0',
    replace: 'true',
    unit: `${SCENARIO}: another history under the same cluster id is never extended, and holds retention`,
  },
  'archive-hole-ignored': {
    story: 'Retention drops entries whose chunk has been deleted.',
    file: 'log/archive/write/chunk-verifier.js',
    find: 'if (failure !== undefined)',
    replace: 'if (false)',
    unit: `${REPAIR}: a hole that reaches the local log holds retention but not uploads, until a peer refills it`,
  },
  'corrupt-chunk-trusted': {
    story: 'Only the head of a chunk is read back, so retention drops the good copies of a truncated one.',
    file: 'log/archive/write/chunk-verifier.js',
    find: 'const chunk = await archive.chunk(number).catch(ignoreDamage);',
    replace:
      'const chunk = await archive.chunk(number).catch(async () => ({ ...(await archive.chunkHead(number)), last: (await archive.chunkHead(number + 1)).base, bytes: 0 }));',
    unit: `${REPAIR}: a chunk that is corrupted after its upload is replaced before retention deletes its entries`,
  },
  'missing-archive-created-again': {
    story: 'A node whose volume is not mounted starts a second archive in the mount point.',
    file: 'log/archive/known-archives.js',
    find: 'evidence === undefined ?',
    replace: 'true ?',
    unit: `${KNOWN}: an archive that is missing at the start is reported, not created again, and continues when it is back`,
  },
  'idle-partition-gets-no-chunk': {
    story: 'Verification reports the archive of a partition without transactions as lost.',
    file: 'log/archive/write/partition-archiver.js',
    find: 'Math.min(appliedIndex, 1)',
    replace: '0',
    unit: 'unit/log/archive/write/archive-start: a partition without transactions gets a first chunk, so that verification does not report it as lost',
  },
  'original-of-a-copy-is-linked': {
    story: 'A cluster that is restored from a copy names the original as its own earlier archive, permanently.',
    file: 'cmd/server/archive/archive-connections.js',
    find: '!isOfAncestor[at]',
    replace: 'true',
    unit: 'unit/log/archive/earlier-archives: a listed archive is linked even if it is unreadable, unless the source is its copy',
  },
} as const satisfies Readonly<Record<string, Bug>>;
