// The groups and accounts in the report of a period. An open group holds one batch at a time, whatever its size.
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { MOVEMENT_AMOUNTS } from '../../../rpc/formats/movement-columns.ts';
import { DEPTH_MAX, levelCount } from '../../../rpc/formats/movement-groups.ts';
import { withQuery } from '../api/http.ts';
import type { List, Movement } from '../api/ledger.ts';
import { useReport } from '../api/use-report.ts';
import { AssetName } from '../ui/asset-name.tsx';
import { counted } from '../ui/format.ts';
import { Empty, Loaded } from '../ui/page.tsx';
import { useRemembered } from '../ui/place.ts';
import { linkTo } from '../ui/route.ts';
import { Text, visibleText } from '../ui/text.tsx';
import { Digits } from '../ui/values.tsx';

export const COLUMNS = ['Account', 'Asset', '>Opening', '>Debits', '>Credits', '>Closing'];
/** The screen shows one page of a batch. A browser cannot load rows while it prints, so it prints the batch. */
const BATCH_ROWS = 1_000;
const PAGE_ENTRIES = 100;

export type Figures = Omit<Movement, 'id' | 'offset' | 'final'>;

export interface Period {
  readonly from: string;
  readonly to: string;
  /** The parameters of `v1/movements`. */
  readonly selection: Readonly<{ partition: number; prefix: string; since: string; until: string; omitEmpty: boolean }>;
}

interface LevelProps {
  readonly period: Period;
  readonly asOf: number;
  readonly prefix: string;
  readonly indent: number;
  readonly isPrintOnly?: boolean;
}

/** The cursor of a batch, and the index of its first page. */
interface BatchStart {
  readonly cursor?: string;
  readonly page: number;
}

/** The groups and accounts directly under a prefix. */
export function Level(level: LevelProps) {
  const { period, asOf, prefix, indent, isPrintOnly = false } = level;
  // A cursor belongs to the offset of its report, so only the page is remembered, and its batch is found again.
  const [page, setPage] = useRemembered(`page ${prefix}`, 0);
  const [starts, setStarts] = useState<readonly BatchStart[]>([]);
  const { cursor, page: firstPage = 0 } = starts.findLast((start) => start.page <= page) ?? {};
  const depth = Math.min(levelCount(prefix) + 1, DEPTH_MAX);
  const batch = useReport<List<Movement>>(
    withQuery('v1/movements', { ...period.selection, prefix, asOf, depth, cursor, limit: BATCH_ROWS }),
  );
  const { items = [], next = null } = batch.value ?? {};
  const entries = new Map<string, Movement[]>();
  for (const row of items) entries.set(row.id, [...(entries.get(row.id) ?? []), row]);
  const first = (page - firstPage) * PAGE_ENTRIES;
  const end = first + PAGE_ENTRIES;
  const endPage = firstPage + Math.ceil(entries.size / PAGE_ENTRIES);
  const hasNext = page + 1 < endPage || next !== null;
  useLayoutEffect(() => {
    if (entries.size === 0 || page < endPage) return;
    if (next === null) setPage(endPage - 1);
    else setStarts([...starts, { cursor: next, page: endPage }]);
  });
  const turn = ({ currentTarget }: { readonly currentTarget: HTMLElement }, to: number): void => {
    let top = currentTarget.closest('tr');
    while (top?.previousElementSibling instanceof HTMLTableRowElement && indentOf(top.previousElementSibling) >= indent)
      top = top.previousElementSibling;
    // The row above the level stays in place while the page is replaced.
    (top?.previousElementSibling ?? top)?.scrollIntoView({ block: 'nearest' });
    setPage(to);
  };
  const ofGroup = prefix !== '' && ` of “${visibleText(prefix)}”`;
  return (
    <>
      {[...entries].map(([id, rows], at) => (
        <Entry key={id} id={id} rows={rows} level={{ ...level, isPrintOnly: isPrintOnly || at < first || at >= end }} />
      ))}
      {items.length === 0 && (
        <tr key="status" class={isPrintOnly ? 'print-only' : undefined}>
          <td colSpan={COLUMNS.length}>
            <Loaded resource={batch}>
              {() => <Empty title="Only empty accounts">None has a balance or a posting in this period.</Empty>}
            </Loaded>
          </td>
        </tr>
      )}
      {(next !== null || cursor !== undefined) && (
        <tr key="incomplete" class="print-only">
          <td colSpan={COLUMNS.length} class="branch" style={{ '--depth': indent }}>
            <strong>
              Incomplete: this lists only {counted(items.length, 'row')}
              {ofGroup}.
            </strong>{' '}
            The totals and the exports include all rows.
          </td>
        </tr>
      )}
      {!isPrintOnly && (hasNext || page > 0) && (
        // The buttons stay in place while a page loads, so that they keep the focus.
        <tr key="pages" class="screen-only">
          <td colSpan={COLUMNS.length} class="branch" style={{ '--depth': indent }}>
            <div class="filters">
              <button type="button" aria-disabled={page === 0} onClick={(event) => page > 0 && turn(event, page - 1)}>
                Previous
              </button>
              <button type="button" aria-disabled={!hasNext} onClick={(event) => hasNext && turn(event, page + 1)}>
                Next
              </button>
              <span class="muted">
                Page {page + 1}
                {ofGroup}. Totals include all pages.
              </span>
            </div>
          </td>
        </tr>
      )}
    </>
  );
}

