// The rows of one statement. New rows are sent with COPY, which is the fastest way to insert them. Rows that may
// replace earlier ones are sent as parameters, with an array for each column.
import type { ByteString } from '@ledgerline/client/internal';
import { BinaryValues, type TYPE_OIDS } from './binary-values.ts';

/** The signature, the flags and the length of the extensions. */
const COPY_HEADER = Buffer.from('PGCOPY\n\xff\r\n\0\0\0\0\0\0\0\0\0', 'latin1');
const COPY_TRAILER = Buffer.of(0xff, 0xff);
/** The server reports progress only after a whole message, and the store needs that to tell slow from silent. */
const COPY_CHUNK_BYTES = 128 * 1024;

type TypedColumn = readonly [name: string, type: keyof typeof TYPE_OIDS];

/** A query that returns rows from one array for each column. Unlike in FROM, `unnest` needs no temporary storage. */
function selectOf(columns: readonly TypedColumn[]): string {
  return `SELECT ${columns.map(([name, type], at) => `unnest($${at + 1}::${type}[]) AS ${name}`).join(', ')}`;
}

type CopyType = keyof FieldWriter;
/** A name, and the method of `FieldWriter` that encodes the column, such as `leg integer`. */
type CopyColumn = `${string} ${CopyType}`;
type CompleteRow = { readonly isComplete: true };

/**
 * Has one method, which takes the name and the value of the first column, and returns the writer of the others. A row
 * with a missing, misplaced or mistyped value therefore does not compile, and a row needs no object or lookup.
 */
type RowWriter<C> = C extends readonly [`${infer Name} ${infer Type extends CopyType}`, ...infer Others]
  ? Record<Type, (column: Name, ...value: Parameters<BinaryValues[Type]>) => RowWriter<Others>>
  : CompleteRow;

/** Implements every `RowWriter`. Only the compiler reads the names. */
class FieldWriter {
  readonly #values: BinaryValues;

  constructor(values: BinaryValues) {
    this.#values = values;
  }

  boolean(_column: string, value: boolean): this {
    this.#values.boolean(value);
    return this;
  }

  integer(_column: string, value: number): this {
    this.#values.integer(value);
    return this;
  }

  bigint(_column: string, value: number): this {
    this.#values.bigint(value);
    return this;
  }

  bigints(_column: string, value: readonly number[] | null): this {
    this.#values.bigints(value);
    return this;
  }

  numeric(_column: string, value: string, decimals?: number): this {
    this.#values.numeric(value, decimals);
    return this;
  }

  timestamptz(_column: string, value: number): this {
    this.#values.timestamptz(value);
    return this;
  }

  text(_column: string, value: ByteString | null): this {
    this.#values.text(value);
    return this;
  }

  bytea(_column: string, value: Uint8Array): this {
    this.#values.bytea(value);
    return this;
  }

  jsonb(_column: string, value: ByteString | Uint8Array | null): this {
    this.#values.jsonb(value);
    return this;
  }
}

export class CopyRows<const C extends readonly CopyColumn[]> {
  count = 0;
  readonly columns: readonly string[];
  readonly #typed: readonly TypedColumn[];
  readonly #values = new BinaryValues();
  readonly #writer = new FieldWriter(this.#values) as unknown as RowWriter<C>;

  constructor(columns: C) {
    this.#typed = columns.map((column) => column.replace(' bigints', ' bytea').split(' ') as unknown as TypedColumn);
    this.columns = this.#typed.map(([name]) => name);
  }

  get bytes(): number {
    return this.#values.length;
  }

  /** The input of `COPY ... (FORMAT binary)`. */
  get chunks(): Uint8Array[] {
    const { bytes } = this.#values;
    const chunks: Uint8Array[] = [COPY_HEADER];
    for (let at = 0; at < bytes.length; at += COPY_CHUNK_BYTES) chunks.push(bytes.subarray(at, at + COPY_CHUNK_BYTES));
    return [...chunks, COPY_TRAILER];
  }

  /** The rows as a query. Arrays of different lengths cannot be nested, so each is returned in its binary form. */
  asParameters(): { readonly select: string; readonly parameters: Uint8Array[] } {
    const { bytes } = this.#values;
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    const arrays = this.#typed.map(([, type]) => new BinaryValues().arrayHeader(type, this.count));
    for (let at = 0; at < bytes.length; ) {
      // A row starts with its number of columns.
      at += 2;
      for (const array of arrays) {
        const size = view.getInt32(at);
        at += 4 + Math.max(size, 0);
        if (size < 0) array.null();
        else array.bytea(bytes.subarray(at - size, at));
      }
    }
    return { select: selectOf(this.#typed), parameters: arrays.map((array) => array.bytes) };
  }

  add(write: (row: RowWriter<C>) => CompleteRow): void {
    this.count++;
    this.#values.int16(this.columns.length);
    write(this.#writer);
  }
}

/** A time is milliseconds since 1970, and a `numeric` is an integer in decimal. */
type ValueOf = { integer: number; bigint: number; timestamptz: number; numeric: string; text: ByteString; jsonb: ByteString };
type Columns = Readonly<Record<string, keyof ValueOf>>;
type Row<C extends Columns> = { readonly [Name in keyof C]: ValueOf[C[Name]] | null };

export class ParameterRows<const C extends Columns> {
  readonly #columns: readonly (readonly [name: string, type: keyof ValueOf])[];
  readonly #rows: Row<C>[] = [];

  constructor(columns: C) {
    this.#columns = Object.entries(columns);
  }

  get count(): number {
    return this.#rows.length;
  }

  /** The column list of an INSERT. */
  get names(): string {
    return this.#columns.map(([name]) => name).join(', ');
  }

  /** A query that returns the rows, given `parameters`. */
  get select(): string {
    return selectOf(this.#columns);
  }

  get parameters(): Uint8Array[] {
    return this.#columns.map(([name, type]) => {
      const array = new BinaryValues().arrayHeader(type, this.count);
      for (const { [name]: value } of this.#rows) {
        if (value === null) array.null();
        else array[type](value as never);
      }
      return array.bytes;
    });
  }

  add(row: Row<C>): void {
    this.#rows.push(row);
  }
}
