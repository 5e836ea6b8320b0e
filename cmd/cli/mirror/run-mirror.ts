// `ledgerline mirror run`: runs the mirror as a feed.

import { withNextStep } from '../../feeds/mirror/history.ts';
import { prepareMirror } from '../../feeds/mirror/prepare-mirror.ts';
import { runFeed } from '../../feeds/run-feed.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { limitYoungGeneration } from '../../shared/gc-tuning.ts';
import type { Context } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { feedOptions, parseFeedListen } from '../feeds/feed-options.ts';
import { withConnections } from './connections.ts';
import type { RUN } from './mirror-commands.ts';

export async function runMirror(flags: ArgumentsOf<typeof RUN>, context: Context): Promise<ExitCode> {
  const { schema, once, rewind } = flags;
  const { signal } = context;
  limitYoungGeneration();
  await runFeed({ name: `mirror/${schema}`, listen: parseFeedListen(flags.listen), signal, once }, (follow) =>
    withConnections(context, flags, async (client, connections) => {
      const { logEnds, start } = await prepareMirror(connections, { once, rewind });
      await follow({ ...feedOptions(client), start });
      if (!once || signal.aborted) return;
      const partitions = logEnds.map(({ partition, offset }) => ({ partition, offset }));
      client.render.document({ schema, partitions }, () =>
        partitions.map(({ partition, offset }) => `partition ${partition} is mirrored up to offset ${offset}`).join('\n'),
      );
    }),
  ).catch((error: unknown) => Promise.reject(withNextStep(error, schema)));
  return once && signal.aborted ? EXIT.interrupted : EXIT.ok;
}
