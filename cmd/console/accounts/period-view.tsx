// The movements of a period by value date: opening balance, debits, credits and closing balance of each account.
import { useTimeZone } from '../api/caller.ts';
import { type Parameters, withQuery } from '../api/http.ts';
import type { List, Movement, Totals } from '../api/ledger.ts';
import { useReport } from '../api/use-report.ts';
import { useJson } from '../api/use-resource.ts';
import { DownloadButton } from '../ui/download.tsx';
import { type FilterField, FilterForm } from '../ui/filter-form.tsx';
import { timeOfDate } from '../ui/format.ts';
import { Badge, Card, Empty, Loaded, PageHeading, Table } from '../ui/page.tsx';
import { Pager } from '../ui/pager.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { Text } from '../ui/text.tsx';
import { Amount, ZonedTime } from '../ui/values.tsx';

/** A page may have to read the log again, so pages are large. */
const PAGE_ROWS = 500;
const AMOUNTS = ['opening', 'debits', 'credits', 'closing'] as const;
const FIELDS: readonly FilterField[] = [
  { name: 'from', label: 'From', isDate: true },
  { name: 'to', label: 'To', isDate: true },
  { name: 'prefix', label: 'Prefix' },
];

export function PeriodView({ route }: { readonly route: Route }) {
  const { partition, query } = route;
  const timeZone = useTimeZone();
  const since = timeOfDate(query.get('from'), 'start', timeZone);
  const until = timeOfDate(query.get('to'), 'end', timeZone);
  const prefix = query.get('prefix') ?? '';
  const totals = useJson<Totals>(withQuery('v1/totals', { partition, prefix })).value;
  return (
    <>
      <PageHeading title="Period">
        <div class="actions">
          <FilterForm fields={FIELDS} query={query} linkFor={(values) => linkTo('period', { ...values, partition })} />
        </div>
      </PageHeading>
      <p class="match">
        Both dates are inclusive value dates in {timeZone.name}.{' '}
        {totals?.closedBefore !== undefined && (
          <>
            The books are closed before <ZonedTime at={totals.closedBefore} />.
          </>
        )}
      </p>
      {since === undefined || until === undefined || since >= until ? (
        <div class="card">
          <Empty title="Choose a period">
            Enter its first day, and then its last. The prefix of income or expenses gives an income statement.
          </Empty>
        </div>
      ) : (
        <Movements route={route} selection={{ partition, prefix, since, until }} />
      )}
    </>
  );
}

function Movements({ route, selection }: { readonly route: Route; readonly selection: Parameters }) {
  const { partition, query } = route;
  const [from = '', to = '', cursor] = ['from', 'to', 'cursor'].map((name) => query.get(name) ?? undefined);
  const report = useReport<List<Movement>>(withQuery('v1/movements', { ...selection, cursor, limit: PAGE_ROWS }));
  const first = report.value?.items[0];
  // The export is read at the same offset, so that it has the figures that are shown.
  const exportPath = withQuery('v1/movements', { ...selection, asOf: first?.offset, format: 'csv' });
  const actions = first !== undefined && (
    <>
      <Badge tone={first.final ? 'good' : 'unsure'}>{first.final ? 'Final' : 'Not final'}</Badge>
      <div class="actions">
        <span class="muted">At offset {first.offset}</span>
        <DownloadButton label="Export CSV" path={exportPath} file={`movements-${from}-${to}.csv`} />
      </div>
    </>
  );
  return (
    <Card title="Movements" actions={actions}>
      <Loaded resource={report}>
        {({ items, next }) =>
          items.length === 0 ? (
            <Empty title="No accounts">No account that you can read has this prefix. Prefixes are case-sensitive.</Empty>
          ) : (
            <Table label="Movements" columns={['Account', '>Opening', '>Debits', '>Credits', '>Closing']}>
              {items.map((row) => (
                <tr key={row.id}>
                  <td class="name">
                    <a href={linkTo('accounts', { id: row.id, partition, by: 'effectiveAt', from, to })}>
                      <Text value={row.id} />
                    </a>
                  </td>
                  {AMOUNTS.map((name) => (
                    <td class="number">
                      <Amount units={row[name]} asset={row.asset} />
                    </td>
                  ))}
                </tr>
              ))}
              {next === null && cursor === undefined && <TotalRows rows={items} />}
            </Table>
          )
        }
      </Loaded>
      <Pager route={route} parameter="cursor" next={report.value?.next} labels={['First accounts', 'More accounts']} />
    </Card>
  );
}

/** One row for each asset. `rows` must be the whole report. */
function TotalRows({ rows }: { readonly rows: readonly Movement[] }) {
  const assets = [...new Set(rows.map(({ asset }) => asset))].sort();
  return assets.map((asset) => (
    <tr class="total">
      <td>Total</td>
      {AMOUNTS.map((name) => (
        <td class="number">
          <Amount units={String(rows.reduce((sum, row) => (row.asset === asset ? sum + BigInt(row[name]) : sum), 0n))} asset={asset} />
        </td>
      ))}
    </tr>
  ));
}
