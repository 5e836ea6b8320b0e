// Bugs in `replaces`: one for each rule of the list, of resolving it, and of passing it on.
import type { Bug } from './bug.ts';

const SDK = '../client-sdk/dist/src';
const TESTS = 'unit/client-sdk/accounts/replaces';
const ATTEMPTS = `${SDK}/submit/earlier-attempts.js`;
const SUBMITS = `${SDK}/submit/submits.js`;
const KEYS = `${SDK}/input/replaced-keys.js`;
const ONCE = `${TESTS}-restores: with the list, no order pays twice`;
const EVERY_WRITE = `${TESTS}: every single write voids its earlier attempts first, or reports the one that has paid`;
const INVALID = `${TESTS}: an invalid list or write voids nothing`;
const REFUSED = `${TESTS}: every other entry point refuses the list at every strict level`;
const CANCELLED = `${TESTS}: a cancelled call reports its own key, which stays in doubt if it was`;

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
  'refusal-counts-as-paid': {
    story: 'A refusal of `transact` is reported as a payment.',
    file: ATTEMPTS,
    find: 'isRefusal(stored)',
    replace: 'false',
    unit: `${TESTS}: a decline and a refusal have not paid, and the list is not part of the content`,
  },
  'refusal-known-by-type': {
    story: 'A payment with the type of a refusal is paid again.',
    file: ATTEMPTS,
    find: ' && hasOnlyResult',
    replace: '',
    unit: `${TESTS}: a payment counts as paid with the type of a refusal, under a binary key, and at the end of a long list`,
  },
  'compacted-attempt-counts-as-unpaid': {
    story: 'The client guesses that a compacted attempt was a refusal.',
    file: ATTEMPTS,
    find: '!hasResult',
    replace: 'false',
    unit: `${TESTS}-failures: that is compacted fails the call, which neither pays nor reports a payment`,
  },
  'compacted-attempt-fails-a-retry': {
    story: 'A committed attempt loses its receipt once an earlier refusal is compacted.',
    file: ATTEMPTS,
    find: '!hasResult',
    replace: 'true',
    unit: `${TESTS}-failures: that is compacted does not hide the result of a later one`,
  },
  'unresolved-attempt-skipped': {
    story: 'A key that the caller may not resolve is skipped.',
    file: ATTEMPTS,
    find: "finding.kind !== 'unknown'",
    replace: 'true',
    unit: `${TESTS}: a scoped caller replaces only its own keys, and needs a grant in one partition`,
  },
  'replacing-reports-listed-key': {
    story: 'A failure carries the listed key, so the caller retries or resolves the wrong one.',
    file: ATTEMPTS,
    find: '{ key, offset, snapshot,',
    replace: '{ key: listed, offset, snapshot,',
    unit: CANCELLED,
  },
  'replacing-forgets-doubt': {
    story: 'A failed resolve reports that a key in doubt has not paid.',
    file: SUBMITS,
    find: 'isRetry || this.inDoubtKeys(partition)?.has(key)',
    replace: 'isRetry',
    unit: CANCELLED,
  },
  'attempts-replaced-in-partition-1': {
    story: 'The keys are voided in the default partition.',
    file: SUBMITS,
    find: '(this.calls, replacement,',
    replace: '(this.calls, { key, partition: 1, earlier: replacement.earlier.map(({ named }) => ({ named })) },',
    unit: `${TESTS}: the keys are resolved in the partition of the write`,
  },
  'invalid-write-replaces': {
    story: 'A write that cannot be sent voids its earlier attempts.',
    file: SUBMITS,
    find: 'const replacement = checkReplaces(replaces, own, guards);',
    replace: 'const replacement = checkReplaces(replaces, own, guards); if (false)',
    unit: INVALID,
  },
  'replaces-unbounded': {
    story: 'A list of 257 keys is accepted.',
    file: KEYS,
    find: '> REPLACED_KEYS_MAX',
    replace: '> REPLACED_KEYS_MAX + 1',
    unit: INVALID,
  },
  'attempt-replaces-itself': {
    story: 'A write voids its own key.',
    file: KEYS,
    find: 'names.has(ownName)',
    replace: 'false',
    unit: INVALID,
  },
  'replaces-omits-an-attempt': {
    story: 'A list without the previous attempt is accepted.',
    file: KEYS,
    find: 'missing >= Number(ownNumber)',
    replace: 'missing + 1 >= Number(ownNumber)',
    unit: INVALID,
  },
  'replaces-crosses-partitions': {
    story: 'A key of another partition is voided in that of the write.',
    file: KEYS,
    find: 'key.partition !== partition',
    replace: 'false',
    unit: INVALID,
  },
  'replaces-resumes-the-cluster': {
    story: 'A listed resume key ends the pause.',
    file: KEYS,
    find: 'if (isResumeKey(name))',
    replace: 'if (false)',
    unit: INVALID,
  },
  'transact-drops-replaces': {
    story: '`transact` ignores the list.',
    file: `${SDK}/transact/transact-plan.js`,
    find: 'replaces === undefined',
    replace: 'true',
    unit: EVERY_WRITE,
  },
  'payload-drops-replaces': {
    story: 'A write with a payload loses the list.',
    file: `${SDK}/input/copy-input.js`,
    find: 'replaces: input.replaces,',
    replace: '',
    unit: EVERY_WRITE,
  },
  'batch-drops-replaces': {
    story: 'A batch ignores the list of an item.',
    file: `${SDK}/accounts/accounts.js`,
    find: 'input?.replaces !== undefined',
    replace: 'false',
    unit: REFUSED,
  },
  'options-drop-replaces': {
    story: 'A list in the call options only causes a warning.',
    file: `${SDK}/input/guards.js`,
    find: "name === 'replaces'",
    replace: 'false',
    unit: REFUSED,
  },
  'gateway-drops-replaces': {
    story: '`POST /v1/transactions` ignores the list.',
    file: 'rpc/http/write-routes.js',
    find: 'key, replaces, ...parts',
    replace: 'key, ...parts',
    unit: 'unit/rpc/http/replaces: every write with a key reports the attempt that has paid',
  },
} as const satisfies Readonly<Record<string, Bug>>;
