// Reads the values of a record of `import --accounts`, `--transfers` or `--postings`: ids, amounts, dates and tags.
// Everything here throws a `RangeError` that explains why the line is bad.
import { LINKS, type Link } from '#model/outcome.js';
import { ACCOUNT_ID_BYTES_MAX, TAG_NAME_BYTES_MAX, TAG_VALUE_BYTES_MAX, TAGS_MAX } from '#protocol';
import { KEY_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import { AmountError, type Decimal, decimalsOf, parseUnits, parseWithNumbersAsText, paymentUnitsOf } from '../../../rpc/formats/amounts.ts';
import { DESCRIPTION_BYTES_MAX, REFUND_MARKER } from '../../../rpc/formats/posting-export.ts';
import { isJson } from '../../../rpc/formats/transaction-json.ts';
import { FUTURE_DATE_MS_MAX, parseDate } from '../../shared/written-dates.ts';
import { type Field, fieldValues } from '../formats/field-path.ts';
import type { ImportRecord } from '../formats/import-records.ts';
import { keyOf, keyParts, trimmed } from '../records/import-key.ts';
import { AssetCheck, type DeclaredAsset, declaredAssets } from './declared-assets.ts';
import { badLineError } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { DoubtfulPointError, expandExponent, hasAmbiguousPoint, splitCurrency, WrittenAmounts } from './written-amounts.ts';

/** `-12`, `12-` and `(12)`. */
const NEGATIVE = /^[-−] ?(.+)$|^(.+)-$|^\((.+)\)$/;
const FIXES: Partial<Record<AmountError['problem'], string>> = {
  'no-point': " (pass --decimal-separator to confirm whole amounts, or name the column 'units' if it holds the smallest unit)",
  'unknown-decimals': " (give the smallest unit in the column 'units')",
};

export type Tags = Readonly<Record<string, string>>;

export interface Amount {
  /** For messages. */
  readonly what: string;
  readonly sign: bigint;
  /** In the smallest unit, or a decimal that is converted once its asset is known. */
  readonly value: bigint | Decimal;
  /** The currency that is written next to the number. */
  readonly currency?: DeclaredAsset | undefined;
  /** True for `25.000`, unless a flag or the format settles the decimal separator. */
  readonly mayBeThousands?: boolean;
}

/** Reads the records of one pass over a file. A column is named as in `--column NAME=HEADER`. */
export class RowReader {
  readonly assetCheck: AssetCheck;
  readonly #file: RowFile;
  readonly #amounts: WrittenAmounts;
  /** Neighbouring rows often have the same date, and a time zone is slow to apply. */
  #lastDate = { text: '', instant: 0 };

  constructor(file: RowFile) {
    this.#file = file;
    this.assetCheck = new AssetCheck(file);
    this.#amounts = new WrittenAmounts(file.decimalSeparator);
  }

  key(record: ImportRecord): string {
    const { keyFields, counts, keyPrefix } = this.#file;
    const id = checkSize(keyOf(keyParts(record, keyFields), counts.of(record)), { what: 'the id', bytesMax: KEY_BYTES_MAX });
    return keyPrefix === '' ? id : checkSize(keyPrefix + id, { what: 'the id with its prefix', bytesMax: KEY_BYTES_MAX });
  }

  account(record: ImportRecord, name: string): string {
    return checkSize(this.text(record, name), { what: `'${name}'`, bytesMax: ACCOUNT_ID_BYTES_MAX });
  }

  /** `undefined` if the cell is empty. The column `units` has an integer, and any other column a decimal. */
  amount(record: ImportRecord, name: string): Amount | undefined {
    const text = trimmed(this.text(record, name));
    if (text === '') return undefined;
    const { isSigned, origin, decimalSeparator, currencies } = this.#file;
    const { number, currency } = name === 'units' ? { number: text, currency: undefined } : splitCurrency(text, currencies);
    const what = `the ${name} '${text}'`;
    const negated = isSigned ? NEGATIVE.exec(number)?.slice(1).join('') : undefined;
    let digits = negated ?? (isSigned ? number.replace(/^\+(?=.)/, '') : number);
    if (isSigned && /^[-−(]/.test(digits)) throw new RangeError(`${what} is not a number`);
    // hledger writes no thousands separators, and each commodity has its own decimal mark.
    if (origin === 'hledger' && decimalSeparator === undefined) digits = digits.replace(/^(\d+),(\d+)$/, '$1.$2');
    const isNumber = typeof this.value(record, name) === 'number';
    // In text, an exponent is the sign that a spreadsheet has rounded the amount.
    const expanded = isNumber ? expandExponent(digits) : undefined;
    if (expanded !== undefined && !expanded.fraction) digits = expanded.whole;
    const value = withAmountContext(what, () =>
      name === 'units' ? parseUnits(digits) : (expanded ?? this.#decimal(digits, { what, line: record.line })),
    );
    const isSettled = decimalSeparator !== undefined || origin === 'hledger' || isNumber;
    return {
      what,
      sign: negated === undefined ? 1n : -1n,
      value,
      currency: currency === undefined ? undefined : { field: name, text: currency },
      mayBeThousands: !isSettled && hasAmbiguousPoint(digits),
    };
  }

  /** The amount in the smallest unit. */
  units({ what, sign, value, currency }: Amount, asset: string, fixes = FIXES): bigint {
    if (typeof value === 'bigint') return sign * value;
    if (currency !== undefined && !this.assetCheck.denotes(currency.text, asset)) throw new RangeError(`${what} is not in ${asset}`);
    const { isSigned, origin, decimalSeparator } = this.#file;
    const decimals = decimalsOf(asset);
    // A spreadsheet saves 12.00 as 12. With a declared separator, the user has confirmed that the column is decimal.
    const isConfirmed = decimalSeparator !== undefined || origin === 'hledger';
    // `12 €` cannot be in cents, although `12 EUR` can.
    const hasSymbol = currency !== undefined && !this.#file.currencies.isCode(currency.text);
    let fraction = value.fraction ?? (decimals > 0 && (isConfirmed || hasSymbol || (isSigned && isZero(value))) ? '' : undefined);
    // A NUMERIC column pads with zeros. Three decimals are left alone, because 12.000 may mean twelve thousand.
    if (isSigned && (isConfirmed || fraction?.length !== 3)) fraction = fraction?.replace(/0+$/, '');
    return sign * withAmountContext(what, () => paymentUnitsOf({ whole: value.whole, fraction }, asset), fixes);
  }

  /** The currencies and assets that the record and its amounts name. */
  assets(record: ImportRecord, amounts: readonly Amount[]): DeclaredAsset[] {
    const isMapped = this.#file.columns.has('asset');
    const field = isMapped ? 'asset' : 'commodity';
    const text = this.text(record, field);
    return [
      ...(isMapped ? [] : declaredAssets(record.value)),
      ...(text === '' ? [] : [{ field, text }]),
      ...amounts.flatMap(({ currency }) => currency ?? []),
    ];
  }

  /** Unix time in milliseconds, or `undefined` if the cell is empty. */
  date(record: ImportRecord): number | undefined {
    const text = trimmed(this.text(record, 'date'));
    if (text === '') return undefined;
    if (text !== this.#lastDate.text) this.#lastDate = { text, instant: parseDate(text, this.#file.dates) };
    if (this.#lastDate.instant > Date.now() + FUTURE_DATE_MS_MAX) throw new RangeError(`the date '${text}' is in the future`);
    return this.#lastDate.instant;
  }

  /** The tags that the records of one transaction have in the column `tags` and in the columns of `--tag`. */
  tags(records: readonly ImportRecord[]): Tags | undefined {
    if (this.#file.tagColumns.size === 0 && records.every((record) => this.value(record, 'tags') === undefined)) return undefined;
    const tags = new Map<string, string>();
    for (const record of records) {
      const cells = [...this.#file.tagColumns].map(([name, field]) => [name, this.#textOf(record, field)] as const);
      for (const [name, value] of [...Object.entries(this.object(record, 'tags') ?? {}), ...cells]) {
        if (value === '' || name === REFUND_MARKER) continue;
        if (typeof value !== 'string') throw new RangeError(`the tag '${name}' is not a string`);
        if (/[:=]/.test(name)) throw new RangeError(`the name of the tag '${name}' contains : or =`);
        if ((tags.get(name) ?? value) !== value) throw new RangeError(`the tag '${name}' is both '${tags.get(name)}' and '${value}'`);
        checkSize(name, { what: 'the name of a tag', bytesMax: TAG_NAME_BYTES_MAX });
        tags.set(name, checkSize(value, { what: `the tag '${name}'`, bytesMax: TAG_VALUE_BYTES_MAX }));
      }
    }
    if (tags.size > TAGS_MAX) throw new RangeError(`it has more than ${TAGS_MAX} tags`);
    return tags.size === 0 ? undefined : Object.fromEntries(tags);
  }

  /** The distinct descriptions of the records of one transaction, which become its data. */
  description(records: readonly ImportRecord[]): string | undefined {
    if (!this.#file.columns.has('description')) return undefined;
    const text = [...new Set(records.map((record) => this.text(record, 'description')))].filter((one) => one !== '').join('; ');
    return text === '' ? undefined : checkSize(text, { what: 'the description', bytesMax: DESCRIPTION_BYTES_MAX });
  }

  /** Only an export has `refundedLeg`. In another file, a column such as `reinstates` may mean anything. */
  hasRefundColumns(record: ImportRecord): boolean {
    return this.value(record, 'refundedLeg') !== undefined;
  }

  /** The ids of all transactions that the records reverse, refund or reinstate. */
  reversedIds(records: readonly ImportRecord[]): string[] {
    if (records.every((record) => this.value(record, 'reverses') === undefined && !this.hasRefundColumns(record))) return [];
    const exported = records.filter((record) => this.hasRefundColumns(record));
    return [...new Set(LINKS.flatMap((link) => this.linkedIds(link === 'reverses' ? records : exported, link)))];
  }

  /** A cell has one id, or a JSON list. */
  linkedIds(records: readonly ImportRecord[], link: Link): string[] {
    const field = this.#file.columns.get(link);
    const ids = records.flatMap((record) => {
      const value = this.#valueOf(record, field) ?? '';
      if (field === undefined || value === '' || (Array.isArray(value) && value.length === 0)) return [];
      const cell = typeof value === 'string' ? value : fieldValues(parseWithNumbersAsText(record.data), field)[0];
      return typeof cell === 'string' && /^\s*\[/.test(cell) && isJson(cell) ? parseWithNumbersAsText(cell) : cell;
    });
    return [...new Set(ids)].filter((id): id is string => typeof id === 'string' && trimmed(id) !== '');
  }

  /** A JSON object, nested or as text. */
  object(record: ImportRecord, name: string): object | undefined {
    const cell = this.value(record, name) ?? '';
    if (typeof cell === 'string' && trimmed(cell) === '') return undefined;
    const value: unknown = typeof cell === 'string' && isJson(cell) ? JSON.parse(cell) : cell;
    if (typeof value === 'object' && !Array.isArray(value)) return value ?? undefined;
    throw new RangeError(`'${name}' is not a JSON object (to ignore the column, pass --column ${name}=)`);
  }

  value(record: ImportRecord, name: string): unknown {
    return this.#valueOf(record, this.#file.columns.get(name));
  }

  /** Empty if the field is missing or `null`. A JSON number is returned as it is written. */
  text(record: ImportRecord, name: string): string {
    const field = this.#file.columns.get(name);
    return field === undefined ? '' : this.#textOf(record, field);
  }

  /** Throws a `CommandError` if `--skip-bad` cannot know which line is the bad one. */
  #decimal(text: string, { what, line }: { readonly what: string; readonly line: number }): Decimal {
    try {
      return this.#amounts.parse(text, line);
    } catch (error) {
      if (!(error instanceof DoubtfulPointError) || !this.#file.skipBad) throw error;
      const hint = 'nothing was sent: the line cannot be skipped, because the earlier points may be thousands separators';
      throw badLineError(this.#file, { line, reason: `${what} ${error.message}` }, hint);
    }
  }

  #valueOf(record: ImportRecord, field: Field | undefined): unknown {
    if (field === undefined) return undefined;
    // A CSV column is already resolved, so the search for other spellings would only cost time.
    return this.#file.isCsv ? Reflect.get(Object(record.value), field.name) : fieldValues(record.value, field)[0];
  }

  #textOf(record: ImportRecord, field: Field): string {
    const value = this.#valueOf(record, field) ?? '';
    if (typeof value === 'number') return String(fieldValues(parseWithNumbersAsText(record.data), field)[0]);
    if (typeof value !== 'string') throw new RangeError(`'${field.name}' is neither a string nor a number`);
    // White space around a CSV cell is padding. In JSON and in an export it is part of the value.
    return this.#file.isCsv && this.#file.origin !== 'export' ? trimmed(value) : value;
  }
}

export function isZero(value: Amount['value']): boolean {
  return typeof value === 'bigint' ? value === 0n : !/[1-9]/.test(value.whole + (value.fraction ?? ''));
}

/** Returns the text. */
export function checkSize(text: string, { what, bytesMax }: { readonly what: string; readonly bytesMax: number }): string {
  if (text === '') throw new RangeError(`${what} is missing`);
  if (/\p{Surrogate}/u.test(text)) throw new RangeError(`${what} is not valid Unicode`);
  // A UTF-16 code unit takes at most three bytes.
  if (3 * text.length > bytesMax && Buffer.byteLength(text) > bytesMax) throw new RangeError(`${what} is longer than ${bytesMax} bytes`);
  return text;
}

function withAmountContext<T>(what: string, convert: () => T, fixes = FIXES): T {
  try {
    return convert();
  } catch (error) {
    if (!(error instanceof AmountError)) throw error;
    throw new RangeError(`${what} ${error.message}${fixes[error.problem] ?? ''}`);
  }
}
