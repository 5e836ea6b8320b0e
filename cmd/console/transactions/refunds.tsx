// Lists the refunds of a payment and their reinstatements. The payment has only their offsets, so each is read.
import type { ComponentChildren } from 'preact';
import type { AccountTransaction } from '../api/ledger.ts';
import { useResource } from '../api/use-resource.ts';
import { counted } from '../ui/format.ts';
import { Badge, Part, ProblemNotice } from '../ui/page.tsx';
import { AccountLink, Amount, Hidden, KeyText, OffsetLink, TransactionLink, ZonedTime } from '../ui/values.tsx';
import { findAtOffset } from './read-transaction.ts';
import type { Outcome } from './verdict.tsx';

const CONCURRENT_READS_MAX = 4;
/** The page of the refund has the other legs. */
const LISTED_LEGS_MAX = 4;

export function Refunds({ payment, rowsMax }: { readonly payment: Outcome; readonly rowsMax: number }) {
  const { partition, reversalOffsets = [] } = payment;
  const offsets = reversalOffsets.slice(0, rowsMax);
  const { value, problem } = useResource(`${partition} ${offsets}`, async (signal) => {
    const read = (offset: number) => findAtOffset(offset, { partition, signal });
    const found: (AccountTransaction | undefined)[] = [];
    for (let at = 0; at < offsets.length; at += CONCURRENT_READS_MAX)
      found.push(...(await Promise.all(offsets.slice(at, at + CONCURRENT_READS_MAX).map(read))));
    return found;
  });
  const rows = offsets.map((offset, at): ComponentChildren[] => {
    const link = <OffsetLink offset={offset} partition={partition} />;
    if (value === undefined) return [link, '', '', ''];
    const step = value[at];
    if (step === undefined) return [offset, '', <Hidden />, <span class="muted">Outside your grant</span>];
    return [link, <ZonedTime at={step.timestamp} />, <KeyText value={step.key} />, <Effect step={step} payment={payment} />];
  });
  return (
    <>
      <Part title="Refunds and reinstatements" columns={['Offset', 'Time', 'Key', 'Effect']} rows={rows} />
      <ProblemNotice problem={problem} />
    </>
  );
}

/** One transaction can refund and reinstate several payments. This shows only what it did to `payment`. */
function Effect({ step, payment }: { readonly step: AccountTransaction; readonly payment: Outcome }) {
  const { partition, reversalOffsets = [] } = payment;
  const { reverses = [], partlyReverses = [], reinstates = [], refundedLegs = [] } = step;
  const isOfPayment = ({ offset }: { readonly offset: number }): boolean => offset === payment.offset;
  const legs = refundedLegs
    .filter(isOfPayment)
    .flatMap(({ leg }) => step.legs[leg] ?? [])
    .reverse();
  return (
    <>
      {reinstates
        .filter(({ offset }) => reversalOffsets.includes(offset))
        .map((refund) => (
          <div>
            Reinstates <TransactionLink to={refund} partition={partition} />
          </div>
        ))}
      {reverses.some(isOfPayment) ? 'Refund of all that was left' : partlyReverses.some(isOfPayment) && 'Partial refund'}{' '}
      {step.reversedBy !== undefined && <Badge tone="neutral">Undone</Badge>}
      {legs.slice(0, LISTED_LEGS_MAX).map(({ to, amount }) => (
        <div>
          <Amount units={amount} asset={step.assets[to]} /> to <AccountLink id={to} partition={partition} />
        </div>
      ))}
      {legs.length > LISTED_LEGS_MAX && <div class="muted">and {counted(legs.length - LISTED_LEGS_MAX, 'more leg')}</div>}
    </>
  );
}
