// The header of every view: navigation, search, health, partition, caller and theme.
import type { Caller } from './api/caller.ts';
import { gatewaySettings, storedToken } from './api/session.ts';
import { type ClusterState, HEALTH_TONES } from './cluster/use-cluster.ts';
import { SearchBox } from './search/search-box.tsx';
import type { useTheme } from './theme.ts';
import { linkTo, navigate, type Route } from './ui/route.ts';
import { Text, visibleText } from './ui/text.tsx';

const SCOPED_SECTIONS = { '': 'Search', accounts: 'Accounts', period: 'Period', log: 'Log' };
const SECTIONS = { ...SCOPED_SECTIONS, cluster: 'Cluster' };
const ADMIN_SECTIONS = { ...SECTIONS, grants: 'Grants' };
const SUN = 'M11 8a3 3 0 1 1-6 0 3 3 0 0 1 6 0M8 1v1m0 12v1M1 8h1m12 0h1M3 3l.8.8m8.4 8.4.8.8M3 13l.8-.8m8.4-8.4L13 3';
const MOON = 'M13.5 9.5a5.7 5.7 0 1 1-7-7 5.5 5.5 0 0 0 7 7';

interface Props {
  readonly route: Route;
  readonly cluster: ClusterState;
  readonly caller: Caller;
  readonly theme: ReturnType<typeof useTheme>;
  readonly onSignOut: () => void;
}

export function Header({ route: { view, query, partition }, cluster, caller, theme, onSignOut }: Props) {
  const isScoped = caller.role === 'scoped';
  const sections = isScoped ? SCOPED_SECTIONS : caller.role === 'admin' ? ADMIN_SECTIONS : SECTIONS;
  const section = view === 'transactions' ? 'log' : view;
  const text = view === '' ? (query.get('q') ?? '') : '';
  const kept = view === 'period' ? Object.fromEntries(query) : { q: text, date: query.get('date') ?? '' };
  const partitions = cluster.sample?.status.partitions ?? [];
  const user = caller.displayName ?? caller.subject ?? caller.name;
  const { signOutUrl } = gatewaySettings();
  const themeLabel = `Switch to the ${theme.isDark ? 'light' : 'dark'} theme`;
  return (
    <header class="top">
      <a class="brand" href={linkTo('', { partition })}>
        <svg viewBox="0 0 16 16" aria-hidden="true" class="icon">
          <path d="M3 4h10M3 8h6m-6 4h10" />
        </svg>
        Ledgerline
      </a>
      <nav aria-label="Main">
        {Object.entries(sections).map(([name, label]) => (
          <a href={linkTo(name, { partition })} aria-current={name === section ? 'page' : undefined}>
            {label}
          </a>
        ))}
      </nav>
      {(view !== '' || text !== '') && <SearchBox text={text} />}
      <div class="actions">
        <a class={`health ${HEALTH_TONES[cluster.health.level]}`} {...(isScoped ? {} : { href: linkTo('cluster') })} aria-live="polite">
          <span title={cluster.health.summary}>{cluster.health.summary}</span>
        </a>
        {partitions.length > 1 && (
          <select
            aria-label="Partition"
            value={partition}
            onChange={({ currentTarget }) => navigate(linkTo(section, { ...kept, partition: Number(currentTarget.value) }))}
          >
            {partitions.map((one) => (
              <option value={one.partition}>Partition {one.partition}</option>
            ))}
          </select>
        )}
        {user !== undefined && (
          <span class="caller muted" title={visibleText(`${user} (caller ${caller.name}, role ${caller.role})`)}>
            <Text value={user} />
          </span>
        )}
        {(storedToken() !== null || signOutUrl !== undefined) && (
          <button type="button" class="quiet" onClick={onSignOut}>
            Sign out
          </button>
        )}
        <button type="button" class="quiet" aria-label={themeLabel} title={themeLabel} onClick={theme.toggle}>
          <svg viewBox="0 0 16 16" aria-hidden="true" class="icon">
            <path d={theme.isDark ? SUN : MOON} />
          </svg>
        </button>
      </div>
    </header>
  );
}
