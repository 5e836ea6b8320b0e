// Declares the commands that connect to a running cluster, and their flags. Handlers are loaded on demand.
import type { Argv } from 'yargs';
import { usageError } from '../../shared/exit.ts';
import { type CommandHost, handler, KEY, KEY_FORMS, NODE, PARTITION, SHARED, TAG_FILTER, text, texts, toggle } from '../common/flags.ts';
import { literalsIn } from '../common/literals.ts';

/** Does not default to partition 1, because a key would appear unused in the wrong partition. */
const KEY_PARTITION = text('Partition that the key was submitted to (default: all partitions)');
/** The flags that only `import` has. */
const IMPORT = {
  transfers: {
    type: 'boolean',
    describe:
      'Commit the rows as transfers, in file order; columns: id, from, to, and amount or units; --no-transfers commits such rows as plain records without asking',
  },
  postings: { type: 'boolean', describe: 'Commit the rows of each id as one transfer; columns: id, date, account, amount, asset' },
  accounts: { type: 'boolean', describe: 'Open the rows as accounts; columns: id, asset, min, max, metadata' },
  column: texts('NAME=HEADER: read a column from another header, or ignore it if HEADER is empty; repeatable'),
  tag: texts('NAME=HEADER: tag each transaction with the value of a column; repeatable'),
  force: { type: 'boolean', describe: 'Post regardless of limits and frozen accounts, as for history that has already happened' },
  'open-accounts': { type: 'boolean', describe: 'With --postings: open the accounts that do not exist, without limits' },
  'key-prefix': text('Text to put before each id, so that the ids of several files differ'),
  'time-zone': text('Time zone of dates that have none, e.g. Europe/Berlin or +01:00 (default: UTC)'),
  'date-order': text('How to read a date such as 01/02/2026: dmy or mdy'),
  'decimal-separator': text('With --transfers, --postings or --accounts: point or comma; also allows 12 for 12.00'),
  'dry-run': { type: 'boolean', describe: 'With --transfers, --postings or --accounts: validate the file, and send nothing' },
  'equal-rows': text('How to treat identical rows: count (separate payments) or once (duplicates of one payment)'),
  format: text('File format: csv, ndjson or json (default: detected)'),
  encoding: text('Text encoding, e.g. windows-1252 (default: detected)'),
  delimiter: text('CSV separator (default: detected from the header)'),
  'header-line': text(
    'Line of the CSV header, or 0 to name the columns column 1, column 2 and so on (default: the first with the key column)',
  ),
  records: text('Path of the JSON list that holds the records, e.g. data; . for the top level (default: detected)'),
  'summary-rows': text('Totals and balances in CSV: skip, or keep as payments (default: skip them, and exit with 1)'),
  'deltas-field': text('Path of a list of deltas in a line, submitted instead of the line'),
  type: text('Type of every transaction (default: import, or ledgerline.account.transfer)'),
  header: text('An application-defined number, 0 to 4294967295 (default: 0)'),
  window: { ...text('Maximum number of transactions in flight'), default: '1024' },
  'skip-bad': toggle('Report and skip bad lines instead of stopping at the first'),
} as const;
const IMPORT_KINDS = ['transfers', 'postings', 'accounts'] as const;
/** The flags of `import` that apply only to some kinds of file. `records` is a file without any of `IMPORT_KINDS`. */
const FLAGS_BY_KINDS: readonly (readonly [kinds: readonly string[], flags: readonly string[]])[] = [
  [['records'], ['lock-field', 'deltas-field', 'header', 'summary-rows']],
  [IMPORT_KINDS, ['dry-run', 'decimal-separator', 'column', 'tag', 'force', 'time-zone', 'date-order']],
  [['transfers', 'postings'], ['key-prefix']],
  [['postings'], ['open-accounts']],
];

const AFTER = text('Instead of --from: resume after this cursor (the place field of tail -o json); refused if the log has diverged');

const LIST_FLAGS = ['account', 'lock', 'lock-field', 'lockField', 'key-field', 'keyField', 'column', 'tag'];

/** Adds submit, import, tail, get, status, can-stop, transfer-leader, health, lookup and resolve. */
export function addClientCommands(parser: Argv, host: CommandHost): Argv {
  return addKeyCommands(addOperatorCommands(addReadCommands(addImportCommand(addSubmitCommand(parser, host), host), host), host), host);
}

function addSubmitCommand(parser: Argv, { args, context, done }: CommandHost): Argv {
  return parser.command(
    'submit [data]',
    'Commit one transaction and print its receipt',
    (command) =>
      command
        .positional('data', { type: 'string', describe: 'The data; - reads it from standard input' })
        .option('stdin', toggle('Read the data from standard input'))
        .options(SHARED)
        .option(
          'deltas',
          text(
            'State changes instead of data: a JSON list of {"put":KEY,"value":VALUE}, {"delete":KEY}, {"record":DATA}; - reads it from standard input',
          ),
        )
        .option('type', { ...text('Type of the transaction, e.g. transfer.v1'), default: 'transaction' })
        .option('header', text('An application-defined number, 0 to 4294967295 (default: 0)'))
        .option('lock', {
          ...texts('Lock as MODE:NAME, where MODE is write, read or append; only checked with --seen; repeatable'),
          default: [],
        })
        .option('key', text('Idempotency key, at most 64 bytes: commits once in its partition (default: a generated one)'))
        .option('seen', text('Read offset: the transaction is refused if one of its locks was written after it (default: unchecked)'))
        .option('partition', PARTITION)
        .example(`$0 submit --type transfer.v1 --seen 1 --deltas '[{"put":"alice","value":"400"},{"put":"bob","value":"100"}]'`, ''),
    handler(done, LIST_FLAGS, async (argv) =>
      (await import('./submit.ts')).runSubmit({ ...argv, isDataDash: argv.data === '-' && !literalsIn(args).includes('-') }, context),
    ),
  );
}

