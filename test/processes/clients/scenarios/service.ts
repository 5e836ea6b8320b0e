// What happens around the calls of a service: task queues, its own timeouts, renewed certificates and faulty keys.
import { LEG, PAY, POSITIVE, problem, RESET_AFTER_COMMIT, type Scenario, type Step, type TlsFiles, UNFUNDED } from './scenario.ts';

/** On the client of partition 1. */
const RESOLVE_ERROR = { method: 'resolveError', args: { error: '<last error>' } };
const IN_DOUBT = { ...PAY, partition: 2, error: { kind: 'Unsettled', key: '@pay', partition: 2 } };
const HAS_PAID = { kind: 'KeyReused', offset: POSITIVE, text: /^(?!.*replaces).*has paid.*earlier attempt of this request/s };
const REFUSED = problem(403, 'FORBIDDEN');

function paysAs(caller: string, key: string, files: TlsFiles): Step[] {
  return [
    { ...PAY, key, files },
    { method: 'transaction', key, value: { caller } },
  ];
}

const RESOLVE_VOID = { method: 'resolve', key: '@pay', value: { kind: 'void' } };

const RESOLVE_PAID = { ...RESOLVE_VOID, value: { kind: 'committed', partition: 2 } };

export const PAID_ELSEWHERE: Scenario = {
  name: 'key-paid-in-another-partition',
  steps: [
    { ...PAY, partition: 2 },
    RESOLVE_PAID,
    { ...RESOLVE_VOID, partition: 1 },
    RESOLVE_PAID,
    { ...RESOLVE_VOID, key: '@unused' },
    { ...PAY, key: '@unused', partition: 2, error: { kind: 'Voided' } },
  ],
};

const post = (key: string, body: object) => ({ method: 'request', key, args: { method: 'POST', path: '/v1/transfers', body } });
const refusal = (text: RegExp) => ({ attemptsMax: 1, error: { kind: 'Unsettled', code: 'INVALID', retryable: false, text } });

/** It also runs with the clients of the last release, which must report these errors without a retry. */
export const REFUSED_WRITES: Scenario = {
  name: 'refused-writes',
  steps: [
    { ...PAY, key: '@fee:undefined', ...refusal(/may already have paid, so first call .*resolve/) },
    { ...PAY, key: '@k, @k', ...refusal(/may already have paid, so first call .*resolve/) },
    { ...post('@time', { ...LEG, effectiveAt: '0001-01-01T00:00:00Z' }), ...refusal(/keep the key/) },
    { ...PAY, key: '@fee-None', faults: [RESET_AFTER_COMMIT], error: HAS_PAID },
  ],
  postings: 1,
};

const revoke = (key: string) => ({ method: 'request', key, args: { method: 'DELETE', path: '/v1/grants/-', query: { name: '@nobody' } } });
const lookUp = (key: string) => ({ method: 'request', args: { method: 'GET', path: '/v1/keys/-', query: { key } } });
const TOTALS = { method: 'GET', path: '/v1/totals', query: { prefix: '@' } };
const OMITS_PARTITION = { code: 'INVALID', hint: /partition\(n\)/ };
const NO_DEBITS = { assets: { 'EUR/2': { debits: '0' } } };

