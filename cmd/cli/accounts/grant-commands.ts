// Declares the `ledgerline grants` commands and their flags. Handlers are loaded on demand.
import type { Argv } from 'yargs';
import { RIGHTS } from '../../../consensus/vocabulary/accounts.ts';
import { type CommandHost, handler, text, texts } from '../common/flags.ts';
import { CONNECTION, KEYED_WRITE } from './account-commands.ts';

const NAME = { type: 'string', demandOption: true, describe: "The name in the scoped caller's certificate or token" } as const;
const WRITE = { ...KEYED_WRITE, key: text('Idempotency key of this change, at most 64 bytes (default: a new one)'), ...CONNECTION };

const rightFlags = (accounts: string) => ({
  debit: texts(`${accounts} that the caller may debit; repeatable`),
  credit: texts(`${accounts} that it may credit; repeatable`),
  read: texts(`${accounts} that it may read; repeatable`),
  manage: texts(`${accounts} that it may open and update; repeatable`),
  force: texts(`${accounts} whose limits and status it may override or, with --manage, change; repeatable`),
});

export function addGrantCommands(parser: Argv, host: CommandHost): Argv {
  const { context, done } = host;
  return parser.command('grants', 'Manage the rights of callers with the role scoped', (grants) =>
    grants
      .command(
        'set <name>',
        'Replace all rights of a caller in one partition; a pattern is an account id, or a prefix followed by *',
        (command) =>
          command
            .positional('name', NAME)
            .option('key-prefix', { ...text('Required beginning of its idempotency keys and hold ids'), demandOption: true })
            .options({ ...rightFlags('Pattern of accounts'), ...WRITE })
            .example("$0 grants set cards --key-prefix card: --debit 'wallets:*' --credit network", ''),
        handler(done, [...RIGHTS, 'tag'], async (argv) => (await import('./grants.ts')).runSet(argv, host)),
      )
      .command(
        'list',
        'Print the grants of a partition, ordered by name',
        (command) => command.options(CONNECTION),
        handler(done, [], async (argv) => (await import('./grants.ts')).runList(argv, context)),
      )
      .command(
        'revoke <name>',
        'Remove all rights of a caller in one partition',
        (command) => command.positional('name', NAME).options(WRITE),
        handler(done, ['tag'], async (argv) => (await import('./grants.ts')).runRevoke(argv, host)),
      )
      .command(
        'check <name>',
        'Explain whether a grant gives these rights; exit 1 if one is missing',
        (command) =>
          command
            .positional('name', NAME)
            .options({
              ...rightFlags('Id of an account'),
              key: texts('Idempotency key or hold id that it may use; repeatable'),
              ...CONNECTION,
            })
            .example('$0 grants check cards --debit wallets:7 --key card:17', ''),
        handler(done, [...RIGHTS, 'key'], async (argv) => (await import('./grant-check.ts')).runCheck(argv, context)),
      )
      .demandCommand(1, 'name a command: set, list, revoke or check'),
  );
}
