// The live log, with filters and a pause button.
import { useState } from 'preact/hooks';
import { useIsScoped } from '../api/caller.ts';
import { withQuery } from '../api/http.ts';
import { type FilterField, FilterForm } from '../ui/filter-form.tsx';
import { countText } from '../ui/format.ts';
import { Badge, Empty, PageHeading, ReadAt } from '../ui/page.tsx';
import { linkTo, type Route } from '../ui/route.ts';
import { LogTable } from './log-table.tsx';
import { LOOKBACK, type Log, useLog } from './use-log.ts';

const ROWS_MAX = 100;
const SCOPED_FIELDS: readonly FilterField[] = [
  { name: 'account', label: 'Account' },
  { name: 'type', label: 'Type' },
];
const FIELDS: readonly FilterField[] = [
  ...SCOPED_FIELDS,
  { name: 'lockPrefix', label: 'Lock prefix' },
  { name: 'header', label: 'Header' },
];

export function LogView({
  route: { partition, query, visit },
  committed,
}: {
  readonly route: Route;
  readonly committed: number | undefined;
}) {
  const isScoped = useIsScoped();
  const fields = isScoped ? SCOPED_FIELDS : FIELDS;
  const values = Object.fromEntries(fields.map(({ name }) => [name, query.getAll(name)]));
  // The table shows built-in types without their prefix, so the filter accepts that form too.
  const type = query
    .getAll('type')
    .flatMap((name) => (/^[a-z]{1,16}$/.test(name) ? [name, `ledgerline.account.${name}`, `ledgerline.${name}`] : name));
  const filter = withQuery('', values);
  // Apply ends the pause.
  const [pausedVisit, setPausedVisit] = useState<number>();
  const isPaused = pausedVisit === visit;
  const log = useLog({ partition, committed, filter: { ...values, type }, rowsMax: ROWS_MAX, isPaused });
  const selection = filter !== '' ? 'match' : isScoped ? 'your grant covers' : undefined;
  const noMatch = (
    <Empty title="No matching transactions">
      None of the last {countText(LOOKBACK)} transactions matches, and new matches will appear here. Accounts and types must match exactly.
      For older payments, open the statement of the account.
    </Empty>
  );
  return (
    <>
      <PageHeading title="Log">
        <span role="status">{isPaused ? <Badge tone="neutral">Paused</Badge> : <StreamBadge {...log} />}</span>
        <ReadAt at={log.readAt} />
        <div class="actions">
          <button type="button" onClick={() => setPausedVisit(isPaused ? undefined : visit)}>
            {isPaused ? 'Resume' : 'Pause'}
          </button>
        </div>
      </PageHeading>
      <section class="card">
        <div class="card-heading">
          <FilterForm fields={fields} query={query} linkFor={(next) => linkTo('log', { ...next, partition })} />
        </div>
        <LogTable log={log} partition={partition} empty={filter === '' ? undefined : noMatch} />
      </section>
      <p class="footnote">
        Shows the newest {ROWS_MAX} transactions
        {selection !== undefined && ` that ${selection}, starting with the last ${countText(LOOKBACK)} of the log`}. To find an older one,
        search for its key, tag or offset.
      </p>
    </>
  );
}

function StreamBadge({ rows, problem }: Log) {
  if (problem !== undefined) return <Badge tone="bad">Disconnected</Badge>;
  return rows === undefined ? <Badge tone="neutral">Connecting</Badge> : <Badge tone="good">Live</Badge>;
}
