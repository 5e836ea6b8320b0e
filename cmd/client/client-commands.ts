// The commands that talk to a running cluster, with their flags. Each handler has its own file, which is loaded when
// the command is called.
import type { Argv } from 'yargs';
import { type CommandHost, checkSingle, NODE, PARTITION, SHARED } from '../shared/flags.ts';
import { literalsIn } from '../shared/literals.ts';

/** No default: in the wrong partition a key seems never to have been used. */
const KEY_PARTITION = {
  type: 'string',
  requiresArg: true,
  describe: 'Partition that the key was submitted to (default: all partitions)',
} as const;
/** Flags of import alone that have one value. */
const IMPORT = {
  'equal-rows': {
    type: 'string',
    requiresArg: true,
    describe: 'What rows that are equal in all columns are: count (as many payments) or once (one, written twice)',
  },
  format: { type: 'string', requiresArg: true, describe: 'csv, ndjson or json (default: as the file begins)' },
  encoding: { type: 'string', requiresArg: true, describe: 'E.g. windows-1252 (default: as all of the file shows)' },
  delimiter: { type: 'string', requiresArg: true, describe: 'Between the cells of CSV (default: as in its header)' },
  'header-line': {
    type: 'string',
    requiresArg: true,
    describe: 'Line of the CSV header (default: the first with the key column); 0: none, the columns are column 1, column 2 ...',
  },
  records: {
    type: 'string',
    requiresArg: true,
    describe: 'Path of the JSON list that holds the records, e.g. data; . for the top level (default: detected)',
  },
  'summary-rows': {
    type: 'string',
    requiresArg: true,
    describe: 'Totals and balances in CSV: skip, or keep as payments (default: skip them, and exit with 1)',
  },
  'deltas-field': {
    type: 'string',
    requiresArg: true,
    describe: 'Path of a list of deltas in a line, submitted in place of the line',
  },
  type: { type: 'string', requiresArg: true, default: 'import', describe: 'Type of every transaction' },
  header: { type: 'string', requiresArg: true, describe: 'A number for the application, 0 to 4294967295' },
  window: { type: 'string', requiresArg: true, default: '1024', describe: 'Transactions under way at once' },
  'skip-bad': { type: 'boolean', default: false, describe: 'Name and pass over bad lines instead of stopping at the first' },
} as const;

const AFTER = {
  type: 'string',
  requiresArg: true,
  describe: 'In place of --from: the place of a transaction, as tail -o json shows it; refused if the log has another history',
} as const;

const LIST_FLAGS = ['lock', 'lock-field', 'lockField', 'key-field', 'keyField'];

/** Adds submit, import, tail, get, status, can-stop, transfer-leader, health, lookup and resolve. */
export function addClientCommands(parser: Argv, host: CommandHost): Argv {
  return addKeyCommands(addOperatorCommands(addReadCommands(addWriteCommands(parser, host), host), host), host);
}

function addWriteCommands(parser: Argv, { args, context, done }: CommandHost): Argv {
  return parser
    .command(
      'submit [data]',
      'Commit one transaction and print its receipt',
      (command) =>
        command
          .positional('data', { type: 'string', describe: 'The data; - reads it from standard input' })
          .option('stdin', { type: 'boolean', default: false, describe: 'Read the data from standard input' })
          .options(SHARED)
          .option('deltas', {
            type: 'string',
            requiresArg: true,
            describe:
              'Changes of the state in place of data: a JSON list of {"put":KEY,"value":VALUE}, {"delete":KEY}, {"record":DATA}; - reads it from standard input',
          })
          .option('type', { type: 'string', requiresArg: true, default: 'transaction', describe: 'Type, e.g. transfer.v1' })
          .option('header', { type: 'string', requiresArg: true, describe: 'A number for the application, 0 to 4294967295' })
          .option('lock', {
            type: 'string',
            array: true,
            requiresArg: true,
            default: [],
            describe: 'MODE:NAME, repeatable; MODE is write, read or append. Without --seen none is checked',
          })
          .option('key', {
            type: 'string',
            requiresArg: true,
            describe: 'Idempotency key, at most 64 bytes: commits once in its partition (default: a generated one)',
          })
          .option('seen', {
            type: 'string',
            requiresArg: true,
            describe: 'Offset after which you read what this rests on: changed since, it is refused (default: unchecked)',
          })
          .option('partition', PARTITION)
          .example(`$0 submit --type transfer.v1 --seen 1 --deltas '[{"put":"alice","value":"400"},{"put":"bob","value":"100"}]'`, ''),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runSubmit } = await import('./submit.ts');
        done(await runSubmit({ ...argv, isDataDash: argv.data === '-' && !literalsIn(args).includes('-') }, context));
      },
    )
    .command(
      'import <file>',
      'Commit every record of a CSV or JSON file, each once however often it is run',
      (command) =>
        command
          .positional('file', { type: 'string', demandOption: true, describe: 'The file, also as .gz; - is standard input' })
          .options(SHARED)
          .option('key-field', {
            type: 'string',
            array: true,
            requiresArg: true,
            default: ['id'],
            describe: 'Column or path of the idempotency key; repeat it where only several columns together tell payments apart',
          })
          .options(IMPORT)
          .option('lock-field', {
            type: 'string',
            array: true,
            requiresArg: true,
            default: [],
            describe: 'Path of lock names, e.g. postings.*.account',
          })
          .option('partition', PARTITION),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runImport } = await import('../import/import.ts');
        done(await runImport(argv, context));
      },
    );
}

