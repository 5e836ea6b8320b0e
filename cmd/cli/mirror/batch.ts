// Converts consecutive transactions to the rows of one database transaction. Every value comes from the log, so a batch
// depends on no earlier one, and nothing in memory can disagree with the database after a rollback.
import type { AccountChange, AccountHoldChange, CommittedTransaction } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import type { LogEnd } from './history.ts';
import { Rows } from './rows.ts';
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

/** Before cluster format 3, the log has no settings of an account. */
export type Settings = Pick<AccountChange, 'id' | 'asset'> & Partial<AccountChange>;

interface Posting {
  readonly account: string;
  readonly counterparty: string;
  readonly units: bigint;
}

/** The rows of a batch that replace earlier ones, in one partition. */
interface PartitionChanges {
  /** The checkpoint that the database must have. */
  readonly start: Checkpoint;
  end: Checkpoint;
  /** Absent if `progress` does not change. */
  checkedAt?: number;
  readonly settings: Map<string, Settings>;
  readonly balances: Map<string, bigint>;
  /** `offset` is that of the first change in the batch. */
  readonly holds: Map<string, { readonly offset: number; readonly hold: AccountHoldChange }>;
}

export class Batch {
  readonly transactions = new Rows({
    ...{ partition: 'integer', log_offset: 'bigint', key: 'text', type: 'text', status: 'text', decline_reason: 'text' },
    ...{ committed_at: 'timestamptz', effective_at: 'timestamptz', caller: 'text', tags: 'jsonb', reverses: 'bigint[]' },
    ...{ data: 'bytea', data_json: 'jsonb' },
  });
  readonly postings = new Rows({
    ...{ partition: 'integer', log_offset: 'bigint', leg: 'integer', side: 'text', account: 'text', counterparty: 'text' },
    ...{ asset: 'text', units: 'numeric', amount: 'numeric', effective_at: 'timestamptz', forced: 'boolean' },
  });
  readonly #partitions: readonly PartitionChanges[];
  /** An estimate for the settings and holds, which are not encoded yet. */
  #changeBytes = 0;

  /** `checkpoints` has every partition, in order. */
  constructor(checkpoints: readonly Checkpoint[]) {
    this.#partitions = checkpoints.map((start) => ({ start, end: start, settings: new Map(), balances: new Map(), holds: new Map() }));
  }

  get isEmpty(): boolean {
    return this.#partitions.every(({ checkedAt }) => checkedAt === undefined);
  }

