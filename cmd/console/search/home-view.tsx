// The home page: the search box, and the latest transactions as they commit.
import { useIsScoped } from '../api/caller.ts';
import { getJson, problemOf, withQuery } from '../api/http.ts';
import type { AccountTransaction, List } from '../api/ledger.ts';
import { useScan } from '../api/use-resource.ts';
import { LogTable } from '../log/log-table.tsx';
import { LOOKBACK, useLog } from '../log/use-log.ts';
import { asLogged } from '../transactions/read-transaction.ts';
import { Card, Empty, useTitle } from '../ui/page.tsx';
import { Pager } from '../ui/pager.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { SearchBox } from './search-box.tsx';

const LATEST_ROWS = 8;

interface Props {
  readonly route: Route;
  readonly committed: number | undefined;
}

export function HomeView({ route, committed }: Props) {
  useTitle('Search');
  const isScoped = useIsScoped();
  return (
    <>
      <div class="hero">
        <h1>Did it go through?</h1>
        <p class="muted">Find a payment by its idempotency key, its offset or a tag such as order:17, or an account or a hold by its id.</p>
        <SearchBox text="" />
      </div>
      {!isScoped && <LatestTransactions route={route} committed={committed} />}
      {isScoped && committed !== undefined && <VisibleTransactions route={route} committed={committed} />}
    </>
  );
}

function LatestTransactions({ route: { partition }, committed }: Props) {
  const log = useLog({ partition, committed, filter: {}, rowsMax: LATEST_ROWS, isPaused: false });
  const all = (
    <a class="actions" href={linkTo('log', { partition })}>
      Open the log
    </a>
  );
  return (
    <Card title="Latest transactions" actions={all}>
      <LogTable log={log} partition={partition} />
    </Card>
  );
}

/** A scoped user cannot follow the log, so this polls a search. Its start advances in steps, to keep the request. */
function VisibleTransactions({ route, committed }: { readonly route: Route; readonly committed: number }) {
  const { partition, query } = route;
  const search = { partition, declined: true, newestFirst: true, limit: LATEST_ROWS, cursor: query.get('cursor') ?? undefined };
  const pathFrom = (since: number): string => withQuery('v1/account-transactions', { ...search, since });
  const readRetained = (path: string, signal?: AbortSignal): Promise<List<AccountTransaction>> =>
    getJson<List<AccountTransaction>>(path, signal).catch((error) => {
      const { code, offset } = problemOf(error);
      if (code !== 'COMPACTED' || offset === undefined) throw error;
      return getJson(pathFrom(offset), signal);
    });
  const start = Math.max(1, committed - (committed % LOOKBACK) - LOOKBACK);
  const { value, problem } = useScan(pathFrom(start), () => !query.has('cursor'), readRetained);
  const rows = value?.items.map((item) => asLogged(item, partition));
  const empty = (
    <Empty title="No recent transactions">Those with your key prefix, and those of the accounts that you may read, appear here.</Empty>
  );
  return (
    <Card title="Latest transactions">
      <LogTable log={{ rows, problem }} partition={partition} empty={empty} />
      <Pager route={route} parameter="cursor" next={value?.next} labels={['Newest', 'Older']} />
    </Card>
  );
}
