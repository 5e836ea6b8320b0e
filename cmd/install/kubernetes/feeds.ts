// What the first hook does for the feeds of a release: it checks their databases and filters, and records their starts
// in the ConfigMap RELEASE-feeds, which their pods read.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { checkDatabaseUrl } from '../../feeds/database-url.ts';
import type { KubernetesApi, KubernetesObject } from '../../shared/kubernetes-api.ts';
import { type FeedStarts, unknownStarts, withStarts } from '../feed-starts.ts';
import type { InstalledFeed } from '../installed-feed.ts';
import type { ReleaseSpec } from './spec.ts';

interface StartsMap extends KubernetesObject {
  readonly data?: FeedStarts;
}

interface FeedRelease extends Pick<ReleaseSpec, 'feeds'> {
  readonly api: KubernetesApi;
  readonly name: string;
  readonly note: (text: string) => void;
}

/** Throws a usage error. The URL of a feed is missing if its Secret does not exist yet. */
export function checkDatabases({ feeds = {} }: ReleaseSpec, env: NodeJS.ProcessEnv): void {
  for (const [feed, { databaseVariable, variables }] of Object.entries(feeds)) {
    const url = env[databaseVariable];
    if (url !== undefined) checkDatabaseUrl(url.trim(), { env: variables, source: `the Secret of ${feed}` });
  }
}

/** A new feed has no certificate yet. */
export function installedFeeds({ filters = {} }: ReleaseSpec, { LEDGERLINE_URL: url = '' }: NodeJS.ProcessEnv): InstalledFeed[] {
  return Object.entries(filters).flatMap(([name, { args, directory }]) => {
    const tls = { ca: join(directory, 'ca.crt'), certificate: join(directory, 'tls.crt'), key: join(directory, 'tls.key') };
    return existsSync(tls.key) ? { name, args, url, tls } : [];
  });
}

/** The feeds of a restored release may have run in the release that it replaces. */
export async function recordStarts({ api, name, feeds = {}, note }: FeedRelease, { isRestored }: { isRestored: boolean }): Promise<void> {
  const names = Object.keys(feeds).filter((feed) => feeds[feed]?.startsNow);
  if (names.length === 0) return;
  const stored = await api.find<StartsMap>('configmaps', `${name}-feeds`);
  const described = names.map(async (feed) => ({
    name: feed,
    mayHaveRun: isRestored || (await api.find('deployments', `${name}-${feed}`)) !== undefined,
  }));
  const data = withStarts(stored?.data ?? {}, await Promise.all(described));
  await api.save('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `${name}-feeds` }, ...stored, data });
  for (const text of unknownStarts(data, names)) note(text);
}
