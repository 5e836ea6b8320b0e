// The accounts of a partition, now or as the balance sheet of a date: the totals by asset, and a tree by prefix that is
// loaded one page at a time.
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useIsScoped, useTimeZone } from '../api/caller.ts';
import { withQuery } from '../api/http.ts';
import type { List, Totals, TreeItem } from '../api/ledger.ts';
import { useReport } from '../api/use-report.ts';
import { type Resource, useScan } from '../api/use-resource.ts';
import { firstPayment } from '../ui/examples.ts';
import { type FilterField, FilterForm } from '../ui/filter-form.tsx';
import { countText, timeOfDate } from '../ui/format.ts';
import { Badge, Card, Empty, Loaded, PageHeading, ProblemNotice, Table } from '../ui/page.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { Text } from '../ui/text.tsx';
import { Amount } from '../ui/values.tsx';

const PAGE_ROWS = 50;
const FIELDS: readonly FilterField[] = [
  { name: 'date', label: 'Value date', isDate: true },
  { name: 'prefix', label: 'Prefix' },
];

interface Place {
  readonly partition: number;
  readonly prefix: string;
  readonly depth: number;
  /** Set in a balance sheet. Every level is read as of the offset of the totals, so that they add up. */
  readonly sheet?: { readonly date: string; readonly asOf: number; readonly effectiveBefore: string | undefined } | undefined;
}

export function AccountsView({ route: { partition, query } }: { readonly route: Route }) {
  const prefix = query.get('prefix') ?? '';
  const date = query.get('date');
  const timeZone = useTimeZone();
  const effectiveBefore = timeOfDate(date, 'end', timeZone);
  const totals = useReport<Totals>(withQuery('v1/totals', { partition, prefix, effectiveBefore }), date === null ? () => true : undefined);
  const { offset, final } = totals.value ?? {};
  const sheet = date === null || offset === undefined ? undefined : { date, asOf: offset, effectiveBefore };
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
      <TotalsCard totals={totals} prefix={prefix} />
      {(date === null || sheet !== undefined) && <TreeCard place={{ partition, prefix, depth: 0, sheet }} />}
    </>
  );
}

function TreeCard({ place }: { readonly place: Place }) {
  const path = treePath(place);
  const first = useReport<List<TreeItem>>(path, place.sheet === undefined ? ({ next }) => next === null : undefined);
  return (
    <Card title="Accounts by prefix">
      <Loaded resource={first}>
        {(list) =>
          list.items.length === 0 ? (
            <NoAccounts {...place} />
          ) : (
            <div class="tree" key={path}>
              <Table label="Accounts by prefix" columns={['Name', '>Accounts', '>Debits', '>Credits', '>Balance']}>
                <Rows list={list} place={place} />
              </Table>
            </div>
          )
        }
      </Loaded>
    </Card>
  );
}

function treePath({ partition, prefix, sheet }: Place, cursor?: string): string {
  const past = sheet && { asOf: sheet.asOf, effectiveBefore: sheet.effectiveBefore };
  return withQuery('v1/account-tree', { partition, prefix, ...past, cursor, limit: PAGE_ROWS });
}

function NoAccounts({ partition, prefix }: Place) {
  if (useIsScoped()) return <Empty title="No readable accounts">Only the accounts that your grant lets you read appear here.</Empty>;
  if (prefix !== '') return <Empty title="No account has this prefix">Prefixes are case-sensitive. Shorten it, or clear the filter.</Empty>;
  return (
    <Empty title="No accounts yet" command={firstPayment(partition)}>
      Open two accounts and make a payment. Ids such as <code>users:alice</code> are grouped at each colon and slash.
    </Empty>
  );
}

