// Every method that writes, with its arguments and results, and the rules for batches.
import {
  type Fault,
  LEG,
  PAY,
  POSITIVE,
  problem,
  problemDocument,
  RESET_AFTER_COMMIT,
  respond,
  type Scenario,
  type Step,
  UNFUNDED,
} from './scenario.ts';

const AMOUNT_MAX = `${2n ** 128n - 1n}`;
const HOLD = { method: 'hold', key: '@hold', args: { id: '@auth', ...LEG } };
const ODD_ID = '@a/../ü+%2F&b=?#';
const PAID = { value: { offset: POSITIVE } };
const DECLINED = { error: { kind: 'Declined', key: '@c', reason: 'INSUFFICIENT_FUNDS' } };
const UNSETTLED = { error: { kind: 'Unsettled' } };
const BATCH = {
  method: 'transferMany',
  args: {
    transfers: [
      { key: '@a', ...LEG },
      { key: '@b', ...LEG },
      { key: '@c', ...UNFUNDED },
    ],
  },
};
const KEYS = ['@a', '@b', '@c'];
/** One transfer more than a request can have. The tails do not read this partition. */
const TWO_BATCHES = {
  method: 'transferMany',
  partition: 2,
  args: { transfers: Array.from({ length: 1_001 }, (_, at) => ({ key: `@${at}`, ...LEG })) },
};

/** Each call first gets a proxy's own 200, and then loses the gateway's response. */
function unreliable(...steps: readonly Step[]): Step[] {
  return steps.map((step) => ({ faults: [respond(200, {}), RESET_AFTER_COMMIT], ...step }));
}

function failedItem(item: number | readonly number[], status: number, code: string): Fault {
  return { kind: 'patch', item, fields: { ok: false, receipt: undefined, error: problemDocument(status, code) } };
}

function forgedItem(fields: object): Fault {
  const receipt = { partition: 1, offset: 1, duplicate: false, durable: true, key: '@c', ...fields };
  return { kind: 'patch', item: 2, fields: { ok: true, error: undefined, receipt } };
}

