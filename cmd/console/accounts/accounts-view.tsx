// The accounts of a partition, now or as the balance sheet of a date: the totals by asset, and the exports.
// account-tree.tsx has the groups and accounts.
import { useIsScoped, useTimeZone } from '../api/caller.ts';
import { withQuery } from '../api/http.ts';
import type { Totals } from '../api/ledger.ts';
import { useReport } from '../api/use-report.ts';
import type { Resource } from '../api/use-resource.ts';
import { DownloadButton } from '../ui/download.tsx';
import { type FilterField, FilterForm } from '../ui/filter-form.tsx';
import { timeOfDate, timeText } from '../ui/format.ts';
import { Badge, Card, Loaded, PageHeading, Table } from '../ui/page.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { Text } from '../ui/text.tsx';
import { type Branch, TotalCells, TreeCard } from './account-tree.tsx';
import { type BalanceReport, balanceCsv, balanceXlsx } from './balance-files.ts';

const FIELDS: readonly FilterField[] = [
  { name: 'date', label: 'Value date', isDate: true },
  { name: 'prefix', label: 'Prefix' },
];

export function AccountsView({ route: { partition, query } }: { readonly route: Route }) {
  const prefix = query.get('prefix') ?? '';
  const date = query.get('date');
  const timeZone = useTimeZone();
  const effectiveBefore = timeOfDate(date, 'end', timeZone);
  const totals = useReport<Totals>(withQuery('v1/totals', { partition, prefix, effectiveBefore }), date === null ? () => true : undefined);
  const { offset, final } = totals.value ?? {};
  const sheet = date === null || offset === undefined ? undefined : { date, asOf: offset, effectiveBefore };
  const root = { partition, prefix, depth: 0, sheet };
  return (
    <>
      <PageHeading title={date === null ? 'Accounts' : 'Balance sheet'}>
        {final !== undefined && <Badge tone={final ? 'good' : 'unsure'}>{final ? 'Final' : 'Not final'}</Badge>}
        <div class="actions">
          <FilterForm fields={FIELDS} query={query} linkFor={(values) => linkTo('accounts', { ...values, partition })} />
        </div>
      </PageHeading>
      {final !== undefined && (
        <p class="match">
          Postings with a value date up to the end of <strong class="time">{date}</strong> {timeZone.name}.{' '}
          {final ? 'The period is closed, so these figures cannot change.' : 'The period is open, so a late posting can still change them.'}
        </p>
      )}
      <TotalsCard totals={totals} root={root} />
      {(date === null || sheet !== undefined) && <TreeCard branch={root} sheetReadAt={sheet && totals.readAt} />}
    </>
  );
}

function TotalsCard({ totals, root }: { readonly totals: Resource<Totals>; readonly root: Branch }) {
  const isScoped = useIsScoped();
  const assets = Object.entries(totals.value?.assets ?? {});
  if (totals.value !== undefined && assets.length === 0) return null;
  // Only the totals of all accounts must balance.
  const isTrial = root.prefix === '' && !isScoped;
  const title = isTrial ? 'Trial balance' : isScoped ? 'Totals of readable accounts' : 'Totals of the prefix';
  const isBalanced = assets.every(([, { balance }]) => BigInt(balance) === 0n);
  const summary = totals.value !== undefined && (
    <>
      {isTrial && <Badge tone={isBalanced ? 'good' : 'bad'}>{isBalanced ? 'Balanced' : 'Not balanced'}</Badge>}
      <Exports root={root} asOf={totals.value.offset} readAt={totals.readAt ?? 0} />
    </>
  );
  return (
    <Card title={title} readAt={totals.readAt} actions={summary}>
      <Loaded resource={totals}>
        {() => (
          <div class="tree">
            <Table label={title} columns={['Asset', '>Debits', '>Credits', '>Balance']}>
              {assets.map(([asset, sums]) => (
                <tr>
                  <td>
                    <Text value={asset} />
                  </td>
                  <TotalCells assets={{ [asset]: sums }} />
                </tr>
              ))}
            </Table>
          </div>
        )}
      </Loaded>
    </Card>
  );
}

/** The files are read as of the offset of the totals that are shown. */
function Exports({
  root: { partition, prefix, sheet },
  asOf,
  readAt,
}: {
  readonly root: Branch;
  readonly asOf: number;
  readonly readAt: number;
}) {
  const timeZone = useTimeZone();
  const date = sheet?.date ?? timeText(readAt, timeZone);
  const report: BalanceReport = {
    title: sheet === undefined ? 'Trial balance' : 'Balance sheet',
    date: `${date} ${timeZone.name}`,
    isScoped: useIsScoped(),
    selection: { partition, prefix, asOf, effectiveBefore: sheet?.effectiveBefore },
  };
  const name = `${report.title.toLowerCase()}-partition-${partition}-${date.slice(0, 10)}`;
  return (
    <div class="actions">
      <span class="muted">At offset {asOf}</span>
      <DownloadButton label="Export Excel" source={(signal) => balanceXlsx(report, signal)} file={`${name}.xlsx`} />
      <DownloadButton label="Export CSV" source={(signal) => balanceCsv(report, signal)} file={`${name}.csv`} />
    </div>
  );
}
