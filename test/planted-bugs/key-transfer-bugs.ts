// Planted bugs of key transfers. Each forgets keys, or leaves too few copies of them.
import type { Bug } from './bug.ts';

const RUNS = 'log/keys/partition-runs.js';
const TRANSFER = 'log/keys/run-transfer.js';

export const KEY_TRANSFER_BUGS = {
  'gap-reads-as-absent': {
    story: 'A lookup ignores the gap of the index, and takes a committed key for a new one.',
    file: RUNS,
    find: 'getMany(this.#completeRuns(), ids,',
    replace: 'getMany(this.#runs, ids,',
    simulator: ['answer', 'exactly-once'],
  },
  'donor-serves-unflushed-span': {
    story: 'A peer serves a span whose last keys are not in its runs yet.',
    file: TRANSFER,
    find: 'range.through > this.appliedOffset',
    replace: 'false',
    simulator: ['key-page'],
  },
  'donor-serves-its-gap': {
    story: 'A peer serves a span in which it has a gap itself.',
    file: TRANSFER,
    find: 'spansOverlap(gap, range) &&',
    replace: 'false &&',
    simulator: ['key-page'],
  },
  'gap-starts-late': {
    story: 'A gap excludes its first offset, so the node never fetches the records of that transaction.',
    file: TRANSFER,
    find: 'after: this.appliedOffset,',
    replace: 'after: Math.min(this.appliedOffset + 1, binding.offset),',
    simulator: ['key-page'],
  },
  'gap-never-filled': {
    story: 'Only a corrupt block starts a fetch, so a gap remains.',
    file: 'consensus/node/recovery/recovery.js',
    find: 'transfer?.isMissing !== true',
    replace: 'transfer?.corruption === undefined',
    simulator: ['key-index'],
  },
  'thin-snapshot-of-unreplicated-keys': {
    story: 'A follower resets its log to a thin snapshot whose keys only one voter has flushed.',
    file: 'consensus/node/fitness/key-copies.js',
    find: ' && isQuorum(configuration, (node) => flushedAt(node) >= offset)',
    replace: '',
    simulator: ['key-copies'],
  },
  'voter-with-gap-counted': {
    story: 'A change of voters counts a node with a gap towards the majority that must have all keys.',
    file: 'consensus/node/membership/replica-membership.js',
    find: ' && !this.lacksKeys(node)',
    replace: '',
    simulator: ['key-copies'],
    needs: ['membership'],
  },
} as const satisfies Readonly<Record<string, Bug>>;