const WITH_RECEIPTS: readonly Scenario[] = [
  {
    name: 'open-and-update',
    steps: unreliable(
      { method: 'open', args: { accounts: [{ id: ODD_ID, asset: 'EUR/2', min: '-5', max: '70', metadata: { owner: 'Zoë' } }] } },
      { method: 'update', key: '@1', args: { id: ODD_ID, status: 'frozen' } },
      { method: 'get', args: { id: ODD_ID }, value: { id: ODD_ID, min: '-5', max: '70', status: 'frozen', metadata: { owner: 'Zoë' } } },
      { method: 'update', key: '@2', args: { id: ODD_ID, min: '0', max: 'none' } },
      { method: 'get', args: { id: ODD_ID }, value: { min: '0', max: null } },
    ),
  },
  {
    name: 'open-several',
    steps: [
      {
        method: 'open',
        args: {
          accounts: [
            { id: '@new:a', asset: 'EUR/2', min: 'none' },
            { id: '@new:b', asset: 'JPY/0' },
          ],
        },
        faults: [respond(200, { partition: 2, offset: 1, duplicate: false, durable: true, key: { generated: '00' } })],
        value: { partition: 1 },
      },
      { method: 'list', args: { prefix: '@new:' }, value: [{ min: null }, { min: '0', asset: 'JPY/0' }] },
    ],
  },
  {
    name: 'transfer-and-reverse',
    steps: unreliable(
      {
        ...PAY,
        args: {
          legs: [LEG, { ...LEG, amount: '5' }],
          tags: { order: '@17' },
          data: 'für 💶',
          effectiveAt: '2020-01-01T02:00:00.123+02:00',
        },
        value: { durable: true, balances: { '@bank': '-1205', '@shop': '1205' } },
      },
      { method: 'reverse', key: '@refund', args: { of: '@pay' }, value: { balances: { '@shop': '0' } } },
      {
        method: 'transaction',
        key: '@pay',
        value: { status: 'committed', tags: { order: '@17' }, data: 'für 💶', effectiveAt: 1_577_836_800_123 },
      },
    ),
  },
  {
    name: 'hold-adjust-capture-release',
    steps: unreliable(
      { ...HOLD, value: { holds: [{ id: '@auth', state: 'open', ...LEG }] } },
      { method: 'adjust', key: '@adjust', args: { hold: '@auth', by: '-200' }, value: { holds: [{ amount: '1000' }] } },
      { method: 'capture', key: '@capture', args: { hold: '@auth', amount: '300', keepRest: true }, value: { legs: [{ amount: '300' }] } },
      { method: 'holds', args: { id: '@shop' }, value: [{ id: '@auth', amount: '700' }] },
      { method: 'release', key: '@release', args: { hold: '@auth' } },
      { method: 'getHold', args: { id: '@auth' }, value: { state: 'released', captured: '300' } },
    ),
  },
  {
    name: 'zero-differs-from-unset',
    steps: [
      HOLD,
      { method: 'capture', key: '@zero', args: { hold: '@auth', amount: '0', keepRest: true }, value: { legs: [{ amount: '0' }] } },
      { method: 'capture', key: '@all', args: { hold: '@auth' }, value: { legs: [LEG] } },
    ],
  },
  {
    name: 'submit',
    steps: unreliable(
      { method: 'submit', key: '@1', args: { type: 'note.v1', data: 'text' } },
      {
        method: 'submit',
        key: '@2',
        args: { type: 'sale.v1', operations: [{ transfer: LEG }], deltas: [{ put: ODD_ID, value: 'payé' }] },
        value: { legs: [LEG] },
      },
      { method: 'getState', key: ODD_ID, value: { value: 'payé' } },
    ),
  },
  {
    name: 'largest-amount',
    steps: [
      { ...PAY, args: { ...LEG, amount: AMOUNT_MAX }, value: { legs: [{ amount: AMOUNT_MAX }] } },
      { method: 'get', args: { id: '@shop' }, value: { balance: AMOUNT_MAX } },
      { method: 'statement', args: { id: '@bank' }, value: [{ amount: `-${AMOUNT_MAX}` }] },
    ],
  },
  {
    name: 'partitions',
    steps: [
      { ...PAY, partition: 2, faults: [RESET_AFTER_COMMIT] },
      { method: 'get', partition: 2, args: { id: '@shop' }, value: { balance: '1200' } },
      { method: 'statement', partition: 2, args: { id: '@shop' }, value: [{ key: '@pay' }] },
      { method: 'tail', partition: 2, args: { account: '@shop', count: 1 }, value: { items: [{ partition: 2 }] } },
      { method: 'get', args: { id: '@shop' }, value: { balance: '0' } },
      { method: 'resolve', key: '@pay', partition: 1, value: { kind: 'void' } },
      { method: 'resolve', key: '@pay', partition: 2, value: { kind: 'committed', partition: 2 } },
      { ...PAY, key: '@unfunded', partition: 2, args: UNFUNDED, error: { kind: 'Declined', partition: 2 } },
    ],
  },
  { name: 'many-threads', steps: [{ ...PAY, copies: 16, faults: Array(6).fill(RESET_AFTER_COMMIT) }], postings: 16 },

  { name: 'batch-empty', steps: [{ ...BATCH, args: { transfers: [] }, value: [] }] },
  {
    name: 'batch-outcomes',
    steps: [
      { method: 'resolve', key: '@a' },
      { ...PAY, key: '@b', args: { ...LEG, amount: '1' } },
      { ...BATCH, value: [{ error: { kind: 'Voided', key: '@a' } }, { error: { kind: 'KeyReused', offset: POSITIVE } }, DECLINED] },
    ],
  },
  ...Object.entries({
    'response-lost': [RESET_AFTER_COMMIT],
    'foreign-200': [respond(200, {}), respond(200, { results: [] }), respond(200, { results: Array(3).fill({ ok: true }) })],
    'receipt-of-other-key': [forgedItem({ key: '@a' })],
    'receipt-of-other-partition': [forgedItem({ partition: 2 })],
  }).map(([name, faults]) => ({ name: `batch-${name}`, steps: [{ ...BATCH, faults, value: [PAID, PAID, DECLINED] }] })),
  ...Object.entries({
    'item-forbidden': [failedItem(1, 403, 'FORBIDDEN')],
    'wrong-cluster': [failedItem(1, 503, 'WRONG_CLUSTER')],
  }).map(([name, faults]) => ({ name: `batch-${name}`, steps: [{ ...BATCH, faults, value: [PAID, UNSETTLED, DECLINED] }] })),
  // A retry omits the settled transfers. Under a rate limit, their duplicates would keep the rest from getting a
  // result.
  ...Object.entries({
    'item-retried': { faults: [failedItem(1, 503, 'UNAVAILABLE')], sentKeys: [KEYS, ['@b']] },
    'retries-shrink': {
      faults: [failedItem([0, 2], 504, 'DEADLINE'), RESET_AFTER_COMMIT, failedItem(1, 503, 'OVERLOADED')],
      sentKeys: [KEYS, ['@a', '@c'], ['@a', '@c'], ['@c']],
    },
  }).map(([name, step]) => ({ name: `batch-${name}`, steps: [{ ...BATCH, ...step, value: [PAID, PAID, DECLINED] }] })),
  ...Object.entries({
    'keeps-earlier-receipt': [failedItem(1, 504, 'DEADLINE'), failedItem(0, 403, 'FORBIDDEN')],
    'keeps-settled-results': [failedItem(1, 503, 'UNAVAILABLE'), problem(403, 'FORBIDDEN')],
  }).map(([name, faults]) => ({
    name: `batch-${name}`,
    steps: [{ ...BATCH, faults, sentKeys: [KEYS, ['@b']], value: [PAID, UNSETTLED, DECLINED] }],
  })),
  { name: 'batch-split', steps: [{ ...TWO_BATCHES, faults: [{ kind: 'pass' }, RESET_AFTER_COMMIT], value: Array(1_001).fill(PAID) }] },
  {
    name: 'batch-stops-when-refused',
    steps: [{ ...TWO_BATCHES, faults: [problem(403, 'FORBIDDEN')], value: Array(1_001).fill(UNSETTLED) }],
    postings: 0,
  },
  {
    name: 'batch-stops-after-unsettled-item',
    steps: [
      {
        ...TWO_BATCHES,
        faults: [failedItem(0, 403, 'FORBIDDEN')],
        value: { 0: UNSETTLED, 1: PAID, 1000: { error: { kind: 'Unsettled', key: '@1000' } } },
      },
    ],
  },
];

