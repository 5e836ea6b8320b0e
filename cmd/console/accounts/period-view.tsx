// The report of a period by value date: its selection, totals and exports. period-rows.tsx has the groups and accounts.
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { type TimeZone, wallClockAt } from '../../../rpc/formats/time-zone.ts';
import { useIsScoped, useTimeZone } from '../api/caller.ts';
import { withQuery } from '../api/http.ts';
import type { Totals } from '../api/ledger.ts';
import { useReport } from '../api/use-report.ts';
import { useJson } from '../api/use-resource.ts';
import { DownloadButton } from '../ui/download.tsx';
import { type FilterField, FilterForm } from '../ui/filter-form.tsx';
import { timeOfDate } from '../ui/format.ts';
import { Badge, Card, Empty, Loaded, PageHeading, Table } from '../ui/page.tsx';
import { keepScroll } from '../ui/place.ts';
import { linkTo, navigate, type Route } from '../ui/route.ts';
import { ZonedTime } from '../ui/values.tsx';
import { AssetRows, COLUMNS, type Figures, Level, type Period } from './period-rows.tsx';

const FIELDS: readonly FilterField[] = [
  { name: 'from', label: 'From', isDate: true },
  { name: 'to', label: 'To', isDate: true },
  { name: 'prefix', label: 'Prefix' },
];
const PRESET_MONTHS = { 'Last month': 1, 'Last quarter': 3, 'Last year': 12 };
const EXPORTS = { xlsx: 'Export Excel', csv: 'Export CSV' };

export function PeriodView({ route: { partition, query } }: { readonly route: Route }) {
  const timeZone = useTimeZone();
  const [from = '', to = '', prefix = '', empty] = ['from', 'to', 'prefix', 'empty'].map((name) => query.get(name) ?? undefined);
  const since = timeOfDate(query.get('from'), 'start', timeZone);
  const until = timeOfDate(query.get('to'), 'end', timeZone);
  const omitEmpty = empty !== 'show';
  const closedBefore = useJson<Totals>(withQuery('v1/totals', { partition, prefix })).value?.closedBefore;
  const linkWith = (changes: Record<string, string>) => linkTo('period', { from, to, prefix, empty, partition, ...changes });
  return (
    <div class="period">
      <PageHeading title="Period">
        <div class="actions">
          <FilterForm fields={FIELDS} query={query} linkFor={(values) => linkTo('period', { ...values, empty, partition })} />
        </div>
      </PageHeading>
      <div class="filters presets">
        {Object.entries(PRESET_MONTHS).map(([label, months]) => {
          const days = lastPeriod(months, timeZone);
          return (
            <a class="button" href={linkWith(days)} aria-current={days.from === from && days.to === to}>
              {label}
            </a>
          );
        })}
        <label class="actions">
          <input type="checkbox" checked={!omitEmpty} onChange={() => navigate(linkWith({ empty: omitEmpty ? 'show' : '' }))} />
          Show empty accounts
        </label>
      </div>
      <p class="match">
        Both dates are inclusive value dates in {timeZone.name}.{' '}
        {closedBefore !== undefined && (
          <>
            The books are closed before <ZonedTime at={closedBefore} />.
          </>
        )}
      </p>
      {since === undefined || until === undefined || since >= until ? (
        <div class="card">
          <Empty title={since === undefined || until === undefined ? 'Choose a period' : 'The period ends before it starts'}>
            Enter its first day, and then its last. The prefix of income or expenses gives an income statement.
          </Empty>
        </div>
      ) : (
        <Report period={{ from, to, selection: { partition, prefix, since, until, omitEmpty } }} />
      )}
    </div>
  );
}

/** The first and last day of the latest complete calendar period of this many months. */
function lastPeriod(months: number, timeZone: TimeZone): { from: string; to: string } {
  const today = wallClockAt(Date.now(), timeZone);
  const currentStart = today.getUTCMonth() - (today.getUTCMonth() % months);
  const dateOf = (month: number, day: number) => new Date(Date.UTC(today.getUTCFullYear(), month, day)).toISOString().slice(0, 10);
  return { from: dateOf(currentStart - months, 1), to: dateOf(currentStart, 0) };
}

