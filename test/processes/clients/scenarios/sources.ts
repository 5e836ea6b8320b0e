// Payments from several accounts, in every request that has a leg. A limit of zero is still a limit.
import { PAY, RESET_AFTER_COMMIT, type Scenario } from './scenario.ts';

const OPEN_CREDIT = { method: 'open', args: { accounts: [{ id: '@credit', asset: 'EUR/2', min: '-100' }] } };
const SOURCED = { sources: [{ account: '@empty' }, { account: '@credit', atMost: '5' }, { account: '@bank' }], to: '@shop', amount: '12' };
const SPLIT = {
  legs: [
    { from: '@credit', amount: '5' },
    { from: '@bank', amount: '7' },
  ],
};
const SWEEP = { ...SOURCED, sources: [{ account: '@credit', keep: '-3' }], upTo: true };
const DECLINED = { kind: 'Declined', reason: 'INSUFFICIENT_FUNDS' };

export const SOURCE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'sources-in-order',
    steps: [
      OPEN_CREDIT,
      { ...PAY, args: SOURCED, faults: [RESET_AFTER_COMMIT], value: SPLIT },
      { ...PAY, key: '@legs', args: { legs: [SOURCED] }, value: SPLIT },
      { method: 'transferMany', args: { transfers: [{ key: '@item', ...SOURCED }] }, value: [{ value: SPLIT }] },
      { method: 'submit', key: '@operation', args: { type: 'sale', operations: [{ transfer: SOURCED }] }, value: SPLIT },
    ],
  },
  {
    name: 'sources-with-zero-limits',
    steps: [
      OPEN_CREDIT,
      { ...PAY, key: '@1', args: { ...SOURCED, sources: [{ account: '@credit', atMost: '0' }] }, error: DECLINED },
      { ...PAY, key: '@2', args: { ...SOURCED, sources: [{ account: '@credit', keep: '0' }] }, error: DECLINED },
      { ...PAY, args: { ...SOURCED, sources: [] }, error: { code: 'INVALID', text: /`sources` is empty/ } },
    ],
  },
  {
    name: 'sources-up-to',
    steps: [
      OPEN_CREDIT,
      { ...PAY, key: '@1', args: { ...SWEEP, atLeast: '4' }, error: DECLINED },
      { ...PAY, args: { ...SWEEP, atLeast: '3' }, faults: [RESET_AFTER_COMMIT], value: { legs: [{ amount: '3' }] } },
    ],
  },
];
