// Declares the commands that connect to a running cluster, and their flags.
import { type ArgumentsOf, command } from '../common/declaration.ts';
import { KEY, KEY_FORMS, NODE, PARTITION, REPLACES, SHARED, TAG_FILTER, TIME_ZONE, text, texts, toggle } from '../common/flags.ts';

/** Does not default to partition 1, because a key would appear unused in the wrong partition. */
const KEY_PARTITION = text('Partition that the key was submitted to (default: all partitions)');
/** The flags that only `import` has. */
const IMPORT_FLAGS = {
  transfers: {
    type: 'boolean',
    describe:
      'Commit the rows as transfers, in file order; columns: id, from, to, and amount or units; --no-transfers commits such rows as plain records without asking',
  },
  postings: { type: 'boolean', describe: 'Commit the rows of each id as one transfer; columns: id, date, account, amount, asset' },
  accounts: { type: 'boolean', describe: 'Open the rows as accounts; columns: id, asset, min, max, budget, budgetGroups, metadata' },
  column: texts('NAME=HEADER: read a column, e.g. amount or direction, from another header, or ignore it if HEADER is empty; repeatable'),
  tag: texts('NAME=HEADER: tag each transaction with the value of a column; repeatable'),
  force: { type: 'boolean', describe: 'Post regardless of limits and frozen accounts, as for history that has already happened' },
  signed: { type: 'boolean', describe: 'With --transfers: a negative amount swaps from and to' },
  'open-accounts': {
    type: 'boolean',
    describe: 'With --postings: open the accounts that do not exist; only those that the file overdraws get no lower limit',
  },
  real: { type: 'boolean', describe: 'With --postings: omit the virtual postings of a file from hledger' },
  'key-prefix': text('Text to put before each id, so that the ids of several files differ'),
  'time-zone': text('Time zone of dates that have none, e.g. Europe/Berlin or +01:00 (LEDGERLINE_TIME_ZONE; default UTC)'),
  'date-order': text('How to read a date such as 01/02/2026 or 04.03.26: dmy, mdy or ymd'),
  'decimal-separator': text('With --transfers, --postings or --accounts: point or comma; also allows 12 for 12.00'),
  'dry-run': { type: 'boolean', describe: 'With --transfers, --postings or --accounts: validate the file, and send nothing' },
  'equal-rows': text('How to treat identical rows: count (separate payments) or once (duplicates of one payment)'),
  format: text('File format: csv, ndjson or json (default: detected)'),
  encoding: text('Text encoding, e.g. windows-1252 (default: utf-8)'),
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

const AFTER = text('Instead of --from: resume after this cursor (the place field of tail -o json); refused if the log has diverged');

export const SUBMIT = command('submit [data]', 'Commit one transaction and print its receipt', {
  data: { type: 'string', describe: 'The data; - reads it from standard input' },
  stdin: toggle('Read the data from standard input'),
  ...SHARED,
  deltas: text(
    'State changes instead of data: a JSON list of {"put":KEY,"value":VALUE}, {"delete":KEY}, {"record":DATA}; - reads it from standard input',
  ),
  type: { ...text('Type of the transaction, e.g. transfer.v1'), default: 'transaction' },
  header: text('An application-defined number, 0 to 4294967295 (default: 0)'),
  lock: {
    ...texts('Lock as MODE:NAME, where MODE is write, read or append; only checked with --seen; repeatable'),
    default: [],
  },
  key: text('Idempotency key, at most 64 bytes: commits once in its partition (default: a generated one)'),
  replaces: REPLACES,
  seen: text('Read offset: the transaction is refused if one of its locks was written after it (default: unchecked)'),
  partition: PARTITION,
}).example(`$0 submit --type transfer.v1 --seen 1 --deltas '[{"put":"alice","value":"400"},{"put":"bob","value":"100"}]'`, '');
export type SubmitArguments = ArgumentsOf<typeof SUBMIT>;

export const IMPORT = command('import <file>', 'Commit every record of a CSV or JSON file, exactly once even if the command is rerun', {
  file: { type: 'string', demandOption: true, describe: 'The file, optionally gzipped; - is standard input' },
  ...SHARED,
  'key-field': { ...texts('Column or path of the idempotency key; repeat it for a composite key'), default: ['id'] },
  ...IMPORT_FLAGS,
  'lock-field': { ...texts('Path of lock names, e.g. postings.*.account'), default: [] },
  partition: PARTITION,
});
export type ImportFlags = ArgumentsOf<typeof IMPORT>;

export const TAIL = command('tail', 'Print the committed log up to its current end, or follow it', {
  ...SHARED,
  from: text('First offset (default: where the log begins)'),
  after: AFTER,
  since: text('Instead of --from: begin at this time, e.g. 14:03, 2h (ago) or 2026-12-23T14:03Z'),
  last: text('Instead of --from: print only this many of the latest transactions'),
  to: text('Last offset'),
  follow: { alias: 'f', type: 'boolean', default: false, describe: 'Keep printing new transactions' },
  type: text('Only transactions of this type'),
  account: texts('Only transactions that touched this account; repeatable'),
  'account-prefix': texts('Only transactions that touched an account with this prefix; repeatable'),
  tag: TAG_FILTER,
  caller: texts('Only transactions that this caller wrote; repeatable'),
  declined: {
    type: 'boolean',
    describe: 'Print the attempted leg of each decline, and let declines match the filters by that leg and their tags',
  },
  assets: {
    type: 'boolean',
    describe: 'Add the assets of legs and holds, and print their amounts as decimals (default for a table on a terminal)',
  },
  node: NODE,
  partition: text('Partition, from 1 (default: that of --after, or 1 if no other is in use)'),
  ...TIME_ZONE,
});
export type TailArguments = ArgumentsOf<typeof TAIL>;

export const GET = command('get <offset>', 'Print the transaction at an offset', {
  offset: { type: 'string', demandOption: true, describe: 'The offset, from 1' },
  ...SHARED,
  node: NODE,
  partition: PARTITION,
  ...TIME_ZONE,
});
export type GetArguments = ArgumentsOf<typeof GET>;

export const STATUS = command('status', 'Show leaders, offsets and chain digests of every node', {
  ...SHARED,
  check: toggle('For scripts: exit 1 if something needs attention, such as a node that is down or full, or a paused cluster'),
  'max-lag': text('Exit 1 if a reachable node lags by more entries than this'),
  'max-repaired': text('Exit 1 if a node has repaired more than this many corrupt log ranges since it started'),
});
export type StatusArguments = ArgumentsOf<typeof STATUS>;

export const CAN_STOP = command('can-stop <node>', 'Check whether a node can be stopped safely now; exit 0 if it can', {
  node: { type: 'string', demandOption: true, describe: 'The node to be stopped' },
  ...SHARED,
});
export type CanStopArguments = ArgumentsOf<typeof CAN_STOP>;

export const TRANSFER_LEADER = command('transfer-leader', 'Transfer the leadership of a partition to another node', {
  ...SHARED,
  partition: PARTITION,
  to: text('The new leader (default: the node that can take over soonest)'),
});
export type TransferLeaderArguments = ArgumentsOf<typeof TRANSFER_LEADER>;

export const HEALTH = command('health', 'Run a health check on each node of the URL; exit 0 if all pass', {
  ...SHARED,
  check: {
    ...text('The check: liveness (the node responds), readiness (it knows its leaders) or caught-up (it also serves current data)'),
    default: 'readiness',
  },
});
export type HealthArguments = ArgumentsOf<typeof HEALTH>;

export const LOOKUP = command('lookup <key>', 'Check whether the write with an idempotency key has taken effect', {
  key: KEY,
  ...SHARED,
  ...KEY_FORMS,
  partition: KEY_PARTITION,
});
export type KeyArguments = ArgumentsOf<typeof LOOKUP>;

export const RESOLVE = command('resolve <key>', 'Resolve an in-doubt key: report its commit, or ensure that it never commits', {
  key: KEY,
  ...SHARED,
  ...KEY_FORMS,
  partition: KEY_PARTITION,
});

export const RESUME = command('resume', 'End the pause of a restored cluster, once it is reconciled', {
  ...SHARED,
  force: toggle('Resume even if the reconciliation is missing or unfinished, or the archive may belong to another cluster'),
});
export type ResumeArguments = ArgumentsOf<typeof RESUME>;
