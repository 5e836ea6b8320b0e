// Planted bugs of tags, value dates, closed periods and `force`: their rules, indexes and reads.
// The simulator searches for them in the seeds that have an account workload. Unit tests detect those in narrow races.
import { LOAD_KEYS, LOADING, loadKeysWithout } from './account-bugs.ts';
import type { Bug } from './bug.ts';

const RULES = 'consensus/accounts/rules.js';
const HOLD_RULES = 'consensus/accounts/hold-rules.js';
const CHECKS = 'consensus/accounts/movement-checks.js';
const PENDING = 'consensus/accounts/pending-accounts.js';
const SNAPSHOT = 'consensus/accounts/snapshot-records.js';
const LEDGER = 'consensus/ledger/ledger.js';
const HISTORY = 'consensus/node/accounts/account-history.js';

export const BOOKKEEPING_BUGS = {
  'pending-close-ignored': {
    story: 'A posting enters a period whose close is earlier in the log, but not yet applied.',
    file: PENDING,
    find: 'this.#closedBefore = draft.closedBefore ?? this.#closedBefore;',
    replace: '',
    simulator: ['accounts'],
    needs: ['busy', 'no-cards'],
  },
  'fast-path-ignores-the-close': {
    story: 'Admission from columns accepts a transfer that is dated in a closed period.',
    file: LEDGER,
    find: ' && !this.#pendingAccounts.isClosed(effectiveAt)',
    replace: '',
    simulator: ['accounts'],
    needs: ['busy', 'no-cards'],
  },
  'close-includes-its-end': {
    story: 'A posting that is dated exactly at the end of a closed period is declined.',
    file: 'consensus/accounts/pending-accounts.js',
    find: 'return effectiveAt < this.closedBefore;',
    replace: 'return effectiveAt <= this.closedBefore;',
    simulator: ['accounts'],
  },
  'future-period-closed': {
    story: 'A period that has not ended is closed, so a report is final while undated transfers still enter it.',
    file: RULES,
    find: 'operation.before > timestamp',
    replace: 'false',
    simulator: ['accounts'],
    needs: ['busy', 'no-cards'],
  },
  'value-date-unbounded': {
    story: 'A posting is dated more than a minute ahead, where reads by value date do not search for it.',
    file: LEDGER,
    find: 'return FUTURE_DATE;',
    replace: ';',
    simulator: ['accounts'],
  },
  'force-skips-closed': {
    story: 'A forced posting moves money on a closed account.',
    file: CHECKS,
    find: 'if (closed !== undefined)',
    replace: 'if (closed !== undefined && !force)',
    simulator: ['accounts'],
    needs: ['busy', 'no-cards'],
  },
  'force-skips-overflow': {
    story: 'A forced posting takes a counter beyond 128 bits.',
    file: CHECKS,
    find: "if (from.settings.status === 'frozen' && !force)",
    replace: "if (force) return undefined;\nif (from.settings.status === 'frozen')",
    simulator: ['accounts', 'node-failed'],
    needs: ['busy', 'no-cards'],
  },
  'own-tags-lose-to-inherited': {
    story: "A capture or reversal records the inherited value of a tag instead of the request's own.",
    file: LEDGER,
    find: '[ownTags, ...draft.inheritedTags]',
    replace: '[...draft.inheritedTags, ownTags]',
    simulator: ['accounts'],
  },
  'expiry-inherits-no-tags': {
    story: 'An expiry lacks the tags of its hold, so a search for the order misses it.',
    file: HOLD_RULES,
    find: "draft.inheritedTags.add(held.tags);\n    draft.changeHold(held, 'expired', 0n);",
    replace: "draft.changeHold(held, 'expired', 0n);",
    simulator: ['accounts'],
  },
  'snapshot-forgets-hold-tags': {
    story: 'A node that loads a snapshot has open holds without their tags.',
    file: SNAPSHOT,
    find: "if (hold.tags !== '')",
    replace: 'if (false)',
    simulator: ['accounts'],
    needs: ['compaction'],
  },
  'snapshot-forgets-the-close': {
    story: 'A node that loads a snapshot reopens the closed period.',
    file: SNAPSHOT,
    find: 'if (Number.isFinite(closedBefore))',
    replace: 'if (false)',
    simulator: ['accounts'],
    needs: ['compaction'],
  },
  'snapshot-forgets-ordered-records': {
    story: 'A node that loads a snapshot lacks the earlier tags and value dates in its index.',
    file: LOADING,
    find: LOAD_KEYS,
    replace: loadKeysWithout('key.isOrdered'),
    simulator: ['accounts', 'state'],
  },
  'range-misses-the-memtable': {
    story: 'Searches and reads by value date miss the transactions that are not yet flushed to the key index.',
    file: HISTORY,
    find: '[...indexed, orderedRowsIn(recent.rows, bounds)]',
    replace: 'indexed',
    simulator: ['accounts'],
  },
  'range-ends-with-its-first-slice': {
    story: 'A read by value date sees only the first slice of a long range of records.',
    file: 'consensus/node/accounts/ordered-reads.js',
    find: 'yield recordsOf(slice, end);',
    replace: 'yield recordsOf(slice, end);\nreturn;',
    simulator: ['accounts'],
    needs: ['leveldb'],
  },
  'search-checks-one-tag': {
    story: 'A search for several tags returns every transaction with the rarest one.',
    file: 'consensus/node/accounts/transaction-search.js',
    find: 'tags.every((tag) => shown.includes(tag))',
    replace: 'true',
    simulator: ['accounts'],
  },
  'search-skips-compacted-matches': {
    story: 'A search omits the matches that are no longer retained, instead of failing with COMPACTED.',
    file: 'consensus/node/accounts/transaction-search.js',
    find: '(await this.#mayMatch(prefixes, offset))',
    replace: 'offset >= this.#parts.history.firstOffset',
    simulator: ['accounts'],
    needs: ['compaction'],
  },
  'report-misses-postings-dated-ahead': {
    story: 'A past report counts a posting that was committed before its bound, but is dated after it.',
    file: 'consensus/node/accounts/past-steps.js',
    find: 'effectiveBefore - FUTURE_DATE_MS_MAX',
    replace: 'effectiveBefore',
    simulator: ['accounts'],
  },
  'balance-misses-postings-dated-ahead': {
    story: 'A balance by value date counts a posting that was committed before its bound, but is dated after it.',
    file: 'consensus/node/accounts/dated-balance.js',
    find: 'cut.effectiveAt + FUTURE_DATE_MS_MAX + 1',
    replace: 'cut.effectiveAt + 1',
    simulator: ['accounts'],
  },
  'report-reuses-sums-of-another-date': {
    story: 'A past report continues from the sums that the node has kept for another value date.',
    file: 'consensus/accounts/undone-postings.js',
    find: 'effectiveBefore === bounds.effectiveBefore && ',
    replace: '',
    simulator: ['accounts'],
  },
  'final-before-the-time-has-passed': {
    story: 'A read as of the current time is called final, although more transactions can get that timestamp.',
    file: 'consensus/node/accounts/history-queries.js',
    find: '(await hasPassed(log, asOf.time))',
    replace: 'true',
    simulator: ['accounts'],
  },
} as const satisfies Readonly<Record<string, Bug>>;
