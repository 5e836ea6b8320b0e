// `ledgerline webhook run`: parses the flags, reads the secrets, and runs the webhook as a feed.
import { existsSync } from 'node:fs';
import { VOID_TYPE } from '@ledgerline/client/internal';
import { runFeed } from '../../feeds/run-feed.ts';
import { parseDestination } from '../../feeds/webhook/destination.ts';
import { readSecrets } from '../../feeds/webhook/secrets.ts';
import { type DeliveryOptions, startWebhook, type Webhook, type WebhookClient } from '../../feeds/webhook/webhook.ts';
import { defaultFile } from '../../feeds/webhook/webhook-database.ts';
import { KIND } from '../../feeds/webhook/webhook-records.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { checkCursor, checkGrant } from '../client/tail.ts';
import { type TailClient, tailClient } from '../client/tail-start.ts';
import { parseInteger } from '../common/client-settings.ts';
import type { Context } from '../common/context.ts';
import { parsePartition, parseTags } from '../common/flags.ts';
import { feedOptions, parseFeedListen } from '../feeds/feed-options.ts';
import type { RunArguments } from './webhook-commands.ts';
import { withWebhook } from './with-webhook.ts';

/** Each request in flight has its own connection. */
const CONCURRENCY_MAX = 1_000;
const EVENT_TYPE = /^transaction\.(?:committed|declined)$/;

export async function runWebhook(args: RunArguments, context: Context): Promise<ExitCode> {
  const options = parseOptions(args);
  const url = parseDestination(args.to, args);
  const keys = await readSecrets(args.secretFile);
  const isStrict = (context.strictLevel ?? 0) >= 2;
  await runFeed({ name: `${KIND}/${args.name}`, listen: parseFeedListen(args.listen), signal: context.signal }, (follow) =>
    withWebhook(args, context, async (connected) => {
      const webhook = { ...connected, client: webhookClient(await tailClient(connected.client)) };
      checkTypes(args, { isStrict });
      await checkDefaultFile(webhook, { isStrict: isStrict || args.database === undefined });
      await follow({
        ...feedOptions(connected.client, options.partitions?.[0]),
        start: (onState, log) => startWebhook(webhook, { url, keys, options: { ...options, onState } }, log),
      });
    }),
  );
  return EXIT.ok;
}

function checkTypes({ type = [] }: RunArguments, { isStrict }: { readonly isStrict: boolean }): void {
  const mistaken = type.find((one) => EVENT_TYPE.test(one));
  if (mistaken === undefined) return;
  const message = `--type ${mistaken} names a type of event, but --type selects by the type of the transaction, \`data.type\``;
  const hint = 'omit it: commits are always sent, and --declined adds declines';
  if (isStrict) throw usageError(message, hint);
  process.emitWarning(`${message}; ${hint}`, { code: 'LEDGERLINE_FILTER_CANNOT_MATCH' });
}

/** A second checkpoint would skip or repeat events. LEDGERLINE_DATABASE may have been exported only for a mirror. */
async function checkDefaultFile({ name, database, records }: Webhook, { isStrict }: { readonly isStrict: boolean }): Promise<void> {
  const file = defaultFile(name);
  if (database.label === file || !existsSync(file)) return;
  const message = `the webhook ${name} has the checkpoint file ${file}, but LEDGERLINE_DATABASE or --database selects ${database.label}`;
  const hint = `continue from the file with \`${shellLine(['--database', file])}\`, or see docs/webhooks.md to change the database`;
  if (isStrict && (await records.checkpoints()).size === 0) throw usageError(message, hint);
  process.emitWarning(`${message}; ${hint}`, { code: 'LEDGERLINE_SECOND_CHECKPOINT' });
}

function webhookClient(client: TailClient): WebhookClient {
  return {
    ledger: client.ledger,
    signal: client.signal,
    checkCursor: (cursor) => checkCursor(client, cursor),
    async checkGrant({ partition, filter, end }) {
      if (client.isScoped) await checkGrant(client, { partition, filter, after: undefined, node: undefined }, end);
    },
  };
}

function parseOptions({
  name,
  from,
  rewind,
  type,
  account,
  accountPrefix,
  tag,
  caller,
  partition,
  declined,
  concurrency,
}: RunArguments): DeliveryOptions {
  if (from !== 'now' && from !== 'beginning')
    throw usageError(`--from '${from}' is neither now nor beginning`, 'to start at an offset, use `ledgerline webhook move` afterwards');
  return {
    ...{ name, from, rewind, declined, accounts: account, accountPrefixes: accountPrefix, callers: caller, tags: parseTags(tag) },
    // The log does not record the type that a declined transaction would have had.
    types: declined && type !== undefined ? [...type, VOID_TYPE] : type,
    partitions: partition?.map(parsePartition),
    concurrency: parseInteger(concurrency, { name: '--concurrency', min: 1, max: CONCURRENCY_MAX }),
  };
}