export const SERVICE_SCENARIOS: readonly Scenario[] = [
  PAID_ELSEWHERE,
  {
    name: 'reads-without-a-chosen-partition',
    steps: [
      { ...PAY, partition: 2 },
      { method: 'transaction', key: '@pay', value: { status: 'committed', partition: 2 } },
      { method: 'transaction', key: '@pay', partition: 1, value: null },
      { method: 'totals', args: { prefix: '@' }, error: OMITS_PARTITION },
      { method: 'list', args: { prefix: '@' }, error: OMITS_PARTITION },
      { method: 'totals', args: { prefix: '@' }, partition: 1, value: NO_DEBITS },
      { method: 'request', args: TOTALS, error: OMITS_PARTITION },
      { method: 'request', args: TOTALS, partition: 1, value: NO_DEBITS },
      { method: 'request', args: { method: 'GET', path: '/v1/caller' }, partition: 1, value: { name: 'admin' } },
    ],
  },
  REFUSED_WRITES,
  {
    name: 'revocation-in-all-partitions',
    steps: [
      revoke('@all'),
      { ...lookUp('@all'), partition: 2, value: { kind: 'committed' } },
      { ...revoke('@one'), partition: 1 },
      { ...lookUp('@one'), partition: 2, value: { kind: 'not-yet' } },
    ],
  },
  {
    name: 'serialized-error-of-resolve-in-all-partitions',
    steps: [
      { ...PAY, partition: 2 },
      { method: 'resolve', key: '@pay', faults: [REFUSED], error: { kind: 'Unsettled', key: '@pay' } },
      { ...RESOLVE_ERROR, partition: 1, value: RESOLVE_PAID.value },
    ],
  },
  {
    name: 'key-with-a-space-or-a-plus',
    steps: [
      { ...PAY, key: '@a+b' },
      { ...RESOLVE_VOID, key: '@a b' },
      { method: 'resolve', key: '@a+b', value: { kind: 'committed' } },
    ],
  },
  {
    name: 'serialized-error-of-paid-key',
    steps: [
      { ...IN_DOUBT, faults: [{ ...REFUSED, isAfterCommit: true }] },
      { ...RESOLVE_ERROR, faults: [REFUSED], error: IN_DOUBT.error },
      { ...RESOLVE_ERROR, value: { kind: 'committed', partition: 2 } },
    ],
  },
  {
    name: 'serialized-error-of-unpaid-key',
    steps: [
      { ...IN_DOUBT, faults: [REFUSED] },
      { ...RESOLVE_ERROR, value: { kind: 'void' } },
      { ...IN_DOUBT, error: { kind: 'Voided' } },
      PAY,
    ],
  },
  {
    name: 'serialized-error-of-decline',
    steps: [
      { ...IN_DOUBT, args: UNFUNDED, error: { kind: 'Declined' } },
      { ...RESOLVE_ERROR, value: { kind: 'void', declined: { reason: 'INSUFFICIENT_FUNDS' } } },
    ],
  },
  {
    name: 'serialized-error-without-key',
    steps: [
      { method: 'get', args: { id: '@shop' }, faults: [REFUSED], error: { code: 'FORBIDDEN' } },
      { ...RESOLVE_ERROR, attemptsMax: 0, error: { text: /key/ } },
    ],
  },
  ...(['silence', 'stalled-body'] as const).map((kind) => ({
    name: `cancelled-calls-repeated-after-${kind}`,
    steps: [
      { ...PAY, copies: 4, otherwise: { kind, isAfterCommit: true }, cancelAfterMs: 500, error: { kind: /^(Unsettled|Cancelled)$/ } },
      { ...PAY, copies: 4 },
    ],
    postings: 4,
  })),
  {
    name: 'tls-renewed-certificate',
    files: { certificate: '<certificate>', key: '<private key>' },
    settings: {
      urls: '<gateways>',
      ca: '<ca>',
      certificate: '<certificate file>',
      privateKey: '<key file>',
      token: undefined,
      deadlineMs: 30_000,
    },
    steps: [
      ...paysAs('operator', '@before', {}),
      ...paysAs('operator', '@mismatched', { certificate: '<renewed certificate>' }),
      ...paysAs('operator', '@missing', { key: null }),
      ...paysAs('renewed', '@after', { key: '<renewed key>' }),
    ],
  },
  {
    name: 'tls-renewed-ca',
    files: { ca: '<other ca>' },
    settings: { urls: '<gateways>', ca: '<ca file>' },
    steps: [
      { ...PAY, error: { retryable: false } },
      { ...PAY, files: { ca: '<ca>' } },
      { ...PAY, files: { ca: '<private key>' } },
      { ...PAY, files: { ca: '<other ca>' }, error: { retryable: false } },
    ],
  },
  {
    name: 'key-with-missing-value',
    steps: [
      ...['@vanilla', '@Nonesuch', '@annulled', '@null7', '@100%'].map((key) => ({ ...PAY, key, faults: [RESET_AFTER_COMMIT] })),
      ...['@payout_None', '@refund:<nil>', '@null-1', '@a%!d(MISSING)'].flatMap((key) => [
        { ...PAY, key },
        { ...PAY, key, error: HAS_PAID },
      ]),
      { ...PAY, key: '@fee:undefined', attemptsMax: 1, error: { kind: 'Unsettled', code: 'INVALID', text: /^(?!.*same key).*resolve/s } },
    ],
  },
];
