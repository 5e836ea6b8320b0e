// Declares the `ledgerline certs` commands and their flags. Handlers are loaded on demand.
import type { Argv } from 'yargs';
import { ROLES } from '../../../rpc/roles.ts';
import { type CommandHost, handler, SHARED, text } from '../common/flags.ts';

const DIRECTORY = { ...text('Directory of the CA and its certificates'), default: 'certs' } as const;
const DAYS = { ...text('Validity of the certificates, in days'), default: '90' } as const;
const SAN = text('Host name or IP address for the subjectAltName, or NAME=HOST for one certificate; repeatable');
const NAMES = { type: 'string', array: true, demandOption: true, describe: 'Ids of nodes, or names of clients' } as const;

export function addCertsCommands(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command('certs', 'Manage the certificates of a cluster with TLS', (certs) =>
    certs
      .command(
        'init [nodes..]',
        'Create a CA, certificates for these nodes, and an admin certificate named operator; keeps existing files',
        (command) =>
          command
            .positional('nodes', { type: 'string', array: true, describe: 'Ids of nodes' })
            .option('days', DAYS)
            .option('san', SAN)
            .option('gateway', text('Also create the admin certificate named gateway, to serve this host name or IP address; repeatable'))
            .option('dir', DIRECTORY)
            .option('output', SHARED.output)
            .example('$0 certs init n1 n2 n3', 'everything that three nodes need'),
        handler(done, ['nodes', 'san', 'gateway'], async (argv) => (await import('./certs.ts')).runInit(argv, context)),
      )
      .command(
        'issue <names..>',
        'Issue certificates of one role',
        (command) =>
          command
            .positional('names', NAMES)
            .option('role', {
              choices: ROLES,
              requiresArg: true,
              demandOption: true,
              describe: 'The role; scoped has only the rights of its grant',
            })
            .option('days', DAYS)
            .option('san', SAN)
            .option('dir', DIRECTORY)
            .option('output', SHARED.output)
            .example('$0 certs issue n1 n2 n3 --role node', 'for three nodes'),
        handler(done, ['names', 'san'], async (argv) => (await import('./certs.ts')).runIssue(argv, context)),
      )
      .command(
        'renew <names..>',
        'Reissue certificates with the same role and a new key',
        (command) =>
          command
            .positional('names', NAMES)
            .option('days', DAYS)
            .option('san', SAN)
            .option('dir', DIRECTORY)
            .option('output', SHARED.output),
        handler(done, ['names', 'san'], async (argv) => (await import('./certs.ts')).runIssue(argv, context)),
      )
      .command(
        'revoke <names..>',
        'Revoke all certificates of these names, including renewed ones',
        (command) => command.positional('names', NAMES).option('dir', DIRECTORY).option('output', SHARED.output),
        handler(done, ['names'], async (argv) => (await import('./certs.ts')).runRevoke(argv, context)),
      )
      .command(
        'show <files..>',
        'Print the subject and remaining validity of certificates; exit 1 if one has expired',
        (command) =>
          command
            .positional('files', { type: 'string', array: true, demandOption: true, describe: 'PEM or DER files' })
            .option('output', SHARED.output),
        handler(done, ['files'], async (argv) => (await import('./certs.ts')).runShow(argv, context)),
      )
      .demandCommand(1, 'name a command'),
  );
}
