// Converts consecutive transactions to the rows of one database transaction. Every value comes from the log, so a batch
// depends on no earlier one, and nothing in memory can disagree with the database after a rollback.
import { type ByteString, byteStringOf, isStoredRefusal, type RawTransaction } from '@ledgerline/client/internal';
import type { Outcome, OutcomeAccount, OutcomeChange, OutcomeHold, TransactionRef } from '#model/outcome.js';
import { ACCOUNT_STATUSES } from '../../../consensus/vocabulary/accounts.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { decimalsOf } from '../../../rpc/formats/amounts.ts';
import type { LogEnd } from './history.ts';
import { CopyRows, ParameterRows } from './rows.ts';
import type { Checkpoint } from './schema.ts';
import { sqlJson, sqlKey, sqlMetadata, sqlTags, sqlText } from './sql-values.ts';

/**
 * A batch is full at either limit, which its last transaction may exceed. Each account is updated once in a batch, so
 * larger ones are faster. One is written while the next is filled.
 */
const BATCH_ROWS = 60_000;
const BATCH_BYTES = 8 * 1024 * 1024;
/** About the largest size of a hold, or of an account with its metadata. */
const CHANGE_BYTES = 1_500;
const BALANCE_BYTES = 100;

/** Before cluster format 3, the log has only the asset of an account. */
type Settings = Pick<OutcomeChange, 'asset'> & Partial<OutcomeChange>;
/** `offset` is that of its first change in the batch. */
type Hold = Omit<OutcomeHold, 'from' | 'to'> & { readonly from: ByteString; readonly to: ByteString; readonly offset: number };

type Asset = { readonly name: ByteString; readonly text: ByteString; readonly decimals: number };

/** The rows of a batch that replace earlier ones, in one partition. */
interface PartitionChanges {
  /** The checkpoint that the database must have. */
  readonly start: Checkpoint;
  end: Checkpoint;
  /** Absent if `progress` does not change. */
  checkedAt?: number;
  readonly settings: Map<ByteString, Settings>;
  readonly balances: Map<ByteString, bigint>;
  readonly holds: Map<ByteString, Hold>;
}

export class Batch {
  readonly transactions = new CopyRows([
    'partition integer',
    'log_offset bigint',
    'key text',
    'type text',
    'status text',
    'decline_reason text',
    'committed_at timestamptz',
    'effective_at timestamptz',
    'caller text',
    'tags jsonb',
    'data bytea',
    'data_json jsonb',
    'reverses bigints',
    'partly_reverses bigints',
    'reinstates bigints',
    'refunded_legs jsonb',
  ]);
  readonly postings = new CopyRows([
    'partition integer',
    'log_offset bigint',
    'leg integer',
    'side text',
    'account text',
    'counterparty text',
    'asset text',
    'units numeric',
    'amount numeric',
    'effective_at timestamptz',
    'forced boolean',
  ]);
  readonly #partitions: readonly PartitionChanges[];
  readonly #transactionsMax: number;
  /** An estimate for the accounts and holds, which are not encoded yet. */
  #changeBytes = 0;
  #lastAsset: Asset | undefined;

  /** `checkpoints` has every partition, in order. */
  constructor(checkpoints: readonly Checkpoint[], transactionsMax = BATCH_ROWS) {
    this.#transactionsMax = transactionsMax;
    this.#partitions = checkpoints.map((start) => ({ start, end: start, settings: new Map(), balances: new Map(), holds: new Map() }));
  }

  get isEmpty(): boolean {
    return this.#partitions.every(({ checkedAt }) => checkedAt === undefined);
  }

