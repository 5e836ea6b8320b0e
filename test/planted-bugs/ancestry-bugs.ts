// Planted bugs of the forks that a restore records, and of the readers that continue or rewind by them.
import type { Bug } from './bug.ts';

export const ANCESTRY_BUGS = {
  'second-restore-keeps-the-first-fork': {
    story: 'After a second restore to an earlier offset, cursors of the first cluster continue beyond it.',
    file: 'log/format/ancestry.js',
    find: 'limitedBy(ancestor, source)',
    replace: 'ancestor',
    unit: 'unit/log/identity/ancestry: an earlier ancestor gets the lowest fork since it',
  },
  'fork-includes-an-unproven-tail': {
    story: 'The last entries of a minority count as shared, although the majority may have replaced them.',
    file: 'log/backup/history-source.js',
    find: 'return isProven ?',
    replace: 'return true ?',
    unit: 'unit/log/identity/ancestry: the fork of a minority is its proven offset',
  },
  'ancestry-of-another-cluster': {
    story: 'A state directory that was copied from another cluster supplies its forks.',
    file: 'log/identity/ancestry-file.js',
    find: 'body.restoredFrom === restoredFrom',
    replace: 'true',
    unit: 'unit/log/identity/ancestry: a damaged, later or foreign copy is ignored',
  },
  'cursor-beyond-the-fork-continues': {
    story: 'A scoped cursor just beyond the fork skips a new transaction.',
    file: '../client-sdk/dist/src/read/ancestry.js',
    find: 'position.offset <= fork.offset',
    replace: 'position.offset <= fork.offset + 1',
    unit: 'unit/client-sdk/read/ancestry: a scoped cursor continues up to the fork of its cluster and partition',
  },
  'cursor-at-the-fork-stops': {
    story: 'A scoped reader stops although nothing was lost.',
    file: '../client-sdk/dist/src/read/ancestry.js',
    find: 'position.offset <= fork.offset',
    replace: 'position.offset < fork.offset',
    unit: 'unit/client-sdk/read/ancestry: a scoped cursor continues up to the fork of its cluster and partition',
  },
  'fork-of-the-first-partition': {
    story: 'Every partition uses the fork of the first.',
    file: '../client-sdk/dist/src/read/ancestry.js',
    find: 'position.partition - 1',
    replace: '0',
    unit: 'unit/client-sdk/read/ancestry: a scoped cursor continues up to the fork of its cluster and partition',
  },
  'unknown-cluster-has-a-fork': {
    story: 'A cursor of any cluster is compared with the newest fork.',
    file: '../client-sdk/dist/src/read/ancestry.js',
    find: 'isOfCluster(position, cluster)',
    replace: 'true',
    unit: 'unit/client-sdk/read/ancestry: a scoped cursor continues up to the fork of its cluster and partition',
  },
  'fork-overrides-every-digest': {
    story: 'Below the fork, a cursor of a rolled-back history continues.',
    file: '../client-sdk/dist/src/read/history-mark.js',
    find: 'mark.index === fork.lastIndex &&',
    replace: '',
    unit: 'unit/client-sdk/read/ancestry: only the kept part of a shortened entry may have another digest',
  },
  'omitted-part-of-an-entry-continues': {
    story: 'A cursor in the omitted part of a shortened entry continues.',
    file: '../client-sdk/dist/src/read/history-mark.js',
    find: 'fork.lastIndex && isInLineage(mark, cluster)',
    replace: 'fork.lastIndex',
    unit: 'unit/client-sdk/read/ancestry: only the kept part of a shortened entry may have another digest',
  },
  'rewind-keeps-later-progress': {
    story: 'Offsets that were handled out of order still count as handled after a rewind.',
    file: '../client-sdk/dist/src/derive/consume/consumer-records.js',
    find: 'through: fork,',
    replace: 'through: found.through,',
    unit: 'unit/client-sdk/read/ancestry: a rewind forgets exactly what was handled beyond the fork',
  },
  'rewind-moves-forward': {
    story: 'A rewind raises a checkpoint to the fork, past unhandled transactions.',
    file: '../client-sdk/dist/src/derive/consume/consumer-records.js',
    find: 'if (offsetOf(from) > last)',
    replace: 'if (true)',
    unit: 'unit/client-sdk/read/ancestry: a rewind forgets exactly what was handled beyond the fork',
  },
  'moved-checkpoint-is-unbound': {
    story: 'A moved consumer continues at the same offset of any cluster.',
    file: '../client-sdk/dist/src/derive/consume/consumer.js',
    find: 'isValid, this.#ledger.cluster)',
    replace: 'isValid)',
    unit: 'unit/client-sdk/read/ancestry: a moved checkpoint of an unknown cluster neither continues nor rewinds',
  },
} as const satisfies Record<string, Bug>;
