// The page of one account: its balances, limits, metadata, history, open holds and statement.
import { useTimeZone } from '../api/caller.ts';
import { type Account, accountPath, type Hold, type List } from '../api/ledger.ts';
import { useJson, useResource } from '../api/use-resource.ts';
import { Card, Empty, Fact, Loaded, PageHeading, ReadAt, Table } from '../ui/page.tsx';
import { Pager } from '../ui/pager.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { Text } from '../ui/text.tsx';
import { AccountLink, Amount, HoldLink, Limit, StatusBadge, Time } from '../ui/values.tsx';
import { BalanceChart } from './balance-chart.tsx';
import { BudgetCard } from './budget-card.tsx';
import { type Period, readHistory } from './history.ts';
import { periodOf, REFRESH_MS, Statement } from './statement.tsx';

const HOLDS_PAGE_ROWS = 10;
const SAMPLED_REFRESH_MS = 60_000;

export function AccountView({ route }: { readonly route: Route }) {
  const { id, partition } = route;
  const timeZone = useTimeZone();
  const account = useJson<Account>(accountPath(id, '', { partition }), REFRESH_MS);
  return (
    <>
      <PageHeading title={id} above={<a href={linkTo('accounts', { partition })}>Accounts</a>}>
        {account.value !== undefined && <StatusBadge status={account.value.status} />}
        {account.problem?.code !== 'FORBIDDEN' && (
          <div class="actions">
            <a class="button" href={linkTo('log', { account: id, partition })}>
              Follow in the log
            </a>
          </div>
        )}
      </PageHeading>
      <Loaded resource={account}>
        {(value) => (
          <>
            <Figures account={value} readAt={account.readAt} />
            <div class="columns">
              <HistoryCard period={periodOf(route, timeZone)} asset={value.asset} />
              <Details account={value} readAt={account.readAt} />
            </div>
            <BudgetCard account={value} partition={partition} readAt={account.readAt} />
            <Holds route={route} asset={value.asset} />
            <Statement route={route} asset={value.asset} />
          </>
        )}
      </Loaded>
    </>
  );
}

interface Read {
  readonly account: Account;
  readonly readAt: number | undefined;
}

function Figures({ account: { asset, balance, available, heldDebits, heldCredits }, readAt }: Read) {
  const figures = { Balance: balance, Available: available, 'Held, outgoing': heldDebits, 'Held, incoming': heldCredits };
  return (
    <div class="card">
      <dl class="figures balances">
        {Object.entries(figures).map(([name, units]) => (
          <Fact name={name}>
            <Amount units={units} asset={asset} />
          </Fact>
        ))}
      </dl>
      <ReadAt at={readAt} />
    </div>
  );
}

function Details({ account: { asset, min, max, debits, credits, metadata }, readAt }: Read) {
  const amounts = { Minimum: min, Maximum: max, 'Total debits': debits, 'Total credits': credits };
  const entries = Object.entries(metadata);
  return (
    <Card title="Details" readAt={readAt}>
      <dl class="facts">
        <Fact name="Asset">
          <Text value={asset} />
        </Fact>
        {Object.entries(amounts).map(([name, units]) => (
          <Fact name={name}>
            <Limit units={units} asset={asset} />
          </Fact>
        ))}
      </dl>
      {entries.length > 0 && (
        <div class="part metadata">
          <h3>Metadata</h3>
          <dl class="facts">
            {entries.map(([name, value]) => (
              <div>
                <dt>
                  <Text value={name} />
                </dt>
                <dd>
                  <Text value={typeof value === 'string' ? value : JSON.stringify(value)} />
                </dd>
              </div>
            ))}
          </dl>
        </div>
      )}
    </Card>
  );
}

function HistoryCard({ period, asset }: { readonly period: Period; readonly asset: string }) {
  const history = useResource(
    JSON.stringify(period),
    (signal) => readHistory(period, signal),
    ({ isSampled }) => (isSampled ? SAMPLED_REFRESH_MS : REFRESH_MS),
  );
  return (
    <Card title={period.by === undefined ? 'Balance over time' : 'Balance by value date'} readAt={history.readAt}>
      <Loaded resource={history}>
        {(value) =>
          value.points.length === 0 ? (
            <Empty title="Nothing to chart">The chart covers the lines of the statement below.</Empty>
          ) : (
            <BalanceChart history={value} asset={asset} />
          )
        }
      </Loaded>
    </Card>
  );
}

function Holds({ route, asset }: { readonly route: Route; readonly asset: string }) {
  const { id, partition, query } = route;
  const path = accountPath(id, '/holds', { partition, limit: HOLDS_PAGE_ROWS, cursor: query.get('cursorOfHolds') ?? undefined });
  const holds = useJson<List<Hold>>(path, REFRESH_MS);
  const timeZone = useTimeZone();
  const isEmpty = holds.value?.items.length === 0;
  return (
    <Card title="Open holds" readAt={holds.readAt} actions={isEmpty && <span class="muted">None</span>}>
      {!isEmpty && (
        <Loaded resource={holds}>
          {({ items }) => (
            <Table label="Open holds" columns={['Hold', 'From', 'To', `Expires (${timeZone.name})`, '>Reserved']}>
              {items.map((hold) => (
                <tr key={hold.cursor}>
                  <td class="name">
                    <HoldLink id={hold.id} partition={partition} />
                  </td>
                  <td class="name">
                    <AccountLink id={hold.from} partition={partition} />
                  </td>
                  <td class="name">
                    <AccountLink id={hold.to} partition={partition} />
                  </td>
                  <td class="muted">{hold.expiresAt === undefined ? 'Never' : <Time at={hold.expiresAt} />}</td>
                  <td class="number">
                    <Amount units={hold.amount} asset={asset} />
                  </td>
                </tr>
              ))}
            </Table>
          )}
        </Loaded>
      )}
      <Pager route={route} parameter="cursorOfHolds" page={holds.value} labels={{ first: 'First holds', next: 'More holds' }} />
    </Card>
  );
}