  get isFull(): boolean {
    const { transactions, postings } = this;
    if (transactions.count >= this.#transactionsMax) return true;
    return transactions.count + postings.count >= BATCH_ROWS || transactions.bytes + postings.bytes + this.#changeBytes >= BATCH_BYTES;
  }

  /** The checkpoints after the batch. */
  get checkpoints(): Checkpoint[] {
    return this.#partitions.map(({ end }) => end);
  }

  /** For messages, such as `offsets 5 to 9 of partition 1`. */
  get range(): string {
    const ranges = this.#partitions.filter(({ start, end }) => end !== start);
    return ranges.map(({ start, end }) => `offsets ${start.offset + 1} to ${end.offset} of partition ${end.partition}`).join(', ');
  }

  /** Adds the next transaction of its partition. */
  add(transaction: RawTransaction): void {
    const { partition, offset, place, timestamp, outcome } = transaction;
    const changes = this.#changesOf(partition);
    this.#addTransaction(transaction);
    if (outcome !== undefined) {
      this.#addPostings(transaction, outcome);
      this.#addChanges(changes, outcome, offset);
    }
    changes.end = { partition, offset, cursor: defined(place, 'the cursor of a transaction') };
    changes.checkedAt = timestamp;
  }

  /** Advances `checked_at` if the batch ends where the log did at that time. */
  noteLogEnd({ partition, offset, time }: LogEnd): void {
    const changes = this.#changesOf(partition);
    if (changes.end.offset === offset) changes.checkedAt = time;
  }

  progressRows() {
    const rows = new ParameterRows({
      partition: 'integer',
      expected: 'text',
      cursor: 'text',
      log_offset: 'bigint',
      checked_at: 'timestamptz',
    });
    for (const { start, end, checkedAt } of this.#partitions)
      if (checkedAt !== undefined)
        rows.add({ partition: end.partition, expected: start.cursor, cursor: end.cursor, log_offset: end.offset, checked_at: checkedAt });
    return rows;
  }

  /** The accounts that were opened or updated, and the balances of all others that were touched. */
  accountRows() {
    const balanceColumns = { partition: 'integer', id: 'text', balance: 'numeric' } as const;
    const balanceRows = new ParameterRows(balanceColumns);
    const accountRows = new ParameterRows({
      ...balanceColumns,
      asset: 'text',
      min: 'numeric',
      max: 'numeric',
      status: 'text',
      metadata: 'jsonb',
    });
    for (const { start, settings, balances } of this.#partitions) {
      for (const [id, balance] of balances) {
        const row = { partition: start.partition, id: sqlText(id), balance: String(balance) };
        const changed = settings.get(id);
        if (changed === undefined) balanceRows.add(row);
        else accountRows.add({ ...row, ...settingsRow(changed) });
      }
    }
    return { accountRows, balanceRows };
  }

  holdRows() {
    const rows = new ParameterRows({
      ...{ partition: 'integer', id: 'text', from_account: 'text', to_account: 'text' },
      ...{ state: 'text', units: 'numeric', expires_at: 'timestamptz', log_offset: 'bigint' },
    });
    for (const { start, holds } of this.#partitions) {
      for (const { id, from, to, state, amount, expiresAt = null, offset } of holds.values()) {
        const ids = { partition: start.partition, id: sqlText(id), from_account: sqlText(from), to_account: sqlText(to) };
        rows.add({ ...ids, state, units: state === 'open' ? String(amount) : '0', expires_at: expiresAt, log_offset: offset });
      }
    }
    return rows;
  }

  #changesOf(partition: number): PartitionChanges {
    return defined(this.#partitions[partition - 1], 'a partition of the cluster');
  }

  #addTransaction({ partition, offset, key, type, isVoid, timestamp, data, deltas, outcome }: RawTransaction): void {
    const { decline, effectiveAt = timestamp, caller, tags = '', reverses, partlyReverses, reinstates } = outcome ?? {};
    const hasNoEffect = isVoid || isStoredRefusal({ type, data, deltas, legs: outcome?.legs, holds: outcome?.holds });
    this.transactions.add((row) =>
      row
        .integer('partition', partition)
        .bigint('log_offset', offset)
        .text('key', sqlKey(key))
        .text('type', sqlText(byteStringOf(type)))
        .text('status', decline !== undefined ? 'declined' : hasNoEffect ? 'void' : 'committed')
        .text('decline_reason', decline?.reason ?? null)
        .timestamptz('committed_at', timestamp)
        .timestamptz('effective_at', effectiveAt)
        .text('caller', caller ? sqlText(caller) : null)
        .jsonb('tags', sqlTags(tags))
        .bytea('data', data)
        .jsonb('data_json', sqlJson(data))
        .bigints('reverses', offsetsOf(reverses))
        .bigints('partly_reverses', offsetsOf(partlyReverses))
        .bigints('reinstates', offsetsOf(reinstates))
        .jsonb('refunded_legs', refundedLegsJson(outcome)),
    );
  }

  #addPostings({ partition, offset, timestamp, entryAssets }: RawTransaction, outcome: Outcome): void {
    for (const [leg, { from, to, amount, isForced }] of outcome.legs.entries()) {
      const { id } = accountAt(outcome, from);
      const [debited, credited] = [sqlText(id), sqlText(accountAt(outcome, to).id)];
      const asset = this.#assetOf(defined(entryAssets.get(id), 'the asset of a leg'));
      const add = (side: string, account: ByteString, counterparty: ByteString, units: string): void => {
        this.postings.add((row) =>
          row
            .integer('partition', partition)
            .bigint('log_offset', offset)
            .integer('leg', leg)
            .text('side', side)
            .text('account', account)
            .text('counterparty', counterparty)
            .text('asset', asset.text)
            .numeric('units', units)
            .numeric('amount', units, asset.decimals)
            .timestamptz('effective_at', outcome.effectiveAt ?? timestamp)
            .boolean('forced', isForced),
        );
      };
      const units = String(amount);
      add('debit', debited, credited, `-${units}`);
      add('credit', credited, debited, units);
    }
  }

