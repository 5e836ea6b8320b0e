// Names what became of a transaction. explanation.tsx has the sentences below the verdict.
import type { ComponentChildren } from 'preact';
import type { AccountTransaction, HoldDetails, Transaction, TransactionRef } from '../api/ledger.ts';
import { ReadAt, type Tone } from '../ui/page.tsx';
import type { Movement } from './paid-amount.ts';

const ICONS: Readonly<Record<Tone, string>> = {
  good: 'm3.5 8.5 3 3 6-7',
  bad: 'm4 4 8 8m0-8-8 8',
  unsure: 'M5.5 5.5A2.5 2.5 0 1 1 8 8v1.5M8 12.5v.1',
  neutral: 'M4 8h8',
};

/** A key lookup reports the required fields even if the transaction itself is no longer retained. */
export interface Outcome
  extends Pick<
    Transaction,
    | 'partition'
    | 'offset'
    | 'key'
    | 'isVoid'
    | 'declined'
    | 'legs'
    | 'holds'
    | 'created'
    | 'changed'
    | 'closedBefore'
    | 'forcedLegs'
    | 'reverses'
    | 'partlyReverses'
    | 'reinstates'
    | 'data'
    | 'dataBase64'
    | 'deltas'
  > {
  readonly type?: string;
  /** From a key lookup. */
  readonly isRefused?: boolean;
  /** The holds of the transaction as they are now, if they could be read. */
  readonly presentHolds?: readonly HoldDetails[];
  readonly reversedBy?: TransactionRef | undefined;
  readonly reversible?: readonly string[] | undefined;
  readonly reversalOffsets?: readonly number[] | undefined;
}

/** What an account transaction adds to the transaction in the log. */
export function outcomeDetails({ reversedBy, reversible, reversalOffsets, declined }: AccountTransaction) {
  return { reversedBy, reversible, reversalOffsets, ...(declined && { declined }) };
}

/** The failing leg or hold of a decline, if it is known. */
export function attemptOf({ declined }: Outcome): Movement | undefined {
  const { from, to, amount } = declined ?? {};
  return from === undefined || to === undefined || amount === undefined ? undefined : { from, to, amount };
}

/** With `upTo`, a transfer can post a leg of zero, or no leg if it has `sources`. */
export function isEmptyPayment({ type, legs = [], holds = [] }: Outcome): boolean {
  return legs.length > 0 ? legs.every(({ amount }) => amount === '0') : type === 'ledgerline.account.transfer' && holds.length === 0;
}

export function isPartlyRefunded({ legs = [], reversible = [], reversalOffsets }: Outcome): boolean {
  return reversalOffsets !== undefined && reversible.some((left, at) => left !== legs[at]?.amount);
}

/** A placement and an adjustment have the same effects. Only a default type or the hold's offset distinguishes them. */
export function openHoldTitle({ type, offset, presentHolds: [present] = [] }: Outcome): string {
  if (type === 'ledgerline.account.hold' || present?.offset === offset) return 'Hold placed';
  return type === 'ledgerline.account.adjust' || present !== undefined ? 'Hold adjusted' : 'Funds reserved';
}

/** A `transact` whose function refused or wrote nothing. The type alone is no proof, because any write can have it. */
export function isRefusal({ isRefused, type, legs = [], holds = [], deltas = [], data, dataBase64 }: Outcome): boolean {
  const hasOnlyResult = deltas.length <= 1 && deltas.every((delta) => 'record' in delta || 'recordBase64' in delta) && !data && !dataBase64;
  return isRefused ?? (type === 'transact.answer' && hasOnlyResult && legs.length + holds.length === 0);
}

/** The verdict is then refreshed, because the hold will be captured or released, or expire. */
export function hasOpenHold({ presentHolds = [] }: Outcome): boolean {
  return presentHolds.some(({ state }) => state === 'open');
}

export function verdictOf(outcome: Outcome): { readonly tone: Tone; readonly title: string } {
  const { declined, isVoid, reversedBy, legs = [], holds = [], presentHolds = [] } = outcome;
  if (declined !== undefined) return { tone: 'bad', title: 'Declined' };
  if (isRefusal(outcome)) return { tone: 'bad', title: 'Refused' };
  if (isVoid) return { tone: 'neutral', title: 'Void' };
  if (isEmptyPayment(outcome)) return { tone: 'neutral', title: 'Nothing moved' };
  if (reversedBy !== undefined) return { tone: 'neutral', title: 'Reversed' };
  if (isPartlyRefunded(outcome)) return { tone: 'neutral', title: 'Partly refunded' };
  if (legs.length > 0) return { tone: 'good', title: 'Went through' };
  const state = (presentHolds.length === 1 ? presentHolds : holds)[0]?.state;
  if (state === undefined) return { tone: 'good', title: 'Committed' };
  if (state === 'open' && presentHolds.some(({ captured = '0' }) => captured !== '0'))
    return { tone: 'unsure', title: 'Hold partly captured' };
  return state === 'open' ? { tone: 'unsure', title: openHoldTitle(outcome) } : { tone: 'neutral', title: `Hold ${state}` };
}

interface VerdictProps {
  readonly tone: Tone;
  readonly title: string;
  readonly children: ComponentChildren;
  readonly readAt: number | undefined;
  readonly actions?: ComponentChildren;
}

export function Verdict({ tone, title, children, readAt, actions }: VerdictProps) {
  return (
    <div class={`verdict ${tone}`}>
      <svg viewBox="0 0 16 16" aria-hidden="true" class="icon">
        <path d={tone === 'unsure' && title !== 'Not found' ? 'M6 4v8m4-8v8' : ICONS[tone]} />
      </svg>
      <div>
        <h2>{title}</h2>
        <p>{children}</p>
      </div>
      <div class="actions">
        {actions}
        <ReadAt at={readAt} />
      </div>
    </div>
  );
}
