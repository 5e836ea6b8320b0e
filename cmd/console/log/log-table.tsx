// A table of transactions, one row each.

import type { ComponentChildren } from 'preact';
import { useIsScoped, useTimeZone } from '../api/caller.ts';
import type { ProblemDocument } from '../api/http.ts';
import type { Transaction } from '../api/ledger.ts';
import { type AssetOf, useAssets } from '../api/use-assets.ts';
import { DeclineText, GRANT_CHANGES } from '../transactions/explanation.tsx';
import { connectedGroups, type Movement, paidAmount } from '../transactions/paid-amount.ts';
import { attemptOf, type Outcome, verdictOf } from '../transactions/verdict.tsx';
import { firstPayment } from '../ui/examples.ts';
import { counted, countText } from '../ui/format.ts';
import { Badge, Empty, Loaded, Table } from '../ui/page.tsx';
import { Text } from '../ui/text.tsx';
import { AccountLink, Amount, ForcedBadge, KeyText, OffsetLink, Tags, Time, TypeText } from '../ui/values.tsx';
import { LOOKBACK } from './use-log.ts';

const PREVIEW_CHARACTERS = 60;
/** The accounts that are read for one row, so that a large transaction does not delay the amounts of the others. */
const ASSET_LOOKUPS_MAX = 8;

export type LogRow = Outcome & Pick<Transaction, 'timestamp' | 'key' | 'type' | 'balances' | 'assets' | 'tags'>;

interface Props {
  readonly log: { readonly rows: readonly LogRow[] | undefined; readonly problem?: ProblemDocument | undefined };
  readonly partition: number;
  readonly empty?: ComponentChildren;
}

export function LogTable({ log, partition, empty }: Props) {
  const timeZone = useTimeZone();
  const assetOf = useAssets(
    partition,
    (log.rows ?? []).flatMap(assetGroups),
    log.rows?.map(({ assets }) => assets),
  );
  return (
    <Loaded resource={{ value: log.rows, problem: log.problem }}>
      {(rows) =>
        rows.length === 0 ? (
          (empty ?? <NoTransactions partition={partition} />)
        ) : (
          <div class="log stacked">
            <Table label="Transactions" columns={['Offset', `Time (${timeZone.name})`, 'Key', 'Type', 'Outcome', 'Summary', '>Amount']}>
              {rows.map((row) => (
                <Row key={row.offset} transaction={row} assetOf={assetOf} />
              ))}
            </Table>
          </div>
        )
      }
    </Loaded>
  );
}

function NoTransactions({ partition }: Pick<Props, 'partition'>) {
  if (useIsScoped())
    return (
      <Empty title="No recent transactions">
        Your grant covers none of the last {countText(LOOKBACK)} transactions. New ones will appear here, and the search finds older ones.
      </Empty>
    );
  return (
    <Empty title="No transactions yet" command={firstPayment(partition)}>
      Open two accounts and make a payment. It will appear here immediately.
    </Empty>
  );
}

/** The legs, or else the holds that end in the same state as the first, which the verdict names. */
function movementsOf(row: LogRow): readonly Movement[] {
  const { legs = [], holds = [] } = row;
  const attempted = attemptOf(row);
  if (attempted !== undefined) return [attempted];
  if (legs.length > 0) return legs;
  const latest = [...new Map(holds.map((hold) => [hold.id, hold])).values()];
  return latest.filter(({ state }) => state === latest[0]?.state);
}

/** The accounts of a declined leg can have different assets. */
function assetGroups(row: LogRow): string[][] {
  const groups = connectedGroups(movementsOf(row)).slice(0, ASSET_LOOKUPS_MAX);
  return groups.map(([{ from, to }]) => (row.isVoid ? [from] : [from, to]));
}

function Row({ transaction, assetOf }: { readonly transaction: LogRow; readonly assetOf: AssetOf }) {
  const { tone, title } = verdictOf(transaction);
  const movement = paidAmount(movementsOf(transaction), assetOf);
  const { key, tags = {}, partition } = transaction;
  // The tags that a grant reveals are the only reference of a transaction whose key is hidden.
  const reference =
    key === undefined && Object.keys(tags).length > 0 ? <Tags tags={tags} partition={partition} /> : <KeyText value={key} />;
  return (
    <tr>
      <td>
        <OffsetLink offset={transaction.offset} partition={partition} />
      </td>
      <td class="muted">
        <Time at={transaction.timestamp} />
      </td>
      <td>{reference}</td>
      <td class="muted">
        <TypeText type={transaction.type} />
      </td>
      <td>
        <Badge tone={tone}>{title}</Badge> {transaction.forcedLegs !== undefined && <ForcedBadge />}
      </td>
      <td>
        <Summary transaction={transaction} movement={movement} />
      </td>
      <td class="number">
        {title === 'Hold adjusted' && <span class="muted">to </span>}
        {movement?.isPartial && <span class="muted">at least </span>}
        {movement !== undefined && Boolean(transaction.declined?.leg) && <span class="muted">failed leg: </span>}
        {movement !== undefined && <Amount units={movement.amount} asset={movement.asset} />}
      </td>
    </tr>
  );
}

function Summary({ transaction, movement }: { readonly transaction: LogRow; readonly movement: Movement | undefined }) {
  const { partition, declined, legs = [], holds = [], created = [], balances = {}, deltas = [], data = '' } = transaction;
  const others = (legs.length || holds.length) - 1;
  if (movement !== undefined || declined !== undefined)
    return (
      <>
        {movement !== undefined && (
          <div>
            <AccountLink id={movement.from} partition={partition} /> <span class="muted">→</span>{' '}
            <AccountLink id={movement.to} partition={partition} />
            {others > 0 && <span class="muted"> and {counted(others, legs.length > 0 ? 'more leg' : 'more hold')}</span>}
          </div>
        )}
        {declined !== undefined && <DeclineText declined={declined} partition={partition} />}
      </>
    );
  if (transaction.closedBefore !== undefined)
    return (
      <>
        Closed before <Time at={transaction.closedBefore} />
      </>
    );
  if (created.length > 1) return <>{counted(created.length, 'account')}</>;
  const id = created[0] ?? Object.keys(balances)[0];
  if (id !== undefined) return <AccountLink id={id} partition={partition} />;
  if (GRANT_CHANGES.has(transaction.type) && data === '') return <>{GRANT_CHANGES.get(transaction.type)}</>;
  if (deltas.length > 0) return <>{counted(deltas.length, 'state change')}</>;
  return <Text value={data.length > PREVIEW_CHARACTERS ? `${data.slice(0, PREVIEW_CHARACTERS)}…` : data} />;
}
