// The legs of one or more requests, as columns. Account ids stay in the request's bytes and amounts are safe integers,
// so a leg needs no string, bigint or object.

export class LegColumns {
  /** The bytes to which the ranges of the ids refer. */
  readonly bytes: Uint8Array;
  readonly fromAt: number[] = [];
  readonly fromEnd: number[] = [];
  readonly toAt: number[] = [];
  readonly toEnd: number[] = [];
  readonly amounts: number[] = [];
  readonly upTo: boolean[] = [];
  /** Lowering it discards the last legs. */
  count = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  add(fromAt: number, fromEnd: number, toAt: number, toEnd: number, amount: number, upTo: boolean): void {
    const leg = this.count++;
    this.fromAt[leg] = fromAt;
    this.fromEnd[leg] = fromEnd;
    this.toAt[leg] = toAt;
    this.toEnd[leg] = toEnd;
    this.amounts[leg] = amount;
    this.upTo[leg] = upTo;
  }

  fromBytes(leg: number): number {
    return (this.fromEnd[leg] as number) - (this.fromAt[leg] as number);
  }

  toBytes(leg: number): number {
    return (this.toEnd[leg] as number) - (this.toAt[leg] as number);
  }

  /** Compares backwards, because ids tend to share a prefix. */
  hasEqualIds(leg: number): boolean {
    const { bytes } = this;
    const fromAt = this.fromAt[leg] as number;
    const toAt = this.toAt[leg] as number;
    if (this.fromBytes(leg) !== this.toBytes(leg)) return false;
    for (let at = this.fromBytes(leg) - 1; at >= 0; at--) if (bytes[fromAt + at] !== bytes[toAt + at]) return false;
    return true;
  }
}

/** The legs of one transaction: those from `firstLeg` up to, but not including, `endLeg`. */
export interface LegRange {
  readonly legs: LegColumns;
  readonly firstLeg: number;
  readonly endLeg: number;
}
