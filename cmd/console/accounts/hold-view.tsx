// The page of one hold: its present state, and the transactions that placed and changed it.
import { useIsScoped, useTimeZone } from '../api/caller.ts';
import { getJson, withQuery } from '../api/http.ts';
import { type AccountTransaction, type HoldDetails, holdPath, type List } from '../api/ledger.ts';
import { readPage } from '../api/paging.ts';
import { useAssets } from '../api/use-assets.ts';
import { useJson, useResource } from '../api/use-resource.ts';
import { Card, Fact, Loaded, PageHeading, ReadAt, Table } from '../ui/page.tsx';
import { Pager } from '../ui/pager.tsx';
import type { Route } from '../ui/route.ts';
import { AccountLink, Amount, ForcedBadge, HoldBadge, KeyText, OffsetLink, Time, TypeText } from '../ui/values.tsx';
import { REFRESH_MS } from './statement.tsx';

const PAGE_ROWS = 25;
const ENDINGS = { captured: 'Captured', released: 'Released', expired: 'Expired' };

interface Props {
  readonly hold: HoldDetails;
  readonly partition: number;
}

export function HoldView({ route }: { readonly route: Route }) {
  const { id, partition } = route;
  const hold = useJson<HoldDetails>(holdPath(id, partition), REFRESH_MS);
  return (
    <>
      <PageHeading title={id} above="Hold" />
      <Loaded resource={hold}>
        {(value) => (
          <>
            <HoldFigures hold={value} partition={partition} readAt={hold.readAt} />
            <History hold={value} route={route} />
          </>
        )}
      </Loaded>
    </>
  );
}

/** A scoped user may be able to read a hold, but neither of its accounts. Its placement then has the asset. */
function useHoldAsset({ hold: { from, to, offset }, partition }: Props): string | undefined {
  const isScoped = useIsScoped();
  const path = withQuery('v1/account-transactions', { partition, since: offset, until: offset + 1 });
  const { value, problem } = useResource(path, async (signal) =>
    isScoped ? (await getJson<List<AccountTransaction>>(path, signal)).items : [],
  );
  const known = value?.map(({ assets }) => assets);
  return useAssets(partition, (value ?? problem) === undefined ? [] : [[from, to]], known)(from);
}

export function HoldFigures({ hold, partition, readAt }: Props & { readonly readAt: number | undefined }) {
  const { from, to, state, amount, captured, expiresAt } = hold;
  const asset = useHoldAsset({ hold, partition });
  return (
    <div class="card">
      <dl class="figures">
        <Fact name="State">
          <HoldBadge state={state} />
        </Fact>
        <Fact name="Reserved">
          <Amount units={amount} asset={asset} />
        </Fact>
        <Fact name="Captured">{captured === undefined ? 'Unknown' : <Amount units={captured} asset={asset} />}</Fact>
      </dl>
      <dl class="facts">
        <Fact name="From">
          <AccountLink id={from} partition={partition} />
        </Fact>
        <Fact name="To">
          <AccountLink id={to} partition={partition} />
        </Fact>
        <Fact name={`Expiry (${useTimeZone().name})`}>{expiresAt === undefined ? 'Never' : <Time at={expiresAt} />}</Fact>
      </dl>
      <ReadAt at={readAt} />
    </div>
  );
}

function History({ hold, route }: { readonly hold: HoldDetails; readonly route: Route }) {
  const timeZone = useTimeZone();
  const position = route.query.get('cursor');
  // The history starts at the placement, because the log before it may no longer be retained.
  const search = { hold: hold.id, partition: route.partition, since: hold.offset, limit: PAGE_ROWS };
  const page = useResource(
    JSON.stringify([search, position]),
    (signal) =>
      readPage(position, ({ cursor, isReversed }) =>
        getJson<List<AccountTransaction>>(withQuery('v1/account-transactions', { ...search, cursor, newestFirst: isReversed }), signal),
      ),
    REFRESH_MS,
  );
  return (
    <Card title="History" readAt={page.readAt}>
      <Loaded resource={page}>
        {({ items }) => (
          <div class="statement stacked">
            <Table label="History" columns={['Offset', `Time (${timeZone.name})`, 'Key', 'Type', 'Change', '>Posted', '>Still reserved']}>
              {items.map((transaction) => (
                <Change key={transaction.offset} transaction={transaction} hold={hold} partition={route.partition} />
              ))}
            </Table>
          </div>
        )}
      </Loaded>
      <Pager route={route} parameter="cursor" page={page.value} labels={{ first: 'Oldest', previous: 'Older', next: 'Newer' }} />
    </Card>
  );
}

/** The log does not link a leg to its hold, so every leg between the hold's accounts counts as posted. */
function Change({ transaction, hold, partition }: Props & { readonly transaction: AccountTransaction }) {
  const { offset, legs, holds, forcedLegs = [], assets } = transaction;
  const { state = 'open', amount = '0' } = holds.findLast(({ id }) => id === hold.id) ?? {};
  const posted = legs.filter(({ from, to }) => from === hold.from && to === hold.to);
  const isForced = posted.some((leg) => forcedLegs.includes(legs.indexOf(leg)));
  const whileOpen = offset === hold.offset ? 'Placed' : posted.length > 0 ? 'Partly captured' : 'Adjusted';
  const change = state === 'open' ? whileOpen : state !== 'captured' && isForced && amount === '0' ? 'Late clearing' : ENDINGS[state];
  const sum = posted.reduce((total, leg) => total + BigInt(leg.amount), 0n);
  return (
    <tr>
      <td>
        <OffsetLink offset={offset} partition={partition} />
      </td>
      <td class="muted">
        <Time at={transaction.timestamp} />
      </td>
      <td class="name">
        <KeyText value={transaction.key} />
      </td>
      <td class="name muted">
        <TypeText type={transaction.type} />
      </td>
      <td>
        {change} {isForced && <ForcedBadge />}
      </td>
      <td class="number">{posted.length > 0 && <Amount units={String(sum)} asset={assets[hold.from]} />}</td>
      <td class="number">
        <Amount units={state === 'open' ? amount : '0'} asset={assets[hold.from]} />
      </td>
    </tr>
  );
}
