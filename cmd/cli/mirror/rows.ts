// Rows as the parameters of one statement: an array for each column, in the binary format of PostgreSQL. That format
// needs no quoting, is fast to parse, and keeps the rows of a batch out of the JavaScript heap.
import type { ByteString } from '@ledgerline/client/internal';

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
type ValueOf = { boolean: boolean; integer: number; bigint: number; timestamptz: number; bytea: Uint8Array; text: ByteString | Uint8Array };
type Row<C extends Columns> = { readonly [Name in keyof C]: ValueOf[(typeof SENT_AS)[C[Name]]] | null };

export class Rows<const C extends Columns> {
  count = 0;
  bytes = 0;
  readonly #columns: readonly { readonly name: keyof C & string; readonly type: string; readonly array: BinaryArray }[];

  constructor(columns: C) {
    this.#columns = Object.entries(columns).map(([name, type]) => ({ name, type, array: new BinaryArray(SENT_AS[type]) }));
  }

  /** The column list of an INSERT. */
  get names(): string {
    return this.#columns.map(({ name }) => name).join(', ');
  }

  /** A query that returns the rows, given `parameters`. Unlike in FROM, `unnest` here needs no temporary storage. */
  get select(): string {
    return `SELECT ${this.#columns.map(({ name, type, array }, at) => `unnest($${at + 1}::${array.type}[])::${type} AS ${name}`).join(', ')}`;
  }

  get parameters(): Uint8Array[] {
    return this.#columns.map(({ array }) => array.finish(this.count));
  }

  add(row: Row<C>): void {
    for (const { name, array } of this.#columns) this.bytes += array.add(row[name]);
    this.count++;
  }
}

/** Encodes a one-dimensional array as `array_send` of PostgreSQL does. Each element follows its length. */
class BinaryArray {
  readonly type: SentType;
  #length = ARRAY_HEADER_BYTES;
  #bytes = new Uint8Array(64);
  #view = new DataView(this.#bytes.buffer);
  #hasNulls = false;

  constructor(type: SentType) {
    this.type = type;
  }

  /** Returns the number of bytes that were added. */
  add(value: ValueOf[SentType] | null): number {
    const start = this.#length + 4;
    this.#reserve(start + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 8));
    const size = value === null ? 0 : this.#write(value, start);
    this.#view.setInt32(this.#length, value === null ? -1 : size);
    this.#hasNulls ||= value === null;
    this.#length = start + size;
    return 4 + size;
  }

  finish(count: number): Uint8Array {
    for (const [at, field] of [1, Number(this.#hasNulls), TYPE_OIDS[this.type], count, 1].entries()) this.#view.setInt32(4 * at, field);
    return this.#bytes.subarray(0, this.#length);
  }

  /** Returns the size of the value. */
  #write(value: ValueOf[SentType], start: number): number {
    const bytes = this.#bytes;
    if (typeof value === 'string') {
      // For short text, this is much faster than a call of `Buffer.write`.
      for (let at = 0; at < value.length; at++) bytes[start + at] = value.charCodeAt(at);
      return value.length;
    }
    if (typeof value === 'boolean') {
      bytes[start] = Number(value);
      return 1;
    }
    if (typeof value !== 'number') {
      bytes.set(value, start);
      return value.length;
    }
    if (this.type === 'integer') {
      this.#view.setInt32(start, value);
      return 4;
    }
    this.#view.setBigInt64(start, this.type === 'timestamptz' ? BigInt(value - POSTGRES_EPOCH_MS) * 1000n : BigInt(value));
    return 8;
  }

  #reserve(size: number): void {
    if (size <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(size, 2 * this.#bytes.length));
    larger.set(this.#bytes);
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
  }
}
