// Declares the `members` commands, `upgrade finalize` and their flags. Handlers are loaded on demand.
import type { Argv } from 'yargs';
import { DEFAULT_TIMEOUT, DEFAULT_WAIT } from '../common/client-settings.ts';
import { type CommandHost, handler, SHARED, text, toggle } from '../common/flags.ts';

const CHANGE_FLAGS = {
  ...SHARED,
  timeout: text(
    `How long to wait for a new node and for all partitions, e.g. 30s or 10m (default ${DEFAULT_WAIT}, and ${DEFAULT_TIMEOUT} for each call)`,
  ),
  wait: { type: 'boolean', default: true, describe: 'Wait until all partitions have converged; disable with --no-wait' },
} as const;

const ADDRESSES = {
  peer: { ...text('Address that other nodes dial, as host:port'), demandOption: true },
  client: { ...text('Address that clients dial, as host:port'), demandOption: true },
} as const;

const ID = { type: 'string', demandOption: true } as const;

/** Adds `members` and `upgrade`. */
export function addMembersCommands(parser: Argv, host: CommandHost): Argv {
  const members = parser.command('members', 'Show and change which nodes belong to the cluster', (command) =>
    addRemovals(addAdditions(command, host), host).demandCommand(1, 'name a command: list, add, update, promote, remove or replace'),
  );
  return addUpgradeCommands(members, host);
}

function addAdditions(parser: Argv, { context, done }: CommandHost): Argv {
  return parser
    .command(
      'list',
      'Show every member with its role and replication progress',
      (command) => command.options(SHARED),
      handler(done, [], async (argv) => (await import('./members.ts')).runList(argv, context)),
    )
    .command(
      'add <id>',
      'Add a new node as a learner; it must be running and waiting to join',
      (command) =>
        command
          .positional('id', { ...ID, describe: 'Id of the new node' })
          .options(CHANGE_FLAGS)
          .options(ADDRESSES),
      handler(done, [], async (argv) => (await import('./members.ts')).runAdd(argv, context)),
    )
    .command(
      'update <id>',
      'Change the addresses of a member; it must be running at the new ones',
      (command) =>
        command
          .positional('id', { ...ID, describe: 'Id of the member' })
          .options(CHANGE_FLAGS)
          .options(ADDRESSES),
      handler(done, [], async (argv) => (await import('./members.ts')).runUpdate(argv, context)),
    )
    .command(
      'promote <id>',
      'Promote a learner to a voter once it has caught up',
      (command) => command.positional('id', { ...ID, describe: 'Id of the learner' }).options(CHANGE_FLAGS),
      handler(done, [], async (argv) => (await import('./members.ts')).runPromote(argv, context)),
    );
}

function addRemovals(parser: Argv, { context, done }: CommandHost): Argv {
  return parser
    .command(
      'remove <id>',
      'Remove a node; it exits once it learns of its removal',
      (command) =>
        command
          .positional('id', { ...ID, describe: 'Id of the member' })
          .options(CHANGE_FLAGS)
          .option(
            'force',
            toggle('Remove it even if the remaining voters have no quorum now; it counts as a voter until the partitions can converge'),
          ),
      handler(done, [], async (argv) => (await import('./members.ts')).runRemove(argv, context)),
    )
    .command(
      'replace <id>',
      'Replace a member with a new node, whose id has never been used',
      (command) =>
        command
          .positional('id', { ...ID, describe: 'Id of the member to replace' })
          .options(CHANGE_FLAGS)
          .option('by', { ...text('Id of the new node'), demandOption: true })
          .options(ADDRESSES),
      handler(done, [], async (argv) => (await import('./members.ts')).runReplace(argv, context)),
    );
}

function addUpgradeCommands(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command('upgrade', 'Complete the upgrade of a cluster', (upgrade) =>
    upgrade
      .command(
        'finalize',
        'Enable new features once every member runs this version; after that the cluster cannot be rolled back',
        (command) => command.options(SHARED),
        handler(done, [], async (argv) => (await import('./members.ts')).runFinalize(argv, context)),
      )
      .demandCommand(1, 'name a command: finalize'),
  );
}
