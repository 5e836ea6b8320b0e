// Declares `ledgerline audit verify` and its flags.

import { type ArgumentsOf, command } from '../common/declaration.ts';
import { SHARED, texts } from '../common/flags.ts';

export const VERIFY = command(
  'verify <files..>',
  'Find audit log lines that were changed, removed, added or moved; exit 6 if there are any',
  {
    files: {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'All audit log files of one node, in any order',
    },
    log: { ...texts('Log file of the node, to detect a truncated audit log; repeatable'), nargs: 1 },
    output: SHARED.output,
  },
).example('$0 audit verify /var/log/ledgerline/audit.log*', 'includes files that logrotate compressed');
export type AuditVerifyArguments = ArgumentsOf<typeof VERIFY>;
