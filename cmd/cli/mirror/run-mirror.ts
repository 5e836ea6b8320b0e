// `ledgerline mirror run`: checks the cluster and the schema before anything is written, and then runs the mirror.
import { LedgerlineError } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import type pg from 'pg';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { limitYoungGeneration } from '../../shared/gc-tuning.ts';
import type { ClientContext, Context } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { runFeed } from '../feeds/run-feed.ts';
import { withConnections } from './connections.ts';
import { checkHistory, withNextStep } from './history.ts';
import { Mirror } from './mirror.ts';
import type { RUN } from './mirror-commands.ts';
import { adoptSchema, checkPrivileges, readMirror } from './schema.ts';

type Flags = ArgumentsOf<typeof RUN>;

/** A restored cluster responds before it has elected its leaders. */
const STARTING_CODES = ['UNREACHABLE', 'NO_QUORUM', 'DEADLINE'];

export async function runMirror(flags: Flags, context: Context): Promise<ExitCode> {
  limitYoungGeneration();
  for (let isReplaced = false; ; isReplaced = true) {
    try {
      return await withConnections(context, flags, (client, pool) => follow(flags, client, pool));
    } catch (error) {
      if (context.signal.aborted && LedgerlineError.is(error)) return flags.once ? EXIT.interrupted : EXIT.ok;
      // A client is bound to one cluster id. A new one finds out whether a restored cluster has the mirrored history.
      const code = LedgerlineError.is(error) ? error.code : '';
      if (code !== 'WRONG_CLUSTER' && !(isReplaced && STARTING_CODES.includes(code))) throw withNextStep(error, flags.schema);
    }
  }
}

async function follow({ schema, once, listen }: Flags, client: ClientContext, pool: pg.Pool): Promise<ExitCode> {
  const { ledger, signal, render } = client;
  const { timeoutMs } = client.settings;
  await checkPrivileges(pool, schema, 'write');
  const logEnds = await checkHistory(await readMirror(pool, schema), { ledger, timeoutMs, signal, isFollowing: true });
  await runFeed(client, {
    name: `mirror/${schema}`,
    listen,
    start: async (onState) => {
      await adoptSchema(pool, schema);
      return new Mirror({ ledger, store: postgresStore({ pool }), schema, timeoutMs, targets: once ? logEnds : undefined, onState });
    },
  });
  if (!once) return EXIT.ok;
  if (signal.aborted) return EXIT.interrupted;
  const partitions = logEnds.map(({ partition, offset }) => ({ partition, offset }));
  render.document({ schema, partitions }, () =>
    partitions.map(({ partition, offset }) => `partition ${partition} is mirrored up to offset ${offset}`).join('\n'),
  );
  return EXIT.ok;
}
