// The transfers of one submit message, as columns. They are the transactions that a transfer row can record: a named
// key and simple legs, without locks or changes of the state. A leader looks up their keys and accounts in groups.
import { ColumnMemory } from './column-memory.ts';
import { LegColumns, type LegRange } from './leg-columns.ts';

export const DIGEST_BYTES = 16;
/** The maximum number of legs of a transfer. Its accounts are found by a linear search. */
export const TRANSFER_LEGS_MAX = 64;

/** The size of a transfer in all columns: a number, two digests and nine integers. */
const TRANSFER_BYTES = 8 + 2 * DIGEST_BYTES + 9 * 4;

/** Flags of a transfer, with the same values in a request and in its row. */
export const TRANSFER_FLAGS = {
  /** The default type, one leg without `upTo`, and no other content. Such a transfer needs no content digest. */
  plain: 1,
  /** The type is `ledgerline.account.transfer`, and the logged fields omit it. */
  defaultType: 2,
  date: 4,
  tags: 8,
  /** Only in a row. */
  caller: 16,
} as const;

/** Each column is indexed by transfer. All ranges refer to `bytes`, and exclude their end. */
export class RequestColumns {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly legs: LegColumns;
  count = 0;
  readonly flags: Int32Array;
  /** The key as the client sent it. */
  readonly keyAt: Int32Array;
  readonly keyEnd: Int32Array;
  /** The fields that are logged, without a default type. */
  readonly fieldsAt: Int32Array;
  readonly fieldsEnd: Int32Array;
  /** The size of the `Transaction` that readers receive, with its tag and length. */
  readonly loggedBytes: Int32Array;
  /** The encoded tags. */
  readonly tagsAt: Int32Array;
  readonly tagsEnd: Int32Array;
  /** Set only with the flag `date`. */
  readonly effectiveAt: Float64Array;
  /** The legs of a transfer end where those of the next one begin. */
  readonly firstLeg: Int32Array;
  /** `DIGEST_BYTES` for each transfer. The content digest of a plain transfer is not set. */
  readonly keyIds: DataView;
  readonly contents: DataView;

  /** `capacity` is the maximum number of transfers. */
  constructor(bytes: Uint8Array, capacity: number) {
    this.bytes = bytes;
    this.legs = new LegColumns(bytes, capacity);
    this.view = this.legs.view;
    const memory = new ColumnMemory(capacity + 1, TRANSFER_BYTES);
    this.effectiveAt = memory.numbers();
    this.keyIds = memory.records(DIGEST_BYTES);
    this.contents = memory.records(DIGEST_BYTES);
    this.flags = memory.integers();
    this.keyAt = memory.integers();
    this.keyEnd = memory.integers();
    this.fieldsAt = memory.integers();
    this.fieldsEnd = memory.integers();
    this.loggedBytes = memory.integers();
    this.tagsAt = memory.integers();
    this.tagsEnd = memory.integers();
    this.firstLeg = memory.integers();
  }
}

/** One transfer in the columns of its message. */
export class TransferRequest implements LegRange {
  declare readonly columns: RequestColumns;
  declare readonly index: number;

  constructor(columns: RequestColumns, index: number) {
    this.columns = columns;
    this.index = index;
  }

  get flags(): number {
    return this.columns.flags[this.index] as number;
  }

  get legs(): LegColumns {
    return this.columns.legs;
  }

  get firstLeg(): number {
    return this.columns.firstLeg[this.index] as number;
  }

  get endLeg(): number {
    return this.columns.firstLeg[this.index + 1] as number;
  }

  /** The position of its digests in `keyIds` and `contents`. */
  get digestAt(): number {
    return DIGEST_BYTES * this.index;
  }

  get keyAt(): number {
    return this.columns.keyAt[this.index] as number;
  }

  get keyEnd(): number {
    return this.columns.keyEnd[this.index] as number;
  }

  get fieldsAt(): number {
    return this.columns.fieldsAt[this.index] as number;
  }

  get fieldsEnd(): number {
    return this.columns.fieldsEnd[this.index] as number;
  }

  get loggedBytes(): number {
    return this.columns.loggedBytes[this.index] as number;
  }

  get tagsAt(): number {
    return this.columns.tagsAt[this.index] as number;
  }

  get tagsEnd(): number {
    return this.columns.tagsEnd[this.index] as number;
  }

  get effectiveAt(): number | undefined {
    return (this.flags & TRANSFER_FLAGS.date) === 0 ? undefined : this.columns.effectiveAt[this.index];
  }
}
