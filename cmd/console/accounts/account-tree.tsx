// The accounts of a partition as a tree by prefix, now or in a balance sheet. Each level is loaded in batches.
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { useIsScoped } from '../api/caller.ts';
import { withQuery } from '../api/http.ts';
import type { List, Totals, TreeItem } from '../api/ledger.ts';
import { useReport } from '../api/use-report.ts';
import { useScan } from '../api/use-resource.ts';
import { firstPayment } from '../ui/examples.ts';
import { countText } from '../ui/format.ts';
import { Card, Empty, Loaded, ProblemNotice, ReadAt, Table } from '../ui/page.tsx';
import { useRemembered } from '../ui/place.ts';
import { linkTo } from '../ui/route.ts';
import { Text } from '../ui/text.tsx';
import { Amount } from '../ui/values.tsx';

/** The screen shows a batch in steps. A browser cannot load rows while it prints, so it prints the batch. */
const BATCH_ROWS = 1_000;
const STEP_ROWS = 50;

export interface Branch {
  readonly partition: number;
  readonly prefix: string;
  readonly depth: number;
  /** Set in a balance sheet. Every level is read as of the offset of the totals, so that they add up. */
  readonly sheet?: { readonly date: string; readonly asOf: number; readonly effectiveBefore: string | undefined } | undefined;
}

interface BatchProps {
  readonly branch: Branch;
  /** The number of rows in the earlier batches of this level. */
  readonly start: number;
  readonly takesFocus?: boolean;
}

/** `sheetReadAt` is when the offset of a balance sheet was read. */
export function TreeCard({ branch, sheetReadAt }: { readonly branch: Branch; readonly sheetReadAt: number | undefined }) {
  const path = treePath(branch);
  const first = useReport<List<TreeItem>>(path, branch.sheet === undefined ? ({ next }) => next === null : undefined);
  // Each poll of the cluster's status renders the view, and would otherwise render thousands of rows.
  const rows = useMemo(() => first.value && <Rows list={first.value} branch={branch} start={0} />, [first.value]);
  return (
    <Card title="Accounts by prefix" readAt={sheetReadAt ?? first.readAt}>
      <Loaded resource={first}>
        {(list) =>
          list.items.length === 0 ? (
            <NoAccounts {...branch} />
          ) : (
            <div class="tree" key={path}>
              <Table label="Accounts by prefix" columns={['Name', '>Accounts', '>Debits', '>Credits', '>Balance']}>
                {rows}
              </Table>
            </div>
          )
        }
      </Loaded>
    </Card>
  );
}

function treePath({ partition, prefix, sheet }: Branch, cursor?: string): string {
  const past = sheet && { asOf: sheet.asOf, effectiveBefore: sheet.effectiveBefore };
  return withQuery('v1/account-tree', { partition, prefix, ...past, cursor, limit: BATCH_ROWS });
}

function NoAccounts({ partition, prefix }: Branch) {
  if (useIsScoped()) return <Empty title="No readable accounts">Only the accounts that your grant lets you read appear here.</Empty>;
  if (prefix !== '') return <Empty title="No account has this prefix">Prefixes are case-sensitive. Shorten it, or clear the filter.</Empty>;
  return (
    <Empty title="No accounts yet" command={firstPayment(partition)}>
      Open two accounts and make a payment. Ids such as <code>users:alice</code> are grouped at each colon and slash.
    </Empty>
  );
}

export function TotalCells({ assets }: Pick<Totals, 'assets'>) {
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

/** A batch below the root, or a later batch of the root. */
function Batch({ cursor, ...props }: BatchProps & { readonly cursor?: string }) {
  const { branch } = props;
  // A batch that has neighbours is not refreshed, because their boundaries would shift.
  const isLive = ({ next }: List<TreeItem>): boolean => cursor === undefined && branch.sheet === undefined && next === null;
  const { value, problem, readAt } = useScan<List<TreeItem>>(treePath(branch, cursor), isLive);
  if (value === undefined)
    return (
      <WideRow branch={branch}>{problem === undefined ? <span class="muted">Loading…</span> : <ProblemNotice problem={problem} />}</WideRow>
    );
  return (
    <>
      {branch.sheet === undefined && (!isLive(value) || problem !== undefined) && (
        <WideRow branch={branch}>
          <ReadAt at={readAt} />
        </WideRow>
      )}
      <Rows list={value} {...props} />
    </>
  );
}

function Rows({ list: { items, next }, branch, start, takesFocus = false }: BatchProps & { readonly list: List<TreeItem> }) {
  const [shown, setShown] = useRemembered(`rows ${start} ${branch.prefix}`, STEP_ROWS);
  const [focused, setFocused] = useState(takesFocus ? 0 : undefined);
  const isContinued = next !== null && shown > items.length;
  const showMore = (): void => {
    setFocused(shown);
    setShown(shown + STEP_ROWS);
  };
  return (
    <>
      {items.map((item, at) => (
        <Row key={`${item.isGroup} ${item.name}`} item={item} branch={branch} isPrintOnly={at >= shown} takesFocus={at === focused} />
      ))}
      {isContinued && <Batch branch={branch} cursor={next} start={start + items.length} takesFocus={focused !== undefined} />}
      {!isContinued && (next !== null || shown < items.length) && (
        <WideRow key={shown} branch={branch} only="screen-only">
          <button type="button" onClick={showMore}>
            Show more
          </button>
        </WideRow>
      )}
      {!isContinued && next !== null && (
        <WideRow branch={branch} only="print-only">
          <strong>Incomplete: further rows are not listed.</strong> The totals and the exports include them.
        </WideRow>
      )}
    </>
  );
}

function WideRow({ branch, only, children }: { readonly branch: Branch; readonly only?: string; readonly children: ComponentChildren }) {
  return (
    <tr class={only}>
      <td colSpan={5} class="branch" style={{ '--depth': branch.depth }}>
        {children}
      </td>
    </tr>
  );
}

interface RowProps {
  readonly item: TreeItem;
  readonly branch: Branch;
  readonly isPrintOnly: boolean;
  readonly takesFocus: boolean;
}

function Row({ item, branch, isPrintOnly, takesFocus }: RowProps) {
  const [isOpen, setIsOpen] = useRemembered(`open ${item.name}`, false);
  const cell = useRef<HTMLTableCellElement>(null);
  // The button that revealed this row had the focus, and is gone.
  useEffect(() => {
    if (takesFocus && document.activeElement === document.body) cell.current?.querySelector<HTMLElement>('a, button')?.focus();
  }, [takesFocus]);
  const { partition, depth, sheet } = branch;
  return (
    <>
      <tr class={isPrintOnly ? 'print-only' : undefined}>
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
      {isOpen && item.isGroup && !isPrintOnly && <Batch branch={{ ...branch, prefix: item.name, depth: depth + 1 }} start={0} />}
    </>
  );
}
