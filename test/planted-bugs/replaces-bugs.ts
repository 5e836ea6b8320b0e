// Bugs in `replaces` that pay twice after a restore.
import type { Bug } from './bug.ts';

const SDK = '../client-sdk/dist/src';
const TESTS = 'unit/client-sdk/accounts/replaces';
const ATTEMPTS = `${SDK}/submit/earlier-attempts.js`;
const KEYS = `${SDK}/input/replaced-keys.js`;
const ONCE = `${TESTS}-restores: with the list, no order pays twice`;

export const REPLACES_BUGS = {
  'replaced-key-only-looked-up': {
    story: 'An unused earlier key is not voided, so it pays after its replacement.',
    file: ATTEMPTS,
    find: 'await calls.resolve(key, options())',
    replace: "(await calls.lookup(key, options())).kind === 'not-yet' ? { kind: 'void' } : await calls.resolve(key, options())",
    unit: ONCE,
  },
  'paid-attempt-replaced': {
    story: 'The new attempt is sent although an earlier one has paid.',
    file: ATTEMPTS,
    find: 'paid !== undefined',
    replace: 'false',
    unit: ONCE,
  },
  'only-last-attempt-replaced': {
    story: 'Only the previous attempt is resolved, although a restore can forget what it replaced.',
    file: KEYS,
    find: '[...names]',
    replace: '[...names].slice(-1)',
    unit: ONCE,
  },
} as const satisfies Readonly<Record<string, Bug>>;
