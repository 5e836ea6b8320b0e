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
} as const satisfies Readonly<Record<string, Bug>>;
