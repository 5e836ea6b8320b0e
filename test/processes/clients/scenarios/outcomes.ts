// The outcome of a write: every kind of response, before and after a commit, and the rules for keys and credentials.
import {
  FAILED,
  type Failure,
  LEG,
  PAY,
  POSITIVE,
  problem,
  RESET_AFTER_COMMIT,
  redirect,
  respond,
  type Scenario,
  type Step,
  UNFUNDED,
} from './scenario.ts';

const RECEIPT = { partition: 1, offset: 1, duplicate: false, durable: true, key: '@pay' };
const UNSETTLED = { kind: 'Unsettled', key: '@pay', partition: 1 };
const DECLINED = { kind: 'Declined', key: '@pay', partition: 1, code: 'DECLINED', reason: 'INSUFFICIENT_FUNDS', hint: /\w/ };
const VOIDED = { kind: 'Voided', key: '@pay', partition: 1, code: 'VOID' };
const REUSED = { kind: 'KeyReused', key: '@pay', partition: 1, code: 'KEY_REUSED', offset: POSITIVE };
const RESOLVE = { method: 'resolve', key: '@pay' };
/** Far above the short limits of these scenarios, and below the default deadline. */
const SOON = { withinMs: 28_000 };

const RETRIED: Readonly<Record<string, Failure>> = {
  unauthenticated: problem(401, 'UNAUTHENTICATED'),
  'request-timeout': problem(408, 'REQUEST_TIMEOUT'),
  'rate-limited': problem(429, 'RATE_LIMITED', { 'retry-after': '1' }),
  internal: problem(500, 'INTERNAL'),
  unavailable: problem(503, 'UNAVAILABLE', { 'retry-after': '1' }),
  'forbidden-in-doubt': problem(503, 'FORBIDDEN'),
  reset: { kind: 'reset' },
  'cut-body': { kind: 'cut-body' },
  'redirect-302': redirect(302),
  'redirect-307': redirect(307),
  'maintenance-page': respond(200, '<html>Back soon</html>'),
  'foreign-200': respond(200, {}),
  'foreign-null': respond(200, null),
  'foreign-204': respond(204, ''),
  'foreign-403': respond(403, '<html>Blocked</html>'),
  'foreign-409': problem(409, 'VOID', {}, { type: 'about:blank' }),
  'foreign-422': respond(422, { code: 'DECLINED', reason: 'INSUFFICIENT_FUNDS' }),
  'foreign-502': respond(502, '<html>Bad gateway</html>', { 'retry-after': 'soon' }),
};

const FINAL = { INVALID: 400, FORBIDDEN: 403, NOT_FOUND: 404, TOO_LATE: 409, KEY_EXPIRED: 409, WOULD_DECLINE: 409, FUTURE_CODE: 422 };

const REFUSED_KEYS = {
  'non-ascii-key': ['@rent-Müller', '@rent-Möller'],
  'long-key': [`@${'k'.repeat(59)}`],
  'key-with-outer-spaces': [' @pay', '@pay '],
  'quoted-key': ['"@pay"'],
  'key-with-control-characters': ['@pay\n', '@a\tb', '@a\x7f'],
};

function aroundCommit(name: string, failure: Failure, build: (fault: Failure) => Omit<Scenario, 'name'>): Scenario[] {
  return [
    { name: `${name}-before-commit`, ...build(failure) },
    { name: `${name}-after-commit`, ...build({ ...failure, isAfterCommit: true }) },
  ];
}

function unsettled(fault: Failure, error: object, step: Partial<Step> = {}): Omit<Scenario, 'name'> {
  return { steps: [{ ...PAY, faults: [fault], error: { ...UNSETTLED, ...error }, ...step }], postings: fault.isAfterCommit ? 1 : 0 };
}

