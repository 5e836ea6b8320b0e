// The declarations of `ledgerline webhook secret`, `run`, `status` and `move`.
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { FEED_LISTEN, SHARED, STRICT_LEVEL, TAG_FILTER, text, texts, toggle } from '../common/flags.ts';

const NAME = { type: 'string', demandOption: true, describe: 'The name of the webhook: 1 to 40 characters of a-z, 0-9 and _' } as const;
const DATABASE = text('PostgreSQL URL or SQLite file that stores the checkpoint (LEDGERLINE_DATABASE; default NAME.webhook.db)');

export const SECRET = command('secret', 'Print a new signing secret', {}).example('$0 webhook secret > orders.secret', '');

export const RUN = command('run <name>', 'Post each transaction to a URL, at least once, until stopped', {
  name: NAME,
  ...SHARED,
  to: { ...text('URL of the receiver'), demandOption: true },
  'secret-file': { ...text('File with the signing secret, or with two during a rotation'), demandOption: true },
  from: { ...text('Where to start if there is no checkpoint: now or beginning'), demandOption: true },
  database: DATABASE,
  rewind: toggle('After a restore that has lost the checkpoint, continue from the restored offset'),
  type: texts('Only transactions of this type, which is data.type in the body; repeatable'),
  account: texts('Only transactions that touched this account; repeatable'),
  'account-prefix': texts('Only transactions that touched an account with this prefix; repeatable'),
  tag: TAG_FILTER,
  caller: texts('Only transactions that this caller wrote; repeatable'),
  partition: texts('Partition to follow, from 1 (default: all)'),
  declined: toggle('Also send the declines that match the filters other than --type'),
  concurrency: { ...text('Unacknowledged events in each partition; above 1, they have no order'), default: '1' },
  'allow-http': toggle('Allow a URL without TLS on a host other than loopback'),
  listen: FEED_LISTEN,
  ...STRICT_LEVEL,
}).example('$0 webhook run orders --to https://orders.example.com/ledger --secret-file orders.secret --from now', '');
export type RunArguments = ArgumentsOf<typeof RUN>;

export const STATUS = command('status [name]', 'Show the positions, lag, lease holder and blocking events of webhooks', {
  name: text('The name of one webhook (default: all)'),
  ...SHARED,
  database: DATABASE,
}).example('$0 webhook status orders', '');
export type StatusArguments = ArgumentsOf<typeof STATUS>;

export const MOVE = command('move <name>', 'Set the next offset to deliver; the present one accepts new filters or a new caller', {
  name: NAME,
  ...SHARED,
  database: DATABASE,
  partition: text('Partition, from 1; required if the cluster has several'),
  offset: { ...text('The next offset to deliver, from 1'), demandOption: true },
}).example('$0 webhook move orders --partition 1 --offset 1200', '');
export type MoveArguments = ArgumentsOf<typeof MOVE>;
