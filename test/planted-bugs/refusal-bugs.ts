// Bugs in the SDK's checks of a write: refusals of legitimate calls, and refusals that lead to a second payment.
import type { Bug } from './bug.ts';

const SDK = '../client-sdk/dist/src';
const LEGITIMATE =
  'unit/client-sdk/input/legitimate-calls: random payments with random keys and absent optional fields all succeed, without a warning';
const NEVER_REPEATS = 'processes/upgrade/refused-forms: a service that follows the hint never repeats a payment of the last release';

export const REFUSAL_BUGS = {
  'doubtful-key-refused': {
    story: 'A key with a part such as `null` is refused, although it can be a name or a random id.',
    file: `${SDK}/input/suspicious-keys.js`,
    find: 'UNDEFINED_PART.test(text)',
    replace: 'SUSPICIOUS_TEXT.test(text)',
    unit: LEGITIMATE,
  },
  'harmless-empty-field-refused': {
    story: 'An undefined field is refused even if its default lifts no limit.',
    file: `${SDK}/input/empty-limits.js`,
    find: 'if (liftsLimit(kind, name, operation))',
    replace: 'if (true)',
    unit: LEGITIMATE,
  },
  'refusal-reported-as-failure': {
    story: 'A refused write has the outcome none, so a service pays again under another key.',
    file: `${SDK}/input/refused-write.js`,
    find: 'unknownHint: refusedWriteHint(refusal)',
    replace: "outcome: 'none'",
    unit: NEVER_REPEATS,
  },
  'keyless-refusal-ignores-earlier-attempt': {
    story: 'The refusal of a payment without a key only advises a key, under which it pays again.',
    file: `${SDK}/input/refused-write.js`,
    find: 'it may have committed, and a new key would repeat it: first resolve the `key` of that error, or search the log',
    replace: 'send it again',
    unit: NEVER_REPEATS,
  },
} as const satisfies Readonly<Record<string, Bug>>;
