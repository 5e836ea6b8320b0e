// Planted bugs of the key index's runs. Each loses a key, which could then commit twice, revives a stale one, or
// slows down lookups.
import type { Bug } from './bug.ts';

const FAULTS = 'unit/log/keys/run-faults';
const DISK_SEARCH = 'unit/log/keys/block-search: a disk search finds every key and range if the fences are';
const POWER_CUT = `${FAULTS}: a power cut in any call of a put, a merge or a load loses no acknowledged key`;

export const KEY_INDEX_BUGS = {
  'run-not-synced': {
    story: 'A manifest names a run whose contents are not durable.',
    file: 'log/keys/run-writer.js',
    find: 'await handle.sync();',
    replace: '',
    unit: POWER_CUT,
  },
  'run-name-not-synced': {
    story: 'A manifest can become durable before the directory entry of its run.',
    file: 'log/keys/run-writer.js',
    find: 'await disk.syncDirectory(path);',
    replace: '',
    unit: POWER_CUT,
  },
  'filter-used-unverified': {
    story: 'A filter with a cleared bit is used, and denies a key that is in its run.',
    file: 'log/keys/run-file.js',
    find: 'if (crc !== expectedCrc)',
    replace: 'if (crc < 0)',
    unit: `${FAULTS}: a flipped bit in a manifest, a block, a fence or a filter is detected`,
  },
  'foreign-run-repaired': {
    story: 'A run of another history gets a new filter, and passes for the listed one.',
    file: 'log/keys/run-summary.js',
    find: 'checksum(bytes) === expectedCrc',
    replace: 'true',
    unit: `${FAULTS}: an intact run with other keys is not taken for the listed one`,
  },
  'block-not-bound-to-position': {
    story: 'A misdirected write replaces one valid block with another, and its checksum still matches.',
    file: 'log/keys/run-file.js',
    find: '(salt + blockNumber) >>> 0',
    replace: 'salt >>> 0',
    unit: `${FAULTS}: a block in the place of another is detected`,
  },
  'late-hint-trusted': {
    story: 'A disk search trusts corrupt fences that point past the block of a key.',
    file: 'log/keys/block-search.js',
    find: '!isTooLate && !isTooEarly',
    replace: '!isTooEarly',
    unit: `${DISK_SEARCH} one block late`,
  },
  'early-hint-trusted': {
    story: 'A disk search trusts corrupt fences that point before the block of a key.',
    file: 'log/keys/block-search.js',
    find: '!isTooLate && !isTooEarly',
    replace: '!isTooLate',
    unit: `${DISK_SEARCH} one block early`,
  },
  'level-without-salt': {
    story: 'The blocks of a level have no salt, so a file from a diverged copy passes for the listed run.',
    file: 'log/keys/run-file.js',
    find: '(placement?.salt ?? 0)',
    replace: '0',
    unit: 'unit/log/keys/level-faults: beyond the budget, a file from a diverged copy of the directory does not pass for a run in a level',
  },
} as const satisfies Readonly<Record<string, Bug>>;
