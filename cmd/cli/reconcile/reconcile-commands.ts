// Declares `reconcile` and its flags.
import { ARCHIVE } from '../backup/backup-commands.ts';
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { SHARED, texts, toggle } from '../common/flags.ts';

export const RECONCILE = command(
  'reconcile <source..>',
  'Compare the log of the old cluster with the restored ledger; exit 0 only if it provably lacks nothing',
  {
    source: {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'Data directories of stopped old nodes, backups, and the URL of the old archive',
    },
    apply: toggle('During the pause: void the keys that did not pay, and commit the missing transactions with their original keys'),
    exclude: {
      ...texts(
        'Leave out a transaction, or accept its difference, as PARTITION:KEY; repeatable. After a recovery target, --apply needs at least one, or the value none',
      ),
      nargs: 1,
    },
    yes: toggle('Confirm the plan of --apply without a prompt'),
    ...SHARED,
    ...ARCHIVE,
  },
)
  .example('$0 reconcile old/n1 old/n2', 'list what the restored ledger lacks, and the next step')
  .example('$0 reconcile old/n1 old/n2 --apply', 'put it all back')
  .example('$0 reconcile old/n1 old/n2 --apply --exclude 1:payout-17', 'the same, without that payment');
export type ReconcileArguments = ArgumentsOf<typeof RECONCILE>;