/** The closing totals determine the offset. All other figures and the exports are read as of it, so they add up. */
function Report({ period }: { readonly period: Period }) {
  const { from, to, selection } = period;
  const { partition, prefix, until } = selection;
  const timeZone = useTimeZone().name;
  const closing = useReport<Totals>(withQuery('v1/totals', { partition, prefix, effectiveBefore: until }));
  const { offset, final } = closing.value ?? {};
  const actions = offset !== undefined && (
    <>
      <Badge tone={final ? 'good' : 'unsure'}>{final ? 'Final' : 'Not final'}</Badge>
      <div class="actions">
        <span class="muted">
          Partition {partition} at offset {offset}
        </span>
        {Object.entries(EXPORTS).map(([format, label]) => (
          <DownloadButton
            label={label}
            source={withQuery('v1/movements', { ...selection, asOf: offset, timeZone, format })}
            file={`movements-partition-${partition}-${from}-${to}.${format}`}
          />
        ))}
      </div>
    </>
  );
  return (
    <Card title={`Movements from ${from} to ${to}`} readAt={closing.readAt} actions={actions}>
      <Loaded resource={closing}>
        {(totals) =>
          Object.keys(totals.assets).length === 0 ? (
            <Empty title="No accounts">No account that you can read has this prefix. Prefixes are case-sensitive.</Empty>
          ) : (
            <Movements period={period} closing={totals} />
          )
        }
      </Loaded>
    </Card>
  );
}

function Movements({ period, closing }: { readonly period: Period; readonly closing: Totals }) {
  const { partition, prefix, since, omitEmpty } = period.selection;
  const asOf = closing.offset;
  const opening = useReport<Totals>(withQuery('v1/totals', { partition, prefix, effectiveBefore: since, asOf }));
  const isScoped = useIsScoped();
  const total = isScoped ? 'Total within your grant' : prefix === '' ? 'Total' : 'Total of the prefix';
  // Each poll of the cluster's status renders the view, and would otherwise render thousands of rows.
  const rows = useMemo(
    () => <Level key={omitEmpty} period={period} asOf={asOf} prefix={prefix} indent={0} />,
    [JSON.stringify(period), asOf],
  );
  const tree = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const content = tree.current?.querySelector('table');
    return content?.parentElement ? keepScroll('table', { box: content.parentElement, content, initial: 0 }) : undefined;
  }, [opening.value]);
  return (
    <Loaded resource={opening}>
      {(start) => (
        <div ref={tree} class="tree">
          <Table label="Movements" columns={COLUMNS}>
            {rows}
            <AssetRows name={total} rows={totalsOf({ start, end: closing })} indent={0} isTotal>
              {total}
            </AssetRows>
          </Table>
          <div class="footnote card-body">
            <p>Closing = opening + credits − debits. A transfer debits its source account and credits its destination.</p>
            <p>
              <strong>A negative balance is a debit balance.</strong> A source account such as the bank is negative by the amount that has
              entered the ledger through it: −100 means that you hold 100 at the bank.
            </p>
            {isScoped && <p>Groups, totals and exports cover only the accounts that your grant lets you read.</p>}
            {!isScoped && prefix === '' && <p>Every debit has an equal credit, so the balances of all accounts total zero.</p>}
          </div>
        </div>
      )}
    </Loaded>
  );
}

function totalsOf({ start, end }: Record<'start' | 'end', Totals>): Figures[] {
  const openings = new Map(Object.entries(start.assets));
  return Object.entries(end.assets)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([asset, sums]) => {
      const before = openings.get(asset);
      const change = (side: 'debits' | 'credits') => String(BigInt(sums[side]) - BigInt(before?.[side] ?? 0));
      return { asset, opening: before?.balance ?? '0', debits: change('debits'), credits: change('credits'), closing: sums.balance };
    });
}
