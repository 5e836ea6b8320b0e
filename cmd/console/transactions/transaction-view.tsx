// The page of the transaction at one offset.
import { withQuery } from '../api/http.ts';
import type { Transaction } from '../api/ledger.ts';
import { useJson } from '../api/use-resource.ts';
import { Loaded, PageHeading } from '../ui/page.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { TransactionCard } from './transaction-card.tsx';

export function TransactionView({
  route: { id, partition },
  committed,
}: {
  readonly route: Route;
  readonly committed: number | undefined;
}) {
  const transaction = useJson<Transaction>(withQuery(`v1/transactions/${encodeURIComponent(id)}`, { partition }));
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
          {offset > 1 && neighbour(offset - 1, 'Previous')}
          {offset < (committed ?? 0) && neighbour(offset + 1, 'Next')}
        </div>
      </PageHeading>
      <Loaded resource={transaction}>{(value) => <TransactionCard transaction={value} />}</Loaded>
    </>
  );
}
