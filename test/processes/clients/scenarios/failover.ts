// Which gateway later calls use, after the caller has stopped waiting for a call.
import { type Fault, PAY, type Scenario, type Step } from './scenario.ts';

/** The most that a client counts for one attempt, so a late timer does not change the result. */
const TIMEOUT_MS = 2_000;
const FROZEN: Fault = { kind: 'silence' };
const ABANDONED = { kind: /^(Unsettled|Error|Cancelled)$/ };
const TAIL = { method: 'tail', args: { account: '@shop', count: 100 } };

function pays(gateway: number): Step {
  return { ...PAY, gateway };
}

function cancels(gateway: number, step: Partial<Step> = {}): Step {
  return { ...PAY, gateway, otherwise: FROZEN, cancelAfterMs: TIMEOUT_MS, error: ABANDONED, ...step };
}

function expires(gateway: number): Step {
  return { ...PAY, gateway, copies: 4, otherwise: FROZEN, error: { kind: 'Unsettled', retryable: true } };
}

/** A first payment loads the client's code, so that a call is not cancelled before it is sent. */
function scenario(name: string, steps: readonly Step[], settings: Scenario['settings'] = {}): Scenario {
  return { name: `failover-${name}`, settings, steps: [pays(0), ...steps] };
}

export const FAILOVER_SCENARIOS: readonly Scenario[] = [
  scenario('from-frozen-gateway', [cancels(0), pays(1)]),
  scenario('from-crawling-gateway', [
    cancels(0, { key: '@late', otherwise: { kind: 'endless-body', isAfterCommit: true } }),
    { ...pays(1), key: '@late' },
  ]),
  scenario('after-cancelled-read', [
    { method: 'get', args: { id: '@shop' }, otherwise: FROZEN, cancelAfterMs: TIMEOUT_MS, error: ABANDONED },
    pays(1),
  ]),
  scenario('after-unanswered-tail', [{ ...TAIL, otherwise: FROZEN, cancelAfterMs: TIMEOUT_MS, error: ABANDONED }, pays(1)]),
  scenario('not-after-idle-tail', [{ ...TAIL, cancelAfterMs: 3 * TIMEOUT_MS, error: ABANDONED }, pays(0)]),
  scenario('not-back-after-cancellation', [cancels(0), cancels(1, { cancelAfterMs: 200 }), pays(1)]),
  scenario('not-back-after-occasional-timeouts', [cancels(0), ...[1, 2, 3].flatMap(() => [cancels(1), pays(1)])]),
  scenario('not-back-after-concurrent-deadlines', [expires(0), expires(1), pays(1)], { deadlineMs: 3 * TIMEOUT_MS }),
  scenario('not-back-after-attempt-timeout', [{ ...PAY, faults: [FROZEN] }, cancels(1), pays(1)], { attemptTimeoutMs: 3 * TIMEOUT_MS }),
  scenario('not-back-by-way-of-closed-port', [cancels(0), cancels(1, { cancelAfterMs: 200 }), pays(1)], {
    urls: ['<proxy>', '<other proxy>', '<closed port>'],
  }),
  scenario('back-after-repeated-timeouts', [cancels(0), ...[1, 2, 3].map(() => cancels(1, { cancelAfterMs: 1.5 * TIMEOUT_MS })), pays(0)]),
  scenario(
    'back-past-closed-port',
    [cancels(0), cancels(1, { cancelAfterMs: 200 }), ...[1, 2, 3].map(() => cancels(1, { cancelAfterMs: 1.5 * TIMEOUT_MS })), pays(0)],
    {
      urls: ['<proxy>', '<other proxy>', '<closed port>'],
    },
  ),
  {
    name: 'failover-of-report-after-attempt-timeout',
    settings: { attemptTimeoutMs: TIMEOUT_MS },
    steps: [{ method: 'totals', args: { prefix: '@' }, faults: [FROZEN] }],
  },
];