export const OUTCOME_SCENARIOS: readonly Scenario[] = [
  ...Object.entries(RETRIED).flatMap(([name, failure]) =>
    aroundCommit(name, failure, (fault) => ({
      steps: [{ ...PAY, faults: [fault], value: { legs: [LEG], ...(fault.isAfterCommit && { duplicate: true }) } }],
    })),
  ),
  ...(['silence', 'stalled-body', 'endless-body'] as const).flatMap((kind) =>
    aroundCommit(kind, { kind }, (fault) => ({ settings: { attemptTimeoutMs: 2_000 }, steps: [{ ...PAY, faults: [fault] }] })),
  ),
  ...Object.entries(FINAL).flatMap(([code, status]) =>
    aroundCommit(code.toLowerCase().replace('_', '-'), problem(status, code), (fault) =>
      unsettled(fault, { code, retryable: false, hint: /\w/ }),
    ),
  ),
  ...aroundCommit('wrong-cluster', problem(503, 'WRONG_CLUSTER'), (fault) => unsettled(fault, { code: 'WRONG_CLUSTER' })),
  ...aroundCommit('always-unauthenticated', problem(401, 'UNAUTHENTICATED'), (fault) =>
    unsettled(fault, { code: 'UNAUTHENTICATED' }, { faults: [fault, fault], otherwise: fault, attemptsMax: 4 }),
  ),
  ...Object.entries<Failure>({
    retries: problem(503, 'UNAVAILABLE'),
    wait: problem(429, 'RATE_LIMITED', { 'retry-after': '60' }),
    body: { kind: 'endless-body' },
  }).flatMap(([name, failure]) => [
    ...aroundCommit(`deadline-during-${name}`, failure, (otherwise) => ({
      settings: { deadlineMs: 1_000 },
      steps: [{ ...PAY, ...SOON, otherwise, attemptsMax: 30, error: { ...UNSETTLED, retryable: true } }],
    })),
    ...aroundCommit(`cancelled-during-${name}`, failure, (otherwise) => ({
      steps: [{ ...PAY, ...SOON, otherwise, cancelAfterMs: 500, error: { kind: /^(Unsettled|Cancelled)$/ } }],
    })),
  ]),
  { name: 'receipt-of-other-key', steps: [{ ...PAY, faults: [respond(200, { ...RECEIPT, key: '@other' })] }] },
  { name: 'receipt-of-other-partition', steps: [{ ...PAY, faults: [respond(200, { ...RECEIPT, partition: 2 })] }] },
  { name: 'receipt-with-other-status', steps: [{ ...PAY, faults: [respond(202, RECEIPT)] }] },
  { name: 'receipt-without-offset', steps: [{ ...PAY, faults: [respond(200, { key: '@pay', partition: 1 })] }] },
  { name: 'connection-refused', settings: { urls: ['<closed port>', '<proxy>'] }, steps: [PAY] },
  { name: 'own-http-client', settings: { ownHttpClient: true }, steps: [{ ...PAY, faults: [redirect(307), redirect(302)] }] },
  ...Object.entries({ '': [], '-after-lost-response': [RESET_AFTER_COMMIT] }).flatMap(([suffix, faults]) => [
    { name: `declined${suffix}`, steps: [{ ...PAY, args: UNFUNDED, faults, error: DECLINED }] },
    {
      name: `voided${suffix}`,
      steps: [
        { ...RESOLVE, faults, value: { kind: 'void' } },
        { ...PAY, faults, error: VOIDED },
      ],
    },
    { name: `key-reused${suffix}`, steps: [PAY, { ...PAY, args: { ...LEG, amount: '1' }, faults, error: REUSED }] },
  ]),
  {
    name: 'unknown-decline-reason',
    steps: [
      {
        ...PAY,
        args: UNFUNDED,
        faults: [{ kind: 'patch', fields: { reason: 'FUTURE', future: {} } }],
        error: { ...DECLINED, reason: 'FUTURE' },
      },
    ],
  },
  {
    name: 'resolve-after-unsettled',
    steps: [
      { ...PAY, faults: [{ ...problem(403, 'FORBIDDEN'), isAfterCommit: true }], error: UNSETTLED },
      { ...RESOLVE, faults: [respond(200, {}), respond(200, { kind: 'not-yet' })], value: { kind: 'committed', offset: POSITIVE } },
      { ...PAY, value: { duplicate: true } },
    ],
  },
  { name: 'hidden-retry', steps: [{ ...PAY, faults: [{ kind: 'hidden-retry', token: 'unknown' }], value: { duplicate: true } }] },
  { name: 'hidden-retries', steps: [{ ...PAY, otherwise: { kind: 'hidden-retry', token: 'unknown' }, error: UNSETTLED }], postings: 1 },

  ...Object.entries(REFUSED_KEYS).map(([name, keys]) => ({
    name,
    steps: keys.map((key) => ({ ...PAY, key, attemptsMax: 0, error: { kind: FAILED, text: /resolve/i } })),
  })),
  { name: 'empty-key', steps: [{ ...PAY, key: '', attemptsMax: 0, error: { kind: FAILED } }] },
  {
    name: 'unusual-keys',
    steps: [`@${'k'.repeat(58)}`, '"@a b,\\+%2F&?#/../<~'].flatMap((key) => [
      { ...PAY, key },
      { method: 'transaction', key, value: { key, status: 'committed' } },
    ]),
  },
  {
    name: 'any-key-in-lookups',
    steps: [
      { method: 'request', args: { method: 'POST', path: '/v1/transfer-batches', body: { transfers: [{ key: '@Müller', ...LEG }] } } },
      { method: 'resolve', key: '@Müller', value: { kind: 'committed' } },
      { method: 'resolve', key: '@Möller', value: { kind: 'void' } },
      { method: 'reverse', key: '@refund', args: { of: '@Müller' } },
      { method: 'transaction', key: '@Müller', value: { reversedBy: { key: '@refund' } } },
    ],
    postings: 2,
  },

  ...Object.entries({ file: 'tokenFile', callback: 'tokenCallback' }).map(
    ([name, setting]): Scenario => ({
      name: `token-${name}-rotated`,
      settings: { urls: ['<proxy>'], token: undefined, [setting]: '<token file>' },
      steps: [{ ...PAY, faults: [{ kind: 'rotate-token' }] }],
    }),
  ),
  ...Object.entries({
    'token-file-read-for-each-attempt': { setting: 'tokenFile', failure: problem(503, 'UNAVAILABLE') },
    // Beyond --max-failed-auth, an expired token gets 429.
    'token-callback-throttled': { setting: 'tokenCallback', failure: problem(429, 'RATE_LIMITED') },
  }).map(
    ([name, { setting, failure }]): Scenario => ({
      name,
      settings: { urls: ['<proxy>'], token: undefined, [setting]: '<token file>' },
      steps: [{ ...PAY, faults: [{ kind: 'rotate-token', failure }], attemptsMax: 2 }],
    }),
  ),
  {
    name: 'token-expired-after-lost-response',
    ...unsettled(RESET_AFTER_COMMIT, { code: 'UNAUTHENTICATED' }, { otherwise: problem(401, 'UNAUTHENTICATED') }),
  },
  { name: 'tls-token', settings: { urls: '<gateways>', ca: '<ca>' }, steps: [PAY] },
  {
    name: 'tls-client-certificate',
    settings: { urls: '<gateways>', ca: '<ca>', certificate: '<certificate>', privateKey: '<private key>', token: undefined },
    steps: [PAY, { method: 'transaction', key: '@pay', value: { caller: 'operator' } }],
  },
  {
    name: 'tls-untrusted-server',
    settings: { urls: '<gateways>', ca: '<other ca>' },
    steps: [
      { ...PAY, error: { ...UNSETTLED, code: 'UNAUTHENTICATED', retryable: false, text: /trusted certificate/ } },
      { method: 'tail', args: { account: '@shop', count: 1 }, error: { kind: FAILED, retryable: false } },
    ],
    postings: 0,
  },
  { name: 'tls-one-untrusted-server', settings: { urls: ['<untrusted server>', '<gateway>'], ca: '<ca>' }, steps: [PAY] },
  {
    name: 'tls-untrusted-server-beside-outage',
    settings: { urls: ['<untrusted server>', '<proxy>'], ca: '<ca>' },
    steps: [{ ...PAY, faults: Array(3).fill(problem(503, 'UNAVAILABLE')) }],
  },
  {
    name: 'scoped-caller',
    settings: { token: '<scoped token>' },
    grant: { keyPrefix: '@pay', debit: ['@bank'], credit: ['@shop'], read: ['@shop'] },
    steps: [
      { ...PAY, faults: [RESET_AFTER_COMMIT], value: { balances: { '@shop': '1200', '@bank': null } } },
      { ...PAY, key: '@other', error: { kind: 'Unsettled', code: 'FORBIDDEN', retryable: false } },
      { ...RESOLVE, value: { kind: 'committed' } },
      { method: 'get', args: { id: '@bank' }, error: { kind: FAILED, code: 'FORBIDDEN' } },
      { method: 'tail', args: { account: '@shop', count: 2 }, value: { items: [{ key: null }, { key: '@pay' }] } },
      { method: 'tail', args: { account: '@bank', count: 1 }, error: { kind: FAILED, code: 'FORBIDDEN' } },
    ],
    postings: 1,
  },
];