function TotalsCard({ totals, prefix }: { readonly totals: Resource<Totals>; readonly prefix: string }) {
  const isScoped = useIsScoped();
  const assets = Object.entries(totals.value?.assets ?? {});
  if (totals.value !== undefined && assets.length === 0) return null;
  // Only the totals of all accounts must balance.
  const isTrial = prefix === '' && !isScoped;
  const title = isTrial ? 'Trial balance' : isScoped ? 'Totals of readable accounts' : 'Totals of the prefix';
  const isBalanced = assets.every(([, { balance }]) => BigInt(balance) === 0n);
  const summary = totals.value !== undefined && (
    <>
      {isTrial && <Badge tone={isBalanced ? 'good' : 'bad'}>{isBalanced ? 'Balanced' : 'Not balanced'}</Badge>}
      <span class="actions muted">At offset {totals.value.offset}</span>
    </>
  );
  return (
    <Card title={title} actions={summary}>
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

function TotalCells({ assets }: Pick<Totals, 'assets'>) {
  return (['debits', 'credits', 'balance'] as const).map((field) => (
    <td class={`number ${field}`}>
      {Object.entries(assets).map(([asset, sums]) => (
        <div>
          <Amount units={sums[field]} asset={asset} />
        </div>
      ))}
    </td>
  ));
}

/** One page below the root, or a later page of the root. */
function Page({ place, cursor }: { readonly place: Place; readonly cursor?: string }) {
  // A page that has neighbours is not refreshed, because their boundaries would shift.
  const isLive = cursor === undefined && place.sheet === undefined;
  const { value, problem } = useScan<List<TreeItem>>(treePath(place, cursor), ({ next }) => isLive && next === null);
  if (value !== undefined) return <Rows list={value} place={place} takesFocus={cursor !== undefined} />;
  return (
    <WideRow place={place}>{problem === undefined ? <span class="muted">Loading…</span> : <ProblemNotice problem={problem} />}</WideRow>
  );
}

function Rows({
  list,
  place,
  takesFocus = false,
}: {
  readonly list: List<TreeItem>;
  readonly place: Place;
  readonly takesFocus?: boolean;
}) {
  const [isContinued, setIsContinued] = useState(false);
  return (
    <>
      {list.items.map((item, at) => (
        <Row key={`${item.isGroup} ${item.name}`} item={item} place={place} takesFocus={takesFocus && at === 0} />
      ))}
      {list.next !== null && isContinued && <Page place={place} cursor={list.next} />}
      {list.next !== null && !isContinued && (
        <WideRow place={place}>
          <button type="button" onClick={() => setIsContinued(true)}>
            Show more
          </button>
          <strong class="print-only">Incomplete: further rows are not listed. The totals include them.</strong>
        </WideRow>
      )}
    </>
  );
}

function WideRow({ place, children }: { readonly place: Place; readonly children: ComponentChildren }) {
  return (
    <tr>
      <td colSpan={5} class="branch" style={{ '--depth': place.depth }}>
        {children}
      </td>
    </tr>
  );
}

function Row({ item, place, takesFocus }: { readonly item: TreeItem; readonly place: Place; readonly takesFocus: boolean }) {
  const [isOpen, setIsOpen] = useState(false);
  const cell = useRef<HTMLTableCellElement>(null);
  // The button that loaded this row had the focus, and is gone.
  useEffect(() => {
    if (takesFocus && document.activeElement === document.body) cell.current?.querySelector<HTMLElement>('a, button')?.focus();
  }, []);
  const { partition, depth, sheet } = place;
  return (
    <>
      <tr>
        <td ref={cell} class="branch" style={{ '--depth': depth }}>
          {item.isGroup ? (
            <button type="button" class="group" aria-expanded={isOpen} onClick={() => setIsOpen(!isOpen)}>
              <svg viewBox="0 0 16 16" aria-hidden="true" class="icon">
                <path d="m6 4 4 4-4 4" />
              </svg>
              <Text value={item.name} />
            </button>
          ) : (
            <a href={linkTo('accounts', { id: item.name, partition, by: sheet && 'effectiveAt', to: sheet?.date })}>
              <Text value={item.name} />
            </a>
          )}
        </td>
        <td class="number muted">{item.isGroup && countText(item.accounts)}</td>
        <TotalCells assets={item.assets} />
      </tr>
      {isOpen && <Page place={{ ...place, prefix: item.name, depth: depth + 1 }} />}
    </>
  );
}
