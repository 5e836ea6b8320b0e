// `ledgerline webhook status` and `publish status`: print the positions, lag, lease holder, failures and losses.
import { readdirSync } from 'node:fs';
import type { Holder } from '../../feeds/delivery/delivery-activity.ts';
import { type DatabaseLocation, locateDatabase, openDeliveryDatabase } from '../../feeds/delivery/delivery-database.ts';
import type { DeliveryKind } from '../../feeds/delivery/delivery-kind.ts';
import { type DeliveryStatus, type PartitionStatus, readStatuses } from '../../feeds/delivery/delivery-status.ts';
import type { DeliveryIdentity } from '../../feeds/delivery/fenced-records.ts';
import { replayHint } from '../../feeds/delivery/stream-losses.ts';
import { CommandError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { type Context, withClient } from '../common/context.ts';
import type { StatusArguments } from './delivery-flags.ts';
import { moveCommandOf } from './with-delivery.ts';

/** Twice the duration of the lease, which allows for some clock skew. */
const EXPIRED_MS = 10_000;

/** Exits with 1 while a loss is not replayed. */
export function runStatus(kind: DeliveryKind, args: StatusArguments, context: Context): Promise<ExitCode> {
  const locations = locate(kind, args, context.env);
  return withClient(context, args, async (client) => {
    const statuses: DeliveryStatus[] = [];
    const texts: string[] = [];
    for (const location of locations) {
      await using database = await openDeliveryDatabase(kind, location, { timeoutMs: client.settings.timeoutMs, isReadOnly: true });
      for (const status of await readStatuses(database, client, args.name)) {
        statuses.push(status);
        texts.push(textOf({ kind, moveCommand: moveCommandOf(kind, { ...args, name: status.name, location }) }, status));
      }
      if (args.name !== undefined && statuses.length === 0)
        throw new CommandError(`${database.label} has no ${kind.noun} ${args.name}`, {
          code: 'NOT_FOUND',
          hint: 'check the name, --database and LEDGERLINE_DATABASE',
        });
    }
    const text = (): string => texts.join('\n\n') || `the database has no ${kind.noun}s`;
    client.render.jsonDocument(JSON.stringify({ [`${kind.noun}s`]: statuses }), text);
    const hasLoss = statuses.some(({ partitions }) => partitions.some(({ loss }) => loss !== undefined));
    return hasLoss ? EXIT.failed : EXIT.ok;
  });
}

/** Without a name and a database, selects every default file of the working directory. */
function locate(kind: DeliveryKind, args: StatusArguments, env: NodeJS.ProcessEnv): DatabaseLocation[] {
  const isDefault = (file: string): boolean => new RegExp(`^\\w+\\.${kind.noun}\\.db$`).test(file);
  const files = args.name || args.database || env.LEDGERLINE_DATABASE ? [] : readdirSync('.').filter(isDefault);
  return files.length === 0 ? [locateDatabase(kind, args, env)] : files.sort().map((database) => locateDatabase(kind, { database }, env));
}

type Commands = Pick<DeliveryIdentity, 'kind' | 'moveCommand'>;

function textOf({ kind, moveCommand }: Commands, { name, filters, holder, partitions }: DeliveryStatus): string {
  const selection = filters === null ? 'set by the next run' : shellLine(filters);
  const positions = partitions.map((status) => partitionText({ kind, moveCommand }, status));
  return [`${kind.noun} ${name}`, `filters: ${selection}`, `lease holder: ${holderText(holder)}`, ...positions].join('\n  ');
}

function holderText(holder: Holder | null): string {
  if (holder === null) return 'none';
  if (holder.renewedAt === undefined) return 'an instance of another release';
  const isExpired = Date.now() - Date.parse(holder.renewedAt) > EXPIRED_MS;
  return `${isExpired ? 'none; the last was ' : ''}process ${holder.pid} on ${holder.host}, renewed at ${holder.renewedAt}`;
}

function partitionText(
  { kind: { idHeader }, moveCommand }: Commands,
  { partition, checkpoint, lag, lagMs, error, caller, rightsChangedAt, blockedBy, loss }: PartitionStatus,
): string {
  const age = lagMs ? ` (${Math.round(lagMs / 1000)} s)` : '';
  const lines = [`partition ${partition}: next offset ${checkpoint + 1}, lag ${lag ?? `unknown: ${error}`}${age}`];
  if (caller !== undefined) lines.push(`caller: ${caller}`);
  if (rightsChangedAt !== undefined) lines.push(`its read rights changed at offset ${rightsChangedAt}`);
  if (loss !== undefined)
    lines.push(
      `the stream has lost its messages from sequence ${loss.sequence}, detected at ${loss.detectedAt}`,
      replayHint(moveCommand(partition, loss.offset ?? 'OFFSET')),
    );
  if (blockedBy !== undefined) {
    const { offset, webhookId, attempts, reason, hint, response } = blockedBy;
    lines.push(`blocked by offset ${offset}, ${idHeader} ${webhookId}`, `attempt ${attempts}: ${reason}`);
    if (hint) lines.push(`hint: ${hint}`);
    if (response) lines.push(`response: ${response}`);
  }
  return lines.join('\n    ');
}
