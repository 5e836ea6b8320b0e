// The commands of `ledgerline certs`, with their flags. Their handler is loaded when one is called.
import type { Argv } from 'yargs';
import { ROLES } from '../../rpc/tls/roles.ts';
import { type CommandHost, checkSingle, SHARED } from '../shared/flags.ts';

const DIRECTORY = {
  type: 'string',
  requiresArg: true,
  default: 'certs',
  describe: 'Directory of the authority and its certificates',
} as const;
const DAYS = { type: 'string', requiresArg: true, default: '90', describe: 'How long the certificates are valid' } as const;
const SAN = {
  type: 'string',
  requiresArg: true,
  describe: 'Host name or IP address for the subjectAltName, or NAME=HOST for one certificate; repeatable',
} as const;
const NAMES = { type: 'string', array: true, demandOption: true, describe: 'Ids of nodes, or names of clients' } as const;

/** Adds certs init, issue, renew, revoke and show. */
export function addCertsCommands(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command('certs', 'Make certificates for a cluster with TLS', (certs) =>
    certs
      .command(
        'init [nodes..]',
        'Make an authority, certificates for these nodes, and one named operator for you; what is there stays',
        (command) =>
          command
            .positional('nodes', { type: 'string', array: true, describe: 'Ids of nodes' })
            .option('days', DAYS)
            .option('san', SAN)
            .option('dir', DIRECTORY)
            .option('output', SHARED.output)
            .example('$0 certs init n1 n2 n3', 'all that three nodes need'),
        async (argv) => {
          checkSingle(argv, ['nodes', 'san']);
          const { runInit } = await import('./certs.ts');
          done(await runInit(argv, context));
        },
      )
      .command(
        'issue <names..>',
        'Issue certificates of one role',
        (command) =>
          command
            .positional('names', NAMES)
            .option('role', { choices: ROLES, requiresArg: true, demandOption: true, describe: 'What they may do' })
            .option('days', DAYS)
            .option('san', SAN)
            .option('dir', DIRECTORY)
            .option('output', SHARED.output)
            .example('$0 certs issue n1 n2 n3 --role node', 'for three nodes'),
        async (argv) => {
          checkSingle(argv, ['names', 'san']);
          const { runIssue } = await import('./certs.ts');
          done(await runIssue(argv, context));
        },
      )
      .command(
        'renew <names..>',
        'Issue certificates again, each with its role and a new key',
        (command) =>
          command
            .positional('names', NAMES)
            .option('days', DAYS)
            .option('san', SAN)
            .option('dir', DIRECTORY)
            .option('output', SHARED.output),
        async (argv) => {
          checkSingle(argv, ['names', 'san']);
          const { runIssue } = await import('./certs.ts');
          done(await runIssue(argv, context));
        },
      )
      .command(
        'revoke <names..>',
        'Revoke all certificates of these names, including renewed ones',
        (command) => command.positional('names', NAMES).option('dir', DIRECTORY).option('output', SHARED.output),
        async (argv) => {
          checkSingle(argv, ['names']);
          const { runRevoke } = await import('./certs.ts');
          done(await runRevoke(argv, context));
        },
      )
      .command(
        'show <files..>',
        'Say who certificates are for, and how long they are valid; exit 1 if one has ended',
        (command) =>
          command
            .positional('files', { type: 'string', array: true, demandOption: true, describe: 'PEM files' })
            .option('output', SHARED.output),
        async (argv) => {
          checkSingle(argv, ['files']);
          const { runShow } = await import('./certs.ts');
          done(await runShow(argv, context));
        },
      )
      .demandCommand(1, 'say which command'),
  );
}
