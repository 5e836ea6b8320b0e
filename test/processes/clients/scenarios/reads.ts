// Reads, iterators and tails.
import {
  FAILED,
  type Fault,
  LEG,
  PAY,
  POSITIVE,
  payments,
  problem,
  problemDocument,
  redirect,
  respond,
  type Scenario,
} from './scenario.ts';

const GET = { method: 'get', args: { id: '@shop' } };
const SHOP = { id: '@shop', asset: 'EUR/2', balance: '0' };
const STATEMENT = { method: 'statement', args: { id: '@shop' } };
const KEYS = [{ key: '@1' }, { key: '@2' }, { key: '@3' }];
const RENTS = Array.from({ length: 64 }, (_, at) => ({ key: `@${at}`, data: `Miete für ${at}` }));
const PASS: Fault = { kind: 'pass' };
const ONE_ITEM: Fault = { kind: 'pass', limit: 1 };
const SHORT_PAGES: readonly Fault[] = [ONE_ITEM, { kind: 'empty-page' }, { kind: 'empty-page' }, ONE_ITEM];
const PERIOD = { since: '2020-01-01T02:00:00+02:00', until: '2100-01-01T00:00:00Z' };
/** Its first transaction opened the account. */
const TAIL = { method: 'tail', args: { account: '@shop', count: 4 } };
const TAILED = { items: [{ type: 'ledgerline.account.open' }, ...KEYS] };
const SEPARATORS = '💶\u2028a\u2029b\u0085c';

function problemEvent(status: number, code: string, fields = {}): Fault {
  const text = `retry: 10\n\n: heartbeat\n\nevent: problem\ndata: ${JSON.stringify({ ...problemDocument(status, code), ...fields })}\n\n`;
  return respond(200, text, { 'content-type': 'text/event-stream; charset=utf-8' });
}

function cut(ending: 'reset' | 'end' | 'silence', missingBytes: number): Fault {
  return { kind: 'events', count: 1, missingBytes, ending };
}