function withoutReceipts(step: Step): Step {
  return step.method === 'transferMany' ? { ...step, args: { ...step.args, receipts: false } } : step;
}

const BARE_BATCH = withoutReceipts({ ...BATCH, value: [PAID, PAID, DECLINED] });
const FOREIGN_RESULTS: readonly Fault[] = [
  { kind: 'patch', fields: { partition: 2 } },
  ...[0, 2].map((item) => ({ kind: 'patch', item, fields: { key: '@b' } }) as const),
  ...['key', 'offset'].map((name) => ({ kind: 'patch', item: 0, fields: { [name]: undefined } }) as const),
];

export const WRITE_SCENARIOS: readonly Scenario[] = [
  ...WITH_RECEIPTS,
  ...WITH_RECEIPTS.filter(({ name }) => name.startsWith('batch-')).map((one) => ({
    ...one,
    name: `no-receipts-${one.name}`,
    steps: one.steps.map(withoutReceipts),
  })),
  {
    name: 'no-receipts-repeated',
    steps: [BARE_BATCH, { ...BARE_BATCH, value: [{ value: { duplicate: true, legs: null } }, PAID, DECLINED] }],
  },
  { name: 'no-receipts-foreign-results', steps: [{ ...BARE_BATCH, faults: [...FOREIGN_RESULTS, { kind: 'pass' }] }] },
];
