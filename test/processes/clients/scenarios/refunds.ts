// Partial refunds and reinstatements. No value of an amount may turn a partial refund into a full one.
import { LEG, PAY, POSITIVE, RESET_AFTER_COMMIT, type Scenario, type Step } from './scenario.ts';

const SALE = {
  ...PAY,
  args: {
    legs: [
      { ...LEG, amount: '1000' },
      { from: '@shop', to: '@empty', amount: '30' },
    ],
  },
};
const EXCEEDS = { kind: 'Declined', reason: 'EXCEEDS_ORIGINAL' };
const INVALID = { kind: 'Unsettled', code: 'INVALID', retryable: false, text: /`[\w.[\]]*amounts`/ };
const PARTIAL = { partlyReverses: [{ key: '@pay', offset: POSITIVE }], reverses: [] };
const REINSTATEMENT = { reinstates: [{ key: '@1' }], reverses: [] };

function refund(key: string, fields: object): Step {
  return { method: 'reverse', key, args: { of: '@pay', ...fields } };
}

function refundOperation(key: string, fields: object): Step {
  return { method: 'submit', key, args: { type: 'refund', operations: [{ reverse: { of: '@pay', ...fields } }] } };
}

function refundRequest(key: string, fields: object): Step {
  return { method: 'request', key, args: { method: 'POST', path: '/v1/reversals', body: { of: '@pay', ...fields } } };
}

function left(...reversible: string[]): Step {
  return { method: 'transaction', key: '@pay', value: { reversible } };
}

/** It uses only what the first release of each client has. */
export const UNTYPED_REFUNDS: Scenario = {
  name: 'refunds-through-request',
  steps: [
    PAY,
    refundRequest('@1', { amount: '200' }),
    { ...refundRequest('@2', { amount: '1001' }), error: EXCEEDS },
    { method: 'resolve', key: '@2', value: { kind: 'void', declined: { reason: 'LIMIT_EXCEEDED', exactReason: EXCEEDS.reason } } },
    { method: 'transaction', key: '@2', value: { status: 'declined', declined: { reason: EXCEEDS.reason } } },
    { method: 'transaction', key: '@pay', value: { reversedBy: null } },
    { ...refund('@3', {}), value: { legs: [{ amount: '1000' }] } },
    { method: 'statement', args: { id: '@shop' }, value: [{}, { reverses: [] }, { reverses: [{ key: '@pay' }] }] },
    { method: 'tail', args: { account: '@shop', count: 4 }, value: { items: [{}, {}, { key: '@1' }, { key: '@3' }] } },
  ],
};

export const REFUND_SCENARIOS: readonly Scenario[] = [
  UNTYPED_REFUNDS,
  ...Object.entries({ refund, 'refund-operation': refundOperation }).flatMap(([name, call]): Scenario[] => [
    {
      name: `${name}-in-parts`,
      steps: [
        SALE,
        { ...call('@1', { amount: '333' }), faults: [RESET_AFTER_COMMIT], value: { legs: [{ amount: '9' }, { amount: '333' }] } },
        { ...call('@1', { amount: '334' }), error: { kind: 'KeyReused' } },
        { ...call('@2', { amounts: ['200', '0'] }), faults: [RESET_AFTER_COMMIT] },
        left('467', '21'),
        { ...call('@3', { amount: '468' }), error: EXCEEDS },
        call('@4', {}),
        left('0', '0'),
        { ...call('@5', { of: '@1', reinstate: true }), faults: [RESET_AFTER_COMMIT] },
        left('333', '9'),
      ],
    },
    {
      name: `${name}-of-nothing`,
      steps: [
        SALE,
        ...[{ amount: '0' }, { amounts: [] }, { amounts: ['0', '0'] }, { amounts: ['1'] }].map((fields) => ({
          ...call('@1', fields),
          error: INVALID,
        })),
        call('@1', { amount: '1', reinstate: false }),
        left('999', '30'),
      ],
    },
  ]),
  {
    name: 'refund-links',
    steps: [
      { ...PAY, args: { ...LEG, amount: `${2n ** 100n}` } },
      refund('@1', { amounts: [`${2n ** 99n + 1n}`] }),
      left(`${2n ** 99n - 1n}`),
      refund('@2', { of: '@1', reinstate: true }),
      { method: 'transaction', key: '@pay', value: { reversalOffsets: [POSITIVE, POSITIVE] } },
      {
        method: 'transaction',
        key: '@1',
        value: { ...PARTIAL, reversedBy: { key: '@2' }, refundedLegs: [{ leg: 0, offset: POSITIVE, originalLeg: 0 }] },
      },
      { method: 'statement', args: { id: '@shop' }, value: [{ partlyReverses: [] }, PARTIAL, REINSTATEMENT] },
      { method: 'tail', args: { account: '@shop', count: 4 }, value: { items: [{}, {}, PARTIAL, REINSTATEMENT] } },
    ],
  },
];
