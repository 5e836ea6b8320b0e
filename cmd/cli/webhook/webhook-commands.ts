// The declarations of `ledgerline webhook secret`, `run`, `status` and `move`.
import { WEBHOOK } from '../../feeds/delivery/delivery-kind.ts';
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { FEED_LISTEN, SHARED, text, toggle } from '../common/flags.ts';
import { moveCommand, nameFlag, selectionFlags, statusCommand } from '../delivery/delivery-flags.ts';

export const SECRET = command('secret', 'Print a new signing secret', {}).example('$0 webhook secret > orders.secret', '');

export const RUN = command('run <name>', 'Post each transaction to a URL, at least once, until stopped', {
  name: nameFlag(WEBHOOK),
  ...SHARED,
  to: { ...text('URL of the receiver'), demandOption: true },
  'secret-file': { ...text('File with the signing secret, or with two during a rotation'), demandOption: true },
  ...selectionFlags(WEBHOOK),
  concurrency: { ...text('Unacknowledged events in each partition; above 1, they have no order'), default: '1' },
  'allow-http': toggle('Allow a URL without TLS on a host other than loopback'),
  listen: FEED_LISTEN,
}).example('$0 webhook run orders --to https://orders.example.com/ledger --secret-file orders.secret --from beginning', '');
export type RunArguments = ArgumentsOf<typeof RUN>;

export const STATUS = statusCommand(WEBHOOK);
export const MOVE = moveCommand(WEBHOOK);