function addReadCommands(parser: Argv, { context, done }: CommandHost): Argv {
  return parser
    .command(
      'tail',
      'Print the committed log up to what is committed now, or follow it',
      (command) =>
        command
          .options(SHARED)
          .option('from', { type: 'string', requiresArg: true, describe: 'First offset (default: where the log begins)' })
          .option('after', AFTER)
          .option('since', {
            type: 'string',
            requiresArg: true,
            describe: 'In place of --from: begin at this time, e.g. 14:03, 2h (ago) or 2026-12-23T14:03Z',
          })
          .option('last', { type: 'string', requiresArg: true, describe: 'In place of --from: so many transactions up to the end' })
          .option('to', { type: 'string', requiresArg: true, describe: 'Last offset' })
          .option('follow', { alias: 'f', type: 'boolean', default: false, describe: 'Wait for more' })
          .option('type', { type: 'string', requiresArg: true, describe: 'Only transactions of this type' })
          .option('node', NODE)
          .option('partition', { type: 'string', requiresArg: true, describe: 'Partition, from 1 (default: that of --after, or 1)' }),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runTail } = await import('./tail.ts');
        done(await runTail(argv, context));
      },
    )
    .command(
      'get <offset>',
      'Print the transaction at an offset',
      (command) =>
        command
          .positional('offset', { type: 'string', demandOption: true, describe: 'The offset, from 1' })
          .options(SHARED)
          .option('node', NODE)
          .option('partition', PARTITION),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runGet } = await import('./tail.ts');
        done(await runGet(argv, context));
      },
    );
}

function addOperatorCommands(parser: Argv, { context, done }: CommandHost): Argv {
  return parser
    .command(
      'status',
      'Show leaders, offsets and chain digests of every node',
      (command) =>
        command
          .options(SHARED)
          .option('check', {
            type: 'boolean',
            default: false,
            describe: 'For scripts: exit 1 if something needs attention, such as a node that is down or full',
          })
          .option('max-lag', { type: 'string', requiresArg: true, describe: 'Exit 1 if a node that answers lacks more entries' })
          .option('max-repaired', {
            type: 'string',
            requiresArg: true,
            describe: 'Exit 1 if a node has repaired more damaged ranges of its log since it started',
          }),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runStatus } = await import('./status.ts');
        done(await runStatus(argv, context));
      },
    )
    .command(
      'can-stop <node>',
      'Ask whether the cluster can do without a node now; exit 0 if it can',
      (command) => command.positional('node', { type: 'string', demandOption: true, describe: 'The node to be stopped' }).options(SHARED),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runCanStop } = await import('./can-stop.ts');
        done(await runCanStop(argv, context));
      },
    )
    .command(
      'transfer-leader',
      'Hand the leadership of a partition over to another node',
      (command) =>
        command.options(SHARED).option('partition', PARTITION).option('to', {
          type: 'string',
          requiresArg: true,
          describe: 'The node that is to lead; without it whoever can take over soonest',
        }),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runTransferLeader } = await import('./transfer-leader.ts');
        done(await runTransferLeader(argv, context));
      },
    )
    .command(
      'health',
      'Ask each node of the URL whether it is well; exit 0 if all are',
      (command) =>
        command.options(SHARED).option('check', {
          type: 'string',
          requiresArg: true,
          default: 'readiness',
          describe: 'readiness: it knows its leaders; caught-up: it also has all that is committed; liveness: it answers',
        }),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runHealth } = await import('./health.ts');
        done(await runHealth(argv, context));
      },
    );
}

function addKeyCommands(parser: Argv, { context, done }: CommandHost): Argv {
  const generated = { type: 'boolean', default: false, describe: 'KEY is the 32 hexadecimal digits of a generated key' } as const;
  const base64 = { type: 'boolean', default: false, describe: 'KEY is base64, for a key that is not printable text' } as const;
  return parser
    .command(
      'lookup <key>',
      'Ask whether a transaction with this key is committed',
      (command) =>
        command
          .positional('key', { type: 'string', demandOption: true, describe: 'The idempotency key' })
          .options(SHARED)
          .options({ generated, base64 })
          .option('partition', KEY_PARTITION),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runLookup } = await import('./keys.ts');
        done(await runLookup(argv, context));
      },
    )
    .command(
      'resolve <key>',
      'Settle a key: it is committed, or it never will be',
      (command) =>
        command
          .positional('key', { type: 'string', demandOption: true, describe: 'The idempotency key' })
          .options(SHARED)
          .options({ generated, base64 })
          .option('partition', KEY_PARTITION),
      async (argv) => {
        checkSingle(argv, LIST_FLAGS);
        const { runResolve } = await import('./keys.ts');
        done(await runResolve(argv, context));
      },
    );
}
