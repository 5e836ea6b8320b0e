// Shows what the updates of a transaction changed. The log records only the new values, so the old ones come
// from the previous change, if it is recent.
import type { ComponentChildren } from 'preact';
import { getJson, withQuery } from '../api/http.ts';
import type { AccountChange, List, Transaction } from '../api/ledger.ts';
import { useResource } from '../api/use-resource.ts';
import { amountText } from '../ui/format.ts';
import { Part } from '../ui/page.tsx';
import { Text, visibleText } from '../ui/text.tsx';
import { Limit, StatusBadge } from '../ui/values.tsx';

/** The number of earlier transactions that are searched for the previous change. */
const LOOKBACK = 10_000;
/** Bounds the length of the URL that asks for earlier changes. */
const COMPARED_ACCOUNTS_MAX = 5;
const SETTINGS: readonly (readonly [string, keyof AccountChange, (change: AccountChange) => ComponentChildren])[] = [
  ['Status', 'status', ({ status }) => <StatusBadge status={status} />],
  ['Minimum', 'min', ({ min, asset }) => <Limit units={min} asset={asset} />],
  ['Maximum', 'max', ({ max, asset }) => <Limit units={max} asset={asset} />],
  ['Budget', 'budget', budgetText],
  ['Budget groups', 'budgetGroups', ({ budgetGroups }) => <Text value={budgetGroups?.join(', ') ?? 'None'} />],
  ['Metadata', 'metadata', ({ metadata }) => <Text value={JSON.stringify(metadata)} />],
];

function budgetText({ budget, asset }: AccountChange): string {
  if (budget === undefined) return 'None';
  const { timeZone, ...amounts } = budget;
  const limits = Object.entries(amounts).map(([period, units]) => `${amountText(units, asset)} a ${period}`);
  return `${limits.join(', ')} (${timeZone})`;
}

/** Empty unless one page covers the range, because otherwise the latest change could be missing. */
async function earlierChanges(
  { partition, offset, created = [], changed = [] }: Transaction,
  signal: AbortSignal,
): Promise<AccountChange[]> {
  const isCreated = new Set(created);
  const account = changed.map(({ id }) => id).filter((id) => !isCreated.has(id));
  if (account.length === 0 || account.length > COMPARED_ACCOUNTS_MAX) return [];
  const path = withQuery('v1/log', { partition, account, from: Math.max(1, offset - LOOKBACK), to: offset - 1, limit: 1000 });
  const { items, next } = await getJson<List<Transaction>>(path, signal);
  return next === null ? items.flatMap((earlier) => earlier.changed ?? []) : [];
}

export function AccountChanges({ transaction, rowsMax }: { readonly transaction: Transaction; readonly rowsMax: number }) {
  const { partition, offset, created = [], changed = [] } = transaction;
  const earlier = useResource(`${partition} ${offset}`, (signal) => earlierChanges(transaction, signal)).value ?? [];
  const isCreated = new Set(created);
  return changed.slice(0, rowsMax).map((after, at) => {
    const before = [...earlier, ...changed.slice(0, at)].findLast(({ id }) => id === after.id);
    return before === undefined && isCreated.has(after.id) ? null : <Update before={before} after={after} />;
  });
}

function Update({ before, after }: { readonly before: AccountChange | undefined; readonly after: AccountChange }) {
  const differing = SETTINGS.filter(([, field]) => JSON.stringify(before?.[field]) !== JSON.stringify(after[field]));
  const title = visibleText(after.id);
  if (before === undefined || differing.length === 0) {
    const rows = SETTINGS.filter(([, field]) => after[field] !== undefined).map(([name, , cell]) => [name, cell(after)]);
    return <Part title={`Settings of ${title}`} columns={['Setting', 'After']} rows={rows} />;
  }
  return (
    <Part
      title={`Changes to ${title}`}
      columns={['Setting', 'Before', 'After']}
      rows={differing.map(([name, , cell]) => [name, cell(before), cell(after)])}
    />
  );
}
