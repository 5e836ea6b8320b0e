// Each of these bugs breaks a rule of the node or of a checker that only a rare simulated history reaches.
// Unit tests detect them, because any change to the node or the simulator can give a seed another history.
import type { Bug } from './bug.ts';

const PROBES = 'test/simulation/probes.js';

export const REGRESSION_BUGS = {
  'interdependent-repairs-are-fatal': {
    story: 'Two corrupt runs whose repairs need each other stop the node, although its peers have the keys.',
    file: 'log/keys/run-transfer.js',
    find: 'needsReplacement ||= !hasProgress && blocked > 1 && blocked === runs.corrupt.size;',
    replace: 'if (!hasProgress && blocked > 1 && blocked === runs.corrupt.size) throw this.corruption;',
    unit: 'unit/log/keys/block-repair: two runs whose repairs need each other are replaced, despite a power cut in any call',
  },
  'checker-ignores-full-laggard': {
    story: 'The availability check reports flapping if a reader leaves a full disk that lacks entries.',
    file: PROBES,
    find: 'status?.unfit?.reason ===',
    replace: 'undefined ===',
    unit: 'unit/simulation/probes: a reader may leave a full disk at once, but only if another node is ahead',
  },
  'checker-ignores-waiting-reader': {
    story: 'The availability check reports flapping if a reader leaves a node that has long lacked an entry.',
    file: PROBES,
    find: ' || hasWaited',
    replace: '',
    unit: 'unit/simulation/probes: a reader may leave a lagging node after it has waited for five seconds',
  },
} as const satisfies Readonly<Record<string, Bug>>;
