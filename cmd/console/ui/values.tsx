// Displays the values that all views share: amounts, times, and links to accounts and transactions.
import { useIsScoped, useTimeZone } from '../api/caller.ts';
import type { Account, HoldDetails, Key, TransactionRef } from '../api/ledger.ts';
import { AssetName } from './asset-name.tsx';
import { amountText, timeText } from './format.ts';
import { Badge } from './page.tsx';
import { linkTo } from './route.ts';
import { Text } from './text.tsx';

/** Four amounts of this length fit in a row of a table, even on paper. */
const UNBROKEN_LENGTH_MAX = 19;

/** An amount without its asset. A long one can wrap, so that it does not push other columns out of view. */
export function Digits({ units, asset }: { readonly units: string; readonly asset: string }) {
  const text = amountText(units, asset);
  if (text.length <= UNBROKEN_LENGTH_MAX) return <>{text}</>;
  // The decimals after the sixth are smaller, so that a wrapped line is not read as an amount of its own.
  const [head = '', tail = ''] = text.split(/(?<=\.\d{6})/);
  return (
    <span class="long-amount">
      {head.split(/(?<=,)/).map((group, at) => [at > 0 && <wbr />, group])}
      {tail.match(/.{1,12}/g)?.map((digits) => [<wbr />, <small class="muted">{digits}</small>])}
    </span>
  );
}

/** While the asset is unknown, the amount is shown in the smallest unit. */
export function Amount({ units, asset }: { readonly units: string; readonly asset: string | undefined }) {
  return (
    <span class={asset === undefined ? 'amount muted' : 'amount'}>
      <Digits units={units} asset={asset ?? ''} /> <span class="asset">{asset === undefined ? 'units' : <AssetName asset={asset} />}</span>
    </span>
  );
}

export function Limit({ units, asset }: { readonly units: string | null; readonly asset: string }) {
  return units === null ? <>No limit</> : <Amount units={units} asset={asset} />;
}

export function Time({ at }: { readonly at: number }) {
  return <span class="time">{timeText(at, useTimeZone())}</span>;
}

/** A time, followed by the name of its zone. */
export function ZonedTime({ at }: { readonly at: number }) {
  return (
    <>
      <Time at={at} /> {useTimeZone().name}
    </>
  );
}

export function AccountLink({ id, partition }: { readonly id: string; readonly partition: number }) {
  return (
    <a href={linkTo('accounts', { id, partition })}>
      <Text value={id} />
    </a>
  );
}

/** Stands for a key or an id of another caller, which a scoped user may not see. */
export function Hidden() {
  return <span class="muted">Hidden</span>;
}

export function HoldLink({ id, partition }: { readonly id: string | undefined; readonly partition: number }) {
  if (id === undefined) return <Hidden />;
  return (
    <a href={linkTo('holds', { id, partition })}>
      <Text value={id} />
    </a>
  );
}

export function OffsetLink({ offset, partition }: { readonly offset: number; readonly partition: number }) {
  return <a href={linkTo('transactions', { id: offset, partition })}>{offset}</a>;
}

export function KeyText({ value }: { readonly value: Key | undefined }) {
  if (value === undefined) return <Hidden />;
  if (typeof value === 'string') return <Text value={value} />;
  return <span class="muted text">{'generated' in value ? 'generated' : `base64 ${value.base64}`}</span>;
}

export function TransactionLink({ to: { key, offset }, partition }: { readonly to: TransactionRef; readonly partition: number }) {
  // `reverseKeys` reveal a transaction only by its key.
  const byKey = useIsScoped() && typeof key === 'string' && { key };
  return (
    <a href={linkTo('transactions', { id: offset, partition, ...byKey })}>
      {typeof key === 'string' ? <Text value={key} /> : `transaction ${offset}`}
    </a>
  );
}

/** Each tag links to the search for it. */
export function Tags({
  tags = {},
  partition,
}: {
  readonly tags: Readonly<Record<string, string>> | undefined;
  readonly partition: number;
}) {
  return (
    <span>
      {Object.entries(tags).map(([name, value]) => (
        <a class="tag" href={linkTo('', { q: `${name}:${value}`, partition })}>
          <Text value={`${name}:${value}`} />
        </a>
      ))}
    </span>
  );
}

/** Built-in types are shown without their prefix. */
export function TypeText({ type }: { readonly type: string }) {
  return <Text value={type.replace(/^ledgerline\.(account\.)?/, '')} />;
}

const HOLD_TONES = { open: 'unsure', captured: 'good', released: 'neutral', expired: 'neutral' } as const;

export function HoldBadge({ state }: Pick<HoldDetails, 'state'>) {
  return <Badge tone={HOLD_TONES[state]}>{state}</Badge>;
}

export function ForcedBadge() {
  return <Badge tone="unsure">Forced</Badge>;
}

export function StatusBadge({ status }: Pick<Account, 'status'>) {
  return <Badge tone={({ open: 'good', frozen: 'unsure', closed: 'neutral' } as const)[status]}>{status}</Badge>;
}
