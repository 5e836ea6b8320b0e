// States in plain words what became of a transaction.
import type { AccountDeclineReason } from '@ledgerline/client';
import type { ComponentChildren } from 'preact';
import type { AccountTransaction, HoldDetails, Transaction, TransactionRef } from '../api/ledger.ts';
import type { AssetOf } from '../api/use-assets.ts';
import { counted } from '../ui/format.ts';
import type { Tone } from '../ui/page.tsx';
import { AccountLink, Amount, HoldLink, TransactionLink, ZonedTime } from '../ui/values.tsx';

/** Each text continues a sentence that begins with the account, if the decline names one. */
const REASONS: Readonly<Record<AccountDeclineReason, string>> = {
  PERIOD_CLOSED: 'The value date was in a closed period',
  INSUFFICIENT_FUNDS: 'had insufficient funds',
  LIMIT_EXCEEDED: 'would have exceeded its maximum balance',
  CONDITION_FAILED: 'did not meet a required condition',
  UNKNOWN_ACCOUNT: 'did not exist',
  ACCOUNT_EXISTS: 'already existed with another asset or other limits',
  ACCOUNT_CLOSED: 'was closed',
  ACCOUNT_FROZEN: 'was frozen',
  ASSET_MISMATCH: 'has a different asset than its counterparty',
  OVERFLOW: 'would have exceeded the largest possible total',
  HOLD_EXISTS: 'The id of the hold was already used',
  UNKNOWN_HOLD: 'The hold did not exist',
  HOLD_CAPTURED: 'The hold was already captured',
  HOLD_RELEASED: 'The hold was already released',
  HOLD_EXPIRED: 'The hold had expired',
  EXCEEDS_HOLD: 'The amount exceeded what was left of the hold',
  UNKNOWN_TRANSFER: 'The transfer to reverse did not exist',
  ALREADY_REVERSED: 'The transfer was already reversed',
  EXCEEDS_ORIGINAL: 'The refund exceeded what was left of the payment',
};

/** By default type. The outcome of these transactions does not name the grant. */
export const GRANT_CHANGES: ReadonlyMap<string | undefined, string> = new Map([
  ['ledgerline.account.grant', 'Set a grant'],
  ['ledgerline.account.revoke', 'Revoked a grant'],
]);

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
    'partition' | 'offset' | 'key' | 'isVoid' | 'declined' | 'legs' | 'holds' | 'created' | 'changed' | 'closedBefore' | 'forcedLegs'
  > {
  readonly type?: string;
  /** From a key lookup. */
  readonly isRefused?: boolean;
  /** The holds of the transaction as they are now, if they could be read. */
  readonly presentHolds?: readonly HoldDetails[];
  readonly reversedBy?: TransactionRef | undefined;
  readonly reversible?: readonly string[] | undefined;
  readonly reversalOffsets?: readonly number[] | undefined;
  /** The failing leg or hold of a decline. */
  readonly attempted?: { readonly from: string; readonly to: string; readonly amount: string } | undefined;
}

/** What an account transaction adds to the transaction in the log. */
export function outcomeDetails({ reversedBy, reversible, reversalOffsets, declined }: AccountTransaction) {
  const { from, to, amount } = declined ?? {};
  const attempted = from === undefined || to === undefined || amount === undefined ? undefined : { from, to, amount };
  return { reversedBy, reversible, reversalOffsets, attempted };
}

/** With `upTo`, a transfer can post a leg of zero, or no leg if it has `sources`. */
function isEmptyPayment({ type, legs = [], holds = [] }: Outcome): boolean {
  return legs.length > 0 ? legs.every(({ amount }) => amount === '0') : type === 'ledgerline.account.transfer' && holds.length === 0;
}

function isPartlyRefunded({ legs = [], reversible = [], reversalOffsets }: Outcome): boolean {
  return reversalOffsets !== undefined && reversible.some((left, at) => left !== legs[at]?.amount);
}

/** A placement and an adjustment have the same effects. Only a default type or the hold's offset distinguishes them. */
function openHoldTitle({ type, offset, presentHolds: [present] = [] }: Outcome): string {
  if (type === 'ledgerline.account.hold' || present?.offset === offset) return 'Hold placed';
  return type === 'ledgerline.account.adjust' || present !== undefined ? 'Hold adjusted' : 'Funds reserved';
}

/** A `transact` whose function refused or wrote nothing. */
function isRefusal({ isRefused, type, legs = [], holds = [] }: Outcome): boolean {
  return isRefused ?? (type === 'transact.answer' && legs.length + holds.length === 0);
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
  return state === 'open' ? { tone: 'unsure', title: openHoldTitle(outcome) } : { tone: 'neutral', title: `Hold ${state}` };
}

