// The common part of `ledgerline webhook run` and `publish run`: parses the filters, connects, and runs the feed.
import { existsSync } from 'node:fs';
import { VOID_TYPE } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import type { Delivery, DeliveryClient, DeliveryOptions } from '../../feeds/delivery/delivery.ts';
import { defaultFile } from '../../feeds/delivery/delivery-database.ts';
import type { DeliveryKind } from '../../feeds/delivery/delivery-kind.ts';
import { labelOf, prefixOf } from '../../feeds/delivery/delivery-records.ts';
import { parseStart } from '../../feeds/delivery/delivery-start.ts';
import { type Feed, runFeed } from '../../feeds/run-feed.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { checkCursor, checkGrant } from '../client/tail.ts';
import { type TailClient, tailClient } from '../client/tail-start.ts';
import type { Context } from '../common/context.ts';
import { parsePartition, parseTags } from '../common/flags.ts';
import { feedOptions, parseFeedListen } from '../feeds/feed-options.ts';
import { type DeliveryArguments, withDelivery } from './with-delivery.ts';

type Filter = 'type' | 'account' | 'accountPrefix' | 'tag' | 'caller' | 'partition';

type RunArguments = DeliveryArguments & { readonly [Flag in Filter]?: readonly string[] | undefined } & {
  readonly from: string;
  readonly rewind: boolean;
  readonly declined: boolean;
  readonly listen?: string | undefined;
};

interface DeliveryRun {
  readonly kind: DeliveryKind;
  readonly options: DeliveryOptions;
  /** It is called again after the feed has reconnected. */
  readonly start: (delivery: Delivery, options: DeliveryOptions, log: Logger) => Promise<Feed>;
}

export async function runDelivery({ kind, options, start }: DeliveryRun, args: RunArguments, context: Context): Promise<ExitCode> {
  await runFeed({ name: prefixOf({ kind, name: args.name }), listen: parseFeedListen(args.listen), signal: context.signal }, (follow) =>
    withDelivery(kind, args, context, async (connected) => {
      const delivery = { ...connected, client: deliveryClient(await tailClient(connected.client)) };
      await checkDefaultFile(delivery);
      await follow({
        ...feedOptions(connected.client, options.partitions?.[0]),
        start: (onState, log) => start(delivery, { ...options, onState }, log),
      });
    }),
  );
  return EXIT.ok;
}

/** A second checkpoint would skip or repeat events. LEDGERLINE_DATABASE may have been exported only for a mirror. */
async function checkDefaultFile({ kind, name, database, records }: Delivery): Promise<void> {
  const file = defaultFile(kind, name);
  if (database.label === file || !existsSync(file)) return;
  const message = `${labelOf({ kind, name })} has the checkpoint file ${file}, but LEDGERLINE_DATABASE or --database selects ${database.label}`;
  const hint = `continue from the file with \`${shellLine(['--database', file])}\`, or see docs/feeds.md to change the database`;
  if ((await records.checkpoints()).size === 0) throw usageError(message, hint);
  process.emitWarning(`${message}; ${hint}`, { code: 'LEDGERLINE_SECOND_CHECKPOINT' });
}

function deliveryClient(client: TailClient): DeliveryClient {
  return {
    ledger: client.ledger,
    signal: client.signal,
    isScoped: client.isScoped,
    checkCursor: (cursor) => checkCursor(client, cursor),
    async checkGrant({ partition, filter, end }) {
      if (client.isScoped) await checkGrant(client, { partition, filter, after: undefined, node: undefined }, end);
    },
  };
}

/** Throws a usage error. */
export function parseSelection(args: RunArguments): DeliveryOptions {
  const { name, rewind, type, account, accountPrefix, tag, caller, partition, declined } = args;
  const from = parseStart(args.from, '--from');
  return {
    ...{ name, from, rewind, declined, accounts: account, accountPrefixes: accountPrefix, callers: caller, tags: parseTags(tag) },
    // The log does not record the type that a declined transaction would have had.
    types: declined && type !== undefined ? [...type, VOID_TYPE] : type,
    partitions: partition?.map(parsePartition),
  };
}
