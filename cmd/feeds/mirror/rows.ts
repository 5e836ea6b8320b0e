// The rows of one statement. New rows are sent with COPY, which is the fastest way to insert them. Rows that may
// replace earlier ones are sent as parameters, with an array for each column.
import type { ByteString } from '@ledgerline/client/internal';
import { BinaryValues } from './binary-values.ts';

/** The signature, the flags and the length of the extensions. */
const COPY_HEADER = Buffer.from('PGCOPY\n\xff\r\n\0\0\0\0\0\0\0\0\0', 'latin1');
const COPY_TRAILER = Buffer.of(0xff, 0xff);

export class CopyRows {
  count = 0;
  readonly columns: readonly string[];
  readonly #values = new BinaryValues();

  constructor(columns: readonly string[]) {
    this.columns = columns;
  }

  get bytes(): number {
    return this.#values.length;
  }

  /** The input of `COPY ... (FORMAT binary)`. */
  get chunks(): Uint8Array[] {
    return [COPY_HEADER, this.#values.bytes, COPY_TRAILER];
  }

  /** Begins a row. The caller adds a value for each column, in order. */
  add(): BinaryValues {
    this.count++;
    return this.#values.int16(this.columns.length);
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

  /** A query that returns the rows, given `parameters`. Unlike in FROM, `unnest` here needs no temporary storage. */
  get select(): string {
    return `SELECT ${this.#columns.map(([name, type], at) => `unnest($${at + 1}::${type}[]) AS ${name}`).join(', ')}`;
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
