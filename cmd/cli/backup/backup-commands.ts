// Declares `backup save`, `backup verify` and `restore`, and their flags. Handlers are loaded on demand.
import type { Argv } from 'yargs';
import { SERVER_SIDE_ENCRYPTIONS } from '../../../log/archive/stores/object-store.ts';
import { usageError } from '../../shared/exit.ts';
import { type CommandHost, handler, OUTPUT, SHARED, text, texts, toggle } from '../common/flags.ts';

const DIR = {
  type: 'string',
  demandOption: true,
  describe: 'The local directory of a backup, or the URL of an archive (s3:// or file://)',
} as const;
const GENERATION = {
  ...DIR,
  describe: 'The directory of a backup, DIR/data-NNNN for an earlier generation, or the URL of an archive',
} as const;
const ARCHIVE = {
  's3-endpoint': text('Endpoint of an S3-compatible store (AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL; default: AWS)'),
  's3-region': text('Region of the bucket (AWS_REGION or AWS_DEFAULT_REGION)'),
  's3-path-style': { type: 'boolean', describe: 'Put the bucket in the path of a request (default: only with a custom endpoint)' },
  's3-credentials': {
    ...text('Source of the credentials (default: static, the AWS_* variables or the shared credentials file)'),
    choices: ['static', 'instance', 'container', 'web-identity'],
  },
  's3-proxy': text('URL of an HTTP proxy for the store (with NODE_USE_ENV_PROXY=1: HTTPS_PROXY or HTTP_PROXY, and NO_PROXY)'),
  'key-file': text('File with the key of an encrypted archive'),
} as const;
const UPLOADS = {
  's3-server-side-encryption': {
    ...text("Server-side encryption of uploads (default: aws:kms with --s3-kms-key-id, and otherwise the bucket's)"),
    choices: SERVER_SIDE_ENCRYPTIONS,
  },
  's3-kms-key-id': text('Id, alias or ARN of the KMS key for server-side encryption'),
} as const;

export function addBackupCommands(parser: Argv, host: CommandHost): Argv {
  return addRestore(addBackup(parser, host), host);
}

function addBackup(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command(
    'backup <command>',
    'Save and verify backups',
    (backup) =>
      backup
        .command(
          'save <dir>',
          'Back up everything that the running cluster has acknowledged; incremental and resumable',
          (command) =>
            command
              .positional('dir', DIR)
              .options(SHARED)
              .option('snapshot', toggle('Take a snapshot of the cluster first, so that verify can compare states at that point'))
              .option('from-data', {
                ...texts(
                  'Save from the data directory of a stopped node, a backup or the URL of the archive, when the disks of a majority are lost; repeatable',
                ),
                nargs: 1,
              })
              .options(ARCHIVE)
              .options(UPLOADS)
              .example('$0 backup save /backup/ledger', 'a full backup first, then incremental ones')
              .example('$0 backup save s3://bucket/ledger', 'the same into an archive')
              .example('$0 backup save /backup/left --from-data /var/lib/ledgerline', 'from a surviving disk of a lost cluster')
              .example(
                '$0 backup save /backup/left --from-data /var/lib/ledgerline --from-data s3://bucket/ledger',
                'combined with its archive',
              ),
          handler(done, ['from-data', 'fromData'], async (argv) => {
            if (argv.fromData !== undefined) {
              const { runBackupSaveFromData } = await import('./backup-from-data.ts');
              return runBackupSaveFromData({ ...argv, fromData: argv.fromData }, context);
            }
            const { runBackupSave } = await import('./backup-save.ts');
            return runBackupSave(argv, context);
          }),
        )
        .command(
          'verify <dir>',
          'Check every byte of a backup or an archive, then test it by restoring it into a scratch directory; exit 6 if anything differs',
          (command) =>
            command
              .positional('dir', GENERATION)
              .option('output', OUTPUT)
              .option('scratch', text('Directory with free space for twice the backup (default: the system temporary directory)'))
              .options(ARCHIVE)
              .example('$0 backup verify /backup/ledger', 'prints "sound" if it is valid, or the location of any corruption'),
          handler(done, [], async (argv) => (await import('./backup-verify.ts')).runBackupVerify(argv, context)),
        )
        .demandCommand(1, 'name a command: save or verify'),
    () => {
      throw usageError('name a command: save or verify', 'ledgerline backup --help lists them');
    },
  );
}

function addRestore(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command(
    'restore <dir>',
    'Create the data directory of a node from a backup or an archive; nodes restored from the same backup form a new cluster',
    (command) =>
      command
        .positional('dir', GENERATION)
        .option('config', {
          ...text('Configuration of the node, as for serve; its data directory must be absent or empty'),
          demandOption: true,
        })
        .option('to', {
          ...texts(
            'The last offset to restore; PARTITION:OFFSET if there are several partitions, repeatable (default: all). For an archive, @INDEX after it selects the snapshot to start from',
          ),
          nargs: 1,
        })
        .option('until', text('Instead of --to: omit what was committed at this time or later, e.g. 14:03 or 2026-12-23T14:03Z'))
        .option('output', OUTPUT)
        .options(ARCHIVE)
        .example('$0 restore /backup/ledger --config node.yaml', 'on every node, then start them')
        .example('$0 restore /backup/ledger --config node.yaml --to 1234', 'the ledger as it was after offset 1234')
        .example('$0 restore s3://bucket/ledger --config node.yaml', 'from an archive; use the printed --to flags on the other nodes'),
    handler(done, ['to'], async (argv) => (await import('./restore.ts')).runRestore(argv, context)),
  );
}
