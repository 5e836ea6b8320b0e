// Describes the tables of a mirror. schema.ts creates them from this description, and `make pages` generates
// docs/reference/mirror.md from it.

type Columns = Readonly<Record<string, readonly [definition: string, meaning: string]>>;

export interface Table {
  readonly meaning: string;
  readonly columns: Columns;
  readonly primaryKey: readonly string[];
}

/** Ids sort by their bytes, as in the ledger. Their indexes are then also independent of the system's locales. */
const ID = 'text COLLATE "C" NOT NULL';
const PARTITION = ['integer NOT NULL', 'The number of the partition, from 1.'] as const;

export const TABLES: Readonly<Record<string, Table>> = {
  transactions: {
    meaning: 'One row for every offset of the log. Locks and deltas are not mirrored.',
    primaryKey: ['partition', 'log_offset'],
    columns: {
      partition: PARTITION,
      log_offset: ['bigint NOT NULL', 'The offset of the transaction.'],
      key: [ID, 'The idempotency key. A generated key has the form `[generated:HEX]`.'],
      type: ['text NOT NULL', 'The type of the transaction, or `ledgerline.void` for a decline or a void.'],
      status: ['text NOT NULL', '`committed`, `declined` or `void`. A `transact` that refused or wrote nothing is `void`.'],
      decline_reason: ['text', 'The [reason](errors.md#decline-reasons), if the status is `declined`.'],
      committed_at: ['timestamptz NOT NULL', 'The timestamp that the leader assigned before the commit.'],
      effective_at: ['timestamptz NOT NULL', 'The value date, which defaults to `committed_at`.'],
      caller: ['text', 'The authenticated caller of an account write or a tagged transaction.'],
      tags: ['jsonb NOT NULL', 'An object with the tags, including inherited ones.'],
      reverses: [
        'bigint[]',
        'The offsets of the transactions that this one reverses. After a reinstatement, a second row can reverse the same original.',
      ],
      data: ['bytea NOT NULL', 'The data of the transaction.'],
      data_json: ['jsonb', 'The same data, if it is JSON.'],
    },
  },
  postings: {
    meaning: 'Two rows for each leg of a transfer, capture or reversal: its debit and its credit. No other operation has postings.',
    primaryKey: ['partition', 'log_offset', 'leg', 'side'],
    columns: {
      partition: PARTITION,
      log_offset: ['bigint NOT NULL', 'The offset of the transaction.'],
      leg: ['integer NOT NULL', 'The position of the leg in its transaction, from 0.'],
      side: [ID, '`debit` or `credit`.'],
      account: [ID, 'The account on this side of the leg.'],
      counterparty: [ID, 'The account on the other side.'],
      asset: ['text NOT NULL', 'The asset of both accounts.'],
      units: ['numeric NOT NULL', 'The amount in the smallest unit. A debit is negative.'],
      amount: ['numeric NOT NULL', 'The same amount as a decimal: 12.50 for 1250 units of `EUR/2`.'],
      effective_at: ['timestamptz NOT NULL', 'The value date.'],
      forced: ['boolean NOT NULL', 'True for a [forced posting](../bookkeeping.md#forced-postings).'],
    },
  },
  accounts: {
    meaning: 'The current state of each account. Amounts are in the smallest unit.',
    primaryKey: ['partition', 'id'],
    columns: {
      partition: PARTITION,
      id: [ID, 'The id of the account.'],
      asset: ['text NOT NULL', 'The asset, such as `EUR/2`.'],
      balance: ['numeric NOT NULL', 'The sum of the `units` of its postings, regardless of holds.'],
      min: ['numeric', 'The lower limit, if there is one.'],
      max: ['numeric', 'The upper limit, if there is one.'],
      status: ['text', '`open`, `frozen` or `closed`.'],
      metadata: ['jsonb', 'An object with the metadata.'],
    },
  },
  holds: {
    meaning: 'The current state of each hold, including those that have ended.',
    primaryKey: ['partition', 'id'],
    columns: {
      partition: PARTITION,
      id: [ID, 'The id of the hold.'],
      from_account: [ID, 'The account that a capture debits.'],
      to_account: [ID, 'The account that a capture credits.'],
      state: ['text NOT NULL', '`open`, `captured`, `released` or `expired`. A capture after the hold has ended does not change it.'],
      units: ['numeric NOT NULL', 'The amount that is still reserved, in the smallest unit.'],
      expires_at: ['timestamptz', 'The time of expiry, or null if the hold never expires.'],
      log_offset: ['bigint NOT NULL', 'The offset of the transaction that placed the hold.'],
    },
  },
  progress: {
    meaning: 'The checkpoint of the mirror in each partition.',
    primaryKey: ['partition'],
    columns: {
      partition: PARTITION,
      log_offset: ['bigint NOT NULL', 'The offset of the last mirrored transaction.'],
      checked_at: [
        'timestamptz',
        'The tables contain everything that was committed before this time. It is null at first, and advances every second unless the mirror is stopped, behind or disconnected.',
      ],
      cursor: ['text', 'The cursor of the last mirrored transaction, which `ledgerline tail --after` accepts.'],
    },
  },
};

/** The columns of `transactions` that earlier releases lack. Without a default, adding them rewrites no row. */
export const REFUND_COLUMNS: Columns = {
  partly_reverses: ['bigint[]', 'The offsets of the transactions that this one [partly refunds](../refunds.md#reading-refunds).'],
  reinstates: ['bigint[]', 'The offsets of the refunds that this transaction undoes.'],
  refunded_legs: [
    'jsonb',
    'An array of objects. Each names a `leg` of this transaction, and the `offset` and `originalLeg` that it refunds. A whole reversal has none.',
  ],
};

/** All columns that this release writes to one of `TABLES`. */
export function columnsOf(table: string): Columns {
  return { ...TABLES[table]?.columns, ...(table === 'transactions' && REFUND_COLUMNS) };
}

export const REWIND_COLUMNS: Columns = {
  rewind: ['integer NOT NULL', 'The number of the rewind that added the row, from 1. Restores reuse offsets, so include it in joins.'],
  rewound_at: ['timestamptz NOT NULL', 'The time of that rewind.'],
};

const CHANGED = '[a rewind has changed or deleted](../mirror.md#lost-accounts-and-holds), as they were before it';

/** Only a mirror that has run with `--rewind` has these tables. */
export const LOST_TABLES: Readonly<Record<string, Table>> = {
  lost_transactions: lostTableOf('transactions'),
  lost_postings: lostTableOf('postings'),
  lost_accounts: lostTableOf('accounts', CHANGED),
  lost_holds: lostTableOf('holds', CHANGED),
};

function lostTableOf(table: string, which = '[a restore has lost](../mirror.md#after-a-restore)'): Table {
  return {
    meaning: `The rows of \`${table}\` that ${which}, with two more columns.`,
    columns: { ...REWIND_COLUMNS, ...columnsOf(table) },
    primaryKey: ['rewind', ...(TABLES[table]?.primaryKey ?? [])],
  };
}

/** The part of CREATE TABLE between the parentheses. */
export function definitionOf({ columns, primaryKey }: Table): string {
  const definitions = Object.entries(columns).map(([name, [definition]]) => `${name} ${definition}`);
  return `${definitions.join(', ')}, PRIMARY KEY (${primaryKey.join(', ')})`;
}
