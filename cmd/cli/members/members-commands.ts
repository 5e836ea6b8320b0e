// Declares the `members` commands, `upgrade finalize` and their flags.
import { DEFAULT_TIMEOUT, DEFAULT_WAIT } from '../common/client-settings.ts';
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { SHARED, text, toggle } from '../common/flags.ts';

const CHANGE_FLAGS = {
  ...SHARED,
  timeout: text(
    `How long to wait for a new node and for all partitions, e.g. 30s or 10m (default ${DEFAULT_WAIT}, and ${DEFAULT_TIMEOUT} for each call). Only with this flag does the command wait for a node that has not started`,
  ),
  wait: { type: 'boolean', default: true, describe: 'Wait until all partitions have converged; disable with --no-wait' },
} as const;

const ADDRESSES = {
  peer: { ...text('Address that other nodes dial, as host:port'), demandOption: true },
  client: { ...text('Address that clients dial, as host:port'), demandOption: true },
} as const;

const DISCARD_HISTORY = toggle(
  'Continue although the member has the only copy of some history, which can then no longer be read or refunded',
);

const ID = { type: 'string', demandOption: true } as const;

export const LIST = command('list', 'Show every member with its role and replication progress', SHARED);

export const ADD = command('add <id>', 'Add a new node as a learner; it must be running and waiting to join', {
  id: { ...ID, describe: 'Id of the new node' },
  ...CHANGE_FLAGS,
  ...ADDRESSES,
});
export type AddArguments = ArgumentsOf<typeof ADD>;

export const UPDATE = command('update <id>', 'Change the addresses of a member; it must be running at the new ones', {
  id: { ...ID, describe: 'Id of the member' },
  ...CHANGE_FLAGS,
  ...ADDRESSES,
});

export const PROMOTE = command('promote <id>', 'Promote a learner to a voter once it has caught up', {
  id: { ...ID, describe: 'Id of the learner' },
  ...CHANGE_FLAGS,
});
export type ChangeArguments = ArgumentsOf<typeof PROMOTE>;

export const REMOVE = command('remove <id>', 'Remove a node; it exits once it learns of its removal', {
  id: { ...ID, describe: 'Id of the member' },
  ...CHANGE_FLAGS,
  force: toggle('Remove it even if the remaining voters have no quorum now; it counts as a voter until the partitions can converge'),
  'discard-history': DISCARD_HISTORY,
});

export const REPLACE = command('replace <id>', 'Replace a member with a new node, whose id has never been used', {
  id: { ...ID, describe: 'Id of the member to replace' },
  ...CHANGE_FLAGS,
  by: { ...text('Id of the new node'), demandOption: true },
  ...ADDRESSES,
  'discard-history': DISCARD_HISTORY,
});
export type ReplaceArguments = ArgumentsOf<typeof REPLACE>;

export const FINALIZE = command(
  'finalize',
  'Enable new features once every member runs this version; after that the cluster cannot be rolled back',
  SHARED,
);
