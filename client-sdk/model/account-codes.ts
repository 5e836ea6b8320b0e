// The states of holds, and declines. An item's index in these lists is its numeric code on the wire and on disk, so
// only append to them. `make proto` generates their enums in client.proto.
import type { ByteString } from './bytes.ts';

export const HOLD_STATES = [undefined, 'open', 'captured', 'released', 'expired'] as const;
export const DECLINE_REASONS = [
  undefined,
  'UNKNOWN_ACCOUNT',
  'ASSET_MISMATCH',
  'ACCOUNT_CLOSED',
  'ACCOUNT_FROZEN',
  'OVERFLOW',
  'INSUFFICIENT_FUNDS',
  'LIMIT_EXCEEDED',
  'ACCOUNT_EXISTS',
  'HOLD_EXISTS',
  'UNKNOWN_HOLD',
  'HOLD_CAPTURED',
  'HOLD_RELEASED',
  'HOLD_EXPIRED',
  'EXCEEDS_HOLD',
  'UNKNOWN_TRANSFER',
  'ALREADY_REVERSED',
  'PERIOD_CLOSED',
  'CONDITION_FAILED',
  'EXCEEDS_ORIGINAL',
  'BUDGET_EXCEEDED',
] as const;

export type HoldState = NonNullable<(typeof HOLD_STATES)[number]>;
export type DeclineReason = NonNullable<(typeof DECLINE_REASONS)[number]>;

export interface Decline {
  readonly reason: DeclineReason;
  readonly leg: number;
  /** Empty if the reason applies to a hold or to the transaction to be reversed. */
  readonly account: ByteString;
  /** The index of the failing operation. Absent before cluster format 3. */
  readonly operation?: number;
}
