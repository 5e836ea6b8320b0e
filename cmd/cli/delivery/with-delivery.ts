// Connects a command of a webhook or a publisher to its cluster and its database.

import type { Delivery } from '../../feeds/delivery/delivery.ts';
import { type DatabaseLocation, locateDatabase, openDeliveryDatabase } from '../../feeds/delivery/delivery-database.ts';
import type { DeliveryKind } from '../../feeds/delivery/delivery-kind.ts';
import { DeliveryRecords } from '../../feeds/delivery/fenced-records.ts';
import { shellLine } from '../../shared/shell.ts';
import { type ClientContext, type Context, withClient } from '../common/context.ts';
import { connectionFlags } from '../common/printed-commands.ts';
import type { MoveArguments } from './delivery-flags.ts';

export type DeliveryArguments = Omit<MoveArguments, 'partition' | 'offset'>;
type ConnectedDelivery = Omit<Delivery, 'client'> & { readonly client: ClientContext };

/** Runs `body`, and always closes both connections. */
export function withDelivery<T>(
  kind: DeliveryKind,
  args: DeliveryArguments,
  context: Context,
  body: (delivery: ConnectedDelivery) => Promise<T>,
): Promise<T> {
  const { name } = args;
  const location = locateDatabase(kind, args, context.env);
  const moveCommand = moveCommandOf(kind, { ...args, location });
  return withClient(context, args, async (client) => {
    await using database = await openDeliveryDatabase(kind, location, { timeoutMs: client.settings.timeoutMs });
    const identity = { kind, name, cluster: client.ledger.cluster, moveCommand };
    return await body({ ...identity, client, records: new DeliveryRecords(database, identity), database });
  });
}

/** Builds the `move` commands of hints, with the connection flags of this command. */
export function moveCommandOf(
  { command }: DeliveryKind,
  { location, ...args }: DeliveryArguments & { readonly location: DatabaseLocation },
): Delivery['moveCommand'] {
  // A URL may have a password, so a hint has a placeholder instead.
  const flags = ['--database', 'file' in location ? location.file : 'DATABASE_URL', ...connectionFlags(args)];
  return (partition, offset) =>
    shellLine(['ledgerline', command, 'move', args.name, '--partition', String(partition), '--offset', String(offset), ...flags]);
}
