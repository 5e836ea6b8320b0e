// The flags of `accounts`, and of the commands for transfers and holds. Every value is declared as a string, so that
// the parser never converts an amount, an id or a key to a number.
import { command, type ValuesOf } from '../common/declaration.ts';
import { KEY, KEY_FORMS, PARTITION, REPLACES, SHARED, TAG_FILTER, TIME_ZONE, text, texts, toggle } from '../common/flags.ts';

export const CONNECTION = { ...SHARED, partition: PARTITION } as const;
const ANY_WRITE = {
  tag: texts('Tag as NAME=VALUE, such as order=17, which can never be erased; repeatable'),
  'commit-before': text('Commit only before this time of the cluster, e.g. 2026-12-23T14:03Z'),
  ...TIME_ZONE,
} as const;
export const KEYED_WRITE = {
  key: { ...text('Idempotency key, at most 64 bytes: a retry with the same key commits only once'), demandOption: true },
  replaces: REPLACES,
  type: text('Type of the transaction (default: ledgerline.account.COMMAND)'),
  data: text('Data to store in the transaction, such as a memo'),
  ...ANY_WRITE,
} as const;
const WRITE = {
  ...KEYED_WRITE,
  require: texts("Decline unless an account meets these conditions first, e.g. 'alice:status=open,available>=5.00'; repeatable"),
} as const;
const EFFECTIVE_AT = { 'effective-at': text('Value date, e.g. 2026-01-30 or 2026-01-30T00:00Z (default: the time of the commit)') };
const FORCE = { force: toggle('Ignore limits and the status frozen, for money that has already moved elsewhere') };
const PAST = {
  'as-of': text('Print the balances at this offset or time, e.g. 1200, 2h or 2026-12-23T14:03Z; a date is the start of that day'),
  'effective-before': text('Count only postings with a value date before this time, e.g. 2026-02-01T00:00Z'),
  ...TIME_ZONE,
} as const;
const RANGE = {
  since: text('First time or offset, inclusive, e.g. 2026-12-01, 2h or 1200'),
  until: text('Last time or offset, exclusive'),
  after: text('Continue after a line: the cursor field that this command prints with -o json'),
  limit: text('Maximum number of lines'),
  'newest-first': toggle('Begin with the newest line'),
  ...TIME_ZONE,
} as const;
const WITH_CSV = { output: { ...SHARED.output, describe: 'Output format: table, json, ndjson or csv (default table)' } } as const;
const FROM = 'Account to debit';
const TO = 'Account to credit';
const AMOUNT = 'Decimal amount, e.g. 12.00; the point is required if the asset has decimals';
const UNITS = 'Instead of --amount: the amount in the smallest unit, e.g. 1200';
const IDS = { type: 'string', array: true, describe: 'Account ids' } as const;
const ID = { type: 'string', describe: 'Account id' } as const;
const HOLD_ID = { type: 'string', describe: 'Hold id' } as const;
const POSITIONAL_ALIAS = 'Alternative to the positional argument';
const PREFIX = text('Only accounts whose id begins with this text');

export type AccountFlags = ValuesOf<typeof CONNECTION>;
export type AnyWriteFlags = ValuesOf<typeof ANY_WRITE>;
export type WriteFlags = AccountFlags & ValuesOf<typeof WRITE & typeof EFFECTIVE_AT>;
export type RangeFlags = ValuesOf<typeof RANGE>;

export const OPEN = command(
  'open [accounts..]',
  'Open accounts; an account that has, or was opened with, the same asset and limits is left as it is',
  {
    accounts: IDS,
    id: texts(POSITIONAL_ALIAS),
    asset: { ...text('Asset, with its number of decimals after a slash, e.g. EUR/2'), demandOption: true },
    min: text('Lowest available balance, e.g. -100.00, or none (default: 0)'),
    max: text('Highest balance, e.g. 5000.00, or none (default: none)'),
    budget: text('Most to spend in a day, week or month, e.g. day=50.00,timeZone=Asia/Tokyo, or none (default: none)'),
    'budget-groups': text('Accounts whose budgets also limit it, e.g. family,company, or none (default: none)'),
    metadata: text('A JSON object of at most 1 KiB'),
    ...ANY_WRITE,
    ...CONNECTION,
  },
).example('$0 accounts open alice bob --asset EUR/2', '');

