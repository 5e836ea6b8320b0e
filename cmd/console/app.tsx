// The frame of the console: signs the user in, selects the view that the URL names, and manages the focus.

import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { timeZoneNamed } from '../../rpc/formats/time-zone.ts';
import { AccountView } from './accounts/account-view.tsx';
import { AccountsView } from './accounts/accounts-view.tsx';
import { GrantsView } from './accounts/grants-view.tsx';
import { HoldView } from './accounts/hold-view.tsx';
import { PeriodView } from './accounts/period-view.tsx';
import { CallerContext, TimeZoneContext, useIsScoped } from './api/caller.ts';
import { gatewaySettings } from './api/session.ts';
import { VisitContext } from './api/use-resource.ts';
import { useSession } from './api/use-session.ts';
import { ClusterView } from './cluster/cluster-view.tsx';
import { type ClusterState, useCluster } from './cluster/use-cluster.ts';
import { Header } from './header.tsx';
import { LogView } from './log/log-view.tsx';
import { HomeView } from './search/home-view.tsx';
import { SEARCH_INPUT_ID } from './search/search-box.tsx';
import { SearchView } from './search/search-view.tsx';
import { SignIn } from './sign-in.tsx';
import { useTheme } from './theme.ts';
import { TransactionView } from './transactions/transaction-view.tsx';
import { AssetNames } from './ui/asset-name.tsx';
import { isDate } from './ui/format.ts';
import { Empty, Loaded, PageHeading, ProblemNotice } from './ui/page.tsx';
import { useScrollPosition } from './ui/place.ts';
import { type Route, useRoute } from './ui/route.ts';
import { visibleText } from './ui/text.tsx';

export function App() {
  const theme = useTheme();
  const { session, signOut, restart } = useSession();
  useLayoutEffect(() => addEventListener('keydown', focusSearchOnSlash), []);
  if (session.state === 'signing-out') return <main class="loading">Signing out…</main>;
  if (session.state === 'unknown')
    return (
      <main>
        <ProblemNotice problem={session.problem} />
      </main>
    );
  if (session.state !== 'active') return <SignIn refusal={session} onSignedIn={restart} onSignOut={signOut} />;
  const { caller } = session;
  // The key discards everything that was loaded for another user.
  return <Frame key={JSON.stringify([caller.name, caller.role, caller.subject])} caller={caller} theme={theme} onSignOut={signOut} />;
}

function focusSearchOnSlash(event: KeyboardEvent): void {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.target instanceof HTMLInputElement) return;
  event.preventDefault();
  const input = document.querySelector<HTMLInputElement>(`#${SEARCH_INPUT_ID}`);
  input?.focus();
  input?.select();
}

function Frame({ caller, ...props }: Pick<Parameters<typeof Header>[0], 'caller' | 'theme' | 'onSignOut'>) {
  const route = useRoute();
  const cluster = useCluster();
  const timeZone = useMemo(() => timeZoneNamed(caller.timeZone ?? 'UTC'), [caller.timeZone]);
  const main = useRef<HTMLElement>(null);
  // Filters and paging change only the query. They keep the focus and the scroll position.
  const page = JSON.stringify([route.view, route.id, route.query.get('q') ?? '']);
  const focusedPage = useRef(page);
  useLayoutEffect(() => {
    if (focusedPage.current === page) return;
    focusedPage.current = page;
    (main.current?.querySelector<HTMLElement>(`#${SEARCH_INPUT_ID}`) ?? main.current)?.focus({ preventScroll: true });
  }, [page]);
  useScrollPosition(route, page);
  return (
    <CallerContext.Provider value={caller}>
      <button type="button" class="skip" onClick={() => main.current?.focus()}>
        Skip to content
      </button>
      <Header route={route} cluster={cluster} caller={caller} {...props} />
      <main ref={main} tabIndex={-1}>
        {gatewaySettings().isDrill && (
          <p class="notice unsure">
            <strong>This is a drill, not the ledger.</strong> It lacks later payments, and its own are rehearsals.
          </p>
        )}
        <TimeZoneContext.Provider value={timeZone}>
          <AssetNames>
            {route.view === 'cluster' && caller.role !== 'scoped' ? (
              <ClusterView cluster={cluster} route={route} />
            ) : (
              <VisitContext.Provider value={route.visit}>
                <View key={`${page} ${route.partition}`} route={route} status={cluster} />
              </VisitContext.Provider>
            )}
          </AssetNames>
        </TimeZoneContext.Provider>
      </main>
    </CallerContext.Provider>
  );
}

function View({ route, status }: { readonly route: Route; readonly status: ClusterState }) {
  const { view, id, partition, query } = route;
  const partitions = status.sample?.status.partitions;
  const committed = partitions?.find((one) => one.partition === partition)?.committed;
  const text = query.get('q') ?? '';
  const isScoped = useIsScoped();
  if (isScoped && view === 'cluster') return <NoView title="Not available" text="The role scoped may not read the cluster's activity" />;
  const badDate = ['date', 'from', 'to'].flatMap((name) => query.getAll(name)).find((date) => !isDate(date));
  if (badDate !== undefined)
    return <NoView title="Invalid date" text={`“${visibleText(badDate)}” is not a date of the calendar, such as 2026-01-31`} />;
  if (view === 'grants') return <GrantsView partition={partition} />;
  if (view === 'accounts') return id === '' ? <AccountsView route={route} /> : <AccountView route={route} />;
  if (view === 'period') return <PeriodView route={route} />;
  if (view === 'holds' && id !== '') return <HoldView route={route} />;
  if (view === 'transactions' && id !== '') return <TransactionView key={route.visit} route={route} committed={committed} />;
  if (view === '' && text !== '')
    return (
      <Loaded resource={partitions === undefined ? { problem: status.problem } : { value: partitions }}>
        {(all) => <SearchView key={route.visit} route={route} text={text} partitions={all.map((one) => one.partition)} />}
      </Loaded>
    );
  if ((view === '' || view === 'log') && partitions?.some((one) => one.partition === partition) !== false) {
    // The log cannot start until its end is known.
    const noQuorum = { status: 503, code: 'NO_QUORUM', detail: `Partition ${partition} has no leader`, hint: 'See the Cluster view' };
    return (
      <>
        {committed === undefined && <ProblemNotice problem={status.problem ?? (partitions && noQuorum)} />}
        {view === 'log' ? <LogView route={route} committed={committed} /> : <HomeView route={route} committed={committed} />}
      </>
    );
  }
  return <NoView title="Page not found" text="This address names no view or partition" />;
}

function NoView({ title, text }: { readonly title: string; readonly text: string }) {
  return (
    <>
      <PageHeading title={title} />
      <div class="card">
        <Empty title={text}>
          Check the link, or <a href="#/">go to the search</a>.
        </Empty>
      </div>
    </>
  );
}
