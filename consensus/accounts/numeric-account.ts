// An account whose counters are `number`s, for transfers admitted from columns. The general rules use `bigint`.
import type { Settings } from './settings.ts';

/** The counters are rounded if they exceed 2^53. */
export interface NumericAccount {
  settings: Settings;
  debits: number;
  credits: number;
  heldDebits: number;
  heldCredits: number;
  /** The offset of the last transaction with a leg on the account, or 0. */
  lastOffset: number;
}
