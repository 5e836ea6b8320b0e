// Declares `receipt save` and `receipt verify`, and their flags.
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { SHARED, TIME_ZONE } from '../common/flags.ts';

const FILE = { type: 'string', demandOption: true, describe: 'The receipt file; compressed if the name ends in .gz' } as const;
const DIGEST = { type: 'string', requiresArg: true } as const;

export const SAVE = command(
  'save <place> <file>',
  'Save a proof of a transaction for an auditor; prints how many other transactions the proof discloses',
  {
    place: {
      type: 'string',
      demandOption: true,
      describe: 'Cursor of the transaction: the place field that submit and tail print with -o json',
    },
    file: FILE,
    ...SHARED,
    digest: {
      ...DIGEST,
      describe: 'What the auditor trusts: a chain digest, or the cursor of a later transaction (default: the cursor of this one)',
    },
  },
);
export type ReceiptSaveArguments = ArgumentsOf<typeof SAVE>;

export const VERIFY = command(
  'verify <file>',
  'Check a receipt without a cluster; exit 0 only if the digest proves the transaction, 6 if it does not',
  {
    file: { ...FILE, describe: 'The receipt file; - is standard input' },
    digest: { ...DIGEST, describe: 'A chain digest or a cursor that you obtained independently of the file' },
    output: SHARED.output,
    ...TIME_ZONE,
  },
);
export type ReceiptVerifyArguments = ArgumentsOf<typeof VERIFY>;
