// The statement of an account: newest first, in pages, limited to a range of dates, and exported as a file.
import { accountPath, type StatementLine } from '../api/ledger.ts';
import { useResource } from '../api/use-resource.ts';
import { DownloadButton } from '../ui/download.tsx';
import { curlCommand } from '../ui/examples.ts';
import { type FilterField, FilterForm } from '../ui/filter-form.tsx';
import { Card, Empty, Loaded, Table } from '../ui/page.tsx';
import { linkTo, navigate, type Route } from '../ui/route.ts';
import { AccountLink, Amount, KeyText, OffsetLink, Time, TypeText } from '../ui/values.tsx';
import { type Period, readStatement } from './history.ts';

export const REFRESH_MS = 3000;
const PAGE_ROWS = 25;
const DAY_MS = 86_400_000;
const FIELDS: readonly FilterField[] = [
  { name: 'from', label: 'From', isDate: true },
  { name: 'to', label: 'To', isDate: true },
];

/** The URL has inclusive dates in UTC. The API takes times, and its end is exclusive. */
export function periodOf({ id, partition, query }: Route): Period {
  const time = (name: string, laterMs: number): string | undefined => {
    const date = query.get(name);
    // The gateway reports a malformed date.
    return date === null ? undefined : (new Date(Date.parse(`${date}T00:00:00Z`) + laterMs).toJSON() ?? date);
  };
  return { id, partition, since: time('from', 0), until: time('to', DAY_MS) };
}

export function Statement({ route, asset }: { readonly route: Route; readonly asset: string }) {
  const { id, partition, query } = route;
  const period = periodOf(route);
  const cursor = query.get('cursor') ?? undefined;
  const page = useResource(
    JSON.stringify([period, cursor]),
    (signal) => readStatement(period, { newestFirst: true, limit: PAGE_ROWS, cursor }, signal),
    cursor === undefined ? REFRESH_MS : undefined,
  );
  const retainedFrom = page.value?.retainedFrom;
  const exportPath = (format: string): string =>
    accountPath(id, '/statement', { partition, since: retainedFrom ?? period.since, until: period.until, format });
  const actions = (
    <div class="actions">
      <FilterForm fields={FIELDS} query={query} linkFor={(dates) => linkTo('accounts', { ...dates, id, partition })} />
      <DownloadButton label="Export CSV" path={exportPath('csv')} file={`statement-${id}.csv`} />
      <DownloadButton label="Export Excel" path={exportPath('xlsx')} file={`statement-${id}.xlsx`} />
    </div>
  );
  return (
    <Card title="Statement" actions={actions}>
      {retainedFrom !== undefined && (
        <p class="notice unsure">Lines before offset {retainedFrom} are no longer retained. They are missing here and in the export.</p>
      )}
      <Loaded resource={page}>
        {({ items }) =>
          items.length === 0 ? (
            <NoLines {...period} />
          ) : (
            <Table label="Statement" columns={['Offset', 'Time (UTC)', 'Key', 'Type', 'Counterparty', '>Amount', '>Balance']}>
              {items.map((line) => (
                <Line key={line.cursor} line={line} asset={asset} partition={partition} />
              ))}
            </Table>
          )
        }
      </Loaded>
      <Pager route={route} parameter="cursor" next={page.value?.next} labels={['Newest', 'Older']} />
    </Card>
  );
}

function NoLines({ id, partition, since, until }: Period) {
  if (since !== undefined || until !== undefined)
    return <Empty title="No payments on these dates">Widen the range, or clear it. Dates are in UTC.</Empty>;
  const command = curlCommand('v1/transfers', { partition, key: 'NEW-KEY', body: { from: 'OTHER-ACCOUNT', to: id, amount: '100' } });
  return (
    <Empty title="No payments yet" command={command}>
      Transfer money from another account that has the same asset.
    </Empty>
  );
}

function Line({ line, asset, partition }: { readonly line: StatementLine; readonly asset: string; readonly partition: number }) {
  const isCredit = BigInt(line.amount) > 0n;
  return (
    <tr>
      <td>
        <OffsetLink offset={line.offset} partition={partition} />
      </td>
      <td class="muted">
        <Time at={line.timestamp} />
      </td>
      <td class="name">
        <KeyText value={line.key} />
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

interface PagerProps {
  readonly route: Route;
  /** The parameter of the URL that holds the cursor. */
  readonly parameter: string;
  readonly next: string | null | undefined;
  readonly labels: readonly [first: string, next: string];
}

/** The buttons stay in place while a page loads, so that they keep the focus. */
export function Pager({ route: { id, query }, parameter, next, labels }: PagerProps) {
  const isFirst = !query.has(parameter);
  if (isFirst && typeof next !== 'string') return null;
  const show = (cursor?: string): void => navigate(linkTo('accounts', { ...Object.fromEntries(query), id, [parameter]: cursor }));
  return (
    <div class="pager">
      <button type="button" aria-disabled={isFirst} onClick={() => show()}>
        {labels[0]}
      </button>
      <button type="button" aria-disabled={typeof next !== 'string'} onClick={() => typeof next === 'string' && show(next)}>
        {labels[1]}
      </button>
    </div>
  );
}
