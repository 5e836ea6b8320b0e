// The page of the transaction at one offset.
import { useIsScoped } from '../api/caller.ts';
import { isTransient } from '../api/http.ts';
import { retryDelayMs, useResource } from '../api/use-resource.ts';
import { Loaded, PageHeading } from '../ui/page.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { readTransaction } from './read-transaction.ts';
import { TransactionCard } from './transaction-card.tsx';
import { hasOpenHold } from './verdict.tsx';

const HOLD_REFRESH_MS = 3000;

export function TransactionView({
  route: { id, partition, query },
  committed,
}: {
  readonly route: Route;
  readonly committed: number | undefined;
}) {
  const isScoped = useIsScoped();
  const key = query.get('key') ?? undefined;
  const { value, problem, readAt } = useResource(
    `${partition} ${id} ${key}`,
    (signal) => readTransaction(id, { partition, isScoped, key, signal }),
    (read) => (read.problem && isTransient(read.problem) ? retryDelayMs(2) : hasOpenHold(read.transaction) ? HOLD_REFRESH_MS : undefined),
  );
  const offset = Number(id);
  const neighbour = (to: number, label: string) => (
    <a class="button" href={linkTo('transactions', { id: to, partition })}>
      {label}
    </a>
  );
  return (
    <>
      <PageHeading title={`Transaction ${id}`} above={<a href={linkTo('log', { partition })}>Log</a>}>
        <div class="actions">
          {!isScoped && offset > 1 && neighbour(offset - 1, 'Previous')}
          {!isScoped && offset < (committed ?? 0) && neighbour(offset + 1, 'Next')}
        </div>
      </PageHeading>
      <Loaded resource={{ value, problem: problem ?? value?.problem }}>
        {({ transaction }) => <TransactionCard transaction={transaction} readAt={readAt} />}
      </Loaded>
    </>
  );
}
