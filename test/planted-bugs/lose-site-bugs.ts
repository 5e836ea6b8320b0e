// Bugs in a replay that the fault `lose-site` must detect. The seed selects what survives.
import type { Bug } from './bug.ts';

const SHORT = { faults: 'lose-site', duration: '1s', rate: '20' };
const MAJORITY = { ...SHORT, seed: '3' };

export const LOSE_SITE_BUGS = {
  'replay-omits-last-payment': {
    story: 'A replay ends one transaction early, and a redelivery pays it later.',
    file: 'cmd/restore/reconcile/replay.js',
    find: 'transaction.offset > last',
    replace: 'transaction.offset >= last',
    chaos: { anomalies: ['lost-write'], flags: MAJORITY },
  },
  'replay-breaks-retries': {
    story: 'A node stores another hash than the logged one, so a retry gets `KEY_REUSED`.',
    file: 'rpc/protocol/envelope.js',
    find: 'envelopeOf(fields, bytes, bytes, content)',
    replace: 'envelopeOf(fields, bytes, bytes)',
    chaos: { anomalies: ['conflicting-receipts'], flags: MAJORITY },
  },
  'replay-pays-stranded-attempt': {
    story: "A replay trusts the end of a deposed leader's disk, whose last payment the majority has voided.",
    file: 'cmd/restore/reconcile/comparison.js',
    find: 'transaction.offset > old.provenOffset && !isHarmless',
    replace: 'false',
    chaos: { anomalies: ['voided-write'], flags: { ...SHORT, seed: '2' } },
  },
} as const satisfies Readonly<Record<string, Bug>>;