export const READ_SCENARIOS: readonly Scenario[] = [
  {
    name: 'absent',
    steps: [
      ...['get', 'getHold'].map((method) => ({ method, args: { id: '@missing' }, value: null })),
      ...['transaction', 'getState'].map((method) => ({ method, key: '@missing', value: null })),
      { ...STATEMENT, value: [] },
      { ...STATEMENT, args: { id: '@missing' }, error: { kind: FAILED, code: 'NOT_FOUND' } },
    ],
  },
  ...Object.entries<readonly Fault[]>({
    'foreign-404': [respond(404, '<html>Not found</html>'), respond(404, { code: 'NOT_FOUND' })],
    'foreign-200': [respond(200, '<html>Back soon</html>'), respond(200, {}), respond(200, null)],
    failures: [problem(503, 'UNAVAILABLE'), { kind: 'cut-body' }, redirect(302)],
  }).map(([name, faults]) => ({ name: `${name}-on-read`, steps: [{ ...GET, faults, value: SHOP }] })),
  {
    name: 'unknown-route-on-read',
    steps: [
      { ...GET, faults: [problem(404, 'NOT_FOUND', {}, { detail: 'there is no route GET "/v1/accounts/-"' })], error: { kind: FAILED } },
    ],
  },
  {
    name: 'wrong-cluster-on-read',
    steps: [{ ...GET, faults: [problem(503, 'WRONG_CLUSTER')], error: { kind: FAILED, code: 'WRONG_CLUSTER' } }],
  },
  {
    name: 'unknown-fields-and-values',
    steps: [
      { ...GET, faults: [{ kind: 'patch', fields: { future: [{}], status: 'future', balance: '7' } }], value: { balance: '7' } },
      {
        ...PAY,
        faults: [{ kind: 'patch', fields: { future: 1.5, holds: [{ ...LEG, state: 'future', future: null }] } }],
        value: { holds: [LEG] },
      },
    ],
  },
  {
    name: 'totals',
    steps: [
      PAY,
      { method: 'totals', args: { prefix: '@' }, value: { assets: { 'EUR/2': { debits: '1200', credits: '1200', balance: '0' } } } },
    ],
  },
  {
    name: 'request',
    steps: [
      { method: 'request', args: { method: 'GET', path: '/v1/caller' }, faults: [problem(503, 'UNAVAILABLE')], value: { role: 'admin' } },
      { method: 'request', key: '@pay', args: { method: 'POST', path: '/v1/transfers', body: LEG }, faults: [respond(200, {})] },
      { method: 'request', args: { method: 'GET', path: '/v1/keys/-', query: { key: '@pay' } }, value: { kind: 'committed' } },
      { method: 'request', args: { method: 'GET', path: '/v1/missing' }, error: { kind: FAILED, code: 'NOT_FOUND' } },
    ],
    postings: 1,
  },
  {
    name: 'request-of-file',
    steps: [
      PAY,
      {
        method: 'request',
        args: { method: 'GET', path: '/v1/accounts/-/statement', query: { id: '@shop', format: 'csv' } },
        faults: [respond(200, '<html>Back soon</html>')],
        attemptsMax: 2,
        value: /:pay,/,
      },
    ],
  },
  {
    name: 'empty-pages',
    steps: [
      ...payments(3, { tags: { order: '@17', shop: 'a b' } }),
      ...KEYS.map(({ key }) => ({ method: 'hold', key: `${key}h`, args: { id: `${key}h`, ...LEG } })),
      ...[
        { ...STATEMENT, value: ['1', '3', '6'].map((balance) => ({ balance, counterparty: '@bank', timestamp: POSITIVE })) },
        { ...STATEMENT, args: { id: '@shop', newestFirst: true }, value: KEYS.toReversed() },
        { method: 'list', args: { prefix: '@' }, value: [{ id: '@bank' }, { id: '@empty' }, { id: '@shop' }] },
        { method: 'holds', args: { id: '@shop' }, value: KEYS.map(({ key }) => ({ id: `${key}h` })) },
        { method: 'transactions', args: { tags: { order: '@17', shop: 'a b' } }, value: KEYS },
        {
          method: 'movements',
          args: { ...PERIOD, prefix: '@' },
          value: [{ closing: '-6' }, { closing: '0' }, { opening: '0', credits: '6' }],
        },
      ].map((step) => ({ ...step, faults: SHORT_PAGES })),
    ],
  },
  {
    name: 'statement-with-data',
    steps: [
      ...RENTS.map(({ key, data }) => ({ ...PAY, key, args: { ...LEG, data } })),
      // On a slow machine, the gateway ends a page early.
      { ...STATEMENT, args: { id: '@shop', withData: true }, attemptsMax: 2, value: RENTS },
      { ...STATEMENT, args: { id: '@shop', withData: true, pageSize: 32 }, faults: [PASS, PASS], value: RENTS },
      { ...STATEMENT, value: RENTS.map(() => ({ data: null })) },
      { ...STATEMENT, args: { id: '@shop', pageSize: 1_001 }, error: { kind: FAILED, code: 'INVALID' } },
    ],
  },
  {
    name: 'page-without-next',
    steps: [...payments(3), { ...STATEMENT, faults: [ONE_ITEM, respond(200, { items: [] }), { kind: 'cut-body' }], value: KEYS }],
  },
  {
    name: 'page-refused',
    steps: [
      ...payments(2),
      { ...STATEMENT, faults: [ONE_ITEM, problem(409, 'OTHER_HISTORY')], error: { kind: FAILED, code: 'OTHER_HISTORY' } },
    ],
  },

  {
    name: 'tail-place',
    steps: [
      ...payments(3),
      { ...TAIL, args: { account: '@shop', count: 2 } },
      { ...TAIL, args: { account: '@shop', count: 2, after: '<last place>' }, faults: [cut('end', 20)], value: { items: KEYS.slice(1) } },
    ],
  },
  ...Object.entries({
    cut: [cut('reset', 20), cut('end', 20), cut('end', 1)],
    'retryable-problems': [problemEvent(503, 'UNAVAILABLE'), cut('end', 20), problemEvent(429, 'TOO_MANY_STREAMS')],
    'token-expiries': [1, 2, 3].flatMap(() => [problemEvent(401, 'UNAUTHENTICATED'), cut('end', 20)]),
    'foreign-responses': [respond(200, '<html>Back soon</html>'), respond(403, '<html>Blocked</html>'), redirect(302)],
  }).map(([name, faults]) => ({ name: `tail-${name}`, steps: [...payments(3), { ...TAIL, faults, value: TAILED }] })),
  {
    name: 'tail-continues-after-error',
    steps: [
      ...payments(3),
      { ...TAIL, args: { ...TAIL.args, ignoredErrors: 1 }, faults: [cut('end', 20), problem(403, 'FORBIDDEN')], value: TAILED },
      { ...TAIL, args: { ...TAIL.args, ignoredErrors: 1 }, otherwise: problem(403, 'FORBIDDEN'), error: { code: 'FORBIDDEN' } },
    ],
  },
  {
    name: 'tail-outlasts-attempt-timeout',
    settings: { attemptTimeoutMs: 6_000 },
    steps: [{ ...TAIL, cancelAfterMs: 8_000, attemptsMax: 1, error: { kind: /^(Error|Cancelled)$/ } }],
  },
  {
    name: 'tail-silence',
    settings: { silenceMs: 2_000 },
    steps: [...payments(3), { ...TAIL, faults: [cut('silence', 20)], value: TAILED }],
  },
  ...Object.entries({ 'line-separators': SEPARATORS, 'long-line': 'x'.repeat(100_000) }).map(
    ([name, data]): Scenario => ({
      name: `tail-${name}`,
      steps: [
        ...payments(1, { data }),
        {
          ...TAIL,
          args: { account: '@shop', count: 2 },
          otherwise: { kind: 'events', count: 2, missingBytes: 1, ending: 'end' },
          value: { items: [{}, { data, legs: [{ amount: '1' }] }] },
        },
      ],
    }),
  ),
  {
    name: 'tail-restored-offset',
    steps: [{ restoredOffset: 0 }, { restoredOffset: 15 }, {}].flatMap((fields) =>
      [problem(409, 'OTHER_HISTORY', {}, fields), problemEvent(409, 'OTHER_HISTORY', fields)].map((fault) => ({
        ...TAIL,
        args: { account: '@shop', count: 1 },
        faults: [fault],
        error: { kind: FAILED, code: 'OTHER_HISTORY', restoredOffset: null, ...fields },
      })),
    ),
  },
  ...Object.entries({ FORBIDDEN: 403, COMPACTED: 410, OTHER_HISTORY: 409, WRONG_CLUSTER: 503 }).map(([code, status]) => ({
    name: `tail-${code.toLowerCase().replace('_', '-')}`,
    steps: [problem(status, code), problemEvent(status, code)].map((fault) => ({
      ...TAIL,
      args: { account: '@shop', count: 1 },
      faults: [fault],
      error: { kind: FAILED, code },
    })),
  })),
];
