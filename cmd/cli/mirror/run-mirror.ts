// `ledgerline mirror run`: runs the mirror, and reconnects if a restored cluster replaces the one that it follows.

import { LedgerlineError } from '@ledgerline/client';
import { withNextStep } from '../../feeds/mirror/history.ts';
import { type MirrorConnections, prepareMirror } from '../../feeds/mirror/prepare-mirror.ts';
import { runFeed } from '../../feeds/run-feed.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { limitYoungGeneration } from '../../shared/gc-tuning.ts';
import type { ClientContext, Context } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { feedOptions } from '../feeds/feed-options.ts';
import { withConnections } from './connections.ts';
import type { RUN } from './mirror-commands.ts';

type Flags = ArgumentsOf<typeof RUN>;

/** A restored cluster responds before it has elected its leaders. */
const STARTING_CODES = ['UNREACHABLE', 'NO_QUORUM', 'DEADLINE'];

export async function runMirror(flags: Flags, context: Context): Promise<ExitCode> {
  limitYoungGeneration();
  for (let isReplaced = false; ; isReplaced = true) {
    try {
      return await withConnections(context, flags, (client, connections) => follow(flags, client, connections));
    } catch (error) {
      if (context.signal.aborted && LedgerlineError.is(error)) return flags.once ? EXIT.interrupted : EXIT.ok;
      // A client is bound to one cluster id. A new one finds out whether a restored cluster has the mirrored history.
      const code = LedgerlineError.is(error) ? error.code : '';
      if (code !== 'WRONG_CLUSTER' && !(isReplaced && STARTING_CODES.includes(code))) throw withNextStep(error, flags.schema);
    }
  }
}

async function follow({ schema, once, listen }: Flags, client: ClientContext, connections: MirrorConnections): Promise<ExitCode> {
  const { signal, render } = client;
  const { logEnds, ...feed } = await prepareMirror(connections, { once });
  await runFeed({ ...feed, ...feedOptions(client, listen) });
  if (!once) return EXIT.ok;
  if (signal.aborted) return EXIT.interrupted;
  const partitions = logEnds.map(({ partition, offset }) => ({ partition, offset }));
  render.document({ schema, partitions }, () =>
    partitions.map(({ partition, offset }) => `partition ${partition} is mirrored up to offset ${offset}`).join('\n'),
  );
  return EXIT.ok;
}
