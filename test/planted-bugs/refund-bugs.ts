// Planted bugs of partial refunds, reinstatements, `reverseKeys` and legs with sources.
import type { Bug } from './bug.ts';

const RULES = 'consensus/accounts/reversal-rules.js';
const SHARES = 'consensus/accounts/refund-shares.js';
const LEGS = 'consensus/accounts/leg-rules.js';
const REFUNDS = 'unit/consensus/ledger/refunds';
const SEQUENCES = `${REFUNDS}: every short sequence of flushed refunds, reversals and reinstatements returns the payment once`;
const ROUNDING = 'unit/consensus/accounts/refund-shares: shares are exact for the payers, proportional for all legs, and never decrease';

export const REFUND_BUGS = {
  'earlier-refunds-ignored': {
    story: 'A reversal after a partial refund returns the whole payment.',
    file: RULES,
    find: 'state.remaining[at] ?? amount',
    replace: 'amount',
    simulator: ['accounts'],
  },
  'reinstatement-restores-everything': {
    story: 'Undoing one refund also makes the amounts of the others refundable.',
    file: RULES,
    find: '{ isRestoring: true, remaining }',
    replace: '{ isRestoring: true }',
    unit: `${REFUNDS}: after a change of leader, only the steps that committed count`,
  },
  'source-ignores-keep': {
    story: 'A source gives the money that it should keep.',
    file: LEGS,
    find: 'clamp(atMost, wanted), keep)',
    replace: 'clamp(atMost, wanted))',
    simulator: ['accounts'],
  },
  'refunds-of-one-call-counted-apart': {
    story: 'The second refund of a transaction does not see the first.',
    file: 'consensus/accounts/draft.js',
    find: 'this.reversed?.get(offset) ?? ',
    replace: '',
    unit: SEQUENCES,
  },
  'refund-reinstated-twice': {
    story: 'A reinstatement does not mark its refund.',
    file: RULES,
    find: 'draft.markReversed(original.offset, original.state);',
    replace: '',
    unit: SEQUENCES,
  },
  'step-reversed-beside-other-legs': {
    story: 'A partial refund is reversed without `reinstate` if it has another leg.',
    file: RULES,
    find: '!hasStep && ',
    replace: '',
    unit: SEQUENCES,
  },
  'applied-refund-drops-pending-one': {
    story: 'Applying a refund forgets a later one that is still pending.',
    file: 'consensus/accounts/pending-accounts.js',
    find: 'this.#reversed.get(original)?.offset === offset',
    replace: 'true',
    unit: `${REFUNDS}: a pending refund still counts after an earlier one is applied`,
  },
  'expired-step-lookup-trusted': {
    story: 'A step that is flushed during its lookup is missed.',
    file: 'consensus/ledger/ledger-lookups.js',
    find: 'isComplete = false;',
    replace: 'isComplete &&= this.#lookup.records.has(byteString(stepId(offset, step)));',
    unit: `${REFUNDS}: a refund counts the steps that become pending, applied or flushed during any round of its lookups`,
  },
  'each-refund-rounded-alone': {
    story: 'Rounding errors add up, so small refunds return no fee.',
    file: RULES,
    find: '{ returned, remaining, shares }',
    replace: '{ returned, remaining }',
    unit: `${REFUNDS}: small refunds return the fee in proportion to their total`,
  },
  'zero-leg-hides-a-payer': {
    story: 'An account that received zero is not a payer, so `amount` returns too much.',
    file: RULES,
    find: 'leg.amount === 0n ? undefined : leg.to',
    replace: 'leg.to',
    unit: `${REFUNDS}: a leg that moved nothing does not change who the payers are, but one that was returned still does`,
  },
  'every-reinstatement-probes-its-originals': {
    story: 'Repeated reinstatements of a large refund block the leader.',
    file: RULES,
    find: ' && mutations.length <= PROBED_MUTATIONS_MAX',
    replace: '',
    unit: `${REFUNDS}: the originals of a large refund are looked up together, and only for a reinstatement that needs them`,
  },
  'step-limit-blocks-the-rest': {
    story: 'After 255 steps, the rest of a payment cannot be returned.',
    file: RULES,
    find: 'isEmpty ? undefined : checkPartialSize',
    replace: 'checkPartialSize',
    unit: `${REFUNDS}: after 255 steps, only the rest can be refunded, and refunds can still be reinstated`,
  },
  'shares-rounded-independently': {
    story: 'Several payers get back less than `amount`.',
    file: SHARES,
    find: '(source.refund * passedOn) / source.size',
    replace: '(refunded * passedOn) / paid',
    unit: ROUNDING,
  },
  'excess-over-pool-never-returned': {
    story: 'A leg returns only what its account had received.',
    file: SHARES,
    find: ' + ((amount - passedOn) * refunded) / paid',
    replace: '',
    unit: ROUNDING,
  },
} as const satisfies Readonly<Record<string, Bug>>;
