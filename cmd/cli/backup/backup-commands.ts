// Declares `backup save`, `backup verify` and `restore`, and their flags.
import { SERVER_SIDE_ENCRYPTIONS } from '../../../log/archive/stores/object-store.ts';
import type { ArchiveOptions } from '../../restore/source/archive-access.ts';
import { command, type ValuesOf } from '../common/declaration.ts';
import { OUTPUT, SHARED, text, texts, toggle } from '../common/flags.ts';

const DIR = {
  type: 'string',
  demandOption: true,
  describe: 'The local directory of a backup, or the URL of an archive (s3://, gs://, azblob:// or file://)',
} as const;
const GENERATION = {
  ...DIR,
  describe: 'The directory of a backup, DIR/data-NNNN for an earlier generation, or the URL of an archive',
} as const;
export const ARCHIVE = {
  's3-endpoint': text(
    "Endpoint of the store, also for gs:// and azblob:// (default: AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL for S3, the connection string's for Azure, and otherwise the provider's)",
  ),
  's3-region': text('Region of an S3 bucket (AWS_REGION or AWS_DEFAULT_REGION)'),
  's3-path-style': { type: 'boolean', describe: 'Put an S3 bucket in the path of a request (default: only with a custom endpoint)' },
  's3-credentials': {
    ...text(
      'Source of the credentials (default: static, from the AWS_* variables or the shared credentials file, GOOGLE_APPLICATION_CREDENTIALS, or AZURE_STORAGE_CONNECTION_STRING)',
    ),
    choices: ['static', 'instance', 'container', 'web-identity'],
  },
  's3-proxy': text('URL of an HTTP proxy for the store (with NODE_USE_ENV_PROXY=1: HTTPS_PROXY or HTTP_PROXY, and NO_PROXY)'),
  'key-file': text('File with the key of an encrypted archive'),
} as const;
const UPLOADS = {
  's3-server-side-encryption': {
    ...text("Server-side encryption of uploads to S3 (default: aws:kms with --s3-kms-key-id, and otherwise the bucket's)"),
    choices: SERVER_SIDE_ENCRYPTIONS,
  },
  's3-kms-key-id': text('Id, alias or ARN of the KMS key for server-side encryption in S3'),
} as const;

export function archiveOptionsOf(flags: ValuesOf<typeof ARCHIVE & typeof UPLOADS>): ArchiveOptions {
  return {
    endpoint: flags.s3Endpoint,
    region: flags.s3Region,
    pathStyle: flags.s3PathStyle,
    credentials: flags.s3Credentials,
    proxy: flags.s3Proxy,
    serverSideEncryption: flags.s3ServerSideEncryption,
    kmsKeyId: flags.s3KmsKeyId,
    keyFile: flags.keyFile,
  };
}

export const SAVE = command('save <dir>', 'Back up everything that the running cluster has acknowledged; incremental and resumable', {
  dir: DIR,
  ...SHARED,
  snapshot: toggle('Take a snapshot of the cluster first, so that verify can compare states at that point'),
  'from-data': {
    ...texts(
      'Save from the data directory of a stopped node, a backup or the URL of the archive, when the disks of a majority are lost; repeatable',
    ),
    nargs: 1,
  },
  ...ARCHIVE,
  ...UPLOADS,
})
  .example('$0 backup save /backup/ledger', 'a full backup first, then incremental ones')
  .example('$0 backup save s3://bucket/ledger', 'the same into an archive; also gs://bucket/ledger or azblob://container/ledger')
  .example('$0 backup save /backup/left --from-data /var/lib/ledgerline', 'from a surviving disk of a lost cluster')
  .example('$0 backup save /backup/left --from-data /var/lib/ledgerline --from-data s3://bucket/ledger', 'combined with its archive');

export const VERIFY = command(
  'verify <dir>',
  'Check every transaction of a backup or an archive, and test it by restoring it into a scratch directory; exit 6 if anything differs',
  {
    dir: GENERATION,
    output: OUTPUT,
    scratch: text('Directory with free space for twice the restored data (default: the system temporary directory)'),
    'all-chunks': toggle('In an archive, also read the chunks whose entries are in packs, instead of only listing them'),
    ...ARCHIVE,
  },
).example('$0 backup verify /backup/ledger', 'prints "sound" if it is valid, or the location of any corruption');

export const ABANDON_RESTORE = command('abandon-restore', 'Let a cluster serve again after a restore has replaced it', {
  config: { ...text('Configuration of a node of the old cluster, as for serve'), demandOption: true },
  force: toggle('Continue even if the restored cluster may have new transactions'),
  ...ARCHIVE,
});

export const RESTORE = command(
  'restore <dir>',
  'Create the data directory of a node from a backup or an archive; nodes restored from the same backup form a new cluster, which is paused until ledgerline resume',
  {
    dir: GENERATION,
    config: {
      ...text('Configuration of the node, as for serve; its data directory must be absent or empty'),
      demandOption: true,
    },
    to: {
      ...texts(
        'The last offset to restore; PARTITION:OFFSET if there are several partitions, repeatable (default: all). For an archive, @INDEX after it selects the snapshot to start from',
      ),
      nargs: 1,
    },
    until: text('Instead of --to: omit what was committed at this time or later, e.g. 14:03 or 2026-12-23T14:03Z'),
    replace: toggle('A recovery: fence the old cluster, whose place the new one takes. Either this or --drill is required'),
    drill: toggle('A drill: leave the old cluster running. The new one serves only clients whose URL has ?drill=true'),
    discard: {
      ...texts('With --replace: accept the loss of the later transactions in the archive at this URL, or "none"; repeatable'),
      nargs: 1,
    },
    'dry-run': toggle('Run every check, and print what would be restored, undone and marked, without changing anything'),
    output: OUTPUT,
    ...ARCHIVE,
    'time-zone': text('Time zone of --until, e.g. Europe/Berlin (LEDGERLINE_TIME_ZONE; default that of this machine)'),
  },
)
  .example('$0 restore /backup/ledger --config node.yaml --replace --dry-run', 'check the restore, and print its plan')
  .example('$0 restore /backup/ledger --config node.yaml --replace', 'on every node, then start them')
  .example('$0 restore /backup/ledger --config node.yaml --drill', 'a drill, which leaves the old cluster running')
  .example('$0 restore /backup/ledger --config node.yaml --replace --to 1234', 'the ledger as it was after offset 1234')
  .example('$0 restore s3://bucket/ledger --config node.yaml --replace', 'from an archive; use the printed --to flags on the other nodes');
