// What happens around the calls of a service: task queues, its own timeouts, renewed certificates and faulty keys.
import { LEG, PAY, problem, type Scenario, type Step, type TlsFiles, UNFUNDED } from './scenario.ts';

/** On the client of partition 1. */
const RESOLVE_ERROR = { method: 'resolveError', args: { error: '<last error>' } };
const IN_DOUBT = { ...PAY, partition: 2, error: { kind: 'Unsettled', key: '@pay', partition: 2 } };
const REFUSED = problem(403, 'FORBIDDEN');
const WARNINGS = { method: 'warnings', args: { prefix: '@' } };

function paysAs(caller: string, key: string, files: TlsFiles): Step[] {
  return [
    { ...PAY, key, files },
    { method: 'transaction', key, value: { caller } },
  ];
}

const RESOLVE_VOID = { method: 'resolve', key: '@pay', value: { kind: 'void' } };

export const PAID_ELSEWHERE: Scenario = {
  name: 'void-key-paid-elsewhere',
  steps: [
    { ...PAY, partition: 2 },
    { ...RESOLVE_VOID, partition: 1, attemptsMax: 1 },
    { ...RESOLVE_VOID, key: '@unused' },
    { ...WARNINGS, value: [] },
    RESOLVE_VOID,
    { ...WARNINGS, value: [/void in partition 1, but is used in partition 2/] },
  ],
};

export const SERVICE_SCENARIOS: readonly Scenario[] = [
  PAID_ELSEWHERE,
  {
    name: 'void-key-with-failed-lookup',
    steps: [
      { ...RESOLVE_VOID, faults: [{ kind: 'pass' }, REFUSED] },
      { ...WARNINGS, value: [] },
      { ...RESOLVE_VOID, faults: [{ kind: 'pass' }, problem(400, 'INVALID', {}, { detail: 'in several partitions' })] },
      { ...RESOLVE_VOID, faults: [{ kind: 'pass' }], otherwise: { kind: 'silence' } },
      { ...WARNINGS, value: [/in several partitions/, /may be used in another/] },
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
      ...['@vanilla', '@Nonesuch', '@annulled', '@none', '@null7', '@100%'].map((key) => ({ ...PAY, key })),
      { ...WARNINGS, value: [] },
      ...['@payout_None', '@other-None', '@refund:<nil>', '@null-1', '@a%!d(MISSING)'].map((key) => ({ ...PAY, key })),
      { method: 'transferMany', args: { transfers: ['@fee', '@fee.undefined'].map((key) => ({ key, ...LEG })) } },
      { ...WARNINGS, value: [/payout_None/, /refund:<nil>/, /null-1/, /MISSING/, /fee.undefined/] },
    ],
    postings: 13,
  },
];
