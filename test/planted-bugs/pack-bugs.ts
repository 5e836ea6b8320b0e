// Planted bugs in the reads of an old archive. Each makes a read hang, or its result differ from the log.
import type { Bug } from './bug.ts';

export const PACK_BUGS = {
  'block-not-verified': {
    story: 'A block of a pack is returned without a check of its chain digest.',
    file: 'log/archive/pack-format.js',
    find: '!(areQuartersLinked && isSamePosition(baseOf(logEndAfter(last)), block.last))',
    replace: 'false',
    simulator: ['state-machine-safety', 'node-failed', 'answer'],
  },
  'only-last-quarter-verified': {
    story: 'The stored digests within a block are trusted, so a change before its last quarter goes unnoticed.',
    file: 'log/archive/pack-format.js',
    find: 'areQuartersLinked && ',
    replace: '',
    unit: 'unit/log/archive/derived-formats: a change of any byte in a block is refused, or leaves the same entries',
  },
  'foreign-pack-trusted': {
    story: 'A pack of another history is used, although the chunks contradict it.',
    file: 'log/archive/read/open-pack.js',
    find: '!equalBytes(entry.digest, last.digest)',
    replace: 'false',
    unit: 'unit/log/archive/packs: a pack of another history with the same cluster id is not used',
  },
  'block-read-never-ends': {
    story: 'The read of a block neither succeeds nor fails, so every retry of a reader times out.',
    file: 'log/archive/read/pack-reader.js',
    find: 'await cache.get(pack, number, priority)',
    replace: 'await new Promise(() => {})',
    simulator: ['liveness'],
  },
  'balances-used-before-the-close': {
    story: 'A report by value date starts from stored balances that precede a backdated posting.',
    file: 'consensus/accounts/undone-postings.js',
    find: 'this.#hasPassedClose || this.nextOffset > this.#bounds.asOf',
    replace: 'true',
    simulator: ['accounts'],
    needs: ['accounts'],
  },
  'balances-stored-one-offset-early': {
    story: 'Stored balances lack the last transaction of their day.',
    file: 'log/archive/pack/balances-writer.js',
    find: 'countersAt(context, offset)',
    replace: 'countersAt(context, offset - 1)',
    simulator: ['accounts'],
    needs: ['accounts', 'no-cards', 'no-archive-outages', 'no-late-archive', 'short-faults'],
  },
  'past-report-never-advances': {
    story: 'A report over a past time keeps sending its progress, but reads no more of the log.',
    file: 'consensus/node/accounts/past-steps.js',
    find: 'await this.#readLog(sums, log)',
    replace: 'await closableTimers.wait(500)',
    simulator: ['liveness'],
    needs: ['accounts'],
  },
} as const satisfies Readonly<Record<string, Bug>>;