  /** Consecutive legs usually have the same asset. */
  #assetOf(name: ByteString): Asset {
    if (this.#lastAsset?.name !== name) this.#lastAsset = { name, text: sqlText(name), decimals: decimalsOf(name) };
    return this.#lastAsset;
  }

  #addChanges({ settings, balances, holds }: PartitionChanges, outcome: Outcome, offset: number): void {
    const sizeOf = (): number => (settings.size + holds.size) * CHANGE_BYTES + balances.size * BALANCE_BYTES;
    const sizeBefore = sizeOf();
    for (const { id, balance, createdWithAsset } of outcome.accounts) {
      balances.set(id, defined(balance, 'a balance'));
      if (createdWithAsset !== '') settings.set(id, { asset: createdWithAsset });
    }
    for (const change of outcome.changed) settings.set(change.id, change);
    for (const hold of outcome.holds) {
      const [from, to] = [accountAt(outcome, hold.from).id, accountAt(outcome, hold.to).id];
      holds.set(hold.id, { ...hold, from, to, offset: holds.get(hold.id)?.offset ?? offset });
    }
    this.#changeBytes += sizeOf() - sizeBefore;
  }
}

export function offsetsOf(links: readonly TransactionRef[] | undefined): number[] | null {
  return links?.length ? links.map(({ offset }) => offset) : null;
}

/** The `refundedLegs` of the SDK. */
export function refundedLegsJson(outcome: Outcome | undefined): string | null {
  if (!outcome?.legs.some(({ original }) => original !== undefined)) return null;
  return JSON.stringify(
    outcome.legs.flatMap(({ original }, leg) => (original ? { leg, offset: original.offset, originalLeg: original.leg } : [])),
  );
}

function accountAt({ accounts }: Outcome, position: number): OutcomeAccount {
  return defined(accounts[position], 'an account of an outcome');
}

function settingsRow({ asset, min, max, status, metadata }: Settings) {
  return {
    asset: sqlText(asset),
    min: min || null,
    max: max || null,
    status: status === undefined ? null : defined(ACCOUNT_STATUSES[status], 'a status'),
    metadata: metadata === undefined ? null : sqlMetadata(metadata),
  };
}
