// `ledgerline webhook run`: parses the receiver, reads the secrets, and runs the webhook.
import { WEBHOOK } from '../../feeds/delivery/delivery-kind.ts';
import { parseDestination } from '../../feeds/webhook/destination.ts';
import { readSecrets } from '../../feeds/webhook/secrets.ts';
import { startWebhook } from '../../feeds/webhook/webhook.ts';
import type { ExitCode } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import type { Context } from '../common/context.ts';
import { parseSelection, runDelivery } from '../delivery/run-delivery.ts';
import type { RunArguments } from './webhook-commands.ts';

/** Each request in flight has its own connection. */
const CONCURRENCY_MAX = 1_000;

export async function runWebhook(args: RunArguments, context: Context): Promise<ExitCode> {
  const selected = parseSelection(args);
  const concurrency = parseInteger(args.concurrency, { name: '--concurrency', min: 1, max: CONCURRENCY_MAX });
  const url = parseDestination(args.to, args);
  const keys = await readSecrets(args.secretFile);
  return runDelivery(
    {
      kind: WEBHOOK,
      options: selected,
      start: (webhook, options, log) => startWebhook(webhook, { url, keys, options: { ...options, concurrency } }, log),
    },
    args,
    context,
  );
}
