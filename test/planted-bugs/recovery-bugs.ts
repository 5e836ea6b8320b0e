// Planted bugs of a node's recovery. Each discards the last copy of some history.
import type { Bug } from './bug.ts';

const PRESERVED = 'unit/log/partition/preserved-log';

export const RECOVERY_BUGS = {
  'snapshot-deletes-the-only-history': {
    story: 'A node that keeps everything installs the snapshot of a leader that keeps less, and deletes the only history.',
    file: 'consensus/node/replica.js',
    find: 'preserveAfter: this.#installation.preserveAfter',
    replace: '',
    simulator: ['last-copy'],
    needs: ['mixed-retention'],
  },
  'interrupted-move-deletes-segments': {
    story: 'After a crash during a reset, the next start deletes the segments that were not preserved yet.',
    file: 'log/recovery/preserved-log.js',
    find: 'if (isPrepared)',
    replace: 'if (false)',
    unit: `${PRESERVED}: after a power loss in any call of the reset and of the next start, the entries are in the log or preserved`,
  },
  'move-across-file-systems-fails': {
    story: 'A node whose partition is on a file system of its own exits at a reset, and at every later start.',
    file: 'log/recovery/preserved-log.js',
    find: "!hasCode(error, 'EXDEV')",
    replace: 'true',
    unit: `${PRESERVED}: a partition on a file system of its own preserves its log there, also after a power loss`,
  },
  'preserved-directory-is-not-synced': {
    story: 'A power loss removes the directory of a preserved log, with the segments in it.',
    file: 'log/recovery/preserved-log.js',
    find: 'await disk.syncDirectory(parentOf(path));',
    replace: '',
    unit: `${PRESERVED}: after a power loss in any call of the reset and of the next start, the entries are in the log or preserved`,
  },
} as const satisfies Readonly<Record<string, Bug>>;
