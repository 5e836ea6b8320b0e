// Finds the differences between a snapshot of a mirror and the ledger as of its checkpoints. PostgreSQL computes the
// sums, and both sides are streamed, so memory does not depend on the size of the ledger.
import type { AccountBalance, Ledgerline } from '@ledgerline/client';
import { byteStringOf, textOfBytes } from '@ledgerline/client/internal';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import type { Checkpoint, Database } from './schema.ts';
import { originalBytes, sqlText } from './sql-values.ts';

const FETCH_ROWS = 2_000;

export interface Difference {
  readonly partition: number;
  /** As they are in the tables. Empty for a difference in `transactions` or `holds`. */
  readonly accounts: readonly string[];
  readonly message: string;
}

export interface Comparison {
  /** In a transaction with the isolation level REPEATABLE READ, in which `checkpoints` were read. */
  readonly db: Database;
  readonly schema: string;
  readonly ledger: Ledgerline;
  readonly checkpoints: readonly Checkpoint[];
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** What the tables have under one account id. `asset` and `balance` are null if only postings have the id. */
interface MirroredAccount {
  readonly partition: number;
  readonly id: string;
  readonly bytes: Buffer;
  readonly asset: string | null;
  readonly balance: string | null;
  /** The sums of its postings, and their lowest and highest asset. Null if it has none. */
  readonly units: string | null;
  readonly amount: string | null;
  readonly assets: readonly string[] | null;
}

export async function* differencesOf(comparison: Comparison): AsyncGenerator<Difference> {
  yield* accountDifferences(comparison);
  yield* legDifferences(comparison);
  yield* offsetDifferences(comparison);
}

/** Merges the accounts of both sides, in the order of the ledger: by partition, and then by the bytes of the id. */
async function* accountDifferences(comparison: Comparison): AsyncGenerator<Difference> {
  const { schema } = comparison;
  const rows = select<MirroredAccount>(
    comparison,
    `SELECT partition, id, ${originalBytes('id')} AS bytes, asset, balance, units, amount, assets
     FROM "${schema}".accounts FULL JOIN (
       SELECT partition, account AS id, sum(units) AS units, sum(amount) AS amount,
         ARRAY[min(asset COLLATE "C"), max(asset COLLATE "C")] AS assets
       FROM "${schema}".postings GROUP BY partition, account
     ) AS posted USING (partition, id)
     ORDER BY partition, bytes`,
  );
  const nextRow = async () => (await rows.next()).value;
  const extra = ({ partition, id }: MirroredAccount) => ({ partition, accounts: [id], message: 'the ledger has no such account' });
  // The first row takes longest, so the ledger's scan starts after it.
  let row = await nextRow();
  for (const checkpoint of comparison.checkpoints) {
    const { partition } = checkpoint;
    for await (const account of ledgerAccounts(comparison, checkpoint)) {
      const bytes = Buffer.from(account.id);
      const orderOf = (mirrored: MirroredAccount): number => mirrored.partition - partition || mirrored.bytes.compare(bytes);
      for (; row !== undefined && orderOf(row) < 0; row = await nextRow()) yield extra(row);
      const match = row !== undefined && orderOf(row) === 0 ? row : undefined;
      for (const message of mismatchesOf(account, match)) yield { partition, accounts: [storedText(account.id)], message };
      if (match !== undefined) row = await nextRow();
    }
  }
  for (; row !== undefined; row = await nextRow()) yield extra(row);
}

async function* ledgerAccounts(comparison: Comparison, { partition, offset }: Checkpoint): AsyncGenerator<AccountBalance> {
  const { ledger, signal } = comparison;
  if (offset > 0) yield* ledger.accounts({ partition }).list({ asOf: offset, signal });
}

function* mismatchesOf({ asset, balance }: AccountBalance, row: MirroredAccount | undefined): Generator<string> {
  const compared = [
    ['its balance is', row?.balance, String(balance)],
    ['the units of its postings sum to', row?.units ?? '0', String(balance)],
    ['the amounts of its postings sum to', row?.amount ?? '0', decimalText(balance, asset)],
  ] as const;
  if (row?.asset == null) yield 'its row in accounts is missing';
  for (const [what, found, expected] of compared)
    if (found != null && withoutTrailingZeros(found) !== withoutTrailingZeros(expected)) yield `${what} ${found}, not ${expected}`;
  const otherAsset = [row?.asset, ...(row?.assets ?? [])].find((found) => found != null && found !== storedText(asset));
  if (otherAsset !== undefined) yield `it or a posting has the asset ${JSON.stringify(otherAsset)}, not ${JSON.stringify(asset)}`;
}

function storedText(text: string): string {
  return textOfBytes(sqlText(byteStringOf(text)));
}

function withoutTrailingZeros(decimal: string): string {
  return decimal.includes('.') ? decimal.replace(/\.?0*$/, '') : decimal;
}

/** Finds what the sums cannot: a missing posting of zero, or changes that cancel within an account. */
async function* legDifferences(comparison: Comparison): AsyncGenerator<Difference> {
  const { schema } = comparison;
  const rows = select<{ partition: number; log_offset: string; leg: number; accounts: string[]; is_beyond: boolean }>(
    comparison,
    `SELECT partition, legs.log_offset, leg, accounts, is_beyond
     FROM (
       SELECT partition, log_offset, leg, ARRAY[min(account), max(account)] AS accounts,
         min(side) = 'credit' AND max(side) = 'debit' AND count(*) = 2 AND sum(units) = 0 AND sum(amount) = 0
           AND min(account) = min(counterparty) AND max(account) = max(counterparty) AS is_balanced
       FROM "${schema}".postings GROUP BY partition, log_offset, leg
     ) AS legs LEFT JOIN "${schema}".progress USING (partition),
       LATERAL (SELECT legs.log_offset NOT BETWEEN 1 AND coalesce(progress.log_offset, 0) AS is_beyond) AS bounds
     WHERE is_beyond OR NOT is_balanced`,
  );
  for await (const { partition, log_offset, leg, accounts, is_beyond } of rows) {
    const problem = is_beyond ? 'is beyond the checkpoint' : 'is not a debit and a credit that cancel';
    yield { partition, accounts: [...new Set(accounts)], message: `leg ${leg} of offset ${log_offset} ${problem}` };
  }
}

/** The offset after each checkpoint is added to the rows, so that missing rows at the end are a gap too. */
async function* offsetDifferences(comparison: Comparison): AsyncGenerator<Difference> {
  const { schema } = comparison;
  const checked = `"${schema}".transactions AS mirrored LEFT JOIN "${schema}".progress USING (partition)`;
  const isExpected = 'mirrored.log_offset BETWEEN 1 AND coalesce(progress.log_offset, 0)';
  const rows = select<{ partition: number; problem: string; first: string; last: string }>(
    comparison,
    `SELECT partition, 'lacks' AS problem, previous + 1 AS first, log_offset - 1 AS last
     FROM (
       SELECT partition, log_offset, coalesce(lag(log_offset) OVER (PARTITION BY partition ORDER BY log_offset), 0) AS previous
       FROM (
         SELECT partition, mirrored.log_offset FROM ${checked} WHERE ${isExpected}
         UNION ALL SELECT partition, log_offset + 1 FROM "${schema}".progress
       ) AS offsets
     ) AS steps
     WHERE log_offset > previous + 1
     UNION ALL SELECT partition, 'has the extra', mirrored.log_offset, mirrored.log_offset FROM ${checked} WHERE NOT ${isExpected}`,
  );
  for await (const { partition, problem, first, last } of rows)
    yield {
      partition,
      accounts: [],
      message: `transactions ${problem} ${first === last ? `offset ${first}` : `offsets ${first} to ${last}`}`,
    };
}

/** Streams the result of a query through a cursor. */
async function* select<Row>({ db, signal }: Comparison, query: string): AsyncGenerator<Row, undefined> {
  // By default, a cursor is planned for its first rows.
  await db.query('SET LOCAL cursor_tuple_fraction = 1');
  await db.query(`DECLARE compared NO SCROLL CURSOR FOR ${query}`);
  for (let count = FETCH_ROWS; count === FETCH_ROWS; ) {
    signal.throwIfAborted();
    const { rows } = await db.query(`FETCH ${FETCH_ROWS} FROM compared`);
    yield* rows;
    count = rows.length;
  }
  await db.query('CLOSE compared');
}
