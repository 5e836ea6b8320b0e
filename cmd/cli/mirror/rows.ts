// Rows as the parameters of one statement: an array for each column, in the binary format of PostgreSQL. That format
// needs no quoting, is fast to parse, and keeps the rows of a batch out of the JavaScript heap.

/** The type in which the values of each column type are sent. The server parses those that are sent as text. */
const SENT_AS = {
  boolean: 'boolean',
  integer: 'integer',
  bigint: 'bigint',
  timestamptz: 'timestamptz',
  bytea: 'bytea',
  text: 'text',
  numeric: 'text',
  jsonb: 'text',
  'bigint[]': 'text',
} as const;
const TYPE_OIDS = { boolean: 16, bytea: 17, bigint: 20, integer: 23, text: 25, timestamptz: 1184 } as const;
/** Five integers: the dimensions, a flag for nulls, the element type, the length and the lower bound. */
const ARRAY_HEADER_BYTES = 20;
/** A `timestamptz` counts microseconds from this time. */
const POSTGRES_EPOCH_MS = Date.UTC(2000, 0, 1);

type SentType = keyof typeof TYPE_OIDS;
type Columns = Readonly<Record<string, keyof typeof SENT_AS>>;
/** A time is milliseconds since 1970. */
type ValueOf = { boolean: boolean; integer: number; bigint: number; timestamptz: number; bytea: Uint8Array; text: string };
type Row<C extends Columns> = { readonly [Name in keyof C]: ValueOf[(typeof SENT_AS)[C[Name]]] | null };

export class Rows<const C extends Columns> {
  count = 0;
  readonly #columns: readonly { readonly name: keyof C & string; readonly type: string; readonly array: BinaryArray }[];

  constructor(columns: C) {
    this.#columns = Object.entries(columns).map(([name, type]) => ({ name, type, array: new BinaryArray(SENT_AS[type]) }));
  }

  get bytes(): number {
    return this.#columns.reduce((sum, { array }) => sum + array.bytes, 0);
  }

  /** The column list of an INSERT. */
  get names(): string {
    return this.#columns.map(({ name }) => name).join(', ');
  }

  /** A query that returns the rows, given `parameters`. Unlike in FROM, `unnest` here needs no temporary storage. */
  get select(): string {
    return `SELECT ${this.#columns.map(({ name, type, array }, at) => `unnest($${at + 1}::${array.type}[])::${type} AS ${name}`).join(', ')}`;
  }

  get parameters(): Buffer[] {
    return this.#columns.map(({ array }) => array.finish(this.count));
  }

  add(row: Row<C>): void {
    for (const { name, array } of this.#columns) array.add(row[name]);
    this.count++;
  }
}

/** Encodes a one-dimensional array as `array_send` of PostgreSQL does. Each element follows its length. */
class BinaryArray {
  readonly type: SentType;
  bytes = ARRAY_HEADER_BYTES;
  #buffer = Buffer.allocUnsafe(256);
  #hasNulls = false;

  constructor(type: SentType) {
    this.type = type;
  }

  add(value: ValueOf[SentType] | null): void {
    const start = this.bytes + 4;
    // A UTF-16 code unit has at most three bytes in UTF-8.
    this.#reserve(start + (typeof value === 'string' ? 3 * value.length : value instanceof Uint8Array ? value.length : 8));
    const end = value === null ? start : this.#write(value, start);
    this.#buffer.writeInt32BE(value === null ? -1 : end - start, this.bytes);
    this.#hasNulls ||= value === null;
    this.bytes = end;
  }

  finish(length: number): Buffer {
    for (const [at, field] of [1, Number(this.#hasNulls), TYPE_OIDS[this.type], length, 1].entries())
      this.#buffer.writeInt32BE(field, 4 * at);
    return this.#buffer.subarray(0, this.bytes);
  }

  /** Returns the position after the value. */
  #write(value: ValueOf[SentType], start: number): number {
    const buffer = this.#buffer;
    if (typeof value === 'string') return start + buffer.write(value, start);
    if (typeof value === 'boolean') return buffer.writeUInt8(Number(value), start);
    if (typeof value !== 'number') {
      buffer.set(value, start);
      return start + value.length;
    }
    if (this.type === 'integer') return buffer.writeInt32BE(value, start);
    return buffer.writeBigInt64BE(this.type === 'timestamptz' ? BigInt(value - POSTGRES_EPOCH_MS) * 1000n : BigInt(value), start);
  }

  #reserve(bytes: number): void {
    if (bytes <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafe(Math.max(bytes, 2 * this.#buffer.length));
    this.#buffer.copy(larger, 0, 0, this.bytes);
    this.#buffer = larger;
  }
}
