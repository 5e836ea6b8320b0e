// The two commands about receipts, as flags. Their handlers are in receipt.ts, which is loaded when one is called.
import type { Argv } from 'yargs';
import { usageError } from '../shared/exit.ts';
import { type CommandHost, checkSingle, SHARED } from '../shared/flags.ts';

const FILE = { type: 'string', demandOption: true, describe: 'The file of the receipt; .gz packs it' } as const;
const DIGEST = { type: 'string', requiresArg: true } as const;

/** Adds `receipt`. */
export function addReceiptCommands(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command(
    'receipt <command>',
    'Prove a transaction to somebody who has no access to the cluster',
    (receipt) =>
      receipt
        .command(
          'save <place> <file>',
          'Save a proof of a transaction for an auditor; it also discloses other transactions, and prints how many',
          (command) =>
            command
              .positional('place', { type: 'string', demandOption: true, describe: 'Its place, as submit and tail -o json show it' })
              .positional('file', FILE)
              .options(SHARED)
              .option('digest', {
                ...DIGEST,
                describe: 'What the auditor holds: a chain digest, or the place of a later transaction (default: PLACE)',
              }),
          async (argv) => {
            checkSingle(argv, []);
            const { runReceiptSave } = await import('./receipt.ts');
            done(await runReceiptSave(argv, context));
          },
        )
        .command(
          'verify <file>',
          'Check a receipt without a cluster; exit 0 only if the digest proves the transaction, 6 if it does not',
          (command) =>
            command
              .positional('file', { ...FILE, describe: 'The file of the receipt; - is standard input' })
              .option('digest', { ...DIGEST, describe: 'A chain digest or a place that you did not get with the file' })
              .option('output', SHARED.output),
          async (argv) => {
            checkSingle(argv, []);
            const { runReceiptVerify } = await import('./receipt.ts');
            done(await runReceiptVerify(argv, context));
          },
        )
        .demandCommand(1, 'say which: save or verify'),
    () => {
      throw usageError('say which: save or verify', 'ledgerline receipt --help lists them');
    },
  );
}
