// Connects a webhook command to its cluster and its database.

import type { Webhook } from '../../feeds/webhook/webhook.ts';
import { locateDatabase, openWebhookDatabase } from '../../feeds/webhook/webhook-database.ts';
import { WebhookRecords } from '../../feeds/webhook/webhook-records.ts';
import { shellLine } from '../../shared/shell.ts';
import { type ClientContext, type Context, withClient } from '../common/context.ts';
import { connectionFlags } from '../common/printed-commands.ts';
import type { MoveArguments, RunArguments } from './webhook-commands.ts';

type ConnectedWebhook = Omit<Webhook, 'client'> & { readonly client: ClientContext };

/** Runs `body`, and always closes both connections. */
export function withWebhook<T>(
  args: RunArguments | MoveArguments,
  context: Context,
  body: (webhook: ConnectedWebhook) => Promise<T>,
): Promise<T> {
  const { name } = args;
  const location = locateDatabase(args, context.env);
  // A URL may have a password, so a hint has a placeholder instead.
  const flags = ['--database', 'file' in location ? location.file : 'DATABASE_URL', ...connectionFlags(args)];
  const moveCommand: Webhook['moveCommand'] = (partition, offset) =>
    shellLine(['ledgerline', 'webhook', 'move', name, '--partition', String(partition), '--offset', String(offset), ...flags]);
  return withClient(context, args, async (client) => {
    await using database = await openWebhookDatabase(location, { timeoutMs: client.settings.timeoutMs });
    const identity = { name, cluster: client.ledger.cluster, moveCommand };
    return await body({ ...identity, client, records: new WebhookRecords(database, identity), database });
  });
}
