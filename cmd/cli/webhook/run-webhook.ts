// `ledgerline webhook run`: parses the flags, reads the secrets, and runs the webhook as a feed.
import { VOID_TYPE } from '@ledgerline/client/internal';
import { runFeed } from '../../feeds/run-feed.ts';
import { parseDestination } from '../../feeds/webhook/destination.ts';
import { readSecrets } from '../../feeds/webhook/secrets.ts';
import { type DeliveryOptions, startWebhook, type WebhookClient } from '../../feeds/webhook/webhook.ts';
import { KIND } from '../../feeds/webhook/webhook-records.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { checkCursor, checkGrant } from '../client/tail.ts';
import { type TailClient, tailClient } from '../client/tail-start.ts';
import { parseInteger } from '../common/client-settings.ts';
import type { Context } from '../common/context.ts';
import { parsePartition, parseTags } from '../common/flags.ts';
import { feedOptions } from '../feeds/feed-options.ts';
import type { RunArguments } from './webhook-commands.ts';
import { withWebhook } from './with-webhook.ts';

/** Each request in flight has its own connection. */
const CONCURRENCY_MAX = 1_000;

export async function runWebhook(args: RunArguments, context: Context): Promise<ExitCode> {
  const options = parseOptions(args);
  const url = parseDestination(args.to, args);
  const keys = await readSecrets(args.secretFile);
  return withWebhook(args, context, async (webhook) => {
    await runFeed({
      ...feedOptions(webhook.client, args.listen),
      name: `${KIND}/${args.name}`,
      start: async (onState, log) => {
        const client = webhookClient(await tailClient(webhook.client));
        return startWebhook({ ...webhook, client }, { url, keys, options: { ...options, onState } }, log);
      },
    });
    return EXIT.ok;
  });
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
    ...{ name, from, declined, accounts: account, accountPrefixes: accountPrefix, callers: caller, tags: parseTags(tag) },
    // The log does not record the type that a declined transaction would have had.
    types: declined && type !== undefined ? [...type, VOID_TYPE] : type,
    partitions: partition?.map(parsePartition),
    concurrency: parseInteger(concurrency, { name: '--concurrency', min: 1, max: CONCURRENCY_MAX }),
  };
}