function addImportCommand(parser: Argv, { context, done }: CommandHost): Argv {
  return parser.command(
    'import <file>',
    'Commit every record of a CSV or JSON file, exactly once even if the command is rerun',
    (command) =>
      command
        .positional('file', { type: 'string', demandOption: true, describe: 'The file, optionally gzipped; - is standard input' })
        .options(SHARED)
        .option('key-field', { ...texts('Column or path of the idempotency key; repeat it for a composite key'), default: ['id'] })
        .options(IMPORT)
        .option('lock-field', { ...texts('Path of lock names, e.g. postings.*.account'), default: [] })
        .option('partition', PARTITION),
    handler(done, LIST_FLAGS, async (argv) => {
      const [kind, other] = IMPORT_KINDS.filter((name) => argv[name]);
      if (other !== undefined) throw usageError(`--${kind} and --${other} are mutually exclusive`, 'import each file separately');
      checkImportFlags(argv, kind ?? 'records');
      if (kind === 'accounts') return (await import('../import/import-accounts.ts')).runAccountImport({ ...argv, kind }, context);
      if (kind !== undefined) return (await import('../import/import-transfers.ts')).runTransferImport({ ...argv, kind }, context);
      const { runImport } = await import('../import/import.ts');
      return runImport({ ...argv, type: argv.type ?? 'import' }, context);
    }),
  );
}

function checkImportFlags(argv: Readonly<Record<string, unknown>>, kind: string): void {
  for (const [kinds, flags] of FLAGS_BY_KINDS) {
    const flag = kinds.includes(kind) ? undefined : flags.find((name) => [argv[name]].flat().some((value) => (value ?? false) !== false));
    if (flag === undefined) continue;
    if (kind === 'records') throw usageError(`--${flag} requires --${kinds.join(' or --')}`, `add --${kinds[0]}, or omit the flag`);
    throw usageError(`--${flag} does not apply to --${kind}`, flag === 'summary-rows' ? 'skip totals with --skip-bad' : 'omit the flag');
  }
}

function addReadCommands(parser: Argv, { context, done }: CommandHost): Argv {
  return parser
    .command(
      'tail',
      'Print the committed log up to its current end, or follow it',
      (command) =>
        command
          .options(SHARED)
          .option('from', text('First offset (default: where the log begins)'))
          .option('after', AFTER)
          .option('since', text('Instead of --from: begin at this time, e.g. 14:03, 2h (ago) or 2026-12-23T14:03Z'))
          .option('last', text('Instead of --from: print only this many of the latest transactions'))
          .option('to', text('Last offset'))
          .option('follow', { alias: 'f', type: 'boolean', default: false, describe: 'Keep printing new transactions' })
          .option('type', text('Only transactions of this type'))
          .option('account', texts('Only transactions that touched this account; repeatable'))
          .option('tag', TAG_FILTER)
          .option('node', NODE)
          .option('partition', text('Partition, from 1 (default: that of --after, or 1)')),
      handler(done, LIST_FLAGS, async (argv) => (await import('./tail.ts')).runTail(argv, context)),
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
      handler(done, LIST_FLAGS, async (argv) => (await import('./tail.ts')).runGet(argv, context)),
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
          .option('check', toggle('For scripts: exit 1 if something needs attention, such as a node that is down or full'))
          .option('max-lag', text('Exit 1 if a reachable node lags by more entries than this'))
          .option('max-repaired', text('Exit 1 if a node has repaired more than this many corrupt log ranges since it started')),
      handler(done, LIST_FLAGS, async (argv) => (await import('./status.ts')).runStatus(argv, context)),
    )
    .command(
      'can-stop <node>',
      'Check whether a node can be stopped safely now; exit 0 if it can',
      (command) => command.positional('node', { type: 'string', demandOption: true, describe: 'The node to be stopped' }).options(SHARED),
      handler(done, LIST_FLAGS, async (argv) => (await import('./can-stop.ts')).runCanStop(argv, context)),
    )
    .command(
      'transfer-leader',
      'Transfer the leadership of a partition to another node',
      (command) =>
        command
          .options(SHARED)
          .option('partition', PARTITION)
          .option('to', text('The new leader (default: the node that can take over soonest)')),
      handler(done, LIST_FLAGS, async (argv) => (await import('./transfer-leader.ts')).runTransferLeader(argv, context)),
    )
    .command(
      'health',
      'Run a health check on each node of the URL; exit 0 if all pass',
      (command) =>
        command.options(SHARED).option('check', {
          ...text(
            'The check: liveness (the node responds), readiness (it knows its leaders) or caught-up (it also has every committed entry)',
          ),
          default: 'readiness',
        }),
      handler(done, LIST_FLAGS, async (argv) => (await import('./health.ts')).runHealth(argv, context)),
    );
}

function addKeyCommands(parser: Argv, { context, done }: CommandHost): Argv {
  return parser
    .command(
      'lookup <key>',
      'Check whether an idempotency key is used; for a payment, use `accounts transaction`',
      (command) => command.positional('key', KEY).options(SHARED).options(KEY_FORMS).option('partition', KEY_PARTITION),
      handler(done, LIST_FLAGS, async (argv) => (await import('./keys.ts')).runLookup(argv, context)),
    )
    .command(
      'resolve <key>',
      'Resolve an in-doubt key: report its commit, or ensure that it never commits',
      (command) => command.positional('key', KEY).options(SHARED).options(KEY_FORMS).option('partition', KEY_PARTITION),
      handler(done, LIST_FLAGS, async (argv) => (await import('./keys.ts')).runResolve(argv, context)),
    );
}
