// The home page: the search box, and the latest transactions as they commit.
import { LogTable } from '../log/log-table.tsx';
import { useLog } from '../log/use-log.ts';
import { Card, useTitle } from '../ui/page.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { SearchBox } from './search-box.tsx';

const LATEST_ROWS = 8;

interface Props {
  readonly route: Route;
  readonly committed: number | undefined;
}

export function HomeView({ route, committed }: Props) {
  useTitle('Search');
  return (
    <>
      <div class="hero">
        <h1>Did it go through?</h1>
        <p class="muted">Find a payment by its idempotency key, its offset or a tag such as order:17, or an account or a hold by its id.</p>
        <SearchBox text="" />
      </div>
      <LatestTransactions route={route} committed={committed} />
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
    <Card title="Latest transactions" readAt={log.readAt} actions={all}>
      <LogTable log={log} partition={partition} />
    </Card>
  );
}
