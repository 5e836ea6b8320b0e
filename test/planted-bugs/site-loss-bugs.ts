// Planted bugs that the test of the loss of all nodes must detect. Each breaks one of its promises: the retention
// limit, the size of a data directory, the 10 s bound, or the named keys of a restored cluster.
import type { Bug } from './bug.ts';

export const SITE_LOSS_BUGS = {
  'compaction-waits-for-complete-snapshot': {
    story: 'The log is compacted only up to complete snapshots, which become rarer as the named keys grow.',
    file: 'consensus/node/snapshots/snapshot-kinds.js',
    find: "return archive?.progress !== undefined && storageOptions.retention.keep !== 'everything';",
    replace: 'return false;',
    siteLoss: { test: 'keeps every log', message: 'a log exceeded the limit' },
  },
  'outdated-snapshots-kept': {
    story: 'Complete snapshots that precede the log are never deleted.',
    file: 'consensus/node/snapshots/outdated-snapshots.js',
    find: 'snapshots.removeBelow(index)',
    replace: 'Promise.resolve()',
    siteLoss: { test: 'keeps only', message: 'keeps superfluous snapshots' },
  },
  'restore-drops-last-chunks': {
    story: 'A restore ends at the newest snapshot, and omits the chunks after it.',
    file: 'log/archive/restore/partition-plan.js',
    find: 'return last.nextOffset - 1;',
    replace: 'return (await this.#newestSnapshot(undefined, () => true)).nextOffset - 1;',
    siteLoss: { test: 'is restored', message: 'a missing payment was acknowledged' },
  },
  'restore-drops-named-keys': {
    story: 'A restored node does not load the named keys of its snapshot, so a repeated payment commits again.',
    file: 'consensus/node/snapshots/snapshot-loading.js',
    find: "namedKeys(sections.take('named-keys')), offset, info.namedKeys);",
    replace: '(async function* () {})(), offset);',
    siteLoss: { test: 'is restored', message: 'is a duplicate' },
    chaos: { anomalies: ['restore'], flags: { archive: true, faults: 'archive-lost-chunk' } },
  },
} as const satisfies Readonly<Record<string, Bug>>;