export const UPDATE = command('update [account]', 'Change the limits, budget, status or metadata of an account', {
  account: ID,
  id: text(POSITIONAL_ALIAS),
  min: text('Lowest available balance, e.g. -100.00, or none'),
  max: text('Highest balance, e.g. 5000.00, or none'),
  budget: text('The whole new budget, e.g. day=50.00,week=none,timeZone=Asia/Tokyo, or none'),
  'budget-groups': text('All accounts whose budgets also limit it, e.g. family,company, or none'),
  status: text('New status: open, frozen or closed'),
  metadata: text('A JSON object of at most 1 KiB, which replaces the current one'),
  ...WRITE,
  ...CONNECTION,
}).example('$0 accounts update alice --key freeze-1 --status frozen', '');

export const CLOSE_PERIOD = command('close-period', 'Decline all further postings with an earlier value date; this cannot be undone', {
  before: { ...text('End of the period, exclusive, e.g. 2026-02-01T00:00Z'), demandOption: true },
  'dry-run': toggle('Print the boundary that would be in force, and close nothing; needs no --key'),
  ...KEYED_WRITE,
  key: { ...KEYED_WRITE.key, demandOption: false },
  ...CONNECTION,
});

export const SHOW = command('show [accounts..]', 'Print accounts, their budgets and their open holds; exit 1 if one does not exist', {
  accounts: IDS,
  id: texts(POSITIONAL_ALIAS),
  ...PAST,
  ...CONNECTION,
});

export const SHOW_HOLD = command('hold <hold-id>', 'Print the present state of a hold, even if it has ended; exit 1 if it does not exist', {
  'hold-id': { ...HOLD_ID, demandOption: true },
  ...TIME_ZONE,
  ...CONNECTION,
});

export const LIST = command('list', 'Print all accounts, ordered by id', { prefix: PREFIX, ...PAST, ...CONNECTION, ...WITH_CSV });

export const TOTALS = command('totals', 'Print debits, credits and balance by asset; without --prefix this is the trial balance', {
  prefix: PREFIX,
  ...PAST,
  ...CONNECTION,
});

export const TREE = command(
  'tree',
  'Print the totals of the accounts and groups one level below --prefix; a colon or a slash ends a group',
  { prefix: PREFIX, after: text('Continue after this name'), ...PAST, ...CONNECTION, ...WITH_CSV },
);

export const MOVEMENTS = command(
  'movements',
  'Print the opening balance, debits, credits and closing balance of each account for a period',
  {
    since: { ...text('First value date, inclusive, e.g. 2026-01-01'), demandOption: true },
    until: { ...text('End of the period, exclusive, e.g. 2026-02-01'), demandOption: true },
    prefix: PREFIX,
    depth: text('Sum the accounts whose ids have the same first N levels; a colon or a slash ends a level'),
    'as-of': text('Ignore the transactions after this offset or time'),
    ...TIME_ZONE,
    ...CONNECTION,
    ...WITH_CSV,
  },
).example('$0 accounts movements --since 2026-01-01 --until 2026-02-01 --prefix expenses: --depth 2 -o csv', '');

export const STATEMENT = command('statement [account]', 'Print the posted legs of an account with its running balance', {
  account: ID,
  id: text(POSITIONAL_ALIAS),
  ...RANGE,
  by: text('effective-at orders by value date, to which --since and --until then refer (default: log order)'),
  'with-data': toggle('Add the data of each transaction, such as its description'),
  ...CONNECTION,
  output: { ...SHARED.output, describe: 'Output format: table, json, ndjson, csv or xlsx (default table)' },
});

export const TRANSACTION = command(
  'transaction <key>',
  'Print the transaction with this key; exit 0 if it is committed, 8 if declined, 5 if void, and 7 if the key is unused',
  { key: KEY, ...KEY_FORMS, ...TIME_ZONE, ...CONNECTION },
);

export const TRANSACTIONS = command('transactions', 'Print account transactions in log order, or search them by tag or hold', {
  tag: TAG_FILTER,
  hold: text('Only transactions that placed or changed this hold'),
  declined: toggle('Include declines'),
  ...RANGE,
  ...CONNECTION,
});

export const EXPORT = command('export', 'Print every posting with its value date, key, tags and asset', {
  since: text('First value date, inclusive, e.g. 2026-01-01'),
  until: text('Last value date, exclusive'),
  'opening-balances': toggle('Begin with the balance of each account before --since'),
  asset: text('Only accounts with this asset, e.g. EUR or EUR/2'),
  prefix: PREFIX,
  tag: TAG_FILTER,
  signs: {
    type: 'string',
    describe: "Required with -o hledger: debit-positive inverts the ledger's balances, and credit-positive keeps them",
    choices: ['debit-positive', 'credit-positive'],
  },
  'time-zone': text('Time zone of --since, --until and the days of a journal, e.g. Europe/Berlin (LEDGERLINE_TIME_ZONE; default UTC)'),
  ...CONNECTION,
  output: { ...SHARED.output, describe: 'Output format', choices: ['csv', 'ndjson', 'hledger'], default: 'csv' },
});

