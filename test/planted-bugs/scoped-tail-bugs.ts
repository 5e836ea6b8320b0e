// Planted bugs of the tails, views and consumers of a scoped caller, and of the conditions that any tail can have.
import type { Bug } from './bug.ts';

const LOG = 'consensus/node/accounts/scoped-log.js';
const SELECTION = 'rpc/clients/scoped-selection.js';
const SDK = '../client-sdk/dist/src';

const SUITE = 'conformance/memory-ledger';
const CONSUMER_KEY = `${SUITE}: outside its key prefix, the idempotency key of a scoped consumer hashes the position`;

export const SCOPED_TAIL_BUGS = {
  'tail-keeps-its-first-grant': {
    story: 'A stream keeps the rights with which it opened, after a narrower grant or a revocation.',
    file: LOG,
    find: 'const grant = ledger.accounts.grants.get(scope);',
    replace: 'const grant = this.#allowing ?? ledger.accounts.grants.get(scope);',
    simulator: ['grants'],
  },
  'tail-skips-the-commit-index': {
    story: 'A node that has missed a revocation serves a new stream under the old grant.',
    file: 'consensus/node/accounts/account-reads.js',
    find: '(await this.#applyCommitted(options.timeoutMs)) ?? new GrantedLog',
    replace: 'new GrantedLog',
    simulator: ['grants'],
  },
  'tail-sends-foreign-transactions': {
    story: 'A scoped tail sends the key, data, locks and deltas of a foreign transaction.',
    file: LOG,
    find: 'transaction: visible.transaction,',
    replace: 'transaction: row.transaction,',
    simulator: ['grants'],
  },
  'foreign-type-is-latin-1': {
    story: 'The type of a foreign transaction is sent in Latin-1, which stops the reader.',
    file: 'consensus/node/accounts/scoped-reads.js',
    find: 'onlyType(label.type)',
    replace: "onlyType(Buffer.from(label.type, 'latin1').toString())",
    unit: 'unit/client-sdk/read/scoped-tail: for random grants, a tail equals `transactions()` in their common fields: seed 1',
  },
  'skipped-range-gets-the-next-grant': {
    story: 'The payments that a narrower grant has skipped are reported under the restored one.',
    file: SELECTION,
    find: 'const skipped = this.takeUnreported();',
    replace: 'const skipped = [];',
    unit: 'unit/rpc/clients/scoped-selection: a range that a narrower grant has skipped is reported under that grant',
  },
  'filter-tests-hidden-fields': {
    story: 'A filter matches by the tags, caller and accounts that the grant hides.',
    file: LOG,
    find: 'decodeOutcome: () => visible.fields',
    replace: 'decodeOutcome: () => row.decodeOutcome()',
    unit: 'unit/rpc/clients/scoped-selection: histories that differ only in hidden values give the same bytes under every filter, seed 1',
  },
  'filter-tests-hidden-header': {
    story: 'A filter matches by the header and locks that the grant hides.',
    file: LOG,
    find: 'fieldReaderOf(visible.transaction)',
    replace: 'fieldReaderOf(row.transaction)',
    unit: 'unit/rpc/clients/scoped-selection: histories that differ only in hidden values give the same bytes under every filter, seed 1',
  },
  'hidden-entries-report-no-progress': {
    story: 'A scoped tail reports no position past the entries that it hides.',
    file: SELECTION,
    find: 'this.#withRights(this.#selection.takeUnreported())',
    replace: 'this.#selection.takeUnreported().slice(1)',
    simulator: ['offsets'],
  },
  'tail-skips-a-partition-without-a-grant': {
    story: 'A partition without a grant appears to have no visible transactions.',
    file: LOG,
    find: 'return noGrant(scope, partition);',
    replace:
      "return { kind: 'grant', fields: { name: scope, keyPrefix: '', read: [], readTags: [], readKeys: [] }, visibleRows: () => NO_ROWS };",
    simulator: ['grants'],
  },
  'filter-accounts-checked-once': {
    story: 'A stream passes the payments of an account in its filter that has become unreadable.',
    file: LOG,
    find: 'grant === this.#allowing ?',
    replace: 'this.#allowing !== undefined ?',
    simulator: ['grants'],
  },
  'consumer-key-confirms-a-guess': {
    story: 'Under `readKeys`, the idempotency key of a consumer hashes a key outside its prefix.',
    file: `${SDK}/read/scoped-transaction.js`,
    find: ' || OUTSIDE_PREFIX in transaction',
    replace: '',
    unit: CONSUMER_KEY,
  },
  'consumer-key-omits-the-timestamp': {
    story: 'After a restore, another payment at the same offset has the same idempotency key.',
    file: `${SDK}/read/committed-transaction.js`,
    find: ['/$', '{timestamp}`'].join(''),
    replace: '`',
    unit: CONSUMER_KEY,
  },
  'scoped-cursor-of-any-cluster': {
    story: 'A scoped cursor is accepted by another cluster.',
    file: `${SDK}/read/history-mark.js`,
    find: 'if (isInLineage(mark, cluster))',
    replace: 'if (cluster !== undefined)',
    unit: 'unit/client-sdk/read/scoped-tail: in another cluster with the same history, a scoped view and consumer stop with OTHER_HISTORY',
  },
  'new-grant-fields-need-no-finalize': {
    story: 'A grant with the fields of cluster format 4 commits in format 3, whose nodes would ignore them.',
    file: 'consensus/node/clients/admission.js',
    find: 'const format = requiredFormat(submission.accounts);',
    replace: 'const format = Math.min(3, requiredFormat(submission.accounts));',
    simulator: ['accounts'],
    needs: ['upgrade', 'format-3'],
  },
  'handler-gets-no-tags': {
    story: 'A handler that reads a tag of an untagged foreign transaction throws, and the consumer stops.',
    file: `${SDK}/read/scoped-transaction.js`,
    find: 'Object.assign(transaction, { tags: {} })',
    replace: 'transaction',
    unit: `${SUITE}: a handler may read a tag of a foreign transaction that has none`,
  },
  'dead-letter-is-retried-in-part': {
    story: 'After a narrower grant, a dead letter is handled without its tag, and forgotten.',
    file: `${SDK}/derive/consume/consumer.js`,
    find: 'if (visible !== undefined)',
    replace: 'if (false)',
    unit: `${SUITE}: a dead letter is kept if the grant has lost a tag of the filter`,
  },
  'dead-letter-is-retried-without-a-leg': {
    story: 'After a narrower grant, a dead letter is handled without one of its legs, and forgotten.',
    file: `${SDK}/read/scoped-transaction.js`,
    find: 'account: Object.keys(balances),',
    replace: 'account: [],',
    unit: `${SUITE}: a dead letter is kept while the grant hides a part that its handler had received`,
  },
  'wider-grant-replays': {
    story: 'The checkpoint of a consumer stays before hidden transactions, so a wider grant replays them.',
    file: `${SDK}/derive/consume/partition-consumer.js`,
    find: 'this.#checkpointWriter.skipped(this.#pending.checkpoint);',
    replace: '',
    unit: `${SUITE}: a wider grant does not replay what a consumer has passed, and \`moveTo\` does`,
  },
  'payload-is-read-before-the-caller': {
    story: "A consumer does not filter by `callers`, so another caller's invalid payload stops it.",
    file: `${SDK}/derive/follow-options.js`,
    find: 'return { types, accounts, accountPrefixes, callers, tags };',
    replace: 'return { types, accounts, accountPrefixes, tags };',
    unit: `${SUITE}: \`callers\` and \`accountPrefixes\` are further conditions, and apply before a payload is read`,
  },
} satisfies Record<string, Bug>;