function indentOf({ cells }: HTMLTableRowElement): number {
  return Number(cells[0]?.style.getPropertyValue('--depth'));
}

function Entry({ id, rows, level }: { readonly id: string; readonly rows: readonly Figures[]; readonly level: LevelProps }) {
  const { period, prefix, indent, isPrintOnly = false } = level;
  const isGroup = levelCount(id) > levelCount(prefix);
  const [isOpen, setIsOpen] = useRemembered(`open ${isGroup} ${id}`, false);
  const { from, to, selection } = period;
  return (
    <>
      <AssetRows name={id} rows={rows} indent={indent} isSubtotal={isOpen} isPrintOnly={isPrintOnly}>
        {isGroup ? (
          <button type="button" class="group" aria-expanded={isOpen} onClick={() => setIsOpen(!isOpen)}>
            <svg viewBox="0 0 16 16" aria-hidden="true" class="icon">
              <path d="m6 4 4 4-4 4" />
            </svg>
            <Text value={id} />
          </button>
        ) : (
          <a href={linkTo('accounts', { id, partition: selection.partition, by: 'effectiveAt', from, to })}>
            <Text value={id} />
          </a>
        )}
      </AssetRows>
      {isOpen && <Level {...level} prefix={id} indent={indent + 1} />}
    </>
  );
}

interface AssetRowsProps {
  /** Labels the first row. */
  readonly children: ComponentChildren;
  /** Labels the other rows for screen readers. */
  readonly name: string;
  readonly rows: readonly Figures[];
  readonly indent: number;
  readonly isSubtotal?: boolean;
  readonly isTotal?: boolean;
  readonly isPrintOnly?: boolean;
}

/** One row for each asset. */
export function AssetRows({ children, name, rows, indent, isSubtotal, isTotal, isPrintOnly }: AssetRowsProps) {
  return rows.map((row, at) => (
    <tr
      class={[isTotal && 'total', isSubtotal && 'subtotal', at > 0 && 'continued', isPrintOnly && 'print-only'].filter(Boolean).join(' ')}
    >
      <td class="branch" style={{ '--depth': indent }}>
        {at === 0 ? children : <span class="visually-hidden">{visibleText(name)}</span>}
      </td>
      <td class="muted">
        <AssetName asset={row.asset} />
      </td>
      {MOVEMENT_AMOUNTS.map((amount) => (
        <td class={row[amount] === '0' ? 'number muted' : 'number'}>
          <Digits units={row[amount]} asset={row.asset} />
        </td>
      ))}
    </tr>
  ));
}
