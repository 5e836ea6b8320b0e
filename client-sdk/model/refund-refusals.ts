// The `detail` of the refusals of refunds that would move the wrong money. Clients select their hints by it.

export const TOPPED_UP_PAYER =
  'an account of the original was credited and paid out more than it received, so a refund by `amount` returns more than that amount';

export const CONTAINS_REFUND =
  'the original contains a refund, whose payment would still count as refunded after a plain reversal: undo it with `reinstate`';
