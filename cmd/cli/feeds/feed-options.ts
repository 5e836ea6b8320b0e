// The options of a feed that come from its command: `--listen`, the probe of the cluster, and the progress bar.

import type { FeedOptions, RunOptions } from '../../feeds/run-feed.ts';
import type { ClientContext } from '../common/context.ts';
import { maybeProgress } from '../common/progress.ts';
import { parseListen } from '../gateway/gateway-flags.ts';

export function parseFeedListen(listen: string | undefined): RunOptions['listen'] {
  return listen === undefined ? undefined : parseListen(listen, '--listen');
}

/** `partition` is one that the feed follows. */
export function feedOptions(client: ClientContext, partition = 1): Omit<FeedOptions, 'start'> {
  return {
    probe: (options) => client.ledger.committedOffset({ partition, ...options }),
    startProgress: client.isTerminal ? (options) => maybeProgress(client, options) : undefined,
  };
}
