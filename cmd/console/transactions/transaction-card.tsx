// Shows one transaction in full: the verdict, its effects on accounts, its details and its content.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { withQuery } from '../api/http.ts';
import { type Bytes, type Delta, keyText, linksOf, type Transaction } from '../api/ledger.ts';
import { type AssetOf, useAssets } from '../api/use-assets.ts';
import { DownloadButton } from '../ui/download.tsx';
import { countText } from '../ui/format.ts';
import { Fact, Part } from '../ui/page.tsx';
import { Text, TextBlock } from '../ui/text.tsx';
import {
  AccountLink,
  Amount,
  ForcedBadge,
  Hidden,
  HoldBadge,
  HoldLink,
  OffsetLink,
  Tags,
  TransactionLink,
  ZonedTime,
} from '../ui/values.tsx';
import { AccountChanges } from './account-changes.tsx';
import { Explanation } from './explanation.tsx';
import { Refunds } from './refunds.tsx';
import { attemptOf, type Outcome, Verdict, verdictOf } from './verdict.tsx';

/** A transaction can have thousands of legs or deltas. Each table grows by this many rows at a time. */
const ROWS_STEP = 50;
const RECEIPT_WARNING = `A receipt is a proof for an auditor, not a confirmation for a customer.

It discloses, in full and unencrypted, all other transactions that were committed together with this one. These can be \
hundreds of payments of other customers, with their accounts, amounts, keys and data.

Give it only to someone who may read the whole partition. Download it?`;

interface Props {
  readonly transaction: Transaction & Outcome;
}

export function TransactionCard({ transaction, readAt }: Props & { readonly readAt: number | undefined }) {
  const { partition, offset, place, legs = [], holds = [], balances = {}, locks = [], deltas = [] } = transaction;
  const attempted = attemptOf(transaction);
  const [rowsMax, setRowsMax] = useState(ROWS_STEP);
  const ids = Object.keys(balances);
  const assetOf = useAssets(
    partition,
    [
      ...[...legs.slice(0, rowsMax), ...holds.slice(0, rowsMax)].map(({ from, to }) => [from, to]),
      ...ids.slice(0, rowsMax).map((id) => [id]),
      attempted === undefined ? [] : [attempted.from],
    ],
    [transaction.assets],
  );
  const hidden = [legs, holds, ids, locks, deltas, transaction.reversalOffsets ?? []].reduce(
    (sum, { length }) => sum + Math.max(0, length - rowsMax),
    0,
  );
  const mayHideRefunds = transaction.key === undefined && legs.length > 0 && !transaction.reversedBy && linksOf(transaction).length === 0;
  const receipt = place !== undefined && (
    <DownloadButton
      label="Download receipt"
      confirmation={RECEIPT_WARNING}
      source={withQuery(`v1/receipts/${place}`, { partition })}
      file={`receipt-${partition}-${offset}.txt`}
    />
  );
  return (
    <section class="card transaction">
      <Verdict {...verdictOf(transaction)} readAt={readAt} actions={receipt}>
        <Explanation outcome={transaction} assetOf={assetOf} />
        {mayHideRefunds && ' Your grant does not show whether it was partly refunded.'}
      </Verdict>
      <div class="split">
        <div class="effects">
          <AccountChanges transaction={transaction} rowsMax={rowsMax} />
          <Effects transaction={transaction} assetOf={assetOf} rowsMax={rowsMax} />
          <Content transaction={transaction} rowsMax={rowsMax} />
          {hidden > 0 && (
            <div class="card-body">
              <button type="button" onClick={() => setRowsMax(rowsMax + ROWS_STEP)}>
                Show more ({countText(hidden)} hidden)
              </button>
            </div>
          )}
        </div>
        <Details transaction={transaction} />
      </div>
    </section>
  );
}

