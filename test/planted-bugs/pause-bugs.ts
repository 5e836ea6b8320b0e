// Bugs in the pause of a restored cluster.
import type { Bug } from './bug.ts';

const STATES = 'unit/consensus/node/state/pause';
const CALLS = 'unit/rpc/clients/paused-calls';
const RESTARTS = `${STATES}: the pause and its end survive restarts and a new leader in every cluster format`;
const SNAPSHOT = `${STATES}: a lagging node and a new member learn the state from a snapshot`;
const REPLAY = `${STATES}: the state is unknown until the log is replayed`;
const DECLINE = `${CALLS}: a write that would be declined keeps its key`;
const HOLDS = `${CALLS}: no hold expires or counts as expired, although time runs`;

export const PAUSE_BUGS = {
  'pause-admits-writes': {
    story: 'A retry overtakes the lost transactions.',
    file: 'consensus/node/clients/admission.js',
    find: "pause.state === 'paused'",
    replace: 'false',
    simulator: ['pause'],
    unit: RESTARTS,
    chaos: { anomalies: ['duplicate-intent'], flags: { faults: 'lose-site', duration: '1s', rate: '20' } },
  },
  'pause-returns-after-restart': {
    story: 'A resume key in the key index is ignored.',
    file: 'consensus/node/state/pause.js',
    find: 'this.#resumeOffset ??= record?.offset;',
    replace: '',
    simulator: ['pause'],
    unit: RESTARTS,
  },
  'pause-outlasts-snapshot': {
    story: 'A follower misses the resume key in an installed snapshot.',
    file: 'consensus/node/replica.js',
    find: 'this.pause.lookUp();',
    replace: '',
    simulator: ['pause'],
    unit: SNAPSHOT,
  },
  'pause-ends-before-replay': {
    story: 'The pause ends before the resume key is applied.',
    file: 'consensus/node/state/pause.js',
    find: 'ledger.appliedOffset < this.#resumeOffset',
    replace: 'false',
    simulator: ['pause'],
    unit: REPLAY,
  },
  'pause-logs-declines': {
    story: 'A payment that is resubmitted too early loses its key.',
    file: 'consensus/ledger/ledger.js',
    find: '&& context.isPaused',
    replace: '&& false',
    simulator: ['pause'],
    unit: DECLINE,
  },
  'pause-ignores-used-keys': {
    story: 'A resubmitted payment that the restored log has already is paid again.',
    file: 'consensus/ledger/ledger.js',
    find: 'const holder = this.#holderOf(submission.key, lookup);',
    replace: `const found = this.#holderOf(submission.key, lookup);
      const holder = this.#isPaused() && found !== 'lookup-needed' && found !== undefined && !this.#isPending(found) ? undefined : found;`,
    simulator: ['exactly-once', 'pause'],
  },
  'pause-expires-holds': {
    story: 'A hold expires before its lost capture is resubmitted.',
    file: 'consensus/node/accounts/hold-expiry.js',
    find: "this.#pause.state !== 'resumed'",
    replace: 'false',
    simulator: ['pause'],
    unit: HOLDS,
  },
  'pause-stops-expiry-for-good': {
    story: 'The holds of a restored cluster do not expire after the resume either.',
    file: 'consensus/node/accounts/hold-expiry.js',
    find: "this.#pause.state !== 'resumed'",
    replace: 'this.#context.genesis.paused',
    simulator: ['expiry'],
  },
  'pause-counts-holds-as-expired': {
    story: 'The capture of an overdue hold is refused.',
    file: 'consensus/accounts/hold-rules.js',
    find: '!isPaused && ',
    replace: '',
    simulator: ['pause'],
    unit: HOLDS,
  },
} as const satisfies Readonly<Record<string, Bug>>;
