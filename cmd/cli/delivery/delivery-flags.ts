// The flags that the commands of webhooks and publishers share.
import type { DeliveryKind } from '../../feeds/delivery/delivery-kind.ts';
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { SHARED, TAG_FILTER, text, texts, toggle } from '../common/flags.ts';

export function nameFlag({ noun }: DeliveryKind) {
  return { type: 'string', demandOption: true, describe: `The name of the ${noun}: 1 to 40 characters of a-z, 0-9 and _` } as const;
}

function databaseFlag({ noun }: DeliveryKind) {
  return text(`PostgreSQL URL or SQLite file that stores the checkpoint (LEDGERLINE_DATABASE; default NAME.${noun}.db)`);
}

/** The checkpoint and the filters of `run`. */
export function selectionFlags(kind: DeliveryKind) {
  return {
    from: { ...text('Where to start if there is no checkpoint: beginning, or a time such as 2027-01-05T09:30:00Z'), demandOption: true },
    database: databaseFlag(kind),
    rewind: toggle('After a restore that has lost the checkpoint, continue from the restored offset'),
    type: texts('Only transactions of this type, which is data.type in the body; repeatable'),
    account: texts('Only transactions that touched this account; repeatable'),
    'account-prefix': texts('Only transactions that touched an account with this prefix; repeatable'),
    tag: TAG_FILTER,
    caller: texts('Only transactions that this caller wrote; repeatable'),
    partition: texts('Partition to follow, from 1 (default: all)'),
    declined: toggle('Also send the declines that match the filters other than --type'),
  } as const;
}

export function statusCommand(kind: DeliveryKind) {
  return command('status [name]', `Show the positions, lag, lease holder and blocking events of ${kind.noun}s`, {
    name: text(`The name of one ${kind.noun} (default: all)`),
    ...SHARED,
    database: databaseFlag(kind),
  }).example(`$0 ${kind.command} status orders`, '');
}
export type StatusArguments = ArgumentsOf<ReturnType<typeof statusCommand>>;

export function moveCommand(kind: DeliveryKind) {
  return command('move <name>', 'Set the next offset to deliver; the present one accepts new filters or a new caller', {
    name: nameFlag(kind),
    ...SHARED,
    database: databaseFlag(kind),
    partition: text('Partition, from 1; required if the cluster has several'),
    offset: { ...text('The next offset to deliver, from 1'), demandOption: true },
  }).example(`$0 ${kind.command} move orders --partition 1 --offset 1200`, '');
}
export type MoveArguments = ArgumentsOf<ReturnType<typeof moveCommand>>;
