// The backup commands with their flags. Each handler has its own file, which is loaded when the command is called.
import type { Argv } from 'yargs';
import { usageError } from '../shared/exit.ts';
import { type CommandHost, checkSingle, SHARED } from '../shared/flags.ts';
import { checkLocal } from '../shared/paths.ts';
import { OUTPUT_FORMATS } from '../shared/render.ts';

const OUTPUT = { alias: 'o', type: 'string', requiresArg: true, choices: OUTPUT_FORMATS, describe: 'default table' } as const;
const DIR = { type: 'string', demandOption: true, describe: 'The local directory of the backup' } as const;
const GENERATION = { ...DIR, describe: 'The directory of the backup, or DIR/data-NNNN for an earlier generation' } as const;

/** Adds backup save, backup verify and restore. */
export function addBackupCommands(parser: Argv, host: CommandHost): Argv {
  return addRestore(addBackup(parser, host), host);
}

function addBackup(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command(
    'backup <command>',
    'Save what a cluster holds, and try out what was saved',
    (backup) =>
      backup
        .command(
          'save <dir>',
          'Save everything acknowledged so far from the running cluster; run again, it adds what is new, or goes on',
          (command) =>
            command
              .positional('dir', DIR)
              .options(SHARED)
              .option('snapshot', {
                type: 'boolean',
                default: false,
                describe: 'Take a snapshot of the cluster first, so that verify can compare states up to there',
              })
              .option('from-data', {
                type: 'string',
                array: true,
                nargs: 1,
                requiresArg: true,
                describe: 'Save from the data directory of a stopped node, when the disks of a majority are lost; may be repeated',
              })
              .example('$0 backup save /backup/ledger', 'all of it the first time, then what is new')
              .example('$0 backup save /backup/left --from-data /var/lib/ledgerline', 'what a lost cluster has left'),
          async (argv) => {
            checkSingle(argv, ['from-data', 'fromData']);
            // Also if an earlier release has created a local directory of that name.
            checkLocal(argv.dir);
            if (argv.fromData !== undefined) {
              const { runBackupSaveFromData } = await import('./backup-from-data.ts');
              done(await runBackupSaveFromData({ ...argv, fromData: argv.fromData }, context));
              return;
            }
            const { runBackupSave } = await import('./backup-save.ts');
            done(await runBackupSave(argv, context));
          },
        )
        .command(
          'verify <dir>',
          'Check every byte, then restore it into a scratch directory, start a node on it and compare; exit 6 if anything differs',
          (command) =>
            command
              .positional('dir', GENERATION)
              .option('output', OUTPUT)
              .option('scratch', {
                type: 'string',
                requiresArg: true,
                describe: 'Directory with room for twice the backup (default: that for temporary files)',
              })
              .example('$0 backup verify /backup/ledger', 'sound, or where it is not'),
          async (argv) => {
            checkSingle(argv, []);
            const { runBackupVerify } = await import('./backup-verify.ts');
            done(await runBackupVerify(argv, context));
          },
        )
        .demandCommand(1, 'say which: save or verify'),
    () => {
      throw usageError('say which: save or verify', 'ledgerline backup --help lists them');
    },
  );
}

function addRestore(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command(
    'restore <dir>',
    'Make the data directory of a node from a backup; nodes restored alike form a new cluster',
    (command) =>
      command
        .positional('dir', GENERATION)
        .option('config', {
          type: 'string',
          demandOption: true,
          requiresArg: true,
          describe: 'Configuration of the node, as for serve; its data directory must be absent or empty',
        })
        .option('to', {
          type: 'string',
          array: true,
          nargs: 1,
          requiresArg: true,
          describe: 'The last offset to restore; PARTITION:OFFSET if there are several partitions, repeatable (default: all)',
        })
        .option('until', {
          type: 'string',
          requiresArg: true,
          describe: 'In place of --to: leave out what was committed at this time or later, e.g. 14:03 or 2026-12-23T14:03Z',
        })
        .option('output', OUTPUT)
        .example('$0 restore /backup/ledger --config node.yaml', 'on every node, then start them')
        .example('$0 restore /backup/ledger --config node.yaml --to 1234', 'the ledger as it was after offset 1234'),
    async (argv) => {
      checkSingle(argv, ['to']);
      const { runRestore } = await import('./restore.ts');
      done(await runRestore(argv, context));
    },
  );
}
