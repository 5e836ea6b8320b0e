// Planted bugs of the node that only chaos runs must detect. Each is visible to the clients of a real cluster.
import type { Bug } from './bug.ts';

export const CLUSTER_BUGS = {
  'acknowledged-without-quorum': {
    story: 'The leader acknowledges a transaction as soon as it has proposed it. If it is isolated or killed, the transaction is lost.',
    file: 'consensus/node/clients/admission.js',
    find: 'core.propose(proposals);',
    replace: 'core.propose(proposals); replies.applied(ledger.lastOffset);',
    chaos: { anomalies: ['lost-write'], flags: { seed: '1044' } },
  },
  'keys-forgotten-after-restart': {
    story: 'A restarted node loads the key index with empty Bloom filters, so the retry of an earlier payment pays again.',
    file: 'log/keys/run.js',
    find: 'this.#summary = this.file.split(bytes);',
    replace: 'this.#summary = this.file.split(bytes); this.#summary.filter.fill(0);',
    chaos: { anomalies: ['duplicate-key'], flags: { seed: '25', duration: '15s' }, hasAssertions: false },
  },
  'follower-reads-locally': {
    story: 'A follower serves a linearizable read from its own state, without asking the leader for the committed offset.',
    file: 'consensus/node/state/read-index.js',
    find: 'await askLeader(parts, asked);',
    replace: 'replica.ledger.appliedOffset;',
    chaos: { anomalies: ['stale-read'], flags: { workload: 'list-append' } },
  },
  'hold-captured-twice': {
    story: 'A hold whose capture is pending is captured again, and applying the second capture ignores that the hold has ended.',
    file: 'consensus/accounts/pending-accounts.js',
    find: 'this.#holds.get(digest)?.state ?? this.#book.holds.get(digest)',
    replace: 'this.#book.holds.get(digest) ?? this.#holds.get(digest)?.state',
    also: [
      {
        file: 'consensus/accounts/account-book.js',
        find: 'const { digest, state, amount } = mutation;',
        replace: 'const { digest, state, amount } = mutation; if (this.holds.get(digest) === undefined) return;',
      },
    ],
    chaos: { anomalies: ['double-capture'] },
  },
  'refund-not-deducted': {
    story: 'A partial refund logs the remainders from before it, so the refunds of a payment can exceed that payment.',
    file: 'consensus/accounts/reversal-rules.js',
    find: '{ returned, remaining, shares }',
    replace: '{ returned, remaining: left, shares: [] }',
    chaos: { anomalies: ['over-refund'] },
  },
  'refund-omits-last-share': {
    story: 'A partial refund skips the last leg of its original, so the seller pays for the refunded fee.',
    file: 'consensus/accounts/refund-shares.js',
    find: 'return share;',
    replace: 'return to === legs.at(-1).to ? 0n : share;',
    chaos: { anomalies: ['refund-mismatch'] },
  },
  'reinstatement-marks-nothing': {
    story: 'A reinstatement does not mark its refund, so a second one charges the customer again.',
    file: 'consensus/accounts/reversal-rules.js',
    find: 'draft.markReversed(original.offset, original.state);',
    replace: 'void original;',
    chaos: { anomalies: ['double-reversal'], hasAssertions: false },
  },
  'keep-only-without-minimum': {
    story: 'A source that has a `min` ignores `keep`, and gives money that it should have kept.',
    file: 'consensus/accounts/movement-checks.js',
    find: ' || keep > settings.min',
    replace: '',
    chaos: { anomalies: ['wrong-split'] },
  },
  'conflicting-entries-kept': {
    story: 'A follower never truncates its log, so a former leader with uncommitted entries never catches up (Raft §5.3).',
    file: 'consensus/core/follower-replication.js',
    find: 'const skip = countExisting(context, message);',
    replace: `const skip = countExisting(context, message);
      if (skip < message.terms.length && message.previousIndex + skip < log.lastIndex) return;`,
    chaos: { anomalies: ['recovery'], flags: { seed: '1044' } },
  },
  'always-fit': {
    story: 'A replica always reports that it is fit, so a sick node keeps its leadership and its readers.',
    file: 'consensus/node/fitness/replica-fitness.js',
    find: 'get reason() {',
    replace: 'get reason() { return undefined;',
    chaos: { anomalies: ['unavailable', 'stalled-reader'], flags: { faults: 'hung-disk,large-packet-loss', 'max-unavailable': '5s' } },
  },
} as const satisfies Readonly<Record<string, Bug>>;
