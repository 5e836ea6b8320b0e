// Planted bugs of the SDK. The workloads of a chaos run use the SDK, so the checker must not trust it.
import type { Bug } from './bug.ts';

/** The SDK is built into its own package, next to the root of the build. */
const SDK = '../client-sdk/dist/src';

export const SDK_BUGS = {
  'timeout-reported-as-failure': {
    story: 'A submit that times out in flight has the outcome none, so the caller pays again under another key.',
    file: `${SDK}/submit/submit-call.js`,
    find: "this.isInDoubt || this.isInFlight || this.isKeyInDoubt ? 'unknown'",
    replace: "this.isInDoubt || this.isKeyInDoubt ? 'unknown'",
    chaos: { anomalies: ['refused-write'] },
  },
  'retry-under-a-new-key': {
    story: 'After a lost connection, a submit with a generated key is retried under a new key, and commits twice.',
    file: `${SDK}/submit/submit-sender.js`,
    find: 'this.queue.retryFirst(calls);',
    replace: `for (const call of calls)
        if (!call.isDone && call.isGenerated) { call.rekey(this.#owner.keys, cluster.appliedOffset(this.#partition)); call.noteDoubt(); }
      this.queue.retryFirst(calls);`,
    also: [{ file: `${SDK}/submit/submitter.js`, find: 'this.#keys = options.keys;', replace: 'this.keys = this.#keys = options.keys;' }],
    chaos: { anomalies: ['unrequested-write'], flags: { seed: '346', workload: 'log' } },
  },
  'bulk-timeout-reported-as-failure': {
    story: 'A bulk attempt expands into calls that are not in flight, so a timeout reports committed transfers as not written.',
    file: `${SDK}/submit/bulk-attempt.js`,
    find: 'call.markSent(this.nextId + at);',
    replace: 'call.markSent(this.nextId + at); call.markAnswered();',
    unit: 'unit/client-sdk/submit/bulk-attempt: leaves its unanswered items in doubt at the deadline, until a later list commits them',
  },
  'bulk-commits-after-expansion': {
    story: 'A bulk attempt continues to commit a run after a subscriber has aborted it, so its items complete twice.',
    file: `${SDK}/submit/sent-calls.js`,
    find: 'committed < count && !attempt.isExpanded',
    replace: 'committed < count',
    unit: 'unit/client-sdk/submit/bulk-attempt: ends like separate calls if a subscriber or the tracer calls abort',
  },
  'bulk-sent-after-abort': {
    story: 'A bulk attempt is sent although the tracer has aborted its signal, so cancelled transfers commit.',
    file: `${SDK}/submit/submit-in-order.js`,
    find: 'spans === undefined || this.#canSendBulk(',
    replace: 'true || this.#canSendBulk(',
    unit: 'unit/client-sdk/submit/bulk-attempt: ends like separate calls if a subscriber or the tracer calls abort',
  },
  'read-locks-not-sent': {
    story: '`transact` locks only the keys that it writes, which weakens serializability to snapshot isolation.',
    file: `${SDK}/transact/run-context.js`,
    find: "locks.push({ mode: this.#written.has(state.id) ? 'write' : 'read', name: key });",
    replace: "if (this.#written.has(state.id)) locks.push({ mode: 'write', name: key });",
    chaos: { anomalies: ['write-skew'], flags: { workload: 'list-append' } },
  },
  'guard-read-ahead-of-its-range': {
    story: 'A function reads the pending put of a guard key, and then a range that lacks that transaction, so it pays twice.',
    file: `${SDK}/transact/transact.js`,
    find: 'reads.mayLackPendingWrite ||',
    replace: 'false ||',
    unit: 'unit/client-sdk/transact/histories-guarded: a read behind a counting guard is serializable if it comes last',
  },
  'decision-read-hides-other-io': {
    story: 'A wait is ignored while `decision` reads, although the function reads a range at the same time.',
    file: `${SDK}/transact/pending-reads.js`,
    find: "? 'decision' : 'other'",
    replace: "? undefined : 'other'",
    unit: 'unit/client-sdk/transact/guards: a concurrent read of `decision` does not hide other I/O',
  },
  'wait-detected-after-io': {
    story: 'A wait is detected with `setImmediate`, so a response that arrives before it goes unnoticed.',
    file: `${SDK}/transact/pending-reads.js`,
    find: 'process.nextTick(',
    replace: 'setImmediate(',
    unit: 'unit/client-sdk/transact/guards: a wait is detected before any callback of the event loop runs',
  },
  'late-branch-writes-behind-a-guard': {
    story: 'A branch that was not awaited commits what it read after a pending write.',
    file: `${SDK}/transact/run-context.js`,
    find: 'this.reads.noteStep();',
    replace: '',
    unit: 'unit/client-sdk/transact/guards: a branch that was not awaited cannot commit what it read after a pending write',
  },
  'later-fetch-advances-seen': {
    story: 'A second fetch advances `seen` past a write that put the same value into a guard key.',
    file: `${SDK}/transact/run-reads.js`,
    find: 'this.#firstOffset ?? this.#offset',
    replace: 'this.#offset',
    unit: 'unit/client-sdk/transact/guards: a guard that gets the same value again between two reads causes a conflict',
  },
  'last-write-of-a-guard-ignored': {
    story: 'A fetch advances `seen`, although the node reports that the guard was written since its read.',
    file: `${SDK}/transact/run-reads.js`,
    find: ' && lastWrite <= this.#firstOffset',
    replace: '',
    unit: 'unit/client-sdk/transact/guards: a guard that gets the same value again between two reads causes a conflict',
  },
  'seen-never-advances': {
    story: 'A function that waits before it reads a frequently written key never commits.',
    file: `${SDK}/transact/run-reads.js`,
    find: '? before.length : 0',
    replace: '? 0 : 0',
    unit: 'unit/client-sdk/transact/guards: a key that another client writes before every read of it costs one rerun',
  },
  'tail-resumes-at-the-end': {
    story: 'A tail that reconnects resumes at the end of the log, and skips what was committed in between.',
    file: `${SDK}/read/tail-reader.js`,
    find: 'let mark = this.#mark;',
    replace: `if (this.#wasOpen) { this.#next = Math.max(this.#next, this.#applied + 1); this.#mark = undefined; }
      let mark = this.#mark;`,
    chaos: { anomalies: ['tail-gap'], flags: { seed: '9', workload: 'log' } },
  },
  'tail-repeats-its-last-entry': {
    story: 'A tail that reconnects reads its last entry again to verify the history, and delivers that entry a second time.',
    file: `${SDK}/read/tail-stream.js`,
    find: '=== mark.offset ? batches.slice(1) : batches;',
    replace: '=== mark.offset ? batches : batches;',
    also: [{ file: `${SDK}/read/log-pages.js`, find: 'if (offset <= this.#offset ||', replace: 'if (offset < this.#range.from ||' }],
    chaos: { anomalies: ['tail-repeat'], flags: { seed: '9', workload: 'log' } },
  },
  'graceful-close-abandons-handlers': {
    story: 'A graceful close does not wait for running handlers, so the next instance repeats their side effects.',
    file: `${SDK}/derive/graceful-close.js`,
    find: 'allEnded(consumers)',
    replace: 'allEnded([])',
    unit: 'unit/client-sdk/derive/graceful-close: a graceful close waits for a running handler, stores its checkpoint and releases the leases',
  },
  'resolve-guesses-the-partition': {
    story: 'An error that has lost its partition is resolved in partition 1, which reports a paid key as void.',
    file: `${SDK}/input/error-key.js`,
    find: "throw refusal('the key of the error has no partition');",
    replace: 'return { ...key, partition: 1 };',
    unit: 'unit/client-sdk/error-copies: `resolve` refuses an error that has lost its key or partition, and writes nothing',
  },
  'card-refund-debits-the-day': {
    story: "The card recipe's refund debits a day's account that has been reused, and so raises the limit of another day.",
    file: 'client-sdk/examples/recipes/card-authorisation.js',
    find: "if (to !== 'network:other')",
    replace: 'if (false)',
    unit: 'unit/client-sdk/recipes-card-refund.slow: a refund after 8 days is paid once, and leaves the limit of a day that has spent 5000',
  },
  'card-refund-ignores-lost-refund': {
    story: "The card recipe's refund credits the wallet unchecked, although the clearing has an earlier refund that is lost.",
    file: 'client-sdk/examples/recipes/card-authorisation.js',
    find: 'await isReadable(ledger, of)',
    replace: 'false',
    unit: 'unit/consensus/node/repair/lost-requests: the card recipe does not refund a clearing to the wallet again if its earlier refund is lost',
  },
  'card-refund-trusts-responding-nodes': {
    story: "The card recipe's refund credits the wallet unchecked while the only node that retains the clearing is down.",
    file: 'client-sdk/examples/recipes/card-authorisation.js',
    find: '{ partition, node: id }',
    replace: '{ partition }',
    unit: 'unit/consensus/node/accounts/only-history.slow: while that node is unreachable, a read fails with COMPACTED, and the card recipe refunds nothing unchecked',
  },
  'limit-trusts-a-slow-clock': {
    story: 'The recipe for limits lets a caller with a slow clock spend what an earlier day has left.',
    file: 'client-sdk/examples/recipes/spending-limits.js',
    find: ", commitBefore: endOf('day', dayOf(at))",
    replace: '',
    unit: 'unit/client-sdk/recipes-limits.slow: a slow clock cannot spend the limit of an earlier day',
  },
  'limit-trusts-a-fast-clock': {
    story: 'The recipe for limits lets a caller with a fast clock start the next day up to a minute early.',
    file: 'client-sdk/examples/recipes/spending-limits.js',
    find: ' + FUTURE_DATE_MS_MAX',
    replace: '',
    unit: 'unit/client-sdk/recipes-limits.slow: a fast clock cannot start the next day',
  },
  'limit-key-has-the-day': {
    story: 'The recipe for limits has the day in the key of a payment, so a retry on the next day pays twice.',
    file: 'client-sdk/examples/recipes/spending-limits.js',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the text of a template
    find: 'metered:${id}`',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the text of a template
    replace: 'metered:${id}:${dayOf(at)}`',
    unit: 'unit/client-sdk/recipes-limits.slow: a retry on a later day, in a later month or with another limit returns the first result',
  },
  'limit-restored-in-a-later-period': {
    story: "A refund of yesterday's payment raises today's limit.",
    file: 'client-sdk/examples/recipes/spending-limits.js',
    find: 'amounts, commitBefore }',
    replace: 'amounts }',
    unit: 'unit/client-sdk/recipes-limits.slow: a refund or a capture on the next day restores only the periods that have not ended',
  },
  'limit-restored-by-each-capture': {
    story: 'Every attempt to capture a hold restores its unused amount again.',
    file: 'client-sdk/examples/recipes/spending-limits.js',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the text of a template
    find: 'unused:${payment}',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the text of a template
    replace: 'unused:${id}',
    unit: 'unit/client-sdk/recipes-limits.slow: a hold counts in full, and its unused part is restored once',
  },
  'limit-restored-beyond-its-count': {
    story: 'A transfer restores the limit, so the refund of a hold that was increased erases the count of other payments.',
    file: 'client-sdk/examples/recipes/spending-limits.js',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the text of a template
    find: 'reverse({ key: `${key}:${period}`, of: original.key, amounts,',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the text of a template
    replace: "transfer({ key: `${key}:${period}`, from: 'meters', to: meter, amount,",
    unit: 'unit/client-sdk/recipes-limits.slow: a refund above the count of a hold that was raised restores nothing',
  },
  'escrow-is-not-held': {
    story: "The escrow recipe holds only a part of an order's money, so any transfer can take the rest.",
    file: 'client-sdk/examples/recipes/escrow.js',
    find: 'by: amount }',
    replace: 'by: amount - 1n }',
    unit: 'unit/client-sdk/recipes-escrow.slow: an order cannot take the money of another',
  },
} as const satisfies Readonly<Record<string, Bug>>;