interface VerdictProps {
  readonly tone: Tone;
  readonly title: string;
  readonly children: ComponentChildren;
  readonly actions?: ComponentChildren;
}

export function Verdict({ tone, title, children, actions }: VerdictProps) {
  return (
    <div class={`verdict ${tone}`}>
      <svg viewBox="0 0 16 16" aria-hidden="true" class="icon">
        <path d={tone === 'unsure' && title !== 'Not found' ? 'M6 4v8m4-8v8' : ICONS[tone]} />
      </svg>
      <div>
        <h2>{title}</h2>
        <p>{children}</p>
      </div>
      {actions !== undefined && <div class="actions">{actions}</div>}
    </div>
  );
}

export function DeclineText({
  declined: { reason, exactReason = reason, account },
  partition,
}: {
  readonly declined: NonNullable<Outcome['declined']>;
  readonly partition: number;
}) {
  const text: string = REASONS[exactReason] ?? `was declined with ${exactReason}`;
  if (text.startsWith('The ')) return <>{text}</>;
  return (
    <>
      {account === undefined ? 'An account' : <AccountLink id={account} partition={partition} />} {text}
    </>
  );
}

export function Explanation({ outcome, assetOf }: { readonly outcome: Outcome; readonly assetOf: AssetOf }) {
  const { partition, declined, legs = [], holds = [], created = [], changed = [], closedBefore, reversedBy } = outcome;
  if (declined !== undefined)
    return (
      <>
        <DeclineText declined={declined} partition={partition} />. No money moved. A new attempt needs a new idempotency key.
      </>
    );
  if (isRefusal(outcome)) return <>The service refused the request, or had nothing to write. No money moved.</>;
  if (outcome.isVoid) return <>Nothing was committed under this key, and nothing ever can be. A new attempt needs a new idempotency key.</>;
  if (isEmptyPayment(outcome))
    return <>It was committed, but moved no money{outcome.key === undefined && ' in the accounts that your grant covers'}.</>;
  if (reversedBy !== undefined)
    return (
      <>
        It went through, and <TransactionLink to={reversedBy} partition={partition} /> later moved{' '}
        {outcome.reversalOffsets === undefined ? 'the money' : 'the rest'} back.
      </>
    );
  if (isPartlyRefunded(outcome)) return <>It went through, and part of the money was later moved back.</>;
  if (closedBefore !== undefined)
    return (
      <>
        The books are closed for value dates before <ZonedTime at={closedBefore} />.
      </>
    );
  if (GRANT_CHANGES.has(outcome.type)) return <>{GRANT_CHANGES.get(outcome.type)}. The audit log has its name and rights.</>;
  if (legs.length > 1) return <>{legs.length} legs were posted atomically.</>;
  const holdCount = new Set(holds.map(({ id }) => id)).size;
  if (legs.length === 0 && holdCount > 1) return <>{holdCount} holds were placed or changed atomically. This transaction moved no money.</>;
  const movement = legs[0] ?? holds[0];
  if (movement === undefined && created.length > 0) return <>Opened {counted(created.length, 'account')}.</>;
  if (movement === undefined)
    return <>{changed.length > 0 ? 'Updated the settings of an account.' : 'The transaction is in the log. It has no legs or holds.'}</>;
  const isOpen = legs.length === 0 && holds[0]?.state === 'open';
  const verb = legs.length > 0 ? 'moved' : isOpen ? 'was reserved for a payment' : 'was no longer reserved for a payment';
  const last = holds.at(-1);
  const isLate = outcome.forcedLegs !== undefined && last?.amount === '0' && (last.state === 'expired' || last.state === 'released');
  const present = outcome.presentHolds?.find(({ id }) => id === holds[0]?.id);
  const captured = present?.captured ?? '0';
  return (
    <>
      {isOpen && openHoldTitle(outcome) === 'Hold adjusted' && 'After this adjustment, '}
      <strong>
        <Amount units={movement.amount} asset={assetOf(movement.from)} />
      </strong>{' '}
      {verb} from <AccountLink id={movement.from} partition={partition} /> to <AccountLink id={movement.to} partition={partition} />.
      {legs.length === 0 && ' This transaction moved no money.'}
      {isLate && ` This was a late clearing: the hold was already ${last.state}.`}
      {isOpen && present !== undefined && (present.state !== 'open' || present.amount !== movement.amount) && (
        <>
          {' '}
          The hold <HoldLink id={present.id} partition={partition} />{' '}
          {present.state === 'open' ? 'has changed since' : `is now ${present.state}`}.
        </>
      )}
      {legs.length === 0 && present !== undefined && present.state !== 'captured' && captured !== '0' && (
        <>
          {' '}
          Other transactions captured{' '}
          <strong>
            <Amount units={captured} asset={assetOf(present.from)} />
          </strong>{' '}
          of this hold.
        </>
      )}
    </>
  );
}
