// How both installers have the filters of their feeds checked. The command supplies the check, which parses its flags.
import type { TlsOptions } from '@ledgerline/client';
import type { CommandError } from '../shared/exit.ts';

/** A webhook or a publisher, with its own access to the cluster. */
export interface InstalledFeed {
  readonly name: string;
  /** Words of its next command line, which include all filters. */
  readonly args: readonly string[];
  readonly url: string;
  readonly tls: TlsOptions;
}

/** Returns the error with which the feed would stop, if any. */
export type FilterCheck = (feed: InstalledFeed) => Promise<CommandError | undefined>;

/** Throws the first refusal. The checks run concurrently, because each may wait for an unreachable cluster. */
export async function checkFilters(feeds: readonly InstalledFeed[], check: FilterCheck | undefined): Promise<void> {
  const refusal = (await Promise.all(feeds.map((feed) => check?.(feed)))).find((found) => found !== undefined);
  if (refusal !== undefined) throw refusal;
}