  get isFull(): boolean {
    const { transactions, postings } = this;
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

  /** Adds the next transaction of its partition. `opened` has the accounts that it created before cluster format 3. */
  add(transaction: CommittedTransaction, opened: readonly Settings[] = []): void {
    const { partition, offset, place, timestamp, balances = {}, changed = [], holds = [] } = transaction;
    const changes = this.#changesOf(partition);
    this.#addTransaction(transaction);
    this.#addPostings(transaction, changes);
    for (const settings of changed.length > 0 ? changed : opened) {
      changes.settings.set(settings.id, settings);
      changes.balances.set(settings.id, defined(balances[settings.id], 'the balance of a changed account'));
    }
    for (const hold of holds) changes.holds.set(hold.id, { offset: changes.holds.get(hold.id)?.offset ?? offset, hold });
    this.#changeBytes += (changed.length + opened.length + holds.length) * CHANGE_BYTES;
    changes.end = { partition, offset, cursor: defined(place, 'the cursor of a transaction') };
    changes.checkedAt = timestamp;
  }

  /** Advances `checked_at` if the batch ends where the log did at that time. */
  noteLogEnd({ partition, offset, time }: LogEnd): void {
    const changes = this.#changesOf(partition);
    if (changes.end.offset === offset) changes.checkedAt = time;
  }

  progressRows() {
    const rows = new Rows({ partition: 'integer', expected: 'text', cursor: 'text', log_offset: 'bigint', checked_at: 'timestamptz' });
    for (const { start, end, checkedAt } of this.#partitions)
      if (checkedAt !== undefined)
        rows.add({ partition: end.partition, expected: start.cursor, cursor: end.cursor, log_offset: end.offset, checked_at: checkedAt });
    return rows;
  }

  /** The accounts that were opened or updated, and the balances of all others that have postings. */
  accountRows() {
    const balanceColumns = { partition: 'integer', id: 'text', balance: 'numeric' } as const;
    const balanceRows = new Rows(balanceColumns);
    const accountRows = new Rows({ ...balanceColumns, asset: 'text', min: 'numeric', max: 'numeric', status: 'text', metadata: 'jsonb' });
    for (const { start, settings, balances } of this.#partitions) {
      for (const [id, balance] of balances) {
        const row = { partition: start.partition, id: sqlText(id), balance: String(balance) };
        const { asset, min, max, status = null, metadata } = settings.get(id) ?? {};
        if (asset === undefined) balanceRows.add(row);
        else {
          const limits = { min: min?.toString() ?? null, max: max?.toString() ?? null };
          accountRows.add({ ...row, ...limits, asset: sqlText(asset), status, metadata: metadata ? sqlMetadata(metadata) : null });
        }
      }
    }
    return { accountRows, balanceRows };
  }

  holdRows() {
    const rows = new Rows({
      ...{ partition: 'integer', id: 'text', from_account: 'text', to_account: 'text' },
      ...{ state: 'text', units: 'numeric', expires_at: 'timestamptz', log_offset: 'bigint' },
    });
    for (const { start, holds } of this.#partitions) {
      for (const { offset, hold } of holds.values()) {
        const { id, from, to, state, amount, expiresAt = null } = hold;
        const ids = { partition: start.partition, id: sqlText(id), from_account: sqlText(from), to_account: sqlText(to) };
        rows.add({ ...ids, state, units: state === 'open' ? String(amount) : '0', expires_at: expiresAt, log_offset: offset });
      }
    }
    return rows;
  }

  #changesOf(partition: number): PartitionChanges {
    return defined(this.#partitions[partition - 1], 'a partition of the cluster');
  }

  #addTransaction(transaction: CommittedTransaction): void {
    const { timestamp, effectiveAt = timestamp, declined, caller, tags = {}, reverses = [], data } = transaction;
    this.transactions.add({
      partition: transaction.partition,
      log_offset: transaction.offset,
      key: sqlKey(transaction.key),
      type: sqlText(transaction.type),
      status: declined !== undefined ? 'declined' : transaction.isVoid ? 'void' : 'committed',
      decline_reason: declined?.reason ?? null,
      committed_at: timestamp,
      effective_at: effectiveAt,
      caller: caller === undefined ? null : sqlText(caller),
      tags: sqlTags(tags),
      reverses: reverses.length === 0 ? null : `{${reverses.map(({ offset }) => offset).join()}}`,
      data,
      data_json: sqlJson(data),
    });
  }

  #addPostings(transaction: CommittedTransaction, changes: PartitionChanges): void {
    const { partition, offset, timestamp, effectiveAt = timestamp, legs = [], forcedLegs, assets = {}, balances = {} } = transaction;
    const forced = forcedLegs && new Set(forcedLegs);
    const post = (leg: number, side: string, { account, counterparty, units }: Posting): void => {
      const asset = defined(assets[account], 'the asset of a leg');
      this.postings.add({
        partition,
        log_offset: offset,
        leg,
        side,
        account: sqlText(account),
        counterparty: sqlText(counterparty),
        asset: sqlText(asset),
        units: String(units),
        amount: decimalText(units, asset),
        effective_at: effectiveAt,
        forced: forced?.has(leg) === true,
      });
      changes.balances.set(account, defined(balances[account], 'the balance of an account with a posting'));
    };
    for (const [leg, { from, to, amount }] of legs.entries()) {
      post(leg, 'debit', { account: from, counterparty: to, units: -amount });
      post(leg, 'credit', { account: to, counterparty: from, units: amount });
    }
  }
}