export const TRANSFER = command('transfer', 'Move money between accounts; exit 8 if it is declined', {
  from: texts(`${FROM}; for several legs, repeat --from, --to and the amount`),
  source: texts('Instead of --from: an account that gives what is still needed; repeat it for up to 16 accounts, in order'),
  'at-most': texts('The most that a source gives, as ID=DECIMAL, e.g. promo=5.00; repeatable'),
  keep: texts('The available balance that a source keeps, as ID=DECIMAL, e.g. cash=1.00; repeatable'),
  to: texts(TO),
  amount: texts(AMOUNT),
  units: texts(UNITS),
  'up-to': toggle('Move as much of the amount as the limits allow'),
  'at-least': text('With --up-to: decline below this decimal amount (default: 0, or the smallest unit with --source)'),
  legs: text(
    'Instead of the flags above: a JSON list of objects with from or sources, to, amount or units, and optionally upTo, atLeast or force',
  ),
  ...EFFECTIVE_AT,
  ...FORCE,
  ...WRITE,
  ...CONNECTION,
}).example('$0 transfer --key invoice-1 --from alice --to shop --amount 12.00', '');

export const REVERSE = command('reverse [original]', 'Refund all or part of a transfer or capture, or undo a refund', {
  original: { type: 'string', describe: 'Idempotency key of the transaction to reverse' },
  of: text(POSITIONAL_ALIAS),
  amount: text('Decimal amount that the payers get back; the other legs return their proportion (default: all that is left)'),
  units: text(UNITS),
  leg: texts('Instead of --amount: what leg N returns, as N=DECIMAL; the first leg is 0, and an omitted leg returns nothing; repeatable'),
  reinstate: toggle('Undo the refund that --of names, so that its amount can be refunded again'),
  ...EFFECTIVE_AT,
  ...FORCE,
  ...WRITE,
  ...CONNECTION,
}).example('$0 reverse --key refund-1 --of invoice-1 --amount 4.00', '');

export const HOLD = command('hold [hold-id]', 'Reserve money until it is captured, is released or expires', {
  'hold-id': { ...HOLD_ID, describe: 'Hold id (default: the key)' },
  id: text(POSITIONAL_ALIAS),
  from: { ...text(FROM), demandOption: true },
  to: { ...text(TO), demandOption: true },
  amount: text(AMOUNT),
  units: text(UNITS),
  'up-to': toggle('Reserve as much of the amount as the limits allow'),
  'at-least': text('With --up-to: decline below this decimal amount (default: the smallest unit)'),
  'expires-in': text('Time until the hold expires, e.g. 30s, 15m, 12h or 7d (default: never)'),
  'expires-at': text('Instead of --expires-in: the time of the expiry, e.g. 2026-12-30T00:00Z'),
  ...WRITE,
  ...CONNECTION,
}).example('$0 hold --key auth-7 --from alice --to shop --amount 20.00 --expires-in 7d', '');

export const ADJUST = command('adjust [hold-id]', 'Increase or reduce an open hold, or change its expiry', {
  'hold-id': HOLD_ID,
  hold: text(POSITIONAL_ALIAS),
  by: text('Decimal difference, e.g. 5.00, or -5.00 to reduce the hold'),
  units: text('Instead of --by: the difference in the smallest unit, e.g. -500'),
  'expires-at': text('New time of the expiry, e.g. 2026-12-30T00:00Z (default: unchanged)'),
  ...WRITE,
  ...CONNECTION,
}).example('$0 adjust --key more-7 --hold auth-7 --by 5.00', '');

export const CAPTURE = command('capture [hold-id]', 'Post all or part of a hold, and release the rest', {
  'hold-id': HOLD_ID,
  hold: text(POSITIONAL_ALIAS),
  amount: text(`${AMOUNT} (default: all that is left)`),
  units: text(UNITS),
  'keep-rest': toggle('Keep the rest on hold'),
  excess: {
    ...text('Allow more than is held: checked like a transfer, or forced, even after an expiry or a release'),
    choices: ['checked', 'forced'],
  },
  ...EFFECTIVE_AT,
  ...WRITE,
  ...CONNECTION,
}).example('$0 capture --key capture-7 --hold auth-7 --amount 15.00', '');

export const RELEASE = command('release [hold-id]', 'Release the remaining amount of a hold', {
  'hold-id': HOLD_ID,
  hold: text(POSITIONAL_ALIAS),
  ...WRITE,
  ...CONNECTION,
});
