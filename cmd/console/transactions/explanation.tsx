// Explains a verdict in sentences that name the amounts, the payers and the payees.
import type { AccountDeclineReason } from '@ledgerline/client';
import type { ComponentChildren } from 'preact';
import { linksOf } from '../api/ledger.ts';
import type { AssetOf } from '../api/use-assets.ts';
import { counted } from '../ui/format.ts';
import { AccountLink, Amount, HoldLink, TransactionLink, ZonedTime } from '../ui/values.tsx';
import { type Movement, paidAmount } from './paid-amount.ts';
import { attemptOf, isEmptyPayment, isPartlyRefunded, isRefusal, type Outcome, openHoldTitle } from './verdict.tsx';

/** The tables below the verdict have the other legs and holds. */
const NAMED_MAX = 3;

/** Each text continues a sentence that begins with the account, if the decline names one. */
const REASONS: Readonly<Record<AccountDeclineReason, string>> = {
  PERIOD_CLOSED: 'The value date was in a closed period',
  INSUFFICIENT_FUNDS: 'had insufficient funds',
  BUDGET_EXCEEDED: 'would have exceeded a budget',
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

interface Props {
  readonly outcome: Outcome;
  readonly assetOf: AssetOf;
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

export function Explanation(props: Props) {
  const { outcome } = props;
  const { declined, legs = [], holds = [], created = [], changed = [], closedBefore } = outcome;
  if (declined !== undefined) return <Decline {...props} declined={declined} />;
  if (isRefusal(outcome)) return <>The service refused the request, or had nothing to write. No money moved.</>;
  if (outcome.isVoid) return <>Nothing was committed under this key, and nothing ever can be. A new attempt needs a new idempotency key.</>;
  if (isEmptyPayment(outcome))
    return <>It was committed, but moved no money{outcome.key === undefined && ' in the accounts that your grant covers'}.</>;
  if (legs.length > 0) return <Payment {...props} />;
  if (holds.length > 0) return <Holds {...props} />;
  if (closedBefore !== undefined)
    return (
      <>
        The books are closed for value dates before <ZonedTime at={closedBefore} />.
      </>
    );
  if (GRANT_CHANGES.has(outcome.type)) return <>{GRANT_CHANGES.get(outcome.type)}. The audit log has its name and rights.</>;
  if (created.length > 0) return <>Opened {counted(created.length, 'account')}.</>;
  return <>{changed.length > 0 ? 'Updated the settings of an account.' : 'The transaction is in the log. It has no legs or holds.'}</>;
}

/** The parts of a sentence: an amount in the asset of an account, and the direction of a movement. */
function phrases({ outcome: { partition }, assetOf }: Props) {
  return {
    money: (units: string | bigint, account: string) => (
      <strong>
        <Amount units={String(units)} asset={assetOf(account)} />
      </strong>
    ),
    between: ({ from, to }: Omit<Movement, 'amount'>) => (
      <>
        from <AccountLink id={from} partition={partition} /> to <AccountLink id={to} partition={partition} />
      </>
    ),
  };
}

function Decline({ declined, ...props }: Props & { readonly declined: NonNullable<Outcome['declined']> }) {
  const { money, between } = phrases(props);
  const attempt = attemptOf(props.outcome);
  return (
    <>
      {attempt !== undefined && (
        <>
          {declined.leg > 0 ? 'The leg' : 'The attempt'} of {money(attempt.amount, attempt.from)} {between(attempt)} failed.{' '}
        </>
      )}
      <DeclineText declined={declined} partition={props.outcome.partition} />. No money moved. A new attempt needs a new idempotency key.
    </>
  );
}

function Payment(props: Props) {
  const { outcome, assetOf } = props;
  const { partition, legs = [], holds = [], reversible = [], reversedBy } = outcome;
  const { money, between } = phrases(props);
  const isPartly = reversedBy === undefined && isPartlyRefunded(outcome);
  const named = legs
    .map((leg, at) => ({ ...leg, refunded: isPartly ? BigInt(leg.amount) - BigInt(reversible[at] ?? leg.amount) : 0n }))
    .sort((left, right) => Number(right.refunded > 0n) - Number(left.refunded > 0n))
    .slice(0, NAMED_MAX);
  const paid = paidAmount(legs, assetOf);
  const hasTotal = paid !== undefined && !paid.isPartial && !named.some(({ amount }) => amount === paid.amount);
  const [link, otherLink] = linksOf(outcome);
  const last = holds.at(-1);
  const isLate = outcome.forcedLegs !== undefined && last?.amount === '0' && (last.state === 'expired' || last.state === 'released');
  return sentences([
    ...named.map(({ refunded, ...leg }) => (
      <>
        {money(leg.amount, leg.from)} moved {between(leg)}
        {refunded > 0n && (
          <>
            , of which {money(refunded, leg.from)} was refunded and {money(BigInt(leg.amount) - refunded, leg.from)} is left
          </>
        )}
        .
      </>
    )),
    legs.length > named.length && `It has ${counted(legs.length - named.length, 'more leg')}.`,
    hasTotal && <>In total, {money(paid.amount, paid.from)} was paid.</>,
    link !== undefined && (
      <>
        It {link.label.toLowerCase()} <TransactionLink to={link.to} partition={partition} />
        {otherLink !== undefined && ' and others'}.
      </>
    ),
    reversedBy !== undefined && (
      <>
        Later, <TransactionLink to={reversedBy} partition={partition} /> moved{' '}
        {outcome.reversalOffsets === undefined ? 'the money' : 'the rest'} back.
      </>
    ),
    isLate && `This was a late clearing: the hold was already ${last.state}.`,
    ...holdsNow(props),
  ]);
}

/** A transaction that placed or changed holds, and posted no leg. */
function Holds(props: Props) {
  const { outcome } = props;
  const { holds = [], presentHolds = [] } = outcome;
  const { money, between } = phrases(props);
  const latest = [...new Map(holds.map((hold, at) => [hold.id ?? at, hold])).values()];
  const isAdjusted = latest.length === 1 && latest[0]?.state === 'open' && openHoldTitle(outcome) === 'Hold adjusted';
  return sentences([
    isAdjusted && 'After this adjustment,',
    ...latest.slice(0, NAMED_MAX).map((hold) => (
      <>
        {money(hold.amount, hold.from)} was {hold.state !== 'open' && 'no longer '}reserved for a payment {between(hold)}.
      </>
    )),
    latest.length > NAMED_MAX && `It placed or changed ${counted(latest.length - NAMED_MAX, 'more hold')}.`,
    // After a capture, this would be read as a statement about the payment.
    presentHolds.every(({ captured }) => captured === '0') && 'This transaction moved no money.',
    ...holdsNow(props),
  ]);
}

/** What has become of the holds, unless they are as the transaction left them, and without captures. */
function holdsNow(props: Props): ComponentChildren[] {
  const { partition, holds = [], presentHolds = [] } = props.outcome;
  const { money } = phrases(props);
  return presentHolds.slice(0, NAMED_MAX).map(({ id, from, state, amount, captured }) => {
    const then = holds.findLast((hold) => hold.id === id);
    if (captured === '0' && state === then?.state && (state !== 'open' || amount === then.amount)) return false;
    return (
      <>
        The hold <HoldLink id={id} partition={partition} /> is {state === 'open' ? 'still open' : `now ${state}`}
        {captured !== undefined && captured !== '0' && <>, and {money(captured, from)} of it has been paid</>}.
        {state === 'open' && <> {money(amount, from)} is still reserved.</>}
      </>
    );
  });
}

function sentences(all: readonly ComponentChildren[]) {
  return <>{all.filter(Boolean).map((sentence, at) => [at > 0 && ' ', sentence])}</>;
}
