// Planted bugs in the fitness rule: in each reason, in the comparison with peers, and in each consequence. The
// histories with permanent faults detect them.
import type { Bug } from './bug.ts';

const FITNESS = 'consensus/node/fitness/replica-fitness.js';
const STORAGE = 'consensus/node/fitness/storage-watch.js';
const RESIGNATION = 'consensus/node/leadership/resignation.js';

export const FITNESS_BUGS = {
  'full-disk-is-fit': {
    story: 'A replica with a full disk counts as fit.',
    file: FITNESS,
    find: 'if (isFull(id))',
    replace: 'if (false)',
    simulator: ['availability'],
  },
  'stalled-disk-is-fit': {
    story: 'A replica whose storage hangs counts as fit until it lags.',
    file: FITNESS,
    find: 'this.#storage.stalled !== undefined',
    replace: 'false',
    simulator: ['availability'],
  },
  'stalled-key-read-is-fit': {
    story: 'A leader whose key lookups hang keeps leading.',
    file: STORAGE,
    find: 'keyRead: 7',
    replace: 'keyRead: Infinity',
    simulator: ['availability'],
  },
  'stalled-state-read-is-fit': {
    story: 'A leader whose reads of the state hang keeps leading.',
    file: STORAGE,
    find: 'stateRead: 7',
    replace: 'stateRead: Infinity',
    simulator: ['availability'],
  },
  'stalled-state-write-is-fit': {
    story: 'A leader whose writes to the state hang keeps leading.',
    file: STORAGE,
    find: 'stateWrite: 8',
    replace: 'stateWrite: Infinity',
    simulator: ['availability'],
  },
  'stalled-network-is-fit': {
    story: 'A leader that loses large packets keeps leading, because its heartbeats arrive.',
    file: FITNESS,
    find: 'this.#isNetworkStalled(status)',
    replace: 'false',
    simulator: ['availability'],
  },
  'loading-is-fit': {
    story: 'A replica that is loading its keys counts as fit.',
    file: FITNESS,
    find: 'if (isLoading())',
    replace: 'if (false)',
    simulator: ['unfit-chosen'],
  },
  'lagging-is-fit': {
    story: 'A replica that stops applying for an unknown reason keeps its readers.',
    file: FITNESS,
    find: 'if (this.#lag.isLagging || this.hasStaleMembership)',
    replace: 'if (false)',
    simulator: ['availability'],
  },
  'slow-disk-is-fit': {
    story: 'A replica with a slow disk keeps its leadership and its readers.',
    file: FITNESS,
    find: 'if (this.#storage.isSlow)',
    replace: 'if (false)',
    simulator: ['availability'],
  },
  'wrong-clock-is-fit': {
    story: 'A leader with a wrong clock keeps leading.',
    file: FITNESS,
    find: 'isClockSkewed(id)',
    replace: 'false',
    simulator: ['availability'],
  },
  'slowness-ignores-peers': {
    story: 'A disk is slow above a fixed time, even if all disks are equally slow.',
    file: STORAGE,
    find: 'SLOWER_FACTOR * peerMs + SLOWER_MS',
    replace: 'SLOWER_MS',
    simulator: ['flapping'],
  },
  'stall-ignores-peers': {
    story: 'A replica does not report how long it waits, so equally slow disks look stalled.',
    file: STORAGE,
    find: 'waitMs: this.#recentWait.value',
    replace: 'waitMs: 0',
    simulator: ['flapping'],
  },
  'equal-peer-is-fitter': {
    story: 'A peer with the same problem counts as fitter.',
    file: FITNESS,
    find: '.rank >= consequencesOf(reason).rank',
    replace: '.rank > consequencesOf(reason).rank',
    simulator: ['flapping'],
  },
  'unfit-campaigns-on-time': {
    story: 'An unfit replica campaigns as early as a fit one.',
    file: RESIGNATION,
    find: 'isCampaignDelayed === this.#isCampaignDelayed',
    replace: 'true',
    simulator: ['unfit-chosen'],
  },
  'unfit-never-campaigns': {
    story: 'An unfit replica never campaigns, even if no fit one can win.',
    file: RESIGNATION,
    find: "{ kind: 'delay-campaign', isCampaignDelayed }",
    replace: "{ kind: 'hold-back', isHeldBack: isCampaignDelayed }",
    simulator: ['availability'],
  },
  'unfit-leader-does-not-transfer': {
    story: 'An unfit leader that can still replicate never transfers its leadership.',
    file: RESIGNATION,
    find: "this.#core.input({ kind: 'transfer', to });",
    replace: '',
    simulator: ['availability'],
  },
  'unfit-leader-does-not-step-down': {
    story: 'A leader whose transfers cannot succeed keeps leading.',
    file: RESIGNATION,
    find: "this.#core.input({ kind: 'step-down' });",
    replace: '',
    simulator: ['availability'],
  },
  'successor-ignores-fitness': {
    story: 'A leader that shuts down chooses its successor only by the length of its log.',
    file: FITNESS,
    find: 'this.ofFollower(left).rank - this.ofFollower(right).rank',
    replace: '0',
    simulator: ['unfit-chosen'],
  },
  'unfit-learner-promoted': {
    story: 'A learner becomes a voter once it has the log, although it cannot serve.',
    file: 'consensus/node/membership/membership-reconciler.js',
    find: 'fitness.ofFollower(learner).canServe',
    replace: 'true',
    simulator: ['unfit-chosen'],
  },
  'readers-never-leave': {
    story: 'An unfit replica never reports a fitter peer, so its readers stay.',
    file: FITNESS,
    find: 'hasFitterPeer: isPeerAhead ||',
    replace: 'hasFitterPeer: false &&',
    simulator: ['availability'],
  },
  'readers-always-leave': {
    story: 'An unfit replica always reports a fitter peer, so readers move among equally unfit ones.',
    file: FITNESS,
    find: 'hasFitterPeer: isPeerAhead ||',
    replace: 'hasFitterPeer: true ||',
    simulator: ['flapping'],
  },
} as const satisfies Readonly<Record<string, Bug>>;
