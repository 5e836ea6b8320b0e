// The statement of an account: newest first by commit time or value date, in pages, limited to a range of dates, and
// exported as a file.
import type { TimeZone } from '../../../rpc/formats/time-zone.ts';
import { useTimeZone } from '../api/caller.ts';
import { accountPath, linksOf, type StatementLine } from '../api/ledger.ts';
import { readPage } from '../api/paging.ts';
import { useResource } from '../api/use-resource.ts';
import { DownloadButton } from '../ui/download.tsx';
import { curlCommand } from '../ui/examples.ts';
import { type FilterField, FilterForm } from '../ui/filter-form.tsx';
import { timeOfDate, timeText } from '../ui/format.ts';
import { Card, Empty, Loaded, Table } from '../ui/page.tsx';
import { Pager } from '../ui/pager.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { Text } from '../ui/text.tsx';
import { AccountLink, Amount, KeyText, OffsetLink, Tags, Time, TransactionLink, TypeText } from '../ui/values.tsx';
import { type Period, readDescribed } from './history.ts';

export const REFRESH_MS = 3000;
const PAGE_ROWS = 25;
/** The page of the transaction and the exports have the rest of a longer description. */
const DESCRIPTION_CHARACTERS_MAX = 200;
const FIELDS: readonly FilterField[] = [
  { name: 'by', label: 'By', choices: { '': 'Commit time', effectiveAt: 'Value date' } },
  { name: 'from', label: 'From', isDate: true },
  { name: 'to', label: 'To', isDate: true },
];

/** The URL has inclusive dates. The API takes times, and its end is exclusive. */
export function periodOf({ id, partition, query }: Route, timeZone: TimeZone): Period {
  const by = query.get('by') ?? undefined;
  return {
    id,
    partition,
    by,
    since: timeOfDate(query.get('from'), 'start', timeZone),
    until: timeOfDate(query.get('to'), 'end', timeZone),
  };
}

export function Statement({ route, asset }: { readonly route: Route; readonly asset: string }) {
  const { id, partition, query } = route;
  const timeZone = useTimeZone();
  const period = periodOf(route, timeZone);
  const position = query.get('cursor');
  const page = useResource(
    JSON.stringify([period, position]),
    (signal) =>
      readPage(position, ({ cursor, isReversed }) => readDescribed(period, { newestFirst: !isReversed, limit: PAGE_ROWS, cursor }, signal)),
    ({ previous }) => (previous === undefined ? REFRESH_MS : undefined),
  );
  const { retainedFrom, withData } = page.value ?? { withData: true };
  const exportPath = (format: string): string =>
    accountPath(id, '/statement', {
      ...period,
      since: retainedFrom ?? period.since,
      format,
      withData,
      timeZone: timeZone.name === 'UTC' ? undefined : timeZone.name,
    });
  const columns = [
    'Offset',
    `${period.by === undefined ? 'Time' : 'Value date'} (${timeZone.name})`,
    'Key and description',
    'Type',
    'Counterparty',
    '>Amount',
    '>Balance',
  ];
  const actions = (
    <div class="actions">
      <FilterForm fields={FIELDS} query={query} linkFor={(dates) => linkTo('accounts', { ...dates, id, partition })} />
      <DownloadButton label="Export CSV" source={exportPath('csv')} file={`statement-${id}.csv`} />
      <DownloadButton label="Export Excel" source={exportPath('xlsx')} file={`statement-${id}.xlsx`} />
    </div>
  );
  return (
    <Card title="Statement" readAt={page.readAt} actions={actions}>
      {period.by === undefined && (period.since ?? period.until) !== undefined && (
        <p class="notice neutral">
          These dates select by commit time. For imported or backdated postings,{' '}
          <a href={linkTo('accounts', { ...Object.fromEntries(query), id, by: 'effectiveAt', cursor: undefined })}>select by value date</a>.
        </p>
      )}
      {retainedFrom !== undefined && (
        <p class="notice unsure">Lines before offset {retainedFrom} are no longer retained. They are missing here and in the export.</p>
      )}
      {!withData && <p class="notice unsure">Descriptions are missing here and in the export until all nodes are upgraded.</p>}
      <Loaded resource={page}>
        {({ items }) =>
          items.length === 0 ? (
            <NoLines {...period} />
          ) : (
            <div class="statement stacked">
              <Table label="Statement" columns={columns}>
                {items.map((line) => (
                  <Line key={line.cursor} line={line} asset={asset} period={period} />
                ))}
              </Table>
            </div>
          )
        }
      </Loaded>
      <Pager route={route} parameter="cursor" page={page.value} labels={{ first: 'Newest', previous: 'Newer', next: 'Older' }} />
    </Card>
  );
}

function NoLines({ id, partition, by, since, until }: Period) {
  const timeZone = useTimeZone();
  if (since !== undefined && until !== undefined && since >= until)
    return <Empty title="The range ends before it starts">Enter its first day, and then its last.</Empty>;
  if (since !== undefined || until !== undefined)
    return (
      <Empty title={by === undefined ? 'Nothing was committed on these dates' : 'No payments with these value dates'}>
        Widen the range, or clear it. Dates are in {timeZone.name}.
      </Empty>
    );
  const command = curlCommand('v1/transfers', { partition, key: 'NEW-KEY', body: { from: 'OTHER-ACCOUNT', to: id, amount: '100' } });
  return (
    <Empty title="No payments yet" command={command}>
      Transfer money from another account that has the same asset.
    </Empty>
  );
}

function Description({ data = '', dataBase64 }: StatementLine) {
  if (dataBase64 !== undefined) return <p class="description muted">Binary data</p>;
  const start = data.slice(0, DESCRIPTION_CHARACTERS_MAX).replace(/\p{Surrogate}$/u, '');
  return data === '' ? null : (
    <p class="description">
      <Text value={start === data ? data : `${start}…`} />
    </p>
  );
}

function Line({
  line,
  asset,
  period: { partition, by },
}: {
  readonly line: StatementLine;
  readonly asset: string;
  readonly period: Period;
}) {
  const [time, otherTime] = by === undefined ? [line.timestamp, line.effectiveAt] : [line.effectiveAt, line.timestamp];
  const timeZone = useTimeZone();
  const [link, otherLink] = linksOf(line);
  const isCredit = BigInt(line.amount) > 0n;
  return (
    <tr>
      <td>
        <OffsetLink offset={line.offset} partition={partition} />
      </td>
      <td class="muted">
        <Time at={time} />
        {otherTime !== time && (
          <div class="footnote">
            {by === undefined ? 'Value date' : 'Committed'} <span class="time">{timeText(otherTime, timeZone).slice(0, 10)}</span>
          </div>
        )}
      </td>
      <td class="name">
        <KeyText value={line.key} /> <Tags tags={line.tags} partition={partition} />
        <Description {...line} />
        {link !== undefined && (
          <p class="footnote">
            {link.label} <TransactionLink to={link.to} partition={partition} />
            {otherLink !== undefined && ' and others'}
          </p>
        )}
      </td>
      <td class="name muted">
        <TypeText type={line.type} />
      </td>
      <td class="name">
        <AccountLink id={line.counterparty} partition={partition} />
      </td>
      <td class={isCredit ? 'number credit' : 'number'}>
        {isCredit && '+'}
        <Amount units={line.amount} asset={asset} />
      </td>
      <td class="number">
        <Amount units={line.balance} asset={asset} />
      </td>
    </tr>
  );
}
