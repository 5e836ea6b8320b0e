// The options of a feed that come from its command: `--listen`, the signal and the progress bar.

import type { FeedOptions } from '../../feeds/run-feed.ts';
import type { ClientContext } from '../common/context.ts';
import { maybeProgress } from '../common/progress.ts';
import { parseListen } from '../gateway/gateway-flags.ts';

export function feedOptions(client: ClientContext, listen: string | undefined): Omit<FeedOptions, 'name' | 'start'> {
  return {
    listen: listen === undefined ? undefined : parseListen(listen, '--listen'),
    signal: client.signal,
    startProgress: client.isTerminal ? (options) => maybeProgress(client, options) : undefined,
  };
}
