// Turns a record of `import --transfers` into a transfer. Everything here throws a `RangeError` that explains why the
// line is bad.
import { KEY_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import { AmountError, type Decimal, decimalsOf, parseUnits, parseWithNumbersAsText, paymentUnitsOf } from '../../../rpc/formats/amounts.ts';
import { type DeclaredAsset, declaredAssets } from './declared-assets.ts';
import { type Field, fieldValues, parseField } from './field-path.ts';
import { keyOf, keyParts, trimmed } from './import-key.ts';
import type { ImportRecord } from './import-records.ts';
import type { RowCounts } from './import-survey.ts';
import { type DecimalSeparator, WrittenAmounts } from './written-amounts.ts';

const ACCOUNT_ID_BYTES_MAX = 256;
const FIXES: Partial<Record<AmountError['problem'], string>> = {
  'no-point': " (pass --decimal-separator to confirm whole amounts, or name the column 'units' if it holds the smallest unit)",
  'unknown-decimals': " (give the smallest unit in the column 'units')",
};

/** The columns of a transfer besides its id. */
export const TRANSFER_COLUMNS = ['from', 'to', 'amount', 'units'] as const;
type ColumnName = (typeof TRANSFER_COLUMNS)[number];

export interface TransferRow {
  readonly line: number;
  readonly key: string;
  readonly from: string;
  readonly to: string;
  /** In the smallest unit, or a decimal that is converted once its asset is known. */
  readonly amount: bigint | (Decimal & { readonly text: string });
  readonly declaredAssets: readonly DeclaredAsset[];
}

export interface RowOptions {
  readonly keyFields: readonly Field[];
  readonly counts: RowCounts;
  /** Resolves a field to the exact name of its column in the file. */
  readonly column: (field: Field) => Field;
  /** White space around a CSV cell is padding. In JSON it is part of the account id. */
  readonly isCsv: boolean;
  readonly decimalSeparator: DecimalSeparator | undefined;
}

/** Reads the records of one pass over a file. */
export class TransferRows {
  readonly #options: RowOptions;
  readonly #fields: ReadonlyMap<ColumnName, Field>;
  readonly #amounts: WrittenAmounts;

  constructor(options: RowOptions) {
    this.#options = options;
    this.#fields = new Map(TRANSFER_COLUMNS.map((name) => [name, options.column(parseField(name))]));
    this.#amounts = new WrittenAmounts(options.decimalSeparator);
  }

  rowOf(record: ImportRecord): TransferRow {
    const key = keyOf(keyParts(record, this.#options.keyFields), this.#options.counts.of(record));
    checkSize(key, { what: 'the id', bytesMax: KEY_BYTES_MAX });
    const from = this.#account(record, 'from');
    const to = this.#account(record, 'to');
    if (from === to) throw new RangeError(`from and to are the same account '${from}'`);
    return { line: record.line, key, from, to, amount: this.#amount(record), declaredAssets: declaredAssets(record.value) };
  }

  /** The amount in the smallest unit. */
  unitsOf({ amount }: TransferRow, asset: string): bigint {
    if (typeof amount === 'bigint') return amount;
    // A spreadsheet saves 12.00 as 12. With a declared separator, the user has confirmed that the column is decimal.
    const isWhole = amount.fraction === undefined && this.#options.decimalSeparator !== undefined && decimalsOf(asset) > 0;
    return withAmountContext(`the amount '${amount.text}'`, () => paymentUnitsOf(isWhole ? { ...amount, fraction: '' } : amount, asset));
  }

  #account(record: ImportRecord, name: 'from' | 'to'): string {
    const text = this.#text(record, name);
    const id = this.#options.isCsv ? trimmed(text) : text;
    checkSize(id, { what: `'${name}'`, bytesMax: ACCOUNT_ID_BYTES_MAX });
    return id;
  }

  #amount(record: ImportRecord): TransferRow['amount'] {
    const amount = trimmed(this.#text(record, 'amount'));
    const units = trimmed(this.#text(record, 'units'));
    if (amount !== '' && units !== '') throw new RangeError("both 'amount' and 'units' have a value");
    if (units !== '') return withAmountContext(`the units '${units}'`, () => parseUnits(units));
    if (amount === '') throw new RangeError("neither 'amount' nor 'units' has a value");
    return { ...withAmountContext(`the amount '${amount}'`, () => this.#amounts.parse(amount, record.line)), text: amount };
  }

  /** Empty if the field is missing or `null`. A JSON number is returned as it is written. */
  #text(record: ImportRecord, name: ColumnName): string {
    const field = this.#fields.get(name) ?? parseField(name);
    // A CSV column is already resolved, so the search for other spellings would only cost time.
    const value = this.#options.isCsv ? Reflect.get(Object(record.value), field.name) : fieldValues(record.value, field)[0];
    if (typeof value === 'number') return String(fieldValues(parseWithNumbersAsText(record.data), field)[0]);
    if (typeof value === 'string' || value === undefined || value === null) return value ?? '';
    throw new RangeError(`'${name}' is neither a string nor a number`);
  }
}

function checkSize(text: string, { what, bytesMax }: { readonly what: string; readonly bytesMax: number }): void {
  if (text === '') throw new RangeError(`${what} is missing`);
  if (/\p{Surrogate}/u.test(text)) throw new RangeError(`${what} is not valid Unicode`);
  if (Buffer.byteLength(text) > bytesMax) throw new RangeError(`${what} is longer than ${bytesMax} bytes`);
}

function withAmountContext<T>(what: string, convert: () => T): T {
  try {
    return convert();
  } catch (error) {
    if (!(error instanceof AmountError)) throw error;
    throw new RangeError(`${what} ${error.message}${FIXES[error.problem] ?? ''}`);
  }
}
