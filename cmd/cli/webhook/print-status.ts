// `ledgerline webhook status`: prints the positions, lag, lease holder and failing events of webhooks.
import { readdirSync } from 'node:fs';
import type { Holder } from '../../feeds/webhook/webhook-activity.ts';
import { type DatabaseLocation, locateDatabase, openWebhookDatabase } from '../../feeds/webhook/webhook-database.ts';
import { type PartitionStatus, readStatuses, type WebhookStatus } from '../../feeds/webhook/webhook-status.ts';
import { CommandError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { type Context, withClient } from '../common/context.ts';
import type { StatusArguments } from './webhook-commands.ts';

/** Twice the duration of the lease, which allows for some clock skew. */
const EXPIRED_MS = 10_000;

export function runStatus(args: StatusArguments, context: Context): Promise<ExitCode> {
  const locations = locate(args, context.env);
  return withClient(context, args, async (client) => {
    const webhooks: WebhookStatus[] = [];
    for (const location of locations) {
      await using database = await openWebhookDatabase(location, { timeoutMs: client.settings.timeoutMs, isReadOnly: true });
      webhooks.push(...(await readStatuses(database, client, args.name)));
      if (args.name !== undefined && webhooks.length === 0)
        throw new CommandError(`${database.label} has no webhook ${args.name}`, {
          code: 'NOT_FOUND',
          hint: 'check the name, --database and LEDGERLINE_DATABASE',
        });
    }
    client.render.jsonDocument(JSON.stringify({ webhooks }), () => webhooks.map(textOf).join('\n\n') || 'the database has no webhooks');
    return EXIT.ok;
  });
}

/** Without a name and a database, selects every default file of the working directory. */
function locate(args: StatusArguments, env: NodeJS.ProcessEnv): DatabaseLocation[] {
  const files =
    args.name || args.database || env.LEDGERLINE_DATABASE ? [] : readdirSync('.').filter((file) => /^\w+\.webhook\.db$/.test(file));
  return files.length === 0 ? [locateDatabase(args, env)] : files.sort().map((database) => locateDatabase({ database }, env));
}

function textOf({ name, filters, holder, partitions }: WebhookStatus): string {
  const selection = filters === null ? 'set by the next run' : shellLine(filters);
  return [`webhook ${name}`, `filters: ${selection}`, `lease holder: ${holderText(holder)}`, ...partitions.map(partitionText)].join('\n  ');
}

function holderText(holder: Holder | null): string {
  if (holder === null) return 'none';
  if (holder.renewedAt === undefined) return 'an instance of another release';
  const isExpired = Date.now() - Date.parse(holder.renewedAt) > EXPIRED_MS;
  return `${isExpired ? 'none; the last was ' : ''}process ${holder.pid} on ${holder.host}, renewed at ${holder.renewedAt}`;
}

function partitionText({ partition, checkpoint, lag, lagMs, error, caller, rightsChangedAt, blockedBy }: PartitionStatus): string {
  const age = lagMs ? ` (${Math.round(lagMs / 1000)} s)` : '';
  const lines = [`partition ${partition}: next offset ${checkpoint + 1}, lag ${lag ?? `unknown: ${error}`}${age}`];
  if (caller !== undefined) lines.push(`caller: ${caller}`);
  if (rightsChangedAt !== undefined) lines.push(`its read rights changed at offset ${rightsChangedAt}`);
  if (blockedBy !== undefined) {
    const { offset, webhookId, attempts, reason, response } = blockedBy;
    lines.push(`blocked by offset ${offset}, webhook-id ${webhookId}`, `attempt ${attempts}: ${reason}`);
    if (response) lines.push(`response: ${response}`);
  }
  return lines.join('\n    ');
}