function Effects({ transaction, assetOf, rowsMax }: Props & { readonly assetOf: AssetOf; readonly rowsMax: number }) {
  const { partition, legs = [], holds = [], balances = {}, forcedLegs = [], presentHolds = [] } = transaction;
  const attempted = attemptOf(transaction);
  const left = transaction.reversalOffsets && transaction.reversible;
  const link = (id: string) => <AccountLink id={id} partition={partition} />;
  const amount = (units: string, id: string) => <Amount units={units} asset={assetOf(id)} />;
  return (
    <>
      <Part
        title="Attempted"
        columns={['From', 'To', '>Amount']}
        rows={attempted === undefined ? [] : [[link(attempted.from), link(attempted.to), amount(attempted.amount, attempted.from)]]}
      />
      <Part
        title="Legs"
        columns={['From', 'To', '>Amount', ...(left ? ['>Left to refund'] : [])]}
        rows={legs.slice(0, rowsMax).map((leg, at) => [
          link(leg.from),
          link(leg.to),
          <>
            {forcedLegs.includes(at) && <ForcedBadge />} {amount(leg.amount, leg.from)}
          </>,
          ...(left ? [amount(left[at] ?? '0', leg.from)] : []),
        ])}
      />
      <Refunds payment={transaction} rowsMax={rowsMax} />
      <Part
        title="Holds now"
        columns={['Hold', 'State', '>Reserved', '>Captured']}
        rows={presentHolds.map((hold) => [
          <HoldLink id={hold.id} partition={partition} />,
          <HoldBadge state={hold.state} />,
          amount(hold.amount, hold.from),
          hold.captured === undefined ? 'Unknown' : amount(hold.captured, hold.from),
        ])}
      />
      <Part
        title="Holds after this transaction"
        columns={['Hold', 'From', 'To', 'State', '>Reserved or freed']}
        rows={holds.slice(0, rowsMax).map((hold) => [
          <HoldLink id={hold.id} partition={partition} />,
          link(hold.from),
          link(hold.to),
          <>
            {hold.state}
            {hold.state === 'open' && hold.expiresAt !== undefined && (
              <div class="muted">
                until <ZonedTime at={hold.expiresAt} />
              </div>
            )}
          </>,
          amount(hold.amount, hold.from),
        ])}
      />
      <Part
        title="Balances after this transaction"
        columns={['Account', '>Balance']}
        rows={Object.entries(balances)
          .slice(0, rowsMax)
          .map(([id, balance]) => [link(id), amount(balance, id)])}
      />
    </>
  );
}

function Content({ transaction, rowsMax }: Props & { readonly rowsMax: number }) {
  const data = bytesText(transaction, 'data');
  return (
    <>
      <Part
        title="State changes"
        columns={['Change', 'Key', 'Value']}
        rows={(transaction.deltas ?? []).slice(0, rowsMax).map(deltaCells)}
      />
      <Part
        title="Locks"
        columns={['Name', 'Mode']}
        rows={(transaction.locks ?? []).slice(0, rowsMax).map((lock) => [<Text value={bytesText(lock, 'name')} />, lock.mode])}
      />
      {data !== '' && (
        <div class="part">
          <h3>Data</h3>
          <TextBlock value={data} />
        </div>
      )}
    </>
  );
}

function deltaCells(delta: Delta): ComponentChildren[] {
  const [put, deleted] = [bytesText(delta, 'put'), bytesText(delta, 'delete')];
  if (put !== '') return ['put', <Text value={put} />, <Text value={bytesText(delta, 'value')} />];
  return deleted === '' ? ['record', '', <Text value={bytesText(delta, 'record')} />] : ['delete', <Text value={deleted} />, ''];
}

function Details({ transaction }: Props) {
  const { key, timestamp, type, offset, partition, header = 0, seen, declined, place, effectiveAt, tags = {}, caller, via } = transaction;
  return (
    <dl class="facts">
      <Fact name={typeof key !== 'object' ? 'Idempotency key' : 'generated' in key ? 'Generated key' : 'Key (base64)'}>
        {key === undefined ? <Hidden /> : <Text value={keyText(key)} />}
      </Fact>
      <Fact name="Time">
        <ZonedTime at={timestamp} />
      </Fact>
      {effectiveAt !== undefined && (
        <Fact name="Value date">
          <ZonedTime at={effectiveAt} />
        </Fact>
      )}
      {Object.keys(tags).length > 0 && (
        <Fact name="Tags">
          <Tags tags={tags} partition={partition} />
        </Fact>
      )}
      {linksOf(transaction).map(({ label, to }) => (
        <Fact name={label}>
          <TransactionLink to={to} partition={partition} />
        </Fact>
      ))}
      {caller !== undefined && (
        <Fact name="Caller">
          <Text value={via === undefined ? caller : `${caller}, via ${via}`} />
        </Fact>
      )}
      <Fact name="Type">
        <Text value={type} />
      </Fact>
      {declined !== undefined && (
        <Fact name="Reason">
          <code>{declined.exactReason ?? declined.reason}</code>, position {declined.leg}
        </Fact>
      )}
      <Fact name="Offset">
        <OffsetLink offset={offset} partition={partition} />
      </Fact>
      <Fact name="Partition">{partition}</Fact>
      {header !== 0 && <Fact name="Header">{header}</Fact>}
      {seen !== undefined && <Fact name="Read offset">{seen}</Fact>}
      {place !== undefined && (
        <Fact name="Cursor">
          <code class="text muted">{place}</code>
        </Fact>
      )}
    </dl>
  );
}

function bytesText<Name extends string>(owner: NoInfer<Bytes<Name>>, name: Name): string {
  const base64 = owner[`${name}Base64`];
  return base64 === undefined ? (owner[name] ?? '') : `base64 ${base64}`;
}
