// The legs of one or more requests, as columns. Account ids stay in the request's bytes and amounts are safe integers,
// so a leg needs no string, bigint or object.
import { ColumnMemory } from './column-memory.ts';
import { areEqualRanges } from './words.ts';

/** The size of a leg in all columns: a number and five integers. */
const LEG_BYTES = 8 + 5 * 4;
const NO_NUMBERS = new Float64Array(0);
const NO_INTEGERS = new Int32Array(0);

/** `add` may replace the columns with longer ones. */
export class LegColumns {
  /** The bytes to which the ranges of the ids refer. */
  readonly bytes: Uint8Array;
  readonly view: DataView;
  fromAt: Int32Array = NO_INTEGERS;
  fromEnd: Int32Array = NO_INTEGERS;
  toAt: Int32Array = NO_INTEGERS;
  toEnd: Int32Array = NO_INTEGERS;
  amounts: Float64Array = NO_NUMBERS;
  /** 0 or 1. */
  upTo: Int32Array = NO_INTEGERS;
  /** Lowering it discards the last legs. */
  count = 0;

  constructor(bytes: Uint8Array, capacity = 1) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#resize(capacity);
  }

  add(fromAt: number, fromEnd: number, toAt: number, toEnd: number, amount: number, upTo: boolean): void {
    if (this.count === this.amounts.length) this.#resize(4 * this.count + 1);
    const leg = this.count++;
    this.fromAt[leg] = fromAt;
    this.fromEnd[leg] = fromEnd;
    this.toAt[leg] = toAt;
    this.toEnd[leg] = toEnd;
    this.amounts[leg] = amount;
    this.upTo[leg] = upTo ? 1 : 0;
  }

  fromBytes(leg: number): number {
    return (this.fromEnd[leg] as number) - (this.fromAt[leg] as number);
  }

  toBytes(leg: number): number {
    return (this.toEnd[leg] as number) - (this.toAt[leg] as number);
  }

  hasEqualIds(leg: number): boolean {
    const length = this.fromBytes(leg);
    return (
      length === this.toBytes(leg) && areEqualRanges(this.view, this.fromAt[leg] as number, this.view, this.toAt[leg] as number, length)
    );
  }

  #resize(capacity: number): void {
    const memory = new ColumnMemory(capacity, LEG_BYTES);
    this.amounts = copied(this.amounts, memory.numbers());
    this.fromAt = copied(this.fromAt, memory.integers());
    this.fromEnd = copied(this.fromEnd, memory.integers());
    this.toAt = copied(this.toAt, memory.integers());
    this.toEnd = copied(this.toEnd, memory.integers());
    this.upTo = copied(this.upTo, memory.integers());
  }
}

function copied<Column extends Int32Array | Float64Array>(from: Column, to: Column): Column {
  if (from.length > 0) to.set(from);
  return to;
}

/** The legs of one transaction: those from `firstLeg` up to, but not including, `endLeg`. */
export interface LegRange {
  readonly legs: LegColumns;
  readonly firstLeg: number;
  readonly endLeg: number;
}
